//! `cluster add-node`: creates the bundle of a new node with the cluster's certificate authority, and adds its section
//! to `cluster.toml`.
//!
//! It checks everything first and only then asks the cluster for a node number, because a number can't be reused. The
//! caller asks for the number. The node joins when it starts.

use crate::{
    Address, Addresses, Bundle, BundleError, ClusterFile, ConfigError, Founder, Founding, Identity,
    InitError, Joining, NodeSection, Role, SealingKeys, Subject,
    authority::Authority,
    hint,
    init::certificates,
    key_file::read_keys,
    keys::private,
    layout,
    workshop::{PUBLIC, Workshop, directory, put, sync},
};
use std::{
    collections::BTreeMap,
    fmt, fs,
    io::Write,
    path::{Path, PathBuf},
};
use zeroize::Zeroizing;

/// A node that is ready to be added and only lacks its number.
pub struct Admission {
    pub(crate) file: ClusterFile,
    pub(crate) text: String,
    pub(crate) founding: Founding,
    pub(crate) authority: Authority,
    pub(crate) keys: SealingKeys,
    pub(crate) section: NodeSection,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Admitted {
    pub id: u64,
    pub role: Role,
    pub written: PathBuf,
    /// The file with the new section.
    pub config: PathBuf,
}

impl Admission {
    /// Reads the certificate authority, the list of founders and, unless the node is an edge, the sealing keys. These
    /// come from `keys`, a file that `keys export` wrote, or else from another node's directory on this machine.
    ///
    /// # Errors
    /// A file is missing here, or `cluster.toml` would not be valid with the new node.
    pub fn prepare(
        config: &Path,
        role: Role,
        addresses: Addresses,
        keys: Option<&Path>,
    ) -> Result<Admission, AdmissionError> {
        let file = ClusterFile::load(config)?;
        let section = NodeSection { role, addresses, epp_certificate: None, epp_key: None };
        let text = crate::small_file::text(config).map_err(|e| InitError::io(config, e))?;
        // Check the file with a provisional number. Mistakes such as a used address don't depend on it.
        let provisional = file.nodes.keys().max().map_or(1, |last| last + 1);
        ClusterFile::parse(config, &with_section(&text, provisional, &section))?;
        let (founding, authority) = authority(&file)?;
        let keys = match (role.holds_keys(), keys) {
            (false, _) => SealingKeys::default(),
            (true, Some(exported)) => read_keys(exported, &founding)?,
            (true, None) => keys_here(&file, &founding)?,
        };
        Ok(Admission { file, text, founding, authority, keys, section })
    }

    pub fn cluster_id(&self) -> &str {
        &self.founding.cluster_id
    }

    /// The highest node number in the local files.
    pub fn highest(&self) -> u64 {
        let listed = self.founding.node.keys().chain(self.file.nodes.keys());
        listed.copied().max().unwrap_or(0)
    }

    /// The directory with the nodes' directories.
    pub fn data_dir(&self) -> PathBuf {
        self.file.data_dir()
    }

    pub fn nodes(&self) -> impl Iterator<Item = u64> {
        self.file.nodes.keys().copied()
    }

    /// Creates the bundle of node `id`, completely or not at all, and adds the section to the file.
    ///
    /// # Errors
    /// The directory exists, or can't be written.
    pub fn complete(self, id: u64, contacts: BTreeMap<u64, Address>) -> Result<Admitted, AdmissionError> {
        let text = with_section(&self.text, id, &self.section);
        ClusterFile::parse(&self.file.path, &text)?;
        let written = self.file.node_dir(id);
        if written.symlink_metadata().is_ok() {
            return Err(InitError::Exists(written).into());
        }
        let work = Workshop::open(&self.file.data_dir(), &format!("node-{id}"))?;
        self.fill(work.dir(), id, contacts)?;
        work.deliver(&[format!("node-{id}")])?;
        append(&self.file.path, &text[self.text.len()..]).map_err(|e| InitError::io(&self.file.path, e))?;
        Ok(Admitted { id, role: self.section.role, written, config: self.file.path })
    }

    pub(crate) fn fill(
        &self,
        work: &Path,
        id: u64,
        contact: BTreeMap<u64, Address>,
    ) -> Result<(), AdmissionError> {
        let node = Founder { role: self.section.role, addresses: self.section.addresses.clone() };
        let internal = |e: toml::ser::Error| InitError::Internal(e.to_string());
        let dir = directory(&layout::node_dir(work, id))?;
        put(&dir.join(layout::FOUNDING), self.founding.to_toml().map_err(internal)?.as_bytes(), PUBLIC)?;
        let joining = Joining { node: node.clone(), contact };
        put(&dir.join(layout::JOINING), joining.to_toml().map_err(internal)?.as_bytes(), PUBLIC)?;
        let ca = layout::ca_dir(&self.file.data_dir()).join(layout::CA_CERTIFICATE);
        let ca = crate::small_file::bytes(&ca).map_err(|e| BundleError::unreadable(&ca, &e))?;
        put(&dir.join(layout::CA_CERTIFICATE), &ca, PUBLIC)?;
        let cluster_id = self.founding.cluster_id.clone();
        certificates(&dir, &self.authority, &Subject { cluster_id, identity: Identity::Node(id) }, &node)?;
        for (epoch, secret) in self.keys.by_epoch() {
            SealingKeys::store(&dir, *epoch, secret)?;
        }
        sync(&dir)?;
        // Find mistakes now instead of when the node starts.
        Bundle::load(&dir, id)?;
        Ok(())
    }
}

/// Loads the certificate authority and the list of founders from the data directory.
pub(crate) fn authority(file: &ClusterFile) -> Result<(Founding, Authority), BundleError> {
    let dir = layout::ca_dir(&file.data_dir());
    let founding = Founding::load(&dir.join(layout::FOUNDING))?;
    let key = dir.join(layout::CA_KEY);
    private(&key)?;
    let pem =
        crate::small_file::text(&key).map(Zeroizing::new).map_err(|e| BundleError::unreadable(&key, &e))?;
    let authority = Authority::load(&founding.cluster_name, &founding.cluster_id, &pem)
        .map_err(|e| BundleError::new(&key, format!("is not the key of a certificate authority: {e}")))?;
    Ok((founding, authority))
}

/// Looks for sealing keys in the local nodes' directories. Uses the node that has the most.
pub(crate) fn keys_here(file: &ClusterFile, founding: &Founding) -> Result<SealingKeys, BundleError> {
    let (mut best, mut damage) = (SealingKeys::default(), None);
    for dir in file.nodes.keys().map(|id| file.node_dir(*id)) {
        let Ok(of) = Founding::load(&dir.join(layout::FOUNDING)) else { continue };
        if of.cluster_id != founding.cluster_id {
            continue;
        }
        // A damaged directory must not hide a sound one.
        let Ok(keys) = SealingKeys::of_node(&dir).map_err(|e| damage = Some(e)) else { continue };
        if keys.by_epoch().len() > best.by_epoch().len() {
            best = keys;
        }
    }
    if best.is_empty() {
        let why = "has no node with sealing keys, but the new node needs them; run `namingo-admin keys export namingo.keys` \
                   on a machine with such a node, and pass the file with --keys";
        return Err(damage.unwrap_or_else(|| BundleError::new(&file.data_dir(), why)));
    }
    Ok(best)
}

/// Appends a section to the text of the file. The existing text does not change.
fn with_section(text: &str, id: u64, section: &NodeSection) -> String {
    let end = if text.is_empty() || text.ends_with('\n') { "" } else { "\n" };
    let added = "# Added by `cluster add-node`.";
    format!("{text}{end}\n{added}{}", ClusterFile::section(id, section))
}

fn append(path: &Path, text: &str) -> std::io::Result<()> {
    let mut file = fs::OpenOptions::new().append(true).open(path)?;
    file.write_all(text.as_bytes())?;
    file.sync_all()
}

impl fmt::Display for Admitted {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (id, written, config) = (self.id, self.written.display(), self.config.display());
        writeln!(f, "Node {id} ({}): created {written}, and added [node.{id}] to {config}.", self.role)?;
        writeln!(
            f,
            "Copy both to the machine of node {id} (the directory with mode 0700), then start it there:"
        )?;
        writeln!(f, "  namingo-node run --config {} --id {id}", hint::quote(&self.config))?;
        let data_dir = hint::quote(self.written.parent().unwrap_or(&self.written));
        writeln!(
            f,
            "It joins automatically. `namingo-admin --data-dir {data_dir} --node {id} cluster status` shows when it has \
             caught up."
        )
    }
}

#[derive(Debug)]
pub enum AdmissionError {
    Config(ConfigError),
    Bundle(BundleError),
    Init(InitError),
}

impl From<ConfigError> for AdmissionError {
    fn from(e: ConfigError) -> AdmissionError {
        AdmissionError::Config(e)
    }
}

impl From<BundleError> for AdmissionError {
    fn from(e: BundleError) -> AdmissionError {
        AdmissionError::Bundle(e)
    }
}

impl From<InitError> for AdmissionError {
    fn from(e: InitError) -> AdmissionError {
        AdmissionError::Init(e)
    }
}

impl fmt::Display for AdmissionError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            AdmissionError::Config(e) => e.fmt(f),
            AdmissionError::Bundle(e) => e.fmt(f),
            AdmissionError::Init(e) => e.fmt(f),
        }
    }
}

impl std::error::Error for AdmissionError {}
