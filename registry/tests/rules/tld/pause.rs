//! A pause of a TLD moves its harmful deadlines, and nothing else.

use crate::{
    billing::charges::{open, sell},
    cases::{new_case, open_case},
    domain::{
        expiry::{drop_list, holding, run_until},
        registration_rules::decide,
    },
    fixture::*,
    refusals::{
        Case,
        domain_lifecycle::{delete, renew, restore, transfer, valid_proof},
        registrant_verification::verifying,
    },
};
use registry::{
    Actor, Command, HOUR_MS, Refusal, RegistrarId, Timestamp,
    billing::Money,
    cases::{Category, Measure},
    domain::{
        Domain, DomainCreate, DomainStage, NameCondition, RestoreOp, TransferOp, find_effective, name_state,
    },
    integrity,
    poll::{message::PollMessage, queue},
    tld::{DataModel, DropHour, PendingState, Policy, TldCreate, TldPause},
    view,
};

const PRICES: &str = r#"currencies = ["EUR"]
    price = [{ currency = "EUR", create = "12.00", renew = "9.50", transfer = "9.50", restore = "60.00" }]"#;

pub fn pause(tld: &str, until: Timestamp) -> Command {
    Command::TldPause(TldPause { name: tld.into(), until, inner: [].into() })
}

pub fn random(object: usize, view: &storage::View) -> Command {
    pause(["example", "test"][object % 2], view::state_time(view).plus_days(25))
}

fn staff() -> Actor {
    operator().with_reason("flood")
}

fn day(number: u16) -> Timestamp {
    START.plus_days(number)
}

fn found(fixture: &Fixture, domain: &str) -> Option<Domain> {
    find_effective(&fixture.view(), &name(domain)).unwrap()
}

fn conditions(fixture: &Fixture, domain: &str) -> Vec<(NameCondition, Option<Timestamp>)> {
    name_state(&fixture.view(), &name(domain)).unwrap().conditions
}

fn balance(fixture: &Fixture) -> i64 {
    view::paged_lists::primary_account(&fixture.view(), RegistrarId(3)).unwrap().unwrap().1.balance
}

/// On day 370, the names that begin with `kept` and with `lost` are in every state, each with a deadline within a week.
fn in_every_state() -> Fixture {
    let fixture = Fixture::new();
    for registrar in ["alpha", "beta"] {
        open(&fixture, registrar, "EUR");
    }
    fixture.operate(record_payment("alpha", Money::parse("900.00 EUR").unwrap(), "more"));
    fixture.done(&staff(), sell(&fixture, PRICES));
    fixture.done(&staff(), set_policy(&fixture, "example", holding(fixture.stored_tld("example").policy)));
    let policy = Policy { pending_create_days: 5, ..Policy::default() };
    fixture.operate(create_tld(TldCreate { policy, ..new_tld("gov", DataModel::Minimum, &[], "GOV") }));
    fixture.done(&ALPHA, create_host("ns.x.invalid", &[]));

    let both = |at: u16, by: &Actor, name: &str, command: &dyn Fn(&str) -> Command| {
        run_until(&fixture, day(at));
        for fate in ["kept", "lost"] {
            fixture.done(by, command(&format!("{fate}-{name}")));
        }
    };
    let register = |number: u16| {
        let name_servers = name_servers(&["ns.x.invalid"]);
        move |name: &str| {
            let name_servers = name_servers.clone();
            create(DomainCreate { period: years(number), authinfo: strong(), name_servers, ..domain(name) })
        }
    };
    both(0, &ALPHA, "held.example", &register(1));
    for name in ["purge.example", "redemption.example", "report.example", "transfer.example"] {
        both(0, &ALPHA, name, &register(2));
    }
    both(10, &ALPHA, "expiring.example", &register(1));
    both(338, &ALPHA, "purge.example", &delete);
    both(345, &ALPHA, "redemption.example", &delete);
    both(360, &ALPHA, "report.example", &delete);
    both(368, &ALPHA, "report.example", &|name| restore(name, RestoreOp::Request));
    both(369, &BETA, "transfer.example", &request_transfer);
    both(369, &ALPHA, "pending.gov", &|name| create(domain(name)));
    run_until(&fixture, day(370));
    fixture
}

#[test]
fn no_name_is_lost_in_sixty_days_of_pause() {
    use NameCondition::*;
    // Without ticks, commands and views must run the overdue tasks themselves.
    for has_ticks in [true, false] {
        let fixture = in_every_state();
        let funds = balance(&fixture);
        let mut until = day(370);
        for today in 370..430 {
            fixture.set(day(today).plus_ms(HOUR_MS));
            fixture.heartbeat();
            while has_ticks && fixture.tick(500).1 {}
            if [370, 399, 428].contains(&today) {
                until = day(430.min(today + 30));
                for tld in ["example", "gov"] {
                    fixture.done(&staff(), pause(tld, until));
                }
            }

            let expiry = if today < 375 { (Expiring, Some(day(375))) } else { (ExpiredInZone, Some(until)) };
            assert_eq!(conditions(&fixture, "lost-expiring.example"), [expiry], "day {today}");
            for (domain, condition) in [
                ("lost-held.example", Expired),
                ("lost-purge.example", PendingDelete),
                ("lost-redemption.example", Redemption),
                ("lost-report.example", PendingRestore),
                ("lost-transfer.example", PendingTransfer),
                ("lost-pending.gov", PendingCreate),
            ] {
                assert_eq!(
                    conditions(&fixture, domain)[0],
                    (condition, Some(until)),
                    "{domain} on day {today}"
                );
            }
            let releases: Vec<_> = drop_list(&fixture).into_iter().map(|(_, at, _)| at).collect();
            assert_eq!(releases, [until, until, until.plus_days(5), until.plus_days(5)], "day {today}");
        }
        let expired = found(&fixture, "lost-expiring.example").unwrap();
        assert_eq!((expired.expiry, expired.delegation().is_some()), (day(375), true));
        assert_eq!(balance(&fixture), funds);

        fixture.done(&ALPHA, renew("kept-expiring.example", &day(375).date(), 1));
        fixture.done(&ALPHA, renew("kept-held.example", &day(365).date(), 1));
        fixture.done(&ALPHA, restore("kept-redemption.example", RestoreOp::Report));
        fixture.done(&ALPHA, restore("kept-report.example", RestoreOp::Report));
        fixture.done(&staff(), restore("kept-purge.example", RestoreOp::Report));
        fixture.done(&ALPHA, transfer("kept-transfer.example", TransferOp::Reject, valid_proof(), None));
        fixture.done(&staff(), decide("kept-pending.gov", true));
        assert_eq!(funds - balance(&fixture), 2 * 950 + 2 * 6000);

        run_until(&fixture, until);
        for name in ["expiring", "held", "redemption", "report", "purge", "transfer"] {
            let kept = found(&fixture, &format!("kept-{name}.example")).unwrap();
            assert_eq!((kept.stage, Some(kept.sponsor)), (DomainStage::Active, ALPHA.registrar()), "{name}");
        }
        for (domain, condition) in [
            ("lost-expiring.example", (Expired, Some(until.plus_days(10)))),
            ("lost-held.example", (Redemption, Some(until.plus_days(30)))),
            ("lost-report.example", (Redemption, Some(until.plus_days(30)))),
            ("lost-redemption.example", (PendingDelete, Some(until.plus_days(5)))),
        ] {
            assert_eq!(conditions(&fixture, domain), [condition], "{domain}");
        }
        assert_eq!(
            [found(&fixture, "lost-purge.example"), found(&fixture, "lost-pending.gov")],
            [None, None]
        );
        assert_eq!(Some(found(&fixture, "lost-transfer.example").unwrap().sponsor), BETA.registrar());
        assert_eq!(integrity::check_view(&fixture.view()).unwrap().findings, []);
    }
}

#[test]
fn renewals_commands_and_other_tlds_go_on() {
    let fixture = Fixture::new().with_contacts().with_domain("renews.example").with_domain("abuse.example");
    fixture.done(&ALPHA, create(thick("other.test")));
    run_until(&fixture, day(330));
    fixture.done(&ALPHA, delete("other.test"));
    run_until(&fixture, day(360));
    fixture.done(&staff(), pause("example", day(390)));

    fixture.done(&ALPHA, create(domain("typo.example")));
    fixture.done(&ALPHA, delete("typo.example"));
    fixture.done(&staff(), open_case(new_case(Category::Phishing, &["abuse.example"], Some(Measure::Hold))));
    run_until(&fixture, day(370));

    assert_eq!(found(&fixture, "renews.example").unwrap().expiry, START.plus_years(2));
    assert_eq!(conditions(&fixture, "abuse.example")[0].0, NameCondition::ServerHold);
    assert_eq!([found(&fixture, "typo.example"), found(&fixture, "other.test")], [None, None]);
}

#[test]
fn an_unverified_registrant_keeps_the_name_until_the_end() {
    let fixture = verifying(PendingState::In);
    fixture.done(&ALPHA, create(thick("a.test")));
    let state = || conditions(&fixture, "a.test")[0];
    assert_eq!(state().0, NameCondition::Unverified);

    run_until(&fixture, day(20));
    fixture.done(&staff(), pause("test", day(40)));
    assert_eq!(state(), (NameCondition::Unverified, Some(day(40))));
    run_until(&fixture, day(39));
    assert_eq!(state(), (NameCondition::Unverified, Some(day(40))));

    run_until(&fixture, day(65));
    assert_eq!(state(), (NameCondition::Suspended, Some(day(70))));
    fixture.done(&staff(), pause("test", day(90)));
    run_until(&fixture, day(89));
    assert_eq!(state(), (NameCondition::Suspended, Some(day(90))));
    run_until(&fixture, day(90));
    assert!(found(&fixture, "a.test").unwrap().stage.is_deleted());
}

#[test]
fn the_hour_of_release_applies_after_a_pause() {
    let fixture = Fixture::new().with_domain("a.example");
    fixture.operate(set_policy(
        &fixture,
        "example",
        Policy { drop_hour: DropHour(Some(14)), ..Policy::default() },
    ));
    run_until(&fixture, day(10));
    fixture.done(&ALPHA, delete("a.example"));
    run_until(&fixture, day(42));
    fixture.done(&staff(), pause("example", day(50)));

    let release = day(50).plus_ms(14 * HOUR_MS);
    assert_eq!(drop_list(&fixture), [("a.example".to_owned(), release, false)]);
    run_until(&fixture, release.plus_ms(-1));
    assert!(found(&fixture, "a.example").is_some());
    run_until(&fixture, release);
    assert_eq!(found(&fixture, "a.example"), None);
}

#[test]
fn an_outage_pauses_before_anything_overdue_runs() {
    for (hours, is_paused) in [(0, false), (49, false), (48, true)] {
        let fixture = Fixture::new().with_domain("a.example");
        run_until(&fixture, day(10));
        fixture.done(&ALPHA, delete("a.example"));
        run_until(&fixture, day(44));
        fixture.operate(set_policy(
            &fixture,
            "example",
            Policy { outage_pause_hours: hours, ..Policy::default() },
        ));

        // The purge falls into the outage, and the first command after it wants the name.
        fixture.set(day(46));
        if !is_paused {
            fixture.done(&BETA, create(domain("a.example")));
            continue;
        }
        assert!(matches!(fixture.refused(&BETA, create(domain("a.example"))), Refusal::Exists { .. }));
        assert_eq!(conditions(&fixture, "a.example")[0], (NameCondition::PendingDelete, Some(day(53))));
        assert_eq!(fixture.stored_tld("test").pause, None);
        let (_, message, _) = queue::first(&fixture.view(), RegistrarId(5)).unwrap().unwrap();
        assert_eq!(
            message.content,
            PollMessage::TldPaused { tld: "example".into(), until: day(53), is_outage: true }
        );

        (47..=53).for_each(|today| run_until(&fixture, day(today)));
        fixture.done(&BETA, create(domain("a.example")));
    }
}

#[test]
fn a_renewal_at_the_end_does_not_wait_for_the_other_names() {
    let fixture = Fixture::new().with_contacts();
    let policy = Policy { loss_warnings: true, ..holding(fixture.stored_tld("test").policy) };
    fixture.operate(set_policy(&fixture, "test", policy));
    for n in 0..700 {
        fixture.done(&ALPHA, create(thick(&format!("n{n:03}.test"))));
    }
    run_until(&fixture, day(360));
    fixture.done(&staff(), pause("test", day(380)));
    run_until(&fixture, day(379));

    fixture.set(day(380));
    fixture.done(&ALPHA, renew("n699.test", &day(365).date(), 1));
    assert_eq!(fixture.stored_domain("n000.test").stage, DomainStage::Expired { until: day(380) });
}

pub fn refusals() -> Vec<Case> {
    let fixture = Fixture::new();
    let refused = |until| fixture.refused(&staff(), pause("example", until));
    let before = Refusal::PauseEnd { after: START, latest: day(30) };
    let mut cases = vec![
        (refused(day(30).plus_ms(1)), before.clone()),
        (refused(START), before),
        (fixture.refused(&operator(), pause("example", day(5))), Refusal::ReasonMissing),
        (fixture.refused(&ALPHA, pause("example", day(5))), Refusal::NotOperator),
    ];
    fixture.done(&staff(), pause("example", day(10)));
    cases.push((refused(day(9)), Refusal::PauseEnd { after: day(10), latest: day(30) }));
    cases
}

#[test]
fn a_pause_takes_the_listed_inner_tlds_along_and_shortens_none() {
    let fixture = Fixture::new();
    for inner in ["co.example", "or.example", "go.example"] {
        fixture.operate(create_tld(new_tld(inner, DataModel::Minimum, &[], "INNER")));
    }
    let with_inner = |until: u16, inner: &[&str]| {
        let inner = inner.iter().map(|text| name(text)).collect();
        Command::TldPause(TldPause { name: "example".into(), until: day(until), inner })
    };
    let ends = || {
        ["example", "co.example", "or.example", "go.example"]
            .map(|tld| fixture.stored_tld(tld).paused_until(START))
    };
    let messages = || queue::len(&fixture.view(), RegistrarId(3)).unwrap();
    let both = ["co.example", "or.example"];

    fixture.done(&staff(), pause("or.example", day(20)));
    fixture.done(&staff(), pause("example", day(10)));
    assert_eq!(ends(), [Some(day(10)), None, Some(day(20)), None]);

    for foreign in ["test", "example", "no.example"] {
        assert!(matches!(fixture.refused(&staff(), with_inner(12, &[foreign])), Refusal::NotFound { .. }));
    }
    assert!(matches!(fixture.refused(&staff(), with_inner(9, &both)), Refusal::PauseEnd { .. }));

    // The same end adds what was forgotten, but only once.
    let before = messages();
    fixture.done(&staff(), with_inner(10, &both));
    assert_eq!((ends(), messages() - before), ([Some(day(10)), Some(day(10)), Some(day(20)), None], 1));
    assert!(matches!(fixture.refused(&staff(), with_inner(10, &both)), Refusal::PauseEnd { .. }));

    fixture.done(&staff(), with_inner(25, &both));
    assert_eq!((ends(), messages() - before), ([Some(day(25)), Some(day(25)), Some(day(25)), None], 4));
}
