//! The forms that open and close a TLD.

use super::{find, path};
use crate::{
    components::Form,
    forms::{Reason, Words, form},
    layout::object_page::ObjectPage,
    page_error::PageError,
    page_response::PageResult,
    pages::domain,
    request_context::RequestContext,
    review::preview::{self, Dialog},
    routes::can_open,
};
use operations::tld::{CloseTld, OpenTld};
use registry::{DomainName, tld::Policy};

form! {
    struct OpenForm {
        registrars: Words = "key-registrars" => hint("tld-open-registrars-hint"),
        reason: Reason => hint("reason-audit-hint"),
    }
}

form! {
    struct CloseForm {
        reason: Reason => hint("reason-audit-hint"),
    }
}

/// Adds the form that opens a closed TLD, or the one that closes an open TLD.
pub(super) fn add_form(
    ctx: &RequestContext,
    object: &mut ObjectPage<'_>,
    name: &DomainName,
    policy: &Policy,
) {
    if !can_open(ctx, "/zones/{zone}/rules") {
        return;
    }
    if policy.admits_nobody() {
        let form = Form::review(ctx, format!("{}/open", path(name)), OpenForm::fields(ctx));
        object.secondary_form("open", ctx.t("setup-open"), ctx.t("setup-open-text"), form);
    } else {
        let form = Form::review(ctx, format!("{}/close", path(name)), CloseForm::fields(ctx));
        object.form("close", ctx.t("tld-close"), ctx.t("tld-close-text"), form);
    }
}

pub async fn open(ctx: RequestContext) -> PageResult {
    let (name, tld) = find(&ctx)?;
    // The operation refuses this too, but only in English.
    if !tld.policy.admits_nobody() {
        return Err(PageError::Invalid(ctx.t("tld-open-already")));
    }

    let title = ctx.t_args("tld-open-title", &[("name", domain::unicode(&name).into())]);
    let mut dialog = Dialog::new(title, ctx.t("setup-open"), path(&name));
    if !tld.policy.is_priced() {
        dialog = dialog.acknowledge(ctx.t("tld-open-free-acknowledgement"));
    }

    let OpenForm { registrars, reason } = OpenForm::parse(&ctx)?;
    preview::propose(&ctx, OpenTld { name: name.to_string(), registrars, reason }, dialog, None).await
}

pub async fn close(ctx: RequestContext) -> PageResult {
    let (name, tld) = find(&ctx)?;
    if tld.policy.admits_nobody() {
        return Err(PageError::Invalid(ctx.t("tld-close-already")));
    }

    let title = ctx.t_args("tld-close-title", &[("name", domain::unicode(&name).into())]);
    let dialog = Dialog::new(title, ctx.t("tld-close"), path(&name)).destructive(true);
    let CloseForm { reason } = CloseForm::parse(&ctx)?;
    preview::propose(&ctx, CloseTld { name: name.to_string(), reason }, dialog, None).await
}
