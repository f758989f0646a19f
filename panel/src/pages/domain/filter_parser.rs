//! Reads the filter of the list: `salt`, `*salt*`, `zone:test`, `status:clientHold`, `expires<30d`.

use registry::{Timestamp, types::idn::pasted_name, view::DomainFilter};

/// Reads a filter. A plain word is the beginning of the name. Between stars, it can be anywhere in the name.
pub fn parse(text: &str, now: Timestamp) -> DomainFilter {
    let mut filter = DomainFilter::default();
    for word in text.split_whitespace() {
        let value = |value: &str| Some(value.to_owned());
        if let Some(span) = word.strip_prefix("expires<") {
            filter.expires_before = parse_time(span, now);
        } else if let Some(span) = word.strip_prefix("expires>") {
            filter.expires_from = parse_time(span, now);
        } else {
            match word.split_once(':') {
                Some(("tld" | "zone", tld)) => filter.tld = value(&pasted_name(tld)),
                Some(("registrar" | "sponsor", handle)) => filter.registrar = value(handle),
                Some(("status", status)) => filter.status = value(status),
                Some(("ns", host)) => filter.name_server = value(&pasted_name(host)),
                Some(("contact", handle)) => filter.contact = value(handle),
                _ => filter.name = Some(name_pattern(word)),
            }
        }
    }
    filter
}

fn name_pattern(word: &str) -> String {
    if word.contains('*') { word.to_owned() } else { format!("{word}*") }
}

/// Reads a date, or a time span from now.
fn parse_time(text: &str, now: Timestamp) -> Option<Timestamp> {
    // `14:02:07` would also be a span of 14 hours.
    if operations::values::parse_time_of_day(text, now).is_some() {
        return None;
    }
    operations::values::parse_time(text).or_else(|| text.parse().ok().map(|span| now.after(span)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_filters() {
        let now = Timestamp::parse("2026-11-24").unwrap();
        let filter = parse("salt zone:.test status:clientHold expires<30d ns:ns1.a.test", now);
        assert_eq!(filter.name.as_deref(), Some("salt*"));
        assert_eq!(filter.tld.as_deref(), Some("test"));
        assert_eq!(filter.status.as_deref(), Some("clientHold"));
        assert_eq!(filter.name_server.as_deref(), Some("ns1.a.test"));
        assert_eq!(filter.expires_before, Timestamp::parse("2026-12-24"));
        assert_eq!(parse("*salt*", now).name.as_deref(), Some("*salt*"));
        assert_eq!(parse("bücher", now).name.as_deref(), Some("bücher*"));
        assert_eq!(parse("", now), DomainFilter::default());
    }
}
