//! Creates a new cluster with the data of an old one. It has other machines, node numbers that were never used, and its
//! own certificate authority. So members of the old cluster can't talk to it.
//!
//! One voter gets the data and bootstraps the cluster alone. The others join when they start. The caller provides
//! the data.

use crate::{
    BootstrapManifest, ClusterFile, ConfigError, ConfiguredRole, InitError, InitializedCluster, JoinManifest,
    NodeAddress, NodeSpec, ProvisionError, SealingKeys,
    bootstrap::{
        init::write_cluster_files,
        staging_dir::{StagingDir, create_private_dir},
    },
    config::file::edit_node_sections::{FileDraft, renumbered, without_sections},
    local_node::is_own_address,
    paths,
};
use data_encoding::HEXLOWER;
use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
};

/// The name of the data directory while the cluster is being created.
const DATA: &str = "data";

/// A member of the old cluster, according to its data.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
pub struct FormerMember {
    pub id: u64,
    pub role: ConfiguredRole,
    /// `None` if it was added after the last full backup, or never joined.
    pub raft: Option<NodeAddress>,
}

/// A new cluster that only lacks its data and its node numbers.
pub struct Rebootstrap {
    file: ClusterFile,
    text: String,
    staging: StagingDir,
    skipped: Vec<u64>,
    /// The voters that stay in the file, although the old cluster had removed their numbers.
    revived: Vec<u64>,
    is_dry_run: bool,
}

impl Rebootstrap {
    /// Reads the file of the new cluster. Its nodes may have any numbers.
    ///
    /// # Errors
    /// The file has an error, or its `data_dir` already has a cluster.
    pub fn prepare(config: &Path) -> Result<Rebootstrap, ProvisionError> {
        let file = ClusterFile::load(config)?;
        let text = crate::bounded_read::read_text(config).map_err(|e| InitError::io(config, e))?;
        let data_dir = file.data_dir();
        ensure_absent(&data_dir, ["ca".to_owned(), "admin".to_owned()].iter())?;
        let staging = StagingDir::open(&data_dir, &HEXLOWER.encode(&random::bytes::<8>()))?;
        create_private_dir(&staging.dir().join(DATA))?;
        Ok(Rebootstrap { file, text, staging, skipped: Vec::new(), revived: Vec::new(), is_dry_run: false })
    }

    /// # Errors
    /// The file describes a sandbox and the data is production's, or the other way round.
    pub fn ensure_sandbox_matches(&self, is_sandbox: bool) -> Result<(), ProvisionError> {
        Ok(self.file.ensure_sandbox_matches(is_sandbox)?)
    }

    /// Makes [`Rebootstrap::complete`] stop before it moves anything into place.
    pub fn dry_run(&mut self) {
        self.is_dry_run = true;
    }

    /// Leaves out the sections of nodes that the old cluster had `removed`, and checks the number of voters. Call this
    /// before [`Rebootstrap::first_voter`].
    ///
    /// A file that was written for the new cluster may use the number of a removed voter by chance. So voters stay if
    /// the file is valid with them, unless it is a valid cluster of several voters without them, too.
    ///
    /// An old file may lack voters among the `members`. They count too, because each gets an invitation.
    ///
    /// # Errors
    /// The number of voters is wrong either way.
    pub fn skip_removed(&mut self, removed: &[u64], members: &[FormerMember]) -> Result<(), ProvisionError> {
        let voters: Vec<u64> =
            self.nodes().filter(|(_, role)| *role == ConfiguredRole::Voter).map(|(id, _)| id).collect();
        let left = voters.iter().filter(|id| !removed.contains(id)).count();
        let keeps_voters = self.file.validate_bootstrap().is_ok() && ![3, 5].contains(&left);
        let unlisted =
            members.iter().filter(|it| it.role == ConfiguredRole::Voter && !self.keeps(it)).count();
        let is_completed = left > 0 && self.is_of_same_site(members) && [3, 5].contains(&(left + unlisted));
        if !keeps_voters && !is_completed && ![1, 3, 5].contains(&left) {
            let gone: Vec<String> = removed.iter().map(|id| format!("[node.{id}]")).collect();
            let gone = match gone.is_empty() {
                true => String::new(),
                false => format!(" (without {}, which the cluster had removed)", gone.join(", ")),
            };
            let reason = format!(
                "a new cluster needs 1, 3 or 5 voters, not {left}{gone}; add or delete a [node.N] section"
            );
            return Err(ConfigError::new(&self.file.path, None, "node", reason).into());
        }
        self.skipped = removed.iter().copied().filter(|id| !(keeps_voters && voters.contains(id))).collect();
        self.revived = removed.iter().copied().filter(|id| !self.skipped.contains(id)).collect();
        self.text = without_sections(&self.text, &self.skipped);
        self.file.nodes.retain(|id, _| !self.skipped.contains(id));
        Ok(())
    }

    /// Gives standbys and edges that have moved their last address. Returns a warning for each difference, and for each
    /// voter at the address of a removed one.
    ///
    /// Voters keep the file's address, because they get new machines in a recovery. So do all nodes unless the addresses
    /// `are_current`: those of a backup may be older than the file.
    pub fn follow_moves(&mut self, members: &[FormerMember], are_current: bool) -> Vec<String> {
        let mut warnings = Vec::new();
        if !self.is_of_same_site(members) {
            return warnings;
        }

        for (id, section) in self.file.nodes.iter().filter(|(id, _)| self.revived.contains(id)) {
            warnings.push(format!(
                "The old cluster had removed node {id}, but its section makes a new voter at {}. If that is a stolen \
                 machine, copy nothing to it: remove this voter, and add a node at another address.",
                section.addresses.raft
            ));
        }

        for member in members {
            let id = member.id;
            let Some((section, raft)) = self.file.nodes.get(&id).zip(member.raft.as_ref()) else { continue };
            if section.role != member.role || self.lists_address_of(member) {
                continue;
            }

            let listed = section.addresses.raft.clone();
            let mut moved = section.clone();
            moved.move_to(&raft.host());
            moved.addresses.raft = raft.clone();
            let text = without_sections(&self.text, &[id]) + &ClusterFile::section(id, &moved);
            if are_current
                && member.role != ConfiguredRole::Voter
                && let Ok(file) = ClusterFile::parse(&self.file.path, &text)
            {
                self.file = file;
                self.text = text;
                warnings
                    .push(format!("Node {id} had moved from {listed} to {raft}, and keeps that address."));
            } else {
                warnings.push(format!(
                    "The data has node {id} at {raft}, but it gets the file's address, {listed}."
                ));
            }
        }
        warnings
    }

    /// Whether a member of the old cluster has a section, under its number or its address.
    pub fn keeps(&self, member: &FormerMember) -> bool {
        self.file.nodes.get(&member.id).is_some_and(|node| node.role == member.role)
            || self.lists_address_of(member)
    }

    /// A file that shares no address with the old cluster is for another site, or for a practice copy.
    fn is_of_same_site(&self, members: &[FormerMember]) -> bool {
        members.iter().any(|member| self.lists_address_of(member))
    }

    fn lists_address_of(&self, member: &FormerMember) -> bool {
        self.file.nodes.values().any(|node| Some(&node.addresses.raft) == member.raft.as_ref())
    }

    /// Returns an empty directory for the data of the first node.
    pub fn data(&self) -> PathBuf {
        self.staging.dir().join(DATA)
    }

    /// A directory for temporary files, on the disk that gets the data.
    pub fn scratch(&self) -> PathBuf {
        self.staging.dir().to_owned()
    }

    /// Where the caller may create the directory [`paths::LOST_EVENTS`]. It moves into place with the others.
    pub fn lost_events(&self) -> PathBuf {
        self.staging.dir().join(paths::LOST_EVENTS)
    }

    /// The nodes with their numbers in the file.
    pub fn nodes(&self) -> impl Iterator<Item = (u64, ConfiguredRole)> {
        self.file.nodes.iter().map(|(id, node)| (*id, node.role))
    }

    /// The node that gets the data: its number in the file, and its address for peers. It is the voter on this machine,
    /// if there is one.
    pub fn first_voter(&self) -> (u64, NodeAddress) {
        let mut voters = self.file.nodes.iter().filter(|(_, node)| node.role == ConfiguredRole::Voter);
        let voter =
            voters.clone().find(|(_, node)| is_own_address(&node.addresses.raft)).or_else(|| voters.next());
        let (id, node) = voter.expect("a file that bootstraps a cluster has a voter");
        (*id, node.addresses.raft.clone())
    }

    /// Creates certificates and bundles for every node, changes the node numbers in the file, and moves everything into
    /// place. `first` is the new number of the node with the data. `numbers` has the old and the new one of each node.
    ///
    /// # Errors
    /// A directory exists, or the files can't be written.
    pub fn complete(
        self,
        first: u64,
        numbers: &BTreeMap<u64, u64>,
        keys: &SealingKeys,
    ) -> Result<InitializedCluster, ProvisionError> {
        let text = renumbered(&self.text, numbers);
        let file = ClusterFile::parse(&self.file.path, &text)?;
        if !file.nodes.keys().eq(numbers.values()) {
            let reason = "each node needs a section of its own that begins with the line [node.N]";
            return Err(ConfigError::new(&file.path, None, "node", reason).into());
        }

        let address = file.nodes[&first].addresses.raft.clone();
        let names: Vec<String> = ["ca".to_owned(), "admin".to_owned()]
            .into_iter()
            .chain(file.nodes.keys().map(|id| format!("node-{id}")))
            .chain(self.lost_events().exists().then(|| paths::LOST_EVENTS.to_owned()))
            .collect();
        ensure_absent(&file.data_dir(), names.iter())?;

        let (manifest, joining) = manifests(&file, first, address)?;
        write_cluster_files(self.staging.dir(), &manifest, &joining, keys)?;
        let node = paths::node_dir(self.staging.dir(), first);
        let path = node.join(&file.repository.name);
        durable::rename(self.data(), &path).map_err(|e| InitError::io(&path, e))?;

        let draft = FileDraft::write(&file.path, &text)?;
        let mut written = Vec::new();
        if !self.is_dry_run {
            draft.commit()?;
            written = self.staging.commit(&names)?;
        }

        Ok(InitializedCluster {
            cluster_id: manifest.cluster_id,
            written,
            skipped: self.skipped,
            config: file.path.clone(),
            data_dir: file.data_dir(),
            nodes: file.nodes.keys().copied().collect(),
            has_edges: file.has_edges(),
        })
    }
}

/// Decides which node bootstraps the cluster and which ones join it.
fn manifests(
    file: &ClusterFile,
    first: u64,
    address: NodeAddress,
) -> Result<(BootstrapManifest, BTreeMap<u64, JoinManifest>), InitError> {
    let all = file
        .nodes
        .iter()
        .map(|(id, node)| (*id, NodeSpec { role: node.role, addresses: node.addresses.clone() }));
    let (bootstrap_nodes, others): (BTreeMap<u64, NodeSpec>, BTreeMap<u64, NodeSpec>) =
        all.partition(|(id, _)| *id == first);
    let manifest = BootstrapManifest {
        cluster_id: HEXLOWER.encode(&random::bytes::<16>()),
        cluster_name: file.name.clone(),
        operator: None,
        recovery_key: None,
        repository: file.repository.clone(),
        node: bootstrap_nodes,
    };
    let contact = BTreeMap::from([(first, address)]);
    let joining = others.into_iter().map(|(id, node)| (id, JoinManifest { node, contact: contact.clone() }));
    Ok((manifest, joining.collect()))
}

/// # Errors
/// One of the names already exists in the data directory.
fn ensure_absent<'a>(data_dir: &Path, names: impl Iterator<Item = &'a String>) -> Result<(), InitError> {
    for path in names.map(|name| data_dir.join(name)) {
        if path.symlink_metadata().is_ok() {
            return Err(InitError::Exists(path));
        }
    }
    Ok(())
}
