//! An EPP client as a registrar would use it, for any server: connects over TLS, logs in with the services that the
//! greeting offers, and returns responses as trees of elements.
//!
//! It shares no code with this project's server, so that each can reveal mistakes in the other.

pub mod command_xml;
mod deadline_stream;
mod response;
mod server_address;
mod session;
mod tls;
mod xml_tree;

pub use response::EppResponse;
pub use server_address::Server;
pub use session::{Login, Session};
pub use tls::{Identity, TlsSetupError, Trust, tls};
pub use xml_tree::{XmlElement, XmlParseError};
