//! The totals of all accounts: what registrars owe, what they have paid in advance, and a month's revenue.

use super::invoices::parse_month;
use crate::{ApiError, Context, Query, context::scan};
use clap::Args;
use registry::{
    billing::{self, Money},
    types::time::Month,
    view,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Shows the totals of all accounts, for each currency.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowBillingSummary {
    /// The month of the revenue, as 2027-03 [default: this month]
    #[serde(default)]
    pub month: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BillingSummaryView {
    pub month: String,
    /// Charges less refunds and rebates in that month, without tax.
    pub revenue: String,
    /// What is still to pay of all invoices, and how much of that is overdue.
    pub open: String,
    pub overdue: String,
    /// The sum of the balances above zero.
    pub prepaid: String,
}

impl Query for ShowBillingSummary {
    async fn run(self, context: &Context) -> Result<Vec<BillingSummaryView>, ApiError> {
        let month = self.month.as_deref().map(parse_month).transpose()?;
        scan(context.view().await?, move |view| {
            let month = month.unwrap_or(Month::of(view::state_time(view)));
            let all = billing::totals(view, &billing::receivables(view)?, month)?;
            let to_view = |(currency, totals): (_, billing::BillingTotals)| {
                let [revenue, open, overdue, prepaid] =
                    [totals.revenue, totals.open, totals.overdue, totals.prepaid]
                        .map(|units| Money { units, currency }.to_string());
                BillingSummaryView { month: month.to_string(), revenue, open, overdue, prepaid }
            };
            Ok(all.into_iter().map(to_view).collect())
        })
        .await
    }
}
