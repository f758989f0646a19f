//! The findings of `doctor` in the inbox and on their own page.

use crate::harness::{Harness, assert_has, confirm};
use operations::FindingStatus;
use panel::server::percent_encode;
use registry::tld::Policy;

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
        let harness = Harness::expecting(&expected);
        let page = harness.get("operator", "/readiness").await;
        assert_has(&page, &[MESSAGE, "finding?id=backup"]);
        assert_eq!(page.text.contains("id=\"demo-checklist\""), is_listed, "{}", page.text);

        let inbox = harness.get("operator", "/").await.text;
        assert_eq!(inbox.contains("Backups"), !is_listed, "{inbox}");
        assert_eq!(inbox.contains("Checklist for production"), is_demo, "{inbox}");
    }
}

async fn escrow_rows(harness: &Harness) -> Vec<String> {
    let page = harness.get("operator", "/readiness").await;
    page.text.split("<tr>").filter(|row| row.contains("No deposit has")).map(str::to_owned).collect()
}

#[tokio::test]
async fn findings_of_one_cause_share_a_row_but_not_an_acceptance() {
    let harness = Harness::new();
    let rows = escrow_rows(&harness).await;
    assert_eq!(rows.len(), 1, "{rows:#?}");
    assert!(rows[0].contains("<summary>2 more with the same cause"), "{rows:#?}");
    let page = harness.get("operator", "/readiness").await;
    assert_has(&page, &["<summary>Passed checks", "Readiness <span class=\"n\">"]);
    assert!(!page.text.contains("Readiness <span class=\"n\">1<"), "backups and escrow both count");

    for id in ["escrow:example", "escrow:secure", "escrow:test"] {
        assert!(rows[0].contains(&format!("{PATH}?id={}", percent_encode(id))), "{rows:#?}");
        let fields = [("id", id), ("reason", "no contract")];
        confirm(&harness, "operator", &harness.post("operator", PATH, &fields).await).await;
    }

    harness.create_tld("later", Policy::default());
    let rows = escrow_rows(&harness).await;
    assert_eq!(rows.len(), 2, "{rows:#?}");
    for row in rows {
        assert_ne!(row.contains("Accepted"), row.contains("the domains of later."), "{row}");
    }
}
