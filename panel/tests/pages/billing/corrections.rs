//! Duplicate and reversed payments, and corrected invoices.

use super::payments::{import, open};
use crate::harness::{Harness, assert_has, assert_lacks, confirm, user_with_role};
use registry::{
    Command,
    auth::{Role, approval::ApprovalGrant},
    billing,
};

const STATEMENT: &str = "date,amount,description,transaction id\n2026-01-01,100.00,2026-000001,B7001";

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn recording_an_imported_payment_points_to_its_transaction() {
    let harness = Harness::new();
    import(&harness, STATEMENT).await;
    for (reference, can_confirm) in [("B7001", false), ("B7001-2", true)] {
        let fields =
            [("amount", "100.00"), ("currency", "EUR"), ("reference", reference), ("reason", "paid")];
        let page = harness.post("finance", "/registrars/alpha/account", &fields).await;
        assert_has(&page, &["Payment B7001 is already posted", "href=\"/payments/1\""]);
        assert_lacks(&page, &["Choose another name"]);
        assert_eq!(page.text.contains("name=\"ticket\""), can_confirm, "{reference}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_payment_moves_to_another_registrar_and_stays_known_to_imports() {
    let harness = Harness::new();
    import(&harness, STATEMENT).await;
    let view = harness.view();
    let entry = billing::bank_transaction(&view, 1).unwrap().unwrap().payment(&view, 1).unwrap().unwrap();
    let path = format!("/entries/{entry}/reverse");
    let in_statement = format!("/account?in=EUR&from={}&count=1", entry.to_string().replace('.', "-"));
    let owner = user_with_role(Role::Owner, Some("alpha"));
    assert_has(&harness.get("finance", "/payments/1").await, &[&path]);
    assert_has(&harness.get("finance", &format!("/registrars/alpha{in_statement}")).await, &[&path]);
    assert_lacks(&harness.get(&owner, &in_statement).await, &[&path, "Reversed"]);

    let review = harness.post("finance", &path, &[("reason", "paid by beta")]).await;
    assert_has(&review, &["B7001", "100.00", "2026-000001"]);
    confirm(&harness, "finance", &review).await;
    import(&harness, STATEMENT).await;
    assert_eq!(open(&harness), [149_375; 2]);
    assert_has(&harness.get(&owner, &in_statement).await, &["Reversed"]);
    assert_has(&harness.post("finance", &path, &[("reason", "again")]).await, &["already reversed"]);

    confirm(&harness, "finance", &harness.post("finance", "/payments/1", &[("target", "beta")]).await).await;
    import(&harness, STATEMENT).await;
    assert_eq!(open(&harness), [149_375, 139_375]);
    assert_eq!(billing::unassigned_count(&harness.view()).unwrap(), 0);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_correction_is_reviewed_with_both_values_and_reaches_only_its_registrar() {
    let harness = Harness::new();
    let path = "/invoices/2026-000001/correct";
    assert_has(&harness.get("finance", "/invoices/2026-000001").await, &[path]);
    let abroad = harness.post("finance", path, &[("country", "US"), ("reason", "asked")]).await;
    assert_has(&abroad, &["would change how invoice 2026-000001 is taxed"]);

    let review = harness.post("finance", path, &[("name", "Alpha Holding"), ("reason", "asked")]).await;
    assert_has(&review, &["Names of alpha", "Alpha Holding"]);
    confirm(&harness, "finance", &review).await;
    assert_has(&harness.get("administrator", "/approvals/1").await, &["Names of alpha", "Alpha Holding"]);
    harness.operate(Command::ApprovalGrant(ApprovalGrant::new(1)));
    assert_eq!(open(&harness), [149_375; 2]);

    let [alpha, beta] = ["alpha", "beta"].map(|handle| user_with_role(Role::Owner, Some(handle)));
    let corrected = harness.get(&alpha, "/invoices/2026-000003").await;
    assert_has(&corrected, &["Corrected invoice 2026-000003", "Alpha Holding", "1,493.75", "2026 0000 01"]);
    assert_lacks(&corrected, &[path]);
    assert_has(&harness.get(&alpha, "/invoices/2026-000001").await, &["/invoices/2026-000003"]);
    assert_has(&harness.get(&alpha, "/invoices").await, &["Corrects 2026-000001"]);
    assert_has(&harness.get(&alpha, "/invoices?as=csv").await, &[",0.00,0.00,EUR,2026-000001"]);
    assert_eq!(harness.get(&beta, "/invoices/2026-000003").await.status, 404);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_correction_that_another_has_outdated_still_names_its_recipient() {
    let harness = Harness::new();
    for name in ["Alpha Holding", "Alpha Group"] {
        let fields = [("name", name), ("reason", "asked")];
        let review = harness.post("finance", "/invoices/2026-000001/correct", &fields).await;
        confirm(&harness, "finance", &review).await;
    }
    harness.operate(Command::ApprovalGrant(ApprovalGrant::new(2)));
    assert_has(&harness.get("administrator", "/approvals/1").await, &["Alpha Holding"]);

    harness.post("administrator", "/approvals/1", &[("say", "refuse"), ("reason", "outdated")]).await;
    assert_has(&harness.get("administrator", "/approvals/1").await, &["name = Alpha Holding"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_new_number_of_a_corrected_invoice_is_shown_wherever_the_old_one_is_unpaid() {
    let harness = Harness::new();
    let fields = [("name", "Alpha Holding"), ("reason", "asked")];
    let review = harness.post("finance", "/invoices/2026-000001/correct", &fields).await;
    confirm(&harness, "finance", &review).await;
    let review = harness.post("administrator", "/approvals/1", &[("say", "grant")]).await;
    let granted = confirm(&harness, "administrator", &review).await;
    assert_has(
        &harness.get("administrator", &granted.location).await,
        &["Corrected invoice 2026-000003 was issued. It replaces invoice 2026-000001."],
    );

    let unpaid = harness.get("finance", "/invoices?kind=unpaid").await;
    assert_has(&unpaid, &["Replaced by 2026-000003", "href=\"/invoices/2026-000003\""]);

    let label = "2026-000001 (Replaced by 2026-000003)";
    assert_has(&harness.get(&user_with_role(Role::Owner, Some("alpha")), "/").await, &[label]);
    import(&harness, "date,amount,description,transaction id\n2026-01-01,100.00,thanks,B7002").await;
    assert_has(&harness.get("finance", "/payments/1?form=assign").await, &[label]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_review_of_a_payment_does_not_call_it_posted() {
    let harness = Harness::new();
    let fields = [("amount", "100.00"), ("currency", "EUR"), ("reference", "B7001"), ("reason", "paid")];
    let review = harness.post("finance", "/registrars/alpha/account", &fields).await;
    assert_has(&review, &["To be posted", "100.00"]);
    assert_lacks(&review, &["Posted"]);
}
