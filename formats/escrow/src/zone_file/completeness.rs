//! The signs that a zone file was cut off. A part of a zone is as well-formed as the whole.

use super::{ZoneFileRecord, is_at_or_below};
use crate::error::{FileLocation, SourceError};
use domain::base::iana::Rtype;

/// What `dig` and `kdig` print when they lose the server. They then try again, so these do no harm before the first record.
const LOST_CONNECTION: [&str; 5] = [
    ";; communications error",
    ";; connection timed out",
    ";; no servers could be reached",
    ";; WARNING: can't receive reply",
    ";; ERROR: ",
];

#[derive(Debug, thiserror::Error)]
enum CutOff {
    #[error("this line says that the transfer has failed, so the zone is incomplete")]
    Failed,
    #[error(
        "this transfer lacks its closing SOA record, so the zone is incomplete; transfer it again, or remove the \
         comments if you know that it is complete"
    )]
    Transfer,
    #[error(
        "this dump by Knot lacks its closing comment, so the zone is incomplete; copy it again, or remove this line \
         if you know that it is complete"
    )]
    Dump,
    #[error(
        "the chain of NSEC or NSEC3 records lacks its last one, so the zone is incomplete; copy it again, or remove \
         those records if you know that it is complete"
    )]
    Chain,
}

/// Sees each comment and each record of a file.
#[derive(Default)]
pub(super) struct Completeness {
    has_records: bool,
    /// The latest comment that begins or ends a transfer.
    transfer: Option<FileLocation>,
    /// Whether an SOA record has followed that comment. Two failed attempts have two of them, too.
    has_opening_soa: bool,
    has_closing_soa: bool,
    /// The first line of a dump by Knot, until its last one comes.
    open_dump: Option<FileLocation>,
    /// The first NSEC or NSEC3 record that is not the apex's.
    chain: Option<FileLocation>,
    is_chain_closed: bool,
}

impl Completeness {
    /// An error means that the line reports a failed transfer.
    pub fn see_comment(&mut self, line: &str, location: &FileLocation) -> Result<(), SourceError> {
        let is_lost = self.has_records && LOST_CONNECTION.iter().any(|start| line.starts_with(start));
        if is_lost || line.starts_with("; Transfer failed") {
            return Err(SourceError::at(location, CutOff::Failed));
        }

        // The banner of `dig` repeats the command line. With `+onesoa`, it leaves out the closing SOA record.
        let is_dig = !self.has_records && line.starts_with("; <<>> DiG") && !line.contains("+onesoa");
        // `kdig` prints its totals also after a failure, and also with `+noheader`.
        let is_kdig = line.starts_with(";; AXFR for ")
            || line.starts_with(";; Received ") && line.contains(" messages, ");
        if is_dig || is_kdig {
            self.transfer = Some(location.clone());
            self.has_opening_soa = false;
        } else if line.starts_with(";; Zone dump (Knot DNS") {
            self.open_dump = Some(location.clone());
        } else if line.starts_with(";; Written ") {
            self.open_dump = None;
        }
        Ok(())
    }

    pub fn see_record(&mut self, record: &ZoneFileRecord) {
        self.has_records = true;
        match record.rtype {
            // The closing one need not be the last record, because people add records to such a file.
            Rtype::SOA => {
                self.has_closing_soa |= self.has_opening_soa;
                self.has_opening_soa = true;
            }
            Rtype::NSEC | Rtype::NSEC3 if !self.is_chain_closed => {
                self.is_chain_closed = closes_chain(record);
                // People remove the others to make a file smaller.
                let is_of_apex = record.data.iter().any(|word| word.eq_ignore_ascii_case("SOA"));
                if self.chain.is_none() && !is_of_apex {
                    self.chain = Some(record.location.clone());
                }
            }
            _ => {}
        }
    }

    /// At the end of the file, an error means that it was cut off.
    pub fn check(&self) -> Result<(), SourceError> {
        if self.has_closing_soa {
            return Ok(());
        }
        if let Some(location) = &self.transfer {
            return Err(SourceError::at(location, CutOff::Transfer));
        }
        if let Some(location) = &self.open_dump {
            return Err(SourceError::at(location, CutOff::Dump));
        }
        match &self.chain {
            Some(location) if !self.is_chain_closed => Err(SourceError::at(location, CutOff::Chain)),
            _ => Ok(()),
        }
    }
}

/// The last NSEC record names the apex (RFC 4034 section 4.1.1), and the last NSEC3 record the lowest hash (RFC 5155
/// section 3.1.7).
fn closes_chain(record: &ZoneFileRecord) -> bool {
    if record.rtype == Rtype::NSEC {
        let next = record.data[0].to_ascii_lowercase();
        return next == "@" || is_at_or_below(&record.owner, next.trim_end_matches('.'));
    }
    // The owner begins with its own hash, which is as long as the next.
    record.data.get(4).is_some_and(|next| next.to_ascii_lowercase() < record.owner)
}
