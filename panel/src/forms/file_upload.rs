//! Forms with a file (`multipart/form-data`, RFC 7578). A file becomes a field whose value is its content in base64.

use crate::request_context::Params;
use axum::{
    body::Body,
    http::{HeaderMap, header},
};
use base64::{Engine, engine::general_purpose::STANDARD};
use memchr::memmem;

/// The routes that take a file.
const ROUTES: &[&str] = &[
    "/cases/new",
    "/cases/{id}/act",
    ATTACH_ROUTE,
    "/payments/import",
    "/applications/auction",
    "/reserved",
];
const ATTACH_ROUTE: &str = "/cases/{id}/files";
/// More than any route accepts, so that its page can say that a file is too large.
pub const BYTES_MAX: usize = 16 << 20;
/// A form can have a checkbox for each column of a table.
const FIELDS_MAX: usize = 256;
/// The hidden field in which a second form sends an uploaded file again.
pub const RESENT: &str = "resent-file";

/// The boundary between the parts, if this request has a file and its route takes one.
pub fn boundary<'h>(path: &str, headers: &'h HeaderMap) -> Option<&'h str> {
    let media_type = headers.get(header::CONTENT_TYPE)?.to_str().ok().filter(|_| ROUTES.contains(&path))?;
    let (_, rest) = media_type.strip_prefix("multipart/form-data")?.split_once("boundary=")?;
    Some(rest.split(';').next()?.trim().trim_matches('"'))
}

/// `None`: it is malformed or too long.
pub async fn read(boundary: &str, body: Body, bytes_max: usize) -> Option<Params> {
    parse(boundary, &axum::body::to_bytes(body, bytes_max).await.ok()?)
}

fn parse(boundary: &str, body: &[u8]) -> Option<Params> {
    let delimiter = format!("\r\n--{boundary}");
    let mut rest = body.strip_prefix(&delimiter.as_bytes()[2..])?;
    let mut fields = Vec::new();
    while !rest.starts_with(b"--") {
        let (part, after) =
            rest.split_at(memmem::find(rest, delimiter.as_bytes()).filter(|_| fields.len() < FIELDS_MAX)?);
        let (head, content) = part.split_at(memmem::find(part, b"\r\n\r\n")? + 4);
        let head = String::from_utf8_lossy(head);
        let (name, more) = head.split_once("; name=\"")?.1.split_once('"')?;
        let value = if let Some((_, quoted)) = more.split_once("filename=") {
            let file_name = quoted.split('"').nth(1).unwrap_or_default();
            fields.push((name_field(name), file_name.replace("%22", "\"")));
            STANDARD.encode(content)
        } else {
            String::from_utf8(content.into()).ok()?
        };
        fields.push((name.to_owned(), value));
        rest = &after[delimiter.len()..];
    }
    Some(Params(fields))
}

/// What stands in for a form that is too large to read, if its page can say so without the other fields.
pub fn without_file(path: &str) -> Option<Params> {
    (path == ATTACH_ROUTE).then(Params::default)
}

fn name_field(field: &str) -> String {
    format!("{field}.name")
}

/// The name that a field's file had on the user's computer.
pub fn file_name<'f>(form: &'f Params, field: &str) -> &'f str {
    form.get(&name_field(field))
}

pub fn is_file(form: &Params, field: &str) -> bool {
    field == RESENT || form.0.len() <= FIELDS_MAX + 1 && form.has(&name_field(field))
}

/// The content of a file field. `None`: no file was chosen, or it is empty.
pub fn content(form: &Params, name: &str) -> Option<Vec<u8>> {
    STANDARD.decode(form.get(name)).ok().filter(|bytes| !bytes.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_fields_and_files_and_refuses_every_truncation() {
        let body = b"--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.csv\"\r\n\r\n\xff\r\n\r\n--a\r\n\
            --b\r\nContent-Disposition: form-data; name=\"currency\"\r\n\r\nEUR\r\n--b--";
        let form = parse("b", body).unwrap();
        assert_eq!(
            (content(&form, "file").unwrap().as_slice(), form.get("currency")),
            (b"\xff\r\n\r\n--a".as_slice(), "EUR")
        );
        assert_eq!(file_name(&form, "file"), "a.csv");
        assert!((0..body.len()).all(|end| parse("b", &body[..end]).is_none()));
    }
}
