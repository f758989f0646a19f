//! What the public may see. All privacy decisions for WHOIS, RDAP and DAS are made here. There are also lists of
//! domains, for the users who run the registry.
//!
//! Everything here can be read without keys, so edge nodes can answer queries.

mod cache;
mod das;
mod domain;
mod domain_search;
mod host;
mod idn;
pub mod lists;
mod registrar;

pub use cache::{PollHead, ViewCache};
pub use das::{DasLookup, DasStatus, das};
pub use domain::{HostObject, NameServerView, PublicDomain, PublicDomainContact, domain};
pub use domain_search::{
    DOMAINS_MAX, DomainFilter, DomainItem, DomainPage, count_domains, count_up_to, domains,
};
pub use host::{PublicHost, host};
pub use idn::{parse_name, to_ascii, to_unicode};
pub use registrar::{PublicRegistrar, registrars};
