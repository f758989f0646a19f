//! The arguments of the `domain` commands whose fee staff can waive.

use clap::Args;

/// The reason for a command that has a price.
#[derive(Debug, Args)]
#[group(required = true, multiple = false)]
pub struct ChargeArgs {
    /// The reason, kept in the journal and sent to the registrar
    #[arg(long, value_name = "TEXT")]
    reason: Option<String>,
    /// Waive the fee, for this reason. A waiver needs four-eyes approval
    #[arg(long, value_name = "REASON")]
    waive_fee: Option<String>,
}

impl ChargeArgs {
    /// Whether the fee is waived, and the reason.
    pub fn into_parts(self) -> (bool, String) {
        (self.waive_fee.is_some(), self.waive_fee.or(self.reason).unwrap_or_default())
    }
}
