//! Finds contradictions in a policy, and conflicts with the contract with ICANN.

use super::policy::{AtExpiry, DataModel, Policy, Unanswered};
use crate::refusal::Refusal;

/// A key with an invalid value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PolicyFault {
    pub key: &'static str,
    /// The other key that it conflicts with, if any.
    pub beside: &'static str,
    /// The row of a list, from 0.
    pub nth: Option<usize>,
    /// What the value must be, as the words after "must".
    pub must: String,
}

impl PolicyFault {
    /// A fault in one key, or in one of its rows.
    pub fn of(key: &'static str, nth: Option<usize>, must: String) -> PolicyFault {
        PolicyFault { key, beside: key, nth, must }
    }
}

/// A rule answers with the first fault, while a plan shows them all.
pub(super) fn refuse_first(faults: Vec<PolicyFault>) -> Result<(), Refusal> {
    faults.into_iter().next().map_or(Ok(()), |fault| Err(fault.into()))
}

impl From<PolicyFault> for Refusal {
    fn from(fault: PolicyFault) -> Refusal {
        Refusal::TldInvalid { field: fault.key.into(), why: format!("must {}", fault.must) }
    }
}

impl Policy {
    /// Everything that is wrong with the policy.
    pub fn faults(&self) -> Vec<PolicyFault> {
        let impossible = self.out_of_bounds().into_iter();
        let fault = |key, beside, must: &str| PolicyFault { key, beside, nth: None, must: must.into() };
        let mut faults: Vec<_> = impossible.map(|(key, form)| fault(key, key, form)).collect();
        let rules = self.contradictions().into_iter().chain(self.breaches());
        let broken = rules.filter(|(is_wrong, ..)| *is_wrong);
        faults.extend(broken.map(|(_, key, beside, must)| fault(key, beside, must)));
        faults.extend(self.price_faults());
        faults.extend(self.verify_faults());
        faults.extend(self.disclosure_faults());
        faults
    }

    /// # Errors
    /// [`Refusal::TldInvalid`], for the first fault.
    pub(super) fn check(&self) -> Result<(), Refusal> {
        refuse_first(self.faults())
    }

    /// For each rule: whether it is broken, the key at fault, the key that it conflicts with, and what it must be.
    fn contradictions(&self) -> [(bool, &'static str, &'static str, &'static str); 11] {
        let holds = self.at_expiry == AtExpiry::Hold;
        let most = self.max_years;
        [
            (
                self.data == DataModel::Minimum && !self.contacts.is_empty(),
                "contacts",
                "data",
                "be [], since data = \"minimum\" has no contacts",
            ),
            (most == 0, "max_years", "max_years", "be a whole number of years, 1 to 99"),
            (self.create_years.1 > most, "create_years", "max_years", "end with max_years or less"),
            (
                holds && self.auto_renew_grace_days > 0,
                "auto_renew_grace_days",
                "at_expiry",
                "be 0, since at_expiry = \"hold\" renews nothing by itself",
            ),
            (
                !holds && self.expired_hold_days > 0,
                "expired_hold_days",
                "at_expiry",
                "be 0, since at_expiry = \"renew\" holds no name",
            ),
            (
                holds && self.expired_hold_days == 0 && self.redemption_days == 0,
                "at_expiry",
                "redemption_days",
                "come with expired_hold_days or redemption_days: a name would be lost in the second of its expiry",
            ),
            (
                self.restore_report_days > 0 && self.redemption_days == 0,
                "restore_report_days",
                "redemption_days",
                "be 0, since nothing can be restored with redemption_days = 0",
            ),
            (
                self.transfer_years > self.transfer_years_max,
                "transfer_years",
                "transfer_years_max",
                "be transfer_years_max or less",
            ),
            (self.transfer_years_max > most, "transfer_years_max", "max_years", "be max_years or less"),
            (
                self.transfer_grace_days > 0 && self.transfer_years_max == 0,
                "transfer_grace_days",
                "transfer_years_max",
                "be 0, since transfers without years cost nothing that could be paid back",
            ),
            (
                self.transfer_unanswered == Unanswered::Reject && self.transfer_pending_days == 0,
                "transfer_unanswered",
                "transfer_pending_days",
                "be \"approve\", since transfer_pending_days = 0 leaves no time to answer",
            ),
        ]
    }

    /// The same for the rules in the contract with ICANN.
    fn breaches(&self) -> Vec<(bool, &'static str, &'static str, &'static str)> {
        if !self.icann {
            return Vec::new();
        }
        vec![
            (self.redemption_days != 30, "redemption_days", "icann", "be 30 under the contract with ICANN"),
            (
                self.transfer_pending_days != 5,
                "transfer_pending_days",
                "icann",
                "be 5 under the contract with ICANN",
            ),
            (
                self.transfer_unanswered == Unanswered::Reject,
                "transfer_unanswered",
                "icann",
                "be \"approve\" under the contract with ICANN",
            ),
            (self.max_years != 10, "max_years", "icann", "be 10 under the contract with ICANN"),
        ]
    }
}
