//! The state of a name, as the API has it.

use crate::Open;
use registry::{
    domain::{NameCondition, NameState},
    zone::DnsState,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NameStateView {
    /// What is true of it, such as `server_hold` or `pending_transfer`, the most important first. Empty if it is simply
    /// active.
    pub conditions: Vec<Open<NameCondition>>,
    /// What the published zone has. In it: `published`, `outdated`, `leaving`, `withheld`. Not in it: `absent`, `entering`,
    /// `unserved`. Unknown: `rebuilding`.
    pub dns: Open<DnsState>,
    /// The zone's serial of which that is true.
    pub serial: Option<u32>,
    /// Whether the next serial waits for staff or for an import.
    pub is_zone_paused: bool,
}

impl From<&NameState> for NameStateView {
    fn from(state: &NameState) -> NameStateView {
        NameStateView {
            conditions: state.conditions.iter().map(|(condition, _)| Open::from(*condition)).collect(),
            dns: state.dns.state.into(),
            serial: state.dns.serial,
            is_zone_paused: state.dns.is_paused,
        }
    }
}
