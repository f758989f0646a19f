//! Tests the operator's API on existing TLDs and domains.

mod billing;
mod domain_lifecycle;
mod domain_staff_actions;
mod domains_hosts_contacts;
mod failed_registrar;
mod inner_tlds;
mod policy_files;
