//! What staff can do with the registry. The HTTP API, `namingo-admin` and the control panel all use these declarations.
//!
//! An operation is a request struct, its reply, and one line in `catalog.rs` with its route and permission. It implements
//! [`Query`], [`Mutation`], [`Workflow`] or [`Stream`], and runs in a [`Context`]. Transports parse, authenticate and
//! render; the rules are in `registry`. The node provides everything else through [`NodeControl`].

mod approval;
mod audit;
mod billing;
mod catalog;
mod certificate;
mod cluster;
mod contact;
mod context;
mod date_time;
mod disclosure;
mod dispatch;
mod domain;
mod error;
mod host;
mod mail;
mod migration;
mod node_control;
mod openapi;
mod operation;
mod password;
mod preview;
mod registrar;
mod role;
mod secret_string;
mod services;
mod settings;
mod tld;
mod user;
mod verification;
mod zone;

pub use self::cluster::*;
pub use ::cluster::{CertificateError, ClientCertificate, command_hint};
pub use approval::*;
pub use audit::*;
pub use billing::*;
pub use catalog::*;
pub use certificate::*;
pub use contact::*;
pub use context::*;
pub use date_time::*;
pub use disclosure::*;
pub use dispatch::*;
pub use domain::*;
pub use error::*;
pub use host::*;
pub use mail::*;
pub use migration::*;
pub use node_control::*;
pub use openapi::*;
pub use operation::*;
pub use preview::*;
pub use registrar::*;
pub use registry::TimeSpan;
pub use role::*;
pub use secret_string::*;
pub use services::*;
pub use settings::*;
pub use tld::*;
pub use user::*;
pub use verification::*;
pub use zone::*;
