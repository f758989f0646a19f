//! Credits a registrar's account, or debits it, with a manual entry.

use crate::{
    components::{Alert, Form, Page, Severity},
    forms::{Amount, Optional, Options, OrShow, Reason, Text, form},
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
    review::{
        command_title,
        preview::{self, Dialog},
    },
    server::percent_encode,
};
use operations::billing::PostEntry;
use registry::{billing, registrar};

form! {
    struct CreditForm(ctx, currencies: Options) {
        amount: Amount => hint("credit-amount-hint").required(),
        currency: Text => select(currencies).or_query(),
        invoice: Optional = "billing-invoice" => hint("credit-invoice-hint"),
        reason: Reason => hint("credit-reason-hint"),
    }
}

pub fn path(handle: &str) -> String {
    format!("/registrars/{}/credit", percent_encode(handle))
}

fn account_path(ctx: &RequestContext) -> String {
    format!("/registrars/{}/account", percent_encode(ctx.path.get("handle")))
}

pub fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let (id, found) = registrar::by_handle(&ctx.view, ctx.path.get("handle"))?.ok_or(PageError::NotFound)?;
    let page =
        Page::new("balances", ctx.t("credit-registrar")).breadcrumb(account_path(ctx), found.profile.name);
    let accounts = billing::accounts(&ctx.view, id)?;
    if accounts.is_empty() {
        return Ok(page.block(Alert::new(Severity::Info, ctx.t("credit-no-account"))));
    }

    let currencies =
        accounts.iter().map(|(currency, _)| (currency.to_string(), currency.to_string())).collect();
    let form =
        Form::new(path(ctx.path.get("handle")), CreditForm::fields(ctx, currencies), ctx.t("continue"));
    Ok(page.subtitle(ctx.t("credit-text")).form(form.back(ctx, account_path(ctx))))
}

pub async fn submit(ctx: RequestContext) -> PageResult {
    let page = page(&ctx)?;
    let CreditForm { amount, invoice, reason, .. } = CreditForm::parse(&ctx).or_show(&page)?;
    if amount.units == 0 {
        return Err(page.error_at("amount", ctx.t("amount-unreadable")));
    }

    let handle = ctx.path.get("handle");
    let done = format!("{}?in={}", account_path(&ctx), amount.currency);
    let title =
        command_title::text(&ctx, &operations::auth::command_title::manual_entry(handle, amount), handle);
    let dialog = Dialog::new(title.unwrap_or_default(), ctx.t("credit-post"), done);
    // The review names a likely duplicate before the user confirms.
    let entry = PostEntry {
        registrar: handle.into(),
        amount: amount.to_string(),
        of: None,
        invoice,
        reason,
        force: true,
    };
    preview::propose(&ctx, entry, dialog.explain(ctx.t("credit-text")), Some(page)).await
}
