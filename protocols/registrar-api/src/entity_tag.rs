//! The `ETag` of a domain, a host or a contact (RFC 9110 section 8.8.3), such as `"1042.0-5f0c3a9e1b7d2c48"`.
//!
//! It begins with the revision of the object's own row. A hash of the body follows, because the body also shows other rows,
//! such as the names of hosts, and statuses that end with time. Personal data is part of the own row and is not hashed, so
//! that nobody can test guesses against a tag. The suffix `-p` says that the body has it.

use crate::problem::Problem;
use data_encoding::HEXLOWER;
use registry::engine::journal::JournalKey;
use ring::digest::{SHA256, digest};
use serde::Serialize;
use std::fmt;

pub(crate) const IF_MATCH: &str = "If-Match";
pub(crate) const IF_NONE_MATCH: &str = "If-None-Match";
const HASH_BYTES: usize = 8;

pub(crate) struct EntityTag {
    /// The revision, and the hash if there is one.
    state: String,
    has_hash: bool,
    has_personal_data: bool,
}

impl EntityTag {
    /// Without a hash. It matches every tag of this revision.
    pub fn of_revision(row: JournalKey) -> EntityTag {
        EntityTag { state: format!("{}.{}", row.0, row.1), has_hash: false, has_personal_data: false }
    }

    pub fn new(row: JournalKey, body: &impl Serialize) -> Result<EntityTag, Problem> {
        let revision = EntityTag::of_revision(row);
        let json = serde_json::to_vec(body).map_err(|error| Problem::internal(&error))?;
        let hash = HEXLOWER.encode(&digest(&SHA256, &json).as_ref()[..HASH_BYTES]);
        let state = format!("{}-{hash}", revision.state);
        Ok(EntityTag { state, has_hash: true, has_personal_data: false })
    }

    pub fn with_personal_data(self) -> EntityTag {
        EntityTag { has_personal_data: self.has_hash, ..self }
    }

    /// Evaluates `If-Match`. The suffix doesn't count, so one token can read an object and another can change it.
    pub fn matches(&self, tags: &str) -> bool {
        let mut strong = tags.split(',').filter_map(|tag| tag.trim().strip_prefix('"')?.strip_suffix('"'));
        strong.any(|tag| {
            tag.strip_prefix(self.state.as_str()).is_some_and(|rest| rest.is_empty() || rest.starts_with('-'))
        })
    }

    /// Whether `If-None-Match` names this body. A revision alone can't tell.
    pub fn is_known(&self, tags: &str) -> bool {
        let own = self.to_string();
        let is_own = |tag: &str| tag.trim().trim_start_matches("W/") == own;
        tags.trim() == "*" || (self.has_hash && tags.split(',').any(is_own))
    }
}

impl fmt::Display for EntityTag {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let suffix = if self.has_personal_data { "-p" } else { "" };
        write!(f, "\"{}{suffix}\"", self.state)
    }
}
