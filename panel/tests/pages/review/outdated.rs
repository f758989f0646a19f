//! A review whose record has changed is rebuilt from the typed edits. Different edits of one field are a conflict.

use crate::{
    billing::charges::with_shop,
    harness::{Harness, TestResponse, assert_has, assert_lacks, confirm, hidden_field},
};
use registry::{
    Actor, Command, MINUTE_MS,
    auth::approval::{self, ApprovalGrant},
    billing::{Seller, SellerSet},
    engine::tables::SELLER,
    host,
    tld::Policy,
};
use storage::Read;

const STAFF: &str = "administrator";
const OWNER: &str = "alpha-owner";
const DOMAIN: &str = "/domains/alpha-name.test/update";
const REBUILT: &str = "The details changed after you reviewed them";
const CONFLICT: &str = "changed after you opened the form";

/// Opens a form, and sends it with these edits.
async fn edit(harness: &Harness, user: &str, path: &str, edits: &[(&str, &str)]) -> TestResponse {
    let shown = hidden_field(&harness.get(user, path).await, "shown");
    harness.post(user, path, &[edits, &[("shown", shown.as_str())]].concat()).await
}

/// Confirms a review, also one that is shown again.
async fn apply(harness: &Harness, user: &str, review: &TestResponse) -> TestResponse {
    harness.post(user, "/apply", &[("ticket", &hidden_field(review, "ticket"))]).await
}

async fn apply_and_approve(harness: &Harness, user: &str, review: &TestResponse) {
    let done = apply(harness, user, review).await;
    assert_eq!(done.status, 303, "{}", done.text);
    for (number, _) in approval::pending(&harness.view(), harness.now()).unwrap() {
        harness.run_ok(&Actor::System, Command::ApprovalGrant(ApprovalGrant::new(number)));
    }
}

fn seller(harness: &Harness) -> Seller {
    harness.view().get(&SELLER, &0).unwrap().unwrap()
}

fn change_seller(harness: &Harness, change: impl FnOnce(&mut Seller)) -> Command {
    let mut seller = seller(harness);
    change(&mut seller);
    Command::SellerSet(Box::new(SellerSet { seller }))
}

fn name_servers(harness: &Harness) -> Vec<String> {
    let name = |id| host::load_linked(&harness.view(), id).unwrap().name.to_string();
    harness.domain("alpha-name.test").hosts.into_iter().map(name).collect()
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_new_city_keeps_what_colleagues_save_before_and_during_the_confirmation() {
    let harness = Harness::new();
    let first = edit(&harness, STAFF, "/seller", &[("city", "Utrecht"), ("rate", "21.00")]).await;

    harness.operate(change_seller(&harness, |it| it.rates[0].1 = 1900));
    let index = harness.index();
    let second = apply(&harness, STAFF, &first).await;
    assert_has(&second, &[REBUILT, "Utrecht"]);
    assert_eq!(harness.index(), index);

    harness.overtake_next_command(change_seller(&harness, |it| it.payment_days = 30));
    let third = apply(&harness, STAFF, &second).await;
    assert_has(&third, &[REBUILT, "Utrecht"]);

    apply_and_approve(&harness, STAFF, &third).await;
    let stored = seller(&harness);
    assert_eq!((stored.address.city.as_str(), stored.rates[0].1, stored.payment_days), ("Utrecht", 1900, 30));

    let index = harness.index();
    assert_eq!(apply(&harness, STAFF, &third).await.status, 303, "a second click finds the first outcome");
    assert_has(&apply(&harness, STAFF, &first).await, &["no changes"]);
    assert_eq!(harness.index(), index);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_node_that_lags_takes_no_change_back() {
    let harness = Harness::new();
    harness.fall_behind();
    harness.operate(change_seller(&harness, |it| it.payment_days = 30));

    let review = edit(&harness, STAFF, "/seller", &[("city", "Utrecht")]).await;
    let rebuilt = apply(&harness, STAFF, &review).await;
    apply_and_approve(&harness, STAFF, &rebuilt).await;
    let stored = seller(&harness);
    assert_eq!((stored.address.city.as_str(), stored.payment_days), ("Utrecht", 30));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_policy_keeps_the_key_of_a_colleague() {
    let harness = Harness::new();
    let fields = [("redemption_days", "20"), ("title", "Shorter")];
    let draft = harness.post(STAFF, "/zones/test/rules", &fields).await;
    let review = harness.get(STAFF, &draft.location).await;
    harness.change_policy("test", |policy| Policy { auto_renew_grace_days: 17, ..policy });

    let rebuilt = apply(&harness, STAFF, &review).await;
    assert_has(&rebuilt, &[REBUILT]);
    apply_and_approve(&harness, STAFF, &rebuilt).await;
    let policy = harness.tld("test").policy;
    assert_eq!((policy.redemption_days, policy.auto_renew_grace_days), (20, 17));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_conflict_shows_both_values_and_keeps_the_other_edits() {
    let harness = Harness::new();
    let fields = [("city", "Utrecht"), ("name", "New name"), ("payment_days", "14")];
    let review = edit(&harness, STAFF, "/seller", &fields).await;
    harness.operate(change_seller(&harness, |it| it.address.city = "<b>Leiden".into()));
    harness.operate(change_seller(&harness, |it| it.payment_days = 30));

    let conflict = apply(&harness, STAFF, &review).await;
    assert_has(&conflict, &[CONFLICT, "Leiden", "Utrecht", "action=\"/seller\""]);
    assert_lacks(&conflict, &["name=\"ticket\"", "<b>Leiden"]);

    let carried = ["shown", "name", "payment_days"].map(|name| (name, hidden_field(&conflict, name)));
    let mut fields = vec![("city", "Utrecht")];
    fields.extend(carried.iter().map(|(name, value)| (*name, value.as_str())));
    apply_and_approve(&harness, STAFF, &harness.post(STAFF, "/seller", &fields).await).await;
    let Seller { address, name, payment_days, .. } = seller(&harness);
    assert_eq!((address.city.as_str(), name.as_str(), payment_days), ("Utrecht", "New name", 30));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn two_edits_of_a_list_are_never_merged() {
    let harness = Harness::new();
    let networks = "/access?form=networks";
    let both = edit(&harness, OWNER, networks, &[("networks", "192.0.2.0/24\n198.51.100.0/24")]).await;
    apply_and_approve(&harness, OWNER, &both).await;

    for (path, field, one, other) in [
        (networks, "networks", "192.0.2.0/24", "198.51.100.0/24"),
        (DOMAIN, "servers", "ns.one.net", "ns.other.net"),
        ("/domains/alpha-name.test/statuses", "statuses", "clientHold", "clientDeleteProhibited"),
    ] {
        let shown = hidden_field(&harness.get(OWNER, path).await, "shown");
        let send = async |value: &str| harness.post(OWNER, path, &[(field, value), ("shown", &shown)]).await;
        let open_review = send(other).await;
        apply_and_approve(&harness, OWNER, &send(one).await).await;

        let index = harness.index();
        assert_has(&send(other).await, &[CONFLICT, one, other]);
        assert_has(&apply(&harness, OWNER, &open_review).await, &[CONFLICT, one, other]);
        assert_has(&send(one).await, &["no changes"]);
        assert_eq!(harness.index(), index, "{path}");
    }
    assert_eq!(harness.registrar("alpha").1.allow_from.len(), 1);
    assert_eq!(name_servers(&harness), ["ns.one.net"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_expired_bulk_review_gives_the_typed_name_servers() {
    let harness = Harness::new();
    let fields = [("names", "alpha-name.test"), ("act", "servers"), ("servers", "ns.one.net")];
    let review = harness.post(OWNER, "/bulk", &fields).await;
    let other = edit(&harness, OWNER, DOMAIN, &[("servers", "ns.other.net")]).await;
    apply_and_approve(&harness, OWNER, &other).await;
    for _ in 0..4 {
        harness.advance(8 * MINUTE_MS);
        // A page keeps the session alive, in a task of its own.
        harness.get(OWNER, "/me").await;
        tokio::task::yield_now().await;
    }

    let rebuilt = confirm(&harness, OWNER, &review).await;
    assert_has(&rebuilt, &[REBUILT, "ns.other.net"]);
    harness.post(OWNER, "/apply-all", &[("ticket", &hidden_field(&rebuilt, "ticket"))]).await;
    assert_eq!(name_servers(&harness), ["ns.one.net"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_moving_balance_outdates_no_review() {
    let harness = with_shop();
    let common = [("currency", "EUR"), ("reason", "agreed")];
    let changes: [(&str, &[(&str, &str)]); 5] = [
        ("/domains/other.shop/renew", &[("years", "1")]),
        ("/registrars/alpha/update", &[("name", "Alpha")]),
        ("/registrars/alpha/credit", &[("amount", "5.00")]),
        ("/registrars/alpha/account?form=payment", &[("amount", "100.00"), ("reference", "B1")]),
        ("/registrars/alpha/account?form=limit", &[("limit", "7000.00")]),
    ];
    for (number, (path, fields)) in changes.into_iter().enumerate() {
        let review = harness.post(STAFF, path, &[fields, &common].concat()).await;
        harness.operate(Harness::create_domain(&format!("busy-{number}.shop"), "alpha"));
        harness.advance(1000);
        let done = confirm(&harness, STAFF, &review).await;
        assert_eq!(done.status, 303, "{path}: {}", done.text);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn another_credit_limit_outdates_a_review() {
    let harness = Harness::new();
    let set_limit = async |limit: &str| {
        harness
            .post(STAFF, "/registrars/alpha/account?form=limit", &[("currency", "EUR"), ("limit", limit)])
            .await
    };
    let review = set_limit("700.00").await;
    apply_and_approve(&harness, STAFF, &set_limit("650.00").await).await;
    assert_has(&apply(&harness, STAFF, &review).await, &[REBUILT, "650.00", "700.00"]);
}
