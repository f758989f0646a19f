//! The extension `fee-1.0` (RFC 8748): the highest fee that a client accepts, its price requests, and the answers.

use registry::domain::{Period, Unit};
use registry::money::ask::{Answer as Price, Ask, Command, NamePrices};
use registry::money::{Bill, BillLine, Currency, Decimal, Offer};

use crate::domain::period;
use crate::response::Answer;
use crate::xml::types::{collapse, token, word};
use crate::xml::{El, Ns, Syntax, Writer};

/// The content of `fee:check`.
#[derive(Clone, Debug)]
pub struct Check {
    pub currency: Option<String>,
    pub asks: Vec<Ask>,
    /// The attribute `customName` of each request.
    pub custom_names: Vec<Option<String>>,
    /// A subphase without a phase, or an unknown one.
    pub subphase: Option<(bool, String)>,
}

/// How many characters of a `customName` an answer repeats.
const CUSTOM_NAME_MAX: usize = 64;

/// A price request with its `customName`.
type Question = (Ask, Option<String>);

/// The values of `commandEnum`.
const COMMANDS: [(&str, Command); 7] = [
    ("create", Command::Create),
    ("delete", Command::Delete),
    ("renew", Command::Renew),
    ("update", Command::Update),
    ("transfer", Command::Transfer),
    ("restore", Command::Restore),
    ("custom", Command::Custom),
];

/// Parses `currencyType`.
fn currency(element: &El<'_>) -> Result<String, Syntax> {
    element.leaf(|_, text| {
        if text.len() == 3 && text.bytes().all(|b| b.is_ascii_uppercase()) {
            return Ok(text.to_owned());
        }
        Err(Syntax::schema(element, "a currency has three capital letters"))
    })
}

/// Parses `transformCommandType`. The sum of its fees and credits is the most that the client will pay.
pub fn offer(element: &El<'_>) -> Result<Offer, Syntax> {
    element.seq(|s| {
        let currency = s.opt("currency", currency)?.map(Into::into);
        let mut amounts = s.many("fee", 1..=usize::MAX, |e| amount(e, false))?;
        amounts.extend(s.many("credit", 0..=usize::MAX, |e| amount(e, true))?);
        let sum = amounts.into_iter().try_fold(Decimal::default(), Decimal::plus);
        let amount = sum.ok_or_else(|| Syntax::schema(element, "the sum is too large"))?;
        Ok(Offer { amount, currency })
    })
}

/// Parses `feeType` or `creditType`. Ignores attributes, because clients may send back the answer to a check unchanged.
fn amount(element: &El<'_>, is_credit: bool) -> Result<Decimal, Syntax> {
    element.leaf(|s, text| {
        for known in ["description", "lang", "refundable", "grace-period", "applied"] {
            s.attr(known);
        }
        let text = collapse(text);
        let found = Decimal::parse(&text);
        let fits =
            |_: &Decimal| text.starts_with('-') == is_credit || text.trim_matches(['-', '0', '.']).is_empty();
        found.filter(fits).ok_or_else(|| {
            let (name, sign) = (element.local, if is_credit { " with a minus" } else { "" });
            Syntax::schema(element, format!("'{name}' must be a decimal number{sign}"))
        })
    })
}

/// Parses `checkType`.
pub fn check(element: &El<'_>) -> Result<Check, Syntax> {
    element.seq(|s| {
        let currency = s.opt("currency", currency)?;
        let commands = s.many("command", 1..=usize::MAX, command)?;
        let subphase = commands.iter().find_map(|((ask, _), subphase)| {
            subphase.clone().map(|subphase| (ask.phase.is_some(), subphase))
        });
        let (asks, custom_names) = commands.into_iter().map(|(question, _)| question).unzip();
        Ok(Check { currency, asks, custom_names, subphase })
    })
}

fn command(element: &El<'_>) -> Result<(Question, Option<String>), Syntax> {
    element.seq(|s| {
        let name = s.required_attr("name")?;
        let command = word(element, "the command", &name, &COMMANDS)?;
        // the answer repeats it for each name, so its length has a limit
        let custom_name = s.attr("customName").map(|name| name.chars().take(CUSTOM_NAME_MAX).collect());
        let phase = s.attr("phase").map(std::borrow::Cow::into_owned);
        let subphase = s.attr("subphase").map(std::borrow::Cow::into_owned);
        Ok(((Ask { command, period: s.opt("period", period)?, phase }, custom_name), subphase))
    })
}

/// Adds the price of a command to its answer. Only a transfer query states its years.
pub(crate) fn tell(command: &'static str, years: Option<u8>, bill: Bill, answer: Answer) -> Answer {
    let local = match command {
        "domain:create" => "fee:creData",
        "domain:renew" => "fee:renData",
        "domain:transfer" => "fee:trnData",
        "domain:delete" => "fee:delData",
        _ => "fee:updData",
    };
    answer.extended(Ns::Fee, move |w| {
        w.element(local, &[("xmlns:fee", Ns::Fee.uri())], |w| {
            w.leaf("fee:currency", bill.currency.as_str());
            write_period(w, years.map(in_years));
            write_lines(w, bill.currency, &bill.lines);
            if let Some((balance, limit)) = bill.account {
                w.leaf("fee:balance", &bill.currency.show(balance));
                w.leaf("fee:creditLimit", &bill.currency.show(limit));
            }
        });
    })
}

fn in_years(years: u8) -> Period {
    Period { number: years.into(), unit: Unit::Year }
}

fn write_period(w: &mut Writer, period: Option<Period>) {
    let Some(Period { number, unit }) = period else { return };
    let unit = if unit == Unit::Year { "y" } else { "m" };
    w.leaf_with("fee:period", &[("unit", unit)], &number.to_string());
}

/// Writes fees first, then credits.
fn write_lines(w: &mut Writer, currency: Currency, lines: &[BillLine]) {
    for line in lines.iter().filter(|line| line.units >= 0) {
        let grace = format!("P{}D", line.grace_days);
        let mut attributes = vec![("description", line.kind.description())];
        if line.grace_days > 0 {
            attributes.extend([("refundable", "1"), ("grace-period", &*grace)]);
        } else {
            attributes.push(("refundable", "0"));
        }
        if line.is_delayed {
            attributes.push(("applied", "delayed"));
        }
        w.leaf_with("fee:fee", &attributes, &currency.show(line.units));
    }
    for line in lines.iter().filter(|line| line.units < 0) {
        w.leaf_with("fee:credit", &[("description", line.kind.description())], &currency.show(line.units));
    }
}

/// Adds `chkDataType` for names with the same questions. If no name has a currency, it states `fallback`.
pub(crate) fn tell_check(
    fallback: String,
    asks: Vec<Question>,
    names: Vec<(String, NamePrices)>,
    answer: Answer,
) -> Answer {
    // a name without prices must not hide those of the others
    let priced = names.iter().filter(|(_, prices)| prices.reason.is_none());
    let currency = priced.chain(&names).find_map(|(_, prices)| prices.currency);
    answer.extended(Ns::Fee, move |w| {
        w.element("fee:chkData", &[("xmlns:fee", Ns::Fee.uri())], |w| {
            w.leaf("fee:currency", currency.as_ref().map_or(fallback.as_str(), Currency::as_str));
            names.iter().for_each(|(name, prices)| write_name(w, currency, name, prices, &asks));
        });
    })
}

fn write_name(
    w: &mut Writer,
    currency: Option<Currency>,
    name: &str,
    prices: &NamePrices,
    asks: &[Question],
) {
    let elsewhere =
        prices.currency.filter(|own| Some(*own) != currency).map(|own| format!("priced in {own}"));
    let reason = prices.reason.clone().or(elsewhere);
    let attributes: &[_] = if reason.is_none() && prices.is_complete() { &[] } else { &[("avail", "0")] };
    w.element("fee:cd", attributes, |w| {
        w.leaf("fee:objID", name);
        if let Some(reason) = reason {
            return w.leaf("fee:reason", &reason);
        }
        if let Some(class) = &prices.class {
            w.leaf("fee:class", class);
        }
        if let Some(currency) = currency {
            asks.iter().zip(&prices.answers).for_each(|(ask, price)| write_price(w, currency, ask, price));
        }
    });
}

fn write_price(w: &mut Writer, currency: Currency, (ask, custom_name): &Question, price: &Price) {
    let name =
        COMMANDS.iter().find(|(_, command)| *command == ask.command).map_or("custom", |(name, _)| name);
    let mut attributes = vec![("name", name)];
    attributes.extend(custom_name.as_deref().map(|name| ("customName", name)));
    if let Some(phase) = &price.phase {
        attributes.push(("phase", phase));
    }
    if price.is_standard {
        attributes.push(("standard", "1"));
    }
    w.element("fee:command", &attributes, |w| {
        let period = ask.period.or(price.years.map(in_years));
        let period = match ask.command {
            Command::Restore => None,
            // DEVIATION: RFC 8748 section 5.1.1 wants a period even if a transfer adds no year.
            Command::Transfer => period.filter(|_| price.years.is_some() || price.reason.is_some()),
            _ => period.or(Some(in_years(1))),
        };
        write_period(w, period);
        write_lines(w, currency, &price.lines);
        if let Some(reason) = &price.reason {
            w.leaf("fee:reason", reason);
        }
    });
}

/// Parses `allocationTokenType` (RFC 8495).
pub fn allocation_token(element: &El<'_>) -> Result<String, Syntax> {
    token(1, 255)(element)
}
