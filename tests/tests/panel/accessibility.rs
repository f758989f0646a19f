//! Checks pages with axe-core on a large light screen and a small dark one: contrast, names, order, landmarks. CI checks
//! one page of each kind. At full size, every page is checked. `NAMINGO_PICTURES=all` also adds
//! the other colours, and saves pictures in `target/pictures`.

use crate::panel::{billing, browser_driver::Browser};

use serde_json::json;
use std::{env, fs, path::Path};

const PAGES: [(&str, &[&str]); 2] = [
    (
        "staff",
        &[
            "/",
            "/domains",
            "/domains/example.test",
            "/domains?status=inactive&sort=-expiry",
            "/domains/example.test?tab=dns",
            "/domains/example.test/history",
            "/domains/example.test/hold",
            "/contacts",
            "/contacts/demo-holder",
            "/hosts",
            "/hosts/ns1.demo-dns.example",
            "/transfers",
            "/activity",
            "/registrars",
            "/registrars/alpha",
            "/registrars/new",
            "/maintenance/new",
            "/zones",
            "/zones/test",
            "/zones/test/policy",
            "/zones/test/rules",
            "/new-tld",
            "/domains/new",
            "/registrars/alpha/access",
            "/search?q=robin",
            "/zones/test/prices",
            "/zones/test/promotion",
            "/zones/test/launch",
            "/zones/test/phase",
            "/drafts",
            "/roles",
            "/roles/support",
            "/roles/new",
            "/bulk",
            "/registrars/alpha/update",
            "/promotions",
            "/reserved",
            "/cluster",
            "/cluster/drill?kind=kill-leader",
            "/invoices",
            "/prices",
            "/registrars/alpha/account",
            "/registrars/alpha/credit",
            "/epp",
            "/journal",
            "/undo?registrar=alpha",
            "/approvals",
            "/people",
            "/people/new",
            "/me/password",
            "/me/authenticator",
            "/privacy",
            "/privacy?form=request",
            "/waiting",
            "/me/passkeys",
            "/balances",
            "/seller",
            "/close-month",
            "/cases/new",
            "/abuse",
            "/people/staff",
            "/disclosure",
            "/disclosure/enter",
            "/disclosure/new",
            "/contacts/demo-holder/update",
            "/message",
            "/requesters",
            "/requesters/new",
            "/policy/test",
            "/me",
            "/search?q=demo",
            "/help/",
            "/help/docs/how-to/control-panel.md",
            "/no-such-page",
        ],
    ),
    (
        "alpha",
        &[
            "/",
            "/domains/new?names=salt",
            "/domains/new?names=salt.test&step=registrant",
            "/domains",
            "/bulk?names=example.test",
            "/bulk/portfolio?do=contact",
            "/bulk/transfer",
            "/bulk-actions",
            "/domains/example.test",
            "/domains/example.test/renew",
            "/domains/example.test/update",
            "/domains/example.test/delete",
            "/contacts/new",
            "/hosts/new",
            "/messages",
            "/account",
            "/invoices",
            "/invoices/2027-000001",
            "/prices",
            "/domains/salt.example",
            "/access",
            "/developers",
            "/epp",
            "/transfers",
        ],
    ),
];
/// The inbox, a list, an object, a history, a short and a long form, a wizard, charts, a statement, an invoice, a guide,
/// an error.
const ONE_OF_EACH_KIND: [&str; 12] = [
    "/",
    "/domains?status=inactive&sort=-expiry",
    "/domains/example.test",
    "/domains/example.test/history",
    "/domains/example.test/hold",
    "/zones/test/rules",
    "/domains/new?names=salt",
    "/cluster",
    "/account",
    "/invoices/2027-000001",
    "/help/docs/how-to/control-panel.md",
    "/no-such-page",
];
const SIZES: [(&str, u32, bool); 2] = [("desktop", 1440, false), ("phone", 390, true)];

#[tokio::test]
#[ignore = "system test: run with tests/run --all"]
async fn every_page_passes_axe() {
    let registry = billing::after_a_month();
    let Some(browser) = Browser::start(&registry, true).await else { return };
    let target = Path::new(env!("CARGO_MANIFEST_DIR")).join("../target");
    let axe = fs::read_to_string(test_support::unpacked("axe.min.js"));
    if axe.is_err() {
        test_support::not_installed("axe-core");
    }
    let pictures = target.join("pictures");

    let has_all = env::var_os("NAMINGO_PICTURES").is_some();
    let checks_every_page = has_all || test_support::is_full_size();
    assert!(ONE_OF_EACH_KIND.iter().all(|page| PAGES.iter().any(|(_, pages)| pages.contains(page))));

    let mut findings = Vec::new();
    for (user_name, pages) in PAGES {
        browser.log_in_by_link(&registry, user_name).await;
        for (size, width, is_phone) in SIZES {
            let metrics =
                json!({ "width": width, "height": 900, "deviceScaleFactor": 1, "mobile": is_phone });
            browser.devtools("Emulation.setDeviceMetricsOverride", &metrics).await;
            for scheme in ["light", "dark"] {
                if is_phone != (scheme == "dark") && !has_all {
                    continue;
                }
                let options = json!({ "features": [{ "name": "prefers-color-scheme", "value": scheme }] });
                browser.devtools("Emulation.setEmulatedMedia", &options).await;
                for page in pages {
                    if !checks_every_page && !ONE_OF_EACH_KIND.contains(page) {
                        continue;
                    }
                    browser.open(page).await;
                    if has_all {
                        let name = page.replace(|c: char| !c.is_ascii_alphanumeric(), "-");
                        save_screenshot(
                            &browser,
                            &pictures.join(format!("{user_name}{name}-{size}-{scheme}.png")),
                        )
                        .await;
                    }
                    if let Ok(axe) = &axe {
                        let found = axe_violations(&browser, axe).await;
                        findings.extend(found.into_iter().map(|f| format!("{page} {size} {scheme}: {f}")));
                    }
                }
            }
        }
    }
    findings.extend(browser.csp_violations().await);
    assert!(findings.is_empty(), "{}", findings.join("\n"));
}

/// Lets axe-core judge a page that has no fixed address. With `NAMINGO_PICTURES`, saves a picture of it.
pub async fn check_page(browser: &Browser, name: &str) {
    if env::var_os("NAMINGO_PICTURES").is_some() {
        let target = Path::new(env!("CARGO_MANIFEST_DIR")).join("../target");
        save_screenshot(browser, &target.join(format!("pictures/{name}.png"))).await;
    }
    if let Ok(axe) = fs::read_to_string(test_support::unpacked("axe.min.js")) {
        assert_eq!(axe_violations(browser, &axe).await, [""; 0], "{name}");
    }
}

/// Saves a picture of the whole page, including what needs scrolling.
pub async fn save_screenshot(browser: &Browser, path: &Path) {
    let metrics = browser.devtools("Page.getLayoutMetrics", &json!({})).await;
    let size = &metrics["cssContentSize"];
    let clip = json!({ "x": 0, "y": 0, "width": size["width"], "height": size["height"], "scale": 1 });
    browser.save_screenshot(path, &json!({ "captureBeyondViewport": true, "clip": clip })).await;
}

pub async fn axe_violations(browser: &Browser, axe: &str) -> Vec<String> {
    browser.devtools("Runtime.evaluate", &json!({ "expression": axe })).await;
    let run = "axe.run(document, {resultTypes: ['violations']}).then(r => JSON.stringify(r.violations.map(v => v.id + ': ' + v.nodes[0].html)))";
    let options = json!({ "expression": run, "awaitPromise": true, "returnByValue": true });
    let response = browser.devtools("Runtime.evaluate", &options).await;
    let text = response["result"]["value"].as_str().unwrap_or_else(|| panic!("axe-core says {response}"));
    serde_json::from_str(text).expect("a list of findings")
}
