//! The policy keys about prices, and how policy files state them.

use super::{
    PolicyValue, ValueKind,
    value_with_file_position::{PolicyReader, RawValue, SpannedValue, TableFields},
};
use crate::{
    RegistrarId,
    billing::{
        Currency, Decimal, Discount, DropFee, EarlyAccess, Money, Price, PriceRow, PriceScope, PricedCommand,
        Promotion, STANDARD,
    },
    engine::{
        event::BillableService,
        refusal::{Refusal, RuleError},
    },
    registrar,
    tld::Policy,
    types::time::Timestamp,
};
use serde::{Deserialize, Serialize};
use storage::Read;

/// Who may create domains in a TLD, and transfer them to themselves. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AdmittedRegistrars {
    All,
    /// By clID.
    These(Vec<Box<str>>),
}

impl AdmittedRegistrars {
    /// Closes the TLD.
    pub const NOBODY: AdmittedRegistrars = AdmittedRegistrars::These(Vec::new());

    pub fn admits(&self, handle: &str) -> bool {
        match self {
            AdmittedRegistrars::All => true,
            AdmittedRegistrars::These(handles) => {
                handles.iter().any(|known| known.eq_ignore_ascii_case(handle))
            }
        }
    }
}

/// The notice in days before a higher price takes effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NoticeDays {
    /// For creates and restores.
    pub create: u16,
    /// For renewals and transfers.
    pub renew: u16,
}

/// One amount for each currency.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Amounts(pub Vec<(Currency, i64)>);

impl Amounts {
    pub fn get(&self, currency: Currency) -> Option<i64> {
        self.0.iter().find(|(known, _)| *known == currency).map(|(_, units)| *units)
    }
}

/// The services that a promotion can discount.
const SERVICES: [(&str, BillableService); 5] = [
    ("create", BillableService::Create),
    ("renew", BillableService::Renew),
    ("auto_renew", BillableService::AutoRenew),
    ("transfer", BillableService::Transfer),
    ("restore", BillableService::Restore),
];
/// How many rows a list can have.
const ROWS_MAX: usize = 2000;

impl Policy {
    /// Reads the value of a key with rows; `false`: it is not such a key.
    pub fn read(&mut self, key: &str, value: &SpannedValue, reader: &mut PolicyReader) -> bool {
        fn set<T>(into: &mut T, new: Option<T>) -> bool {
            new.map(|new| *into = new).is_some()
        }
        let is_set = match key {
            "registrars" => set(&mut self.registrars, admitted(value, reader)),
            "currencies" => set(&mut self.currencies, currencies(value, reader)),
            "notice_days" => set(&mut self.notice_days, notice_days(value, reader)),
            "registry_lock_fee" => {
                set(&mut self.registry_lock_fee, amounts("registry_lock_fee", value, reader).map(Amounts))
            }
            "fee_over" => set(&mut self.fee_over, amounts("fee_over", value, reader).map(Amounts)),
            "price" => set(&mut self.price, rows("price", value, reader, price_row)),
            "promotion" => set(&mut self.promotion, rows("promotion", value, reader, promotion)),
            "phases" => set(&mut self.phases, rows("phases", value, reader, super::launch_settings::phase)),
            "early_access" => set(&mut self.early_access, early_access(value, reader)),
            "drop_fee" => set(&mut self.drop_fee, drop_fee(value, reader)),
            "idn" => set(&mut self.idn, super::label_settings::table_files(value, reader)),
            _ => return false,
        };
        reader.gave_up |= !is_set;
        true
    }
}

impl Policy {
    /// # Errors
    /// [`Refusal::NotAdmitted`].
    pub(crate) fn ensure_admitted(&self, db: &impl Read, registrar: RegistrarId) -> Result<(), RuleError> {
        if self.registrars == AdmittedRegistrars::All || crate::repository::is_counterparty(db, registrar)? {
            return Ok(());
        }
        let handle = registrar::handle_of(db, registrar)?;
        if self.registrars.admits(&handle) {
            return Ok(());
        }
        Err(Refusal::NotAdmitted { registrar: handle }.into())
    }
}

fn admitted(value: &SpannedValue, reader: &mut PolicyReader) -> Option<AdmittedRegistrars> {
    match &value.value {
        RawValue::Text(all) if all == "all" => Some(AdmittedRegistrars::All),
        RawValue::List(_) => reader.texts("registrars", value).map(AdmittedRegistrars::These),
        _ => {
            reader.error(value.at, "registrars: must be \"all\" or a list of clIDs, such as [\"alpha\"]");
            None
        }
    }
}

fn currency(key: &str, value: &SpannedValue, reader: &mut PolicyReader) -> Option<Currency> {
    let code = reader.text(key, value)?;
    let found = Currency::parse(&code);
    if found.is_none() {
        reader.error(value.at, format!("{key}: {code:?} is not a supported currency; write it as \"EUR\""));
    }
    found
}

fn currencies(value: &SpannedValue, reader: &mut PolicyReader) -> Option<Vec<Currency>> {
    let list = reader.list("currencies", value)?;
    every(list.iter().map(|item| currency("currencies", item, reader)))
}

fn notice_days(value: &SpannedValue, reader: &mut PolicyReader) -> Option<NoticeDays> {
    let mut fields = reader.table("notice_days", value)?;
    let mut days = |key| {
        let days = fields.require(key, reader)?;
        reader.number(key, days, 3650).and_then(|days| u16::try_from(days).ok())
    };
    let days = (days("create"), days("renew"));
    fields.finish(reader);
    Some(NoticeDays { create: days.0?, renew: days.1? })
}

fn amount(key: &str, value: &SpannedValue, of: Currency, reader: &mut PolicyReader) -> Option<i64> {
    let text = reader.text(key, value)?;
    let units = of.parse_amount(&text).filter(|units| (0..=Money::MAX).contains(units));
    if units.is_none() {
        let decimals = match of.decimals() {
            0 => "no decimals".to_owned(),
            some => format!("{some} decimals"),
        };
        let advice = match Decimal::parse(&text).and_then(|number| number.units_of(of)) {
            Some(meant @ 0..=Money::MAX) => {
                format!("{of} has {decimals}; write it as {:?}", of.format_amount(meant))
            }
            Some(_) => format!("a price is 0 to {}", of.format_amount(Money::MAX)),
            None => {
                format!(
                    "{of} has {decimals}, and amounts have no commas, such as {:?}",
                    of.format_amount(123_450)
                )
            }
        };
        reader.error(value.at, format!("{key} = {text:?}: {advice}"));
    }
    units
}

/// `{ EUR = "12.00", USD = "13.00" }`
fn amounts(key: &str, value: &SpannedValue, reader: &mut PolicyReader) -> Option<Vec<(Currency, i64)>> {
    let fields = reader.table(key, value)?;
    let amount = |(code, units): &(&str, &SpannedValue)| {
        let Some(currency) = Currency::parse(code) else {
            reader.error(units.at, format!("{code} is not a supported currency"));
            return None;
        };
        Some((currency, amount(code, units, currency, reader)?))
    };
    every(fields.left.iter().map(amount))
}

/// Reads a list of tables. Each one is read separately, so that all errors are found at once.
fn rows<T>(
    key: &str,
    value: &SpannedValue,
    reader: &mut PolicyReader,
    row: impl Fn(&mut TableFields<'_>, &mut PolicyReader) -> Option<T>,
) -> Option<Vec<T>> {
    let list = reader.list(key, value)?;
    if list.len() > ROWS_MAX {
        reader.error(value.at, format!("{key}: at most {ROWS_MAX} rows"));
        return None;
    }
    let read = |item: &SpannedValue| {
        let mut fields = reader.table(key, item)?;
        let read = row(&mut fields, reader);
        fields.finish(reader);
        read
    };
    every(list.iter().map(read))
}

/// All values, if each one is valid. It reads on after an error, to find the others.
fn every<T>(values: impl Iterator<Item = Option<T>>) -> Option<Vec<T>> {
    let values: Vec<_> = values.collect();
    values.into_iter().collect()
}

/// The value of an optional field, if it is there and valid.
fn optional<T>(
    fields: &mut TableFields<'_>,
    key: &str,
    reader: &mut PolicyReader,
    read: impl Fn(&mut PolicyReader, &str, &SpannedValue) -> Option<T>,
) -> Option<T> {
    fields.take(key).and_then(|value| read(reader, key, value))
}

fn price_row(fields: &mut TableFields<'_>, reader: &mut PolicyReader) -> Option<PriceRow> {
    let of = fields.require("currency", reader).and_then(|value| currency("currency", value, reader));
    let class = optional(fields, "class", reader, PolicyReader::text).unwrap_or_else(|| STANDARD.into());

    let own = optional(fields, "registrar", reader, PolicyReader::text);
    let group = optional(fields, "group", reader, PolicyReader::text);
    if own.is_some() && group.is_some() {
        reader.error(fields.at, "a price is for a registrar or for a group: write one row for each");
    }
    let scope = match (own, group) {
        (Some(handle), _) => PriceScope::Registrar(handle),
        (None, Some(group)) => PriceScope::Group(group),
        (None, None) => PriceScope::Everybody,
    };

    let phase = optional(fields, "phase", reader, PolicyReader::text);
    let from = optional(fields, "from", reader, PolicyReader::instant);
    let until = optional(fields, "until", reader, PolicyReader::instant);
    if from.zip(until).is_some_and(|(from, until)| until <= from) {
        reader.error(fields.at, "this price ends before it begins");
    }

    let prices = PricedCommand::ALL.map(|command| {
        let value = fields.take(command.as_str())?;
        // a malformed price is reported already, and must not count as missing, too
        Some(price(command.as_str(), value, of?, reader).unwrap_or(Price::Year(0)))
    });

    let [create, renew, transfer, restore] = prices;
    Some(PriceRow { currency: of?, class, whom: scope, phase, from, until, create, renew, transfer, restore })
}

fn price(key: &str, value: &SpannedValue, of: Currency, reader: &mut PolicyReader) -> Option<Price> {
    match &value.value {
        RawValue::Text(word) if word == STANDARD => Some(Price::Standard),
        RawValue::Table(periods) => {
            let period = |(years, units): &(String, SpannedValue)| {
                let number = years.parse().ok().filter(|years| (1..=99).contains(years));
                if number.is_none() {
                    reader.error(units.at, format!("{key}: {years:?} is not a number of years"));
                }
                Some((number?, amount(key, units, of, reader)?))
            };
            every(periods.iter().map(period)).map(Price::Periods)
        }
        _ => amount(key, value, of, reader).map(Price::Year),
    }
}

fn promotion(fields: &mut TableFields<'_>, reader: &mut PolicyReader) -> Option<Promotion> {
    let name = fields.require("name", reader).and_then(|value| reader.text("name", value));
    let from = fields.require("from", reader).and_then(|value| reader.instant("from", value));
    let until = fields.require("until", reader).and_then(|value| reader.instant("until", value));
    if let Some((from, until)) = from.zip(until).filter(|(from, until)| until <= from) {
        let name = name.as_deref().unwrap_or_default();
        let from = from.date();
        let until = until.date();
        reader.error(fields.at, format!("promotion {name} ends on {until}, before it begins on {from}"));
    }

    let on = match fields.take("on") {
        Some(value) => services(value, reader),
        None => Some(vec![BillableService::Create]),
    };
    let discount = match (fields.take("percent"), fields.take("price")) {
        (Some(percent), None) => reader
            .number("percent", percent, 100)
            .and_then(|percent| u8::try_from(percent).ok())
            .map(Discount::Percent),
        (None, Some(price)) => amounts("price", price, reader).map(Discount::Price),
        _ => {
            reader.error(fields.at, "a promotion has either percent or price");
            None
        }
    };

    let number = |fields: &mut TableFields<'_>, reader: &mut PolicyReader, key| {
        fields.take(key).and_then(|n| reader.number(key, n, u32::MAX))
    };
    let years = fields.take("years").and_then(|value| reader.number("years", value, 99));
    let classes = fields.take("classes").and_then(|value| reader.texts("classes", value));

    let handles = fields.take("registrars").and_then(|value| reader.texts("registrars", value));
    let group = optional(fields, "group", reader, PolicyReader::text);
    if handles.as_ref().is_some_and(Vec::is_empty) && group.is_none() {
        reader.error(fields.at, "registrars = []: name a registrar, or leave the key out to offer it to all");
    }
    let scope = handles
        .unwrap_or_default()
        .into_iter()
        .map(PriceScope::Registrar)
        .chain(group.map(PriceScope::Group));

    // The `?`s come only after every key was read, so that all errors of a promotion are reported at once.
    Some(Promotion {
        limit: number(fields, reader, "limit"),
        limit_each: number(fields, reader, "limit_each"),
        name: name?,
        from: from?,
        until: until?,
        on: on?,
        discount: discount?,
        years: years.and_then(|years| u8::try_from(years).ok()).unwrap_or(1),
        classes: classes.unwrap_or_else(|| vec![STANDARD.into()]),
        whom: scope.collect(),
    })
}

fn services(value: &SpannedValue, reader: &mut PolicyReader) -> Option<Vec<BillableService>> {
    let words = reader.texts("on", value)?;
    let mut service = |word: &str| {
        let known = SERVICES.iter().find(|(known, _)| word == *known);
        if known.is_none() {
            let all = SERVICES.map(|(word, _)| word).join(", ");
            reader.error(value.at, format!("on: {word:?} is none of: {all}"));
        }
        known.map(|(_, service)| *service)
    };
    words.iter().map(|word| service(word)).collect()
}

fn early_access(value: &SpannedValue, reader: &mut PolicyReader) -> Option<Option<EarlyAccess>> {
    let mut fields = reader.table("early_access", value)?;
    if fields.left.is_empty() {
        return Some(None);
    }
    let from = fields.require("from", reader).and_then(|value| reader.instant("from", value));
    let steps = fee_steps(&mut fields, "currency, from or hours", reader);
    Some(Some(steps?.starting_at(from?)))
}

fn drop_fee(value: &SpannedValue, reader: &mut PolicyReader) -> Option<Option<DropFee>> {
    let mut fields = reader.table("drop_fee", value)?;
    if fields.left.is_empty() {
        return Some(None);
    }
    fee_steps(&mut fields, "currency or hours", reader).map(Some)
}

/// Reads `hours`, and takes each other field as the fees in a currency. `known` names the fields in an error.
fn fee_steps(fields: &mut TableFields<'_>, known: &str, reader: &mut PolicyReader) -> Option<DropFee> {
    let hours = fields.require("hours", reader).and_then(|value| reader.number("hours", value, 8760));
    let steps = std::mem::take(&mut fields.left).into_iter().map(|(code, value)| {
        let Some(of) = Currency::parse(code) else {
            reader.error(value.at, format!("{code} is no {known}"));
            return None;
        };
        let fees = reader.list(code, value)?;
        Some((of, every(fees.iter().map(|fee| amount(code, fee, of, reader)))?))
    });
    let steps = every(steps);
    let hours = hours.and_then(|hours| u16::try_from(hours).ok());
    Some(DropFee { hours: hours?, steps: steps? })
}

/// `2027-06-01T00:00:00Z`
pub(super) fn instant(at: Timestamp) -> String {
    at.to_string().replace(".000Z", "Z")
}

/// `{ a = 1, b = 2 }`
pub(super) fn table(fields: impl IntoIterator<Item = (String, String)>) -> String {
    let fields: Vec<_> = fields.into_iter().map(|(key, value)| format!("{key} = {value}")).collect();
    if fields.is_empty() { "{}".into() } else { format!("{{ {} }}", fields.join(", ")) }
}

/// One line for each row.
pub(super) fn lines(rows: impl IntoIterator<Item = String>) -> String {
    let rows: String = rows.into_iter().map(|row| format!("  {row},\n")).collect();
    if rows.is_empty() { "[]".into() } else { format!("[\n{rows}]") }
}

/// A text as TOML writes it. Rust's own escapes differ, and it escapes the vowels of many scripts.
pub(super) fn quoted(text: &str) -> String {
    let escape = |c: char| match c {
        '"' | '\\' => format!("\\{c}"),
        _ if c.is_control() => format!("\\u{:04X}", u32::from(c)),
        _ => c.to_string(),
    };
    format!("\"{}\"", text.chars().map(escape).collect::<String>())
}

fn quoted_list<'t>(texts: impl IntoIterator<Item = &'t str>) -> String {
    format!("[{}]", texts.into_iter().map(quoted).collect::<Vec<_>>().join(", "))
}

fn format_amount(of: Currency, units: i64) -> String {
    format!("\"{}\"", of.format_amount(units))
}

fn format_amounts(amounts: &[(Currency, i64)]) -> String {
    table(amounts.iter().map(|(of, units)| (of.to_string(), format_amount(*of, *units))))
}

impl PolicyValue for AdmittedRegistrars {
    const FORM: &'static str = "be \"all\" or a list of clIDs, such as [\"alpha\", \"beta\"]";
    const KIND: ValueKind = ValueKind::List;

    fn text(&self) -> String {
        match self {
            AdmittedRegistrars::All => "\"all\"".into(),
            AdmittedRegistrars::These(handles) => quoted_list(handles.iter().map(|handle| &**handle)),
        }
    }
}

impl PolicyValue for Vec<Currency> {
    const FORM: &'static str = "be a list of currencies, such as [\"EUR\"]";
    const KIND: ValueKind = ValueKind::List;

    fn text(&self) -> String {
        quoted_list(self.iter().map(Currency::as_str))
    }
}

impl PolicyValue for NoticeDays {
    const FORM: &'static str = "have days for both, as { create = 30, renew = 180 }";

    fn text(&self) -> String {
        format!("{{ create = {}, renew = {} }}", self.create, self.renew)
    }
}

impl PolicyValue for Amounts {
    const FORM: &'static str = "have an amount for each currency, as { EUR = \"1000.00\" }";

    fn text(&self) -> String {
        format_amounts(&self.0)
    }
}

impl PolicyValue for Vec<PriceRow> {
    const FORM: &'static str = "be a list of prices";

    fn text(&self) -> String {
        lines(self.iter().map(|row| {
            let mut fields = vec![("currency".to_owned(), format!("\"{}\"", row.currency))];
            let mut add = |key: &str, value: Option<String>| {
                fields.extend(value.map(|value| (key.to_owned(), value)));
            };
            add("class", (*row.class != *STANDARD).then(|| quoted(&row.class)));
            match &row.whom {
                PriceScope::Everybody => {}
                PriceScope::Group(group) => add("group", Some(quoted(group))),
                PriceScope::Registrar(handle) => add("registrar", Some(quoted(handle))),
            }
            add("phase", row.phase.as_deref().map(quoted));
            add("from", row.from.map(instant));
            add("until", row.until.map(instant));
            for command in PricedCommand::ALL {
                add(command.as_str(), row.price(command).map(|price| format_price(row.currency, price)));
            }
            table(fields)
        }))
    }
}

fn format_price(of: Currency, price: &Price) -> String {
    match price {
        Price::Year(units) => format_amount(of, *units),
        Price::Standard => format!("{STANDARD:?}"),
        Price::Periods(periods) => {
            table(periods.iter().map(|(years, units)| (years.to_string(), format_amount(of, *units))))
        }
    }
}

impl PolicyValue for Vec<Promotion> {
    const FORM: &'static str = "be a list of promotions";

    fn text(&self) -> String {
        lines(self.iter().map(|p| {
            let word = |service: &BillableService| {
                SERVICES.iter().find(|(_, known)| known == service).map_or("", |s| s.0)
            };
            let (percent, price) = match &p.discount {
                Discount::Percent(percent) => (Some(percent.to_string()), None),
                Discount::Price(prices) => (None, Some(format_amounts(prices))),
            };

            let registrars: Vec<&str> = p
                .whom
                .iter()
                .filter_map(
                    |scope| if let PriceScope::Registrar(handle) = scope { Some(&**handle) } else { None },
                )
                .collect();
            let group =
                p.whom.iter().find_map(|w| if let PriceScope::Group(g) = w { Some(quoted(g)) } else { None });

            let all = [
                ("name", Some(quoted(&p.name))),
                ("from", Some(instant(p.from))),
                ("until", Some(instant(p.until))),
                ("on", Some(quoted_list(p.on.iter().map(word)))),
                ("percent", percent),
                ("price", price),
                ("years", Some(p.years.to_string())),
                ("classes", Some(quoted_list(p.classes.iter().map(|class| &**class)))),
                ("registrars", (!registrars.is_empty()).then(|| quoted_list(registrars))),
                ("group", group),
                ("limit", p.limit.map(|limit| limit.to_string())),
                ("limit_each", p.limit_each.map(|limit| limit.to_string())),
            ];
            table(all.into_iter().filter_map(|(key, value)| Some((key.to_owned(), value?))))
        }))
    }
}

impl PolicyValue for Option<EarlyAccess> {
    const FORM: &'static str = "have a beginning, hours, and fees for each currency";

    fn text(&self) -> String {
        let Some(early) = self else { return "{}".into() };
        let own = [("from", instant(early.from)), ("hours", early.hours.to_string())];
        let fees = early.steps.iter().map(steps_field);
        table(own.into_iter().map(|(key, value)| (key.to_owned(), value)).chain(fees))
    }
}

impl PolicyValue for Option<DropFee> {
    const FORM: &'static str = "have hours, and fees for each currency";

    fn text(&self) -> String {
        let Some(fee) = self else { return "{}".into() };
        let hours = ("hours".to_owned(), fee.hours.to_string());
        table(std::iter::once(hours).chain(fee.steps.iter().map(steps_field)))
    }
}

/// `EUR = ["500.00", "100.00"]`
fn steps_field((currency, fees): &(Currency, Vec<i64>)) -> (String, String) {
    let fees: Vec<_> = fees.iter().map(|units| format_amount(*currency, *units)).collect();
    (currency.to_string(), format!("[{}]", fees.join(", ")))
}
