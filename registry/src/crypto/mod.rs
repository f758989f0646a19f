//! Sealing (authenticated encryption) of personal data and secrets, password hashes, and key rotation.

pub mod document;
pub mod keys;
pub mod password_hash;
pub mod recovery_key;
pub mod seal;
pub mod sealed_values;
