//! Sends a deposit or a report again.

use super::DutyKind;
use crate::{ApiError, Context, Mutation, operation::Prepared, tld::show::find_tld};
use clap::Args;
use registry::{
    Command, Timestamp,
    duties::{self, DeliveryId, DeliveryResend},
    types::time::Month,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::Read;

/// Sends a deposit or a report again. A deposit is written from the current state, with the next revision. A report is
/// sent as it was.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ResendDelivery {
    /// What to send
    #[arg(value_enum)]
    pub kind: DutyKind,
    /// The TLD
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub tld: String,
    /// A date such as 2027-03-07, or a month such as 2027-03 [default: the latest]
    #[arg(long, value_name = "PERIOD")]
    pub period: Option<String>,
    /// The reason, kept in the journal
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for ResendDelivery {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let view = context.view().await?;
        let kind = self.kind.delivery_kind();
        let (tld, _) = find_tld(&view, &self.tld)?;
        let now = Timestamp(view.header().state_time);
        let period = match self.period.as_deref() {
            Some(text) if kind.is_monthly() => Month::parse(text).map(Month::start),
            Some(text) => crate::values::parse_time(text).map(duties::midnight),
            None if kind.is_monthly() => Some(Month::of(Month::of(now).start().plus_ms(-1)).start()),
            None => Some(
                duties::destination(&view, &tld, kind.channel())?.map_or(now, |it| kind.period_at(&it, now)),
            ),
        };
        let example = kind.period_name(now);
        let period = period
            .ok_or_else(|| ApiError::bad_request("period", format!("write the period like {example}")))?;
        let resend = DeliveryResend { id: DeliveryId { tld, kind, period } };
        Ok(Prepared::with_reason(Command::DeliveryResend(resend), self.reason))
    }
}
