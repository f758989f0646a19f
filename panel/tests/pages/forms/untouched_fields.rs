//! Forms leave alone what the user didn't type, and never take a typed value for an untouched one.

use crate::{
    billing::charges::with_shop,
    harness::{Harness, TestResponse, assert_has, assert_lacks, confirm, hidden_field},
};
use registry::{reports, tld, types::time::Month};

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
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
#[ignore = "slow: run with tests/run --all"]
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

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_price_is_compared_with_that_of_the_typed_date() {
    let harness = with_shop();
    let path = "/zones/shop/prices";
    let rest = [("currency", "EUR"), ("renew", "12.00"), ("title", "Prices")];
    let july = [("from", "2027-07-01"), ("create", "14.00")];
    let saved = harness.post("administrator", path, &[&july[..], &rest].concat()).await;
    let draft = saved.location.rsplit('/').next().unwrap();

    let open =
        async |day: &str| harness.get("administrator", &format!("{path}?draft={draft}&from={day}")).await;
    let send = async |form: &TestResponse, fields: &[(&str, &str)]| {
        let shown = hidden_field(form, "shown");
        harness
            .post("administrator", path, &[fields, &rest, &[("draft", draft), ("shown", &shown)]].concat())
            .await
    };
    let count = |price: &str| {
        let keys = tld::draft(&harness.view(), draft.parse().unwrap()).unwrap().keys;
        keys.iter()
            .find(|it| it.key == "price")
            .unwrap()
            .value
            .matches(&format!("create = \"{price}\""))
            .count()
    };

    let form = open("2027-07-01").await;
    assert_has(&send(&form, &july).await, &["already apply"]);
    assert_eq!(send(&form, &[("from", "2027-03-01"), ("create", "14.00")]).await.status, 303);
    assert_eq!(count("14.00"), 2);

    // January's price was in the form, and would end the scheduled one.
    let august = [("from", "2027-08-01"), ("create", "12.00"), ("renew", "13.00")];
    let question = send(&open("2027-01-01").await, &august).await;
    assert_has(&question, &["Other prices apply on that date", "14.00"]);
    assert_eq!(count("12.00"), 1);
    assert_eq!(send(&question, &august).await.status, 303);
    assert_eq!(count("12.00"), 2);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn another_address_of_an_existing_name_server_is_refused() {
    let harness = Harness::new();
    let update = "/domains/alpha-name.test/update";
    let first = [("servers", "ns1.alpha-name.test 198.51.100.5\nns.outside.net")];
    let done = confirm(&harness, "alpha-owner", &harness.post("alpha-owner", update, &first).await).await;
    assert_eq!(done.status, 303, "{}", done.text);

    let link = "href=\"/hosts/ns1.alpha-name.test\"";
    let other = "ns1.alpha-name.test 198.51.100.6\nns.second.net";
    for (path, rest) in [
        (update, &[][..]),
        ("/domains/new", &[("pick", "new-name.example"), ("years", "1")]),
        ("/bulk", &[("names", "alpha-name.test"), ("act", "servers")]),
    ] {
        let send = async |servers: &str| {
            harness.post("alpha-owner", path, &[rest, &[("servers", servers)]].concat()).await
        };
        assert_has(&send(other).await, &["exists with other addresses", link, "ns.second.net</textarea>"]);
        assert_has(&send("ns.outside.net 198.51.100.6").await, &["takes no addresses"]);
        assert_has(&send("ns1.alpha-name.test 198.51.100.5\nns.second.net").await, &["name=\"ticket\""]);
    }

    let foreign = harness.post("beta-owner", "/domains/beta-name.test/update", &[("servers", other)]).await;
    assert_has(&foreign, &["only its registrar"]);
    assert_lacks(&foreign, &[link]);
}
