//! For which names a busy session may not skip the dry run of its create.

use crate::{fixture::*, idn_variants::set_tables, policy_from_toml, refusals::domain_lifecycle::delete};
use registry::{
    tld::ReservationType,
    view::{ViewCache, may_be_contested},
};

fn is_contested(fixture: &Fixture, name: &str) -> bool {
    may_be_contested(&fixture.view(), &ViewCache::default(), name).unwrap()
}

#[test]
fn a_deleted_domain_a_variant_and_a_reservation_make_a_name_contested() {
    let fixture = Fixture::new().with_domain("gone.example");
    fixture.advance(10 * DAY);
    fixture.done(&ALPHA, delete("gone.example"));
    fixture.operate(reserve_label("kept", ReservationType::Reserved));
    set_tables(&fixture, "example", &["de"], |_| {});
    fixture.done(&ALPHA, create(domain("xn--strae-oqa.example")));

    for name in ["gone.example", "gone.example.", "kept.example", "strasse.example"] {
        assert!(is_contested(&fixture, name), "{name}");
    }
    assert!(!is_contested(&fixture, "free.example"));
}

#[test]
fn every_name_is_contested_until_the_last_phase_ends() {
    let fixture = Fixture::new();
    let keys =
        r#"phases = [{ phase = "sunrise", from = 2026-01-02T00:00:00Z, until = 2026-01-05T00:00:00Z }]"#;
    let policy =
        policy_from_toml::policy(fixture.stored_tld("example").policy, &keys.parse().unwrap(), &|_| None);
    fixture.operate(set_policy(&fixture, "example", policy));
    assert!(is_contested(&fixture, "free.example"));

    fixture.advance(5 * DAY);
    fixture.heartbeat();
    assert!(!is_contested(&fixture, "free.example"));
}
