//! The stage of a domain's life, and its deadlines.

use super::Instant;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Life {
    /// The open periods of RFC 3915, such as `addPeriod` and `redemptionPeriod`.
    pub periods: Vec<Period>,
    /// The pending transfer.
    pub transfer: Option<PendingTransfer>,
    /// The next deadline in the present state.
    pub next: Option<Upcoming>,
    /// What an open verification case means for the name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub verification: Option<String>,
    pub delete_now: DeleteNow,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Period {
    pub status: String,
    pub until: Instant,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PendingTransfer {
    /// The clID of the registrar that requests the domain.
    pub to: String,
    pub requested: Instant,
    /// The sponsor can answer before this instant.
    pub until: Instant,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Upcoming {
    pub at: Instant,
    pub what: String,
}

/// What a delete by the operator would do now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeleteNow {
    /// Why it would be refused.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refused: Option<String>,
    /// Whether the name would be free at once, without redemption.
    pub frees: bool,
    /// What the sponsor would get back.
    pub refunds: Vec<Refund>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Refund {
    /// `create`, `renew`, `auto-renew` or `transfer`.
    pub what: String,
    pub years: u8,
}
