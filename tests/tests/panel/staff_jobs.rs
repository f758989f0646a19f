//! Jobs of staff, each from its first click to its effect. The second user has no scripts.

use crate::panel::browser_driver::Browser;
use std::fs;
use tests::{
    admin_cli::admin,
    mail_server::{MailServer, header},
    test_cluster::TestCluster,
};

const ORDER: &str = "%PDF-1.4\n% Verfügung\r\n--\r\n%%EOF\n";

/// CI runs `every_form_that_needs_approval_is_completed` and `each_role_completes_its_tasks_and_gets_no_others`
/// instead.
#[tokio::test]
#[ignore = "full size: run with tests/run --full-size"]
async fn full_size_staff_move_a_domain_chase_an_invoice_and_carry_out_a_court_order() {
    let mut registry = TestCluster::start_with_fixed_clock(1, "2027-03-10T12:00:00Z");
    let Some(server) = MailServer::serve(&mut registry) else { return };
    let Some(staff) = Browser::start(&registry, true).await else { return };
    let Some(colleague) = Browser::start(&registry, false).await else { return };
    for line in [
        "billing seller --name Registry --street Quay --city Amsterdam --country NL --vat-id NL001234567B01 \
         --company-id 12345678 --rate 2027-01-01=21 --invoice-day 0",
        "billing account alpha EUR --limit 500.00",
        "billing adjust alpha -100.00EUR --reason accreditation",
        "clock advance 25d",
        "billing close 2027-03",
        "clock advance 40d",
        "registrar update alpha --email billing@alpha.example",
    ] {
        admin(&registry, line);
    }
    staff.log_in_by_link(&registry, "staff").await;
    colleague.log_in_by_link(&registry, "colleague").await;

    remind_and_credit(&registry, &staff, &colleague).await;
    carry_out_court_order(&registry, &staff, &colleague).await;
    move_from_a_registrar_that_is_gone(&registry, &staff, &colleague).await;

    // Both readers are in the Netherlands.
    for (subject, text) in [
        ("Herinnering: factuur 2027-000001", "121,00"),
        ("Zaak 1 over uw domein example.test", "overgedragen"),
    ] {
        let has_arrived = async || {
            server.mails().iter().any(|mail| header(mail, "Subject").contains(subject) && mail.contains(text))
        };
        staff.wait_until(subject, has_arrived).await;
    }
}

#[tokio::test]
#[ignore = "system test: run with tests/run --all"]
async fn two_administrators_open_a_priced_tld_with_one_approval() {
    let registry = TestCluster::start(1, 0);
    let Some(staff) = Browser::start(&registry, true).await else { return };
    let Some(colleague) = Browser::start(&registry, false).await else { return };
    admin(&registry, "billing account alpha EUR --limit 500.00");
    staff.log_in_by_link(&registry, "staff").await;
    colleague.log_in_by_link(&registry, "colleague").await;

    staff.open("/new-tld").await;
    staff.fill("name", "kelp").await;
    staff.fill("reason", "the launch").await;
    staff.press("Continue").await;
    let prices = [("currency", "EUR"), ("create", "9"), ("renew", "9"), ("transfer", "9"), ("restore", "40")];
    for (step, fields) in [
        ("Set prices", &prices[..]),
        ("name servers", &[("dns_servers", "a.dns.invalid\nb.dns.invalid")]),
        ("Open TLD", &[("registrars", "all")]),
    ] {
        staff.follow(step).await;
        for (name, value) in fields {
            staff.fill(name, value).await;
        }
        staff.click("main form button.go").await;
    }
    staff.press("Send for approval").await;
    colleague.approve("Create the TLD .kelp").await;

    assert_eq!(
        tests::admin_cli::admin_json(&registry, "approval list --all").as_array().map(Vec::len),
        Some(1)
    );
    tests::text::assert_has(
        &admin(&registry, "tld export kelp"),
        &["b.dns.invalid", "40.00", "registrars = \"all\""],
    );
    tests::text::assert_has(&admin(&registry, "domain check shop.kelp --registrar alpha"), &["yes"]);
}

async fn remind_and_credit(registry: &TestCluster, staff: &Browser, colleague: &Browser) {
    staff.open("/invoices").await;
    staff.follow("2027-000001").await;
    staff.follow("Send reminder").await;
    staff.wait_for_text("billing@alpha.example").await;
    staff.press("Send reminder").await;
    staff.wait_for_text("Last reminder: 14 May 2027").await;

    staff.follow("Credit registrar").await;
    staff.fill("amount", "25").await;
    staff.fill("reason", "outage in March").await;
    for button in ["Continue", "Back", "Continue", "Send for approval"] {
        staff.press(button).await;
    }
    colleague.approve("Credit 25.00 EUR to").await;
    let accounts = admin(registry, "billing accounts alpha");
    assert!(accounts.contains("-96.00"), "{accounts}");
}

async fn carry_out_court_order(registry: &TestCluster, staff: &Browser, colleague: &Browser) {
    let file = registry.data_dir.join("order.pdf");
    fs::write(&file, ORDER).unwrap();
    staff.open("/cases/new").await;
    staff.fill("names", "example.test").await;
    staff.fill("category", "court-order").await;
    staff.press("Review").await;
    staff.click("form.finish button").await;
    staff.follow("Attach file").await;
    staff.fill("file", file.to_str().unwrap()).await;
    staff.press("Attach file").await;

    staff.click("main a[href$='do=transfer']").await;
    staff.fill("to", "beta").await;
    staff.check_value("registrant").await;
    staff.press("Review").await;
    staff.press("Send for approval").await;
    assert!(!admin(registry, "domain list --registrar beta").contains("example.test"));

    colleague.open("/approvals").await;
    colleague.follow("Transfer example.test to").await;
    colleague.follow("Case 1").await;
    assert_eq!(colleague.download("order.pdf", "order.pdf").await, ORDER);
    colleague.approve("Transfer example.test to").await;
    assert!(admin(registry, "domain list --registrar beta").contains("example.test"));
}

async fn move_from_a_registrar_that_is_gone(registry: &TestCluster, staff: &Browser, colleague: &Browser) {
    let mut session = registry.session(1, "alpha");
    session.register("orphan.example");
    let lock = "<update><domain:update xmlns:domain=\"urn:ietf:params:xml:ns:domain-1.0\"><domain:name>orphan.example\
                </domain:name><domain:add><domain:status s=\"clientTransferProhibited\"/></domain:add></domain:update></update>";
    session.expect(lock, 1000);
    admin(registry, "registrar suspend alpha --note insolvent");

    staff.open("/domains/orphan.example").await;
    staff.follow("Move to another registrar").await;
    staff.fill("to", "beta").await;
    staff.fill("reason", "its registrar is insolvent").await;
    staff.press("Continue").await;
    staff.press("Send for approval").await;
    colleague.approve("Transfer orphan.example to").await;

    let unlock = lock.replace("domain:add", "domain:rem");
    registry.session(1, "beta").expect(&unlock, 1000);
}
