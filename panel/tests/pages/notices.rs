//! Staff announce maintenance and send notices, and registrars read them.

use crate::harness::{Harness, confirm, hidden_field};
use registry::{HOUR_MS, notices};

const STAFF: &str = "administrator";

/// Sends a form, and confirms a review that shows `shown`.
async fn complete(harness: &Harness, path: &str, fields: &[(&str, &str)], shown: &str) {
    let review = harness.post(STAFF, path, fields).await;
    assert!(review.status == 200 && review.text.contains(shown), "{}", review.text);
    assert_eq!(confirm(harness, STAFF, &review).await.status, 303);
}

async fn assert_shows(harness: &Harness, user: &str, path: &str, text: &str, is_shown: bool) {
    let page = harness.get(user, path).await;
    assert!(
        page.status == 200 && page.text.contains(text) == is_shown,
        "{user} {path} {text}: {}",
        page.text
    );
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_maintenance_has_a_banner_from_a_week_before_until_its_end() {
    let harness = Harness::new();
    let stored = || notices::maintenance_for(&harness.view(), None).unwrap();
    let mut fields = [
        ("start", "2026-01-09T06:00"),
        ("end", "2026-01-09T05:00"),
        ("full", "EPP"),
        ("description", "<b>Cables"),
    ];
    let refused = harness.post(STAFF, "/maintenance/new", &fields).await;
    assert!(
        refused.status == 422 && refused.text.contains("after the start") && refused.text.contains("Cables")
    );

    fields[1].1 = "2026-01-09T07:00";
    complete(&harness, "/maintenance/new", &fields, "Cables").await;
    assert_shows(&harness, "alpha-reader", "/notices", "Cables", true).await;
    assert_shows(&harness, "alpha-reader", "/notices", "<b>Cables", false).await;
    assert_shows(&harness, "alpha-reader", "/domains", "Maintenance of", false).await;

    let edit = format!("/maintenance/{}/edit", stored()[0].id);
    let shown = hidden_field(&harness.get(STAFF, &edit).await, "shown");
    let moved = [
        ("shown", &*shown),
        ("start", "2026-01-01T00:01"),
        ("end", "2026-01-01T00:10"),
        ("full", "EPP"),
        ("partial", "RDAP"),
    ];
    complete(&harness, &edit, &moved, "9 Jan 2026, 06:00").await;
    assert_shows(&harness, "alpha-reader", "/notices", "Cables", true).await;
    assert_shows(&harness, "alpha-reader", "/domains", "Maintenance of EPP, RDAP is scheduled", true).await;
    assert_shows(&harness, "alpha-reader", "/domains", "00:10 UTC", true).await;
    harness.advance(HOUR_MS / 12);
    assert_shows(&harness, STAFF, "/domains", "is in progress until", true).await;
    harness.advance(HOUR_MS / 12);
    assert_shows(&harness, STAFF, "/domains", "Maintenance of", false).await;

    complete(&harness, "/maintenance/new", &fields, "Cables").await;
    let review = harness.get(STAFF, &format!("/maintenance/{}/cancel", stored()[1].id)).await;
    assert_eq!(stored().len(), 2);
    confirm(&harness, STAFF, &review).await;
    assert_eq!(stored().len(), 1);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_registrar_sees_its_notices_but_not_the_other_recipients() {
    let harness = Harness::new();
    complete(&harness, "/notices/new", &[("text", "Only for one"), ("recipients", "alpha")], "Only for one")
        .await;
    complete(
        &harness,
        "/notices/new",
        &[("text", "For\r\ntwo"), ("recipients", "alpha, beta")],
        "To alpha, beta",
    )
    .await;
    for path in ["/notices", "/messages?topic=notices"] {
        assert_shows(&harness, "alpha-reader", path, "Only for one", true).await;
        assert_shows(&harness, "beta-reader", path, "Only for one", false).await;
        assert_shows(&harness, "beta-reader", path, "alpha", false).await;
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_banner_names_no_system_that_stays_available() {
    let harness = Harness::new();
    let harmless = [("start", "2026-01-02T06:00"), ("end", "2026-01-02T07:00"), ("none", "DNS")];
    complete(&harness, "/maintenance/new", &harmless, "DNS").await;
    assert_shows(&harness, "alpha-reader", "/domains", "Maintenance of", false).await;

    let outage =
        [("start", "2026-01-03T06:00"), ("end", "2026-01-03T07:00"), ("full", "EPP"), ("none", "DNS")];
    complete(&harness, "/maintenance/new", &outage, "DNS").await;
    assert_shows(&harness, "alpha-reader", "/domains", "Maintenance of EPP is scheduled", true).await;
}
