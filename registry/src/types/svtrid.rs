//! The server transaction identifier: the only key by which repeated commands are recognized. Client identifiers may
//! legally repeat.

use serde::{Deserialize, Serialize};
use std::{
    fmt,
    str::FromStr,
    sync::atomic::{AtomicU64, Ordering},
};
use storage::{Key, StorageError};

/// Node, boot (64 random bits, new at every process start) and sequence number; written `1-00c0ffee00c0ffee-42`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct SvTrid {
    pub node: u64,
    pub boot: u64,
    pub seq: u64,
}

impl fmt::Display for SvTrid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // formatting sixteen digits with a width takes longer than everything else
        let mut boot = *b"0000000000000000";
        for (digit, nibble) in boot.iter_mut().zip((0..16).rev()) {
            *digit = b"0123456789abcdef"[usize::try_from(self.boot >> (4 * nibble) & 0xF).unwrap_or(0)];
        }
        let boot = std::str::from_utf8(&boot).unwrap_or_default();
        write!(f, "{}-{boot}-{}", self.node, self.seq)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("an svTRID is NODE-BOOT-SEQUENCE, for example 1-00c0ffee00c0ffee-42")]
pub struct ParseSvTridError;

impl FromStr for SvTrid {
    type Err = ParseSvTridError;

    fn from_str(s: &str) -> Result<Self, Self::Err> {
        let mut parts = s.trim().split('-');
        let (Some(node), Some(boot), Some(seq), None) =
            (parts.next(), parts.next(), parts.next(), parts.next())
        else {
            return Err(ParseSvTridError);
        };
        Ok(SvTrid {
            node: node.parse().map_err(|_| ParseSvTridError)?,
            boot: u64::from_str_radix(boot, 16).map_err(|_| ParseSvTridError)?,
            seq: seq.parse().map_err(|_| ParseSvTridError)?,
        })
    }
}

impl Key for SvTrid {
    fn encode(&self, out: &mut Vec<u8>) {
        (self.node, self.boot, self.seq).encode(out);
    }

    fn decode(b: &mut &[u8]) -> Result<Self, StorageError> {
        let (node, boot, seq) = <(u64, u64, u64)>::decode(b)?;
        Ok(SvTrid { node, boot, seq })
    }
}

/// Generates this process's identifiers, each once.
#[derive(Debug)]
pub struct SvTridGenerator {
    node: u64,
    boot: u64,
    seq: AtomicU64,
}

impl SvTridGenerator {
    /// `boot` must be a new random value at every process start.
    pub fn new(node: u64, boot: u64) -> SvTridGenerator {
        SvTridGenerator { node, boot, seq: AtomicU64::new(1) }
    }

    /// The node that generates them.
    pub fn node(&self) -> u64 {
        self.node
    }

    pub fn next(&self) -> SvTrid {
        SvTrid { node: self.node, boot: self.boot, seq: self.seq.fetch_add(1, Ordering::Relaxed) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn display_and_parse_round_trip() {
        let ids = SvTridGenerator::new(3, 0xdead_beef);
        let a = ids.next();
        let b = ids.next();
        assert_ne!(a, b);
        assert_eq!(a.to_string().parse(), Ok(a));
        assert_eq!(a.to_string(), "3-00000000deadbeef-1");
        for bad in ["", "1", "1-2", "x-0-1", "1-0-1-2", "1-zz-1"] {
            assert!(bad.parse::<SvTrid>().is_err(), "{bad}");
        }
    }
}
