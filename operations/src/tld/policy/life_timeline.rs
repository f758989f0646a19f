//! The life of a name in a plan, and the warnings about the keys that shape it.

use crate::values::Open;
use registry::{
    Timestamp,
    billing::{Price, PriceRow},
    tld::{DataModel, LifeStage, LifeStart, LifeStep, Policy, TransferContacts, TransferCost},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A stage in the life of a name. It lasts until the next one with the same start begins.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LifeStepView {
    /// `expiry` if nobody renews the name, `deletion`, or `cancellation` for the expiry of a cancelled name.
    pub after: Open<LifeStart>,
    pub day: u16,
    /// `renewed`, `expired`, `on_hold`, `redemption`, `pending_delete` or `released`.
    pub stage: Open<LifeStage>,
    pub in_zone: bool,
    /// What a registrar pays to keep a standard name, such as `10.00 EUR`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cost: Option<String>,
    /// What can be done, in words.
    pub rules: String,
}

pub(super) fn steps(policy: &Policy, at: Timestamp) -> Vec<LifeStepView> {
    let view = |start: LifeStart, step: LifeStep| LifeStepView {
        after: start.into(),
        day: step.day,
        stage: step.stage.into(),
        in_zone: step.stage.is_in_zone(),
        cost: step.cost.map(|cost| cost.to_string()),
        rules: rules(policy, step.stage),
    };
    let of_start = |start| policy.life(start, at).into_iter().map(move |step| view(start, step));
    LifeStart::ALL.into_iter().flat_map(of_start).collect()
}

fn rules(policy: &Policy, stage: LifeStage) -> String {
    match stage {
        LifeStage::Renewed => "renewed for a year",
        LifeStage::Expired => "expired; its registrar can renew it",
        LifeStage::OnHold => "on hold; its registrar can renew it",
        LifeStage::Redemption if policy.transfer_in_redemption => {
            "deleted; any registrar with the code can restore it"
        }
        LifeStage::Redemption => "deleted; its registrar can restore it",
        LifeStage::PendingDelete => "pending delete; only staff can restore it",
        LifeStage::Released => {
            let state = if policy.drop_fee.is_some() {
                "available to anybody with a drop fee"
            } else {
                "free for anybody"
            };
            match policy.drop_hour.0 {
                Some(hour) => return format!("{state}, at the next {hour:02}:00 UTC"),
                None => state,
            }
        }
    }
    .to_owned()
}

/// Warns of keys that cancel each other, or give years away.
pub(super) fn warnings(old: Option<&Policy>, new: &Policy) -> Vec<String> {
    let is_free = |price: &Option<Price>| match price {
        Some(Price::Year(units)) => *units == 0,
        Some(Price::Periods(periods)) => periods.iter().any(|(_, units)| *units == 0),
        Some(Price::Standard) | None => false,
    };
    let prices_transfer = |row: &PriceRow| row.transfer.is_some() && !is_free(&row.transfer);
    let gives_years = |row: &PriceRow| is_free(&row.transfer) && !is_free(&row.renew);

    let all = [
        (
            new.transfer_cost(new.transfer_years) == TransferCost::Free
                && new.price.iter().any(prices_transfer),
            "A transfer that adds no year is free, whatever its price. Set transfer_flat_fee = true to charge it.",
        ),
        (
            new.transfer_flat_fee && new.transfer_years > 0,
            "transfer_flat_fee has no effect, because every transfer adds a year. Set transfer_years = 0.",
        ),
        (
            new.transfer_flat_fee && old.is_some_and(|old| old.is_priced() && !old.transfer_flat_fee),
            "Transfers that were free cost their price at once. Registrars get no message about this.",
        ),
        (
            new.transfer_years_max > 0 && new.price.iter().any(gives_years),
            "A free transfer adds years, so two registrars can renew names for nothing. Set transfer_years and \
             transfer_years_max to 0.",
        ),
        (
            new.approval_covers_registrant && new.transfer_contacts == TransferContacts::Keep,
            "After a transfer, the registrant's contact stays with the losing registrar, and only staff can replace it. Set \
             transfer_contacts = \"copy\".",
        ),
        (
            new.transfer_in_redemption && !new.registrant_authinfo,
            "No registrar can set the transfer code of a deleted domain, so transfer_in_redemption needs an earlier one. \
             Set registrant_authinfo = true.",
        ),
        (
            new.pending_create_days > 0 && new.data != DataModel::Minimum && !new.approval_covers_registrant,
            "A registrar can change the registrant after staff have approved a domain. Set approval_covers_registrant = \
             true to prevent that.",
        ),
    ];
    all.into_iter().filter(|(applies, _)| *applies).map(|(_, warning)| warning.to_owned()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use registry::billing::DropFee;

    #[test]
    fn a_name_with_a_drop_fee_is_not_called_free() {
        let policy = Policy { drop_fee: Some(DropFee { hours: 24, steps: Vec::new() }), ..Policy::default() };
        assert_eq!(rules(&policy, LifeStage::Released), "available to anybody with a drop fee");
    }
}
