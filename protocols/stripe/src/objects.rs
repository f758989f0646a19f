//! The fields of Stripe's objects that the registry reads. Times are Unix seconds.

use serde::Deserialize;
use std::collections::BTreeMap;

#[derive(Deserialize)]
pub struct List<T> {
    pub data: Vec<T>,
    pub has_more: bool,
}

#[derive(Deserialize)]
pub struct Session {
    pub livemode: bool,
    /// Only while the session is open.
    pub url: Option<String>,
    pub payment_intent: Option<PaymentIntent>,
}

#[derive(Deserialize)]
pub struct PaymentIntent {
    pub id: String,
    pub created: i64,
    pub livemode: bool,
    pub status: String,
    pub amount_received: i64,
    pub currency: String,
    pub metadata: BTreeMap<String, String>,
}

#[derive(Deserialize)]
pub struct Refund {
    pub id: String,
    pub created: i64,
    pub status: Option<String>,
    pub amount: i64,
    pub currency: String,
    pub payment_intent: Option<PaymentIntent>,
}

#[derive(Deserialize)]
pub struct Dispute {
    pub id: String,
    pub amount: i64,
    pub currency: String,
    /// The withdrawal and the return of the funds. An inquiry has neither.
    pub balance_transactions: Vec<BalanceTransaction>,
    pub payment_intent: Option<PaymentIntent>,
}

#[derive(Deserialize)]
pub struct BalanceTransaction {
    pub id: String,
    pub created: i64,
    /// Without fees, in the currency of the Stripe account.
    pub amount: i64,
    pub currency: String,
    /// The payment's smallest units, times this, are those of `amount`.
    pub exchange_rate: Option<f64>,
}

#[derive(Deserialize)]
pub struct ErrorResponse {
    pub error: ErrorDetails,
}

#[derive(Deserialize)]
pub struct ErrorDetails {
    pub message: String,
}
