//! The transport of the admin API: JSON over HTTP/1.1, on a Unix socket in the node's directory and over mutual TLS.
//!
//! Every operation is `POST /v1/NAME` with a JSON object, and the response is a JSON value. The crate [`operations`]
//! declares and runs them. [`server`] authenticates callers and limits their requests; [`client`] sends requests.

pub mod client;
pub mod server;
mod size_limits;

pub use client::{CallError, Client, EndpointError};
pub use server::{Server, SocketError, TlsSocket, UnixSocket};

/// Maximum length of a path in a Unix socket address, in bytes (`sun_path` without its final zero).
const SOCKET_PATH_MAX: usize = if cfg!(target_os = "linux") { 107 } else { 103 };
