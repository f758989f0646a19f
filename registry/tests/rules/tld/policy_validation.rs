//! Tests a TLD's policy: invalid values, and requiring contacts when domains have none.

use crate::fixture::{ALPHA, Fixture, create, domain, name, operator, thick};
use registry::{
    Command, Outcome, Refusal,
    tld::{self, DataModel, Policy, PolicySet},
};
use storage::Read;
use toml::Table;

/// The default policy with some keys from a file.
fn policy(keys: &str) -> Policy {
    let mut policy = Policy::default();
    for (key, value) in keys.parse::<Table>().unwrap() {
        assert!(policy.set(&key, value), "{key}");
    }
    policy
}

#[test]
fn contradictions_and_breaches_are_named_by_their_key() {
    let cases = [
        ("", ""),
        ("add_grace_days = 364", ""),
        ("add_grace_days = 365", "add_grace_days"),
        ("max_years = 0\ncreate_years = [1, 0]", "create_years max_years transfer_years_max"),
        ("max_years = 100", "max_years"),
        ("max_years = 99", ""),
        ("create_years = [0, 5]", "create_years"),
        ("create_years = [3, 2]", "create_years"),
        ("create_years = [1, 10]\nmax_years = 5", "create_years"),
        ("contacts = [\"tech\"]", "contacts"),
        ("contacts = [\"tech\"]\ndata = \"maximum\"", ""),
        ("at_expiry = \"hold\"", "auto_renew_grace_days"),
        ("at_expiry = \"hold\"\nauto_renew_grace_days = 0", ""),
        (
            "at_expiry = \"hold\"\nauto_renew_grace_days = 0\nredemption_days = 0\nrestore_report_days = 0",
            "at_expiry",
        ),
        ("expired_hold_days = 30", "expired_hold_days"),
        ("redemption_days = 0", "restore_report_days"),
        ("transfer_years = 2", "transfer_years"),
        ("transfer_years_max = 11", "transfer_years_max"),
        ("transfer_years = 0\ntransfer_years_max = 0", "transfer_grace_days"),
        ("transfer_unanswered = \"reject\"", ""),
        ("transfer_unanswered = \"reject\"\ntransfer_pending_days = 0", "transfer_unanswered"),
        ("icann = true", ""),
        ("icann = true\nredemption_days = 40\nmax_years = 12", "redemption_days max_years"),
        (
            "icann = true\ntransfer_pending_days = 6\ntransfer_unanswered = \"reject\"",
            "transfer_pending_days transfer_unanswered",
        ),
    ];
    for (keys, wrong) in cases {
        let mut found: Vec<_> = policy(keys).errors().into_iter().map(|error| error.key).collect();
        found.dedup();
        assert_eq!(found.join(" "), wrong, "{keys}");
    }
}

/// An earlier check has covered all names. The rule checks only those that changed since.
#[test]
fn domain_without_contacts_blocks_requiring_them() {
    let fixture = Fixture::new();
    let set = |complete| {
        let row = fixture.stored_tld("example").row;
        let policy = Policy { data: DataModel::Maximum, ..Policy::default() };
        Command::PolicySet(Box::new(PolicySet {
            tld: "example".into(),
            revision: row,
            policy,
            checked_at: complete,
        }))
    };
    let is_refused =
        |outcome| matches!(outcome, Outcome::Refused(Refusal::TldInvalid { field, .. }) if field == "data");
    assert!(is_refused(fixture.run(&operator(), set(None))), "nobody looked");
    let seen = fixture.view().header().index;
    fixture.done(&ALPHA, create(domain("bare.example")));
    assert!(is_refused(fixture.run(&operator(), set(Some(seen)))));
    let wanted = policy("data = \"maximum\"");
    let obstacle =
        |zone| tld::first_obstacle(&fixture.view(), &name(zone), &Policy::default(), &wanted).unwrap();
    assert!(obstacle("example").is_some() && obstacle("test").is_none());

    // domains of other TLDs don't matter
    let fixture = Fixture::new().with_contacts();
    let seen = fixture.view().header().index;
    fixture.done(&ALPHA, create(thick("full.test")));
    let row = fixture.stored_tld("example").row;
    let set = PolicySet { tld: "example".into(), revision: row, policy: wanted, checked_at: Some(seen) };
    fixture.operate(Command::PolicySet(Box::new(set)));
}
