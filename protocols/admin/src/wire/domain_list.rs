//! Lists and counts domains, page by page.

use super::{DateTime, Operation};
use serde::{Deserialize, Serialize};

/// The filter criteria. An absent field matches everything.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct DomainCriteria {
    /// Part of the name. With a `*` at the end, the beginning of the name.
    pub name: Option<String>,
    pub zone: Option<String>,
    /// The clID of the sponsor.
    pub registrar: Option<String>,
    /// An EPP status, such as `serverHold` or `redemptionPeriod`.
    pub status: Option<String>,
    /// The earliest expiry, inclusive.
    pub expires_from: Option<DateTime>,
    /// The latest expiry, exclusive.
    pub expires_before: Option<DateTime>,
    pub name_server: Option<String>,
    /// The handle of a contact, in any role.
    pub contact: Option<String>,
}

/// Lists domains, sorted by name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct ListDomains {
    pub filter: DomainCriteria,
    /// [`DomainListPage::next`] of the previous page.
    pub from: Option<String>,
    /// The default is 100, the maximum 1000.
    pub most: Option<u16>,
}

/// One request examines only part of the state. So a page may be short or empty although there are more.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DomainListPage {
    pub domains: Vec<DomainListItem>,
    /// Where the next page begins; `None`: this is the last one.
    pub next: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DomainListItem {
    pub name: String,
    pub registrar: String,
    pub statuses: Vec<String>,
    pub created: DateTime,
    pub expiry: DateTime,
}

/// Counts part of the domains. Repeat with `next` and add up the answers until there is no `next`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct CountDomains {
    pub filter: DomainCriteria,
    pub from: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DomainsCounted {
    pub count: u64,
    pub next: Option<String>,
}

impl Operation for ListDomains {
    const NAME: &'static str = "domain/list";
    type Reply = DomainListPage;
}

impl Operation for CountDomains {
    const NAME: &'static str = "domain/count";
    type Reply = DomainsCounted;
}
