//! Tests transfers of contacts, and who may see them.

use crate::{kit::*, refusals::life};
use registry::{
    Actor, Outcome, Refusal, Reply, Timestamp, Verb,
    authinfo::AuthProof,
    contact::{self, ContactCreate, ContactDelete, ContactTransfer, ContactUpdate, info, transfer},
    domain::{TransferOp, TransferStatus},
    poll,
    tables::JOURNAL,
};
use storage::Read;

fn ask(op: TransferOp, proof: AuthProof) -> Verb {
    Verb::ContactTransfer(ContactTransfer { handle: "SH-1".into(), op, proof })
}

fn right() -> AuthProof {
    AuthProof::Matches(strong().stored.unwrap())
}

/// Contact `sh-1` of alpha, with an authInfo.
fn kit() -> Kit {
    let kit = Kit::new().with_contacts();
    kit.done(&ALPHA, create_contact(ContactCreate { authinfo: strong(), ..contact("sh-1") }));
    kit
}

fn status(reply: Reply) -> (TransferStatus, Timestamp) {
    match reply {
        Reply::ContactTransferred(transfer) => (transfer.status, transfer.action),
        other => panic!("a transfer came to {other:?}"),
    }
}

fn statuses(add: &str) -> Verb {
    let (handle, add) = ("sh-1".into(), vec![add.into()]);
    Verb::ContactUpdate(Box::new(ContactUpdate { handle, add, ..ContactUpdate::default() }))
}

fn sponsor(kit: &Kit) -> Actor {
    Actor::Registrar(contact::settled(&kit.view(), "sh-1").unwrap().unwrap().1.sponsor)
}

#[test]
fn a_transfer_is_answered_or_completed_after_five_days() {
    let kit = kit();
    let asked = kit.done(&BETA, ask(TransferOp::Request, right()));
    assert_eq!(status(asked), (TransferStatus::Pending, START.plus_ms(5 * DAY)));
    let shown = |by: &Actor| {
        let (id, found, standing) = info::find(&kit.view(), by, "sh-1").unwrap();
        info::info(&kit.view(), id, found, standing)
    };
    assert_eq!(shown(&ALPHA).unwrap().statuses, ["pendingTransfer"]);
    assert_eq!(
        status(kit.done(&ALPHA, ask(TransferOp::Reject, AuthProof::Missing))).0,
        TransferStatus::ClientRejected
    );
    kit.done(&BETA, ask(TransferOp::Request, right()));
    assert_eq!(
        status(kit.done(&BETA, ask(TransferOp::Cancel, AuthProof::Missing))).0,
        TransferStatus::ClientCancelled
    );
    kit.done(&BETA, ask(TransferOp::Request, right()));

    // nobody answers; the transfer counts as done even before the tick
    kit.pass(5 * DAY);
    kit.beat();
    assert_eq!(sponsor(&kit), BETA);
    assert_eq!(kit.tick(10), (1, false));
    assert_eq!(sponsor(&kit), BETA);
    assert_eq!(contact::by_handle(&kit.view(), "sh-1").unwrap().unwrap().1.authinfo, None);
    let found = transfer::query(&kit.view(), &ALPHA, "sh-1", &AuthProof::Missing).unwrap();
    assert_eq!(found.status, TransferStatus::ServerApproved);
    // alpha gets: three requests, a cancellation, the end; beta gets: the rejection and the end
    let waiting = [ALPHA, BETA].map(|by| poll::waiting(&kit.view(), by.registrar().unwrap()).unwrap());
    assert_eq!(waiting, [5, 2]);
}

#[test]
fn transfers_are_refused_as_those_of_domains() {
    let kit = kit();
    let name = || String::from("sh-1");
    let prohibited = |status: &str| Refusal::StatusProhibits { name: name(), status: status.into() };
    let refused = |by: &Actor, verb| kit.refused(by, verb);
    let request = |proof| ask(TransferOp::Request, proof);
    let answer = |op| ask(op, AuthProof::Missing);
    assert_eq!(refused(&ALPHA, request(right())), Refusal::OwnObject { name: name() });
    assert_eq!(refused(&BETA, request(AuthProof::Missing)), Refusal::AuthInfoMissing);
    assert_eq!(refused(&BETA, request(AuthProof::Wrong)), Refusal::AuthInfoWrong);
    assert_eq!(refused(&ALPHA, answer(TransferOp::Approve)), Refusal::NotPendingTransfer { name: name() });
    kit.done(&BETA, request(right()));
    assert_eq!(refused(&GAMMA, request(right())), Refusal::PendingTransfer { name: name() });
    assert_eq!(refused(&BETA, answer(TransferOp::Approve)), Refusal::NotParty { name: name() });
    let query = |by: &Actor| refusal_of(transfer::query(&kit.view(), by, "sh-1", &AuthProof::Missing));
    assert_eq!(query(&GAMMA), Refusal::NotParty { name: name() });
    let delete = || Verb::ContactDelete(ContactDelete { handle: "sh-1".into() });
    assert_eq!(refused(&ALPHA, delete()), prohibited("pendingTransfer"));
    let conflict = Refusal::StatusConflict { status: "clientTransferProhibited".into() };
    assert_eq!(refused(&ALPHA, statuses("clientTransferProhibited")), conflict);

    // the operator's lock ends the transfer, and prevents new requests
    kit.done(&operator(), statuses("serverTransferProhibited"));
    assert_eq!(refused(&BETA, request(right())), prohibited("serverTransferProhibited"));
    kit.done(&operator(), delete());
}

#[test]
fn the_sponsor_of_a_domain_reads_its_contacts() {
    let kit = kit();
    let look = |by: &Actor| {
        let (id, found, standing) = info::find(&kit.view(), by, "reg-1").unwrap();
        info::info(&kit.view(), id, found, standing).is_ok()
    };
    for n in 0..30 {
        kit.done(&ALPHA, create(thick(&format!("a{n}.test"))));
        kit.done(&BETA, create(domain(&format!("b{n}.example"))));
    }
    assert!(look(&ALPHA) && !look(&BETA));
    let to_beta = registry::domain::DomainMove { name: "a17.test".into(), to: "beta".into() };
    kit.done(&operator(), Verb::DomainMove(to_beta));
    assert!(look(&BETA) && !look(&GAMMA));
}

/// Thousands of names with overdue steps use one contact. None of these steps can change their sponsor, so an update of
/// the contact need not do them first.
#[test]
fn an_update_waits_only_for_what_can_change_its_answer() {
    let kit = kit();
    let names: Vec<_> = (0..600).map(|n| format!("n{n}.test")).collect();
    names.iter().for_each(|name| drop(kit.done(&ALPHA, create(thick(name)))));
    kit.set(START.plus_years(1));
    let rows = || kit.view().range(&JOURNAL, ..).count();
    let before = rows();
    let update = update_contact(&kit, "reg-1", &person());
    assert_eq!(kit.run(&ALPHA, update), Outcome::Done(Reply::Ok));
    assert_eq!(rows() - before, 1, "the update alone, and no renewal");
    // one name was moved by the operator, and its purge is overdue: only this one must be settled first
    kit.done(
        &operator(),
        Verb::DomainMove(registry::domain::DomainMove { name: "n5.test".into(), to: "beta".into() }),
    );
    let others = Refusal::LinkedByOthers { object: "reg-1".into() };
    assert_eq!(kit.refused(&ALPHA, update_contact(&kit, "reg-1", &person())), others);
    kit.done(&BETA, life::delete("n5.test"));
    kit.pass(35 * DAY);
    kit.done(&ALPHA, update_contact(&kit, "reg-1", &person()));
}

/// A transfer request with the right authInfo, or an answer, for random histories.
pub fn random_transfer(object: usize, view: &storage::View) -> Verb {
    let handle = ["reg-1", "other-1"][object % 2];
    let known = contact::by_handle(view, handle).unwrap().and_then(|(_, contact)| contact.authinfo);
    let proof = known.map_or(AuthProof::Missing, AuthProof::Matches);
    let ops = [TransferOp::Request, TransferOp::Request, TransferOp::Approve, TransferOp::Cancel];
    Verb::ContactTransfer(ContactTransfer { handle: handle.into(), op: ops[object / 2], proof })
}
