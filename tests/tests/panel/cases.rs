//! An abuse report from the public form to the end of its case, and a hold on many domains.

use crate::{
    cases::{serve_zone, wait_in_zone},
    panel::browser_driver::Browser,
};
use std::fs;
use tests::{
    admin_cli::admin,
    mail_server::{MailServer, header},
    test_cluster::TestCluster,
};

const REVIEW: &str = "main form.in button.go";
const CONFIRM: &str = "form.finish button";

/// Does one of the actions at the top of the first case's page.
async fn act(browser: &Browser, action: &str) {
    browser.open("/cases/1").await;
    browser.click(&format!("main a[href$='do={action}']")).await;
    browser.click(REVIEW).await;
    browser.click(CONFIRM).await;
    browser.wait_for_done().await;
}

#[tokio::test]
#[ignore = "system test: run with tests/run --all"]
async fn a_public_report_takes_a_domain_out_of_the_zone_and_back() {
    let mut registry = TestCluster::start(1, 0);
    let Some(server) = MailServer::serve(&mut registry) else { return };
    let Some(browser) = Browser::start(&registry, false).await else { return };
    serve_zone(&registry, "test");
    admin(&registry, "registrar update alpha --abuse-email abuse@alpha.example");
    wait_in_zone(&registry, "test", "example.test", true);

    browser.open("/abuse").await;
    browser.fill("urls", "https://www.example.test/login").await;
    browser.fill("text", "It asks for my <b>password</b>").await;
    browser.fill("email", "rita@reporter.example").await;
    browser.click(REVIEW).await;
    browser.wait_for_text("Case 1").await;

    browser.log_in_by_link(&registry, "staff").await;
    browser.open("/cases/1").await;
    for text in ["hxxps://www[.]example[.]test/login", "<b>password</b>", "rita@reporter.example"] {
        browser.wait_for_text(text).await;
    }
    assert!(browser.hrefs("main a").await.iter().all(|href| href.starts_with('/')));
    act(&browser, "refer").await;
    act(&browser, "hold").await;
    wait_in_zone(&registry, "test", "example.test", false);

    browser.log_in_by_link(&registry, "alpha").await;
    browser.open("/domains/example.test").await;
    browser.click("main a[href='/cases/1']").await;
    browser.wait_for_text("hxxps://www[.]example[.]test/login").await;
    assert!(!browser.contains("rita@").await && !browser.contains("<b>password").await);
    browser.follow("Answer the registry").await;
    browser.fill("text", "Our customer has removed the page").await;
    browser.click("#comment-form button").await;
    browser.wait_for_done().await;

    browser.log_in_by_link(&registry, "colleague").await;
    browser.open("/cases").await;
    browser.click("main a[href='/cases/1']").await;
    browser.wait_for_text("Our customer has removed the page").await;
    act(&browser, "close").await;
    wait_in_zone(&registry, "test", "example.test", true);

    let mails = server.wait_for(3);
    let to = |address: &str| mails.iter().filter(|mail| header(mail, "To").contains(address)).count();
    assert_eq!((to("rita@reporter.example"), to("abuse@alpha.example")), (1, 2));
    assert!(!registry.log().contains("rita@") && !mails.concat().contains("password</b>"));
}

#[tokio::test]
#[ignore = "system test: run with tests/run --all"]
async fn back_to_a_form_that_is_fetched_again_repeats_no_note() {
    let registry = TestCluster::start(1, 0);
    let Some(browser) = Browser::start(&registry, true).await else { return };
    browser.open("/abuse").await;
    browser.fill("urls", "https://www.example.test/login").await;
    browser.fill("text", "It asks for my password").await;
    browser.click(REVIEW).await;
    browser.wait_for_text("Case 1").await;

    browser.log_in_by_link(&registry, "staff").await;
    browser.open("/cases/1?form=comment").await;
    browser.fill("text", "Called the owner").await;
    browser.click("#comment-form button").await;
    browser.back_to("Case 1").await;
    browser.click("#comment-form button").await;
    browser.wait_for_done().await;
    assert_eq!(browser.text().await.matches("Called the owner").count(), 1);

    browser.back_to("Case 1").await;
    browser.fill("text", "Wrote to the host").await;
    browser.click("#comment-form button").await;
    browser.wait_for_text("Wrote to the host").await;
}

#[tokio::test]
#[ignore = "system test: run with tests/run --all"]
async fn forty_domains_go_on_hold_in_four_steps() {
    let registry = TestCluster::start(1, 0);
    let Some(browser) = Browser::start(&registry, true).await else { return };
    let mut session = registry.session(1, "alpha");
    let mut list = "Domain;Name server\r\n".to_owned();
    for n in 0..41 {
        let create = format!(
            "<create><domain:create xmlns:domain=\"urn:ietf:params:xml:ns:domain-1.0\"><domain:name>bad-{n}.example\
             </domain:name><domain:ns><domain:hostObj>ns1.demo-dns.example</domain:hostObj></domain:ns>\
             <domain:authInfo><domain:pw/></domain:authInfo></domain:create></create>"
        );
        session.expect(&create, 1000);
        list += &format!("bad-{}.example;ns1.demo-dns.example\r\n", n + 1);
    }
    serve_zone(&registry, "example");
    wait_in_zone(&registry, "example", "bad-40.", true);
    let file = registry.data_dir.join("list.csv");
    fs::write(&file, list).unwrap();

    browser.log_in_by_link(&registry, "staff").await;
    browser.click("nav a[href='/cases']").await;
    browser.click("main a[href='/cases/new']").await;
    browser.fill("names-file", file.to_str().unwrap()).await;
    browser.fill("measure", "hold").await;
    browser.click(REVIEW).await;
    // one name is not registered, and the zone's shrink check allows ten
    for text in ["bad-41[.]example", "This removes 40 domains from .example"] {
        browser.wait_for_text(text).await;
    }
    browser.check("acknowledged").await;
    browser.click(CONFIRM).await;
    browser.wait_for_done().await;
    assert!(browser.steps() <= 4);
    wait_in_zone(&registry, "example", "bad-40.", false);
    assert_eq!(admin(&registry, "zone export example").matches("bad-").count(), 1);

    browser.open("/cases/statistics").await;
    let month = browser.hrefs("main a[href*='.csv']").await[0]
        .split(['=', '&'])
        .map(str::to_owned)
        .collect::<Vec<_>>();
    let csv = browser.download("Download CSV", &format!("cases-{}-{}.csv", month[1], month[3])).await;
    assert!(csv.contains(",phishing,alpha,1,40,0,40,"), "{csv}");
    assert!(browser.csp_violations().await.is_empty());
}
