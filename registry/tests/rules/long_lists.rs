//! Changes to a TLD's lists that are stored in parts: they take effect at once, however late they are written.

use crate::kit::*;
use registry::{
    Actor, DomainName, Outcome, Refusal, Timestamp, Verb,
    tables::{LIST_CHANGE, LIST_PART, MARK},
    tld::{self, ListStage, Listed, Lists, MarkKind, NewPolicy, PolicyApply, Upload},
    view::{self, Das, DasStatus, Kept},
};
use storage::{Read, digest_of};

type Marks = Vec<(String, Listed)>;

fn listed(kind: MarkKind) -> Listed {
    Listed { kind: Some(kind), ..Listed::default() }
}

/// Blocks 30 names, and frees `old`.
fn marks() -> Marks {
    let blocked = (0..30).map(|n| (format!("name-{n:02}"), listed(MarkKind::Blocked)));
    blocked.chain([("old".to_owned(), Listed::default())]).collect()
}

fn example(kit: &Kit) -> tld::Tld {
    tld::by_name(&kit.view(), &DomainName::parse("example").unwrap()).unwrap().unwrap()
}

fn lists(kit: &Kit, at: Option<Timestamp>) -> Lists {
    tld::lists(&kit.view(), example(kit).id, at).unwrap()
}

/// The commands that store `marks` in parts of 7.
fn parts(kit: &Kit, marks: &Marks) -> Vec<Verb> {
    let (basis, labels) = (kit.view().header().index, marks.len() as u64);
    let upload = Upload { zone: "example".into(), basis, digest: [1; 32], labels };
    let part = |(part, offset): (&[(String, Listed)], u64)| {
        Verb::ListStage(Box::new(ListStage { upload: upload.clone(), offset, marks: part.to_vec() }))
    };
    marks.chunks(7).zip((0..).step_by(7)).map(part).collect()
}

fn run_all(kit: &Kit, verbs: &[Verb]) {
    for verb in verbs {
        kit.done(&operator(), verb.clone());
    }
}

fn apply(kit: &Kit, marks: Marks, staged: Option<u64>) -> Verb {
    let Verb::PolicySet(set) = set_policy(kit, "example", example(kit).policy) else { unreachable!() };
    Verb::PolicyApply(Box::new(PolicyApply { policy: NewPolicy::Set(set), marks, staged }))
}

fn commit(kit: &Kit) -> Verb {
    apply(kit, Vec::new(), Some(tld::list_change(&kit.view(), "example").unwrap().unwrap().0))
}

fn furnished() -> Kit {
    let kit = Kit::new();
    run_all(&kit, &["kept", "name-03", "old"].map(|label| mark(label, MarkKind::Reserved)));
    kit.pass(SECOND);
    kit
}

fn status(kit: &Kit, name: &str) -> DasStatus {
    let view = kit.view();
    let quick = Das::new(&view, &Kept::default()).unwrap().status(name.as_bytes(), &mut Vec::new()).unwrap();
    assert_eq!(view::das(&view, name).unwrap(), quick, "{name}");
    quick
}

fn leftovers(kit: &Kit) -> usize {
    kit.view().row_keys(&LIST_PART, ..).count() + kit.view().row_keys(&LIST_CHANGE, ..).count()
}

#[test]
fn at_every_step_readers_see_what_one_command_would_have_done() {
    let (kit, reference) = (furnished(), furnished());
    let before = lists(&kit, None);
    reference.done(&operator(), apply(&reference, marks(), None));
    let all = |kit: &Kit, after: &str| -> Vec<_> {
        tld::marks(&kit.view(), example(kit).id, after.into()).unwrap().map(Result::unwrap).collect()
    };

    run_all(&kit, &parts(&kit, &marks()));
    assert_eq!((lists(&kit, None), status(&kit, "name-29.example")), (before.clone(), DasStatus::Free));
    kit.done(&operator(), commit(&kit));
    let (committed, mut ticks) = (kit.now(), 0);
    while leftovers(&kit) > 0 {
        assert_eq!(all(&kit, ""), all(&reference, ""));
        assert_eq!(all(&kit, "name-17"), all(&reference, "name-17"));
        assert_eq!(lists(&kit, Some(committed)), lists(&reference, None));
        assert_eq!(lists(&kit, Some(committed.plus_ms(-1))), before);
        let statuses = ["name-29.example", "old.example", "kept.example"].map(|name| status(&kit, name));
        assert_eq!(statuses, [DasStatus::Blocked, DasStatus::Free, DasStatus::Reserved]);
        assert!(matches!(kit.refused(&ALPHA, create(domain("name-29.example"))), Refusal::Blocked { .. }));
        kit.pass(SECOND * (ticks % 2));
        kit.tick(500);
        ticks += 1;
    }
    assert_eq!(ticks, 6, "each log entry writes one of 5 parts, and the last one cleans up");
    let stored = |kit: &Kit| Vec::from_iter(kit.view().range(&MARK, ..).map(Result::unwrap));
    assert_eq!(stored(&kit), stored(&reference));
    assert_eq!(lists(&kit, Some(committed.plus_ms(-1))), before);
    assert_eq!(digest_of(&kit.view()).unwrap(), kit.view().header().digest);
}

#[test]
fn commands_during_the_writing_come_after_the_change() {
    let kit = furnished();
    run_all(&kit, &parts(&kit, &marks()));
    kit.done(&operator(), commit(&kit));
    let committed = kit.now();
    kit.pass(SECOND);
    run_all(&kit, &[unmark("name-28", MarkKind::Blocked), mark("old", MarkKind::Blocked)]);
    kit.done(&operator(), set_policy(&kit, "example", example(&kit).policy));
    for verb in [apply(&kit, marks(), None), parts(&kit, &marks()).remove(0)] {
        assert!(
            kit.refused(&operator(), verb)
                .to_string()
                .contains("must wait until their last change is written")
        );
    }
    while kit.tick(500).1 {}
    assert_eq!(
        ["name-28.example", "old.example"].map(|name| status(&kit, name)),
        [DasStatus::Free, DasStatus::Blocked]
    );
    let then = lists(&kit, Some(committed));
    assert_eq!((then.get("name-28"), then.get("old")), (Some(&listed(MarkKind::Blocked)), None));
}

#[test]
fn only_a_complete_and_current_change_is_committed() {
    let kit = furnished();
    let all = parts(&kit, &marks());
    run_all(&kit, &all[..2]);
    assert_eq!(kit.run(&operator(), commit(&kit)), Outcome::Superseded);
    assert_eq!(kit.run(&operator(), all[3].clone()), Outcome::Superseded);
    // parts may be repeated
    run_all(&kit, &all);
    assert_eq!(kit.view().row_keys(&LIST_PART, ..).count(), 5);
    kit.done(&operator(), mark("court-order", MarkKind::Blocked));
    assert_eq!(kit.run(&operator(), commit(&kit)), Outcome::Superseded);

    // a new upload replaces the old one
    let replaced = commit(&kit);
    let gold = vec![("opal".to_owned(), Listed { class: Some("gold".into()), ..Listed::default() })];
    run_all(&kit, &parts(&kit, &gold));
    assert_eq!(kit.run(&operator(), replaced), Outcome::Superseded);
    assert!(kit.refused(&operator(), commit(&kit)).to_string().contains("gold has none"));

    let before = lists(&kit, None);
    kit.pass(8 * DAY);
    assert_eq!(kit.run(&operator(), commit(&kit)), Outcome::Superseded);
    while kit.tick(500).1 {}
    assert_eq!((leftovers(&kit), lists(&kit, None)), (0, before));
}

#[test]
fn bad_parts_are_refused() {
    let kit = furnished();
    let first = |marks: &Marks| parts(&kit, marks).remove(0);
    assert_eq!(kit.refused(&Actor::Registrar(3), first(&marks())), Refusal::NotOperator);
    let unsorted = marks().into_iter().rev().collect();
    assert!(kit.refused(&operator(), first(&unsorted)).to_string().contains("name-29 is out of order"));
    let wordy = vec![("a".to_owned(), Listed { note: "x".repeat(256), ..listed(MarkKind::Blocked) })];
    assert!(kit.refused(&operator(), first(&wordy)).to_string().contains("short notes"));
    assert_eq!(leftovers(&kit), 0);
}
