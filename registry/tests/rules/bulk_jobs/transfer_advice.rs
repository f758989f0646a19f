//! The advice for an object that has changed its sponsor follows the way that it has taken since.

use super::{undo::set_ds, *};
use crate::refusals::domain_lifecycle::{transfer, valid_proof};
use registry::{
    bulk::{LeftReason, TransferAdvice},
    contact::{ContactDelete, ContactTransfer},
    domain::TransferOp,
    types::authinfo::AuthProof,
};

const NAME: &str = "a.example";

/// A finished undo, whose results stay as they are.
struct Finished {
    result: BulkResult,
    reviewed: u64,
}

impl Finished {
    /// Undoes what `registrar` has done, and takes the result that lists `object` as transferred.
    fn undo(fixture: &Fixture, registrar: &Actor, object: &str) -> Finished {
        let since = Some(START.plus_ms(DAY));
        let selection =
            ChangeSelection { since, registrar: registrar.registrar(), ..ChangeSelection::default() };
        let order = order(fixture, BulkWork::Undo { selection, excluded: Vec::new() });
        let reviewed = order.reviewed;
        let results = finish(fixture, run(fixture, &staff(), order).0);
        let is_wanted =
            |it: &BulkResult| it.position.object == object && it.left == Some(LeftReason::Transferred);
        Finished { result: results.into_iter().find(is_wanted).expect("it is listed"), reviewed }
    }

    fn advice(&self, fixture: &Fixture) -> TransferAdvice {
        TransferAdvice::of(&fixture.view(), &self.result, self.reviewed).unwrap().unwrap()
    }
}

fn hand_over(fixture: &Fixture, from: &Actor, to: &Actor) {
    fixture.done(from, edit_domain(NAME, |it| it.authinfo = Some(strong())));
    fixture.done(to, request_transfer(NAME));
    fixture.done(from, transfer(NAME, TransferOp::Approve, AuthProof::Missing, None));
}

/// Beta has taken the domain from alpha, and changed it. It may be transferred again.
fn with_stolen_domain() -> Fixture {
    let fixture = registry();
    hand_over(&fixture, &ALPHA, &BETA);
    fixture.done(&BETA, set_ds(NAME, 666));
    fixture.advance(70 * DAY);
    fixture.heartbeat();
    fixture
}

#[test]
fn a_domain_that_was_transferred_back_is_not_to_be_moved_back() {
    for selected in [&ALPHA, &BETA] {
        let fixture = with_stolen_domain();
        hand_over(&fixture, &BETA, &ALPHA);
        assert_eq!(Finished::undo(&fixture, selected, NAME).advice(&fixture), TransferAdvice::Back);
    }
}

#[test]
fn the_advice_of_a_finished_undo_follows_each_way_back() {
    let ways: [fn(&Fixture); 3] = [
        |fixture| hand_over(fixture, &BETA, &ALPHA),
        |fixture| drop(fixture.done(&staff(), move_domain(NAME, "alpha"))),
        |fixture| {
            let step = || fixture.done(&staff(), move_all("beta", "alpha"));
            while matches!(step(), Reply::RegistrarMoved { more: true, .. }) {}
        },
    ];
    for way in ways {
        let fixture = with_stolen_domain();
        let undo = Finished::undo(&fixture, &ALPHA, NAME);
        assert_eq!(undo.advice(&fixture), TransferAdvice::Away);
        way(&fixture);
        assert_eq!(undo.advice(&fixture), TransferAdvice::BackSince);
    }
}

#[test]
fn a_domain_at_a_third_registrar_is_to_be_moved_back() {
    let fixture = with_stolen_domain();
    open(&fixture, "gamma", "EUR");
    fixture.done(&staff(), move_domain(NAME, "gamma"));
    assert_eq!(Finished::undo(&fixture, &BETA, NAME).advice(&fixture), TransferAdvice::Away);

    fixture.done(&staff(), move_domain(NAME, "alpha"));
    let since = Some(START.plus_ms(DAY));
    let selection = ChangeSelection { since, registrar: BETA.registrar(), ..ChangeSelection::default() };
    run(&fixture, &staff(), order(&fixture, BulkWork::Undo { selection, excluded: Vec::new() }));
    assert_eq!(delegation(&fixture, NAME), on(NS0));
}

#[test]
fn a_new_registration_of_the_name_is_not_to_be_moved_back() {
    let fixture = registry();
    fixture.done(&ALPHA, edit_domain("b.example", |it| it.authinfo = Some(strong())));
    fixture.done(&staff(), move_domain("b.example", "beta"));
    let undo = Finished::undo(&fixture, &ALPHA, "b.example");

    fixture.done(&BETA, delete("b.example"));
    for _ in 0..2 {
        fixture.advance(40 * DAY);
        fixture.tick(100);
    }
    assert_eq!(undo.advice(&fixture), TransferAdvice::Deleted);
    fixture.done(&BETA, create(domain("b.example")));
    assert_eq!(undo.advice(&fixture), TransferAdvice::Deleted);
}

#[test]
fn a_contact_is_not_to_be_moved() {
    let fixture = registry();
    let contact_transfer =
        |op, proof| Command::ContactTransfer(ContactTransfer { handle: "spare-1".into(), op, proof });
    fixture.done(&ALPHA, create_contact(crate::fixture::contact("spare-1")));
    fixture.done(&ALPHA, edit_contact("spare-1", |it| it.authinfo = Some(strong())));
    fixture.done(&BETA, contact_transfer(TransferOp::Request, valid_proof()));
    fixture.done(&ALPHA, contact_transfer(TransferOp::Approve, AuthProof::Missing));
    let undo = Finished::undo(&fixture, &ALPHA, "spare-1");
    assert_eq!(undo.advice(&fixture), TransferAdvice::Contact);

    fixture.done(&BETA, Command::ContactDelete(ContactDelete { handle: "spare-1".into() }));
    assert_eq!(undo.advice(&fixture), TransferAdvice::Deleted);
}
