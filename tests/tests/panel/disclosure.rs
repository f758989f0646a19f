//! A disclosure request, from the form to the response: with emails, two approvers, and no scripts.

use crate::panel::browser_driver::Browser;
use std::time::{Duration, Instant};
use tests::{
    mail_server::{LINK_BASE, MailServer, header},
    test_cluster::TestCluster,
};

const TIMEOUT: Duration = Duration::from_secs(60);
/// The data of the demonstration's registrant. Only the name is granted.
const GRANTED: &str = "Robin Holder";
const NOT_GRANTED: [&str; 3] = ["1 Example Street", "info@holder.example", "201234567"];
const REQUESTER: &str = "rita@rights.example";

/// Waits for the requester's newest mail with this subject, and returns the path of its link.
fn link(server: &MailServer, subject: &str) -> String {
    let until = Instant::now() + TIMEOUT;
    loop {
        let mails = server.mails();
        let own = |mail: &&String| {
            header(mail, "To").contains(REQUESTER) && header(mail, "Subject").contains(subject)
        };
        if let Some(mail) = mails.iter().rfind(own) {
            let link = mail.lines().find_map(|line| line.strip_prefix(LINK_BASE));
            return format!("/{}", link.unwrap_or_else(|| panic!("no link in {mail}")));
        }
        assert!(Instant::now() < until, "no mail about {subject:?} in {mails:?}");
        std::thread::sleep(Duration::from_millis(100));
    }
}

#[tokio::test]
#[ignore = "system test: run with tests/run --all"]
async fn disclosure_needs_two_approvers_the_link_and_the_code() {
    let mut registry = TestCluster::start(1, 0);
    let Some(server) = MailServer::serve(&mut registry) else { return };
    let Some(browser) = Browser::start(&registry, false).await else { return };

    browser.open("/disclosure/new").await;
    for (field, text) in [
        ("domain", "example.test"),
        ("ground", "rights"),
        ("why", "It sells shoes under our trademark"),
        ("name", "Rita Rights"),
        ("email", REQUESTER),
    ] {
        browser.fill(field, text).await;
    }
    for field in ["wants-name", "wants-address", "wants-email"] {
        browser.check(field).await;
    }
    browser.press("Submit request").await;
    browser.wait_for_text("Save this code now").await;
    let code = browser.code_to_copy().await;
    let path = link(&server, "confirm");
    browser.open(&path).await;
    browser.press("Confirm request").await;
    browser.wait_for_text("example.test").await;

    browser.log_in_by_link(&registry, "staff").await;
    browser.open("/disclosure").await;
    browser.follow("example.test").await;
    assert!(!browser.contains(GRANTED).await, "data is shown without a reason");
    browser.follow("Reveal data").await;
    browser.fill("reason", "to decide").await;
    browser.press("Reveal data").await;
    browser.wait_for_text("Rita Rights").await;
    browser.wait_for_text(GRANTED).await;
    browser.follow("Make a decision").await;
    browser.check("wants-name").await;
    browser.fill("reason", "The trademark is registered").await;
    browser.press("Continue").await;
    browser.press("Confirm decision").await;
    browser.wait_for_text("Proposed").await;

    browser.log_in_by_link(&registry, "colleague").await;
    browser.open("/disclosure").await;
    browser.follow("example.test").await;
    browser.click("main a[href$='form=approve']").await;
    browser.press("Continue").await;
    browser.press("Confirm decision").await;
    browser.wait_for_text("colleague").await;
    browser.log_out().await;

    let path = link(&server, "responded");
    browser.open(&path).await;
    browser.wait_for_text("The trademark is registered").await;
    assert!(!browser.contains(GRANTED).await, "data is shown without the code");
    browser.fill("code", &code).await;
    browser.press("View data").await;
    browser.wait_for_text(GRANTED).await;

    let page = browser.text().await;
    let mails = server.mails().concat();
    let log = registry.log();
    for secret in NOT_GRANTED {
        assert!(!page.contains(secret), "{secret} was not granted: {page}");
        assert!(!log.contains(secret), "the log has {secret}");
    }
    let of_requester = server.mails().into_iter().filter(|mail| header(mail, "To").contains(REQUESTER));
    for secret in [GRANTED, &code].into_iter().chain(NOT_GRANTED) {
        assert!(of_requester.clone().all(|mail| !mail.contains(secret)), "a mail has {secret}: {mails}");
    }
    for secret in [GRANTED, REQUESTER, "trademark", &code, path.rsplit('-').next().unwrap_or_default()] {
        assert!(!log.contains(secret), "the log has {secret}");
    }
}
