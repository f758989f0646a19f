//! The drop fee: early access to one name, which begins when the name is released.

use crate::{
    billing::{Currency, EarlyAccess},
    types::time::Timestamp,
};
use serde::{Deserialize, Serialize};

/// An extra fee that falls in steps from the release of a name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DropFee {
    /// The length of a step.
    pub hours: u16,
    pub steps: Vec<(Currency, Vec<i64>)>,
}

impl DropFee {
    /// The steps of a name that is released at `from`.
    pub fn starting_at(&self, from: Timestamp) -> EarlyAccess {
        EarlyAccess { from, hours: self.hours, steps: self.steps.clone() }
    }
}
