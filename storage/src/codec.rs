//! Converts values to bytes and back, for rows, log entries and messages between nodes.
//!
//! The encoding is bincode 2 without field names. So `untagged`, `flatten` and `skip_serializing_if` don't work, and
//! the order of fields and enum variants is part of the format.
//!
//! A record begins with a feature level: the lowest one whose releases can read it. A field that came later is marked
//! with [`Since`], and takes no space while it has its default value. So releases of different levels write equal bytes
//! until the new field is used.
//!
//! An optimized build compiles a generic function again in each crate that calls it, unless it is `#[inline(never)]`
//! and a dependency has compiled it for the same types. So the two functions that call bincode have that attribute.

use crate::{StorageError, Table, scratch_buffer::with_scratch};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de::DeserializeOwned};
use std::{
    cell::Cell,
    sync::{
        Arc,
        atomic::{AtomicU8, Ordering},
    },
};

/// The feature level of the first release.
pub const FIRST: u8 = 1;
/// The newest feature level that this release can read and write.
pub const NEWEST: u8 = 10;
/// The feature level from which the state file stores rows in blocks.
pub const BLOCKS_SINCE: u8 = 3;
/// 0 → the cluster's feature level, which also decides the layout of the state file. 1 → the log index from which purges
/// remove host attributes.
pub const LEVEL: Table<u8, u64> = Table::new(88, "level").cached().public();

/// The most memory, in bytes, that decoding one value may take.
pub const DECODE_LIMIT: usize = 16 << 20;

static READABLE: AtomicU8 = AtomicU8::new(NEWEST);

thread_local! {
    /// The level of the record that this thread encodes or decodes.
    static RECORD_LEVEL: Cell<u8> = const { Cell::new(u8::MAX) };
    /// The lowest level that has room for everything encoded so far.
    static NEEDED: Cell<u8> = const { Cell::new(FIRST) };
    /// The lowest level of the fields that were left out of the record so far.
    static OMITTED: Cell<u8> = const { Cell::new(u8::MAX) };
}

/// The newest feature level that this process can read.
pub fn readable() -> u8 {
    READABLE.load(Ordering::Relaxed)
}

/// Makes this process read records up to `level`. Only for tests of upgrades, which run a node as if it were the next
/// release.
pub fn set_readable(level: u8) {
    READABLE.store(level, Ordering::Relaxed);
}

/// Marks a field that came after the first release: `#[serde(with = "storage::Since::<2>")]`. The number is the feature
/// level from which it may have another value than its default.
pub struct Since<const LEVEL_OF_FIELD: u8>;

impl<const LEVEL_OF_FIELD: u8> Since<LEVEL_OF_FIELD> {
    /// # Errors
    /// Those of the serializer.
    pub fn serialize<T: Serialize + Default + PartialEq, S: Serializer>(
        value: &T,
        to: S,
    ) -> Result<S::Ok, S::Error> {
        if to.is_human_readable() {
            return value.serialize(to);
        }
        if RECORD_LEVEL.get() < LEVEL_OF_FIELD && *value != T::default() {
            require_level(LEVEL_OF_FIELD);
        }
        if RECORD_LEVEL.get() >= LEVEL_OF_FIELD {
            return value.serialize(to);
        }
        OMITTED.set(OMITTED.get().min(LEVEL_OF_FIELD));
        // takes no bytes
        to.serialize_unit()
    }

    /// # Errors
    /// Those of the deserializer.
    pub fn deserialize<'de, T: Deserialize<'de> + Default, D: Deserializer<'de>>(
        from: D,
    ) -> Result<T, D::Error> {
        if from.is_human_readable() || RECORD_LEVEL.get() >= LEVEL_OF_FIELD {
            T::deserialize(from)
        } else {
            Ok(T::default())
        }
    }
}

/// Implements serde's traits for a large type that other crates put into records of their own, so that they reuse its
/// encoder and decoder. The type derives both with `#[serde(remote = "Self")]`, which makes them plain functions.
#[macro_export]
macro_rules! compile_codec_once {
    ($type:ty) => {
        impl serde::Serialize for $type {
            #[inline(never)]
            fn serialize<S: serde::Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
                <$type>::serialize(self, to)
            }
        }

        impl<'de> serde::Deserialize<'de> for $type {
            #[inline(never)]
            fn deserialize<D: serde::Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
                <$type>::deserialize(from)
            }
        }
    };
}

/// Called while a value is encoded: only releases that know `level` can read it. If a field of that level or a lower one
/// was left out already, the record is encoded a second time. So call it early.
pub fn require_level(level: u8) {
    NEEDED.set(NEEDED.get().max(level));
    // The bytes so far are the same at that level.
    if level < OMITTED.get() {
        RECORD_LEVEL.set(RECORD_LEVEL.get().max(level));
    }
}

/// Runs `work` on records of `level`. Also returns the level that they need.
fn with_level<T>(level: u8, work: impl FnOnce() -> T) -> (T, u8) {
    /// Restores the values even after a panic, which a rule may survive.
    struct RestoreOnDrop(u8, u8, u8);
    impl Drop for RestoreOnDrop {
        fn drop(&mut self) {
            RECORD_LEVEL.set(self.0);
            NEEDED.set(self.1);
            OMITTED.set(self.2);
        }
    }
    let _outer = RestoreOnDrop(RECORD_LEVEL.replace(level), NEEDED.replace(FIRST), OMITTED.replace(u8::MAX));
    let done = work();
    (done, NEEDED.get())
}

fn config() -> impl bincode::config::Config {
    bincode::config::standard().with_limit::<DECODE_LIMIT>()
}

/// Encodes a value of any size for this release alone. What is stored, or sent to other nodes, is a record.
///
/// # Panics
/// If the type needs a self-describing format (a programming error).
pub fn encode<T: Serialize + ?Sized>(v: &T) -> Vec<u8> {
    let mut out = Vec::new();
    with_level(u8::MAX, || write(v, &mut out));
    out
}

#[inline(never)]
fn write<T: Serialize + ?Sized>(v: &T, out: &mut Vec<u8>) {
    bincode::serde::encode_into_std_write(v, out, bincode::config::standard())
        .expect("the type has a fixed shape and can be encoded");
}

/// Decodes a value that fills `b` exactly.
///
/// # Errors
/// `StorageError::Corrupt` if bytes are missing, left over or invalid, or if the value needs more memory than
/// [`DECODE_LIMIT`].
pub fn decode<T: DeserializeOwned>(b: &[u8]) -> Result<T, StorageError> {
    decode_at(u8::MAX, b)
}

/// Also returns how many bytes the value has.
#[inline(never)]
fn decode_prefix<T: DeserializeOwned>(level: u8, b: &[u8]) -> Result<(T, usize), StorageError> {
    let (decoded, _) = with_level(level, || bincode::serde::decode_from_slice(b, config()));
    decoded.map_err(|e| StorageError::corrupt(e.to_string()))
}

fn decode_at<T: DeserializeOwned>(level: u8, b: &[u8]) -> Result<T, StorageError> {
    let (v, used) = decode_prefix(level, b)?;
    if used != b.len() {
        return Err(StorageError::corrupt(format!("{} bytes follow the value", b.len() - used)));
    }
    Ok(v)
}

/// Encodes a value as a record of the lowest possible feature level.
///
/// # Panics
/// As [`encode`].
pub fn encode_record<T: Serialize + ?Sized>(v: &T) -> Vec<u8> {
    encode_record_from(FIRST, v)
}

/// Like [`encode_record`], with all fields up to `level` even if they have their defaults.
///
/// # Panics
/// As [`encode`].
pub fn encode_record_from<T: Serialize + ?Sized>(level: u8, v: &T) -> Vec<u8> {
    with_scratch(|buffer| write_record(level, v, buffer).to_vec())
}

/// Lends the bytes of [`encode_record`] to `inspect`, without an allocation.
///
/// # Panics
/// As [`encode`].
pub fn inspect_record<T: Serialize + ?Sized, R>(v: &T, inspect: impl FnOnce(&[u8]) -> R) -> R {
    with_scratch(|buffer| inspect(write_record(FIRST, v, buffer)))
}

/// Like [`encode_record`], for bytes that several owners share.
///
/// # Panics
/// As [`encode`].
pub fn encode_shared_record<T: Serialize + ?Sized>(v: &T) -> Arc<[u8]> {
    inspect_record(v, |bytes| bytes.into())
}

/// The record of a pair whose second part is a record already. `first` must be the same at every feature level.
///
/// # Panics
/// As [`encode`], or if `second` is empty.
pub fn encode_shared_pair<T: Serialize>(first: &T, second: &[u8]) -> Arc<[u8]> {
    with_scratch(|buffer| {
        write_record(second[0], first, buffer);
        buffer.extend_from_slice(&second[1..]);
        buffer.as_slice().into()
    })
}

fn write_record<'b, T: Serialize + ?Sized>(mut level: u8, v: &T, out: &'b mut Vec<u8>) -> &'b [u8] {
    loop {
        out.clear();
        out.push(level);
        let (written, needed) = with_level(level, || {
            write(v, out);
            RECORD_LEVEL.get()
        });
        if needed <= written {
            out[0] = written;
            return out;
        }
        level = needed;
    }
}

/// The lowest feature level whose releases can read the value.
///
/// # Panics
/// As [`encode`].
pub fn level_of<T: Serialize + ?Sized>(v: &T) -> u8 {
    inspect_record(v, |bytes| bytes[0])
}

/// Decodes what [`encode_record`] wrote, in this release or an earlier one.
///
/// # Errors
/// `StorageError::Newer` if a newer release wrote it and this one can't read it. Otherwise as [`decode`].
pub fn decode_record<T: DeserializeOwned>(b: &[u8]) -> Result<T, StorageError> {
    let (level, rest) = split_level(b)?;
    decode_at(level, rest)
}

/// Decodes the first field of a record, and ignores the rest.
pub(crate) fn decode_first_field<T: DeserializeOwned>(b: &[u8]) -> Result<T, StorageError> {
    let (level, rest) = split_level(b)?;
    Ok(decode_prefix(level, rest)?.0)
}

fn split_level(b: &[u8]) -> Result<(u8, &[u8]), StorageError> {
    match b.split_first() {
        Some((&level, rest)) if (FIRST..=readable()).contains(&level) => Ok((level, rest)),
        Some((0, _)) => Err(StorageError::corrupt("a record of level 0")),
        Some((&level, _)) => Err(StorageError::Newer { level }),
        None => Err(StorageError::corrupt("an empty record")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn trailing_bytes_are_rejected() {
        let mut b = encode(&7u32);
        b.push(0);
        assert!(
            matches!(decode::<u32>(&b), Err(StorageError::Corrupt { reason, .. }) if reason.contains("1 bytes"))
        );
    }

    #[test]
    fn a_huge_length_is_refused_before_memory_is_taken() {
        let claim = encode(&(u64::MAX >> 8));
        assert!(decode::<Vec<u8>>(&claim).is_err());
        assert!(decode::<Vec<u64>>(&claim).is_err());
        assert!(decode::<String>(&claim).is_err());
    }

    #[test]
    fn the_version_byte_is_checked() {
        let mut b = encode_record("x");
        assert_eq!(decode_record::<String>(&b).unwrap(), "x");
        b[0] = NEWEST + 1;
        assert!(
            matches!(decode_record::<String>(&b), Err(StorageError::Newer { level }) if level == NEWEST + 1)
        );
        b[0] = 0;
        assert!(decode_record::<String>(&b).is_err());
        assert!(decode_record::<String>(&[]).is_err());
    }

    /// A row of the first release.
    #[derive(Debug, Default, PartialEq, Serialize, Deserialize)]
    struct Row {
        parts: Vec<Part>,
        name: String,
    }

    #[derive(Debug, Default, PartialEq, Serialize, Deserialize)]
    struct Part(u64);

    /// The same row two releases later, with new fields at both ends and inside.
    #[derive(Debug, Default, PartialEq, Serialize, Deserialize)]
    struct LaterRow {
        #[serde(with = "Since::<3>")]
        tag: u8,
        parts: Vec<LaterPart>,
        name: String,
        #[serde(with = "Since::<2>")]
        note: Option<String>,
    }

    #[derive(Debug, Default, PartialEq, Serialize, Deserialize)]
    struct LaterPart(u64, #[serde(with = "Since::<2>")] Vec<u8>);

    fn later() -> LaterRow {
        LaterRow {
            parts: vec![LaterPart(7, vec![]), LaterPart(8, vec![])],
            name: "x".into(),
            ..LaterRow::default()
        }
    }

    #[test]
    fn required_level_gives_the_same_bytes_before_and_after_a_later_field() {
        struct NeedsNewest;
        impl Serialize for NeedsNewest {
            fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
                require_level(NEWEST);
                to.serialize_unit()
            }
        }

        let expected = encode_record_from(NEWEST, &later());
        assert_eq!(encode_record(&(NeedsNewest, later())), expected);
        assert_eq!(encode_record(&(later(), NeedsNewest)), expected);
    }

    #[test]
    fn a_later_field_takes_no_space_until_it_is_used() {
        let old = encode_record(&Row { parts: vec![Part(7), Part(8)], name: "x".into() });
        assert_eq!(encode_record(&later()), old);
        assert_eq!(decode_record::<LaterRow>(&old).unwrap(), later());
        assert_eq!(decode_record::<Row>(&old).unwrap().name, "x");
    }

    #[test]
    fn a_used_field_raises_the_level_of_its_record() {
        for (level, row) in [
            (2, LaterRow { note: Some("n".into()), ..later() }),
            (2, LaterRow { parts: vec![LaterPart(7, vec![1]), LaterPart(8, vec![])], ..later() }),
            (3, LaterRow { tag: 1, ..later() }),
        ] {
            let bytes = encode_record(&row);
            assert_eq!((bytes[0], level_of(&row)), (level, level));
            assert_eq!(decode_record::<LaterRow>(&bytes).unwrap(), row);
            assert_eq!(decode::<LaterRow>(&encode(&row)).unwrap(), row);
        }
    }

    /// Counts how often it is serialized.
    #[derive(Default)]
    struct Passes(Cell<u32>);

    impl Serialize for Passes {
        fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
            self.0.set(self.0.get() + 1);
            to.serialize_unit()
        }
    }

    #[test]
    fn a_record_is_encoded_again_only_if_it_has_left_out_a_field_of_its_level() {
        let passes = |row: LaterRow| {
            let passes = Passes::default();
            encode_record(&(&passes, row));
            passes.0.get()
        };
        assert_eq!(passes(later()), 1);
        assert_eq!(passes(LaterRow { tag: 1, ..later() }), 1);
        assert_eq!(passes(LaterRow { note: Some("n".into()), ..LaterRow::default() }), 1);
        assert_eq!(passes(LaterRow { note: Some("n".into()), ..later() }), 2);
    }

    proptest! {
        #[test]
        fn the_bytes_are_those_of_the_lowest_level(tag in 0..2u8, parts: Vec<bool>, note: Option<String>) {
            let level = if tag > 0 { 3 } else if note.is_some() || parts.contains(&true) { 2 } else { 1 };
            let parts = parts.iter().map(|is_used| LaterPart(7, vec![1; usize::from(*is_used)])).collect();
            let row = LaterRow { tag, parts, name: "x".into(), note };
            let bytes = encode_record(&row);
            prop_assert_eq!(&bytes, &encode_record_from(level, &row));
            prop_assert_eq!(decode_record::<LaterRow>(&bytes).unwrap(), row);
        }

        #[test]
        fn round_trip(v: (u64, i64, u128, Option<String>, Vec<(bool, Vec<u8>)>)) {
            prop_assert_eq!(decode::<(u64, i64, u128, Option<String>, Vec<(bool, Vec<u8>)>)>(&encode(&v)).unwrap(), v.clone());
            prop_assert_eq!(decode_record::<(u64, i64, u128, Option<String>, Vec<(bool, Vec<u8>)>)>(&encode_record(&v)).unwrap(), v);
        }

        #[test]
        fn noise_never_panics(b: Vec<u8>) {
            let _ = decode::<(Vec<String>, Option<u128>)>(&b);
        }
    }
}
