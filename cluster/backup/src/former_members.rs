//! The members of the old cluster. They come from its data, because each machine's `cluster.toml` ages.

use config::FormerMember;
use registry::{
    cluster::node::{self, NodeRole, NodeState},
    engine::tables::NODE,
};
use storage::{Read, StateHeader, StorageError, View};

pub(crate) fn of_header(header: &StateHeader) -> Result<Vec<FormerMember>, StorageError> {
    let members = raft::stored_members(header)?.into_iter();
    Ok(members
        .map(|(id, it)| FormerMember { id, role: NodeRole::from(it.role).into(), raft: it.raft.parse().ok() })
        .collect())
}

/// Applies the removals and additions that the state has seen since `stored`. A replayed log has no addresses.
pub(crate) fn update(stored: &[FormerMember], view: &View) -> Result<Vec<FormerMember>, StorageError> {
    let mut members = Vec::new();
    for member in stored {
        if !node::is_removed(view, member.id)? {
            members.push(member.clone());
        }
    }

    // Lower numbers are from before an earlier restore.
    let lowest = stored.iter().map(|member| member.id).min().unwrap_or(0);
    for row in view.range(&NODE, lowest..) {
        let (id, node) = row?;
        if node.state == NodeState::Allocated && stored.iter().all(|member| member.id != id) {
            members.push(FormerMember { id, role: node.role.into(), raft: None });
        }
    }
    Ok(members)
}
