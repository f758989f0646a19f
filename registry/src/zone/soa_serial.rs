//! Serial numbers (RFC 1982): the time of publication in seconds, or the last serial plus one.

use crate::types::time::Timestamp;

/// Whether `new` comes after `old`.
pub fn is_later(new: u32, old: u32) -> bool {
    (1..1 << 31).contains(&new.wrapping_sub(old))
}

/// The next serial. After a restore of older data it is still higher than before, unless serials were ahead of the
/// clock.
pub(super) fn next(last: Option<u32>, at: Timestamp) -> u32 {
    // serials wrap around like seconds in 32 bits
    #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "the lower 32 bits are meant")]
    let now = at.0.div_euclid(1000) as u32;
    match last {
        Some(last) if !is_later(now, last) => last.wrapping_add(1),
        _ => now,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn serials_only_rise() {
        let at = |seconds: i64| Timestamp(seconds * 1000);
        assert_eq!(next(None, at(1_800_000_000)), 1_800_000_000);
        assert_eq!(next(Some(1_800_000_000), at(1_800_000_000)), 1_800_000_001);
        assert_eq!(next(Some(1_800_000_000), at(1_700_000_000)), 1_800_000_001);
        assert_eq!(next(Some(1_800_000_000), at(1_800_000_009)), 1_800_000_009);
        // past the end of 32 bits
        assert_eq!(next(Some(u32::MAX), at(i64::from(u32::MAX))), 0);
        assert_eq!(next(Some(u32::MAX), at(i64::from(u32::MAX) + 6)), 5);
        assert!(is_later(0, u32::MAX) && !is_later(u32::MAX, 0) && !is_later(7, 7));
    }
}
