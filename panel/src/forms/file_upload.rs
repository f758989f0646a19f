//! Forms with a file (`multipart/form-data`, RFC 7578). A file becomes a field whose value is its content in base64.

use crate::request_context::Params;
use axum::{
    extract::{FromRequest, Multipart, Request},
    http::{HeaderMap, StatusCode, header},
};
use base64::{Engine, engine::general_purpose::STANDARD};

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

/// Whether this request has a file, and its route takes one.
pub fn is_upload(path: &str, headers: &HeaderMap) -> bool {
    let media_type = headers.get(header::CONTENT_TYPE);
    ROUTES.contains(&path) && media_type.is_some_and(|it| it.as_bytes().starts_with(b"multipart/form-data"))
}

/// # Errors
/// The form is malformed, or longer than the request's limit.
pub async fn read(request: Request) -> Result<Params, StatusCode> {
    let mut parts = Multipart::from_request(request, &()).await.map_err(|error| error.status())?;
    let mut fields = Vec::new();
    while let Some(part) = parts.next_field().await.map_err(|error| error.status())? {
        if fields.len() >= FIELDS_MAX {
            return Err(StatusCode::BAD_REQUEST);
        }
        let name = part.name().ok_or(StatusCode::BAD_REQUEST)?.to_owned();
        // Browsers send a quotation mark in this form.
        let file_name = part.file_name().map(|text| text.replace("%22", "\""));
        let content = part.bytes().await.map_err(|error| error.status())?;
        let value = if let Some(file_name) = file_name {
            fields.push((name_field(&name), file_name));
            STANDARD.encode(content)
        } else {
            String::from_utf8(content.into()).map_err(|_| StatusCode::BAD_REQUEST)?
        };
        fields.push((name, value));
    }
    Ok(Params(fields))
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

    async fn parse(body: &'static [u8]) -> Result<Params, StatusCode> {
        let request =
            axum::http::Request::post("/").header("content-type", "multipart/form-data; boundary=b");
        read(request.body(axum::body::Body::from(body)).unwrap()).await
    }

    #[tokio::test]
    async fn reads_fields_and_files_and_refuses_every_truncation() {
        let body = b"--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.csv\"\r\n\r\n\xff\r\n\r\n--a\r\n\
            --b\r\nContent-Disposition: form-data; name=\"currency\"\r\n\r\nEUR\r\n--b--";
        let form = parse(body).await.unwrap();
        assert_eq!(
            (content(&form, "file").unwrap().as_slice(), form.get("currency")),
            (b"\xff\r\n\r\n--a".as_slice(), "EUR")
        );
        assert_eq!(file_name(&form, "file"), "a.csv");
        for end in 0..body.len() {
            assert!(parse(&body[..end]).await.is_err(), "{end}");
        }
    }
}
