//! A host that only a redirect remembers is purged during a downtime.

use super::*;
use crate::refusals::domain_lifecycle::renew;
use registry::{
    Timestamp,
    domain::DomainCreate,
    engine::{event::Event, feature_level::NEWEST},
    poll::message::PollMessage,
    tld::{AtExpiry, Policy},
};

/// Its TLD renews expired domains.
const RENEWED: &str = "a.test";
/// Its TLD deletes them.
const PURGED: &str = "a.example";
const HOST: &str = "ns.farm.example";
const SINKHOLE: &str = "sink.invalid";

/// A domain for two years with the name servers `own`, and a case for each of `redirects`. [`HOST`] is purged in the
/// second year.
fn redirected(level: u8, new: DomainCreate, own: &[&str], redirects: &[&str]) -> Fixture {
    let fixture = Fixture::at_level(level).with_contacts();
    let policy = Policy { at_expiry: AtExpiry::Hold, auto_renew_grace_days: 0, ..Policy::default() };
    fixture.operate(set_policy(&fixture, "example", policy));
    fixture.done(&BETA, create(domain("farm.example")));
    fixture.done(&BETA, create_host(HOST, &["208.77.190.196"]));

    let name = new.name.clone();
    fixture.done(&ALPHA, create(DomainCreate { name_servers: name_servers(own), period: years(2), ..new }));
    for server in redirects {
        fixture.operate(open_case(new_case(Category::Urs, &[&name], Some(redirect(server)))));
    }
    fixture
}

/// Lets three years pass. Then a command meets the domain before any tick does.
fn return_from_downtime(fixture: &Fixture, name: &str) {
    fixture.set(START.plus_years(3));
    fixture.run(&GAMMA, renew(name, "", 1));
    pass(fixture, 0);
}

/// The expiry date in each message about a lost name server.
fn reported_expiries(fixture: &Fixture) -> Vec<Timestamp> {
    let events = fixture.events().into_iter();
    events
        .filter_map(|event| match event {
            Event::Notice { message: PollMessage::NameServerLost { domain, .. }, .. } => Some(domain.expiry),
            _ => None,
        })
        .collect()
}

#[test]
fn a_domain_that_is_purged_later_still_reports_the_loss() {
    for (level, messages) in [(3, 0), (4, 1), (NEWEST, 1)] {
        let fixture = redirected(level, domain(PURGED), &[HOST], &[SINKHOLE]);
        return_from_downtime(&fixture, PURGED);
        assert_eq!(reported_expiries(&fixture).len(), messages, "level {level}");
    }
}

#[test]
fn the_message_has_the_expiry_at_the_time_of_the_loss() {
    for (level, years) in [(3, 4), (4, 2), (NEWEST, 2)] {
        let fixture = redirected(level, thick(RENEWED), &[HOST], &[SINKHOLE]);
        return_from_downtime(&fixture, RENEWED);
        assert_eq!(reported_expiries(&fixture), [START.plus_years(years)], "level {level}");
    }
}

#[test]
fn the_host_of_an_overridden_redirect_is_lost_in_order() {
    for (level, years) in [(3, 4), (4, 2), (NEWEST, 2)] {
        let fixture = redirected(level, thick(RENEWED), &[], &[HOST, SINKHOLE]);
        return_from_downtime(&fixture, RENEWED);
        assert_eq!(reported_expiries(&fixture), [START.plus_years(years)], "level {level}");
    }
}

#[test]
fn a_rollback_restores_no_host_whose_purge_is_overdue() {
    for (level, hosts) in [(3, 1), (4, 0), (NEWEST, 0)] {
        let fixture = redirected(level, thick(RENEWED), &[HOST], &[SINKHOLE]);
        fixture.advance(600 * DAY);
        fixture.operate(close(1));
        assert_eq!(fixture.stored_domain(RENEWED).hosts.len(), hosts, "level {level}");
    }
}

#[test]
fn a_domain_whose_purge_is_overdue_protects_no_host() {
    for (level, is_renamed) in [(3, false), (4, true), (NEWEST, true)] {
        let fixture = redirected(level, domain(PURGED), &[], &[SINKHOLE]);
        fixture.set(START.plus_years(3));
        let outcome = fixture.run(&ALPHA, rename_host(SINKHOLE, "other.invalid"));
        assert_eq!(matches!(outcome, registry::Outcome::Done(_)), is_renamed, "level {level}: {outcome:?}");
    }
}
