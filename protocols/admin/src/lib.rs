//! The operator's API: JSON over HTTP/1.1, on a Unix socket in the node's directory and over mutual TLS.
//!
//! Every operation is `POST /v1/NAME` with a JSON object, and is answered by a JSON value. [`wire`] defines both for
//! client and server. [`server`] answers requests from any [`registry::Backend`], [`client`] sends them. Writes are
//! commands of [`registry::Actor::Operator`], and are carried out like those of registrars. Reads are linearizable.
//!
//! The node provides consensus ([`NodeControl`]), sealing keys ([`KeyControl`]) and backups ([`BackupControl`]).
//! `namingo-admin` decides how to show results.

pub mod client;
mod drill_report;
pub mod label_csv;
pub mod payment_reference;
pub mod server;
pub mod wire;

pub use client::{CallError, Client};
pub use cluster::{CertificateError, ClientCertificate, command_hint};
pub use drill_report::drill_report_html;
pub use server::{
    BackupControl, ClusterMembership, DrillControl, KeyControl, MailControl, NodeControl, NodeKeys,
    PolicyFile, Server, Services, SocketError, TlsSocket, UnixSocket, each_operation, invoice_xml,
    list_changes, pinned_certificate, read_policy,
};

/// The prefix of every operation's path.
const PREFIX: &str = "/v1/";
/// Maximum length of a path in a Unix socket address, in bytes (`sun_path` without its final zero).
const SOCKET_PATH_MAX: usize = 107;
