//! What a handler returns.

use crate::{
    components::{Alert, Line, Page, Severity},
    page_error::PageError,
    request_context::RequestContext,
};
use axum::body::Body;

/// The response of a page handler.
pub enum PageResponse {
    Page(Box<Page>),
    /// A form with an error, sent with status 422.
    InvalidForm(Box<Page>),
    /// HTML that the script puts into the open page.
    Fragment(String),
    Redirect(String),
    /// A redirect that sets the session cookie. An empty value removes the cookie.
    RedirectWithCookie {
        to: String,
        cookie: String,
    },
    /// A page that sets the session cookie.
    PageWithCookie {
        page: Box<Page>,
        cookie: String,
    },
    /// A page with a QR code. It sets the cookie with the sealed secret.
    AuthenticatorPage {
        page: Box<Page>,
        cookie: String,
    },
    /// A page with another URL or session than the request has. It may set the session cookie.
    OtherPage {
        ctx: Box<RequestContext>,
        page: Box<Page>,
        cookie: Option<String>,
    },
    /// A file that a user uploaded. The browser must save it, and never show it.
    Attachment {
        name: String,
        bytes: Vec<u8>,
    },
    /// A file of the manual that is not a page.
    File {
        media_type: &'static str,
        bytes: &'static [u8],
    },
    /// A response for API clients.
    Json {
        status: u16,
        text: String,
    },
    /// A CSV download.
    Csv {
        name: String,
        text: String,
    },
    /// A CSV download that is streamed.
    CsvStream {
        name: String,
        body: Body,
    },
    /// A PDF that the browser saves as a file.
    Pdf {
        name: String,
        bytes: Vec<u8>,
    },
    /// A document that the browser saves as a file.
    Xml {
        name: String,
        text: String,
    },
}

impl PageResponse {
    /// Shows a form again, below an alert that says what is wrong.
    pub fn form_error(page: Page, message: impl Into<Line>) -> PageResponse {
        PageResponse::InvalidForm(Box::new(page.alert(Alert::new(Severity::Error, message))))
    }
}

pub type PageResult = Result<PageResponse, PageError>;

impl From<Page> for PageResponse {
    fn from(page: Page) -> PageResponse {
        PageResponse::Page(Box::new(page))
    }
}

/// Comma-separated values (RFC 4180). Text that a spreadsheet would treat as a formula gets an apostrophe.
pub fn csv<'t>(rows: impl IntoIterator<Item = Vec<std::borrow::Cow<'t, str>>>) -> String {
    let mut out = String::new();
    for row in rows {
        let cells: Vec<_> =
            row.iter().map(|cell| spreadsheet::CsvCell::number_or_text(cell).to_csv()).collect();
        out.push_str(&cells.join(","));
        out.push_str("\r\n");
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn csv_quotes_cells_and_escapes_formulas() {
        let rows = [vec!["a,b".into(), "c\"d".into()], vec!["=1+1".into(), "-5.00".into()]];
        assert_eq!(csv(rows), "\"a,b\",\"c\"\"d\"\r\n'=1+1,-5.00\r\n");
    }
}
