//! Forms that enter figures leave alone those that the user didn't type.

use crate::harness::{Harness, confirm, hidden_field};
use registry::{reports, tld, types::time::Month};

#[tokio::test]
async fn prices_of_one_class_are_not_copied_to_another() {
    let harness = Harness::new();
    let path = "/zones/example/prices";
    let save = async |fields: &[(&str, &str)], price: &str| {
        let prices = ["create", "renew", "transfer", "restore"].map(|name| (name, price));
        let rest = [("currency", "EUR"), ("from", "2030-01-01"), ("title", "Prices")];
        let saved = harness.post("administrator", path, &[fields, &prices, &rest].concat()).await;
        assert_eq!(saved.status, 303, "{}", saved.text);
        saved.location.rsplit('/').next().unwrap().to_owned()
    };
    let draft = save(&[], "11.00").await;
    save(&[("draft", &draft), ("class", "gold"), ("from", "2029-01-01")], "500.00").await;

    let shown = hidden_field(
        &harness.get("administrator", &format!("{path}?draft={draft}&from=2030-01-01")).await,
        "shown",
    );
    save(&[("draft", &draft), ("class", "gold"), ("shown", &shown), ("create", "600.00")], "11.00").await;
    let keys = format!("{:?}", tld::draft(&harness.view(), draft.parse().unwrap()).unwrap().keys);
    assert_eq!(["11.00", "600.00"].map(|price| keys.matches(price).count()), [4, 1], "{keys}");
}

#[tokio::test]
async fn an_empty_count_of_disputes_stays() {
    let harness = Harness::new();
    let month = Month::of(harness.now());
    for field in [("won", "3"), ("lost", "2")] {
        let review = harness
            .post(
                "administrator",
                &format!("/reports/test/{month}/disputes"),
                &[("registrar", "alpha"), field],
            )
            .await;
        confirm(&harness, "administrator", &review).await;
    }
    let view = harness.view();
    let disputes = reports::staff_figures(&view, reports::load_tld(&view, "test").unwrap().1.id, month)
        .unwrap()
        .disputes;
    assert_eq!(disputes.values().map(|counts| (counts.won, counts.lost)).collect::<Vec<_>>(), [(3, 2)]);
}
