//! Brings a node's files to its machine over the network.
//!
//! An [`Invitation`] listens where the certificate authority is, and makes a [`JoinToken`] for each node that was
//! prepared there. On the node's machine, [`join`] checks the authority against the token, and only then sends the
//! token's secret and requests for certificates. Its private keys stay with it. No running node takes part.

mod channel;
mod install;
mod invitation;
mod pinned_authority;
mod token;

pub use install::{JoinedNode, has_joined, join};
pub use invitation::{Invitation, InvitationEvent, is_prepared};
pub use token::JoinToken;

use crate::{
    BundleError, CertificateSource, ClusterFile, ConfigError, InitError, NodeAddress, TlsService, paths,
};
use std::{
    io,
    path::{Path, PathBuf},
};

/// The files of a prepared directory that are sent as they are.
const COPIED: [&str; 3] = [paths::BOOTSTRAP_MANIFEST, paths::JOIN_MANIFEST, paths::CA_CERTIFICATE];

#[derive(Debug, thiserror::Error)]
pub enum JoinError {
    #[error("this is not a complete token; copy the whole word that begins with namingo1_")]
    MalformedToken,
    #[error(
        "the token was used already, or is not from this invitation; get a new one with `cluster invite`"
    )]
    UnknownToken,
    #[error("the token has expired; get a new one with `cluster invite`")]
    Expired,
    #[error(
        "no invitation answers at {address}: {cause}. A token works once, and only while its `cluster invite` runs. \
         If that still waits, open the port in the firewall"
    )]
    Unreachable { address: NodeAddress, cause: io::Error },
    #[error(
        "{address} did not prove that it has the token's certificate authority, so nothing was sent: {cause}"
    )]
    OtherAuthority { address: NodeAddress, cause: io::Error },
    #[error("cannot listen on {address}: {cause}; choose an address of this machine with --listen")]
    Listen { address: NodeAddress, cause: io::Error },
    #[error(
        "node {0} is not waiting for its files here: it has joined or has data, or was never prepared. \
         `cluster invite HOST` adds a new node, and `cluster replace-node` prepares the successor of a lost one"
    )]
    NotPrepared(u64),
    #[error(
        "no node is waiting for its files here; name the new machine, as in `cluster invite b.example.net`"
    )]
    NonePrepared,
    #[error("node {0} was prepared for another role than cluster.toml gives it now")]
    OtherRole(u64),
    #[error("{0} describes another cluster; move it away, or choose another file with --config")]
    OtherCluster(PathBuf),
    #[error(
        "the token is for node {invited}, but it was used on the machine of node {own}; use the next one on its own machine"
    )]
    OtherMachine { own: u64, invited: u64 },
    /// What the other side reported.
    #[error("{0}")]
    Peer(String),
    #[error("the other side sent an invalid message; use the same version on both machines")]
    Protocol,
    #[error("the connection failed: {0}")]
    Connection(#[from] io::Error),
    #[error("TLS: {0}")]
    Tls(#[from] rustls::Error),
    #[error("a certificate could not be created: {0}")]
    Certificate(#[from] rcgen::Error),
    #[error(transparent)]
    Config(#[from] ConfigError),
    #[error(transparent)]
    Bundle(#[from] BundleError),
    #[error(transparent)]
    Files(#[from] InitError),
}

/// The names of the files beside `cluster.toml` that a node reads. Those elsewhere belong to its machine.
fn files_of_role(file: &ClusterFile, node: u64) -> Vec<&str> {
    let mut paths: Vec<&Path> = Vec::new();
    let holds_keys = file.nodes.get(&node).is_some_and(|section| section.role.holds_keys());
    if holds_keys {
        paths.extend(file.credential_files());
        paths.extend(file.webhooks.ca_file.as_deref());
    }

    let is_ordered =
        |service| matches!(file.certificate_source(node, service), Some(CertificateSource::Acme(_)));
    if let Some(acme) = file.acme.as_ref().filter(|_| TlsService::ALL.into_iter().any(is_ordered)) {
        paths.extend(acme.ca_file.as_deref());
        // Some authorities issue any name of an external account without a challenge, so an edge needs its own.
        if holds_keys {
            paths.extend(acme.external_account.iter().map(|(_, path)| path.as_path()));
        }
    }

    paths
        .into_iter()
        .filter(|path| path.file_name() == Some(path.as_os_str()))
        .filter_map(Path::to_str)
        .collect()
}
