//! Finds the name in what somebody has typed or pasted.

use registry::{DomainName, view};

use crate::request_path::percent_decode;

/// Accepts a name in any script, a URL and an email address.
pub(super) fn parse(typed: &str) -> Option<DomainName> {
    let text = typed.trim().trim_matches(['<', '>', '"', '\'']);
    let is_scheme = |scheme: &str| scheme.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'+');
    let rest = text.split_once("://").filter(|(scheme, _)| is_scheme(scheme)).map_or(text, |(_, rest)| rest);
    let authority = rest.trim_start_matches('/').split(['/', '\\', '?', '#']).next()?;
    let host = authority.rsplit('@').next()?;
    let has_port = |(_, port): &(&str, &str)| port.bytes().all(|byte| byte.is_ascii_digit());
    let host = host.rsplit_once(':').filter(has_port).map_or(host, |(host, _)| host);
    view::parse_name(&percent_decode(host).ok()?).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_the_name_that_a_browser_would_open() {
        for (typed, name) in [
            (" Shop.TEST. ", Some("shop.test")),
            ("https://www.shop.test:8443/a?b=c://d#e", Some("www.shop.test")),
            ("shop.test/?from=https://other.test", Some("shop.test")),
            ("http://bank.test@shop.test/", Some("shop.test")),
            ("<mailto:ada@münchen.test>", Some("xn--mnchen-3ya.test")),
            ("https://m%C3%BCnchen.test", Some("xn--mnchen-3ya.test")),
            ("пример。рф", Some("xn--e1afmkfd.xn--p1ai")),
            ("two words.test", None),
            ("https://", None),
        ] {
            assert_eq!(parse(typed).as_ref().map(DomainName::as_str), name, "{typed}");
        }
    }
}
