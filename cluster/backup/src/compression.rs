//! Compresses the parts of a backup. Each is a gzip file of its own, so `zcat` can read it.

use bytes::Bytes;
use flate2::{Compression, read::GzDecoder, write::GzEncoder};
use std::io::{self, Read, Write};

/// The size of a part before it is compressed, in bytes. A larger one is never unpacked.
pub(crate) const PART_BYTES: usize = 8 << 20;
/// One of the fast settings, because the node serves registrars meanwhile.
const EFFORT: u32 = 3;

pub(crate) fn compress(part: &[u8]) -> io::Result<Vec<u8>> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::new(EFFORT));
    encoder.write_all(part)?;
    encoder.finish()
}

/// Unpacks a part that its manifest says has `stated` bytes. It never takes more memory than that.
pub(crate) fn decompress(stored: &[u8], stated: u64) -> io::Result<Bytes> {
    let invalid = |reason: String| io::Error::new(io::ErrorKind::InvalidData, reason);
    let Some(size) = usize::try_from(stated).ok().filter(|size| *size <= PART_BYTES) else {
        return Err(invalid(format!("a part unpacks to {stated} bytes, but the limit is {PART_BYTES}")));
    };

    let mut decoder = GzDecoder::new(stored);
    let mut part = vec![0; size];
    decoder.read_exact(&mut part)?;
    // Reading past the end also checks gzip's checksum.
    if decoder.read(&mut [0])? != 0 {
        return Err(invalid(format!("a part unpacks to more than its {stated} bytes")));
    }
    Ok(part.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_part_unpacks_only_to_its_stated_size_within_the_limit() {
        let part = b"a row, ".repeat(1000);
        let stored = compress(&part).unwrap();
        assert!(stored.len() < part.len() / 10);
        assert_eq!(decompress(&stored, 7000).unwrap(), part);

        let error = |stored: &[u8], stated: u64| decompress(stored, stated).unwrap_err().to_string();
        assert!(error(&stored, 6999).contains("more than its 6999 bytes"));
        assert!(error(&stored, PART_BYTES as u64 + 1).contains("the limit is"));
        assert!(decompress(&stored, 7001).is_err());
        assert!(decompress(&stored[..stored.len() - 1], 7000).is_err());
    }
}
