//! A request whose object has changed says so, and its author sends their own changes again.

use crate::{
    billing::charges::with_shop,
    harness::{Harness, TestResponse, assert_has, assert_lacks, confirm},
};
use registry::{
    Command,
    tld::{AdmittedRegistrars, Policy, PolicySet},
};

const AUTHOR: &str = "administrator";
const APPROVER: &str = "finance";

async fn request(harness: &Harness, form: &str, fields: &[(&str, &str)]) {
    let draft =
        harness.post(AUTHOR, &format!("/zones/live/{form}"), &[fields, &[("title", "Setup")]].concat()).await;
    assert!(
        confirm(harness, AUTHOR, &harness.get(AUTHOR, &draft.location).await)
            .await
            .location
            .starts_with("/approvals/")
    );
}

async fn approve(harness: &Harness, number: u64) -> TestResponse {
    confirm(harness, APPROVER, &harness.get(APPROVER, &format!("/approvals/{number}")).await).await
}

fn with_closed_tld() -> Harness {
    let harness = Harness::new();
    harness.create_tld(
        "live",
        Policy { registrars: AdmittedRegistrars::These(Vec::new()), ..Policy::default() },
    );
    harness
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_second_request_for_a_tld_is_sent_again_and_keeps_the_first() {
    let harness = with_closed_tld();
    let mut prices = vec![("currency", "EUR"), ("from", "2026-01-01")];
    prices.extend(["create", "renew", "transfer", "restore"].map(|command| (command, "9.00")));
    request(&harness, "prices", &prices).await;
    request(&harness, "rules", &[("only", "dns"), ("dns_servers", "a.dns.invalid\nb.dns.invalid")]).await;
    assert_has(
        &harness.get(AUTHOR, "/zones/live").await,
        &["href=\"/approvals/1\"", "href=\"/approvals/2\""],
    );

    let shown_before = harness.get(APPROVER, "/approvals/2").await;
    assert_lacks(&harness.get(APPROVER, "/approvals/1").await, &["currency = ", "[]", "begins later"]);
    assert_has(&harness.get(APPROVER, "/approvals/1").await, &["Registration", "excluding tax"]);
    assert_eq!(approve(&harness, 1).await.status, 303);
    let decided = harness.get(APPROVER, "/approvals/1").await;
    assert_has(&decided, &["Prices added: EUR", "Registration 9.00"]);
    assert_lacks(&decided, &["currency = ", "currency: ", "[]", "create EUR", "→ 1 row"]);
    assert_eq!(confirm(&harness, APPROVER, &shown_before).await.status, 422);

    let outdated = harness.get(APPROVER, "/approvals/2").await;
    assert_has(&outdated, &["has changed since", "b.dns.invalid"]);
    assert_lacks(&outdated, &["9.00", "name=\"ticket\"", "send again"]);
    assert_lacks(&harness.get(APPROVER, "/").await, &["/approvals/2"]);
    assert_has(&harness.get(AUTHOR, "/").await, &["Your request is outdated", "/approvals/2"]);

    let review = harness.post(AUTHOR, "/approvals/2", &[("say", "again")]).await;
    assert!(confirm(&harness, AUTHOR, &review).await.location.starts_with("/approvals/3"));
    assert!(harness.get(APPROVER, "/approvals").await.text.to_lowercase().contains("withdrawn"));
    assert_lacks(&harness.get(AUTHOR, "/").await, &["Your request is outdated"]);
    approve(&harness, 3).await;
    let policy = harness.tld("live").policy;
    assert!(policy.is_priced() && policy.dns.servers.len() == 2);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_key_that_a_colleague_has_changed_opens_its_form() {
    let harness = with_closed_tld();
    request(&harness, "rules", &[("add_grace_days", "3")]).await;
    request(&harness, "rules", &[("add_grace_days", "4")]).await;
    approve(&harness, 1).await;

    let page = harness.get(AUTHOR, "/approvals/2").await;
    assert_has(
        &page,
        &["Someone else changed the same settings", "href=\"/zones/live/rules\"", "Withdraw request"],
    );
    let index = harness.index();
    assert_eq!(harness.post(AUTHOR, "/approvals/2", &[("say", "again")]).await.location, "/approvals/2");
    assert_eq!(harness.index(), index);

    assert_eq!(harness.post(AUTHOR, "/approvals/2", &[("say", "refuse")]).await.status, 303);
    assert_lacks(&harness.get(AUTHOR, "/").await, &["/approvals/2"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_second_promotion_is_added_to_the_first() {
    let harness = with_shop();
    let author = harness.user(AUTHOR).actor("a campaign");
    let shop = harness.tld("shop");
    for (name, month) in [("spring", 4), ("summer", 7)] {
        let dates = format!("from = 2026-0{month}-01T00:00:00Z, until = 2026-0{month}-28T00:00:00Z");
        let text = format!("zone = 'shop'\npromotion = [{{ name = '{name}', {dates}, percent = 10 }}]");
        let policy =
            Policy { promotion: operations::tld::read_policy(&text).policy.promotion, ..shop.policy.clone() };
        let set =
            PolicySet { tld: "shop".into(), revision: shop.row, policy, checked_at: Some(harness.index()) };
        harness.run_ok(&author, operations::auth::approval_request(Command::PolicySet(Box::new(set))));
    }
    approve(&harness, 1).await;

    assert_lacks(&harness.get(AUTHOR, "/approvals/2").await, &["spring"]);
    let review = harness.post(AUTHOR, "/approvals/2", &[("say", "again")]).await;
    confirm(&harness, AUTHOR, &review).await;
    approve(&harness, 3).await;
    let promotions = harness.tld("shop").policy.promotion;
    assert_eq!(Vec::from_iter(promotions.iter().map(|it| &*it.name)), ["spring", "summer"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_change_of_a_domain_is_sent_again() {
    let harness = Harness::new();
    let lock = "/domains/alpha-name.test/lock";
    crate::cases::handling::confirm(&harness, AUTHOR, lock, &[("reason", "order 7")]).await;
    crate::cases::handling::confirm(
        &harness,
        "alpha-owner",
        "/domains/alpha-name.test/renew",
        &[("years", "1")],
    )
    .await;

    let review = harness.post(AUTHOR, "/approvals/1", &[("say", "again")]).await;
    assert_has(&review, &["serverUpdateProhibited", "order 7"]);
    confirm(&harness, AUTHOR, &review).await;
    assert_eq!(confirm(&harness, "support", &harness.get("support", "/approvals/2").await).await.status, 303);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_request_for_a_list_that_has_changed_is_not_sent_again() {
    let harness = Harness::new();
    for (user, servers) in [
        ("alpha-owner", "ns.one.net"),
        ("alpha-owner", ""),
        (AUTHOR, "ns.one.net"),
        ("alpha-owner", "ns.other.net"),
    ] {
        harness.advance(1000);
        let fields = [("servers", servers), ("reason", "order 7")];
        confirm(&harness, user, &harness.post(user, "/domains/alpha-name.test/update", &fields).await).await;
    }

    let page = harness.get(AUTHOR, "/approvals/1").await;
    assert_has(&page, &["ns.one.net"]);
    assert_lacks(&page, &["Review and send again"]);
    assert_eq!(harness.post(AUTHOR, "/approvals/1", &[("say", "again")]).await.location, "/approvals/1");
}
