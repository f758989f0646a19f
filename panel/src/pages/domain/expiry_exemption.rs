//! Staff exempt a domain from expiry, or end that.

use super::{path, show, unicode};
use crate::{
    components::{Card, Cell, Column, Form, Inline, Page, Table},
    forms::{Reason, Text, form},
    layout::object_page::ObjectPage,
    page_response::PageResult,
    pages::registrar_link,
    request_context::RequestContext,
    review::preview::{self, Dialog},
};
use operations::{
    Query,
    domain::{ListExpiryExemptions, SetExpiryExemption},
};
use registry::{auth::Permission, domain::DomainStage, types::idn};

form! {
    struct ExemptionForm(ctx, is_exempt: bool) {
        remove: Text => hidden(is_exempt),
        reason: Reason => hint("reason-hint").value(""),
    }
}

/// The ids of the texts begin with this.
fn text_prefix(remove: bool) -> &'static str {
    if remove { "expiry-unexempt" } else { "expiry-exempt" }
}

/// Shows the exemption on a domain's page, and adds the form that changes it.
pub(super) fn add_to(ctx: &RequestContext, object: &mut ObjectPage<'_>, found: &show::VisibleDomain) {
    if found.is_exempt {
        object.page.subtitle.push(Inline::link("/exemptions", ctx.t("expiry-exempt-domains")).into());
    }
    let may_change = ctx.is_staff()
        && [Permission::AccountCredit, Permission::DomainWrite].into_iter().all(|it| ctx.has_permission(it));
    if !may_change || !(found.is_exempt || found.domain.stage == DomainStage::Active) {
        return;
    }

    let action = format!("{}/exempt", path(found.name.as_str()));
    let form = Form::review(ctx, action, ExemptionForm::fields(ctx, found.is_exempt));
    let id = text_prefix(found.is_exempt);
    object.form("exempt", ctx.t(id), ctx.t(&format!("{id}-text")), form);
}

pub async fn submit(ctx: RequestContext) -> PageResult {
    let name = show::find(&ctx)?.name;
    let ExemptionForm { remove, reason } = ExemptionForm::parse(&ctx)?;
    let remove = remove == "true";
    let id = text_prefix(remove);
    let title = ctx.t_args(&format!("{id}-title"), &[("name", unicode(&name).into())]);
    let to = path(name.as_str());
    let dialog = Dialog::new(title, ctx.t(id), to.as_str()).back(format!("{to}?form=exempt"));
    preview::propose(&ctx, SetExpiryExemption { name: name.to_string(), remove, reason }, dialog, None).await
}

pub async fn list(ctx: RequestContext) -> PageResult {
    let all = ListExpiryExemptions {}.run(&ctx.operation_context()?).await?;
    let title = ctx.t("expiry-exempt-domains");
    let columns =
        vec![Column::key(ctx.t("name")), Column::new(ctx.t("registrar")), Column::new(ctx.t("expiry"))];
    let table = Table::new(title.clone(), columns).with_rows(all.iter().map(|it| {
        vec![
            Cell::from(Inline::object_link(path(&it.name), idn::unicode_name(&it.name))),
            registrar_link(&ctx, &it.registrar).into(),
            ctx.texts.date(it.expiry.0).into(),
        ]
    }));

    let card = Card::untitled().section(table.or_text(ctx.t("expiry-exempt-none")));
    Ok(Page::new(if ctx.is_staff() { "exemptions" } else { "domains" }, title).block(card).into())
}
