//! The manual, below `/help/`. Its files keep the paths that they have in the repository.
//!
//! This part serves only the table that the program has installed. It may not read the disk.

mod contents;
mod markdown;

use crate::{
    components::{Block, Line, Page},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    request_context::RequestContext,
};
use std::sync::OnceLock;

/// The files of the manual: each one's path in the repository, and its content.
pub type Manual = &'static [(&'static str, &'static [u8])];

pub const PATH: &str = "/help/";
const CONTENTS: &str = "docs/SUMMARY.md";

static MANUAL: OnceLock<Manual> = OnceLock::new();

/// Sets the manual for all panels of this process. Only the first call counts.
pub fn install_manual(manual: Manual) {
    MANUAL.get_or_init(|| manual);
}

fn find(path: &str) -> Option<&'static [u8]> {
    MANUAL.get()?.iter().find(|(own, _)| *own == path).map(|(_, bytes)| *bytes)
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let Some(path) = ctx.path.non_empty("path") else {
        let all = String::from_utf8_lossy(find(CONTENTS).ok_or(PageError::NotFound)?);
        return Ok(page(&ctx, CONTENTS, &contents::for_reader(&all, ctx.is_staff())).into());
    };

    let bytes = find(&path).ok_or(PageError::NotFound)?;
    let media_type = match path.rsplit_once('.') {
        Some((_, "md")) => {
            let source = String::from_utf8_lossy(bytes);
            return Ok(ctx.blocking(move |ctx| Ok(page(ctx, &path, &source))).await?.into());
        }
        Some((_, "png")) => "image/png",
        Some((_, "svg")) => "image/svg+xml",
        // The pages link to examples of configurations and scripts, which a browser must show and never run.
        _ => "text/plain; charset=utf-8",
    };
    Ok(PageResponse::File { media_type, bytes })
}

fn page(ctx: &RequestContext, path: &str, source: &str) -> Page {
    let article = markdown::render(path, source);

    // The article has its own heading, because that needs an anchor and is in English.
    let page = Page::new("help", article.title).heading(Line::default()).block(Block::Article(article.html));
    if path == CONTENTS { page } else { page.breadcrumb(PATH, ctx.t("help-manual")) }
}
