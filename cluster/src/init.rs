//! `cluster init`: creates the certificate authority, the administrator's certificate and a bundle for each node.
//!
//! All files are written and synced in a temporary directory and then moved into place. So a failure leaves nothing
//! behind. Existing files are never overwritten, because lost sealing keys can't be made again.

use crate::{
    Address, Addresses, BundleError, ClusterFile, ConfigError, Founder, Founding, Identity, Joining,
    SealingKeys, Subject,
    authority::{Authority, Purpose},
    hint,
    keys::SECRET,
    layout,
    pem::Pem,
    workshop::{PRIVATE, PUBLIC, Workshop, directory, put, sync},
};
use ring::rand::{SecureRandom, SystemRandom};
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
pub struct Initialized {
    pub cluster_id: String,
    /// The cluster's file.
    pub config: PathBuf,
    pub data_dir: PathBuf,
    /// The new directories, `ca` first.
    pub written: Vec<PathBuf>,
    pub nodes: Vec<u64>,
    /// Nodes that an earlier cluster had removed, and whose sections were dropped from the file.
    pub skipped: Vec<u64>,
}

/// Creates certificates, keys and bundles for every node in the file, inside its data directory.
///
/// # Errors
/// A directory exists already, the files can't be written, or there are no random numbers. Nothing is left behind.
pub fn init(file: &ClusterFile) -> Result<Initialized, InitError> {
    file.founds().map_err(InitError::Config)?;
    let data_dir = file.data_dir();
    let mut names = vec!["ca".to_owned(), "admin".to_owned()];
    names.extend(file.nodes.keys().map(|id| format!("node-{id}")));
    for name in &names {
        let place = data_dir.join(name);
        if place.symlink_metadata().is_ok() {
            return Err(InitError::Exists(place));
        }
    }
    let founding = founding(file)?;
    let work = Workshop::open(&data_dir, &hex(&random::<8>()?))?;
    let mut keys = SealingKeys::default();
    keys.insert(1, random::<SECRET>()?);
    fill(work.dir(), &founding, &BTreeMap::new(), &keys)?;
    Ok(Initialized {
        cluster_id: founding.cluster_id,
        written: work.deliver(&names)?,
        skipped: Vec::new(),
        config: file.path.clone(),
        data_dir,
        nodes: file.nodes.keys().copied().collect(),
    })
}

fn founding(file: &ClusterFile) -> Result<Founding, InitError> {
    let cluster_id = hex(&random::<16>()?);
    let node = file
        .nodes
        .iter()
        .map(|(id, node)| (*id, Founder { role: node.role, addresses: node.addresses.clone() }))
        .collect();
    let (cluster_name, repository) = (file.name.clone(), file.repository.clone());
    Ok(Founding { cluster_id, cluster_name, operator: None, repository, node })
}

/// Creates the files of all founders, and of the nodes that join them.
pub(crate) fn fill(
    work: &Path,
    founding: &Founding,
    joining: &BTreeMap<u64, Joining>,
    secrets: &SealingKeys,
) -> Result<(), InitError> {
    let (authority, kept) = Authority::new(&founding.cluster_name, &founding.cluster_id)?;
    let ca = kept.certificate.as_str();
    let subject = |identity| Subject { cluster_id: founding.cluster_id.clone(), identity };
    let admin = authority.issue(&Purpose::Admin(&subject(Identity::Admin(OPERATOR.into()))))?;
    let founding = Founding { operator: Some(admin.fingerprint()?), ..founding.clone() };
    let founding_text = founding.to_toml().map_err(|e| InitError::Internal(e.to_string()))?;

    let dir = directory(&layout::ca_dir(work))?;
    put(&dir.join(layout::CA_CERTIFICATE), ca.as_bytes(), PUBLIC)?;
    put(&dir.join(layout::CA_KEY), kept.key.as_bytes(), PRIVATE)?;
    put(&dir.join(layout::FOUNDING), founding_text.as_bytes(), PUBLIC)?;
    sync(&dir)?;

    let dir = directory(&layout::admin_dir(work))?;
    pair(&dir, (layout::ADMIN_CERTIFICATE, layout::ADMIN_KEY), &admin)?;
    put(&dir.join(layout::CA_CERTIFICATE), ca.as_bytes(), PUBLIC)?;
    sync(&dir)?;

    let joins = joining.iter().map(|(id, joining)| (id, &joining.node));
    for (id, founder) in founding.node.iter().chain(joins) {
        let dir = directory(&layout::node_dir(work, *id))?;
        put(&dir.join(layout::FOUNDING), founding_text.as_bytes(), PUBLIC)?;
        put(&dir.join(layout::CA_CERTIFICATE), ca.as_bytes(), PUBLIC)?;
        certificates(&dir, &authority, &subject(Identity::Node(*id)), founder)?;
        if let Some(joining) = joining.get(id) {
            let text = joining.to_toml().map_err(|e| InitError::Internal(e.to_string()))?;
            put(&dir.join(layout::JOINING), text.as_bytes(), PUBLIC)?;
        }
        if founder.role.holds_keys() {
            for (epoch, secret) in secrets.by_epoch() {
                SealingKeys::store(&dir, *epoch, secret).map_err(InitError::Keys)?;
            }
        }
        sync(&dir)?;
    }
    Ok(())
}

pub(crate) fn certificates(
    dir: &Path,
    authority: &Authority,
    subject: &Subject,
    founder: &Founder,
) -> Result<(), InitError> {
    node_certificate(dir, authority, subject, &founder.addresses)?;
    let Some(epp) = founder.addresses.epp else { return Ok(()) };
    let address = [epp.ip()];
    let addresses = if epp.ip().is_unspecified() { &[][..] } else { &address[..] };
    let epp = authority.issue(&Purpose::Epp { names: &["localhost".to_owned()], addresses })?;
    pair(dir, (layout::EPP_CERTIFICATE, layout::EPP_KEY), &epp)
}

/// Writes the certificate that a node presents to its peers and to administrators.
pub(crate) fn node_certificate(
    dir: &Path,
    authority: &Authority,
    subject: &Subject,
    addresses: &Addresses,
) -> Result<(), InitError> {
    let mut addresses: Vec<IpAddr> =
        [&addresses.raft, &addresses.admin].into_iter().filter_map(Address::ip).collect();
    addresses.dedup();
    let node = authority.issue(&Purpose::Node { subject, addresses: &addresses })?;
    pair(dir, (layout::NODE_CERTIFICATE, layout::NODE_KEY), &node)
}

pub(crate) fn hex(octets: &[u8]) -> String {
    octets.iter().map(|octet| format!("{octet:02x}")).collect()
}

pub(crate) fn random<const N: usize>() -> Result<[u8; N], InitError> {
    let mut octets = [0; N];
    SystemRandom::new().fill(&mut octets).map_err(|_| InitError::NoRandomness)?;
    Ok(octets)
}

pub(crate) fn pair(dir: &Path, (certificate, key): (&str, &str), pem: &Pem) -> Result<(), InitError> {
    put(&dir.join(certificate), pem.certificate.as_bytes(), PUBLIC)?;
    put(&dir.join(key), pem.key.as_bytes(), PRIVATE)
}

impl fmt::Display for Initialized {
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
            writeln!(f, "  {name:<9} certificate, keys and list of founders for node {id}.")?;
        }
        writeln!(
            f,
            "Keep a copy of one node's keys/ in a safe place. If all keys are lost, nobody can read the contacts."
        )?;
        writeln!(
            f,
            "Copy {} and node-N/ (owned by the node's user, mode 0700) to the machine of node N,",
            self.config.display()
        )?;
        writeln!(f, "into the same data_dir, then start each of them:")?;
        for id in &self.nodes {
            writeln!(f, "  namingo-node run --config {} --id {id}", hint::quote(&self.config))?;
        }
        Ok(())
    }
}

#[derive(Debug)]
pub enum InitError {
    Config(ConfigError),
    Exists(PathBuf),
    Io { path: PathBuf, cause: io::Error },
    Certificate(rcgen::Error),
    NoRandomness,
    Keys(BundleError),
    Internal(String),
}

impl InitError {
    pub(crate) fn io(path: &Path, cause: io::Error) -> InitError {
        InitError::Io { path: path.to_owned(), cause }
    }
}

impl From<rcgen::Error> for InitError {
    fn from(e: rcgen::Error) -> InitError {
        InitError::Certificate(e)
    }
}

impl fmt::Display for InitError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            InitError::Config(e) => e.fmt(f),
            InitError::Exists(path) => write!(
                f,
                "{} exists already and is never overwritten; name another data_dir, or move it away",
                path.display()
            ),
            InitError::Io { path, cause } => write!(f, "{}: {cause}", path.display()),
            InitError::Certificate(e) => write!(f, "a certificate could not be created: {e}"),
            InitError::Keys(e) => e.fmt(f),
            InitError::NoRandomness => f.write_str("the system's random source failed"),
            InitError::Internal(why) => write!(f, "the list of founders could not be written: {why}"),
        }
    }
}

impl std::error::Error for InitError {}
