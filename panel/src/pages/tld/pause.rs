//! Staff pause the harmful deadlines of a TLD, or extend the pause.

use super::{find, path};
use crate::{
    components::{Banner, Form, Severity},
    forms::{Reason, Time, form},
    layout::object_page::ObjectPage,
    page_response::PageResult,
    pages::domain,
    request_context::RequestContext,
    review::preview::{self, Dialog},
};
use operations::PauseTld;
use registry::{DomainName, auth::Permission, tld::Tld};

form! {
    struct PauseForm(ctx) {
        until: Time = "tld-pause-until" => hint("tld-pause-until-hint"),
        reason: Reason => hint("reason-all-hint").value(""),
    }
}

pub(super) fn banner(ctx: &RequestContext, tld: &Tld) -> Option<Banner> {
    let until = ctx.texts.date_time(tld.paused_until(ctx.state_time())?);
    let title = ctx.t_args("tld-paused", &[("date", until.into())]);
    Some(Banner::new(Severity::Info, title, ctx.t("tld-pause-text")))
}

pub(super) fn add_form(ctx: &RequestContext, object: &mut ObjectPage<'_>, name: &DomainName) {
    if ctx.is_staff() && ctx.has_permission(Permission::RulesDraft) {
        let form = Form::review(ctx, format!("{}/pause", path(name)), PauseForm::fields(ctx));
        object.form("pause", ctx.t("tld-pause"), ctx.t("tld-pause-text"), form);
    }
}

pub async fn submit(ctx: RequestContext) -> PageResult {
    let (name, _) = find(&ctx)?;
    let PauseForm { until, reason } = PauseForm::parse(&ctx)?;
    let title = ctx.t_args("will-tld-pause", &[("name", domain::unicode(&name).into())]);
    let dialog =
        Dialog::new(title, ctx.t("tld-pause"), path(&name)).back(format!("{}?form=pause", path(&name)));
    preview::propose(&ctx, PauseTld { name: name.to_string(), until, reason }, dialog, None).await
}
