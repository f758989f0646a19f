//! The form for new prices. It adds a row with its own start date to the zone's price list.

use super::save::Base;
use crate::{
    ask::Ask,
    part::{Act, Field, Form, Kind, Page},
    plan,
    reply::{Answer, Reply},
};
use registry::{
    Timestamp,
    money::{Buyer, Column, Currency, Money, Price, PriceRow, STANDARD, Whom},
};

const DAY_MS: i64 = 86_400_000;
/// What stands before the name of a group of registrars.
const GROUP: &str = "group:";

/// Who pays the price: everybody, a group of registrars, or one registrar.
fn whom(text: &str) -> Whom {
    match text.strip_prefix(GROUP) {
        _ if text.is_empty() => Whom::Everybody,
        Some(group) => Whom::Group(group.trim().into()),
        None => Whom::Registrar(text.into()),
    }
}

fn buyer(whom: &Whom) -> Buyer {
    match whom {
        Whom::Everybody => Buyer::default(),
        Whom::Group(group) => Buyer { handle: String::new(), group: Some(group.to_string()) },
        Whom::Registrar(handle) => Buyer { handle: handle.to_string(), group: None },
    }
}

/// The prices that count at an instant, in the order of [`Column::ALL`].
fn present(base: &Base, currency: Currency, class: &str, whom: &Whom, at: Timestamp) -> [Option<Money>; 4] {
    let buyer = buyer(whom);
    let market = base.policy.market(currency, &buyer, at);
    Column::ALL.map(|column| market.total(class, column, 1))
}

/// The first day on which any price may rise. The first prices of a zone begin today, because its names may expire today.
fn first_day(ask: &Ask, base: &Base) -> Timestamp {
    if !base.tld.policy.is_priced() {
        return Timestamp(ask.at().0.div_euclid(DAY_MS) * DAY_MS);
    }
    let days = base.policy.notice_days;
    let notice = i64::from(days.create.max(days.renew)) + 1;
    Timestamp((ask.at().0.div_euclid(DAY_MS) + notice) * DAY_MS)
}

fn page(ask: &Ask, base: &Base) -> Page {
    let typed = |name: &'static str, id: &str, usual: String| {
        let value = ask.form.filled(name).or_else(|| ask.query.filled(name)).unwrap_or(usual);
        Field::new(name, ask.say(id), value)
    };
    let currencies = &base.policy.currencies;
    let known = currencies.first().copied();
    let chosen = ask.form.filled("currency").and_then(|code| Currency::parse(&code)).or(known);
    let currency = typed("currency", "currency", known.map(|code| code.to_string()).unwrap_or_default());
    let currency = match currencies.is_empty() {
        true => currency.hint(ask.say("currency-hint")).required(),
        false => {
            currency.kind(Kind::Choice(currencies.iter().map(|c| (c.to_string(), c.to_string())).collect()))
        }
    };
    let mut classes: Vec<String> = base.policy.price.iter().map(|row| row.class.to_string()).collect();
    classes.push(STANDARD.into());
    classes.sort_unstable();
    classes.dedup();
    let day = first_day(ask, base);
    let class = typed("class", "price-class", STANDARD.into());
    let now =
        chosen.map(|currency| present(base, currency, class_name(ask), &whom(ask.form.get("whom")), day));
    let mut fields = vec![
        currency,
        class.hint(ask.tell("price-classes", &[("all", classes.join(", ").into())])).required(),
        typed("from", "price-from", day.date())
            .kind(Kind::Input("date"))
            .hint(ask.tell("price-from-hint", &[("date", ask.texts.day(day).into())]))
            .required(),
        typed("whom", "price-whom", String::new()).hint(ask.say("price-whom-hint")),
    ];
    for (at, column) in Column::ALL.into_iter().enumerate() {
        let word = column.word();
        let price = now.and_then(|now| now[at]).map(|money| money.currency.show(money.units));
        fields.push(
            typed(word, &format!("price-{word}"), price.unwrap_or_default()).hint(ask.say("price-year-hint")),
        );
    }
    fields.extend(base.fields(ask));
    let zone = super::zones::path(&base.zone);
    let form = Form {
        action: format!("{zone}/prices"),
        fields,
        button: ask.say("see-changes"),
        hint: ask.say("nothing-changes-yet"),
        back: Some(Act::new("/prices", ask.say("back"))),
        ..Form::default()
    };
    Page::new("prices", ask.tell("new-prices-title", &[("zone", base.zone.to_string().into())]))
        .below("/prices", ask.say("menu-prices"))
        .lede(ask.say("new-prices-lede"))
        .block(plan::form_sheet(form))
}

fn class_name(ask: &Ask) -> &str {
    let sent = if ask.form.has("class") { ask.form.get("class") } else { ask.query.get("class") };
    if sent.is_empty() { STANDARD } else { sent }
}

pub async fn form(ask: Ask) -> Answer {
    let base = Base::of(&ask)?;
    Ok(page(&ask, &base).into())
}

/// The new row, or the text that says what is wrong.
fn row(ask: &Ask, base: &Base) -> Result<PriceRow, String> {
    let code = ask.form.get("currency").to_uppercase();
    let currency = Currency::parse(&code).ok_or_else(|| ask.say("amount-unreadable"))?;
    let from = Timestamp::parse(ask.form.get("from")).ok_or_else(|| ask.say("date-unreadable"))?;
    let (class, whom) = (class_name(ask), whom(ask.form.get("whom")));
    let now = present(base, currency, class, &whom, from);
    let mut prices = [const { None }; 4];
    for (at, column) in Column::ALL.into_iter().enumerate() {
        if ask.form.get(column.word()).is_empty() {
            continue;
        }
        let units = ask
            .form
            .amount(column.word(), currency)
            .filter(|units| (0..=Money::MAX).contains(units))
            .ok_or_else(|| ask.say("amount-unreadable"))?;
        // prices that stay the same need no row of their own
        if now[at].is_none_or(|money| money.units != units) {
            prices[at] = Some(Price::Year(units));
        }
    }
    if prices.iter().all(Option::is_none) {
        return Err(ask.say("prices-same"));
    }
    let [create, renew, transfer, restore] = prices;
    let from = Some(from).filter(|from| *from > ask.at());
    Ok(PriceRow {
        currency,
        class: class.into(),
        whom,
        phase: None,
        from,
        until: None,
        create,
        renew,
        transfer,
        restore,
    })
}

pub async fn save(ask: Ask) -> Answer {
    let base = Base::of(&ask)?;
    let page = page(&ask, &base);
    match row(&ask, &base) {
        Ok(row) => {
            let mut policy = base.policy.clone();
            if !policy.currencies.contains(&row.currency) {
                policy.currencies.push(row.currency);
            }
            policy.price.push(row);
            base.save(&ask, &policy, page).await
        }
        Err(why) => Ok(Reply::mistake(page, why)),
    }
}
