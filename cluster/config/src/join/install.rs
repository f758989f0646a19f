//! The node's side of a join.

use super::{
    COPIED, JoinError, JoinToken,
    channel::{self, DeadlineStream, JoinGrant, JoinRequest, Message, TIMEOUT},
    files_of_role,
    pinned_authority::{self, sha256},
    token::unix_time,
};
use crate::{
    ClusterFile, ConfiguredRole, InitError, NodeBundle, NodeSection, SealingKeys,
    bootstrap::staging_dir::{
        PRIVATE, PUBLIC, StagingDir, chown_like, create_private_dir, sync, sync_unchanged, write_new,
    },
    bounded_read::read_text,
    machine_memory_mib, paths, spare_copies,
};
use rcgen::{CertificateParams, KeyPair, PKCS_ECDSA_P256_SHA256};
use rustls::{
    ClientConnection, StreamOwned,
    pki_types::{CertificateDer, pem::PemObject},
};
use std::{
    fs, io,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
};
use zeroize::Zeroizing;

#[derive(Debug)]
pub struct JoinedNode {
    pub file: ClusterFile,
    pub written: Vec<PathBuf>,
    /// The directory of the backups, if a voter that joins a running cluster finds none of that cluster there.
    pub unshared_backups: Option<PathBuf>,
}

struct NodeKeys {
    node: KeyPair,
    epp: KeyPair,
}

/// Whether this machine is the token's node already. A directory that only waits for its machine doesn't count.
pub fn has_joined(file: &ClusterFile, token: &JoinToken) -> bool {
    let is_authority = |path: &Path| {
        let pem = read_text(path).unwrap_or_default();
        CertificateDer::from_pem_slice(pem.as_bytes()).is_ok_and(|der| sha256(&der) == token.authority)
    };
    let authority = file.node_dir(token.node).join(paths::CA_CERTIFICATE);
    // A damaged certificate must not keep the node from starting, because the start replaces it with its copy.
    file.is_in_use(token.node)
        && (is_authority(&authority) || is_authority(&spare_copies::copy_of(&authority)))
}

/// Fetches the files of the token's node, and writes the cluster's file to `config`. With `is_only_node`, the machine
/// must not have another node of that file.
///
/// # Errors
/// The token is not accepted, or the files can't be written. The node's directory is then not created.
pub fn join(token: &JoinToken, config: &Path, is_only_node: bool) -> Result<JoinedNode, JoinError> {
    // The most common mistake, a missing sudo, should not cost the token.
    drop(StagingDir::open(parent(config), &format!("probe-{}", token.node))?);

    let generate = || KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256);
    let keys = NodeKeys { node: generate()?, epp: generate()? };
    let csr = |key: &KeyPair| CertificateParams::default().serialize_request(key)?.pem();
    let request = JoinRequest { token: token.encode(), node_csr: csr(&keys.node)?, epp_csr: csr(&keys.epp)? };

    let mut stream = connect(token)?;
    channel::send(&mut stream, Message::Request(request))?;
    let Message::Grant(grant) = channel::receive(&mut stream)? else { return Err(JoinError::Protocol) };
    let joined = install(token.node, config, &keys, &grant, is_only_node)
        .inspect_err(|error| channel::send_failure(&mut stream, error))?;

    // The node is complete even if this is lost. The invitation then says that it got no confirmation.
    drop(channel::send(&mut stream, Message::Installed { node: token.node }));
    Ok(joined)
}

fn connect(token: &JoinToken) -> Result<StreamOwned<ClientConnection, DeadlineStream>, JoinError> {
    let unreachable = |cause: io::Error| match unix_time() >= token.expires_s {
        true => JoinError::Expired,
        false => JoinError::Unreachable { address: token.address.clone(), cause },
    };
    let addresses = token.address.resolve().map_err(unreachable)?;
    let (_, tcp) = dial::Race::new(&addresses, TIMEOUT / 4).connect_blocking().map_err(unreachable)?;

    let mut tcp = DeadlineStream::new(tcp);
    let mut tls = pinned_authority::client(token.authority)?;
    tls.complete_io(&mut tcp).map_err(|cause| match cause.kind() {
        io::ErrorKind::InvalidData => JoinError::OtherAuthority { address: token.address.clone(), cause },
        _ => unreachable(cause),
    })?;
    Ok(StreamOwned::new(tls, tcp))
}

fn install(
    node: u64,
    config: &Path,
    keys: &NodeKeys,
    grant: &JoinGrant,
    is_only_node: bool,
) -> Result<JoinedNode, JoinError> {
    let granted = ClusterFile::parse(config, &grant.config)?;
    if ClusterFile::load(config).is_ok_and(|old| old.name != granted.name) {
        return Err(JoinError::OtherCluster(config.to_owned()));
    }
    if granted.node_dir(node).symlink_metadata().is_ok() {
        return Err(InitError::Exists(granted.node_dir(node)).into());
    }
    // Only the cluster's current file tells a node that was replaced from one that still counts.
    if is_only_node && let Some(own) = granted.nodes.keys().copied().find(|id| granted.is_in_use(*id)) {
        return Err(JoinError::OtherMachine { own, invited: node });
    }

    let edge = granted.nodes.get(&node).filter(|section| !section.role.holds_keys());
    let is_edge_alone = edge.is_some() && !granted.is_needed_whole();
    let text = match edge {
        Some(section) if !is_edge_alone && config.exists() => whole_file_with_edge(config, node, section)?,
        _ => grant.config.clone(),
    };
    let text = fitted_to_machine(config, &text, node)?;
    let file = ClusterFile::parse(config, &text)?;

    durable::create_dir_all(parent(config)).map_err(|e| InitError::io(parent(config), e))?;
    let staging = StagingDir::open(&file.data_dir(), &format!("join-{node}"))?;
    let dir = create_private_dir(&paths::node_dir(staging.dir(), node))?;
    write_bundle(&dir, keys, grant)?;
    let bundle = NodeBundle::load(&dir, node)?;

    let mut written = vec![config.to_owned()];
    replace(config, &text, PUBLIC)?;
    if is_edge_alone {
        // It may be a whole file, from the machine's time as a voter or from an earlier release.
        remove_previous(config)?;
    }
    for name in files_of_role(&file, node) {
        let Some(text) = grant.secrets.get(name) else { continue };
        let path = file.resolve(Path::new(name));
        replace(&path, text, PRIVATE)?;
        chown_like(&path, &file.data_dir())?;
        written.push(path);
    }

    // The directory comes last, because a join can be repeated until it exists.
    written.extend(staging.commit(&[format!("node-{node}")])?);

    let is_further_voter = bundle.joining.is_some() && bundle.spec.role == ConfiguredRole::Voter;
    let unshared_backups = file
        .backup_directory()
        .filter(|backups| is_further_voter && !backups.join(bundle.cluster_id()).exists());
    Ok(JoinedNode { file, written, unshared_backups })
}

/// The text of the file that this machine has, with the section of a new edge.
fn whole_file_with_edge(config: &Path, node: u64, section: &NodeSection) -> Result<String, JoinError> {
    let text = read_text(config).map_err(|e| InitError::io(config, e))?;
    if ClusterFile::parse(config, &text)?.nodes.contains_key(&node) {
        return Ok(text);
    }
    Ok(text + &ClusterFile::section(node, section))
}

/// Adds `memory_mib` to the node's section if this machine is too small. The text keeps its comments, and a figure that
/// the operator has set.
fn fitted_to_machine(config: &Path, text: &str, node: u64) -> Result<String, JoinError> {
    let file = ClusterFile::parse(config, text)?;
    let is_unset = file.nodes.get(&node).is_some_and(|section| section.placement.memory_mib.is_none());
    if !is_unset {
        return Ok(text.to_owned());
    }
    let memory_mib = machine_memory_mib().and_then(|machine_mib| file.memory_mib_for(node, machine_mib));
    let Some(memory_mib) = memory_mib else { return Ok(text.to_owned()) };

    let heading = format!("[node.{node}]");
    let mut fitted = String::new();
    for line in text.lines() {
        fitted += &format!("{line}\n");
        if line.trim_start().starts_with(&heading) {
            fitted += &format!("memory_mib = {memory_mib}\n");
        }
    }
    Ok(fitted)
}

fn write_bundle(dir: &Path, keys: &NodeKeys, grant: &JoinGrant) -> Result<(), JoinError> {
    for name in COPIED.into_iter().chain([paths::NODE_CERTIFICATE, paths::EPP_CERTIFICATE]) {
        if let Some(text) = grant.bundle.get(name) {
            write_new(&dir.join(name), text.as_bytes(), PUBLIC)?;
        }
    }
    write_new(&dir.join(paths::JOINED_MARKER), b"This node's keys were created on this machine.\n", PUBLIC)?;

    let write_key = |name: &str, key: &KeyPair| {
        write_new(&dir.join(name), Zeroizing::new(key.serialize_pem()).as_bytes(), PRIVATE)
    };
    write_key(paths::NODE_KEY, &keys.node)?;
    if grant.bundle.contains_key(paths::EPP_CERTIFICATE) {
        write_key(paths::EPP_KEY, &keys.epp)?;
    }
    for (epoch, secret) in &grant.sealing_keys {
        SealingKeys::store(dir, *epoch, secret.as_slice().try_into().map_err(|_| JoinError::Protocol)?)?;
    }
    Ok(())
}

/// Keeps a file with another text as `NAME.old`.
fn replace(path: &Path, text: &str, mode: u32) -> Result<(), InitError> {
    if read_text(path).is_ok_and(|old| old == text) {
        return sync_unchanged(path);
    }
    if path.is_file() {
        durable::rename(path, paths::previous(path)).map_err(|e| InitError::io(path, e))?;
    }
    write_new(path, text.as_bytes(), mode)?;
    // Root's umask must not hide the configuration from the node's user.
    fs::set_permissions(path, fs::Permissions::from_mode(mode)).map_err(|e| InitError::io(path, e))?;
    sync(path)
}

fn remove_previous(path: &Path) -> Result<(), InitError> {
    let previous = paths::previous(path);
    if !previous.exists() {
        return Ok(());
    }
    let removed = fs::remove_file(&previous).and_then(|()| durable::sync_name(&previous));
    removed.map_err(|e| InitError::io(&previous, e))
}

fn parent(config: &Path) -> &Path {
    config.parent().filter(|dir| !dir.as_os_str().is_empty()).unwrap_or(Path::new("."))
}
