//! Pages that open from a link in a mail, for people without an account.

use crate::kit::{KEY, Kit, REPOSITORY, SERVICE as SECRET, service};
use registry::{
    Actor, DomainName, Verb,
    contact::{self, ContactCreate, ContactData, Prepared},
    domain::DomainCreate,
    repository,
    seal::Keys,
    tld::{self, TldCreate},
    usage,
    verification::{self, Claim, Purpose, join},
};
use std::collections::BTreeMap;

/// A link that the registry sent to some holders with this address.
fn link(kit: &Kit, purpose: Purpose, holders: &[&str], address: &str) -> String {
    let view = kit.solo.store().view();
    let number = |handle: &&str| contact::by_handle(&view, handle).unwrap().unwrap().0;
    let keys = Keys::new(&BTreeMap::from([(1, KEY)]));
    format!(
        "/verify/{}",
        join(&keys, purpose, &holders.iter().map(number).collect::<Vec<_>>(), address).unwrap()
    )
}

fn is_confirmed(kit: &Kit, handle: &str) -> bool {
    let (_, contact) = contact::by_handle(&kit.solo.store().view(), handle).unwrap().unwrap();
    contact.holder.verified().has(Claim::Email)
}

#[tokio::test]
async fn opening_a_link_changes_nothing_and_its_button_confirms() {
    let kit = Kit::new();
    let link = link(&kit, Purpose::Address, &["alpha-owner"], "person@alpha.test");
    let index = kit.index();
    for path in [link.clone(), format!("{link}?no=yes")] {
        let page = kit.get("", &path).await;
        assert!(page.status == 200 && page.text.contains("alpha-name.test"), "{}", page.text);
        assert!(!page.headers.contains_key("set-cookie") && !page.text.contains("person@"), "{}", page.text);
    }
    let foreign = kit.ask("", "POST", &link, "answer=deny".into(), &[("sec-fetch-site", "cross-site")]).await;
    assert_eq!((foreign.status, kit.index()), (403, index));
    assert!(!is_confirmed(&kit, "alpha-owner"));
    let done = kit.post("", &link, &[("answer", "confirm")]).await;
    assert!(done.status == 200 && is_confirmed(&kit, "alpha-owner"), "{}", done.text);
    // a second click does no harm
    assert_eq!(kit.post("", &link, &[("answer", "confirm")]).await.status, 200);
}

#[tokio::test]
async fn one_link_is_for_all_holders_with_its_address_and_for_no_others() {
    let kit = Kit::new();
    let both = ["alpha-owner", "beta-owner"];
    let link = link(&kit, Purpose::Address, &both, "person@beta.test");
    let page = kit.get("", &link).await;
    assert!(page.text.contains("beta-name.test") && !page.text.contains("alpha-name.test"), "{}", page.text);
    assert_eq!(kit.post("", &link, &[("answer", "confirm")]).await.status, 200);
    assert_eq!(both.map(|handle| is_confirmed(&kit, handle)), [false, true]);
}

#[tokio::test]
async fn bad_links_look_alike_and_whoever_guesses_must_wait() {
    let kit = Kit::new();
    let good = link(&kit, Purpose::Address, &["alpha-owner"], "person@alpha.test");
    let old = link(&kit, Purpose::Address, &["alpha-owner"], "before@alpha.test");
    let joined = good.replacen('-', ".2-", 1);
    let (head, mac) = good.rsplit_once('-').unwrap();
    let forged = format!("{head}-{}", mac.chars().rev().collect::<String>());
    let first = kit.get("", &old).await;
    assert_eq!(first.status, 404);
    for bad in [joined, forged, "/verify/a".into(), "/verify/%00".into(), format!("{good}0")] {
        let page = kit.get("", &bad).await;
        assert_eq!((page.status, &page.text), (404, &first.text), "{bad}");
    }
    assert_eq!(kit.get("", &good).await.status, 200);
    for _ in 0..4 {
        kit.get("", &old).await;
    }
    assert_eq!(kit.get("", &good).await.status, 429);
}

/// Sends a message as the outside service does.
async fn results(kit: &Kit, body: &str, (secret, time): (&str, i64)) -> u16 {
    let time = time.to_string();
    let signature = mail::service::sign(secret, &time, body.as_bytes());
    let headers = [("namingo-time", time.as_str()), ("namingo-signature", &signature)];
    kit.ask("", "POST", "/service/answer", body.into(), &headers).await.status
}

#[tokio::test]
async fn the_service_answers_once_for_what_is_wanted_now() {
    let kit = Kit::new();
    kit.ask_holders(&[Claim::Name, Claim::Phone]);
    let verified = || {
        let view = kit.solo.store().view();
        let (id, contact) = contact::by_handle(&view, "alpha-owner").unwrap().unwrap();
        let mut cases = verification::of_holder(&view, id).unwrap();
        cases.retain(|(zone, _)| zone.as_str() == "test");
        (id, contact.holder.verified(), cases)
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
    let now = kit.now().0 / 1000;
    for (secret, time, expected) in [("other", now, 401), (SECRET, now - 301, 401), (SECRET, now, 200)] {
        assert!(verified().1.is_empty());
        assert_eq!(results(&kit, &good, (secret, time)).await, expected);
    }
    assert!(verified().1.has(Claim::Name));
    // the case goes on with another revision, and late answers to the first one count for nothing
    assert_eq!(results(&kit, &body("b", case.revision, "phone", "true"), (SECRET, now)).await, 409);
    let revision = verified().2[0].1.revision;
    assert_eq!(results(&kit, &body("c", revision, "phone", "\"unclear\""), (SECRET, now)).await, 200);
    assert!(verified().2[0].1.review.is_some());
    // a reference counts once, whatever comes with it
    assert_eq!(results(&kit, &body("c", revision, "phone", "true"), (SECRET, now)).await, 200);
    assert!(!verified().1.has(Claim::Phone));
    assert_eq!(results(&kit, "{}", (SECRET, now)).await, 400);
}

#[tokio::test]
async fn a_link_to_the_log_answers_nothing() {
    let kit = Kit::new();
    let link = link(&kit, Purpose::Log, &["alpha-owner"], "person@alpha.test");
    for answer in ["confirm", "deny"] {
        assert_eq!(kit.post("", &link, &[("answer", answer)]).await.status, 404);
    }
}

#[tokio::test]
async fn several_holders_and_several_zones_reach_the_service() {
    let (kit, operator) = (Kit::new(), Actor::operator("test"));
    kit.ask_holders(&[Claim::Name]);
    let (view, keys) = (kit.solo.store().view(), Keys::new(&BTreeMap::from([(1, KEY)])));
    let mut policy = tld::by_name(&view, &DomainName::parse("test").unwrap()).unwrap().unwrap().policy;
    policy.contacts.clear();
    let other = TldCreate { name: "other".into(), roid_suffix: "OTHER".into(), policy };
    kit.done(&operator, Verb::TldCreate(Box::new(other)));
    let (id, owner) = contact::by_handle(&view, "alpha-owner").unwrap().unwrap();
    let data: ContactData = contact::open(&keys, REPOSITORY, &owner.handle, &owner.sealed).unwrap();
    let twin = Prepared::new(&keys, &repository::load(&view).unwrap(), "twin", [1; 12], &data).unwrap();
    let Verb::DomainCreate(name) = Kit::name("any.other", "alpha") else { unreachable!() };
    let twin = ContactCreate::new("twin".into(), twin, name.authinfo);
    kit.done(&Actor::Registrar(owner.sponsor), Verb::ContactCreate(Box::new(twin)));
    let both = ["alpha-owner", "twin"];
    for handle in both {
        let create = DomainCreate {
            name: format!("{handle}.other"),
            registrant: Some(handle.into()),
            ..*name.clone()
        };
        kit.done(&operator, Verb::DomainCreate(Box::new(create)));
    }
    let view = kit.solo.store().view();
    assert!(verification::of_holder(&view, id).unwrap().len() > 1);
    assert_eq!(service().question(&view, (id, &data), "en").unwrap().unwrap().claims, ["name"]);
    let link = link(&kit, Purpose::Address, &both, "person@alpha.test");
    let page = kit.post("", &link, &[("answer", "confirm")]).await;
    assert_eq!(page.text.matches("value=\"prove-").count(), 2, "{}", page.text);
    assert_eq!(kit.post("", &link, &[("answer", &format!("prove-{id}"))]).await.status, 200);
}

#[tokio::test]
async fn the_published_figures_hide_small_numbers() {
    let kit = Kit::new();
    kit.ask_holders(&[Claim::Name]);
    kit.pass(366 * 86_400_000);
    let count = usage::count(&kit.solo.store().view()).unwrap().unwrap();
    kit.done(&Actor::System, Verb::UsageCount(Box::new(count)));
    let (page, json) =
        (kit.get("", "/policy/test").await.text, kit.get("", "/policy/test?as=json").await.text);
    assert!(page.contains("Cases with the reason") && page.contains("fewer than 5"), "{page}");
    assert!(json.contains("\"reason create\": \"fewer than 5\""), "{json}");
}
