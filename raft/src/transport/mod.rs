//! Connections between nodes: mutual TLS over TCP, with many requests at a time. A frame has a length (u32, big
//! endian), a request number (u64) and a payload.
//!
//! Connections are kept open, so that an election needs no handshakes. If the network silently drops a connection,
//! missing acknowledgements reveal it, and it is replaced.
//!
//! The protocol is our own because gRPC would add a large dependency, and a second encoding beside the log's.

mod certificate_recheck;
mod client;
mod connection;
mod frame;
mod peer_address;
mod peer_socket;
mod round_trip;
mod server;
mod simulated_distance;
mod socket_options;

pub use certificate_recheck::{CertificateStatusFn, PeerCertificateStatus};
pub use client::TlsNetwork;
pub use server::{HandshakePermitFn, NodeIdFn, PeerAcceptor, RejectedPeerCallback, serve};
pub use simulated_distance::SimulatedRoundTripFn;
