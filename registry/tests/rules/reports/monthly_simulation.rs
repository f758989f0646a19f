//! Compares the transactions reports after random commands with an independent count. The model sees only the commands
//! and whether they succeeded. It never reads the journal, and knows the default periods by heart.

use crate::{
    fixture::*,
    refusals::domain_lifecycle::{delete, renew, restore, transfer, update},
    reports::monthly::{cells, count, transactions},
};
use proptest::{
    prelude::*,
    strategy::ValueTree,
    test_runner::{Config, RngSeed, TestRunner},
};
use registry::{
    Command, DomainName, Outcome, Timestamp,
    domain::{self, DomainAddRem, DomainCreate, DomainUpdate, RestoreOp, TransferOp},
    types::{authinfo::AuthProof, time::Month},
};
use std::collections::{BTreeMap, BTreeSet};

const REGISTRARS: [&str; 3] = ["alpha", "beta", "gamma"];
const HOSTS: [&str; 6] = [
    "ns1.example.net",
    "ns2.example.net",
    "ns3.example.net",
    "ns4.example.net",
    "ns5.example.net",
    "ns6.example.net",
];
const AUTO_RENEW_GRACE_DAYS: u16 = 45;

#[derive(Clone, Copy, Debug)]
enum Action {
    Create(u8),
    Renew(u8),
    Delete,
    Restore(RestoreOp),
    Transfer(TransferOp),
    /// Adds a name server, and sets the authorization code.
    Update(usize),
    Move,
}

fn action() -> impl Strategy<Value = Action> {
    let ops = vec![TransferOp::Approve, TransferOp::Reject, TransferOp::Cancel];
    prop_oneof![
        6 => prop_oneof![Just(1), 1..4u8].prop_map(Action::Create),
        1 => (1..3u8).prop_map(Action::Renew),
        2 => Just(Action::Delete),
        3 => prop::sample::select(vec![RestoreOp::Request, RestoreOp::Report]).prop_map(Action::Restore),
        3 => Just(Action::Transfer(TransferOp::Request)),
        5 => prop::sample::select(ops).prop_map(Action::Transfer),
        3 => (0..HOSTS.len()).prop_map(Action::Update),
        1 => Just(Action::Move),
    ]
}

/// A transaction that counts at `until`, unless it is undone before.
struct Grace {
    column: String,
    until: Timestamp,
    years: u8,
    is_automatic: bool,
}

#[derive(Default)]
struct Name {
    sponsor: usize,
    expiry: Timestamp,
    hosts: BTreeSet<usize>,
    graces: Vec<Grace>,
    purge: Option<Timestamp>,
    report_due: Option<Timestamp>,
    has_missed_report: bool,
    /// The deadline and the gaining registrar.
    transfer: Option<(Timestamp, usize)>,
}

/// By month, registrar and column.
#[derive(Default)]
struct Tally(BTreeMap<(Month, usize, String), i64>);

impl Tally {
    fn add(&mut self, at: Timestamp, registrar: usize, column: &str, more: i64) {
        *self.0.entry((Month::of(at), registrar, column.into())).or_default() += more;
    }
}

impl Name {
    fn extend(&mut self, tally: &mut Tally, at: Timestamp, column: String, years: u8, grace_days: u16) {
        let until = at.plus_days(grace_days);
        tally.add(until, self.sponsor, &column, 1);
        self.expiry = self.expiry.plus_years(years);
        self.graces.push(Grace { column, until, years, is_automatic: grace_days == AUTO_RENEW_GRACE_DAYS });
    }

    fn buy_missing_years(&mut self, tally: &mut Tally, at: Timestamp) {
        if let Some(years @ 1..) = (0..9).find(|years| self.expiry.plus_years(*years) > at) {
            self.extend(tally, at, format!("net-renews-{years}-yr"), years, 0);
        }
    }

    fn end_graces(&mut self, tally: &mut Tally, at: Timestamp, is_undone: fn(&Grace) -> bool) {
        for grace in std::mem::take(&mut self.graces).iter().filter(|it| it.until > at && is_undone(it)) {
            tally.add(grace.until, self.sponsor, &grace.column, -1);
            self.expiry = self.expiry.minus_years(grace.years);
        }
    }

    fn end_transfer(&mut self, tally: &mut Tally, at: Timestamp, op: TransferOp) {
        let (_, gaining) = self.transfer.take().unwrap();
        if op == TransferOp::Approve {
            tally.add(at, self.sponsor, "transfer-losing-successful", 1);
            self.end_graces(tally, at, |grace| grace.is_automatic);
            self.sponsor = gaining;
            self.extend(tally, at, "transfer-gaining-successful".into(), 1, 5);
        } else if op == TransferOp::Reject {
            tally.add(at, self.sponsor, "transfer-losing-nacked", 1);
            tally.add(at, gaining, "transfer-gaining-nacked", 1);
        }
    }

    /// Lets time pass. Returns whether the name still exists.
    fn wait(&mut self, tally: &mut Tally, now: Timestamp) -> bool {
        loop {
            let transfer = self.transfer.map(|(deadline, _)| deadline);
            let stage = self.report_due.or(self.purge).unwrap_or(self.expiry);
            let at = transfer.map_or(stage, |deadline| deadline.min(stage));
            if at > now {
                return true;
            } else if transfer == Some(at) {
                self.end_transfer(tally, at, TransferOp::Approve);
            } else if self.report_due.take().is_some() {
                tally.add(at, self.sponsor, "restored-noreport", 1);
                self.has_missed_report = true;
                self.purge = Some(at.plus_days(35));
            } else if self.purge.is_some() {
                tally.add(at, self.sponsor, "deleted-domains-nograce", 1);
                return false;
            } else {
                self.extend(tally, at, "net-renews-1-yr".into(), 1, AUTO_RENEW_GRACE_DAYS);
            }
        }
    }

    /// Applies an action that succeeded. Returns whether the name still exists.
    fn apply(&mut self, tally: &mut Tally, at: Timestamp, action: Action, other: usize) -> bool {
        match action {
            Action::Create(years) => {
                (self.sponsor, self.expiry) = (other, at);
                self.extend(tally, at, format!("net-adds-{years}-yr"), years, 5);
            }
            Action::Renew(years) => self.extend(tally, at, format!("net-renews-{years}-yr"), years, 5),
            Action::Delete => {
                let is_new = self.graces.iter().any(|it| it.until > at && it.column.starts_with("net-adds"));
                self.end_graces(tally, at, |_| true);
                self.purge = Some(at.plus_days(35));
                tally.add(at, self.sponsor, "deleted-domains-grace", is_new.into());
                return !is_new;
            }
            Action::Restore(RestoreOp::Request) => {
                self.report_due = Some(at.plus_days(7));
                if self.has_missed_report {
                    self.buy_missing_years(tally, at);
                }
            }
            Action::Restore(RestoreOp::Report) => {
                (self.purge, self.report_due) = (None, None);
                self.has_missed_report = false;
                tally.add(at, self.sponsor, "restored-domains", 1);
                self.buy_missing_years(tally, at);
            }
            Action::Transfer(TransferOp::Request) => self.transfer = Some((at.plus_days(5), other)),
            Action::Transfer(op) => self.end_transfer(tally, at, op),
            Action::Update(host) => _ = self.hosts.insert(host),
            Action::Move => (self.sponsor, self.transfer, self.graces) = (other, None, Vec::new()),
        }
        true
    }
}

fn command(fixture: &Fixture, name: &str, action: Action, other: usize) -> Command {
    match action {
        Action::Create(period) => {
            create(DomainCreate { period: years(period.into()), authinfo: strong(), ..domain(name) })
        }
        Action::Renew(period) => {
            let known = domain::by_name(&fixture.view(), &DomainName::parse(name).unwrap()).unwrap();
            renew(name, &known.map_or(START, |it| it.expiry).date(), period.into())
        }
        Action::Delete => delete(name),
        Action::Restore(op) => restore(name, op),
        Action::Transfer(TransferOp::Request) => request_transfer(name),
        Action::Transfer(op) => transfer(name, op, AuthProof::Missing, None),
        Action::Update(host) => {
            let add = DomainAddRem { hosts: name_servers(&[HOSTS[host]]), ..DomainAddRem::default() };
            update(DomainUpdate { name: name.into(), add, authinfo: Some(strong()), ..Default::default() })
        }
        Action::Move => move_domain(name, REGISTRARS[other]),
    }
}

/// Runs two years, so that names expire in the second. The leader counts after every `count_every` commands.
fn simulate(seed: u64, count_every: usize) -> (Fixture, Tally) {
    let mut runner = TestRunner::new(Config { rng_seed: RngSeed::Fixed(seed), ..Config::default() });
    // each name gets a few commands in a row, so that they meet its grace periods
    let step = (prop::option::weighted(0.3, 0..80usize), action(), 0..3usize, 1..DAY / 3);
    let fixture = Fixture::new();
    let mut tally = Tally::default();
    let mut names = BTreeMap::<usize, Name>::new();
    for host in HOSTS {
        fixture.done(&ALPHA, create_host(host, &[]));
    }
    let mut number = 0;
    let mut steps = 0;
    while fixture.now() < START.plus_years(2) {
        let (next, action, other, pause) = step.new_tree(&mut runner).unwrap().current();
        let end = Month::of(fixture.now()).next().start().plus_ms(-1);
        fixture.advance(pause);
        if fixture.now() > end {
            names.retain(|_, name| name.wait(&mut tally, end));
            let servers = names.values().flat_map(|name| name.hosts.iter().map(|host| (name.sponsor, *host)));
            for (sponsor, _) in servers.collect::<BTreeSet<_>>() {
                tally.add(end, sponsor, "total-nameservers", 1);
            }
            names.values().for_each(|name| tally.add(end, name.sponsor, "total-domains", 1));
        }
        names.retain(|_, name| name.wait(&mut tally, fixture.now()));
        (number, steps) = (next.unwrap_or(number), steps + 1);
        let known = names.get(&number);
        let registrar = match (action, known) {
            (Action::Create(_) | Action::Transfer(TransferOp::Request), _) | (_, None) => other,
            (Action::Transfer(TransferOp::Cancel), Some(name)) => name.transfer.map_or(other, |it| it.1),
            (_, Some(name)) => name.sponsor,
        };
        let by = match action {
            Action::Move => operator().with_reason("by order"),
            _ => [ALPHA, BETA, GAMMA][registrar].clone(),
        };
        while fixture.tick(500).1 {}
        let command = command(&fixture, &format!("name-{number}.example"), action, other);
        if let Outcome::Done(_) = fixture.run(&by, command)
            && !names.entry(number).or_default().apply(&mut tally, fixture.now(), action, other)
        {
            names.remove(&number);
        }
        if steps % count_every == 0 {
            count(&fixture);
        }
    }
    count(&fixture);
    (fixture, tally)
}

#[test]
fn the_reports_equal_an_independent_count() {
    for (seed, count_every) in test_support::seeds(2).zip([40, usize::MAX]) {
        let (fixture, tally) = simulate(seed, count_every);
        let mut seen = BTreeMap::<&str, i64>::new();
        for month in std::iter::successors(Some(Month::of(START)), |month| Some(month.next())).take(24) {
            let own = || tally.0.iter().filter(|((of, ..), sum)| *of == month && **sum != 0);
            let line = |((_, registrar, column), sum): (&(Month, usize, String), &i64)| {
                format!("{} {column} {sum}", REGISTRARS[*registrar])
            };
            let found: BTreeSet<_> = cells(&fixture, &month.to_string()).into_iter().collect();
            assert_eq!(found, own().map(line).collect(), "{month}, seed {seed}");
            let rows = transactions(&fixture, &month.to_string()).rows;
            for (column, total) in rows[0].iter().zip(rows.last().unwrap()).skip(2) {
                let sum: i64 = own().filter(|((.., name), _)| name == column).map(|(_, sum)| sum).sum();
                assert_eq!(*total, sum.to_string(), "{column} of {month}");
            }
            own().for_each(|((.., column), sum)| *seen.entry(column).or_default() += sum);
        }
        eprintln!("seed {seed}: {seen:?}");
        test_support::assert_reached(seen.len() == 15, "every column that commands can fill");
    }
}
