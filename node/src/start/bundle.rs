//! Loads a node's bundle, which has its identity, certificates and keys, and checks it against the cluster's file.

use crate::{fatal_error::FatalError, quarantine};
use config::{ClusterFile, NodeBundle, spare_copies};

/// [`load_bundle`], after replacing damaged manifests and certificates with their copies.
pub fn repair_and_load_bundle(file: &ClusterFile, id: u64) -> Result<NodeBundle, FatalError> {
    let restored = spare_copies::restore_damaged(&file.node_dir(id))?;
    for path in restored {
        tracing::error!(file = %path.display(), "a damaged file was replaced with its copy; check the disk");
    }
    load_bundle(file, id)
}

/// Loads the node's bundle and checks that the node may start with it.
pub fn load_bundle(file: &ClusterFile, id: u64) -> Result<NodeBundle, FatalError> {
    ensure_listed(file, id)?;
    let bundle = NodeBundle::load(&file.node_dir(id), id)?;

    quarantine::ensure_not_quarantined(&bundle.dir, id)?;
    ensure_same_cluster(file, &bundle)?;
    file.ensure_sandbox_matches(bundle.manifest.repository.sandbox)?;
    Ok(bundle)
}

fn ensure_listed(file: &ClusterFile, id: u64) -> Result<(), FatalError> {
    if file.nodes.contains_key(&id) {
        return Ok(());
    }

    let known: Vec<String> = file.nodes.keys().map(u64::to_string).collect();
    let reason = format!("there is no [node.{id}]; known are {}", known.join(", "));
    Err(FatalError::with_context(file.path.display(), reason))
}

fn ensure_same_cluster(file: &ClusterFile, bundle: &NodeBundle) -> Result<(), FatalError> {
    let cluster_name = &bundle.manifest.cluster_name;
    if *cluster_name == file.name {
        return Ok(());
    }

    let owner = format!("{}: belongs to the cluster \"{cluster_name}\"", bundle.dir.display());
    let reason = format!("{} describes \"{}\"", file.path.display(), file.name);
    Err(FatalError::with_context(owner, reason))
}

/// Checks that an initial member listens where the others expect it. Until there is a cluster, they know no other
/// address.
pub fn ensure_bootstrap_address(file: &ClusterFile, bundle: &NodeBundle) -> Result<(), FatalError> {
    let Some(initial_member) = bundle.manifest.node.get(&bundle.node) else {
        // A node that joins later tells the cluster its address.
        return Ok(());
    };
    let listed = &initial_member.addresses.raft;
    let configured = &file.nodes[&bundle.node].addresses.raft;
    if listed == configured {
        return Ok(());
    }

    let key = format!("{}: node.{}.raft", file.path.display(), bundle.node);
    let reason = format!(
        "{configured} is not where the other initial members look for this node: its bundle says \
         {listed}. It can move once it is a member"
    );
    Err(FatalError::with_context(key, reason))
}
