//! Applications in the random histories, and a property about late tasks.

use super::*;
use crate::{
    idn_variants::{set_tables, stored},
    refusals::domain_lifecycle::delete,
};
use proptest::{collection::vec, prelude::*};
use registry::{
    Outcome,
    domain::DomainAddRem,
    engine::tables::DOMAIN,
    launch::Application,
    tld::{self, DataModel},
};
use storage::{Read, View};

pub const COMMAND_KINDS: usize = 8;
pub const REQUIRED_COMMANDS: [&str; 1] = ["application_allocate"];

/// A command about the landrush of the TLD `rush`, and who sends it.
pub fn random(number: usize, object: usize, view: &View) -> (Actor, Command) {
    if tld::by_name(view, &DomainName::parse("rush").unwrap()).unwrap().is_none() {
        let today = (view.header().state_time - START.0) / DAY;
        let mut new = new_tld("rush", DataModel::Minimum, &[], "RUSH");
        new.policy = with_phases(new.policy, &[row("landrush", "landrush", 0, today + 30)], "");
        return (operator(), create_tld(crate::zone::publication::served(new)));
    }

    // An auction needs contenders, so its three kinds apply until there are some.
    let is_auction = number > 4;
    let applies = number <= 1 || is_auction && launch::undecided(view).count() < 2;
    let Some(first) = launch::undecided(view).map(Result::unwrap).next().filter(|_| !applies) else {
        let request = DomainCreate {
            name_servers: name_servers(&["ns1.a.example"]),
            ..domain(["a.rush", "b.rush"][object / 6])
        };
        return ([ALPHA, BETA][object % 2].clone(), launch_create(request, application()));
    };

    let sponsor = Actor::Registrar(first.domain.sponsor);
    let name = first.name.as_str();
    let add = DomainAddRem { hosts: name_servers(&["ns1.b.example"]), ..DomainAddRem::default() };
    match number {
        2 => (sponsor, change(name, first.id(), DomainUpdate { add, ..DomainUpdate::default() })),
        3 => (sponsor, withdraw(name, first.id())),
        _ if is_auction => (operator(), auction(&[(name, first.id(), "")])),
        _ if object < 4 => (operator(), allocate(name, first.id(), "")),
        _ => (operator().with_reason("test"), decide(name, first.id(), Decision::Reject)),
    }
}

fn all(view: &View) -> Vec<Application> {
    launch::all(view, 0).map(Result::unwrap).collect()
}

/// No name of an undecided application is registered.
pub fn assert_consistent(view: &View) {
    let mut open = all(view);
    open.retain(|it| !it.status.is_final());
    assert!(open.iter().all(|it| !view.has(&DOMAIN, &it.name).unwrap()));
}

/// Runs one step a day through two landrushes and beyond. Returns all that a registrar could observe, without ids.
fn history(steps: &[(usize, usize)], ticks_daily: bool) -> Vec<String> {
    let fixture = launched(&[row("locals", "landrush", 0, 10), row("landrush", "landrush", 10, 20)], "");
    set_tables(&fixture, "example", &["de"], |_| {});
    let mut seen = Vec::new();
    for (&(action, pick), today) in steps.iter().zip(0..) {
        fixture.set(day(today));
        if ticks_daily {
            go_to(&fixture, today);
        }

        let label = ["maße", "masse", "shop", "bank", "town"][pick % 5];
        let registrar = [ALPHA, BETA, GAMMA][pick % 3].clone();
        let known = all(&fixture.view());
        let staff = operator().with_reason("test");
        let (by, command) = match (action, known.get(pick % known.len().max(1))) {
            (0, Some(it)) => (Actor::Registrar(it.domain.sponsor), withdraw(it.name.as_str(), it.id())),
            (1, Some(it)) => (staff, decide(it.name.as_str(), it.id(), Decision::Reject)),
            (2 | 3, Some(it)) => (staff, allocate(it.name.as_str(), it.id(), ["", "20.00 EUR"][action - 2])),
            (4, Some(it)) => (Actor::Registrar(it.domain.sponsor), delete(it.name.as_str())),
            _ if today < 20 => (registrar, register(label, application())),
            _ => (registrar, create(domain(&name(label)))),
        };
        seen.push(match fixture.run(&by, command) {
            Outcome::Done(_) => "done".to_owned(),
            Outcome::Refused(refusal) => refusal.reason().to_owned(),
            other => panic!("day {today}: {other:?}"),
        });
        crate::engine::determinism::assert_consistent(&fixture.view());
        assert!(stored(&fixture, "maße.example").is_none() || stored(&fixture, "masse.example").is_none());
    }

    go_to(&fixture, 40);
    seen.extend(
        all(&fixture.view()).iter().map(|it| format!("{} {:?} {}", it.name, it.status, it.domain.expiry)),
    );
    seen.extend([ALPHA, BETA, GAMMA].map(|by| format!("{:?}", funds(&fixture, &by))));
    seen
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(test_support::by_size(6, 40)))]

    #[test]
    fn late_tasks_change_no_winner_and_no_balance(steps in vec((0..11usize, 0..60usize), 30)) {
        prop_assert_eq!(history(&steps, false), history(&steps, true));
    }
}
