//! Keys as GnuPG exports them, and the choice of a subkey.

use crate::OpenPgpError;
use pgp::{
    composed::{ArmorOptions, Deserializable, SignedPublicKey, SignedPublicSubKey, SignedSecretKey},
    crypto::ecc_curve::ECCCurve,
    packet::{Signature, SignatureType},
    types::{KeyDetails, Password, PublicParams, Tag, Timestamp},
};
use std::fmt;

#[derive(Clone, Debug)]
pub struct PublicKey(pub(crate) SignedPublicKey);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum KeyPurpose {
    Encrypt,
    Sign,
}

impl KeyPurpose {
    fn is_allowed_by(self, binding: &Signature) -> bool {
        let flags = binding.key_flags();
        match self {
            KeyPurpose::Encrypt => flags.encrypt_comms() || flags.encrypt_storage(),
            KeyPurpose::Sign => flags.sign(),
        }
    }
}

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

    /// The newest signature that describes the primary key.
    fn self_signature(&self) -> Option<&Signature> {
        let primary = &self.0.primary_key;
        let details = &self.0.details;
        let certifications = details.users.iter().flat_map(|user| {
            let is_own =
                move |it: &&Signature| it.verify_certification(primary, Tag::UserId, &user.id).is_ok();
            user.signatures.iter().filter(is_own)
        });
        certifications
            .chain(details.direct_signatures.iter().filter(|it| it.verify_key(primary).is_ok()))
            .filter(|it| it.typ() != Some(SignatureType::CertRevocation))
            .max_by_key(|it| seconds(it))
    }

    /// The newest subkey for a purpose that is valid now. `None`: the primary key serves it, and no subkey does.
    pub(crate) fn choose(&self, purpose: KeyPurpose) -> Result<Option<&SignedPublicSubKey>, OpenPgpError> {
        let primary = &self.0.primary_key;
        let verb = if purpose == KeyPurpose::Sign { "sign" } else { "encrypt" };
        let unusable = || OpenPgpError::Unusable { fingerprint: self.fingerprint(), purpose: verb };
        let now = Timestamp::now().as_secs();

        self.ensure_supported(primary)?;
        let own = self.self_signature().ok_or_else(unusable)?;
        if expiry(primary, own) <= now
            || self.0.details.revocation_signatures.iter().any(|it| it.verify_key(primary).is_ok())
        {
            return Err(unusable());
        }

        let valid =
            self.subkeys().filter(|(subkey, it)| purpose.is_allowed_by(it) && expiry(*subkey, it) > now);
        match valid
            .max_by_key(|(subkey, _)| (self.ensure_supported(*subkey).is_ok(), subkey.created_at().as_secs()))
        {
            Some((subkey, _)) => self.ensure_supported(subkey).map(|()| Some(subkey)),
            None if purpose.is_allowed_by(own) => Ok(None),
            None => Err(unusable()),
        }
    }

    /// The Unix time from which no part of the key serves a purpose any more. `None`: it doesn't expire.
    pub fn expires_s(&self, purpose: KeyPurpose) -> Option<u32> {
        let own = self.self_signature()?;
        let primary = expiry(&self.0.primary_key, own);
        let subkeys = self
            .subkeys()
            .filter(|(subkey, it)| purpose.is_allowed_by(it) && self.ensure_supported(*subkey).is_ok());
        let last = subkeys
            .map(|(subkey, it)| expiry(subkey, it))
            .chain(purpose.is_allowed_by(own).then_some(primary))
            .max()?;
        Some(last.min(primary)).filter(|at| *at != NEVER)
    }

    /// The library reads keys of more algorithms than it can use.
    pub(crate) fn ensure_supported(&self, part: &impl KeyDetails) -> Result<(), OpenPgpError> {
        let unsupported =
            |algorithm: String| Err(OpenPgpError::Unsupported { fingerprint: self.fingerprint(), algorithm });
        let curve = match part.public_params() {
            PublicParams::ECDSA(params) => params.curve(),
            PublicParams::ECDH(params) => params.curve_params.curve(),
            PublicParams::EdDSALegacy(params) => params.curve(),
            PublicParams::Elgamal(_) => return unsupported("ElGamal".into()),
            PublicParams::Unknown { .. } => {
                return unsupported(format!("algorithm {}", u8::from(part.algorithm())));
            }
            _ => return Ok(()),
        };
        match curve {
            ECCCurve::Curve25519Legacy
            | ECCCurve::Ed25519Legacy
            | ECCCurve::P256
            | ECCCurve::P384
            | ECCCurve::P521 => Ok(()),
            ECCCurve::Secp256k1 if matches!(part.public_params(), PublicParams::ECDSA(_)) => Ok(()),
            ECCCurve::Unknown(_) => unsupported(format!("the curve {}", curve.oid_str())),
            _ => unsupported(format!("the curve {}", curve.name())),
        }
    }
}

fn seconds(signature: &Signature) -> Option<u32> {
    signature.created().map(Timestamp::as_secs)
}

const NEVER: u32 = u32::MAX;

fn expiry(key: &impl KeyDetails, binding: &Signature) -> u32 {
    let lifetime = binding.key_expiration_time().and_then(|lifetime| lifetime.as_secs());
    lifetime.map_or(NEVER, |lifetime| key.created_at().as_secs().saturating_add(lifetime))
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
