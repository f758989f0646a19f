//! The files of `cluster replace-node`: a bundle for the new node, which takes over the old node's section.
//!
//! The bundle is delivered first, and names the node that it replaces. The section gets its new number last. So a run
//! that was interrupted can tell how far it came.

use crate::{
    BootstrapManifest, BundleError, ClusterFile, ConfigError, InitError, KeyFile, NodeAddress, PendingNode,
    ProvisionError, SealingKeys,
    bootstrap::{
        add_node::{find_local_keys, load_authority},
        staging_dir::{PUBLIC, StagingDir, write_new},
    },
    config::file::edit_node_sections::{FileDraft, renumbered},
    paths,
};
use std::{collections::BTreeMap, fs, path::Path};

/// A replacement that only lacks the number of the new node.
pub struct NodeReplacement {
    old: u64,
    pending: PendingNode,
}

impl NodeReplacement {
    /// Completes a replacement of `old` whose bundle exists. Returns the new node's number, or `None` if there is no
    /// such bundle. With `is_dry_run`, nothing is changed.
    ///
    /// # Errors
    /// The file can't be changed.
    pub fn resume(file: &ClusterFile, old: u64, is_dry_run: bool) -> Result<Option<u64>, ProvisionError> {
        let cluster_of = |dir: &Path| {
            BootstrapManifest::load(&dir.join(paths::BOOTSTRAP_MANIFEST)).ok().map(|of| of.cluster_id)
        };
        let cluster = cluster_of(&paths::ca_dir(&file.data_dir()));
        let successor = |dir: &Path| {
            let replaces = crate::bounded_read::read_text(&dir.join(paths::REPLACES)).ok()?;
            let id: u64 = dir.file_name()?.to_str()?.strip_prefix("node-")?.parse().ok()?;
            (replaces.trim() == old.to_string() && cluster_of(dir) == cluster).then_some(id)
        };
        let mut entries = fs::read_dir(file.data_dir()).into_iter().flatten().flatten();
        let Some(new) = entries.find_map(|entry| successor(&entry.path())) else { return Ok(None) };
        if file.nodes.contains_key(&old) {
            let draft = draft_renumbered(file, old, new)?;
            if !is_dry_run {
                draft.commit()?;
            }
        }
        Ok(Some(new))
    }

    /// Reads what the new bundle needs, and checks that everything can be written. `keys` is a file that `keys export`
    /// wrote. It may come from before a restore, so the caller compares [`NodeReplacement::keys`] with the cluster's.
    ///
    /// # Errors
    /// The file has no such node, a file is missing here, or a directory can't be written.
    pub fn prepare(
        file: &ClusterFile,
        old: u64,
        keys: Option<&Path>,
    ) -> Result<NodeReplacement, ProvisionError> {
        let Some(section) = file.nodes.get(&old).cloned() else {
            let known: Vec<String> = file.nodes.keys().map(u64::to_string).collect();
            let reason = format!("there is no [node.{old}]; known are {}", known.join(", "));
            return Err(BundleError::new(&file.path, reason).into());
        };
        file.ensure_edge_certificate(old)?;

        let (manifest, authority) = load_authority(file)?;
        let keys = match (section.role.holds_keys(), keys) {
            (false, _) => SealingKeys::default(),
            (true, Some(exported)) => KeyFile::load(exported)?.keys,
            (true, None) => find_local_keys(file, &manifest)?,
        };

        let pending =
            PendingNode { file: file.clone(), text: String::new(), manifest, authority, keys, section };
        let replacement = NodeReplacement { old, pending };
        let provisional = replacement.highest_node_id() + 1;
        replacement.stage(provisional, BTreeMap::new())?;
        Ok(replacement)
    }

    pub fn cluster_id(&self) -> &str {
        self.pending.cluster_id()
    }

    /// The highest node number in the local files.
    pub fn highest_node_id(&self) -> u64 {
        let entries = fs::read_dir(self.pending.data_dir()).into_iter().flatten().flatten();
        let numbers =
            entries.filter_map(|entry| entry.file_name().to_str()?.strip_prefix("node-")?.parse().ok());
        numbers.fold(self.pending.highest_node_id(), u64::max)
    }

    /// The keys that the new node gets.
    pub fn keys(&self) -> &SealingKeys {
        &self.pending.keys
    }

    /// Creates the bundle of node `new`, and gives it the old node's section.
    ///
    /// # Errors
    /// The files can't be written.
    pub fn complete(self, new: u64, contacts: BTreeMap<u64, NodeAddress>) -> Result<(), ProvisionError> {
        let (staging, draft) = self.stage(new, contacts)?;
        staging.commit(&[format!("node-{new}")])?;
        Ok(draft.commit()?)
    }

    fn stage(
        &self,
        new: u64,
        contacts: BTreeMap<u64, NodeAddress>,
    ) -> Result<(StagingDir, FileDraft), ProvisionError> {
        let file = &self.pending.file;
        let staging = StagingDir::open(&file.data_dir(), &format!("replace-{}", self.old))?;
        self.pending.write_bundle(staging.dir(), new, contacts)?;
        let dir = paths::node_dir(staging.dir(), new);
        write_new(&dir.join(paths::REPLACES), format!("{}\n", self.old).as_bytes(), PUBLIC)?;
        Ok((staging, draft_renumbered(file, self.old, new)?))
    }
}

/// Drafts the file in which the section of `old` belongs to `new`.
fn draft_renumbered(file: &ClusterFile, old: u64, new: u64) -> Result<FileDraft, ProvisionError> {
    let text = crate::bounded_read::read_text(&file.path).map_err(|e| InitError::io(&file.path, e))?;
    let text = renumbered(&text, &BTreeMap::from([(old, new)]));
    if ClusterFile::parse(&file.path, &text)?.nodes.get(&new) != file.nodes.get(&old) {
        let reason = format!("the node needs a section of its own that begins with the line [node.{old}]");
        return Err(ConfigError::new(&file.path, None, "node", reason).into());
    }
    Ok(FileDraft::write(&file.path, &text)?)
}
