//! `cluster init`: creates the certificate authority, the administrator's certificate, the recovery key and a bundle
//! for each node.
//!
//! All files are written and synced in a temporary directory and then moved into place. So a failure leaves nothing
//! behind. Existing files are never overwritten, because lost sealing keys can't be made again.

use crate::{
    BootstrapManifest, BundleError, CertificateSubject, ClusterFile, ConfigError, EDGE_FILE_NOTE,
    JoinManifest, KeyFile, NodeAddress, NodeAddresses, NodeSpec, PeerIdentity, RecoveryKeyPair, SealingKeys,
    bootstrap::staging_dir::{PRIVATE, PUBLIC, StagingDir, create_private_dir, write_new},
    command_hint, paths,
    pki::{
        certificate_authority::{CertificateAuthority, CertificatePurpose},
        pem_pair::PemPair,
        sealing_keys::SECRET_LEN,
    },
};
use data_encoding::HEXLOWER;
use std::{
    collections::BTreeMap,
    fmt, io,
    net::IpAddr,
    path::{Path, PathBuf},
};

/// The first administrator, as its certificate names it.
pub const OPERATOR: &str = "operator";

/// What `cluster init` created.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InitializedCluster {
    pub cluster_id: String,
    /// The cluster's file.
    pub config: PathBuf,
    pub data_dir: PathBuf,
    /// The new directories and files, `ca` first.
    pub written: Vec<PathBuf>,
    pub nodes: Vec<u64>,
    pub has_edges: bool,
    /// Nodes that an earlier cluster had removed, and whose sections were dropped from the file.
    pub skipped: Vec<u64>,
}

/// Creates certificates, keys and bundles for every node in the file, inside its data directory.
///
/// # Errors
/// A directory exists already, the files can't be written, or there are no random numbers. Nothing is left behind.
pub fn init(file: &ClusterFile) -> Result<InitializedCluster, InitError> {
    file.validate_bootstrap().map_err(InitError::Config)?;
    file.nodes.keys().try_for_each(|id| file.ensure_edge_certificate(*id)).map_err(InitError::Config)?;

    let data_dir = file.data_dir();
    let mut names = vec!["ca".to_owned(), "admin".to_owned()];
    names.extend(file.nodes.keys().map(|id| format!("node-{id}")));
    names.push(paths::RECOVERY_KEYS.to_owned());
    for name in &names {
        let path = data_dir.join(name);
        if path.symlink_metadata().is_ok() {
            return Err(InitError::Exists(path));
        }
    }

    let recovery_key = RecoveryKeyPair::generate().ok_or(InitError::NoRandomness)?;
    let manifest = new_manifest(file, &recovery_key)?;
    let staging = StagingDir::open(&data_dir, &HEXLOWER.encode(&random::bytes::<8>()))?;
    let mut keys = SealingKeys::default();
    keys.insert(1, random::bytes::<SECRET_LEN>());
    write_cluster_files(staging.dir(), &manifest, &BTreeMap::new(), &keys)?;
    let key_file =
        KeyFile { cluster_id: manifest.cluster_id.clone(), keys, recovery_key: Some(recovery_key) };
    key_file.write(&staging.dir().join(paths::RECOVERY_KEYS)).map_err(InitError::Keys)?;

    Ok(InitializedCluster {
        cluster_id: manifest.cluster_id,
        written: staging.commit(&names)?,
        skipped: Vec::new(),
        config: file.path.clone(),
        data_dir,
        nodes: file.nodes.keys().copied().collect(),
        has_edges: file.has_edges(),
    })
}

fn new_manifest(file: &ClusterFile, recovery_key: &RecoveryKeyPair) -> Result<BootstrapManifest, InitError> {
    let cluster_id = HEXLOWER.encode(&random::bytes::<16>());
    let node = file
        .nodes
        .iter()
        .map(|(id, node)| (*id, NodeSpec { role: node.role, addresses: node.addresses.clone() }))
        .collect();
    let cluster_name = file.name.clone();
    let repository = file.repository.clone();
    let recovery_key = Some(recovery_key.public.to_string());
    Ok(BootstrapManifest { cluster_id, cluster_name, operator: None, recovery_key, repository, node })
}

/// Creates the files of all bootstrap nodes, and of the nodes that join them.
pub(crate) fn write_cluster_files(
    staging: &Path,
    manifest: &BootstrapManifest,
    joining: &BTreeMap<u64, JoinManifest>,
    secrets: &SealingKeys,
) -> Result<(), InitError> {
    let (authority, ca_pem) = CertificateAuthority::new(&manifest.cluster_name, &manifest.cluster_id)?;
    let ca = ca_pem.certificate.as_str();
    let subject = |identity| CertificateSubject { cluster_id: manifest.cluster_id.clone(), identity };

    // This certificate is issued first, because every copy of the manifest records its fingerprint.
    let admin =
        authority.issue(&CertificatePurpose::Admin(&subject(PeerIdentity::Admin(OPERATOR.into()))))?;
    let manifest = BootstrapManifest { operator: Some(admin.fingerprint()?), ..manifest.clone() };
    let manifest_text = manifest.to_toml().map_err(|e| InitError::Internal(e.to_string()))?;

    let dir = create_private_dir(&paths::ca_dir(staging))?;
    write_new(&dir.join(paths::CA_CERTIFICATE), ca.as_bytes(), PUBLIC)?;
    write_new(&dir.join(paths::CA_KEY), ca_pem.key.as_bytes(), PRIVATE)?;
    write_new(&dir.join(paths::BOOTSTRAP_MANIFEST), manifest_text.as_bytes(), PUBLIC)?;

    let dir = create_private_dir(&paths::admin_dir(staging))?;
    write_pair(&dir, paths::ADMIN_CERTIFICATE, paths::ADMIN_KEY, &admin)?;
    write_new(&dir.join(paths::CA_CERTIFICATE), ca.as_bytes(), PUBLIC)?;

    let joins = joining.iter().map(|(id, joining)| (id, &joining.node));
    for (id, spec) in manifest.node.iter().chain(joins) {
        let dir = create_private_dir(&paths::node_dir(staging, *id))?;
        write_new(&dir.join(paths::BOOTSTRAP_MANIFEST), manifest_text.as_bytes(), PUBLIC)?;
        write_new(&dir.join(paths::CA_CERTIFICATE), ca.as_bytes(), PUBLIC)?;
        write_certificates(&dir, &authority, &subject(PeerIdentity::Node(*id)), spec)?;
        if let Some(joining) = joining.get(id) {
            let text = joining.to_toml().map_err(|e| InitError::Internal(e.to_string()))?;
            write_new(&dir.join(paths::JOIN_MANIFEST), text.as_bytes(), PUBLIC)?;
        }
        if spec.role.holds_keys() {
            for (epoch, secret) in secrets.by_epoch() {
                SealingKeys::store(&dir, *epoch, secret).map_err(InitError::Keys)?;
            }
        }
    }
    Ok(())
}

pub(crate) fn write_certificates(
    dir: &Path,
    authority: &CertificateAuthority,
    subject: &CertificateSubject,
    spec: &NodeSpec,
) -> Result<(), InitError> {
    write_node_certificate(dir, authority, subject, &spec.addresses)?;
    let Some(addresses) = &epp_addresses(&spec.addresses) else { return Ok(()) };
    let epp = authority.issue(&CertificatePurpose::Epp { names: &["localhost".to_owned()], addresses })?;
    write_pair(dir, paths::EPP_CERTIFICATE, paths::EPP_KEY, &epp)
}

/// Writes the certificate that a node presents to its peers and to administrators.
pub(crate) fn write_node_certificate(
    dir: &Path,
    authority: &CertificateAuthority,
    subject: &CertificateSubject,
    addresses: &NodeAddresses,
) -> Result<(), InitError> {
    let addresses = peer_addresses(addresses);
    let node = authority.issue(&CertificatePurpose::Node { subject, addresses: &addresses })?;
    write_pair(dir, paths::NODE_CERTIFICATE, paths::NODE_KEY, &node)
}

/// The addresses in a node's own certificate.
pub(crate) fn peer_addresses(addresses: &NodeAddresses) -> Vec<IpAddr> {
    let mut all: Vec<IpAddr> =
        [&addresses.raft, &addresses.admin].into_iter().filter_map(NodeAddress::ip).collect();
    all.dedup();
    all
}

/// The addresses in its test certificate for EPP. `None`: it needs none.
pub(crate) fn epp_addresses(addresses: &NodeAddresses) -> Option<Vec<IpAddr>> {
    let address = addresses.epp?.ip();
    Some(if address.is_unspecified() { Vec::new() } else { vec![address] })
}

pub(crate) fn write_pair(dir: &Path, certificate: &str, key: &str, pem: &PemPair) -> Result<(), InitError> {
    write_new(&dir.join(certificate), pem.certificate.as_bytes(), PUBLIC)?;
    write_new(&dir.join(key), pem.key.as_bytes(), PRIVATE)
}

impl InitializedCluster {
    /// Tells the operator of a new registry what to do with its recovery key.
    pub fn recovery_key_note(&self) -> String {
        format!(
            "Move the recovery key, {}, to offline storage now. Without it, nobody can restore a backup.",
            self.data_dir.join(paths::RECOVERY_KEYS).display()
        )
    }
}

impl fmt::Display for InitializedCluster {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "Cluster {} is prepared in {}:", self.cluster_id, self.data_dir.display())?;
        writeln!(
            f,
            "  ca/       the certificate authority. Keep it offline: its key can add nodes and administrators."
        )?;
        writeln!(
            f,
            "  admin/    the administrator's certificate, to manage the cluster from other machines."
        )?;
        for id in &self.nodes {
            let name = format!("node-{id}/");
            writeln!(f, "  {name:<9} certificate, keys and bootstrap manifest for node {id}.")?;
        }

        writeln!(f, "{}", self.recovery_key_note())?;

        writeln!(
            f,
            "Copy {} and node-N/ (owned by the node's user, mode 0700) to the machine of node N,",
            self.config.display()
        )?;
        writeln!(f, "into the same data_dir, then start each of them:")?;
        for id in &self.nodes {
            writeln!(f, "  namingo-node run --config {} --id {id}", command_hint::quote(&self.config))?;
        }
        if self.has_edges {
            writeln!(f, "{EDGE_FILE_NOTE}")?;
        }
        writeln!(f, "Instead of copying, `cluster invite` lets each machine fetch its files.")
    }
}

#[derive(Debug, thiserror::Error)]
pub enum InitError {
    #[error(transparent)]
    Config(ConfigError),
    #[error("{0} exists already and is never overwritten; name another data_dir, or move it away")]
    Exists(PathBuf),
    #[error("{path}: {cause}")]
    Io { path: PathBuf, cause: io::Error },
    #[error("a certificate could not be created: {0}")]
    Certificate(#[from] rcgen::Error),
    #[error("the system's random source failed")]
    NoRandomness,
    #[error(transparent)]
    Keys(BundleError),
    #[error("the bootstrap manifest could not be written: {0}")]
    Internal(String),
}

impl InitError {
    pub(crate) fn io(path: &Path, cause: io::Error) -> InitError {
        InitError::Io { path: path.to_owned(), cause }
    }
}
