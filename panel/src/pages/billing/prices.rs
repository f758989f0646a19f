//! The price list of each TLD: the prices that apply to the user, now or later.

use crate::{
    components::{Alert, Card, Cell, Column, Inline, Line, Page, Severity, Table},
    i18n::group_digits,
    page_error::PageError,
    page_response::PageResult,
    pages::domain::unicode,
    request_context::RequestContext,
    review::effect_cards::format_amounts,
};
use operations::service_name;
use registry::{
    DomainName, Timestamp,
    billing::{Buyer, Currency, Discount, Price, PriceRow, PriceScope, Promotion, STANDARD},
    registrar,
    tld::{self, Policy, TransferCost},
};

pub async fn list(ctx: RequestContext) -> PageResult {
    let mut page = Page::new("prices", ctx.t("menu-prices")).subtitle(ctx.t("prices-lede"));
    let mut is_free = true;
    for (name, tld) in tld::all(&ctx.view)? {
        if let Some(card) = price_card(&ctx, &name, &tld.policy)? {
            page = page.block(card);
            is_free = false;
        }
    }
    if is_free {
        page = page.block(Alert::new(Severity::Info, ctx.t("prices-none")));
    }
    Ok(page.into())
}

/// The price list of a TLD. `None`: the TLD has no prices.
pub fn price_card(
    ctx: &RequestContext,
    tld_name: &DomainName,
    policy: &Policy,
) -> Result<Option<Card>, PageError> {
    let buyer = match ctx.registrar() {
        None => None,
        Some(id) => registrar::by_id(&ctx.view, id)?
            .map(|own| Buyer { handle: own.handle.clone(), group: own.billing.group }),
    };
    let applies = |row: &&PriceRow| {
        let is_past = row.until.is_some_and(|until| until <= ctx.state_time());
        !is_past && buyer.as_ref().is_none_or(|buyer| applies_to(buyer, &row.whom))
    };
    let rows = in_force(policy.price.iter().filter(applies).collect(), ctx.state_time());
    if rows.is_empty() {
        return Ok(None);
    }

    let number = |id: &str| Column::number(ctx.t(id));
    let columns = vec![
        Column::key(ctx.t("price-class")),
        number("price-create"),
        number("price-renew"),
        number("price-transfer").secondary(),
        number("price-restore").secondary(),
        Column::new(ctx.t("price-when")).tertiary(),
    ];

    let row = |row: &PriceRow| {
        let class = if *row.class == *STANDARD { ctx.t("price-standard") } else { row.class.to_string() };
        let phase = row.phase.as_ref().map(|phase| Inline::Tag(Severity::Neutral, phase.to_string()));
        let name = Line::from(Inline::Strong(class)).and(Inline::Muted(row.currency.to_string())).and(phase);
        // An empty cell could be read as free.
        let or_unchanged = |text: Option<String>, price: PriceOf| match text {
            None if is_inherited(&rows, row, price) => Cell::from(Inline::Muted(ctx.t("price-unchanged"))),
            text => Cell::from(text),
        };
        let cell = |price: PriceOf| {
            or_unchanged(price(row).map(|price| format_price(ctx, row.currency, price)), price)
        };
        vec![
            Cell::from(name.and(scope_label(ctx, &row.whom))),
            cell(|row| row.create.as_ref()),
            cell(|row| row.renew.as_ref()),
            or_unchanged(transfer_price(ctx, policy, row), |row| row.transfer.as_ref()),
            cell(|row| row.restore.as_ref()),
            validity(ctx, row).into(),
        ]
    };

    let title = format!(".{}", unicode(tld_name));
    let table = Table::new(title.clone(), columns).with_rows(rows.iter().map(row));
    let mut card = Card::new(format!("prices-{tld_name}"), title).hint(ctx.t("prices-hint"));
    if crate::routes::can_open(ctx, "/zones/{zone}/prices") {
        let link =
            |form: &str, id| Inline::link(format!("{}/{form}", crate::pages::tld::path(tld_name)), ctx.t(id));
        card = card.footer(link("prices", "change-prices")).footer(link("promotion", "draft-add-promotion"));
    }
    let tables = [table].into_iter().chain(promotions_table(ctx, policy, buyer.as_ref()));
    Ok(Some(tables.fold(card, Card::section)))
}

/// Selects one of a row's prices.
type PriceOf = fn(&PriceRow) -> Option<&Price>;

/// Equal for rows that price the same thing. The standard class sorts first.
fn key(row: &PriceRow) -> (Currency, bool, Box<str>, PriceScope, Option<Box<str>>) {
    (row.currency, *row.class != *STANDARD, row.class.clone(), row.whom.clone(), row.phase.clone())
}

/// Whether an earlier row for the same thing has a price that still applies when `row` begins.
fn is_inherited(rows: &[PriceRow], row: &PriceRow, price: PriceOf) -> bool {
    let same = rows.iter().filter(|other| key(other) == key(row));
    same.filter(|other| other.from < row.from && price(other).is_some())
        .any(|earlier| earlier.until.is_none() || earlier.until > row.from)
}

/// Of the rows for the same thing that have begun, the newest is in force, with the prices that it lacks from older ones.
/// An older row is listed only if it applies again after the newest has ended.
fn in_force(rows: Vec<&PriceRow>, now: Timestamp) -> Vec<PriceRow> {
    let (later, mut begun): (Vec<_>, Vec<_>) =
        rows.into_iter().partition(|row| row.from.is_some_and(|from| from > now));
    begun.sort_by_key(|row| row.from);

    let mut shown: Vec<PriceRow> = Vec::new();
    for row in begun.into_iter().rev() {
        let mut end = None;
        for newer in shown.iter_mut().filter(|newer| key(newer) == key(row)) {
            let prices = [&mut newer.create, &mut newer.renew, &mut newer.transfer, &mut newer.restore];
            for (price, older) in
                prices.into_iter().zip([&row.create, &row.renew, &row.transfer, &row.restore])
            {
                *price = price.take().or_else(|| older.clone());
            }
            end = Some(newer.until);
        }

        match end {
            None => shown.push(row.clone()),
            Some(Some(end)) if row.until.is_none_or(|until| until > end) => {
                shown.push(PriceRow { from: Some(end), ..row.clone() });
            }
            Some(_) => {}
        }
    }

    shown.extend(later.into_iter().cloned());
    shown.sort_by_key(|row| (key(row), row.from.filter(|from| *from > now)));
    shown
}

/// The promotions that are not over. A registrar sees only those that it can use.
fn promotions_table(ctx: &RequestContext, policy: &Policy, buyer: Option<&Buyer>) -> Option<Table> {
    let is_open = |promotion: &&Promotion| {
        let includes =
            |buyer| promotion.whom.is_empty() || promotion.whom.iter().any(|whom| applies_to(buyer, whom));
        promotion.until > ctx.state_time() && buyer.is_none_or(includes)
    };

    let row = |promotion: &Promotion| {
        let name = Line::from(Inline::Strong(promotion.name.to_string()));
        let visible = promotion.whom.iter().filter(|whom| buyer.is_none_or(|buyer| applies_to(buyer, whom)));
        let name = visible.fold(name, |line, whom| line.and(scope_label(ctx, whom)));
        let years = [("years", i64::from(promotion.years).into())];
        let services =
            promotion.on.iter().map(|on| ctx.t_args(&format!("service-{}", service_name(*on)), &years));
        let classes = promotion.classes.iter().filter(|class| ***class != *STANDARD).map(ToString::to_string);
        let scope = services.chain(classes).collect::<Vec<_>>().join(", ");
        vec![
            Cell::from(name),
            format_discount(ctx, &promotion.discount).into(),
            scope.into(),
            ctx.texts.period(promotion.from, promotion.until).into(),
        ]
    };

    let rows: Vec<_> = policy.promotion.iter().filter(is_open).map(row).collect();
    let mut columns = vec![Column::key(ctx.t("promotion"))];
    columns.extend(["price-of", "promotion-on", "price-when"].map(|id| Column::new(ctx.t(id))));
    (!rows.is_empty()).then(|| Table::new(ctx.t("promotion"), columns).with_rows(rows))
}

pub(crate) fn format_discount(ctx: &RequestContext, discount: &Discount) -> String {
    match discount {
        Discount::Percent(percent) => ctx.t_args("percent-off", &[("n", i64::from(*percent).into())]),
        Discount::Price(prices) => format_amounts(prices),
    }
}

fn scope_label(ctx: &RequestContext, scope: &PriceScope) -> Option<Inline> {
    scope_text(ctx, scope).map(Inline::Muted)
}

/// Names who gets a price, unless everybody does.
pub(crate) fn scope_text(ctx: &RequestContext, scope: &PriceScope) -> Option<String> {
    let (id, name) = match scope {
        PriceScope::Everybody => return None,
        PriceScope::Group(group) => ("price-group", group),
        PriceScope::Registrar(handle) => ("price-registrar", handle),
    };
    Some(ctx.t_args(id, &[("name", (&**name).into())]))
}

fn applies_to(buyer: &Buyer, scope: &PriceScope) -> bool {
    match scope {
        PriceScope::Everybody => true,
        PriceScope::Group(group) => buyer.group.as_deref() == Some(group),
        PriceScope::Registrar(handle) => buyer.handle.eq_ignore_ascii_case(handle),
    }
}

/// Without a flat fee, a transfer costs only the years that it adds.
fn transfer_price(ctx: &RequestContext, policy: &Policy, row: &PriceRow) -> Option<String> {
    if !policy.charges_transfers() {
        return Some(row.currency.format_amount(0));
    }
    let price = format_price(ctx, row.currency, row.transfer.as_ref()?);
    if policy.transfer_cost(policy.transfer_years) == TransferCost::Free {
        return Some(ctx.t_args("price-only-added-years", &[("price", price.into())]));
    }
    Some(price)
}

fn format_price(ctx: &RequestContext, currency: Currency, price: &Price) -> String {
    match price {
        Price::Year(units) => group_digits(&currency.format_amount(*units)),
        Price::Periods(periods) => {
            let one = |(years, units): &(u8, i64)| {
                let args = [
                    ("years", i64::from(*years).into()),
                    ("amount", group_digits(&currency.format_amount(*units)).into()),
                ];
                ctx.t_args("price-period", &args)
            };
            periods.iter().map(one).collect::<Vec<_>>().join(", ")
        }
        Price::Standard => ctx.t("price-as-standard"),
    }
}

fn validity(ctx: &RequestContext, row: &PriceRow) -> String {
    let day = |id: &str, at| ctx.t_args(id, &[("date", ctx.texts.date(at).into())]);
    let from = row.from.filter(|from| *from > ctx.state_time()).map(|from| day("from-day", from));
    let until = row.until.map(|until| day("until", until));
    from.or_else(|| Some(ctx.t("billing-price-now"))).into_iter().chain(until).collect::<Vec<_>>().join(", ")
}
