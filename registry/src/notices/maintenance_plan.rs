//! What staff say about a maintenance (RFC 9167 section 3.3).

use super::{NoticeError, TEXT_MAX, is_valid_text};
use crate::{DomainName, HttpUrl, Timestamp};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, fmt};
use words::words;

/// How many systems one maintenance can affect.
pub const SYSTEMS_MAX: usize = 20;
/// The longest name of a system, in characters.
const NAME_MAX: usize = 64;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MaintenancePlan {
    pub start: Timestamp,
    pub end: Timestamp,
    pub systems: Vec<AffectedSystem>,
    pub is_emergency: bool,
    pub description: Option<String>,
    /// A page with details.
    pub url: Option<String>,
    /// Empty: the whole registry.
    pub tlds: BTreeSet<DomainName>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AffectedSystem {
    /// Such as `EPP` or `RDAP`.
    pub name: String,
    pub impact: Impact,
}

words! {
    /// The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    pub enum Impact {
        Full = "full",
        Partial = "partial",
        None = "none",
    }
}

words! {
    /// Whether a maintenance has begun, and whether it has ended.
    pub enum MaintenanceStatus {
        Scheduled = "scheduled",
        Ongoing = "ongoing",
        Ended = "ended",
    }
}

impl MaintenancePlan {
    /// A planned outage of EPP.
    pub fn new(start: Timestamp, end: Timestamp) -> MaintenancePlan {
        let systems = vec![AffectedSystem { name: "EPP".into(), impact: Impact::Full }];
        MaintenancePlan {
            start,
            end,
            systems,
            is_emergency: false,
            description: None,
            url: None,
            tlds: BTreeSet::new(),
        }
    }

    /// The RFC's word.
    pub fn reason(&self) -> &'static str {
        if self.is_emergency { "emergency" } else { "planned" }
    }

    /// `scheduled`, `ongoing` or `ended`.
    pub fn status(&self, at: Timestamp) -> MaintenanceStatus {
        match at {
            _ if at < self.start => MaintenanceStatus::Scheduled,
            _ if at < self.end => MaintenanceStatus::Ongoing,
            _ => MaintenanceStatus::Ended,
        }
    }

    /// Whether any system becomes unavailable, if only at times.
    pub fn has_impact(&self) -> bool {
        self.systems.iter().any(|system| system.impact != Impact::None)
    }

    /// `EPP, RDAP`. Systems that stay available are named only if all do.
    pub fn system_names(&self) -> String {
        let has_impact = self.has_impact();
        let named = self.systems.iter().filter(|system| !has_impact || system.impact != Impact::None);
        named.map(|system| system.name.as_str()).collect::<Vec<_>>().join(", ")
    }

    pub(super) fn validate(&self) -> Result<(), NoticeError> {
        let names: BTreeSet<String> =
            self.systems.iter().map(|system| system.name.to_ascii_lowercase()).collect();
        let has_systems = (1..=SYSTEMS_MAX).contains(&names.len())
            && names.len() == self.systems.len()
            && names.iter().all(|name| is_valid_text(name, NAME_MAX) && !name.contains('\n'));
        let is_url = |text: &str| {
            is_valid_text(text, TEXT_MAX) && HttpUrl::parse(text).is_some_and(HttpUrl::is_encoded)
        };

        let checks = [
            (self.start < self.end, NoticeError::EndBeforeStart),
            (has_systems, NoticeError::Systems),
            (self.description.as_deref().is_none_or(|text| is_valid_text(text, TEXT_MAX)), NoticeError::Text),
            (self.url.as_deref().is_none_or(is_url), NoticeError::Url),
        ];
        checks.into_iter().find(|(is_valid, _)| !is_valid).map_or(Ok(()), |(_, error)| Err(error))
    }
}

impl fmt::Display for MaintenancePlan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} maintenance of {} from {} to {}",
            self.reason(),
            self.system_names(),
            self.start,
            self.end
        )
    }
}
