//! Rules for labels and registrants, and registration by approval.

use crate::{
    billing::charges::{PRICES, open, sell},
    fixture::*,
    idn_variants::{ascii, availability, register, set_tables, stored},
    refusals::{
        Case,
        domain_lifecycle::{delete, renew},
    },
};
use registry::{
    Actor, Command, Outcome, Refusal, Reply,
    billing::{self, Currency, Reconciliation},
    contact::{ContactData, IdentityCheck, IdentityKind, IdentityNumber},
    domain::{self, DomainCreate, DomainDecide},
    engine::feature_level,
    poll::queue,
    tld::{Policy, VariantPolicy},
    view::DasStatus,
};
use storage::codec;

fn with_keys(policy: Policy, keys: &str) -> Policy {
    crate::policy_from_toml::policy(policy, &keys.parse().unwrap(), &|_| None)
}

fn change_policy(fixture: &Fixture, zone: &str, keys: &str) -> Command {
    set_policy(fixture, zone, with_keys(fixture.stored_tld(zone).policy, keys))
}

#[test]
fn length_and_patterns_decide_about_labels() {
    let fixture = Fixture::new();
    fixture.done(&ALPHA, register("x.example"));
    let keys = r#"label_length = [2, 8]
        patterns = [{ match = "ok" }, { match = "..", status = "reserved" }, { match = ".*ss.*", status = "blocked" }]"#;
    set_tables(&fixture, "example", &["de"], |policy| *policy = with_keys(policy.clone(), keys));
    for (label, expected) in [
        ("x", DasStatus::Registered),
        ("y", DasStatus::Invalid),
        ("ä", DasStatus::Invalid),
        ("abcdefghi", DasStatus::Invalid),
        ("äbcdefgh", DasStatus::Free),
        ("ok", DasStatus::Free),
        ("nl", DasStatus::Reserved),
        ("öl", DasStatus::Reserved),
        ("kasse", DasStatus::Blocked),
        ("soße", DasStatus::Blocked),
    ] {
        assert_eq!(availability(&fixture, &format!("{label}.example")), expected, "{label}");
    }
    for name in ["y.example", "nl.example"] {
        fixture.operate(create(DomainCreate { sponsor: Some("alpha".into()), ..domain(name) }));
    }
}

#[test]
fn a_pattern_sets_the_price_class() {
    let fixture = Fixture::new();
    fixture.operate(sell(&fixture, PRICES));
    open(&fixture, "alpha", "EUR");
    fixture.operate(change_policy(
        &fixture,
        "example",
        r#"patterns = [{ match = ".*gold.*", class = "gold" }]"#,
    ));
    let refusal = fixture.refused(&ALPHA, register("marigolds.example"));
    assert!(matches!(&refusal, Refusal::FeeRequired { total, .. } if total.units == 50_000), "{refusal}");
}

#[test]
fn the_refusal_of_a_pattern_stores_no_words_of_a_library() {
    for (level, cause) in [(3, ": found open group without closing ')'"), (4, "")] {
        let fixture = Fixture::at_level(level);
        for (field, value, part) in [
            ("patterns", "[{ match = '(a', status = 'blocked' }]", "match"),
            ("registrant_identity", "{ business = '(a' }", "business"),
        ] {
            let command = change_policy(&fixture, "test", &format!("{field} = {value}"));
            let reason = format!("must have a regular expression in {part}{cause}");
            assert_eq!(
                fixture.refused(&operator(), command),
                Refusal::TldInvalid { field: field.into(), reason }
            );
        }
    }
}

#[test]
fn bad_patterns_are_refused_and_none_backtracks() {
    let errors = |row: &str| with_keys(Policy::default(), &format!("patterns = [{row}]")).errors().len();
    for row in [
        r#"{ match = "(" }"#,
        r#"{ match = "a)|(b" }"#,
        r#"{ match = "(a{900}){900}" }"#,
        r#"{ match = "a", class = "none" }"#,
    ] {
        assert_eq!(errors(row), 1, "{row}");
    }
    let policy = with_keys(Policy::default(), r#"patterns = [{ match = "(a+)+b", status = "blocked" }]"#);
    assert!(policy.errors().is_empty() && policy.pattern_for(&"a".repeat(63), None).is_none());
}

fn person(country: &str, identity: Option<(IdentityKind, &str)>) -> ContactData {
    let identity = identity.map(|(kind, number)| IdentityNumber { kind, number: number.into() });
    let mut data = ContactData { identity, ..contact_data() };
    data.postal[0].country = country.into();
    data
}

/// The command as the accepting node sends it.
fn checked(fixture: &Fixture, mut command: Command) -> Command {
    IdentityCheck::attach(&fixture.view(), &keys(), &mut command).unwrap();
    command
}

/// `test` takes registrants in NL and BE with a company number. `old.test` is from before these rules.
fn with_registrant_rules() -> Fixture {
    let fixture = Fixture::new().with_contacts();
    fixture.done(&ALPHA, create(thick("old.test")));
    let keys = "registrant_countries = ['BE', 'NL']\nregistrant_identity = { business = '[0-9]{8}' }";
    fixture.operate(change_policy(&fixture, "test", keys));
    for (handle, data) in [
        ("good", person("NL", Some((IdentityKind::Business, "12345678")))),
        ("abroad", person("US", Some((IdentityKind::Business, "12345678")))),
        ("private", person("NL", Some((IdentityKind::Personal, "12345678")))),
        ("longer", person("NL", Some((IdentityKind::Business, "123456789")))),
    ] {
        fixture.done(&ALPHA, create_contact(contact_of(handle, &data)));
    }
    fixture
}

fn register_for(registrant: &str) -> Command {
    create(DomainCreate { registrant: Some(registrant.into()), ..thick("new.test") })
}

pub fn refusals() -> Vec<Case> {
    let fixture = with_registrant_rules();
    fixture.operate(change_policy(&fixture, "example", "label_length = [3, 63]"));
    let no = |command| fixture.refused(&ALPHA, checked(&fixture, command));
    let missing = |handle: &str| Refusal::IdentityMissing { handle: handle.into(), kinds: "business".into() };
    let invalid = |handle: &str| Refusal::IdentityInvalid {
        handle: handle.into(),
        kind: IdentityKind::Business,
        pattern: "[0-9]{8}".into(),
    };
    vec![
        (no(register("ab.example")), Refusal::LabelLength { name: "ab.example".into(), min: 3, max: 63 }),
        (
            no(register_for("abroad")),
            Refusal::RegistrantCountry { handle: "abroad".into(), countries: "BE, NL".into() },
        ),
        (no(register_for("reg-1")), missing("reg-1")),
        (no(register_for("private")), missing("private")),
        (no(register_for("longer")), invalid("longer")),
        (no(edit_domain("old.test", |it| it.registrant = Some("longer".into()))), invalid("longer")),
        (
            fixture.refused(&operator(), decide("old.test", true)),
            Refusal::NotPendingCreate { name: "old.test".into() },
        ),
    ]
}

#[test]
fn labels_and_registrants_are_refused() {
    refusals().into_iter().for_each(|(actual, expected)| assert_eq!(actual, expected));
}

#[test]
fn a_registrant_cannot_leave_the_rules_by_an_update() {
    let fixture = with_registrant_rules();
    fixture.done(&ALPHA, checked(&fixture, register_for("good")));
    let change = |handle, data: ContactData| checked(&fixture, update_contact(&fixture, handle, &data));
    for (data, reason) in [
        (person("US", Some((IdentityKind::Business, "12345678"))), "registrant_country"),
        (person("NL", Some((IdentityKind::Business, "1"))), "identity_invalid"),
        (person("NL", None), "identity_missing"),
    ] {
        assert_eq!(fixture.refused(&ALPHA, change("good", data)).reason(), reason);
    }
    fixture.done(&ALPHA, change("good", person("BE", Some((IdentityKind::Business, "87654321")))));
    // a registrant from before the rules can correct other data, and other contacts are not concerned
    fixture.done(&ALPHA, change("reg-1", ContactData { voice: None, ..contact_data() }));
    fixture.done(&ALPHA, change("adm-1", person("US", None)));
}

#[test]
fn a_check_of_other_data_or_no_check_registers_nothing() {
    let fixture = with_registrant_rules();
    assert_eq!(fixture.run(&ALPHA, register_for("good")), Outcome::Superseded);
    let stale = checked(&fixture, register_for("good"));
    let bad = person("NL", Some((IdentityKind::Business, "1")));
    fixture.done(&ALPHA, checked(&fixture, update_contact(&fixture, "good", &bad)));
    assert_eq!(fixture.run(&ALPHA, stale), Outcome::Superseded);
}

#[test]
fn the_number_is_sealed_and_needs_the_upgrade() {
    let command =
        create_contact(contact_of("ada", &person("NL", Some((IdentityKind::Personal, "987654321")))));
    assert!(!codec::encode(&command).windows(9).any(|bytes| bytes == b"987654321"));
    let fixture = Fixture::at_level(2);
    let refusal = feature_level::refusal_for(&fixture.view(), &fixture.request(&ALPHA, command)).unwrap();
    assert_eq!(refusal, Some(Refusal::LevelNeeded { needed: 3, level: 2 }));
}

pub fn decide(name: &str, approve: bool) -> Command {
    Command::DomainDecide(DomainDecide { name: name.into(), approve, id: None })
}

/// Alpha has asked for `tax.example` for two years at 21.50 EUR, and has 100.00 EUR.
fn with_pending_create() -> Fixture {
    let fixture = Fixture::new();
    fixture.operate(sell(&fixture, PRICES));
    fixture.operate(change_policy(&fixture, "example", "pending_create_days = 10"));
    open(&fixture, "alpha", "EUR");
    open(&fixture, "beta", "EUR");
    fixture.done(&ALPHA, create_host("ns.elsewhere.invalid", &[]));
    let name_servers = name_servers(&["ns.elsewhere.invalid"]);
    let request =
        DomainCreate { period: years(2), name_servers, authinfo: strong(), ..domain("tax.example") };
    let (reply, _) = fixture.done(&ALPHA, create(request)).split_fees();
    assert!(
        matches!(reply, Reply::DomainCreatePending { until, .. } if until == START.plus_days(10)),
        "{reply:?}"
    );
    assert_eq!(balance_and_held(&fixture), (10_000, 2150));
    fixture
}

/// Alpha's account, which must agree with the journal.
#[track_caller]
fn balance_and_held(fixture: &Fixture) -> (i64, i64) {
    assert_eq!(Reconciliation::default().advance(&fixture.view()).unwrap(), Vec::<String>::new());
    let account =
        billing::account(&fixture.view(), ALPHA.registrar().unwrap(), Currency::parse("EUR").unwrap());
    account.unwrap().map(|account| (account.balance, account.held)).unwrap()
}

fn messages(fixture: &Fixture) -> Vec<String> {
    let all = queue::oldest(&fixture.view(), ALPHA.registrar().unwrap(), 10).unwrap();
    all.iter().map(|(_, message)| message.to_string()).filter(|text| text.contains("registration")).collect()
}

#[test]
fn a_pending_create_holds_the_name_and_nothing_else_works() {
    let fixture = with_pending_create();
    assert_eq!(availability(&fixture, "tax.example"), DasStatus::Registered);
    assert!(stored(&fixture, "tax.example").unwrap().delegation().is_none());
    let pending = Refusal::StatusProhibits { name: "tax.example".into(), status: "pendingCreate".into() };
    for (by, command) in [
        (ALPHA, renew("tax.example", "2028-01-01", 1)),
        (ALPHA, edit_domain("tax.example", |it| it.authinfo = Some(strong()))),
        (ALPHA, create_host("ns.tax.example", &["208.77.190.196"])),
        (BETA, request_transfer("tax.example")),
    ] {
        assert_eq!(fixture.refused(&by, command), pending);
    }
    assert_eq!(fixture.refused(&ALPHA, decide("tax.example", true)), Refusal::NotOperator);
    assert_eq!(fixture.refused(&operator(), decide("tax.example", false)), Refusal::ReasonMissing);
    let too_dear = create(DomainCreate { period: years(9), ..domain("big.example") });
    assert_eq!(fixture.refused(&ALPHA, too_dear).reason(), "no_funds");
}

#[test]
fn an_approval_begins_the_term_at_the_reserved_price() {
    let fixture = with_pending_create();
    fixture.advance(8 * DAY);
    fixture.operate(sell(&fixture, &PRICES.replace("12.00", "11.00")));
    fixture.operate(decide("tax.example", true));
    let approved = stored(&fixture, "tax.example").unwrap();
    assert_eq!((approved.created, approved.expiry), (fixture.now(), fixture.now().plus_years(2)));
    assert!(approved.delegation().is_some() && domain::pending_creates(&fixture.view()).next().is_none());
    assert_eq!(balance_and_held(&fixture), (7850, 0));
    assert_eq!(messages(&fixture), ["the registration of tax.example was approved"]);
    // so does the add grace period
    fixture.advance(4 * DAY);
    fixture.done(&ALPHA, delete("tax.example"));
    assert_eq!(balance_and_held(&fixture), (10_000, 0));
}

#[test]
fn every_other_end_frees_the_name_and_the_money() {
    let rejected =
        "the registration of tax.example was rejected; nothing was charged; reason: not a public body";
    let timed_out =
        "the registration of tax.example was not approved before its deadline; nothing was charged";
    let staff = operator().with_reason("not a public body");
    for (days, by, command, expected) in [
        (1, staff.clone(), decide("tax.example", false), vec![rejected]),
        (1, staff.clone(), delete("tax.example"), vec![rejected]),
        (1, staff, move_all("alpha", "beta"), vec![rejected]),
        (1, ALPHA, delete("tax.example"), vec![]),
        (10, Actor::System, Command::Tick { limit: 10 }, vec![timed_out]),
    ] {
        let fixture = with_pending_create();
        fixture.advance(days * DAY);
        while matches!(fixture.done(&by, command.clone()), Reply::RegistrarMoved { more: true, .. }) {}
        assert_eq!(availability(&fixture, "tax.example"), DasStatus::Free, "{command:?}");
        assert_eq!(balance_and_held(&fixture), (10_000, 0));
        assert_eq!(messages(&fixture), expected);
        assert!(domain::pending_creates(&fixture.view()).next().is_none());
    }
}

/// Variants, approvals, transfers and changes of tables in any order: no command meets a defect, the reserved money adds
/// up, and all variants of a name have one owner.
#[test]
fn random_histories_keep_variants_with_one_owner() {
    let names =
        ["maße", "masse", "maßß", "massß", "maßss", "massss"].map(|label| ascii(&format!("{label}.example")));
    let mut pairs = 0;
    let mut rng = test_support::Rng::new(test_support::seed());
    for _ in 0..20 {
        let fixture = with_pending_create();
        set_tables(&fixture, "example", &["de"], |policy| policy.variants = VariantPolicy::Registrant);
        for _ in 0..80 {
            let name = &names[rng.index(names.len())];
            let by = [ALPHA, BETA][rng.index(2)].clone();
            let sponsor = stored(&fixture, name).map_or(ALPHA, |domain| Actor::Registrar(domain.sponsor));
            let (by, command) = match rng.index(12) {
                0..4 => (by, register(name)),
                4..7 => (operator().with_reason("test"), decide(name, rng.index(5) > 0)),
                7 => (by, request_transfer(name)),
                8 => (sponsor, delete(name)),
                9 => (operator(), move_domain(name, "beta")),
                10 => (
                    operator(),
                    change_policy(
                        &fixture,
                        "example",
                        &format!("pending_create_days = {}", rng.index(2) * 9),
                    ),
                ),
                _ => {
                    fixture.advance(DAY * rng.index(8) as i64);
                    (Actor::System, Command::Tick { limit: 50 })
                }
            };
            assert_ne!(fixture.run(&by, command), Outcome::Internal);
            for set in [&names[..2], &names[2..]] {
                let domains: Vec<_> = set.iter().filter_map(|name| stored(&fixture, name)).collect();
                assert!(domains.windows(2).all(|pair| pair[0].has_owner_of(&pair[1])), "{domains:#?}");
                pairs += usize::from(domains.len() > 1);
            }
        }
        balance_and_held(&fixture);
    }
    test_support::assert_reached(pairs > 20, "over 20 states with registered variants");
}
