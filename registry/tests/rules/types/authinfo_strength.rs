//! The strength that an authInfo needs, and what happens to a weaker one.

use crate::fixture::*;
use registry::{
    Command, Outcome, Refusal, Reply, contact,
    contact::ContactCreate,
    domain::DomainCreate,
    engine::feature_level,
    tld::{DataModel, Policy, TldCreate},
    types::authinfo::{AuthInfoStrength, MinStrength, NewAuthInfo},
};

/// What the modules for WHMCS and FOSSBilling send.
const FROM_BILLING_SYSTEM: &str = "Hk2!IFF9o6+ymYzf";

fn code(text: &str) -> NewAuthInfo {
    NewAuthInfo::new(&keys(), [1; 16], text).unwrap()
}

fn bits(text: &str) -> u8 {
    match code(text).strength {
        AuthInfoStrength::Estimated { bits, .. } => bits,
        other => panic!("{other:?}"),
    }
}

fn require(fixture: &Fixture, tld: &str, authinfo_bits: MinStrength, icann: bool) {
    let old = fixture.stored_tld(tld).policy;
    fixture.operate(set_policy(fixture, tld, Policy { authinfo_bits, icann, ..old }));
}

fn set(name: &str, text: &str) -> Command {
    edit_domain(name, |it| it.authinfo = Some(code(text)))
}

fn register(name: &str, text: &str) -> Command {
    create(DomainCreate { authinfo: code(text), ..domain(name) })
}

fn has_code(fixture: &Fixture, name: &str) -> bool {
    fixture.stored_domain(name).authinfo.is_some()
}

fn dropped(reply: Reply) -> Option<MinStrength> {
    match reply {
        Reply::DomainCreated { weak_authinfo, .. } | Reply::ContactCreated { weak_authinfo, .. } => {
            weak_authinfo
        }
        other => panic!("{other:?}"),
    }
}

#[test]
fn random_codes_of_the_advised_length_pass() {
    const MIXED: &[u8] = b"abcdefghijklmnopqrstuvwxyz0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ";
    let mut rng = test_support::Rng::new(1);
    let mut random = |length: usize, alphabet: &[u8]| -> String {
        (0..length).map(|_| char::from(*rng.choose(alphabet))).collect()
    };
    for (min, one_case, both_cases) in [(MinStrength::DEFAULT, 10, 9), (MinStrength::RFC_9154, 25, 22)] {
        let advice = format!(
            "use at least {one_case} random letters and digits, or {both_cases} with upper and lower case"
        );
        assert_eq!(min.to_string(), advice);
        let passes = |text: &String| Some(bits(text)) >= min.0;
        let mut refused = Vec::new();
        for (length, alphabet) in [(one_case, &MIXED[..36]), (one_case, MIXED), (both_cases, MIXED)] {
            let has_both = |text: &String| *text != text.to_lowercase() && *text != text.to_uppercase();
            let codes = (0..20_000)
                .map(|_| random(length, alphabet))
                .filter(|text| length == one_case || has_both(text));
            refused.extend(codes.filter(|text| !passes(text)));
        }
        // A few have a pattern by chance. One in 5,000 may, of a sample that is large enough to tell.
        assert!(refused.len() <= 12, "{refused:?}");
        assert!(!passes(&random(one_case - 1, &MIXED[..36])) && !passes(&random(both_cases - 1, MIXED)));
    }
}

#[test]
fn patterns_are_weak_whatever_their_length() {
    let same = "a".repeat(300);
    let repeated = "aB3$".repeat(10);
    for text in [
        &same,
        &repeated,
        "abcdefghijklmnopqrstuvwxyz",
        "12345678901234567890",
        "9876543210zyxwvu",
        "qwertyuiop123456",
        "1q2w3e4r5t6y",
        "aaaabbbbccccdddd",
        "password123",
        "P@ssw0rd2024!",
        "Transfer1234!",
        "Test123!",
        "2fooBAR",
        "4711081542",
    ] {
        assert!(Some(bits(text)) < MinStrength::DEFAULT.0, "{text}: {}", bits(text));
    }
}

#[test]
fn a_create_drops_a_weak_code_and_an_update_refuses_it() {
    let fixture = Fixture::new();
    require(&fixture, "example", MinStrength::DEFAULT, false);
    assert_eq!(dropped(fixture.done(&ALPHA, register("a.example", "h7Kq2mZp9R"))), None);
    assert_eq!(dropped(fixture.done(&ALPHA, register("b.example", "2fooBAR"))), Some(MinStrength::DEFAULT));
    assert_eq!(dropped(fixture.done(&ALPHA, register("c.example", ""))), None);
    assert_eq!(
        ["a.example", "b.example", "c.example"].map(|name| has_code(&fixture, name)),
        [true, false, false]
    );
    let needed = MinStrength::DEFAULT;
    assert_eq!(fixture.refused(&ALPHA, set("b.example", "2fooBAR")), Refusal::AuthInfoWeak { needed });
    fixture.done(&ALPHA, set("b.example", FROM_BILLING_SYSTEM));
    assert!(has_code(&fixture, "b.example"));
}

#[test]
fn a_contract_with_icann_keeps_128_bits() {
    let fixture = Fixture::new();
    require(&fixture, "example", MinStrength::DEFAULT, true);
    let needed = MinStrength::RFC_9154;
    assert_eq!(dropped(fixture.done(&ALPHA, register("a.example", FROM_BILLING_SYSTEM))), Some(needed));
    assert_eq!(
        fixture.refused(&ALPHA, set("a.example", "h7Kq2mZp9RtW4bNcX3vLe")),
        Refusal::AuthInfoWeak { needed }
    );
    fixture.done(&ALPHA, set("a.example", "h7Kq2mZp9RtW4bNcX3vLeY"));
}

#[test]
fn an_existing_tld_keeps_its_rule() {
    let fixture = Fixture::new();
    let weak = Refusal::AuthInfoWeak { needed: MinStrength::LEGACY };
    assert!(weak.to_string().contains("at least 22 random characters"));
    assert_eq!(fixture.refused(&ALPHA, register("a.example", "h7Kq2mZp9RtW4bNcX3vLe")), weak);
    fixture.done(&ALPHA, register("a.example", "h7Kq2mZp9RtW4bNcX3vLeY"));
    assert_eq!(fixture.refused(&ALPHA, set("a.example", FROM_BILLING_SYSTEM)), weak);
    fixture.done(&ALPHA, set("a.example", "aB3$aB3$aB3$aB3$aB3$"));
}

#[test]
fn contacts_follow_the_strictest_tld_that_takes_contacts() {
    let fixture = Fixture::new();
    let new =
        |handle| create_contact(ContactCreate { authinfo: code(FROM_BILLING_SYSTEM), ..contact(handle) });
    assert_eq!(fixture.refused(&ALPHA, new("c-1")), Refusal::AuthInfoWeak { needed: MinStrength::LEGACY });
    // `example` is still "legacy", but takes no contacts
    require(&fixture, "test", MinStrength::DEFAULT, false);
    assert_eq!(dropped(fixture.done(&ALPHA, new("c-1"))), None);
    let policy = Policy { icann: true, data: DataModel::Registrar, ..Policy::for_new_tld() };
    fixture.operate(create_tld(TldCreate { name: "shop".into(), roid_suffix: "SHOP".into(), policy }));
    let needed = MinStrength::RFC_9154;
    assert_eq!(dropped(fixture.done(&ALPHA, new("c-2"))), Some(needed));
    let stored = |handle| contact::by_handle(&fixture.view(), handle).unwrap().unwrap().1.authinfo.is_some();
    assert_eq!(["c-1", "c-2"].map(stored), [true, false]);
    assert_eq!(
        fixture.refused(&ALPHA, edit_contact("c-2", |it| it.authinfo = Some(code(FROM_BILLING_SYSTEM)))),
        Refusal::AuthInfoWeak { needed }
    );
}

#[test]
fn a_contact_that_outlasts_its_tlds_takes_no_weak_code() {
    let fixture = Fixture::new();
    fixture.done(&ALPHA, create_contact(contact("c-1")));
    fixture.operate(set_policy(&fixture, "test", new_tld("test", DataModel::Minimum, &[], "TEST").policy));
    let update = edit_contact("c-1", |it| it.authinfo = Some(code("abc")));
    let weak = Refusal::AuthInfoWeak { needed: MinStrength::LEGACY };
    assert_eq!(fixture.refused(&ALPHA, update), weak);
}

#[test]
fn the_estimate_needs_its_level_and_an_earlier_rating_does_not() {
    let fixture = Fixture::at_level(1);
    let refusal = |command| {
        feature_level::refusal_for(&fixture.view(), &fixture.request(&operator(), command)).unwrap()
    };
    let too_early = Some(Refusal::LevelNeeded { needed: 3, level: 1 });
    assert_eq!(refusal(register("a.example", "a")), too_early);
    let authinfo = NewAuthInfo::for_import(&keys(), [1; 16], FROM_BILLING_SYSTEM).unwrap();
    let command = create(DomainCreate { authinfo, ..domain("a.example") });
    assert_eq!(refusal(command.clone()), None);
    let outcome = fixture.run(&ALPHA, command);
    assert_eq!(outcome, Outcome::Refused(Refusal::AuthInfoWeak { needed: MinStrength::LEGACY }));
    assert_eq!(storage::codec::level_of(&outcome), 1);
}
