//! What a transfer costs.

use crate::tld::Policy;

/// How the price list's `transfer` applies to one transfer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TransferCost {
    /// It adds no year, and costs nothing.
    Free,
    /// It adds no year, but costs the price of one.
    FlatFee,
    /// It costs the price of the years that it adds.
    AddedYears,
}

impl Policy {
    /// What a transfer that adds `years` costs. A request without a period adds `transfer_years`.
    pub fn transfer_cost(&self, years: u8) -> TransferCost {
        if years > 0 {
            TransferCost::AddedYears
        } else if self.transfer_flat_fee {
            TransferCost::FlatFee
        } else {
            TransferCost::Free
        }
    }

    /// Whether any transfer can cost the price list's `transfer`.
    pub fn charges_transfers(&self) -> bool {
        self.transfer_cost(self.transfer_years_max) != TransferCost::Free
    }
}
