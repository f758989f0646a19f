//! An EPP client as a registrar would use it, for any server: connects over TLS, logs in with the services that the
//! greeting offers, and returns responses as trees of elements.
//!
//! It shares no code with this project's server, so that each can reveal mistakes in the other.

mod deadline;
pub mod frame;
mod response;
mod server;
mod session;
mod tls;
mod xml;

pub use response::EppResponse;
pub use server::Server;
pub use session::{Login, Session};
pub use tls::{Identity, TlsSetupError, Trust, tls};
pub use xml::{XmlElement, XmlParseError};
