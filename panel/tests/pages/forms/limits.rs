//! A form past its limit gets a page that names the limit.

use crate::{
    billing::payments::upload,
    harness::{Harness, assert_has},
};

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_form_past_its_limit_is_told_the_limit_in_the_users_language() {
    let harness = Harness::new();
    let headers = [("sec-fetch-site", "same-origin"), ("accept-language", "de")];
    let body = format!("text={}", "x".repeat(256 << 10));
    let report = harness.request("", "POST", "/abuse", body, &headers).await;
    assert_eq!(report.status, 413);
    assert_has(&report, &["zu groß", "256 KiB"]);

    let statement = upload(&harness, "finance", &"x".repeat(16 << 20)).await;
    assert_eq!(statement.status, 413);
    assert_has(&statement, &["too large", "16 MiB"]);
}
