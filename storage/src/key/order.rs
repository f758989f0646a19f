//! Compares encoded keys. They are short, so a call of `memcmp` costs more than the comparison.

use std::cmp::Ordering;

/// The same order as that of slices.
#[inline]
pub(crate) fn compare(mut left: &[u8], mut right: &[u8]) -> Ordering {
    while let (Some((a, left_rest)), Some((b, right_rest))) =
        (left.split_first_chunk(), right.split_first_chunk())
    {
        if a != b {
            return u64::from_be_bytes(*a).cmp(&u64::from_be_bytes(*b));
        }
        left = left_rest;
        right = right_rest;
    }
    left.iter().cmp(right)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn order_is_that_of_slices() {
        let mut keys = vec![Vec::new()];
        for len in 1..=18 {
            for (at, byte) in (0..len).flat_map(|at| [(at, 0), (at, 7), (at, 255)]) {
                let mut key = vec![7; len];
                key[at] = byte;
                keys.push(key);
            }
        }

        for left in &keys {
            for right in &keys {
                assert_eq!(compare(left, right), left.cmp(right), "{left:?} {right:?}");
            }
        }
    }
}
