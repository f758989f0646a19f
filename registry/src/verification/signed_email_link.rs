//! Links in mails. They are not stored, so they can't be stolen from the state. Each carries an HMAC over its purpose, the
//! object, and the value to confirm. A link stops working when that value changes, or its key is retired.

use crate::crypto::{
    keys::is_in_force,
    seal::{Keys, SealError},
};
use data_encoding::{HEXLOWER, HEXLOWER_PERMISSIVE};
use std::fmt;
use storage::{Read, StorageError};

/// Length of the HMAC in bytes.
const MAC: usize = 16;

/// What a link opens. The letter is part of the link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinkPurpose {
    /// A registrant confirms its e-mail address, or denies that it is its own. The value is the address.
    Address,
    /// Whoever reads the old e-mail address stops its change. The value is the old address.
    Stop,
    /// A registrant reads who was given its data. The value is its e-mail address.
    Log,
    /// A registrant objects to a disclosure. The number is that of the request, the value the registrant's e-mail address.
    Objection,
    /// A requester confirms or opens a disclosure request. The number is that of the request, the value the
    /// requester's e-mail address.
    Request,
    /// A user accepts an invitation, resets a password or confirms an address. The number is the link's serial.
    User,
    /// A lock contact answers a request. The number is that of their document, the value names domain and request.
    Lock,
    /// A registrant reads its data and domains. The value has the serial of its address, and the link's expiry.
    Registrant,
}

impl LinkPurpose {
    const ALL: [LinkPurpose; 8] = [
        LinkPurpose::Registrant,
        LinkPurpose::User,
        LinkPurpose::Address,
        LinkPurpose::Stop,
        LinkPurpose::Log,
        LinkPurpose::Objection,
        LinkPurpose::Request,
        LinkPurpose::Lock,
    ];

    const fn letter(self) -> char {
        match self {
            LinkPurpose::Address => 'a',
            LinkPurpose::Stop => 's',
            LinkPurpose::Log => 'l',
            LinkPurpose::User => 'u',
            LinkPurpose::Objection => 'o',
            LinkPurpose::Request => 'r',
            LinkPurpose::Lock => 'k',
            LinkPurpose::Registrant => 'p',
        }
    }
}

/// The last path segment of a link's URL: `a1f-2-` and 32 hexadecimal digits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SignedLink {
    pub purpose: LinkPurpose,
    /// The number of the object: a contact or a request.
    pub number: u64,
    pub(crate) epoch: u32,
    mac: [u8; MAC],
}

impl SignedLink {
    /// Makes a link with the current epoch's key.
    ///
    /// # Errors
    /// This node has no keys.
    pub fn sign(
        keys: &Keys,
        purpose: LinkPurpose,
        number: u64,
        value: &str,
    ) -> Result<SignedLink, SealError> {
        let epoch = keys.current()?;
        let tag = keys.sign(epoch, &text(purpose, number, value))?;
        let mut mac = [0; MAC];
        mac.copy_from_slice(&tag.as_ref()[..MAC]);
        Ok(SignedLink { purpose, number, epoch, mac })
    }

    /// Reads the text of a link. It may still be forged: see [`SignedLink::is_valid_for`].
    pub fn parse(text: &str) -> Option<SignedLink> {
        let mut parts = text.splitn(3, '-');
        let mut head = parts.next()?.chars();
        let letter = head.next()?;
        let purpose = LinkPurpose::ALL.into_iter().find(|purpose| purpose.letter() == letter)?;
        let number = u64::from_str_radix(head.as_str(), 16).ok()?;
        let epoch = parts.next()?.parse().ok()?;
        let mac = HEXLOWER_PERMISSIVE.decode(parts.next()?.as_bytes()).ok()?.try_into().ok()?;
        Some(SignedLink { purpose, number, epoch, mac })
    }

    /// Whether the registry signed this link for this value, with a key that is still in force.
    pub fn is_valid_for(&self, db: &impl Read, keys: &Keys, value: &str) -> Result<bool, StorageError> {
        Ok(self.is_signed_for(keys, value) && is_in_force(db, self.epoch)?)
    }

    /// Takes constant time.
    fn is_signed_for(&self, keys: &Keys, value: &str) -> bool {
        let Ok(tag) = keys.sign(self.epoch, &text(self.purpose, self.number, value)) else { return false };
        let differs = tag.as_ref()[..MAC].iter().zip(self.mac).fold(0, |differs, (a, b)| differs | (a ^ b));
        std::hint::black_box(differs) == 0
    }
}

impl fmt::Display for SignedLink {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mac = HEXLOWER.encode(&self.mac);
        write!(f, "{}{:x}-{}-{mac}", self.purpose.letter(), self.number, self.epoch)
    }
}

/// What is signed. Its beginning differs from everything else that the same key signs.
fn text(purpose: LinkPurpose, number: u64, value: &str) -> Vec<u8> {
    let mut out = b"link\0".to_vec();
    out.push(purpose.letter() as u8);
    out.extend_from_slice(&number.to_be_bytes());
    // addresses that differ only in case share their mails
    out.extend_from_slice(value.to_ascii_lowercase().as_bytes());
    out
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::crypto::seal::SECRET_LEN;
    use std::collections::BTreeMap;

    #[test]
    fn link_is_valid_for_one_value_of_one_object() {
        let keys = Keys::new(&BTreeMap::from([(1, [7; SECRET_LEN])]));
        let link = SignedLink::sign(&keys, LinkPurpose::Address, 4711, "ada@example.com").unwrap();
        let read = SignedLink::parse(&link.to_string()).unwrap();
        assert_eq!(read, link);
        assert!(read.is_signed_for(&keys, "ada@example.com"));
        assert!(!read.is_signed_for(&keys, "eve@example.com"));
        assert!(!SignedLink { number: 4712, ..read }.is_signed_for(&keys, "ada@example.com"));
        assert!(!SignedLink { purpose: LinkPurpose::Stop, ..read }.is_signed_for(&keys, "ada@example.com"));
        assert!(!SignedLink { epoch: 2, ..read }.is_signed_for(&keys, "ada@example.com"));
        // a newer epoch does not end it
        keys.insert(2, &[8; SECRET_LEN]);
        keys.seal_with(2).unwrap();
        assert!(read.is_signed_for(&keys, "ada@example.com"));
        for forged in ["", "a", "a1-1", "x1-1-00", "a1-1-00", "a1-1-zz", "é", &"a".repeat(60)] {
            assert_eq!(SignedLink::parse(forged), None, "{forged}");
        }
    }
}
