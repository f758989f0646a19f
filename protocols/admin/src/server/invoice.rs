//! Runs the monthly invoicing, and returns invoices as documents.

use super::{Context, Control, Handle, scan, ubl};
use crate::wire::{Closed, Failure, InvoiceDocument, InvoiceList, InvoiceShow, InvoiceView, MonthClose};
use registry::{
    About, Backend, Refusal, Reply, Verb,
    money::{self, Currency, Decimal, Invoice, Money, Number, Rates},
    registrar,
    time::Month,
};
use std::collections::BTreeMap;

/// How many invoices a page has.
const PAGE: usize = 100;

impl<B: Backend, C: Control> Handle<B, C> for MonthClose {
    async fn handle(self, context: &Context<B, C>) -> Result<Closed, Failure> {
        let (month, rates) = (month(&self.month)?, rates(&self.rates)?);
        let known = rates.clone();
        let all = scan(context.view().await?, move |view| Ok(money::closings(view, month, &known)?)).await?;
        let invoices = if self.dry_run {
            let now = context.site().backend.now();
            scan(context.view().await?, move |view| Ok(money::draft_invoices(view, all, now)?)).await?
        } else {
            issue(context, all).await?
        };
        scan(context.view().await?, move |view| {
            let blocked = money::blocked_invoices(view, month, &rates)?.into_iter();
            let blocked = blocked.map(|account| {
                let handle = registrar::handle_of(view, account.registrar)?;
                Ok::<_, Failure>(format!("{handle}: {}", account.lacks))
            });
            Ok(Closed {
                invoices: invoices.iter().map(to_view).collect(),
                held: blocked.collect::<Result<_, _>>()?,
            })
        })
        .await
    }
}

async fn issue<B: Backend, C: Control>(
    context: &Context<B, C>,
    closings: Vec<money::MonthClose>,
) -> Result<Vec<Invoice>, Failure> {
    let mut numbers = Vec::new();
    for closing in closings {
        if let (_, Reply::Invoiced { numbers: new }) =
            context.write(Verb::MonthClose(Box::new(closing))).await?
        {
            numbers.extend(new);
        }
    }
    scan(context.view().await?, move |view| {
        let found = numbers.iter().filter_map(|number| money::invoice(view, *number).transpose());
        Ok(found.collect::<Result<Vec<_>, _>>()?)
    })
    .await
}

pub(super) fn month(text: &str) -> Result<Month, Failure> {
    let form = || Failure::bad_request("month", "a month is written as 2027-03");
    Month::parse(text).ok_or_else(form)
}

/// Exchange rates with up to six decimals.
fn rates(texts: &BTreeMap<String, String>) -> Result<Rates, Failure> {
    let rate = |(code, text): (&String, &String)| {
        let millionths = Decimal::parse(text).and_then(|rate| rate.millionths()).filter(|rate| *rate > 0);
        let form = || {
            Failure::bad_request("rates", format!("{code}={text} is not an exchange rate such as USD=0.9217"))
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
        of: invoice.of.map(|number| number.to_string()),
        registrar: invoice.buyer.handle.clone(),
        month: invoice.month.to_string(),
        net: money(net),
        category: invoice.tax.code().into(),
        tax: money(tax),
        total: money(net + tax),
    }
}

fn number(text: &str) -> Result<Number, Failure> {
    let form = || Failure::bad_request("number", format!("{text:?} is not an invoice number"));
    Number::parse(text).ok_or_else(form)
}

impl<B: Backend, C: Control> Handle<B, C> for InvoiceList {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<InvoiceView>, Failure> {
        let before = self.before.as_deref().map(number).transpose()?;
        scan(context.view().await?, move |view| {
            money::invoices(view, self.credit_notes, before)
                .take(PAGE)
                .map(|found| Ok(to_view(&found?)))
                .collect()
        })
        .await
    }
}

impl<B: Backend, C: Control> Handle<B, C> for InvoiceShow {
    async fn handle(self, context: &Context<B, C>) -> Result<InvoiceDocument, Failure> {
        let missing = || Refusal::NotFound { about: About::Object, object: self.number.clone() };
        let found = money::invoice(&context.view().await?, number(&self.number)?)?.ok_or_else(missing)?;
        Ok(InvoiceDocument { invoice: to_view(&found), xml: ubl::document(&found) })
    }
}
