//! Whether names are available, and what they would cost.

use super::{create::FORM, launch_fields};
use crate::{
    components::{Cell, Column, Inline, Line, Row, Severity, Shape, Stat, Table},
    i18n::group_digits,
    page_error::PageError,
    refusal_messages,
    request_context::RequestContext,
    review::caveats::override_text,
};
use registry::{
    Refusal, RegistrarId, RuleError,
    auth::overrides,
    billing::{Currency, Money, STANDARD, pricing::fee_check as price},
    domain::{Period, PeriodUnit, check},
    launch::PhaseKind,
    types::idn,
};
use std::collections::BTreeMap;

/// How many names an order summary lists.
const SUMMARIZED_MAX: usize = 8;

/// The answer for each name, as typed and as stored, with a checkbox for those that are available.
/// `picks`: the names whose boxes the user has checked, if they have seen the table.
pub fn table(
    ctx: &RequestContext,
    buyer: Option<RegistrarId>,
    names: &[(String, String)],
    picks: Option<&[String]>,
) -> Result<Table, PageError> {
    let offers =
        names.iter().map(|(name, stored)| Ok((name, stored, check_availability(ctx, buyer, stored)?)));
    let (free, taken): (Vec<_>, Vec<_>) = offers
        .collect::<Result<Vec<_>, PageError>>()?
        .into_iter()
        .partition(|(.., offer)| offer.is_available);
    Ok(availability_table(ctx, &free, &taken, picks))
}

/// Whether all names are available at a standard price.
pub fn are_plain(
    ctx: &RequestContext,
    buyer: Option<RegistrarId>,
    names: &[(String, String)],
) -> Result<bool, PageError> {
    names.iter().try_fold(true, |so_far, (_, stored)| {
        check_availability(ctx, buyer, stored).map(|offer| so_far && offer.is_available && offer.is_standard)
    })
}

/// The first names with their prices, and the total in each currency.
pub fn order_summary(
    ctx: &RequestContext,
    buyer: Option<RegistrarId>,
    names: &[(String, String)],
    years: u16,
) -> Result<Vec<Stat>, PageError> {
    let duration = ctx.t_args("years", &[("n", i64::from(years).into())]);
    let client = price::FeeClient { registrar: buyer.unwrap_or_default(), currency: None, token: None };
    let period = Some(Period { number: years, unit: PeriodUnit::Year });
    let asked = [price::FeeQuery { command: price::FeeCommand::Create, period, phase: None }];

    let mut all = Vec::new();
    let mut totals = BTreeMap::<Currency, i64>::new();
    for (name, stored) in names {
        let prices = price::check_fees(&ctx.view, &client, stored, &asked).ok();
        let mut money = prices.and_then(|prices| {
            let units =
                prices.fees.first()?.lines.iter().map(|line| line.units).reduce(|sum, units| sum + units)?;
            Some(Money { units, currency: prices.currency? })
        });
        if money.is_none()
            && let Ok(years) = u8::try_from(years)
        {
            money = staff_price(ctx, buyer, stored, Some(years))?;
        }
        if let Some(money) = money {
            *totals.entry(money.currency).or_default() += money.units;
        }
        let amount = money.map(|money| group_digits(&money.to_string())).unwrap_or_default();
        all.push(Stat::new(name.clone(), amount, duration.clone()));
    }

    all.truncate(SUMMARIZED_MAX);
    for (currency, units) in totals {
        let amount = group_digits(&Money { units, currency }.to_string());
        let count = ctx.t_args("abuse-domain-count", &[("n", names.len().into())]);
        all.push(Stat { key: "total", ..Stat::new(ctx.t("order-total"), amount, count) });
    }
    Ok(all)
}

/// Whether a name is available, and what it would cost.
struct Availability {
    is_available: bool,
    status: Line,
    first_year: Option<Money>,
    is_standard: bool,
}

fn check_availability(
    ctx: &RequestContext,
    buyer: Option<RegistrarId>,
    name: &str,
) -> Result<Availability, PageError> {
    let by = ctx.current_user()?.user.actor("");
    let not = |status| Availability { is_available: false, status, first_year: None, is_standard: true };
    let idle = |id: &str| Inline::Status(Severity::Idle, Shape::Ring, ctx.t(id));

    // This form takes no signed marks.
    let needs_mark = launch_fields::phase_kind(ctx, name)?.is_some_and(PhaseKind::needs_mark);
    let no_mark = needs_mark.then(|| Refusal::MarkRequired { name: name.into() });
    // The form shows the price, and its review states the fee.
    let checked = check::availability_with(&ctx.view, &ctx.panel.cache, &by, name, None, true);
    match checked.map(|refusal| refusal.or(no_mark)) {
        Ok(None) => {}
        Ok(Some(Refusal::Exists { .. })) => {
            let own = idn::parse_name(name)
                .ok()
                .map(|name| registry::domain::find_effective(&ctx.view, &name))
                .transpose()?;
            let is_own = own.flatten().is_some_and(|domain| Some(domain.sponsor) == ctx.registrar());
            return Ok(not(idle(if is_own { "taken-by-you" } else { "taken" }).into()));
        }
        Ok(Some(refusal)) | Err(RuleError::Refused(refusal)) => {
            let state = Inline::Status(Severity::Idle, Shape::Square, ctx.t("not-available"));
            return Ok(not(
                Line::from(state).and(Inline::Muted(refusal_messages::refusal_message(ctx.texts, &refusal)))
            ));
        }
        Err(stop) => return Err(stop.into()),
    }

    let client = price::FeeClient { registrar: buyer.unwrap_or_default(), currency: None, token: None };
    let one = |command| price::FeeQuery { command, period: None, phase: None };
    let asked = [one(price::FeeCommand::Create), one(price::FeeCommand::Renew)];
    let prices = price::check_fees(&ctx.view, &client, name, &asked)?;
    let sum = |at: usize, currency: Currency| {
        let lines = &prices.fees.get(at)?.lines;
        (!lines.is_empty()).then(|| Money { units: lines.iter().map(|line| line.units).sum(), currency })
    };
    let [first_year, renewal] = [0, 1].map(|at| prices.currency.and_then(|currency| sum(at, currency)));
    let first_year = first_year.or(staff_price(ctx, buyer, name, None)?);

    let renewal_note = renewal.map(|money| {
        Inline::Muted(ctx.t_args("renewal-costs", &[("amount", group_digits(&money.to_string()).into())]))
    });
    let no_price = prices.reason.as_deref().filter(|_| prices.currency.is_some() && buyer.is_some());
    let no_price = no_price.map(|reason| Inline::warning(refusal_messages::to_sentence(reason)));
    // A second line is an early access fee or a drop fee.
    let is_standard = prices.class.as_deref().is_none_or(|class| class == STANDARD)
        && prices.fees.first().is_none_or(|create| create.lines.len() <= 1);
    let class =
        prices.class.filter(|class| class != STANDARD).map(|class| Inline::Tag(Severity::Neutral, class));
    let mut status = available_status(ctx, name)?
        .and(class)
        .and(launch_fields::tags(ctx, name)?)
        .and(renewal_note)
        .and(no_price);
    if ctx.is_staff() && operations::domain::lacks_funds(&ctx.view, buyer, first_year)? {
        status = status.and(Inline::warning(ctx.t("available-lacks-funds")));
    }
    Ok(Availability { is_available: true, status, first_year, is_standard })
}

/// The price of a name that only staff can register. A fee check has none for it.
fn staff_price(
    ctx: &RequestContext,
    buyer: Option<RegistrarId>,
    name: &str,
    years: Option<u8>,
) -> Result<Option<Money>, PageError> {
    if !ctx.is_staff() || buyer.is_none() || overrides::of_name(&ctx.view, name, ctx.state_time())?.is_empty()
    {
        return Ok(None);
    }
    Ok(operations::domain::create_price(&ctx.view, buyer, name, years)?)
}

/// Says why, if only staff can register the name.
fn available_status(ctx: &RequestContext, name: &str) -> Result<Line, PageError> {
    let overridden =
        if ctx.is_staff() { overrides::of_name(&ctx.view, name, ctx.state_time())? } else { Vec::new() };
    if overridden.is_empty() {
        return Ok(Inline::ok(ctx.t("available")).into());
    }
    let reasons = Vec::from_iter(overridden.iter().map(|rule| override_text(ctx, rule))).join(" ");
    Ok(Line::from(Inline::warning(ctx.t("available-to-staff"))).and(Inline::Muted(reasons)))
}

fn availability_table(
    ctx: &RequestContext,
    free: &[(&String, &String, Availability)],
    taken: &[(&String, &String, Availability)],
    picks: Option<&[String]>,
) -> Table {
    let columns = vec![
        Column::new(ctx.t("choose")).untitled(),
        Column::key(ctx.t("name")),
        Column::new(ctx.t("answer")),
        Column::number(ctx.t("first-year")),
    ];
    let mut table = Table::new(ctx.t("answer"), columns);

    for (all, id) in [(free, "names-free"), (taken, "names-taken")] {
        if all.is_empty() {
            continue;
        }
        let title = ctx.t_args(id, &[("n", (all.len() as u64).into())]);
        let head = vec![Cell::default(), Cell::from(Inline::Strong(title)), Cell::default(), Cell::default()];
        table.push(Row::from(head).class("day"));

        for (name, stored, offer) in all {
            // A premium name starts unchecked, so that buying it takes a deliberate choice.
            let is_chosen = picks.map_or(offer.is_standard, |picks| picks.contains(stored));
            let pick = Inline::Checkbox {
                form: FORM,
                name: "pick",
                value: (*stored).clone(),
                label: None,
                is_checked: is_chosen,
            };
            table.push(vec![
                Cell::from(offer.is_available.then_some(pick)),
                Cell::from(Inline::Strong((*name).clone())),
                offer.status.clone().into(),
                offer.first_year.map(|money| group_digits(&money.to_string())).into(),
            ]);
        }
    }
    table
}
