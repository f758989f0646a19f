//! The findings of `doctor` in the inbox and on their own page.

use crate::harness::{Harness, assert_has, confirm};
use operations::FindingStatus;
use panel::PanelMemory;

const PATH: &str = "/readiness/finding";
const MESSAGE: &str = "No backups are configured.";

#[tokio::test]
async fn a_failure_needs_attention_until_staff_accept_it() {
    let harness = Harness::new();
    assert_has(
        &harness.get("operator", "/readiness").await,
        &[MESSAGE, "Readiness checks failing", "finding?id=backup", "that all voters share"],
    );
    let overview = harness.get("operator", "/").await;
    assert!(overview.text.contains("Backups") && !overview.text.contains("All systems operational"));
    assert_has(&harness.get("operator", &format!("{PATH}?id=backup")).await, &[MESSAGE, "name=\"reason\""]);

    let fields = [("id", "backup"), ("reason", "<b>only a trial")];
    assert_eq!(harness.post("read-only", PATH, &fields).await.status, 403);
    assert_eq!(harness.post("operator", PATH, &fields[..1]).await.status, 422);
    confirm(&harness, "operator", &harness.post("operator", PATH, &fields).await).await;
    let page = harness.get("operator", "/readiness").await;
    assert_has(&page, &[MESSAGE, "only a trial", "Reopen"]);
    assert!(!page.text.contains("<b>only") && !harness.get("operator", "/").await.text.contains("Backups"));

    confirm(&harness, "operator", &harness.post("operator", PATH, &fields).await).await;
    assert_has(&harness.get("operator", "/").await, &["Backups"]);
}

#[tokio::test]
async fn a_finding_is_expected_only_with_its_status_and_its_message() {
    for (expected, is_listed) in [
        (vec![(FindingStatus::Failure, MESSAGE.to_owned())], true),
        (vec![(FindingStatus::Warning, MESSAGE.to_owned())], false),
        (vec![(FindingStatus::Failure, "Node 1 finds no backup.".to_owned())], false),
        (Vec::new(), false),
    ] {
        let is_demo = !expected.is_empty();
        let harness = Harness::with_memory(PanelMemory::default().expecting(expected));
        let page = harness.get("operator", "/readiness").await;
        assert_has(&page, &[MESSAGE, "finding?id=backup"]);
        assert_eq!(page.text.contains("id=\"demo-checklist\""), is_listed, "{}", page.text);

        let inbox = harness.get("operator", "/").await.text;
        assert_eq!(inbox.contains("Backups"), !is_listed, "{inbox}");
        assert_eq!(inbox.contains("Checklist for production"), is_demo, "{inbox}");
    }
}
