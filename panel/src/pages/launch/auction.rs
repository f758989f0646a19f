//! Uploads the results of an auction. A file with any wrong row gets no review.

use crate::{
    components::{Card, Cell, Column, Form, Page, Table},
    forms::{EncodingName, File, Optional, OrShow, Text, form, pasted_names::with_notices},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    refusal_messages::to_sentence,
    request_context::RequestContext,
    review::{
        bulk_preview::{self, BulkProposal},
        preview::{self, Dialog},
    },
};
use decoding::Encoding;
use operations::{
    Mutation, Query,
    launch::{AllocateAuction, AuctionWinner, CheckAuction},
    tld::FileDiagnostic,
};
use registry::types::idn;
use spreadsheet::{Error, TableNotice, TableReader, TableSource};

pub(super) const PATH: &str = "/applications/auction";
/// How many errors of a file are shown.
const ERRORS_MAX: usize = 50;

form! {
    struct AuctionForm {
        file: File = "attachment-file" => hint("auction-file-hint"),
        encoding: Optional<EncodingName> = "file-encoding" => hint("file-encoding-hint"),
        reason: Text => hint("reason-audit-hint"),
    }
}

pub fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let form = Form::review(ctx, PATH, AuctionForm::fields(ctx)).hint(ctx.t("nothing-changes-yet"));
    let page = Page::new("applications", ctx.t("auction-upload"));
    Ok(page.breadcrumb(super::PATH, ctx.t("applications-title")).form(form.back(ctx, super::PATH)))
}

fn read(
    bytes: &[u8],
    encoding: Option<Encoding>,
) -> Result<(Vec<AuctionWinner>, Vec<TableNotice>), Vec<Error>> {
    let layout = AuctionWinner::layout().encoding(encoding);
    let mut reader = TableReader::new(TableSource::bytes(bytes), &layout).map_err(|error| vec![error])?;

    let mut winners = Vec::new();
    let mut errors = Vec::new();
    for row in reader.by_ref().take(AuctionWinner::ROWS_MAX + 1) {
        match row.and_then(|row| {
            AuctionWinner::parse(&row).map_err(|error| Error::in_row(row.line, error.to_string()))
        }) {
            Ok(winner) => winners.push(winner),
            Err(error) => errors.push(error),
        }
    }
    if errors.is_empty() { Ok((winners, reader.notices())) } else { Err(errors) }
}

fn refused(ctx: &RequestContext, page: Page, errors: &[FileDiagnostic]) -> PageError {
    let title = ctx.t_args("auction-errors", &[("n", errors.len().into())]);
    let columns = vec![Column::key(ctx.t("auction-line")), Column::new(ctx.t("why"))];
    let row =
        |error: &FileDiagnostic| vec![Cell::from(error.line.to_string()), to_sentence(&error.message).into()];
    let table = Table::new(title.clone(), columns).with_rows(errors.iter().take(ERRORS_MAX).map(row));
    page.block(Card::new("errors", title).section(table)).error_at("file", ctx.t("auction-invalid"))
}

pub async fn upload(ctx: RequestContext) -> PageResult {
    let page = page(&ctx)?;
    let AuctionForm { file, encoding, reason } = AuctionForm::parse(&ctx).or_show(&page)?;
    let bytes = file.ok_or_else(|| page.error_at("file", ctx.t("auction-no-file")))?;
    let (check, notices) = match ctx.blocking(move |_| Ok(read(&bytes, encoding))).await? {
        Ok((winners, notices)) => (CheckAuction { winners }, notices),
        Err(errors) if errors.iter().any(|error| error.is_wrong_encoding) => {
            return Err(page.error_at("encoding", ctx.t("file-encoding-needed")));
        }
        Err(errors) => {
            let located = |error: Error| FileDiagnostic::at(error.line.unwrap_or(1) as usize, error.message);
            return Err(refused(&ctx, page, &Vec::from_iter(errors.into_iter().map(located))));
        }
    };

    let context = ctx.operation_context()?;
    let checked = check.run(&context).await?;
    if !checked.errors.is_empty() {
        return Err(refused(&ctx, page, &checked.errors));
    }
    if checked.allocations.is_empty() {
        return Err(page.error_at("file", ctx.t("auction-nothing-left")));
    }

    if checked.needs_approval {
        let dialog =
            Dialog::new(ctx.t("auction-review"), ctx.t("application-allocate"), super::PATH).back(PATH);
        let request = AllocateAuction { allocations: checked.allocations, reason };
        return match preview::build(&ctx, request.prepare(&context).await, dialog).await? {
            Ok(review) => Ok(with_notices(review, &notices).into()),
            Err(alert) => Ok(PageResponse::InvalidForm(Box::new(page.alert(alert)))),
        };
    }

    let mut commands = Vec::new();
    for allocation in checked.allocations {
        let name = idn::unicode_name(&allocation.name).into_owned();
        commands.push((name, allocation.prepare(&context).await?.command));
    }
    let batch = BulkProposal {
        title: ctx.t("auction-review"),
        button: ctx.t("application-allocate"),
        reason,
        destructive: false,
        back: PATH.into(),
        commands,
        missing: Vec::new(),
    };
    let review = bulk_preview::preview_with_steps(&ctx, batch, Vec::new()).await?;
    Ok(with_notices(review, &notices).into())
}
