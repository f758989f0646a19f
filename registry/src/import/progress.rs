//! Which steps of an import have passed. The program that has the files does each step, and reports its result.

use super::{Import, by_number};
use crate::{
    engine::{
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::IMPORT,
    },
    types::{domain_name::DomainName, time::Timestamp},
    zone,
};
use serde::{Deserialize, Serialize};
use words::words;

words! {
    /// A step of a move. A plain import has only the first three. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    pub enum ImportStep {
        DryRun = "dry-run",
        /// The last batch has arrived.
        Import = "import",
        Compare = "compare",
        CompareZone = "compare-zone",
        Serial = "serial",
        Keys = "keys",
        CheckServers = "check-servers",
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportProgress {
    /// Set for a move: the files and options for all its steps. Only the program that does them reads this.
    pub move_settings: Option<String>,
    /// The steps that have passed or were skipped.
    pub steps: Vec<StepRecord>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StepRecord {
    pub step: ImportStep,
    pub at: Timestamp,
    /// Why the step was skipped; `None`: it has passed.
    pub skipped: Option<String>,
}

/// The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum StepResult {
    Passed,
    Skipped(String),
    /// The step and all later ones have to be done again.
    Failed,
}

/// What stands in the way of a command about an import. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum ImportBlocker {
    #[error("is interrupted: repeat the command that began it, with the same files and options")]
    Interrupted,
    #[error("has not passed the step {0}: see `namingo-admin move status`")]
    StepMissing(ImportStep),
    #[error("is unfinished: what replaces it must have all its TLDs, and only `move start` replaces a move")]
    NotReplaceable,
    #[error("was begun without a record of its steps")]
    Untracked,
}

impl ImportBlocker {
    fn of(self, import: u64) -> Refusal {
        Refusal::ImportBlocked { import, blocker: self }
    }
}

impl Import {
    /// `None`: the step has neither passed nor been skipped, or there is no record.
    pub fn step(&self, step: ImportStep) -> Option<&StepRecord> {
        self.progress.as_ref()?.steps.iter().find(|record| record.step == step)
    }

    /// Whether its last batch is known to be missing. That is also so while it runs.
    pub fn is_interrupted(&self) -> bool {
        self.progress.is_some() && self.step(ImportStep::Import).is_none()
    }

    pub fn is_move(&self) -> bool {
        self.progress.as_ref().is_some_and(|progress| progress.move_settings.is_some())
    }

    /// Whether its zones are published although it is open. A move needs them for its later steps.
    pub fn releases_zones(&self) -> bool {
        self.is_move() && self.step(ImportStep::Compare).is_some()
    }

    /// Whether it is a plain import that has brought objects, and lacks only their comparison with its files.
    pub fn awaits_comparison(&self) -> bool {
        let is_open = self.ended.is_none();
        is_open && !self.is_move() && self.batches > 0 && self.next_step() == Some(ImportStep::Compare)
    }

    fn next_step(&self) -> Option<ImportStep> {
        ImportStep::ALL.into_iter().find(|step| self.step(*step).is_none())
    }

    pub(super) fn ensure_may_end(&self, number: u64) -> Result<(), Refusal> {
        match self.next_step() {
            Some(step) if self.is_move() => Err(ImportBlocker::StepMissing(step).of(number)),
            _ if self.is_interrupted() => Err(ImportBlocker::Interrupted.of(number)),
            _ => Ok(()),
        }
    }

    /// Another import ends this one, which must not be a way to open its TLDs early.
    pub(super) fn ensure_replaceable(
        &self,
        number: u64,
        tlds: &[DomainName],
        by_move: bool,
    ) -> Result<(), Refusal> {
        let is_covered = self.tlds.iter().all(|tld| tlds.contains(tld)) && (by_move || !self.is_move());
        // a plain import without a batch has left nothing incomplete
        let is_unfinished = self.is_move() || (self.is_interrupted() && self.batches > 0);
        if is_unfinished && !is_covered { Err(ImportBlocker::NotReplaceable.of(number)) } else { Ok(()) }
    }
}

/// Records the result of a step. An import that has ended can still be compared.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportMark {
    pub import: u64,
    pub step: ImportStep,
    pub result: StepResult,
}

impl Rule for ImportMark {
    fn object(&self) -> String {
        format!("import {}, {}", self.import, self.step)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let old = by_number(ctx, self.import)?;
        let mut progress = old.progress.clone().ok_or(ImportBlocker::Untracked.of(self.import))?;
        if let Some(missing) = old.next_step().filter(|next| *next < self.step) {
            return Err(ImportBlocker::StepMissing(missing).of(self.import).into());
        }

        let record = |skipped| StepRecord { step: self.step, at: ctx.at, skipped };
        progress.steps.retain(|known| known.step != self.step);
        match &self.result {
            StepResult::Passed => progress.steps.push(record(None)),
            StepResult::Skipped(reason) if reason.trim().is_empty() => {
                return Err(Refusal::ReasonMissing.into());
            }
            StepResult::Skipped(_)
                if self.step == ImportStep::Import && old.is_interrupted() && old.batches > 0 =>
            {
                return Err(ImportBlocker::Interrupted.of(self.import).into());
            }
            StepResult::Skipped(reason) => progress.steps.push(record(Some(reason.clone()))),
            StepResult::Failed => progress.steps.retain(|known| known.step < self.step),
        }

        let new = Import { progress: Some(progress), ..old.clone() };
        if new.releases_zones() && !old.releases_zones() {
            new.tlds.iter().try_for_each(|name| zone::publish_next_at_once(ctx, name))?;
        }
        ctx.replace(&IMPORT, &self.import, &old, &new)?;
        Ok(Reply::Ok)
    }
}
