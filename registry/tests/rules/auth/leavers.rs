//! Suspensions and removals of users, and what they mean for approvals and for the credentials of others.

use crate::{
    auth::{
        api_tokens::{ALPHA_ID, issue, revoke, token},
        four_eyes_approval::{approve, assert_waits, with_staff},
        sign_in::{accept, invite, invite_new, link, set_email, use_link},
        users::*,
    },
    fixture::*,
    refusals::Case,
    webhooks,
};
use registry::{
    Actor, Command, Refusal, Reply,
    audit::known_credentials,
    auth::{
        self, Role, UserSecrets, UserUpdate, api_token,
        sign_in::{LinkChannel, UserLinkKind, open_link},
    },
    engine::{event::Event, tables::USER_SIGN_IN},
    key_rotation::awaited_links::{AwaitedLink, LinksResend},
    registrar::AcceptedCertificate,
};
use storage::Read;

fn set_role(name: &str, role: Role) -> Command {
    update(name, UserUpdate { role: Some(role), ..UserUpdate::default() })
}

fn end_tomorrow(name: &str) -> Command {
    update(name, UserUpdate { until: Some(Some(START.plus_ms(DAY))), ..UserUpdate::default() })
}

fn change_language(fixture: &Fixture, name: &str) {
    fixture.done(
        &staff(name),
        update(name, UserUpdate { language: Some("de".into()), ..UserUpdate::default() }),
    );
}

pub fn refusals() -> Vec<Case> {
    let fixture = with_staff(Fixture::new());
    fixture.operate(add("olga", Role::Owner));
    fixture.operate(add("enno", Role::Engineer));
    fixture.done(&staff("ada"), suspend_user("enno"));
    let number = request_as_ada(&fixture, remove_user("bob"));
    vec![
        (fixture.refused(&staff("ada"), suspend_user("ada")), Refusal::OwnSuspension),
        (fixture.refused(&staff("ada"), suspend_user("enno")), Refusal::NothingToDo),
        (fixture.refused(&staff("ada"), resume_user("olga")), Refusal::NothingToDo),
        (
            fixture.refused(&registrar_user("olga"), suspend_user("ada")),
            Refusal::UserUnknown { name: "ada".into() },
        ),
        (
            fixture.refused(&registrar_user("olga"), resume_user("enno")),
            Refusal::SuspendedByOther { name: "enno".into() },
        ),
        (fixture.refused(&staff("bob"), reject(number)), Refusal::OwnRemoval { number }),
        (fixture.refused(&registrar_user("olga"), remove_user("olga")), Refusal::OnlyOwner),
    ]
}

#[test]
fn a_registrars_only_owner_cannot_step_down() {
    let olga = registrar_user("olga");
    let with_owner = |level| {
        let fixture = Fixture::at_level(level);
        fixture.operate(add("olga", Role::Owner));
        fixture
    };
    for command in [set_role("olga", Role::Reader), remove_user("olga")] {
        with_owner(9).done(&olga, command.clone());
        with_owner(10).operate(command.clone());

        // None of these colleagues could take over.
        let fixture = with_owner(10);
        fixture.operate(add("enno", Role::Engineer));
        fixture.operate(add("susi", Role::Owner));
        fixture.operate(suspend_user("susi"));
        fixture.operate(invite_new("ines", Role::Owner));
        assert_eq!(fixture.refused(&olga, command.clone()), Refusal::OnlyOwner);

        fixture.done(&olga, set_role("enno", Role::Owner));
        fixture.done(&olga, command);
    }
}

#[test]
fn a_suspension_is_immediate_and_waives_no_approval() {
    let fixture = with_staff(Fixture::new());
    fixture.done(&staff("bob"), begin("bob", 1, 1));
    fixture.done(&staff("ada"), suspend_user("bob"));
    assert_eq!(fixture.refused(&staff("bob"), begin("bob", 2, 2)).reason(), "person_unknown");
    assert_waits(&fixture, add("puppet", Role::Administrator));
    assert_waits(&fixture, remove_user("bob"));

    fixture.done(&staff("ada"), resume_user("bob"));
    assert_eq!(auth::session(&fixture.view(), &[1; 32], fixture.now()).unwrap(), None);
    fixture.done(&staff("bob"), begin("bob", 2, 2));
}

#[test]
fn an_invitation_during_a_suspension_is_mailed_afterwards() {
    let fixture = Fixture::new();
    for command in
        [invite_new("max", Role::Support), suspend_user("max"), invite("max", None, None), resume_user("max")]
    {
        fixture.operate(command);
    }
    assert!(fixture.last_row().events.iter().any(|event| matches!(event, Event::Mail(_))));
}

#[test]
fn an_open_invitation_is_mailed_again() {
    let fixture = Fixture::new();
    fixture.operate(invite_new("max", Role::Support));
    let name = "max".to_owned();
    let serial = fixture.view().get(&USER_SIGN_IN, &name).unwrap().unwrap().links[0].serial;

    let links = vec![AwaitedLink::User { name, serial }];
    fixture.done(&Actor::System, Command::LinksResend(LinksResend { links }));
    assert!(fixture.last_row().events.iter().any(|event| matches!(event, Event::Mail(_))));
}

#[test]
fn only_root_and_its_sole_author_lift_a_suspension_alone() {
    let fixture = with_staff(Fixture::new());
    fixture.operate(add("max", Role::Support));
    for authors in [vec![staff("bob")], vec![operator()], vec![staff("ada"), staff("bob")]] {
        for author in &authors {
            fixture.done(author, suspend_user("max"));
        }
        approve(&fixture, resume_user("max"));
    }

    fixture.done(&staff("bob"), suspend_user("ada"));
    fixture.operate(resume_user("ada"));
}

#[test]
fn users_can_neither_reject_nor_outdate_the_loss_of_their_access() {
    let as_program = update("bob", UserUpdate { is_program: Some(true), ..UserUpdate::default() });
    for command in [remove_user("bob"), set_role("bob", Role::Support), end_tomorrow("bob"), as_program] {
        // The request is older than the upgrade.
        let fixture = with_staff(Fixture::at_level(7));
        let number = request_as_ada(&fixture, command.clone());
        fixture.operate(raise_level(8));
        assert_eq!(fixture.refused(&staff("bob"), reject(number)), Refusal::OwnRemoval { number });

        fixture.done(&staff("bob"), request(command));
        fixture.done(&staff("bob"), reject(number + 1));

        change_language(&fixture, "bob");
        fixture.done(&staff("bob"), grant(number));
    }
}

fn set_support_permission(word: &str) -> Command {
    let permissions = Some(vec![word.to_owned()]);
    Command::RoleChange(Box::new(auth::RoleChange { name: "support".into(), is_staff: true, permissions }))
}

#[test]
fn users_reject_neither_a_cut_of_their_role_nor_the_reset_of_their_sign_in() {
    let fixture = with_staff(Fixture::new());
    fixture.operate(set_support_permission("person.manage"));
    fixture.operate(add("max", Role::Support));
    for command in [
        set_support_permission("domain.read"),
        new_password("max"),
        invite("max", None, None),
        set_email("max", "max@example.com"),
    ] {
        let number = request_as_ada(&fixture, command);
        assert_eq!(fixture.refused(&staff("max"), reject(number)), Refusal::OwnRemoval { number });
        fixture.done(&staff("bob"), reject(number));
    }
}

#[test]
fn a_request_that_also_grants_something_is_still_outdated_by_a_change() {
    let fixture = with_staff(Fixture::new());
    fixture.operate(add("max", Role::Support));
    let number = request_as_ada(&fixture, set_role("max", Role::Finance));
    change_language(&fixture, "max");
    assert_eq!(fixture.refused(&staff("bob"), grant(number)).reason(), "approval_invalid");
}

#[test]
fn whoever_counts_at_the_upgrade_keeps_counting_but_an_invitation_blocks_nobody() {
    let certificate = AcceptedCertificate { fingerprint: [1; 32], until: None };
    let fixture = Fixture::at_level(7);
    fixture.operate(add("ada", Role::Administrator));
    fixture.operate(invite_new("bob", Role::Administrator));
    fixture
        .operate(update("bob", UserUpdate { add_certificate: Some(certificate), ..UserUpdate::default() }));
    fixture.operate(raise_level(8));

    let revocation = UserUpdate { withdraw_certificate: Some([1; 32]), ..UserUpdate::default() };
    fixture.done(&staff("ada"), update("bob", revocation));
    assert_waits(&fixture, add("puppet", Role::Administrator));

    fixture.operate(remove_user("bob"));
    for command in [
        invite_new("carl", Role::Administrator),
        invite("carl", None, None),
        suspend_user("carl"),
        remove_user("carl"),
    ] {
        fixture.done(&staff("ada"), command);
    }
}

#[test]
fn the_inviters_copy_ends_for_good_and_the_mailed_one_survives() {
    for steps in [
        vec![remove_user("ada")],
        vec![end_tomorrow("ada"), update("ada", UserUpdate { until: Some(None), ..UserUpdate::default() })],
        vec![suspend_user("ada"), resume_user("ada")],
        vec![set_role("ada", Role::Support), set_support_permission("person.manage")],
        vec![set_role("ada", Role::Support), set_role("ada", Role::Administrator)],
    ] {
        let fixture = with_staff(Fixture::new());
        approve(&fixture, invite_new("carl", Role::Administrator));
        let invitation = link(&fixture, "carl", UserLinkKind::Invitation);
        let opens = |channel| {
            let text = invitation.path(&keys(), "carl", channel).unwrap().replace("user/", "");
            open_link(&fixture.view(), &keys(), &text, fixture.now()).unwrap().is_some()
        };
        change_language(&fixture, "ada");
        assert!(opens(LinkChannel::Inviter));

        for step in steps {
            fixture.operate(step.clone());
            fixture.advance(DAY);
            assert!(!opens(LinkChannel::Inviter) && opens(LinkChannel::Mail), "{step:?}");
            let from_stale_node = use_link("carl", invitation.serial, accept(false));
            assert_eq!(fixture.refused(&Actor::System, from_stale_node), Refusal::LinkInvalid);
        }
        fixture.done(&Actor::System, use_link("carl", invitation.serial, accept(true)));
    }
}

/// The kinds of the credentials that a user knows.
fn known_to(fixture: &Fixture, name: &str) -> Vec<&'static str> {
    let view = fixture.view();
    let user = auth::user_by_name(&view, name).unwrap().unwrap();
    known_credentials::find(&view, &user, fixture.now()).unwrap().iter().map(|it| it.kind.as_str()).collect()
}

#[test]
fn an_account_is_listed_until_a_colleague_replaces_its_second_factor_and_address() {
    let fixture = with_staff(Fixture::new());
    approve(&fixture, invite_new("carl", Role::Support));
    assert_eq!(known_to(&fixture, "ada"), ["user-email", "invitation"]);
    assert!(known_to(&fixture, "bob").is_empty(), "an approver sees no secret");

    let serial = link(&fixture, "carl", UserLinkKind::Invitation).serial;
    fixture.done(&Actor::System, use_link("carl", serial, accept(true)));
    fixture.operate(new_password("carl"));
    assert_eq!(known_to(&fixture, "ada"), ["user-email", "account"]);

    let reset = UserSecrets { name: "carl".into(), password: None, totp_secret: Some(password("other")) };
    fixture.operate(Command::UserSecrets(Box::new(reset)));
    assert_eq!(known_to(&fixture, "ada"), ["user-email"]);

    // Root's invitation goes to the address that ada gave, and its link outlasts that address.
    fixture.operate(invite("carl", None, None));
    assert_eq!(known_to(&fixture, "ada"), ["user-email", "invitation"]);
    let no_address = auth::sign_in::UserEmailSet { name: "carl".into(), email: None, mailbox: None };
    fixture.operate(Command::UserEmailSet(Box::new(no_address)));
    assert_eq!(known_to(&fixture, "ada"), ["invitation"]);
    fixture.operate(invite("carl", None, None));
    fixture.operate(new_password("carl"));
    assert!(known_to(&fixture, "ada").is_empty());

    approve(&fixture, set_email("carl", "ada@example.com"));
    let add_certificate = Some(AcceptedCertificate { fingerprint: [1; 32], until: None });
    approve(&fixture, update("carl", UserUpdate { add_certificate, ..UserUpdate::default() }));
    assert_eq!(known_to(&fixture, "ada"), ["user-email", "user-certificate"]);
}

#[test]
fn a_webhook_is_listed_for_all_who_made_its_url_or_secret_and_staff_can_delete_it() {
    let fixture = with_staff(Fixture::new());
    for name in ["enno", "erik", "olga"] {
        fixture.operate(add(name, Role::Engineer));
    }
    let Reply::WebhookCreated { id } = fixture.done(&registrar_user("enno"), webhooks::add(1)) else {
        panic!()
    };
    fixture.advance(DAY);
    fixture.done(&registrar_user("erik"), webhooks::rotate(id, 2));
    fixture.operate(remove_user("enno"));
    assert_eq!(known_to(&fixture, "enno"), ["webhook"]);
    assert_eq!(known_to(&fixture, "erik"), ["webhook"]);
    assert!(known_to(&fixture, "olga").is_empty());

    fixture.done(&staff("ada"), webhooks::delete(id));
    assert!(known_to(&fixture, "enno").is_empty());

    fixture.operate(set_approval(Some(true), None));
    approve(&fixture, issue(token("shop", &[])));
    let id = api_token::of_registrar(&fixture.view(), ALPHA_ID).unwrap()[0].id;
    fixture.done(&Actor::Token { registrar: ALPHA_ID, id, name: "shop".into() }, webhooks::add(3));
    assert_eq!(known_to(&fixture, "ada"), ["api-token", "webhook"]);
    fixture.operate(revoke("shop"));
    assert_eq!(known_to(&fixture, "ada"), ["webhook"]);
}
