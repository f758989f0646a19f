//! Nobody loses work, or does it twice, when the leader dies while a form is being filled in.

use crate::panel::browser_driver::Browser;
use tests::test_cluster::{TestCluster, whois};

fn year_of_expiry(registry: &TestCluster) -> u32 {
    let reply = whois(registry.at(1, 7043), "example.test").expect("an answer");
    let (_, date) = reply.split_once("Registry Expiry Date: ").expect("an expiry");
    date[..4].parse().expect("a year")
}

#[tokio::test]
#[ignore = "system test: run with tests/run --all"]
async fn form_survives_leader_failure() {
    let mut registry = TestCluster::start(3, 0);
    let Some(browser) = Browser::start(&registry, true).await else { return };
    browser.log_in_by_link(&registry, "alpha").await;
    // The browser uses node 1, so another node must lead.
    let has_moved =
        async || registry.try_admin(1, &["cluster", "transfer-leader", "2"]).0 || registry.leader() == 2;
    browser.wait_until("node 2 as the leader", has_moved).await;
    let before = year_of_expiry(&registry);
    browser.open("/domains/example.test/renew").await;
    browser.fill("years", "3").await;

    // Node 3 dies too, so that the time without a leader lasts until the test ends it.
    registry.kill(2);
    registry.kill(3);
    let read = async || {
        browser.open("/domains/example.test").await;
        browser.wait_for_text("Lifecycle").await;
    };
    browser.in_new_tab(read).await;
    browser.press("Continue").await;
    browser.wait_for_text(&format!(" {}, ", before + 3)).await;
    browser.press("Renew domain").await;
    browser.wait_for_text("Your input is still here").await;
    assert_eq!(year_of_expiry(&registry), before);

    registry.start_node(3);
    let renew = async || {
        browser.press("Renew domain").await;
        browser.is_done().await
    };
    browser.wait_until("the renewal", renew).await;
    browser.back_to("Node 1").await;
    browser.resend().await;
    assert_eq!(year_of_expiry(&registry), before + 3);

    // A live part says when its node no longer answers.
    browser.log_in_by_link(&registry, "staff").await;
    browser.open("/cluster").await;
    registry.kill(1);
    browser.wait_for_text("out of date. Last update").await;
}
