//! Destinations, the record of deliveries, and the calendar of duties.

use crate::{fixture::*, refusals::Case};
use registry::{
    Actor, Command, DomainName, Refusal, StampedRequest, Timestamp, domain,
    duties::{
        self, ApiEndpoint, Channel, DeliveryId, DeliveryKind, DeliveryRecord, DeliveryResend, DeliveryState,
        DeliveryStep, DestinationRemove, DestinationSet, Endpoint, SftpEndpoint,
    },
    engine::apply::CommittedEntry,
};
use storage::Read;

const HOUR: i64 = 3600 * SECOND;

fn tld() -> DomainName {
    DomainName::parse("example").unwrap()
}

fn sftp() -> SftpEndpoint {
    SftpEndpoint {
        host: "agent.example".into(),
        port: 22,
        user: "registry".into(),
        directory: ".".into(),
        host_keys: vec!["ssh-ed25519 AAAA".into()],
        weekday: 7,
        ..SftpEndpoint::default()
    }
}

fn set_to(channel: Channel, endpoint: Endpoint) -> Command {
    Command::DestinationSet(Box::new(DestinationSet { tld: tld(), channel, endpoint, credentials: report() }))
}

fn api(url: &str) -> Endpoint {
    Endpoint::Api(ApiEndpoint { url: url.into(), user: "example_ry".into() })
}

pub fn set(channel: Channel) -> Command {
    match channel {
        Channel::IcannApi | Channel::Tmdb => set_to(channel, api("https://api.example")),
        _ => set_to(channel, Endpoint::Sftp(Box::new(sftp()))),
    }
}

pub fn remove(channel: Channel) -> Command {
    Command::DestinationRemove(DestinationRemove { tld: tld(), channel })
}

fn id(kind: DeliveryKind, day: u16) -> DeliveryId {
    DeliveryId { tld: tld(), kind, period: START.plus_days(day) }
}

fn step(id: &DeliveryId, attempt: u32, step: DeliveryStep) -> Command {
    Command::DeliveryRecord(Box::new(DeliveryRecord { id: id.clone(), attempt, step }))
}

pub fn start(attempt: u32, revision: u16) -> Command {
    step(&id(DeliveryKind::Deposit, 0), attempt, DeliveryStep::Start { revision, watermark: START })
}

pub fn resend(kind: DeliveryKind, day: u16) -> Command {
    Command::DeliveryResend(DeliveryResend { id: id(kind, day) })
}

fn stage() -> DeliveryStep {
    DeliveryStep::Stage { files: Vec::new(), report: "<report/>".into(), warnings: Vec::new() }
}

fn done() -> DeliveryStep {
    DeliveryStep::Deliver { code: None, message: "there".into() }
}

fn deliver(fixture: &Fixture, id: &DeliveryId, watermark: Timestamp) {
    let old = id.load(&fixture.view()).unwrap().unwrap_or_default();
    fixture.done(
        &Actor::System,
        step(id, old.attempt, DeliveryStep::Start { revision: old.revision, watermark }),
    );
    fixture.done(&Actor::System, step(id, old.attempt + 1, stage()));
    fixture.done(&Actor::System, step(id, old.attempt + 1, done()));
}

fn with(channels: &[Channel]) -> Fixture {
    let fixture = Fixture::new();
    for channel in channels {
        fixture.operate(set(*channel));
    }
    fixture
}

/// Period and status of each duty of a kind, with `!` if it is at risk.
fn calendar(fixture: &Fixture, kind: DeliveryKind) -> Vec<String> {
    let duties = duties::duties(&fixture.view(), fixture.now(), 3).unwrap();
    let line = |duty: &duties::Duty| {
        let mark = if duty.is_at_risk { "!" } else { "" };
        format!("{} {}{mark}", kind.period_name(duty.id.period), duty.status.as_str())
    };
    duties.iter().filter(|duty| duty.id.kind == kind).map(line).collect()
}

pub fn refusals() -> Vec<Case> {
    let reason = "example has no destination brda: see `namingo-admin duty set --help`".into();
    vec![(Fixture::new().refused(&operator(), remove(Channel::Brda)), Refusal::DeliveryInvalid { reason })]
}

#[test]
fn a_destination_has_only_plain_values() {
    let fixture = Fixture::new();
    let endpoints = [
        SftpEndpoint { host: "-v".into(), ..sftp() },
        SftpEndpoint { host: "agent.example:22".into(), ..sftp() },
        SftpEndpoint { user: "two words".into(), ..sftp() },
        SftpEndpoint { directory: "in\"\nout".into(), ..sftp() },
        SftpEndpoint { host_keys: Vec::new(), ..sftp() },
        SftpEndpoint { host_keys: vec!["ssh-ed25519 AAAA\nmore".into()], ..sftp() },
        SftpEndpoint { part_bytes: Some(1), ..sftp() },
    ];
    let commands = endpoints.into_iter().map(|it| set_to(Channel::Escrow, Endpoint::Sftp(Box::new(it))));
    let urls = ["http://api.example", "http://127.0.0.1:1@api.example", "https://api.example/?a"];
    for command in commands.chain(urls.map(|url| set_to(Channel::IcannApi, api(url)))) {
        assert_eq!(fixture.refused(&operator(), command).reason(), "delivery_invalid");
    }
    assert_eq!(fixture.refused(&ALPHA, set(Channel::Escrow)), Refusal::NotOperator);
}

#[test]
fn a_former_leader_cannot_stage_and_a_staged_revision_is_never_written_again() {
    let fixture = with(&[Channel::Escrow]);
    let id = id(DeliveryKind::Deposit, 0);
    fixture.done(&Actor::System, start(0, 0));
    fixture.done(&Actor::System, start(1, 0));
    fixture.refused(&Actor::System, step(&id, 1, stage()));
    fixture.refused(&Actor::System, step(&id, 2, done()));
    fixture.done(&Actor::System, step(&id, 2, stage()));
    fixture.refused(&Actor::System, start(2, 0));
    fixture.done(&Actor::System, start(2, 1));
    deliver(&fixture, &id, START);
    fixture.refused(&Actor::System, start(4, 2));
}

#[test]
fn a_resend_raises_the_revision_of_the_deposit_and_its_report() {
    let fixture = with(&[Channel::Escrow]);
    let why = operator().with_reason("the agent asks");
    let deposit = id(DeliveryKind::Deposit, 0);
    let report = id(DeliveryKind::DepositReport, 0);
    fixture.refused(&why, resend(DeliveryKind::Deposit, 0));
    deliver(&fixture, &deposit, START);
    assert_eq!(duties::queued_reports(&fixture.view()).unwrap(), []);
    // an account that comes later in the day still gets the day's report
    fixture.operate(set(Channel::IcannApi));
    assert_eq!(duties::queued_reports(&fixture.view()).unwrap(), std::slice::from_ref(&report));
    fixture.done(&Actor::System, step(&report, 0, done()));
    assert_eq!(duties::queued_reports(&fixture.view()).unwrap(), []);

    fixture.done(&why, resend(DeliveryKind::Deposit, 0));
    deliver(&fixture, &deposit, START);
    let again = report.load(&fixture.view()).unwrap().unwrap();
    assert_eq!((again.revision, again.state, &*again.body), (1, DeliveryState::Queued, "<report/>"));
    fixture.advance(DAY);
    assert!(fixture.refused(&why, resend(DeliveryKind::Deposit, 0)).to_string().contains("2026-01-02"));
}

#[test]
fn a_deposit_is_at_risk_long_before_its_deadline_and_until_a_later_one_is_delivered() {
    let fixture = with(&[Channel::Escrow]);
    let kind = DeliveryKind::Deposit;
    deliver(&fixture, &id(kind, 0), START);
    fixture.advance(DAY + 5 * HOUR);
    assert_eq!(calendar(&fixture, kind), ["2026-01-03 upcoming", "2026-01-02 due", "2026-01-01 delivered"]);
    fixture.advance(HOUR);
    assert_eq!(calendar(&fixture, kind)[1], "2026-01-02 due!");
    fixture.advance(18 * HOUR + SECOND);
    assert_eq!(calendar(&fixture, kind)[1..3], ["2026-01-03 due", "2026-01-02 missed!"]);
    fixture.done(&Actor::System, step(&id(kind, 2), 0, DeliveryStep::Fail { error: "no\nroute".into() }));
    assert_eq!(calendar(&fixture, kind)[1], "2026-01-03 failing!");
    deliver(&fixture, &id(kind, 2), fixture.now());
    assert_eq!(calendar(&fixture, kind)[1..3], ["2026-01-03 delivered", "2026-01-02 missed"]);
    let duties = duties::duties(&fixture.view(), fixture.now(), 3).unwrap();
    assert_eq!(
        duties.iter().map(|it| it.has_late_watermark).collect::<Vec<_>>(),
        [false, true, false, false]
    );
}

#[test]
fn thin_deposits_follow_the_weekday_and_monthly_reports_have_twenty_days() {
    let fixture = with(&[Channel::Brda, Channel::IcannApi]);
    let monthly = DeliveryKind::ActivityReport;
    assert_eq!(calendar(&fixture, DeliveryKind::Brda), ["2026-01-04 upcoming", "2025-12-28 due"]);
    assert_eq!(calendar(&fixture, DeliveryKind::DepositReport), [""; 0]);
    assert_eq!(calendar(&fixture, monthly), ["2026-01 upcoming"]);
    for (date, january) in [("2026-02-15", "due"), ("2026-02-16", "due!"), ("2026-02-21", "missed!")] {
        fixture.set(Timestamp::parse(date).unwrap());
        assert_eq!(
            calendar(&fixture, monthly),
            ["2026-02 upcoming".to_owned(), format!("2026-01 {january}")]
        );
    }
}

#[test]
fn the_state_of_midnight_ends_before_the_first_later_entry_and_has_the_work_due_by_then() {
    let fixture = Fixture::new();
    let midnight = START.plus_years(1).plus_days(1);
    let entry = |ms: i64| {
        let request = fixture.request(&Actor::System, Command::Heartbeat);
        let entry = Some(StampedRequest { at: midnight.plus_ms(ms), request: request.into() });
        CommittedEntry { index: 0, meta: [].into(), entry }
    };
    let entries = [entry(-2), entry(-1), entry(0), entry(1)];
    assert_eq!(duties::midnight_in(&fixture.view(), &entries).unwrap(), None);
    fixture.operate(set(Channel::Escrow));
    assert_eq!(duties::midnight_in(&fixture.view(), &entries).unwrap(), Some((2, midnight)));

    fixture.set(START.plus_ms(DAY - SECOND));
    fixture.done(&ALPHA, create(crate::fixture::domain("late.example")));
    let view = fixture.view();
    let name = DomainName::parse("late.example").unwrap();
    let settled = duties::settled(&view, midnight).unwrap();
    assert_eq!(settled.header().state_time, midnight.0);
    assert!(domain::by_name(&settled, &name).unwrap().unwrap().expiry > midnight);
    assert!(domain::by_name(&fixture.view(), &name).unwrap().unwrap().expiry < midnight);
}

#[test]
fn removing_a_destination_erases_its_credentials() {
    let fixture = Fixture::new();
    let secrets = || fixture.view().range(&registry::engine::tables::SEALED_VALUE, ..).count();
    fixture.operate(set(Channel::Escrow));
    assert_eq!(secrets(), 1);
    fixture.operate(remove(Channel::Escrow));
    assert_eq!(secrets(), 0);
}

#[test]
fn an_inner_tld_has_the_escrow_of_the_nearest_one_around_it_from_its_creation_on() {
    for level in [9, 10] {
        let fixture = Fixture::at_level(level);
        fixture.operate(set(Channel::Escrow));
        fixture.operate(set(Channel::IcannApi));
        fixture.advance(3 * DAY);
        for inner in ["co.example", "x.co.example"] {
            fixture.operate(create_tld(new_tld(inner, registry::tld::DataModel::Minimum, &[], "CO")));
        }
        let deposited = || {
            let mut all = duties::duties(&fixture.view(), fixture.now(), 7).unwrap();
            all.retain(|duty| duty.id.tld == name("x.co.example") && duty.id.period <= fixture.now());
            Vec::from_iter(all.into_iter().map(|duty| (duty.id.kind, duty.id.period)))
        };
        let expected = if level == 9 { vec![] } else { vec![(DeliveryKind::Deposit, START.plus_days(3))] };
        assert_eq!(deposited(), expected);

        let Command::DestinationSet(mut own) = set(Channel::Escrow) else { unreachable!() };
        own.tld = name("co.example");
        fixture.operate(Command::DestinationSet(own));
        let owner = duties::destination_owner(&fixture.view(), &name("x.co.example"), Channel::Escrow);
        assert_eq!(owner.unwrap(), (level == 10).then(|| name("co.example")));
    }
}
