//! What the public may see. All privacy decisions for WHOIS, RDAP and DAS are made here. There are also lists and
//! look-ups for the control panel, which never reads a table itself.
//!
//! Everything here can be read without keys, so edge nodes can answer queries.

mod cache;
mod das;
mod domain;
mod domain_search;
mod expiries;
mod host;
mod idn;
pub mod lists;
mod lookup;
mod registrar;

pub use cache::{PollHead, ViewCache};
pub use das::{DasLookup, DasStatus, das};
pub use domain::{HostObject, NameServerView, PublicDomain, PublicDomainContact, domain};
pub use domain_search::{
    DOMAINS_MAX, DomainFilter, DomainItem, DomainPage, count_domains, count_up_to, domains,
};
pub use expiries::expiries_by_week;
pub use host::{PublicHost, host};
pub use idn::{parse_name, to_ascii, to_unicode};
pub use lookup::{
    contact_by_id, domains_of_contact, domains_of_host, journal_outcomes, journal_row, log_index, seller,
    state_time, zone_state,
};
pub use registrar::{PublicRegistrar, registrars};
