//! Prepares a contact's data for the state. The accepting node seals it, takes out what is public, and judges what the
//! rules need to know, because they have no keys and never see the data.

use super::{ContactData, Facts, PostalKind, PublicContact, data, publish};
use crate::{
    repository::Repository,
    seal::{Keys, NONCE, SealFault, Sealed},
    verification::{Claim, Claims, HolderKind},
};
use serde::{Deserialize, Serialize};
use storage::{Fault, Key};

/// A contact's data as the state keeps it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Prepared {
    pub kind: HolderKind,
    pub public: PublicContact,
    pub facts: Facts,
    pub values: Values,
    pub sealed: Sealed,
}

impl Prepared {
    /// `nonce` must be random.
    ///
    /// # Errors
    /// This node has no keys.
    pub fn new(
        keys: &Keys,
        repository: &Repository,
        handle: &str,
        nonce: [u8; NONCE],
        data: &ContactData,
    ) -> Result<Prepared, SealFault> {
        let sealed = data::seal(keys, &repository.name, handle, nonce, data)?;
        Ok(Prepared {
            kind: data.kind,
            public: publish(data),
            facts: Facts::of(data, &repository.rules.mail_domains),
            values: Values::of(keys, sealed.epoch, data)?,
            sealed,
        })
    }
}

/// The keyed hash of a claim's value. It shows whether two values are equal, and nothing else.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ValueHash(u64);

impl ValueHash {
    /// Stands for the address of a registrar. It has its own limit, which strangers can't use up.
    pub(crate) fn of_registrar(id: u64) -> ValueHash {
        ValueHash(id)
    }
}

impl Key for ValueHash {
    fn put(&self, out: &mut Vec<u8>) {
        self.0.put(out);
    }

    fn take(b: &mut &[u8]) -> Result<ValueHash, Fault> {
        u64::take(b).map(ValueHash)
    }
}

/// The values of the four claims, hashed with the key of the epoch that sealed the data.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Values {
    claims: [ValueHash; 4],
    /// The hash of the e-mail address's [`mailbox`].
    mailbox: ValueHash,
}

impl Values {
    /// # Errors
    /// This node lacks the epoch's key.
    pub(crate) fn of(keys: &Keys, epoch: u32, data: &ContactData) -> Result<Values, SealFault> {
        let mailbox = hash_text(keys, epoch, format!("mailbox\0{}", mailbox(&data.email)).as_bytes())?;
        let mut values = Values { mailbox, ..Values::default() };
        for claim in Claim::ALL {
            values.claims[claim as usize] = hash(keys, epoch, claim, data)?;
        }
        Ok(values)
    }

    pub fn get(&self, claim: Claim) -> ValueHash {
        self.claims[claim as usize]
    }

    /// The hashes of the mailbox and of the exact e-mail address.
    pub(crate) fn mail(&self) -> (ValueHash, ValueHash) {
        (self.mailbox, self.get(Claim::Email))
    }

    /// The claims whose values are the same in both.
    #[must_use]
    pub fn equal(&self, other: &Values) -> Claims {
        Claim::ALL.into_iter().filter(|claim| self.get(*claim) == other.get(*claim)).collect()
    }
}

/// Hashes the present value of a claim.
///
/// # Errors
/// This node lacks the epoch's key.
pub(super) fn hash(
    keys: &Keys,
    epoch: u32,
    claim: Claim,
    data: &ContactData,
) -> Result<ValueHash, SealFault> {
    let mut text = format!("claim\0{claim}\0").into_bytes();
    for part in value(claim, data) {
        text.extend_from_slice(fold(&part).as_bytes());
        text.push(0);
    }
    hash_text(keys, epoch, &text)
}

/// What limits on mails count by. All variants of an address (`ada+1@`, `ada+2@`, at Gmail `a.da@`) share one limit. The
/// plain address has its own, so that letters to variants can't hold up its letters.
pub(crate) fn mailbox(address: &str) -> String {
    let address = fold(address);
    let Some((local, domain)) = address.rsplit_once('@') else { return address };
    let local = local.split('+').next().unwrap_or_default();
    let plain = match domain {
        "gmail.com" | "googlemail.com" => format!("{}@gmail.com", local.replace('.', "")),
        _ => format!("{local}@{domain}"),
    };
    if plain == address { plain } else { format!("variant of {plain}") }
}

fn hash_text(keys: &Keys, epoch: u32, text: &[u8]) -> Result<ValueHash, SealFault> {
    let tag = keys.sign(epoch, text)?;
    let mut octets = [0; 8];
    octets.copy_from_slice(&tag.as_ref()[..8]);
    Ok(ValueHash(u64::from_be_bytes(octets)))
}

/// The parts of a value that have to be the same. A name also belongs to a kind of holder: a firm's is no person's.
fn value(claim: Claim, data: &ContactData) -> Vec<String> {
    let mut postal: Vec<_> = data.postal.iter().collect();
    postal.sort_by_key(|postal| postal.kind == PostalKind::Loc);
    match claim {
        Claim::Name => {
            let names = postal.iter().map(|postal| match &postal.org {
                Some(org) if data.kind == HolderKind::Legal => org.clone(),
                _ => postal.name.clone(),
            });
            [data.kind.word().to_owned()].into_iter().chain(names).collect()
        }
        Claim::Address => {
            let parts = postal.iter().flat_map(|postal| {
                let above = postal.street_lines().cloned().chain([postal.city.clone()]);
                let below = [&postal.state, &postal.postal_code].map(|part| part.clone().unwrap_or_default());
                above.chain(below).chain([postal.country.clone()])
            });
            parts.collect()
        }
        Claim::Email => vec![data.email.clone()],
        Claim::Phone => data.voice.iter().map(|phone| phone.number.clone()).collect(),
    }
}

/// Case and spaces make no difference.
fn fold(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ").to_lowercase()
}
