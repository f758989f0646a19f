//! The state of a name, as the API has it.

use crate::values::Open;
use registry::{
    DomainName,
    domain::{NameCondition, NameState, name_state},
    tld::{self, NameLocation},
    zone::DnsState,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::{StorageError, View};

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

impl NameStateView {
    /// The state of a name that is not registered, if the zone still has it.
    pub(super) fn of_purged(view: &View, name: &str) -> Result<Option<NameStateView>, StorageError> {
        let Ok(name) = DomainName::parse(name) else { return Ok(None) };
        // A TLD inside another one is delegated without a domain.
        if !matches!(tld::locate(view, &name)?, NameLocation::Registrable { .. }) {
            return Ok(None);
        }
        let state = name_state(view, &name)?;
        let is_delegated = matches!(state.dns.state, DnsState::Leaving | DnsState::Withheld);
        Ok(is_delegated.then(|| NameStateView::from(&state)))
    }

    /// Whether the published zone has the name, in English.
    pub fn describe_dns(&self) -> String {
        let text = self.dns.known().map_or(self.dns.as_str(), |known| known.meaning());
        let waits =
            matches!(self.dns.known(), Some(DnsState::Outdated | DnsState::Leaving | DnsState::Entering));
        if waits && self.is_zone_paused {
            return format!("{text}; the zone is paused, and `zone status` says why");
        }
        text.to_owned()
    }

    /// The conditions in English.
    pub fn describe_conditions(&self) -> String {
        let words: Vec<_> = self.conditions.iter().map(|it| it.as_str().replace('_', " ")).collect();
        if words.is_empty() { "active".to_owned() } else { words.join(", ") }
    }
}
