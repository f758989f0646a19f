//! Under any valid policy, a registrant gets time to save a name: properties over random policies and histories.
//!
//! The seeds of the histories begin at `PROPTEST_RNG_SEED`; `NAMINGO_SEED` plays one.
//! `NAMINGO_POLICY_LEVEL` chooses an earlier feature level.
//!
//! Each history has a random valid policy, and 60 actions on a name and its variant. It has no contacts, launch phases or
//! outages, and its export is a model. Another test upgrades from level 6 with the name in each of twelve states. Give a new
//! policy key a line in `policies.rs`.
//!
//! A run prints each kind of violation with a shortened history, and a table of its coverage. Each cell counts the histories
//! in which an obstacle, such as a lock or a transfer, came within five days of a deadline, such as the expiry. With 1,000
//! histories or more, the test fails if a possible combination never occurred. Some are impossible: for example, a deleted
//! name has no pending transfer.

mod actions;
mod coverage;
mod driver;
mod history;
mod known_faults;
mod observation;
mod policies;
mod properties;

use actions::Action;
use coverage::Coverage;
use history::{History, Script};
use observation::{Observation, Stage};
use properties::Violation;
use registry::{Timestamp, engine::feature_level::NEWEST, types::epp_status::Status};
use std::collections::BTreeMap;
use test_support::Rng;

/// The last level at which the properties don't hold.
const FAULTY_LEVEL: u8 = 6;
const ACTIONS: usize = 60;
/// With so many histories, each obstacle must meet each deadline.
const SEEDS_FOR_ALL_CASES: u64 = 1000;

#[allow(clippy::disallowed_methods, reason = "the size of a test does not change the rules")]
fn variable<T: std::str::FromStr>(name: &str, default: T) -> T {
    let Ok(text) = std::env::var(name) else { return default };
    text.parse().unwrap_or_else(|_| panic!("{name} must be a number, not {text:?}"))
}

/// The seeds with each kind of violation, and their histories up to it.
#[derive(Default)]
struct Report(BTreeMap<(Violation, String), Vec<(u64, Script)>>);

impl Report {
    fn add(&mut self, seed: u64, history: &History) {
        for (violation, length) in &history.violations {
            let mut script = history.script.clone();
            script.actions.truncate(*length);
            self.0.entry(violation.clone()).or_default().push((seed, script));
        }
    }

    /// Prints a short history for each kind.
    fn assert_empty(&self) {
        for (violation, all) in &self.0 {
            let (seed, script) = all.iter().min_by_key(|(_, script)| script.actions.len()).unwrap();
            let text = script.clone().shrink(violation).play().text();
            println!("\n{violation:?} in {} histories, such as NAMINGO_SEED={seed}\n{text}", all.len());
        }
        assert!(self.0.is_empty(), "violated: {:?}", self.0.keys());
    }
}

/// Lets the deadlines that are running come.
fn wait_for_deadlines(history: &mut History) {
    let until = history.seen[0].at.plus_days(400);
    history.act(0, &Action::Wait(until));
}

#[test]
fn the_properties_hold_under_random_policies() {
    let level = variable("NAMINGO_POLICY_LEVEL", NEWEST);
    let seeds = test_support::seeds(30);
    let mut report = Report::default();
    let mut coverage = Coverage::default();
    for seed in seeds.clone() {
        let mut rng = Rng::new(seed);
        let mut history = History::new(level, policies::random(&mut rng, level, None));
        for _ in 0..ACTIONS {
            history.act_at_random(&mut rng);
        }
        wait_for_deadlines(&mut history);

        report.add(seed, &history);
        for meeting in history.meetings {
            coverage.add(meeting);
        }
    }

    println!("{coverage}");
    report.assert_empty();
    test_support::assert_reached(
        coverage.has_each_obstacle_and_deadline(),
        "each obstacle and each deadline",
    );
    let empty = coverage.empty_cases();
    assert!(seeds.end - seeds.start < SEEDS_FOR_ALL_CASES || empty.is_empty(), "these never met: {empty:?}");
}

type State = (&'static str, fn(&Observation) -> bool);

const STATES: [State; 12] = [
    ("pending create", |it| it.stage == Stage::PendingCreate),
    ("active", |it| it.stage == Stage::Active),
    ("expired in the zone", |it| it.stage == Stage::Expired),
    ("on hold", |it| it.stage == Stage::OnHold),
    ("redemption", |it| it.stage == Stage::Redemption),
    ("pending restore", |it| it.stage == Stage::PendingRestore),
    ("pending delete", |it| it.stage == Stage::PendingDelete),
    ("locked past its hold", |it| it.stage == Stage::OnHold && it.until < it.at),
    ("expired with a pending transfer", |it| it.stage > Stage::Active && it.transfer.is_some()),
    ("expired in a pause", |it| it.expiry() < it.at && it.is_paused()),
    ("held and deleted", |it| it.stage > Stage::OnHold && it.has(Status::ServerHold)),
    ("cancelled", Observation::is_cancelled),
];

/// A history at the earlier level that leaves the first name in this state.
fn history_until(rng: &mut Rng, (state, is_reached): State) -> History {
    for _ in 0..500 {
        let mut history = History::new(FAULTY_LEVEL, policies::random(rng, FAULTY_LEVEL, None));
        for _ in 0..ACTIONS / 2 {
            history.act_at_random(rng);
            if is_reached(&history.seen[0]) {
                return history;
            }
        }
    }
    panic!("no history reached the state {state:?}")
}

/// When the first name leaves the zone, is deleted, can't be restored, and is free, if nobody acts from now on.
fn losses(history: &mut History) -> [Timestamp; 4] {
    history.stages.clear();
    wait_for_deadlines(history);
    [Stage::OnHold, Stage::Redemption, Stage::PendingDelete, Stage::Free].map(|loss| {
        history.stages.iter().find(|(_, stage)| *stage >= loss).map_or(Timestamp::LAST, |(at, _)| *at)
    })
}

#[test]
fn no_name_loses_a_day_by_the_upgrade() {
    let states = STATES.len() as u64;
    let mut report = Report::default();
    for seed in test_support::seeds(states) {
        let mut rng = Rng::new(seed);
        let mut old = history_until(&mut rng, STATES[usize::try_from(seed % states).unwrap()]);
        let mut script = old.script.clone();
        script.actions.push((0, Action::Upgrade));

        let mut idle = script.play();
        let is_no_earlier = losses(&mut idle).into_iter().zip(losses(&mut old)).all(|(new, old)| new >= old);
        assert!(is_no_earlier, "NAMINGO_SEED={seed}\n{}\nwithout the upgrade: {:?}", idle.text(), old.stages);
        report.add(seed, &idle);

        let mut busy = script.play();
        for _ in 0..ACTIONS / 4 {
            busy.act_at_random(&mut rng);
        }
        wait_for_deadlines(&mut busy);
        report.add(seed, &busy);
    }
    report.assert_empty();
}
