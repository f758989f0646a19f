//! Tests the life of a key epoch: what is resealed, what is unset, and what is no longer accepted.

use crate::{fixture::*, zone::publication};
use registry::{
    Actor, Command, ContactId, DomainName, Outcome, Refusal, Timestamp,
    contact::{self, ContactCreate},
    crypto::{
        keys::{self, EpochStage, KeyFingerprint},
        password_hash as passwords,
        recovery_key::{self, RecoveryKey, RecoveryKeySet},
        seal::{Keys, NONCE_BYTES, SECRET_LEN, SealContext},
    },
    domain::DomainCreate,
    engine::tables::{CONTACT, DOMAIN},
    key_rotation::{
        AuthInfoUnset, KeyActivate, KeyPropose, KeyRetire, KeyRetired, Reseal, ResealedContact,
        ResealedPassword, ResealedProvider,
    },
    registrar,
    types::authinfo::{self, NewAuthInfo},
    verification::Claims,
    zone,
};
use std::collections::BTreeMap;
use storage::Read;

pub fn fingerprint(byte: u8) -> KeyFingerprint {
    KeyFingerprint([byte; 8])
}

pub fn propose(epoch: u32, byte: u8) -> Command {
    Command::KeyPropose(KeyPropose { epoch, fingerprint: fingerprint(byte) })
}

pub fn activate(epoch: u32, byte: u8) -> Command {
    Command::KeyActivate(KeyActivate { epoch, fingerprint: fingerprint(byte) })
}

pub fn reseal(epoch: u32, contacts: Vec<ResealedContact>) -> Command {
    Command::Reseal(Box::new(Reseal { epoch, contacts, ..Reseal::default() }))
}

pub fn retire(epoch: u32, at: Timestamp) -> Command {
    Command::KeyRetire(KeyRetire { epoch, at, is_immediate: false })
}

pub fn unset_authinfo(epoch: u32, domains: &[&str], contacts: &[ContactId]) -> Command {
    let domains = domains.iter().map(|name| DomainName::parse(name).expect("a name")).collect();
    Command::AuthInfoUnset(Box::new(AuthInfoUnset { epoch, domains, contacts: contacts.to_vec() }))
}

pub fn retired(epoch: u32) -> Command {
    Command::KeyRetired(KeyRetired { epoch })
}

pub fn set_recovery_key(number: u32, byte: u8) -> Command {
    Command::RecoveryKeySet(RecoveryKeySet { number, key: RecoveryKey([byte; 32]) })
}

pub fn recovery_key_sample() -> (storage::View, registry::StampedRequest) {
    let fixture = Fixture::new();
    let view = fixture.view();
    let request = fixture.request(&operator(), set_recovery_key(1, 1));
    assert!(matches!(fixture.send(&request), Outcome::Done(_)));
    (view, registry::StampedRequest { at: fixture.now(), request: request.into() })
}

/// The keys of both epochs. The second is current.
pub fn both() -> Keys {
    Keys::new(&BTreeMap::from([(1, [7; SECRET_LEN]), (2, [8; SECRET_LEN])]))
}

pub fn make_current(fixture: &Fixture, epoch: u32) {
    let byte = u8::try_from(epoch).unwrap();
    fixture.operate(propose(epoch, byte));
    fixture.operate(activate(epoch, byte));
}

fn secret(keys: &Keys, given: &str) -> NewAuthInfo {
    NewAuthInfo::for_import(keys, [4; 16], given).unwrap()
}

#[test]
fn the_newest_active_epoch_is_current_and_a_proposal_is_not() {
    let fixture = Fixture::new();
    let current = |fixture: &Fixture| keys::current(&fixture.view()).unwrap();
    assert_eq!((current(&fixture), keys::next(&fixture.view()).unwrap()), (None, 1));
    make_current(&fixture, 1);
    fixture.operate(propose(2, 2));
    assert_eq!((current(&fixture), keys::next(&fixture.view()).unwrap()), (Some(1), 2));
    fixture.operate(activate(2, 2));
    assert_eq!((current(&fixture), keys::next(&fixture.view()).unwrap()), (Some(2), 3));
    let all = keys::all(&fixture.view()).unwrap();
    assert_eq!(
        all.iter().map(|(n, e)| (*n, e.fingerprint)).collect::<Vec<_>>(),
        [(1, fingerprint(1)), (2, fingerprint(2)),]
    );
    assert!(all.iter().all(|(_, epoch)| epoch.is_needed()));
}

#[test]
fn first_epoch_is_accepted_while_it_is_registered() {
    let fixture = Fixture::new();
    fixture.operate(propose(1, 1));
    let fixture = fixture.with_contacts();
    assert!(contact::by_handle(&fixture.view(), "reg-1").unwrap().is_some());
    fixture.operate(activate(1, 1));
}

#[test]
fn resealed_records_open_with_the_new_key_alone_and_changed_ones_are_left() {
    let fixture = Fixture::new().with_contacts();
    fixture.operate(publication::provider("quay", Some(publication::secret("quay"))));
    make_current(&fixture, 1);
    make_current(&fixture, 2);
    let (id, old) = contact::by_handle(&fixture.view(), "reg-1").unwrap().unwrap();
    let (other, stale) = contact::by_handle(&fixture.view(), "adm-1").unwrap().unwrap();
    let parts = contact::reseal(&both(), "main", &old, || [5; NONCE_BYTES]).unwrap();
    let (alpha, before) = registrar::by_handle(&fixture.view(), "alpha").unwrap().unwrap();
    let (beta, _) = registrar::by_handle(&fixture.view(), "beta").unwrap().unwrap();
    let hash = passwords::reseal(&both(), "main", "alpha", [6; NONCE_BYTES], &before.password).unwrap();
    let secret = zone::providers(&fixture.view()).unwrap()[0].1.secret.clone();
    let resealed = zone::reseal_secret(&both(), "main", "quay", [7; NONCE_BYTES], &secret).unwrap();
    fixture.done(
        &Actor::System,
        Command::Reseal(Box::new(Reseal {
            epoch: 2,
            contacts: vec![
                ResealedContact { id, row: old.row, parts: parts.clone() },
                ResealedContact { id: other, row: (stale.row.0 + 1, 0), parts: parts.clone() },
                ResealedContact { id: ContactId(999), row: (1, 0), parts },
            ],
            passwords: vec![
                ResealedPassword { registrar: alpha, old: before.password.clone(), sealed: hash.clone() },
                ResealedPassword { registrar: beta, old: hash.clone(), sealed: hash },
            ],
            providers: vec![ResealedProvider { provider: "quay".into(), old: secret, sealed: resealed }],
            ..Reseal::default()
        })),
    );
    let new = Keys::new(&BTreeMap::from([(2, [8; SECRET_LEN])]));
    let after = contact::by_handle(&fixture.view(), "reg-1").unwrap().unwrap().1;
    assert_eq!(contact::open(&new, "main", "reg-1", &after.sealed).unwrap(), contact_data());
    let same = contact::Contact { sealed: old.sealed.clone(), hashes: old.hashes, ..after.clone() };
    assert_eq!(same, old, "nothing else changes");
    assert_eq!(after.hashes.equal_claims(&old.hashes), Claims::NONE, "hashes need the new key, too");
    let left = contact::by_handle(&fixture.view(), "adm-1").unwrap().unwrap().1;
    assert_eq!(left, stale);
    let (provider, found) = zone::providers(&fixture.view()).unwrap().remove(0);
    assert_eq!(
        zone::open_secret(&new, "main", &provider, &found.secret).unwrap(),
        [9; zone::TSIG_SECRET_LEN]
    );
    let context = SealContext { repository: "main", kind: "password", handle: "alpha" };
    let (_, after) = registrar::by_handle(&fixture.view(), "alpha").unwrap().unwrap();
    assert_eq!(new.open(&context, &after.password).unwrap(), b"a hash");
    let (_, untouched) = registrar::by_handle(&fixture.view(), "beta").unwrap().unwrap();
    assert_eq!(untouched.password.epoch, 1);
}

#[test]
fn resealing_for_an_epoch_that_is_not_current_is_superseded() {
    let fixture = Fixture::new();
    make_current(&fixture, 1);
    make_current(&fixture, 2);
    assert_eq!(fixture.run(&operator(), reseal(1, Vec::new())), Outcome::Superseded);
    fixture.operate(reseal(2, Vec::new()));
}

#[test]
fn ended_epoch_unsets_authinfo_and_accepts_no_data() {
    let fixture = Fixture::new().with_contacts();
    make_current(&fixture, 1);
    let old = keys();
    let new = both();
    let with = |name: &str, authinfo| create(DomainCreate { authinfo, ..domain(name) });
    fixture.done(&ALPHA, with("old.example", secret(&old, "2fooBAR-2fooBAR-2fooBAR")));
    fixture.done(
        &ALPHA,
        create_contact(ContactCreate {
            authinfo: secret(&old, "2fooBAR-2fooBAR-2fooBAR"),
            ..contact("old-1")
        }),
    );
    make_current(&fixture, 2);
    fixture.done(&ALPHA, with("late.example", secret(&old, "2fooBAR-2fooBAR-2fooBAR")));
    fixture.done(&ALPHA, with("new.example", secret(&new, "2fooBAR-2fooBAR-2fooBAR")));
    fixture.operate(retire(1, START.plus_ms(DAY)));
    fixture.done(&ALPHA, with("later.example", secret(&old, "2fooBAR-2fooBAR-2fooBAR")));
    fixture.advance(DAY);
    fixture.heartbeat();
    assert_eq!(
        fixture.run(&ALPHA, with("too-late.example", secret(&old, "2fooBAR-2fooBAR-2fooBAR"))),
        Outcome::Superseded
    );
    assert_eq!(fixture.run(&ALPHA, create_contact(contact("late-1"))), Outcome::Superseded);
    let (id, _) = contact::by_handle(&fixture.view(), "old-1").unwrap().unwrap();
    let names = ["old.example", "late.example", "later.example", "new.example", "nobody.example"];
    fixture.done(&Actor::System, unset_authinfo(1, &names, &[id, ContactId(999)]));
    let of = |name: &str| {
        let name = DomainName::parse(name).unwrap();
        fixture.view().get(&DOMAIN, &name).unwrap().unwrap().authinfo
    };
    for name in &names[..3] {
        assert_eq!(of(name), None, "{name}");
    }
    assert!(authinfo::matches(&new, of("new.example").as_ref(), "2fooBAR-2fooBAR-2fooBAR").unwrap());
    assert_eq!(fixture.view().get(&CONTACT, &id).unwrap().unwrap().authinfo, None);
    fixture.done(&Actor::System, retired(1));
    let (_, first) = keys::all(&fixture.view()).unwrap()[0];
    assert_eq!(first.stage, EpochStage::Retired { at: fixture.now() });
    assert!(!first.is_needed());
    assert_eq!(
        fixture.run(&ALPHA, with("too-late.example", secret(&old, "2fooBAR-2fooBAR-2fooBAR"))),
        Outcome::Superseded
    );
}

#[test]
fn a_recovery_key_replaces_only_the_one_before_it_and_never_returns() {
    let fixture = Fixture::new();
    let current = || recovery_key::current(&fixture.view()).unwrap();
    let is_refused =
        |command| matches!(fixture.run(&Actor::System, command), Outcome::Refused(Refusal::Exists { .. }));
    assert!(recovery_key::is_missing(&fixture.view()).unwrap());

    fixture.operate(set_recovery_key(1, 1));
    assert!(is_refused(set_recovery_key(1, 2)));
    assert_eq!(current(), Some(RecoveryKey([1; 32])));

    fixture.operate(set_recovery_key(2, 2));
    assert!(is_refused(set_recovery_key(3, 1)));
    assert_eq!(current(), Some(RecoveryKey([2; 32])));
    assert!(!recovery_key::is_missing(&fixture.view()).unwrap());
}
