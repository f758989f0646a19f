//! Protection against cross-site request forgery.

use axum::http::{HeaderMap, Method};

/// Whether a request has a safe method or comes from the panel itself, according to the browser's headers.
pub fn is_same_origin(method: &Method, headers: &HeaderMap) -> bool {
    if matches!(*method, Method::GET | Method::HEAD) {
        return true;
    }
    let text = |name: &str| headers.get(name).and_then(|value| value.to_str().ok());
    match text("sec-fetch-site") {
        Some(site) => site == "same-origin",
        None => text("origin").zip(text("host")).is_some_and(|(origin, host)| {
            origin.strip_prefix("https://").is_some_and(|origin| origin.eq_ignore_ascii_case(host))
        }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::http::{HeaderValue, header};

    #[test]
    fn accepts_post_only_from_same_origin() {
        let cases: [(&[(&'static str, &'static str)], bool); 8] = [
            (&[("sec-fetch-site", "same-origin")], true),
            (&[("sec-fetch-site", "same-site")], false),
            (&[("sec-fetch-site", "cross-site")], false),
            (&[("sec-fetch-site", "none")], false),
            (&[("sec-fetch-site", "cross-site"), ("origin", "https://a"), ("host", "a")], false),
            (&[("origin", "https://a:7070"), ("host", "a:7070")], true),
            (&[("origin", "https://b"), ("host", "a")], false),
            (&[], false),
        ];
        for (sent, expected) in cases {
            let headers = sent.iter().map(|(name, value)| {
                (header::HeaderName::from_static(name), HeaderValue::from_static(value))
            });
            let headers: HeaderMap = headers.collect();
            assert_eq!(is_same_origin(&Method::POST, &headers), expected, "{sent:?}");
            assert!(is_same_origin(&Method::GET, &headers));
        }
    }
}
