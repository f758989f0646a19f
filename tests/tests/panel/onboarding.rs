//! From nothing to a new registrar's user who is signed in, and every way back into the account. The mail server is
//! Exim, the QR code is read by zbar, and the passkey is Chromium's virtual authenticator.

use crate::{
    mail::delivery::link,
    panel::{accessibility::check_page, browser_driver::Browser},
};
use registry::{Timestamp, auth::TotpSecret};
use serde_json::json;
use std::{process::Command, time::UNIX_EPOCH};
use tests::{
    mail_server::{MailServer, header},
    test_cluster::TestCluster,
};

const PASSWORD: &str = "olga's own pass phrase";
const NEW_PASSWORD: &str = "another long pass phrase";

/// Waits for the mail to Olga that has a link and this word in its subject.
async fn mailed_link(browser: &Browser, server: &MailServer, subject: &str) -> String {
    let is_it =
        |mail: &String| header(mail, "To").contains("olga@") && header(mail, "Subject").contains(subject);
    browser.wait_until(subject, async || server.mails().iter().any(is_it)).await;
    format!("/{}", link(&server.mails().into_iter().find(is_it).unwrap().replace("=\n", "")))
}

/// The secret in the page's QR code, or else the key beside it.
async fn scan(browser: &Browser, registry: &TestCluster) -> TotpSecret {
    let picture = registry.data_dir.join("qr.png");
    let key = browser.code_to_copy().await.replace(' ', "");
    browser.save_screenshot(&picture, &json!({})).await;
    match Command::new("zbarimg").args(["--raw", "-q", "--nodbus"]).arg(picture).output() {
        Ok(read) => {
            let uri = String::from_utf8(read.stdout).unwrap();
            assert_eq!(uri.trim(), format!("otpauth://totp/Registry:olga?secret={key}&issuer=Registry"));
        }
        Err(_) => {
            test_support::not_installed("zbar-tools");
        }
    }
    TotpSecret::parse(&key).unwrap()
}

async fn enter_password(browser: &Browser, password: &str) {
    browser.open("/login").await;
    browser.fill("name", "olga").await;
    browser.fill("password", password).await;
    browser.click("form[action='/login'] button").await;
}

async fn is_signed_in(browser: &Browser) -> bool {
    !browser.hrefs("a.who").await.is_empty()
}

async fn use_recovery_code(browser: &Browser, password: &str, code: &str) -> bool {
    enter_password(browser, password).await;
    browser
        .devtools("Runtime.evaluate", &json!({ "expression": "document.querySelector('summary').click()" }))
        .await;
    browser.fill("recovery", code).await;
    browser.click("details button").await;
    is_signed_in(browser).await
}

async fn use_passkey(browser: &Browser, password: &str) -> bool {
    enter_password(browser, password).await;
    browser.click("form[data-passkey] button").await;
    is_signed_in(browser).await
}

#[tokio::test]
#[ignore = "system test: run with tests/run --all"]
async fn a_new_registrar_gets_in_and_back_in() {
    let mut registry = TestCluster::start(1, 0);
    let Some(server) = MailServer::serve(&mut registry) else { return };
    let Some(mut browser) = Browser::start(&registry, true).await else { return };
    browser.use_localhost();
    let browser = &browser;
    let (staff, colleague) = accredit(browser, &registry).await;

    let invitation = mailed_link(browser, &server, "invited").await;
    browser.open(&invitation).await;
    check_page(browser, "invitation").await;
    let now = || Timestamp(UNIX_EPOCH.elapsed().unwrap().as_millis().try_into().unwrap());
    let app = scan(browser, &registry).await;
    for (name, text) in [("code", app.code(now()).as_str()), ("password", PASSWORD), ("repeat", PASSWORD)] {
        browser.fill(name, text).await;
    }
    browser.click("main form button").await;
    check_page(browser, "recovery-codes").await;
    let text = browser.text().await;
    let codes: Vec<_> =
        text.lines().filter(|line| line.len() == 19 && line.matches('-').count() == 3).collect();
    assert_eq!(codes.len(), 10, "{text}");
    browser.click("main a.btn.go").await;
    assert!(is_signed_in(browser).await && browser.contains("Names & Sons").await);
    // one more for the link in the mail
    let user = browser.steps() + 1;
    println!(
        "clicks to a new registrar's user signed in: staff {staff}, approver {colleague}, the user {user}"
    );
    assert!(staff <= 4 && colleague <= 4 && user <= 3);
    browser.open(&invitation).await;
    assert!(browser.contains("no longer valid").await);

    add_passkey(browser).await;
    browser.log_out().await;
    enter_password(browser, PASSWORD).await;
    check_page(browser, "second-factor").await;
    assert!(!use_passkey(browser, "not her pass phrase").await, "a passkey is only the second factor");
    assert!(use_passkey(browser, PASSWORD).await, "{}", browser.text().await);

    reset_password(browser, &server).await;
    assert!(!use_recovery_code(browser, PASSWORD, codes[0]).await, "the old password is gone");
    assert!(use_recovery_code(browser, NEW_PASSWORD, &codes[0].to_lowercase()).await);
    browser.log_out().await;
    assert!(!use_recovery_code(browser, NEW_PASSWORD, codes[0]).await, "a code works once");
    assert!(use_passkey(browser, NEW_PASSWORD).await, "the reset kept the passkey");

    browser.open("/me").await;
    browser.click("a[href^='/me/passkeys/remove']").await;
    browser.click("form[action='/me/passkeys/remove'] button").await;
    browser.log_out().await;
    assert!(
        !use_passkey(browser, NEW_PASSWORD).await,
        "the authenticator still has it, but the registry doesn't"
    );
    enter_password(browser, NEW_PASSWORD).await;
    browser.fill("code", &app.code(now().plus_ms(30_000))).await;
    browser.click("main form button").await;
    assert!(is_signed_in(browser).await, "the reset kept the authenticator app");

    assert_eq!(browser.csp_violations().await, [""; 0]);
    let log = registry.log();
    assert!(!log.contains("olga@") && !log.contains(&invitation), "{log}");
}

/// Returns the clicks of the two users of the registry.
async fn accredit(browser: &Browser, registry: &TestCluster) -> (u32, u32) {
    browser.log_in_by_link(registry, "staff").await;
    browser.click("nav a[href='/registrars']").await;
    browser.click("a[href='/registrars/new']").await;
    for (name, text) in [
        ("name", "Names & Sons"),
        ("handle", "names-sons"),
        ("reason", "signed on Monday"),
        ("user", "olga"),
        ("user_email", "olga@names.example"),
    ] {
        browser.fill(name, text).await;
    }
    browser.click("form[action='/registrars/new'] button").await;
    browser.click("form[action='/apply'] button").await;
    let staff = browser.steps();

    browser.log_in_by_link(registry, "colleague").await;
    browser.click("nav a[href='/approvals']").await;
    browser.click("a[href='/approvals/1']").await;
    assert!(browser.contains("olga@names.example").await, "the approver sees where the link goes");
    browser.click("form[action='/apply'] button").await;
    let colleague = browser.steps();
    browser.open("/people/olga").await;
    assert!(!browser.contains("/user/olga").await, "only the inviter sees the link");
    browser.log_out().await;
    browser.steps();
    (staff, colleague)
}

async fn add_passkey(browser: &Browser) {
    browser.devtools("WebAuthn.enable", &json!({})).await;
    let options = json!({
        "protocol": "ctap2", "transport": "internal", "hasResidentKey": true, "hasUserVerification": true,
        "isUserVerified": true,
    });
    let added = browser.devtools("WebAuthn.addVirtualAuthenticator", &json!({ "options": options })).await;
    browser.open("/me/passkeys").await;
    browser.fill("label", "Olga's laptop").await;
    browser.click("form[data-passkey] button").await;
    assert!(browser.contains("Olga's laptop").await, "{}", browser.text().await);
    check_page(browser, "own-account").await;

    // It must still work after an update of the password manager has changed its backup flags.
    let id = &added["authenticatorId"];
    let stored = browser.devtools("WebAuthn.getCredentials", &json!({ "authenticatorId": id })).await;
    let flags = json!({
        "authenticatorId": id, "credentialId": stored["credentials"][0]["credentialId"],
        "backupEligibility": true, "backupState": true,
    });
    browser.devtools("WebAuthn.setCredentialProperties", &flags).await;
}

async fn reset_password(browser: &Browser, server: &MailServer) {
    browser.open("/login/forgot").await;
    browser.fill("name", "olga").await;
    browser.click("main form button").await;
    browser.open(&mailed_link(browser, server, "Reset").await).await;
    check_page(browser, "password-reset").await;
    for name in ["password", "repeat"] {
        browser.fill(name, NEW_PASSWORD).await;
    }
    browser.click("main form button").await;
    browser.open("/me").await;
    assert!(!is_signed_in(browser).await, "a reset signs nobody in");
}
