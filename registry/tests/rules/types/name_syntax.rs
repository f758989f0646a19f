//! Tests names: which texts are valid, how they relate to TLDs, and how real labels are classified.

use crate::fixture::*;
use proptest::{collection::vec, prelude::*};
use registry::{
    Actor, DomainName, Refusal,
    domain::check,
    tld,
    tld::{DataModel, NameLocation},
    types::domain_name::{LABEL_MAX, LabelForm, NAME_MAX, NameError, label_form},
    view::{DasStatus, ViewCache, das},
};
use std::collections::BTreeMap;

/// A name may end with a dot.
fn without_dot(text: &str) -> &str {
    text.strip_suffix('.').unwrap_or(text)
}

/// The rules of RFC 1035 and RFC 1123, written independently.
fn is_name(text: &str) -> bool {
    let text = without_dot(text);
    let labels: Vec<&str> = text.split('.').collect();
    let ldh = |c: char| c.is_ascii_alphanumeric() || c == '-';
    text.len() <= NAME_MAX
        && labels.iter().all(|l| (1..=LABEL_MAX).contains(&l.len()) && l.chars().all(ldh))
        && labels.iter().all(|l| !l.starts_with('-') && !l.ends_with('-'))
        && labels.last().is_some_and(|l| l.chars().any(|c| !c.is_ascii_digit()))
}

fn label() -> impl Strategy<Value = String> {
    prop_oneof![
        6 => "[a-zA-Z0-9-]{1,8}",
        2 => "[ab-]{1,3}",
        1 => "[a-z0-9]{60,66}",
        1 => "[0-9]{1,3}",
        1 => "[a-z._!é ]{0,4}",
    ]
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(512))]

    #[test]
    fn parse_takes_names_and_folds_them(labels in vec(label(), 1..6)) {
        let text = labels.join(".");
        match DomainName::parse(&text) {
            Ok(name) => {
                prop_assert!(is_name(&text), "{text:?} was taken");
                prop_assert_eq!(name.as_str(), without_dot(&text).to_ascii_lowercase());
                prop_assert_eq!(DomainName::parse(name.as_str()), Ok(name.clone()));
                prop_assert_eq!(name.suffixes().count(), name.labels().count());
                prop_assert_eq!(name.suffixes().next(), Some(name));
            }
            Err(_) => prop_assert!(!is_name(&text), "{text:?} was refused"),
        }
    }

    #[test]
    fn no_text_makes_parse_panic(text in ".{0,40}") {
        let parsed = DomainName::parse(&text);
        prop_assert_eq!(parsed.is_ok(), is_name(&text));
        let form = label_form(&text);
        prop_assert_eq!(form == LabelForm::Plain, text.as_bytes().get(2..4) != Some(b"--"));
    }

    #[test]
    fn long_names(sizes in vec(1..=63usize, 1..8)) {
        let text = sizes.iter().map(|n| "a".repeat(*n)).collect::<Vec<_>>().join(".");
        let error = if text.len() > NAME_MAX { Some(NameError::TooLong) } else { None };
        prop_assert_eq!(DomainName::parse(&text).err(), error);
    }

    /// The punycode form of any lower-case word outside ASCII must be an A-label. With one more letter, it must not be.
    #[test]
    fn a_labels_are_what_encoding_gives(word in "[a-z]{0,5}[àéîöüñçß日本語кот]{1,4}[a-z]{0,5}") {
        let encoded = format!("xn--{}", idna::punycode::encode_str(&word).unwrap());
        prop_assert_eq!(label_form(&encoded), LabelForm::ALabel, "{}", encoded);
        let form = label_form(&format!("{encoded}-"));
        prop_assert_eq!(form, LabelForm::FakeALabel);
    }

    /// Whatever follows `xn--`: an A-label must decode, and encode back to itself.
    #[test]
    fn an_a_label_is_its_own_round_trip(tail in "[a-z0-9-]{1,20}[a-z0-9]") {
        let label = format!("xn--{tail}");
        let decoded = idna::punycode::decode_to_string(&tail);
        if label_form(&label) == LabelForm::ALabel {
            let text = decoded.unwrap();
            prop_assert!(!text.is_ascii());
            prop_assert_eq!(idna::punycode::encode_str(&text).unwrap(), tail);
        } else {
            prop_assert_eq!(label_form(&label), LabelForm::FakeALabel);
        }
    }
}

proptest! {
    // Each case needs a registry.
    #![proptest_config(ProptestConfig::with_cases(test_support::by_size(64, 256)))]

    /// For any set of TLDs and any name, the longest matching TLD must decide.
    #[test]
    fn longest_tld_decides(zones in vec(vec("[ab]", 1..4), 1..5), name in vec("[abc]", 1..6)) {
        let fixture = Fixture::empty();
        fixture.operate(create_repository("main", "NAMINGO"));
        let mut taken: Vec<String> = Vec::new();
        for labels in zones {
            let zone_name = labels.join(".");
            let command = create_tld(new_tld(&zone_name, DataModel::Minimum, &[], "Z"));
            if let registry::Outcome::Done(_) = fixture.run(&operator(), command) {
                taken.push(zone_name);
            }
        }
        prop_assert!(!taken.is_empty());
        let text = name.join(".");
        let matching = |z: &&String| text == **z || text.ends_with(&format!(".{z}"));
        let longest = taken.iter().filter(matching).max_by_key(|z| z.len());
        let name = DomainName::parse(&text).unwrap();
        let location = tld::locate(&fixture.view(), &name).unwrap();
        match (location, longest) {
            (NameLocation::Foreign, None) => {}
            (NameLocation::Tld { tld_name: zone }, Some(longest)) => prop_assert_eq!((zone.as_str(), &text), (&**longest, longest)),
            (NameLocation::Registrable { tld_name: zone, name: registrable, .. }, Some(longest)) => {
                prop_assert_eq!((zone.as_str(), &registrable), (&**longest, &name));
                prop_assert_eq!(name.labels().count(), zone.labels().count() + 1);
                // a TLD can't be below a registrable name
                let below = format!(".{text}");
                prop_assert!(!taken.iter().any(|z| z.ends_with(&below)), "{text} is above a zone of {taken:?}");
            }
            (NameLocation::Below { domain, .. }, Some(longest)) => {
                let zone = domain.parent().unwrap();
                prop_assert_eq!(zone.as_str(), longest);
                let end = format!(".{domain}");
                prop_assert!(text.ends_with(&end));
            }
            (location, longest) => prop_assert!(false, "{text} stands {location:?}, the longest zone is {longest:?}"),
        }
    }
}

#[test]
fn tld_inside_a_tld() {
    let fixture = Fixture::new().with_contacts();
    fixture.done(&ALPHA, create(thick("shop.test")));
    fixture.operate(create_tld(new_tld("co.test", DataModel::Minimum, &[], "CO")));
    fixture.operate(create_tld(new_tld("deep.co.test", DataModel::Minimum, &[], "DEEP")));
    for text in ["a.co.test", "a.deep.co.test"] {
        fixture.done(&ALPHA, create(domain(text)));
        fixture.done(&ALPHA, create_host(&format!("ns1.{text}"), &["208.77.190.196"]));
    }
    for text in ["co.test", "deep.co.test", "x.a.co.test", "x.shop.test"] {
        let refused = fixture.refused(&ALPHA, create(thick(text)));
        assert_eq!(refused, Refusal::NotRegistrable { name: text.into() });
    }
    let words = ["co.test", "b.co.test", "shop.test", "x_.test", "b.invalid"]
        .map(|n| das(&fixture.view(), n).unwrap());
    use DasStatus::*;
    assert_eq!(words, [Invalid, Free, Registered, Invalid, Invalid]);
}

#[test]
fn parent_tld_does_not_claim_names_of_inner_tlds() {
    let fixture = Fixture::new();
    fixture.operate(create_tld(new_tld("co.shop", DataModel::Minimum, &[], "CO")));
    fixture.done(&ALPHA, create(domain("a.co.shop")));
    fixture.done(&ALPHA, create_host("ns1.a.co.shop", &["208.77.190.196"]));
    fixture.operate(create_tld(new_tld("shop", DataModel::Minimum, &[], "SHOP")));
    fixture.done(&BETA, create(domain("b.shop")));
    let location = tld::locate(&fixture.view(), &DomainName::parse("ns1.a.co.shop").unwrap()).unwrap();
    assert_eq!(location.superordinate_domain().unwrap().as_str(), "a.co.shop");
}

/// The shared test data, which is next to the checkout.
fn real_labels() -> Option<String> {
    Some(std::fs::read_to_string(test_support::shared("data/real-labels.txt")?).unwrap())
}

#[test]
fn real_labels_are_taken_or_refused_for_a_stated_reason() {
    let Some(text) = real_labels() else { return };
    let view = Fixture::new().view();
    let kept = ViewCache::default();
    let mut reasons: BTreeMap<&str, usize> = BTreeMap::new();
    for label in text.lines() {
        let answer = check::availability(&view, &kept, &Actor::System, &format!("{label}.example")).unwrap();
        let reason = answer.as_ref().map_or("free", Refusal::reason);
        *reasons.entry(reason).or_default() += 1;
        let is_idn = matches!(reason, "idn_unsupported" | "fake_a_label");
        assert_eq!(label.starts_with("xn--"), is_idn, "{label}: {reason}");
    }
    let count = |reason| reasons.get(reason).copied().unwrap_or(0);
    assert_eq!(count("idn_unsupported") + count("fake_a_label"), 841, "{reasons:?}");
    assert_eq!(reasons.values().sum::<usize>(), text.lines().count());
    println!("{reasons:?}");
}
