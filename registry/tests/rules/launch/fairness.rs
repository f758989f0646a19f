//! Applications stay secret while their phase runs, end with it, and get no more than a create would.

use super::*;
use crate::idn_variants::{availability, set_tables, stored};
use registry::{
    Refusal,
    domain::info::HostsFilter,
    launch::ApplicationStatus::{Allocated, PendingAllocation, Rejected, Validated},
    tld::DataModel,
    view::{DasStatus, ViewCache},
};

fn info_refusal(fixture: &Fixture, name: &str, id: u64) -> Refusal {
    let cache = ViewCache::default();
    refusal_of(launch::application_info(
        &fixture.view(),
        &cache,
        &BETA,
        name,
        &reference(id),
        HostsFilter::All,
    ))
}

#[test]
fn a_guessed_id_gets_the_same_answer_for_any_name() {
    let fixture = launched_at(4, &landrush(), "");
    let id = apply_for(&fixture, &ALPHA, "secret");
    let expected = info_refusal(&fixture, "secret.example", id);
    assert_eq!(expected.code(), 2201);
    assert_eq!(info_refusal(&fixture, "nobody.example", id), expected, "a read needs no feature level");

    raise_to_newest(&fixture);
    for guess in ["secret.example", "nobody.example", "secret.test", "-.example"] {
        assert_eq!(info_refusal(&fixture, guess, id), expected);
        assert_eq!(fixture.refused(&BETA, withdraw(guess, id)), expected);
        assert_eq!(fixture.refused(&BETA, change(guess, id, DomainUpdate::default())), expected);
    }
    assert_eq!(fixture.refused(&ALPHA, withdraw("nobody.example", id)).code(), 2303);
}

#[test]
fn an_ascii_variant_does_not_show_an_application_for_an_idn() {
    let fixture = launched(&[], "");
    let rows = [row("idn-release", "landrush", 0, 10).replace('}', ", idn_only = true }")];
    set_tables(&fixture, "example", &["de"], |policy| *policy = with_phases(policy.clone(), &rows, ""));
    let id = apply_for(&fixture, &ALPHA, "straße");
    assert_eq!(availability(&fixture, "strasse.example"), DasStatus::Free);

    fixture.done(&BETA, create(domain("strasse.example")));
    go_to(&fixture, 10);
    assert_eq!((status(&fixture, id), stored(&fixture, "straße.example")), (PendingAllocation, None));
}

#[test]
fn a_registrar_that_could_not_create_the_name_waits_for_staff() {
    let rows = [row("landrush", "landrush", 0, 10), row("claims", "claims", 0, 90)];
    let credit = |units| {
        let currency = Currency::parse("EUR").unwrap();
        set_account("alpha", currency, Some(units))
    };
    for reason in ["suspended", "not_admitted", "iana_id_required", "no_funds"] {
        let fixture = launched(&rows, "");
        fixture.operate(credit(10_000));
        let request = DomainCreate { period: years(10), ..domain(&name("long")) };
        let other = submit(&fixture, &BETA, launch_create(request.clone(), application()));
        submit(
            &fixture,
            &ALPHA,
            launch_create(DomainCreate { name: name("dear"), ..request }, application()),
        );
        let id = submit(&fixture, &ALPHA, register(LISTED, with_notice(notice())));

        let obstacle = match reason {
            "suspended" => suspend("alpha", "unpaid"),
            "not_admitted" => set_phases(&fixture, &rows, "registrars = ['beta']"),
            "iana_id_required" => edit_registrar("alpha", |it| it.iana_id = Some(None)),
            _ => credit(0),
        };
        fixture.operate(obstacle);
        go_to(&fixture, 10);
        assert_eq!(
            [status(&fixture, id), status(&fixture, other)],
            [PendingAllocation, Allocated],
            "{reason}"
        );
        let waiting = launch::by_id(&fixture.view(), id).unwrap().unwrap();
        assert_eq!(waiting.sponsor_obstacle(&fixture.view()).unwrap().unwrap().reason(), reason);

        fixture.operate(allocate(&name(LISTED), id, ""));
    }
}

#[test]
fn a_registrant_that_is_no_longer_eligible_waits_for_staff() {
    let fixture = Fixture::new().with_contacts();
    let set = |keys: &str| {
        let policy = with_phases(fixture.stored_tld("test").policy, &landrush(), keys);
        fixture.operate(set_policy(&fixture, "test", policy));
    };
    set("");
    let id = submit(&fixture, &ALPHA, launch_create(thick("shop.test"), application()));
    set("registrant_countries = ['DE']");
    go_to(&fixture, 10);
    assert_eq!(status(&fixture, id), PendingAllocation);
}

fn create_zone(label: &str) -> Command {
    create_tld(new_tld(&name(label), DataModel::Minimum, &[], "ZONE"))
}

#[test]
fn a_name_with_an_application_does_not_become_a_tld() {
    let fixture = launched(&landrush(), "");
    let id = apply_for(&fixture, &ALPHA, "co");
    assert_eq!(fixture.refused(&operator(), create_zone("co")), Refusal::NameAppliedFor { name: name("co") });
    fixture.done(&ALPHA, withdraw(&name("co"), id));
    fixture.operate(create_zone("co"));
}

#[test]
fn an_application_whose_name_became_a_tld_can_still_end() {
    let fixture = launched_at(4, &landrush(), "");
    let ids = ["co", "org", "net"].map(|label| {
        let id = apply_for(&fixture, &ALPHA, label);
        fixture.operate(create_zone(label));
        id
    });
    let stuck = launch::by_id(&fixture.view(), ids[0]).unwrap().unwrap();
    assert!(stuck.sponsor_obstacle(&fixture.view()).unwrap().is_some());
    raise_to_newest(&fixture);
    go_to(&fixture, 10);
    assert_eq!(ids.map(|id| status(&fixture, id)), [PendingAllocation; 3]);
    assert_eq!(
        fixture.refused(&operator(), allocate(&name("co"), ids[0], "")),
        Refusal::NotServed { name: name("co") }
    );

    fixture.done(&operator().with_reason("it is a zone"), decide(&name("co"), ids[0], Decision::Reject));
    fixture.done(&ALPHA, withdraw(&name("org"), ids[1]));
    while matches!(fixture.operate(move_all("alpha", "beta")), Reply::RegistrarMoved { more: true, .. }) {}
    assert_eq!((status(&fixture, ids[2]), funds(&fixture, &ALPHA)), (Rejected, (10_000, 0)));
}

#[test]
fn two_phases_of_one_name_are_two_rounds() {
    let rounds = |end: i64| [row("landrush", "landrush", 0, end), row("landrush", "landrush", end, 20)];
    // The first round stays as it is, is extended, or is shortened.
    for (end, decided) in [(10, 10), (15, 15), (5, 10)] {
        let fixture = launched(&rounds(10), "");
        let sole = apply_for(&fixture, &ALPHA, "shop");
        fixture.operate(set_phases(&fixture, &rounds(end), ""));

        go_to(&fixture, decided - 1);
        assert_eq!(status(&fixture, sole), Validated, "{end}");
        go_to(&fixture, decided);
        assert_eq!(status(&fixture, sole), Allocated, "{end}");

        let later = apply_for(&fixture, &BETA, "bank");
        go_to(&fixture, 19);
        assert_eq!(status(&fixture, later), Validated);
    }
}

#[test]
fn a_name_that_was_contested_in_the_first_round_is_not_in_the_second() {
    let fixture = launched(&[row("landrush", "landrush", 0, 10), row("landrush", "landrush", 10, 20)], "");
    let ids = [ALPHA, BETA].map(|by| apply_for(&fixture, &by, "shop"));
    go_to(&fixture, 10);
    assert_eq!(fixture.refused(&GAMMA, register("shop", application())).reason(), "name_applied_for");
    fixture.operate(allocate(&name("shop"), ids[0], ""));
}
