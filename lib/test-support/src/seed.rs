//! Seeds for tests with their own random generator. They come from the variable that `proptest!` reads, which
//! `.cargo/config.toml` sets.

use std::{env, ops::Range};

/// The seed of this run. `NAMINGO_SEED` overrides it.
pub fn seed() -> u64 {
    let seed = number("NAMINGO_SEED").or_else(|| number("PROPTEST_RNG_SEED"));
    let seed = seed.expect("PROPTEST_RNG_SEED is not set: run the test with cargo, inside the repository");

    // By this line, `tests/soak` knows that the test depends on the seed.
    println!("seeded with {seed}");
    seed
}

/// `count` seeds from [`seed`] on, or only `NAMINGO_SEED` if that is set.
pub fn seeds(count: u64) -> Range<u64> {
    let first = seed();
    let count = if number("NAMINGO_SEED").is_some() { 1 } else { count };
    first..first + count
}

fn number(variable: &str) -> Option<u64> {
    let text = env::var(variable).ok()?;
    Some(text.parse().unwrap_or_else(|_| panic!("{variable} must be a number, not {text:?}")))
}
