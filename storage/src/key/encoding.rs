//! Encodes keys so that their bytes sort like their values. A range of values is then a range of bytes.
//!
//! Integers are big endian; signed ones have the sign bit flipped. In text and byte strings, 0x00 becomes `00 FF`, and
//! `00 00` marks the end. So a shorter string sorts before its extensions, wherever it is in a tuple.

use crate::StorageError;
use std::slice;

/// A value that can be a key: `a < b` exactly if the bytes of `a` sort before those of `b`.
pub trait Key: Ord + Clone {
    /// Appends the encoded key.
    fn encode(&self, out: &mut Vec<u8>);

    /// Decodes one value from the front of `b` and removes its bytes.
    ///
    /// # Errors
    /// `StorageError::Corrupt` if `encode` can't have written the bytes.
    fn decode(b: &mut &[u8]) -> Result<Self, StorageError>;
}

/// Something that encodes like a `K`, for example a borrowed name. Allows look-ups without copying the key.
pub trait KeyLike<K: Key> {
    fn encode(&self, out: &mut Vec<u8>);
}

/// The bytes of a text.
impl KeyLike<String> for &[u8] {
    fn encode(&self, out: &mut Vec<u8>) {
        put_escaped(self, out);
    }
}

impl<A: Key, K: Key, B: KeyLike<K>> KeyLike<(A, K)> for (A, B) {
    fn encode(&self, out: &mut Vec<u8>) {
        self.0.encode(out);
        self.1.encode(out);
    }
}

pub(crate) fn to_bytes<K: Key>(k: &K) -> Vec<u8> {
    let mut out = Vec::with_capacity(32);
    k.encode(&mut out);
    out
}

/// Decodes a key that fills `b` exactly.
pub(crate) fn from_bytes<K: Key>(mut b: &[u8]) -> Result<K, StorageError> {
    let k = K::decode(&mut b)?;
    if b.is_empty() { Ok(k) } else { Err(StorageError::corrupt(format!("{} bytes follow the key", b.len()))) }
}

fn take_array<const N: usize>(b: &mut &[u8]) -> Result<[u8; N], StorageError> {
    let (head, rest) = b
        .split_first_chunk::<N>()
        .ok_or_else(|| StorageError::corrupt(format!("a key has {} bytes instead of {N}", b.len())))?;
    *b = rest;
    Ok(*head)
}

macro_rules! unsigned {
    ($($t:ty),*) => { $(
        impl Key for $t {
            fn encode(&self, out: &mut Vec<u8>) {
                out.extend_from_slice(&self.to_be_bytes());
            }
            fn decode(b: &mut &[u8]) -> Result<Self, StorageError> {
                take_array(b).map(Self::from_be_bytes)
            }
        }
    )* };
}
unsigned!(u8, u16, u32, u64, u128);

impl Key for bool {
    fn encode(&self, out: &mut Vec<u8>) {
        out.push(u8::from(*self));
    }
    fn decode(b: &mut &[u8]) -> Result<Self, StorageError> {
        match take_array(b)? {
            [0] => Ok(false),
            [1] => Ok(true),
            [other] => Err(StorageError::corrupt(format!("a key has {other} instead of a truth value"))),
        }
    }
}

const SIGN: u64 = 1 << 63;

impl Key for i64 {
    fn encode(&self, out: &mut Vec<u8>) {
        (self.cast_unsigned() ^ SIGN).encode(out);
    }
    fn decode(b: &mut &[u8]) -> Result<Self, StorageError> {
        u64::decode(b).map(|u| (u ^ SIGN).cast_signed())
    }
}

impl<const N: usize> Key for [u8; N] {
    fn encode(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(self);
    }
    fn decode(b: &mut &[u8]) -> Result<Self, StorageError> {
        take_array(b)
    }
}

/// The key of a table with a single row.
impl Key for () {
    fn encode(&self, _: &mut Vec<u8>) {}
    fn decode(_: &mut &[u8]) -> Result<Self, StorageError> {
        Ok(())
    }
}

fn put_escaped(s: &[u8], out: &mut Vec<u8>) {
    // hardly any text contains a zero
    if s.contains(&0) {
        s.iter().for_each(|b| out.extend_from_slice(if *b == 0 { &[0, 0xff] } else { slice::from_ref(b) }));
    } else {
        out.extend_from_slice(s);
    }
    out.extend_from_slice(&[0, 0]);
}

fn take_escaped(b: &mut &[u8]) -> Result<Vec<u8>, StorageError> {
    let mut s = Vec::new();
    loop {
        let zero = b
            .iter()
            .position(|&x| x == 0)
            .ok_or_else(|| StorageError::corrupt("a key's text has no terminator"))?;
        s.extend_from_slice(&b[..zero]);
        let mark = b.get(zero + 1).copied();
        *b = b.get(zero + 2..).unwrap_or_default();
        match mark {
            Some(0) => return Ok(s),
            Some(0xff) => s.push(0),
            _ => return Err(StorageError::corrupt("a zero byte in a key's text is not escaped")),
        }
    }
}

impl Key for Vec<u8> {
    fn encode(&self, out: &mut Vec<u8>) {
        put_escaped(self, out);
    }
    fn decode(b: &mut &[u8]) -> Result<Self, StorageError> {
        take_escaped(b)
    }
}

impl Key for String {
    fn encode(&self, out: &mut Vec<u8>) {
        put_escaped(self.as_bytes(), out);
    }
    fn decode(b: &mut &[u8]) -> Result<Self, StorageError> {
        String::from_utf8(take_escaped(b)?).map_err(|e| StorageError::corrupt(e.to_string()))
    }
}

impl Key for Box<str> {
    fn encode(&self, out: &mut Vec<u8>) {
        put_escaped(self.as_bytes(), out);
    }
    fn decode(b: &mut &[u8]) -> Result<Self, StorageError> {
        String::decode(b).map(String::into_boxed_str)
    }
}

macro_rules! tuple {
    ($($t:ident $n:tt),*) => {
        impl<$($t: Key),*> Key for ($($t,)*) {
            fn encode(&self, out: &mut Vec<u8>) {
                $( self.$n.encode(out); )*
            }
            fn decode(b: &mut &[u8]) -> Result<Self, StorageError> {
                Ok(($( $t::decode(b)?, )*))
            }
        }
    };
}
tuple!(A 0, B 1);
tuple!(A 0, B 1, C 2);
tuple!(A 0, B 1, C 2, D 3);

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use std::fmt::Debug;

    fn assert_order_preserved<K: Key + Debug>(a: &K, b: &K) -> Result<(), TestCaseError> {
        let x = to_bytes(a);
        let y = to_bytes(b);
        prop_assert_eq!(x.cmp(&y), a.cmp(b), "{:?} {:?}", a, b);
        prop_assert_eq!(&from_bytes::<K>(&x).unwrap(), a);
        prop_assert_eq!(&from_bytes::<K>(&y).unwrap(), b);
        Ok(())
    }

    /// Strings of few letters, so that common prefixes and zeros are frequent.
    fn text() -> impl Strategy<Value = String> {
        proptest::collection::vec(prop_oneof![Just('\0'), Just('\u{1}'), Just('a'), Just('ÿ')], 0..4)
            .prop_map(|v| v.into_iter().collect())
    }

    fn blob() -> impl Strategy<Value = Vec<u8>> {
        proptest::collection::vec(prop_oneof![Just(0u8), Just(1), Just(0xff)], 0..4)
    }

    proptest! {
        #[test]
        fn integers(a: (u8, u16, u32, u64), b: (u8, u16, u32, u64), x: (u128, i64), y: (u128, i64)) {
            assert_order_preserved(&a, &b)?;
            assert_order_preserved(&x, &y)?;
        }

        #[test]
        fn signs(a: (bool, i64), b: (bool, i64)) {
            assert_order_preserved(&a, &b)?;
        }

        #[test]
        fn text_in_tuples(a in (text(), any::<u8>()), b in (text(), any::<u8>())) {
            assert_order_preserved(&a, &b)?;
            assert_order_preserved(&(a.1, a.0.into_boxed_str()), &(b.1, b.0.into_boxed_str()))?;
        }

        #[test]
        fn bytes_in_tuples(a in (blob(), blob(), any::<[u8; 2]>()), b in (blob(), blob(), any::<[u8; 2]>())) {
            assert_order_preserved(&a, &b)?;
        }

        #[test]
        fn random_bytes_never_panic(b: Vec<u8>) {
            let _ = from_bytes::<(String, Vec<u8>, i64, [u8; 3])>(&b);
        }
    }

    #[test]
    fn malformed_text_is_an_error() {
        for b in [&b"a"[..], b"a\0", b"a\0\x01", b"\xff\0\0", b"a\0\0b"] {
            assert!(from_bytes::<String>(b).is_err(), "{b:?}");
        }
        assert!(from_bytes::<u32>(&[1, 2, 3]).is_err());
        assert!(from_bytes::<u32>(&[1, 2, 3, 4, 5]).is_err());
    }
}
