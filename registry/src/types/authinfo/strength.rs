//! The strength of a code, and the strength that a TLD requires.

use super::entropy_estimate;
use serde::{Deserialize, Deserializer, Serialize, de::Error};
use std::fmt;

/// How hard a value is to guess. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AuthInfoStrength {
    /// The empty value: unset.
    Empty,
    Weak,
    /// At least 128 bits if chosen at random (RFC 9154 section 4.1).
    Rfc9154,
    /// Replaces the two above from feature level 3 on.
    Estimated {
        /// Never 0, so that every command with this variant needs level 3.
        #[serde(with = "storage::Since::<3>")]
        bits: u8,
        /// Whether it would have been [`AuthInfoStrength::Rfc9154`].
        passes_legacy: bool,
    },
}

impl AuthInfoStrength {
    pub(super) fn estimate(code: &str) -> AuthInfoStrength {
        if code.is_empty() {
            return AuthInfoStrength::Empty;
        }
        AuthInfoStrength::Estimated {
            bits: entropy_estimate::bits(code).max(1),
            passes_legacy: entropy_estimate::passes_legacy(code),
        }
    }

    /// Rates a code only by its length and alphabet.
    pub(super) fn legacy(code: &str) -> AuthInfoStrength {
        if code.is_empty() {
            AuthInfoStrength::Empty
        } else if entropy_estimate::passes_legacy(code) {
            AuthInfoStrength::Rfc9154
        } else {
            AuthInfoStrength::Weak
        }
    }

    /// The strictest of the requirements that it fails.
    pub(super) fn unmet(self, required: &[MinStrength]) -> Option<MinStrength> {
        let unmet = required.iter().copied().filter(|min| !self.meets(*min));
        unmet.max_by_key(|min| min.0.unwrap_or(u8::MAX))
    }

    fn meets(self, min: MinStrength) -> bool {
        match self {
            AuthInfoStrength::Empty | AuthInfoStrength::Rfc9154 => true,
            AuthInfoStrength::Weak => false,
            AuthInfoStrength::Estimated { bits, passes_legacy } => {
                min.0.map_or(passes_legacy, |min| bits >= min)
            }
        }
    }
}

/// The policy key `authinfo_bits`: a number of bits, or `None` for `"legacy"`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct MinStrength(pub Option<u8>);

impl MinStrength {
    /// The rule before feature level 3: 128 bits by length and alphabet, and a create with a weaker code is refused.
    pub const LEGACY: MinStrength = MinStrength(None);
    /// Ten random letters and digits. That is enough, because codes are hashed and expire, and guesses are throttled.
    pub const DEFAULT: MinStrength = MinStrength(Some(50));
    /// RFC 9154 section 4.1.
    pub const RFC_9154: MinStrength = MinStrength(Some(128));
}

/// Says which codes pass.
impl fmt::Display for MinStrength {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0.map(entropy_estimate::lengths_for) {
            None => f.write_str("use at least 22 random characters, with upper case, lower case and digits"),
            Some((both_cases, one_case)) => write!(
                f,
                "use at least {one_case} random letters and digits, or {both_cases} with upper and lower case"
            ),
        }
    }
}

impl<'de> Deserialize<'de> for MinStrength {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<MinStrength, D::Error> {
        #[derive(Deserialize)]
        #[serde(untagged)]
        enum InFile {
            Bits(u8),
            Word(String),
        }
        if !from.is_human_readable() {
            return Option::deserialize(from).map(MinStrength);
        }
        match InFile::deserialize(from)? {
            InFile::Bits(bits) => Ok(MinStrength(Some(bits))),
            InFile::Word(word) if word == "legacy" => Ok(MinStrength::LEGACY),
            InFile::Word(_) => Err(D::Error::custom("expected a number or \"legacy\"")),
        }
    }
}
