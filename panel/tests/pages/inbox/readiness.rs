//! The findings of `doctor` in the inbox and on their own page.

use crate::harness::{Harness, assert_has, confirm, user_with_role};
use operations::{doctor::FindingStatus, text};
use panel::server::percent_encode;
use registry::{auth::Role, tld::Policy};

const PATH: &str = "/readiness/finding";
const MESSAGE: &str = "No backups are configured.";

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_failure_needs_attention_until_staff_accept_it() {
    let harness = Harness::new();
    assert_has(
        &harness.get("operator", "/readiness").await,
        &[MESSAGE, "Readiness checks failing", "finding?id=backup", "that all voters share"],
    );
    let overview = harness.get("operator", "/").await;
    assert!(overview.text.contains("Backups") && !overview.text.contains("All systems operational"));
    assert_has(&harness.get("operator", &format!("{PATH}?id=backup")).await, &[MESSAGE, "name=\"reason\""]);

    let fields = [("id", "backup"), ("decision", "accept"), ("reason", "<b>only a trial")];
    assert_eq!(harness.post("read-only", PATH, &fields).await.status, 403);
    assert_eq!(harness.post("operator", PATH, &fields[..2]).await.status, 422);
    confirm(&harness, "operator", &harness.post("operator", PATH, &fields).await).await;
    let page = harness.get("operator", "/readiness").await;
    assert_has(&page, &[MESSAGE, "only a trial", "Reopen"]);
    assert!(!page.text.contains("<b>only") && !harness.get("operator", "/").await.text.contains("Backups"));

    let fields = [("id", "backup"), ("decision", "reopen"), ("reason", "the trial is over")];
    confirm(&harness, "operator", &harness.post("operator", PATH, &fields).await).await;
    assert_has(&harness.get("operator", "/").await, &["Backups"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_second_user_to_accept_a_finding_learns_of_the_first() {
    let harness = Harness::new();
    harness.get("operator", "/readiness").await;
    let fields = [("id", "backup"), ("decision", "accept"), ("reason", "only a trial")];
    confirm(&harness, "operator", &harness.post("operator", PATH, &fields).await).await;

    let second = user_with_role(Role::Administrator, None);
    let fields = [("id", "backup"), ("decision", "accept"), ("reason", "too late")];
    let link = format!("{PATH}?id=backup&decision=accept");
    for page in [harness.get(&second, &link).await, harness.post(&second, PATH, &fields).await] {
        assert_has(&page, &["already accepted", "only a trial"]);
        assert!(!page.text.contains("Reopen"), "{}", page.text);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_finding_offers_its_form_to_those_who_may_send_it_and_else_its_command() {
    const COMMAND: &str = "namingo-admin registrar update alpha --allow-from";
    const FORM: &str = "/registrars/alpha/access";
    let harness = Harness::new();

    let administrator = user_with_role(Role::Administrator, None);
    let page = harness.get(&administrator, "/readiness").await;
    assert_has(&page, &[FORM, "or its networks, and add them."]);
    assert!(!page.text.contains(COMMAND), "{}", page.text);
    assert_eq!(harness.get(&administrator, FORM).await.status, 200);

    let page = harness.get("read-only", "/readiness").await;
    assert_has(&page, &[COMMAND]);
    assert!(!page.text.contains(FORM), "{}", page.text);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_finding_is_expected_only_with_its_status_and_its_message() {
    for (expected, is_listed) in [
        (vec![(FindingStatus::Failure, text!("no-backups-configured"))], true),
        (vec![(FindingStatus::Warning, text!("no-backups-configured"))], false),
        (vec![(FindingStatus::Failure, text!("node-finds-no-backup", id = 1))], false),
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
#[ignore = "slow: run with tests/run --all"]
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
        let fields = [("id", id), ("decision", "accept"), ("reason", "no contract")];
        confirm(&harness, "operator", &harness.post("operator", PATH, &fields).await).await;
    }

    harness.create_tld("later", Policy::default());
    let rows = escrow_rows(&harness).await;
    assert_eq!(rows.len(), 2, "{rows:#?}");
    for row in rows {
        assert_ne!(row.contains("Accepted"), row.contains("the domains of later."), "{row}");
    }
}
