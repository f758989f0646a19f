//! Files with the objects of a whole registry: escrow deposits (RFC 8909 and RFC 9022, in the XML and the CSV model),
//! and plain CSV files with simple column names. The exports of CoCCA, a flat sheet and zone files can be read too.
//!
//! [`RecordSource`] reads any of them, and [`RecordWriter`] writes them. Both work object by object, so a file may be larger than
//! memory. Only zone files and the CSV model of deposits spread an object over many lines, and are kept in memory.
//!
//! Files are untrusted. So texts, lists and nesting have limits, a document type definition is refused, and each
//! error names the file, the line, and what would be right. What a reader ignores, assumes or changes is in the
//! [`SourceReport`], together with a census that checks the readers.

#![cfg_attr(test, allow(clippy::disallowed_methods, reason = "the files of tests need no sync"))]

mod census;
mod cocca;
mod compare_objects;
mod completion;
mod counting_reader;
mod country_names;
mod delegation;
mod deposit;
mod error;
mod input_file;
mod list_input_files;
mod normalize_keywords;
mod object_records;
mod plain_csv;
mod read_any_format;
mod record_error;
mod repository_ids;
mod source_report;
mod statuses;
mod timestamp;
mod write_any_format;
mod zone_file;

pub use completion::{LossCause, LostDelegation, SourceDefaults, TargetTlds, ZoneFinding, ZoneFindingKind};
pub use country_names::country_code;
pub use deposit::{
    DepositDataModel, DepositExpectations, DepositFinding, DepositHeader, DepositInput, DepositName,
    DepositVerdict, IdnTableRecord, verify_deposit,
};
pub use error::{FileLocation, SourceError};
pub use input_file::{ArchiveOpener, DepositArchive, tar_of_one};
pub use object_records::{
    AddressRecord, ContactRecord, DiscloseRecord, DomainRecord, DsDataRecord, HostAttrRecord, HostRecord,
    IdnRecord, KeyDataRecord, ObjectRecord, PhoneRecord, PostalRecord, RecordKind, RecordMeta,
    RegistrarRecord, ReservedRecord, RgpRecord, TransferRecord, canonical_name,
};
pub use read_any_format::{DataFormat, ParsedRecord, RecordSource, SourceSummary};
pub use record_error::RecordError;
pub use repository_ids::is_repository_id;
pub use source_report::{CensusCount, NoticeKind, SourceNotice, SourceReport};
pub use timestamp::RecordTime;
pub use write_any_format::RecordWriter;
pub use zone_file::{OldZones, ZoneFileRecord, ZoneReader, record_type_name, suffixes};
