//! Mails to holders, requesters and registrars. A rule decides that one is sent, and leaves an [`Event::Mail`] in the journal. The
//! leader follows the journal, opens the sealed address, writes the text, and sends it.
//!
//! One address gets a limited number of mails in a day, whoever named it. Further letters wait and come as one mail.

mod reach;

pub use reach::Reach;
pub(crate) use reach::{next, post, turn};

use crate::{
    contact::{Contact, ValueHash},
    event::Event,
    name::DomainName,
    registrar,
    rule::Act,
    seal::Sealed,
    time::Timestamp,
    verification::Claim,
};
use serde::{Deserialize, Serialize};
use storage::Fault;

/// One mail that has to be sent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mail {
    /// The hash of the address that all its letters were written to. Requesters have none.
    pub address: ValueHash,
    /// What it says; never empty. Several letters have waited for each other.
    pub letters: Vec<Letter>,
}

/// To which address a letter goes. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum To {
    /// The e-mail address of a holder that counts, by its number in [`crate::verification::Serials`].
    Holder { serial: u32 },
    /// The one that waits for its confirmation.
    Waiting { serial: u32 },
    /// One that counted until now, or still counts until the new one is confirmed. `data` is the contact's sealed data
    /// with this address, for [`crate::contact::open`].
    Former { handle: String, data: Sealed },
    /// Whoever asked for the disclosure of data, by the number of the request.
    Requester { request: u64 },
    /// The address in a registrar's profile.
    Registrar { id: u64 },
}

impl To {
    /// The address of a contact that counts now.
    pub(crate) fn holder(contact: &Contact) -> To {
        To::Holder { serial: contact.holder.serials.address }
    }

    /// The contact's data with this address, and the present hash of the address. `None`: the contact has another one
    /// now, or it was found false.
    pub(crate) fn find<'c>(&self, contact: &'c Contact) -> Option<(&'c Sealed, ValueHash)> {
        if *self == To::holder(contact) && !contact.found_false().has(Claim::Email) {
            return Some((&contact.sealed, contact.values.get(Claim::Email)));
        }
        let waiting = contact.waiting.as_ref().filter(|new| *self == To::Waiting { serial: new.serial })?;
        Some((&waiting.data.sealed, waiting.data.values.get(Claim::Email)))
    }
}

/// A part of a mail: one thing that somebody has to know.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Letter {
    pub to: To,
    /// The contact that it is about, by its number; 0 for letters to requesters and registrars.
    pub contact: u64,
    pub kind: LetterKind,
    /// One of the names concerned, and how many there are. Large numbers are not counted to the end.
    pub name: Option<DomainName>,
    pub names: u32,
    /// The registrar of that name.
    pub registrar: Option<u64>,
    /// Until when the reader has to do something, or can.
    pub until: Option<Timestamp>,
}

/// What a letter says. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LetterKind {
    /// Please confirm; after `until` the names leave the zone.
    Ask,
    /// The same again. `out`: the names are out of the zone, and are deleted after `until`.
    Reminder { out: bool },
    /// The names are out of the zone, and are deleted after `until`.
    Held,
    /// To a new address: please confirm it; after `until` the change is dropped.
    NewAddress,
    /// To the old address: it is to be replaced, which can be stopped before `until`. `None`: it was replaced.
    OldAddress,
    /// Somebody asks for the holder's data; it can object before `until`.
    Objection { request: u64 },
    /// Somebody was given the holder's data.
    Disclosed { request: u64 },
    /// To a requester: please confirm the request before `until`.
    Confirm { request: u64 },
    /// To a requester: the request is answered.
    Answer { request: u64 },
    /// To a registrar: names of its customers are out of the zone, or leave it soon because data is false.
    Unverified,
    /// To a registrar: another one asks for one of its names.
    Transfer,
    /// To a registrar: little or no money is left.
    Balance,
    /// To a registrar: its prices change.
    Prices,
}

impl LetterKind {
    /// Whether it asks a holder for proofs.
    pub fn is_asking(self) -> bool {
        matches!(self, LetterKind::Ask | LetterKind::Reminder { .. } | LetterKind::Held)
    }

    /// Whether the holder must get it even if its address has changed meanwhile.
    pub(crate) fn follows_holder(self) -> bool {
        matches!(self, LetterKind::Objection { .. } | LetterKind::Disclosed { .. })
    }

    pub fn word(self) -> &'static str {
        match self {
            LetterKind::Ask => "ask",
            LetterKind::Reminder { .. } => "reminder",
            LetterKind::Held => "held",
            LetterKind::NewAddress => "new-address",
            LetterKind::OldAddress => "old-address",
            LetterKind::Objection { .. } => "objection?",
            LetterKind::Disclosed { .. } => "disclosed",
            LetterKind::Confirm { .. } => "confirm",
            LetterKind::Answer { .. } => "answer",
            LetterKind::Unverified => "unverified",
            LetterKind::Transfer => "transfer",
            LetterKind::Balance => "balance",
            LetterKind::Prices => "prices",
        }
    }
}

/// Sends a letter to the requester of a disclosure. How many there can be is limited by the number of open requests.
pub fn reply(act: &mut Act<'_>, letter: Letter) {
    act.tell(Event::Mail(Box::new(Mail { address: ValueHash::default(), letters: vec![letter] })));
}

/// Points a registrar to a message that it must not miss, if its profile has an address. It may have no poll client.
///
/// # Errors
/// A storage fault.
pub(crate) fn to_registrar(act: &mut Act<'_>, id: u64, kind: LetterKind) -> Result<(), Fault> {
    if registrar::by_id(act, id)?.is_none_or(|found| found.profile.email.is_none()) {
        return Ok(());
    }
    let letter = Letter {
        to: To::Registrar { id },
        contact: 0,
        kind,
        name: None,
        names: 0,
        registrar: None,
        until: None,
    };
    let key = ValueHash::of_registrar(id);
    post(act, (key, key), letter).map(drop)
}
