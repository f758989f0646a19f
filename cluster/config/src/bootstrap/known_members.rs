//! `members.toml`: a copy of the membership beside the log. A node needs its peers just when its state is damaged.

use super::{
    manifest_checksum,
    staging_dir::{PUBLIC, replace_file},
};
use crate::{ClusterFile, ConfiguredRole, InitError, bounded_read::read_text, paths};
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    io,
    path::Path,
};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownMembers {
    pub cluster_id: String,
    pub removed: BTreeSet<u64>,
    pub node: BTreeMap<u64, KnownMember>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownMember {
    pub role: ConfiguredRole,
    /// Where its peers reach it.
    pub raft: String,
}

impl KnownMembers {
    /// Reads the file in the directory of the log. It has no members if it is missing, damaged or of another cluster.
    pub fn load(dir: &Path, cluster_id: &str) -> KnownMembers {
        KnownMembers::read(dir).filter(|found| found.cluster_id == cluster_id).unwrap_or_default()
    }

    /// The same for any cluster.
    pub fn read(dir: &Path) -> Option<KnownMembers> {
        let text = read_text(&dir.join(paths::MEMBERS)).ok()?;
        toml::from_str(manifest_checksum::strip(&text)?).ok()
    }

    /// # Errors
    /// The file can't be written. The old one then stays.
    pub fn save(&self, dir: &Path) -> Result<(), InitError> {
        let path = dir.join(paths::MEMBERS);
        let text = toml::to_string(self).map_err(|e| InitError::io(&path, io::Error::other(e)))?;
        let text =
            manifest_checksum::prepend(&format!("# The node keeps this file current. Do not edit.\n{text}"));
        replace_file(&path, text.as_bytes(), PUBLIC)
    }

    /// The voters and standbys other than `own`, with their addresses. `file` adds those that came or moved while the
    /// node was down. A node that either list calls an edge is left out: edges run anywhere.
    pub fn repair_sources(&self, file: &ClusterFile, own: u64) -> Vec<(u64, String)> {
        let known = self.node.iter().map(|(id, member)| (*id, member.role, member.raft.clone()));
        let listed = file.nodes.iter().map(|(id, node)| (*id, node.role, node.addresses.raft.to_string()));
        let (edges, others): (Vec<_>, Vec<_>) =
            known.chain(listed).partition(|(_, role, _)| *role == ConfiguredRole::Edge);

        let is_trusted =
            |id: u64| id != own && !self.removed.contains(&id) && edges.iter().all(|edge| edge.0 != id);
        let sources = others.into_iter().filter(|(id, ..)| is_trusted(*id)).map(|(id, _, raft)| (id, raft));
        Vec::from_iter(sources.collect::<BTreeSet<_>>())
    }

    /// How the sections of `file` are outdated, as phrases such as "lacks node 3". A node that has yet to join is not.
    pub fn differences(&self, file: &ClusterFile) -> Vec<String> {
        let members = self.node.iter().filter_map(|(id, member)| match file.nodes.get(id) {
            None => Some(format!("lacks node {id}")),
            Some(listed) if listed.role != member.role => Some(format!("has another role for node {id}")),
            Some(listed) if listed.addresses.raft.to_string() != member.raft => {
                Some(format!("has another address for node {id}"))
            }
            Some(_) => None,
        });
        let removed = self.removed.iter().filter(|id| file.nodes.contains_key(*id));
        members.chain(removed.map(|id| format!("lists the removed node {id}"))).collect()
    }
}
