//! Top-up by card: the form on a registrar's account, the way to Stripe's page, and the way back.

use super::format_money;
use crate::{
    components::{Alert, Button, Form, Page, Severity},
    forms::{Amount, OrShow, Text, form},
    layout::object_page::ObjectPage,
    page_error::PageError,
    page_response::PageResponse,
    request_context::RequestContext,
};
use registry::{
    Actor, Command,
    billing::{self, Currency, Money},
};
use stripe::{Merchant, Stripe, StripeError};

form! {
    struct TopUpForm(ctx, code: &str) {
        amount: Amount => hint("amount-hint").required(),
        currency: Text => hidden(code),
    }
}

/// The smallest and the largest top-up in a currency, and the sentence that states them.
fn limits(ctx: &RequestContext, currency: Currency) -> Option<(Money, Money, String)> {
    let (min, max) = *ctx.panel.stripe.as_ref()?.limits.iter().find(|(min, _)| min.currency == currency)?;
    let args = [
        ("min", format_money(currency, min.units).into()),
        ("max", format_money(currency, max.units).into()),
    ];
    Some((min, max, ctx.t_args("billing-top-up-limits", &args)))
}

/// Adds the form to a registrar's own account, if its currency is offered.
pub fn with_form(ctx: &RequestContext, page: Page, currency: Option<Currency>) -> Page {
    let Some((min, _, text)) = currency.and_then(|currency| limits(ctx, currency)) else { return page };
    let code = min.currency.as_str();
    let mut object = ObjectPage::new(ctx, page, format!("/account?in={code}"));
    let form = Form::review(ctx, "/account", TopUpForm::fields(ctx, code));
    object.primary_form("top-up", ctx.t("billing-top-up"), text, form);
    object.finish()
}

/// Each call is a request to Stripe, so they are limited.
fn account(ctx: &RequestContext) -> Result<(&Stripe, Merchant), PageError> {
    let stripe = ctx.panel.stripe.as_deref().ok_or(PageError::NotFound)?;
    ctx.panel.memory.top_up_throttle.ensure_admitted(ctx.peer)?;
    let repository = ctx.panel.cache.repository(&ctx.view)?;
    // A restored cluster that is on hold may be only a copy.
    if repository.held_since.is_some() {
        return Err(PageError::Invalid(ctx.t("billing-top-up-unavailable")));
    }
    Ok((stripe, Merchant::new(&ctx.view, &repository)?))
}

/// Reviews the amount. The page links to Stripe, because a form may only lead to the panel.
pub async fn start(ctx: &RequestContext, handle: &str, form: Page) -> Result<PageResponse, PageError> {
    let TopUpForm { amount, .. } = TopUpForm::parse(ctx).or_show(&form)?;
    let currency = amount.currency;
    let (min, max, text) = limits(ctx, currency).ok_or(PageError::NotFound)?;
    let accounts = billing::accounts(&ctx.view, ctx.registrar().ok_or(PageError::Forbidden)?)?;
    if !accounts.iter().any(|(own, account)| *own == currency && account.expects_payments()) {
        return Err(PageError::NotFound);
    }
    if !(min.units..=max.units).contains(&amount.units) {
        return Err(form.error_at("amount", text));
    }

    let (stripe, merchant) = account(ctx)?;
    let path = format!("/account?in={currency}");
    let url = match stripe
        .start_checkout(&merchant, handle, amount, &format!("https://{}{path}", ctx.host))
        .await
    {
        Ok(url) => url,
        Err(StripeError::Amount(_)) => return Err(form.error_at("amount", ctx.t("billing-top-up-round"))),
        Err(error) => {
            tracing::error!(%error, "a top-up could not be started");
            let text = if error.is_lasting() {
                ctx.t_args("billing-top-up-refused", &[("cause", ctx.t(cause_id(&error)).into())])
            } else {
                ctx.t("billing-top-up-unavailable")
            };
            return Ok(PageResponse::form_error(form, text));
        }
    };

    let text =
        ctx.t_args("billing-top-up-review", &[("amount", format_money(currency, amount.units).into())]);
    let page = Page::new("account", ctx.t("billing-top-up")).breadcrumb(path, ctx.t("menu-account"));
    let pay = Button::new(url, ctx.t("billing-top-up-continue")).primary();
    Ok(page.button(pay).block(Alert::new(Severity::Info, text)).into())
}

/// Stripe's own message is only for staff, because it can name the account or a part of the key.
fn cause_id(error: &StripeError) -> &'static str {
    match error {
        StripeError::Status { status: 401, .. } | StripeError::Mode => "billing-top-up-cause-key",
        StripeError::Status { status: 403, .. } => "billing-top-up-cause-permission",
        _ => "billing-top-up-cause-request",
    }
}

/// Posts the payment of a payer who has returned. The URL proves nothing: only Stripe's answer counts.
pub async fn finish(ctx: &RequestContext, handle: &str, session: &str) -> Result<Alert, PageError> {
    let pending = Alert::new(Severity::Info, ctx.t("billing-top-up-pending"));
    let (stripe, merchant) = account(ctx)?;
    let checkout = match stripe.checkout(&merchant, session).await {
        Ok(found) => found.filter(|found| found.registrar == handle).ok_or(PageError::NotFound)?,
        Err(error) => {
            tracing::warn!(%error, "a top-up could not be fetched");
            return Ok(pending);
        }
    };
    if checkout.has_failed {
        return Ok(Alert::new(Severity::Error, ctx.t("billing-top-up-failed")));
    }
    let Some(transaction) = checkout.payment else { return Ok(pending) };

    let view = ctx.latest_view().await;
    if transaction.is_missing(&view)? {
        let repository = ctx.panel.cache.repository(&view)?;
        let keys = ctx.panel.services.keys.for_repository(&repository.name);
        let payment = transaction.to_card_payment(keys, random::bytes()).map_err(PageError::internal)?;
        if ctx.submit(Command::CardPayment(Box::new(payment)), Actor::System).await.is_err() {
            return Ok(pending);
        }
    }
    if !transaction.booking.is_posted(&ctx.latest_view().await)? {
        return Ok(pending);
    }

    let Money { units, currency } = transaction.booking.money;
    let text = ctx.t_args("billing-top-up-done", &[("amount", format_money(currency, units).into())]);
    Ok(Alert::new(Severity::Ok, text))
}
