//! Tests the stored terms, query rates and permission for drills.

use crate::fixture::*;
use registry::{
    Actor, Command, Outcome, Refusal,
    repository::public_settings::{self, PublicSettings, PublicSettingsSet, QueryRate},
};

fn set(settings: PublicSettings) -> Command {
    Command::PublicSettingsSet(Box::new(PublicSettingsSet { settings }))
}

fn with_terms(text: &str) -> PublicSettings {
    PublicSettings { terms: Some(text.into()), ..PublicSettings::default() }
}

/// A command that succeeds, with the state before it.
pub fn sample() -> (storage::View, registry::StampedRequest) {
    let fixture = Fixture::new();
    let view = fixture.view();
    let request = fixture.request(&operator(), set(with_terms("Ours.")));
    assert!(matches!(fixture.send(&request), Outcome::Done(_)));
    (view, registry::StampedRequest { at: fixture.now(), request: request.into() })
}

#[test]
fn a_file_is_adopted_once_and_never_over_a_change_by_staff() {
    let adoption =
        |fixture: &Fixture| public_settings::adoption(&fixture.view(), with_terms("File.")).unwrap();
    let stored = |fixture: &Fixture| public_settings::load(&fixture.view()).unwrap();
    assert_eq!(adoption(&Fixture::at_level(9)), None);

    let fixture = Fixture::new();
    fixture.done(&Actor::System, adoption(&fixture).unwrap());
    assert_eq!(stored(&fixture), Some(with_terms("File.")));
    assert_eq!(adoption(&fixture), None);

    let fixture = Fixture::new();
    let late = adoption(&fixture).unwrap();
    fixture.operate(set(with_terms("Staff.")));
    assert!(!matches!(fixture.run(&Actor::System, late), Outcome::Done(_)));
    assert_eq!(stored(&fixture), Some(with_terms("Staff.")));
}

#[test]
fn only_staff_set_them_and_only_to_what_the_servers_can_use() {
    let fixture = Fixture::new();
    assert_eq!(fixture.refused(&ALPHA, set(with_terms("Ours."))), Refusal::NotOperator);

    let too_high = QueryRate { per_source: 1, per_network: u32::MAX };
    for (settings, expected) in [
        (with_terms(" "), "terms"),
        (with_terms("\u{1b}[2J"), "terms"),
        (with_terms(&"a".repeat(4001)), "terms"),
        (PublicSettings { terms_url: Some("javascript:1".into()), ..PublicSettings::default() }, "terms_url"),
        (PublicSettings { das: too_high, ..PublicSettings::default() }, "das_network_rate"),
    ] {
        let refusal = fixture.refused(&operator(), set(settings));
        assert!(
            matches!(&refusal, Refusal::RepositoryInvalid { field, .. } if field == expected),
            "{refusal}"
        );
    }
}
