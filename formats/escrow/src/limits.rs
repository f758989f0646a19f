//! Shared by all formats: limits, statuses, and lists stored in a single string.

use crate::{
    DomainRecord, DsDataRecord, HostAttrRecord, KeyDataRecord, RecordError, RecordMeta, RecordTime,
    RgpRecord, canonical_name, normalize_keywords, source_report::ObjectDiagnostics,
};
use data_encoding::BASE64;
use registry::{
    types::pasted_record::{self, PastedRecord},
    view::pasted_name,
};
use std::{
    cell::Cell,
    collections::HashSet,
    io::{self, BufRead, Read},
    net::IpAddr,
    rc::Rc,
};

/// How long one row, tag or text may be, in bytes.
pub(crate) const TOKEN_BYTES_MAX: u64 = 1 << 20;

/// More than there are. An object with a longer list has an unknown status, so its repeats need not be found.
const STATUSES_MAX: usize = 64;

/// Statuses that nobody sets (RFC 5731 section 2.3, RFC 5732 and RFC 5733 section 2.2).
const COMPUTED: [&str; 8] = [
    "ok",
    "linked",
    "inactive",
    "pendingCreate",
    "pendingDelete",
    "pendingRenew",
    "pendingTransfer",
    "pendingUpdate",
];

/// The text of a status that could be set, but here follows from the object's dates. Whoever reads the file again must
/// not set it for ever.
pub(crate) const FROM_DATES: &str = "follows from the dates";

impl RecordMeta {
    /// Adds a status with its text.
    pub(crate) fn add_status(&mut self, word: &str, text: &str) {
        let word = normalize_keywords::status(word);
        let is_computed = COMPUTED.contains(&word.as_str()) || text == FROM_DATES;
        let list = if is_computed { &mut self.computed } else { &mut self.statuses };
        if !list.iter().take(STATUSES_MAX).any(|known| *known == word) {
            list.push(word);
        }
    }

    /// Adds a status of a deposit. The registry keeps no descriptions.
    pub(crate) fn add_described(&mut self, word: &str, text: &str, at: ObjectDiagnostics<'_>) {
        if !text.is_empty() && text != FROM_DATES {
            at.ignored("the descriptions of statuses");
        }
        self.add_status(word, text);
    }

    /// All statuses with their texts; never none, as the schemas want.
    pub(crate) fn all_statuses(&self) -> Vec<(&str, &'static str)> {
        let text = |word: &str| if COMPUTED.contains(&word) { "" } else { FROM_DATES };
        let computed = self.computed.iter().map(|word| (word.as_str(), text(word)));
        let all: Vec<_> = self.statuses.iter().map(|word| (word.as_str(), "")).chain(computed).collect();
        if all.is_empty() { vec![("ok", "")] } else { all }
    }
}

impl RgpRecord {
    /// `until 2026-01-06T00:00:00.000Z, 2 years`
    pub(crate) fn text(&self) -> String {
        let until = self.until.map(|until| format!("until {until}"));
        let years = self.years.map(|years| format!("{years} years"));
        until.into_iter().chain(years).collect::<Vec<_>>().join(", ")
    }

    /// Reads what [`RgpRecord::text`] writes, with the end in any form of a time. A wrong end can purge a name, so the rest is an error.
    pub(crate) fn parse(
        status: &str,
        text: &str,
        at: ObjectDiagnostics<'_>,
    ) -> Result<RgpRecord, RecordError> {
        let mut rgp = RgpRecord { status: normalize_keywords::rgp_status(status), until: None, years: None };
        let mut rest = text.trim();
        if let Some(before) = without_suffix(rest, "years").or_else(|| without_suffix(rest, "year")) {
            let (before, years) = before.rsplit_once([' ', ',']).unwrap_or(("", before));
            rgp.years = Some(years.parse().map_err(|_| RecordError::Years(years.into()))?);
            rest = before.trim_end_matches([' ', ',']);
        }
        if !rest.is_empty() {
            rgp.until = Some(RecordTime::from_cell(strip_end_marker(rest).unwrap_or(rest), at)?);
        }
        Ok(rgp)
    }

    /// In a deposit, the text of a status is free. It is only an error if it announces an end that can't be read.
    pub(crate) fn from_deposit(
        status: &str,
        text: &str,
        at: ObjectDiagnostics<'_>,
    ) -> Result<RgpRecord, RecordError> {
        RgpRecord::parse(status, text, at).or_else(|error| {
            if strip_end_marker(text).is_some_and(|end| end.contains(|c: char| c.is_ascii_digit())) {
                return Err(error.context(format_args!("the end of {status}")));
            }
            at.ignored("the descriptions of grace periods");
            RgpRecord::parse(status, "", at)
        })
    }
}

/// What follows the word that announces the end of a period.
fn strip_end_marker(text: &str) -> Option<&str> {
    ["until ", "endDate="].into_iter().find_map(|word| {
        let (start, rest) = text.split_at_checked(word.len())?;
        start.eq_ignore_ascii_case(word).then(|| rest.trim())
    })
}

fn without_suffix<'t>(text: &'t str, word: &str) -> Option<&'t str> {
    let (rest, end) = text.split_at_checked(text.len().checked_sub(word.len())?)?;
    end.eq_ignore_ascii_case(word).then(|| rest.trim_end())
}

impl DomainRecord {
    /// A domain has host objects or host attributes, never both. Attributes can hold either.
    pub(crate) fn unify_name_servers(&mut self, at: ObjectDiagnostics<'_>) {
        if self.attributes.is_empty() {
            return;
        }
        let mut known: HashSet<String> =
            self.attributes.iter().map(|server| canonical_name(&server.name)).collect();
        for name in self.hosts.drain(..) {
            at.changed("host objects beside host attributes become host attributes");
            if known.insert(canonical_name(&name)) {
                self.attributes.push(HostAttrRecord { name, addresses: Vec::new() });
            }
        }
    }
}

/// One DS record: `12345 13 2 A1B2…`, as in a zone file.
impl DsDataRecord {
    pub(crate) fn text(&self) -> String {
        format!("{} {} {} {}", self.key_tag, self.algorithm, self.digest_type, self.digest)
    }

    pub(crate) fn parse(text: &str, domain: &str) -> Result<DsDataRecord, RecordError> {
        let malformed =
            || RecordError::Syntax { text: text.into(), form: "KEYTAG ALGORITHM DIGESTTYPE DIGEST" };
        let ds = data_for(domain, pasted_record::ds(text).ok_or_else(malformed)?)?;
        Ok(DsDataRecord {
            key_tag: ds.key_tag,
            algorithm: ds.algorithm,
            digest_type: ds.digest_type,
            digest: ds.digest_hex(),
        })
    }
}

/// One key: `257 3 13 mdsswUyr…`, as in a zone file.
impl KeyDataRecord {
    pub(crate) fn text(&self) -> String {
        format!("{} {} {} {}", self.flags, self.protocol, self.algorithm, self.key)
    }

    pub(crate) fn parse(text: &str, domain: &str) -> Result<KeyDataRecord, RecordError> {
        let malformed = || RecordError::Syntax { text: text.into(), form: "FLAGS PROTOCOL ALGORITHM KEY" };
        let key = data_for(domain, pasted_record::key(text).ok_or_else(malformed)?)?;
        Ok(KeyDataRecord {
            flags: key.flags,
            protocol: key.protocol,
            algorithm: key.algorithm,
            key: BASE64.encode(&key.key),
        })
    }
}

/// Refuses the record of another domain, with which this one would fail validation.
fn data_for<T>(domain: &str, record: PastedRecord<T>) -> Result<T, RecordError> {
    match record.owner {
        Some(owner) if pasted_name(&owner) != pasted_name(domain) => Err(RecordError::OtherOwner(owner)),
        _ => Ok(record.data),
    }
}

/// A name server with its addresses: `ns1.a.test=192.0.2.1,2001:db8::1`.
impl HostAttrRecord {
    pub(crate) fn text(&self) -> String {
        format!("{}={}", self.name, self.addresses.join(","))
    }

    /// Reads a list of name servers. An address belongs to the name before it.
    pub(crate) fn parse_list(text: &str) -> Result<Vec<HostAttrRecord>, RecordError> {
        let mut servers: Vec<HostAttrRecord> = Vec::new();
        for item in normalize_keywords::items(text) {
            let (name, address) = match item.split_once('=') {
                Some(both) => both,
                None if item.parse::<IpAddr>().is_ok() || item.contains(':') => ("", item),
                None => (item, ""),
            };
            if !name.is_empty() {
                servers.push(HostAttrRecord { name: name.to_owned(), addresses: Vec::new() });
            }
            let server = servers.last_mut().ok_or_else(|| RecordError::AddressWithoutHost(item.into()))?;
            server.addresses.extend(Some(address.to_owned()).filter(|address| !address.is_empty()));
        }
        Ok(servers)
    }
}

/// Counts what is read of a file: its lines, and the bytes since the last complete token (a row, tag or text). Without
/// a limit, one quote that is never closed would fill the memory.
#[derive(Clone, Debug, Default)]
pub(crate) struct ReadCounter {
    lines: Rc<Cell<u64>>,
    bytes: Rc<Cell<u64>>,
}

impl ReadCounter {
    pub fn line(&self) -> u64 {
        self.lines.get() + 1
    }

    /// A token is complete.
    pub fn end_token(&self) {
        self.bytes.set(0);
    }

    fn add(&self, read: &[u8]) {
        self.lines.set(self.lines.get() + read.iter().filter(|byte| **byte == b'\n').count() as u64);
        self.bytes.set(self.bytes.get() + read.len() as u64);
    }

    fn check(&self) -> io::Result<()> {
        if self.bytes.get() <= TOKEN_BYTES_MAX + BUFFER_BYTES as u64 {
            return Ok(());
        }
        let reason =
            format!("more than {TOKEN_BYTES_MAX} bytes without an end: is a quote or a tag not closed?");
        Err(io::Error::other(reason))
    }
}

/// The buffer size of readers. A token may exceed its limit by this.
pub(crate) const BUFFER_BYTES: usize = 64 << 10;

pub(crate) struct CountingReader<R> {
    inner: R,
    count: ReadCounter,
}

impl<R> CountingReader<R> {
    pub fn new(inner: R, count: ReadCounter) -> CountingReader<R> {
        CountingReader { inner, count }
    }
}

impl<R: Read> Read for CountingReader<R> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        self.count.check()?;
        let read = self.inner.read(out)?;
        self.count.add(&out[..read]);
        Ok(read)
    }
}

impl<R: BufRead> BufRead for CountingReader<R> {
    fn fill_buf(&mut self) -> io::Result<&[u8]> {
        self.count.check()?;
        self.inner.fill_buf()
    }

    fn consume(&mut self, bytes: usize) {
        // the buffer is full already, so this reads nothing
        if let Ok(buffer) = self.inner.fill_buf() {
            self.count.add(&buffer[..bytes.min(buffer.len())]);
        }
        self.inner.consume(bytes);
    }
}
