//! Reads a feed as it arrives: lines with a URL or a host name each, also as CSV or as a hosts file.
//!
//! It keeps one line and the new matches, so its memory doesn't depend on the size of the feed.

use super::reported_names::{as_evidence, domain_above, host_of, hosts_file_names, is_comment, words_of};
use crate::values::name_lists::name_column;
use registry::{DomainName, cases};
use std::collections::BTreeMap;
use storage::{Read, StorageError};

/// The rest of a longer line is ignored.
const LINE_BYTES_MAX: usize = 4096;
/// How many new domains one reading finds. The next one finds the rest.
pub const FEED_MATCHES_MAX: usize = 1000;
const URLS_PER_DOMAIN_MAX: usize = 5;

/// Why nothing of a feed is used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FeedContentError {
    #[error("the answer is HTML, XML or JSON; a feed has a URL or a host name on each line")]
    Markup,
    #[error("the answer is not text; a feed must not be an archive")]
    Binary,
    #[error("only {usable} of its {lines} lines have a URL, a host name or an address")]
    Unreadable { usable: u64, lines: u64 },
}

/// What a feed lists.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct FeedMatches {
    /// Without comments and empty ones.
    pub lines: u64,
    /// How many of them have no URL, host name or address.
    pub unreadable: u64,
    /// The registered domains that the feed has not reported before, with some of their URLs.
    pub domains: BTreeMap<DomainName, Vec<String>>,
    /// Whether there are more than [`FEED_MATCHES_MAX`].
    pub has_more: bool,
}

#[derive(Debug, Default)]
pub struct FeedScanner {
    feed: String,
    line: Vec<u8>,
    usable: u64,
    /// The separator and the position of the names, if the feed has a header.
    column: Option<(char, usize)>,
    error: Option<FeedContentError>,
    matches: FeedMatches,
}

impl FeedScanner {
    pub fn new(feed: &str) -> FeedScanner {
        FeedScanner { feed: feed.to_owned(), ..FeedScanner::default() }
    }

    /// Reads the next bytes. They may end anywhere.
    pub fn push(&mut self, db: &impl Read, bytes: &[u8]) -> Result<(), StorageError> {
        for part in bytes.split_inclusive(|byte| matches!(byte, b'\n' | b'\r')) {
            self.line.extend_from_slice(&part[..part.len().min(LINE_BYTES_MAX - self.line.len())]);
            if matches!(part.last(), Some(b'\n' | b'\r')) {
                self.end_line(db)?;
            }
        }
        Ok(())
    }

    /// The inner error: the feed is broken.
    pub fn finish(mut self, db: &impl Read) -> Result<Result<FeedMatches, FeedContentError>, StorageError> {
        self.end_line(db)?;
        let usable = self.usable;
        let lines = self.matches.lines;
        Ok(match self.error {
            Some(error) => Err(error),
            None if usable * 2 < lines => Err(FeedContentError::Unreadable { usable, lines }),
            None => Ok(FeedMatches { unreadable: lines - usable, ..self.matches }),
        })
    }

    fn end_line(&mut self, db: &impl Read) -> Result<(), StorageError> {
        let bytes = std::mem::take(&mut self.line);
        let text = String::from_utf8_lossy(&bytes);
        let mut line = decoding::without_bom(&text).trim();
        if bytes.len() == LINE_BYTES_MAX {
            // a host name that was cut may be that of another domain
            line = line.trim_end_matches(|c: char| c.is_alphanumeric() || matches!(c, '.' | '-'));
        }
        if self.matches.lines == 0
            && !line.starts_with(['<', '{', '['])
            && let Some(column) = name_column(line)
        {
            self.column = Some(column);
            return Ok(());
        }
        if is_comment(line) || self.error.is_some() {
            return Ok(());
        }

        self.matches.lines += 1;
        if self.matches.lines == 1 && line.starts_with(['<', '{', '[']) && !line.starts_with("[Adblock") {
            self.error = Some(FeedContentError::Markup);
        } else if self.matches.lines == 1 && line.contains('\0') {
            self.error = Some(FeedContentError::Binary);
        }

        if let Some(names) = hosts_file_names(line) {
            self.usable += 1;
            return names
                .filter_map(|word| Some((host_of(word)?, word)))
                .try_for_each(|(host, word)| self.add(db, &host, word));
        }
        let cell = self
            .column
            .and_then(|(separator, at)| spreadsheet::split_line(line, separator)?.into_iter().nth(at));
        let line = cell.as_deref().unwrap_or(line);

        // only the first: later columns name the feed's own pages, or the victim
        for word in words_of(line) {
            if let Some(host) = host_of(word) {
                self.usable += 1;
                return self.add(db, &host, word);
            }
            if word.contains("://") {
                self.usable += 1;
                return Ok(());
            }
        }

        self.usable += u64::from(words_of(line).any(|word| word.parse::<std::net::IpAddr>().is_ok()));
        Ok(())
    }

    fn add(&mut self, db: &impl Read, host: &DomainName, word: &str) -> Result<(), StorageError> {
        let Some(name) = domain_above(db, host)? else { return Ok(()) };
        let FeedMatches { domains, has_more, .. } = &mut self.matches;
        if !domains.contains_key(&name) {
            if *has_more || !cases::is_new_in_feed(db, &self.feed, &name)? {
                return Ok(());
            }
            *has_more = domains.len() == FEED_MATCHES_MAX;
            if *has_more {
                return Ok(());
            }
        }
        let evidence = as_evidence(word, &name);
        let urls = domains.entry(name).or_default();
        if let Some(url) = evidence.filter(|url| urls.len() < URLS_PER_DOMAIN_MAX && !urls.contains(url)) {
            urls.push(url);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        cases::defang_text,
        values::{ListKind, NameList},
    };
    use storage::Store;

    const SAMPLE: &[u8] = b"# id,url\n\"1\",\"https://a.example/x?y\",\"online\"\r\n0.0.0.0 b.example\n\
        hxxp://c[.]example:80/\n192.0.2.1\ncaf\xc3\xa9.example";

    fn scan(bytes: &[u8], chunk: usize) -> Result<u64, FeedContentError> {
        let view = Store::memory(registry::engine::tables::ALL).view();
        let mut scanner = FeedScanner::new("list");
        for part in bytes.chunks(chunk) {
            scanner.push(&view, part).unwrap();
            assert!(scanner.line.len() <= LINE_BYTES_MAX);
        }
        scanner.finish(&view).unwrap().map(|matches| matches.lines)
    }

    #[test]
    fn refuses_what_is_not_a_list() {
        assert_eq!(scan(SAMPLE, 7), Ok(5));
        assert_eq!(scan(b"<html>\nhttps://a.example\n", 7), Err(FeedContentError::Markup));
        assert_eq!(scan(b"\x1f\x8b\x08\0\0", 7), Err(FeedContentError::Binary));
        assert_eq!(scan(&vec![b'/'; 100_000], 999), Ok(0));
        assert_eq!(
            scan(b"Your key has expired", 7),
            Err(FeedContentError::Unreadable { usable: 0, lines: 1 })
        );
    }

    #[test]
    fn changed_input_is_read_alike_in_any_chunks() {
        let mut rng = test_support::Rng::new(test_support::seed());
        for _ in 0..300 {
            let mut bytes = SAMPLE.to_vec();
            for _ in 0..=rng.index(6) {
                bytes[rng.index(SAMPLE.len())] = b"\0\n\r\",;:./@[]_\xff\xc3 "[rng.index(16)];
            }
            assert_eq!(scan(&bytes, 1 + rng.index(9)), scan(&bytes, SAMPLE.len()));
            let text = String::from_utf8_lossy(&bytes);
            let names = NameList::parse(&text, ListKind::Reported, None).unwrap_or_default().names;
            assert!(names.iter().all(|name| !name.is_empty()));
            assert!(!defang_text(&text).contains("https://"));
        }
    }
}
