//! Tests merging and closing in bulk, and who is told of an outcome.

use super::*;
use registry::{
    cases::{self, CaseAudience, CaseOutcome, DomainCase, DomainCasesClose, DomainCasesMerge, Reporter},
    contact::ValueHash,
    engine::event::Event,
    mail::{MailNoticeKind, MailRecipient},
};

pub const BOTH: CaseAudience = CaseAudience { reporter: true, registrant: true };

pub fn merge(numbers: &[u64], into: u64) -> Command {
    Command::DomainCasesMerge(DomainCasesMerge { numbers: numbers.iter().copied().collect(), into })
}

pub fn close_all(numbers: &[u64], notify: CaseAudience) -> Command {
    Command::DomainCasesClose(DomainCasesClose {
        numbers: numbers.iter().copied().collect(),
        outcome: CaseOutcome::Unfounded,
        notify,
    })
}

/// Reports about a.test, a.test and b.test, an hour apart. The domains have one registrant.
fn with_reports() -> Fixture {
    let fixture = Fixture::new().with_contacts();
    for name in ["a.test", "b.test"] {
        fixture.done(&ALPHA, create(thick(name)));
    }
    for name in ["a.test", "a.test", "b.test"] {
        let hashes = ValueHash::of_address(&keys(), "reporter@example.net").unwrap();
        let reporter = Some(Reporter { person: people(1).remove(0), hashes });
        let evidence = Some(document(&Evidence::default()));
        fixture.done(
            &Actor::System,
            open_case(DomainCaseOpen { reporter, evidence, ..new_case(Category::Phishing, &[name], None) }),
        );
        fixture.advance(HOUR);
    }
    fixture
}

fn case(fixture: &Fixture, number: u64) -> DomainCase {
    cases::by_number(&fixture.view(), number).unwrap().unwrap()
}

/// Runs a command, and returns for each mail its reader, the case and the domain.
fn told(fixture: &Fixture, command: Command) -> Vec<String> {
    fixture.operate(command);
    let row = fixture.last_row();
    let mut all = Vec::new();
    for event in row.events {
        if let Event::Mail(mail) = event
            && let MailNoticeKind::CaseUpdate { case, .. } = mail.notices[0].kind
        {
            let who = if matches!(mail.notices[0].to, MailRecipient::Person { .. }) {
                "reporter"
            } else {
                "registrant"
            };
            all.push(format!("{who} {case} {}", mail.notices[0].name.as_ref().unwrap()));
        }
    }
    all.sort();
    all
}

pub fn refusals() -> Vec<Case> {
    let fixture = Fixture::new();
    let names: Vec<String> = (0..32).map(|n| format!("n{n}.example")).collect();
    let names: Vec<&str> = names.iter().map(String::as_str).collect();
    for name in &names {
        fixture.done(&ALPHA, create(domain(name)));
    }
    fixture.operate(open_case(new_case(Category::CourtOrder, &names[..1], None)));
    fixture.operate(open_case(new_case(Category::Spam, &names[..1], Some(Measure::Hold))));
    for _ in 0..32 {
        fixture.operate(open_case(new_case(Category::Spam, &names, None)));
    }

    let refused = |command| fixture.refused(&operator(), command);
    let mut all = Vec::from(
        [1, 2, 3].map(|number| (refused(merge(&[number], 3)), Refusal::CaseNotMergeable { number })),
    );
    all.push((refused(close_all(&Vec::from_iter(1..=34), BOTH)), Refusal::TooManyCases { max: 1000 }));
    all
}

#[test]
fn a_merge_keeps_domains_evidence_files_reporters_and_the_earliest_deadline() {
    let fixture = with_reports();
    let due = case(&fixture, 1).due;
    fixture.operate(attachments::begin(1, 9));
    assert_eq!(told(&fixture, merge(&[1], 2)), [""; 0]);
    fixture.operate(merge(&[2], 3));

    let merged = case(&fixture, 3);
    let documents = merged.history.iter().filter_map(|entry| entry.document).count();
    assert_eq!((merged.domains.len(), documents, merged.attachments.len(), merged.due), (2, 3, 1, due));
    assert_eq!(case(&fixture, 1).closed().unwrap().1, CaseOutcome::Duplicate);
    assert!(case(&fixture, 1).attachments.is_empty());

    // those who reported another domain hear nothing of this hold
    let action = CaseAction::Measure(MeasureOrder { names: vec!["b.test".into()], ..order(Measure::Hold) });
    let hold =
        Command::DomainCaseAct(Box::new(DomainCaseAct { number: 3, action, note: None, notify: BOTH }));
    assert_eq!(told(&fixture, hold), ["registrant 3 b.test", "reporter 3 b.test"]);
    assert_eq!(
        told(&fixture, close_all(&[3], BOTH)),
        ["registrant 3 b.test", "reporter 1 a.test", "reporter 2 a.test", "reporter 3 b.test"]
    );
}

#[test]
fn only_those_whom_staff_choose_are_told() {
    let fixture = with_reports();
    assert_eq!(told(&fixture, close_all(&[3], CaseAudience::default())), [""; 0]);
    // one closed case refuses the whole command
    fixture.refused(&operator(), close_all(&[1, 2, 3], BOTH));
    assert_eq!(
        told(&fixture, close_all(&[1], CaseAudience { registrant: false, ..BOTH })),
        ["reporter 1 a.test"]
    );
    assert_eq!(
        told(&fixture, close_all(&[2], CaseAudience { reporter: false, ..BOTH })),
        ["registrant 2 a.test"]
    );
}
