//! Pages that registrants open from a mailed link, without an account.

use crate::harness::{Harness, KEY, PROVIDER_SECRET as SECRET, REPOSITORY, provider};
use registry::{
    Actor, Command, DomainName,
    audit::daily_usage_counts,
    contact::{self, ContactCreate, ContactData, PreparedContact},
    crypto::seal::Keys,
    domain::DomainCreate,
    repository, tld,
    verification::{self, Claim, LinkPurpose, joined_link},
};
use std::collections::BTreeMap;

/// A link that the registry sent to some registrants with this address.
fn link(harness: &Harness, purpose: LinkPurpose, registrants: &[&str], address: &str) -> String {
    let view = harness.view();
    let number = |handle: &&str| contact::by_handle(&view, handle).unwrap().unwrap().0;
    let keys = Keys::new(&BTreeMap::from([(1, KEY)]));
    format!(
        "/verify/{}",
        joined_link(
            &keys,
            purpose,
            &registrants.iter().map(number).map(|id| id.0).collect::<Vec<_>>(),
            address
        )
        .unwrap()
    )
}

fn is_confirmed(harness: &Harness, handle: &str) -> bool {
    let (_, contact) = harness.contact(handle);
    contact.verification.verified().has(Claim::Email)
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn opening_a_link_changes_nothing_and_its_button_confirms() {
    let harness = Harness::new();
    let link = link(&harness, LinkPurpose::Address, &["alpha-owner"], "person@alpha.test");
    let index = harness.index();
    for path in [link.clone(), format!("{link}?no=yes")] {
        let page = harness.get("", &path).await;
        assert!(page.status == 200 && page.text.contains("alpha-name.test"), "{}", page.text);
        assert!(!page.headers.contains_key("set-cookie") && !page.text.contains("person@"), "{}", page.text);
    }
    let foreign =
        harness.request("", "POST", &link, "answer=deny".into(), &[("sec-fetch-site", "cross-site")]).await;
    assert_eq!((foreign.status, harness.index()), (403, index));
    assert!(!is_confirmed(&harness, "alpha-owner"));
    let done = harness.post("", &link, &[("answer", "confirm")]).await;
    assert!(done.status == 200 && is_confirmed(&harness, "alpha-owner"), "{}", done.text);
    // a second click does no harm
    assert_eq!(harness.post("", &link, &[("answer", "confirm")]).await.status, 200);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn one_link_is_for_all_registrants_with_its_address_and_for_no_others() {
    let harness = Harness::new();
    let both = ["alpha-owner", "beta-owner"];
    let link = link(&harness, LinkPurpose::Address, &both, "person@beta.test");
    let page = harness.get("", &link).await;
    assert!(page.text.contains("beta-name.test") && !page.text.contains("alpha-name.test"), "{}", page.text);
    assert_eq!(harness.post("", &link, &[("answer", "confirm")]).await.status, 200);
    assert_eq!(both.map(|handle| is_confirmed(&harness, handle)), [false, true]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn invalid_links_look_alike_and_are_throttled() {
    let harness = Harness::new();
    let good = link(&harness, LinkPurpose::Address, &["alpha-owner"], "person@alpha.test");
    let old = link(&harness, LinkPurpose::Address, &["alpha-owner"], "before@alpha.test");
    let joined = good.replacen('-', ".2-", 1);
    let (head, mac) = good.rsplit_once('-').unwrap();
    let forged = format!("{head}-{}", mac.chars().rev().collect::<String>());
    let first = harness.get("", &old).await;
    assert_eq!(first.status, 404);
    for bad in [joined, forged, "/verify/a".into(), "/verify/%00".into(), format!("{good}0")] {
        let page = harness.get("", &bad).await;
        assert_eq!((page.status, &page.text), (404, &first.text), "{bad}");
    }
    assert_eq!(harness.get("", &good).await.status, 200);
    for _ in 0..4 {
        harness.get("", &old).await;
    }
    assert_eq!(harness.get("", &good).await.status, 429);
}

/// Sends a message as the verification provider does.
async fn send_results(harness: &Harness, body: &str, (secret, time): (&str, i64)) -> u16 {
    let time = time.to_string();
    let signature = mail::verification_provider::sign(secret, &time, body.as_bytes());
    let headers = [("namingo-time", time.as_str()), ("namingo-signature", &signature)];
    harness.request("", "POST", "/service/answer", body.into(), &headers).await.status
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn provider_result_counts_once_for_the_current_revision() {
    let harness = Harness::new();
    harness.require_verification(&[Claim::Name, Claim::Phone]);
    let verified = || {
        let view = harness.view();
        let (id, contact) = contact::by_handle(&view, "alpha-owner").unwrap().unwrap();
        let mut cases = verification::cases_of(&view, id).unwrap();
        cases.retain(|(zone, _)| zone.as_str() == "test");
        (id, contact.verification.verified(), cases)
    };
    let (id, _, cases) = verified();
    let case = cases[0].1.clone();
    let body = |reference: &str, revision: u32, claim: &str, result: &str| {
        format!(
            "{{\"case\":\"{id}-{}\",\"revision\":{revision},\"ref\":\"{reference}\",\"results\":{{\"{claim}\":{result}}},\
             \"with\":\"passport\",\"at\":\"2026-01-01T00:00:00Z\"}}",
            case.number
        )
    };
    let good = body("a", case.revision, "name", "true");
    let now = harness.now().0 / 1000;
    for (secret, time, expected) in [("other", now, 401), (SECRET, now - 301, 401), (SECRET, now, 200)] {
        assert!(verified().1.is_empty());
        assert_eq!(send_results(&harness, &good, (secret, time)).await, expected);
    }
    assert!(verified().1.has(Claim::Name));
    // the case goes on with another revision, and late answers to the first one count for nothing
    assert_eq!(send_results(&harness, &body("b", case.revision, "phone", "true"), (SECRET, now)).await, 409);
    let revision = verified().2[0].1.revision;
    assert_eq!(
        send_results(&harness, &body("c", revision, "phone", "\"unclear\""), (SECRET, now)).await,
        200
    );
    assert!(verified().2[0].1.review.is_some());
    // a reference counts once, whatever comes with it
    assert_eq!(send_results(&harness, &body("c", revision, "phone", "true"), (SECRET, now)).await, 200);
    assert!(!verified().1.has(Claim::Phone));
    assert_eq!(send_results(&harness, "{}", (SECRET, now)).await, 400);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn log_link_cannot_confirm_an_address() {
    let harness = Harness::new();
    let link = link(&harness, LinkPurpose::Log, &["alpha-owner"], "person@alpha.test");
    for answer in ["confirm", "deny"] {
        assert_eq!(harness.post("", &link, &[("answer", answer)]).await.status, 404);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn several_registrants_and_tlds_reach_the_provider() {
    let harness = Harness::new();
    harness.require_verification(&[Claim::Name]);
    let view = harness.view();
    let keys = Keys::new(&BTreeMap::from([(1, KEY)]));
    let mut policy = tld::by_name(&view, &DomainName::parse("test").unwrap()).unwrap().unwrap().policy;
    policy.contacts.clear();
    harness.create_tld("other", policy);
    let (id, owner) = contact::by_handle(&view, "alpha-owner").unwrap().unwrap();
    let data: ContactData = contact::open(&keys, REPOSITORY, &owner.handle, &owner.sealed).unwrap();
    let twin =
        PreparedContact::new(&keys, &repository::load(&view).unwrap(), "twin", [1; 12], &data).unwrap();
    let Command::DomainCreate(name) = Harness::create_domain("any.other", "alpha") else { unreachable!() };
    let twin = ContactCreate::new("twin".into(), twin, name.authinfo);
    harness.run_ok(&Actor::Registrar(owner.sponsor), Command::ContactCreate(Box::new(twin)));
    let both = ["alpha-owner", "twin"];
    for handle in both {
        let create = DomainCreate {
            name: format!("{handle}.other"),
            registrant: Some(handle.into()),
            ..*name.clone()
        };
        harness.operate(Command::DomainCreate(Box::new(create)));
    }
    let view = harness.view();
    assert!(verification::cases_of(&view, id).unwrap().len() > 1);
    assert_eq!(provider().build_request(&view, id, &data, "en").unwrap().unwrap().claims, ["name"]);
    let link = link(&harness, LinkPurpose::Address, &both, "person@alpha.test");
    let page = harness.post("", &link, &[("answer", "confirm")]).await;
    assert_eq!(page.text.matches("value=\"prove-").count(), 2, "{}", page.text);
    assert_eq!(harness.post("", &link, &[("answer", &format!("prove-{id}"))]).await.status, 200);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn published_stats_hide_small_numbers() {
    let harness = Harness::new();
    harness.require_verification(&[Claim::Name]);
    harness.advance(366 * 86_400_000);
    let count = daily_usage_counts::count(&harness.view()).unwrap().unwrap();
    harness.run_ok(&Actor::System, Command::UsageCount(Box::new(count)));
    let page = harness.get("", "/policy/test").await.text;
    let json = harness.get("", "/policy/test?as=json").await.text;
    assert!(page.contains("Cases with the reason") && page.contains("fewer than 5"), "{page}");
    assert!(json.contains("\"reason create\": \"fewer than 5\""), "{json}");
}
