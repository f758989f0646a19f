//! Finds domains in what people and feeds report, and makes URLs harmless for display. Nothing here fetches anything.

use crate::label_list_columns;
use registry::{DomainName, tld, tld::NameLocation, types::unsafe_chars::is_unprintable, view};
use storage::{Read, StorageError};

/// The longest URL that is kept as evidence, in characters. Longer ones are cut.
const URL_MAX: usize = 1000;
/// The titles of the column with the names, the best first.
const NAME_COLUMNS: [&str; 8] =
    ["domain", "domains", "domain name", "domain_name", "url", "host", "hostname", "name"];

/// A URL that no browser, terminal or mail program turns into a link: `hxxps://bad[.]example/login`.
pub fn defang(url: &str) -> String {
    let url: String = refang(url).chars().map(|c| if is_unprintable(c) { '\u{fffd}' } else { c }).collect();
    // a path can have another URL in it
    let mut out = url.replace('.', "[.]");
    for scheme in ["http://", "https://"] {
        while let Some(at) = out.to_ascii_lowercase().find(scheme) {
            out.replace_range(at..at + 4, "hxxp");
        }
    }
    out
}

/// A text in which every URL and host name is defanged.
pub fn defang_text(text: &str) -> String {
    let word = |word: &str| {
        let core = word.trim_end().trim_end_matches(['.', ',', ';', ':', '!', '?', ')']);
        let is_link = core.contains("://") || host_of(core.trim_start_matches('(')).is_some();
        if is_link { format!("{}{}", defang(core), &word[core.len()..]) } else { word.to_owned() }
    };
    text.split_inclusive(char::is_whitespace).map(word).collect()
}

fn refang(text: &str) -> String {
    text.replace("[.]", ".").replace("(.)", ".").replace("[:]", ":").replace("[://]", "://")
}

/// The host of a URL, or a host name, also if it is defanged. `None` for anything else, such as an IP or email address.
pub fn host_of(word: &str) -> Option<DomainName> {
    let word = refang(word);
    let is_scheme = |text: &str| text.bytes().all(|b| b.is_ascii_alphabetic());
    let after_scheme = word.split_once("://").filter(|(scheme, _)| is_scheme(scheme)).map(|(_, rest)| rest);
    let authority = after_scheme.unwrap_or(&word).split(['/', '\\', '?', '#']).next()?;
    // in https://bank.example@bad.example the host is the second one
    let host = match authority.rsplit_once('@') {
        Some((_, host)) => after_scheme.map(|_| host)?,
        None => authority,
    };
    let mut host = host.split(':').next()?.trim_start_matches("*.").trim_end_matches('^');
    // a label such as `a_b` is no host name, but its domain may still be one of ours
    loop {
        let (_, parent) = host.trim_end_matches('.').split_once('.')?;
        if let Ok(name) = view::parse_name(host) {
            let ends_in_word = name.labels().last().is_some_and(|last| last.starts_with(char::is_alphabetic));
            return ends_in_word.then_some(name);
        }
        // never across a typing error in a single name, which would name somebody else's domain
        host = host.split('.').next().filter(|label| label.contains('_')).map(|_| parent)?;
    }
}

/// The domain of this registry at or above a host. It need not be registered.
pub fn domain_above(db: &impl Read, host: &DomainName) -> Result<Option<DomainName>, StorageError> {
    Ok(match tld::locate(db, host)? {
        NameLocation::Registrable { name, .. } | NameLocation::Below { domain: name, .. } => Some(name),
        NameLocation::Foreign | NameLocation::Tld { .. } => None,
    })
}

/// The word as evidence, if it says more than the name of the domain.
pub fn as_evidence(word: &str, domain: &DomainName) -> Option<String> {
    let is_name = view::parse_name(&refang(word)).is_ok_and(|name| name == *domain);
    (!is_name).then(|| word.chars().take(URL_MAX).collect())
}

/// Whether a line of a list is empty or a comment.
pub(super) fn is_comment(line: &str) -> bool {
    line.is_empty() || line.starts_with(['#', '!']) || line.starts_with("; ") || line.starts_with("//")
}

pub(super) fn words(line: &str) -> impl Iterator<Item = &str> {
    let is_separator =
        |c: char| c.is_whitespace() || matches!(c, ',' | ';' | '|' | '"' | '\u{feff}' | '\u{200b}');
    line.split(is_separator).filter(|word| !word.is_empty())
}

/// The names and URLs in a pasted or uploaded list. Of a table, only one column counts: the others may name bystanders,
/// such as name servers. A line without a name is kept as it is, so that the user learns of it.
pub fn listed_names(text: &str) -> Vec<String> {
    let lines = text.split(['\n', '\r']).map(|line| line.trim_start_matches('\u{feff}').trim_matches(' '));
    let mut lines = lines.filter(|line| !is_comment(line.trim())).peekable();
    let header = lines.peek().and_then(|line| name_column(line));
    let mut names = Vec::new();
    for line in lines.skip(usize::from(header.is_some())) {
        let cell = header.map(|(separator, column)| cells(line, separator).nth(column).unwrap_or(line));
        let line = cell.unwrap_or(line);
        if !line.contains('/') && words(line).all(|word| host_of(word).is_some()) {
            names.extend(words(line).map(str::to_owned));
        } else {
            names.push(words(line).find(|word| host_of(word).is_some()).unwrap_or(line.trim()).to_owned());
        }
    }
    names
}

/// Like [`listed_names`], for a text file in any usual encoding, or a workbook.
pub fn names_in_file(bytes: &[u8]) -> Result<Vec<String>, spreadsheet::Error> {
    let (text, _) = spreadsheet::to_text(bytes, &label_list_columns::layout([label_list_columns::LABEL]))?;
    Ok(listed_names(&text))
}

/// The cells of a row. A separator inside quotes is part of its cell.
fn cells(line: &str, separator: char) -> impl Iterator<Item = &str> {
    let mut is_quoted = false;
    let parts = line.split(move |c| {
        is_quoted ^= c == '"';
        c == separator && !is_quoted
    });
    parts.map(|cell| cell.trim().trim_matches('"'))
}

/// The separator of a header, and the place of the column with the names.
fn name_column(line: &str) -> Option<(char, usize)> {
    let separator = ['\t', ';', ',', '|'].into_iter().find(|c| line.contains(*c)).unwrap_or(',');
    let place = |title: &&str| cells(line, separator).position(|cell| cell.eq_ignore_ascii_case(title));
    let is_header = words(line).all(|word| host_of(word).is_none());
    NAME_COLUMNS.iter().find_map(place).filter(|_| is_header).map(|column| (separator, column))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_the_host_that_a_browser_would_open() {
        for (word, host) in [
            ("HTTPS://WWW.Bad.Example:8443/a?b=c.example", Some("www.bad.example")),
            ("hxxps[:]//bad[.]example/login", Some("bad.example")),
            ("https://bank.example@bad.example/", Some("bad.example")),
            ("https://bad.example\\@bank.example/", Some("bad.example")),
            ("bad.example/go?to=https://bank.example", Some("bad.example")),
            ("a_b.bad.example.", Some("bad.example")),
            ("café.example", Some("xn--caf-dma.example")),
            ("bad$.bank.example", None),
            ("abuse@bank.example", None),
            ("192.0.2.1", None),
            ("example", None),
        ] {
            assert_eq!(host_of(word).as_ref().map(DomainName::as_str), host, "{word}");
        }
    }

    #[test]
    fn defangs_once_and_completely() {
        let harmless = "hxxps://bad[.]example/?to=hxxp://b[.]example";
        assert_eq!(defang("https://bad.example/?to=HTTP://b.example"), harmless);
        assert_eq!(defang(harmless), harmless);
        assert_eq!(
            defang_text("See www.bad.example, v1.2.\nThanks."),
            "See www[.]bad[.]example, v1.2.\nThanks."
        );
    }

    #[test]
    fn a_table_gives_one_column() {
        let table = "\u{feff}Note;Name server;Domain\r\n\"a;b\";ns1.host.example;a.example\r\n;ns1.host.example;b.example\r\n";
        assert_eq!(listed_names(table), ["a.example", "b.example"]);
        let list = "# bad\na.example, b.example\nhttps://c.example/?a,bank.example\nd\n";
        assert_eq!(listed_names(list), ["a.example", "b.example", "https://c.example/?a", "d"]);
    }
}
