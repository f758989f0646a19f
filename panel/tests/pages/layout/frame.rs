//! The assets, and the frame of public pages.

use crate::harness::{Harness, assert_has};

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_assets_take_less_than_25_kb_as_sent() {
    let harness = Harness::new();
    let page = harness.get("", "/login").await.text;
    let version = page.split("/static/").nth(1).unwrap().split('/').next().unwrap();
    let mut bytes = 0;
    for name in ["panel.css", "frame.css", "panel.js", "icons.svg", "mark.svg"] {
        let path = format!("/static/{version}/{name}");
        for (accepted, is_gzip) in [("br, GZIP;q=0.5", true), ("gzip;q=0.0", false), ("identity", false)] {
            let file =
                harness.request("", "GET", &path, String::new(), &[("accept-encoding", accepted)]).await;
            assert_eq!(
                (file.status, file.headers.contains_key("content-encoding"), file.text.starts_with('\x1f')),
                (200, is_gzip, is_gzip)
            );
            if is_gzip {
                bytes += file.headers["content-length"].parse::<usize>().unwrap();
            }
        }
    }
    assert!(bytes < 25_000, "{bytes} bytes");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_public_form_keeps_the_chosen_language() {
    let harness = crate::disclosure_requests::setup();
    for path in ["/abuse", "/disclosure/new", "/message"] {
        let page = harness.get("", &format!("{path}?domain=alpha-name.test&lang=de")).await;
        assert_has(
            &page,
            &[
                "<html lang=\"de\"",
                &format!("action=\"{path}?lang=de\""),
                "?domain=alpha-name.test&#38;lang=fr",
                "https://lookup.test/?lang=de\">Domain abfragen",
            ],
        );
        assert_has(
            &harness.post("", &format!("{path}?lang=de"), &[("text", "")]).await,
            &["<html lang=\"de\""],
        );
    }
}
