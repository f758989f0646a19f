//! DS and DNSKEY records as users paste them: only the data, or whole lines from a zone file or from `dig`.

use super::{
    dnssec::{DnsKey, Ds, parse_algorithm},
    zone_syntax,
};
use data_encoding::BASE64;
use std::fmt;

/// A record's data, and its owner if the text names one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PastedRecord<T> {
    pub owner: Option<String>,
    pub data: T,
}

/// One line for each record, without comments. Parentheses continue a record over lines (RFC 1035 section 5.1).
pub fn lines(text: &str) -> Vec<String> {
    let mut joined = String::new();
    let mut is_open = false;
    for line in text.lines() {
        for word in zone_syntax::words(line) {
            match word.unwrap_or_else(|unclosed| unclosed.0) {
                "(" => is_open = true,
                ")" => is_open = false,
                word => joined.extend([word, " "]),
            }
        }
        joined.push(if is_open { ' ' } else { '\n' });
    }
    joined.lines().map(str::trim).filter(|line| !line.is_empty()).map(str::to_owned).collect()
}

/// Reads `[NAME] [TTL] [IN] [DS] KEYTAG ALGORITHM DIGESTTYPE DIGEST`.
pub fn ds(text: &str) -> Option<PastedRecord<Ds>> {
    parse(text, ["DS", "CDS"], |words| words.join(" ").parse().ok())
}

/// Reads `[NAME] [TTL] [IN] [DNSKEY] FLAGS PROTOCOL ALGORITHM KEY`.
pub fn key(text: &str) -> Option<PastedRecord<DnsKey>> {
    parse(text, ["DNSKEY", "CDNSKEY"], |words| {
        let [flags, protocol, algorithm, key @ ..] = words else { return None };
        Some(DnsKey {
            flags: flags.parse().ok()?,
            protocol: protocol.parse().ok()?,
            algorithm: parse_algorithm(algorithm)?,
            key: BASE64.decode(key.concat().as_bytes()).ok().filter(|key| !key.is_empty())?.into(),
        })
    })
}

fn parse<T>(text: &str, types: [&str; 2], read: impl Fn(&[&str]) -> Option<T>) -> Option<PastedRecord<T>> {
    let [line] = <[String; 1]>::try_from(lines(text)).ok()?;
    let words: Vec<&str> = line.split_whitespace().collect();
    let at = words.iter().take(4).position(|word| types.iter().any(|known| known.eq_ignore_ascii_case(word)));
    let (head, data) = words.split_at(at.map_or(0, |at| at + 1));

    // A TTL, a class and a relative name such as `@` have no dot.
    let owner = head.first().filter(|word| word.contains('.')).map(|word| (*word).to_owned());
    Some(PastedRecord { owner, data: read(data)? })
}

/// `257 3 13 mdsswUyr…`, as in a zone file.
impl fmt::Display for DnsKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {} {} {}", self.flags, self.protocol, self.algorithm, BASE64.encode(&self.key))
    }
}
