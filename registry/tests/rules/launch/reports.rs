//! When LORDN files are due and what they have: repeats after a rejection, and the zones of one TLD.

use super::*;
use registry::{
    HOUR_MS, MINUTE_MS,
    clearinghouse::lordn::{
        self, LineCorrection, LordnCorrect, LordnCreate, LordnKind, LordnQueue, LordnRecord, LordnStep,
    },
    tld::DataModel,
};

const ZONE: &str = "co.example";
const BETA_IANA_ID: &str = "7777";

fn queue(tld: &str) -> LordnQueue {
    LordnQueue { tld: DomainName::parse(tld).unwrap(), kind: LordnKind::Claims }
}

/// The TLD `example` with an account, and its zone. Both are in claims, and the labels `a0` to `b9` are listed.
fn in_claims(level: u8) -> Fixture {
    let rows = [row("claims", "claims", 0, 90)];
    let fixture = launched_at(level, &rows, "");
    let mut zone = new_tld(ZONE, DataModel::Minimum, &[], "CO");
    zone.policy = with_phases(zone.policy, &rows, "");
    fixture.operate(create_tld(zone));
    fixture.operate(account("example"));
    let iana_id = Some(BETA_IANA_ID.parse().ok());
    fixture.operate(edit_registrar("beta", |it| it.iana_id = iana_id));

    let labels = Vec::from_iter((0..10).flat_map(|n| [format!("a{n}"), format!("b{n}")]));
    load_list(&fixture, TmchList::Dnl, &labels.join(" "), day(-9));
    fixture
}

fn register_in(fixture: &Fixture, by: &Actor, label: &str, tld: &str) {
    fixture.done(by, launch_create(domain(&format!("{label}.{tld}")), notice_for(fixture, label)));
}

/// The cells of each line of the newest file.
fn sent(fixture: &Fixture, tld: &str) -> Vec<Vec<String>> {
    let file = queue(tld).newest_file(&fixture.view()).unwrap().unwrap();
    let text = queue(tld).text(&fixture.view(), file.created).unwrap().unwrap();
    text.lines().skip(2).map(|line| line.split(',').map(str::to_owned).collect()).collect()
}

/// Creates the file that is due, and returns its names in order. Empty: none is due.
fn upload(fixture: &Fixture, tld: &str) -> Vec<String> {
    if !lordn::is_due(&fixture.view(), &queue(tld), fixture.now()).unwrap() {
        return Vec::new();
    }
    fixture.done(&Actor::System, Command::LordnCreate(LordnCreate { queue: queue(tld) }));
    let mut names: Vec<String> = sent(fixture, tld).into_iter().map(|cells| cells[1].clone()).collect();
    names.sort();
    names
}

fn close(fixture: &Fixture, tld: &str, step: LordnStep) {
    let created = queue(tld).newest_file(&fixture.view()).unwrap().unwrap().created;
    fixture.done(
        &Actor::System,
        Command::LordnRecord(Box::new(LordnRecord { queue: queue(tld), created, step })),
    );
}

/// The log comes after half an hour, and has an error for each line with this cell.
fn answer(fixture: &Fixture, tld: &str, bad_cell: &str) {
    fixture.advance(30 * MINUTE_MS);
    let lines = sent(fixture, tld);
    let bad = lines.iter().filter(|cells| cells.iter().any(|cell| cell == bad_cell));
    close(fixture, tld, crate::clearinghouse::log(&Vec::from_iter(bad.map(|cells| cells[0].as_str()))));
}

#[test]
fn a_new_bad_line_in_each_file_keeps_no_other_name_back() {
    let fixture = in_claims(feature_level::NEWEST);
    register_in(&fixture, &ALPHA, "a0", ZONE);
    register_in(&fixture, &BETA, "b0", ZONE);
    for n in 0..9 {
        fixture.set(START.plus_ms(n * 3 * HOUR_MS));
        assert_eq!(upload(&fixture, "example"), [format!("a{n}.{ZONE}"), format!("b{n}.{ZONE}")]);
        register_in(&fixture, &ALPHA, &format!("a{}", n + 1), ZONE);
        register_in(&fixture, &BETA, &format!("b{}", n + 1), ZONE);
        assert!(upload(&fixture, "example").is_empty(), "the log comes first");

        answer(&fixture, "example", BETA_IANA_ID);
        assert_eq!(upload(&fixture, "example"), [format!("a{n}.{ZONE}")]);
        answer(&fixture, "example", BETA_IANA_ID);
        assert!(upload(&fixture, "example").is_empty(), "newer lines keep the pause");
    }
    assert_eq!(lordn::held_lines(&fixture.view(), 100).unwrap().len(), 9);
}

#[test]
fn a_file_is_repeated_early_only_while_it_shrinks() {
    let fixture = in_claims(feature_level::NEWEST);
    for label in ["a0", "a1", "a2"] {
        register_in(&fixture, &ALPHA, label, "example");
    }
    assert_eq!(upload(&fixture, "example").len(), 3);
    answer(&fixture, "example", "a0.example");
    assert_eq!(upload(&fixture, "example"), ["a1.example", "a2.example"]);
    answer(&fixture, "example", "a1.example");
    assert_eq!(upload(&fixture, "example"), ["a2.example"]);

    let receipt = "HTTP 400".to_owned();
    close(&fixture, "example", LordnStep::Close { is_accepted: false, receipt, codes: Default::default() });
    register_in(&fixture, &ALPHA, "a3", "example");
    assert!(upload(&fixture, "example").is_empty());
    fixture.set(START.plus_ms(3 * HOUR_MS));
    assert_eq!(upload(&fixture, "example"), ["a2.example", "a3.example"]);
}

#[test]
fn the_zones_of_a_tld_share_its_files_and_its_account() {
    let fixture = in_claims(feature_level::NEWEST);
    assert_eq!(lordn::real_tld(&queue(ZONE).tld), "example");
    register_in(&fixture, &ALPHA, "a0", "example");
    register_in(&fixture, &BETA, "b0", ZONE);
    assert_eq!(upload(&fixture, ZONE), ["a0.example", "b0.co.example"]);
    assert!(upload(&fixture, "example").is_empty());
    let duties = clearinghouse::duties(&fixture.view(), fixture.now()).unwrap();
    assert!(duties.iter().all(|duty| !duty.is_at_risk), "{duties:?}");

    answer(&fixture, ZONE, BETA_IANA_ID);
    assert_eq!(upload(&fixture, "example"), ["a0.example"]);
    answer(&fixture, "example", BETA_IANA_ID);
    let release = LordnCorrect { queue: queue("example"), correction: LineCorrection::ReleaseAll };
    fixture.done(&operator().with_reason("accredited"), Command::LordnCorrect(Box::new(release)));
    assert!(upload(&fixture, ZONE).is_empty());
    fixture.set(START.plus_ms(3 * HOUR_MS));
    assert_eq!(upload(&fixture, ZONE), ["b0.co.example"]);
}

#[test]
fn before_the_level_rises_each_log_closes_its_own_lines() {
    let fixture = in_claims(4);
    fixture.operate(account(ZONE));
    register_in(&fixture, &ALPHA, "a0", "example");
    register_in(&fixture, &BETA, "b0", "example");
    register_in(&fixture, &ALPHA, "a1", ZONE);
    assert_eq!(upload(&fixture, "example"), ["a0.example", "b0.example"]);
    answer(&fixture, "example", BETA_IANA_ID);
    assert_eq!(upload(&fixture, "example"), ["a0.example"], "no newer line waits");

    fixture.advance(MINUTE_MS);
    fixture.done(&Actor::System, Command::LordnCreate(LordnCreate { queue: queue(ZONE) }));
    raise_to_newest(&fixture);
    answer(&fixture, "example", BETA_IANA_ID);
    let left = || clearinghouse::unreported(&fixture.view(), &queue(ZONE).tld).unwrap().len();
    assert_eq!(left(), 1);
    answer(&fixture, ZONE, BETA_IANA_ID);
    assert_eq!(left(), 0);
}
