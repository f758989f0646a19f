//! Files with the objects of a whole registry: escrow deposits (RFC 8909 and RFC 9022, in the XML and the CSV model),
//! and plain CSV files with simple column names. The exports of CoCCA can be read too.
//!
//! [`RecordSource`] reads any of them, and [`RecordWriter`] writes them. Both work object by object, so a file may be larger than
//! memory. Only the CSV model of deposits spreads an object over several files, which are kept in memory.
//!
//! Files are untrusted. So texts, lists and nesting have limits, a document type definition is refused, and each
//! error names the file, the line, and what would be right. What a reader ignores, assumes or changes is in the
//! [`SourceReport`], together with a census that checks the readers.

mod cocca;
mod compare;
mod deposit;
mod diagnostics;
mod error;
mod folder;
mod keywords;
mod object;
mod plain_csv;
mod raw_counts;
mod record_error;
mod source;
mod time;
mod value_syntax;
mod writer;

pub use diagnostics::{CensusCount, NoticeKind, SourceNotice, SourceReport};
pub use error::{FileLocation, SourceError};
pub use object::{
    AddressRecord, ContactRecord, DiscloseRecord, DomainRecord, DsDataRecord, HostAttrRecord, HostRecord,
    KeyDataRecord, ObjectRecord, PhoneRecord, PostalRecord, RecordKind, RecordMeta, RegistrarRecord,
    ReservedRecord, RgpRecord, TransferRecord,
};
pub use record_error::RecordError;
pub use source::{DataFormat, ParsedRecord, RecordSource, SourceSummary};
pub use time::RecordTime;
pub use writer::{DepositHeader, RecordWriter};
