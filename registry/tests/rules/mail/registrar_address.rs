//! An owner gets the mail of a registrar whose profile has no address.

use crate::{
    auth::{
        sign_in::{email, invite},
        users::{new_user, remove_user},
    },
    fixture::*,
};
use registry::{
    auth::Role,
    engine::event::Event,
    mail::{MailRecipient, outbox},
    registrar,
};

/// Invites a user of `alpha`.
fn add_user(fixture: &Fixture, name: &str, role: Role) {
    fixture.advance(SECOND);
    fixture.operate(invite(name, Some(new_user(name, role)), email(name, &format!("{name}@example.com"))));
}

/// Where the last command's mail to a registrar goes.
fn recipient(fixture: &Fixture) -> Option<String> {
    fixture.last_row().events.iter().find_map(|event| match event {
        Event::Mail(mail) if matches!(mail.notices[0].to, MailRecipient::Registrar { .. }) => {
            let (addressee, _) = outbox::open(&fixture.view(), &keys(), mail).unwrap().unwrap().unwrap();
            Some(addressee.address().to_owned())
        }
        _ => None,
    })
}

#[test]
fn the_oldest_owner_gets_a_registrars_mail_until_its_profile_has_an_address() {
    let fixture = Fixture::new();
    add_user(&fixture, "vera", Role::Reader);
    add_user(&fixture, "olga", Role::Owner);
    assert_eq!(recipient(&fixture), None, "only owners get it");

    add_user(&fixture, "ada", Role::Owner);
    assert_eq!(recipient(&fixture).as_deref(), Some("olga@example.com"));
    fixture.operate(remove_user("olga"));
    assert_eq!(recipient(&fixture).as_deref(), Some("ada@example.com"));
    let (_, alpha) = registrar::by_handle(&fixture.view(), "alpha").unwrap().unwrap();
    assert_eq!(alpha.profile.email, None, "the profile is public");

    fixture.operate(edit_registrar("alpha", |it| it.email = Some(Some("desk@alpha.example".into()))));
    add_user(&fixture, "bob", Role::Owner);
    assert_eq!(recipient(&fixture).as_deref(), Some("desk@alpha.example"));
}

#[test]
fn no_owner_gets_it_at_level_9() {
    let fixture = Fixture::at_level(9);
    add_user(&fixture, "olga", Role::Owner);
    add_user(&fixture, "ada", Role::Owner);
    assert_eq!(recipient(&fixture), None);
}
