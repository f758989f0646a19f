//! The jobs that publish zones, notify their name servers and check them.
//!
//! They may not know which records a name gets. `registry::zone` decides that.

pub(crate) mod dns_checks;
pub(crate) mod dnssec_metrics;
pub(crate) mod notify;
mod publish;
