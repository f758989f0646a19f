//! The health of this node: what its checks answer, and what it reports to the others.

mod drain;
pub mod query_rates;
mod readiness;
pub mod recent_warnings;
pub mod resources;
mod serving;
mod serving_query;
mod validity;

pub use drain::Drain;
pub use readiness::Readiness;
pub use serving::{NotServing, Replication};
pub use serving_query::ServingQuery;
pub use validity::Validity;
