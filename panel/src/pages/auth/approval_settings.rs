//! The optional parts of four-eyes approval.

use crate::{
    components::{Form, Page},
    forms::{self, Checkbox, StaffReason, form},
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
    review::preview::{self, Dialog, with_reason},
};
use operations::SetApprovalSettings;
use registry::auth::approval::{self, ApprovalSettings};

pub(crate) const PATH: &str = "/approval-settings";

form! {
    struct SettingsForm(ctx, stored: ApprovalSettings) {
        registrar_access: Checkbox = "approval-registrar-access" => values(stored.registrar_access.then_some("yes")),
        payments: Checkbox = "approval-payments" => values(stored.payments.then_some("yes")),
        reason: StaffReason,
    }
}

pub fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let fields = SettingsForm::fields(ctx, approval::settings(&ctx.view)?);
    let page = Page::new("approvals", ctx.t("approval-settings")).subtitle(ctx.t("approval-settings-lede"));
    let form = Form::review(ctx, PATH, fields).back(ctx, "/approvals");
    Ok(page.breadcrumb("/approvals", ctx.t("menu-approvals")).form(form))
}

pub async fn submit(ctx: RequestContext) -> PageResult {
    let form = page(&ctx)?;
    let stored = approval::settings(&ctx.view)?;
    let SettingsForm { registrar_access, payments, .. } = SettingsForm::parse(&ctx)?;
    let request = SetApprovalSettings {
        registrar_access: (registrar_access != stored.registrar_access).then_some(registrar_access),
        payments: (payments != stored.payments).then_some(payments),
    };
    if request == SetApprovalSettings::default() {
        return forms::edit::unchanged(&ctx, form);
    }

    let dialog = Dialog::new(ctx.t("approval-settings"), ctx.t("save"), PATH);
    preview::propose(&ctx, with_reason(&ctx, request), dialog, Some(form)).await
}
