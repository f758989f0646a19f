//! Merges reports into one case. It gets their domains, evidence and attachments, and they are closed as duplicates.

use super::{CaseOutcome, CaseState, CaseStep, DomainCase, load, load_all, measures, write};
use crate::engine::{
    outcome::Reply,
    refusal::{Refusal, RuleError},
    rule::{Rule, RuleContext},
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DomainCasesMerge {
    /// The reports.
    pub numbers: BTreeSet<u64>,
    /// The case that stays open.
    pub into: u64,
}

impl Rule for DomainCasesMerge {
    fn object(&self) -> String {
        format!("case {}", self.into)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let old = load(ctx, self.into)?;
        old.ensure_open(self.into)?;

        let mut new = old.clone();
        for (number, report) in load_all(ctx, &self.numbers)? {
            // A measure belongs to its case's number, and an order has its own reference and deadline.
            if number == self.into || report.state != CaseState::New || !report.category.is_abuse() {
                return Err(Refusal::CaseNotMergeable { number }.into());
            }
            new.absorb(ctx, number, &report)?;

            let mut closed = DomainCase {
                state: CaseState::Closed,
                due: None,
                alert: None,
                attachments: Vec::new(),
                ..report.clone()
            };
            closed.log(ctx, CaseStep::MergedInto { case: self.into }, None, Vec::new());
            closed.log(ctx, CaseStep::Closed { outcome: CaseOutcome::Duplicate }, None, Vec::new());
            write(ctx, number, Some(&report), &closed)?;
        }

        write(ctx, self.into, Some(&old), &new)?;
        Ok(Reply::Ok)
    }
}

impl DomainCase {
    fn absorb(&mut self, ctx: &RuleContext<'_>, number: u64, report: &DomainCase) -> Result<(), RuleError> {
        let added = measures::select(ctx, report, &[], |it| self.domains.iter().all(|own| own.id != it.id))?;
        let names: Vec<String> = added.iter().map(|place| report.domains[*place].name.to_string()).collect();
        if !names.is_empty() {
            self.add_domains(ctx, &names)?;
        }

        // Merging must not put off a deadline of staff. That of a referred case is the registrars'.
        let needs_staff = self.state != CaseState::Referred && (self.due.is_some() || !names.is_empty());
        if let Some(due) = report.due.filter(|due| needs_staff && self.due.is_none_or(|own| *due < own)) {
            self.set_deadline(ctx, due);
        }

        for entry in &report.history {
            let step = match entry.step {
                CaseStep::Opened => CaseStep::Merged { case: number },
                CaseStep::Merged { .. } => entry.step,
                _ if entry.document.is_some() => CaseStep::Note,
                _ => continue,
            };
            self.ensure_room_in_history()?;
            self.log(ctx, step, entry.document, Vec::new());
        }

        self.attachments.extend(report.attachments.iter().cloned());
        Ok(self.ensure_attachments_fit()?)
    }
}
