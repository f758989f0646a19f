//! Random values from the operating system, for secrets, salts, nonces and ids.

use ring::rand::{SystemRandom, generate};

/// # Panics
/// The operating system has no random generator. Nothing here is safe without one.
pub fn bytes<const N: usize>() -> [u8; N] {
    generate(&SystemRandom::new()).expect("the operating system has a random generator").expose()
}

pub fn u64() -> u64 {
    u64::from_be_bytes(bytes())
}

pub fn u128() -> u128 {
    u128::from_be_bytes(bytes())
}
