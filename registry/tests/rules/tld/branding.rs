//! Tests the registry's name, colour and logo.

use crate::fixture::*;
use registry::{
    Command, Outcome, Refusal,
    tld::branding::{Branding, BrandingSet, Logo},
};

#[test]
fn staff_set_a_branding_with_a_readable_color() {
    let fixture = Fixture::new();
    let logo = Logo::from_bytes(b"\x89PNG".to_vec());
    let branding = |color: &str| Branding {
        name: Some("Example NIC".into()),
        color: Some(color.into()),
        logo: logo.clone(),
    };
    let set = |branding| Command::BrandingSet(Box::new(BrandingSet { branding }));
    assert_eq!(fixture.refused(&ALPHA, set(branding("#0b6b4f"))), Refusal::NotOperator);
    assert!(matches!(fixture.run(&operator(), set(branding("#ffff00"))), Outcome::Refused(_)));
    for wanted in [branding("#0b6b4f"), Branding::default()] {
        fixture.operate(set(wanted.clone()));
        assert_eq!(Branding::load(&fixture.view()).unwrap(), wanted);
    }
}
