//! Escrow deposits and reports to ICANN: where they go, what is due, and sending again.

mod deliveries;
mod destinations;
mod key_expiry;
mod resend;
mod ssh_keys;

pub use deliveries::*;
pub use destinations::*;
pub use key_expiry::KeyExpiry;
pub use resend::*;
