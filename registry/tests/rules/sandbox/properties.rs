//! Random histories in a sandbox.

use super::{
    age, balance, counterparty::request_in, find, messages, offer, request, samples, sandbox, set_balance,
};
use crate::{
    audit::journal::assert_no_command_is_skipped,
    engine::determinism,
    fixture::*,
    refusals::domain_lifecycle::{delete, renew, restore, statuses, transfer},
};
use proptest::{collection::vec, prelude::*, sample::select, strategy::ValueTree, test_runner::TestRunner};
use registry::{
    Actor, Command, HOUR_MS, Outcome, StampedRequest, Timestamp,
    domain::{DomainCreate, RestoreOp, TransferOp},
    engine::{
        apply::{CommittedEntry, apply_batch},
        tables::{ADD_GRACE_DELETED, JOURNAL},
    },
    sandbox::{AGE_DAYS_MAX, sample_kind},
    types::authinfo::AuthProof,
};
use std::collections::BTreeSet;
use storage::Read;

const NAME: &str = "a.example";
const POLICIES: &[&str] = &[
    "",
    "lock_after_transfer_days = 60\nauthinfo_days = 0\ndrop_hour = 14",
    "at_expiry = \"hold\"\nauto_renew_grace_days = 0\nexpired_hold_days = 20",
    "transfer_unanswered = \"reject\"\npending_delete_days = 0",
    "max_years = 2\ncreate_years = [1, 2]\ntransfer_pending_days = 30",
];

const CASES: usize = 150;

/// Short times, any time, and those around a year's end or its grace period's, where a leap day matters.
fn days() -> impl Strategy<Value = u16> {
    let around = (1..10u16, select(vec![0u16, 45]), 0..4u16)
        .prop_map(|(years, grace, more)| years * 365 + grace + more);
    prop_oneof![1..50u16, 1..=AGE_DAYS_MAX, around]
}

fn live(fixture: &Fixture, ms: i64) {
    fixture.advance(ms);
    while fixture.tick(500).1 {}
}

/// Alpha's commands for an action. They may be refused.
fn commands(fixture: &Fixture, name: &str, action: u8) -> Vec<Command> {
    let expiry = find(fixture, name).map_or(START, |found| found.expiry);
    let unlock = edit_domain(name, |it| it.authinfo = Some(strong()));
    match action {
        0 => vec![renew(name, &expiry.date(), 1)],
        1 => vec![delete(name)],
        2 => vec![delete(name), restore(name, RestoreOp::Request)],
        3 => vec![restore(name, RestoreOp::Report)],
        4 => vec![unlock, request(name)],
        5 => vec![statuses(name, &["clientHold"], &[])],
        6 => vec![transfer(name, TransferOp::Reject, AuthProof::Missing, None)],
        _ => vec![create(DomainCreate { authinfo: strong(), ..domain(name) })],
    }
}

/// What happens to a domain before the comparison.
#[derive(Clone, Debug)]
struct History {
    policy: &'static str,
    start_hour: i64,
    is_offered: bool,
    /// The hours to wait, and the action.
    steps: Vec<(i64, u8)>,
}

fn history() -> impl Strategy<Value = History> {
    let wait = prop_oneof![0..240i64, 8_600..9_000i64];
    (select(POLICIES), 0..35_000i64, any::<bool>(), vec((wait, 0..8u8), 0..4))
        .prop_map(|(policy, start_hour, is_offered, steps)| History { policy, start_hour, is_offered, steps })
}

fn play(history: &History) -> Fixture {
    let fixture = sandbox(history.policy);
    live(&fixture, history.start_hour * HOUR_MS);
    if history.is_offered {
        fixture.done(&ALPHA, offer(NAME, 0));
        fixture.done(&ALPHA, request_in(&fixture, NAME));
    } else {
        fixture.done(&ALPHA, create(DomainCreate { authinfo: strong(), ..domain(NAME) }));
    }
    for (hours, action) in &history.steps {
        live(&fixture, hours * HOUR_MS);
        for command in commands(&fixture, NAME, *action) {
            fixture.run(&ALPHA, command);
        }
    }
    fixture
}

/// `Debug` output with each time as its distance from `now`.
fn relative(value: &dyn std::fmt::Debug, now: Timestamp) -> String {
    let text = format!("{value:?}");
    let mut parts = text.split("Timestamp(");
    let mut result = parts.next().unwrap().to_owned();
    for part in parts {
        let (ms, rest) = part.split_once(')').unwrap();
        result += &format!("{:+}{rest}", ms.parse::<i64>().unwrap() - now.0);
    }
    result
}

/// What alpha can see: its balance, every field of its messages, and the domain's statuses, periods and dates.
fn observe(fixture: &Fixture) -> Vec<String> {
    let now = fixture.now();
    let mut seen = vec![balance(fixture, &ALPHA).to_string()];
    seen.extend(messages(fixture, &ALPHA).iter().map(|it| relative(&(&it.content, &it.by), it.at)));

    let Some(found) = find(fixture, NAME) else { return seen };
    let policy = fixture.stored_tld("example").policy;
    let graces: Vec<_> =
        found.open_graces(now).map(|it| (it.until, it.before, it.after, it.refundable)).collect();
    seen.push(relative(&(found.status_names(&policy, now, false), found.rgp_statuses(now), graces), now));
    seen.push(relative(&(found.created, found.updated, found.expiry, found.transferred, &found.stage), now));
    seen.push(relative(&(found.sponsor, found.transfer, found.authinfo.map(|it| it.is_valid_at(now))), now));
    seen
}

#[test]
fn an_aged_domain_equals_one_that_lived() {
    let mut runner = TestRunner::default();
    let mut reached = BTreeSet::new();
    for _ in 0..CASES {
        let history = history().new_tree(&mut runner).unwrap().current();
        let days = days().new_tree(&mut runner).unwrap().current();
        let aged = play(&history);
        let earlier = messages(&aged, &ALPHA).len();
        if let Outcome::Refused(refusal) = aged.run(&ALPHA, age(NAME, days)) {
            let sponsor = find(&aged, NAME).map(|found| found.sponsor);
            assert_ne!(sponsor, ALPHA.registrar(), "{refusal} after {history:?}");
            continue;
        }
        let lived = play(&history);
        live(&lived, i64::from(days) * DAY);

        assert_eq!(observe(&aged), observe(&lived), "{days} days after {history:?}");
        reached.extend(messages(&aged, &ALPHA)[earlier..].iter().map(|it| sample_kind(&it.content)));
    }

    let kinds = "domain_auto_renewed domain_expired domain_auto_deleted domain_deleted domain_auto_purged transfer_ended";
    for kind in kinds.split(' ') {
        test_support::assert_reached(reached.contains(kind), kind);
    }
}

/// Tasks stay overdue here, and a second node applies the whole history as one batch.
#[test]
fn random_histories_are_deterministic_and_consistent() {
    let names = select(vec![NAME, "approve-a.example", "aged400-a.example", "reject-a.test"]);
    let histories = (select(POLICIES), vec((names, 0..16u8, days()), 40));
    let mut runner = TestRunner::default();
    let mut reached = BTreeSet::new();
    for _ in 0..CASES / 10 {
        let (policy, steps) = histories.new_tree(&mut runner).unwrap().current();
        let fixture = sandbox(policy);
        let mut log = Vec::new();
        for (random, (name, action, days)) in (0..).zip(steps) {
            let all = match action {
                9 | 10 => vec![age(name, days)],
                11 => vec![offer(name, random)],
                12 => vec![request_in(&fixture, name)],
                13 => vec![samples(Some("balance_low")), set_balance(&format!("{days}.00 EUR"))],
                14 => {
                    fixture.advance(i64::from(days % 400) * DAY);
                    continue;
                }
                _ => commands(&fixture, name, action),
            };
            for command in all {
                let request = fixture.request(&ALPHA, command);
                fixture.send(&request);
                let header = fixture.view().header().clone();
                let entry = Some(StampedRequest { at: fixture.now(), request: request.into() });
                log.push(CommittedEntry { index: header.index, meta: header.meta, entry });
            }
        }

        for (_, row) in fixture.view().range(&JOURNAL, ..).map(Result::unwrap) {
            reached.extend(matches!(row.outcome, Outcome::Done(_)).then(|| row.command.to_string()));
        }
        assert_no_command_is_skipped(&fixture);

        let other = sandbox(policy);
        apply_batch(other.backend.store(), &log).unwrap();
        assert_eq!(other.view().header().digest, fixture.view().header().digest);

        // The general check doesn't know the task that ends a month of add grace refunds.
        fixture.advance(32 * DAY);
        fixture.done(&Actor::System, Command::Tick { limit: 500 });
        assert_eq!(fixture.view().range(&ADD_GRACE_DELETED, ..).count(), 0);
        determinism::assert_consistent(&fixture.view());
        balance(&fixture, &ALPHA);
    }

    for command in determinism::declared_commands(true) {
        test_support::assert_reached(reached.contains(command), command);
    }
}
