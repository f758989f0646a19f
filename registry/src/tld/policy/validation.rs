//! Finds contradictions in a policy, and conflicts with the contract with ICANN.

use super::{AtExpiry, DataModel, Policy, UnansweredTransfer};
use crate::{Feature, Refusal, RuleError};
use storage::Read;

/// How the error of an invalid pattern begins. Its cause follows after a colon, in the words of a library.
pub(super) const PATTERN_NEEDED: &str = "have a regular expression";

/// A key with an invalid value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PolicyError {
    pub key: &'static str,
    /// The other key that it conflicts with, if any.
    pub conflicts_with: &'static str,
    /// The row of a list, from 0.
    pub nth: Option<usize>,
    /// What the value must be, as the words after "must".
    pub must: String,
}

impl PolicyError {
    /// An error in one key, or in one of its rows.
    pub fn new(key: &'static str, nth: Option<usize>, must: String) -> PolicyError {
        PolicyError { key, conflicts_with: key, nth, must }
    }
}

/// A rule refuses with the first error, while a preview shows them all.
pub(super) fn refuse_first(errors: Vec<PolicyError>) -> Result<(), Refusal> {
    errors.into_iter().next().map_or(Ok(()), |error| Err(error.into()))
}

impl From<PolicyError> for Refusal {
    fn from(error: PolicyError) -> Refusal {
        Refusal::TldInvalid { field: error.key.into(), reason: format!("must {}", error.must) }
    }
}

impl Policy {
    /// Everything that is wrong with the policy.
    pub fn errors(&self) -> Vec<PolicyError> {
        let impossible = self.out_of_bounds().into_iter();
        let error = |key, conflicts_with, must: &str| PolicyError {
            key,
            conflicts_with,
            nth: None,
            must: must.into(),
        };
        let mut errors: Vec<_> = impossible.map(|(key, form)| error(key, key, form)).collect();
        let rules = self.contradictions().into_iter().chain(self.idle_keys()).chain(self.breaches());
        let broken = rules.filter(|(is_wrong, ..)| *is_wrong);
        errors.extend(broken.map(|(_, key, conflicts_with, must)| error(key, conflicts_with, must)));
        errors.extend(self.price_errors());
        errors.extend(self.verification_errors());
        errors.extend(self.disclosure_errors());
        errors.extend(self.label_errors());
        errors.extend(self.registrant_errors());
        errors.extend(self.launch_errors());
        errors.extend(self.drop_fee_errors());
        errors
    }

    /// # Errors
    /// [`Refusal::TldInvalid`], for the first error.
    pub(crate) fn validate(&self, db: &impl Read) -> Result<(), RuleError> {
        let Some(mut error) = self.errors().into_iter().next() else { return Ok(()) };

        // A refusal is part of the digest, which must not depend on a library's wording. Previews show the cause.
        if error.must.starts_with(PATTERN_NEEDED)
            && Feature::PatternCauseNotStored.is_on(db)?
            && let Some(colon) = error.must.find(':')
        {
            error.must.truncate(colon);
        }
        Err(Refusal::from(error).into())
    }

    /// For each rule: whether it is broken, the offending key, the key that it conflicts with, and what it must be.
    fn contradictions(&self) -> [(bool, &'static str, &'static str, &'static str); 11] {
        let holds = self.at_expiry == AtExpiry::Hold;
        let max = self.max_years;
        [
            (
                self.data == DataModel::Minimum && !self.contacts.is_empty(),
                "contacts",
                "data",
                "be [], since data = \"minimum\" has no contacts",
            ),
            (max == 0, "max_years", "max_years", "be a whole number of years, 1 to 99"),
            (self.create_years.1 > max, "create_years", "max_years", "end with max_years or less"),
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
                holds
                    && self.expired_zone_days == 0
                    && self.expired_hold_days == 0
                    && self.redemption_days == 0,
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
            (self.transfer_years_max > max, "transfer_years_max", "max_years", "be max_years or less"),
            (
                self.transfer_grace_days > 0 && self.transfer_years_max == 0,
                "transfer_grace_days",
                "transfer_years_max",
                "be 0, since transfers without years cost nothing that could be paid back",
            ),
            (
                self.transfer_unanswered == UnansweredTransfer::Reject && self.transfer_pending_days == 0,
                "transfer_unanswered",
                "transfer_pending_days",
                "be \"approve\", since transfer_pending_days = 0 leaves no time to answer",
            ),
        ]
    }

    /// The same for keys that need another one.
    fn idle_keys(&self) -> [(bool, &'static str, &'static str, &'static str); 6] {
        [
            (
                self.expired_zone_days > 0 && self.at_expiry == AtExpiry::Renew,
                "expired_zone_days",
                "at_expiry",
                "be 0, since at_expiry = \"renew\" lets no name expire",
            ),
            (
                self.delete_at_expiry && self.redemption_days == 0,
                "delete_at_expiry",
                "redemption_days",
                "be false, since nobody could take back a mistaken cancellation with redemption_days = 0",
            ),
            (
                self.transfer_in_redemption && self.redemption_days == 0,
                "transfer_in_redemption",
                "redemption_days",
                "be false, since nothing can be restored with redemption_days = 0",
            ),
            (
                self.approval_covers_registrant && self.pending_create_days == 0,
                "approval_covers_registrant",
                "pending_create_days",
                "be false, since staff approve nothing with pending_create_days = 0",
            ),
            (
                self.approval_covers_registrant && self.data != DataModel::Maximum,
                "approval_covers_registrant",
                "data",
                "come with data = \"maximum\", so that every domain keeps a registrant",
            ),
            (
                self.registrant_authinfo && !self.registrant_page,
                "registrant_authinfo",
                "registrant_page",
                "come with registrant_page = true",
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
                self.transfer_unanswered == UnansweredTransfer::Reject,
                "transfer_unanswered",
                "icann",
                "be \"approve\" under the contract with ICANN",
            ),
            (self.max_years != 10, "max_years", "icann", "be 10 under the contract with ICANN"),
        ]
    }
}
