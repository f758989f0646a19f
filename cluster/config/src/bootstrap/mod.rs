//! Creates and loads the bundles of nodes: for a new cluster, an added or replaced node, and after a restore.

pub(crate) mod add_node;
pub(crate) mod bootstrap_manifest;
mod growth;
pub(crate) mod init;
pub(crate) mod join_manifest;
pub(crate) mod known_members;
mod manifest_checksum;
pub(crate) mod new_cluster_from_old_data;
pub(crate) mod node_bundle;
pub(crate) mod replace_node;
pub mod spare_copies;
pub(crate) mod staging_dir;
