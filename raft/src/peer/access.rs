//! Which data a peer may get. The sender decides that, because a stolen edge would filter nothing.

use crate::{apply::state_machine::replication_meta, type_config::RaftRole};
use registry::public;
use storage::{Read, StorageError, View};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DataAccess {
    /// Commands, all rows, and their digests.
    Full,
    PublicRows,
    /// This node has applied too little to know.
    Undecided,
}

impl DataAccess {
    /// `role` is `None` if the peer is not known as a member. The result holds for everything up to `view`, and for
    /// nothing later: the next entry may raise the feature level.
    pub(crate) fn of(id: u64, role: Option<RaftRole>, view: &View) -> DataAccess {
        match role {
            Some(RaftRole::Voter | RaftRole::Standby) => DataAccess::Full,
            Some(RaftRole::Edge) | None => DataAccess::of_edge(id, view).unwrap_or_else(|error| {
                tracing::error!(%error, "the feature level or the members can't be read");
                DataAccess::Undecided
            }),
        }
    }

    fn of_edge(id: u64, view: &View) -> Result<DataAccess, StorageError> {
        if public::is_enabled(view)? {
            return Ok(DataAccess::PublicRows);
        }

        // This state may be far behind. An edge that it doesn't list may have joined after the level was raised.
        let stored = replication_meta(view.header())?.membership;
        let was_member = stored.membership().get_node(&id).is_some();
        Ok(if was_member { DataAccess::Full } else { DataAccess::Undecided })
    }
}
