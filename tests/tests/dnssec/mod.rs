//! DNSSEC with real programs: Knot, BIND and NSD run generated configurations, and Unbound validates from a test root.

mod child_signers;
pub mod ds_automation;
mod ds_lifecycle;
mod generated_configs;
mod keystore;
mod rollovers;
mod running_servers;
pub mod servers;
pub mod signed_registry;
