//! The token of the header `Authorization` (RFC 6750, section 2.1).

use hyper::header::{AUTHORIZATION, HeaderMap};

/// `None`: the header is missing or repeated, or has another scheme, which may be meant for a proxy.
pub fn bearer_token(headers: &HeaderMap) -> Option<&str> {
    let mut values = headers.get_all(AUTHORIZATION).iter();
    let (scheme, token) = values.next()?.to_str().ok()?.split_once(' ')?;
    if values.next().is_some() || !scheme.eq_ignore_ascii_case("bearer") {
        return None;
    }
    Some(token.trim())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn takes_one_header_with_the_scheme_in_any_case() {
        let cases: [(&[&str], Option<&str>); 4] = [
            (&["Bearer a.B"], Some("a.B")),
            (&["bearer  a.B"], Some("a.B")),
            (&["Basic a.B"], None),
            (&["Bearer a", "Bearer b"], None),
        ];
        for (values, expected) in cases {
            let headers: HeaderMap =
                values.iter().map(|value| (AUTHORIZATION, value.parse().unwrap())).collect();
            assert_eq!(bearer_token(&headers), expected, "{values:?}");
        }
    }
}
