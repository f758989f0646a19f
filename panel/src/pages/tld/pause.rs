//! Staff pause the harmful deadlines of a TLD, or extend the pause.

use super::{find, path};
use crate::{
    components::{Banner, Form, Severity},
    forms::{Checkbox, Reason, Time, form},
    layout::object_page::ObjectPage,
    page_response::PageResult,
    pages::domain,
    request_context::RequestContext,
    review::preview::{self, Dialog},
};
use operations::tld::PauseTld;
use registry::{
    DomainName,
    auth::Permission,
    tld::{self, Tld},
};

form! {
    struct PauseForm(ctx, has_inner_tlds: bool) {
        until: Time = "tld-pause-until" => hint("tld-pause-until-hint"),
        with_inner_tlds: Checkbox = "tld-pause-inner" => value("yes").only_if(has_inner_tlds),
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
        // The review names the inner TLDs that are left out, also if this fails.
        let has_inner_tlds = tld::inner(&ctx.view, name).is_ok_and(|inner| !inner.is_empty());
        let form = Form::review(ctx, format!("{}/pause", path(name)), PauseForm::fields(ctx, has_inner_tlds));
        object.form("pause", ctx.t("tld-pause"), ctx.t("tld-pause-text"), form);
    }
}

pub async fn submit(ctx: RequestContext) -> PageResult {
    let (name, _) = find(&ctx)?;
    let PauseForm { until, with_inner_tlds, reason } = PauseForm::parse(&ctx)?;
    let title = ctx.t_args("will-tld-pause", &[("name", domain::unicode(&name).into())]);
    let dialog =
        Dialog::new(title, ctx.t("tld-pause"), path(&name)).back(format!("{}?form=pause", path(&name)));
    let request = PauseTld { name: name.to_string(), until, outer_only: !with_inner_tlds, reason };
    preview::propose(&ctx, request, dialog, None).await
}
