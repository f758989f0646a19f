//! Keys as GnuPG exports them, and the choice of a subkey.

use crate::OpenPgpError;
use pgp::{
    composed::{ArmorOptions, Deserializable, SignedPublicKey, SignedPublicSubKey, SignedSecretKey},
    packet::{KeyFlags, Signature, SignatureType},
    types::{KeyDetails, Password, Tag, Timestamp},
};
use std::fmt;

#[derive(Clone, Debug)]
pub struct PublicKey(pub(crate) SignedPublicKey);

/// A key without its passphrase.
#[derive(Clone)]
pub struct SecretKey(pub(crate) SignedSecretKey);

impl fmt::Debug for SecretKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "SecretKey({})", self.public().fingerprint())
    }
}

/// The only key in a file, binary or armored. With several, any choice could be the wrong one.
fn only<K: Deserializable>(bytes: &[u8]) -> Option<K> {
    // a key that was copied from a mail or a page has white space around its lines
    let lines =
        str::from_utf8(bytes).map(|text| text.lines().flat_map(|line| line.split('\r')).map(str::trim));
    let trimmed = lines.map(|lines| lines.collect::<Vec<_>>().join("\n") + "\n");
    let bytes = trimmed.as_ref().map_or(bytes, String::as_bytes);
    let (mut keys, _) = K::from_reader_many(bytes).ok()?;
    let blocks = bytes.windows(14).filter(|window| *window == b"-----BEGIN PGP").count();
    keys.next()?.ok().filter(|_| blocks <= 1 && keys.next().is_none())
}

impl PublicKey {
    /// # Errors
    /// [`OpenPgpError::NoPublicKey`].
    pub fn parse(bytes: &[u8]) -> Result<PublicKey, OpenPgpError> {
        only(bytes).map(PublicKey).ok_or(OpenPgpError::NoPublicKey)
    }

    /// # Errors
    /// The library's.
    pub fn to_armored(&self) -> Result<String, OpenPgpError> {
        Ok(self.0.to_armored_string(ArmorOptions::default())?)
    }

    /// In upper-case hexadecimal digits, as GnuPG prints it.
    pub fn fingerprint(&self) -> String {
        format!("{:X}", self.0.fingerprint())
    }

    /// The subkeys that belong to the key and are not revoked, each with its newest binding.
    pub(crate) fn subkeys(&self) -> impl Iterator<Item = (&SignedPublicSubKey, &Signature)> {
        self.0.public_subkeys.iter().filter_map(|subkey| {
            let is_own = |signature: &&Signature| {
                signature.verify_subkey_binding(&self.0.primary_key, &subkey.key).is_ok()
            };
            let own: Vec<&Signature> = subkey.signatures.iter().filter(is_own).collect();
            let is_revoked =
                own.iter().any(|signature| signature.typ() == Some(SignatureType::SubkeyRevocation));
            let newest = own.into_iter().max_by_key(|signature| seconds(signature));
            newest.filter(|_| !is_revoked).map(|binding| (subkey, binding))
        })
    }

    /// The newest subkey with some flags that is valid now. `None`: the primary key has the flags, and no subkey does.
    pub(crate) fn choose(
        &self,
        purpose: &'static str,
        has_flags: fn(&KeyFlags) -> bool,
    ) -> Result<Option<&SignedPublicSubKey>, OpenPgpError> {
        let primary = &self.0.primary_key;
        let details = &self.0.details;
        let unusable = || OpenPgpError::Unusable { fingerprint: self.fingerprint(), purpose };

        let certifications = details.users.iter().flat_map(|user| {
            let is_own =
                move |it: &&Signature| it.verify_certification(primary, Tag::UserId, &user.id).is_ok();
            user.signatures.iter().filter(is_own)
        });
        let own = certifications
            .chain(details.direct_signatures.iter().filter(|it| it.verify_key(primary).is_ok()))
            .filter(|it| it.typ() != Some(SignatureType::CertRevocation))
            .max_by_key(|it| seconds(it))
            .ok_or_else(unusable)?;
        if has_expired(primary, own)
            || details.revocation_signatures.iter().any(|it| it.verify_key(primary).is_ok())
        {
            return Err(unusable());
        }

        let usable =
            self.subkeys().filter(|(subkey, it)| has_flags(&it.key_flags()) && !has_expired(*subkey, it));
        match usable.max_by_key(|(subkey, _)| subkey.created_at().as_secs()) {
            Some((subkey, _)) => Ok(Some(subkey)),
            None if has_flags(&own.key_flags()) => Ok(None),
            None => Err(unusable()),
        }
    }
}

fn seconds(signature: &Signature) -> Option<u32> {
    signature.created().map(Timestamp::as_secs)
}

fn has_expired(key: &impl KeyDetails, binding: &Signature) -> bool {
    let lifetime = binding.key_expiration_time().and_then(|lifetime| lifetime.as_secs());
    lifetime.is_some_and(|lifetime| {
        key.created_at().as_secs().saturating_add(lifetime) <= Timestamp::now().as_secs()
    })
}

impl SecretKey {
    /// `passphrase` may be empty.
    ///
    /// # Errors
    /// [`OpenPgpError::NoSecretKey`], [`OpenPgpError::Locked`].
    pub fn parse(bytes: &[u8], passphrase: &str) -> Result<SecretKey, OpenPgpError> {
        let mut key: SignedSecretKey = only(bytes).ok_or(OpenPgpError::NoSecretKey)?;
        let passphrase = Password::from(passphrase);
        // an export of subkeys alone has a placeholder for the primary key
        let mut is_unlocked = key.primary_key.remove_password(&passphrase).is_ok();
        for subkey in &mut key.secret_subkeys {
            is_unlocked |= subkey.key.remove_password(&passphrase).is_ok();
        }
        if is_unlocked { Ok(SecretKey(key)) } else { Err(OpenPgpError::Locked) }
    }

    /// Without a passphrase.
    ///
    /// # Errors
    /// The library's.
    pub fn to_armored(&self) -> Result<String, OpenPgpError> {
        Ok(self.0.to_armored_string(ArmorOptions::default())?)
    }

    pub fn public(&self) -> PublicKey {
        PublicKey(self.0.to_public_key())
    }
}
