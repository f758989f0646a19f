//! How many clicks the daily tasks take in the demonstration, each from the overview. Typing is free.

use crate::panel::{browser_driver::Browser, http_client::Client};
use tests::{epp_session::Session, test_cluster::TestCluster};

#[tokio::test]
#[ignore = "system test: run with tests/run --all"]
async fn daily_tasks_take_few_clicks() {
    let registry = TestCluster::demo(1);
    let client = Client::new(&registry);
    let Some(browser) = Browser::start(&registry, true).await else { return };
    let report = |task: &str, most: u32| {
        let clicks = browser.steps();
        println!("{task}: {clicks} clicks");
        assert!(clicks <= most, "{task}: {clicks} clicks");
    };

    browser.open(&client.login_link("northwind")).await;
    browser.click("main a[href='/domains/new']").await;
    for (field, text) in [
        ("names", "first-bakery.town"),
        ("name", "Sigrún Jónsdóttir"),
        ("email", "sigrun@bakery.example"),
        ("voice", "+354 555 1234"),
        ("city", "Reykjavík"),
        ("country", "IS"),
        ("servers", "ns1.bakery-dns.example.net\nns2.bakery-dns.example.net"),
    ] {
        browser.fill(field, text).await;
        if ["names", "country", "servers"].contains(&field) {
            browser.click("form#register button.go").await;
        }
    }
    browser.wait_for_text("+354.5551234").await;
    browser.click("form[action='/apply'] button").await;
    browser.wait_for_text("first-bakery.town is registered").await;
    browser.wait_for_text("ns2.bakery-dns.example.net").await;
    report("a first registration with a new contact and new name servers", 6);

    for start in ["/", "/transfers"] {
        browser.open(start).await;
        if browser.hrefs("main a[href$='/approve']").await.is_empty() {
            assert_ne!(start, "/", "the demonstration has no transfer to approve");
            continue;
        }
        browser.click("main a[href$='/approve']").await;
        browser.click("form[action='/apply'] button").await;
        browser.wait_for_text("was transferred").await;
        report(&format!("approving a transfer from {start}"), 2);
    }

    let refused =
        Session::open(registry.at(1, 7700)).try_login("tulip", "old-Pass-2025").expect("a response");
    assert_eq!(refused.code, 2200);
    browser.open(&client.login_link("staff")).await;
    browser.click("nav.rail a[href='/registrars']").await;
    browser.click("main a[href='/registrars/tulip']").await;
    browser.reload_until("/registrars/tulip", "The password was wrong").await;
    report("why can't this registrar log in?", 3);

    browser.open("/").await;
    browser.click("nav.rail a[href='/balances']").await;
    // those with overdue invoices come first
    let debtors = browser.hrefs("main tbody a[href^='/registrars/']").await;
    assert!(debtors[..2].iter().any(|to| to.contains("/registrars/pebble/")), "{debtors:?}");
    report("who owes us?", 1);
}
