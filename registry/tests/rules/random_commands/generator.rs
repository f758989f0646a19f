//! Generates random histories of commands, for the tests of determinism, downtime and zone publication.

use crate::{
    auth::{sign_in, users},
    cases,
    contact::copies::copying,
    disclosure,
    fixture::*,
    random_commands::{bank, verification},
    refusals::domain_lifecycle,
    tld::cctld,
    zone::{ds_automation, publication},
};
use proptest::prelude::*;
use registry::{
    Actor, Command, DomainName, Request, StampedRequest, Timestamp,
    contact::{ContactCreate, ContactDelete, ContactUpdate},
    domain::{self, DomainAddRem, DomainCreate, DomainMove, DomainUpdate, RestoreOp, TransferOp},
    engine::{
        apply::{CommittedEntry, apply_batch},
        tables::*,
    },
    host::{HostDelete, HostUpdate},
    tld::{self, AtExpiry, CdsPolicy, DataModel, Policy, PolicySet, ReservationType, UnansweredTransfer},
    types::authinfo::AuthProof,
    zone::ZoneFollower,
};
use std::ops::Range;
use storage::{Read, Store, View};

/// A step in a random history.
#[derive(Clone, Debug)]
pub enum Event {
    New {
        actor: usize,
        command: usize,
        object: usize,
    },
    /// Repeats an earlier command, counted back from the newest.
    Again {
        back: usize,
    },
    /// The leader's clock changes, sometimes backwards.
    Clock {
        ms: i64,
    },
    Tick {
        limit: u16,
    },
    /// Messages share their numbers with objects, so most numbers are invalid.
    Ack {
        actor: usize,
        message: u64,
    },
    /// The next steps of a claims period. Each depends on several before it.
    Clearinghouse {
        object: usize,
    },
    /// The next steps towards an overdue invoice.
    Invoice,
    /// One of [`cctld::random::KEYS`], with the commands that it is about.
    CctldKey(usize),
    /// An alarm for mass changes begins or ends.
    Alarm,
    /// An entry of the replication layer.
    Blank,
    /// Publishes zone changes.
    Publish,
}

pub fn event() -> impl Strategy<Value = Event> {
    let jump = prop_oneof![
        4 => -5 * SECOND..20 * SECOND,
        2 => 50 * SECOND..200 * SECOND,
        3 => -3 * DAY..40 * DAY,
        1 => 300 * DAY..800 * DAY,
    ];
    prop_oneof![
        12 => (0..15usize, 0..ALL_KINDS, 0..8usize).prop_map(|(actor, command, object)| Event::New { actor, command, object }),
        3 => (0..6usize).prop_map(|back| Event::Again { back }),
        3 => jump.prop_map(|ms| Event::Clock { ms }),
        2 => (0..4u16).prop_map(|limit| Event::Tick { limit }),
        2 => (0..3usize, 8..60u64).prop_map(|(actor, message)| Event::Ack { actor, message }),
        1 => Just(Event::Blank),
        1 => (0..8usize).prop_map(|object| Event::Clearinghouse { object }),
        1 => Just(Event::Invoice),
        1 => (1..cctld::random::KEYS.len()).prop_map(Event::CctldKey),
        3 => Just(Event::Publish),
    ]
}

/// A history that favours a few neighbouring kinds of commands. Most commands succeed only after several related ones,
/// which an even choice among all kinds rarely brings together.
pub fn history(length: Range<usize>) -> impl Strategy<Value = Vec<Event>> {
    // An alarm takes many commands, and a pause after each outage keeps names from expiring. So both are rare.
    let step = prop_oneof![300 => event(), 1 => Just(Event::Alarm), 1 => Just(Event::CctldKey(0))];
    let events = proptest::collection::vec((step, any::<bool>()), length);
    (0..ALL_KINDS, 2..12usize, events).prop_map(|(first, count, events)| {
        let favour = |(event, is_favoured)| match event {
            Event::New { actor, command, object } if is_favoured => {
                Event::New { actor, command: (first + command % count) % ALL_KINDS, object }
            }
            other => other,
        };
        events.into_iter().map(favour).collect()
    })
}

fn actor(number: usize) -> Actor {
    [ALPHA, BETA, GAMMA, operator(), Actor::System][number].clone()
}

/// The domains that most commands are about.
fn domain_name(object: usize) -> DomainName {
    DomainName::parse(["a.example", "b.example", "a.test", "b.test"][object % 4]).unwrap()
}

/// The sponsor of the command's domain, which may do most; alpha if there is none.
fn sponsor(object: usize, view: &View) -> Actor {
    domain::find_effective(view, &domain_name(object))
        .unwrap()
        .map_or(ALPHA, |domain| Actor::Registrar(domain.sponsor))
}

/// How many kinds of commands [`command`] can create.
const COMMAND_KINDS: usize = 40;
/// Where the numbers of the other modules' commands begin.
const FIRST_VERIFICATION: usize = COMMAND_KINDS + users::COMMAND_KINDS;
const FIRST_LAUNCH: usize = FIRST_VERIFICATION + verification::COMMAND_KINDS;
const FIRST_DISCLOSURE: usize = FIRST_LAUNCH + crate::launch::random::COMMAND_KINDS;
const FIRST_WEBHOOK: usize = FIRST_DISCLOSURE + disclosure::COMMAND_KINDS;
const FIRST_NOTICE: usize = FIRST_WEBHOOK + crate::webhooks::COMMAND_KINDS;
const FIRST_CASE: usize = FIRST_NOTICE + crate::notices::COMMAND_KINDS;
const FIRST_SIGN_IN: usize = FIRST_CASE + cases::random::COMMAND_KINDS;
const FIRST_BANK: usize = FIRST_SIGN_IN + sign_in::COMMAND_KINDS;
const CARD_PAYMENT: usize = FIRST_BANK + bank::COMMAND_KINDS;
const FIRST_DS_AUTOMATION: usize = CARD_PAYMENT + 1;
const ALL_KINDS: usize = FIRST_DS_AUTOMATION + ds_automation::COMMAND_KINDS;

/// A command that has a good chance of success on this state.
fn command(number: usize, object: usize, view: &View) -> Command {
    let thin =
        ["a.example", "b.example", "held.example", "a_.example", "co.example", "b.example", "A.example", ""]
            [object];
    let thick_name = ["a.test", "b.test", "a.test", "d.test", "test", "a.b.test", "b.test", "f.test"][object];
    let name = domain_name(object);
    let living = name.as_str();
    let hosts =
        ["ns1.a.example", "ns1.b.example", "ns.x.invalid", "ns.y.invalid", "ns1.a.test", "example", "h", "!"];
    let label = ["held", "a", "b", "c", "co", "x_", "d", "e"][object];
    let known = domain::find_effective(view, &name).unwrap();
    match number {
        0 | 1 => create(DomainCreate { authinfo: strong(), ..domain(thin) }),
        2 => create(DomainCreate { name_servers: name_servers(&[hosts[(object + 1) % 4]]), ..domain(thin) }),
        3 | 4 => create(DomainCreate { authinfo: strong(), ..thick(thick_name) }),
        5 => create_host(hosts[object], &[]),
        6 | 7 => create_host(hosts[object], &["208.77.190.196", "2602:800:900e:1257::5"]),
        8 | 9 => create_contact(ContactCreate {
            authinfo: strong(),
            ..contact(["reg-1", "adm-1", "tec-1", "REG-1", "other-1", "x", "adm-1", "tec-1"][object])
        }),
        10 => reserve_label(label, ReservationType::Reserved),
        11 => release_label(["held", "a"][object % 2], ReservationType::Reserved),
        12 => create_tld(publication::served(new_tld("co.example", DataModel::Minimum, &[], "CO"))),
        13 => Command::Checkpoint,
        14 | 15 => domain_lifecycle::delete(living),
        16 => domain_lifecycle::restore(living, RestoreOp::Request),
        17 => domain_lifecycle::restore(living, RestoreOp::Report),
        18 => Command::HostDelete(HostDelete { name: hosts[object].into() }),
        19 => {
            Command::DomainMove(DomainMove { name: living.into(), to: ["beta", "alpha"][object % 2].into() })
        }
        20 | 21 => {
            let proof = known.and_then(|domain| domain.authinfo).map_or(AuthProof::Wrong, AuthProof::Matches);
            domain_lifecycle::transfer(living, TransferOp::Request, proof, None)
        }
        22 => {
            let op = [TransferOp::Approve, TransferOp::Reject, TransferOp::Cancel][object / 3];
            domain_lifecycle::transfer(living, op, AuthProof::Missing, None)
        }
        23 | 24 => {
            let part = DomainAddRem { hosts: name_servers(&[hosts[object / 2]]), ..DomainAddRem::default() };
            let none = DomainAddRem::default();
            let (add, rem) = if object % 4 < 3 { (part, none) } else { (none, part) };
            domain_lifecycle::update(DomainUpdate {
                name: living.into(),
                add,
                rem,
                authinfo: Some(strong()),
                ..Default::default()
            })
        }
        25 => statuses(living, object),
        26 if object > 5 => verification_policy(object, view),
        26 => Command::PolicySet(Box::new(PolicySet {
            tld: "example".into(),
            revision: tld::by_name(view, &DomainName::parse("example").unwrap())
                .unwrap()
                .map_or((0, 0), |zone| zone.row),
            policy: Policy { dns: publication::dns("example"), ..policy(object) },
            checked_at: None,
        })),
        27 => Command::HostUpdate(Box::new(HostUpdate {
            name: hosts[object / 2].into(),
            new_name: Some(
                ["ns2.a.example", "ns2.b.example", "ns.z.invalid", "ns1.a.example"][object % 4].into(),
            ),
            ..HostUpdate::default()
        })),
        28 => update_contact(object),
        33..36 => crate::contact::transfer::random_transfer(object, view),
        36 => move_all(["alpha", "beta"][object % 2], ["beta", "gamma"][object / 4]),
        37 => crate::import::objects::random(object, view),
        38 => crate::integrity::random(object),
        39 => crate::indexes::build(1),
        29 => {
            Command::ContactDelete(ContactDelete { handle: ["reg-1", "other-1", "adm-1"][object % 3].into() })
        }
        _ => {
            let from = known.map_or(START, |domain| domain.expiry).date();
            domain_lifecycle::renew(living, &from, 1 + u16::try_from(object / 6).unwrap())
        }
    }
}

fn verification_policy(object: usize, view: &View) -> Command {
    let test = DomainName::parse("test").unwrap();
    let old = tld::by_name(view, &test).unwrap().unwrap();
    let policy = verification::policy(old.policy, if object == 7 { 3 } else { 1 });
    Command::PolicySet(Box::new(PolicySet {
        tld: "test".into(),
        revision: old.row,
        policy,
        checked_at: None,
    }))
}

/// Sets a status, or removes it.
fn statuses(name: &str, object: usize) -> Command {
    let words =
        ["clientHold", "clientDeleteProhibited", "serverDeleteProhibited", "serverTransferProhibited"];
    let word = [words[object / 2]];
    if object.is_multiple_of(2) {
        domain_lifecycle::statuses(name, &word, &[])
    } else {
        domain_lifecycle::statuses(name, &[], &word)
    }
}

fn update_contact(object: usize) -> Command {
    let handle = ["reg-1", "adm-1", "tec-1", "other-1"][object % 4];
    let add = vec!["clientDeleteProhibited".into()];
    let rem = Vec::new();
    let (add, rem) = if object < 6 { (add, rem) } else { (rem, add) };
    Command::ContactUpdate(Box::new(ContactUpdate { handle: handle.into(), add, rem, ..Default::default() }))
}

/// Policies that differ in every key that affects deadlines.
fn policy(number: usize) -> Policy {
    let hold = Policy {
        at_expiry: AtExpiry::Hold,
        auto_renew_grace_days: 0,
        transfer_unanswered: UnansweredTransfer::Reject,
        expired_hold_days: 30,
        ..Policy::default()
    };
    match number % 4 {
        0 => Policy::default(),
        1 => hold,
        // only redemption, or no stages at all
        2 => Policy { expired_hold_days: 0, pending_delete_days: 0, restore_report_days: 0, ..hold },
        _ => Policy {
            redemption_days: 0,
            restore_report_days: 0,
            pending_delete_days: 0,
            transfer_pending_days: 0,
            transfer_unanswered: UnansweredTransfer::Approve,
            ..hold
        },
    }
}

/// The first commands of every history. They all have the same time, so many tasks fall due at the same time, too.
fn first_objects() -> Vec<(Actor, Command)> {
    let uses = |host: &str| name_servers(&[host]);
    let mut commands: Vec<Command> =
        ["reg-1", "adm-1", "tec-1"].map(|handle| create_contact(contact(handle))).into();
    for (domain, host) in [("a.example", "ns1.a.example"), ("b.example", "ns1.b.example")] {
        commands.push(create(DomainCreate { authinfo: strong(), ..crate::fixture::domain(domain) }));
        commands.push(create_host(host, &["208.77.190.196"]));
    }
    commands.push(create(DomainCreate {
        authinfo: strong(),
        name_servers: uses("ns1.a.example"),
        ..thick("a.test")
    }));
    let name = "a.example".into();
    let add = DomainAddRem { hosts: uses("ns1.b.example"), ..DomainAddRem::default() };
    commands.push(domain_lifecycle::update(DomainUpdate { name, add, ..DomainUpdate::default() }));
    let reserve = (operator(), reserve_label("held", ReservationType::Reserved));
    commands.into_iter().map(|command| (ALPHA, command)).chain([reserve]).collect()
}

/// Gives a new TLD the policy that the random commands need.
fn with_all_features(command: Command) -> Command {
    let Command::TldCreate(mut tld) = command else { return command };
    tld.policy.cds = CdsPolicy::Bootstrap;
    tld.policy.drop_hour = registry::tld::DropHour(Some(14));
    tld.policy.registrant_page = true;
    tld.policy.loss_warnings = true;
    tld.policy.change_notices = true;
    let verifying = verification::verifying_tld(copying(*tld));
    create_tld(disclosure::served(publication::served(verifying)))
}

/// The log of a history, including the bootstrap commands. Indexes begin at 1. Each command is created for the state at
/// that point.
pub fn log_of(events: &[Event]) -> Vec<CommittedEntry> {
    let store = Store::memory(ALL);
    let mut log = Vec::new();
    generate(events, &store, |step| {
        apply_batch(&store, std::slice::from_ref(&step)).unwrap();
        log.push(step);
    });
    log
}

/// Hands each entry of [`log_of`] to `apply`, which must apply it to `store`. That is empty at first.
pub fn generate(events: &[Event], store: &Store, mut apply: impl FnMut(CommittedEntry)) {
    let mut zone_follower = ZoneFollower::default();
    let mut now = START;
    let mut commands = Vec::<Request>::new();
    let mut push = |entry: Option<StampedRequest>| {
        let index = store.applied() + 1;
        apply(CommittedEntry { index, meta: index.to_be_bytes().into(), entry });
    };
    let mut seq = 0;
    let first = bootstrap_commands()
        .into_iter()
        .chain(first_objects())
        .chain(users::first())
        .chain(disclosure::first());
    // No mail is sent here, so only a test registry reaches the deadlines that wait for one. But it has no outages.
    let has_outages = events.iter().any(|event| matches!(event, Event::CctldKey(0)));
    for (by, verb) in first {
        let verb = with_all_features(if has_outages { verb } else { with_still_clock(verb) });
        seq += 1;
        push(Some(StampedRequest {
            at: now,
            request: Request { svtrid: svtrid(seq), issued: now, by, command: verb, credential: None }.into(),
        }));
    }
    for event in events {
        seq += 1;
        let new =
            |by, verb| Request { svtrid: svtrid(seq), issued: now, by, command: verb, credential: None };
        let request = match event {
            Event::New { actor: a, command: v, object } => {
                let (by, verb) = authored_command(*v, *a, *object, &store.view());
                let verb = crate::engine::conditional::sometimes_keyed(seq, &by, verb);
                new(by, verb)
            }
            Event::Again { back } => match commands.iter().rev().nth(*back) {
                Some(earlier) => earlier.clone(),
                None => new(Actor::System, Command::Heartbeat),
            },
            Event::Clock { ms } => {
                now = now.plus_ms(*ms);
                continue;
            }
            Event::Tick { limit } => new(Actor::System, Command::Tick { limit: *limit }),
            Event::Ack { actor: a, message } => new(actor(*a), ack(*message)),
            Event::Clearinghouse { .. } | Event::Invoice | Event::CctldKey(_) | Event::Alarm => {
                for (by, command) in steps_of(event, now, &store.view()) {
                    seq += 1;
                    let request = Request { svtrid: svtrid(seq), issued: now, by, command, credential: None };
                    push(Some(StampedRequest { at: now, request: request.into() }));
                }
                continue;
            }
            Event::Blank => {
                push(None);
                continue;
            }
            Event::Publish => {
                for publish in zone_follower.step(&store.view()).unwrap().publish {
                    seq += 1;
                    let verb = Command::ZonePublish(Box::new(publish));
                    let request = Request {
                        svtrid: svtrid(seq),
                        issued: now,
                        by: Actor::System,
                        command: verb,
                        credential: None,
                    };
                    push(Some(StampedRequest { at: now, request: request.into() }));
                }
                continue;
            }
        };
        commands.push(request.clone());
        push(Some(StampedRequest { at: now, request: request.into() }));
    }
}

/// The commands of an event that has several.
fn steps_of(event: &Event, now: Timestamp, view: &View) -> Vec<(Actor, Command)> {
    let (by, commands) = match event {
        Event::CctldKey(key) => return cctld::random::steps(cctld::random::KEYS[*key], view),
        Event::Alarm => return crate::audit::mass_changes::random(view),
        Event::Clearinghouse { object } => crate::clearinghouse::random(*object, now, view),
        Event::Invoice => (operator().with_reason("support"), bank::invoice_steps(view)),
        _ => panic!("{event:?} has no steps"),
    };
    commands.into_iter().map(|command| (by.clone(), command)).collect()
}

/// A command of any module, and who sends it.
fn authored_command(kind: usize, author: usize, object: usize, view: &View) -> (Actor, Command) {
    match kind {
        kind if kind % 4 == 0
            && let Some(copy) = next_copy(view) =>
        {
            (Actor::System, copy)
        }
        kind if kind % 4 == 1
            && let Some(step) = crate::bulk_jobs::next_step(view) =>
        {
            (Actor::System, step)
        }
        kind if kind % 16 == 3
            && let Some(&job) = registry::bulk::running(view).unwrap().first() =>
        {
            (operator().with_reason("a mistake"), crate::bulk_jobs::cancel(job))
        }
        13 if object < 4 => {
            (operator().with_reason("a theft"), crate::bulk_jobs::undo_all_of_alpha(view.header().index))
        }
        CARD_PAYMENT => {
            (Actor::System, crate::billing::card_payments::top_up(&format!("pi_{}", object % 3), "2.00"))
        }
        kind if kind >= FIRST_DS_AUTOMATION => {
            ds_automation::random(kind - FIRST_DS_AUTOMATION, object, view)
        }
        kind if kind >= FIRST_BANK => (operator(), bank::random(kind - FIRST_BANK, object, view)),
        kind if kind >= FIRST_SIGN_IN => sign_in::random(kind - FIRST_SIGN_IN, object, view),
        kind if kind >= FIRST_CASE => cases::random::random(kind - FIRST_CASE, object, view),
        kind if kind >= FIRST_NOTICE => crate::notices::random(kind - FIRST_NOTICE, object, view),
        kind if kind >= FIRST_WEBHOOK => crate::webhooks::random(kind - FIRST_WEBHOOK, object, view),
        kind if kind >= FIRST_DISCLOSURE => disclosure::random(kind - FIRST_DISCLOSURE, object, view),
        kind if kind >= FIRST_LAUNCH => crate::launch::random::random(kind - FIRST_LAUNCH, object, view),
        kind if kind >= FIRST_VERIFICATION => verification::random(kind - FIRST_VERIFICATION, object, view),
        COMMAND_KINDS.. => users::random(kind - COMMAND_KINDS, object, view),
        _ if author < 5 => (actor(author), command(kind, object, view)),
        // reserved labels, TLDs, moves, policies, imports, repairs and index builds are commands of the operator
        10..=12 | 19 | 26 | 36..=39 => (operator(), command(kind, object, view)),
        _ => (sponsor(object, view), command(kind, object, view)),
    }
}
