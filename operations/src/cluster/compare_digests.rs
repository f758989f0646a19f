//! Compares the digests of all members' states.

use crate::{ApiError, Context, Query};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Compares the digests of all members' states. Voters and standbys that differ from the majority quarantine themselves.
/// An edge that differs from the public rows gets them again.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CompareDigests {
    /// Whether each member also hashes all its rows again, which takes seconds for each million.
    #[serde(default)]
    pub recompute: bool,
}

impl Query for CompareDigests {
    async fn run(self, context: &Context) -> Result<DigestReport, ApiError> {
        Ok(context.services().control.digest(self.recompute).await?)
    }
}

/// The members' digests after the same log entry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DigestReport {
    pub index: u64,
    /// The digest of more than half of the voters, in hexadecimal.
    pub majority: Option<String>,
    /// The digest of the public rows, which each edge must have. Absent if no edge has a public state.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub public: Option<String>,
    pub members: Vec<MemberDigest>,
}

impl DigestReport {
    /// The digest that a member must have, if that is known.
    pub fn expected(&self, member: &MemberDigest) -> Option<&str> {
        if member.is_public { self.public.as_deref() } else { self.majority.as_deref() }
    }
}

/// One member's digest.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MemberDigest {
    pub id: u64,
    /// Absent if the member did not answer, or if it got the entry as part of a snapshot.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub digest: Option<String>,
    /// Whether it is an edge with only the public rows, and so is compared with `public`, not with `majority`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_public: bool,
    /// Whether its state is known to differ.
    pub differs: bool,
    /// Why there is no digest, or the result of hashing again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub remark: Option<String>,
}
