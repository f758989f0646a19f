//! Changes to a TLD's lists that are stored in parts: they take effect at once, however late they are written.

use crate::fixture::*;
use registry::{
    Actor, Command, Outcome, Refusal, RegistrarId, Timestamp,
    engine::tables::{LABEL_ENTRY, LIST_CHANGE, LIST_PART},
    tld,
    tld::{LabelLists, ListEntry, ListStage, ListUpload, NewPolicy, PolicyApply, ReservationType},
    view,
    view::{DasLookup, DasStatus, ViewCache},
};
use storage::{Read, compute_digest};

type Labels = Vec<(String, ListEntry)>;

fn listed(kind: ReservationType) -> ListEntry {
    ListEntry { kind: Some(kind), ..ListEntry::default() }
}

/// Blocks 30 names, and frees `old`.
fn labels() -> Labels {
    let blocked = (0..30).map(|n| (format!("name-{n:02}"), listed(ReservationType::Blocked)));
    blocked.chain([("old".to_owned(), ListEntry::default())]).collect()
}

fn example(fixture: &Fixture) -> tld::Tld {
    fixture.stored_tld("example")
}

fn lists(fixture: &Fixture, at: Option<Timestamp>) -> LabelLists {
    tld::lists(&fixture.view(), example(fixture).id, at).unwrap()
}

/// The commands that store `label_changes` in parts of 7.
fn parts(fixture: &Fixture, label_changes: &Labels) -> Vec<Command> {
    let basis = fixture.view().header().index;
    let labels = label_changes.len() as u64;
    let upload = ListUpload { tld: "example".into(), basis, digest: [1; 32], labels };
    let part = |(part, offset): (&[(String, ListEntry)], u64)| {
        Command::ListStage(Box::new(ListStage { upload: upload.clone(), offset, labels: part.to_vec() }))
    };
    label_changes.chunks(7).zip((0..).step_by(7)).map(part).collect()
}

fn run_all(fixture: &Fixture, commands: &[Command]) {
    for command in commands {
        fixture.operate(command.clone());
    }
}

fn apply(fixture: &Fixture, label_changes: Labels, staged: Option<u64>) -> Command {
    let Command::PolicySet(set) = set_policy(fixture, "example", example(fixture).policy) else {
        unreachable!()
    };
    Command::PolicyApply(Box::new(PolicyApply { policy: NewPolicy::Set(set), labels: label_changes, staged }))
}

fn commit(fixture: &Fixture) -> Command {
    apply(fixture, Vec::new(), Some(tld::list_change(&fixture.view(), "example").unwrap().unwrap().0))
}

fn populated() -> Fixture {
    let fixture = Fixture::new();
    run_all(
        &fixture,
        &["kept", "name-03", "old"].map(|label| reserve_label(label, ReservationType::Reserved)),
    );
    fixture.advance(SECOND);
    fixture
}

fn status(fixture: &Fixture, name: &str) -> DasStatus {
    let view = fixture.view();
    let quick = DasLookup::new(&view, &ViewCache::default())
        .unwrap()
        .status(name.as_bytes(), &mut Vec::new())
        .unwrap();
    assert_eq!(view::das(&view, name).unwrap(), quick, "{name}");
    quick
}

fn leftovers(fixture: &Fixture) -> usize {
    fixture.view().row_keys(&LIST_PART, ..).count() + fixture.view().row_keys(&LIST_CHANGE, ..).count()
}

#[test]
fn at_every_step_readers_see_what_one_command_would_have_done() {
    let fixture = populated();
    let reference = populated();
    let before = lists(&fixture, None);
    reference.operate(apply(&reference, labels(), None));
    let all = |fixture: &Fixture, after: &str| -> Vec<_> {
        tld::label_entries(&fixture.view(), example(fixture).id, after.into())
            .unwrap()
            .map(Result::unwrap)
            .collect()
    };

    run_all(&fixture, &parts(&fixture, &labels()));
    assert_eq!(
        (lists(&fixture, None), status(&fixture, "name-29.example")),
        (before.clone(), DasStatus::Free)
    );
    fixture.operate(commit(&fixture));
    let committed = fixture.now();
    let mut ticks = 0;
    while leftovers(&fixture) > 0 {
        assert_eq!(all(&fixture, ""), all(&reference, ""));
        assert_eq!(all(&fixture, "name-17"), all(&reference, "name-17"));
        assert_eq!(lists(&fixture, Some(committed)), lists(&reference, None));
        assert_eq!(lists(&fixture, Some(committed.plus_ms(-1))), before);
        let statuses = ["name-29.example", "old.example", "kept.example"].map(|name| status(&fixture, name));
        assert_eq!(statuses, [DasStatus::Blocked, DasStatus::Free, DasStatus::Reserved]);
        assert!(matches!(
            fixture.refused(&ALPHA, create(domain("name-29.example"))),
            Refusal::Blocked { .. }
        ));
        fixture.advance(SECOND * (ticks % 2));
        fixture.tick(500);
        ticks += 1;
    }
    assert_eq!(ticks, 6, "each log entry writes one of 5 parts, and the last one cleans up");
    let stored =
        |fixture: &Fixture| Vec::from_iter(fixture.view().range(&LABEL_ENTRY, ..).map(Result::unwrap));
    assert_eq!(stored(&fixture), stored(&reference));
    assert_eq!(lists(&fixture, Some(committed.plus_ms(-1))), before);
    assert_eq!(compute_digest(&fixture.view()).unwrap(), fixture.view().header().digest);
}

#[test]
fn commands_during_the_writing_come_after_the_change() {
    let fixture = populated();
    run_all(&fixture, &parts(&fixture, &labels()));
    fixture.operate(commit(&fixture));
    let committed = fixture.now();
    fixture.advance(SECOND);
    run_all(
        &fixture,
        &[release_label("name-28", ReservationType::Blocked), reserve_label("old", ReservationType::Blocked)],
    );
    fixture.operate(set_policy(&fixture, "example", example(&fixture).policy));
    for command in [apply(&fixture, labels(), None), parts(&fixture, &labels()).remove(0)] {
        assert!(
            fixture
                .refused(&operator(), command)
                .to_string()
                .contains("must wait until their last change is written")
        );
    }
    while fixture.tick(500).1 {}
    assert_eq!(
        ["name-28.example", "old.example"].map(|name| status(&fixture, name)),
        [DasStatus::Free, DasStatus::Blocked]
    );
    let then = lists(&fixture, Some(committed));
    assert_eq!((then.get("name-28"), then.get("old")), (Some(&listed(ReservationType::Blocked)), None));
}

#[test]
fn only_a_complete_and_current_change_is_committed() {
    let fixture = populated();
    let all = parts(&fixture, &labels());
    run_all(&fixture, &all[..2]);
    assert_eq!(fixture.run(&operator(), commit(&fixture)), Outcome::Superseded);
    assert_eq!(fixture.run(&operator(), all[3].clone()), Outcome::Superseded);
    // parts may be repeated
    run_all(&fixture, &all);
    assert_eq!(fixture.view().row_keys(&LIST_PART, ..).count(), 5);
    fixture.operate(reserve_label("court-order", ReservationType::Blocked));
    assert_eq!(fixture.run(&operator(), commit(&fixture)), Outcome::Superseded);

    // a new upload replaces the old one
    let replaced = commit(&fixture);
    let gold = vec![("opal".to_owned(), ListEntry { class: Some("gold".into()), ..ListEntry::default() })];
    run_all(&fixture, &parts(&fixture, &gold));
    assert_eq!(fixture.run(&operator(), replaced), Outcome::Superseded);
    assert!(fixture.refused(&operator(), commit(&fixture)).to_string().contains("gold has none"));

    let before = lists(&fixture, None);
    fixture.advance(8 * DAY);
    assert_eq!(fixture.run(&operator(), commit(&fixture)), Outcome::Superseded);
    while fixture.tick(500).1 {}
    assert_eq!((leftovers(&fixture), lists(&fixture, None)), (0, before));
}

#[test]
fn bad_parts_are_refused() {
    let fixture = populated();
    let first = |label_changes: &Labels| parts(&fixture, label_changes).remove(0);
    assert_eq!(fixture.refused(&Actor::Registrar(RegistrarId(3)), first(&labels())), Refusal::NotOperator);
    let unsorted = labels().into_iter().rev().collect();
    assert!(fixture.refused(&operator(), first(&unsorted)).to_string().contains("name-29 is out of order"));
    let wordy =
        vec![("a".to_owned(), ListEntry { note: "x".repeat(256), ..listed(ReservationType::Blocked) })];
    assert!(fixture.refused(&operator(), first(&wordy)).to_string().contains("short notes"));
    assert_eq!(leftovers(&fixture), 0);
}
