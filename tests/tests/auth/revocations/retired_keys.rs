//! What the end of a key means beyond the table: forged expiries, sealed form fields, and links that are mailed again.

use super::{actions::retire_first_key, node::Link, setup::*};
use crate::fixture::*;
use registry::{
    Actor, Command, HOUR_MS, MINUTE_MS,
    auth::credential_table::Revocation,
    engine::event::Event,
    key_rotation::awaited_links::{self, AwaitedLink, LinksResend},
    mail::registrant_link::RegistrantLink,
};

fn awaited(fixture: &Fixture) -> Vec<AwaitedLink> {
    awaited_links::of_epoch(&fixture.view(), 1, || ()).unwrap()
}

/// Returns the kinds of the mails.
fn resend(fixture: &Fixture, links: Vec<AwaitedLink>) -> Vec<&'static str> {
    fixture.done(&Actor::System, Command::LinksResend(LinksResend { links }));
    let kinds = fixture.last_row().events.into_iter().filter_map(|event| match event {
        Event::Mail(mail) => Some(mail.notices[0].kind.as_str()),
        _ => None,
    });
    kinds.collect()
}

#[tokio::test(start_paused = true)]
#[ignore = "system test: run with tests/run --all"]
async fn awaited_links_are_mailed_again_unless_they_are_newer_or_void() {
    let scenario = Scenario::new().await;
    let fixture = &scenario.fixture;
    scenario.revoke(Revocation::RotateKey);
    let links = awaited(fixture);
    let all = ["user", "user", "user", "lock", "objection?", "new-address", "old-address", "reminder"];
    assert_eq!(resend(fixture, links.clone()), all);

    // These invitations replace the users' three links, and get the new key.
    fixture.advance(MINUTE_MS);
    scenario.revoke(Revocation::Reinvite);
    scenario.revoke(Revocation::Freeze);
    scenario.operate(retire_first_key(fixture));
    assert_eq!(awaited(fixture), links[3..]);
    assert_eq!(resend(fixture, links), ["objection?", "reminder"]);
}

#[tokio::test(start_paused = true)]
#[ignore = "system test: run with tests/run --all"]
async fn an_old_key_signs_no_registrant_link_beyond_an_hour_after_the_rotation() {
    let scenario = Scenario::new().await;
    scenario.revoke(Revocation::RotateKey);
    let (id, stored) = stored_contact(&scenario.fixture, "reg-1");
    for (lifetime_ms, status) in [(HOUR_MS, 200), (HOUR_MS + MINUTE_MS, 422)] {
        let until = scenario.fixture.now().plus_ms(lifetime_ms);
        let link = RegistrantLink::sign(&keys(), id, stored.verification.serials.address, until).unwrap();
        assert_eq!(scenario.node.panel(&format!("/registrant/{link}"), None, None).await.status, status);
    }
}

#[tokio::test(start_paused = true)]
#[ignore = "system test: run with tests/run --all"]
async fn a_sealed_form_field_outlives_a_rotation_but_not_its_key() {
    for (revocation, status) in [(Revocation::RotateKey, 303), (Revocation::RetireKey, 422)] {
        let scenario = Scenario::new().await;
        let form = scenario.begin_sign_in().await;
        scenario.revoke(revocation);
        scenario.node.set_link(Link::Current);
        assert_eq!(scenario.node.panel("/login", None, Some(&form)).await.status, status);
    }
}
