//! Transferring in a list of domains with their codes.

use crate::harness::{Harness, TestResponse, assert_has, confirm, hidden_field};
use std::time::Duration;
use tokio::time::timeout;

const USER: &str = "beta-owner";
const CODE: &str = "h7Kq2mZp9R,tW4\"xYc8.VbN3jLd6FgS";
/// A part of the code that HTML and CSV leave as it is.
const MARK: &str = "h7kq2mzp9r";

async fn with_code() -> Harness {
    let harness = Harness::new();
    let review = harness.post("alpha-owner", "/domains/alpha-name.test/code", &[("code", CODE)]).await;
    confirm(&harness, "alpha-owner", &review).await;
    harness
}

async fn paste(harness: &Harness, list: &str) -> TestResponse {
    let page = harness.post(USER, "/bulk/transfer", &[("codes", list)]).await;
    assert!(!page.text.to_lowercase().contains(MARK), "{}", page.text);
    assert!(!page.text.contains("name=\"typed\""), "Back would show the codes again");
    page
}

fn is_pending(harness: &Harness, name: &str) -> bool {
    harness.domain(name).pending_transfer().is_some()
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_list_is_transferred_in_and_its_codes_are_never_shown_again() {
    let harness = with_code().await;
    let list = format!("alpha-name.test,{CODE}\nalpha-dns.example {CODE}\n{MARK}.test alpha-asked.secure");
    let review = paste(&harness, &list).await;
    assert_has(&review, &["2 domains will be skipped", "Line 3", "code is incorrect"]);
    let ticket = hidden_field(&review, "ticket");
    harness.post(USER, "/apply-all", &[("ticket", &ticket), ("as", "csv")]).await;
    assert!(!is_pending(&harness, "alpha-name.test"), "neither a review nor an export changes anything");

    confirm(&harness, USER, &review).await;
    assert!(is_pending(&harness, "alpha-name.test") && !is_pending(&harness, "alpha-dns.example"));
    let file = harness.post(USER, "/apply-all", &[("ticket", &ticket), ("as", "csv")]).await;
    assert_has(&file, &["\nalpha-name.test,", "\nalpha-dns.example,not applied,", "\nLine 3,not applied,"]);
    let journal = harness.get("administrator", "/journal?kind=all&as=csv").await;
    assert!(!format!("{}{}", file.text, journal.text).to_lowercase().contains(MARK));

    let cancel = harness.post(USER, "/bulk", &[("names", "alpha-name.test"), ("act", "cancel")]).await;
    confirm(&harness, USER, &cancel).await;
    assert!(!is_pending(&harness, "alpha-name.test"));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_refused_list_names_only_the_line() {
    let harness = with_code().await;
    let first = format!("alpha-name.test {CODE}");
    for (second, text) in [(format!("{MARK}.test"), "Line 2 must have"), (first.clone(), "Line 2 repeats")] {
        let page = paste(&harness, &format!("{first}\n{second}")).await;
        assert_eq!(page.status, 422);
        assert_has(&page, &[text, "rows=\"10\" autocomplete=\"off\""]);
    }
    let signed_out = harness.post("", "/bulk/transfer", &[("codes", &first)]).await;
    assert_eq!(signed_out.location, "/login?to=/bulk/transfer", "a new sign-in keeps no codes");
}

#[tokio::test(start_paused = true)]
#[ignore = "slow: run with tests/run --all"]
async fn wrong_codes_in_lists_delay_the_form_for_one_domain() {
    let harness = with_code().await;
    for _ in 0..5 {
        assert_has(&paste(&harness, "alpha-name.test wrong").await, &["code is incorrect"]);
    }
    // The paused clock moves only while a request sleeps.
    let fields = [("name", "alpha-name.test"), ("code", CODE)];
    let attempt = timeout(Duration::from_millis(500), harness.post(USER, "/transfers", &fields));
    assert!(attempt.await.is_err());
}
