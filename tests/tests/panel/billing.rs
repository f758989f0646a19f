//! Typical billing tasks, in a registry that has sold domains for a month.
//!
//! In CI, prices are changed with scripts, and the invoice is read without. At full size, both tests do every task.

use crate::panel::browser_driver::Browser;
use tests::test_cluster::TestCluster;

pub const PRICES: [(&str, &str); 2] = [
    ("currencies", r#"["EUR"]"#),
    (
        "price",
        r#"[{ currency = "EUR", create = "12.00", renew = "9.50", transfer = "9.50", restore = "60.00" }]"#,
    ),
];

/// Starts a registry in which alpha bought three names in March 2027, and has the invoice.
pub fn after_a_month() -> TestCluster {
    let registry = TestCluster::start_with_fixed_clock(1, "2027-03-10T12:00:00Z");
    let run = |line: &str| {
        let words: Vec<String> = line.split(' ').map(|word| word.replace('_', " ")).collect();
        registry.admin(1, &words.iter().map(String::as_str).collect::<Vec<_>>());
    };
    run(
        "billing seller --name Example_Registry --street 1_Quay --city Amsterdam --country NL --vat-id NL001234567B01 \
         --company-id 12345678 --rate 2027-01-01=21 --invoice-day 0",
    );
    run("billing account alpha EUR");
    run("billing pay alpha 250.00_EUR --reference bank-1");
    registry.set_policy("example", &PRICES);
    for name in ["salt.example", "pepper.example", "thyme.example"] {
        registry.session(1, "alpha").register(name);
        run("clock advance 8d");
    }
    run("billing close 2027-03");
    registry
}

#[tokio::test]
#[ignore = "system test: run with tests/run --all"]
async fn billing_tasks_work_with_scripts() {
    run_tasks(true).await;
}

#[tokio::test]
#[ignore = "system test: run with tests/run --all"]
async fn billing_tasks_work_without_scripts() {
    run_tasks(false).await;
}

async fn run_tasks(has_scripts: bool) {
    let registry = after_a_month();
    let Some(browser) = Browser::start(&registry, has_scripts).await else { return };
    let changes_prices = has_scripts || test_support::is_full_size();
    let reads_invoice = !has_scripts || test_support::is_full_size();

    if changes_prices {
        let Some(colleague) = Browser::start(&registry, has_scripts).await else { return };
        browser.log_in_by_link(&registry, "staff").await;
        colleague.log_in_by_link(&registry, "colleague").await;
        raise_renewal_price(&browser, &colleague).await;
        launch_promotion(&browser, &colleague).await;
    }

    browser.log_in_by_link(&registry, "alpha").await;
    if reads_invoice {
        compare_invoice_with_statement(&browser).await;
    }
    if changes_prices {
        browser.follow("Billing").await;
        browser.follow("Prices").await;
        for text in ["11.00", "1 Oct 2027", "spring", "25% off"] {
            browser.wait_for_text(text).await;
        }
    }
}

async fn raise_renewal_price(browser: &Browser, colleague: &Browser) {
    browser.follow("TLDs").await;
    browser.follow("Prices").await;
    browser.follow("Change prices").await;
    browser.fill("renew", "11.00").await;
    browser.fill("title", "costs have risen").await;
    browser.press("Review changes").await;
    // the first day after the notice of 180 days
    browser.wait_for_text("1 Oct 2027").await;
    browser.press("Send for approval").await;
    assert!(browser.steps() <= 5);
    colleague.approve("Change the policy or prices of .example").await;
}

async fn launch_promotion(browser: &Browser, colleague: &Browser) {
    browser.follow("TLDs").await;
    browser.follow("Prices").await;
    browser.click("main a[href$='/promotion']").await;
    browser.fill("name", "spring").await;
    browser.fill("percent", "25").await;
    browser.fill("title", "for the fair").await;
    browser.press("Review changes").await;
    browser.press("Send for approval").await;
    assert!(browser.steps() <= 5);
    colleague.approve("Change the policy or prices of .example").await;
}

async fn compare_invoice_with_statement(browser: &Browser) {
    browser.follow("Billing").await;
    browser.follow("Older").await;
    browser.wait_for_text("−36.00").await;
    let statement = browser.download("Export CSV", "account-alpha-EUR-2027-03.csv").await;
    assert!(browser.steps() <= 3);
    let charges: Vec<_> = statement.lines().filter(|line| line.contains(",-12.00,")).collect();
    assert_eq!(charges.len(), 3, "{statement}");
    let is_explained = |line: &&str| line.contains(",price 1,12.00,") && line.contains(",2027-000001,");
    assert!(charges.iter().all(is_explained), "{statement}");
    browser.follow("Invoices").await;
    browser.follow("2027-000001").await;
    browser.wait_for_text("21 % of 36.00").await;
    let xml = browser.download("XML", "invoice-2027-000001.xml").await;
    assert!(xml.contains(">43.56</cbc:TaxInclusiveAmount>"), "{xml}");
}
