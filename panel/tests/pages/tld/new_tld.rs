//! From an empty registry to its first domain: a closed TLD, its checklist and its launch.

use crate::{
    cases::handling,
    harness::{Harness, add_user, assert_has, assert_lacks, confirm, hidden_field},
};
use registry::{
    Actor, Command,
    auth::{Role, UserRemove},
    registrar::AcceptedCertificate,
    tld::{AdmittedRegistrars, Policy},
};

const STAFF: &str = "administrator";
const REASON: (&str, &str) = ("reason", "the start");

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_empty_registry_leads_to_its_first_domain() {
    let harness = Harness::empty();
    let root = Actor::operator("test");
    let Command::UserAdd(mut first) = add_user("operator", Role::Administrator, None) else { unreachable!() };
    first.certificate = Some(AcceptedCertificate { fingerprint: [1; 32], until: None });
    harness.run_ok(&root, Command::UserAdd(first));
    assert_has(&harness.get(STAFF, "/").await, &["href=\"/new-tld\"", "user remove operator"]);
    harness.run_ok(&root, Command::UserRemove(UserRemove { name: "operator".into() }));
    assert!(!harness.get(STAFF, "/").await.text.contains("user remove"));

    // Each step is a link until it is done.
    let is_left = async |path: &str| harness.get(STAFF, "/").await.text.contains(&format!("href=\"{path}\""));
    let complete = async |path: &str, fields: &[(&str, &str)]| {
        assert!(is_left(path).await, "{path}");
        handling::confirm(&harness, STAFF, path, fields).await;
        assert!(!is_left(path).await, "{path}");
    };
    let draft = harness.post(STAFF, "/new-tld", &[("name", "live"), ("data", "minimum"), REASON]).await;
    assert_has(&harness.get(STAFF, &draft.location).await, &["Reserve names", "only=patterns"]);
    confirm(&harness, STAFF, &harness.get(STAFF, &draft.location).await).await;
    complete("/registrars/new", &[("name", "Alpha"), ("handle", "alpha"), REASON]).await;
    let order = [("names", "first.live"), ("sponsor", "alpha"), ("years", "10"), REASON];
    let refused = harness.post(STAFF, "/domains/new", &order).await;
    assert!(refused.status == 422 && refused.text.contains("open to alpha"), "{}", refused.text);
    assert_has(&harness.get(STAFF, "/zones/live").await, &["Closed until the registry", "Steps to open"]);

    let mut prices = vec![("currency", "EUR"), ("from", "2026-01-01"), ("title", "First prices")];
    prices.extend(["create", "renew", "transfer", "restore"].map(|command| (command, "9.00")));
    let draft = harness.post(STAFF, "/zones/live/prices", &prices).await;
    confirm(&harness, STAFF, &harness.get(STAFF, &draft.location).await).await;
    complete("/registrars/alpha/account", &[("currency", "EUR"), ("limit", "100"), REASON]).await;

    let asks_for_names = async || harness.get(STAFF, "/").await.text.contains("/reserved?zone=live");
    assert!(asks_for_names().await);
    handling::confirm(
        &harness,
        STAFF,
        "/reserved",
        &[("name", "gov"), ("zone", "live"), ("kind", "reserved")],
    )
    .await;
    assert!(!asks_for_names().await);

    assert!(is_left("/zones/live?form=open").await);
    assert_has(&harness.get(STAFF, "/zones/live?form=open").await, &["action=\"/zones/live/open\""]);
    handling::confirm(&harness, STAFF, "/zones/live/open", &[REASON]).await;
    handling::confirm(&harness, STAFF, "/domains/new", &order).await;
    assert_eq!(harness.get(STAFF, "/domains/first.live").await.status, 200);
    assert!(!harness.get(STAFF, "/").await.text.contains("Steps to the first domain"));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn opening_without_prices_takes_an_acknowledgement_and_an_approval() {
    let harness = Harness::new();
    let policy = Policy { registrars: AdmittedRegistrars::These(Vec::new()), ..Policy::default() };
    harness.create_tld("live", policy);

    let review = harness.post(STAFF, "/zones/live/open", &[("registrars", "alpha"), REASON]).await;
    assert_has(&review, &["Open it without prices"]);
    assert_eq!(confirm(&harness, STAFF, &review).await.status, 422);
    let ticket = hidden_field(&review, "ticket");
    harness.post(STAFF, "/apply", &[("ticket", ticket.as_str()), ("acknowledged", "yes")]).await;
    let order = async |user: &str| harness.post(user, "/domains/new", &[("names", "a.live")]).await.status;
    assert_eq!(order("alpha-owner").await, 422);

    handling::confirm(&harness, "finance", "/approvals/1", &[("say", "grant")]).await;
    assert_eq!([order("alpha-owner").await, order("beta-owner").await], [200, 422]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_tld_that_was_closed_opens_to_the_same_registrars() {
    let harness = Harness::new();
    let registrars = AdmittedRegistrars::These(vec!["alpha".into()]);
    harness.create_tld("live", Policy { registrars: registrars.clone(), ..Policy::default() });

    assert_has(&harness.get(STAFF, "/zones/live?form=close").await, &["action=\"/zones/live/close\""]);
    handling::confirm(&harness, STAFF, "/zones/live/close", &[REASON]).await;
    handling::confirm(&harness, "finance", "/approvals/1", &[("say", "grant")]).await;
    assert!(harness.tld("live").policy.admits_nobody());
    assert_has(&harness.post(STAFF, "/zones/live/close", &[REASON]).await, &["already closed"]);

    let ticket = hidden_field(&harness.post(STAFF, "/zones/live/open", &[REASON]).await, "ticket");
    harness.post(STAFF, "/apply", &[("ticket", ticket.as_str()), ("acknowledged", "yes")]).await;
    handling::confirm(&harness, "finance", "/approvals/2", &[("say", "grant")]).await;
    assert_eq!(harness.tld("live").policy.registrars, registrars);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_launch_form_adds_moves_and_removes_phases() {
    let harness = Harness::new();
    let send = async |fields: &[(&str, &str)]| {
        harness.post(STAFF, "/zones/example/launch", &[fields, &[("title", "Launch")]].concat()).await
    };
    let landrush = [("landrush_from", "2026-03-01"), ("landrush_until", "2026-03-20")];
    let sunrise = [("sunrise_from", "2026-02-01"), ("sunrise_until", "2026-03-05")];
    assert_has(&send(&landrush[..1]).await, &["Enter both dates"]);
    assert_has(&send(&[landrush, sunrise].concat()).await, &["overlaps another one"]);

    let draft = send(&landrush).await.location;
    let timeline = ["through 28 Feb 2026", "1 Mar 2026 to 19 Mar 2026", "availability · from 20 Mar 2026"];
    assert_has(&harness.get(STAFF, &draft).await, &timeline);
    let number = draft.trim_start_matches("/drafts/");
    let form = harness.get(STAFF, &format!("/zones/example/launch?draft={number}")).await;
    assert_has(&form, &timeline);
    assert_has(&form, &["value=\"2026-03-20\""]);

    send(&[("draft", number), landrush[0], ("landrush_until", "2026-03-10")]).await;
    assert_has(&harness.get(STAFF, &draft).await, &["1 Mar 2026 to 9 Mar 2026"]);
    send(&[("draft", number), sunrise[0], sunrise[1], ("landrush_from", ""), ("landrush_until", "")]).await;
    let review = harness.get(STAFF, &draft).await;
    assert_has(&review, &["1 Feb 2026 to 4 Mar 2026"]);
    assert_lacks(&review, &["Landrush"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_new_tld_with_an_unusable_reason_is_refused_at_that_field() {
    let harness = Harness::new();
    let too_long = "x".repeat(101);
    for (reason, expected) in [(" ", "This field is required"), (&too_long, "Enter at most 100 characters")] {
        let fields = [("name", "fresh"), ("data", "minimum"), ("reason", reason)];
        let refused = harness.post(STAFF, "/new-tld", &fields).await;
        assert!(refused.status == 422 && refused.text.contains(expected), "{}", refused.text);
    }
}
