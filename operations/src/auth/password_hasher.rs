//! Hashes and seals passwords, on a limited number of blocking threads.

use crate::{ApiError, api_error::ApiErrorKind, values::Secret};
use registry::{
    auth,
    crypto::{
        password_hash::{self, SALT_LEN},
        seal::{Keys, NONCE_BYTES, SealError, Sealed},
    },
    registrar::fold_handle,
};
use std::sync::Arc;
use tokio::sync::Semaphore;

/// argon2id needs 19 MiB and a processor core, and operators rarely set passwords.
const CONCURRENCY: usize = 2;

/// [`password_hash::seal`], or the same function for a user.
type Seal = fn(&Keys, &str, &str, [u8; SALT_LEN], [u8; NONCE_BYTES], &str) -> Result<Sealed, SealError>;

pub(crate) struct PasswordHasher {
    keys: Arc<Keys>,
    repository: String,
    permits: Semaphore,
}

impl PasswordHasher {
    pub fn new(keys: Arc<Keys>, repository: String) -> PasswordHasher {
        PasswordHasher { keys, repository, permits: Semaphore::new(CONCURRENCY) }
    }

    /// Checks that a registrar can log in with the password, then hashes and seals it.
    pub async fn seal_for_registrar(&self, handle: &str, password: Secret) -> Result<Sealed, ApiError> {
        validate_epp_password(password.expose(), handle)?;
        self.hash(fold_handle(handle), password, password_hash::seal).await
    }

    /// The same for the control panel, which has stricter rules for passwords.
    pub async fn seal_for_user(&self, name: &str, password: Secret) -> Result<Sealed, ApiError> {
        let validated = auth::validate_password(password.expose(), name);
        validated.map_err(|reason| ApiError::bad_request("password_unusable", reason.to_string()))?;
        self.hash(name.to_owned(), password, auth::seal_password).await
    }

    async fn hash(&self, owner: String, password: Secret, seal: Seal) -> Result<Sealed, ApiError> {
        // The semaphore is never closed.
        let _permit = self.permits.acquire().await.map_err(|_| internal_error())?;
        let keys = self.keys.clone();
        let repository = self.repository.clone();
        let salt = random::bytes();
        let nonce = random::bytes();
        net::blocking(move || seal(&keys, &repository, &owner, salt, nonce, password.expose()))
            .await
            .map_err(|_| internal_error())?
            .map_err(|_| no_keys())
    }
}

/// The error on a node that lacks a key.
pub(crate) fn no_keys() -> ApiError {
    ApiError::new(
        ApiErrorKind::Unavailable,
        "no_keys",
        "this node lacks an encryption key that it needs; `namingo-admin keys list` shows which",
    )
}

fn internal_error() -> ApiError {
    ApiError::new(ApiErrorKind::Internal, "internal", "the password could not be hashed; see the node's log")
}

/// Checks that EPP can send the password. `pwType` is a token, whose white space is collapsed. So spaces at the ends or
/// side by side are refused.
fn validate_epp_password(password: &str, handle: &str) -> Result<(), ApiError> {
    let collapsed = !password.starts_with(' ') && !password.ends_with(' ') && !password.contains("  ");
    let bad = |reason: &str| ApiError::bad_request("password_unusable", reason);
    if !collapsed || password.contains(char::is_control) {
        return Err(bad(
            "a password can't have leading, trailing or repeated spaces, since EPP removes them",
        ));
    }
    password_hash::validate(password, handle).map_err(|weak| bad(&weak.to_string()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn accepts_only_passwords_that_epp_can_carry() {
        for good in ["Kq7tR2xW", "alpha-secret", "pass word äöü!", "longer than EPP carries by itself"] {
            assert!(validate_epp_password(good, "alpha").is_ok(), "{good}");
        }
        for bad in ["", "1234567", " 12345678", "12345678 ", "1234  5678", "1234\t5678", "1234\n5678"] {
            assert!(validate_epp_password(bad, "alpha").is_err(), "{bad}");
        }
    }
}
