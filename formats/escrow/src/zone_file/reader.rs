//! Turns the entries of a zone file into records, by its directives and the rules for what a line may leave out.

use super::{
    entries::{Entries, Entry},
    names::absolute,
};
use crate::{
    error::{FileLocation, SourceError},
    source_report::sanitize,
};
use decoding::Encoding;
use domain::base::iana::Rtype;
use registry::types::dnssec::parse_algorithm;
use std::{fs::File, io::Read, path::Path, sync::Arc};

/// What each signer makes for itself. BIND keeps its state in the type 65534.
const SIGNER_TYPES: [Rtype; 8] = [
    Rtype::RRSIG,
    Rtype::NSEC,
    Rtype::NSEC3,
    Rtype::NSEC3PARAM,
    Rtype::CDS,
    Rtype::CDNSKEY,
    Rtype::ZONEMD,
    Rtype::from_int(65534),
];
/// The types whose last field is a name, with the number of their fields.
const TARGET_TYPES: [(Rtype, usize); 6] =
    [(Rtype::NS, 1), (Rtype::CNAME, 1), (Rtype::DNAME, 1), (Rtype::PTR, 1), (Rtype::MX, 2), (Rtype::SRV, 4)];
/// Makes a name resolve like its target. The number is that of PowerDNS.
pub(crate) const ALIAS: Rtype = Rtype::from_int(65401);
/// Types of PowerDNS, hosting providers and Windows that IANA doesn't know.
const VENDOR_TYPES: [(&str, Rtype); 3] =
    [("ALIAS", ALIAS), ("WINS", Rtype::from_int(65281)), ("WINSR", Rtype::from_int(65282))];
/// The longest name, without its final dot (RFC 1035 section 2.3.4).
const NAME_BYTES_MAX: usize = 253;
/// How much of a file tells whether it is a zone file.
const SAMPLE_BYTES: u64 = 64 << 10;

/// A record of the class IN.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ZoneFileRecord {
    pub location: FileLocation,
    /// Absolute, in lower case, and without the final dot.
    pub owner: String,
    /// `None`: the file states none.
    pub ttl_s: Option<u32>,
    pub rtype: Rtype,
    /// The words of the data. Only a DS, A or AAAA record can have none. The name in an NS, CNAME, DNAME, PTR, MX or SRV
    /// record is absolute, with its final dot. The algorithm in a DS or DNSKEY record is a number.
    pub data: Vec<String>,
}

impl ZoneFileRecord {
    /// Whether a signer generates records of this type. DNSKEY is none of them, because keys can move.
    pub fn is_made_by_signer(&self) -> bool {
        SIGNER_TYPES.contains(&self.rtype)
    }
}

/// Reads a zone file record by record. After an error, the rest of the file means nothing.
pub struct ZoneReader<'a> {
    entries: Entries<'a>,
    origin: Option<String>,
    /// Whether `origin` comes from the file, and not from the caller.
    is_origin_stated: bool,
    last_owner: Option<String>,
    last_ttl_s: Option<u32>,
    default_ttl_s: Option<u32>,
}

#[derive(Debug, thiserror::Error)]
enum EntryError {
    #[error("{0} is not supported")]
    Directive(String),
    #[error("{0} needs exactly one value")]
    DirectiveValue(String),
    #[error(
        "{0:?} is relative, and nothing names the zone: begin the file with a line such as `$ORIGIN example.`"
    )]
    NoOrigin(String),
    #[error("the name {0:?} has an invisible character: remove it")]
    Invisible(String),
    #[error(
        "with its origin, the name {0:?} has more than {NAME_BYTES_MAX} characters: end whole names with a dot"
    )]
    LongName(String),
    #[error("the first record has no name: remove the blanks before it")]
    NoOwner,
    #[error("{0:?} is not a TTL")]
    Ttl(String),
    #[error("{0:?} is not the type of a record: write NAME [TTL] [IN] TYPE DATA, with ; before a comment")]
    Type(String),
    #[error("this is no whole record: write NAME [TTL] [IN] TYPE DATA, with ; before a comment")]
    Incomplete,
    #[error("the data of this {rtype} record has {found} words instead of {expected}")]
    Fields { rtype: Rtype, found: usize, expected: usize },
}

impl<'a> ZoneReader<'a> {
    /// `origin` completes relative names until the file states one, by `$ORIGIN` or as the owner of its SOA record.
    ///
    /// # Errors
    /// The file can't be opened, or is no text.
    pub fn open(
        path: &Path,
        origin: Option<&str>,
        encoding: Option<Encoding>,
    ) -> Result<ZoneReader<'static>, SourceError> {
        Ok(ZoneReader::with(Entries::open(path, encoding)?, origin))
    }

    /// As [`ZoneReader::open`], for a text in memory. `name` is what errors call it.
    pub fn from_text(text: &'a [u8], name: &str, origin: Option<&str>) -> ZoneReader<'a> {
        ZoneReader::with(Entries::new(text, Arc::from(name)), origin)
    }

    fn with(entries: Entries<'a>, origin: Option<&str>) -> ZoneReader<'a> {
        ZoneReader {
            entries,
            origin: origin.map(str::to_owned),
            is_origin_stated: false,
            last_owner: None,
            last_ttl_s: None,
            default_ttl_s: None,
        }
    }

    /// The next record, or `None` at the end of the file.
    ///
    /// # Errors
    /// A line is malformed, or has `$INCLUDE` or `$GENERATE`. The file shows that it was cut off.
    pub fn read(&mut self) -> Result<Option<ZoneFileRecord>, SourceError> {
        while let Some(entry) = self.entries.read()? {
            let location = entry.location.clone();
            let result = if entry.words[0].starts_with('$') {
                self.directive(&entry.words).map(|()| None)
            } else {
                self.record(entry)
            };
            if let Some(record) = result.map_err(|error| SourceError::at(&location, error))? {
                self.entries.completeness.see_record(&record);
                return Ok(Some(record));
            }
        }

        self.entries.completeness.check()?;
        Ok(None)
    }

    /// Whether the file ends with the last record that was read, without a line break.
    pub(super) fn lacks_line_break(&self) -> bool {
        self.entries.lacks_line_break()
    }

    fn directive(&mut self, words: &[String]) -> Result<(), EntryError> {
        let name = words[0].to_ascii_uppercase();
        match (name.as_str(), &words[1..]) {
            ("$ORIGIN", [origin]) => {
                self.origin = Some(self.name(origin)?);
                self.is_origin_stated = true;
            }
            ("$TTL", [ttl]) => self.default_ttl_s = Some(parse_ttl(ttl)?),
            ("$ORIGIN" | "$TTL", _) => return Err(EntryError::DirectiveValue(name)),
            _ => return Err(EntryError::Directive(sanitize(&name))),
        }
        Ok(())
    }

    /// `None` for the signature of a transfer, which `dig` prints among the records.
    fn record(&mut self, entry: Entry) -> Result<Option<ZoneFileRecord>, EntryError> {
        let mut words = entry.words.into_iter();
        let owner_word = if entry.is_indented { None } else { words.next() };

        // The TTL and the class come in either order, and both are optional.
        let mut own_ttl_s = None;
        let rtype = loop {
            let word = words.next().ok_or(EntryError::Incomplete)?;
            // Windows notes when a record was last refreshed.
            if word.starts_with("[AGE:") {
                continue;
            }
            if own_ttl_s.is_none() && word.starts_with(|c: char| c.is_ascii_digit()) {
                own_ttl_s = Some(parse_ttl(&word)?);
            } else if !["IN", "CLASS1", "ANY"].iter().any(|class| class.eq_ignore_ascii_case(&word)) {
                break parse_type(&word)?;
            }
        };
        if rtype == Rtype::TSIG {
            return Ok(None);
        }

        let owner = match owner_word {
            None => self.last_owner.clone().ok_or(EntryError::NoOwner)?,
            Some(word) if rtype == Rtype::SOA => self.apex(&word)?,
            Some(word) => self.name(&word)?,
        };
        if rtype == Rtype::SOA && !self.is_origin_stated {
            self.origin = Some(owner.clone());
            self.is_origin_stated = true;
        }
        let data = self.data(rtype, words.collect())?;
        let ttl_s = own_ttl_s.or(self.default_ttl_s).or(self.last_ttl_s);
        self.last_ttl_s = ttl_s;
        self.last_owner = Some(owner.clone());
        Ok(Some(ZoneFileRecord { location: entry.location, owner, ttl_s, rtype, data }))
    }

    fn data(&self, rtype: Rtype, mut words: Vec<String>) -> Result<Vec<String>, EntryError> {
        let found = words.len();
        // A broken DS record or address is a blemish of one name, and no reason to refuse the file.
        if found == 0 && ![Rtype::DS, Rtype::A, Rtype::AAAA].contains(&rtype) {
            return Err(EntryError::Incomplete);
        }
        if rtype == Rtype::SOA && found != 7 {
            return Err(EntryError::Fields { rtype, found, expected: 7 });
        }

        if let Some(&(_, expected)) = TARGET_TYPES.iter().find(|(listed, _)| *listed == rtype) {
            if found != expected {
                return Err(EntryError::Fields { rtype, found, expected });
            }
            words[found - 1] = self.name(&words[found - 1])? + ".";
        }

        let algorithm = match rtype {
            Rtype::DS => words.get_mut(1),
            Rtype::DNSKEY => words.get_mut(2),
            _ => None,
        };
        if let Some(word) = algorithm
            && let Some(number) = parse_algorithm(word)
        {
            *word = number.to_string();
        }
        Ok(words)
    }

    /// The owner of an SOA record. Cloudflare writes it without its final dot.
    fn apex(&self, word: &str) -> Result<String, EntryError> {
        let is_relative = word != "@" && !word.ends_with('.');
        if is_relative {
            let whole = self.name(&format!("{word}."))?;
            if !self.is_origin_stated || self.origin.as_ref() == Some(&whole) {
                return Ok(whole);
            }
        }
        self.name(word)
    }

    fn name(&self, word: &str) -> Result<String, EntryError> {
        let is_plain = word.bytes().all(|byte| byte.is_ascii_graphic());
        if !is_plain && word.contains(|c: char| c.is_control() || c.is_whitespace()) {
            return Err(EntryError::Invisible(sanitize(word)));
        }
        let name =
            absolute(word, self.origin.as_deref()).ok_or_else(|| EntryError::NoOrigin(sanitize(word)))?;

        // An escape has four characters for one byte.
        if name.len() > NAME_BYTES_MAX + 3 * name.matches('\\').count() {
            return Err(EntryError::LongName(sanitize(word)));
        }
        Ok(name)
    }
}

fn parse_type(word: &str) -> Result<Rtype, EntryError> {
    // The library compares a word with one type after the other, so the most frequent ones are found here.
    match word {
        "NS" => Ok(Rtype::NS),
        "DS" => Ok(Rtype::DS),
        "RRSIG" => Ok(Rtype::RRSIG),
        "NSEC" => Ok(Rtype::NSEC),
        "NSEC3" => Ok(Rtype::NSEC3),
        _ if word.is_ascii() => word.parse().or_else(|_| {
            let found = VENDOR_TYPES.iter().find(|(name, _)| name.eq_ignore_ascii_case(word));
            found.map(|(_, rtype)| *rtype).ok_or_else(|| EntryError::Type(sanitize(word)))
        }),
        _ => Err(EntryError::Type(sanitize(word))),
    }
}

/// A type as a zone file writes it.
pub fn record_type_name(rtype: Rtype) -> String {
    let found = VENDOR_TYPES.iter().find(|(_, known)| *known == rtype);
    found.map_or_else(|| rtype.to_string(), |(name, _)| (*name).to_owned())
}

/// Seconds, or BIND's form with units, such as `1d12h`.
fn parse_ttl(word: &str) -> Result<u32, EntryError> {
    let seconds = |part: &str| {
        let number = part.trim_end_matches(|c: char| c.is_ascii_alphabetic());
        let unit_s = match &part[number.len()..] {
            "" | "s" | "S" => 1,
            "m" | "M" => 60,
            "h" | "H" => 3600,
            "d" | "D" => 86_400,
            "w" | "W" => 604_800,
            _ => return None,
        };
        number.parse::<u32>().ok()?.checked_mul(unit_s)
    };
    let mut parts = word.split_inclusive(|c: char| c.is_ascii_alphabetic());
    let sum = parts.try_fold(0_u32, |sum, part| sum.checked_add(seconds(part)?));
    sum.ok_or_else(|| EntryError::Ttl(sanitize(word)))
}

/// Whether one of a file's first lines is a directive, an SOA record, or an NS record with its class.
pub(crate) fn is_zone_file(path: &Path) -> bool {
    let mut start = Vec::new();
    if File::open(path).and_then(|file| file.take(SAMPLE_BYTES).read_to_end(&mut start)).is_err() {
        return false;
    }

    // What remains of UTF-16 without its zeros is good enough to find keywords.
    start.retain(|byte| byte.is_ascii() && *byte != 0);
    let text = String::from_utf8_lossy(&start).to_ascii_uppercase();
    text.split(['\n', '\r']).any(|line| {
        let words: Vec<&str> = line.split_whitespace().take(4).collect();
        matches!(
            words[..],
            ["$ORIGIN" | "$TTL" | "$INCLUDE" | "$GENERATE", ..]
                | ["@", "SOA", ..]
                | ["@", _, "SOA", ..]
                | [_, "IN", "SOA" | "NS", ..]
                | [_, _, "IN", "SOA" | "NS"]
                | [_, "IN", _, "SOA" | "NS"]
        ) || words.len() == 4 && words[0].ends_with('.') && words[1..3].contains(&"SOA")
    })
}
