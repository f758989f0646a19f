//! A registrar reads the newest of many messages, and renews all domains of a filter while the leader dies.

use crate::panel::{billing::PRICES, browser_driver::Browser};
use panel::i18n::format_count;
use std::{thread, time::Duration};
use test_support::Deadline;
use tests::{admin_cli::admin_args, test_cluster::TestCluster};

const DOMAINS_PER_MESSAGE: usize = 15;
const SESSIONS: usize = 4;

fn name(number: usize) -> String {
    format!("shop-{number:04}.example")
}

fn fill(registry: &TestCluster, domains: usize) {
    thread::scope(|scope| {
        for first in 0..SESSIONS {
            let mut session = registry.session(1, "alpha");
            scope.spawn(move || {
                for number in (first..domains).step_by(SESSIONS) {
                    assert_eq!(session.create(&name(number)).expect("a response").code, 1000);
                }
            });
        }
    });
    admin_args(registry, &["billing", "account", "alpha", "EUR"]);
    admin_args(registry, &["billing", "pay", "alpha", "60000.00 EUR", "--reference", "bank-1"]);
    registry.set_policy("example", &PRICES);
    for number in 1..=domains / DOMAINS_PER_MESSAGE {
        admin_args(registry, &["domain", "hold", &name(number), "--reason", &format!("complaint {number}")]);
    }
}

/// CI runs `an_interrupted_renewal_continues_and_renews_each_domain_once` and `form_survives_leader_failure` instead.
#[tokio::test]
#[ignore = "full size: run with tests/run --full-size"]
async fn full_size_reads_the_newest_message_and_renews_a_whole_filter_once() {
    let mut registry = TestCluster::start(3, 0);
    let Some(browser) = Browser::start(&registry, true).await else { return };
    let domains: usize = test_support::by_size(420, 5000);
    let count = format_count(domains as u64);
    let newest = format!("complaint {}", domains / DOMAINS_PER_MESSAGE);
    let completed = format!("{count} of {count} domains completed");
    let price = domains as u64 * 950;
    let euros = |cents: u64| format!("{}.{:02}", format_count(cents / 100), cents % 100);
    fill(&registry, domains);

    // The browser uses node 1, so another node must lead.
    let has_moved =
        async || registry.try_admin(1, &["cluster", "transfer-leader", "2"]).0 || registry.leader() == 2;
    browser.wait_until("node 2 as the leader", has_moved).await;

    browser.log_in_by_link(&registry, "alpha").await;
    browser.open("/messages").await;
    browser.wait_for_text(&newest).await;
    browser.click("main tbody a").await;
    browser.wait_for_text("The registry put this domain on hold").await;
    browser.wait_for_text(&newest).await;
    browser.open("/messages").await;
    browser.follow("Mark all as read").await;
    browser.press("Mark all as read").await;
    browser.wait_for_text("No unread messages").await;

    browser.open("/domains").await;
    browser.fill("q", "shop-").await;
    browser.wait_for_text(&format!("1–25 of {count}")).await;
    browser.open("/domains?q=shop-").await;
    browser.check("pick").await;
    browser.check("all").await;
    browser.press("Renew").await;
    browser.press("Continue").await;
    browser.wait_for_text(&format!("Renew {count} domains")).await;
    browser.wait_for_text(&euros(price)).await;

    let mut session = registry.session(1, "alpha");
    let mut expiry =
        || session.info(&name(0)).expect("a response").text("domain:exDate").expect("an expiry").to_owned();
    let before = expiry();
    let kill_after_the_first_renewal = async {
        let deadline = Deadline::start();
        while expiry() == before {
            deadline.check("the first domain is renewed");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        registry.kill(2);
    };
    tokio::join!(browser.press("Renew"), kill_after_the_first_renewal);

    let is_complete = async || {
        if browser.contains("Nothing is applied twice").await {
            browser.press("Continue").await;
        }
        browser.contains(&completed).await
    };
    browser.wait_until("all renewals", is_complete).await;
    browser.resend().await;
    browser.wait_for_text(&completed).await;
    // The page stays after a download, so its form must work again.
    for _ in 0..2 {
        assert!(browser.download("Export CSV", "names.csv").await.contains(&name(0)));
    }
    browser.open("/registrars/alpha").await;
    browser.wait_for_text(&euros(6_000_000 - price)).await;
}
