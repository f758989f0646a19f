//! The pages of the finance team: who owes what, bank statements, the end of a month, and the seller's details.

pub mod account_statement;
pub mod balances;
pub mod charges;
pub mod close_account;
pub mod close_month;
pub mod correct_invoice;
pub mod credit;
pub mod inbox_tasks;
pub mod invoice;
pub mod invoice_list;
pub mod known_payment;
pub mod payment_details;
pub mod payments;
pub mod prices;
pub mod promotions;
pub mod reminder;
pub mod reverse_payment;
pub mod seller;
mod statement_columns;
pub mod statement_entries;
pub mod tax;
pub mod top_up;

use crate::{
    components::{Inline, Severity, Shape},
    i18n::group_digits,
    request_context::RequestContext,
};
use registry::billing::{Currency, InvoiceStatus, Money};

/// `1,022.50 EUR`
pub fn format_money(currency: Currency, units: i64) -> String {
    group_digits(&Money { units, currency }.to_string())
}

/// `1 USD = 0.9217 EUR`, with the separators of the user's language.
fn format_exchange_rate(text: &str) -> String {
    Vec::from_iter(text.split(" = ").map(group_digits)).join(" = ")
}

/// Whether the user may order a service for a registrar free of charge.
pub fn may_waive_fees(ctx: &RequestContext) -> bool {
    ctx.is_staff() && ctx.has_permission(registry::auth::Permission::AccountCredit)
}

pub fn status_label(ctx: &RequestContext, status: InvoiceStatus) -> Inline {
    let text = ctx.t(&format!("billing-status-{}", status.as_str()));
    match status {
        InvoiceStatus::Paid => Inline::ok(text),
        InvoiceStatus::Open => Inline::Status(Severity::Info, Shape::Half, text),
        InvoiceStatus::Overdue => Inline::Status(Severity::Error, Shape::Triangle, text),
    }
}
