//! Typical tasks of users. Each has a maximum number of steps: clicks and submitted texts.
//!
//! In CI, staff work without scripts, and the registrar with them. At full size, both tests do every task.

use crate::panel::browser_driver::Browser;
use serde_json::json;
use std::time::{Duration, Instant};
use tests::test_cluster::TestCluster;

/// A registrar's command that is refused.
const FRAME: &str = r#"<renew><domain:renew xmlns:domain="urn:ietf:params:xml:ns:domain-1.0"><domain:name>example.test</domain:name><domain:curExpDate>2001-01-01</domain:curExpDate></domain:renew></renew>"#;

#[tokio::test]
#[ignore = "system test: run with tests/run --all"]
async fn tasks_work_with_scripts() {
    run_tasks(true).await;
}

#[tokio::test]
#[ignore = "system test: run with tests/run --all"]
async fn tasks_work_without_scripts() {
    run_tasks(false).await;
}

#[tokio::test]
#[ignore = "system test: run with tests/run --all"]
async fn runs_a_drill() {
    let registry = TestCluster::start(3, 0);
    let Some(browser) = Browser::start(&registry, true).await else { return };
    browser.log_in_by_link(&registry, "staff").await;
    let has_begun = async || {
        browser.open("/cluster").await;
        browser.press("Continue").await;
        browser.wait_for_text("Recovery").await;
        browser.press("Start drill").await;
        // It does not begin while a node is not ready.
        browser.contains("observed by node").await
    };
    browser.wait_until("a drill that begins", has_begun).await;

    // The page isn't loaded again: its script brings the result, and the header with it.
    let mark = json!({ "expression": "document.querySelector('.head .lede').classList.add('stale')" });
    browser.devtools("Runtime.evaluate", &mark).await;
    browser.wait_for_text("Lost writes").await;
    let is_stale = json!({ "expression": "!!document.querySelector('.stale')" });
    assert_eq!(browser.devtools("Runtime.evaluate", &is_stale).await["result"]["value"], false);

    let rows = tests::admin_cli::admin_json(&registry, "journal --command drill_keep")["rows"].to_string();
    assert!(rows.contains("staff"), "the audit log names the user: {rows}");
}

async fn run_tasks(has_scripts: bool) {
    let has_staff_tasks = !has_scripts || test_support::is_full_size();
    let has_registrar_tasks = has_scripts || test_support::is_full_size();
    // The transfer of leadership needs several voters. With one, the refusal is in the panel's own node.
    let voters = if has_staff_tasks { 3 } else { 1 };
    let registry = TestCluster::start(voters, 0);
    let Some(browser) = Browser::start(&registry, has_scripts).await else { return };
    let browser = &browser;

    if has_staff_tasks {
        browser.log_in("staff").await;
        read_cluster_status(browser).await;
        transfer_leadership(browser, &registry).await;
        accredit_registrar(browser).await;
        find_deleted_domain(browser).await;
        read_history(browser).await;
        change_policy_with_approval(browser).await;
        browser.log_out().await;
    }

    if has_registrar_tasks {
        browser.log_in("alpha").await;
        register_domains(browser, has_scripts).await;
        look_up_refusal(browser, &registry, voters.min(2)).await;
        rotate_certificate(browser).await;
        renew_by_keyboard(browser).await;
    }

    let broken = browser.csp_violations().await;
    assert!(broken.is_empty(), "{broken:?}");
}

async fn read_cluster_status(browser: &Browser) {
    browser.open("/").await;
    browser.follow("System").await;
    browser.wait_for_text("Readiness checks").await;
    assert!(browser.steps() <= 1);
}

async fn transfer_leadership(browser: &Browser, registry: &TestCluster) {
    let old = registry.leader();
    browser.open("/").await;
    browser.follow("System").await;
    browser.follow("Transfer leadership").await;
    browser.press("Transfer leadership").await;
    browser.wait_for_text("is now the leader").await;
    assert!(browser.steps() <= 3);
    let until = Instant::now() + Duration::from_secs(60);
    while registry.leader() == old {
        assert!(Instant::now() < until, "node {old} still leads");
    }
}

async fn accredit_registrar(browser: &Browser) {
    browser.open("/").await;
    browser.follow("Registrars").await;
    browser.follow("Accredit a registrar").await;
    for (field, text) in [
        ("name", "Names & Sons"),
        ("handle", "names-sons"),
        ("url", "https://names.example/"),
        ("password", "Kq7.tR2_xW5+zD8"),
        ("reason", "signed on Monday"),
    ] {
        browser.fill(field, text).await;
    }
    browser.press("Continue").await;
    browser.wait_for_text("Nothing happens until you confirm").await;
    browser.press("Send for approval").await;
    browser.wait_for_text("Sent for approval").await;
    assert!(browser.steps() <= 6);
}

async fn find_deleted_domain(browser: &Browser) {
    browser.open("/").await;
    browser.search("example.test").await;
    browser.wait_for_text("Recent history").await;
    browser.wait_for_text("Lifecycle").await;
    assert!(browser.steps() <= 2);
}

async fn read_history(browser: &Browser) {
    browser.open("/").await;
    browser.follow("Settings").await;
    browser.follow("Audit log").await;
    browser.open("/journal?q=example.test").await;
    browser.wait_for_text("Registered").await;
    assert!(browser.steps() <= 2);
}

/// One user proposes the change and another approves it, because nobody can do both.
async fn change_policy_with_approval(browser: &Browser) {
    browser.open("/zones/example").await;
    browser.follow("Edit policy").await;
    browser.fill("transfer_pending_days", "7").await;
    browser.fill("title", "registrars asked for it").await;
    browser.press("Review changes").await;
    browser.wait_for_text("a second user must approve this").await;
    browser.press("Send for approval").await;
    browser.wait_for_text("Sent for approval").await;
    assert!(browser.steps() <= 5);
    browser.log_out().await;

    browser.log_in("colleague").await;
    browser.approve("Accredit the registrar").await;
    browser.reload_until("/registrars", "Names & Sons").await;
    browser.approve("Change the policy or prices of .example").await;
    browser.open("/zones/example").await;
    browser.wait_for_text("has 7 days to respond").await;
}

async fn register_domains(browser: &Browser, has_scripts: bool) {
    browser.open("/").await;
    browser.search("saltworks.example").await;
    browser.follow("Check availability").await;
    browser.wait_for_text("available").await;
    browser.press("Continue").await;
    browser.press("Continue").await;
    browser.wait_for_text("Nothing happens until you confirm").await;
    browser.press("Register domain").await;
    browser.wait_for_done().await;
    browser.wait_for_text("saltworks").await;
    // several domains with one preview
    browser.open("/domains/new?names=saltpan.example,saltmarsh.example").await;
    browser.press("Continue").await;
    browser.press("Continue").await;
    browser.wait_for_text("Nothing happens until you confirm").await;
    if has_scripts {
        browser.back_to("Add name servers").await;
        browser.press("Continue").await;
        browser.wait_for_text("Nothing happens until you confirm").await;
    }
    browser.press("Register").await;
    browser.wait_for_text("2 of 2 domains registered").await;
}

async fn look_up_refusal(browser: &Browser, registry: &TestCluster, epp_node: u64) {
    let mut session = registry.session(epp_node, "alpha");
    let response = session.command(FRAME).expect("an answer");
    let number = response.text("svTRID").expect("an identifier").to_owned();
    browser.open("/").await;
    browser.steps();
    // The node that answered writes its file within a second.
    browser.search(&number).await;
    browser.reload_until(&format!("/epp?q={number}"), "How to fix it").await;
    browser.wait_for_text("If it has already moved, the renewal succeeded").await;
    assert!(browser.steps() <= 2);
}

async fn rotate_certificate(browser: &Browser) {
    let pem = || {
        rcgen::generate_simple_self_signed(["client.example".to_owned()]).expect("a certificate").cert.pem()
    };
    for _ in 0..2 {
        browser.open("/access?form=certificate").await;
        browser.fill("certificate", &pem()).await;
        browser.press("Continue").await;
        browser.wait_for_text("Nothing happens until you confirm").await;
        browser.press("Update EPP access").await;
        browser.wait_for_done().await;
    }
    browser.click("main a[href$='form=withdraw']").await;
    browser.press("Revoke").await;
    browser.wait_for_text("Nothing happens until you confirm").await;
    browser.press("Update EPP access").await;
    browser.wait_for_done().await;
}

async fn renew_by_keyboard(browser: &Browser) {
    for text in ["Domains", "example.test", "Renew", "Continue", "Renew domain"] {
        browser.tab_to(text).await;
    }
    browser.wait_for_done().await;
}
