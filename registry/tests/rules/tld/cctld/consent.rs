//! A code or an approval covers only what it was given for.

use super::{
    keys::{APPROVED, QUARANTINE, with_name},
    *,
};
use crate::{
    cases::{new_case, open_case},
    idn_variants::{ascii, set_tables},
    refusals::Case,
};
use registry::{
    cases::Category,
    domain::{DomainDecide, info::authinfo_of},
    tld::VariantPolicy,
};

const ORIGINAL: &str = "straße.test";
const VARIANT: &str = "strasse.test";

fn with_deleted_variant(pending_days: u16) -> Fixture {
    let fixture = registry_with(policy_of(&format!("{QUARANTINE}\ntransfer_pending_days = {pending_days}")));
    set_tables(&fixture, "test", &["de"], |policy| policy.variants = VariantPolicy::Registrant);
    register(&fixture, &ascii(ORIGINAL));
    register(&fixture, VARIANT);
    fixture.done(&ALPHA, delete(VARIANT));
    fixture
}

pub(super) fn deleted_variant() -> Case {
    let expected = Refusal::VariantNotDeleted { name: VARIANT.into(), variant: ascii(ORIGINAL) };
    (with_deleted_variant(5).refused(&BETA, take_over(VARIANT)), expected)
}

pub(super) fn replaced_create(approve: bool) -> Case {
    let fixture = with_name(APPROVED);
    let decision = || {
        let id = Some(fixture.stored_domain(NAME).id);
        Command::DomainDecide(DomainDecide { name: NAME.into(), approve, id })
    };
    let outdated = decision();
    fixture.done(&ALPHA, delete(NAME));
    register(&fixture, NAME);

    let refusal = fixture.refused(&staff(), outdated);
    fixture.done(&staff(), decision());
    (refusal, Refusal::PendingCreateReplaced { name: NAME.into() })
}

#[test]
fn a_deleted_variant_moves_with_the_live_name_or_where_nothing_waits() {
    for (pending_days, requested) in [(5, ORIGINAL), (0, VARIANT)] {
        let fixture = with_deleted_variant(pending_days);
        fixture.done(&BETA, take_over(&ascii(requested)));
        run_until(&fixture, day(6));
        for domain in [ORIGINAL, VARIANT] {
            assert_eq!(Some(fixture.stored_domain(&ascii(domain)).sponsor), BETA.registrar());
        }
    }
}

#[test]
fn a_code_from_the_registrants_page_ends_with_its_address() {
    for is_deleted in [false, true] {
        let fixture = with_name(QUARANTINE);
        let opens_info =
            || authinfo_of(&fixture.view(), &fixture.stored_domain(NAME), None).unwrap().is_some();
        register(&fixture, "other.test");
        if is_deleted {
            fixture.done(&ALPHA, delete(NAME));
        }
        fixture.done(&Actor::System, issue(&fixture, NAME));
        fixture.done(&ALPHA, edit_registrant(&fixture, |it| it.postal[0].city = "Delft".into()));
        assert!(opens_info());

        // The return of the old address brings no code back.
        for email in ["new@example.net".to_owned(), contact_data().email] {
            fixture.done(&ALPHA, edit_registrant(&fixture, |it| it.email = email));
            assert_eq!(fixture.refused(&BETA, take_over(NAME)), Refusal::AuthInfoWrong);
            assert!(!opens_info());
        }

        // This code is from the registrar.
        fixture.done(&BETA, take_over("other.test"));
    }
}

#[test]
fn a_code_from_the_registrants_page_ends_with_its_registrant_under_any_policy() {
    let fixture = with_name(&format!("{QUARANTINE}\nauthinfo_reset = false"));
    fixture.done(&Actor::System, issue(&fixture, NAME));
    fixture.done(&ALPHA, edit_domain(NAME, |it| it.registrant = Some("tec-1".into())));
    assert_eq!(fixture.refused(&BETA, take_over(NAME)), Refusal::AuthInfoWrong);
}

#[test]
fn no_code_is_issued_for_the_variant_of_a_guarded_name() {
    let original = ascii(ORIGINAL);
    for (guard, reason) in [
        (open_case(new_case(Category::Dispute, &[&original], None)), "locked_or_disputed"),
        (statuses(&original, &["serverUpdateProhibited"], &[]), "status_prohibits"),
        (edit_domain(&original, |it| it.registrant = Some("reg-1".into())), "recent_registrant_change"),
    ] {
        let fixture = Fixture::at_level(7).with_contacts();
        let policy =
            Policy { registrant_page: true, registrant_authinfo: true, ..fixture.stored_tld("test").policy };
        fixture.operate(set_policy(&fixture, "test", policy));
        set_tables(&fixture, "test", &["de"], |policy| policy.variants = VariantPolicy::Registrant);
        let mut first = thick(&original);
        if reason == "recent_registrant_change" {
            first.registrant = Some("tec-1".into());
        }
        fixture.done(&ALPHA, create(first));
        fixture.done(&staff(), guard);
        fixture.done(&ALPHA, create(thick(VARIANT)));

        // Level 7 looks only at the variant itself.
        fixture.done(&Actor::System, issue(&fixture, VARIANT));
        fixture.operate(raise_level(8));
        assert_eq!(fixture.refused(&Actor::System, issue(&fixture, VARIANT)).reason(), reason);
    }
}
