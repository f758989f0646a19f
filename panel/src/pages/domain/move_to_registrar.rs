//! Staff move a domain to another registrar, as when its own is gone. That needs no authorization code, and no status that
//! a registrar has set prevents it.

use super::{path, unicode};
use crate::{
    components::{Form, Page},
    forms::{Filled, Options, OrShow, form},
    page_error::PageError,
    page_response::PageResult,
    pages,
    request_context::RequestContext,
    review::{
        command_title,
        preview::{self, Dialog},
    },
};
use operations::domain::MoveDomain;
use registry::{Actor, DomainName, domain, registrar, types::idn};

form! {
    struct MoveForm(ctx, registrars: Options) {
        to: Filled = "move-domain-to" => select(registrars),
        reason: Filled => hint("reason-hint"),
    }
}

fn name_in_path(ctx: &RequestContext) -> Result<DomainName, PageError> {
    idn::parse_name(ctx.path.get("name")).map_err(|_| PageError::NotFound)
}

pub fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let (name, found, _) = domain::info::find(&ctx.view, &Actor::System, name_in_path(ctx)?.as_str())?;
    let sponsor = registrar::handle_of(&ctx.view, found.sponsor)?;
    let mut others = pages::registrar::options(ctx, ctx.t("register-choose-registrar"))?;
    others.retain(|(handle, _)| *handle != sponsor);

    let to = path(name.as_str());
    let form = Form::new(format!("{to}/move"), MoveForm::fields(ctx, others), ctx.t("continue"));
    Ok(Page::new("domains", ctx.t("move-domain"))
        .breadcrumb("/domains", ctx.t("menu-domains"))
        .breadcrumb(&to, unicode(&name))
        .subtitle(ctx.t("move-domain-text"))
        .form(form.back(ctx, to)))
}

pub async fn submit(ctx: RequestContext) -> PageResult {
    let page = page(&ctx)?;
    let MoveForm { to, reason } = MoveForm::parse(&ctx).or_show(&page)?;
    let name = name_in_path(&ctx)?;

    let title = command_title::text(&ctx, &operations::auth::command_title::transfer(&to), name.as_str())
        .unwrap_or_default();
    let dialog =
        Dialog::new(title, ctx.t("move-domain"), path(name.as_str())).explain(ctx.t("move-domain-text"));
    preview::propose(&ctx, MoveDomain { name: name.to_string(), to, reason }, dialog, Some(page)).await
}
