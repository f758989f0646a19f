//! An edge that applies each entry's changes has the rows and the answers of a voter.

use super::{Pair, change_policy, person};
use crate::{
    cases::{close, new_case, open_case, redirect},
    engine::defects::tamper,
    fixture::*,
    integrity::seeded::random_log,
    refusals::{
        domain_lifecycle::delete,
        registrant_verification::{attest, proof, verifying},
    },
};
use registry::{
    Actor, Command, ContactId,
    cases::Category,
    cluster::test_clock::ClockAdvance,
    contact::{self, ContactRole},
    domain::DomainCreate,
    engine::{
        apply::{CommittedEntry, apply_batch_deriving},
        journal,
        tables::{
            ALL, CASE, COUNTED_OBJECT, DOMAIN, DOMAIN_HOST, HOST, HOST_NAME, HOST_SUPERORDINATE, PUBLIC_CASE,
            PUBLIC_DOMAIN, PUBLIC_HOST, PUBLIC_JOURNAL,
        },
    },
    public::{self, EntryChanges, JournalEnd},
    tld::{DataModel, PendingState, Policy, SearchAccess},
    verification::{Claim, RegistrantKind},
    view::{self, ViewCache},
};
use std::{
    ops::Bound,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};
use storage::{Read, SimDisk, StorageError, Store, StoreOptions, verify_digest};
use test_support::{Rng, assert_reached, by_size, seeds};

fn publish_all(policy: &mut Policy) {
    policy.rdap_search = SearchAccess::Everybody;
    policy.drop_list = true;
}

/// Makes the TLDs that an entry creates publish all they can.
fn with_open_tlds(mut step: CommittedEntry) -> CommittedEntry {
    if let Some(entry) = &mut step.entry
        && let Command::TldCreate(create) = &mut Arc::make_mut(&mut entry.request).command
    {
        publish_all(&mut create.policy);
    }
    step
}

/// Marks objects as if they had many links. They must have none yet.
fn share(pair: &mut Pair, ids: impl IntoIterator<Item = u64>) {
    tamper(&pair.voter, |tx| ids.into_iter().for_each(|id| tx.insert(&COUNTED_OBJECT, &id, &1).unwrap()));
    pair.take_snapshot();
}

#[test]
fn an_edge_follows_random_histories_however_they_are_batched() {
    for seed in seeds(by_size(10, 1000)) {
        println!("NAMINGO_SEED={seed}");
        let log = Vec::from_iter(random_log(&mut Rng::new(seed)).into_iter().map(with_open_tlds));
        let shares_all = seed % 2 == 1;
        let mut pair = Pair::new(Fixture::empty());
        let mut changes = Vec::new();
        for step in &log {
            changes.push(pair.apply(step).1);
            pair.assert_same_rows();
            if step.index.is_multiple_of(10) {
                pair.assert_same_answers();
            }
            if shares_all && step.index == 1 {
                share(&mut pair, 1..40);
            }
        }
        verify_digest(&pair.edge.view()).unwrap();

        if !shares_all {
            let other = Store::memory(ALL);
            let batched =
                log.chunks(7).flat_map(|batch| apply_batch_deriving(&other, batch).unwrap().changes);
            assert_eq!(Vec::from_iter(batched), changes);
        }
    }
}

const HANDLES: [&str; 4] = ["one", "two", "three", "four"];
const DOMAINS: [&str; 5] = ["a.test", "b.test", "c.test", "a.shop", "b.shop"];

/// `test` verifies registrants and publishes the names of legal persons, and `shop` also their addresses.
fn with_publishing_tlds(pending: PendingState) -> Fixture {
    let fixture = verifying(pending);
    fixture.operate(create_tld(new_tld("shop", DataModel::Maximum, &[], "SHOP")));
    for (tld, claims) in [("test", &[Claim::Name][..]), ("shop", &[Claim::Name, Claim::Address][..])] {
        fixture.operate(change_policy(&fixture, tld, |policy| {
            publish_all(policy);
            policy.publish = claims.iter().copied().collect();
        }));
    }
    fixture
}

fn contact_id(fixture: &Fixture, handle: &str) -> ContactId {
    contact::by_handle(&fixture.view(), handle).unwrap().unwrap().0
}

fn random_contact_command(fixture: &Fixture, rng: &mut Rng) -> (Actor, Command) {
    let domain = *rng.choose(&DOMAINS);
    let [handle, admin, tech] = [(); 3].map(|()| *rng.choose(&HANDLES));
    let command = match rng.below(9) {
        0..=2 => {
            let contacts = vec![(ContactRole::Admin, admin.into()), (ContactRole::Tech, tech.into())];
            create(DomainCreate { registrant: Some(handle.into()), contacts, ..thick(domain) })
        }
        3 => edit_domain(domain, |it| it.registrant = Some(handle.into())),
        4 | 5 => {
            let kind = *rng.choose(&[RegistrantKind::Natural, RegistrantKind::Legal]);
            update_contact(fixture, handle, &person(handle, kind, rng.permille(500)))
        }
        6 => attest(handle, vec![proof(Claim::Email, "link", fixture)]),
        7 => delete(domain),
        _ => {
            fixture.advance(13 * DAY);
            return (Actor::System, Command::Tick { limit: 500 });
        }
    };
    (ALPHA, command)
}

#[test]
fn an_edge_follows_contacts_in_all_their_forms() {
    let mut shown = String::new();
    for seed in seeds(by_size(4, 500)) {
        println!("NAMINGO_SEED={seed}");
        let mut rng = Rng::new(seed);
        let fixture = with_publishing_tlds(if seed % 2 == 0 { PendingState::In } else { PendingState::Out });
        for handle in HANDLES {
            let data = person(handle, RegistrantKind::Legal, false);
            fixture.done(&ALPHA, create_contact(contact_of(handle, &data)));
        }
        let shared = [HANDLES[0], HANDLES[1]].map(|handle| contact_id(&fixture, handle).0);
        let mut pair = Pair::new(fixture);
        share(&mut pair, shared);

        for _ in 0..50 {
            let (by, command) = random_contact_command(&pair.voter, &mut rng);
            assert_ne!(pair.run(&by, command).1, EntryChanges::TooLarge);
            pair.assert_same_rows();
            shown += &pair.assert_same_answers();
        }
    }
    for case in ["serverHold", "is_registrant: true", "is_registrant: false", "Testville", "DroppingName"] {
        assert_reached(shown.contains(case), case);
    }
}

#[test]
fn a_contact_with_many_links_changes_none_of_its_domains() {
    let mut pair = Pair::new(with_publishing_tlds(PendingState::Out));
    let id = contact_id(&pair.voter, "reg-1");
    let mut names = (0..).map(|number| format!("n{number}.test"));
    while !pair.voter.view().has(&COUNTED_OBJECT, &id.0).unwrap() {
        pair.done(&ALPHA, create(thick(&names.next().unwrap())));
    }
    // Its other contacts have as many links, and each write that checks them counts one.
    assert!(public::domain_names(&pair.voter.view(), Bound::Unbounded).count() <= 1000);
    pair.assert_same_rows();

    let show = |pair: &Pair| {
        let [voter, edge] = [pair.voter.view(), pair.edge.view()]
            .map(|db| view::domain(&db, &ViewCache::default(), &name("n7.test")).unwrap().unwrap());
        assert_eq!(edge, voter);
        edge
    };
    assert!(show(&pair).statuses.contains(&"serverHold"));

    let verify = attest("reg-1", vec![proof(Claim::Email, "link", &pair.voter)]);
    let rename = update_contact(&pair.voter, "reg-1", &person("Ada Example", RegistrantKind::Unstated, true));
    for command in [rename, verify] {
        assert!(!pair.done(&ALPHA, command).contains(&PUBLIC_DOMAIN.meta().id));
    }
    pair.assert_same_rows();
    let domain = show(&pair);
    assert!(!domain.statuses.contains(&"serverHold") && domain.registrant.unwrap().roid.is_some());
}

#[test]
fn only_the_first_change_to_a_contact_of_over_50_domains_changes_them() {
    let mut pair = Pair::new(with_publishing_tlds(PendingState::In));
    let changes_domains = |pair: &mut Pair, name: &str| {
        let update = update_contact(&pair.voter, "reg-1", &person(name, RegistrantKind::Legal, true));
        pair.done(&ALPHA, update).contains(&PUBLIC_DOMAIN.meta().id)
    };
    for number in 0..50 {
        pair.done(&ALPHA, create(thick(&format!("n{number}.shop"))));
    }
    assert_eq!(["A", "B"].map(|name| changes_domains(&mut pair, name)), [true, true]);

    pair.done(&ALPHA, create(thick("last.shop")));
    assert_eq!(["A", "B"].map(|name| changes_domains(&mut pair, name)), [true, false]);
    pair.assert_same_rows();
}

#[test]
fn a_large_contact_changes_none_of_its_domains() {
    let mut pair = Pair::new(with_publishing_tlds(PendingState::In));
    pair.done(&ALPHA, create(thick("a.shop")));
    let mut rename = |letter: &str| {
        let mut data = person(&letter.repeat(250), RegistrantKind::Legal, true);
        data.postal[0].street = vec![letter.repeat(250); 3];
        let update = update_contact(&pair.voter, "reg-1", &data);
        pair.done(&ALPHA, update).contains(&PUBLIC_DOMAIN.meta().id)
    };
    assert!(rename("a"), "it moves into rows of its own");
    assert!(!rename("b"));
    pair.assert_same_rows();
    pair.assert_same_answers();
}

#[test]
fn the_contacts_of_large_domains_are_counted_early_and_one_at_a_time() {
    let fixture = Fixture::new().with_contacts();
    let handles = Vec::from_iter((0..5).map(|number| format!("tech-{number}")));
    for handle in &handles {
        fixture.done(&ALPHA, create_contact(contact_of(handle, &contact_data())));
    }

    let mut pair = Pair::new(fixture);
    for number in 1..=19_usize {
        let mut new = thick(&format!("n{number}.test"));
        new.contacts.retain(|(role, _)| *role != ContactRole::Tech);
        new.contacts.extend(handles.iter().map(|handle| (ContactRole::Tech, handle.as_str().into())));
        pair.done(&ALPHA, create(new));
        assert_eq!(pair.voter.view().range(&COUNTED_OBJECT, ..).count(), number.saturating_sub(16));
    }
    pair.assert_same_rows();
}

#[test]
fn a_case_that_suspends_nothing_has_no_row() {
    let mut pair = Pair::new(with_publishing_tlds(PendingState::In));
    let id = contact_id(&pair.voter, "reg-1");
    share(&mut pair, [id.0]);
    pair.done(&ALPHA, create(thick("a.test")));
    assert!(pair.voter.view().has(&CASE, &(id, name("test"))).unwrap());
    assert_eq!(pair.edge.view().range(&PUBLIC_CASE, ..).count(), 0);
}

#[test]
fn an_edge_has_no_link_to_a_host_that_a_redirect_has_saved() {
    let fixture = Fixture::new();
    fixture.done(&ALPHA, create_host("own.invalid", &[]));
    fixture.done(&ALPHA, create_delegated("a.example", &["own.invalid"]));
    let own = fixture.stored_domain("a.example").hosts[0];
    let mut pair = Pair::new(fixture);
    let has_link = |pair: &Pair| {
        pair.assert_same_rows();
        pair.assert_same_answers();
        pair.edge.view().contains(&DOMAIN_HOST, &(own, name("a.example"))).unwrap()
    };

    pair.done(
        &operator(),
        open_case(new_case(Category::Urs, &["a.example"], Some(redirect("sink.invalid")))),
    );
    assert!(!has_link(&pair));
    pair.done(&operator(), close(1));
    assert!(has_link(&pair));
}

#[test]
fn an_orphan_host_gets_the_sponsor_of_a_new_domain_at_once() {
    let fixture = Fixture::new();
    fixture.done(&ALPHA, create_host("orphan.invalid", &[]));
    tamper(&fixture, |tx| {
        let id = tx.get(&HOST_NAME, &name("orphan.invalid")).unwrap().unwrap();
        let mut host = tx.get(&HOST, &id).unwrap().unwrap();
        tx.remove(&HOST, &id, &host).unwrap();
        host.superordinate = Some(name("a.example"));
        tx.insert(&HOST, &id, &host).unwrap();
        tx.add(&HOST_SUPERORDINATE, &(name("a.example"), id)).unwrap();
    });

    let mut pair = Pair::new(fixture);
    assert!(pair.done(&BETA, create(domain("a.example"))).contains(&PUBLIC_HOST.meta().id));
    pair.assert_same_rows();
}

#[test]
fn a_private_policy_key_sends_no_row() {
    let mut pair = Pair::new(Fixture::new());
    let private = change_policy(&pair.voter, "test", |policy| policy.authinfo_days = 7);
    assert_eq!(pair.done(&operator(), private), [PUBLIC_JOURNAL.meta().id]);
}

#[test]
fn an_edge_follows_what_a_small_tld_publishes_and_whether_it_verifies() {
    let fixture = with_publishing_tlds(PendingState::Out);
    for handle in ["one", "two"] {
        let data = person(handle, RegistrantKind::Legal, false);
        fixture.done(&ALPHA, create_contact(contact_of(handle, &data)));
    }
    let shared = contact_id(&fixture, "one");
    let mut pair = Pair::new(fixture);
    share(&mut pair, [shared.0]);
    for (domain, handle) in [("a.test", "one"), ("b.test", "two"), ("a.shop", "one")] {
        pair.done(&ALPHA, create(DomainCreate { registrant: Some(handle.into()), ..thick(domain) }));
    }

    // The shared contact gets a form of its own, then that of `shop`, and then that of its other roles.
    for claims in [&[Claim::Email][..], &[Claim::Name, Claim::Address][..], &[][..]] {
        let publish = claims.iter().copied().collect();
        let command = change_policy(&pair.voter, "test", |policy| policy.publish = publish);
        assert!(pair.done(&operator(), command).contains(&PUBLIC_DOMAIN.meta().id));
        pair.assert_same_rows();
        pair.assert_same_answers();
    }

    let command = change_policy(&pair.voter, "test", |policy| policy.verify.clear());
    assert!(pair.done(&operator(), command).contains(&PUBLIC_DOMAIN.meta().id));
    pair.assert_same_rows();
    pair.assert_same_answers();
}

#[test]
fn a_new_publish_key_needs_a_snapshot_only_in_a_tld_of_over_1000_domains() {
    let fixture = Fixture::new().with_contacts();
    for number in 0..1000 {
        fixture.done(&ALPHA, create(thick(&format!("n{number}.test"))));
    }
    let mut pair = Pair::new(fixture.with_domain("other.example"));
    let publish = change_policy(&pair.voter, "test", |policy| policy.publish = [Claim::Name].into());
    pair.done(&operator(), publish);

    pair.done(&ALPHA, create(thick("last.test")));
    let withdraw = change_policy(&pair.voter, "test", |policy| policy.publish.clear());
    assert_eq!(pair.run(&operator(), withdraw).1, EntryChanges::TooLarge);
}

#[test]
fn an_edge_follows_a_test_clock_and_knows_the_end_of_the_journal() {
    let mut pair = Pair::new(Fixture::with_still_clock());
    pair.done(&operator(), Command::ClockAdvance(ClockAdvance { to: START.plus_days(3) }));
    pair.assert_same_rows();
    let index = pair.edge.applied();
    assert_eq!(pair.run(&Actor::System, Command::Heartbeat).1, EntryChanges::Rows(Default::default()));

    let end = |db: storage::View, up_to| public::last_journal_entry(&db, up_to).unwrap();
    assert_eq!(end(pair.voter.view(), index + 1), JournalEnd::Known(Some(((index, 0), START))));
    assert_eq!(end(pair.edge.view(), index + 1), end(pair.voter.view(), index + 1));
    assert_eq!(end(pair.edge.view(), index - 1), JournalEnd::Unknown);
}

#[test]
fn a_public_state_refuses_private_tables_without_stopping_its_node() {
    let fixture = Fixture::new().with_domain("a.example");
    let source = public::copy_of(&fixture.view()).unwrap();
    source.freeze();
    source.flush(Some(u64::MAX)).unwrap();
    let snapshot = source.snapshot();
    let mut stream = Vec::new();
    snapshot.write(&mut stream).unwrap();

    let is_stopped = Arc::new(AtomicBool::new(false));
    let stop = Arc::clone(&is_stopped);
    let options = StoreOptions {
        on_error: Some(Arc::new(move |_: &StorageError| stop.store(true, Ordering::Relaxed))),
        cache_bytes: 16 << 20,
        ..StoreOptions::default()
    };
    let edge = Store::open(Arc::new(SimDisk::new()), ALL, options).unwrap();
    edge.import(&mut stream.as_slice(), snapshot.header()).unwrap();

    let view = edge.view();
    assert!(public::is_public_state(&view).unwrap() && !public::is_public_state(&fixture.view()).unwrap());
    assert!(matches!(view.get(&DOMAIN, &name("a.example")), Err(StorageError::Misuse(_))));
    assert!(matches!(view.range(&DOMAIN, ..).next(), Some(Err(StorageError::Misuse(_)))));
    assert!(view.key_filter(&DOMAIN).is_err());
    assert_eq!(journal::rebuild(&edge).unwrap(), 0);
    assert_eq!(view::das(&view, "a.example").unwrap(), view::DasStatus::Registered);
    assert!(!is_stopped.load(Ordering::Relaxed));
}
