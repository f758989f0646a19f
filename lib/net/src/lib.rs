//! What all servers of a node share below their protocols: listeners with limits, TLS, graceful shutdown, a line
//! reader, HTTP connections, fair scheduling, routing to partitions, and the services' metrics.
//!
//! Not here: EPP, WHOIS, RDAP and DAS themselves (see the crates next to this one), mutual TLS between the nodes of a
//! cluster (`raft`), and configuration files (`node`).

mod bearer_token;
mod blocking_work;
mod client_cert_fingerprint;
mod connection_deadline;
mod connections_per_source;
mod fair_queue;
mod fair_scheduler;
mod handshake_log;
mod histogram;
pub mod http_connection;
mod line_reader;
mod listener;
mod log_limit;
pub mod metrics;
mod network_access_list;
mod partitions;
mod proxy_protocol;
mod rate_limit;
mod shutdown;
mod throttle_table;
pub mod tls;
mod transfer_time;
mod write_timeout;

pub use bearer_token::bearer_token;
pub use blocking_work::{StreamThread, blocking, blocking_stream, poll_blocking, uncounted};
pub use client_cert_fingerprint::Fingerprint;
pub use connection_deadline::{ConnectionDeadline, Interrupted};
pub use connections_per_source::{SourceLimiter, SourcePermit, neighbourhood_of, source_block};
pub use fair_scheduler::{FairScheduler, SchedulerHandle};
pub use handshake_log::note_own_probe;
pub use line_reader::{LineError, LineReader};
pub use listener::{
    BindError, ClientTimeouts, Listener, ListenerLimits, Peer, PlainTcp, Tls, TlsInfo, Transport,
};
pub use metrics::{CloseReason, CommandMetrics, Metrics, ResponseMetrics, Service};
pub use network_access_list::AccessList;
pub use partitions::{Backends, PARTITIONS_MAX, PartitionSet, Partitions, Route, Routes, Selection};
pub use rate_limit::{
    NetworkRule, NetworkTraffic, QueryLimiters, QueryRates, RateLimit, RateLimiter, enclosing_network,
};
pub use shutdown::{Shutdown, ShutdownTrigger, shutdown};
pub use throttle_table::ThrottleTable;
pub use transfer_time::transfer_time;
pub use write_timeout::WriteTimeout;
