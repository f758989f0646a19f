//! What differs between two policies: prices as a table, everything else line by line.

use crate::{
    ask::Ask,
    part::{Bit, Cell, Column, Line, Sheet, Table, Tone},
    problem::Problem,
    text::grouped,
};
use registry::{
    money::Money,
    tld::{BuyerKind, Comparison, Policy, PriceChange},
};

/// Keys that the table of prices shows.
const PRICES: &str = "price";

pub fn sheets(ask: &Ask, old: &Policy, new: &Policy) -> Result<Vec<Sheet>, Problem> {
    let prices: Vec<(BuyerKind, PriceChange)> = Comparison::new(old, new, ask.at())
        .all(&ask.view)?
        .into_iter()
        .flat_map(|(kind, changes)| changes.into_iter().map(move |change| (kind.clone(), change)))
        .collect();
    let mut sheets = Vec::new();
    if !prices.is_empty() {
        let title = ask.say("prices-that-change");
        sheets.push(
            Sheet::new("new-prices", title.clone())
                .hint(ask.say("prices-hint"))
                .part(table(ask, title, &prices)),
        );
    }
    let title = ask.say("rules-that-change");
    let columns = ["rule", "before", "after"].map(|id| ask.say(id));
    let [rule, before, after] = columns;
    let mut table =
        Table::new(title.clone(), vec![Column::key(rule), Column::new(before), Column::new(after)])
            .difference();
    for ((key, was), (_, is)) in old.pairs().into_iter().zip(new.pairs()) {
        if was == is || (key == PRICES && !prices.is_empty()) {
            continue;
        }
        let [gone, come] = [lines(&was, &is), lines(&is, &was)];
        table.push(vec![
            Cell::from(Bit::Code(key.to_owned())),
            Bit::Mute(gone).into(),
            Bit::Strong(come).into(),
        ]);
    }
    if !table.is_empty() {
        sheets.push(Sheet::new("new-rules", title).part(table));
    }
    Ok(sheets)
}

/// The lines of one value that another one does not have.
fn lines(own: &str, other: &str) -> String {
    if !own.contains('\n') && !other.contains('\n') {
        return own.to_owned();
    }
    let is_new =
        |line: &&str| !matches!(*line, "[" | "]" | "[]") && !other.lines().any(|known| known == *line);
    own.lines().filter(is_new).map(str::trim).collect::<Vec<_>>().join("\n")
}

fn table(ask: &Ask, title: String, prices: &[(BuyerKind, PriceChange)]) -> Table {
    let columns = vec![
        Column::key(ask.say("price-of")),
        Column::new(ask.say("price-from")),
        Column::number(ask.say("price-was")),
        Column::number(ask.say("price-is")),
        Column::number(ask.say("price-difference")).second(),
    ];
    let money = |money: Option<Money>| {
        money.map_or_else(|| ask.say("not-offered"), |money| grouped(&money.currency.show(money.units)))
    };
    let row = |(kind, change): &(BuyerKind, PriceChange)| {
        let whom = kind.registrar.as_deref().or(kind.group.as_deref());
        let what = Line::from(change.what()).and(Bit::Mute(kind.currency.to_string()));
        let from = if change.from <= ask.at() { ask.say("at-once") } else { ask.texts.day(change.from) };
        let difference = change.tenths_of_percent().map(percent).unwrap_or_default();
        let tone = if difference.starts_with('+') { Tone::Warn } else { Tone::Ok };
        vec![
            Cell::from(what.and(whom.map(|whom| Bit::Mute(whom.to_owned())))),
            from.into(),
            Bit::Mute(money(change.was)).into(),
            Bit::Strong(money(change.is)).into(),
            if difference.is_empty() { Line::default() } else { Bit::Toned(tone, difference).into() }.into(),
        ]
    };
    Table::new(title, columns).with(prices.iter().map(row))
}

/// `+7.4 %`
fn percent(tenths: i64) -> String {
    let sign = if tenths < 0 { "−" } else { "+" };
    format!("{sign}{}.{} %", tenths.abs() / 10, tenths.abs() % 10)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn differences_read_as_people_write_them() {
        assert_eq!(percent(74), "+7.4 %");
        assert_eq!(percent(-500), "−50.0 %");
        assert_eq!(lines("[\n  a,\n  b,\n]", "[\n  a,\n]"), "b,");
        assert_eq!(lines("5", "10"), "5");
    }
}
