//! Connections between nodes: mutual TLS over TCP, with many requests at a time. A frame has a length (u32, big
//! endian), a request number (u64) and a payload.
//!
//! Connections are kept open, so that an election needs no handshakes. If the network silently drops a connection,
//! missing acknowledgements reveal it, and it is replaced.

mod client;
mod frame;
mod revocation;
mod server;
mod socket;

pub use client::TlsNetwork;
pub use revocation::{CertificateStatusFn, PeerCertificateStatus};
pub use server::{HandshakePermitFn, NodeIdFn, PeerAcceptor, RejectedPeerCallback, serve};
