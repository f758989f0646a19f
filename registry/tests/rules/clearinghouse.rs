//! The Trademark Clearinghouse: stored lists, LORDN files, and their duties.

use crate::{fixture::*, refusals::Case};
use registry::{
    Actor, Command, DomainName, HOUR_MS, Refusal, Timestamp,
    billing::LaunchPhase,
    clearinghouse::{
        self, Authority, ListContent, ListEntry, ListStep, TmchError, TmchList, TmchListLoad, TmchTrustSet,
        lordn::{
            self, LineCorrection, LordnCorrect, LordnCreate, LordnKind, LordnProof, LordnQueue, LordnRecord,
            LordnStep,
        },
    },
    duties::{self, Channel},
    engine::feature_level,
    launch::{ClaimsNotice, LaunchCreate, PhaseKind},
    tld::{self, DataModel},
};
use storage::View;

fn queue() -> LordnQueue {
    LordnQueue { tld: DomainName::parse("claimed").unwrap(), kind: LordnKind::Claims }
}

pub fn trust(byte: u8) -> Command {
    let authority = Some(Authority { der: vec![byte], fingerprint: [byte; 32] });
    Command::TmchTrustSet(Box::new(TmchTrustSet { authority, ..TmchTrustSet::default() }))
}

pub fn fail_download(revision: u64) -> Command {
    let step = ListStep::Fail { error: "no answer".into() };
    Command::TmchListLoad(Box::new(TmchListLoad { list: TmchList::Dnl, revision, step }))
}

pub fn create_file() -> Command {
    Command::LordnCreate(LordnCreate { queue: queue() })
}

pub fn record(created: Timestamp, step: LordnStep) -> Command {
    Command::LordnRecord(Box::new(LordnRecord { queue: queue(), created, step }))
}

/// A log that blames these lines, and so accepts the file only if there are none.
pub fn log(blamed: &[&str]) -> LordnStep {
    let codes = blamed.iter().map(|roid| ((*roid).to_owned(), 4602)).collect();
    LordnStep::Close { is_accepted: blamed.is_empty(), receipt: "log".into(), codes }
}

pub fn correct(correction: LineCorrection) -> Command {
    Command::LordnCorrect(Box::new(LordnCorrect { queue: queue(), correction }))
}

/// The keys are `m0`, `m1` and so on.
fn loading(view: &View, list: TmchList, created: Timestamp, keys: std::ops::Range<usize>) -> Vec<Command> {
    let entry = ListEntry { lookup_key: "key".into(), inserted: START };
    let entries = keys.map(|number| (format!("m{number}"), entry.clone())).collect();
    clearinghouse::load_commands(view, &ListContent { list, created, next_update: None, entries }).unwrap()
}

fn run_all(fixture: &Fixture, commands: Vec<Command>) {
    for command in commands {
        fixture.operate(command);
    }
}

fn account() -> Command {
    let Command::DestinationSet(mut set) = crate::deliveries::set(Channel::Tmdb) else { unreachable!() };
    set.tld = queue().tld;
    Command::DestinationSet(set)
}

/// A TLD in its claims period, with a list, an account and a registrar that has an IANA ID.
fn setup(view: &View) -> Vec<Command> {
    let mut tld = new_tld("claimed", DataModel::Minimum, &[], "CL");
    tld.policy.phases = vec![LaunchPhase {
        phase: "claims".into(),
        from: START,
        until: START.plus_years(50),
        kind: Some(PhaseKind::Claims),
        idn_only: false,
        acceptance_hours: None,
    }];
    let mut accredited = registrar("accredited");
    accredited.profile.iana_id = Some(7777);
    [
        vec![create_tld(crate::zone::publication::served(tld)), create_registrar(accredited), account()],
        loading(view, TmchList::Dnl, START, 0..8),
    ]
    .concat()
}

/// Staff register a listed label, with a notice if there is a time of acceptance.
fn register(label: &str, accepted: Option<Timestamp>) -> Command {
    let mut new = domain(&format!("{label}.claimed"));
    new.sponsor = Some("accredited".into());
    new.options.launch = accepted.map(|accepted| {
        let not_after = accepted.plus_years(1);
        let notice = ClaimsNotice {
            id: ClaimsNotice::id_for(label, not_after, 1),
            validator: None,
            not_after,
            accepted,
        };
        Box::new(LaunchCreate { notice: Some(notice), ..LaunchCreate::default() })
    });
    create(new)
}

fn staff() -> Actor {
    operator().with_reason("agreed")
}

/// The next commands of a random history, and who sends them.
pub fn random(object: usize, now: Timestamp, view: &View) -> (Actor, Vec<Command>) {
    let lines = queue().lines(view).unwrap();
    let roid = lines.first().map(|it| it.line.roid.clone()).unwrap_or_default();
    let open = queue().newest_file(view).unwrap().filter(|file| file.state.is_open());
    let commands = match (object, open) {
        _ if tld::by_name(view, &queue().tld).unwrap().is_none() => setup(view),
        (0, _) => [vec![trust(1)], loading(view, TmchList::Dnl, now, 2..9)].concat(),
        (1, Some(file)) => {
            vec![record(file.created, LordnStep::Fail { error: "late".into() }), create_file()]
        }
        (2..5, Some(file)) => vec![record(file.created, log(&[&roid]))],
        (_, Some(file)) => vec![record(file.created, log(&[]))],
        (1, None) => vec![correct(LineCorrection::Discard { roid })],
        (2, None) => vec![correct(LineCorrection::ReleaseAll), create_file()],
        (_, None) => vec![register(&format!("m{object}"), Some(now)), create_file()],
    };
    (staff(), commands)
}

/// The lines that are marked as sent are those of the open file.
pub fn assert_consistent(view: &View) {
    let open = queue().newest_file(view).unwrap().filter(|file| file.state.is_open());
    let sent = queue().lines(view).unwrap().iter().filter(|line| line.is_in_file).count();
    assert_eq!(sent as u64, open.map_or(0, |file| file.lines));
}

fn in_claims() -> Fixture {
    let fixture = Fixture::new();
    run_all(&fixture, setup(&fixture.view()));
    fixture
}

fn invalid(error: TmchError) -> Refusal {
    Refusal::TmchInvalid { error }
}

/// The status of a duty, with `!` if it is at risk.
fn status(fixture: &Fixture, kind: &str) -> String {
    let all = clearinghouse::duties(&fixture.view(), fixture.now()).unwrap();
    let duty = all.iter().find(|duty| duty.kind.as_str() == kind).unwrap();
    format!("{}{}", duty.status.as_str(), if duty.is_at_risk { "!" } else { "" })
}

/// Creates a file, and returns its time and text.
fn next_file(fixture: &Fixture) -> (Timestamp, String) {
    fixture.done(&Actor::System, create_file());
    let created = queue().newest_file(&fixture.view()).unwrap().unwrap().created;
    (created, queue().text(&fixture.view(), created).unwrap().unwrap())
}

pub fn refusals() -> Vec<Case> {
    let fixture = in_claims();
    let set = |set| fixture.refused(&operator(), Command::TmchTrustSet(Box::new(set)));
    let huge = Authority { der: vec![0; 70_000], fingerprint: [0; 32] };
    vec![
        (
            refusal_of(clearinghouse::is_smd_revoked(&fixture.view(), "1-2")),
            Refusal::TmchListMissing { list: TmchList::Smdrl },
        ),
        (
            set(TmchTrustSet { crl_url: Some("tmch.crl".into()), ..Default::default() }),
            invalid(TmchError::CrlUrl),
        ),
        (set(TmchTrustSet { authority: Some(huge), ..Default::default() }), invalid(TmchError::KeyTooLarge)),
        (fixture.refused(&operator(), create_file()), invalid(TmchError::NothingToReport)),
        (Fixture::new().refused(&operator(), create_file()), invalid(TmchError::NoAccount)),
    ]
}

#[test]
fn bad_commands_are_refused() {
    for (actual, expected) in refusals() {
        assert_eq!(actual, expected);
    }
    let fixture = in_claims();
    for command in [
        trust(1),
        fail_download(2),
        create_file(),
        record(START, log(&[])),
        correct(LineCorrection::ReleaseAll),
    ] {
        assert_eq!(fixture.refused(&ALPHA, command), Refusal::NotOperator);
    }

    let old = Fixture::at_level(3);
    for command in [account(), crate::deliveries::remove(Channel::Tmdb)] {
        let refusal = feature_level::refusal_for(&old.view(), &old.request(&operator(), command)).unwrap();
        assert_eq!(refusal, Some(Refusal::LevelNeeded { needed: 4, level: 3 }));
    }
}

#[test]
fn a_list_is_loaded_as_its_difference_and_survives_an_interruption() {
    let fixture = Fixture::new();
    let commands = |created, keys| loading(&fixture.view(), TmchList::Dnl, created, keys);
    let has = |label: &str| clearinghouse::claim(&fixture.view(), label).ok().map(|entry| entry.is_some());

    let first = commands(START, 0..1500);
    assert_eq!(first.len(), 3);
    fixture.operate(first[0].clone());
    assert_eq!(has("m0"), None, "half a list is no list");

    let later = START.plus_ms(1);
    let second = commands(later, 1..1501);
    assert_eq!(second.len(), 2);
    run_all(&fixture, second);
    assert_eq!(fixture.refused(&operator(), first[1].clone()), invalid(TmchError::Changed));
    assert_eq!(["m0", "M1", "m999", "m1500"].map(has), [false, true, true, true].map(Some));

    assert_eq!(commands(later, 1..1501).len(), 1);
    let older = commands(START, 0..1).remove(0);
    assert_eq!(fixture.refused(&operator(), older), invalid(TmchError::OlderList { newest: later }));

    // A mistyped year doesn't lock the list.
    run_all(&fixture, commands(START.plus_years(1), 1..1501));
    run_all(&fixture, commands(later, 1..1501));
}

#[test]
fn another_ca_needs_its_own_crl() {
    let fixture = Fixture::new();
    fixture.operate(trust(1));
    run_all(&fixture, loading(&fixture.view(), TmchList::Crl, START, 0..0));
    fixture.operate(trust(1));
    assert!(!clearinghouse::is_certificate_revoked(&fixture.view(), &[1]).unwrap());

    let verified_before = loading(&fixture.view(), TmchList::Crl, START, 0..0).remove(0);
    fixture.operate(trust(2));
    assert_eq!(fixture.refused(&operator(), verified_before), invalid(TmchError::Changed));
    assert!(clearinghouse::is_certificate_revoked(&fixture.view(), &[1]).is_err());
}

#[test]
fn an_outdated_list_stays_in_force_and_is_at_risk() {
    let fixture = in_claims();
    let load_again = || run_all(&fixture, loading(&fixture.view(), TmchList::Dnl, START, 0..8));
    assert_eq!(status(&fixture, "dnl"), "current");
    fixture.done(&Actor::System, fail_download(2));
    assert_eq!(status(&fixture, "dnl"), "failing!");
    fixture.advance(DAY);
    assert_eq!(status(&fixture, "dnl"), "outdated!");
    assert_eq!(fixture.refused(&staff(), register("m1", None)).reason(), "notice_required");

    load_again();
    assert_eq!(status(&fixture, "dnl"), "current");
    fixture.advance(12 * HOUR_MS);
    load_again();
    assert_eq!(status(&fixture, "dnl"), "outdated!", "the server keeps sending an old file");
}

#[test]
fn after_a_rejection_the_other_lines_go_on_and_the_bad_one_waits_for_its_correction() {
    let fixture = in_claims();
    let is_due = || lordn::is_due(&fixture.view(), &queue(), fixture.now()).unwrap();
    fixture.done(&staff(), register("unlisted", None));
    assert!(!is_due());
    fixture.done(&staff(), register("m1", None));
    fixture.advance(HOUR_MS);
    fixture.done(&staff(), register("m2", Some(START)));
    let lines = clearinghouse::unreported(&fixture.view(), &queue().tld).unwrap();
    let bad = lines[0].roid.as_str();
    let bad_row = format!("{bad},m1.claimed,recent-dnl-insertion,7777,{START},recent-dnl-insertion\n");
    let good_row =
        format!("{},m2.claimed,{},7777,{},{START}\n", lines[1].roid, lines[1].proof.id(), fixture.now());
    let header =
        "roid,domain-name,notice-id,registrar-id,registration-datetime,ack-datetime,application-datetime";
    let change = |proof| correct(LineCorrection::Change { roid: bad.into(), iana_id: Some(9999), proof });

    let (first, text) = next_file(&fixture);
    assert_eq!(text, format!("1,2026-01-01T01:00:00.000Z,2\n{header}\n{bad_row}{good_row}"));
    assert_eq!(fixture.refused(&staff(), create_file()), invalid(TmchError::AwaitsLog));
    assert_eq!(fixture.refused(&staff(), change(None)), invalid(TmchError::AwaitsLog));
    fixture.done(&Actor::System, record(first, log(&[bad])));
    assert_eq!(status(&fixture, "claims-lordn"), "held!");
    assert!(is_due());

    fixture.advance(3 * HOUR_MS);
    let (second, text) = next_file(&fixture);
    assert_eq!(text, format!("1,2026-01-01T04:00:00.000Z,1\n{header}\n{good_row}"));
    assert_eq!(fixture.refused(&Actor::System, record(first, log(&[]))), invalid(TmchError::Changed));
    fixture.done(&Actor::System, record(second, log(&[])));

    for proof in [
        LordnProof::SignedMark { smd_id: "1-2".into() },
        LordnProof::Notice { id: "a,b".into(), accepted: START },
    ] {
        assert_eq!(fixture.refused(&staff(), change(Some(proof))), invalid(TmchError::Proof));
    }
    fixture.done(&staff(), change(None));
    let (third, text) = next_file(&fixture);
    assert_eq!(text, format!("1,2026-01-01T04:00:01.000Z,1\n{header}\n{}", bad_row.replace("7777", "9999")));
    fixture.done(&Actor::System, record(third, log(&[])));
    assert_eq!(status(&fixture, "claims-lordn"), "current");
}

#[test]
fn an_allocation_stays_due_until_a_log_accepts_it_or_staff_discard_it() {
    let fixture = in_claims();
    fixture.done(&staff(), register("m1", None));
    fixture.done(&staff(), crate::refusals::domain_lifecycle::delete("m1.claimed"));
    let (first, _) = next_file(&fixture);
    for (hours, expected) in [(11, "due"), (1, "due!"), (14, "missed!")] {
        fixture.advance(hours * HOUR_MS);
        assert_eq!(status(&fixture, "claims-lordn"), expected);
    }

    fixture.done(&Actor::System, record(first, LordnStep::Fail { error: "HTTP 404".into() }));
    let (second, text) = next_file(&fixture);
    assert!(text.contains(",m1.claimed,"), "{text}");
    fixture.done(&staff(), register("m2", Some(START)));
    fixture.done(&Actor::System, record(second, log(&[])));
    let left = clearinghouse::unreported(&fixture.view(), &queue().tld).unwrap();
    assert_eq!(Vec::from_iter(left.iter().map(|line| line.domain.as_str())), ["m2.claimed"]);

    fixture.done(&staff(), correct(LineCorrection::Discard { roid: left[0].roid.clone() }));
    assert_eq!(status(&fixture, "claims-lordn"), "current");
    let remove = duties::DestinationRemove { tld: queue().tld, channel: Channel::Tmdb };
    fixture.done(&staff(), Command::DestinationRemove(remove));
    assert_eq!(status(&fixture, "claims-lordn"), "missing!");
}
