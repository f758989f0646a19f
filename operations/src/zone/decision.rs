//! The operator's decisions about the publication of a zone.

use crate::{ApiError, Context, Mutation, operation::Prepared};
use registry::{Command, zone};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Freezes or unfreezes a zone, approves or discards the changes that a check stopped, or raises its serial.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DecideZone {
    /// The name of the zone.
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub zone: String,
    /// What to do.
    pub decision: PublicationDecision,
    /// Why this is done. The journal keeps it.
    #[serde(default)]
    pub reason: String,
}

impl Mutation for DecideZone {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let decision = match self.decision {
            PublicationDecision::Freeze => zone::ZoneDecision::Freeze,
            PublicationDecision::Thaw => zone::ZoneDecision::Unfreeze,
            PublicationDecision::Approve => zone::ZoneDecision::Approve,
            PublicationDecision::Discard => zone::ZoneDecision::Discard,
            PublicationDecision::After(serial) => zone::ZoneDecision::RaiseSerial(serial),
        };
        let decide = zone::ZoneDecide { zone: self.zone, decision };
        Ok(Prepared::with_optional_reason(Command::ZoneDecide(decide), self.reason))
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum PublicationDecision {
    Freeze,
    Thaw,
    Approve,
    Discard,
    /// The next serial must be higher than this one.
    After(u32),
}
