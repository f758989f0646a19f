//! A code or an approval covers only what it was given for.

use super::{
    keys::{QUARANTINE, with_name},
    *,
};
use registry::domain::info::authinfo_of;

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
