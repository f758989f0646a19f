//! The leader records what the Clearinghouse has answered to a file.

use super::{LordnQueue, LordnState, QueuedLine};
use crate::{
    DomainName, Reply, RuleError, Timestamp,
    clearinghouse::TmchError,
    duties::DeliveryStep,
    engine::{
        rule::{Rule, RuleContext},
        tables::LORDN_FILE,
    },
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::StorageError;

/// Result codes from here on are errors (RFC 9361 section 6.3.1.1).
const FIRST_ERROR: u16 = 4000;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LordnRecord {
    pub queue: LordnQueue,
    pub created: Timestamp,
    pub step: LordnStep,
}

/// The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LordnStep {
    Upload {
        transaction: String,
    },
    /// The final answer. `codes` has the warnings and errors, by ROID.
    Close {
        is_accepted: bool,
        receipt: String,
        codes: BTreeMap<String, u16>,
    },
    /// It will be tried again.
    Fail {
        error: String,
    },
}

impl Rule for LordnRecord {
    fn object(&self) -> String {
        let step = match self.step {
            LordnStep::Upload { .. } => "uploaded",
            LordnStep::Close { is_accepted: true, .. } => "accepted",
            LordnStep::Close { .. } => "rejected",
            LordnStep::Fail { .. } => "failed",
        };
        format!("{}, {}: {step}", self.queue, self.created)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let newest = self.queue.newest_file(ctx)?;
        let old =
            newest.filter(|it| it.created == self.created && it.state.is_open()).ok_or(TmchError::Changed)?;

        let mut new = old.clone();
        new.error = None;
        match &self.step {
            LordnStep::Upload { transaction } => {
                new.state = LordnState::Uploaded { transaction: transaction.clone() }
            }
            LordnStep::Close { is_accepted, receipt, codes } => {
                new.state = if *is_accepted { LordnState::Accepted } else { LordnState::Rejected };
                new.receipt = Some(DeliveryStep::kept_text(receipt));
                new.codes = self.close_lines(ctx, *is_accepted, codes)?;
            }
            LordnStep::Fail { error } => new.error = Some(DeliveryStep::kept_text(error)),
        }
        ctx.set_row(&LORDN_FILE, &self.queue.file_key(self.created), Some(&old), Some(&new))?;
        Ok(Reply::Ok)
    }
}

impl LordnRecord {
    /// Removes the lines of an accepted file. Those of a rejected one all wait again. Returns the codes by domain.
    fn close_lines(
        &self,
        ctx: &mut RuleContext<'_>,
        is_accepted: bool,
        codes: &BTreeMap<String, u16>,
    ) -> Result<Vec<(DomainName, u16)>, StorageError> {
        let mut sent = Vec::new();
        for zone in self.queue.sharing(ctx)? {
            // Before zones shared their files, each could have an open one.
            if zone == self.queue || !zone.newest_file(ctx)?.is_some_and(|file| file.state.is_open()) {
                let lines = zone.lines(ctx)?.into_iter().filter(|line| line.is_in_file);
                sent.extend(lines.map(|line| (zone.clone(), line)));
            }
        }

        let mut by_domain = Vec::new();
        for (zone, old) in sent {
            let code = codes.get(&old.line.roid).copied();
            by_domain.extend(code.map(|code| (old.line.domain.clone(), code)));

            let code = code.filter(|code| *code >= FIRST_ERROR);
            let waiting = QueuedLine { is_in_file: false, code, ..old.clone() };
            zone.write_line(ctx, &old, (!is_accepted || code.is_some()).then_some(&waiting))?;
        }
        Ok(by_domain)
    }
}
