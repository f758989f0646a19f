//! Tests ICANN's monthly reports: in which month a transaction counts, the nodes' counters, and what staff enter.

use crate::{
    billing::{
        charges::{PRICES, sell},
        month_end_invoices::{euro, month},
    },
    deliveries,
    fixture::*,
    refusals::domain_lifecycle::{delete, transfer},
};
use registry::{
    Actor, Command, DomainName, QueryCounters, RegistrarId, Timestamp,
    billing::{Reconciliation, account},
    domain::{DomainCreate, TransferOp},
    duties::{self, Channel, DeliveryKind},
    registrar::RegistrarUpdate,
    reports::{
        AgpExempt, Counter, DisputeCounts, DnsCounts, IcannReport, MissingReportData, QueryCount,
        ReportsSend, RunningTotal, StaffFiguresChange, StaffFiguresSet, activity_report, exemptable_charges,
        load_tld, next_counts, transactions_report,
    },
    tld::{Policy, Tld},
    types::authinfo::AuthProof,
};

/// Does what the leader does: the work that is due, and then the counting.
pub fn count(fixture: &Fixture) {
    while fixture.tick(500).1 {}
    loop {
        let (counts, has_more) = next_counts(&fixture.view()).unwrap();
        for count in counts {
            fixture.done(&Actor::System, Command::FiguresCount(Box::new(count)));
        }
        if !has_more {
            return;
        }
    }
}

fn go_to(fixture: &Fixture, date: &str) {
    fixture.set(Timestamp::parse(date).unwrap());
    count(fixture);
}

fn tld(fixture: &Fixture) -> Tld {
    load_tld(&fixture.view(), "example").unwrap().1
}

pub fn transactions(fixture: &Fixture, of: &str) -> IcannReport {
    transactions_report(&fixture.view(), &tld(fixture), month(of)).unwrap()
}

pub fn activity(fixture: &Fixture, of: &str) -> IcannReport {
    activity_report(&fixture.view(), &tld(fixture), month(of)).unwrap()
}

/// The cells of the transactions report that are not 0, such as `alpha total-domains 1`.
pub fn cells(fixture: &Fixture, of: &str) -> Vec<String> {
    let rows = transactions(fixture, of).rows;
    let mut found = Vec::new();
    for row in &rows[1..rows.len() - 1] {
        let registrar = row[0].split(' ').next().unwrap();
        let filled = rows[0].iter().zip(row).skip(2).filter(|(_, value)| *value != "0");
        found.extend(filled.map(|(column, value)| format!("{registrar} {column} {value}")));
    }
    found
}

pub fn cell(report: &IcannReport, column: &str) -> String {
    report.rows.last().unwrap()[report.rows[0].iter().position(|name| name == column).unwrap()].clone()
}

fn register(fixture: &Fixture, date: &str, period: u16) {
    go_to(fixture, date);
    let new = DomainCreate { period: years(period), authinfo: strong(), ..domain("a.example") };
    fixture.done(&ALPHA, create(new));
}

const HELD: &str = "alpha total-domains 1";

#[test]
fn a_registration_counts_when_its_grace_period_ends() {
    let fixture = Fixture::new();
    register(&fixture, "2026-03-29", 2);
    // the grace period that has begun keeps its end
    fixture.operate(set_policy(&fixture, "example", Policy { add_grace_days: 1, ..tld(&fixture).policy }));
    go_to(&fixture, "2026-05-01");
    assert_eq!(cells(&fixture, "2026-03"), [HELD]);
    assert_eq!(cells(&fixture, "2026-04"), [HELD, "alpha net-adds-2-yr 1"]);
}

#[test]
fn a_deletion_in_the_add_grace_period_leaves_no_add() {
    let fixture = Fixture::new();
    register(&fixture, "2026-03-29", 2);
    go_to(&fixture, "2026-04-01");
    fixture.done(&ALPHA, delete("a.example"));
    go_to(&fixture, "2026-05-01");
    assert_eq!(cells(&fixture, "2026-03"), [HELD]);
    assert_eq!(cells(&fixture, "2026-04"), ["alpha deleted-domains-grace 1"]);
}

#[test]
fn an_automatic_renewal_counts_after_45_days() {
    let fixture = Fixture::new();
    register(&fixture, "2026-03-20", 1);
    go_to(&fixture, "2027-06-01");
    assert_eq!([cells(&fixture, "2027-03"), cells(&fixture, "2027-04")], [[HELD], [HELD]]);
    assert_eq!(cells(&fixture, "2027-05"), [HELD, "alpha net-renews-1-yr 1"]);
}

#[test]
fn an_early_purge_is_a_lapse_in_the_month_of_the_expiry_and_in_no_report() {
    for (deleted, lapses) in [("2026-03-20", 1), ("2026-01-12", 0)] {
        let fixture = Fixture::new();
        register(&fixture, "2026-01-10", 1);
        go_to(&fixture, deleted);
        fixture.done(&ALPHA, delete("a.example"));
        go_to(&fixture, "2027-04-01");

        let view = fixture.view();
        let id = tld(&fixture).id;
        let sums = registry::reports::month_sums(&view, id, month("2027-01"), None).unwrap();
        assert_eq!(sums.lapses(), lapses, "{deleted}");
        assert!(registry::reports::month_figures(&view, id, month("2027-01")).unwrap().is_empty());
    }
}

#[test]
fn only_a_purge_after_the_expiry_is_a_lapse_in_its_own_month() {
    for (deleted, purged, lapses) in [("2026-03-20", "2026-04", 0), ("2027-01-20", "2027-02", 1)] {
        let fixture = Fixture::new();
        register(&fixture, "2026-01-10", 1);
        go_to(&fixture, deleted);
        fixture.done(&ALPHA, delete("a.example"));
        go_to(&fixture, "2027-04-01");
        let sums =
            registry::reports::month_sums(&fixture.view(), tld(&fixture).id, month(purged), None).unwrap();
        assert_eq!(sums.lapses(), lapses, "{deleted}");
    }
}

#[test]
fn a_later_deletion_counts_at_the_purge() {
    let fixture = Fixture::new();
    register(&fixture, "2026-01-10", 1);
    go_to(&fixture, "2026-03-20");
    fixture.done(&ALPHA, delete("a.example"));
    go_to(&fixture, "2026-05-01");
    assert_eq!(cells(&fixture, "2026-03"), [HELD]);
    assert_eq!(cells(&fixture, "2026-04"), ["alpha deleted-domains-nograce 1"]);
}

#[test]
fn a_transfer_is_lost_at_once_and_gained_after_its_grace_period() {
    let fixture = Fixture::new();
    register(&fixture, "2026-03-20", 1);
    go_to(&fixture, "2026-03-30");
    fixture.done(&BETA, request_transfer("a.example"));
    fixture.done(&ALPHA, transfer("a.example", TransferOp::Approve, AuthProof::Missing, None));
    go_to(&fixture, "2026-05-01");
    assert_eq!(
        cells(&fixture, "2026-03"),
        ["alpha net-adds-1-yr 1", "alpha transfer-losing-successful 1", "beta total-domains 1"]
    );
    assert_eq!(cells(&fixture, "2026-04"), ["beta total-domains 1", "beta transfer-gaining-successful 1"]);
}

/// Returns how many totals were implausible.
fn collect(fixture: &Fixture, node: u64, boot: u64, is_edge: bool, totals: &[RunningTotal]) -> usize {
    let mut command = QueryCount::default();
    let implausible = command.collect(&fixture.view(), fixture.now(), node, boot, is_edge, totals).unwrap();
    for _ in 0..2 {
        fixture.done(&Actor::System, Command::QueryCount(Box::new(command.clone())));
    }
    implausible
}

#[test]
fn queries_count_once_across_collections_and_restarts() {
    let fixture = Fixture::new();
    let answer = |counter, times, names: &[&str]| {
        let counters = QueryCounters::default();
        for _ in 0..times {
            counters.count(&fixture.view(), fixture.now(), counter, RegistrarId(3), names.iter().copied());
        }
        counters.totals(fixture.now())
    };
    let ten = answer(Counter::Rdap, 10, &["a.example"]);
    collect(&fixture, 1, 1, false, &ten);
    collect(&fixture, 1, 1, false, &ten);
    collect(&fixture, 1, 2, false, &answer(Counter::Rdap, 5, &["a.example"]));
    collect(&fixture, 2, 1, false, &answer(Counter::Rdap, 7, &["a.test"]));
    collect(&fixture, 2, 1, false, &answer(Counter::DomainCheck, 2, &["a.example", "b.example", "a.test"]));
    collect(&fixture, 2, 1, false, &answer(Counter::DomainCreate, 3, &["-.example"]));
    collect(&fixture, 2, 1, false, &answer(Counter::HostInfo, 4, &["ns.a.test"]));
    // an edge serves no registrars, and no node is this fast
    assert_eq!(collect(&fixture, 9, 1, true, &answer(Counter::DomainCreate, 1, &["a.example"])), 1);
    assert_eq!(collect(&fixture, 9, 1, true, &[(ten[0].0, u64::MAX)]), 1);

    let report = activity(&fixture, "2026-01");
    let columns = ["rdap-queries", "srs-dom-check", "srs-dom-create", "srs-host-info", "whois-43-queries"];
    assert_eq!(columns.map(|column| cell(&report, column)), ["15", "2", "3", "4", ""]);
    assert_eq!(cells(&fixture, "2026-01"), ["alpha attempted-adds 3"]);
}

fn enter(of: &str, change: StaffFiguresChange) -> Command {
    Command::StaffFiguresSet(Box::new(StaffFiguresSet { tld: "example".into(), month: month(of), change }))
}

fn dns(provider: &str, udp_responded: u64) -> StaffFiguresChange {
    let counts = DnsCounts { udp_received: 100, udp_responded, tcp_received: 7, tcp_responded: 7 };
    StaffFiguresChange::Dns { provider: provider.into(), counts: Some(counts) }
}

#[test]
fn a_report_says_what_it_waits_for() {
    let fixture = Fixture::new();
    register(&fixture, "2026-01-10", 1);
    assert_eq!(
        activity(&fixture, "2026-01").missing,
        [MissingReportData::MonthEnd, MissingReportData::DnsFigures]
    );
    fixture.operate(deliveries::set(Channel::IcannApi));
    let send = || {
        let tld = "example".into();
        let transactions = Some(transactions(&fixture, "2026-01").csv());
        Command::ReportsSend(Box::new(ReportsSend {
            tld,
            month: month("2026-01"),
            transactions,
            activity: None,
        }))
    };
    assert_eq!(fixture.refused(&operator(), send()).reason(), "month_open");
    go_to(&fixture, "2026-02-16");
    assert_eq!(transactions(&fixture, "2026-01").missing, [MissingReportData::IanaId("alpha".into())]);
    let name = Some("Alpha, \"A\" Ltd.".into());
    let iana_id = Some(Some(9999));
    let update = RegistrarUpdate { handle: "alpha".into(), name, iana_id, ..Default::default() };
    fixture.operate(update_registrar(update));
    let counts = DisputeCounts { won: 2, lost: 1, undecided: 0 };
    fixture.operate(enter("2026-01", StaffFiguresChange::Disputes { registrar: "alpha".into(), counts }));
    fixture.operate(send());
    let name = DomainName::parse("example").unwrap();
    let queued =
        duties::get(&fixture.view(), &name, DeliveryKind::TransactionsReport, START).unwrap().unwrap();
    let figures = format!("1,0,1{},2,1{}\r\n", ",0".repeat(23), ",0".repeat(9));
    let rows = format!("attempted-adds\r\n\"Alpha, \"\"A\"\" Ltd.\",9999,{figures}Totals,,{figures}");
    assert!(queued.body.ends_with(&rows), "{}", queued.body);

    // no zeros are invented, and the calendar warns
    let waiting = activity(&fixture, "2026-01");
    assert_eq!(cell(&waiting, "dns-udp-queries-received"), "");
    assert_eq!(waiting.missing, [MissingReportData::DnsFigures]);
    let duties = duties::duties(&fixture.view(), fixture.now(), 3).unwrap();
    assert!(duties.iter().any(|duty| duty.id.kind == DeliveryKind::ActivityReport && duty.is_at_risk));
    for wrong in
        [enter("2026-01", dns("one", 101)), enter("2026-03", dns("one", 1)), enter("2026-01", dns("", 1))]
    {
        fixture.refused(&operator(), wrong);
    }
    for (provider, responded) in [("one", 1), ("two", 90), ("one", 99)] {
        fixture.operate(enter("2026-01", dns(provider, responded)));
    }
    let ready = activity(&fixture, "2026-01");
    let columns = ["operational-registrars", "dns-udp-queries-received", "dns-udp-queries-responded"];
    assert_eq!(columns.map(|column| cell(&ready, column)), ["3", "200", "189"]);
    assert_eq!(ready.missing, []);
}

#[test]
fn an_exemption_refunds_and_is_reported() {
    let fixture = Fixture::new();
    let currency = euro("1.00").currency;
    fixture.operate(sell(&fixture, PRICES));
    fixture.operate(set_account("alpha", currency, Some(100_000)));
    for number in 0..60 {
        let name = format!("typo-{number}.example");
        fixture.done(&ALPHA, create(domain(&name)));
        fixture.done(&ALPHA, delete(&name));
    }
    go_to(&fixture, "2026-02-10");
    let balance = || account(&fixture.view(), RegistrarId(3), currency).unwrap().unwrap().balance;
    assert_eq!(balance(), -12_000);
    let grant = || {
        let month = month("2026-01");
        let charges = exemptable_charges(&fixture.view(), RegistrarId(3), &tld(&fixture), month).unwrap();
        let tld = "example".into();
        let registrar = "alpha".into();
        Command::AgpExempt(Box::new(AgpExempt { tld, registrar, month, requested: 10, granted: 10, charges }))
    };
    let by = operator().with_reason("a faulty script");
    fixture.done(&by, grant());
    assert!(fixture.refused(&by, grant()).to_string().contains("only 0 deletions"));
    assert_eq!((balance(), Reconciliation::default().advance(&fixture.view()).unwrap()), (0, Vec::new()));
    assert_eq!(cells(&fixture, "2026-01"), ["alpha deleted-domains-grace 60"]);
    let columns = ["agp-exemption-requests 1", "agp-exemptions-granted 1", "agp-exempted-domains 10"];
    assert_eq!(cells(&fixture, "2026-02"), columns.map(|column| format!("alpha {column}")));
}

#[test]
#[allow(clippy::disallowed_methods, reason = "a test may use files")]
fn the_columns_are_those_of_icann() {
    let fixture = Fixture::new();
    let reports =
        [("transactions", transactions(&fixture, "2026-01")), ("activity", activity(&fixture, "2026-01"))];
    for (kind, report) in reports {
        let Some(path) = test_support::shared(&format!("data/icann/{kind}-header.csv")) else { continue };
        let header = std::fs::read_to_string(path).unwrap();
        assert_eq!(report.csv().split_inclusive('\n').next(), Some(&*header));
    }
}

#[test]
fn a_name_that_waits_for_approval_does_not_count() {
    let fixture = Fixture::new();
    let policy = Policy { pending_create_days: 10, ..tld(&fixture).policy };
    fixture.operate(set_policy(&fixture, "example", policy));
    register(&fixture, "2026-01-29", 1);
    fixture.done(&ALPHA, create(domain("never.example")));
    fixture.advance(4 * DAY);
    let approve = registry::domain::DomainDecide { name: "a.example".into(), approve: true, id: None };
    fixture.operate(Command::DomainDecide(approve));
    go_to(&fixture, "2026-03-01");
    assert_eq!(cells(&fixture, "2026-01"), [""; 0]);
    assert_eq!(cells(&fixture, "2026-02"), [HELD, "alpha net-adds-1-yr 1"]);
}
