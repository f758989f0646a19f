//! Zone files (RFC 1035 section 5), as people, BIND, Knot and `dig AXFR` write them.
//!
//! This part reads records and groups them by name. It doesn't know the registry's TLDs, so `completion` decides which
//! of them are domains.
//!
//! The reader of the crate `domain` doesn't do for an import: it holds the whole file in memory, tells no record's line,
//! and stops at a TTL such as `1d` and at each type whose data it can't parse.

mod completeness;
mod entries;
mod names;
mod old_zones;
mod reader;

pub use names::suffixes;
pub(crate) use names::{is_at_or_below, parent};
pub use old_zones::OldZones;
pub(crate) use old_zones::{Delegation, Flaw, OtherRecord};
pub(crate) use reader::{ALIAS, is_zone_file};
pub use reader::{ZoneFileRecord, ZoneReader, record_type_name};
