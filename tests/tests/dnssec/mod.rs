//! DNSSEC with real programs: Knot, BIND and NSD run generated configurations, and Unbound validates from a test root.

mod ds_automation;
mod generated_configs;
mod rollovers;
pub mod servers;
pub mod signed_registry;
