//! Tests the kinds of commands and the names of tasks, and how journal rows are read as either.

use crate::fixture::{ALPHA, Fixture, create, domain};
use registry::{Command, CommandKind, TaskName};

#[test]
fn kinds_have_the_order_and_the_names_of_the_table() {
    let mut expected = vec!["beat", "tick", "mark"];
    expected.extend(Command::LEVELS.iter().map(|(name, _)| *name));
    let names: Vec<&str> = CommandKind::ALL.iter().map(|kind| kind.name()).collect();
    assert_eq!(names, expected);
}

#[test]
fn no_name_has_two_meanings() {
    for &kind in CommandKind::ALL {
        assert_eq!(CommandKind::from_name(kind.name()), Some(kind));
        assert_eq!(TaskName::parse(kind.name()), None);
    }
    for task in TaskName::ALL {
        assert_eq!(TaskName::parse(task.as_str()), Some(task));
    }
}

#[test]
fn a_command_with_conditions_has_the_kind_of_the_command_inside() {
    assert_eq!(create(domain("shop.example")).in_bulk(Some(1)).kind(), CommandKind::DomainCreate);
}

#[test]
fn a_row_names_a_command_a_task_or_neither() {
    let fixture = Fixture::new();
    fixture.done(&ALPHA, create(domain("shop.example")));
    let mut row = fixture.last_row();
    assert_eq!((row.command_kind(), row.task_name()), (Some(CommandKind::DomainCreate), None));

    row.command = "expire".into();
    assert_eq!((row.command_kind(), row.task_name()), (None, Some(TaskName::Expire)));

    row.command = "domain_of_a_later_release".into();
    assert_eq!((row.command_kind(), row.task_name()), (None, None));
    assert_eq!(row.command_family(), None);
}
