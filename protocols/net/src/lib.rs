//! What all servers of a node share below their protocols: listeners with limits, TLS, graceful shutdown, a line
//! reader, HTTP connections, fair scheduling, and the services' metrics.
//!
//! Not here: EPP, WHOIS, RDAP and DAS themselves (see the crates next to this one), mutual TLS between the nodes of a
//! cluster (`raft`), and configuration files (`node`).

mod access_list;
mod client_cert;
mod deadline;
mod fair_queue;
mod fair_scheduler;
mod histogram;
pub mod http;
mod line_reader;
mod listener;
pub mod metrics;
mod proxy_protocol;
mod rate_limit;
mod shutdown;
mod source_limit;
pub mod tls;
mod write_timeout;

pub use access_list::AccessList;
pub use client_cert::Fingerprint;
pub use deadline::{ConnectionDeadline, Interrupted};
pub use fair_scheduler::{FairScheduler, SchedulerHandle};
pub use line_reader::{LineError, LineReader};
pub use listener::{
    BindError, ClientTimeouts, Listener, ListenerLimits, Peer, PlainTcp, Tls, TlsInfo, Transport,
};
pub use metrics::{CloseReason, CommandMetrics, Metrics, ResponseMetrics, Service};
pub use rate_limit::{QueryRates, RateLimit, RateLimiter};
pub use shutdown::{Shutdown, ShutdownTrigger, shutdown};
pub use source_limit::{SourceLimiter, SourcePermit, neighbourhood_of, source_block};
pub use write_timeout::WriteTimeout;
