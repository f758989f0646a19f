//! Mail that the registry sends.

mod deadlines;
mod outbox;
pub mod registrant_message;
mod registrar_address;

use crate::fixture::Fixture;
use registry::{
    Actor, Command,
    mail::outbox::{DeliveryResult, MailDone, load_cursor, next_in_journal},
};

/// Does what the leader does if the mail server takes all new mails.
pub fn send_mails(fixture: &Fixture) {
    record_mails(fixture, &DeliveryResult::Sent);
}

fn record_mails(fixture: &Fixture, result: &DeliveryResult) {
    while let Ok(mail) = next_in_journal(&fixture.view(), load_cursor(&fixture.view()).unwrap().next).unwrap()
    {
        let done = MailDone { mail: mail.key, result: result.clone(), tries: None, provider_responded: None };
        fixture.done(&Actor::System, Command::MailDone(done));
    }
}
