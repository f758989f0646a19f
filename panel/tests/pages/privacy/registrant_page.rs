//! The page that shows registrants their data, and its links.

use crate::harness::{Harness, REPOSITORY, contact_data};
use registry::{
    Actor, Command, HOUR_MS, MINUTE_MS,
    contact::{self, ContactUpdate, UpdatedContactData},
    mail::registrant_link::RegistrantLink,
    repository,
    tld::Policy,
    verification::{LinkPurpose, SignedLink},
};

const NAME: &str = "Person of alpha";

pub fn turn_on(harness: &Harness) {
    harness.change_policy("test", |old| Policy { registrant_page: true, ..old });
}

/// A link as it would be mailed to alpha's registrant now.
pub fn link(harness: &Harness) -> String {
    let (id, found) = contact::find_effective(&harness.view(), "alpha-owner").unwrap().unwrap();
    let until = harness.now().plus_ms(HOUR_MS);
    format!(
        "/registrant/{}",
        RegistrantLink::sign(&harness.keys, id, found.verification.serials.address, until).unwrap()
    )
}

async fn assert_refused(harness: &Harness, path: &str) {
    let page = harness.get("", path).await;
    assert!(
        page.status >= 400 && page.text.contains("invalid or has expired") && !page.text.contains(NAME),
        "{path}"
    );
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_form_is_off_by_default_and_answers_all_names_alike() {
    let harness = Harness::new();
    assert_eq!(harness.get("", "/registrant").await.status, 404);
    assert_eq!(harness.get("", &link(&harness)).await.status, 404);

    turn_on(&harness);
    assert_eq!(harness.post("", "/registrant", &[("domain", "alpha-asked.secure")]).await.status, 422);
    let free = harness.post("", "/registrant", &[("domain", "free.test")]).await;
    // The mailbox reaches its limit long before the source does.
    for _ in 0..9 {
        let taken = harness.post("", "/registrant", &[("domain", "alpha-name.test")]).await;
        assert_eq!((taken.status, &taken.text), (200, &free.text));
    }
    assert_eq!(harness.post("", "/registrant", &[("domain", "free.test")]).await.status, 429);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_link_shows_one_contact_for_an_hour() {
    let harness = Harness::new();
    turn_on(&harness);
    let path = link(&harness);
    harness.advance(59 * MINUTE_MS);
    let index = harness.index();
    let page = harness.get("", &path).await;
    for text in [NAME, "1 alpha Street", "alpha-name.test", "alpha-asked.secure", "Names of alpha"] {
        assert!(page.text.contains(text), "{text}: {}", page.text);
    }
    assert!(
        page.text.contains("Not verified") && page.text.contains("Will be suspended in "),
        "{}",
        page.text
    );
    assert!(!page.text.contains("beta") && !page.text.contains("alpha-dns"), "{}", page.text);
    assert_eq!((&*page.headers["cache-control"], harness.index()), ("no-store", index));

    let later = harness.get("", &format!("{path}?skip=1000")).await;
    assert!(later.text.contains(NAME) && !later.text.contains("alpha-name.test"), "{}", later.text);

    harness.advance(2 * MINUTE_MS);
    assert_refused(&harness, &path).await;
    assert_refused(&harness, &format!("{path}0")).await;
    assert_refused(&harness, &path.replace("/registrant/", "/holder/")).await;

    // A link to the log of disclosures never expires, so it must show nothing more.
    let (id, _) = contact::find_effective(&harness.view(), "alpha-owner").unwrap().unwrap();
    let old = SignedLink::sign(&harness.keys, LinkPurpose::Log, id.0, "person@alpha.test").unwrap();
    let log = harness.get("", &format!("/holder/{old}")).await;
    assert!(
        log.status == 200 && !log.text.contains(NAME) && !log.text.contains("alpha-name"),
        "{}",
        log.text
    );
    assert_refused(&harness, &format!("/registrant/{old}-fffffffffff")).await;
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_new_address_ends_a_link_even_on_a_node_that_is_behind() {
    let harness = Harness::new();
    turn_on(&harness);
    let path = link(&harness);
    harness.fall_behind();

    let view = harness.view();
    let (_, known) = contact::find_effective(&view, "alpha-owner").unwrap().unwrap();
    let old = contact::open(&harness.keys, REPOSITORY, &known.handle, &known.sealed).unwrap();
    let repository = repository::load(&view).unwrap();
    let data =
        UpdatedContactData::new(&harness.keys, &repository, &known, &old, contact_data("new"), true, || {
            [5; 12]
        });
    let update =
        ContactUpdate { handle: known.handle, data: Some(data.unwrap()), ..ContactUpdate::default() };
    harness.run_ok(&Actor::Registrar(known.sponsor), Command::ContactUpdate(Box::new(update)));

    assert_refused(&harness, &path).await;
    assert!(harness.get("", &link(&harness)).await.text.contains("Person of new"));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn only_a_post_behind_the_link_replaces_the_transfer_code() {
    let harness = Harness::new();
    turn_on(&harness);
    let path = link(&harness);
    let ask = async |path: &str, domain: &str| harness.post("", path, &[("domain", domain)]).await;
    assert_eq!(ask(&path, "alpha-name.test").await.status, 422, "the policy doesn't allow it");

    harness.change_policy("test", |old| Policy { registrant_authinfo: true, ..old });
    let before = harness.domain("alpha-name.test").authinfo;
    assert!(harness.get("", &path).await.text.contains("Get a new code"));
    for (path, domain) in [
        ("/registrant", "alpha-name.test"),
        (&format!("{path}0"), "alpha-name.test"),
        (&path, "beta-name.test"),
    ] {
        assert!(!ask(path, domain).await.text.contains("only to your new registrar"));
    }
    assert_eq!(harness.domain("alpha-name.test").authinfo, before);

    for _ in 0..2 {
        let page = ask(&path, "alpha-name.test").await;
        let stored = harness.domain("alpha-name.test").authinfo;
        let is_code =
            |word| registry::types::authinfo::matches(&harness.keys, stored.as_ref(), word).unwrap();
        assert!(page.text.split(['<', '>']).any(is_code), "{}", page.text);
    }
}
