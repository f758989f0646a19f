//! The extension `fee-1.0` (RFC 8748): the highest fee that a client accepts, its price queries, and the responses.

use registry::{
    billing::{
        Currency, Decimal, FeeData, FeeLimit, FeeLine,
        pricing::fee_check::{CommandFee as Price, DomainFees, FeeCommand, FeeQuery},
    },
    domain::{Period, PeriodUnit},
};

use crate::{
    domain::period,
    request_kind::RequestKind,
    response::ResponseBody,
    xml::{
        Element, Ns, SyntaxError, XmlWriter,
        simple_types::{collapse, enumeration, token},
    },
};

/// The content of `fee:check`.
#[derive(Clone, Debug)]
pub struct FeeCheck {
    pub currency: Option<String>,
    pub queries: Vec<FeeQuery>,
    /// The attribute `customName` of each request.
    pub custom_names: Vec<Option<String>>,
    /// The attribute `subphase` of each request.
    pub subphases: Vec<Option<String>>,
}

/// The content of `fee:cd`.
#[derive(Debug)]
pub struct PricedName {
    pub name: String,
    pub prices: DomainFees,
    /// The attribute `subphase` of each price.
    pub subphases: Vec<Option<String>>,
}

/// How many characters of a `customName` a response repeats.
const CUSTOM_NAME_MAX: usize = 64;

/// A price request with its `customName`.
type NamedQuery = (FeeQuery, Option<String>);

/// The values of `commandEnum`.
const COMMANDS: [(&str, FeeCommand); 7] = [
    ("create", FeeCommand::Create),
    ("delete", FeeCommand::Delete),
    ("renew", FeeCommand::Renew),
    ("update", FeeCommand::Update),
    ("transfer", FeeCommand::Transfer),
    ("restore", FeeCommand::Restore),
    ("custom", FeeCommand::Custom),
];

/// Parses `currencyType`.
fn currency(element: &Element<'_>) -> Result<String, SyntaxError> {
    element.leaf(|_, text| {
        if text.len() == 3 && text.bytes().all(|b| b.is_ascii_uppercase()) {
            return Ok(text.to_owned());
        }
        Err(SyntaxError::schema(element, "a currency has three capital letters"))
    })
}

/// Parses `transformCommandType`. The sum of its fees and credits is the most that the client will pay.
pub fn fee_limit(element: &Element<'_>) -> Result<FeeLimit, SyntaxError> {
    element.seq(|s| {
        let currency = s.opt("currency", currency)?.map(Into::into);
        let mut amounts = s.many("fee", 1..=usize::MAX, |e| amount(e, false))?;
        amounts.extend(s.many("credit", 0..=usize::MAX, |e| amount(e, true))?);
        let sum = amounts.into_iter().try_fold(Decimal::default(), Decimal::plus);
        let amount = sum.ok_or_else(|| SyntaxError::schema(element, "the sum is too large"))?;
        Ok(FeeLimit { amount, currency })
    })
}

/// Parses `feeType` or `creditType`. Ignores attributes, because clients may send back the answer to a check unchanged.
fn amount(element: &Element<'_>, is_credit: bool) -> Result<Decimal, SyntaxError> {
    element.leaf(|s, text| {
        for known in ["description", "lang", "refundable", "grace-period", "applied"] {
            s.attr(known);
        }
        let text = collapse(text);
        let found = Decimal::parse(&text);
        let has_right_sign =
            |_: &Decimal| text.starts_with('-') == is_credit || text.trim_matches(['-', '0', '.']).is_empty();
        found.filter(has_right_sign).ok_or_else(|| {
            let name = element.local;
            let sign = if is_credit { " with a minus" } else { "" };
            SyntaxError::schema(element, format!("'{name}' must be a decimal number{sign}"))
        })
    })
}

/// Parses `checkType`.
pub fn check(element: &Element<'_>) -> Result<FeeCheck, SyntaxError> {
    element.seq(|s| {
        let currency = s.opt("currency", currency)?;
        let commands = s.many("command", 1..=usize::MAX, command)?;
        let subphases = commands.iter().map(|(_, subphase)| subphase.clone()).collect();
        let (queries, custom_names) = commands.into_iter().map(|(named, _)| named).unzip();
        Ok(FeeCheck { currency, queries, custom_names, subphases })
    })
}

fn command(element: &Element<'_>) -> Result<(NamedQuery, Option<String>), SyntaxError> {
    element.seq(|s| {
        let name = s.required_attr("name")?;
        let command = enumeration(element, "the command", &name, &COMMANDS)?;
        // the response repeats it for each name, so its length has a limit
        let custom_name = s.attr("customName").map(|name| name.chars().take(CUSTOM_NAME_MAX).collect());
        let phase = s.attr("phase").map(std::borrow::Cow::into_owned);
        let subphase = s.attr("subphase").map(std::borrow::Cow::into_owned);
        Ok(((FeeQuery { command, period: s.opt("period", period)?, phase }, custom_name), subphase))
    })
}

/// Adds the price of a command to its response. Only a transfer query states its years.
pub(crate) fn extend(
    command: RequestKind,
    years: Option<u8>,
    fees: FeeData,
    response: ResponseBody,
) -> ResponseBody {
    let local = match command {
        RequestKind::DomainCreate => "fee:creData",
        RequestKind::DomainRenew => "fee:renData",
        RequestKind::DomainTransfer => "fee:trnData",
        RequestKind::DomainDelete => "fee:delData",
        _ => "fee:updData",
    };

    response.with_extension(Ns::Fee, move |w| {
        w.element(local, &[("xmlns:fee", Ns::Fee.uri())], |w| {
            w.leaf("fee:currency", fees.currency.as_str());
            write_period(w, years.map(in_years));
            write_lines(w, fees.currency, &fees.lines);
            if let Some((balance, limit)) = fees.account {
                w.leaf("fee:balance", &fees.currency.format_amount(balance));
                w.leaf("fee:creditLimit", &fees.currency.format_amount(limit));
            }
        });
    })
}

fn in_years(years: u8) -> Period {
    Period { number: years.into(), unit: PeriodUnit::Year }
}

fn write_period(w: &mut XmlWriter, period: Option<Period>) {
    let Some(Period { number, unit }) = period else { return };
    let unit = if unit == PeriodUnit::Year { "y" } else { "m" };
    w.leaf_with("fee:period", &[("unit", unit)], &number.to_string());
}

/// Writes fees first, then credits.
fn write_lines(w: &mut XmlWriter, currency: Currency, lines: &[FeeLine]) {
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
        w.leaf_with("fee:fee", &attributes, &currency.format_amount(line.units));
    }
    for line in lines.iter().filter(|line| line.units < 0) {
        w.leaf_with(
            "fee:credit",
            &[("description", line.kind.description())],
            &currency.format_amount(line.units),
        );
    }
}

/// Adds `chkDataType` for names with the same queries. If no name has a currency, it states `fallback`.
pub(crate) fn extend_check(
    fallback: String,
    queries: Vec<NamedQuery>,
    names: Vec<PricedName>,
    response: ResponseBody,
) -> ResponseBody {
    // a name without prices must not hide those of the others
    let priced = names.iter().filter(|it| it.prices.reason.is_none());
    let currency = priced.chain(&names).find_map(|it| it.prices.currency);
    response.with_extension(Ns::Fee, move |w| {
        w.element("fee:chkData", &[("xmlns:fee", Ns::Fee.uri())], |w| {
            w.leaf("fee:currency", currency.as_ref().map_or(fallback.as_str(), Currency::as_str));
            names.iter().for_each(|name| write_name(w, currency, name, &queries));
        });
    })
}

fn write_name(w: &mut XmlWriter, currency: Option<Currency>, item: &PricedName, queries: &[NamedQuery]) {
    let PricedName { name, prices, subphases } = item;
    let other_currency = prices
        .currency
        .filter(|priced_in| Some(*priced_in) != currency)
        .map(|priced_in| format!("priced in {priced_in}"));
    let reason = prices.reason.clone().or(other_currency);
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
            for (((query, custom_name), price), subphase) in queries.iter().zip(&prices.fees).zip(subphases) {
                write_price(w, currency, query, custom_name.as_deref(), price, subphase.as_deref());
            }
        }
    });
}

fn write_price(
    w: &mut XmlWriter,
    currency: Currency,
    query: &FeeQuery,
    custom_name: Option<&str>,
    price: &Price,
    subphase: Option<&str>,
) {
    let name =
        COMMANDS.iter().find(|(_, command)| *command == query.command).map_or("custom", |(name, _)| name);
    let mut attributes = vec![("name", name)];
    attributes.extend(custom_name.map(|name| ("customName", name)));
    if let Some(phase) = &price.phase {
        attributes.push(("phase", phase));
    }
    attributes.extend(subphase.map(|name| ("subphase", name)));
    if price.is_standard {
        attributes.push(("standard", "1"));
    }

    w.element("fee:command", &attributes, |w| {
        let period = query.period.or(price.years.map(in_years));
        let period = match query.command {
            FeeCommand::Restore => None,
            // DEVIATION: RFC 8748 section 5.1.1 wants a period even if a transfer adds no year.
            FeeCommand::Transfer => period.filter(|_| price.years.is_some() || price.reason.is_some()),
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
pub fn allocation_token(element: &Element<'_>) -> Result<String, SyntaxError> {
    token(1, 255)(element)
}
