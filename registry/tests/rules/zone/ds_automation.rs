//! The rules of RFC 10026 and RFC 9975: locks, suspension, dead addresses, and who is told what.

use crate::{
    cases::{act, new_case, open_case, people, request_lock, respond, staff_measures::preset},
    fixture::*,
    refusals::domain_lifecycle::statuses,
    zone::delegations::{apply, cds},
};
use registry::{
    Actor, Command, MINUTE_MS, RegistrarId,
    cases::{CaseAction, CaseOutcome, Category, Measure},
    contact::ContactData,
    domain::{DomainCreate, DomainDelete, SecDns, SecDnsUpdate},
    engine::{
        feature_level,
        tables::{CDS_RETRY, CDS_STATE, CONTACT, DOMAIN},
    },
    mail::outbox::{self, DeliveryResult, MailDone, OutboxItem},
    poll::queue,
    registry_lock::NewLockChange,
    restriction::{self, StaffMeasure},
    tld::{CdsPolicy, Policy},
    zone::{
        self, CdsOptOut, CdsState, CdsVerdict, CheckedDomain, DelegationReport, Finding, FindingKind,
        ScanTarget,
    },
};
use storage::{Read, View};

const NAME: &str = "a.test";
const NOBODY: [&str; 0] = [];

fn staff() -> Actor {
    operator().with_reason("a test")
}

fn secdns(tags: &[u16]) -> SecDns {
    SecDns { ds: tags.iter().map(|tag| ds(*tag)).collect(), ..SecDns::default() }
}

/// The domain has these DS records, and each of its contacts has an address of its own.
fn automated(level: u8, tags: &[u16]) -> Fixture {
    let fixture = Fixture::at_level(level);
    for handle in ["reg-1", "adm-1", "tec-1"] {
        let data = ContactData { email: format!("{handle}@example.net"), ..contact_data() };
        fixture.done(&ALPHA, create_contact(contact_of(handle, &data)));
    }
    fixture.done(&ALPHA, create_host("ns.x.invalid", &[]));
    let name_servers = name_servers(&["ns.x.invalid"]);
    fixture.done(&ALPHA, create(DomainCreate { name_servers, secdns: secdns(tags), ..thick(NAME) }));
    let old = fixture.stored_tld("test").policy;
    fixture.operate(set_policy(&fixture, "test", Policy { cds: CdsPolicy::Bootstrap, ..old }));
    fixture
}

fn target(fixture: &Fixture) -> ScanTarget {
    zone::scan_target(&fixture.view(), &name(NAME)).unwrap().unwrap()
}

/// Submits a request as the scanner does. Returns "changed", "nothing", or the finding.
fn request(fixture: &Fixture, tags: &[u16], inception: u32) -> &'static str {
    let command = apply(NAME, target(fixture).row, tags, inception);
    match command.verdict(&fixture.view()).unwrap() {
        CdsVerdict::Refuse(finding) => finding.kind.as_str(),
        CdsVerdict::Ignore | CdsVerdict::Remember => "nothing",
        CdsVerdict::Change => {
            fixture.done(&Actor::System, Command::CdsApply(Box::new(command)));
            assert_eq!(target(fixture).ds, secdns(tags).ds);
            "changed"
        }
    }
}

fn update(secdns: SecDnsUpdate) -> Command {
    edit_domain(NAME, |it| it.secdns = Some(secdns))
}

fn set_manually(fixture: &Fixture, tags: &[u16]) {
    fixture.done(&ALPHA, update(SecDnsUpdate { rem_all: true, add: secdns(tags), ..Default::default() }));
}

fn report(checked: CheckedDomain) -> Command {
    Command::DelegationReport(Box::new(DelegationReport { domains: vec![checked], progress: None }))
}

/// Stores the result of a check. Returns whether the check could leave out the addresses that failed.
fn check(fixture: &Fixture, findings: &[Finding]) -> bool {
    let target = target(fixture);
    if let Some(checked) = target.report(findings, fixture.now()) {
        fixture.done(&Actor::System, report(checked));
    }
    target.may_leave_out(findings, fixture.now())
}

fn silent(address: &str) -> [Finding; 2] {
    [FindingKind::NoResponse.about(address), FindingKind::CdsInconsistent.about("")]
}

/// The new notices, each as `reg-1 dnssec-removed`. Then a day passes, which renews the quotas.
fn mails_of_the_day(fixture: &Fixture) -> Vec<String> {
    let mut notices = Vec::new();
    loop {
        let view = fixture.view();
        let next = outbox::next_in_journal(&view, outbox::load_cursor(&view).unwrap().next).unwrap();
        let Ok(due) = next else { break };
        let OutboxItem::Mail(mail) = &due.item else { panic!("{due:?}") };
        for notice in &mail.notices {
            let handle = view.get(&CONTACT, &notice.contact).unwrap().unwrap().handle;
            notices.push(format!("{handle} {}", notice.kind.as_str()));
        }
        let done =
            MailDone { mail: due.key, result: DeliveryResult::Sent, tries: None, provider_responded: None };
        fixture.operate(Command::MailDone(done));
    }
    fixture.advance(DAY);
    notices
}

/// How many kinds of commands [`random`] can create.
pub const COMMAND_KINDS: usize = 6;
pub const REQUIRED_COMMANDS: [&str; 3] = ["cds_apply", "cds_opt_out", "delegation_report"];

/// A command for the random histories.
pub fn random(kind: usize, object: usize, view: &View) -> (Actor, Command) {
    let domain = view.get(&DOMAIN, &name(NAME)).unwrap();
    // The scanner checks only delegated domains. For any other, its result is stale.
    let row = zone::scan_target(view, &name(NAME)).unwrap().map_or((0, 0), |target| target.row);
    let tags = [&[][..], &[1], &[2], &[1, 2]][object % 4];
    match kind {
        0 | 1 => {
            let inception = if object == 7 { 1 } else { u32::try_from(view.header().index).unwrap() };
            (Actor::System, cds(NAME, row, tags, inception))
        }
        2 => {
            let sponsor = domain.map_or(ALPHA, |domain| Actor::Registrar(domain.sponsor));
            (sponsor, update(SecDnsUpdate { rem_all: true, add: secdns(tags), ..Default::default() }))
        }
        3 => (staff(), Command::CdsOptOut(CdsOptOut { registrar: "alpha".into(), opts_out: object < 2 })),
        _ => {
            let findings = match object {
                0 => Vec::new(),
                1 => vec![FindingKind::DsMatchesNoKey.about("a")],
                2 => vec![FindingKind::CdsUnknownAlgorithm.about("16")],
                3 => silent("b").to_vec(),
                _ => silent("a").to_vec(),
            };
            (Actor::System, report(CheckedDomain { name: name(NAME), row, findings }))
        }
    }
}

/// Checks that the state of automation matches the domains.
pub fn assert_consistent(view: &View) {
    for (name, state) in view.range(&CDS_STATE, ..).map(Result::unwrap) {
        let domain = view.get(&DOMAIN, &name).unwrap().expect("the state ends with its domain");
        // The state describes the registrar's records, which a redirect only sets aside.
        let saved = restriction::by_name(view, &name).unwrap().and_then(|row| row.saved);
        let records = saved.map_or(domain.ds, |saved| saved.ds);
        assert_eq!(records.is_empty(), state == CdsState::Suspended, "{name}");
    }
}

#[test]
fn an_update_lock_alone_does_not_suspend_automation() {
    for (by, lock) in [(ALPHA, "clientUpdateProhibited"), (staff(), "serverUpdateProhibited")] {
        for (level, expected) in [(3, "cds_locked"), (4, "changed")] {
            let fixture = automated(level, &[]);
            fixture.done(&by, statuses(NAME, &[lock], &[]));
            assert_eq!([request(&fixture, &[1], 100), request(&fixture, &[2], 200)], [expected; 2], "{lock}");
        }
    }
}

#[test]
fn the_lock_of_staff_or_of_a_case_suspends_automation() {
    let case = open_case(new_case(Category::Phishing, &[NAME], Some(Measure::Lock)));
    for lock in [preset(NAME, StaffMeasure::Lock, true), case] {
        let fixture = automated(4, &[1]);
        fixture.done(&staff(), lock);
        assert_eq!(request(&fixture, &[2], 100), "cds_locked");
    }
}

#[test]
fn a_registry_lock_suspends_automation_even_while_it_is_lifted() {
    let fixture = automated(4, &[1]);
    for (change, expected) in [
        (NewLockChange::Lock(people(1)), "cds_locked"),
        (NewLockChange::Unlock { minutes: 60 }, "cds_locked"),
        (NewLockChange::Remove, "changed"),
    ] {
        fixture.done(&staff(), request_lock(NAME, change));
        fixture.done(&Actor::System, respond(&fixture, NAME, 0, true));
        assert_eq!(request(&fixture, &[2], 100), expected);
    }
}

#[test]
fn a_manual_removal_suspends_automation_until_a_record_is_added() {
    let all = SecDnsUpdate { rem_all: true, ..Default::default() };
    let last = SecDnsUpdate { rem: secdns(&[1]), ..Default::default() };
    for (by, present, removal) in [(ALPHA, &[1][..], all.clone()), (staff(), &[1], last), (ALPHA, &[], all)] {
        let fixture = automated(4, present);
        fixture.done(&by, update(removal));
        assert_eq!([request(&fixture, &[1], 100), request(&fixture, &[2], 200)], ["cds_suspended"; 2]);
        set_manually(&fixture, &[2]);
        assert_eq!([request(&fixture, &[], 300), request(&fixture, &[3], 400)], ["changed"; 2]);
    }
}

#[test]
fn automation_is_as_before_after_a_redirect() {
    for (is_suspended, imposed, expected) in [(true, &[99][..], "cds_suspended"), (false, &[], "changed")] {
        let fixture = automated(4, &[1]);
        if is_suspended {
            set_manually(&fixture, &[]);
        } else {
            assert_eq!(request(&fixture, &[2], 100), "changed");
        }

        let redirect =
            Measure::Redirect { servers: vec!["ns.sinkhole.invalid".into()], ds: secdns(imposed).ds };
        fixture.done(&staff(), open_case(new_case(Category::Phishing, &[NAME], Some(redirect))));
        assert_consistent(&fixture.view());
        assert_eq!(request(&fixture, &[3], 200), "cds_locked");
        for by in [ALPHA, staff()] {
            let removal = update(SecDnsUpdate { rem_all: true, ..Default::default() });
            assert_eq!(fixture.refused(&by, removal).reason(), "status_prohibits");
        }

        fixture.done(&staff(), act(1, CaseAction::Close { outcome: CaseOutcome::Resolved }));
        assert_consistent(&fixture.view());
        assert_eq!(request(&fixture, &[3], 300), expected);
    }
}

#[test]
fn a_delete_signal_does_not_suspend_automation() {
    let fixture = automated(4, &[1]);
    assert_eq!([request(&fixture, &[], 100), request(&fixture, &[2], 200)], ["changed"; 2]);
}

#[test]
fn a_manual_change_does_not_suspend_automation() {
    for (level, expected) in [(3, ["cds_overridden"; 3]), (4, ["cds_replayed", "changed", "changed"])] {
        for tags in [&[][..], &[2]] {
            let fixture = automated(level, &[1]);
            assert_eq!(request(&fixture, tags, 100), "changed");
            let again = [50, 100, 200].map(|inception| {
                set_manually(&fixture, &[2, 5]);
                request(&fixture, tags, inception)
            });
            assert_eq!(again, expected, "{tags:?}");
        }
    }
}

#[test]
fn a_registrar_that_opted_out_gets_no_first_record_and_no_mail() {
    let fixture = automated(4, &[]);
    fixture.done(&staff(), Command::CdsOptOut(CdsOptOut { registrar: "alpha".into(), opts_out: true }));
    assert_eq!(request(&fixture, &[1], 100), "nothing");
    set_manually(&fixture, &[1]);
    assert_eq!(request(&fixture, &[2], 100), "nothing");
    check(&fixture, &[FindingKind::DsMatchesNoKey.about("ns")]);
    assert_eq!(mails_of_the_day(&fixture), NOBODY);
}

#[test]
fn contacts_are_told_of_every_change_but_a_routine_rollover() {
    let fixture = automated(4, &[]);
    for (inception, (is_manual, tags, notice)) in (100..).zip([
        (false, &[1][..], Some("automated")),
        (false, &[2], None),
        (true, &[2], None),
        (true, &[3], Some("changed")),
        (false, &[4], Some("automated")),
        (false, &[], Some("removed")),
        (false, &[5], Some("automated")),
        (true, &[], Some("removed")),
    ]) {
        if is_manual {
            set_manually(&fixture, tags);
        } else {
            assert_eq!(request(&fixture, tags, inception), "changed");
        }
        let expected =
            notice.into_iter().flat_map(|it| ["reg-1", "tec-1"].map(|to| format!("{to} dnssec-{it}")));
        assert_eq!(mails_of_the_day(&fixture), Vec::from_iter(expected), "{inception}");
    }
}

#[test]
fn a_problem_is_reported_once_and_to_the_registrant_last() {
    let fixture = automated(4, &[1]);
    let messages = || queue::len(&fixture.view(), RegistrarId(3)).unwrap();
    let before = messages();
    let day = |kind: FindingKind| {
        // another server each day, or the scanner would have nothing to submit
        check(&fixture, &[kind.about(&fixture.now())]);
        mails_of_the_day(&fixture).concat()
    };
    assert_eq!([FindingKind::Lame, FindingKind::CdsSuspended].map(day), ["", ""]);
    assert_eq!(
        [FindingKind::CdsBreaksChain; 6].map(day),
        ["tec-1 dnssec-problem", "", "", "reg-1 dnssec-problem", "", ""]
    );
    assert_eq!(messages(), before + 1);
    assert_eq!([FindingKind::DsMatchesNoKey; 2].map(day), ["tec-1 dnssec-problem", ""]);
}

#[test]
fn an_address_that_fails_only_cds_queries_is_left_out_after_a_day() {
    let fixture = automated(5, &[1]);
    let findings = [FindingKind::CdsQueryFailed.about("a"), FindingKind::CdsInconsistent.about("")];
    let is_left_out = [0, 1, 2].map(|_| {
        let is_left_out = check(&fixture, &findings);
        fixture.advance(DAY / 2);
        is_left_out
    });
    assert_eq!(is_left_out, [false, false, true]);
}

#[test]
fn a_dead_address_is_retried_for_a_day_and_never_left_out_for_a_first_record() {
    for (tags, expected) in [(&[1][..], &[1445][..]), (&[], &[])] {
        let fixture = automated(4, tags);
        assert!(!check(&fixture, &silent("a")));
        let mut retried = Vec::new();
        let mut left_out = Vec::new();
        for minute in (5..3000).step_by(5) {
            fixture.advance(5 * MINUTE_MS);
            if !zone::due_retries(&fixture.view(), None, fixture.now(), 9).unwrap().is_empty() {
                retried.push(minute);
                left_out.extend(check(&fixture, &silent("a")).then_some(minute));
            }
        }
        assert_eq!(retried, [5, 15, 35, 75, 155, 315, 635, 1035, 1445]);
        assert_eq!(left_out, expected);
    }
}

#[test]
fn an_address_must_fail_in_several_checks_in_a_row() {
    let fixture = automated(4, &[1]);
    let day = |address: &str| {
        fixture.advance(DAY);
        check(&fixture, &silent(address))
    };
    assert_eq!(["a", "a", "a", "b", "b", "b"].map(day), [false, false, true, false, false, true]);
    assert_eq!(request(&fixture, &[2], 100), "changed");
    assert!(day("b"), "the next step of a rollover waits again");
    check(&fixture, &[]);
    assert!(!day("b"), "it has answered meanwhile");
}

#[test]
fn the_state_of_automation_ends_with_the_domain() {
    let fixture = automated(4, &[1]);
    let rows = || fixture.view().range(&CDS_STATE, ..).count() + fixture.view().range(&CDS_RETRY, ..).count();
    set_manually(&fixture, &[]);
    check(&fixture, &silent("a"));
    assert_eq!(rows(), 2);
    fixture.done(&ALPHA, Command::DomainDelete(DomainDelete { name: NAME.into(), cltrid: None }));
    assert_eq!(rows(), 0);
}

#[test]
fn new_findings_and_notices_wait_for_the_upgrade() {
    let fixture = automated(3, &[1]);
    assert_eq!(request(&fixture, &[2], 100), "changed");
    set_manually(&fixture, &[]);
    let findings = vec![FindingKind::CdsUnknownAlgorithm.about("16")];
    let command = report(CheckedDomain { name: name(NAME), row: target(&fixture).row, findings });
    assert!(
        feature_level::refusal_for(&fixture.view(), &fixture.request(&Actor::System, command))
            .unwrap()
            .is_some()
    );

    check(&fixture, &silent("a"));
    assert_eq!(mails_of_the_day(&fixture), NOBODY);
    let view = fixture.view();
    assert_eq!(view.range(&CDS_STATE, ..).count() + view.range(&CDS_RETRY, ..).count(), 0);
    fixture.operate(raise_level(4));
    assert_eq!(request(&fixture, &[3], 200), "cds_suspended");
}
