//! Points staff to the payment that they are about to post a second time.

use super::{account_statement, format_money};
use crate::{
    components::{Alert, Inline, Line, Severity},
    pages,
    request_context::RequestContext,
};
use operations::billing::KnownPayment;

/// For a reference that is taken.
pub fn error(ctx: &RequestContext, known: &KnownPayment) -> Alert {
    let id = if known.is_reversed { "payment-known-reversed" } else { "payment-known" };
    Alert::new(Severity::Error, with_link(ctx, id, known))
}

/// For a likely duplicate.
pub fn warning(ctx: &RequestContext, known: &KnownPayment) -> Alert {
    Alert::new(Severity::Warn, with_link(ctx, "payment-likely-duplicate", known))
}

/// For a credit or a debit that is probably repeated.
pub fn entry_warning(ctx: &RequestContext, known: &KnownPayment) -> Alert {
    Alert::new(Severity::Warn, with_link(ctx, "entry-likely-duplicate", known))
}

fn with_link(ctx: &RequestContext, id: &str, known: &KnownPayment) -> Line {
    let args = [
        ("reference", known.reference.as_str().into()),
        ("amount", format_money(known.money.currency, known.money.units).into()),
        ("name", pages::registrar::name_of(ctx, &known.registrar).into()),
        ("date", ctx.texts.date(known.posted).into()),
    ];
    let href = match known.transaction {
        Some(number) => super::payments::path(number),
        None => {
            let account = format!("{}/account", pages::registrar::path(&known.registrar));
            account_statement::cursor_url(&account, known.money.currency, known.entry) + "&count=1"
        }
    };
    Line::from(ctx.t_args(id, &args)).and(Inline::link(href, ctx.t("payment-view")))
}
