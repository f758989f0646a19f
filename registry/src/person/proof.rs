//! How a person logs in to the control panel: with a password and a one-time code (TOTP, RFC 6238). The codes of the
//! previous and the next half minute are accepted, too.

use super::{Person, living};
use crate::{
    password::{self, SALT},
    seal::{Context, Keys, NONCE, SealFault, Sealed},
    time::Timestamp,
};
use std::fmt;
use storage::{Fault, Read};
use totp_rs::{Builder, Secret, Totp};

/// Length of a new secret for one-time codes, in octets, as RFC 4226 recommends.
pub const CODE_SECRET: usize = 20;
/// Minimum length of a password in characters. It is longer than a registrar's because it gives more access.
const PASSWORD_MIN: usize = 12;

/// Checks a new password. The errors say what it should be like.
///
/// # Errors
/// Too short, too long, too simple, or the person's name.
pub fn judge(password: &str, name: &str) -> Result<(), &'static str> {
    if password.chars().count() < PASSWORD_MIN {
        return Err("the password of a person has 12 characters or more");
    }
    password::judge(password, name)
}

/// The secret that one-time codes are made from. It is shown to the person once, as text.
pub struct CodeSecret(Totp);

impl fmt::Debug for CodeSecret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("CodeSecret")
    }
}

impl CodeSecret {
    /// `octets` must be random.
    pub fn new(octets: [u8; CODE_SECRET]) -> CodeSecret {
        CodeSecret::of(&octets).expect("the length is one that is taken")
    }

    fn of(octets: &[u8]) -> Option<CodeSecret> {
        Builder::new().with_secret(Secret::from(octets)).build().ok().map(CodeSecret)
    }

    /// Reads the output of [`CodeSecret::text`]; spaces and lower case are allowed. `None`: it is not valid.
    pub fn parse(text: &str) -> Option<CodeSecret> {
        let text: String = text.chars().filter(|c| !c.is_whitespace()).collect();
        CodeSecret::of(Secret::try_from_base32(text.to_ascii_uppercase()).ok()?.as_bytes())
    }

    /// The form that authenticator apps accept (base 32).
    pub fn text(&self) -> String {
        self.0.secret().to_base32()
    }

    /// The code at an instant.
    pub fn code(&self, at: Timestamp) -> String {
        self.0.generate(seconds(at)).to_string()
    }
}

fn seconds(at: Timestamp) -> u64 {
    u64::try_from(at.0 / 1000).unwrap_or(0)
}

/// The name that a person's password is sealed for. clIDs have no slash, so it can't be mistaken for a registrar's.
fn owner(person: &str) -> String {
    format!("person/{person}")
}

/// Hashes and seals a person's password, as [`password::seal`] does.
///
/// # Errors
/// This node has no keys.
pub fn seal_password(
    keys: &Keys,
    repository: &str,
    person: &str,
    random: ([u8; SALT], [u8; NONCE]),
    password: &str,
) -> Result<Sealed, SealFault> {
    password::seal(keys, repository, &owner(person), random, password)
}

fn codes<'a>(repository: &'a str, person: &'a str) -> Context<'a> {
    Context { repository, kind: "one-time codes", handle: person }
}

/// Seals the secret of a person's one-time codes.
///
/// # Errors
/// This node has no keys.
pub fn seal_code_secret(
    keys: &Keys,
    repository: &str,
    person: &str,
    nonce: [u8; NONCE],
    secret: &CodeSecret,
) -> Result<Sealed, SealFault> {
    keys.seal(&codes(repository, person), nonce, secret.0.secret().as_bytes())
}

/// Seals a person's password and code secret again with the current epoch's key.
///
/// # Errors
/// This node lacks the key of either epoch, or a record can't be decrypted.
pub fn reseal(
    keys: &Keys,
    repository: &str,
    person: &Person,
    nonces: [[u8; NONCE]; 2],
) -> Result<(Option<Sealed>, Option<Sealed>), SealFault> {
    let password = person.password.as_ref();
    let password =
        password.map(|old| password::reseal(keys, repository, &owner(&person.name), nonces[0], old));
    let secret = person.code_secret.as_ref();
    let secret = secret.map(|old| keys.reseal(&codes(repository, &person.name), nonces[1], old));
    Ok((password.transpose()?, secret.transpose()?))
}

/// What somebody enters to log in as a person.
#[derive(Clone, Copy)]
pub struct Proof<'a> {
    pub name: &'a str,
    pub password: &'a str,
    pub code: &'a str,
    /// The real time. Authenticators follow it even while the registry's clock stands still.
    pub entered: Timestamp,
}

/// Why a log-in could not be checked.
#[derive(Debug)]
pub enum Unproved {
    Seal(SealFault),
    Fault(Fault),
}

/// The person who logs in, and the number of the code for [`super::SessionBegin`]. `None`: something is wrong, and the
/// caller doesn't learn what. Takes about 20 ms of one core, for unknown names too: callers run it on a bounded pool.
///
/// # Errors
/// This node lacks the key, or a record can't be decrypted; a storage fault.
pub fn prove(
    db: &impl Read,
    (keys, repository): (&Keys, &str),
    proof: Proof<'_>,
    at: Timestamp,
) -> Result<Option<(Person, u64)>, Unproved> {
    let person = living(db, proof.name, at).map_err(Unproved::Fault)?;
    let Some((person, sealed)) = person.and_then(|p| p.password.clone().map(|sealed| (p, sealed))) else {
        password::verify_nobody(proof.password);
        return Ok(None);
    };
    let is_right = password::verify(keys, repository, &owner(&person.name), &sealed, proof.password);
    if !is_right.map_err(Unproved::Seal)? {
        return Ok(None);
    }
    let code = check_code((keys, repository), &person, proof.code, proof.entered).map_err(Unproved::Seal)?;
    Ok(code.map(|code| (person, code)))
}

/// The number of a person's one-time code; `None`: the code is not valid now.
///
/// # Errors
/// As [`prove`].
pub fn check_code(
    (keys, repository): (&Keys, &str),
    person: &Person,
    code: &str,
    at: Timestamp,
) -> Result<Option<u64>, SealFault> {
    let Some(sealed) = &person.code_secret else { return Ok(None) };
    let octets = keys.open(&codes(repository, &person.name), sealed)?;
    let secret = CodeSecret::of(&octets).ok_or(SealFault::Broken { epoch: sealed.epoch })?;
    let digits: String = code.chars().filter(|c| !c.is_whitespace()).collect();
    Ok(secret.0.check(&digits, seconds(at)))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// RFC 6238, appendix B, shortened to six digits.
    #[test]
    fn codes_are_those_of_the_rfc() {
        let secret = CodeSecret::new(*b"12345678901234567890");
        for (second, code) in [(59, "287082"), (1_111_111_109, "081804"), (20_000_000_000, "353130")] {
            assert_eq!(secret.code(Timestamp(second * 1000)), code);
        }
        assert_eq!(secret.text(), "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ");
        let typed = CodeSecret::parse("gezd gnbv gy3t qojq gezd gnbv gy3t qojq").unwrap();
        assert_eq!(typed.text(), secret.text());
        for bad in ["", "GEZD", "1!"] {
            assert!(CodeSecret::parse(bad).is_none(), "{bad}");
        }
    }
}
