//! What an unpaid invoice says at its top, and the reminder of an overdue one.

use super::{correct_invoice, credit, format_money};
use crate::{
    components::{Banner, Button, Page, Severity},
    page_error::PageError,
    page_response::PageResult,
    pages::billing::invoice::path,
    request_context::RequestContext,
    review::preview::{self, Dialog},
    routes,
};
use operations::billing::RemindInvoice;
use registry::billing::{self, Invoice, InvoiceNumber, InvoiceStatus};

/// Adds the banner and the actions of an invoice, of which `open` is still to pay.
pub async fn with_actions(
    ctx: &RequestContext,
    mut page: Page,
    invoice: &Invoice,
    open: i64,
) -> Result<Page, PageError> {
    let number = invoice.number;
    let is_finance = routes::can_open(ctx, "/invoices/{id}/remind");
    let is_late = invoice.status(open, ctx.state_time()) == InvoiceStatus::Overdue;
    let can_remind =
        is_finance && preview::would_succeed(ctx, RemindInvoice { number: number.to_string() }).await;

    let download =
        |format: &str, id: &str| Button::new(format!("{}?as={format}", path(number)), ctx.t(id)).icon("down");
    let pdf = download("pdf", "billing-pdf");
    page = match can_remind {
        true => page
            .button(Button::new(format!("{}/remind", path(number)), ctx.t("remind-invoice")).primary())
            .more(pdf),
        false => page.button(pdf.primary()),
    };
    page = page.more(download("xml", "invoice-xml")).more(download("csv", "export"));
    if is_finance {
        let to = format!("{}?currency={}", credit::path(&invoice.buyer.handle), invoice.currency);
        page = page.more(Button::new(to, ctx.t("credit-registrar")).icon("plus"));
    }
    if is_finance && !number.is_credit {
        page = page.more(
            Button::new(correct_invoice::path(invoice.original()), ctx.t("invoice-correct")).icon("file"),
        );
    }
    if open <= 0 {
        return Ok(page);
    }

    let text = match billing::last_reminder(&ctx.view, invoice.original())? {
        Some(at) => ctx.t_args("remind-last", &[("date", ctx.texts.date(at).into())]),
        None if is_finance && is_late && !can_remind => ctx.t("remind-impossible"),
        None => String::new(),
    };
    let args = [
        ("amount", format_money(invoice.currency, open).into()),
        ("date", ctx.texts.date(invoice.due()).into()),
    ];
    let title = ctx.t_args(if is_late { "billing-was-due" } else { "billing-is-due" }, &args);
    Ok(page.banner(Banner::new(if is_late { Severity::Warn } else { Severity::Info }, title, text)))
}

pub async fn review(ctx: RequestContext) -> PageResult {
    let number = InvoiceNumber::parse(ctx.path.get("id")).ok_or(PageError::NotFound)?;
    let title = ctx.t_args("will-remind", &[("number", number.to_string().into())]);
    let dialog = Dialog::new(title, ctx.t("remind-invoice"), path(number)).explain(ctx.t("remind-text"));
    preview::propose(&ctx, RemindInvoice { number: number.to_string() }, dialog, None).await
}
