//! What an undo brings back in a registry that has changed no setting.

use super::{undo::undo, *};
use crate::{
    domain::expiry::run_until,
    mail::send_mails,
    refusals::registrant_verification::{attest, proof},
    retention::named,
    tld::pause::pause,
};
use registry::{
    contact::ContactData,
    engine::feature_level::NEWEST,
    privacy::former_data,
    repository::RetentionSettings,
    verification::{Claim, LinkResponse, RegistrantResponse},
};

fn new_registry(level: u8) -> Fixture {
    Fixture::founded_at(level).with_contacts()
}

fn data_of(fixture: &Fixture, handle: &str) -> ContactData {
    let (_, found) = contact::by_handle(&fixture.view(), handle).unwrap().unwrap();
    contact::open(&keys(), "main", handle, &found.sealed).unwrap()
}

#[test]
fn an_overwritten_registrant_comes_back_for_90_days() {
    let upgraded = new_registry(9);
    assert_eq!(RetentionSettings::load(&upgraded.view()).unwrap().former_contact_days, 0);
    upgraded.operate(raise_level(NEWEST));

    for fixture in [new_registry(NEWEST), upgraded] {
        fixture.advance(2 * DAY);
        fixture.done(&ALPHA, update_contact(&fixture, "reg-1", &named("Mallory Example")));
        let end = fixture.now().plus_days(90);
        assert_eq!(former_data::expired(&fixture.view(), end, 10).unwrap().len(), 1);

        run_until(&fixture, end.plus_ms(-1));
        assert_eq!(run(&fixture, &staff(), undo(&fixture)).1, NOTHING);
        assert_eq!(data_of(&fixture, "reg-1"), contact_data());
    }
}

#[test]
fn the_end_of_a_change_of_address_does_not_protect_a_thiefs_data() {
    for is_confirmed in [false, true] {
        let fixture = new_registry(NEWEST);
        fixture.done(&staff(), attest("reg-1", vec![proof(Claim::Email, "link", &fixture)]));
        fixture.advance(2 * DAY);
        let stolen = ContactData { email: "mallory@example.com".into(), ..named("Mallory Example") };
        fixture.done(&ALPHA, update_contact(&fixture, "reg-1", &stolen));
        send_mails(&fixture);

        if is_confirmed {
            let (_, found) = contact::by_handle(&fixture.view(), "reg-1").unwrap().unwrap();
            let address = found.pending_email.unwrap().data.hashes.get(Claim::Email);
            let click = RegistrantResponse { handle: "reg-1".into(), address, answer: LinkResponse::Confirm };
            fixture.done(&Actor::System, Command::RegistrantResponse(click));
        }
        run_until(&fixture, fixture.now().plus_days(3));

        let left = run(&fixture, &staff(), undo(&fixture)).1;
        assert!(data_of(&fixture, "reg-1").postal == contact_data().postal, "{left:?}");
    }
}

#[test]
fn a_thiefs_transfer_is_cancelled_after_a_pause_has_moved_it() {
    let fixture = new_registry(NEWEST).with_domain("a.example");
    fixture.advance(2 * DAY);
    fixture.done(&ALPHA, edit_domain("a.example", |it| it.authinfo = Some(strong())));
    let thief = ChangeSelection { registrar: Some(RegistrarId(4)), ..ChangeSelection::default() };
    fixture.done(&BETA, request_transfer("a.example"));
    fixture.done(&staff(), pause("example", START.plus_days(20)));
    run_until(&fixture, START.plus_days(10));

    let selection = BulkWork::Undo { selection: thief, excluded: Vec::new() };
    assert_eq!(run(&fixture, &staff(), order(&fixture, selection)).1, NOTHING);
    assert_eq!(fixture.stored_domain("a.example").pending_transfer(), None);
}
