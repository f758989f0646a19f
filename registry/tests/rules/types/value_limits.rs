//! The limits of EPP and escrow apply to a registrar's new values, and every stored value has a valid form.

use crate::fixture::*;
use proptest::prelude::*;
use registry::{
    Refusal,
    registrar::{RegistrarUpdate, by_handle},
    tld::DataModel,
    types::value_limits::{ValueField, ValueLimit},
};

#[test]
fn only_new_values_are_checked_and_only_from_their_level() {
    let level = 4;
    let fixture = Fixture::at_level(level - 1);
    let alpha = || RegistrarUpdate { handle: "alpha".into(), ..Default::default() };
    let set_url = |url: &str| update_registrar(RegistrarUpdate { url: Some(Some(url.into())), ..alpha() });
    let tld = |name: &str| create_tld(new_tld(name, DataModel::Minimum, &[], &format!("{name}_")));
    fixture.operate(set_url("https://shop.example/100%"));
    fixture.operate(tld("early"));

    fixture.operate(raise_level(level));
    fixture.operate(update_registrar(RegistrarUpdate { name: Some("Renamed".into()), ..alpha() }));
    assert_eq!(
        fixture.refused(&operator(), set_url("https://shop.example/99%")),
        Refusal::ValueInvalid { field: ValueField::Url, limit: ValueLimit::Url }
    );
    assert_eq!(
        fixture.refused(&operator(), tld("late")),
        Refusal::ValueInvalid { field: ValueField::Roid, limit: ValueLimit::Suffix }
    );

    let profile = by_handle(&fixture.view(), "alpha").unwrap().unwrap().1.profile;
    assert_eq!(profile.url.as_deref(), Some("https://shop.example/100%"));
    assert_eq!(profile.valid_form().url.as_deref(), Some("https://shop.example/100%25"));
}

proptest! {
    #[test]
    fn a_valid_form_keeps_the_limits(text in "(https://a/)?[a1%#_:@é \t\u{1}\u{ffff}\\[-]{0,300}") {
        for field in [ValueField::Name, ValueField::PostalCode, ValueField::Phone, ValueField::Url, ValueField::Roid] {
            // A stored ROID has only word characters.
            let text = if field == ValueField::Roid { text.replace(['\u{1}', '\u{ffff}'], "") } else { text.clone() };
            prop_assert!(field.valid_form(text).is_none_or(|valid| field.check(&valid).is_none()), "{}", field);
        }
    }
}
