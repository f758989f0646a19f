//! The same entries must give the same state, regardless of batches, flushes, restarts and crashes.

use crate::{
    auth::{declared_guards::GuardCheck, sign_in, users},
    cases, disclosure,
    fixture::*,
    random_commands::{
        bank,
        generator::{generate, history, log_of},
        verification,
    },
    zone::ds_automation,
};
use proptest::{collection::vec, prelude::*, strategy::ValueTree, test_runner::TestRunner};
use registry::{
    Actor, Command, Outcome, Request, StampedRequest, Timestamp,
    engine::{
        apply::{CommittedEntry, apply_batch, dry_run},
        event,
        feature_level::NEWEST,
        journal,
        tables::*,
    },
    integrity,
};
use std::collections::BTreeMap;
use storage::{Read, SimDisk, StateHeader, Store, View, compute_digest};

/// What a node does between two batches.
#[derive(Clone, Copy, Debug)]
enum Between {
    Nothing,
    Freeze,
    Commit,
    Adopt,
    Flush,
    /// A clean stop after flushing everything, and a start.
    Restart,
    /// A stop without flushing: the log is applied again from the last durable point.
    Crash,
}

fn between() -> impl Strategy<Value = Between> {
    use Between::*;
    prop_oneof![
        3 => Just(Nothing),
        3 => Just(Freeze),
        2 => Just(Commit),
        2 => Just(Adopt),
        2 => Just(Flush),
        1 => Just(Restart),
        1 => Just(Crash),
    ]
}

/// A node with its own disk.
pub struct Node {
    disk: SimDisk,
    pub store: Store,
}

impl Node {
    pub fn new() -> Node {
        let disk = SimDisk::new();
        let store = open(&disk);
        Node { disk, store }
    }

    pub fn header(&self) -> StateHeader {
        self.store.view().header().clone()
    }

    /// Applies one more entry.
    pub fn run(&self, at: Timestamp, by: Actor, command: Command) {
        let index = self.header().index + 1;
        let request =
            Request { svtrid: svtrid(1_000_000 + index), issued: at, by, command, credential: None };
        let step = CommittedEntry {
            index,
            meta: index.to_be_bytes().into(),
            entry: Some(StampedRequest { at, request: request.into() }),
        };
        apply_batch(&self.store, &[step]).unwrap();
    }

    fn flush_all(&self) {
        while self.store.freeze() || self.store.stats().flushing_rows > 0 || self.store.publish_flush() {
            self.store.flush(Some(u64::MAX)).unwrap();
        }
    }

    fn start(self) -> Node {
        let Node { disk, store } = self;
        drop(store);
        let store = open(&disk);
        let header = store.view().header().clone();
        journal::rebuild(&store).unwrap();
        assert_eq!(*store.view().header(), header, "a rebuilt memory changes nothing replicated");
        Node { disk, store }
    }

    fn then(self, what: Between) -> Node {
        match what {
            Between::Nothing => {}
            Between::Freeze => drop(self.store.freeze()),
            Between::Commit => drop(self.store.commit_flush(Some(u64::MAX)).unwrap()),
            Between::Adopt => drop(self.store.publish_flush()),
            Between::Flush => drop(self.store.flush(Some(u64::MAX)).unwrap()),
            Between::Restart => {
                self.flush_all();
                return self.start();
            }
            Between::Crash => {
                self.disk.crash();
                return self.start();
            }
        }
        self
    }
}

/// Applies the log in batches of the given sizes. An entry that is applied twice must have the same outcome both times.
fn run(log: &[CommittedEntry], plan: &[(usize, Between)]) -> (Vec<Option<Outcome>>, Node) {
    let mut node = Node::new();
    let mut outcomes: BTreeMap<u64, Option<Outcome>> = BTreeMap::new();
    let mut plan = plan.iter().copied().chain(std::iter::repeat((64, Between::Nothing)));
    let mut time = i64::MIN;
    loop {
        let done = usize::try_from(node.header().index).unwrap();
        if done == log.len() {
            let outcomes = outcomes.into_values().collect();
            return (outcomes, node);
        }
        let (size, what) = plan.next().unwrap();
        let batch = &log[done..(done + size).min(log.len())];
        let came = apply_batch(&node.store, batch).unwrap();
        assert_eq!(came.len(), batch.len());
        for (step, outcome) in batch.iter().zip(came) {
            let first = outcomes.entry(step.index).or_insert_with(|| outcome.clone());
            assert_eq!(*first, outcome, "entry {}", step.index);
        }
        assert!(node.header().state_time >= time, "state time ran backwards");
        node = node.then(what);
        time = node.header().state_time;
    }
}

/// Checks what must be true in every state: the tables' declarations, and what no declaration says.
pub fn assert_consistent(view: &View) {
    assert_eq!(integrity::check_view(view).unwrap().findings, []);
    let failed =
        view.range(&JOURNAL, ..).map(|row| row.unwrap().1).find(|row| row.outcome == Outcome::Internal);
    assert!(failed.is_none(), "a rule panicked: {failed:?}");
    crate::launch::random::assert_consistent(view);
    disclosure::assert_consistent(view);
    crate::clearinghouse::assert_consistent(view);
    crate::webhooks::assert_consistent(view);
    ds_automation::assert_consistent(view);
    let times: Vec<Timestamp> = view.range(&JOURNAL, ..).map(|row| row.unwrap().1.at).collect();
    assert!(times.is_sorted());
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(test_support::by_size(25, 200)))]

    #[test]
    fn batches_flushes_and_crashes_change_nothing(
        events in history(1..90),
        plan in vec((1..9usize, between()), 0..40),
    ) {
        let log = log_of(&events);
        let singly: Vec<_> = log.iter().map(|_| (1, Between::Nothing)).collect();
        let (expected, reference) = run(&log, &singly);
        let (outcomes, node) = run(&log, &plan);
        prop_assert_eq!(outcomes, expected);
        prop_assert_eq!(node.header(), reference.header());
        prop_assert_eq!(compute_digest(&node.store.view()).unwrap(), node.header().digest);
        assert_consistent(&reference.store.view());
        node.flush_all();
        prop_assert_eq!(compute_digest(&node.store.view()).unwrap(), reference.header().digest);
    }
}

/// The journal row of the command at `index`.
fn row_of(view: &View, index: u64) -> journal::JournalRow {
    view.range(&JOURNAL, (index, 0)..=(index, u16::MAX))
        .map(|row| row.unwrap().1)
        .find(|row| row.due.is_none())
        .unwrap()
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(test_support::by_size(25, 200)))]

    /// A dry run must give the same outcome and events as the command itself, whatever is overdue.
    #[test]
    fn dry_run_matches_apply(events in history(1..90)) {
        let store = Store::memory(ALL);
        for step in log_of(&events) {
            let view = store.view();
            let outcome = apply_batch(&store, std::slice::from_ref(&step)).unwrap().remove(0);
            let Some(StampedRequest { at, request: c }) = &step.entry else { continue };
            let now = (*at).max(Timestamp(view.header().state_time));
            let is_known = journal::remembered(&view, &c.svtrid).unwrap().is_some();
            if is_known || !journal::is_timely(c.issued, now) || !c.command.is_journalled() {
                continue;
            }
            // A pause after an outage queues messages in the command's own entry, and a dry run queues none. Only an
            // acknowledgement reports on the queue.
            let has_new_ids = view.header().next_id != store.view().header().next_id;
            if has_new_ids && matches!(c.command, Command::PollAck(_)) {
                continue;
            }
            let (planned, events) = dry_run(&view, &c.by, &c.command, *at).unwrap();
            prop_assert_eq!(Some(&planned), outcome.as_ref());
            let has_no_row = events.is_empty() && matches!(c.command, Command::WebhookRecord(_));
            if planned != Outcome::Superseded && !has_no_row {
                prop_assert_eq!(events, without_alarm(row_of(&store.view(), step.index).events));
            }
        }
    }
}

/// The journal appends an alarm and its mail when it counts a row, and a dry run writes none.
fn without_alarm(events: Vec<event::Event>) -> Vec<event::Event> {
    let is_alarm = |event: &event::Event| matches!(event, event::Event::StaffAlert(alert) if matches!(**alert, event::StaffAlert::MassChange { .. }));
    events.into_iter().take_while(|event| !is_alarm(event)).collect()
}

/// Every command from this feature level on must succeed in a random history.
const ALL_REACHED_SINCE: u8 = 4;

/// Those commands, either of a sandbox, which has random histories of its own, or of production.
pub fn declared_commands(is_sandbox: bool) -> impl Iterator<Item = &'static str> {
    let newer = Command::LEVELS.iter().filter(|(_, since)| *since >= ALL_REACHED_SINCE);
    newer.map(|(name, _)| *name).filter(move |name| name.starts_with("sandbox_") == is_sandbox)
}

/// Older commands, and scheduled tasks, that the histories must reach.
const REACHED: [&str; 26] = [
    "contacts_copy",
    "domain_create",
    "domain_renew",
    "domain_update",
    "domain_delete",
    "domain_restore",
    "domain_transfer",
    "domain_move",
    "host_create",
    "host_delete",
    "contact_create",
    "contact_transfer",
    "registrar_move_all",
    "mark_name",
    "unmark_name",
    "policy_set",
    "poll_ack",
    "zone_publish",
    "auto_renew",
    "expire",
    "auto_delete",
    "pending_delete",
    "purge",
    "transfer_deadline",
    "defer",
    "outage_pause",
];

/// These random histories are only useful if every command succeeds now and then.
#[test]
fn random_histories_reach_every_command() {
    let mut runner = TestRunner::default();
    let mut done = BTreeMap::<String, usize>::new();
    let missing = |done: &BTreeMap<String, usize>| -> Vec<&'static str> {
        let all = REACHED
            .iter()
            .chain(&users::REQUIRED_COMMANDS)
            .chain(verification::REQUIRED_COMMANDS)
            .chain(&crate::launch::random::REQUIRED_COMMANDS)
            .chain(&disclosure::REQUIRED_COMMANDS)
            .chain(&crate::notices::REQUIRED_COMMANDS)
            .chain(&cases::random::REQUIRED_COMMANDS)
            .chain(&ds_automation::REQUIRED_COMMANDS)
            .chain(&bank::REQUIRED_COMMANDS)
            .chain(&sign_in::REQUIRED_COMMANDS);
        all.copied().chain(declared_commands(false)).filter(|command| !done.contains_key(*command)).collect()
    };
    let mut guards = GuardCheck::default();
    // These are rare, and not every random state can have the two administrators that the guards need.
    for (view, sample) in [
        crate::audit::mass_changes::closing_sample(),
        crate::tld::cctld::issue_sample(),
        crate::billing::card_payments::sample(),
    ] {
        guards.try_out(&view, &sample);
    }
    // These only store what they carry, so a history would add nothing.
    for (view, sample) in [
        crate::key_rotation::recovery_key_sample(),
        crate::tld::own_names::service_names_sample(),
        crate::cluster::failures::sample(),
        crate::cluster::public_settings::sample(),
        crate::cluster::query_rules::adding_sample(),
        crate::cluster::query_rules::removal_sample(),
    ] {
        guards.try_out(&view, &sample);
        done.insert(sample.request.command.name().into(), 1);
    }

    // The rarest commands succeed about once in a thousand histories, so the limit must be far above that.
    // Other seeds need not reach them all, and an unlucky one would outlast the soak's deadline.
    let histories_max = if test_support::seed() == 0 { 30_000 } else { 1_000 };
    for count in 0..histories_max {
        if missing(&done).is_empty() {
            println!("successes in {count} histories: {done:?}");
            break;
        }
        let events = history(60..90).new_tree(&mut runner).unwrap().current();
        let store = Store::memory(ALL);
        generate(&events, &store, |step| {
            // No release has kept samples of the newest commands.
            let is_new = step.entry.as_ref().is_some_and(|entry| entry.request.command.since() == NEWEST);
            let before = is_new.then(|| store.view());
            let outcome = apply_batch(&store, std::slice::from_ref(&step)).unwrap().remove(0);
            if let (Some(entry), Some(Outcome::Done(_))) = (&step.entry, outcome) {
                before.iter().for_each(|view| guards.try_out(view, entry));
                *done.entry(entry.request.command.name().into()).or_default() += 1;
                // It goes by the name of the command inside it.
                if matches!(entry.request.command, Command::Conditional(_)) {
                    *done.entry("conditional".into()).or_default() += 1;
                }
            }
        });
        for item in store.view().range(&JOURNAL, ..) {
            let row = item.unwrap().1;
            if row.due.is_some() {
                *done.entry(row.command.into()).or_default() += 1;
            }
        }
    }
    test_support::assert_reached(missing(&done).is_empty(), &missing(&done).join(", "));
    guards.assert_as_declared(NEWEST..);
}
