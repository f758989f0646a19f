//! Compares accounts, ledger entries and invoices with each other.

use super::invoices::parse_month;
use crate::{
    ApiError, Context, Query, Stream,
    context::scan,
    operation::Chunks,
    progress_stream::{ROWS_PER_LINE, RowCounter, stream_progress},
};
use registry::billing::{self, Reconciliation};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::View;

/// Compares accounts, entries and invoices of a month.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ReconcileMonth {
    /// The month, such as `2027-03`.
    pub month: String,
}

impl Query for ReconcileMonth {
    async fn run(self, context: &Context) -> Result<MonthReconciled, ApiError> {
        let month = parse_month(&self.month)?;
        scan(context.view().await?, move |view| {
            let books = billing::month_report(view, month)?;
            let account = |account: billing::AccountMonth| AccountMonthView {
                name: account.name,
                opening: account.opening.to_string(),
                moved: account.moved.to_string(),
                closing: account.closing.to_string(),
            };
            let converted = |sale: &billing::IntraEuSale| sale.net_in_tax_currency.map(|net| net.to_string());
            let union_sales_in_tax_currency = books.intra_eu_sales.iter().map(converted).collect();
            let sale = |sale: billing::IntraEuSale| [sale.registrar, sale.vat_id, sale.net.to_string()];
            let late = books.late_payments;
            Ok(MonthReconciled {
                accounts: books.accounts.into_iter().map(account).collect(),
                union_sales: books.intra_eu_sales.into_iter().map(sale).collect(),
                union_sales_in_tax_currency,
                posted_later: late.posted_later.into_iter().map(LatePaymentView::from).collect(),
                booked_earlier: late.booked_earlier.into_iter().map(LatePaymentView::from).collect(),
                wrong: books.mismatches,
                look: books.warnings,
            })
        })
        .await
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MonthReconciled {
    pub accounts: Vec<AccountMonthView>,
    /// Sales with reversed charge, for the sales list: registrar, VAT number, net sum.
    pub union_sales: Vec<[String; 3]>,
    /// The net sum of each of those sales in the tax currency; null if an exchange rate is missing.
    #[serde(default)]
    pub union_sales_in_tax_currency: Vec<Option<String>>,
    /// Payments that the bank booked in the month, and that were posted after it.
    #[serde(default)]
    pub posted_later: Vec<LatePaymentView>,
    /// Payments that were posted in the month, and that the bank booked before it.
    #[serde(default)]
    pub booked_earlier: Vec<LatePaymentView>,
    /// Contradictions. Normally there are none.
    pub wrong: Vec<String>,
    /// What a user should look at.
    pub look: Vec<String>,
}

/// A payment that the bank and the ledger have in different months.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LatePaymentView {
    /// The day on which the money moved.
    pub booked: String,
    pub registrar: String,
    pub amount: String,
    pub reference: String,
    /// Whether it cancels a payment, whose day and reference it has.
    pub is_reversal: bool,
}

impl From<billing::LatePayment> for LatePaymentView {
    fn from(payment: billing::LatePayment) -> LatePaymentView {
        LatePaymentView {
            booked: payment.booked.date(),
            registrar: payment.registrar,
            amount: payment.money.to_string(),
            reference: payment.reference,
            is_reversal: payment.is_reversal,
        }
    }
}

/// An account in a month.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AccountMonthView {
    pub name: String,
    pub opening: String,
    pub moved: String,
    pub closing: String,
}

/// Recalculates the ledger from the journal and returns every mismatch. Normally there is none.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ReconcileLedger {}

impl Query for ReconcileLedger {
    async fn run(self, context: &Context) -> Result<Vec<String>, ApiError> {
        scan(context.view().await?, |view| reconcile(view, &RowCounter::default())).await
    }
}

/// Like `money/check`, for a journal that takes longer to read than a request may. Each line is a JSON object. Those with
/// `rows` show the progress, and the last one has `reply` or `error`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct StreamReconciliation {}

impl Stream for StreamReconciliation {
    async fn stream(self, context: &Context) -> Result<Chunks, ApiError> {
        let view = context.view().await?;
        Ok(stream_progress(|counter| scan(view, move |view| reconcile(view, &counter))))
    }
}

fn reconcile(view: &View, counter: &RowCounter) -> Result<Vec<String>, ApiError> {
    let mut reconciliation = Reconciliation::default();
    let mut mismatches = Vec::new();
    while reconciliation.read(view, ROWS_PER_LINE, &mut mismatches)? == ROWS_PER_LINE {
        counter.add(ROWS_PER_LINE)?;
    }
    mismatches.extend(reconciliation.advance(view)?);
    Ok(mismatches)
}
