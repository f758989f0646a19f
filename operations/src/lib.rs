//! What staff can do with the registry. The HTTP API, `namingo-admin` and the control panel all use these declarations.
//!
//! An operation is a request struct, its reply, and one line in `catalog.rs` with its route and permission. It implements
//! [`Query`], [`Mutation`], [`Workflow`] or [`Stream`], and runs in a [`Context`]. Transports parse, authenticate and
//! render; the rules are in `registry`. The node provides everything else through [`NodeControl`].

mod any_script;
mod api_error;
mod approval;
mod audit;
mod billing;
mod branding;
mod catalog;
mod cluster;
mod command_effects_preview;
mod contact;
mod contact_search;
mod context;
mod date_time;
mod disclosure;
mod dispatch;
mod domain;
mod duties;
mod host;
mod mail_queue_and_bounces;
mod migration;
mod node_control_trait;
mod openapi;
mod operation_traits;
mod parse_certificates_and_networks;
mod password_hasher;
mod privacy;
mod registrar;
mod repository_settings;
mod role;
mod secret_string;
mod shared_services;
mod tld;
mod user;
mod user_invitation;
mod verification_cases;
mod zone;

pub use self::cluster::*;
pub use ::cluster::{CertificateError, ClientCertificate, command_hint};
pub use api_error::*;
pub use approval::*;
pub use audit::*;
pub use billing::*;
pub use branding::*;
pub use catalog::*;
pub use command_effects_preview::*;
pub use contact::*;
pub use contact_search::*;
pub use context::*;
pub use date_time::*;
pub use disclosure::*;
pub use dispatch::*;
pub use domain::*;
pub use duties::*;
pub use host::*;
pub use mail_queue_and_bounces::*;
pub use migration::*;
pub use node_control_trait::*;
pub use openapi::*;
pub use operation_traits::*;
pub use parse_certificates_and_networks::*;
pub use privacy::*;
pub use registrar::*;
pub use registry::TimeSpan;
pub use repository_settings::*;
pub use role::*;
pub use secret_string::*;
pub use shared_services::*;
pub use tld::*;
pub use user::*;
pub use user_invitation::*;
pub use verification_cases::*;
pub use zone::*;
