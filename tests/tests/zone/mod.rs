//! Zones at real name servers.

mod lost_names;
mod secondaries;
