//! Tests the refusals about TLDs, their reserved labels and the repository.

use super::{Case, assert_cases};
use crate::fixture::*;
use registry::{
    Command, CommandField, Refusal, Reply,
    cluster::test_clock::ClockAdvance,
    contact::ContactRole,
    tld,
    tld::{DataModel, ReservationType, ReserveLabel, UnreserveLabel},
    types::domain_name::NameError,
};

#[test]
fn tlds_and_the_repository_are_refused() {
    assert_cases(tlds());
}

pub fn tlds() -> Vec<Case> {
    let fixture = Fixture::new().with_contacts();
    fixture.done(&ALPHA, create(thick("co.test")));
    fixture.done(&ALPHA, create_host("ns1.shop.invalid", &[]));
    fixture.operate(create_tld(new_tld("a.b.gap", DataModel::Minimum, &[], "GAP")));
    let new =
        |name: &str| fixture.refused(&operator(), create_tld(new_tld(name, DataModel::Minimum, &[], "NEW")));
    let invalid =
        |field: &str, reason: &str| Refusal::TldInvalid { field: field.into(), reason: reason.into() };
    let gap = || invalid("name", "a zone inside another one lies exactly one label below it");
    let suffix = "1 to 8 letters, digits and underscores";
    let empty = Fixture::empty();
    let bad =
        |field: &str, reason: &str| Refusal::RepositoryInvalid { field: field.into(), reason: reason.into() };
    vec![
        (
            fixture.refused(&ALPHA, create_tld(new_tld("new", DataModel::Minimum, &[], "NEW"))),
            Refusal::NotOperator,
        ),
        (
            new("-new"),
            Refusal::NameSyntax {
                about: CommandField::Object,
                name: "-new".into(),
                fault: NameError::LabelHyphen,
            },
        ),
        (new("TEST"), Refusal::Exists { object: "test".into() }),
        (new("co.test"), Refusal::TldOverlaps { tld: "co.test".into() }),
        (new("invalid"), Refusal::TldOverlaps { tld: "invalid".into() }),
        (new("ns1.shop.invalid"), Refusal::TldOverlaps { tld: "ns1.shop.invalid".into() }),
        (new("deep.er.example"), gap()),
        (new("gap"), gap()),
        (
            fixture.refused(&operator(), create_tld(new_tld("new", DataModel::Minimum, &[], "A-B"))),
            invalid("roid_suffix", suffix),
        ),
        (
            fixture.refused(
                &operator(),
                create_tld(new_tld("new", DataModel::Minimum, &[ContactRole::Tech], "NEW")),
            ),
            invalid("contacts", "must be [], since data = \"minimum\" has no contacts"),
        ),
        (fixture.refused(&operator(), create_repository("main", "NAMINGO")), Refusal::RepositoryExists),
        (
            fixture
                .refused(&operator(), Command::ClockAdvance(ClockAdvance { to: fixture.now().plus_ms(1) })),
            Refusal::NoTestClock,
        ),
        (empty.refused(&ALPHA, create_repository("main", "NAMINGO")), Refusal::NotOperator),
        (
            empty.refused(&operator(), create_repository("../main", "NAMINGO")),
            bad("name", "1 to 63 lower-case letters, digits and hyphens"),
        ),
        (empty.refused(&operator(), create_repository("main", "NINECHARS")), bad("roid_suffix", suffix)),
    ]
}

#[test]
fn reservation_reports_a_registered_name_and_keeps_its_time() {
    let fixture = Fixture::new().with_domain("taken.example");
    let reported = |label: &str, kind| fixture.operate(reserve_label(label, kind));
    assert_eq!(reported("taken", ReservationType::Blocked), Reply::LabelReserved { registered: true });
    assert_eq!(reported("free", ReservationType::Reserved), Reply::LabelReserved { registered: false });
    fixture.advance(SECOND);
    reported("free", ReservationType::Reserved);
    let view = fixture.view();
    let name = registry::DomainName::parse("free.example").expect("a name");
    let zone = tld::by_name(&view, &name.suffixes().nth(1).expect("a zone")).expect("sound").expect("there");
    assert_eq!(tld::label_entry(&view, &zone, &name).expect("sound").expect("marked").since, START);
}

#[test]
fn a_reservation_without_a_note_keeps_the_earlier_one() {
    for kind in [ReservationType::Reserved, ReservationType::Blocked] {
        for (level, expected) in [(9, ""), (10, "ministry")] {
            let fixture = Fixture::at_level(level);
            let note_after = |note: &str| {
                let reserve =
                    ReserveLabel { tld: "example".into(), label: "army".into(), kind, note: note.into() };
                fixture.operate(Command::ReserveLabel(reserve));
                let zone = fixture.stored_tld("example");
                tld::label_entry(&fixture.view(), &zone, &name("army.example")).unwrap().unwrap().note
            };
            assert_eq!(note_after("ministry"), "ministry");
            assert_eq!(note_after(""), expected);
            assert_eq!(note_after("court order"), "court order");
        }
    }
}

#[test]
fn label_reservations_are_refused() {
    assert_cases(labels());
}

pub fn labels() -> Vec<Case> {
    let fixture = Fixture::new();
    let marked = |tld: &str, label: &str, note: &str| {
        let tld = tld.into();
        let label = label.into();
        let note = note.into();
        fixture.refused(
            &operator(),
            Command::ReserveLabel(ReserveLabel { tld, label, kind: ReservationType::Blocked, note }),
        )
    };
    let unmarked = |tld: &str, label: &str, kind| {
        fixture.refused(
            &operator(),
            Command::UnreserveLabel(UnreserveLabel { tld: tld.into(), label: label.into(), kind }),
        )
    };
    fixture.operate(reserve_label("held", ReservationType::Reserved));
    let held = || String::from("held.example");
    let label = |label: &str| Refusal::LabelSyntax { label: label.into() };
    vec![
        (fixture.refused(&ALPHA, reserve_label("a", ReservationType::Blocked)), Refusal::NotOperator),
        (fixture.refused(&ALPHA, release_label("a", ReservationType::Blocked)), Refusal::NotOperator),
        (
            marked("nowhere", "a", ""),
            Refusal::NotFound { about: CommandField::Object, object: "nowhere".into() },
        ),
        (
            marked("no_where", "a", ""),
            Refusal::NameSyntax {
                about: CommandField::Object,
                name: "no_where".into(),
                fault: NameError::LabelCharacter,
            },
        ),
        (marked("example", "a.b", ""), label("a.b")),
        (marked("example", "", ""), label("")),
        (marked("example", "xx--a", ""), label("xx--a")),
        (
            marked("example", "a", &"n".repeat(tld::NOTE_MAX + 1)),
            Refusal::TldInvalid { field: "note".into(), reason: "at most 255 characters".into() },
        ),
        (
            unmarked("Example", "Free", ReservationType::Blocked),
            Refusal::NotListed { name: "free.example".into(), kind: ReservationType::Blocked },
        ),
        (
            marked("example", "Held", ""),
            Refusal::AlreadyListed { name: held(), kind: ReservationType::Reserved },
        ),
        (
            unmarked("example", "held", ReservationType::Blocked),
            Refusal::NotListed { name: held(), kind: ReservationType::Blocked },
        ),
    ]
}
