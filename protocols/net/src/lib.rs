//! What all servers of a node share below their protocols: listeners with limits, TLS, graceful shutdown, a line
//! reader, HTTP connections, fair scheduling, and the services' metrics.
//!
//! Not here: EPP, WHOIS, RDAP and DAS themselves (see the crates next to this one), mutual TLS between the nodes of a
//! cluster (`raft`), and configuration files (`node`).

mod access;
mod client_cert;
mod fair;
pub mod http;
mod line;
mod listen;
pub mod metrics;
mod patient;
mod proxy;
mod rate;
mod shutdown;
mod source;
mod timing;
pub mod tls;
mod turns;
mod waiting;

pub use access::Access;
pub use client_cert::Fingerprint;
pub use line::{LineError, Lines};
pub use listen::{BindError, Limits, Listener, Patience, Peer, Plain, Tls, TlsInfo, Transport};
pub use metrics::{Answers, Commands, Cut, Metrics, Service};
pub use patient::Patient;
pub use rate::{Allowance, Queries, Rates};
pub use shutdown::{Shutdown, Trigger, shutdown};
pub use source::{Admitted, Sources, block_of, neighbourhood_of};
pub use turns::{Member, Turns};
pub use waiting::{Over, Waiting};
