//! Web addresses (RFC 3986, with the characters beyond ASCII of RFC 3987).

use super::unsafe_chars::is_xml_char;
use std::{fmt, net::Ipv6Addr};

/// An `http` or `https` URL with a valid host and port. It is displayed in its valid form.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct HttpUrl<'a> {
    /// The scheme and the authority.
    origin: &'a str,
    /// The path, the query and the fragment, as they were written.
    rest: &'a str,
}

impl<'a> HttpUrl<'a> {
    pub fn parse(text: &'a str) -> Option<Self> {
        let after = text.strip_prefix("https://").or_else(|| text.strip_prefix("http://"))?;
        let (authority, rest) = after.split_at(after.find(['/', '?', '#']).unwrap_or(after.len()));
        let origin = text.strip_suffix(rest)?;
        is_authority(authority).then_some(Self { origin, rest })
    }

    pub fn is_https(self) -> bool {
        self.origin.starts_with("https:")
    }

    pub fn host(self) -> &'a str {
        host(self.origin)
    }

    /// Whether it was written in its valid form.
    pub fn is_encoded(self) -> bool {
        self.encoded_rest() == self.rest
    }

    /// Whether it was written without a character that would end it early in a header or a mail.
    pub fn is_plain(self) -> bool {
        self.origin.bytes().chain(self.rest.bytes()).all(|b| b.is_ascii_graphic() && !b"\"<>".contains(&b))
    }

    /// Whether a path can be appended to it.
    pub fn is_base(self) -> bool {
        self.rest.ends_with('/') && !self.rest.contains(['?', '#'])
    }

    fn encoded_rest(self) -> String {
        let parts: Vec<String> = self.rest.splitn(2, '#').map(|part| encode(part, ":@/?")).collect();
        parts.join("#")
    }
}

impl fmt::Display for HttpUrl<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.origin, self.encoded_rest())
    }
}

/// The URL with everything percent-encoded that can't stand where it is. A valid URL stays the same. `None`: its scheme,
/// host or port is not valid.
pub fn valid_form(text: &str) -> Option<String> {
    HttpUrl::parse(text).map(|url| url.to_string())
}

fn is_authority(text: &str) -> bool {
    let (user, server) = text.split_once('@').unwrap_or(("", text));
    let is_port = |port: &str| !port.starts_with('+') && port.parse::<u16>().is_ok();
    let host = server.rsplit_once(':').filter(|(_, port)| is_port(port)).map_or(server, |(host, _)| host);
    let is_host = match host.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')) {
        Some(address) => address.parse::<Ipv6Addr>().is_ok(),
        None => !host.is_empty() && encode(host, "") == host,
    };
    is_host && encode(user, ":") == user
}

/// `delimiters` are those that this part of a URL may contain.
fn encode(part: &str, delimiters: &str) -> String {
    let mut encoded = String::with_capacity(part.len());
    for (at, c) in part.char_indices() {
        let is_allowed = match c {
            '%' => {
                part.get(at + 1..at + 3).is_some_and(|digits| digits.bytes().all(|b| b.is_ascii_hexdigit()))
            }
            _ if c.is_ascii() => {
                c.is_ascii_alphanumeric() || "-._~!$&'()*+,;=".contains(c) || delimiters.contains(c)
            }
            _ => is_xml_char(c),
        };
        if is_allowed {
            encoded.push(c);
        } else {
            encoded.extend(c.to_string().bytes().map(percent_encoding::percent_encode_byte));
        }
    }
    encoded
}

/// The host that a browser would open. The URL may lack its scheme.
pub fn host(url: &str) -> &str {
    let is_scheme = |scheme: &str| scheme.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'+');
    let rest = url.split_once("://").filter(|(scheme, _)| is_scheme(scheme)).map_or(url, |(_, rest)| rest);
    let authority = rest.trim_start_matches('/').split(['/', '\\', '?', '#']).next().unwrap_or_default();
    let server = authority.rsplit('@').next().unwrap_or_default();
    let is_port = |port: &str| port.bytes().all(|byte| byte.is_ascii_digit());
    server.rsplit_once(':').filter(|(_, port)| is_port(port)).map_or(server, |(host, _)| host)
}

/// Restores the dots and colons of a URL or name that was written so that it is no link, as `bad[.]example`.
pub fn refang(text: &str) -> String {
    let dots = ["[.]", "(.)", "{.}", "[dot]", "(dot)", "{dot}", "[DOT]", "(DOT)"];
    let plain = text.replace("[:]", ":").replace("[://]", "://");
    dots.iter().filter(|dot| text.contains(**dot)).fold(plain, |text, dot| text.replace(dot, "."))
}
