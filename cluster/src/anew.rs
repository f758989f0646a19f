//! Creates a new cluster with the data of an old one. It has other machines, node numbers that were never used, and its
//! own certificate authority. So members of the old cluster can't talk to it.
//!
//! The first voter gets the data and founds the cluster alone. The others join when they start. The caller provides the
//! data.

use crate::{
    Address, AdmissionError, ClusterFile, ConfigError, Founder, Founding, InitError, Initialized, Joining,
    Role, SealingKeys,
    file::edit::{Draft, renumbered, without},
    init::{fill, hex, random},
    layout,
    workshop::{Workshop, directory, sync},
};
use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
};

/// The name of the data directory while the cluster is being created.
const DATA: &str = "data";

/// A new cluster that only lacks its data and its node numbers.
pub struct Anew {
    file: ClusterFile,
    text: String,
    work: Workshop,
    skipped: Vec<u64>,
    is_dry_run: bool,
}

impl Anew {
    /// Reads the file of the new cluster. Its nodes may have any numbers.
    ///
    /// # Errors
    /// The file has a mistake, or its `data_dir` already has a cluster.
    pub fn prepare(config: &Path) -> Result<Anew, AdmissionError> {
        let file = ClusterFile::load(config)?;
        let text = crate::small_file::text(config).map_err(|e| InitError::io(config, e))?;
        let data_dir = file.data_dir();
        free(&data_dir, ["ca".to_owned(), "admin".to_owned()].iter())?;
        let work = Workshop::open(&data_dir, &hex(&random::<8>()?))?;
        directory(&work.dir().join(DATA))?;
        Ok(Anew { file, text, work, skipped: Vec::new(), is_dry_run: false })
    }

    /// Makes [`Anew::complete`] stop before it moves anything into place.
    pub fn dry_run(&mut self) {
        self.is_dry_run = true;
    }

    /// Leaves out the sections of nodes that the old cluster had `removed`, and checks the number of voters. Call this
    /// before [`Anew::first`].
    ///
    /// A file that was written for the new cluster may use the number of a removed voter by chance. So voters stay if
    /// the file is valid with them, unless it is a valid cluster of several voters without them, too.
    ///
    /// # Errors
    /// The number of voters is wrong either way.
    pub fn skip(&mut self, removed: &[u64]) -> Result<(), AdmissionError> {
        let voters: Vec<u64> =
            self.nodes().filter(|(_, role)| *role == Role::Voter).map(|(id, _)| id).collect();
        let left = voters.iter().filter(|id| !removed.contains(id)).count();
        let keeps_voters = self.file.founds().is_ok() && ![3, 5].contains(&left);
        if !keeps_voters && ![1, 3, 5].contains(&left) {
            let gone: Vec<String> = removed.iter().map(|id| format!("[node.{id}]")).collect();
            let gone = match gone.is_empty() {
                true => String::new(),
                false => format!(" (without {}, which the cluster had removed)", gone.join(", ")),
            };
            let why = format!(
                "a new cluster needs 1, 3 or 5 voters, not {left}{gone}; add or delete a [node.N] section"
            );
            return Err(ConfigError::new(&self.file.path, None, "node", why).into());
        }
        self.skipped = removed.iter().copied().filter(|id| !(keeps_voters && voters.contains(id))).collect();
        self.text = without(&self.text, &self.skipped);
        self.file.nodes.retain(|id, _| !self.skipped.contains(id));
        Ok(())
    }

    /// Returns an empty directory for the data of the first node.
    pub fn data(&self) -> PathBuf {
        self.work.dir().join(DATA)
    }

    /// The nodes with their numbers in the file.
    pub fn nodes(&self) -> impl Iterator<Item = (u64, Role)> {
        self.file.nodes.iter().map(|(id, node)| (*id, node.role))
    }

    /// The node that gets the data: its number in the file, and its address for peers.
    pub fn first(&self) -> (u64, Address) {
        let voter = self.file.nodes.iter().find(|(_, node)| node.role == Role::Voter);
        let (id, node) = voter.expect("a file that founds a cluster has a voter");
        (*id, node.addresses.raft.clone())
    }

    /// Creates certificates and bundles for every node, changes the node numbers in the file, and moves everything into
    /// place. `numbers` has the old and the new number of each node.
    ///
    /// # Errors
    /// A directory exists, or the files can't be written.
    pub fn complete(
        self,
        numbers: &BTreeMap<u64, u64>,
        keys: &SealingKeys,
    ) -> Result<Initialized, AdmissionError> {
        let text = renumbered(&self.text, numbers);
        let file = ClusterFile::parse(&self.file.path, &text)?;
        if !file.nodes.keys().eq(numbers.values()) {
            let why = "each node needs a section of its own that begins with the line [node.N]";
            return Err(ConfigError::new(&file.path, None, "node", why).into());
        }
        let (first, address) = self.first();
        let first = numbers[&first];
        let names: Vec<String> = ["ca".to_owned(), "admin".to_owned()]
            .into_iter()
            .chain(file.nodes.keys().map(|id| format!("node-{id}")))
            .collect();
        free(&file.data_dir(), names.iter())?;
        let (founding, joining) = roles(&file, first, address)?;
        fill(self.work.dir(), &founding, &joining, keys)?;
        let node = layout::node_dir(self.work.dir(), first);
        let place = node.join(&file.repository.name);
        fs::rename(self.data(), &place).map_err(|e| InitError::io(&place, e))?;
        sync(&node)?;
        let draft = Draft::write(&file.path, &text)?;
        let mut written = Vec::new();
        if !self.is_dry_run {
            draft.commit()?;
            written = self.work.deliver(&names)?;
        }
        Ok(Initialized {
            cluster_id: founding.cluster_id,
            written,
            skipped: self.skipped,
            config: file.path.clone(),
            data_dir: file.data_dir(),
            nodes: file.nodes.keys().copied().collect(),
        })
    }
}

/// Decides who founds the cluster and who joins it.
fn roles(
    file: &ClusterFile,
    first: u64,
    address: Address,
) -> Result<(Founding, BTreeMap<u64, Joining>), InitError> {
    let all = file
        .nodes
        .iter()
        .map(|(id, node)| (*id, Founder { role: node.role, addresses: node.addresses.clone() }));
    let (founder, others): (BTreeMap<u64, Founder>, BTreeMap<u64, Founder>) =
        all.partition(|(id, _)| *id == first);
    let founding = Founding {
        cluster_id: hex(&random::<16>()?),
        cluster_name: file.name.clone(),
        operator: None,
        repository: file.repository.clone(),
        node: founder,
    };
    let contact = BTreeMap::from([(first, address)]);
    let joining = others.into_iter().map(|(id, node)| (id, Joining { node, contact: contact.clone() }));
    Ok((founding, joining.collect()))
}

/// # Errors
/// One of the names already exists in the data directory.
fn free<'a>(data_dir: &Path, names: impl Iterator<Item = &'a String>) -> Result<(), InitError> {
    for place in names.map(|name| data_dir.join(name)) {
        if place.symlink_metadata().is_ok() {
            return Err(InitError::Exists(place));
        }
    }
    Ok(())
}
