//! Files with the objects of a whole registry: escrow deposits (RFC 8909 and RFC 9022, in the XML and the CSV model),
//! and plain CSV files with simple column names. The exports of CoCCA can be read too.
//!
//! [`Source`] reads any of them, and [`Target`] writes them. Both work object by object, so a file may be larger than
//! memory. Only the CSV model of deposits spreads an object over several files, which are kept in memory.
//!
//! Files come from strangers. So texts, lists and nesting have limits, a document type definition is refused, and each
//! fault names the file, the line, and what would be right. What a reader ignores, assumes or changes is in the
//! [`Audit`], together with a census that checks the readers.

mod audit;
mod census;
mod cocca;
mod common;
mod compare;
mod deposit;
mod folder;
mod object;
mod plain;
mod source;
mod target;
mod time;
mod trouble;
mod words;

pub use audit::{Audit, Effect, Notice, Tally};
pub use object::{
    Address, Attribute, Contact, Disclose, Domain, Ds, Host, Key, Kind, Object, Past, Phone, Postal,
    Registrar, Reserved, Rgp, Transfer,
};
pub use source::{Form, Found, Source, Summary};
pub use target::{Target, Title};
pub use time::Time;
pub use trouble::{Place, Trouble};
