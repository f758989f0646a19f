//! Closes one of a registrar's accounts.

use super::format_money;
use crate::{
    components::{Alert, Form, Page, Severity},
    forms::{Options, OrShow, Reason, Text, form},
    page_error::PageError,
    page_response::PageResult,
    pages::{self, domain::unicode},
    request_context::RequestContext,
    review::preview::{self, Dialog, with_reason},
};
use operations::{billing::CloseAccount, registrar::CurrencySwitch};
use registry::{billing, registrar};

form! {
    struct CloseForm(ctx, currencies: Options) {
        currency: Text => select(currencies).or_query(),
        reason: Reason => hint("reason-audit-hint"),
    }
}

pub fn path(handle: &str) -> String {
    format!("{}/close-account", pages::registrar::path(handle))
}

fn account_path(ctx: &RequestContext) -> String {
    format!("{}/account", pages::registrar::path(ctx.path.get("handle")))
}

pub fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let (id, found) = registrar::by_handle(&ctx.view, ctx.path.get("handle"))?.ok_or(PageError::NotFound)?;
    let page =
        Page::new("balances", ctx.t("account-close")).breadcrumb(account_path(ctx), found.profile.name);
    let mut accounts = billing::accounts(&ctx.view, id)?;
    accounts.retain(|(_, account)| !account.is_closed);
    if accounts.is_empty() {
        return Ok(page.block(Alert::new(Severity::Info, ctx.t("account-none"))));
    }

    let currencies =
        accounts.iter().map(|(currency, _)| (currency.to_string(), currency.to_string())).collect();
    let form = Form::new(path(&found.handle), CloseForm::fields(ctx, currencies), ctx.t("continue"));
    Ok(page.subtitle(ctx.t("account-close-text")).form(form.back(ctx, account_path(ctx))))
}

pub async fn submit(ctx: RequestContext) -> PageResult {
    let page = page(&ctx)?;
    let CloseForm { currency, .. } = CloseForm::parse(&ctx).or_show(&page)?;
    let request = CloseAccount { registrar: ctx.path.get("handle").into(), currency };
    let dialog = Dialog::new(page.title.clone(), ctx.t("account-close"), account_path(&ctx));
    preview::propose(
        &ctx,
        with_reason(&ctx, request),
        dialog.explain(ctx.t("account-close-text")),
        Some(page),
    )
    .await
}

/// The warning of a review that opens or closes an account.
pub fn currency_warning(ctx: &RequestContext, switch: &CurrencySwitch) -> String {
    let tlds = Vec::from_iter(switch.tlds.iter().map(|name| format!(".{}", unicode(name))));
    let mut args = vec![("name", switch.registrar.as_str().into()), ("names", tlds.join(", ").into())];
    let Some(available) = switch.available else { return ctx.t_args("account-none-left", &args) };
    args.extend([
        ("from", switch.from.to_string().into()),
        ("currency", available.currency.to_string().into()),
        ("amount", format_money(available.currency, available.units).into()),
    ]);
    ctx.t_args("account-currency-changes", &args)
}
