//! Random valid policies. A new key that concerns a deadline or a fee gets a line in [`random_keys`].

use crate::{idn_variants::upload_table, policy_from_toml};
use registry::tld::{KEYS, Policy};
use test_support::Rng;

const PERIODS: [&str; 10] = [
    "add_grace_days",
    "auto_renew_grace_days",
    "renew_grace_days",
    "transfer_grace_days",
    "transfer_pending_days",
    "expired_zone_days",
    "expired_hold_days",
    "redemption_days",
    "restore_report_days",
    "pending_delete_days",
];
const ALL_PRICES: &str =
    "[{ currency = 'EUR', create = '10.00', renew = '8.00', transfer = '5.00', restore = '40.00' }]";
pub const FEWEST_PRICES: &str = "[{ currency = 'EUR', create = '10.00', renew = '8.00' }]";

/// A policy in which every period is 0 and transfers add no year, but for these keys.
pub fn with_keys(keys: &str) -> Policy {
    let zeros = PERIODS.map(|key| format!("{key} = 0\n")).concat();
    let base = format!(
        "{zeros}transfer_years = 0\ntransfer_years_max = 0\ncurrencies = ['EUR']\nprice = {ALL_PRICES}"
    );
    let mut policy = Policy { authinfo_days: 0, idn: vec![upload_table("de").0], ..Policy::default() };
    for text in [base.as_str(), keys] {
        policy = policy_from_toml::policy(policy, &text.parse().unwrap(), &|_| None);
    }
    policy
}

fn random_keys(rng: &mut Rng) -> String {
    let days =
        ["0", "0", "0", "0", "0", "1", "1", "3", "3", "5", "5", "5", "7", "7", "20", "30", "30", "45", "364"];
    let flag = ["false", "true"];
    let others: [(&str, &[&str]); 15] = [
        ("at_expiry", &["'hold'", "'hold'", "'hold'", "'renew'"]),
        ("max_years", &["10", "10", "2", "1"]),
        ("create_years", &["[1, 1]"]),
        ("transfer_unanswered", &["'approve'", "'reject'"]),
        ("transfer_years", &["0", "1"]),
        ("transfer_years_max", &["0", "1", "1"]),
        ("transfer_flat_fee", &flag),
        ("transfer_in_redemption", &flag),
        ("lock_after_transfer_days", &["0", "0", "0", "3"]),
        ("delete_at_expiry", &flag),
        ("pending_create_days", &["0", "0", "0", "5"]),
        ("variants", &["'blocked'", "'registrant'"]),
        ("drop_hour", &["'any'", "'any'", "14"]),
        ("drop_fee", &["{}", "{ hours = 72, EUR = ['90.00', '30.00'] }"]),
        ("price", &[ALL_PRICES, FEWEST_PRICES]),
    ];
    let all = PERIODS.into_iter().map(|key| (key, days.as_slice())).chain(others);
    Vec::from_iter(all.map(|(key, values)| format!("{key} = {}", rng.choose(values)))).join("\n")
}

/// A policy that a cluster at this level accepts. It keeps about two thirds of the keys of `old`.
pub fn random(rng: &mut Rng, level: u8, old: Option<&Policy>) -> Policy {
    let base = with_keys("");
    let mut policy = with_keys(&random_keys(rng));
    for key in KEYS {
        if key.since > level {
            policy = policy.with(key.name, &base);
        } else if let Some(old) = old
            && rng.permille(660)
        {
            policy = policy.with(key.name, old);
        }
    }

    // Only the product decides what is valid.
    for _ in KEYS {
        let Some(error) = policy.errors().into_iter().next() else { return policy };
        policy = policy.with(error.key, &base);
    }
    panic!("the policy stays invalid: {:?}", policy.errors())
}

/// The keys in which `new` differs, on one line.
pub fn difference(old: &Policy, new: &Policy) -> String {
    let changed = new.pairs().into_iter().zip(old.pairs()).filter(|(new, old)| new != old);
    Vec::from_iter(changed.map(|((key, value), _)| format!("{key} = {}", value.replace('\n', "")))).join(", ")
}
