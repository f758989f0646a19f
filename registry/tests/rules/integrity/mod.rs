//! `data check` finds rows that contradict each other, and `data repair` corrects what needs no guess.

pub mod seeded;

use crate::{
    auth::users::{add, grant, request, staff},
    billing::{charges::open, month_end_invoices::euro},
    engine::defects::tamper,
    fixture::*,
    import::steps::{begin_tracked, pass},
    refusals::domain_lifecycle::delete,
    zone::publication::{publish, published, start, start_with},
};
use registry::{
    Command, DomainName, Outcome, Refusal, RegistrarId,
    auth::Role,
    billing::{AccountOwner, LedgerAccount},
    engine::{
        defect,
        event::Event,
        feature_level,
        scheduler::TICK_MAX,
        tables::{
            ACCOUNT, ALL, CONTACT, CONTACT_HANDLE, DOMAIN_SPONSOR, DUE, HOST, HOST_NAME, JOURNAL, ZONE_NODE,
        },
    },
    import::{ImportMark, ImportStep, StepResult},
    integrity::{self, DataRepair, LISTED_MAX, RepairSpan, RepairState, Report, STEP_ROWS},
    poll::queue,
};
use std::{collections::BTreeSet, sync::Arc};
use storage::{Key, RawKey, Read, SimDisk, Store, StoreOptions, TableMeta, digest_offset};

const ALPHA_ID: RegistrarId = RegistrarId(3);

/// For the random histories: a repair of rows that are sound.
pub fn random(object: usize) -> Command {
    let check = ["domain.hosts", "domain.domain_sponsor", "domain.deadline"][object % 3].to_owned();
    let span = RepairSpan { check, first: RawKey::of(&name("a.example")), last: RawKey::of(&name("b.test")) };
    Command::DataRepair(Box::new(DataRepair { spans: vec![span], digest: None }))
}

/// A store that trusts the old values of writes, as a node's does.
fn trusting_store() -> Store {
    let options = StoreOptions { cache_bytes: 16 << 20, ..StoreOptions::default() };
    Store::open(Arc::new(SimDisk::new()), ALL, options).unwrap()
}

fn production() -> Fixture {
    let fixture = Fixture::with_store(trusting_store(), START);
    for (by, command) in bootstrap_commands() {
        fixture.done(&by, command);
    }
    fixture
}

fn lose(fixture: &Fixture, table: TableMeta, key: &impl Key) {
    tamper(fixture, |tx| tx.set_raw(table, &RawKey::of(key), None).unwrap());
}

fn check(fixture: &Fixture) -> Report {
    integrity::check_view(&fixture.view()).unwrap()
}

/// `check row` of each finding, sorted.
fn found(fixture: &Fixture) -> Vec<String> {
    let findings = check(fixture).findings.into_iter();
    let all: BTreeSet<_> = findings.map(|finding| format!("{} {}", finding.check, finding.row)).collect();
    all.into_iter().collect()
}

fn plan(fixture: &Fixture) -> Command {
    Command::DataRepair(Box::new(check(fixture).repair))
}

#[test]
fn no_two_checks_have_one_name() {
    let mut names = BTreeSet::new();
    for check in integrity::checks() {
        assert!(names.insert(check.name.clone()), "{}", check.name);
    }
}

#[test]
fn a_lost_host_is_unlinked_and_the_postponed_renewal_runs() {
    let fixture = production();
    let hosts = ["ns.x.invalid", "ns.y.invalid"];
    for host in hosts {
        fixture.done(&ALPHA, create_host(host, &[]));
    }
    fixture.done(&ALPHA, create_delegated("shop.example", &hosts));
    let before = fixture.stored_domain("shop.example");
    let lost = fixture.view().get(&HOST_NAME, &name(hosts[0])).unwrap().unwrap();
    lose(&fixture, HOST.meta(), &lost);
    fixture.set(before.expiry.plus_ms(DAY / 2));
    fixture.tick(TICK_MAX);

    assert_eq!(
        found(&fixture),
        [
            "domain.deadline shop.example",
            "domain.hosts shop.example",
            "host_name.source ns.x.invalid",
            "index_build.totals host_suffix",
            "index_build.totals reference",
            "index_build.totals sponsored"
        ]
    );
    assert!(!defect::recent(&fixture.view()).is_empty());
    fixture.operate(plan(&fixture));
    assert_eq!(queue::len(&fixture.view(), ALPHA_ID).unwrap(), 1, "the sponsor hears of the change");
    fixture.tick(TICK_MAX);

    let after = fixture.stored_domain("shop.example");
    assert!(after.hosts.len() == 1 && !after.hosts.contains(&lost));
    assert_eq!(after.expiry, before.expiry.plus_years(1));
    assert_eq!(check(&fixture).findings, []);
    assert_eq!(defect::recent(&fixture.view()), []);
}

#[test]
fn a_registrant_and_an_amount_are_only_reported() {
    let fixture = production().with_contacts();
    fixture.done(&ALPHA, create(thick("a.test")));
    open(&fixture, "alpha", "EUR");
    let registrant = fixture.stored_domain("a.test").registrant.unwrap();
    lose(&fixture, CONTACT.meta(), &registrant);
    let key = AccountOwner::Registrar(ALPHA_ID).key(euro("1.00").currency);
    tamper(&fixture, |tx| {
        let old = tx.get(&ACCOUNT, &key).unwrap().unwrap();
        tx.replace(&ACCOUNT, &key, &old, &LedgerAccount { balance: old.balance + 1, ..old.clone() }).unwrap();
    });

    fixture.operate(plan(&fixture));
    assert_eq!(fixture.view().get(&CONTACT_HANDLE, &"reg-1".to_owned()).unwrap(), None);
    assert_eq!(fixture.stored_domain("a.test").registrant, Some(registrant));
    assert_eq!(found(&fixture), ["account.totals alpha in EUR", "domain.registrant a.test"]);
    assert_eq!(fixture.refused(&operator(), plan(&fixture)), Refusal::NothingToDo);

    // what the finding advises
    let replace = edit_domain("a.test", |it| it.registrant = Some("adm-1".into()));
    fixture.done(&operator().with_reason("asked the sponsor"), replace);
    assert_eq!(found(&fixture), ["account.totals alpha in EUR"]);
}

#[test]
fn the_digest_is_corrected_once_and_only_after_the_cluster_has_accepted_its_offset() {
    let fixture = production();
    fixture.done(&ALPHA, create(domain("a.example")));
    lose(&fixture, DOMAIN_SPONSOR.meta(), &(ALPHA_ID, name("a.example")));
    // In its add grace period the domain goes at once, and the digest loses the key a second time.
    fixture.done(&ALPHA, delete("a.example"));
    let offset = digest_offset(&fixture.view()).unwrap();
    assert_ne!(offset, 0);

    let unconfirmed = check(&fixture);
    assert_eq!((unconfirmed.reported, unconfirmed.repair.digest), (1, None));

    fixture.backend.store().accept_digest_offset(offset).unwrap();
    let repair = plan(&fixture);
    fixture.done(&ALPHA, create(domain("b.example")));
    fixture.operate(repair.clone());
    assert_eq!(fixture.run(&operator(), repair), Outcome::Superseded);
    assert_eq!(digest_offset(&fixture.view()).unwrap(), 0);
    assert_eq!(check(&fixture).findings, []);
}

#[test]
fn more_findings_than_are_listed_are_repaired_in_steps() {
    let fixture = production();
    let names: Vec<DomainName> = (0..600).map(|number| name(&format!("n{number}.example"))).collect();
    for name in &names {
        fixture.done(&ALPHA, create(domain(name.as_str())));
        lose(&fixture, DOMAIN_SPONSOR.meta(), &(ALPHA_ID, name.clone()));
    }

    let mut pauses = 0;
    let views = || fixture.view();
    let report = integrity::check_paced(&views, &mut |_| {
        pauses += 1;
        true
    });
    let report = report.unwrap().unwrap();
    assert!(pauses > 0 && pauses == report.rows / STEP_ROWS as u64);
    assert_eq!(integrity::check_paced(&views, &mut |_| false).unwrap(), None);
    assert_eq!((report.repairable, report.findings.len() as u64), (600, LISTED_MAX));

    fixture.operate(plan(&fixture));
    assert_eq!(
        RepairState::running_check(&fixture.view()).unwrap().as_deref(),
        Some("domain.domain_sponsor")
    );
    assert_eq!(check(&fixture).repairable, 100);

    // The repair's own deadline is checked like any other.
    let mut draft = fixture.view().draft();
    let own = draft.keys(&DUE, ..).next().unwrap().unwrap();
    draft.remove_key(&DUE, &own).unwrap();
    draft.keep();
    let findings = integrity::check_view(&draft.into_view()).unwrap().findings;
    assert!(findings.iter().any(|finding| finding.check == "data_repair.deadline"));

    while fixture.tick(TICK_MAX).1 {}
    assert_eq!(RepairState::running_check(&fixture.view()).unwrap().as_deref(), None);
    assert_eq!(check(&fixture).findings, []);
}

#[test]
fn a_lost_delegation_is_published_again_and_a_waiting_one_is_no_finding() {
    let (fixture, mut follower) = start(3);
    let origin = name("example");
    let whole = published(&fixture.view(), &origin);
    let view = fixture.view();
    let mut nodes = view.range(&ZONE_NODE, ..).map(Result::unwrap);
    let (key, _) = nodes.find(|(_, node)| !node.records.ns.is_empty()).unwrap();
    lose(&fixture, ZONE_NODE.meta(), &key);

    assert_eq!(
        found(&fixture),
        [format!("domain.delegation {}.example", key.1), "zone.delegations example".into()]
    );
    fixture.operate(plan(&fixture));
    assert_ne!(published(&fixture.view(), &origin), whole);
    assert_eq!(check(&fixture).findings, []);

    publish(&fixture, &mut follower);
    assert_eq!(published(&fixture.view(), &origin), whole);
    assert_eq!(check(&fixture).findings, []);
}

/// The repair is a rule, so at level 6 it must do what 0.6.0 does.
#[test]
fn an_open_import_keeps_delegations_out_of_check_and_repair_from_level_7() {
    for (level, is_compared) in [(6, true), (7, false)] {
        let (fixture, mut follower) = start_with(Fixture::at_level(level), 3);
        fixture.operate(begin_tracked(&["example"], true));
        for step in ImportStep::ALL.into_iter().filter(|step| *step <= ImportStep::Compare) {
            fixture.operate(pass(1, step));
        }
        publish(&fixture, &mut follower);

        let view = fixture.view();
        let mut nodes = view.range(&ZONE_NODE, ..).map(Result::unwrap);
        let (key, _) = nodes.find(|(_, node)| !node.records.ns.is_empty()).unwrap();
        lose(&fixture, ZONE_NODE.meta(), &key);
        let repair = plan(&fixture);
        let finding = format!("domain.delegation {}.example", key.1);

        // A failed comparison holds the zone back again, without a change that could explain the difference.
        let failure = ImportMark { import: 1, step: ImportStep::Compare, result: StepResult::Failed };
        fixture.operate(Command::ImportMark(failure));
        assert_eq!(found(&fixture).contains(&finding), is_compared, "level {level}");

        let first_row = (fixture.view().header().index + 1, 0);
        fixture.operate(repair);
        let view = fixture.view();
        let mut events = view.range(&JOURNAL, first_row..).flat_map(|row| row.unwrap().1.events);
        let is_republished = events.any(|event| matches!(event, Event::Delegation { .. }));
        assert_eq!(is_republished, is_compared, "level {level}");
    }
}

#[test]
fn a_repair_needs_approval_and_the_upgrade() {
    let old = Fixture::at_level(4);
    let refusal = feature_level::refusal_for(&old.view(), &old.request(&operator(), random(0))).unwrap();
    assert_eq!(refusal, Some(Refusal::LevelNeeded { needed: 5, level: 4 }));

    let fixture = production();
    for user in ["ada", "bob"] {
        fixture.operate(add(user, Role::Administrator));
    }
    fixture.done(&ALPHA, create(domain("a.example")));
    lose(&fixture, DOMAIN_SPONSOR.meta(), &(ALPHA_ID, name("a.example")));
    let repair = plan(&fixture);

    assert_eq!(fixture.refused(&ALPHA, repair.clone()), Refusal::NotOperator);
    assert_eq!(fixture.refused(&staff("ada"), repair.clone()), Refusal::ApprovalRequired);
    fixture.done(&staff("ada"), request(repair));
    assert_eq!(found(&fixture), ["domain.domain_sponsor a.example"]);
    fixture.done(&staff("bob"), grant(1));
    assert_eq!(check(&fixture).findings, []);
}
