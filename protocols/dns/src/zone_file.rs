//! Writes a zone file (RFC 1035 section 5) in the order of the zone: the same serial always gives the same bytes.

use crate::served_zone::{ServedZone, TransferScope};
use domain::base::zonefile_fmt::{DisplayKind, ZonefileFmt};
use registry::{DomainName, zone};
use std::fmt::Write;
use storage::{StorageError, View};

/// The approximate size of a chunk, in bytes.
const CHUNK_BYTES: usize = 64 * 1024;

/// Why a file is incomplete.
#[derive(Debug)]
pub enum ZoneFileError {
    Storage(StorageError),
    /// `out` returned false.
    Cancelled,
}

impl From<StorageError> for ZoneFileError {
    fn from(error: StorageError) -> ZoneFileError {
        ZoneFileError::Storage(error)
    }
}

/// Writes a zone file to `out` in chunks, until `out` returns false. For a zone that is not in service, nothing is
/// written.
pub fn write(
    view: &View,
    name: &DomainName,
    mut out: impl FnMut(String) -> bool,
) -> Result<(), ZoneFileError> {
    let Some(found) = zone::by_name(view, name)? else { return Ok(()) };
    let served = ServedZone::Zone(name.clone(), Box::new(found));

    let mut text = String::with_capacity(CHUNK_BYTES + 512);
    let mut soa_count = 0;
    served.for_each_record(view, TransferScope::Full, &mut |record| {
        // a transfer ends with a second SOA record, but a file must not
        soa_count += usize::from(record.rtype() == domain::base::Rtype::SOA);
        if soa_count < 2 {
            // writing into a String can't fail
            let _ = writeln!(text, "{}", record.display_zonefile(DisplayKind::Simple));
        }

        if text.len() < CHUNK_BYTES
            || out(std::mem::replace(&mut text, String::with_capacity(CHUNK_BYTES + 512)))
        {
            return Ok(());
        }
        Err(ZoneFileError::Cancelled)
    })?;

    if out(text) { Ok(()) } else { Err(ZoneFileError::Cancelled) }
}
