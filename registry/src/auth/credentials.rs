//! How a user logs in to the control panel: with a password and a one-time code (TOTP, RFC 6238). The codes of the
//! previous and the next half minute are accepted, too.

use super::{User, active_user};
use crate::{
    crypto::{
        password_hash,
        password_hash::SALT_LEN,
        seal::{Keys, NONCE_BYTES, RepositoryKeys, SealContext, SealError, Sealed},
    },
    types::time::Timestamp,
};
use std::fmt;
use storage::{Read, StorageError};
use totp_rs::{Builder, Secret, Totp};

/// Length of a new secret for one-time codes, in bytes, as RFC 4226 recommends.
pub const TOTP_SECRET_LEN: usize = 20;
/// Minimum length of a password in characters. It is longer than a registrar's because it gives more access.
const PASSWORD_MIN: usize = 12;

/// Checks a user's new password, which must be longer than a registrar's.
pub fn validate_password(password: &str, name: &str) -> Result<(), password_hash::WeakPassword> {
    if password.chars().count() < PASSWORD_MIN {
        return Err(password_hash::WeakPassword::TooShortForUser);
    }
    password_hash::validate(password, name)
}

/// The secret that one-time codes are made from. It is shown to the user once, as text.
pub struct TotpSecret(Totp);

impl fmt::Debug for TotpSecret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("CodeSecret")
    }
}

impl TotpSecret {
    /// `bytes` must be random.
    pub fn new(bytes: [u8; TOTP_SECRET_LEN]) -> TotpSecret {
        TotpSecret::from_bytes(&bytes).expect("the length is one that is taken")
    }

    fn from_bytes(bytes: &[u8]) -> Option<TotpSecret> {
        Builder::new().with_secret(Secret::from(bytes)).build().ok().map(TotpSecret)
    }

    /// Reads the output of [`TotpSecret::to_base32`]; spaces and lower case are allowed. `None`: it is not valid.
    pub fn parse(text: &str) -> Option<TotpSecret> {
        let text: String = text.chars().filter(|c| !c.is_whitespace()).collect();
        TotpSecret::from_bytes(Secret::try_from_base32(text.to_ascii_uppercase()).ok()?.as_bytes())
    }

    /// The form that authenticator apps accept (base 32).
    pub fn to_base32(&self) -> String {
        self.0.secret().to_base32()
    }

    /// The number of a code; `None`: it is not valid at this time. Spaces don't matter.
    pub fn verify(&self, code: &str, at: Timestamp) -> Option<u64> {
        let digits: String = code.chars().filter(|c| !c.is_whitespace()).collect();
        self.0.check(&digits, seconds(at))
    }

    /// The code at an instant.
    pub fn code(&self, at: Timestamp) -> String {
        self.0.generate(seconds(at)).to_string()
    }
}

fn seconds(at: Timestamp) -> u64 {
    u64::try_from(at.0 / 1000).unwrap_or(0)
}

/// The name that a user's password is sealed for. clIDs have no slash, so it can't be mistaken for a registrar's.
fn password_owner(user: &str) -> String {
    format!("person/{user}")
}

/// Hashes and seals a user's password, as [`password_hash::seal`] does.
///
/// # Errors
/// This node has no keys.
pub fn seal_password(
    keys: &Keys,
    repository: &str,
    user: &str,
    salt: [u8; SALT_LEN],
    nonce: [u8; NONCE_BYTES],
    password: &str,
) -> Result<Sealed, SealError> {
    password_hash::seal(keys, repository, &password_owner(user), salt, nonce, password)
}

fn totp_context<'a>(repository: &'a str, user: &'a str) -> SealContext<'a> {
    SealContext { repository, kind: "one-time codes", handle: user }
}

/// Seals the secret of a user's one-time codes.
///
/// # Errors
/// This node has no keys.
pub fn seal_totp_secret(
    keys: &Keys,
    repository: &str,
    user: &str,
    nonce: [u8; NONCE_BYTES],
    secret: &TotpSecret,
) -> Result<Sealed, SealError> {
    keys.seal(&totp_context(repository, user), nonce, secret.0.secret().as_bytes())
}

/// Seals a user's password and code secret again with the current epoch's key.
///
/// # Errors
/// This node lacks the key of either epoch, or a record can't be decrypted.
pub fn reseal(
    keys: &Keys,
    repository: &str,
    user: &User,
    nonces: [[u8; NONCE_BYTES]; 2],
) -> Result<(Option<Sealed>, Option<Sealed>), SealError> {
    let password = user.password.as_ref();
    let password = password
        .map(|old| password_hash::reseal(keys, repository, &password_owner(&user.name), nonces[0], old));
    let secret = user.totp_secret.as_ref();
    let secret = secret.map(|old| keys.reseal(&totp_context(repository, &user.name), nonces[1], old));
    Ok((password.transpose()?, secret.transpose()?))
}

/// Why a log-in could not be checked.
#[derive(Debug, thiserror::Error)]
pub enum LoginError {
    #[error("{0}")]
    Seal(SealError),
    #[error("{0}")]
    Storage(StorageError),
}

/// The user whose name and password these are. `None`: one of them is wrong, and the caller doesn't learn which. Takes
/// about 20 ms of one core, for unknown names too: callers run it on a bounded pool.
///
/// # Errors
/// This node lacks the key, or a record can't be decrypted.
pub fn verify_password(
    db: &impl Read,
    keys: RepositoryKeys<'_>,
    name: &str,
    password: &str,
    at: Timestamp,
) -> Result<Option<User>, LoginError> {
    let user = active_user(db, name, at).map_err(LoginError::Storage)?;
    let Some((user, sealed)) = user.and_then(|p| p.password.clone().map(|sealed| (p, sealed))) else {
        password_hash::verify_dummy(password);
        return Ok(None);
    };
    let is_right =
        password_hash::verify(keys.ring, keys.repository, &password_owner(&user.name), &sealed, password);
    Ok(is_right.map_err(LoginError::Seal)?.then_some(user))
}

/// The number of a user's one-time code; `None`: the code is not valid now. `at` is the real time, which
/// authenticators follow even while the registry's clock stands still.
///
/// # Errors
/// As [`verify_password`].
pub fn verify_totp(
    keys: RepositoryKeys<'_>,
    user: &User,
    code: &str,
    at: Timestamp,
) -> Result<Option<u64>, SealError> {
    let Some(sealed) = &user.totp_secret else { return Ok(None) };
    let bytes = keys.ring.open(&totp_context(keys.repository, &user.name), sealed)?;
    let secret = TotpSecret::from_bytes(&bytes).ok_or(SealError::Broken { epoch: sealed.epoch })?;
    Ok(secret.verify(code, at))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// RFC 6238, appendix B, shortened to six digits.
    #[test]
    fn codes_match_rfc_6238() {
        let secret = TotpSecret::new(*b"12345678901234567890");
        for (second, code) in [(59, "287082"), (1_111_111_109, "081804"), (20_000_000_000, "353130")] {
            assert_eq!(secret.code(Timestamp(second * 1000)), code);
        }
        assert_eq!(secret.to_base32(), "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ");
        let typed = TotpSecret::parse("gezd gnbv gy3t qojq gezd gnbv gy3t qojq").unwrap();
        assert_eq!(typed.to_base32(), secret.to_base32());
        for bad in ["", "GEZD", "1!"] {
            assert!(TotpSecret::parse(bad).is_none(), "{bad}");
        }
    }
}
