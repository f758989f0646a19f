//! The optional parts of four-eyes approval.

use crate::{
    components::{Form, Page},
    forms::{self, Checkbox, Edited, Optional, form},
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
    review::preview::{self, Dialog, ReasonForm, with_reason},
};
use operations::auth::SetApprovalSettings;
use registry::auth::approval::{self, ApprovalSettings};

pub(crate) const PATH: &str = "/approval-settings";

/// `Some(None)`: the user has cleared the box.
type Switch = Edited<Optional<Checkbox>>;

form! {
    struct SettingsForm(ctx, stored: ApprovalSettings) {
        registrar_access: Switch = "approval-registrar-access" => values(stored.registrar_access.then_some("yes")),
        payments: Switch = "approval-payments" => values(stored.payments.then_some("yes")),
    }
}

pub fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let mut fields = forms::edit::fields(ctx, SettingsForm::fields(ctx, approval::settings(&ctx.view)?));
    fields.extend(ReasonForm::fields(ctx));
    let page = Page::new("approvals", ctx.t("approval-settings")).subtitle(ctx.t("approval-settings-lede"));
    let form = Form::review(ctx, PATH, fields).back(ctx, "/approvals");
    Ok(page.breadcrumb("/approvals", ctx.t("menu-approvals")).form(form))
}

pub async fn submit(mut ctx: RequestContext) -> PageResult {
    let stored = SettingsForm::fields(&ctx, approval::settings(&ctx.view)?);
    let has_edits = forms::edit::keep_edits(&mut ctx, &stored)?;
    let form = page(&ctx)?;
    if !has_edits {
        return forms::edit::unchanged(&ctx, form);
    }

    let SettingsForm { registrar_access, payments } = SettingsForm::parse(&ctx)?;
    let request = SetApprovalSettings {
        registrar_access: registrar_access.map(|checked| checked.is_some()),
        payments: payments.map(|checked| checked.is_some()),
    };
    let dialog = Dialog::new(ctx.t("approval-settings"), ctx.t("confirm-settings"), PATH);
    preview::propose(&ctx, with_reason(&ctx, request), dialog, Some(form)).await
}
