//! Requests the transfer of many domains. Their codes are checked at once, and only the proofs go into the review.

use super::portfolio;
use crate::{
    components::{Form, Page},
    forms::{Password, form},
    page_error::PageError,
    page_response::PageResult,
    pages::domain::{transfers::check_authinfo, unicode},
    request_context::RequestContext,
    review::bulk_preview::{self, BulkProposal, EDITED_MAX},
};
use operations::{
    Mutation,
    domain::{RequestTransfer, TransferLine, TransferListError, parse_transfer_list},
};
use registry::{domain, types::authinfo::AuthProof};

pub const PATH: &str = "/bulk/transfer";
/// The most wrong codes in one list. More of them would push others' failures out of the throttle's memory.
const WRONG_CODES_MAX: usize = 200;

form! {
    struct TransferForm {
        codes: Password = "bulk-transfer-list" => rows(10).hint("bulk-transfer-hint").required(),
    }
}

pub fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let form = Form::review(ctx, PATH, TransferForm::fields(ctx))
        .hint(ctx.t("nothing-changes-yet"))
        .back(ctx, "/transfers");
    let page = Page::new("transfers", ctx.t("bulk-transfer"))
        .breadcrumb("/transfers", ctx.t("menu-transfers"))
        .subtitle(ctx.t_args("names-at-a-time", &[("n", EDITED_MAX.into())]))
        .form(form);
    Ok(portfolio::with_tabs(ctx, page, PATH))
}

/// An error shows `form` again.
fn read_list(ctx: &RequestContext, form: &Page, text: &str) -> Result<Vec<TransferLine>, PageError> {
    let invalid = |message| form.error_at("codes", message);
    let lines = parse_transfer_list(text).map_err(|error| match error {
        TransferListError::Unreadable(line) => invalid(at_line(ctx, "bulk-transfer-unreadable", line)),
        TransferListError::Repeated(line) => invalid(at_line(ctx, "bulk-transfer-repeated", line)),
    })?;
    match lines.len() {
        0 => Err(invalid(ctx.t("batch-empty"))),
        n if n <= EDITED_MAX => Ok(lines),
        n => Err(invalid(ctx.t_args("batch-too-many", &[("n", n.into()), ("most", EDITED_MAX.into())]))),
    }
}

fn at_line(ctx: &RequestContext, id: &str, line: usize) -> String {
    ctx.t_args(id, &[("line", line.into())])
}

pub async fn submit(ctx: RequestContext) -> PageResult {
    let form = page(&ctx)?;
    let TransferForm { codes } = TransferForm::parse(&ctx)?;
    let lines = read_list(&ctx, &form, &codes)?;

    let latest = RequestContext { view: ctx.latest_view().await, ..ctx.clone() };
    let context = latest.operation_context()?;
    let mut commands = Vec::new();
    let mut missing = Vec::new();
    let mut wrong_codes = 0;
    for TransferLine { number, name, code } in &lines {
        let Some(domain) = domain::find_effective(&latest.view, name)? else {
            missing.push(at_line(&ctx, "bulk-transfer-line", *number));
            continue;
        };

        let proof = check_authinfo(&latest, name, &domain, code.expose()).await?;
        wrong_codes += usize::from(proof == AuthProof::Wrong);
        if wrong_codes > WRONG_CODES_MAX {
            return Err(form.error_at("codes", at_line(&ctx, "bulk-transfer-many-wrong", *number)));
        }
        let request = RequestTransfer { name: name.to_string(), proof };
        commands.push((unicode(name), request.prepare(&context).await?.command));
    }

    let batch = BulkProposal {
        title: ctx.t_args("bulk-transfer-title", &[("n", lines.len().into())]),
        button: ctx.t("bulk-transfer-button"),
        reason: String::new(),
        destructive: false,
        back: PATH.into(),
        commands,
        missing,
    };
    bulk_preview::preview(&ctx, batch).await
}
