//! Plays a history, and shows each change of each name to the properties.

use super::{
    actions::{self, Action},
    coverage::{self, Meeting},
    driver::Driver,
    observation::{NAMES, Observation, Stage, day},
    policies,
    properties::{Change, Properties, Violation},
};
use crate::fixture::START;
use registry::{
    Outcome, Timestamp,
    engine::tables::{DUE, JOURNAL},
    tld::{Policy, VariantPolicy},
};
use std::collections::{BTreeMap, BTreeSet};
use storage::Read;
use test_support::Rng;

/// All that is needed to play a history again.
#[derive(Clone)]
pub struct Script {
    pub level: u8,
    pub policy: Policy,
    /// Each with the position of its name in [`NAMES`].
    pub actions: Vec<(usize, Action)>,
}

pub struct History {
    pub script: Script,
    pub seen: [Observation; 2],
    /// The first violation of each kind, with its circumstances, and the number of actions until then.
    pub violations: BTreeMap<(Violation, String), usize>,
    pub meetings: BTreeSet<Meeting>,
    /// When the first name entered each stage.
    pub stages: Vec<(Timestamp, Stage)>,
    driver: Driver,
    properties: [Properties; 2],
    lines: Vec<String>,
}

impl Script {
    pub fn play(&self) -> History {
        let mut history = History::new(self.level, self.policy.clone());
        for (target, action) in &self.actions {
            history.act(*target, action);
        }
        history
    }

    /// Leaves out each action that a violation doesn't need.
    pub fn shrink(mut self, violation: &(Violation, String)) -> Script {
        for place in (0..self.actions.len()).rev() {
            let mut shorter = self.clone();
            let (_, removed) = shorter.actions.remove(place);
            if removed != Action::Upgrade && shorter.play().violations.contains_key(violation) {
                self = shorter;
            }
        }
        self
    }
}

impl History {
    pub fn new(level: u8, policy: Policy) -> History {
        let driver = Driver::new(level, &policy, START);
        History {
            script: Script { level, policy, actions: Vec::new() },
            seen: NAMES.map(|text| Observation::new(&driver.fixture, text)),
            violations: BTreeMap::new(),
            meetings: BTreeSet::new(),
            stages: Vec::new(),
            driver,
            properties: Default::default(),
            lines: Vec::new(),
        }
    }

    pub fn act_at_random(&mut self, rng: &mut Rng) {
        let [first, second] = &self.seen;
        let allows_variant =
            first.tld.policy.variants == VariantPolicy::Registrant && first.stage.is_renewable();
        let target = usize::from(match (first.stage, second.stage) {
            (_, Stage::Free) => allows_variant && rng.permille(100),
            (Stage::Free, _) => true,
            _ => rng.permille(300),
        });
        let action = actions::random(rng, &self.seen[target], self.driver.level);
        self.act(target, &action);
    }

    /// Time stops at every task and every forecast, so that the properties see each stage.
    pub fn act(&mut self, target: usize, action: &Action) {
        self.script.actions.push((target, action.clone()));
        let mut until = self.seen[0].at;
        match action {
            Action::Wait(end) => until = until.max(*end),
            _ => self.step(target, action),
        }

        loop {
            let now = self.seen[0].at;
            let first_task =
                self.driver.fixture.view().keys(&DUE, ..).next().map(|key| Timestamp(key.unwrap().0));
            if now == until && first_task.is_none_or(|due| due > now) {
                break;
            }
            let forecasts =
                self.seen.iter().filter_map(|it| it.next).map(|(at, _)| at).filter(|at| *at > now);
            let stop = forecasts.chain(first_task).fold(until, Timestamp::min);
            self.step(target, &Action::Wait(stop.max(now)));
        }
    }

    fn step(&mut self, target: usize, action: &Action) {
        let mut index = self.driver.fixture.view().header().index;
        let deleted = self.properties[target].deleted.as_ref();
        let Some(outcome) = self.driver.run(action, NAMES[target], &self.seen[target], deleted) else {
            return;
        };
        match action {
            Action::ExportAndImport => index = 0,
            // They are those of the earlier level.
            Action::Upgrade => self.violations.clear(),
            _ => {}
        }

        let fixture = &self.driver.fixture;
        let rows = Vec::from_iter(fixture.view().range(&JOURNAL, (index + 1, 0)..).map(|row| row.unwrap().1));
        let seen = NAMES.map(|text| Observation::new(fixture, text));
        self.lines.extend(self.describe(target, action, &outcome, &seen));
        if seen[0].stage != self.seen[0].stage {
            self.stages.push((seen[0].at, seen[0].stage));
        }

        for (place, name) in NAMES.into_iter().enumerate() {
            let change = Change {
                name,
                before: &self.seen[place],
                after: &seen[place],
                action,
                is_target: place == target,
                outcome: &outcome,
                quote: self.driver.quote,
                rows: &rows,
                fixture,
            };
            for violation in self.properties[place].check(&change) {
                let circumstances = format!("{:?} to {:?}", change.before.stage, change.after.stage);
                self.lines.push(format!("          ^ {violation:?} of name {place}"));
                self.violations.entry((violation, circumstances)).or_insert(self.script.actions.len());
            }
            self.meetings.extend(coverage::meetings(&change, seen[1 - place].stage != Stage::Free));
        }
        self.seen = seen;
    }

    /// `None` for time in which nothing changes.
    fn describe(
        &self,
        target: usize,
        action: &Action,
        outcome: &Outcome,
        seen: &[Observation; 2],
    ) -> Option<String> {
        let mut parts = vec![match action {
            Action::Wait(_) => "time".to_owned(),
            Action::SetPolicy(new) => policies::difference(&self.seen[0].tld.policy, new),
            _ => format!("{action:?} {target}"),
        }];
        if let Outcome::Refused(refusal) = outcome {
            parts.push(format!("refused: {refusal}"));
        }
        for (place, after) in seen.iter().map(Observation::describe).enumerate() {
            if after != self.seen[place].describe() {
                parts.push(format!("{place}: {after}"));
            }
        }
        (parts.len() > 1 || !action.is_wait())
            .then(|| format!("{:>9} {}", day(seen[0].at), parts.join(" | ")))
    }

    /// The policy, and a line for each change.
    pub fn text(&self) -> String {
        let keys = policies::difference(&policies::with_keys(""), &self.script.policy);
        format!("level {}, {keys}\n{}", self.script.level, self.lines.join("\n"))
    }
}
