//! Refusals about verified registrants.

use super::{Case, assert_cases};
use crate::fixture::*;
use registry::{
    Actor, Command, CommandField, Refusal,
    contact::{self, ContactCreate, ValueHash},
    domain::{DomainDelete, DomainRestore, DomainUpdate, RestoreOp},
    tld::{PendingState, Policy, VerificationLevel},
    verification::{
        CaseDecide, CaseDecision, CaseOpen, Claim, Claims, Evidence, LinkResponse, RegistrantResponse,
        VerificationMethod, VerificationReview, Verifier,
    },
};
use std::collections::BTreeSet;

/// A registry whose TLD `test` requires everybody's email address and telephone number. It trusts alpha.
pub fn verifying(names: PendingState) -> Fixture {
    with_verification(Fixture::with_still_clock(), names)
}

pub fn with_verification(fixture: Fixture, names: PendingState) -> Fixture {
    let fixture = fixture.with_contacts();
    let want = BTreeSet::from([Claim::Email]);
    let level = VerificationLevel { level: "all".into(), from: 0, want, names };
    let contacts = [contact::ContactRole::Admin, contact::ContactRole::Tech].into();
    let data = registry::tld::DataModel::Maximum;
    let policy = Policy { data, contacts, verify: vec![level], needs_phone: true, ..Policy::default() };
    fixture.operate(set_policy(&fixture, "test", policy));
    fixture.operate(edit_registrar("alpha", |it| it.attests = Some(true)));
    fixture
}

pub fn proof(claim: Claim, means: &str, fixture: &Fixture) -> Evidence {
    let method = VerificationMethod::Reach;
    let at = fixture.now();
    Evidence { claims: Claims::only(claim), method, means: means.into(), at, reference: None }
}

pub fn attest(handle: &str, evidence_items: Vec<Evidence>) -> Command {
    edit_contact(handle, |it| it.proofs = evidence_items)
}

pub fn review(handle: &str, good: Claims, wrong: Claims) -> Command {
    let handle = handle.into();
    let unclear = Claims::NONE;
    let back = Claims::NONE;
    let with = None;
    let by = Verifier::Registry;
    let of = None;
    Command::VerificationReview(VerificationReview {
        handle,
        verified: good,
        failed: wrong,
        unclear,
        insufficient: back,
        method: with,
        by,
        case: of,
    })
}

pub fn decide(handle: &str, decision: CaseDecision) -> Command {
    Command::CaseDecide(CaseDecide { handle: handle.into(), tld: None, decision })
}

#[test]
fn registrants_are_refused() {
    assert_cases(cases());
}

pub fn cases() -> Vec<Case> {
    let fixture = verifying(PendingState::None);
    let email = Claims::only(Claim::Email);
    let staff = operator().with_reason("ticket 1");
    let mute = contact::ContactData { voice: None, ..contact_data() };
    fixture.done(&ALPHA, create_contact(contact_of("mute", &mute)));
    let open =
        |name: &str, level: &str| Command::CaseOpen(CaseOpen { name: name.into(), level: level.into() });
    let handle = || "reg-1".to_owned();
    let link =
        RegistrantResponse { handle: handle(), address: ValueHash::default(), answer: LinkResponse::Confirm };
    let first = vec![
        (
            fixture.refused(&ALPHA, create(thick("a.test"))),
            Refusal::NotVerified { about: CommandField::Registrant, object: handle(), claims: email },
        ),
        (
            fixture.refused(
                &ALPHA,
                create(registry::domain::DomainCreate { registrant: Some("mute".into()), ..thick("a.test") }),
            ),
            Refusal::PhoneMissing { about: CommandField::Registrant, handle: "mute".into() },
        ),
        (fixture.refused(&Actor::System, Command::RegistrantResponse(link)), Refusal::LinkInvalid),
        (
            fixture.refused(&ALPHA, attest("reg-1", vec![proof(Claim::Email, "code", &fixture)])),
            Refusal::EvidenceInsufficient { claims: email, means: "code".into() },
        ),
        (
            fixture.refused(&staff, decide("reg-1", CaseDecision::Withdraw)),
            Refusal::CaseMissing { registrant: handle() },
        ),
        (fixture.refused(&operator(), decide("reg-1", CaseDecision::Withdraw)), Refusal::ReasonMissing),
    ];
    let untrusted =
        ContactCreate { proofs: vec![proof(Claim::Email, "link", &fixture)], ..contact("beta-1") };
    let second = (fixture.refused(&BETA, create_contact(untrusted)), Refusal::NotTrusted);
    fixture.done(&ALPHA, attest("reg-1", vec![proof(Claim::Email, "link", &fixture)]));
    fixture.done(&ALPHA, create(thick("a.test")));
    let unknown = "the zone has no level \"high\"; it has: all".to_owned();
    let third = (fixture.refused(&staff, open("a.test", "high")), Refusal::CaseInvalid { reason: unknown });
    fixture.done(&staff, review("reg-1", Claims::NONE, email));
    let again = attest("reg-1", vec![proof(Claim::Email, "link", &fixture)]);
    let fourth = (fixture.refused(&ALPHA, again), Refusal::ClaimFalse { claims: email });
    first.into_iter().chain([second, third, fourth]).collect()
}

/// A domain that was deleted because its registrant was not verified.
#[test]
fn a_lapsed_name_is_restored_after_the_proof_alone() {
    let fixture = verifying(PendingState::In);
    fixture.done(&ALPHA, create(thick("a.test")));
    fixture.advance(60 * DAY);
    fixture.tick(500);
    let restore = || {
        let name = "a.test".into();
        let op = RestoreOp::Request;
        Command::DomainRestore(DomainRestore { name, op, report: None, change: None, overrules_case: None })
    };
    let claims = Claims::only(Claim::Email);
    let object = "a.test".into();
    assert_eq!(
        fixture.refused(&ALPHA, restore()),
        Refusal::NotVerified { about: CommandField::Object, object, claims }
    );
    fixture.done(&ALPHA, attest("reg-1", vec![proof(Claim::Email, "link", &fixture)]));
    fixture.done(&ALPHA, restore());
    let update = DomainUpdate { name: "a.test".into(), ..Default::default() };
    assert_eq!(fixture.refused(&ALPHA, Command::DomainUpdate(Box::new(update))).reason(), "status_prohibits");
    let delete = DomainDelete { name: "a.test".into(), cltrid: None };
    assert_eq!(fixture.refused(&ALPHA, Command::DomainDelete(delete)).reason(), "status_prohibits");
}

#[test]
fn a_repeated_result_of_the_provider_changes_nothing() {
    let fixture = verifying(PendingState::In);
    let by = operator().with_reason("checked");
    let result = |good, wrong| {
        let Command::VerificationReview(review) = review("reg-1", good, wrong) else { unreachable!() };
        Command::ProviderResult(Box::new(registry::verification::provider_result::ProviderResult {
            reference: 7,
            review,
        }))
    };
    let stored = || contact::by_handle(&fixture.view(), "reg-1").unwrap().unwrap().1;
    let before = stored();
    let name = Claims::only(Claim::Name);
    fixture.done(&by, result(name, Claims::NONE));
    let verified = stored();
    assert_ne!(verified, before);
    fixture.done(&by, result(Claims::NONE, name));
    assert_eq!(stored(), verified);
}
