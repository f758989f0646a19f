//! Typical tasks of users. Each has a maximum number of steps: clicks and submitted texts.

use crate::panel::browser::Browser;
use std::time::{Duration, Instant};
use tests::process::Registry;

/// A registrar's command that is refused.
const FRAME: &str = r#"<renew><domain:renew xmlns:domain="urn:ietf:params:xml:ns:domain-1.0"><domain:name>example.test</domain:name><domain:curExpDate>2001-01-01</domain:curExpDate></domain:renew></renew>"#;

#[tokio::test]
async fn people_do_their_work_with_scripts() {
    work(true).await;
}

#[tokio::test]
async fn people_do_their_work_without_scripts() {
    work(false).await;
}

#[tokio::test]
async fn a_fault_is_tried_on_purpose() {
    let registry = Registry::start(3, 0);
    let Some(browser) = Browser::start(&registry, true).await else { return };
    browser.log_in("staff").await;
    let has_begun = async || {
        browser.open("/cluster").await;
        browser.press("See the plan").await;
        browser.see("How it ends").await;
        browser.press("Begin now").await;
        // It does not begin while a node is busy and answers late.
        browser.says("Last drill").await
    };
    browser.until("a drill that begins", has_begun).await;
}

async fn work(has_scripts: bool) {
    let registry = Registry::start(3, 0);
    let Some(browser) = Browser::start(&registry, has_scripts).await else { return };
    let browser = &browser;
    browser.log_in("staff").await;
    the_state_is_in_the_first_line(browser).await;
    the_leader_moves(browser, &registry).await;
    a_registrar_is_accredited(browser).await;
    a_lost_name_is_found(browser).await;
    the_past_says_who_did_it(browser).await;
    two_people_change_a_rule(browser).await;
    browser.log_out().await;

    browser.log_in("alpha").await;
    a_name_is_registered(browser).await;
    a_refusal_is_explained(browser, &registry).await;
    certificates_change_without_a_gap(browser).await;
    a_name_is_renewed_by_keyboard(browser).await;
    let broken = browser.violations().await;
    assert!(broken.is_empty(), "{broken:?}");
}

async fn the_state_is_in_the_first_line(browser: &Browser) {
    browser.open("/").await;
    browser.follow("Cluster").await;
    browser.see("Writes and queries work").await;
    assert!(browser.steps() <= 1);
}

async fn the_leader_moves(browser: &Browser, registry: &Registry) {
    let old = registry.leader();
    browser.open("/").await;
    browser.follow("Cluster").await;
    browser.follow("Move the leader").await;
    browser.press("Move the leader").await;
    browser.see("leads now").await;
    assert!(browser.steps() <= 3);
    let until = Instant::now() + Duration::from_secs(60);
    while registry.leader() == old {
        assert!(Instant::now() < until, "node {old} still leads");
    }
}

async fn a_registrar_is_accredited(browser: &Browser) {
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
    browser.press("See the plan").await;
    browser.see("Nothing has changed yet").await;
    browser.press("Send for approval").await;
    browser.see("waits").await;
    assert!(browser.steps() <= 6);
}

async fn a_lost_name_is_found(browser: &Browser) {
    browser.open("/").await;
    browser.search("example.test").await;
    browser.see("What happens next").await;
    browser.see("Life cycle").await;
    assert!(browser.steps() <= 2);
}

async fn the_past_says_who_did_it(browser: &Browser) {
    browser.open("/").await;
    browser.follow("Audit trail").await;
    browser.open("/journal?q=example.test").await;
    browser.see("Registered").await;
    assert!(browser.steps() <= 2);
}

/// One person plans the change and another approves it, because nobody can do both.
async fn two_people_change_a_rule(browser: &Browser) {
    browser.open("/zones/example").await;
    browser.follow("Change rules").await;
    browser.fill("transfer_pending_days", "7").await;
    browser.fill("title", "registrars asked for it").await;
    browser.press("See what changes").await;
    browser.see("nobody does this alone").await;
    browser.press("Send for approval").await;
    browser.see("waits").await;
    assert!(browser.steps() <= 5);
    browser.log_out().await;

    browser.log_in("colleague").await;
    browser.approve("Registrar accredited").await;
    browser.see_at("/registrars", "Names & Sons").await;
    browser.approve("Rules changed").await;
    browser.open("/zones/example").await;
    browser.see("The old registrar has 7 days to answer").await;
}

async fn a_name_is_registered(browser: &Browser) {
    browser.open("/").await;
    browser.search("saltworks.example").await;
    browser.follow("See whether the name is available").await;
    browser.see("available").await;
    browser.press("See the plan").await;
    browser.see("Nothing has changed yet").await;
    browser.press("Register it").await;
    browser.see("The number of this change is").await;
    browser.see("saltworks").await;
    // several names with one plan
    browser.open("/domains/new?names=saltpan.example,saltmarsh.example").await;
    browser.press("See the plan").await;
    browser.see("Nothing has changed yet").await;
    browser.press("Register").await;
    browser.see("2 of 2 names are done").await;
}

async fn a_refusal_is_explained(browser: &Browser, registry: &Registry) {
    let mut session = registry.session(2, "alpha");
    let answer = session.command(FRAME).expect("an answer");
    let number = answer.text("svTRID").expect("an identifier").to_owned();
    browser.open("/").await;
    browser.steps();
    // The node that answered writes its file within a second.
    browser.search(&number).await;
    browser.see_at(&format!("/epp?q={number}"), "What to do").await;
    browser.see("If it has moved already, the name is renewed").await;
    assert!(browser.steps() <= 2);
}

async fn certificates_change_without_a_gap(browser: &Browser) {
    let pem = || {
        rcgen::generate_simple_self_signed(["client.example".to_owned()]).expect("a certificate").cert.pem()
    };
    for _ in 0..2 {
        browser.open("/access").await;
        browser.fill("certificate", &pem()).await;
        browser.press("See the plan").await;
        browser.see("Nothing has changed yet").await;
        browser.press("Save").await;
        browser.see("The number of this change is").await;
    }
    browser.press("Withdraw").await;
    browser.see("Nothing has changed yet").await;
    browser.press("Save").await;
    browser.see("The number of this change is").await;
}

async fn a_name_is_renewed_by_keyboard(browser: &Browser) {
    for text in ["Domains", "example.test", "Renew", "See the plan", "Renew it"] {
        browser.tab_to(text).await;
    }
    browser.see("The number of this change is").await;
}
