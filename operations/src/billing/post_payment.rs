//! Posts the payments of registrars.

use super::{
    KnownPayment, normalize_bank_reference, parse_amount::parse_amount,
    registrar_accounts::ensure_own_currency,
};
use crate::{
    ApiError, Context, Mutation, Query, Workflow,
    api_error::ApiErrorKind,
    context::scan,
    dry_run::repeated_entries::ensure_no_duplicate,
    operation::{Prepared, Receipt},
};
use registry::{Actor, Command, Outcome, Refusal, Timestamp, billing, engine::apply};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::View;

const REVERSED_ADVICE: &str =
    "if it has a bank transaction, assign that, and otherwise use another reference";

/// Posts a payment. Each bank reference is posted only once.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PostPayment {
    /// The clID of the registrar.
    pub registrar: String,
    /// The amount, such as `250.00 EUR`. It is negative for a payment that the bank reversed.
    pub amount: String,
    /// The bank's reference for the payment.
    pub reference: String,
    /// The day on which the bank booked it, such as `2027-03-01`. The default is today.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub day: Option<String>,
    /// Post it even if it looks like a duplicate.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub force: bool,
}

impl PostPayment {
    /// Whether an error says that this payment was posted and then reversed. Its reason stays `exists`, so that older
    /// clients can repeat their files.
    pub fn was_reversed(error: &ApiError) -> bool {
        error.reason == "exists" && error.message.ends_with(REVERSED_ADVICE)
    }
}

impl Mutation for PostPayment {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        Ok(Prepared::new(Command::RecordPayment(payment_command(&context.view().await?, self)?)))
    }
}

impl Workflow for PostPayment {
    async fn execute(self, context: &Context) -> Result<Receipt, ApiError> {
        match context.submit(self.clone().prepare(context).await?).await {
            Err(mut error) if matches!(error.refusal.as_deref(), Some(Refusal::Exists { .. })) => {
                let view = context.view().await?;
                if let Some(known) = ensure_same_payment(&view, &payment_command(&view, self)?)? {
                    error.message = format!("{}: {}", error.message, with_advice(&known));
                }
                Err(error)
            }
            result => Ok(result?.receipt()),
        }
    }
}

/// Checks payments without posting them. The reply has, for each payment, why it would be refused, or null. A payment
/// that is posted already is not refused.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CheckPayments {
    /// The payments to check.
    pub payments: Vec<PostPayment>,
}

impl CheckPayments {
    /// How many payments one request can have.
    pub const PAYMENTS_MAX: usize = 1000;
}

impl Query for CheckPayments {
    async fn run(self, context: &Context) -> Result<Vec<Option<String>>, ApiError> {
        let max = CheckPayments::PAYMENTS_MAX;
        let by = context.actor().clone();
        let now = context.services().backend.now();
        if self.payments.len() > max {
            return Err(ApiError::bad_request(
                "too_many_payments",
                format!("at most {max} payments at a time"),
            ));
        }
        scan(context.view().await?, move |view| {
            let refusal = |payment| match check_payment(view, &by, payment, now) {
                Err(error) if error.kind == ApiErrorKind::Internal => Err(error),
                checked => Ok(checked.err().map(|error| error.to_string())),
            };
            self.payments.into_iter().map(refusal).collect()
        })
        .await
    }
}

fn payment_command(view: &View, payment: PostPayment) -> Result<billing::RecordPayment, ApiError> {
    let money = parse_amount(&payment.amount)?;
    let reference = normalize_bank_reference::resolve(view, money.currency, &payment.reference)?;
    ensure_own_currency(view, &payment.registrar, money.currency)?;
    let day = payment.day.as_deref().map(|day| crate::values::parse_day(day, None)).transpose();
    let day = day.map_err(|error| ApiError::bad_request("day", error.to_string()))?;
    let record = billing::RecordPayment { registrar: payment.registrar, money, reference, day };

    // The rule refuses a known reference as `exists`, which callers need to repeat their files.
    if !payment.force && KnownPayment::by_reference(view, money.currency, &record.reference)?.is_none() {
        ensure_no_duplicate(view, &Command::RecordPayment(record.clone()))?;
    }
    Ok(record)
}

fn check_payment(view: &View, by: &Actor, payment: PostPayment, now: Timestamp) -> Result<(), ApiError> {
    let payment = payment_command(view, payment)?;
    match apply::dry_run(view, by, &Command::RecordPayment(payment.clone()), now)?.0 {
        Outcome::Refused(Refusal::Exists { .. }) => ensure_same_payment(view, &payment).map(drop),
        Outcome::Refused(refusal) if refusal != Refusal::ApprovalRequired => Err(refusal.into()),
        _ => Ok(()),
    }
}

/// Checks that the payment that has this reference is the same one. Callers take `exists` to mean that nothing is missing.
fn ensure_same_payment(
    view: &View,
    payment: &billing::RecordPayment,
) -> Result<Option<KnownPayment>, ApiError> {
    match KnownPayment::by_reference(view, payment.money.currency, &payment.reference)? {
        Some(known)
            if known.money != payment.money || !known.registrar.eq_ignore_ascii_case(&payment.registrar) =>
        {
            Err(ApiError::bad_request("reference_taken", with_advice(&known)))
        }
        same => Ok(same),
    }
}

fn with_advice(known: &KnownPayment) -> String {
    if known.is_reversed {
        format!("{known}; {REVERSED_ADVICE}")
    } else {
        format!(
            "{known}; if that is wrong, use `billing reverse`. Only another payment needs another reference"
        )
    }
}
