//! The health of this node: what its checks answer, and what it reports to the others.

mod consensus_report;
mod drain;
pub mod load_rates;
mod not_serving;
pub mod query_rates;
mod readiness;
pub mod recent_warnings;
mod replication;
pub mod resources;
mod serving;
mod serving_query;
mod validity;

pub use consensus_report::consensus_report;
pub use drain::Drain;
pub use not_serving::NotServing;
pub use readiness::{NotReady, Readiness};
pub use replication::Replication;
pub use serving_query::ServingQuery;
pub use validity::Validity;
