//! The texts of requesters, holders and staff, and the copy of the disclosed data. They are sealed before they enter a
//! command, so only nodes with keys can read them.

use super::{Holder, Request, by_number};
use crate::{
    contact::{self, ContactData, Phone, Postal, is_email},
    dnssec::hex,
    journal::JournalKey,
    seal::{Context, Keys, NONCE, SealFault, Sealed},
    verification::{Claim, Claims, HolderKind, Link, Purpose},
};
use ring::digest::{SHA256, digest};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::fmt;
use storage::{Fault, Read, codec};

/// The longest name and explanation, in characters.
const NAME_MAX: usize = 200;
pub const WHY_MAX: usize = 4000;
/// Letters and digits that can't be confused with each other, 5 bits each.
const LETTERS: &[u8; 32] = b"ABCDEFGHJKLMNPQRSTUVWXYZ23456789";

/// Who asks, and why. It is personal data.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Petition {
    /// The requester's own name: the holder may read it.
    pub name: String,
    pub email: String,
    pub why: String,
    /// The language for letters, as `en`.
    pub language: String,
}

/// Prints no personal data.
impl fmt::Debug for Petition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Petition")
    }
}

impl Petition {
    /// The first field that can't be accepted: `email`, `name` or `why`.
    pub fn fault(&self) -> Option<&'static str> {
        let fits = |text: &str, most| !text.trim().is_empty() && text.chars().count() <= most;
        let is_line = !self.name.chars().any(char::is_control);
        [
            (fits(&self.name, NAME_MAX) && is_line, "name"),
            (is_email(&self.email), "email"),
            (fits(&self.why, WHY_MAX), "why"),
        ]
        .into_iter()
        .find(|(is_fine, _)| !is_fine)
        .map(|(_, field)| field)
    }
}

/// The sealed papers of a request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Papers {
    /// A [`Petition`].
    pub petition: Option<Sealed>,
    /// What the holder answered.
    pub objection: Option<Sealed>,
    /// The reason of the decision, for the requester.
    pub reason: Option<Sealed>,
    /// [`Requested`]
    pub copy: Option<Sealed>,
}

impl Papers {
    pub(super) fn is_empty(&self) -> bool {
        *self == Papers::default()
    }

    /// Whether all of them are sealed with this epoch's key.
    pub fn are_of(&self, epoch: u32) -> bool {
        let all = [&self.petition, &self.objection, &self.reason, &self.copy];
        all.into_iter().flatten().all(|sealed| sealed.epoch == epoch)
    }
}

/// Which of the papers. A record that was sealed as one opens as no other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    Petition,
    Objection,
    Reason,
    Copy,
}

impl Part {
    fn kind(self) -> &'static str {
        match self {
            Part::Petition => "disclosure petition",
            Part::Objection => "disclosure objection",
            Part::Reason => "disclosure reason",
            Part::Copy => "disclosure copy",
        }
    }
}

/// The data that was given, as lines of text for each field.
pub type Requested = Vec<(Claim, Vec<String>)>;

/// A sealed copy of some of a holder's data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Copy {
    /// The number of the contact, and its version.
    pub holder: u64,
    pub row: JournalKey,
    pub fields: Claims,
    pub sealed: Sealed,
}

/// The hash of the code that opens a copy. The requester alone knows the code, which has 60 random bits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Code([u8; 32]);

impl Code {
    /// The code for random octets, as people type it: `K7QF-2MXP-9RTD`.
    pub fn text(drawn: [u8; 12]) -> String {
        let letter = |octet: &u8| char::from(LETTERS[usize::from(octet % 32)]);
        let groups = drawn.chunks(4).map(|group| group.iter().map(letter).collect::<String>());
        groups.collect::<Vec<_>>().join("-")
    }

    /// The hash of a code. Case, spaces and hyphens don't matter.
    pub fn of(text: &str) -> Code {
        let kept = text.bytes().filter(u8::is_ascii_alphanumeric).map(|octet| octet.to_ascii_uppercase());
        let mut octets = [0; 32];
        octets.copy_from_slice(digest(&SHA256, &kept.collect::<Vec<_>>()).as_ref());
        Code(octets)
    }

    /// The name under which the papers of a request are sealed. It exists before the request has a number.
    fn seat(&self) -> String {
        hex(&self.0)
    }
}

/// Seals a part of a request's papers; `nonce` must be random.
///
/// # Errors
/// This node has no keys.
pub fn seal<T: Serialize + ?Sized>(
    (keys, repository): (&Keys, &str),
    (code, part): (&Code, Part),
    nonce: [u8; NONCE],
    value: &T,
) -> Result<Sealed, SealFault> {
    let context = Context { repository, kind: part.kind(), handle: &code.seat() };
    keys.seal(&context, nonce, &codec::encode_record(value))
}

/// Opens what [`seal`] made.
///
/// # Errors
/// This node lacks the key, or the record can't be decrypted.
pub fn open<T: DeserializeOwned>(
    (keys, repository): (&Keys, &str),
    (code, part): (&Code, Part),
    sealed: &Sealed,
) -> Result<T, SealFault> {
    let context = Context { repository, kind: part.kind(), handle: &code.seat() };
    codec::decode_record(&keys.open(&context, sealed)?).map_err(|_| SealFault::Broken { epoch: sealed.epoch })
}

/// Seals all papers of a request again with the current key; `draw` returns random nonces.
///
/// # Errors
/// As [`open`].
pub fn reseal(
    (keys, repository): (&Keys, &str),
    request: &Request,
    mut draw: impl FnMut() -> [u8; NONCE],
) -> Result<Papers, SealFault> {
    let seat = request.code.seat();
    let mut again = |part: Part, sealed: &Option<Sealed>| {
        let context = Context { repository, kind: part.kind(), handle: &seat };
        sealed.as_ref().map(|sealed| keys.reseal(&context, draw(), sealed)).transpose()
    };
    let Papers { petition, objection, reason, copy } = &request.papers;
    Ok(Papers {
        petition: again(Part::Petition, petition)?,
        objection: again(Part::Objection, objection)?,
        reason: again(Part::Reason, reason)?,
        copy: again(Part::Copy, copy)?,
    })
}

fn account_context<'a>(repository: &'a str, name: &'a str) -> Context<'a> {
    Context { repository, kind: "disclosure account", handle: name }
}

/// Seals whom an account belongs to.
///
/// # Errors
/// This node has no keys.
pub fn seal_account(
    (keys, repository): (&Keys, &str),
    name: &str,
    nonce: [u8; NONCE],
    owner: &Petition,
) -> Result<Sealed, SealFault> {
    keys.seal(&account_context(repository, name), nonce, &codec::encode_record(owner))
}

/// Opens what [`seal_account`] made.
///
/// # Errors
/// As [`open`].
pub fn open_account(
    (keys, repository): (&Keys, &str),
    name: &str,
    sealed: &Sealed,
) -> Result<Petition, SealFault> {
    let plain = keys.open(&account_context(repository, name), sealed)?;
    codec::decode_record(&plain).map_err(|_| SealFault::Broken { epoch: sealed.epoch })
}

/// Seals it again with the current key.
///
/// # Errors
/// As [`open`].
pub fn reseal_account(
    (keys, repository): (&Keys, &str),
    name: &str,
    nonce: [u8; NONCE],
    sealed: &Sealed,
) -> Result<Sealed, SealFault> {
    keys.reseal(&account_context(repository, name), nonce, sealed)
}

/// Makes the sealed copy of some fields of a holder, and of no others.
///
/// # Errors
/// As [`open`].
pub fn copy(
    (keys, repository): (&Keys, &str),
    code: &Code,
    nonce: [u8; NONCE],
    (holder, contact): &Holder,
    fields: Claims,
) -> Result<Copy, SealFault> {
    let data = contact::open(keys, repository, &contact.handle, &contact.sealed)?;
    let sealed = seal((keys, repository), (code, Part::Copy), nonce, &extract(&data, fields))?;
    Ok(Copy { holder: *holder, row: contact.row, fields, sealed })
}

/// The fields of a holder's data as text. Both forms of a postal address are there, if they differ.
pub fn extract(data: &ContactData, fields: Claims) -> Requested {
    let address = |postal: &Postal| {
        let place = [postal.postal_code.as_deref(), Some(postal.city.as_str()), postal.state.as_deref()];
        let place = place.into_iter().flatten().collect::<Vec<_>>().join(" ");
        let lines = postal.street.iter().cloned().chain([place, postal.country.clone()]);
        lines.filter(|line| !line.trim().is_empty()).collect::<Vec<_>>().join(", ")
    };
    let phone = |phone: &Phone| match &phone.extension {
        Some(extension) => format!("{} x{extension}", phone.number),
        None => phone.number.clone(),
    };
    let lines = |field: Claim| -> Vec<String> {
        match field {
            // of a legal person the organization; who answers for it there was not asked for
            Claim::Name if data.kind == HolderKind::Legal && data.postal.iter().any(|p| p.org.is_some()) => {
                data.postal.iter().filter_map(|p| p.org.clone()).collect()
            }
            Claim::Name => {
                data.postal.iter().flat_map(|p| [&p.name].into_iter().chain(&p.org).cloned()).collect()
            }
            Claim::Address => data.postal.iter().map(address).collect(),
            Claim::Email => vec![data.email.clone()],
            Claim::Phone => data.voice.iter().map(phone).collect(),
        }
    };
    let unique = |field: Claim| {
        let mut seen: Vec<String> = Vec::new();
        for line in lines(field) {
            if !seen.contains(&line) {
                seen.push(line);
            }
        }
        (field, seen)
    };
    fields.iter().map(unique).collect()
}

/// The keyed hash of a requester's address. It limits how much one person can ask, and tells nobody who that is.
///
/// # Errors
/// This node has no keys.
pub fn address_hash((keys, repository): (&Keys, &str), address: &str) -> Result<[u8; 32], SealFault> {
    let text = format!("disclosure requester {repository} {}", contact::mailbox(address));
    let mut octets = [0; 32];
    octets.copy_from_slice(keys.sign(keys.current()?, text.as_bytes())?.as_ref());
    Ok(octets)
}

/// The link of a request, for whoever reads the requester's mailbox.
///
/// # Errors
/// This node has no keys.
pub fn link(keys: &Keys, number: u64, petition: &Petition) -> Result<String, SealFault> {
    Link::make(keys, Purpose::Request, number, &petition.email).map(|link| link.to_string())
}

/// The request that a link opens, with its number and requester. `None`: the link is forged, or the request is gone.
///
/// # Errors
/// A storage fault.
pub fn by_link(
    (keys, repository): (&Keys, &str),
    db: &impl Read,
    text: &str,
) -> Result<Option<(u64, Request, Petition)>, Fault> {
    let Some(link) = Link::parse(text).filter(|link| link.purpose == Purpose::Request) else {
        return Ok(None);
    };
    let Some(request) = by_number(db, link.number)? else { return Ok(None) };
    let petition = request.papers.petition.as_ref();
    let petition =
        petition.and_then(|sealed| open((keys, repository), (&request.code, Part::Petition), sealed).ok());
    let found = petition.filter(|petition: &Petition| link.is_for(keys, &petition.email));
    Ok(found.map(|petition| (link.number, request, petition)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_code_is_typed_as_people_do() {
        let text = Code::text([0, 1, 2, 3, 31, 32, 6, 7, 8, 9, 10, 255]);
        assert_eq!(text, "ABCD-9AGH-JKL9");
        assert_eq!(Code::of(&text), Code::of(" abcd 9agh jkl9 "));
        assert_ne!(Code::of(&text), Code::of("ABCD-9AGH-JKLA"));
    }
}
