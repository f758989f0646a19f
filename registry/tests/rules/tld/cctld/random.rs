//! The keys for ccTLDs in the random histories.

use super::{CANCELLED, NAME, issue_for};
use crate::{
    fixture::*,
    refusals::domain_lifecycle::{delete, statuses},
};
use registry::{
    Actor, Command, contact,
    domain::find_effective,
    tld::{self, AtExpiry, PolicySet},
};
use storage::View;

/// The keys that [`steps`] sets. Only the first one changes what a downtime does.
pub const KEYS: [&str; 7] = [
    "outage_pause_hours",
    "expired_zone_days",
    "delete_at_expiry",
    "transfer_in_redemption",
    "transfer_flat_fee",
    "approval_covers_registrant",
    "registrant_authinfo",
];

/// Sets a key of the TLD `test`, and then sends what that key is about.
pub fn steps(key: &str, view: &View) -> Vec<(Actor, Command)> {
    let old = tld::by_name(view, &name("test")).unwrap().unwrap();
    let known = find_effective(view, &name(NAME)).unwrap();
    let sponsor = known.as_ref().map_or(ALPHA, |it| Actor::Registrar(it.sponsor));
    let gaining = if sponsor == BETA { ALPHA } else { BETA };

    let mut policy = old.policy;
    let mut all = Vec::new();
    match key {
        "outage_pause_hours" => policy.outage_pause_hours = 12,
        "expired_zone_days" => {
            policy.at_expiry = AtExpiry::Hold;
            policy.auto_renew_grace_days = 0;
            policy.expired_zone_days = if policy.expired_zone_days == 30 { 200 } else { 30 };
            policy.expired_hold_days = 20;
        }
        "delete_at_expiry" => {
            policy.delete_at_expiry = !policy.delete_at_expiry;
            all.push((sponsor, statuses(NAME, &CANCELLED, &[])));
        }
        "transfer_in_redemption" => {
            policy.transfer_in_redemption = true;
            all.push((sponsor.clone(), edit_domain(NAME, |it| it.authinfo = Some(strong()))));
            all.push((sponsor, delete(NAME)));
            all.push((gaining, request_transfer(NAME)));
        }
        "transfer_flat_fee" => {
            policy.transfer_years = 0;
            policy.transfer_flat_fee = true;
            all.push((gaining, request_transfer(NAME)));
        }
        "approval_covers_registrant" => {
            policy.pending_create_days = 5;
            policy.approval_covers_registrant = true;
            all.push((sponsor, edit_domain(NAME, |it| it.registrant = Some("adm-1".into()))));
        }
        "registrant_authinfo" => {
            policy.registrant_authinfo = true;
            if let Some(id) = known.and_then(|it| it.registrant) {
                let serial = contact::load_linked(view, id).unwrap().verification.serials.address;
                all.push((Actor::System, issue_for(NAME, id, serial)));
            }
        }
        _ => panic!("no steps for {key}"),
    }

    let change = PolicySet { tld: "test".into(), revision: old.row, policy, checked_at: None };
    all.insert(0, (operator(), Command::PolicySet(Box::new(change))));
    all
}

#[test]
fn each_key_changes_the_policy() {
    let fixture = Fixture::new();
    let policy = tld::Policy { registrant_page: true, ..fixture.stored_tld("test").policy };
    fixture.operate(set_policy(&fixture, "test", policy));
    for key in KEYS {
        let before = fixture.stored_tld("test").policy;
        let (by, change) = steps(key, &fixture.view()).remove(0);
        fixture.done(&by, change);
        assert_ne!(fixture.stored_tld("test").policy, before, "{key}");
    }
}
