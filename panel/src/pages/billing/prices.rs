//! The price list of each TLD: the prices that apply to the user, now or later.

use crate::{
    components::{Alert, Card, Cell, Column, Inline, Line, Page, Severity, Table},
    i18n::group_digits,
    page_error::PageError,
    page_response::PageResult,
    pages::{domain::unicode, tld::price_rows},
    request_context::RequestContext,
    review::effect_cards::format_amounts,
};
use operations::domain::service_name;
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
        if let Some(card) = price_card(&ctx, &name, &tld.policy, None)? {
            // The subtitle says the same as the card's hint.
            page = page.block(card.hint(String::new()));
            is_free = false;
        }
    }
    if is_free {
        page = page.block(Alert::new(Severity::Info, ctx.t("prices-none")));
    }
    Ok(page.into())
}

/// The price list of a TLD, or of its `draft`. `None`: the TLD has no prices.
pub fn price_card(
    ctx: &RequestContext,
    tld_name: &DomainName,
    policy: &Policy,
    draft: Option<u64>,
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
        Column::new(ctx.t("price-when")).secondary(),
    ];

    let may_edit = crate::routes::can_open(ctx, "/zones/{zone}/prices");
    let row = |row: &PriceRow| {
        // A row that applies again after another one is listed with a start that it doesn't have.
        let is_stored = || policy.price.iter().any(|stored| price_rows::is_twin(stored, row));
        let link = if may_edit && is_stored() { change_link(ctx, tld_name, row, draft) } else { None };
        let when = Line::from(validity(ctx, row)).and(link);
        // An empty cell could be read as free.
        let or_unchanged = |text: Option<String>, price: PriceOf| match text {
            None if is_inherited(&rows, row, price) => Cell::from(Inline::Muted(ctx.t("price-unchanged"))),
            text => Cell::from(text),
        };
        let cell = |price: PriceOf| {
            or_unchanged(price(row).map(|price| format_price(ctx, row.currency, price)), price)
        };
        vec![
            Cell::from(row_name(ctx, row)).sub(when.clone()),
            cell(|row| row.create.as_ref()),
            cell(|row| row.renew.as_ref()),
            or_unchanged(transfer_price(ctx, policy, row), |row| row.transfer.as_ref()),
            cell(|row| row.restore.as_ref()),
            when.into(),
        ]
    };

    let title = format!(".{}", unicode(tld_name));
    let table = Table::new(title.clone(), columns).with_rows(rows.iter().map(row));
    let mut card = Card::new(format!("prices-{tld_name}"), title).hint(ctx.t("prices-hint"));
    if may_edit {
        card = edit_links(ctx, tld_name, draft).into_iter().fold(card, Card::footer);
    }
    let tables = [table].into_iter().chain(promotions_table(ctx, policy, buyer.as_ref()));
    Ok(Some(tables.fold(card, Card::section)))
}

fn edit_links(ctx: &RequestContext, tld_name: &DomainName, draft: Option<u64>) -> Vec<Inline> {
    let form = |parameters: &[(&str, &str)]| price_rows::form_url(tld_name, draft, parameters);
    let mut links = vec![
        Inline::link(form(&[]), ctx.t("change-prices")),
        Inline::link(form(&[("add", "class")]), ctx.t("price-add-class")),
        Inline::link(form(&[("add", "currency")]), ctx.t("price-add-currency")),
    ];
    // A draft's page has the link for its promotions, and names can only get a class that is in force.
    if draft.is_none() {
        let promotion = format!("{}/promotion", crate::pages::tld::path(tld_name));
        links.push(Inline::link(promotion, ctx.t("draft-add-promotion")));
        links.push(Inline::link(format!("/reserved?zone={tld_name}&kind=class"), ctx.t("premium-names")));
    }
    links
}

/// The class, the currency, the phase and the buyers of a row.
pub fn row_name(ctx: &RequestContext, row: &PriceRow) -> Line {
    let class = if *row.class == *STANDARD { ctx.t("price-standard") } else { row.class.to_string() };
    let phase = row.phase.as_ref().map(|phase| Inline::Tag(Severity::Neutral, phase.to_string()));
    let name = Line::from(Inline::Strong(class)).and(Inline::Muted(row.currency.to_string()));
    name.and(phase).and(scope_label(ctx, &row.whom))
}

/// The link to the form that changes or withdraws a row. `None`: its prices have begun.
pub fn change_link(
    ctx: &RequestContext,
    tld_name: &DomainName,
    row: &PriceRow,
    draft: Option<u64>,
) -> Option<Inline> {
    let start = row.from.filter(|from| *from > ctx.state_time())?.0.to_string();
    let whom = price_rows::scope_value(&row.whom);
    let mut parameters =
        vec![("currency", row.currency.as_str()), ("class", &*row.class), ("whom", whom.as_str())];
    parameters.extend(row.phase.as_deref().map(|phase| ("phase", phase)));
    parameters.push(("scheduled", start.as_str()));
    Some(Inline::link(price_rows::form_url(tld_name, draft, &parameters), ctx.t("price-change-scheduled")))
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

    shown.extend(price_rows::without_twins(later));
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
