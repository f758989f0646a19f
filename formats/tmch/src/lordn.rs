//! The log with which the Clearinghouse answers a LORDN file (RFC 9361 section 6.3.1).

use crate::lists::{CsvError, split};
use registry::clearinghouse::lordn::{LordnFile, LordnStep};
use std::collections::BTreeMap;

/// Reads the log of `file`, and returns the step that records it.
///
/// # Errors
/// The log is malformed, is about another file, or accepts another number of lines.
pub fn parse_log(bytes: &[u8], file: &LordnFile) -> Result<LordnStep, CsvError> {
    let (first, rows) = split(bytes, "roid,result-code")?;
    let ["1", _, created, id, status @ ("accepted" | "rejected"), _, lines] = first.cells[..] else {
        return Err(first.expected("seven values, with the version 1 and the status accepted or rejected"));
    };
    let is_accepted = status == "accepted";

    // The Clearinghouse writes tenths of a second, and the files of a TLD are a whole second apart.
    if first.time(created)?.0.abs_diff(file.created.0) >= 1000 {
        return Err(first.expected("the creation time of the file that was sent"));
    }
    if is_accepted && lines.parse::<u64>() != Ok(file.lines) {
        return Err(first.expected("the number of lines that were sent"));
    }

    let mut codes = BTreeMap::new();
    for (row, number) in rows.zip(1_u64..) {
        let malformed = || row.expected("a ROID and a result code for each line that was sent");
        let [roid, code] = row.cells[..] else { return Err(malformed()) };
        let code = code.parse::<u16>().ok().filter(|code| (2000..5000).contains(code));
        let code = code.filter(|_| number <= file.lines && roid.len() <= 89).ok_or_else(malformed)?;
        if code >= 3000 {
            codes.insert(roid.to_owned(), code);
        }
    }
    Ok(LordnStep::Close { is_accepted, receipt: id.chars().take(60).collect(), codes })
}

/// What a warning or an error means.
pub fn describe_code(code: u16) -> &'static str {
    match code {
        3601 => "the notice was accepted after the registration",
        3602 => "the file has this line twice",
        3603 => "the domain was reported before",
        3604 => "the notice's checksum is wrong",
        3605 => "the notice had expired when it was accepted",
        3606 => "the notice is for another name",
        3609 => "the signed mark was not valid at that time",
        3610 => "the report came after more than 26 hours",
        3611 => "the signed mark does not have this label",
        3612 => "the signed mark is unknown",
        3613 => "the signed mark had been revoked",
        3614 => "the notice is unknown",
        3615 => "the label had been listed for more than 24 hours",
        3616 => "the domain was registered with a notice before sunrise ended",
        3617 => "the registrar has not passed the Clearinghouse's tests",
        3618 => "the domain was registered outside the qualified launch program",
        3619 => "the notice was not yet valid when it was accepted",
        4501 => "the line is malformed",
        4601 => "the domain is in another TLD",
        4602 => "the IANA ID is not that of an accredited registrar",
        4603 => "the time of registration is in the future",
        4606 => {
            "the Clearinghouse has no sunrise or claims period at that time; for a name that was released later, ask it to \
             extend the period"
        }
        4607 => "the time of application is in the future",
        4608 => "the application is later than the registration",
        4609 => "the notice ID is malformed",
        4610 => "the time of acceptance is in the future",
        4611 => "the label was never listed",
        _ => "see RFC 9361 section 6.3.1.1",
    }
}
