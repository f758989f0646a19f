//! What a handler returns.

use crate::{
    part::{Line, Note, Page, Tone},
    problem::Problem,
};
use axum::body::Body;

/// An answer that is not a problem.
pub enum Reply {
    Page(Box<Page>),
    /// A form with a mistake, sent with status 422.
    Mend(Box<Page>),
    /// Leads to another page.
    To(String),
    /// The same, with a new cookie. An empty one removes the cookie.
    Enter {
        to: String,
        cookie: String,
    },
    /// A page together with a new cookie.
    Proved {
        page: Box<Page>,
        cookie: String,
    },
    /// An answer for programs.
    Json {
        status: u16,
        text: String,
    },
    /// A table for programs.
    Csv {
        name: String,
        text: String,
    },
    /// The same, sent while it is read.
    Stream {
        name: String,
        body: Body,
    },
    /// A document that the browser saves as a file.
    Xml {
        name: String,
        text: String,
    },
}

impl Reply {
    /// Shows a form again, below a note that says what is wrong.
    pub fn mistake(mut page: Page, why: impl Into<Line>) -> Reply {
        page.blocks.insert(0, Note::new(Tone::Bad, why).into());
        Reply::Mend(Box::new(page))
    }
}

pub type Answer = Result<Reply, Problem>;

impl From<Page> for Reply {
    fn from(page: Page) -> Reply {
        Reply::Page(Box::new(page))
    }
}

/// Comma-separated values (RFC 4180). Text that a spreadsheet would treat as a formula gets an apostrophe.
pub fn csv<'t>(rows: impl IntoIterator<Item = Vec<std::borrow::Cow<'t, str>>>) -> String {
    let mut out = String::new();
    for row in rows {
        let cells: Vec<_> = row.iter().map(|cell| table::Cell::number_or_text(cell).to_csv()).collect();
        out.push_str(&cells.join(","));
        out.push_str("\r\n");
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn csv_is_quoted_and_calculates_nothing() {
        let rows = [vec!["a,b".into(), "c\"d".into()], vec!["=1+1".into(), "-5.00".into()]];
        assert_eq!(csv(rows), "\"a,b\",\"c\"\"d\"\r\n'=1+1,-5.00\r\n");
    }
}
