//! A TLD that starts from an example, its timeline, and deletion at expiry.

use crate::{
    auth::two_users::price,
    harness::{Harness, assert_has, assert_lacks, confirm},
};
use registry::{
    billing::{Price, PriceRow},
    tld::Policy,
};

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_new_tld_starts_from_an_example_and_shows_its_timeline() {
    let harness = Harness::new();
    let fields = [("name", "land"), ("example", "nl"), ("data", "maximum"), ("reason", "a new TLD")];
    let draft = harness.post("administrator", "/new-tld", &fields).await;
    let review = harness.get("administrator", &draft.location).await;
    assert_has(&review, &["not SIDN’s own policy"]);
    let sent = confirm(&harness, "administrator", &review).await;
    let request = harness.get("finance", &sent.location).await;
    assert_has(&request, &["40 days after deletion"]);
    confirm(&harness, "finance", &request).await;
    assert_eq!(
        request.text.contains("opens to all registrars"),
        harness.tld("land").policy.registrars.admits("any")
    );

    let page = harness.get("administrator", "/zones/land").await;
    assert_has(&page, &["40 days after deletion", "any registrar can restore it", "registered for 1 year."]);
    assert_lacks(&page, &["0 days.", "within 0"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_registrar_cancels_a_domain_and_takes_that_back() {
    let harness = Harness::with_old_domains(&["one.example"]);
    let user = "alpha-engineer";
    let path = "/domains/one.example";
    assert_lacks(&harness.get(user, path).await, &["delete-at-expiry"]);

    harness.change_policy("example", |old| Policy { delete_at_expiry: true, ..old });
    for (action, is_cancelled) in [("delete-at-expiry", true), ("keep", false)] {
        let action = format!("{path}/{action}");
        assert_has(&harness.get(user, path).await, &[&action]);
        confirm(&harness, user, &harness.post(user, &action, &[]).await).await;
        assert_eq!(harness.get(user, path).await.text.contains("has cancelled it"), is_cancelled);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_tld_lists_the_price_of_a_transfer_only_if_it_is_charged() {
    for transfer_flat_fee in [false, true] {
        let harness = Harness::new();
        let row = PriceRow { transfer: Some(Price::Year(73_519)), ..price("standard", 1000) };
        let policy = Policy {
            currencies: vec![row.currency],
            price: vec![row],
            transfer_years: 0,
            transfer_flat_fee,
            ..Policy::default()
        };
        harness.create_tld("shop", policy);
        let page = harness.get("administrator", "/zones/shop").await;
        let (_, card) = page.text.split_once("id=\"prices-EUR").unwrap();
        let (table, _) = card.split_once("</table>").unwrap();
        assert_eq!(table.contains("735.19"), transfer_flat_fee, "{table}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_price_list_says_when_a_transfer_is_free() {
    for (transfer_years_max, transfer_flat_fee, expected) in
        [(0, false, [false, false]), (1, false, [true, true]), (0, true, [true, false])]
    {
        let harness = Harness::new();
        let row = PriceRow { transfer: Some(Price::Year(73_519)), ..price("standard", 1000) };
        let policy = Policy {
            currencies: vec![row.currency],
            price: vec![row],
            transfer_years: 0,
            transfer_grace_days: 0,
            transfer_years_max,
            transfer_flat_fee,
            ..Policy::default()
        };
        harness.create_tld("shop", policy);
        let page = harness.get("administrator", "/prices").await;
        assert_eq!(["735.19", "Free, or with a renewal"].map(|text| page.text.contains(text)), expected);
    }
}
