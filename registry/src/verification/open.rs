//! Opens links that holders got by mail. Only nodes with keys can do that.

use super::{Answer, Claim, HolderAnswer, HolderState, Link, Purpose, is_out, state};
use crate::{
    contact::{self, Contact, ValueHash},
    domain,
    mail::{Letter, To},
    name::DomainName,
    refusal::{Refusal, Stop},
    repository,
    seal::{Keys, SealFault},
    tables::CONTACT,
    tld::{self, Place},
    verb::Verb,
};
use std::collections::BTreeMap;
use storage::{Fault, Read, View};

/// What the page behind a link shows, and what its buttons do.
#[derive(Clone, Debug)]
pub struct Opened {
    pub link: Link,
    /// The contact's number.
    pub number: u64,
    pub contact: Contact,
    pub state: HolderState,
    /// Whether the link was sent to an address that waits for its confirmation.
    pub waits: bool,
    address: ValueHash,
}

impl Opened {
    /// Whether this link has such a button.
    pub fn allows(&self, answer: Answer) -> bool {
        let is_verified = !self.waits && self.contact.holder.verified().has(Claim::Email);
        match answer {
            Answer::Stop => self.link.purpose == Purpose::Stop,
            Answer::Confirm => self.link.purpose == Purpose::Address,
            Answer::Deny => self.link.purpose == Purpose::Address && !is_verified,
        }
    }

    /// The command behind a button.
    pub fn verb(&self, answer: Answer) -> Verb {
        Verb::HolderAnswer(HolderAnswer {
            handle: self.contact.handle.clone(),
            address: self.address,
            answer,
        })
    }
}

/// How many contacts one link is for at most.
const JOINED_MAX: usize = 50;

/// Makes one link for several contacts with the same e-mail address: registrars often make a contact for each name. The
/// further numbers are part of its text (`a1f.20.21-2-…`) and of what is signed.
///
/// # Errors
/// This node has no keys.
pub fn join(keys: &Keys, purpose: Purpose, numbers: &[u64], value: &str) -> Result<String, SealFault> {
    join_with(keys, purpose, numbers, "", value)
}

/// Makes the link that confirms the address of some letters. It also has a serial for each contact (`a1f.20_0_3-2-…`), so
/// that it can't be used again when the address has to be confirmed once more.
///
/// # Errors
/// This node has no keys; a storage fault.
pub fn address_link(
    db: &impl Read,
    keys: &Keys,
    letters: &[&Letter],
    address: &str,
) -> Result<Result<String, SealFault>, Fault> {
    let mut all = BTreeMap::new();
    for letter in letters.iter().take(JOINED_MAX) {
        let serial = match letter.to {
            To::Waiting { serial } => serial,
            _ => contact::linked(db, letter.contact)?.holder.serials.link,
        };
        all.insert(letter.contact, format!("_{serial:x}"));
    }
    let (numbers, serials): (Vec<u64>, String) = all.into_iter().unzip();
    Ok(join_with(keys, Purpose::Address, &numbers, &serials, address))
}

fn join_with(
    keys: &Keys,
    purpose: Purpose,
    numbers: &[u64],
    serials: &str,
    value: &str,
) -> Result<String, SealFault> {
    let (first, others) = numbers.split_first().unwrap_or((&0, &[]));
    let others: String = others.iter().take(JOINED_MAX - 1).map(|number| format!(".{number:x}")).collect();
    let others = others + serials;
    let link = Link::make(keys, purpose, *first, &signed(value, &others))?.to_string();
    Ok(link.replacen('-', &format!("{others}-"), 1))
}

/// What a link with further numbers is for. No value contains a zero.
fn signed(value: &str, others: &str) -> String {
    if others.is_empty() { value.to_owned() } else { format!("{value}\0{others}") }
}

/// A link with every number that [`join`] put into it.
pub struct Joined {
    pub link: Link,
    pub numbers: Vec<u64>,
    others: String,
}

impl Joined {
    /// Reads the text of a link. It may still be forged: see [`Joined::is_for`].
    pub fn parse(text: &str) -> Option<Joined> {
        let (head, tail) = text.split_once('-')?;
        let (first, others) = head.split_at(head.find(['.', '_']).unwrap_or(head.len()));
        let link = Link::parse(&format!("{first}-{tail}"))?;
        let further =
            others.split('_').next()?.split('.').skip(1).map(|number| u64::from_str_radix(number, 16));
        let numbers = [Ok(link.number)].into_iter().chain(further).take(JOINED_MAX).collect::<Result<_, _>>();
        Some(Joined { link, numbers: numbers.ok()?, others: others.into() })
    }

    /// The serial that the link has for a contact. Without any it is for the contact's first address.
    fn serial(&self, number: u64) -> Option<u32> {
        let place = self.numbers.iter().position(|own| *own == number)?;
        u32::from_str_radix(self.others.split('_').nth(place + 1).unwrap_or("0"), 16).ok()
    }

    /// Whether the registry made this link for this value.
    pub fn is_for(&self, keys: &Keys, value: &str) -> bool {
        self.link.is_for(keys, &signed(value, &self.others))
    }
}

/// Checks a link that was made by [`join`] or for a single contact. Contacts whose address has changed are left out.
///
/// # Errors
/// As [`open`].
pub fn open_all(db: &View, keys: &Keys, text: &str) -> Result<Vec<Opened>, Stop> {
    let dead = || Stop::from(Refusal::LinkDead);
    let joined = Joined::parse(text).filter(is_holders).ok_or_else(dead)?;
    let mut opened = Vec::new();
    for number in &joined.numbers {
        match open_one(db, keys, &joined, *number) {
            Ok(one) => opened.push(one),
            Err(Stop::Refused(_)) => {}
            Err(other) => return Err(other),
        }
    }
    if opened.is_empty() { Err(dead()) } else { Ok(opened) }
}

/// Checks a link that was sent to a holder's e-mail address. This changes nothing: mail filters open links, too.
///
/// # Errors
/// [`Refusal::LinkDead`], whatever is wrong with it; a storage fault.
pub fn open(db: &View, keys: &Keys, text: &str) -> Result<Opened, Stop> {
    let joined = Joined::parse(text).filter(|joined| is_holders(joined) && joined.numbers.len() == 1);
    let joined = joined.ok_or(Refusal::LinkDead)?;
    open_one(db, keys, &joined, joined.link.number)
}

fn is_holders(joined: &Joined) -> bool {
    matches!(joined.link.purpose, Purpose::Address | Purpose::Stop)
}

fn open_one(db: &View, keys: &Keys, joined: &Joined, number: u64) -> Result<Opened, Stop> {
    let link = joined.link;
    let dead = || Stop::from(Refusal::LinkDead);
    let contact = db.get(&CONTACT, &number)?.ok_or_else(dead)?;
    // a change whose time is over counts as dropped
    let (_, contact) = contact::settled(db, &contact.handle)?.ok_or_else(dead)?;
    let repository = repository::load(db)?.name;
    let is_for = |sealed| {
        let data = contact::open(keys, &repository, &contact.handle, sealed);
        data.is_ok_and(|data| joined.is_for(keys, &data.email))
    };
    let confirms = |serial| link.purpose == Purpose::Address && joined.serial(number) == Some(serial);
    let waiting = contact.waiting.as_ref().filter(|waiting| confirms(waiting.serial));
    let waiting = waiting.filter(|waiting| is_for(&waiting.data.sealed)).map(|waiting| waiting.data.values);
    let is_alive = link.purpose == Purpose::Stop || confirms(contact.holder.serials.link);
    let counting = (is_alive && is_for(&contact.sealed)).then_some(contact.values);
    let values = waiting.or(counting).ok_or_else(dead)?;
    if link.purpose == Purpose::Stop && contact.waiting.is_none() {
        return Err(dead());
    }
    Ok(Opened {
        link,
        number,
        state: state(db, number, &contact)?,
        waits: waiting.is_some(),
        address: values.get(Claim::Email),
        contact,
    })
}

/// Whether a mailbox can't be reached because the registry itself took the name above it out of the zone. Then a mail
/// that comes back says nothing about the holder.
///
/// # Errors
/// A storage fault.
pub fn is_ours(db: &View, email: &str) -> Result<bool, Fault> {
    let Some(host) = email.rsplit('@').next().and_then(|host| DomainName::parse(host).ok()) else {
        return Ok(false);
    };
    let (name, zone) = match tld::place(db, &host)? {
        Place::Registrable { name, tld, .. } => (name, tld),
        Place::Below { domain, tld } => (domain, tld),
        Place::Foreign | Place::Zone { .. } => return Ok(false),
    };
    let Some(domain) = domain::by_name(db, &name)? else { return Ok(false) };
    Ok(domain.delegation().is_none() || is_out(db, &name, &domain, &zone.policy)?)
}
