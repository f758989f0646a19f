//! SHA-256, which identifies a backup's files. It gives the same result as `sha256sum`.

use data_encoding::HEXLOWER;
use ring::digest::{Digest, SHA256, digest};

pub(crate) const BYTES: usize = 32;

pub(crate) fn sha256_hex(bytes: &[u8]) -> String {
    HEXLOWER.encode(sha256(bytes).as_ref())
}

pub(crate) fn sha256(bytes: &[u8]) -> Digest {
    digest(&SHA256, bytes)
}
