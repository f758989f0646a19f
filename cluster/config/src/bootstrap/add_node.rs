//! `cluster add-node`: creates the bundle of a new node with the cluster's certificate authority, and adds its section
//! to `cluster.toml`.
//!
//! It checks everything first and only then asks the cluster for a node number, because a number can't be reused. The
//! caller asks for the number. The node joins when it starts.

use crate::{
    BootstrapManifest, BundleError, CertificateSubject, ClusterFile, ConfigError, ConfiguredRole,
    EDGE_FILE_NOTE, InitError, JoinManifest, NodeAddress, NodeAddresses, NodeBundle, NodeSection, NodeSpec,
    PeerIdentity, SealingKeys,
    bootstrap::{
        init::write_certificates,
        staging_dir::{PUBLIC, StagingDir, create_private_dir, write_new},
    },
    command_hint, paths,
    pki::{
        certificate_authority::CertificateAuthority, sealing_key_export::read_keys,
        sealing_keys::ensure_private,
    },
};
use std::{
    collections::BTreeMap,
    fmt,
    io::Write,
    path::{Path, PathBuf},
};
use zeroize::Zeroizing;

/// A node that is ready to be added and only lacks its number.
pub struct PendingNode {
    pub(crate) file: ClusterFile,
    pub(crate) text: String,
    pub(crate) manifest: BootstrapManifest,
    pub(crate) authority: CertificateAuthority,
    pub(crate) keys: SealingKeys,
    pub(crate) section: NodeSection,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AddedNode {
    pub id: u64,
    pub role: ConfiguredRole,
    pub written: PathBuf,
    /// The file with the new section.
    pub config: PathBuf,
}

impl PendingNode {
    /// Reads the certificate authority, the bootstrap manifest and, unless the node is an edge, the sealing keys. These
    /// come from `keys`, a file that `keys export` wrote, or else from another node's directory on this machine.
    ///
    /// # Errors
    /// A file is missing here, or `cluster.toml` would not be valid with the new node.
    pub fn prepare(
        config: &Path,
        role: ConfiguredRole,
        addresses: NodeAddresses,
        keys: Option<&Path>,
    ) -> Result<PendingNode, ProvisionError> {
        let section = NodeSection {
            role,
            addresses,
            epp_certificate: None,
            epp_key: None,
            local_checks_ms: None,
            placement: crate::Placement::default(),
            https: crate::HttpsConfig::default(),
        };
        PendingNode::prepare_section(config, section, keys)
    }

    /// As [`PendingNode::prepare`], for a node with HTTPS or certificates of its own.
    pub fn prepare_section(
        config: &Path,
        section: NodeSection,
        keys: Option<&Path>,
    ) -> Result<PendingNode, ProvisionError> {
        let file = ClusterFile::load(config)?;
        let text = crate::bounded_read::read_text(config).map_err(|e| InitError::io(config, e))?;
        // Check the file with a provisional number. Errors such as a used address don't depend on it.
        let provisional = file.nodes.keys().max().map_or(1, |last| last + 1);
        ClusterFile::parse(config, &with_section(&text, provisional, &section))?
            .ensure_edge_certificate(provisional)?;

        let (manifest, authority) = load_authority(&file)?;
        let keys = match (section.role.holds_keys(), keys) {
            (false, _) => SealingKeys::default(),
            (true, Some(exported)) => read_keys(exported, &manifest)?,
            (true, None) => find_local_keys(&file, &manifest)?,
        };

        Ok(PendingNode { file, text, manifest, authority, keys, section })
    }

    pub fn cluster_id(&self) -> &str {
        &self.manifest.cluster_id
    }

    /// The highest node number in the local files.
    pub fn highest_node_id(&self) -> u64 {
        let listed = self.manifest.node.keys().chain(self.file.nodes.keys());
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
    pub fn complete(
        self,
        id: u64,
        contacts: BTreeMap<u64, NodeAddress>,
    ) -> Result<AddedNode, ProvisionError> {
        let text = with_section(&self.text, id, &self.section);
        ClusterFile::parse(&self.file.path, &text)?;
        let written = self.file.node_dir(id);
        if written.symlink_metadata().is_ok() {
            return Err(InitError::Exists(written).into());
        }
        let staging = StagingDir::open(&self.file.data_dir(), &format!("node-{id}"))?;
        self.write_bundle(staging.dir(), id, contacts)?;
        staging.commit(&[format!("node-{id}")])?;
        append(&self.file.path, &text[self.text.len()..]).map_err(|e| InitError::io(&self.file.path, e))?;
        Ok(AddedNode { id, role: self.section.role, written, config: self.file.path })
    }

    pub(crate) fn write_bundle(
        &self,
        staging: &Path,
        id: u64,
        contact: BTreeMap<u64, NodeAddress>,
    ) -> Result<(), ProvisionError> {
        let node = NodeSpec { role: self.section.role, addresses: self.section.addresses.clone() };
        let internal = |e: toml::ser::Error| InitError::Internal(e.to_string());

        let dir = create_private_dir(&paths::node_dir(staging, id))?;
        write_new(
            &dir.join(paths::BOOTSTRAP_MANIFEST),
            self.manifest.to_toml().map_err(internal)?.as_bytes(),
            PUBLIC,
        )?;
        let joining = JoinManifest { node: node.clone(), contact };
        write_new(&dir.join(paths::JOIN_MANIFEST), joining.to_toml().map_err(internal)?.as_bytes(), PUBLIC)?;

        let ca = paths::ca_dir(&self.file.data_dir()).join(paths::CA_CERTIFICATE);
        let ca = crate::bounded_read::read_bytes(&ca).map_err(|e| BundleError::unreadable(&ca, &e))?;
        write_new(&dir.join(paths::CA_CERTIFICATE), &ca, PUBLIC)?;
        let cluster_id = self.manifest.cluster_id.clone();
        write_certificates(
            &dir,
            &self.authority,
            &CertificateSubject { cluster_id, identity: PeerIdentity::Node(id) },
            &node,
        )?;

        for (epoch, secret) in self.keys.by_epoch() {
            SealingKeys::store(&dir, *epoch, secret)?;
        }

        // Find errors now instead of when the node starts.
        NodeBundle::load(&dir, id)?;
        Ok(())
    }
}

/// Loads the certificate authority and the bootstrap manifest from the data directory.
pub(crate) fn load_authority(
    file: &ClusterFile,
) -> Result<(BootstrapManifest, CertificateAuthority), BundleError> {
    let dir = paths::ca_dir(&file.data_dir());
    let key = dir.join(paths::CA_KEY);
    if let Some(missing) = [&dir, &key].into_iter().find(|path| !path.try_exists().unwrap_or(true)) {
        let reason = "is missing; run this on the machine with the certificate authority, or copy it here";
        return Err(BundleError::new(missing, reason));
    }

    let manifest = BootstrapManifest::load(&dir.join(paths::BOOTSTRAP_MANIFEST))?;
    ensure_private(&key)?;
    let pem = crate::bounded_read::read_text(&key)
        .map(Zeroizing::new)
        .map_err(|e| BundleError::unreadable(&key, &e))?;
    let authority = CertificateAuthority::load(&manifest.cluster_name, &manifest.cluster_id, &pem)
        .map_err(|e| BundleError::new(&key, format!("is not the key of a certificate authority: {e}")))?;
    Ok((manifest, authority))
}

/// Looks for sealing keys in the local nodes' directories. Uses the node that has the most.
pub(crate) fn find_local_keys(
    file: &ClusterFile,
    manifest: &BootstrapManifest,
) -> Result<SealingKeys, BundleError> {
    let mut best = SealingKeys::default();
    let mut damage = None;
    for dir in file.nodes.keys().map(|id| file.node_dir(*id)) {
        let Ok(of) = BootstrapManifest::load(&dir.join(paths::BOOTSTRAP_MANIFEST)) else { continue };
        if of.cluster_id != manifest.cluster_id {
            continue;
        }
        // A damaged directory must not hide a sound one.
        let Ok(keys) = SealingKeys::load_verified(&dir).map_err(|e| damage = Some(e)) else { continue };
        if keys.by_epoch().len() > best.by_epoch().len() {
            best = keys;
        }
    }
    if best.is_empty() {
        let reason = "has no node with sealing keys, but the new node needs them; run `namingo-admin keys export namingo.keys` \
                   on a machine with such a node, and pass the file with --keys";
        return Err(damage.unwrap_or_else(|| BundleError::new(&file.data_dir(), reason)));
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
    let mut file = durable::FileWriter::append(path)?;
    file.write_all(text.as_bytes())?;
    file.finish()
}

impl fmt::Display for AddedNode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let id = self.id;
        let written = self.written.display();
        let config = self.config.display();
        writeln!(f, "Node {id} ({}): created {written}, and added [node.{id}] to {config}.", self.role)?;
        if self.role.holds_keys() {
            writeln!(f, "Copy both to the machine of node {id} (the directory with mode 0700).")?;
        } else {
            writeln!(f, "Copy the directory to the machine of node {id}, with mode 0700.\n{EDGE_FILE_NOTE}")?;
        }
        writeln!(f, "Then start it there:")?;
        writeln!(f, "  namingo-node run --config {} --id {id}", command_hint::quote(&self.config))?;
        writeln!(f, "Instead of copying, `cluster invite {id}` lets the machine fetch its files.")?;
        let data_dir = command_hint::quote(self.written.parent().unwrap_or(&self.written));
        writeln!(
            f,
            "It joins automatically. `namingo-admin --data-dir {data_dir} --node {id} cluster status` shows when it has \
             caught up."
        )
    }
}

/// Why the files of a node or a user could not be created.
#[derive(Debug, thiserror::Error)]
pub enum ProvisionError {
    #[error(transparent)]
    Config(#[from] ConfigError),
    #[error(transparent)]
    Bundle(#[from] BundleError),
    #[error(transparent)]
    Init(#[from] InitError),
}
