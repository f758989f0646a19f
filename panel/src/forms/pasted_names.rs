//! Reads the domain names that a user typed into the field `names`, or pasted from a file or a spreadsheet.

use super::field_errors;
use crate::{
    components::{Alert, Line, Page, Severity},
    refusal_messages::to_sentence,
    request_context::RequestContext,
};
use operations::values::{ListKind, NameList, NameListError};
use spreadsheet::TableNotice;

const NOTICES_MAX: usize = 20;

/// # Errors
/// It is unclear which names are meant. The message asks the user.
pub fn parse(ctx: &RequestContext, text: &str, kind: ListKind) -> Result<NameList, Line> {
    NameList::parse(text, kind, None).map_err(|error| message(ctx, &error))
}

pub fn message(ctx: &RequestContext, error: &NameListError) -> Line {
    let text = match *error {
        NameListError::Table(spreadsheet::Error { is_wrong_encoding: true, .. }) => {
            return field_errors::at("encoding", ctx.t("file-encoding-needed"));
        }
        NameListError::UnclearColumn(line) => ctx.t_args("abuse-list-unclear", &[("line", line.into())]),
        NameListError::Bystander(line) => ctx.t_args("abuse-list-bystander", &[("line", line.into())]),
        NameListError::Heading(line) => ctx.t_args("abuse-list-heading", &[("line", line.into())]),
        _ => ctx.t_args("names-unreadable", &[("why", error.to_string().into())]),
    };
    field_errors::at("names", text)
}

/// Adds to a review what a reader has skipped, ignored or assumed.
pub fn with_notices(page: Page, notices: &[TableNotice]) -> Page {
    if notices.is_empty() {
        return page;
    }
    let sentences = notices.iter().take(NOTICES_MAX).map(|notice| to_sentence(&notice.to_string()));
    page.alert(Alert::new(Severity::Info, Vec::from_iter(sentences).join(" ")))
}
