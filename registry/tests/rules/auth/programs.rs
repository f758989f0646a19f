//! The accounts of programs, and the role for reporting bounces.

use crate::{
    auth::{
        four_eyes_approval::{approve, assert_waits, with_staff},
        users::{add, grant, locked, new_user, request_as_ada, staff, unlock, update},
    },
    fixture::*,
    refusals::Case,
};
use registry::{
    Command, Refusal,
    auth::{self, Role, RoleChange, UserAdd, UserUpdate},
    contact,
    verification::{Claim, MailBounced},
};

fn mark(name: &str, is_program: bool) -> Command {
    update(name, UserUpdate { is_program: Some(is_program), ..UserUpdate::default() })
}

fn set_role(name: &str, permission: &str) -> Command {
    let permissions = Some(vec![permission.to_owned()]);
    Command::RoleChange(Box::new(RoleChange { name: name.into(), is_staff: true, permissions }))
}

pub fn refusals() -> Vec<Case> {
    let fixture = locked();
    let robot = UserAdd { is_program: true, ..new_user("robot", Role::Administrator) };
    fixture.operate(Command::UserAdd(Box::new(robot)));
    let number = request_as_ada(&fixture, unlock("a.example"));
    vec![(
        fixture.refused(&staff("robot"), grant(number)),
        Refusal::ProgramCannotApprove { name: "robot".into() },
    )]
}

#[test]
fn a_program_never_approves() {
    for (found, expected) in refusals() {
        assert_eq!(found, expected);
    }
}

#[test]
fn the_mark_needs_approval_and_a_program_is_no_colleague() {
    let fixture = with_staff(Fixture::new());
    fixture.operate(add("robot", Role::Administrator));
    approve(&fixture, mark("robot", true));
    assert_waits(&fixture, mark("robot", false));

    // With only programs left, nobody could approve.
    fixture.operate(mark("bob", true));
    fixture.done(&staff("ada"), mark("bob", false));
}

#[test]
fn the_role_for_bounces_can_do_nothing_else() {
    let fixture = Fixture::new().with_contacts();
    let bounces = auth::role_by_name(&fixture.view(), "bounces").unwrap().unwrap();
    for (name, role) in [("postfix", bounces), ("olga", Role::Operator), ("max", Role::Support)] {
        fixture.operate(add(name, role));
    }
    let bounce = |handle: &str| {
        let (_, contact) = contact::by_handle(&fixture.view(), handle).unwrap().unwrap();
        Command::MailBounced(MailBounced { handle: handle.into(), address: contact.hashes.get(Claim::Email) })
    };

    assert_eq!(fixture.refused(&staff("max"), bounce("reg-1")).reason(), "not_permitted");
    fixture.done(&staff("postfix"), bounce("reg-1"));
    fixture.done(&staff("olga"), bounce("adm-1"));
    assert_eq!(auth::permissions(&fixture.view(), bounces).unwrap(), [auth::Permission::MailBounce]);
}

#[test]
fn the_permission_is_unknown_at_level_5_and_the_role_shadows_no_custom_one() {
    let fixture = Fixture::at_level(5);
    assert_eq!(fixture.refused(&operator(), set_role("mailer", "mail.bounce")).reason(), "role_invalid");
    fixture.operate(set_role("bounces", "cluster.read"));

    fixture.operate(raise_level(6));
    let view = fixture.view();
    let role = auth::role_by_name(&view, "bounces").unwrap().unwrap();
    assert_eq!(auth::permissions(&view, role).unwrap(), [auth::Permission::ClusterRead]);
    fixture.operate(set_role("mailer", "mail.bounce"));
}

#[test]
fn the_review_of_a_built_in_role_shows_the_default_permissions() {
    let fixture = Fixture::new();
    let change = |permissions| {
        Command::RoleChange(Box::new(RoleChange { name: "support".into(), is_staff: true, permissions }))
    };
    let review = |command: &Command| {
        let preview =
            registry::audit::history::preview_command(&fixture.view(), &operator(), command, fixture.now());
        preview.unwrap().objects.remove(0).changes.remove(0)
    };

    let narrow = change(Some(vec!["domain.read".into()]));
    let default = review(&narrow).before.unwrap();
    assert!(
        Role::Support.permissions().iter().all(|it| default.to_string().contains(it.as_str())),
        "{default}"
    );
    fixture.operate(narrow);
    assert_eq!(review(&change(None)).after, Some(default));
}
