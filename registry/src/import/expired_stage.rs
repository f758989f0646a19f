//! The stage of an imported domain that has expired, and is not deleted.
//!
//! No format says when such a stage ends, and a pause or a lock may have moved that. So the time to renew counts from
//! the import. The days in the zone count from the expiry, or names on hold would resolve again.

use crate::{
    Timestamp,
    domain::{Domain, DomainStage, RENEWAL_DAYS_MIN},
    tld::{AtExpiry, Tld},
};

/// `is_on_hold` is what the files say, if anything.
pub(super) fn of(domain: &Domain, is_on_hold: Option<bool>, tld: &Tld, at: Timestamp) -> DomainStage {
    let policy = &tld.policy;
    if policy.at_expiry == AtExpiry::Renew {
        // The task of an active domain would date its deletion back to the expiry, and so shorten its redemption.
        return if domain.is_cancelled(policy) {
            DomainStage::Expired { until: at }
        } else {
            DomainStage::Active
        };
    }

    let leaves_zone = domain.expiry.plus_days(policy.expired_zone_days);
    let overdue_end = tld.defer(at.plus_days(policy.expired_zone_days.min(RENEWAL_DAYS_MIN)));
    match is_on_hold {
        None | Some(false) if at < leaves_zone => DomainStage::Expired { until: leaves_zone },
        Some(false) if at < overdue_end => DomainStage::Expired { until: overdue_end },
        _ => {
            let full_hold = at.max(leaves_zone).plus_days(policy.expired_hold_days);
            DomainStage::OnHold { until: full_hold.max(at.plus_days(RENEWAL_DAYS_MIN)) }
        }
    }
}
