//! The security headers of responses.

use axum::{
    body::Body,
    http::{HeaderMap, HeaderValue, Response, header},
};

/// Pages can load only the panel's own files.
const CSP: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; \
    form-action 'self'; base-uri 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types panel";

/// Adds the security headers that a response doesn't have yet. Browsers may cache an immutable response.
pub fn add_security_headers(headers: &mut HeaderMap, is_immutable: bool) {
    let cache = if is_immutable { "public, max-age=31536000, immutable" } else { "no-store" };
    for (name, value) in [
        (header::CONTENT_SECURITY_POLICY, CSP),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (header::REFERRER_POLICY, "same-origin"),
        (header::STRICT_TRANSPORT_SECURITY, "max-age=31536000"),
        (header::CACHE_CONTROL, cache),
    ] {
        headers.entry(name).or_insert(HeaderValue::from_static(value));
    }
    headers.entry("cross-origin-opener-policy").or_insert(HeaderValue::from_static("same-origin"));
}

/// For responses that no page has made: those of the API, and the router's own errors.
pub async fn with_security_headers(mut response: Response<Body>) -> Response<Body> {
    add_security_headers(response.headers_mut(), false);
    response
}
