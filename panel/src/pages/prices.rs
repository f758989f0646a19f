//! What names cost in each zone: the prices that apply to the reader, now or later.

use super::domains::unicode;
use crate::{
    ask::Ask,
    part::{Bit, Cell, Column, Line, Note, Page, Sheet, Table, Tone},
    particulars::amounts,
    plan,
    problem::Problem,
    reply::Answer,
    text::grouped,
};
use registry::{
    DomainName,
    money::{Buyer, Currency, Discount, Price, PriceRow, Promotion, STANDARD, Whom},
    registrar,
    tld::{self, Policy},
};

pub async fn list(ask: Ask) -> Answer {
    let mut page = Page::new("prices", ask.say("menu-prices")).lede(ask.say("prices-lede"));
    let mut is_free = true;
    for (name, tld) in tld::all(&ask.view)? {
        if let Some(sheet) = sheet(&ask, &name, &tld.policy)? {
            page = page.block(sheet);
            is_free = false;
        }
    }
    if is_free {
        page = page.block(Note::new(Tone::Info, ask.say("prices-none")));
    }
    Ok(page.into())
}

/// The price list of a zone. `None`: the zone has no prices.
pub fn sheet(ask: &Ask, zone: &DomainName, policy: &Policy) -> Result<Option<Sheet>, Problem> {
    let buyer = match ask.registrar() {
        None => None,
        Some(id) => registrar::by_id(&ask.view, id)?
            .map(|own| Buyer { handle: own.handle.clone(), group: own.billing.group }),
    };
    let counts = |row: &&PriceRow| {
        let is_past = row.until.is_some_and(|until| until <= ask.at());
        !is_past && buyer.as_ref().is_none_or(|buyer| is_for(buyer, &row.whom))
    };
    let rows: Vec<&PriceRow> = policy.price.iter().filter(counts).collect();
    if rows.is_empty() {
        return Ok(None);
    }
    let number = |id: &str| Column::number(ask.say(id));
    let columns = vec![
        Column::key(ask.say("price-class")),
        number("price-create"),
        number("price-renew"),
        number("price-transfer").second(),
        number("price-restore").second(),
        Column::new(ask.say("price-when")).third(),
    ];
    let row = |row: &&PriceRow| {
        let class = if *row.class == *STANDARD { ask.say("price-standard") } else { row.class.to_string() };
        let phase = row.phase.as_ref().map(|phase| Bit::Tag(Tone::Plain, phase.to_string()));
        let name = Line::from(Bit::Strong(class)).and(Bit::Mute(row.currency.to_string())).and(phase);
        let cell =
            |price: &Option<Price>| Cell::from(price.as_ref().map(|price| say(ask, row.currency, price)));
        vec![
            Cell::from(name.and(audience(ask, &row.whom))),
            cell(&row.create),
            cell(&row.renew),
            cell(&row.transfer),
            cell(&row.restore),
            when(ask, row).into(),
        ]
    };
    let title = format!(".{}", unicode(zone));
    let table = Table::new(title.clone(), columns).with(rows.iter().map(row));
    let mut sheet = Sheet::new(format!("prices-{zone}"), title).hint(ask.say("prices-hint"));
    if crate::routes::may_see(ask, "/zones/{zone}/prices") {
        let link = |form: &str, id| Bit::link(format!("{}/{form}", super::zones::path(zone)), ask.say(id));
        sheet = sheet.foot(link("prices", "change-prices")).foot(link("promotion", "draft-add-promotion"));
    }
    let tables = [table].into_iter().chain(promotions(ask, policy, buyer.as_ref()));
    Ok(Some(tables.fold(sheet, Sheet::part)))
}

/// The promotions that are not over. A registrar sees only those that it can use.
fn promotions(ask: &Ask, policy: &Policy, buyer: Option<&Buyer>) -> Option<Table> {
    let is_open = |offer: &&Promotion| {
        let includes = |buyer| offer.whom.is_empty() || offer.whom.iter().any(|whom| is_for(buyer, whom));
        offer.until > ask.at() && buyer.is_none_or(includes)
    };
    let row = |offer: &Promotion| {
        let name = Line::from(Bit::Strong(offer.name.to_string()));
        let visible = offer.whom.iter().filter(|whom| buyer.is_none_or(|buyer| is_for(buyer, whom)));
        let name = visible.fold(name, |line, whom| line.and(audience(ask, whom)));
        let years = [("years", i64::from(offer.years).into())];
        let services = offer.on.iter().map(|on| ask.tell(&format!("service-{}", plan::service(*on)), &years));
        let classes = offer.classes.iter().filter(|class| ***class != *STANDARD).map(ToString::to_string);
        let days = [("from", ask.texts.day(offer.from).into()), ("until", ask.texts.day(offer.until).into())];
        let scope = services.chain(classes).collect::<Vec<_>>().join(", ");
        vec![
            Cell::from(name),
            discount(ask, &offer.discount).into(),
            scope.into(),
            ask.tell("from-until", &days).into(),
        ]
    };
    let rows: Vec<_> = policy.promotion.iter().filter(is_open).map(row).collect();
    let mut columns = vec![Column::key(ask.say("promotion"))];
    columns.extend(["price-of", "promotion-on", "price-when"].map(|id| Column::new(ask.say(id))));
    (!rows.is_empty()).then(|| Table::new(ask.say("promotion"), columns).with(rows))
}

fn discount(ask: &Ask, discount: &Discount) -> String {
    match discount {
        Discount::Percent(percent) => ask.tell("percent-off", &[("n", i64::from(*percent).into())]),
        Discount::Price(prices) => amounts(prices),
    }
}

/// Names who gets a price, unless everybody does.
fn audience(ask: &Ask, whom: &Whom) -> Option<Bit> {
    let (id, name) = match whom {
        Whom::Everybody => return None,
        Whom::Group(group) => ("price-group", group),
        Whom::Registrar(handle) => ("price-registrar", handle),
    };
    Some(Bit::Mute(ask.tell(id, &[("name", (&**name).into())])))
}

fn is_for(buyer: &Buyer, whom: &Whom) -> bool {
    match whom {
        Whom::Everybody => true,
        Whom::Group(group) => buyer.group.as_deref() == Some(group),
        Whom::Registrar(handle) => buyer.handle.eq_ignore_ascii_case(handle),
    }
}

fn say(ask: &Ask, currency: Currency, price: &Price) -> String {
    match price {
        Price::Year(units) => grouped(&currency.show(*units)),
        Price::Periods(periods) => {
            let one = |(years, units): &(u8, i64)| {
                let args =
                    [("years", i64::from(*years).into()), ("amount", grouped(&currency.show(*units)).into())];
                ask.tell("price-period", &args)
            };
            periods.iter().map(one).collect::<Vec<_>>().join(", ")
        }
        Price::Standard => ask.say("price-as-standard"),
    }
}

fn when(ask: &Ask, row: &PriceRow) -> String {
    let day = |id: &str, at| ask.tell(id, &[("date", ask.texts.day(at).into())]);
    let from = row.from.filter(|from| *from > ask.at()).map(|from| day("from-day", from));
    let until = row.until.map(|until| day("until", until));
    from.into_iter().chain(until).collect::<Vec<_>>().join(", ")
}
