//! Checks whether the registry is ready. The CLI, the control panel and the metric all show these findings.
//!
//! The node makes the [`Observations`]. The modules for the five groups of checks compare them with the state.

mod accept;
mod address_checks;
mod budget_checks;
mod cluster_checks;
mod data_checks;
mod dns_checks;
mod failure_watch;
mod finding;
mod finding_text;
mod growth_checks;
mod icann_checks;
mod incident_checks;
mod node_problems;
mod observations;
mod own_names;
mod peer_checks;
mod run;
mod service_checks;
mod tmch_check;
mod user_checks;
mod value_check;

pub use accept::*;
pub use failure_watch::FailureWatch;
pub use finding::*;
pub use finding_text::{FilledVariable, FindingText, TextValue};
pub use observations::*;
pub use run::*;
pub(crate) use value_check::ValueCheck;
