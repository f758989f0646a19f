//! The demonstration of `dev`, as a new user sees it: one click logs in, and no page of the menu is empty.
//!
//! With `UPDATE_SCREENSHOTS=1`, the test also takes the pictures in `docs/images/`.

use crate::panel::browser_driver::Browser;
use serde_json::json;
use std::{collections::BTreeMap, env, path::Path};
use tests::test_cluster::TestCluster;

/// The ids of the texts that a page shows in place of its content.
const EMPTY_STATES: [&str; 28] = [
    "dev-tokens-none",
    "dev-webhooks-none",
    "inbox-nobody-awaited",
    "requesters-none",
    "abuse-none",
    "abuse-queue-empty",
    "registry-lock-none",
    "pending-create-none",
    "reports-empty",
    "waiting-none",
    "domains-none",
    "contacts-none",
    "hosts-none",
    "transfers-none",
    "cases-none",
    "prices-none",
    "reserved-none",
    "drafts-none",
    "invoices-none",
    "account-none",
    "entries-none",
    "epp-none",
    "approvals-none",
    "desk-waiting-none",
    "journal-none",
    "messages-none",
    "problem-fault",
    "problem-missing",
];
/// The path of a page, and the name of its picture.
type Screenshot = (&'static str, &'static str);
/// Each role with its number of menu entries, and the pages that the manual shows.
const ROLES: [(&str, usize, &[Screenshot]); 2] = [
    (
        "as staff",
        8,
        &[
            ("/", "inbox"),
            ("/domains", "domains"),
            ("/domains/fair-bank-login.town", "domain"),
            ("/approvals", "approval"),
            ("/cases/5", "case"),
            ("/disclosure", "disclosure"),
            ("/verification", "verification"),
            ("/people/colleague", "user"),
            ("/registrars/tulip/access", "epp-access"),
            ("/epp?only=all", "epp-activity"),
            ("/zones/demo/prices", "prices"),
            ("/payments", "payments"),
        ],
    ),
    ("as registrar", 6, &[("/account", "account")]),
];

#[tokio::test]
#[ignore = "system test: run with tests/run --all"]
async fn login_links_lead_to_a_panel_without_empty_pages() {
    let registry = TestCluster::demo(1);
    registry.wait_logged("Ctrl-C");
    let Some(browser) = Browser::start(&registry, true).await else { return };
    let first_screen = registry.log();
    let mut empty = Vec::new();
    for (role, entries, pictures) in ROLES {
        let line = first_screen.lines().find(|line| line.trim_start().starts_with(role)).expect("a link");
        browser.open(line[line.find("/login/link").expect("a login link")..].trim_end()).await;
        let menu = browser.hrefs("nav.rail a").await;
        assert_eq!(menu.len(), entries, "{role}: {menu:?}");
        let mut pages = Vec::new();
        let mut shown = BTreeMap::new();
        for path in menu {
            browser.open(&path).await;
            pages.extend(browser.hrefs("#tabs a").await);
            // A menu entry leads to one of its tabs, which need not be opened again.
            shown.insert(path, empty_states(&browser).await);
        }
        assert!(pages.len() > 2 * entries, "{role}: {pages:?}");
        pages.extend((role == "as staff").then(|| "/requesters".to_owned()));
        for path in pages {
            let ids = if let Some(ids) = shown.remove(&path) {
                ids
            } else {
                browser.open(&path).await;
                empty_states(&browser).await
            };
            empty.extend(ids.iter().map(|id| format!("{role}, {path}: {id}")));
        }
        if env::var_os("UPDATE_SCREENSHOTS").is_some() {
            take_pictures(&browser, pictures).await;
        }
    }
    assert!(empty.is_empty(), "{}", empty.join("\n"));

    // The search suggests while typing.
    browser.open("/").await;
    browser
        .devtools("Runtime.evaluate", &json!({ "expression": "document.getElementById('q').focus()" }))
        .await;
    browser.devtools("Input.insertText", &json!({ "text": "invoi" })).await;
    browser.wait_for_text("View all results").await;
    super::accessibility::check_page(&browser, "suggestions").await;
    browser.click("#suggest a[href='/invoices']").await;
}

/// The ids of the empty states that the open page shows.
async fn empty_states(browser: &Browser) -> Vec<&'static str> {
    let ids_in = |text: &str| -> Vec<&'static str> {
        EMPTY_STATES.into_iter().filter(|id| text.contains(&english(id))).collect()
    };

    // WebDriver is slow to tell which text is visible, so it is asked only if the page has such a text at all.
    let expression = r"document.body.textContent.replace(/\s+/g, ' ')";
    let response = browser.devtools("Runtime.evaluate", &json!({ "expression": expression })).await;
    if ids_in(response["result"]["value"].as_str().expect("the page's text")).is_empty() {
        return Vec::new();
    }
    ids_in(&browser.text().await)
}

fn english(id: &str) -> String {
    panel::i18n::CATALOG.default_language().text(id).unwrap_or_else(|| panic!("there is no text {id}"))
}

async fn take_pictures(browser: &Browser, pictures: &[(&str, &str)]) {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/images");
    for (path, name) in pictures {
        let height = if *path == "/" { 1240 } else { 860 };
        let size = json!({ "width": 1366, "height": height, "deviceScaleFactor": 1, "mobile": false });
        browser.devtools("Emulation.setDeviceMetricsOverride", &size).await;
        browser.open(path).await;
        // These pictures show the list's first item.
        if matches!(*path, "/approvals" | "/disclosure") {
            browser.open(&browser.hrefs("main a.name").await[0]).await;
        }
        browser.save_screenshot(&folder.join(format!("{name}.png")), &json!({})).await;
    }
}
