//! Bulk jobs: what they share, and the changes to a portfolio.

mod default_settings;
mod random_undo;
mod recreated_objects;
mod second_undo;
mod transfer_advice;
mod undo;

use crate::{
    audit::journal::assert_no_command_is_skipped,
    billing::charges::{PRICES, open, sell},
    fixture::*,
    refusals::{
        Case,
        domain_lifecycle::{delete, statuses, update},
    },
    retention::settings,
};
use registry::{
    Actor, Command, Outcome, Refusal, RegistrarId, Reply,
    audit::selection::ChangeSelection,
    billing::{self, Currency},
    bulk::{self, BulkCancel, BulkResult, BulkRunner, BulkStart, BulkStep, BulkWork, PlanReview, Portfolio},
    contact,
    domain::{DomainAddRem, DomainCreate, DomainUpdate, SecDns},
    engine::tables::{BULK_RESULT, CONTACT, DOMAIN, HOST},
    host,
    types::epp_status::Statuses,
};
use std::collections::BTreeMap;
use storage::{Read, View};

const ALPHA_ID: RegistrarId = RegistrarId(3);
const NS0: &str = "ns0.dns.invalid";
const NS1: &str = "ns1.dns.invalid";
const EVIL: &str = "ns.evil.invalid";
const GLUE_HOST: &str = "ns.a.example";
const GLUE: &str = "208.77.190.196";
const DOMAINS: [&str; 4] = ["a.example", "b.example", "a.test", "b.test"];
const NOTHING: [&str; 0] = [];

fn staff() -> Actor {
    operator().with_reason("stolen password")
}

/// Alpha's signed [`DOMAINS`] use [`NS0`], and a domain of beta uses [`GLUE_HOST`]. Alpha has 76.00 EUR.
fn registry() -> Fixture {
    let fixture = Fixture::new().with_contacts();
    fixture.operate(settings(0, 30));
    fixture.operate(sell(&fixture, PRICES));
    open(&fixture, "alpha", "EUR");
    open(&fixture, "beta", "EUR");
    for host in [NS0, NS1, EVIL] {
        fixture.done(&ALPHA, create_host(host, &[]));
    }
    for text in DOMAINS {
        let base = if text.ends_with(".test") { thick(text) } else { domain(text) };
        let secdns = SecDns { ds: vec![ds(1)], ..SecDns::default() };
        fixture.done(&ALPHA, create(DomainCreate { name_servers: name_servers(&[NS0]), secdns, ..base }));
    }
    fixture.done(&ALPHA, create_host(GLUE_HOST, &[GLUE]));
    fixture.done(&BETA, create_delegated("beta.example", &[GLUE_HOST]));
    fixture.advance(70 * DAY);
    fixture.heartbeat();
    fixture
}

fn swap(name: &str, from: &str, to: &str) -> Command {
    let part = |host| DomainAddRem { hosts: name_servers(&[host]), ..DomainAddRem::default() };
    update(DomainUpdate { name: name.into(), rem: part(from), add: part(to), ..DomainUpdate::default() })
}

/// Each field that an undo covers, by its object and the beginning of its word in the results.
fn state(fixture: &Fixture) -> BTreeMap<(String, &'static str), String> {
    let view = fixture.view();
    let client =
        |all: Statuses| format!("{:?}", Vec::from_iter(all.iter().filter(|it| it.is_client_status())));
    let mut all = BTreeMap::new();
    for (name, mut it) in view.range(&DOMAIN, ..).map(Result::unwrap) {
        let host_name = |id| host::load_linked(&view, id).unwrap().name.to_string();
        let mut servers: Vec<String> = it.hosts.iter().copied().map(host_name).collect();
        servers.sort();
        it.ds.sort();
        // A contact that is put back has a new id.
        let handle = |id| view.get(&CONTACT, &id).unwrap().unwrap().handle;
        let mut contacts = Vec::from_iter(it.contacts.iter().map(|(role, id)| (*role, handle(*id))));
        contacts.sort();
        let fields = [
            ("delegation", format!("{servers:?} {:?}", Vec::from_iter(it.ds.iter().map(|ds| ds.key_tag)))),
            ("registrant", format!("{:?}", it.registrant.map(handle))),
            ("contacts", format!("{contacts:?}")),
            ("statuses", client(it.statuses)),
            ("authinfo", it.authinfo.is_some().to_string()),
            ("transfer", format!("{} {}", it.sponsor, it.pending_transfer().is_some())),
            ("deletion", it.stage.is_deleted().to_string()),
        ];
        all.extend(fields.map(|(field, value)| ((name.to_string(), field), value)));
    }
    for (_, mut it) in view.range(&HOST, ..).map(Result::unwrap) {
        it.addresses.sort();
        all.insert((it.name.to_string(), "host"), format!("{} {:?}", it.name, it.addresses));
        all.insert((it.name.to_string(), "statuses"), client(it.statuses));
    }
    for (_, it) in view.range(&CONTACT, ..).map(Result::unwrap) {
        let data = contact::open(&keys(), "main", &it.handle, &it.sealed).unwrap();
        all.insert((it.handle.clone(), "contact_data"), data.postal[0].name.clone());
        all.insert((it.handle, "statuses"), client(it.statuses));
    }
    all
}

fn delegation(fixture: &Fixture, name: &str) -> String {
    state(fixture)[&(name.to_owned(), "delegation")].clone()
}

fn on(server: &str) -> String {
    format!("[{server:?}] [1]")
}

fn balance(fixture: &Fixture) -> i64 {
    billing::account(&fixture.view(), ALPHA_ID, Currency::parse("EUR").unwrap()).unwrap().unwrap().balance
}

fn order(fixture: &Fixture, work: BulkWork) -> BulkStart {
    let view = fixture.view();
    let order = BulkStart::new(work, view.header().index).with_newest_planning(&view).unwrap();
    BulkStart { reason: "a mistake".into(), ..order }
}

fn undo_of(selection: ChangeSelection) -> BulkWork {
    BulkWork::Undo {
        selection: ChangeSelection { registrar: Some(ALPHA_ID), ..selection },
        excluded: Vec::new(),
    }
}

fn undo_job(fixture: &Fixture, number: u64) -> BulkStart {
    order(fixture, undo_of(ChangeSelection { bulk: Some(number), ..ChangeSelection::default() }))
}

fn portfolio() -> Portfolio {
    Portfolio { registrar: Some(ALPHA_ID), ..Portfolio::default() }
}

fn start(order: BulkStart) -> Command {
    Command::BulkStart(Box::new(order))
}

fn review(fixture: &Fixture, by: &Actor, order: &BulkStart) -> PlanReview {
    bulk::review(&fixture.view(), order, by, &keys(), fixture.now()).unwrap()
}

fn step_of(runner: &mut BulkRunner, view: &View) -> Option<Command> {
    runner.next_step(view, &keys(), || [9; 12]).unwrap().map(|step| Command::BulkStep(Box::new(step)))
}

/// Does what the leader does, and returns the job's results.
pub fn finish(fixture: &Fixture, number: u64) -> Vec<BulkResult> {
    let mut runner = BulkRunner::new(&fixture.view(), number).unwrap();
    while let Some(step) = step_of(&mut runner, &fixture.view()) {
        fixture.done(&Actor::System, step);
    }
    assert_no_command_is_skipped(fixture);
    let view = fixture.view();
    view.range(&BULK_RESULT, (number, 0)..(number + 1, 0)).map(|row| row.unwrap().1).collect()
}

/// Runs a job, whose results must be those of its review. Returns its number, and what it has left.
#[track_caller]
fn run(fixture: &Fixture, by: &Actor, order: BulkStart) -> (u64, Vec<String>) {
    let reviewed: Vec<_> = review(fixture, by, &order).items.into_iter().map(|item| item.result).collect();
    let Reply::BulkStarted { number } = fixture.done(by, start(order)) else { panic!("it has not started") };
    let results = finish(fixture, number);
    assert_eq!(results, reviewed);
    (number, left(&results))
}

/// Each as `a.test delegation changed_since`, with the refusal's word if there is one.
fn left(results: &[BulkResult]) -> Vec<String> {
    let describe = |it: &BulkResult| {
        let reason = it.refusal.as_ref().map_or(it.left?.as_str(), |refusal| refusal.reason());
        Some(format!("{} {} {reason}", it.position.object, it.position.field))
    };
    results.iter().filter_map(describe).collect()
}

pub fn undo_all_of_alpha(reviewed: u64) -> Command {
    start(BulkStart {
        work: undo_of(ChangeSelection::default()),
        reviewed,
        waives_fees: false,
        reason: String::new(),
        is_converging: false,
        repeats_undone: false,
        follows_moves_back: false,
        excluded_names: Vec::new(),
    })
}

/// Staff undo what alpha has done. Returns what is left.
pub fn undo_alpha_since(fixture: &Fixture, since: registry::Timestamp) -> Vec<String> {
    let selection = ChangeSelection { since: Some(since), ..ChangeSelection::default() };
    run(fixture, &staff(), order(fixture, undo_of(selection))).1
}

pub fn cancel(job: u64) -> Command {
    Command::BulkCancel(BulkCancel { job })
}

pub fn last_step(job: u64) -> Command {
    Command::BulkStep(Box::new(BulkStep { job, items: Vec::new(), remaining: 0 }))
}

/// The step that a new leader would send, if a job is running.
pub fn next_step(view: &View) -> Option<Command> {
    let number = *bulk::running(view).unwrap().first()?;
    let step = BulkRunner::new(view, number).ok()?.next_step(view, &keys(), || [9; 12]).ok()??;
    Some(Command::BulkStep(Box::new(step)))
}

pub fn refusals() -> Vec<Case> {
    let fixture = Fixture::new();
    for _ in 0..bulk::RUNNING_MAX {
        fixture.done(&staff(), undo_all_of_alpha(1));
    }
    let restore = order(&fixture, BulkWork::Restore { portfolio: portfolio() });
    let free = BulkStart { waives_fees: true, ..restore.clone() };
    vec![
        (fixture.refused(&staff(), undo_all_of_alpha(1)), Refusal::TooManyBulkJobs { max: 5 }),
        (fixture.refused(&staff(), undo_all_of_alpha(1000)), Refusal::NothingToDo),
        (fixture.refused(&operator(), undo_all_of_alpha(1)), Refusal::ReasonMissing),
        (fixture.refused(&Actor::System, undo_all_of_alpha(1)), Refusal::NotOperator),
        (fixture.refused(&ALPHA, undo_all_of_alpha(1)), Refusal::NotOperator),
        (fixture.refused(&ALPHA, start(free)), Refusal::NotOperator),
        (fixture.refused(&BETA, start(restore)), Refusal::NotOperator),
        (fixture.refused(&staff(), last_step(1)), Refusal::NotOperator),
    ]
}

#[test]
fn a_restart_finds_a_step_that_follows_an_outage() {
    let fixture = registry();
    let mut policy = fixture.stored_tld("test").policy;
    policy.outage_pause_hours = 48;
    fixture.operate(set_policy(&fixture, "test", policy));
    let work = BulkWork::NameServer { portfolio: portfolio(), remove: Some(name(NS0)), add: Some(name(NS1)) };
    let reply = fixture.done(&staff(), start(order(&fixture, work)));
    let Reply::BulkStarted { number } = reply else { panic!("it has not started") };

    fixture.advance(2 * DAY);
    finish(&fixture, number);
    assert_eq!(assert_no_command_is_skipped(&fixture), 1);
}

#[test]
fn refusals_say_what_is_wrong() {
    for (found, expected) in refusals() {
        assert_eq!(found, expected);
    }
}

#[test]
fn a_registrar_swaps_one_server_and_undoes_that() {
    let fixture = registry();
    fixture.done(&ALPHA, swap("a.test", NS0, NS1));
    fixture.done(&ALPHA, statuses("b.test", &["clientUpdateProhibited"], &[]));
    let new = "ns.new.invalid";
    let work = BulkWork::NameServer { portfolio: portfolio(), remove: Some(name(NS0)), add: Some(name(new)) };
    assert_eq!(review(&fixture, &ALPHA, &order(&fixture, work.clone())).signed, 2);

    let (number, left) = run(&fixture, &ALPHA, order(&fixture, work));
    assert_eq!(left, ["b.test delegation status_prohibits"]);
    assert_eq!(DOMAINS.map(|name| delegation(&fixture, name)), [new, new, NS1, NS0].map(on));

    // Unlike staff, the registrar can't pass its own lock.
    fixture.done(&ALPHA, statuses("b.example", &["clientUpdateProhibited"], &[]));
    let (_, left) = run(&fixture, &ALPHA, undo_job(&fixture, number));
    assert_eq!(left, ["b.example delegation status_prohibits", "ns.new.invalid creation created"]);
    assert_eq!(DOMAINS.map(|name| delegation(&fixture, name)), [NS0, new, NS1, NS0].map(on));
}

#[test]
fn one_contact_is_replaced_wherever_it_appears() {
    let fixture = registry();
    fixture.done(&ALPHA, edit_domain("a.test", |it| it.registrant = Some("adm-1".into())));
    let before = state(&fixture);
    let work = BulkWork::Contact { portfolio: portfolio(), old: "adm-1".into(), new: "tec-1".into() };
    assert_eq!(review(&fixture, &ALPHA, &order(&fixture, work.clone())).new_registrants, 1);

    let (number, left) = run(&fixture, &ALPHA, order(&fixture, work));
    assert_eq!(left, NOTHING);
    let (old, _) = contact::by_handle(&fixture.view(), "adm-1").unwrap().unwrap();
    for (_, domain) in fixture.view().range(&DOMAIN, ..).map(Result::unwrap) {
        assert!(domain.registrant != Some(old) && domain.contacts.iter().all(|(_, id)| *id != old));
    }

    run(&fixture, &ALPHA, undo_job(&fixture, number));
    assert_eq!(state(&fixture), before);
}

#[test]
fn restores_cost_the_usual_price_unless_staff_waive_it() {
    let fixture = registry();
    let before = state(&fixture);
    fixture.done(&ALPHA, delete("b.example"));
    let deleted = state(&fixture);
    let restore = || order(&fixture, BulkWork::Restore { portfolio: portfolio() });
    assert_eq!(review(&fixture, &ALPHA, &restore()).fees[0].to_string(), "60.00 EUR");

    let (number, _) = run(&fixture, &ALPHA, restore());
    assert_eq!((state(&fixture), balance(&fixture)), (before.clone(), 1600));
    run(&fixture, &ALPHA, undo_job(&fixture, number));
    assert_eq!(state(&fixture), deleted);

    assert_eq!(run(&fixture, &ALPHA, restore()).1, ["b.example deletion no_funds"]);
    run(&fixture, &staff(), BulkStart { waives_fees: true, ..restore() });
    assert_eq!((state(&fixture), balance(&fixture)), (before, 1600));
}

#[test]
fn a_domain_that_joins_after_the_review_is_left() {
    let fixture = registry();
    fixture.done(&ALPHA, delete("a.test"));
    let reviewed = order(&fixture, BulkWork::Restore { portfolio: portfolio() });
    fixture.done(&ALPHA, delete("b.test"));
    assert_eq!(run(&fixture, &ALPHA, reviewed).1, ["b.test deletion changed_since"]);
}

#[test]
fn no_domain_gets_a_contact_that_was_replaced_after_the_review() {
    for replace in crate::changed_targets::REPLACEMENTS {
        let fixture = registry();
        fixture.done(&ALPHA, create_contact(contact("new-1")));
        let work = BulkWork::Contact { portfolio: portfolio(), old: "reg-1".into(), new: "new-1".into() };
        let reviewed = order(&fixture, work);
        replace(&fixture);
        let (_, left) = run(&fixture, &ALPHA, reviewed);
        assert_eq!(left, ["a.test contacts changed_since", "b.test contacts changed_since"]);
    }
}

#[test]
fn a_suspension_stops_the_registrars_job() {
    let fixture = registry();
    let before = state(&fixture);
    let work = BulkWork::NameServer { portfolio: portfolio(), remove: None, add: Some(name(EVIL)) };
    fixture.done(&ALPHA, start(order(&fixture, work)));
    fixture.operate(suspend("alpha", ""));
    assert!(
        finish(&fixture, 1).iter().map(|it| it.refusal.clone()).eq(DOMAINS.map(|_| Some(Refusal::Suspended)))
    );
    assert_eq!(state(&fixture), before);
    assert_eq!(fixture.run(&Actor::System, last_step(1)), Outcome::Superseded);
}

#[test]
fn a_cancelled_job_changes_nothing_further() {
    let fixture = registry();
    let before = state(&fixture);
    let work = BulkWork::NameServer { portfolio: portfolio(), remove: None, add: Some(name(EVIL)) };
    fixture.done(&ALPHA, start(order(&fixture, work.clone())));
    let on_its_way = next_step(&fixture.view()).unwrap();

    assert_eq!(fixture.refused(&BETA, cancel(1)).reason(), "not_found");
    fixture.done(&ALPHA, cancel(1));
    assert_eq!(fixture.run(&Actor::System, on_its_way), Outcome::Superseded);
    assert_eq!(fixture.refused(&staff(), cancel(1)), Refusal::NothingToDo);
    assert_eq!((state(&fixture), next_step(&fixture.view())), (before, None));

    fixture.done(&staff(), start(order(&fixture, work)));
    assert_eq!(fixture.refused(&ALPHA, cancel(2)).reason(), "not_found", "the job is staff's");
    fixture.done(&staff(), cancel(2));
}
