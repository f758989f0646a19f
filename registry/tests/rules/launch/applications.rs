//! Applications: their money, contention, allocation, and the objects that they use.

use super::*;
use crate::{
    idn_variants::{availability, set_tables, stored},
    public::privacy::is_in_public_rows,
    refusals::domain_lifecycle::delete,
};
use registry::{
    Refusal,
    contact::ContactDelete,
    crypto::document,
    domain::{DomainAddRem, info::HostsFilter},
    host::HostDelete,
    launch::{
        APPLICATIONS_MAX,
        ApplicationStatus::{Allocated, PendingAllocation, Rejected, Validated},
    },
    poll::{message::PollMessage, queue},
    tld::{ReservationType, TldDelete},
    view::{self, DasStatus, ViewCache},
};

const SHOP: &str = "shop.example";

fn messages(fixture: &Fixture, registrar: &Actor) -> Vec<ApplicationStatus> {
    let all = queue::oldest(&fixture.view(), registrar.registrar().unwrap(), 50).unwrap();
    let statuses = all.into_iter().filter_map(|(_, message)| match message.content {
        PollMessage::Application(message) => Some(message.status),
        _ => None,
    });
    statuses.collect()
}

pub fn refusals() -> Vec<Case> {
    let fixture = launched(&landrush(), &PRICES.replace("12.00", "2.00"));
    let number = apply_for(&fixture, &BETA, "shop");
    for _ in 0..APPLICATIONS_MAX {
        apply_for(&fixture, &ALPHA, "shop");
    }
    let add = DomainAddRem { statuses: vec!["clientHold".into()], ..DomainAddRem::default() };
    let by_staff = |price| fixture.refused(&operator(), allocate(SHOP, number, price));
    let mut cases = vec![
        (
            fixture.refused(&ALPHA, register("shop", application())),
            Refusal::TooManyApplications { name: SHOP.into(), max: APPLICATIONS_MAX },
        ),
        (
            fixture.refused(&BETA, change(SHOP, number, DomainUpdate { add, ..DomainUpdate::default() })),
            Refusal::ApplicationStatuses,
        ),
        (fixture.refused(&BETA, withdraw("shop.test", number)), Refusal::ApplicationsUnsupported),
        (by_staff(""), Refusal::PhaseRunning { phase: "landrush".into(), until: day(10) }),
    ];

    go_to(&fixture, 10);
    let too_low = Refusal::AuctionPrice { number, reserved: Money::parse("2.00 EUR") };
    cases.extend([
        (by_staff("1.99 EUR"), too_low.clone()),
        (by_staff("50.00 USD"), too_low),
        (fixture.refused(&BETA, allocate(SHOP, number, "")), Refusal::NotOperator),
        (fixture.refused(&operator(), decide(SHOP, number, Decision::Reject)), Refusal::ReasonMissing),
        (
            fixture.refused(&operator(), create(for_alpha("shop"))),
            Refusal::NameAppliedFor { name: SHOP.into() },
        ),
    ]);
    fixture.operate(allocate(SHOP, number, ""));
    cases.push((by_staff(""), Refusal::ApplicationDecided { number }));
    cases.push((fixture.refused(&BETA, withdraw(SHOP, number)), Refusal::ApplicationDecided { number }));
    cases
}

#[test]
fn staff_decide_a_contested_sunrise_name() {
    let fixture = launched(&[row("sunrise", "end-date-sunrise", 0, 60)], "");
    let wanted = name(LISTED);
    let winner = submit(&fixture, &ALPHA, register(LISTED, with_mark(mark(1))));
    let loser = submit(&fixture, &BETA, register(LISTED, with_mark(mark(2))));
    assert_eq!([funds(&fixture, &ALPHA), funds(&fixture, &BETA)], [(10_000, 1200); 2]);
    assert_eq!(
        (stored(&fixture, &wanted), view::das(&fixture.view(), &wanted).unwrap()),
        (None, DasStatus::Free)
    );

    let info = |by: &Actor, id| {
        launch::application_info(
            &fixture.view(),
            &ViewCache::default(),
            by,
            &wanted,
            &reference(id),
            HostsFilter::All,
        )
    };
    assert_eq!(info(&ALPHA, winner).unwrap().0.statuses, ["pendingCreate"]);
    assert_eq!([refusal_of(info(&BETA, winner)).code(), refusal_of(info(&BETA, 0)).code()], [2201, 2303]);
    assert_eq!(fixture.refused(&BETA, withdraw(&wanted, winner)).code(), 2201);

    // The marks have expired by now, which no longer matters.
    go_to(&fixture, 70);
    assert_eq!(availability(&fixture, &wanted), DasStatus::Reserved);
    assert!(reported(&fixture).is_empty());
    fixture.operate(allocate(&wanted, winner, ""));

    let registered = stored(&fixture, &wanted).unwrap();
    assert_eq!((registered.created, registered.expiry), (day(70), day(70).plus_years(1)));
    assert_eq!([funds(&fixture, &ALPHA), funds(&fixture, &BETA)], [(8800, 0), (10_000, 0)]);
    assert_eq!(messages(&fixture, &ALPHA), [PendingAllocation, Allocated]);
    assert_eq!(messages(&fixture, &BETA), [PendingAllocation, Rejected]);
    assert_eq!(info(&BETA, loser).unwrap().1.status, Some(Rejected));
    assert_eq!([1, 2].map(|id| document::by_id(&fixture.view(), id).unwrap().is_some()), [true, false]);
    assert_eq!(
        Vec::from_iter(reported(&fixture).iter().map(|it| (it.applied, it.registered))),
        [(Some(START), day(70))]
    );
}

#[test]
fn a_sole_application_is_allocated_at_its_reserved_price_however_late_the_task_runs() {
    let early_access = format!("early_access = {{ from = {}, hours = 24, EUR = ['50.00'] }}", day(10));
    let fixture = launched(&landrush(), &early_access);
    submit(&fixture, &ALPHA, launch_create(DomainCreate { period: years(2), ..domain(SHOP) }, application()));
    let too_dear = launch_create(DomainCreate { period: years(9), ..domain("big.example") }, application());
    assert_eq!(fixture.refused(&ALPHA, too_dear).reason(), "no_funds");
    fixture.operate(set_phases(&fixture, &landrush(), &PRICES.replace("12.00", "11.00")));

    fixture.set(day(12));
    assert_eq!(fixture.refused(&BETA, create(domain(SHOP))).reason(), "exists");
    assert_eq!(stored(&fixture, SHOP).unwrap().expiry, day(10).plus_years(2));
    assert_eq!((funds(&fixture, &ALPHA), messages(&fixture, &ALPHA)), ((7850, 0), vec![Allocated]));
    fixture.done(&ALPHA, delete(SHOP));
    assert_eq!(funds(&fixture, &ALPHA), (10_000, 0));
}

#[test]
fn an_edge_learns_of_an_application_when_its_phase_ends() {
    let fixture = launched(&landrush(), "");
    apply_for(&fixture, &ALPHA, "secret");
    fixture.set(day(10).plus_ms(-1));
    fixture.heartbeat();
    assert!(!is_in_public_rows(&fixture.view(), "secret"));

    // Its task has not run yet.
    fixture.set(day(10));
    fixture.heartbeat();
    let edge = registry::public::copy_of(&fixture.view()).unwrap();
    assert_eq!(view::das(&edge.view(), "secret.example").unwrap(), DasStatus::Reserved);
}

#[test]
fn variants_contend_and_an_auction_price_is_not_refunded() {
    let fixture = launched(&landrush(), "");
    set_tables(&fixture, "example", &["de"], |_| {});
    let winner = apply_for(&fixture, &ALPHA, "straße");
    let loser = apply_for(&fixture, &BETA, "strasse");
    apply_for(&fixture, &GAMMA, "maße");
    apply_for(&fixture, &GAMMA, "maße");
    go_to(&fixture, 10);
    assert_eq!(availability(&fixture, "masse.example"), DasStatus::Reserved);

    fixture.operate(allocate(&name("straße"), winner, "250.00 EUR"));
    assert_eq!(
        (status(&fixture, loser), availability(&fixture, "strasse.example")),
        (Rejected, DasStatus::Blocked)
    );
    fixture.done(&ALPHA, delete(&name("straße")));
    assert_eq!([funds(&fixture, &ALPHA), funds(&fixture, &BETA)], [(-15_000, 0), (10_000, 0)]);
}

#[test]
fn the_last_contender_wins_after_a_withdrawal_but_not_after_a_rejection() {
    let fixture = launched(&[row("locals", "landrush", 0, 10), row("landrush", "landrush", 10, 20)], "");
    let shop = [ALPHA, BETA].map(|by| apply_for(&fixture, &by, "shop"));
    let bank = [ALPHA, BETA].map(|by| apply_for(&fixture, &by, "bank"));
    go_to(&fixture, 10);
    assert_eq!(fixture.refused(&GAMMA, register("shop", application())).reason(), "name_applied_for");

    let staff = operator().with_reason("not eligible");
    fixture.done(&BETA, withdraw(SHOP, shop[1]));
    fixture.done(&staff, decide("bank.example", bank[1], Decision::Reject));
    go_to(&fixture, 20);
    assert_eq!([status(&fixture, shop[0]), status(&fixture, bank[0])], [Allocated, PendingAllocation]);
    fixture.done(&staff, decide("bank.example", bank[0], Decision::Reject));
    assert_eq!(
        (availability(&fixture, "bank.example"), funds(&fixture, &BETA)),
        (DasStatus::Free, (10_000, 0))
    );
}

#[test]
fn applications_follow_an_extended_phase_and_hold_the_policy() {
    let fixture = launched(&landrush(), "");
    let id = apply_for(&fixture, &ALPHA, "shop");
    for command in [
        set_phases(&fixture, &[], ""),
        set_phases(&fixture, &landrush(), "hosts = 'attributes'"),
        Command::TldDelete(TldDelete { name: "example".into() }),
    ] {
        let refusal = fixture.refused(&operator(), command).to_string();
        assert!(refusal.contains("applications"), "{refusal}");
    }

    fixture.operate(set_phases(&fixture, &[row("landrush", "landrush", 0, 15)], ""));
    go_to(&fixture, 14);
    assert_eq!(status(&fixture, id), Validated);
    go_to(&fixture, 15);
    assert_eq!(status(&fixture, id), Allocated);
    fixture.operate(set_phases(&fixture, &[], ""));
}

#[test]
fn a_sole_application_with_an_obstacle_waits_for_staff() {
    for (keys, reservation, can_allocate) in [
        ("pending_create_days = 5", None, true),
        ("", Some(ReservationType::Reserved), true),
        ("", Some(ReservationType::Blocked), false),
    ] {
        let fixture = launched(&landrush(), keys);
        let id = apply_for(&fixture, &ALPHA, "shop");
        if let Some(kind) = reservation {
            fixture.operate(reserve_label("shop", kind));
        }
        go_to(&fixture, 30);
        assert_eq!((status(&fixture, id), funds(&fixture, &ALPHA)), (PendingAllocation, (10_000, 1200)));
        fixture.run(&operator(), allocate(SHOP, id, ""));
        assert_eq!(stored(&fixture, SHOP).is_some(), can_allocate, "{reservation:?}");
    }
}

#[test]
fn contacts_and_hosts_stay_until_the_decision() {
    const HOST: &str = "ns.elsewhere.invalid";
    let fixture = Fixture::new().with_contacts();
    fixture.operate(set_policy(
        &fixture,
        "test",
        with_phases(fixture.stored_tld("test").policy, &landrush(), ""),
    ));
    fixture.done(&BETA, create_host(HOST, &[]));
    let id = submit(&fixture, &ALPHA, launch_create(thick("shop.test"), application()));
    let add = DomainAddRem { hosts: name_servers(&[HOST]), ..DomainAddRem::default() };
    fixture.done(&ALPHA, change("shop.test", id, DomainUpdate { add, ..DomainUpdate::default() }));
    let no_registrant = DomainUpdate { registrant: Some(String::new()), ..DomainUpdate::default() };
    assert!(matches!(
        fixture.refused(&ALPHA, change("shop.test", id, no_registrant)),
        Refusal::RegistrantRequired
    ));

    assert_eq!(
        fixture.refused(&BETA, rename_host(HOST, "ns.other.invalid")),
        Refusal::LinkedByOthers { object: HOST.into() }
    );
    let deletes = [
        (ALPHA, Command::ContactDelete(ContactDelete { handle: "reg-1".into() })),
        (BETA, Command::HostDelete(HostDelete { name: HOST.into() })),
    ];
    for (by, command) in deletes.clone() {
        assert_eq!(fixture.refused(&by, command).code(), 2305);
    }

    fixture.done(&operator().with_reason("not eligible"), decide("shop.test", id, Decision::Reject));
    for (by, command) in deletes {
        fixture.done(&by, command);
    }
    launch::application_info(
        &fixture.view(),
        &ViewCache::default(),
        &ALPHA,
        "shop.test",
        &reference(id),
        HostsFilter::All,
    )
    .unwrap();
}

#[test]
fn a_name_server_that_was_purged_meanwhile_is_left_out() {
    let fixture = launched(&[row("landrush", "landrush", 0, 900)], "").with_contacts();
    let expiring = "at_expiry = 'hold'\nauto_renew_grace_days = 0";
    fixture.operate(set_policy(
        &fixture,
        "test",
        with_phases(fixture.stored_tld("test").policy, &[], expiring),
    ));
    fixture.done(&ALPHA, create(thick("dns.test")));
    fixture.done(&ALPHA, create_host("ns.dns.test", &["208.77.190.196"]));
    fixture.done(&ALPHA, create_host("ns.elsewhere.invalid", &[]));
    let request =
        DomainCreate { name_servers: name_servers(&["ns.dns.test", "ns.elsewhere.invalid"]), ..domain(SHOP) };
    submit(&fixture, &BETA, launch_create(request, application()));

    go_to(&fixture, 900);
    assert_eq!(stored(&fixture, SHOP).unwrap().delegation().unwrap().hosts.len(), 1);
}

#[test]
fn a_registrar_that_leaves_gets_its_reserved_money_back() {
    let fixture = launched(&landrush(), "");
    let id = apply_for(&fixture, &ALPHA, "shop");
    while matches!(fixture.operate(move_all("alpha", "beta")), Reply::RegistrarMoved { more: true, .. }) {}
    assert_eq!((status(&fixture, id), funds(&fixture, &ALPHA)), (Rejected, (10_000, 0)));
}

#[test]
fn a_registrar_cannot_replace_an_applicant_if_approval_covers_the_registrant() {
    for is_covered in [false, true] {
        let fixture = Fixture::new().with_contacts();
        let keys = format!("pending_create_days = 5\napproval_covers_registrant = {is_covered}");
        let policy = with_phases(fixture.stored_tld("test").policy, &landrush(), &keys);
        fixture.operate(set_policy(&fixture, "test", policy));
        let id = submit(&fixture, &ALPHA, launch_create(thick("shop.test"), application()));
        let update = DomainUpdate { registrant: Some("tec-1".into()), ..DomainUpdate::default() };
        let sale = change("shop.test", id, update);
        if is_covered {
            assert_eq!(fixture.refused(&ALPHA, sale).reason(), "registrant_approved");
            let rename =
                crate::tld::cctld::edit_registrant(&fixture, |it| it.postal[0].name = "Somebody Else".into());
            assert_eq!(fixture.refused(&ALPHA, rename).reason(), "registrant_approved");
        } else {
            fixture.done(&ALPHA, sale);
        }
    }
}
