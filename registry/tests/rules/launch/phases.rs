//! Which phase is running, and what a policy may say about phases.

use super::*;
use crate::{billing::charges::token, idn_variants::set_tables};
use registry::{
    Outcome, Refusal,
    billing::{
        PurchaseTerms, TokenHash, TokenTerms,
        pricing::fee_check::{FeeClient, FeeCommand, FeeQuery, check_fees},
    },
    tld::ReservationType,
};
use storage::codec;

pub fn refusals() -> Vec<Case> {
    let fixture = launched(&[row("landrush", "landrush", 0, 10), row("founders", "token", 10, 20)], "");
    let refused = |launch| fixture.refused(&ALPHA, register("shop", launch));
    let registration = LaunchCreate { object: Some(LaunchObject::Registration), ..in_phase("landrush") };
    let mut cases = vec![
        (
            refused(in_phase("sunrise")),
            Refusal::PhaseMismatch { sent: "sunrise".into(), actual: "landrush".into() },
        ),
        (
            refused(in_phase("claims")),
            Refusal::PhaseMismatch { sent: "claims".into(), actual: "landrush".into() },
        ),
        (
            refused(registration),
            Refusal::LaunchTypeMismatch { phase: "landrush".into(), takes_applications: true },
        ),
        (refused(LaunchCreate::default()), Refusal::ApplicationRequired { phase: "landrush".into() }),
    ];
    go_to(&fixture, 10);
    cases.push((refused(LaunchCreate::default()), Refusal::PhaseNeedsToken { phase: "founders".into() }));
    go_to(&fixture, 20);
    cases.push((
        refused(application()),
        Refusal::LaunchTypeMismatch { phase: "open".into(), takes_applications: false },
    ));
    cases
}

#[test]
fn nobody_gets_a_name_ahead_of_its_phase() {
    let rows = [
        row("sunrise", "start-date-sunrise", 1, 2),
        row("landrush", "landrush", 3, 4),
        row("pause", "closed", 4, 5),
        row("founders", "token", 5, 6),
        row("claims", "claims", 7, 9),
    ];
    let fixture = launched(&rows, "");
    let answer = |by: &Actor, request| match fixture.run(by, create(request)) {
        Outcome::Done(_) => "done",
        Outcome::Refused(refusal) => refusal.reason(),
        other => panic!("{other:?}"),
    };

    let closed = "phase_closed";
    let expected = [
        closed,
        "mark_required",
        closed,
        "application_required",
        closed,
        "phase_needs_token",
        closed,
        "done",
    ];
    for (number, expected) in (0..).zip(expected) {
        go_to(&fixture, number);
        let reserved = format!("nic{number}");
        fixture.operate(reserve_label(&reserved, ReservationType::Reserved));
        let answers = [
            answer(&ALPHA, domain(&format!("a{number}.example"))),
            answer(
                &operator(),
                DomainCreate { sponsor: Some("gamma".into()), ..for_alpha(&format!("b{number}")) },
            ),
            answer(&operator(), for_alpha(&reserved)),
        ];
        let of_staff = if expected == "phase_needs_token" { "done" } else { expected };
        assert_eq!(answers, [expected, of_staff, "done"], "day {number}");
    }
}

#[test]
fn a_phase_without_a_kind_has_no_rules_and_no_new_format() {
    let plain = ["landrush", "claims"]
        .into_iter()
        .zip([0, 1])
        .map(|(name, from)| row(name, "", from, from + 1).replace("kind = '', ", ""));
    let rows: Vec<_> = plain.collect();
    assert_eq!(codec::level_of(&with_phases(Policy::default(), &rows, "")), 1);

    let fixture = launched(&rows, "");
    fixture.done(&ALPHA, create(domain("shop.example")));
    go_to(&fixture, 1);
    fixture.done(&ALPHA, create(domain(&name(LISTED))));
    assert_eq!((funds(&fixture, &ALPHA), reported(&fixture).len()), ((7600, 0), 0));

    let old = Fixture::at_level(3);
    for command in [set_phases(&old, &landrush(), ""), register("shop", application())] {
        let refusal = feature_level::refusal_for(&old.view(), &old.request(&operator(), command)).unwrap();
        assert_eq!(refusal, Some(Refusal::LevelNeeded { needed: 4, level: 3 }));
    }
}

#[test]
fn a_policy_refuses_impossible_phases() {
    let errors = |rows: &[String], keys: &str| {
        let all = with_phases(Policy::default(), rows, keys).errors();
        all.into_iter().map(|error| error.must).collect::<Vec<_>>().join("\n")
    };
    for (phase, kind, days) in
        [("sunrise", "start-date-sunrise", 30), ("sunrise", "end-date-sunrise", 60), ("claims", "claims", 90)]
    {
        assert_eq!(errors(&[row(phase, kind, 0, days)], "icann = true"), "");
        assert_eq!(errors(&[row(phase, kind, 1, days)], ""), "");
        assert!(
            errors(&[row(phase, kind, 1, days)], "icann = true").contains(&format!("at least {days} days"))
        );
    }

    let [rush] = landrush();
    let claims = row("claims", "claims", 0, 90);
    let early = format!("early_access = {{ from = {}, hours = 24, EUR = ['9.00'] }}", day(9));
    assert_eq!(errors(&[rush.clone(), claims.clone()], ""), "");
    for (rows, keys, expected) in [
        (vec![claims.clone(), claims.clone()], "", "overlaps"),
        (vec![rush.clone(), row("other", "token", 9, 11)], "", "overlaps"),
        (vec![row("sunrise", "landrush", 0, 1)], "", "a kind of sunrise"),
        (vec![row("notices", "claims", 0, 1)], "", "only together"),
        (vec![row("two words", "token", 0, 1)], "", "letters, digits"),
        (vec![rush.replace('}', ", acceptance_hours = 48 }")], "", "acceptance_hours"),
        (vec![rush.replace('}', ", idn_only = true }")], "", "IDN tables"),
        (vec![rush.clone()], early.as_str(), "early_access"),
        (vec![claims], "price = [{ currency = 'EUR', phase = 'claims', create = '1.00' }]", "no prices"),
    ] {
        assert!(errors(&rows, keys).contains(expected), "{rows:?}: {}", errors(&rows, keys));
    }
}

#[test]
fn exported_phases_read_back_the_same() {
    let rows = [
        row("idn-release", "landrush", 0, 10).replace('}', ", idn_only = true }"),
        row("claims", "claims", 0, 90).replace('}', ", acceptance_hours = 48 }"),
    ];
    let policy = with_phases(Policy::default(), &rows, "");
    let (_, text) = policy.pairs().into_iter().find(|(key, _)| *key == "phases").unwrap();
    assert_eq!(with_phases(Policy::default(), &[text.trim_matches(['[', ']']).into()], ""), policy);
}

#[test]
fn claims_overlap_another_phase_and_have_its_prices() {
    let rows = [
        row("landrush", "landrush", 0, 10),
        row("founders", "token", 10, 20),
        row("claims", "claims", 0, 90),
    ];
    let prices =
        PRICES.replace("price = [", "price = [{ currency = 'EUR', phase = 'landrush', create = '20.00' },");
    let fixture = launched(&rows, &prices);

    let client = FeeClient { registrar: ALPHA.registrar().unwrap(), currency: None, token: None };
    let queries = [None, Some("claims"), Some("open")].map(|it| FeeQuery {
        command: FeeCommand::Create,
        period: None,
        phase: it.map(Into::into),
    });
    let fees = check_fees(&fixture.view(), &client, "shop.example", &queries).unwrap().fees;
    assert_eq!(Vec::from_iter(fees.iter().map(|fee| fee.lines[0].units)), [2000, 2000, 1200]);

    let both = PhaseName { name: Some("landrush".into()), ..phase("claims") };
    for sent in [phase("claims"), phase("landrush"), phase("open"), both] {
        submit(
            &fixture,
            &ALPHA,
            register(LISTED, LaunchCreate { phase: Some(sent), ..with_notice(notice()) }),
        );
    }
    assert_eq!(funds(&fixture, &ALPHA), (10_000, 8000));

    go_to(&fixture, 10);
    let custom = |name: &str| PhaseName { name: Some(name.into()), ..phase("custom") };
    assert!(launch::ensure_phase(&fixture.view(), "shop.example", &custom("founders")).is_ok());
    assert!(launch::ensure_phase(&fixture.view(), "shop.example", &custom("other")).is_err());
    fixture.operate(token(TokenTerms { labels: vec!["shop".into()], ..TokenTerms::default() }));
    let terms = PurchaseTerms { token: Some(TokenHash::new("open")), ..PurchaseTerms::default() };
    fixture.done(&BETA, register("shop", in_phase("claims")).with_terms(terms));
}

#[test]
fn a_running_tld_opens_its_idns_with_applications() {
    let fixture = launched(&[], "");
    let rows = [row("idn-release", "landrush", 1, 10).replace('}', ", idn_only = true }")];
    set_tables(&fixture, "example", &["de"], |policy| *policy = with_phases(policy.clone(), &rows, ""));
    fixture.done(&BETA, create(domain("before.example")));
    assert_eq!(fixture.refused(&ALPHA, create(domain(&name("straße")))).reason(), "phase_closed");

    go_to(&fixture, 1);
    let id = apply_for(&fixture, &ALPHA, "straße");
    fixture.done(&BETA, create(domain("during.example")));
    assert_eq!(fixture.refused(&operator(), create(for_alpha("strasse"))).reason(), "name_applied_for");
    go_to(&fixture, 10);
    assert_eq!(status(&fixture, id), ApplicationStatus::Allocated);
}

#[test]
fn a_landrush_that_would_end_in_an_outage_is_extended_with_the_phases_after_it() {
    let rows = [row("landrush", "landrush", 0, 20), row("founders", "token", 21, 30)];
    let fixture = launched(&rows, "outage_pause_hours = 12");
    let dates =
        || Vec::from_iter(fixture.stored_tld("example").policy.phases.iter().map(|it| [it.from, it.until]));

    go_to(&fixture, 2);
    assert_eq!(dates(), [[day(0), day(20)], [day(21), day(30)]], "enough time is left");
    go_to(&fixture, 22);
    assert_eq!(dates(), [[day(0), day(29)], [day(30), day(39)]]);
    apply_for(&fixture, &ALPHA, "shop");
}
