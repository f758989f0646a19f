//! What billing puts into the inbox.

use super::format_money;
use crate::{
    inbox::{COUNTED_MAX, Due, Inbox, Task, TaskKind},
    page_error::PageError,
    pages::billing::{account_statement::month_name, invoice},
    request_context::RequestContext,
    routes::can_open,
};
use registry::{
    DAY_MS, Timestamp,
    billing::{self, BalanceAlert, Invoice, InvoiceStatus},
    registrar, tld,
    types::time::{day_of, day_start},
    view,
};

/// An overdue invoice returns to the inbox so long after its last reminder.
const REMIND_AGAIN_MS: i64 = 7 * DAY_MS;

const REMINDER: TaskKind =
    TaskKind { key: "reminder", icon: "file", tab: "invoices", list: "/invoices?kind=overdue" };
const PAYMENT: TaskKind = TaskKind { key: "payment", icon: "card", tab: "payments", list: "/payments" };
const MONTH: TaskKind = TaskKind { key: "month", icon: "coins", tab: "invoices", list: "/close-month" };
const SELLER: TaskKind = TaskKind { key: "seller", icon: "gear", tab: "balances", list: "/seller" };
const INVOICE: TaskKind =
    TaskKind { key: "invoice", icon: "file", tab: "invoices", list: "/invoices?kind=unpaid" };
const FUNDS: TaskKind = TaskKind { key: "funds", icon: "coins", tab: "account", list: "/account" };

/// The due date itself is not too late.
fn deadline(invoice: &Invoice) -> Timestamp {
    day_start(day_of(invoice.due()) + 1).plus_ms(-1)
}

pub fn of_staff(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    if !can_open(ctx, "/close-month") || !can_open(ctx, "/payments") {
        return Ok(());
    }
    let now = ctx.state_time();
    let mut overdue = Vec::new();
    for (invoice, open) in billing::unpaid_invoices(&ctx.view)? {
        if invoice.status(open, now) == InvoiceStatus::Overdue
            && billing::last_reminder(&ctx.view, invoice.number)?
                .is_none_or(|at| at.plus_ms(REMIND_AGAIN_MS) <= now)
            && let Some(buyer) = registrar::by_id(&ctx.view, invoice.registrar)?
            && registry::mail::registrar_address::find(&ctx.view, invoice.registrar, now)?.is_some()
        {
            let details = format!("{} · {}", buyer.profile.name, format_money(invoice.currency, open));
            overdue.push((
                Due::At(deadline(&invoice)),
                Task::new(invoice::number_label(ctx, &invoice)?, invoice::path(invoice.number), details)
                    .action("remind"),
            ));
        }
    }
    inbox.add(REMINDER, overdue, Ok)?;

    let unassigned = billing::bank_transactions(&ctx.view, true, u64::MAX, COUNTED_MAX)?;
    inbox.add(PAYMENT, unassigned.into_iter().rev().map(|number| (Due::Anytime, number)), |number| {
        let booking = billing::bank_transaction(&ctx.view, number)?.ok_or(PageError::NotFound)?.booking;
        let details = format!("{} · {}", ctx.texts.date(booking.day), booking.reference);
        Ok(Task::new(
            format_money(booking.money.currency, booking.money.units),
            format!("/payments/{number}"),
            details,
        ))
    })?;

    // Months are closed in their order.
    if let Some(month) = billing::months_to_invoice(&ctx.view)?.into_keys().next() {
        inbox.add_one(
            MONTH,
            Due::Anytime,
            Task::new(month_name(ctx, month), MONTH.list, ctx.t("billing-task-close-text")),
        );
    }
    let has_bank = view::seller(&ctx.view)?.is_some_and(|seller| !seller.bank_accounts.is_empty());
    if !has_bank && tld::has_prices(&ctx.view)? {
        inbox.add_one(SELLER, Due::Anytime, Task::new("", SELLER.list, ctx.t("billing-task-seller-text")));
    }
    Ok(())
}

pub fn of_registrar(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    let Some(own) = ctx.registrar().filter(|_| can_open(ctx, "/account")) else { return Ok(()) };
    let mut accounts = billing::receivables(&ctx.view)?;
    accounts.retain(|one| one.registrar == own);
    for one in accounts.iter().filter(|one| one.account.warning() != BalanceAlert::None) {
        let available = one.account.available();
        let details = format!("{}: {}", ctx.t("funds"), format_money(one.currency, available));
        let task = Task::new(one.currency.to_string(), format!("/account?in={}", one.currency), details);
        inbox.add_one(FUNDS, if available <= 0 { Due::Now } else { Due::Anytime }, task);
    }

    let unpaid = accounts.iter().flat_map(|one| &one.invoices).map(|it| (Due::At(deadline(&it.0)), it));
    inbox.add(INVOICE, unpaid, |(invoice, open)| {
        let details =
            format!("{} · {}", month_name(ctx, invoice.month), format_money(invoice.currency, *open));
        Ok(Task::new(invoice::number_label(ctx, invoice)?, invoice::path(invoice.number), details))
    })
}
