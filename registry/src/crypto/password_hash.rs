//! Registrar passwords: hashed with argon2id, then sealed, so that no credentials can be read from an edge's files.
//!
//! Hashing is slow on purpose. Callers run it on a bounded pool, never on a thread that serves sessions.
//!
//! Equivalent Unicode forms of a password are the same password (RFC 8807 refers to the profile OpaqueString of RFC
//! 8265).

use crate::crypto::seal::{Keys, NONCE_BYTES, SealContext, SealError, Sealed};
use argon2::{
    Algorithm, Argon2, Params, PasswordHash, PasswordHasher, PasswordVerifier, Version,
    password_hash::SaltString,
};
use icu_normalizer::ComposingNormalizerBorrowed;
use std::{collections::BTreeSet, ops::RangeInclusive};

/// Length of a salt in bytes.
pub const SALT_LEN: usize = 16;
/// Length of a new password in characters. Plain EPP can send at most 16, loginSec-1.0 all of them.
const LENGTH: RangeInclusive<usize> = 8..=128;
/// How many different characters a new password needs.
const DISTINCT_CHARS_MIN: usize = 5;

/// Why a new password is not accepted. The message says what it should be like.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum WeakPassword {
    #[error("a password has 8 to 128 characters")]
    Length,
    #[error("a user's password has 12 characters or more")]
    TooShortForUser,
    #[error("a password has at least 5 different characters")]
    Repetitive,
    #[error("a password is not the clID")]
    SameAsName,
    #[error("this password is too common; use several unrelated words")]
    Common,
    #[error("it is the old one")]
    Unchanged,
}

/// Checks a new password. Length matters; no particular kinds of characters are required (NIST SP 800-63B).
/// No rule may ask this: the list of common passwords can change.
pub fn validate(password: &str, handle: &str) -> Result<(), WeakPassword> {
    let password = normalize(password);
    let different: BTreeSet<char> = password.chars().collect();
    if !LENGTH.contains(&password.chars().count()) {
        Err(WeakPassword::Length)
    } else if different.len() < DISTINCT_CHARS_MIN {
        Err(WeakPassword::Repetitive)
    } else if password.eq_ignore_ascii_case(handle) {
        Err(WeakPassword::SameAsName)
    } else if is_common(&password, handle) {
        Err(WeakPassword::Common)
    } else {
        Ok(())
    }
}

/// Whether a list of leaked passwords has it (NIST SP 800-63B), or it is such a password or the user's name with the
/// usual disguises: capitals, doubling, or a few digits and symbols around it.
fn is_common(password: &str, user: &str) -> bool {
    /// More characters than this around a word can be a secret of their own.
    const AFFIX_MAX: usize = 8;

    let lower = password.to_lowercase();
    let stem = Some(lower.trim_matches(|c: char| !c.is_alphabetic()))
        .filter(|stem| lower.len() - stem.len() <= AFFIX_MAX);
    let half = lower.split_at_checked(lower.len() / 2).and_then(|(one, other)| (one == other).then_some(one));
    let is_known = |text: &str| {
        [user, "namingo", "registry"].iter().any(|name| name.eq_ignore_ascii_case(text))
            || passwords::analyzer::is_common_password(text)
    };
    [password, lower.as_str()].into_iter().chain(stem).chain(half).any(is_known)
}

/// Normalizes a password before hashing: composed characters (NFC), and every white space becomes U+0020.
fn normalize(password: &str) -> String {
    let spaced: String = password.chars().map(|c| if c.is_whitespace() { ' ' } else { c }).collect();
    ComposingNormalizerBorrowed::new_nfc().normalize(&spaced).into_owned()
}

/// 19 MiB, two passes, one lane: the parameters that OWASP recommends for argon2id.
fn argon2() -> Argon2<'static> {
    let params = Params::new(19 * 1024, 2, 1, None).expect("the parameters are within argon2's bounds");
    Argon2::new(Algorithm::Argon2id, Version::V0x13, params)
}

fn context<'a>(repository: &'a str, handle: &'a str) -> SealContext<'a> {
    SealContext { repository, kind: "password", handle }
}

/// Hashes and seals a password. `salt` and `nonce` must be random; `handle` is the folded clID. Takes about
/// 20 ms of one core.
///
/// # Errors
/// This node has no keys.
pub fn seal(
    keys: &Keys,
    repository: &str,
    handle: &str,
    salt: [u8; SALT_LEN],
    nonce: [u8; NONCE_BYTES],
    password: &str,
) -> Result<Sealed, SealError> {
    seal_hash(keys, repository, handle, nonce, &hash(salt, password))
}

/// Hashes a password, which takes about 20 ms of one core.
pub fn hash(salt: [u8; SALT_LEN], password: &str) -> String {
    let salt = SaltString::encode_b64(&salt).expect("16 octets are a valid salt");
    let hash = argon2().hash_password(normalize(password).as_bytes(), &salt);
    hash.expect("argon2 fails only on lengths that are fixed here").to_string()
}

/// Seals what [`hash`] returned.
///
/// # Errors
/// This node has no keys.
pub fn seal_hash(
    keys: &Keys,
    repository: &str,
    handle: &str,
    nonce: [u8; NONCE_BYTES],
    hash: &str,
) -> Result<Sealed, SealError> {
    keys.seal(&context(repository, handle), nonce, hash.as_bytes())
}

/// Whether `password` is the one that was sealed. Takes about 20 ms of one core.
///
/// # Errors
/// This node lacks the key, or the record can't be decrypted.
pub fn verify(
    keys: &Keys,
    repository: &str,
    handle: &str,
    sealed: &Sealed,
    password: &str,
) -> Result<bool, SealError> {
    let broken = SealError::Broken { epoch: sealed.epoch };
    let hash = String::from_utf8(keys.open(&context(repository, handle), sealed)?).map_err(|_| broken)?;
    let hash = PasswordHash::new(&hash).map_err(|_| broken)?;
    Ok(argon2().verify_password(normalize(password).as_bytes(), &hash).is_ok())
}

/// Seals a password hash again with the current epoch's key. The password itself stays unknown.
///
/// # Errors
/// This node lacks the key of either epoch, or the record can't be decrypted.
pub fn reseal(
    keys: &Keys,
    repository: &str,
    handle: &str,
    nonce: [u8; NONCE_BYTES],
    sealed: &Sealed,
) -> Result<Sealed, SealError> {
    keys.reseal(&context(repository, handle), nonce, sealed)
}

/// Takes as long as [`verify`], for a registrar that does not exist, so that the response time reveals nothing.
pub fn verify_dummy(password: &str) {
    let salt = SaltString::encode_b64(&[0; SALT_LEN]).expect("16 octets are a valid salt");
    let spent = argon2().hash_password(password.as_bytes(), &salt).is_ok();
    std::hint::black_box(spent);
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeMap;

    #[test]
    fn verifies_the_right_password_of_the_right_registrar() {
        let keys = Keys::new(&BTreeMap::from([(1, [3; 64])]));
        let sealed = seal(&keys, "main", "alpha", [1; SALT_LEN], [2; NONCE_BYTES], "alpha-secret").unwrap();
        assert!(verify(&keys, "main", "alpha", &sealed, "alpha-secret").unwrap());
        assert!(!verify(&keys, "main", "alpha", &sealed, "alpha-secreT").unwrap());
        assert!(verify(&keys, "main", "beta", &sealed, "alpha-secret").is_err());
    }

    #[test]
    fn equivalent_unicode_forms_are_the_same_password() {
        let keys = Keys::new(&BTreeMap::from([(1, [3; 64])]));
        let sealed =
            seal(&keys, "main", "alpha", [1; SALT_LEN], [2; NONCE_BYTES], "sm\u{f6}rg\u{e5}s bord").unwrap();
        let decomposed = "smo\u{308}rga\u{30a}s\u{a0}bord";
        assert!(verify(&keys, "main", "alpha", &sealed, decomposed).unwrap());
        assert!(!verify(&keys, "main", "alpha", &sealed, "smorgas bord").unwrap());
    }

    #[test]
    fn common_passwords_are_refused() {
        for common in [
            "password1234",
            "P@ssw0rd2027!",
            "1q2w3e4r5t6y",
            "123456789012",
            "iloveyouiloveyou",
            "kestrel-ops1",
        ] {
            assert_eq!(validate(common, "Kestrel-Ops"), Err(WeakPassword::Common), "{common}");
        }
        for good in ["tide lantern oak moss", "Kq7tR2xW5zD8", "größe über maß und zahl", "83#07!5520cat91%4"]
        {
            assert_eq!(validate(good, "Kestrel-Ops"), Ok(()), "{good}");
        }
    }

    #[test]
    fn a_new_password_has_length_and_variety() {
        for good in ["foo-BAR2", "alpha-secret", &"four words of mine ".repeat(6)] {
            assert_eq!(validate(good, "alpha"), Ok(()), "{good}");
        }
        for bad in ["foo-BAR", "aaaaaaaaaaaa", "abababababab", "Registrar-1", &"0123456789".repeat(13)] {
            assert!(validate(bad, "registrar-1").is_err(), "{bad}");
        }
    }
}
