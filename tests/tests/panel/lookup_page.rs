//! The look-up page of an edge in a browser, checked with axe-core. `NAMINGO_PICTURES=all` saves pictures in
//! `target/pictures`.

use crate::panel::{
    accessibility::{axe_violations, save_screenshot},
    browser_driver::Browser,
};
use serde_json::json;
use std::{env, fs, path::Path};
use tests::{admin_cli::admin_args, test_cluster::TestCluster};

const LOGO: &str = r##"<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 8 8"><circle cx="4" cy="4" r="4" fill="#0b6b4f"/></svg>"##;
/// A name for the picture, the path, and a text on the page.
const PAGES: [(&str, &str, &str); 9] = [
    ("start", "/", "Example NIC"),
    ("registered", "/?q=https://www.Example.test/shop", "ns1.demo-dns.example"),
    ("free", "/?q=nobody-has-it.test", "Choose a registrar"),
    ("reserved", "/?q=palace.test", "has reserved"),
    ("word", "/?q=example", "example.example"),
    ("foreign", "/?q=b%C3%BCcher.invalid&lang=fr", "ne relève pas"),
    ("invalid", "/?q=%22%3E%3Cb%3E+x&lang=nl", "geen geldig domein"),
    ("german", "/?q=demo-dns.example&lang=de", "Nur der Registrar"),
    ("registrars", "/registrars", "Registrar Gamma"),
];

#[tokio::test]
#[ignore = "system test: run with tests/run --all"]
async fn the_lookup_page_is_accessible_on_an_edge_that_is_cut_off() {
    let mut registry = TestCluster::start(1, 1);
    let Some(mut browser) = Browser::start(&registry, true).await else { return };
    let logo = registry.data_dir.join("logo.svg");
    fs::write(&logo, LOGO).unwrap();
    registry.set_policy("test", &[("contact_form", "true")]);
    let branding =
        ["branding", "set", "--name", "Example NIC", "--color", "0b6b4f", "--logo", logo.to_str().unwrap()];
    for arguments in [&["tld", "reserve", "test", "palace"][..], &branding] {
        admin_args(&registry, arguments);
    }
    browser.base = format!("https://{}", registry.at(2, 7081));
    browser.reload_until("/", "Example NIC").await;
    registry.kill(1);

    let target = Path::new(env!("CARGO_MANIFEST_DIR")).join("../target");
    let axe = fs::read_to_string(test_support::unpacked("axe.min.js"));
    if axe.is_err() {
        test_support::not_installed("axe-core");
    }
    let has_pictures = env::var_os("NAMINGO_PICTURES").is_some();
    let repeats_every_page = has_pictures || test_support::is_full_size();
    let mut findings = Vec::new();
    for (size, width, scheme) in [("desktop", 1280, "light"), ("phone", 360, "dark")] {
        let metrics =
            json!({ "width": width, "height": 760, "deviceScaleFactor": 1, "mobile": size == "phone" });
        browser.devtools("Emulation.setDeviceMetricsOverride", &metrics).await;
        let media = json!({ "features": [{ "name": "prefers-color-scheme", "value": scheme }] });
        browser.devtools("Emulation.setEmulatedMedia", &media).await;
        for (name, path, text) in PAGES {
            // The small screen is the harder case, so it gets every page in CI too.
            if size == "desktop" && name != "registered" && !repeats_every_page {
                continue;
            }
            browser.open(path).await;
            assert!(browser.contains(text).await, "{path}: {}", browser.text().await);
            if has_pictures {
                save_screenshot(&browser, &target.join(format!("pictures/lookup-{name}-{size}.png"))).await;
            }
            let fits = format!("document.documentElement.scrollWidth <= {width} && !document.scripts.length");
            assert_eq!(
                browser.devtools("Runtime.evaluate", &json!({ "expression": fits })).await["result"]["value"],
                true,
                "{path}"
            );
            if let Ok(axe) = &axe {
                findings.extend(
                    axe_violations(&browser, axe).await.into_iter().map(|it| format!("{path} {size}: {it}")),
                );
            }
        }
    }
    findings.extend(browser.csp_violations().await);
    assert!(findings.is_empty(), "{}", findings.join("\n"));

    browser.devtools("Emulation.setScriptExecutionDisabled", &json!({ "value": true })).await;
    browser.open("/?lang=de").await;
    browser.fill("q", "example.test\u{e007}").await;
    browser.wait_for_text("Nur diese Angaben sind öffentlich").await;
    assert!(!browser.contains("Robin").await);
    let forms = ["abuse", "message", "disclosure/new"]
        .map(|form| format!("https://{}/{form}?domain=example.test&lang=de", registry.at(1, 7070)));
    assert_eq!(browser.hrefs(".actions a").await, forms);
}
