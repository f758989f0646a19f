//! Operations on the mail that the registry sends.
//!
//! They may not speak SMTP or compose a mail.

mod bounce;
mod queue;
mod test_mail;

pub use bounce::*;
pub use queue::*;
pub use test_mail::*;
