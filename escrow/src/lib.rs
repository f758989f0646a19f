//! Files with the objects of a whole registry: escrow deposits (RFC 8909 and RFC 9022, in the XML and the CSV model),
//! and plain CSV files with simple column names.
//!
//! [`Source`] reads any of them, and [`Target`] writes them. Both work object by object, so a file may be larger than
//! memory. Only the CSV model of deposits spreads an object over several files, which are kept in memory.
//!
//! Files come from strangers. So texts, lists and nesting have limits, a document type definition is refused, and each
//! fault names the file, the line, and what would be right.

mod common;
mod compare;
mod csv_rows;
mod deposit;
mod object;
mod plain;
mod source;
mod target;
mod time;
mod trouble;

pub use object::{
    Address, Attribute, Contact, Disclose, Domain, Ds, Host, Key, Kind, Object, Past, Phone, Postal,
    Registrar, Reserved, Rgp, Transfer,
};
pub use source::{Form, Found, Source};
pub use target::{Target, Title};
pub use time::Time;
pub use trouble::{Place, Trouble};
