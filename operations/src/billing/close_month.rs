//! Closes a month, which issues its invoices.

use super::invoices::{InvoiceView, parse_month, to_view, with_open};
use crate::{ApiError, Context, Workflow, api_error::ApiErrorKind, context::scan};
use clap::Args;
use registry::{
    Command, Refusal, Reply,
    billing::{self, Currency, Decimal, ExchangeRate, ExchangeRates, Invoice, Money},
    registrar,
    types::time::Month,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::View;

/// Issues the invoices and credit notes of a month.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CloseMonth {
    /// The month, as 2027-03
    pub month: String,
    /// What one unit of a currency costs in the seller's currency: `USD` → `0.9217`.
    #[serde(default)]
    #[arg(skip)]
    pub rates: BTreeMap<String, String>,
    /// Only show what would be issued
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[arg(long)]
    pub dry_run: bool,
    /// Issue them even if an exchange rate is more than 5% from the last one
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[arg(long)]
    pub force: bool,
}

impl Workflow for CloseMonth {
    async fn execute(self, context: &Context) -> Result<MonthClosed, ApiError> {
        let month = parse_month(&self.month)?;
        let rates = parse_rates(&self.rates)?;

        let known = rates.clone();
        let all =
            scan(context.view().await?, move |view| Ok(billing::prepare_month_end(view, month, &known)?))
                .await
                .map_err(|error| explain_open_month(error, month))?;

        // This comes first, because afterwards the new rates are the last ones.
        let known = rates.clone();
        let unusual_rates = scan(context.view().await?, move |view| unusual_rates(view, &known)).await?;
        if let Some(UnusualRate { rate, last }) = unusual_rates.first()
            && !self.dry_run
            && !self.force
        {
            let message = format!(
                "{rate} is far from the last rate, {last}; nothing was issued. If it is right, add --force"
            );
            return Err(ApiError::new(ApiErrorKind::Refused, "unusual_rate", message));
        }

        let is_draft = self.dry_run;
        let invoices = if is_draft {
            let now = context.services().backend.now();
            scan(context.view().await?, move |view| Ok(billing::draft_invoices(view, all, now)?)).await?
        } else {
            issue(context, all).await?
        };

        scan(context.latest_view().await?, move |view| {
            let blocked = billing::blocked_invoices(view, month, &rates)?.into_iter();
            let blocked = blocked.map(|account| {
                let handle = registrar::handle_of(view, account.registrar)?;
                Ok::<_, ApiError>(format!("{handle}: {}", account.missing))
            });

            // The invoices are issued by now, so a PDF that fails must not hide them.
            let missing = invoices
                .iter()
                .filter_map(|one| Some((one.number.to_string(), finance::missing_characters(one).ok()?)));

            Ok(MonthClosed {
                missing_characters: missing.filter(|(_, characters)| !characters.is_empty()).collect(),
                invoices: invoices
                    .iter()
                    .map(|one| if is_draft { with_open(view, one, one.payable) } else { to_view(view, one) })
                    .collect::<Result<_, _>>()?,
                conversions: invoices.iter().filter_map(Conversion::of).collect(),
                unusual_rates,
                held: blocked.collect::<Result<_, _>>()?,
            })
        })
        .await
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MonthClosed {
    pub invoices: Vec<InvoiceView>,
    /// Registrars whose invoice waits for a user, and what it lacks.
    pub held: Vec<String>,
    /// By invoice number, the characters that its PDF can't show until `cluster.invoice_fonts` has a font for them.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub missing_characters: BTreeMap<String, String>,
    /// One for each document that has an exchange rate.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub conversions: Vec<Conversion>,
    /// The rates of the request that differ by more than 5 % from those of the last invoices.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unusual_rates: Vec<UnusualRate>,
}

/// What a document's exchange rate makes of its amounts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Conversion {
    pub number: String,
    pub registrar: String,
    /// Such as `1 USD = 0.9217 EUR`.
    pub rate: String,
    pub tax: String,
    /// Null if the result is too large.
    pub net_in_tax_currency: Option<String>,
    pub tax_in_tax_currency: Option<String>,
}

impl Conversion {
    fn of(invoice: &Invoice) -> Option<Conversion> {
        let rate = invoice.exchange_rate()?;
        let sign = if invoice.number.is_credit { -1 } else { 1 };
        let convert = |units: i64| rate.convert(sign * units).map(|money| money.to_string());
        Some(Conversion {
            number: invoice.number.to_string(),
            registrar: invoice.buyer.handle.clone(),
            rate: rate.to_string(),
            tax: Money { units: sign * invoice.tax_amount(), currency: invoice.currency }.to_string(),
            net_in_tax_currency: convert(invoice.net()),
            tax_in_tax_currency: convert(invoice.tax_amount()),
        })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct UnusualRate {
    /// Such as `1 USD = 1.085 EUR`.
    pub rate: String,
    /// The rate of the last invoice, in the same form.
    pub last: String,
}

fn unusual_rates(view: &View, rates: &ExchangeRates) -> Result<Vec<UnusualRate>, ApiError> {
    let Some(to) = registry::view::seller(view)?.and_then(|seller| seller.currency) else {
        return Ok(Vec::new());
    };

    let mut unusual = Vec::new();
    for (&from, &millionths) in rates {
        let rate = ExchangeRate { from, to, millionths };
        if let Some(last) = ExchangeRate::last(view, from, to)?
            && rate.is_far_from(last)
        {
            unusual.push(UnusualRate { rate: rate.to_string(), last: last.to_string() });
        }
    }
    Ok(unusual)
}

/// The refusal's own text fits only if it names an earlier month than the one to close.
fn explain_open_month(mut error: ApiError, month: Month) -> ApiError {
    if error.refusal.as_deref() == Some(&Refusal::MonthOpen { month: month.to_string() }) {
        error.message = format!("{month} is not over yet; try again when it has ended in UTC");
    }
    error
}

async fn issue(context: &Context, closings: Vec<billing::MonthClose>) -> Result<Vec<Invoice>, ApiError> {
    let mut numbers = Vec::new();
    for closing in closings {
        if let Reply::Invoiced { numbers: new } =
            context.write(Command::MonthClose(Box::new(closing))).await?.reply
        {
            numbers.extend(new);
        }
    }
    scan(context.latest_view().await?, move |view| {
        let found = numbers.iter().filter_map(|number| billing::invoice(view, *number).transpose());
        Ok(found.collect::<Result<Vec<_>, _>>()?)
    })
    .await
}

/// Exchange rates with up to six decimals.
fn parse_rates(texts: &BTreeMap<String, String>) -> Result<ExchangeRates, ApiError> {
    let rate = |(code, text): (&String, &String)| {
        let millionths = Decimal::parse(text).and_then(|rate| rate.millionths()).filter(|rate| *rate > 0);
        let form = || {
            ApiError::bad_request(
                "rates",
                format!("{code}={text} is not an exchange rate such as USD=0.9217"),
            )
        };
        Ok((Currency::parse(code).ok_or_else(form)?, millionths.ok_or_else(form)?))
    };
    texts.iter().map(rate).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_earlier_month_must_be_closed_first() {
        let december = parse_month("2026-12").unwrap();
        let message = |open: &str| {
            explain_open_month(Refusal::MonthOpen { month: open.into() }.into(), december).message
        };
        assert!(message("2026-12").starts_with("2026-12 is not over yet"));
        assert!(message("2026-11").starts_with("close 2026-11 first"));
    }
}
