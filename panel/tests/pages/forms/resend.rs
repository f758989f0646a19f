//! After an outage, the error page of a form sends the same request again.

use crate::harness::{Harness, TestResponse, assert_has, assert_lacks};
use registry::{Unavailable, cases};

const REPORT: [(&str, &str); 3] = [("urls", "alpha-name.test"), ("category", "spam"), ("text", "Spam")];

/// Sends the last form of a page, whose fields are all hidden.
async fn send_again(harness: &Harness, user: &str, page: &TestResponse) -> TestResponse {
    fn attribute<'t>(html: &'t str, name: &str) -> &'t str {
        html.split_once(&format!(" {name}=\"")).unwrap().1.split('"').next().unwrap()
    }

    let (_, form) = page.text.rsplit_once("<form").unwrap();
    let inputs = form.split("<input").skip(1);
    let fields: Vec<_> = inputs.map(|input| (attribute(input, "name"), attribute(input, "value"))).collect();
    Box::pin(harness.post(user, attribute(form, "action"), &fields)).await
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_button_of_an_error_page_applies_a_form_once() {
    let harness = Harness::new();
    let id = format!("id.{}", harness.index());
    let mut fields = REPORT.to_vec();
    fields.insert(1, ("once", id.as_str()));
    harness.read_faults.fail_after(0, Unavailable::NoLeader);
    let failed = harness.post("", "/abuse?lang=en", &fields).await;
    assert_eq!(failed.status, 503);
    assert_has(&failed, &["has no leader", "This sends what you entered again", "Send again"]);

    harness.read_faults.end_outage();
    harness.lose_responses_after(0);
    let unknown = send_again(&harness, "", &failed).await;
    assert_has(&unknown, &["may have been saved", "Send again"]);

    harness.lose_responses_after(i64::MAX);
    for repeat in
        [send_again(&harness, "", &unknown).await, harness.post("", "/abuse?lang=en", &fields).await]
    {
        assert_eq!(repeat.location, "/abuse?lang=en&already-sent=yes");
    }
    assert!(cases::by_number(&harness.view(), 1).unwrap().is_some());
    assert!(cases::by_number(&harness.view(), 2).unwrap().is_none());
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_error_page_offers_a_reload_for_secrets_and_files_and_never_the_inbox() {
    let harness = Harness::new();
    assert_eq!(harness.post("", "/abuse", &REPORT).await.status, 200);
    let id = format!("id.{}", harness.index());
    let note = [("text", "Called"), ("once", id.as_str())];
    harness.read_faults.fail_after(0, Unavailable::NoLeader);

    for extra in [[("password", "private"), ("name", "a")], [("file", "private"), ("file.name", "a.txt")]] {
        let page = harness.post("abuse", "/cases/1/comment", &[note, extra].concat()).await;
        assert_has(&page, &["Reload this page to send the form again"]);
        assert_lacks(&page, &["private", "Send again", "Go to inbox"]);
    }

    let failed = harness.post("abuse", "/cases/1/comment", &note).await;
    assert_lacks(&failed, &["Go to inbox"]);
    harness.read_faults.end_outage();
    assert!(send_again(&harness, "abuse", &failed).await.location.contains("done="));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_operation_that_times_out_is_not_offered_again() {
    let harness = Harness::new();
    let id = format!("id.{}", harness.index());
    let fields =
        [("name", "alpha-name.test"), ("on", "2026-01-01"), ("reason", "court"), ("once", id.as_str())];
    harness.lose_responses_after(0);

    let page = harness.post("support", "/privacy/registrant", &fields).await;
    assert_eq!(page.status, 503, "{}", page.text);
    assert_has(&page, &["The request timed out", "check the result before you try again"]);
    assert_lacks(&page, &["Send again", "Reload this page", "applied twice", "Go to inbox"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_node_that_is_out_of_date_gives_a_browser_a_page_in_the_users_language() {
    let harness = Harness::new();
    assert_eq!(harness.post("support", "/me/language", &[("language", "de")]).await.status, 303);
    harness.clock.fetch_add(31_000, std::sync::atomic::Ordering::Relaxed);
    let headers = [("sec-fetch-site", "same-origin"), ("accept", "text/html,*/*;q=0.8")];

    let page = harness.request("support", "GET", "/domains", String::new(), &headers).await;
    assert_eq!(page.status, 503);
    assert_has(&page, &["<html lang=\"de\"", "Ihre Sitzung nicht bestätigen"]);
    assert_lacks(&page, &["id=\"rail\"", "alpha-name.test", "Versuch"]);

    let page = harness.request("abuse", "POST", "/cases/1/comment", "text=Called".into(), &headers).await;
    assert_eq!(page.status, 503);
    assert_has(&page, &["wasn’t processed", "an earlier one may have been", "send the form again"]);

    assert!(harness.get("support", "/domains").await.text.starts_with("this node is out of date"));
}
