//! Operations on accounts, the ledger, invoices and allocation tokens. Amounts are text, such as `12.00 EUR`.

mod account;
mod amount;
mod billing_profile;
mod invoice;
mod manual_entry;
mod payment;
pub mod payment_reference;
mod reconcile;
mod report;
mod seller;
mod statement;
mod token;
mod ubl;

pub use account::*;
pub use billing_profile::*;
pub use invoice::*;
pub use manual_entry::*;
pub use payment::*;
pub use reconcile::*;
pub use report::*;
pub use seller::*;
pub use statement::*;
pub use token::*;
pub use ubl::*;
