//! An EPP client as a registrar would use it, for any server: connects over TLS, logs in with the services that the
//! greeting offers, and returns answers as trees of elements.
//!
//! It shares no code with this project's server, so that each can reveal mistakes in the other.

mod answer;
mod deadline;
mod document;
pub mod frame;
mod server;
mod session;
mod tls;

pub use answer::Answer;
pub use document::Element;
pub use server::Server;
pub use session::{Login, Session};
pub use tls::{Identity, Trust, tls};
