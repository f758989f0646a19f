//! Reverses a payment that was posted by mistake.

use super::{format_money, payments};
use crate::{
    components::{Form, Inline, Page},
    forms::{OrShow, Reason, form},
    page_error::PageError,
    page_response::PageResult,
    pages,
    request_context::RequestContext,
    review::preview::{self, Dialog},
    routes,
};
use operations::billing::ReversePayment;
use registry::{
    billing::{self, LedgerEntryKind, PostedEntry},
    engine::event::EventKey,
    registrar,
};

form! {
    struct ReversalForm {
        reason: Reason => hint("reason-audit-hint"),
    }
}

pub fn path(payment: EventKey) -> String {
    format!("/entries/{payment}/reverse")
}

pub fn is_permitted(ctx: &RequestContext) -> bool {
    routes::can_open(ctx, "/entries/{id}/reverse")
}

/// What a statement adds to a payment: that it is reversed, that it is a reversal, or the button that reverses it.
pub fn label_or_button(ctx: &RequestContext, posted: &PostedEntry) -> Result<Option<Inline>, PageError> {
    Ok(if posted.entry.kind != LedgerEntryKind::Payment {
        None
    } else if posted.entry.reversed_payment(&ctx.view, posted.key)?.is_some() {
        Some(Inline::Muted(ctx.t("payment-reversal")))
    } else if billing::is_reversed(&ctx.view, posted.key)? {
        Some(Inline::Muted(ctx.t("payment-reversed")))
    } else if is_permitted(ctx) && posted.reversal_refusal(&ctx.view)?.is_none() {
        Some(Inline::button(path(posted.key), ctx.t("payment-reverse")))
    } else {
        None
    })
}

fn find(ctx: &RequestContext) -> Result<PostedEntry, PageError> {
    let key = EventKey::parse(ctx.path.get("id")).ok_or(PageError::NotFound)?;
    let found = billing::find_entry(&ctx.view, key)?;
    found.filter(|found| found.entry.kind == LedgerEntryKind::Payment).ok_or(PageError::NotFound)
}

/// The page of its bank transaction, where staff assign it again, or else that of its account.
fn return_path(ctx: &RequestContext, payment: &PostedEntry, handle: &str) -> Result<String, PageError> {
    Ok(match billing::transaction_of(&ctx.view, payment)? {
        Some((number, _)) => payments::path(number),
        None => format!("{}/account?in={}", pages::registrar::path(handle), payment.entry.money.currency),
    })
}

pub fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let payment = find(ctx)?;
    let entry = &payment.entry;
    let handle = registrar::handle_of(&ctx.view, entry.registrar)?;
    let name = pages::registrar::name_of(ctx, &handle);
    let page = Page::new("payments", ctx.t_args("will-payment-reverse", &[("name", name.into())]))
        .breadcrumb("/payments", ctx.t("menu-payments"))
        .subtitle(format_money(entry.money.currency, entry.money.units))
        .subtitle(entry.reference.to_string())
        .subtitle(ctx.texts.date(payment.at()));

    let form = Form::new(path(payment.key), ReversalForm::fields(ctx), ctx.t("billing-review"));
    Ok(page.form(form.hint(ctx.t("payment-reverse-text")).back(ctx, return_path(ctx, &payment, &handle)?)))
}

pub async fn submit(ctx: RequestContext) -> PageResult {
    let page = page(&ctx)?;
    let ReversalForm { reason } = ReversalForm::parse(&ctx).or_show(&page)?;
    let payment = find(&ctx)?;
    let registrar = registrar::handle_of(&ctx.view, payment.entry.registrar)?;

    let dialog =
        Dialog::new(page.title.clone(), ctx.t("payment-reverse"), return_path(&ctx, &payment, &registrar)?)
            .back(path(payment.key))
            .explain(ctx.t("payment-reverse-text"));
    let request = ReversePayment { registrar, payment: payment.key.to_string(), reason };
    preview::propose(&ctx, request, dialog, Some(page)).await
}
