//! A server that was queried throughout a random history must respond like a new one, byte for byte. The tests of RDAP
//! use this too. The parent module supplies the protocol.

#[allow(dead_code, reason = "the tests of the rules use the rest")]
#[path = "../../../../registry/tests/rules/fixture.rs"]
mod fixture;

use super::{Server, look_up, server_with};
use fixture::*;
use registry::{
    Actor, Backend, Command, Freshness, Outcome, SvTrid, Timestamp, Unavailable, WriteClient,
    contact::{ContactData, Disclose, DiscloseItem, PostalInfoType, by_handle},
    domain::DomainCreate,
    engine::tables::ALL,
    host::HostUpdate,
    privacy::data_subject::SubjectErase,
    verification::{Claim, RegistrantKind},
    view::{self, ViewCache},
};
use std::collections::BTreeSet;
use storage::{Read, Store, View};
use test_support::{Rng, assert_reached, seeds};
use tokio::sync::watch;

/// Only the full size goes on once every step has had an effect.
const HISTORIES: u64 = 3;
/// Each round has all steps, in a random order.
const ROUNDS: usize = 6;
/// Some caches keep a value only at the second request.
const REPEATS: usize = 3;

const DOMAINS: [&str; 2] = ["a.test", "b.test"];
const ERASED: &str = "reg-1";
const CONTACTS: [&str; 3] = [ERASED, "adm-1", "tec-1"];
const HOST: &str = "ns1.a.test";
/// The two names of another host.
const RENAMED: [&str; 2] = ["ns2.a.test", "ns3.a.test"];
const QUERIES: [(&str, &str); 3] = [("domain", DOMAINS[0]), ("domain", DOMAINS[1]), ("nameserver", HOST)];

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Step {
    HostData,
    HostName,
    HostLink,
    ContactName,
    Disclosure,
    Registrant,
    Erasure,
    Registrar,
    Policy,
    Time,
    Freeze,
    Commit,
    Flush,
    /// An edge gets the public state, and must answer like the voter. It begins with the whole state.
    Snapshot,
    /// A query is answered from an earlier view.
    SlowReader,
}

const STEPS: [Step; 15] = [
    Step::HostData,
    Step::HostName,
    Step::HostLink,
    Step::ContactName,
    Step::Disclosure,
    Step::Registrant,
    Step::Erasure,
    Step::Registrar,
    Step::Policy,
    Step::Time,
    Step::Freeze,
    Step::Commit,
    Step::Flush,
    Step::Snapshot,
    Step::SlowReader,
];

/// Answers from the view that the test chooses.
#[derive(Clone)]
struct ChosenView(watch::Receiver<View>);

impl Backend for ChosenView {
    fn now(&self) -> Timestamp {
        Timestamp(self.0.borrow().header().state_time)
    }

    async fn view(&self, _: Freshness) -> Result<View, Unavailable> {
        Ok(self.0.borrow().clone())
    }

    async fn submit_for(
        &self,
        _: Command,
        _: Actor,
        _: SvTrid,
        _: WriteClient<'_>,
    ) -> Result<Outcome, Unavailable> {
        Err(Unavailable::NoLeader)
    }
}

/// The server of one store, which lives as long as the history.
struct Node {
    view: watch::Sender<View>,
    server: Server,
}

impl Node {
    async fn start(view: View) -> Node {
        let (view, chosen) = watch::channel(view);
        Node { view, server: server_with(ChosenView(chosen)).await }
    }

    /// Each query gets its own new server, so that no other query has filled a cache.
    async fn checked_response(&self, class: &str, key: &str) -> String {
        let new = server_with(ChosenView(self.view.subscribe())).await;
        let expected = look_up(&new, class, key).await;
        new.trigger.request();
        for _ in 0..REPEATS {
            assert_eq!(look_up(&self.server, class, key).await, expected, "{class} {key}");
        }
        expected
    }

    async fn checked_responses(&self, view: View) -> String {
        self.view.send_replace(view);
        let mut all = String::new();
        for (class, key) in QUERIES {
            let response = self.checked_response(class, key).await;
            assert!(response.contains("alpha Names"), "{key} found nothing: {response}");
            all += &response;
        }
        all
    }
}

fn disclosed_contact(handle: &str) -> ContactData {
    let mut data = contact_data();
    data.postal[0].name = format!("Owner of {handle}");
    data.postal[0].org = Some("Example B.V.".into());
    let items = vec![DiscloseItem::Name(PostalInfoType::Int)];
    ContactData { disclose: Some(Disclose { show: true, items }), kind: RegistrantKind::Legal, ..data }
}

/// Two domains that share their contacts and hosts, all in the state file.
fn shared_objects() -> Fixture {
    let fixture = Fixture::new();
    for handle in CONTACTS {
        fixture.done(&ALPHA, create_contact(contact_of(handle, &disclosed_contact(handle))));
    }
    fixture.done(&ALPHA, create(thick(DOMAINS[0])));
    let hosts = [HOST, RENAMED[0]];
    for host in hosts {
        fixture.done(&ALPHA, create_host(host, &["208.77.190.196"]));
    }
    fixture.done(&ALPHA, edit_domain(DOMAINS[0], |it| it.add.hosts = name_servers(&hosts)));
    fixture.done(&ALPHA, create(DomainCreate { name_servers: name_servers(&hosts), ..thick(DOMAINS[1]) }));
    flush(fixture.backend.store());
    fixture
}

/// Finishes a flush that has begun, or else does a whole one.
fn flush(store: &Store) -> bool {
    store.freeze();
    store.commit_flush(Some(u64::MAX)).unwrap();
    store.publish_flush()
}

fn send_snapshot(from: &Store, to: &Store) {
    let snapshot = from.snapshot();
    if snapshot.header().index > to.applied() {
        let mut bytes = Vec::new();
        snapshot.write(&mut bytes).unwrap();
        to.import(&mut bytes.as_slice(), snapshot.header()).unwrap();
    }
}

/// Runs a change, or its reverse if the change is refused.
fn toggle(fixture: &Fixture, command: impl Fn(bool) -> Command) {
    if !matches!(fixture.run(&ALPHA, command(true)), Outcome::Done(_)) {
        fixture.done(&ALPHA, command(false));
    }
}

fn change_contact(fixture: &Fixture, handle: &str, edit: impl FnOnce(&mut ContactData)) {
    let (_, stored) = by_handle(&fixture.view(), handle).unwrap().unwrap();
    let mut data = registry::contact::open(&keys(), "main", handle, &stored.sealed).unwrap();
    edit(&mut data);
    fixture.done(&ALPHA, update_contact(fixture, handle, &data));
}

/// Unlinks and erases a contact. Another contact then gets its handle.
fn erase(fixture: &Fixture) {
    for domain in DOMAINS {
        fixture.run(&ALPHA, edit_domain(domain, |it| it.registrant = Some("tec-1".into())));
    }
    let (id, stored) = by_handle(&fixture.view(), ERASED).unwrap().unwrap();
    let erasure =
        SubjectErase { handles: vec![ERASED.into()], contacts: vec![(id, stored.row)], versions: Vec::new() };
    fixture.done(&operator().with_reason("ticket 9"), Command::SubjectErase(Box::new(erasure)));
    fixture.done(&ALPHA, create_contact(contact_of(ERASED, &disclosed_contact(ERASED))));
}

fn write(fixture: &Fixture, rng: &mut Rng, step: Step) {
    let domain = *rng.choose(&DOMAINS);
    let handle = *rng.choose(&CONTACTS);
    let number = fixture.view().header().index;
    match step {
        Step::HostData => toggle(fixture, |adds| {
            let mut update = HostUpdate { name: HOST.into(), ..HostUpdate::default() };
            let part = if adds { &mut update.add } else { &mut update.rem };
            part.statuses.push("clientDeleteProhibited".into());
            part.addresses.push("208.77.190.197".parse().unwrap());
            Command::HostUpdate(Box::new(update))
        }),
        Step::HostName => {
            toggle(fixture, |back| rename_host(RENAMED[usize::from(back)], RENAMED[usize::from(!back)]));
        }
        Step::HostLink => toggle(fixture, |removes| {
            edit_domain(domain, |it| {
                let part = if removes { &mut it.rem } else { &mut it.add };
                part.hosts = name_servers(&[HOST]);
            })
        }),
        Step::ContactName => {
            change_contact(fixture, handle, |it| it.postal[0].name = format!("Owner of {handle} {number}"));
        }
        Step::Disclosure => change_contact(fixture, handle, |it| {
            it.disclose = if it.disclose.is_some() { None } else { disclosed_contact(handle).disclose };
        }),
        Step::Registrant => {
            drop(fixture.run(&ALPHA, edit_domain(domain, |it| it.registrant = Some(handle.into()))));
        }
        Step::Erasure => erase(fixture),
        Step::Registrar => {
            fixture.operate(edit_registrar("alpha", |it| it.name = Some(format!("alpha Names {number}"))));
        }
        Step::Policy => {
            let mut policy = fixture.stored_tld("test").policy;
            policy.publish = if policy.publish.is_empty() {
                [Claim::Name, Claim::Address].into()
            } else {
                BTreeSet::new()
            };
            policy.contact_form = rng.permille(500);
            fixture.operate(set_policy(fixture, "test", policy));
        }
        Step::Time => {
            fixture.advance(2 * DAY);
            fixture.heartbeat();
        }
        Step::Freeze | Step::Commit | Step::Flush | Step::Snapshot | Step::SlowReader => unreachable!(),
    }
}

fn random_steps(rng: &mut Rng) -> Vec<Step> {
    let mut steps = STEPS.repeat(ROUNDS);
    for round in steps.chunks_mut(STEPS.len()) {
        round.sort_by_cached_key(|_| rng.next_u64());
    }
    steps
}

fn registrant_roid(view: &View) -> Option<String> {
    let domain = view::domain(view, &ViewCache::default(), &name(DOMAINS[0])).unwrap()?;
    domain.registrant.as_ref()?.roid.clone()
}

/// Returns the steps that had an effect. That of a command must show in a response.
async fn check_history(seed: u64) -> BTreeSet<Step> {
    let mut rng = Rng::new(seed);
    let fixture = shared_objects();
    let store = fixture.backend.store();
    let edge_store = Store::memory(ALL);
    send_snapshot(store, &edge_store);
    let node = Node::start(store.view()).await;
    let edge = Node::start(edge_store.view()).await;
    let mut past = vec![(store.view(), node.checked_responses(store.view()).await)];
    let erased_name = format!("Owner of {ERASED}");
    let mut reached = BTreeSet::new();

    for step in random_steps(&mut rng) {
        println!("NAMINGO_SEED={seed}: {step:?}");
        let (earlier, before) = past.last().unwrap().clone();
        let has_effect = match step {
            Step::Freeze => store.freeze(),
            Step::Commit => {
                store.freeze();
                matches!(store.commit_flush(Some(u64::MAX)).unwrap(), storage::FlushOutcome::Done { .. })
            }
            Step::Flush => flush(store),
            Step::Snapshot => {
                let old = edge.checked_responses(edge_store.view()).await;
                let public = registry::public::copy_of(&store.view()).unwrap();
                flush(&public);
                send_snapshot(&public, &edge_store);
                assert_eq!(edge.checked_responses(edge_store.view()).await, before);
                before != old
            }
            Step::SlowReader => {
                let (view, responses) = rng.choose(&past[past.len().saturating_sub(STEPS.len())..]);
                assert_eq!(node.checked_responses(view.clone()).await, *responses);
                *responses != before
            }
            _ => {
                write(&fixture, &mut rng, step);
                // No query sees the new rows in a memtable then.
                if rng.permille(250) {
                    flush(store);
                }
                false
            }
        };

        let after = node.checked_responses(store.view()).await;
        // The step may have hidden, unlinked or erased this contact. WHOIS has no such query, and finds nothing.
        if let Some(roid) = registrant_roid(&earlier) {
            node.checked_response("entity", &roid).await;
        }
        let is_visible = if step == Step::Erasure {
            assert!(!after.contains(&erased_name), "{after}");
            before.contains(&erased_name)
        } else {
            after != before
        };
        if has_effect || is_visible {
            reached.insert(step);
        }
        if rng.permille(250) {
            assert_eq!(node.checked_responses(earlier).await, before);
        }
        past.push((store.view(), after));
    }
    reached
}

#[tokio::test]
async fn responses_are_the_same_with_warm_and_empty_caches() {
    let mut reached = BTreeSet::new();
    for seed in seeds(HISTORIES) {
        reached.extend(Box::pin(check_history(seed)).await);
        if reached.len() == STEPS.len() && !test_support::is_full_size() {
            break;
        }
    }
    for step in STEPS {
        assert_reached(reached.contains(&step), &format!("{step:?}"));
    }
}
