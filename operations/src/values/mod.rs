//! The values that many requests and replies share, and their parsers.
//!
//! This folder may not declare an operation.

pub(crate) mod any_script;
pub(crate) mod certificate;
mod date_time;
pub(crate) mod name_lists;
pub(crate) mod network;
pub(crate) mod object_lists;
mod open_word;
pub mod phone_number;
mod secret_string;
mod tax_period;

pub use certificate::*;
pub use date_time::*;
pub use name_lists::*;
pub use object_lists::OBJECTS_LISTED_DEFAULT;
pub use open_word::*;
pub use secret_string::*;
pub use tax_period::TaxPeriod;

// For the panel, which may not depend on `config`.
pub use config::{CertificateError, ClientCertificate, command_hint};
