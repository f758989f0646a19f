//! An import shortens no deadline of an expired or deleted name.

use super::{keys::IN_ZONE, *};
use crate::{
    import::objects::{batch, begin, domain_of, end, imported_domain},
    tld::pause::pause,
};
use registry::{
    import::{ImportedDomain, ImportedRgpStatus},
    types::epp_status::Status,
};

/// It has no creation date.
fn expired(days_ago: i64) -> ImportedDomain {
    let mut domain = imported_domain(NAME);
    domain.expiry = START.plus_ms(-days_ago * DAY);
    domain.name_servers = name_servers(&["ns.x.invalid"]);
    domain.provenance.created = None;
    domain
}

fn import(fixture: &Fixture, domain: ImportedDomain) {
    for command in [begin(&["test"]), batch(0, vec![domain_of(domain)]), end(1)] {
        fixture.operate(command);
    }
}

#[test]
fn without_a_creation_date_an_expiry_over_ten_years_ago_is_refused() {
    for (days_ago, is_imported) in [(3_650, true), (3_655, false), (700_000, false)] {
        let fixture = registry_with(policy_of(IN_ZONE));
        import(&fixture, expired(days_ago));
        let found = registry::domain::by_name(&fixture.view(), &name(NAME)).unwrap();
        assert_eq!(found.is_some(), is_imported, "{days_ago}");
    }
}

/// The policy has 10 days in the zone, and 20 on hold.
#[test]
fn an_expired_name_keeps_its_stage_and_gets_a_full_hold() {
    let cases = [
        (3, None, Some(7), 27),
        (3, Some(true), None, 27),
        (28, None, None, 20),
        (28, Some(true), None, 20),
        (28, Some(false), Some(5), 25),
        (400, None, None, 20),
    ];
    for (days_ago, is_on_hold, leaves_zone, deleted) in cases {
        let fixture = registry_with(policy_of(IN_ZONE));
        import(&fixture, ImportedDomain { is_on_hold, ..expired(days_ago) });
        assert_eq!(fixture.stored_domain(NAME).created, START.plus_ms(-days_ago * DAY));

        if let Some(number) = leaves_zone {
            assert_changes(&fixture, NAME, day(number), ["expired", "on_hold"]);
        }
        assert_eq!(stage(&fixture, NAME), "on_hold");
        assert_changes(&fixture, NAME, day(deleted), ["on_hold", "redemption"]);
        assert_sound(&fixture);
    }
}

#[test]
fn a_pause_keeps_only_those_names_in_the_zone_that_were_in_it() {
    for (is_on_hold, expected) in [(false, "expired"), (true, "on_hold")] {
        let fixture = registry_with(policy_of(IN_ZONE));
        fixture.done(&staff(), pause("test", day(15)));
        import(&fixture, ImportedDomain { is_on_hold: Some(is_on_hold), ..expired(28) });
        run_until(&fixture, day(14));
        assert_eq!(stage(&fixture, NAME), expected);
    }
}

#[test]
fn no_deletion_is_dated_back_to_the_expiry() {
    let without_hold =
        registry_with(policy_of("at_expiry = 'hold'\nauto_renew_grace_days = 0\nexpired_hold_days = 0"));
    import(&without_hold, expired(100));
    assert_changes(&without_hold, NAME, day(5), ["on_hold", "redemption"]);

    let fixture = registry_with(policy_of("delete_at_expiry = true"));
    let mut cancelled = expired(100);
    cancelled.provenance.statuses = vec![Status::ClientRenewProhibited];
    import(&fixture, cancelled);
    assert_changes(&fixture, NAME, day(30), ["redemption", "pending_delete"]);
}

#[test]
fn a_held_name_stays_taken_for_30_days_from_its_deletion() {
    let fixture = registry_with(policy_of("redemption_days = 10\npending_delete_days = 0"));
    let mut held = expired(1);
    held.provenance.statuses = vec![Status::ServerHold];
    held.rgp = vec![ImportedRgpStatus::Redemption { until: Some(day(6)) }];
    import(&fixture, held);
    assert_changes(&fixture, NAME, day(26), ["pending_delete", "released"]);
}
