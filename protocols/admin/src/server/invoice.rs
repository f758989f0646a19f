//! Runs the monthly invoicing, and returns invoices as documents.

use super::{Context, Handle, NodeControl, scan, ubl};
use crate::wire::{
    ApiError, CloseMonth, InvoiceDocument, InvoiceView, ListInvoices, MonthClosed, ShowInvoice,
};
use registry::{
    Backend, Command, CommandField, Refusal, Reply, billing,
    billing::{Currency, Decimal, ExchangeRates, Invoice, InvoiceNumber, Money},
    registrar,
    types::time::Month,
};
use std::collections::BTreeMap;

/// How many invoices a page has.
const PAGE: usize = 100;

impl<B: Backend, C: NodeControl> Handle<B, C> for CloseMonth {
    async fn handle(self, context: &Context<B, C>) -> Result<MonthClosed, ApiError> {
        let (month, rates) = (parse_month(&self.month)?, parse_rates(&self.rates)?);
        let known = rates.clone();
        let all =
            scan(context.view().await?, move |view| Ok(billing::prepare_month_end(view, month, &known)?))
                .await?;
        let invoices = if self.dry_run {
            let now = context.services().backend.now();
            scan(context.view().await?, move |view| Ok(billing::draft_invoices(view, all, now)?)).await?
        } else {
            issue(context, all).await?
        };
        scan(context.view().await?, move |view| {
            let blocked = billing::blocked_invoices(view, month, &rates)?.into_iter();
            let blocked = blocked.map(|account| {
                let handle = registrar::handle_of(view, account.registrar)?;
                Ok::<_, ApiError>(format!("{handle}: {}", account.missing))
            });
            Ok(MonthClosed {
                invoices: invoices.iter().map(to_view).collect(),
                held: blocked.collect::<Result<_, _>>()?,
            })
        })
        .await
    }
}

async fn issue<B: Backend, C: NodeControl>(
    context: &Context<B, C>,
    closings: Vec<billing::MonthClose>,
) -> Result<Vec<Invoice>, ApiError> {
    let mut numbers = Vec::new();
    for closing in closings {
        if let (_, Reply::Invoiced { numbers: new }) =
            context.write(Command::MonthClose(Box::new(closing))).await?
        {
            numbers.extend(new);
        }
    }
    scan(context.view().await?, move |view| {
        let found = numbers.iter().filter_map(|number| billing::invoice(view, *number).transpose());
        Ok(found.collect::<Result<Vec<_>, _>>()?)
    })
    .await
}

pub(super) fn parse_month(text: &str) -> Result<Month, ApiError> {
    let form = || ApiError::bad_request("month", "a month is written as 2027-03");
    Month::parse(text).ok_or_else(form)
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

fn to_view(invoice: &Invoice) -> InvoiceView {
    let sign = if invoice.number.is_credit { -1 } else { 1 };
    let money = |units: i64| Money { units: sign * units, currency: invoice.currency }.to_string();
    let (net, tax) = (invoice.net(), invoice.tax_amount());
    InvoiceView {
        number: invoice.number.to_string(),
        of: invoice.corrects.map(|number| number.to_string()),
        registrar: invoice.buyer.handle.clone(),
        month: invoice.month.to_string(),
        net: money(net),
        category: invoice.tax.code().into(),
        tax: money(tax),
        total: money(net + tax),
    }
}

fn parse_number(text: &str) -> Result<InvoiceNumber, ApiError> {
    let form = || ApiError::bad_request("number", format!("{text:?} is not an invoice number"));
    InvoiceNumber::parse(text).ok_or_else(form)
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ListInvoices {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<InvoiceView>, ApiError> {
        let before = self.before.as_deref().map(parse_number).transpose()?;
        scan(context.view().await?, move |view| {
            billing::invoices(view, self.credit_notes, before)
                .take(PAGE)
                .map(|found| Ok(to_view(&found?)))
                .collect()
        })
        .await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ShowInvoice {
    async fn handle(self, context: &Context<B, C>) -> Result<InvoiceDocument, ApiError> {
        let missing = || Refusal::NotFound { about: CommandField::Object, object: self.number.clone() };
        let found =
            billing::invoice(&context.view().await?, parse_number(&self.number)?)?.ok_or_else(missing)?;
        Ok(InvoiceDocument { invoice: to_view(&found), xml: ubl::document(&found) })
    }
}
