//! Authorization information (RFC 5731 `authInfo`, RFC 9154): stored as a salted HMAC or not at all, and never
//! returned.

mod entropy_estimate;
mod strength;

pub use strength::{AuthInfoStrength, MinStrength};

use crate::{
    ContactId,
    crypto::seal::{Keys, SealError},
    engine::refusal::Refusal,
    types::time::Timestamp,
};
use serde::{Deserialize, Serialize};
use std::fmt;

/// Length of a salt in bytes.
pub const SALT_LEN: usize = 16;

/// The stored form.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthInfo {
    pub epoch: u32,
    pub salt: [u8; SALT_LEN],
    mac: [u8; 32],
    /// It is valid before this instant. The rule that sets it chooses the instant.
    pub(crate) until: Timestamp,
    /// If it is from the registrant's page: the registrant, and the serial of the e-mail address that got the link.
    #[serde(with = "storage::Since::<7>")]
    pub(crate) issued_to: Option<(ContactId, u32)>,
    /// When its sponsor's credentials had last been replaced. It ends with the next replacement.
    #[serde(with = "storage::Since::<10>")]
    pub(crate) credentials_replaced: Option<Timestamp>,
}

/// What ends a new authInfo: the fields of [`AuthInfo`] that its rule chooses.
#[derive(Clone, Copy)]
pub(crate) struct AuthInfoValidity {
    pub until: Timestamp,
    pub credentials_replaced: Option<Timestamp>,
}

impl AuthInfo {
    pub fn is_valid_at(&self, at: Timestamp) -> bool {
        at < self.until
    }

    /// Whether this is the value that was proved, and it is still valid.
    pub(crate) fn accepts(&self, proved: &AuthInfo, at: Timestamp) -> bool {
        (self.epoch, self.salt, self.mac) == (proved.epoch, proved.salt, proved.mac) && self.is_valid_at(at)
    }
}

impl fmt::Debug for AuthInfo {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "AuthInfo(epoch {})", self.epoch)
    }
}

/// What a command that sets authInfo carries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewAuthInfo {
    pub strength: AuthInfoStrength,
    pub stored: Option<AuthInfo>,
}

/// The accepting node's check of the authInfo in a command. Rules have no keys to compare it themselves. The order is
/// replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AuthProof {
    /// None was sent.
    Missing,
    Wrong,
    /// It matches this stored value. The object must still have that value when the command is carried out.
    Matches(AuthInfo),
}

impl AuthProof {
    /// The stored value that was matched.
    ///
    /// # Errors
    /// None was sent, or a wrong one.
    pub(crate) fn matched(&self) -> Result<&AuthInfo, Refusal> {
        match self {
            AuthProof::Missing => Err(Refusal::AuthInfoMissing),
            AuthProof::Wrong => Err(Refusal::AuthInfoWrong),
            AuthProof::Matches(stored) => Ok(stored),
        }
    }
}

impl NewAuthInfo {
    /// What an update stores.
    ///
    /// # Errors
    /// [`Refusal::AuthInfoWeak`].
    pub(crate) fn accepted(
        &self,
        required: &[MinStrength],
        validity: AuthInfoValidity,
    ) -> Result<Option<AuthInfo>, Refusal> {
        match self.strength.unmet(required) {
            Some(needed) => Err(Refusal::AuthInfoWeak { needed }),
            None => Ok(self.stored_unchecked(validity)),
        }
    }

    /// What a create stores, and the requirement that made it drop the value. Many clients put a code of their own
    /// into every create, and no setting changes that.
    ///
    /// # Errors
    /// [`Refusal::AuthInfoWeak`], only for [`MinStrength::LEGACY`].
    pub(crate) fn accepted_or_dropped(
        &self,
        required: &[MinStrength],
        validity: AuthInfoValidity,
    ) -> Result<(Option<AuthInfo>, Option<MinStrength>), Refusal> {
        match self.accepted(required, validity) {
            Err(Refusal::AuthInfoWeak { needed }) if needed != MinStrength::LEGACY => {
                Ok((None, Some(needed)))
            }
            other => other.map(|stored| (stored, None)),
        }
    }

    /// What an object from another registry stores: its registrar knows the value, even if the policy wants more.
    pub(crate) fn stored_unchecked(&self, validity: AuthInfoValidity) -> Option<AuthInfo> {
        let AuthInfoValidity { until, credentials_replaced } = validity;
        self.stored.map(|stored| AuthInfo { until, credentials_replaced, ..stored })
    }

    pub(crate) fn epoch(&self) -> Option<u32> {
        self.stored.map(|stored| stored.epoch)
    }

    /// Whether a value was given, but [`NewAuthInfo::unless_guessable`] has left it out.
    pub fn is_dropped(&self) -> bool {
        self.strength != AuthInfoStrength::Empty && self.stored.is_none()
    }

    /// Like [`NewAuthInfo::for_import`], but without a value that a new TLD would refuse. Guesses are throttled for each
    /// object, so one common value could be tried on all of them.
    ///
    /// # Errors
    /// This node has no keys.
    pub fn unless_guessable(
        keys: &Keys,
        salt: [u8; SALT_LEN],
        secret: &str,
    ) -> Result<NewAuthInfo, SealError> {
        if AuthInfoStrength::estimate(secret).unmet(&[MinStrength::DEFAULT]).is_some() {
            return Ok(NewAuthInfo { strength: AuthInfoStrength::Weak, stored: None });
        }
        NewAuthInfo::for_import(keys, salt, secret)
    }

    /// Like [`NewAuthInfo::new`], but rated only by length and alphabet. The rules of an import ignore the rating.
    ///
    /// # Errors
    /// This node has no keys.
    pub fn for_import(keys: &Keys, salt: [u8; SALT_LEN], secret: &str) -> Result<NewAuthInfo, SealError> {
        NewAuthInfo::with_strength(keys, salt, secret, AuthInfoStrength::legacy(secret))
    }

    /// Turns a plain value into its stored form; `salt` must be random.
    ///
    /// # Errors
    /// This node has no keys.
    pub fn new(keys: &Keys, salt: [u8; SALT_LEN], secret: &str) -> Result<NewAuthInfo, SealError> {
        NewAuthInfo::with_strength(keys, salt, secret, AuthInfoStrength::estimate(secret))
    }

    fn with_strength(
        keys: &Keys,
        salt: [u8; SALT_LEN],
        secret: &str,
        strength: AuthInfoStrength,
    ) -> Result<NewAuthInfo, SealError> {
        if strength == AuthInfoStrength::Empty {
            return Ok(NewAuthInfo { strength, stored: None });
        }
        let epoch = keys.current()?;
        let tag = keys.sign(epoch, &salted(&salt, secret))?;
        let mut mac = [0; 32];
        mac.copy_from_slice(tag.as_ref());
        Ok(NewAuthInfo {
            strength,
            stored: Some(AuthInfo {
                epoch,
                salt,
                mac,
                until: Timestamp::LAST,
                issued_to: None,
                credentials_replaced: None,
            }),
        })
    }
}

/// Whether `secret` is the value that `stored` was made from. An unset value matches nothing.
///
/// # Errors
/// The key of the stored epoch is missing on this node.
pub fn matches(keys: &Keys, stored: Option<&AuthInfo>, secret: &str) -> Result<bool, SealError> {
    let Some(stored) = stored else { return Ok(false) };
    keys.is_signed(stored.epoch, &salted(&stored.salt, secret), &stored.mac)
}

fn salted(salt: &[u8; SALT_LEN], secret: &str) -> Vec<u8> {
    [salt.as_slice(), secret.as_bytes()].concat()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeMap;

    #[test]
    fn matches_only_what_was_set() {
        let keys = Keys::new(&BTreeMap::from([(1, [9; 64])]));
        let set = NewAuthInfo::for_import(&keys, [1; SALT_LEN], "2fooBAR").unwrap();
        assert_eq!(set.strength, AuthInfoStrength::Weak);
        assert!(matches(&keys, set.stored.as_ref(), "2fooBAR").unwrap());
        assert!(!matches(&keys, set.stored.as_ref(), "2fooBAr").unwrap());
        assert!(!matches(&keys, None, "").unwrap());
        let unset = NewAuthInfo::for_import(&keys, [1; SALT_LEN], "").unwrap();
        assert_eq!(unset, NewAuthInfo { strength: AuthInfoStrength::Empty, stored: None });
    }

    #[test]
    fn strength_by_length_and_alphabet() {
        let strength = AuthInfoStrength::legacy;
        assert_eq!(strength("aB3$aB3$aB3$aB3$aB3$"), AuthInfoStrength::Rfc9154);
        assert_eq!(strength("aB3$aB3$aB3$aB3$aB3"), AuthInfoStrength::Weak);
        assert_eq!(strength(&"a".repeat(27)), AuthInfoStrength::Weak);
        assert_eq!(strength(&"a1".repeat(14)), AuthInfoStrength::Rfc9154);
    }
}
