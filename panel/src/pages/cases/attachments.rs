//! The files of a case. Staff upload, download and erase them; no page ever shows their content.

use super::{number, path, subpage, title};
use crate::{
    components::{Card, Cell, Column, Field, Form, Inline, Line, Page, Table},
    forms::{Reason, Text, file_upload, form, form_key},
    i18n::format_count,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    request_context::RequestContext,
    review::preview::{self, Dialog},
};
use operations::{
    Query, Workflow,
    api_error::ApiErrorKind,
    cases::{AttachCaseFile, AttachmentView, CaseFile, DomainCaseDetails, DownloadCaseFile, EraseCaseFile},
};
use registry::{Freshness, Refusal, SvTrid, cases, engine::journal};

form! {
    struct UploadForm {
        /// The request takes the content in base64, as the form has it.
        file: Text = "attachment-file" => input("file").value("").hint("attachment-hint").required(),
    }
}

form! {
    struct EraseForm {
        reason: Reason => hint("attachment-reason-hint"),
    }
}

/// `None`: there are no files, and the user can't attach one.
pub(super) fn card(ctx: &RequestContext, details: &DomainCaseDetails, may_attach: bool) -> Option<Card> {
    let base = format!("{}/files", path(details.case.number));
    let attach = may_attach.then(|| Inline::link(base.as_str(), ctx.t("attachment-add")));
    let card = Card::new("files", ctx.t("attachment-files")).header_end(attach);
    if details.attachments.is_empty() {
        return may_attach.then(|| card.section(Line::from(Inline::Muted(ctx.t("attachment-none")))));
    }

    let columns = vec![
        Column::key(ctx.t("attachment-file")),
        Column::number(ctx.t("attachment-size")).secondary(),
        Column::new(ctx.t("attachment-added")).secondary(),
        Column::new(ctx.t("attachment-erase")).untitled().narrow(),
    ];
    let row = |file: &AttachmentView| {
        let name = match file.is_complete {
            true => Line::from(Inline::link(format!("{base}/{}", file.id), file.name.as_str())),
            false => Line::from(file.name.as_str()).and(Inline::warning(ctx.t("attachment-incomplete"))),
        };
        vec![
            Cell::from(name),
            format!("{} KiB", format_count(file.bytes.div_ceil(1024))).into(),
            Line::from(ctx.texts.date(file.at.0)).and(file.by.clone().map(Inline::Muted)).into(),
            Inline::button(format!("{base}/{}/erase", file.id), ctx.t("attachment-erase")).into(),
        ]
    };
    Some(card.section(
        Table::new(ctx.t("attachment-files"), columns).with_rows(details.attachments.iter().map(row)),
    ))
}

/// `id` is that of the title and the button.
fn form_page(ctx: &RequestContext, id: &str, fields: Vec<Field>) -> Result<Page, PageError> {
    let number = number(ctx)?;
    cases::by_number(&ctx.view, number)?.ok_or(PageError::NotFound)?;
    let form = Form::new(&ctx.url, fields, ctx.t(id)).back(ctx, path(number));
    Ok(subpage(ctx, ctx.t(id)).breadcrumb(path(number), title(ctx, number)).form(form))
}

pub fn upload_page(ctx: &RequestContext) -> Result<Page, PageError> {
    form_page(ctx, "attachment-add", UploadForm::fields(ctx))
}

pub async fn upload(ctx: RequestContext) -> PageResult {
    let form = upload_page(&ctx)?;
    let number = number(&ctx)?;
    let name = file_upload::file_name(&ctx.form, "file");
    if name.is_empty() {
        return Err(form.error_at("file", ctx.t("refusal-attachment-size")));
    }

    let content = UploadForm::parse(&ctx)?.file;
    let request = AttachCaseFile { number, file: CaseFile { name: name.into(), content } };
    let svtrid = form_key::next_svtrid(&ctx).await?;
    let context = ctx.operation_context()?.with_first_svtrid(svtrid);
    // A task of its own finishes the upload even if the browser goes away.
    let task = tokio::spawn(async move { request.execute(&context).await });
    match task.await.map_err(PageError::internal)? {
        Ok(attached) => Ok(preview::redirect_when_visible(&ctx, &path(number), attached.svtrid).await),
        // The case exists, so the attachment is missing.
        Err(error) if matches!(error.refusal.as_deref(), Some(Refusal::NotFound { .. })) => {
            if is_begun_elsewhere(&ctx, number, svtrid).await? {
                return Err(PageError::AlreadySent);
            }
            Ok(PageResponse::form_error(form, ctx.t("attachment-erased-meanwhile")))
        }
        Err(error) if matches!(error.kind, ApiErrorKind::Unavailable | ApiErrorKind::Unknown) => {
            Ok(PageResponse::form_error(form, ctx.t("attachment-interrupted")))
        }
        Err(error) => Ok(PageResponse::InvalidForm(Box::new(form.alert(preview::error_alert(&ctx, error)?)))),
    }
}

/// Whether the case has the file that the command `svtrid` has begun. If this node's ID for it is missing, another node
/// was faster with the same form. The journal has no ID of a file, but the time and the user identify it.
async fn is_begun_elsewhere(ctx: &RequestContext, number: u64, svtrid: SvTrid) -> Result<bool, PageError> {
    let view = ctx.panel.services.backend.view(Freshness::Linearizable).await.map_err(PageError::internal)?;
    let Some(begin) = journal::remembered_row(&view, &svtrid)? else { return Ok(false) };
    let case = cases::by_number(&view, number)?.ok_or(PageError::NotFound)?;
    Ok(case.attachments.iter().any(|file| file.at == begin.at && file.by == begin.by))
}

pub async fn download(ctx: RequestContext) -> PageResult {
    let request = DownloadCaseFile { number: number(&ctx)?, id: ctx.path.get("file").into() };
    let file = request.run(&ctx.operation_context()?).await?;
    Ok(PageResponse::Attachment { bytes: file.bytes()?, name: file.name })
}

pub fn erase_page(ctx: &RequestContext) -> Result<Page, PageError> {
    form_page(ctx, "attachment-erase", EraseForm::fields(ctx))
}

pub async fn erase(ctx: RequestContext) -> PageResult {
    let form = erase_page(&ctx)?;
    let number = number(&ctx)?;
    let title = ctx.t_args("will-erase-file", &[("number", number.to_string().into())]);
    let dialog = Dialog::new(title, ctx.t("attachment-erase"), path(number)).destructive(true);
    let request =
        EraseCaseFile { number, id: ctx.path.get("file").into(), reason: EraseForm::parse(&ctx)?.reason };
    preview::propose(&ctx, request, dialog, Some(form)).await
}
