//! Invitations without mail, and what users change themselves.

use crate::harness::{Harness, TestResponse, assert_has, assert_lacks, hidden_field};
use registry::{Timestamp, auth::TotpSecret};
use std::{sync::atomic::Ordering, time::UNIX_EPOCH};

const PASSWORD: &str = "a long pass phrase";

/// The text of the first `code` element that begins with `start`, without that beginning.
fn code_after<'p>(page: &'p TestResponse, start: &str) -> Option<&'p str> {
    page.text.split(&format!("<code class=\"dn\">{start}")).nth(1)?.split('<').next()
}

fn totp(page: &TestResponse) -> String {
    let now = Timestamp(UNIX_EPOCH.elapsed().unwrap().as_millis().try_into().unwrap());
    TotpSecret::parse(code_after(page, "").unwrap()).unwrap().code(now)
}

/// Alpha's owner invites `nina`. Returns the path of her link.
async fn invite(harness: &Harness) -> String {
    let review = harness.post("alpha-owner", "/people/new", &[("name", "nina"), ("role", "engineer")]).await;
    harness.post("alpha-owner", "/apply", &[("ticket", &hidden_field(&review, "ticket"))]).await;
    let page = harness.get("alpha-owner", "/people/nina").await;
    code_after(&page, "https://panel.test").unwrap().to_owned()
}

/// `nina` is invited, and accepts. Returns her cookie and her first recovery code.
async fn onboard(harness: &Harness) -> (String, String) {
    let link = invite(harness).await;
    assert!(!harness.get("administrator", "/people/nina").await.text.contains("/user/nina"));

    let form = harness.get("", &link).await;
    let secret = hidden_field(&form, "secret");
    let reloaded = harness.request("", "GET", &link, String::new(), &[("cookie", &cookie(&form))]).await;
    assert_eq!(code_after(&reloaded, ""), code_after(&form, ""));
    assert_ne!(
        code_after(&harness.get("", &link).await, ""),
        code_after(&form, ""),
        "the link alone reveals nothing"
    );

    // Authenticator apps show two groups of digits.
    let mut code = totp(&form);
    code.insert(3, ' ');
    assert!(!form.text.contains("maxlength=\"6\""));
    let send = async |code: &str, password: &str, repeat: &str| {
        harness
            .post(
                "",
                &link,
                &[("secret", &secret), ("code", code), ("password", password), ("repeat", repeat)],
            )
            .await
    };
    for (wrong, field) in [
        (send("abcdef", PASSWORD, PASSWORD).await, "code"),
        (send(&code, "short", "short").await, "password"),
        (send(&code, PASSWORD, "something else").await, "repeat"),
    ] {
        assert!(
            wrong.status == 422 && wrong.text.contains(&format!("id=\"{field}-error\"")),
            "{}",
            wrong.text
        );
        assert_eq!(code_after(&wrong, ""), code_after(&form, ""), "nobody has to scan again");
    }
    let done = send(&code, PASSWORD, PASSWORD).await;
    assert_eq!(send(&code, PASSWORD, PASSWORD).await.status, 404);
    (cookie(&done), first_recovery_code(&done))
}

fn cookie(page: &TestResponse) -> String {
    page.headers["set-cookie"].split(';').next().unwrap().to_owned()
}

fn first_recovery_code(page: &TestResponse) -> String {
    page.text.split("aria-labelledby=\"recovery-codes\">").nth(1).unwrap()[..19].to_owned()
}

async fn post(harness: &Harness, cookie: &str, path: &str, body: &str) -> TestResponse {
    harness
        .request("", "POST", path, body.into(), &[("sec-fetch-site", "same-origin"), ("cookie", cookie)])
        .await
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn own_credentials_need_the_password_and_a_recent_second_factor() {
    let harness = Harness::new();
    let (session, code) = onboard(&harness).await;
    let change =
        |current: &str| format!("current={current}&password=a+newer+pass+phrase&repeat=a+newer+pass+phrase");
    assert_eq!(post(&harness, &session, "/me/secrets", &change("guess")).await.status, 422);
    assert_eq!(post(&harness, &session, "/me/secrets", &change("a+long+pass+phrase")).await.status, 303);
    assert_eq!(post(&harness, &session, "/me/email", "email=nobody").await.status, 422);
    assert_eq!(
        post(&harness, &session, "/me/passkeys", "label=a&passkey=%7B%7D&challenge=AA").await.status,
        422
    );

    let form = harness.request("", "GET", "/me/authenticator", String::new(), &[("cookie", &session)]).await;
    let body = format!("secret={}&code={}", hidden_field(&form, "secret"), totp(&form));
    let cookies = format!("{session}; {}", cookie(&form));
    let reload = async || {
        harness.request("", "GET", "/me/authenticator", String::new(), &[("cookie", &cookies)]).await
    };
    assert_eq!(code_after(&reload().await, ""), code_after(&form, ""));
    assert_eq!(post(&harness, &session, "/me/authenticator", &body).await.status, 303);
    assert_ne!(code_after(&reload().await, "").unwrap(), code_after(&form, "").unwrap(), "it is in use now");

    harness.advance(6 * 60_000);
    let before = harness.index();
    for path in ["/me/secrets", "/me/email", "/me/authenticator", "/me/recovery-codes", "/me/passkeys"] {
        let page = post(&harness, &session, path, "email=nina%40example.com").await;
        assert!(page.text.contains("action=\"/prove\""), "{path}: {}", page.text);
    }
    assert_eq!(harness.index(), before);
    let session = cookie(&post(&harness, &session, "/prove", &format!("to=/me&recovery={code}")).await);
    let fresh = first_recovery_code(&post(&harness, &session, "/me/recovery-codes", "").await);
    assert_eq!(post(&harness, &session, "/prove", &format!("to=/me&recovery={code}")).await.status, 422);
    assert_eq!(post(&harness, &session, "/prove", &format!("to=/me&recovery={fresh}")).await.status, 303);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_new_password_whose_outcome_was_lost_is_called_saved_on_a_retry() {
    let mut harness = Harness::new();
    let (session, _) = onboard(&harness).await;
    let shown_index = harness.index();
    let change = |id: &str| {
        let new = "a+newer+pass+phrase";
        format!("current=a+long+pass+phrase&password={new}&repeat={new}&once={id}.{shown_index}")
    };
    harness.lose_responses_after(0);
    assert_has(&post(&harness, &session, "/me/secrets", &change("first")).await, &["may have been saved"]);

    harness.lose_responses_after(i64::MAX);
    harness.restart_panel();
    let retry = post(&harness, &session, "/me/secrets", &change("first")).await;
    assert_eq!(retry.location, "/me?already-sent=yes", "{}", retry.text);

    // In a new form, the old password is just wrong.
    harness.restart_panel();
    assert_eq!(post(&harness, &session, "/me/secrets", &change("second")).await.status, 422);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_link_whose_outcome_was_lost_is_not_called_invalid_on_a_retry() {
    let harness = Harness::new();
    let link = invite(&harness).await;
    let form = harness.get("", &link).await;
    let secret = hidden_field(&form, "secret");
    let code = totp(&form);
    let id = hidden_field(&form, "once");
    let fields = [
        ("secret", secret.as_str()),
        ("code", code.as_str()),
        ("password", PASSWORD),
        ("repeat", PASSWORD),
        ("once", id.as_str()),
    ];
    harness.lose_responses_after(0);
    assert_has(&harness.post("", &link, &fields).await, &["may have been saved"]);

    harness.lose_responses_after(i64::MAX);
    let retry = harness.post("", &link, &fields).await;
    assert_eq!(retry.location, format!("{link}?already-sent=yes"), "{}", retry.text);
    let notice = harness.get("", &retry.location).await;
    assert_has(&notice, &["already sent this form, and it was saved", "href=\"/login"]);
    assert_lacks(&notice, &["no longer valid"]);

    // Other input was never saved.
    assert_has(&harness.post("", &link, &fields[1..]).await, &["no longer valid"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_chosen_language_beats_that_of_the_browser() {
    let harness = Harness::new();
    for (choice, expected) in [("auto", "fr"), ("de", "de"), ("en", "en"), ("auto", "fr")] {
        let saved = harness.post("support", "/me/language", &[("language", choice)]).await;
        assert_eq!(saved.location, "/me?saved=language", "it needs no review");
        let page =
            harness.request("support", "GET", "/me", String::new(), &[("accept-language", "fr")]).await;
        assert!(page.text.contains(&format!("<html lang=\"{expected}\"")), "{choice}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_reset_request_reveals_nothing_and_is_limited() {
    let harness = Harness::new();
    let ask = async |name: &str| harness.post("", "/login/forgot", &[("name", name)]).await;
    let known = ask("support").await;
    for _ in 1..10 {
        let unknown = ask("nobody").await;
        assert_eq!((unknown.status, &unknown.text), (200, &known.text));
    }
    assert_eq!(ask("support").await.status, 429);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_reset_request_without_a_leader_promises_no_link_for_any_name() {
    let harness = Harness::with_mail_server();
    let id = hidden_field(&harness.get("", "/login/forgot").await, "once");
    for name in ["support", "nobody"] {
        let fields = [("name", name), ("once", id.as_str())];
        harness.read_faults.has_no_leader.store(true, Ordering::Relaxed);
        // Together, these are more than an address may send in an hour.
        for _ in 0..6 {
            assert_eq!(harness.post("", "/login/forgot", &fields).await.status, 503, "{name}");
        }
        let failed = harness.post("", "/login/forgot", &fields).await;
        assert_has(&failed, &["has no leader", "Send again"]);
        assert_lacks(&failed, &["on its way"]);
        assert_eq!(hidden_field(&failed, "name"), name);

        harness.read_faults.has_no_leader.store(false, Ordering::Relaxed);
        assert_has(&harness.post("", "/login/forgot", &fields).await, &["on its way"]);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_owner_sees_where_an_invitation_would_go_and_can_remove_that_address() {
    let harness = Harness::new();
    let (thief, _) = onboard(&harness).await;
    post(&harness, &thief, "/me/email", "email=thief%40example.com").await;
    let names_thief = async || {
        harness.post("alpha-owner", "/people/nina/secrets", &[]).await.text.contains("thief@example.com")
    };
    assert!(names_thief().await);

    assert!(harness.get("alpha-owner", "/people/nina").await.text.contains("Remove email address"));
    assert_eq!(harness.post("beta-owner", "/people/nina/remove-email", &[]).await.status, 404);
    let review = harness.post("alpha-owner", "/people/nina/remove-email", &[]).await;
    harness.post("alpha-owner", "/apply", &[("ticket", &hidden_field(&review, "ticket"))]).await;
    assert!(!names_thief().await);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_taken_username_is_only_called_not_available() {
    let harness = Harness::new();
    let refused =
        harness.post("alpha-owner", "/people/new", &[("name", "beta-owner"), ("role", "reader")]).await;
    assert_has(&refused, &["it is not available"]);
    assert_lacks(&refused, &["somebody"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_invitation_preselects_no_role_and_describes_each() {
    let harness = Harness::new();
    for (user, role) in [("alpha-owner", "owner"), ("administrator", "administrator")] {
        let form = harness.get(user, "/people/new").await;
        let unchecked = format!("type=\"radio\" name=\"role\" value=\"{role}\">");
        assert_has(&form, &[unchecked.as_str(), "View balances and invoices"]);

        let refused = harness.post(user, "/people/new", &[("name", "nina"), ("reason", "hired")]).await;
        assert_has(&refused, &["This field is required"]);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_new_requester_is_no_authority_by_omission() {
    let form = Harness::new().get("administrator", "/requesters/new").await;
    assert_has(&form, &["<option value=\"\" selected></option><option value=\"authority\">"]);
}
