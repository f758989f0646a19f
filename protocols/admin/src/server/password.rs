//! Hashes and seals passwords, on a limited number of blocking threads.

use crate::wire::{Failure, Kind, Secret};
use registry::{
    password::{self, SALT},
    person,
    registrar::fold,
    seal::{Keys, NONCE, SealFault, Sealed},
};
use ring::rand::{SecureRandom, SystemRandom};
use std::sync::Arc;
use tokio::sync::Semaphore;

/// argon2id needs 19 MiB and a processor core, and operators rarely set passwords.
const AT_A_TIME: usize = 2;

/// [`password::seal`], or the same function for a person.
type Seal = fn(&Keys, &str, &str, ([u8; SALT], [u8; NONCE]), &str) -> Result<Sealed, SealFault>;

pub(super) struct Hashing {
    keys: Arc<Keys>,
    repository: String,
    seats: Semaphore,
}

impl Hashing {
    pub fn new(keys: Arc<Keys>, repository: String) -> Hashing {
        Hashing { keys, repository, seats: Semaphore::new(AT_A_TIME) }
    }

    /// Checks that a registrar can log in with the password, then hashes and seals it.
    pub async fn seal(&self, handle: &str, password: Secret) -> Result<Sealed, Failure> {
        usable(password.expose(), handle)?;
        self.hash(fold(handle), password, password::seal).await
    }

    /// The same for the control panel, which has stricter rules for passwords.
    pub async fn seal_of_person(&self, name: &str, password: Secret) -> Result<Sealed, Failure> {
        let judged = person::judge(password.expose(), name);
        judged.map_err(|why| Failure::bad_request("password_unusable", why))?;
        self.hash(name.to_owned(), password, person::seal_password).await
    }

    async fn hash(&self, owner: String, password: Secret, seal: Seal) -> Result<Sealed, Failure> {
        // The semaphore is never closed.
        let _seat = self.seats.acquire().await.map_err(|_| broken())?;
        let (keys, repository) = (self.keys.clone(), self.repository.clone());
        let fresh = (random()?, random::<NONCE>()?);
        tokio::task::spawn_blocking(move || seal(&keys, &repository, &owner, fresh, password.expose()))
            .await
            .map_err(|_| broken())?
            .map_err(|_| keyless())
    }
}

/// The error on a node without keys.
pub(super) fn keyless() -> Failure {
    Failure::new(
        Kind::Unavailable,
        "no_keys",
        "this node is an edge and holds no keys; ask a voter or a standby",
    )
}

fn broken() -> Failure {
    Failure::new(Kind::Internal, "internal", "the password could not be hashed; see the node's log")
}

pub(super) fn random<const N: usize>() -> Result<[u8; N], Failure> {
    let mut octets = [0; N];
    SystemRandom::new()
        .fill(&mut octets)
        .map_err(|_| Failure::new(Kind::Internal, "no_randomness", "the system's random source failed"))?;
    Ok(octets)
}

/// Checks that EPP can send the password. `pwType` is a token, whose white space is collapsed. So spaces at the ends or
/// side by side are refused.
fn usable(password: &str, handle: &str) -> Result<(), Failure> {
    let collapsed = !password.starts_with(' ') && !password.ends_with(' ') && !password.contains("  ");
    let bad = |why| Failure::bad_request("password_unusable", why);
    if !collapsed || password.contains(char::is_control) {
        return Err(bad(
            "a password can't have leading, trailing or repeated spaces, since EPP removes them",
        ));
    }
    password::judge(password, handle).map_err(bad)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_epp_can_carry() {
        for good in ["12345678", "alpha-secret", "pass word äöü!", "longer than EPP carries by itself"] {
            assert!(usable(good, "alpha").is_ok(), "{good}");
        }
        for bad in ["", "1234567", " 12345678", "12345678 ", "1234  5678", "1234\t5678", "1234\n5678"] {
            assert!(usable(bad, "alpha").is_err(), "{bad}");
        }
    }
}
