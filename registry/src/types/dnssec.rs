//! Delegation signer records as registrars send them (RFC 5910 dsData), or the keys from which the registry computes
//! them (keyData). This module decides which ones a zone can publish.
//!
//! Accepted algorithms may sign a zone and are not deprecated. The same goes for digest types: SHA-1 must not be used
//! for delegation (RFC 9904 section 4, RFC 9905).

use crate::{Feature, engine::refusal::OffendingElement, types::domain_name::DomainName};
use data_encoding::{HEXUPPER, HEXUPPER_PERMISSIVE};
use ring::digest::{SHA256, digest};
use serde::{Deserialize, Serialize};
use std::{fmt, ops::RangeInclusive, str::FromStr};
use storage::codec::{FIRST, NEWEST};

/// One DS record.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Ds {
    pub key_tag: u16,
    pub algorithm: u8,
    pub digest_type: u8,
    pub digest: Box<[u8]>,
}

/// A public key as a zone publishes it (RFC 4034 section 2).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DnsKey {
    pub flags: u16,
    pub protocol: u8,
    pub algorithm: u8,
    pub key: Box<[u8]>,
}

/// What is wrong with a DS record, or with the key for one. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DsError {
    Algorithm { number: u8 },
    DigestType { number: u8 },
    DigestLength { digest: Box<[u8]>, expected: u16 },
    Flags { number: u16 },
    Protocol { number: u8 },
    KeyLength { algorithm: u8 },
}

impl fmt::Display for DsError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            DsError::Algorithm { number } => {
                write!(f, "algorithm {number} can't sign a zone or is deprecated")
            }
            DsError::DigestType { number } => write!(f, "digest type {number} is unassigned or deprecated"),
            DsError::DigestLength { digest, expected } => {
                write!(f, "the digest has {} bytes, but its type requires {expected}", digest.len())
            }
            DsError::Flags { number } => write!(f, "flags {number}: a key-signing key must have 257"),
            DsError::Protocol { number } => write!(f, "protocol {number}: it is always 3"),
            DsError::KeyLength { algorithm } => {
                write!(f, "the public key has the wrong length for algorithm {algorithm}")
            }
        }
    }
}

impl DsError {
    /// The result code of RFC 5730.
    pub(crate) fn code(&self) -> u16 {
        match self {
            DsError::DigestLength { .. } | DsError::KeyLength { .. } => 2005,
            _ => 2306,
        }
    }

    pub(crate) fn element(&self) -> OffendingElement {
        Some(match self {
            DsError::Algorithm { number } => ("secDNS:alg", number.to_string()),
            DsError::DigestType { number } => ("secDNS:digestType", number.to_string()),
            DsError::DigestLength { digest, .. } => ("secDNS:digest", HEXUPPER.encode(digest)),
            DsError::Flags { number } => ("secDNS:flags", number.to_string()),
            DsError::Protocol { number } => ("secDNS:protocol", number.to_string()),
            DsError::KeyLength { .. } => ("secDNS:pubKey", String::new()),
        })
    }
}

/// Length of a digest in bytes; `None` if the type is not accepted.
fn digest_len(digest_type: u8) -> Option<u16> {
    match digest_type {
        2 | 5 | 6 => Some(32),
        4 => Some(48),
        _ => None,
    }
}

/// Possible key lengths of an algorithm, in bytes; `None` if it can't or must not sign a zone at a feature level.
fn key_len_range(algorithm: u8, level: u8) -> Option<RangeInclusive<usize>> {
    match algorithm {
        // RFC 3110: an exponent with its length, and a modulus of 1,024 to 4,096 bits
        8 | 10 => Some(130..=1027),
        13 | 17 | 23 => Some(64..=64),
        14 => Some(96..=96),
        15 => Some(32..=32),
        16 => Some(57..=57),
        18 if Feature::MlDsaAlgorithm.is_on_at(level) => Some(1312..=1312),
        _ => None,
    }
}

impl DnsKey {
    /// Returns the first error at the newest feature level.
    pub fn validate(&self) -> Result<(), DsError> {
        self.validate_at(NEWEST)
    }

    /// Returns the first error at a feature level, in this order: flags, protocol, algorithm, length.
    pub(crate) fn validate_at(&self, level: u8) -> Result<(), DsError> {
        let DnsKey { flags, protocol, algorithm, .. } = *self;
        // a key that signs keys, and is not revoked
        if flags != 257 {
            return Err(DsError::Flags { number: flags });
        }
        if protocol != 3 {
            return Err(DsError::Protocol { number: protocol });
        }
        let bytes = key_len_range(algorithm, level).ok_or(DsError::Algorithm { number: algorithm })?;
        if bytes.contains(&self.key.len()) { Ok(()) } else { Err(DsError::KeyLength { algorithm }) }
    }

    /// The data of the DNSKEY record.
    fn data(&self) -> Vec<u8> {
        let [high, low] = self.flags.to_be_bytes();
        [&[high, low, self.protocol, self.algorithm], &*self.key].concat()
    }

    /// The key tag (RFC 4034 appendix B).
    pub fn tag(&self) -> u16 {
        let weigh =
            |(position, byte): (usize, &u8)| u32::from(*byte) << if position % 2 == 0 { 8 } else { 0 };
        let sum: u32 = self.data().iter().enumerate().map(weigh).sum();
        let folded = (sum + (sum >> 16)) & 0xFFFF;
        u16::try_from(folded).unwrap_or_default()
    }

    /// The DS record of a zone's key, with SHA-256 (RFC 4509).
    pub fn ds(&self, owner: &DomainName) -> Ds {
        let labels = owner.labels().flat_map(|label| {
            let length = u8::try_from(label.len()).unwrap_or_default();
            std::iter::once(length).chain(label.bytes())
        });
        let signed: Vec<u8> = labels.chain([0]).chain(self.data()).collect();
        Ds {
            key_tag: self.tag(),
            algorithm: self.algorithm,
            digest_type: 2,
            digest: digest(&SHA256, &signed).as_ref().into(),
        }
    }
}

impl Ds {
    /// Returns the first error, in this order: algorithm, digest type, digest length.
    pub fn validate(&self) -> Result<(), DsError> {
        self.validate_at(NEWEST)
    }

    /// Like [`Ds::validate`], at a feature level.
    pub(crate) fn validate_at(&self, level: u8) -> Result<(), DsError> {
        if key_len_range(self.algorithm, level).is_none() {
            return Err(DsError::Algorithm { number: self.algorithm });
        }
        let expected =
            digest_len(self.digest_type).ok_or(DsError::DigestType { number: self.digest_type })?;
        if self.digest.len() == usize::from(expected) {
            return Ok(());
        }
        Err(DsError::DigestLength { digest: self.digest.clone(), expected })
    }

    /// Whether it is sound, and only its algorithm or digest type is deprecated: 3, 5, 6, 7 and 12, or SHA-1 and GOST.
    pub fn is_deprecated(&self) -> bool {
        let bytes = match self.digest_type {
            1 => Some(20),
            3 => Some(32),
            known => digest_len(known).map(usize::from),
        };
        // Later algorithms were never used with these digest types.
        let is_known =
            key_len_range(self.algorithm, FIRST).is_some() || matches!(self.algorithm, 3 | 5 | 6 | 7 | 12);
        self.validate_at(FIRST).is_err() && is_known && bytes == Some(self.digest.len())
    }

    /// The digest as upper-case hex.
    pub fn digest_hex(&self) -> String {
        HEXUPPER.encode(&self.digest)
    }
}

/// `12345 13 2 49FD46E6…`, as in a zone file.
impl fmt::Display for Ds {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {} {} {}", self.key_tag, self.algorithm, self.digest_type, self.digest_hex())
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a DS reads \"KEYTAG ALGORITHM DIGESTTYPE DIGEST\", as in a zone file")]
pub struct ParseDsError;

impl FromStr for Ds {
    type Err = ParseDsError;

    fn from_str(text: &str) -> Result<Ds, ParseDsError> {
        let parse = || {
            let mut words = text.split_whitespace();
            Some(Ds {
                key_tag: words.next()?.parse().ok()?,
                algorithm: parse_algorithm(words.next()?)?,
                digest_type: words.next()?.parse().ok()?,
                // a zone file may break the digest into several words
                digest: parse_hex(&words.collect::<String>()).filter(|digest| !digest.is_empty())?.into(),
            })
        };
        parse().ok_or(ParseDsError)
    }
}

/// An algorithm's number, or its mnemonic in IANA's registry (RFC 4034 sections 2.2 and 5.3).
pub fn parse_algorithm(word: &str) -> Option<u8> {
    const MNEMONICS: [(&str, u8); 19] = [
        ("RSAMD5", 1),
        ("DH", 2),
        ("DSA", 3),
        ("RSASHA1", 5),
        ("DSA-NSEC3-SHA1", 6),
        ("RSASHA1-NSEC3-SHA1", 7),
        ("RSASHA256", 8),
        ("RSASHA512", 10),
        ("ECC-GOST", 12),
        ("ECDSAP256SHA256", 13),
        ("ECDSAP384SHA384", 14),
        ("ED25519", 15),
        ("ED448", 16),
        ("SM2SM3", 17),
        ("MLDSA44", 18),
        ("ECC-GOST12", 23),
        ("INDIRECT", 252),
        ("PRIVATEDNS", 253),
        ("PRIVATEOID", 254),
    ];
    let named =
        || MNEMONICS.iter().find(|(name, _)| name.eq_ignore_ascii_case(word)).map(|(_, number)| *number);
    word.parse().ok().or_else(named)
}

/// The bytes for pairs of hexadecimal digits in either case.
pub fn parse_hex(digits: &str) -> Option<Vec<u8>> {
    HEXUPPER_PERMISSIVE.decode(digits.as_bytes()).ok()
}

/// Bytes as upper-case hex.
pub fn hex(bytes: &[u8]) -> String {
    HEXUPPER.encode(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The example of RFC 8080 section 6.1.
    #[test]
    fn computes_the_record_of_a_key() {
        let bytes = 0x974d96a22d224bc01adb915091477d44_u128
            .to_be_bytes()
            .into_iter()
            .chain(0xccd91c9a41a11430010117d52c59240e_u128.to_be_bytes());
        let key = DnsKey { flags: 257, protocol: 3, algorithm: 15, key: bytes.collect() };
        assert_eq!(key.validate_at(FIRST), Ok(()));
        let ds = key.ds(&DomainName::parse("example.com").unwrap());
        assert_eq!((ds.key_tag, ds.algorithm, ds.digest_type), (3613, 15, 2));
        assert_eq!(ds.digest_hex(), "3AA5AB37EFCE57F737FC1627013FEE07BDF241BD10F3B1964AB55C78E79A304B");
        assert_eq!(ds.validate_at(FIRST), Ok(()));
    }

    fn ds(algorithm: u8, digest_type: u8, bytes: usize) -> Result<(), DsError> {
        Ds { key_tag: 1, algorithm, digest_type, digest: vec![0xAB; bytes].into() }.validate_at(FIRST)
    }

    #[test]
    fn accepts_what_a_zone_can_publish() {
        for algorithm in [8, 10, 13, 14, 15, 16] {
            assert_eq!(ds(algorithm, 2, 32), Ok(()));
        }
        assert_eq!(ds(13, 4, 48), Ok(()));
        assert_eq!(ds(123, 2, 32), Err(DsError::Algorithm { number: 123 }));
        assert_eq!(ds(5, 2, 32), Err(DsError::Algorithm { number: 5 }));
        assert_eq!(ds(13, 1, 20), Err(DsError::DigestType { number: 1 }));
        assert_eq!(ds(13, 255, 32), Err(DsError::DigestType { number: 255 }));
        assert_eq!(ds(13, 2, 16), Err(DsError::DigestLength { digest: [0xAB; 16].into(), expected: 32 }));
        let sample = Ds { key_tag: 1, algorithm: 13, digest_type: 2, digest: vec![0x0A, 0xFF].into() };
        assert_eq!(sample.digest_hex(), "0AFF");
    }

    #[test]
    fn parses_a_record_as_in_a_zone_file() {
        assert_eq!("12345 13 2 0a0B 0C".parse::<Ds>().unwrap().to_string(), "12345 13 2 0A0B0C");
        assert_eq!("1 ed25519 2 0A".parse::<Ds>().unwrap().algorithm, 15);
        for bad in ["", "1 2 3", "1 2 3 0", "1 2 3 zz", "1 2 3 +1", "x 2 3 00", "1 2 3 é"] {
            assert_eq!(bad.parse::<Ds>(), Err(ParseDsError), "{bad}");
        }
    }
}
