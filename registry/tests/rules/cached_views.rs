//! A cache that was asked throughout a history must answer like a new one.

use crate::fixture::*;
use proptest::{collection::vec, prelude::*};
use registry::{
    Command,
    contact::{ContactData, Disclose, DiscloseItem, PostalInfoType},
    domain::DomainCreate,
    engine::tables::ALL,
    host::{HostAddRem, HostUpdate},
    view::{self, PublicDomain, ViewCache},
};
use std::sync::Arc;
use storage::{Store, View};

const DOMAINS: [&str; 2] = ["a.test", "b.test"];
const CONTACTS: [&str; 3] = ["reg-1", "adm-1", "tec-1"];
const HOST: &str = "ns1.provider.net";

#[derive(Clone, Copy, Debug)]
enum Step {
    Contact {
        which: usize,
        is_disclosed: bool,
    },
    LockHost(bool),
    Unrelated,
    Freeze,
    Commit,
    Publish,
    /// Another node gets the flushed state.
    Snapshot,
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        (0..CONTACTS.len(), any::<bool>())
            .prop_map(|(which, is_disclosed)| Step::Contact { which, is_disclosed }),
        any::<bool>().prop_map(Step::LockHost),
        Just(Step::Unrelated),
        Just(Step::Freeze),
        Just(Step::Commit),
        Just(Step::Publish),
        Just(Step::Snapshot),
    ]
}

/// Two domains that share their contacts and their host, all in the state file.
fn shared_objects() -> Fixture {
    let fixture = Fixture::new().with_contacts();
    fixture.done(&ALPHA, create_host(HOST, &[]));
    for name in DOMAINS {
        fixture.done(&ALPHA, create(DomainCreate { name_servers: name_servers(&[HOST]), ..thick(name) }));
    }
    fixture.backend.store().freeze();
    fixture.backend.store().flush(Some(u64::MAX)).unwrap();
    fixture
}

fn contact_named(number: usize, is_disclosed: bool) -> ContactData {
    let mut data = contact_data();
    data.postal[0].name = format!("Ada {number}");
    let items = vec![DiscloseItem::Name(PostalInfoType::Int)];
    ContactData { disclose: is_disclosed.then_some(Disclose { show: true, items }), ..data }
}

fn lock_host(is_locked: bool) -> Command {
    let lock = HostAddRem { statuses: vec!["clientDeleteProhibited".into()], ..HostAddRem::default() };
    let update = HostUpdate { name: HOST.into(), ..HostUpdate::default() };
    let update =
        if is_locked { HostUpdate { add: lock, ..update } } else { HostUpdate { rem: lock, ..update } };
    Command::HostUpdate(Box::new(update))
}

fn send_snapshot(from: &Store, to: &Store) {
    let snapshot = from.snapshot();
    if snapshot.header().index > to.applied() {
        let mut bytes = Vec::new();
        snapshot.write(&mut bytes).unwrap();
        to.import(&mut bytes.as_slice(), snapshot.header()).unwrap();
    }
}

fn answers(view: &View, cache: &ViewCache) -> [PublicDomain; 2] {
    DOMAINS.map(|domain| view::domain(view, cache, &name(domain)).unwrap().unwrap())
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn answers_are_the_same_with_and_without_a_cache(steps in vec(step(), 1..40)) {
        let fixture = shared_objects();
        let store = fixture.backend.store();
        let edge = Store::memory(ALL);
        send_snapshot(store, &edge);
        let cache = ViewCache::default();
        let edge_cache = ViewCache::default();

        for (number, step) in steps.into_iter().enumerate() {
            let earlier = fixture.view();
            match step {
                Step::Contact { which, is_disclosed } => {
                    let data = contact_named(number, is_disclosed);
                    fixture.done(&ALPHA, update_contact(&fixture, CONTACTS[which], &data));
                }
                // It is refused if the host has that state already.
                Step::LockHost(is_locked) => drop(fixture.run(&ALPHA, lock_host(is_locked))),
                Step::Unrelated => drop(fixture.done(&ALPHA, create_contact(contact(&format!("other-{number}"))))),
                Step::Freeze => drop(store.freeze()),
                Step::Commit => drop(store.commit_flush(Some(u64::MAX)).unwrap()),
                Step::Publish => drop(store.publish_flush()),
                Step::Snapshot => send_snapshot(store, &edge),
            }

            // A slow reader still has the earlier view.
            for (view, cache) in [(fixture.view(), &cache), (earlier, &cache), (edge.view(), &edge_cache)] {
                prop_assert_eq!(answers(&view, cache), answers(&view, &ViewCache::default()));
            }
        }
    }
}

#[test]
fn shared_objects_stay_cached_during_other_writes() {
    let fixture = shared_objects();
    let cache = ViewCache::default();
    let [_, before] = answers(&fixture.view(), &cache);

    fixture.done(&ALPHA, create_contact(contact("other-1")));
    fixture.done(&ALPHA, create_host("ns2.provider.net", &[]));
    let [after, _] = answers(&fixture.view(), &cache);
    assert!(Arc::ptr_eq(&before.name_servers[0], &after.name_servers[0]));
    assert!(Arc::ptr_eq(&before.contacts[0].1, &after.contacts[0].1));
}
