//! The answers of WHOIS, RDAP and DAS. They come from [`crate::public`] rows alone, so an edge and a voter give the same.
//! An overdue task shows in them once the leader has run it.
//!
//! There are also lists and look-ups for the control panel, which never reads a table itself.

mod cache;
mod contested_names;
mod das_availability;
mod domain_search;
mod drop_list;
mod encoded_form;
mod expiry_counts;
mod freeze_expiries;
pub mod paged_lists;
mod portfolio;
mod public_contact;
mod public_domain;
mod public_host;
mod public_registrar;
mod public_search;
pub mod roid_search;
mod row_lookups;
mod search_pattern;

pub use cache::{PollHead, REGISTRAR_TABLES, ViewCache};
pub use contested_names::may_be_contested;
pub use das_availability::{DasLookup, DasStatus, das};
pub use domain_search::{
    DOMAINS_MAX, DomainFilter, DomainItem, DomainPage, MatchingNames, UNVERIFIED, count_domains, count_up_to,
    domains, domains_by_expiry,
};
pub use drop_list::{DROP_LIST_MAX, DroppingName, drop_fee, drop_list};
pub use encoded_form::EncodedForm;
pub use expiry_counts::expiries_by_week;
pub use freeze_expiries::freeze_expiries;
pub use portfolio::{ExpiredDomain, domains_per_tld, expired_domains};
pub use public_contact::{PublicEntity, entity};
pub use public_domain::{HostObject, NameServerView, PublicDomain, PublicDomainContact, domain};
pub use public_host::{PublicHost, host};
pub use public_registrar::{PublicRegistrar, active_registrars, registrars};
pub use public_search::{
    NameServerFilter, PAGE_SIZE, SearchPage, SearchPosition, SearchQuery, SearchResult, search,
};
pub use row_lookups::{
    all_contacts, contact_by_id, domains_of_contact, domains_of_host, domains_of_host_near, journal_after,
    journal_outcomes, journal_row, log_index, recent_journal_row, recent_svtrids, seller, state_time,
    zone_state,
};
pub use search_pattern::{Pattern, PatternError};
