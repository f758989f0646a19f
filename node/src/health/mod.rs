//! The health of this node: what its checks answer, and what it reports to the others.

mod drain;
pub mod query_rates;
mod readiness;
pub mod recent_warnings;
pub mod resources;
mod serving;
mod validity;

pub use drain::Drain;
pub use readiness::Readiness;
pub use serving::{NotServing, Replication, ServingQuery};
pub use validity::Validity;
