//! Measures, deadlines, intake and statistics of cases.

use super::*;
use crate::{
    auth::users::{add, grant, request_as_ada, staff},
    refusals::domain_lifecycle::{delete, restore},
    zone::publication::{publish, start},
};
use registry::{
    RegistrarId,
    auth::Role,
    cases::{self, CaseOutcome, CaseQueue, CaseState, MeasureKind, Reporter, statistics},
    contact::ValueHash,
    crypto::document::{self, Person},
    domain::{DomainCreate, DomainStage, RestoreOp, SecDns},
    engine::event::{Event, StaffAlert},
    host::HostDelete,
    types::time::Month,
    zone,
};

const LOCK: [&str; 3] = ["serverDeleteProhibited", "serverTransferProhibited", "serverUpdateProhibited"];

fn state(fixture: &Fixture, number: u64) -> CaseState {
    cases::by_number(&fixture.view(), number).unwrap().unwrap().state
}

fn alerts(fixture: &Fixture) -> Vec<StaffAlert> {
    let events = fixture.events().into_iter();
    events.filter_map(|event| if let Event::StaffAlert(it) = event { Some(*it) } else { None }).collect()
}

fn with_domains() -> Fixture {
    let fixture = Fixture::new();
    fixture.done(&ALPHA, create(domain("a.example")));
    fixture.done(&BETA, create(domain("b.example")));
    fixture
}

#[test]
fn staff_lift_only_their_own_statuses() {
    let fixture = with_domains();
    fixture.operate(statuses("a.example", &["serverHold"], &[]));
    fixture.operate(open_case(new_case(Category::Phishing, &["a.example"], Some(Measure::Hold))));
    assert_eq!(causes(&fixture, "a.example"), ["serverHold staff update", "serverHold case 1"]);
    fixture.operate(statuses("a.example", &[], &["serverHold"]));
    assert_eq!(causes(&fixture, "a.example"), ["serverHold case 1"]);

    // what staff set during a case outlives it
    fixture.operate(statuses("a.example", &["serverHold"], &[]));
    fixture.operate(close(1));
    assert_eq!(causes(&fixture, "a.example"), ["serverHold staff update"]);
}

#[test]
fn staff_lift_a_lock_of_which_they_set_only_a_part() {
    let fixture = with_domains();
    let unlock = || statuses("a.example", &[], &LOCK);
    fixture.operate(statuses("a.example", &["serverHold", LOCK[1]], &[]));
    let misspelt = statuses("a.example", &[], &[LOCK[1], "serverUpdateProhibitted"]);
    assert_eq!(fixture.refused(&operator(), misspelt).reason(), "absent");
    fixture.operate(unlock());
    assert_eq!(causes(&fixture, "a.example"), ["serverHold staff update"]);
    assert_eq!(fixture.refused(&operator(), unlock()).reason(), "absent");
}

#[test]
fn unhold_names_a_cause_that_is_not_stored() {
    let fixture = with_domains();
    let policy = registry::tld::Policy {
        at_expiry: registry::tld::AtExpiry::Hold,
        auto_renew_grace_days: 0,
        expired_hold_days: 30,
        ..Default::default()
    };
    fixture.operate(set_policy(&fixture, "example", policy));
    pass(&fixture, 366 * DAY);
    let refusal = fixture.refused(&operator(), statuses("a.example", &[], &["serverHold"]));
    assert!(matches!(&refusal, Refusal::StatusHeld { causes, .. } if causes == "expiry"), "{refusal}");
}

#[test]
fn replaced_name_servers_stay_linked_and_return() {
    let fixture = Fixture::new();
    fixture.done(&ALPHA, create_host("ns.own.invalid", &[]));
    let name_servers = name_servers(&["ns.own.invalid"]);
    let secdns = SecDns { ds: vec![ds(7)], ..SecDns::default() };
    fixture.done(&ALPHA, create(DomainCreate { name_servers, secdns, ..domain("a.example") }));
    fixture.done(&ALPHA, statuses("a.example", &["clientHold"], &[]));
    let before = fixture.stored_domain("a.example");
    fixture.operate(open_case(new_case(Category::Urs, &["a.example"], Some(redirect("urs.invalid")))));
    let during = fixture.stored_domain("a.example");
    assert!(during.delegation().is_some_and(|it| it.hosts != before.hosts && it.ds == [ds(99)]));

    let delete_host = Command::HostDelete(HostDelete { name: "ns.own.invalid".into() });
    assert_eq!(
        fixture.refused(&ALPHA, delete_host).reason(),
        Refusal::Linked { object: String::new(), domains: 1 }.reason()
    );
    // the registrar sponsors the provider's host, but can't take the domain back by renaming it
    assert_eq!(fixture.refused(&ALPHA, rename_host("urs.invalid", "mine.invalid")).code(), 2304);
    fixture.operate(close(1));
    assert_eq!(without_dates(fixture.stored_domain("a.example")), without_dates(before));
}

#[test]
fn a_saved_host_that_is_purged_does_not_return() {
    let fixture = Fixture::new();
    let policy = registry::tld::Policy {
        at_expiry: registry::tld::AtExpiry::Hold,
        auto_renew_grace_days: 0,
        ..Default::default()
    };
    fixture.operate(set_policy(&fixture, "example", policy));
    fixture.done(&BETA, create(domain("farm.example")));
    fixture.done(&BETA, create_host("ns.farm.example", &["208.77.190.196"]));
    let name_servers = name_servers(&["ns.farm.example"]);
    fixture.done(&ALPHA, create(DomainCreate { name_servers, period: years(3), ..domain("a.example") }));
    fixture.operate(open_case(new_case(Category::Botnet, &["a.example"], Some(redirect("sink.invalid")))));
    pass(&fixture, 420 * DAY);
    assert!(registry::domain::by_name(&fixture.view(), &name("farm.example")).unwrap().is_none());
    fixture.operate(close(1));
    assert!(fixture.stored_domain("a.example").hosts.is_empty());
}

#[test]
fn a_urs_lock_allows_the_delete_after_expiry_and_ends_with_the_purge() {
    let fixture = with_domains();
    fixture.operate(open_case(new_case(Category::Urs, &["a.example"], Some(Measure::Lock))));
    fixture.operate(open_case(new_case(Category::CourtOrder, &["b.example"], Some(Measure::Lock))));
    assert_eq!(fixture.refused(&ALPHA, delete("a.example")).code(), 2304);
    pass(&fixture, 366 * DAY);
    assert_eq!(fixture.refused(&BETA, delete("b.example")).code(), 2304);
    fixture.done(&ALPHA, delete("a.example"));
    pass(&fixture, 40 * DAY);

    // the next registration has nothing to do with the case
    fixture.done(&GAMMA, create(domain("a.example")));
    assert_eq!(fixture.refused(&operator(), measure(1, Measure::Hold)).reason(), "case_invalid");
    fixture.operate(statuses("a.example", &LOCK, &[]));
    fixture.operate(close(1));
    assert_eq!(causes(&fixture, "a.example"), LOCK.map(|status| format!("{status} staff update")));
}

#[test]
fn transfer_and_delete_need_two_users_and_stay() {
    let fixture = with_domains();
    let transfer = || Measure::Transfer { registrar: Some("gamma".into()), registrant: None };
    fixture.operate(add("ada", Role::Abuse));
    fixture.done(&staff("ada"), open_case(new_case(Category::Udrp, &["a.example"], Some(Measure::Lock))));
    fixture.done(&staff("ada"), open_case(new_case(Category::Malware, &["b.example"], Some(Measure::Hold))));
    for by in [operator(), staff("ada")] {
        assert_eq!(fixture.refused(&by, measure(1, transfer())), Refusal::TwoUsersRequired);
    }
    fixture.operate(add("bob", Role::Abuse));
    fixture
        .done(&staff("ada"), open_case(new_case(Category::CourtOrder, &["a.example"], Some(Measure::Lock))));
    assert_eq!(fixture.refused(&staff("ada"), measure(1, transfer())).reason(), "status_held");
    fixture.done(&staff("ada"), close(3));
    fixture.done(&BETA, create_host("ns.b.example", &[]));
    for (number, measure) in [(1, measure(1, transfer())), (2, measure(2, Measure::Delete))] {
        assert_eq!(fixture.refused(&staff("ada"), measure.clone()), Refusal::ApprovalRequired);
        fixture.done(&staff("bob"), grant(request_as_ada(&fixture, measure)));
        fixture.done(&staff("ada"), close(number));
    }
    let moved = fixture.stored_domain("a.example");
    assert_eq!((Some(moved.sponsor), moved.statuses.is_empty()), (GAMMA.registrar(), true));
    assert!(matches!(fixture.stored_domain("b.example").stage, DomainStage::PendingDelete { .. }));
    assert_eq!(fixture.refused(&BETA, restore("b.example", RestoreOp::Request)).code(), 2304);
}

#[test]
fn a_referral_returns_with_the_last_answer_or_at_its_deadline() {
    let fixture = with_domains();
    for _ in 0..2 {
        let refer = Some(Measure::Refer { hours: 48 });
        fixture.operate(open_case(new_case(Category::Spam, &["a.example", "b.example"], refer)));
    }
    assert_eq!(fixture.refused(&GAMMA, act(1, CaseAction::Answer)), cases::not_found(1));
    assert_eq!(fixture.refused(&ALPHA, close(1)), Refusal::NotOperator);
    for (by, number) in [(ALPHA, 1), (ALPHA, 2), (BETA, 1)] {
        assert_eq!(state(&fixture, number), CaseState::Referred);
        fixture.done(&by, act(number, CaseAction::Answer));
    }
    pass(&fixture, 48 * HOUR);
    assert_eq!([1, 2].map(|number| state(&fixture, number)), [CaseState::Answered, CaseState::Unanswered]);
    assert_eq!(alerts(&fixture), [StaffAlert::CaseUnanswered { case: 2 }]);
    assert_eq!(cases::queued(&fixture.view(), CaseQueue::Staff).count(), 2);
}

#[test]
fn an_open_urs_order_alerts_after_12_and_24_hours() {
    let fixture = with_domains();
    for _ in 0..2 {
        fixture.operate(open_case(new_case(Category::Urs, &["a.example"], None)));
    }
    fixture.operate(measure(2, Measure::Lock));
    let alert = StaffAlert::CaseDeadline { case: 1, category: Category::Urs, due: START.plus_ms(DAY) };
    for (wait, count) in [(12 * HOUR - 1, 0), (1, 1), (12 * HOUR, 2), (9 * DAY, 2)] {
        pass(&fixture, wait);
        assert_eq!(alerts(&fixture), vec![alert.clone(); count]);
    }
}

#[test]
fn an_order_waits_for_staff_until_each_domain_has_a_measure() {
    let fixture = with_domains();
    let waiting = || cases::queued(&fixture.view(), CaseQueue::UrsOrders).count();
    let lock = |name: &str| {
        let order =
            cases::MeasureOrder { measure: Measure::Lock, names: vec![name.into()], approves_shrink: false };
        act(1, CaseAction::Measure(order))
    };
    fixture.operate(open_case(new_case(Category::Urs, &["a.example"], Some(Measure::Lock))));
    assert_eq!(waiting(), 0);
    fixture.done(&GAMMA, create(domain("added.example")));
    let names = vec!["b.example".into(), "added.example".into()];
    fixture.operate(act(1, CaseAction::AddDomains { names }));
    for name in ["b.example", "added.example"] {
        assert_eq!(waiting(), 1);
        fixture.operate(lock(name));
    }
    assert_eq!(waiting(), 0);
}

#[test]
fn an_order_cannot_lock_a_deleted_domain() {
    let fixture = with_domains();
    pass(&fixture, 30 * DAY);
    fixture.done(&ALPHA, delete("a.example"));
    fixture.operate(open_case(new_case(Category::CourtOrder, &["a.example"], None)));
    assert!(fixture.refused(&operator(), measure(1, Measure::Lock)).to_string().contains("restore it first"));
}

#[test]
fn a_feed_reports_a_registration_once_and_holds_nothing() {
    let fixture = with_domains();
    fixture.done(&Actor::System, feed("one", &["a.example", "a.example", "free.example"]));
    fixture.done(&Actor::System, feed("two", &["a.example"]));
    assert_eq!(cases::by_number(&fixture.view(), 1).unwrap().unwrap().history.len(), 2);
    assert!(fixture.stored_domain("a.example").statuses.is_empty());
    fixture.operate(close(1));
    fixture.done(&Actor::System, feed("one", &["a.example"]));
    assert_eq!(cases::newest(&fixture.view()).unwrap(), 1);
    fixture.done(&ALPHA, delete("a.example"));
    fixture.done(&BETA, create(domain("a.example")));
    fixture.done(&Actor::System, feed("one", &["a.example"]));
    assert_eq!(cases::newest(&fixture.view()).unwrap(), 2);
}

#[test]
fn public_reports_are_limited_and_their_reporters_erased() {
    let fixture = with_domains();
    let report = |measure| {
        let person = document(&Person { email: "rita@example.net".into(), ..Person::default() });
        let reporter =
            Reporter { person, hashes: ValueHash::of_address(&keys(), "rita@example.net").unwrap() };
        open_case(DomainCaseOpen {
            reporter: Some(reporter),
            ..new_case(Category::Phishing, &["a.example"], measure)
        })
    };
    assert_eq!(fixture.refused(&Actor::System, report(Some(Measure::Hold))), Refusal::NotOperator);
    for _ in 0..10 {
        fixture.done(&Actor::System, report(None));
    }
    assert_eq!(fixture.refused(&Actor::System, report(None)), Refusal::TooManyRequests { max: 10 });
    let reporter = cases::by_number(&fixture.view(), 1).unwrap().unwrap().reporter.unwrap();
    fixture.operate(close(1));
    fixture.done(&Actor::System, report(None));
    for (wait, is_kept) in [(364 * DAY, true), (DAY, false)] {
        pass(&fixture, wait);
        assert_eq!(document::by_id(&fixture.view(), reporter).unwrap().is_some(), is_kept);
    }
}

#[test]
fn many_holds_are_withheld_unless_they_are_approved() {
    let names: Vec<String> = (0..40).map(|n| format!("n{n}.example")).collect();
    for (approves_shrink, delegations) in [(false, 50), (true, 10)] {
        let (fixture, mut follower) = start(50);
        assert_eq!(zone::removals_left(&fixture.view(), &name("example"), fixture.now()).unwrap(), Some(10));
        let hold = Some(MeasureOrder { approves_shrink, ..order(Measure::Hold) });
        let open = open_case(DomainCaseOpen {
            names: names.clone(),
            measure: hold,
            ..new_case(Category::Botnet, &[], None)
        });
        for (user, role) in [("ada", Role::Abuse), ("bob", Role::Administrator)] {
            fixture.operate(add(user, role));
        }
        // the abuse role doesn't operate zones
        if approves_shrink {
            assert_eq!(fixture.refused(&staff("ada"), open.clone()), Refusal::ApprovalRequired);
        }
        fixture.done(&staff(if approves_shrink { "bob" } else { "ada" }), open);
        publish(&fixture, &mut follower);
        let published = zone::by_name(&fixture.view(), &name("example")).unwrap().unwrap();
        assert_eq!((published.delegations, !published.is_held()), (delegations, approves_shrink));
    }
}

#[test]
fn statistics_count_by_month_category_and_registrar() {
    let fixture = with_domains();
    fixture.operate(open_case(new_case(Category::Phishing, &["a.example", "b.example"], None)));
    pass(&fixture, 3 * HOUR);
    let hold = MeasureOrder { names: vec!["a.example".into()], ..order(Measure::Hold) };
    fixture.operate(act(1, CaseAction::Measure(hold)));
    fixture.operate(close(1));
    pass(&fixture, 35 * DAY);
    fixture.operate(open_case(new_case(Category::Phishing, &["a.example"], None)));
    let month = Month::of(START);
    let all = statistics::by_month(&fixture.view(), &(month..=month), None).unwrap();
    let [alpha, beta] = [3, 4].map(|id| &all[&(month, Category::Phishing, RegistrarId(id))]);
    assert_eq!(
        (all.len(), alpha.domains, &alpha.action_ms, beta.action_ms.len()),
        (2, 1, &vec![3 * HOUR], 0)
    );
    assert_eq!((alpha.measures[&MeasureKind::Hold], beta.outcomes[&CaseOutcome::Resolved]), (1, 1));
}
