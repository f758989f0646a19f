//! Reserves, blocks or releases many labels in one command, so that they need only one approval.

use super::reserve_label::{ReservationType, ReserveLabel, UnreserveLabel};
use crate::{
    Command, Refusal, Reply, RuleError,
    engine::rule::{Rule, RuleContext},
};
use serde::{Deserialize, Serialize};

/// The same change for several labels of a TLD. If one of them is refused, all are.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LabelBatch {
    pub tld: String,
    pub labels: Vec<String>,
    pub kind: ReservationType,
    /// The note of the reservations; `None` releases the labels.
    pub note: Option<String>,
}

impl LabelBatch {
    /// How many labels one command can have.
    pub const LABELS_MAX: usize = 1000;

    /// The command that makes this change for one label.
    pub fn command_for(&self, label: &str) -> Command {
        let tld = self.tld.clone();
        let label = label.to_owned();
        let kind = self.kind;
        match self.note.clone() {
            Some(note) => Command::ReserveLabel(ReserveLabel { tld, label, kind, note }),
            None => Command::UnreserveLabel(UnreserveLabel { tld, label, kind }),
        }
    }
}

impl Rule for LabelBatch {
    fn object(&self) -> String {
        self.tld.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        if !(1..=Self::LABELS_MAX).contains(&self.labels.len()) {
            let reason = format!("1 to {} at a time", Self::LABELS_MAX);
            return Err(Refusal::TldInvalid { field: "labels".into(), reason }.into());
        }
        for label in &self.labels {
            self.command_for(label).rule().ok_or(Refusal::NothingToDo)?.apply(ctx)?;
        }
        Ok(Reply::Ok)
    }
}
