//! The leader records how far a delivery has come.
//!
//! A deposit is uploaded under temporary names that contain its attempt. Only after [`DeliveryStep::Stage`] is committed
//! do the files get their final names. A former leader can't commit that step, and a new one finishes the renaming
//! instead of starting again. So the final names never belong to two attempts.

use super::{
    Channel, DeliveredFile, Delivery, DeliveryId, DeliveryKind, DeliveryReceipt, DeliveryState, PARTS_MAX,
    REPORT_BYTES_MAX, invalid, queue_deposit_report, write,
};
use crate::{
    Reply, RuleError, Timestamp,
    engine::rule::{Rule, RuleContext},
};
use serde::{Deserialize, Serialize};

/// The longest message that is kept, in characters.
const MESSAGE_MAX: usize = 600;
const WARNINGS_MAX: usize = 10;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeliveryRecord {
    pub id: DeliveryId,
    /// [`Delivery::attempt`] as the leader knows it; 0 if there is no record.
    pub attempt: u32,
    pub step: DeliveryStep,
}

/// The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DeliveryStep {
    /// Begins the next attempt of a deposit.
    Start {
        revision: u16,
        watermark: Timestamp,
    },
    /// The files are on the server, in the order in which they are renamed.
    Stage {
        files: Vec<DeliveredFile>,
        report: String,
        warnings: Vec<String>,
    },
    Deliver {
        code: Option<u16>,
        message: String,
    },
    Reject {
        code: Option<u16>,
        message: String,
    },
    /// It will be tried again.
    Fail {
        error: String,
    },
}

impl DeliveryStep {
    /// A receiver's or a program's text as it is kept: one line of limited length.
    pub fn kept_text(text: &str) -> String {
        let words = text.split(|c: char| c.is_whitespace() || c.is_control()).filter(|word| !word.is_empty());
        words.collect::<Vec<_>>().join(" ").chars().take(MESSAGE_MAX).collect()
    }
}

impl Rule for DeliveryRecord {
    fn object(&self) -> String {
        let step = match self.step {
            DeliveryStep::Start { .. } => "started",
            DeliveryStep::Stage { .. } => "uploaded",
            DeliveryStep::Deliver { .. } => "delivered",
            DeliveryStep::Reject { .. } => "rejected",
            DeliveryStep::Fail { .. } => "failed",
        };
        format!("{}: {step}", self.id)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let old = self.id.load(ctx)?;
        let current = old.clone().unwrap_or_default();
        let new = if current.attempt == self.attempt { self.after(current, ctx.at) } else { None };
        let new =
            new.ok_or_else(|| invalid(format!("the {} has moved on since this step began", self.id)))?;
        write(ctx, &self.id, old.as_ref(), &new)?;
        if self.id.kind == DeliveryKind::Deposit {
            queue_deposit_report(ctx, &self.id.tld, self.id.period)?;
        }
        Ok(Reply::Ok)
    }
}

impl DeliveryRecord {
    /// The record after the step. `None`: the step doesn't follow from its state.
    fn after(&self, old: Delivery, at: Timestamp) -> Option<Delivery> {
        use DeliveryState::{Delivered, Queued, Rejected, Staged, Uploading};
        let is_report = self.id.kind.channel() == Channel::IcannApi;
        let last_state = if is_report { Queued } else { Staged };
        let receipt = |code: &Option<u16>, message: &str| {
            Some(DeliveryReceipt { at, code: *code, message: DeliveryStep::kept_text(message) })
        };

        match (&self.step, old.state) {
            (_, Delivered | Rejected) => None,
            (DeliveryStep::Start { revision, watermark }, state) => {
                // some files of a staged attempt may have their final names already
                let lowest = old.revision.saturating_add(u16::from(state == Staged));
                (!is_report && *revision >= lowest).then(|| Delivery {
                    revision: *revision,
                    attempt: old.attempt.saturating_add(1),
                    state: Uploading,
                    watermark: Some(*watermark),
                    error: old.error,
                    ..Delivery::default()
                })
            }
            (DeliveryStep::Stage { files, report, warnings }, Uploading)
                if files.len() <= 2 * PARTS_MAX && report.len() <= REPORT_BYTES_MAX =>
            {
                let warnings =
                    warnings.iter().take(WARNINGS_MAX).map(|it| DeliveryStep::kept_text(it)).collect();
                Some(Delivery { state: Staged, files: files.clone(), body: report.clone(), warnings, ..old })
            }
            (DeliveryStep::Deliver { code, message }, state) if state == last_state => {
                Some(Delivery { state: Delivered, receipt: receipt(code, message), error: None, ..old })
            }
            (DeliveryStep::Reject { code, message }, Queued) if is_report => {
                Some(Delivery { state: Rejected, receipt: receipt(code, message), error: None, ..old })
            }
            (DeliveryStep::Fail { error }, _) => {
                Some(Delivery { error: Some(DeliveryStep::kept_text(error)), ..old })
            }
            _ => None,
        }
    }
}
