//! The stage of a domain's lifecycle, and its deadlines.

use super::DateTime;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LifecycleView {
    /// The open periods of RFC 3915, such as `addPeriod` and `redemptionPeriod`.
    pub periods: Vec<RgpPeriodView>,
    /// The pending transfer.
    pub transfer: Option<PendingTransferView>,
    /// The next deadline in the present state.
    pub next: Option<NextDeadline>,
    /// What an open verification case means for the name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub verification: Option<String>,
    pub delete_now: DeletePreview,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RgpPeriodView {
    pub status: String,
    pub until: DateTime,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PendingTransferView {
    /// The clID of the registrar that requests the domain.
    pub to: String,
    pub requested: DateTime,
    /// The sponsor can answer before this instant.
    pub until: DateTime,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NextDeadline {
    pub at: DateTime,
    pub what: String,
}

/// What a delete by the operator would do now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeletePreview {
    /// Why it would be refused.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refused: Option<String>,
    /// Whether the name would be free at once, without redemption.
    pub frees: bool,
    /// What the sponsor would get back.
    pub refunds: Vec<RefundView>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefundView {
    /// `create`, `renew`, `auto-renew` or `transfer`.
    pub what: String,
    pub years: u8,
}
