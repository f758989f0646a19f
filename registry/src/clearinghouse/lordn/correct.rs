//! Staff correct a line that the Clearinghouse refuses, or give it up. The domain does not change.

use super::{LordnProof, LordnQueue, QueuedLine};
use crate::{
    CommandField, Refusal, Reply, RuleError,
    clearinghouse::{TmchError, is_smd_id},
    engine::{
        rule::{Rule, RuleContext},
        tables::LORDN_LINE,
    },
};
use serde::{Deserialize, Serialize};
use storage::Read;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LordnCorrect {
    pub queue: LordnQueue,
    pub correction: LineCorrection,
}

/// The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LineCorrection {
    /// The next file has the line again. What is `None` stays as it is.
    Change { roid: String, iana_id: Option<u32>, proof: Option<LordnProof> },
    /// The line is never reported.
    Discard { roid: String },
    /// The next file has all lines with errors again, because their cause was elsewhere.
    ReleaseAll,
}

impl Rule for LordnCorrect {
    fn object(&self) -> String {
        match &self.correction {
            LineCorrection::Change { roid, .. } => format!("{}: correct {roid}", self.queue),
            LineCorrection::Discard { roid } => format!("{}: discard {roid}", self.queue),
            LineCorrection::ReleaseAll => format!("{}: release all", self.queue),
        }
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        ctx.by.ensure_reason()?;
        let released = |old: &QueuedLine| QueuedLine { code: None, ..old.clone() };
        match &self.correction {
            LineCorrection::Change { roid, iana_id, proof } => {
                let old = self.waiting_line(ctx, roid)?;
                let mut new = released(&old);
                new.corrected_iana_id = iana_id.or(old.corrected_iana_id);
                if let Some(proof) = proof {
                    if proof.kind() != self.queue.kind || !is_well_formed(proof) {
                        return Err(TmchError::Proof.into());
                    }
                    new.line.proof = proof.clone();
                }
                self.queue.write_line(ctx, &old, Some(&new))?;
            }
            LineCorrection::Discard { roid } => {
                let old = self.waiting_line(ctx, roid)?;
                self.queue.write_line(ctx, &old, None)?;
            }
            LineCorrection::ReleaseAll => {
                for (zone, old) in self.queue.shared_lines(ctx)? {
                    zone.write_line(ctx, &old, Some(&released(&old)))?;
                }
            }
        }
        Ok(Reply::Ok)
    }
}

impl LordnCorrect {
    fn waiting_line(&self, db: &impl Read, roid: &str) -> Result<QueuedLine, RuleError> {
        let missing = || Refusal::NotFound { about: CommandField::Object, object: roid.to_owned() };
        let line = db.get(&LORDN_LINE, &self.queue.line_key(roid))?.ok_or_else(missing)?;
        if line.is_in_file { Err(TmchError::AwaitsLog.into()) } else { Ok(line) }
    }
}

fn is_well_formed(proof: &LordnProof) -> bool {
    match proof {
        LordnProof::SignedMark { smd_id } => is_smd_id(smd_id),
        LordnProof::Notice { id, .. } => id.len() == 27 && id.bytes().all(|b| b.is_ascii_hexdigit()),
        LordnProof::RecentDnlInsertion => true,
    }
}
