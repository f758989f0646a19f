//! The signs that a zone file was cut off. A part of a zone is as well-formed as the whole.

use super::{ZoneFileRecord, is_at_or_below};
use crate::error::{FileLocation, SourceError};
use domain::base::iana::Rtype;

/// What `dig` and `kdig` print when they lose the server. They then try again, so these do no harm before the first record.
const LOST_CONNECTION: [&str; 4] = [
    ";; communications error",
    ";; connection timed out",
    ";; no servers could be reached",
    ";; WARNING: can't receive reply",
];
/// What they print when they give a server up. The errors of `kdig` can come before its records.
const FAILURE: [&str; 3] =
    ["; Transfer failed.", ";; ERROR: failed to query server", ";; ERROR: server replied with error"];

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
    /// Whether the file has the end of a transfer or of a dump. Earlier attempts then do no harm. That end need not be
    /// the file's, because people add records.
    has_end: bool,
    /// The latest comment that reports a failure.
    failure: Option<FileLocation>,
    /// The latest comment that begins or ends a transfer.
    transfer: Option<FileLocation>,
    /// Whether an SOA record has followed those comments. Two failed attempts have two of them, too.
    has_opening_soa: bool,
    /// The first line of a dump by Knot.
    dump: Option<FileLocation>,
    /// The first NSEC or NSEC3 record that is not the apex's.
    chain: Option<FileLocation>,
    is_chain_closed: bool,
}

impl Completeness {
    pub fn see_comment(&mut self, line: &str, location: &FileLocation) {
        let starts_with_any = |starts: &[&str]| starts.iter().any(|start| line.starts_with(start));
        if starts_with_any(&FAILURE) || self.has_records && starts_with_any(&LOST_CONNECTION) {
            self.failure = Some(location.clone());
            self.has_opening_soa = false;
        } else if self.shows_transfer(line) {
            self.transfer = Some(location.clone());
            self.has_opening_soa = false;
        } else if line.starts_with(";; XFR size: ") {
            // `dig` prints this only after a whole transfer. People remove the second SOA record.
            self.has_end |= self.has_opening_soa;
        } else if line.starts_with(";; Zone dump (Knot DNS") {
            self.dump = Some(location.clone());
        } else if line.starts_with(";; Written ") {
            self.has_end |= self.dump.is_some();
        }
    }

    /// Whether a comment is from a transfer that ends with a second SOA record.
    fn shows_transfer(&self, line: &str) -> bool {
        // The banner of `dig` repeats the command line. One amid the records of another file was pasted there.
        if line.starts_with("; <<>> DiG") {
            let is_pasted = self.has_records && self.transfer.is_none();
            return !is_pasted && line.to_ascii_uppercase().contains("XFR") && !line.contains("+onesoa");
        }

        // `kdig` prints its totals also after a failure, and also with `+noheader`.
        match Vec::from_iter(line.split_whitespace().take(7))[..] {
            [";;", "AXFR", "for", zone] => zone.ends_with('.'),
            [";;", "Received", _, "B", _, "messages,", _] => true,
            _ => false,
        }
    }

    pub fn see_record(&mut self, record: &ZoneFileRecord) {
        self.has_records = true;
        match record.rtype {
            Rtype::SOA => {
                self.has_end |= self.has_opening_soa;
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
        if self.has_end {
            return Ok(());
        }
        if let Some(location) = &self.failure {
            return Err(SourceError::at(location, CutOff::Failed));
        }
        if let Some(location) = &self.transfer {
            return Err(SourceError::at(location, CutOff::Transfer));
        }
        if let Some(location) = &self.dump {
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
