//! Seeds for tests that use [`Rng`](crate::Rng). They come from the variable that `proptest!` reads, which
//! `.cargo/config.toml` sets.

use std::{env, ops::Range};

/// The seed of this run. `NAMINGO_SEED` overrides it.
pub fn seed() -> u64 {
    let seed = number("NAMINGO_SEED").or_else(|| number("PROPTEST_RNG_SEED"));
    let seed = seed.expect("PROPTEST_RNG_SEED is not set: run the test with cargo, inside the repository");

    // By this line, `tests/scripts/soak` knows that the test depends on the seed.
    println!("seeded with {seed}");
    seed
}

/// `count` seeds from [`seed`] on, or only `NAMINGO_SEED` if that is set.
pub fn seeds(count: u64) -> Range<u64> {
    let first = seed();
    let count = if number("NAMINGO_SEED").is_some() { 1 } else { count };
    first..first + count
}

/// Asserts that generated inputs reached a rare case, so that a generator can't go blind unnoticed. Only the committed
/// seed must reach it: another one may miss it by chance, which says nothing about the product.
#[track_caller]
pub fn assert_reached(is_reached: bool, case: &str) {
    assert!(is_reached || seed() != 0, "the generated inputs never reached this case: {case}");
}

fn number(variable: &str) -> Option<u64> {
    let text = env::var(variable).ok()?;
    Some(text.parse().unwrap_or_else(|_| panic!("{variable} must be a number, not {text:?}")))
}
