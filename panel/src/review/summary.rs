//! The figures at the top of a review: what is charged, reserved or refunded, and who else is involved. A figure that
//! would be zero is left out.

use crate::{
    components::Stat,
    i18n::{format_count, group_digits},
    page_error::PageError,
    request_context::RequestContext,
};
use operations::domain::service_name;
use registry::{
    RegistrarId,
    audit::history::CommandPreview,
    billing::{self, Currency, LedgerEntryKind, Money},
    engine::event::Payment,
    registrar,
};
use std::collections::{BTreeMap, BTreeSet};
use words::words;

words! {
    enum Movement {
        Charged = "charged",
        Reserved = "reserved",
        Refunded = "refunded",
        Released = "released",
        /// A payment or a manual entry.
        Posted = "posted",
    }
}

/// What a command does to the funds that the user may see. A positive amount raises what is available. A registrar that
/// approves a transfer doesn't learn what the other one pays.
fn movements(ctx: &RequestContext, preview: &CommandPreview) -> Vec<(Movement, RegistrarId, Money)> {
    let posted = preview.entries.iter().map(|entry| {
        let movement = match entry.kind {
            LedgerEntryKind::Payment | LedgerEntryKind::Manual | LedgerEntryKind::Vat => Movement::Posted,
            _ if entry.money.units < 0 => Movement::Charged,
            _ => Movement::Refunded,
        };
        (movement, entry.registrar, entry.money)
    });
    let reserved = preview.reserved.iter().map(|(registrar, money)| {
        let movement = if money.units > 0 { Movement::Reserved } else { Movement::Released };
        (movement, *registrar, Money { units: -money.units, ..*money })
    });
    let is_visible = |registrar: RegistrarId| ctx.registrar().is_none_or(|own| own == registrar);
    posted
        .chain(reserved)
        .filter(|(_, registrar, money)| money.units != 0 && is_visible(*registrar))
        .collect()
}

/// What a command costs, for a row of a bulk review. A refund is negative.
pub fn cost(ctx: &RequestContext, preview: &CommandPreview) -> String {
    let mut sums = BTreeMap::<Currency, i64>::new();
    for (movement, _, money) in movements(ctx, preview) {
        if movement != Movement::Released {
            *sums.entry(money.currency).or_default() -= money.units;
        }
    }
    let amounts =
        sums.into_iter().map(|(currency, units)| group_digits(&Money { units, currency }.to_string()));
    amounts.collect::<Vec<_>>().join(", ")
}

/// The figures for some commands together.
pub fn stats(
    ctx: &RequestContext,
    previews: &[&CommandPreview],
    needs_approval: bool,
) -> Result<Vec<Stat>, PageError> {
    let mut sums = BTreeMap::<(Movement, Currency), (i64, BTreeSet<RegistrarId>)>::new();
    let mut net = BTreeMap::<Currency, i64>::new();
    for (movement, registrar, money) in previews.iter().flat_map(|preview| movements(ctx, preview)) {
        let (sum, registrars) = sums.entry((movement, money.currency)).or_default();
        *sum += money.units;
        registrars.insert(registrar);
        *net.entry(money.currency).or_default() += money.units;
    }

    let mut changes = previews.iter().flat_map(|preview| &preview.objects).flat_map(|object| &object.changes);
    let is_transfer = changes.any(|change| change.field == "transfer");
    let mut all = Vec::new();
    for ((movement, currency), (sum, registrars)) in sums {
        let key = movement.as_str();
        let units = if movement == Movement::Posted { sum } else { sum.abs() };
        let mut about = match movement {
            Movement::Charged => services(ctx, previews.iter().flat_map(|preview| &preview.charges)),
            Movement::Refunded => services(ctx, previews.iter().flat_map(|preview| &preview.refunds)),
            Movement::Reserved if is_transfer => vec![ctx.t("review-reserved-text")],
            Movement::Reserved => vec![ctx.t("review-reserved-other-text")],
            Movement::Released => vec![ctx.t("review-released-text")],
            Movement::Posted => Vec::new(),
        };
        if let Some(only) = registrars.first().filter(|_| ctx.is_staff() && registrars.len() == 1) {
            about.push(registrar::handle_of(&ctx.view, *only)?);
        }
        let amount = group_digits(&currency.format_amount(units));
        let stat = Stat::new(ctx.t(&format!("review-{key}")), amount, about.join(" · "));
        all.push(Stat { unit: currency.to_string(), key, ..stat });
    }

    all.extend(funds_afterwards(ctx, net)?);
    if needs_approval {
        let label = ctx.t("plan-approval");
        let value = ctx.t("plan-approval-one");
        all.push(Stat { key: "approval", ..Stat::new(label, value, ctx.t("plan-approval-one-text")) });
    }

    let notices = previews.iter().flat_map(|preview| &preview.notices);
    let notified = notices.filter(|to| Some(**to) != ctx.registrar()).collect::<BTreeSet<_>>().len() as u64;
    if notified > 0 {
        let text = ctx.t_args("plan-told-text", &[("n", notified.into())]);
        all.push(Stat::new(ctx.t("plan-told"), format_count(notified), text));
    }
    Ok(all)
}

/// What the user's own registrar can spend after the change.
fn funds_afterwards(ctx: &RequestContext, net: BTreeMap<Currency, i64>) -> Result<Vec<Stat>, PageError> {
    let may_read = ctx.has_permission(registry::auth::Permission::AccountRead);
    let Some(own) = ctx.registrar().filter(|_| may_read) else { return Ok(Vec::new()) };
    let mut all = Vec::new();
    for (currency, change) in net {
        if let Some(account) = billing::account(&ctx.view, own, currency)? {
            let amount = group_digits(&currency.format_amount(account.available() + change));
            let stat = Stat::new(ctx.t("review-available"), amount, ctx.t("funds-text"));
            all.push(Stat { unit: currency.to_string(), key: "available", ..stat });
        }
    }
    Ok(all)
}

/// The services that are paid for, each once.
fn services<'p>(ctx: &RequestContext, payments: impl Iterator<Item = &'p Payment>) -> Vec<String> {
    let label = |payment: &Payment| {
        let years = i64::from(payment.years);
        ctx.t_args(&format!("service-{}", service_name(payment.service)), &[("years", years.into())])
    };
    let own = payments.filter(|payment| ctx.registrar().is_none_or(|own| own == payment.registrar));
    own.map(label).collect::<BTreeSet<_>>().into_iter().collect()
}
