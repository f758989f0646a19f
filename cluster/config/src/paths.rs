//! The names and paths of all files of nodes and of the certificate authority.

use std::{
    fs,
    path::{Path, PathBuf},
};

/// The list of bootstrap nodes, the same in every bundle.
pub const BOOTSTRAP_MANIFEST: &str = "founding.toml";
/// How a node joins that was added later. Only in its own bundle.
pub const JOIN_MANIFEST: &str = "joining.toml";
/// The number of the node that `cluster replace-node` replaced with this one.
pub const REPLACES: &str = "replaces";
/// Marks a directory that `join` created, so that it is never offered to another machine.
pub const JOINED_MARKER: &str = "joined.txt";
/// Says why a node may not start again. Other nodes don't have this file.
pub const QUARANTINE_MARKER: &str = "withdrawn";
/// Exists while the node is drained.
pub const DRAIN_MARKER: &str = "drained.txt";
/// The current members, in the directory of the log.
pub const MEMBERS: &str = "members.toml";
/// The nodes that `zone config` last wrote into the name servers' files, in the directory of the log.
pub const PRIMARIES: &str = "primaries.json";
/// The certificate of the cluster's authority.
pub const CA_CERTIFICATE: &str = "ca.crt";
/// The node's own certificate, for its peers and for administrators.
pub const NODE_CERTIFICATE: &str = "node.crt";
pub const NODE_KEY: &str = "node.key";
/// The EPP certificate that `cluster init` issued.
pub const EPP_CERTIFICATE: &str = "epp.crt";
pub const EPP_KEY: &str = "epp.key";
/// The directory with the ACME account and its certificates. No repository can have this name.
pub const ACME: &str = "acme_certificates";
/// The directory of sealing keys.
pub const KEYS: &str = "keys";
/// In the data directory, until the operator takes it away: the recovery key of a new cluster.
pub const RECOVERY_KEYS: &str = "recovery.keys";
/// Encrypted deposits that wait for their upload.
pub const DEPOSITS: &str = "deposits";
/// The commands that registrars sent to the node.
pub const COMMAND_LOG: &str = "activity";
/// Names the backup location in which the node has seen its cluster's files.
pub const BACKUP_LOCATION: &str = "backup-location.txt";
/// The backups that it has seen there.
pub const KNOWN_BACKUPS: &str = "known-backups.json";
/// Says why a voter waits: its backups have writes that it lacks, or its cluster was replaced.
pub const BEHIND_ARCHIVE_MARKER: &str = "behind-archive.txt";
/// Ends that wait. The node deletes both files.
pub const CONTINUE_MARKER: &str = "continue-here";
/// The IDs of the clusters that have replaced this node's, while it waits for that reason.
pub const SUCCESSORS: &str = "successors.txt";
/// Those for which an operator has ended the wait.
pub const SETTLED_SUCCESSORS: &str = "settled-successors.txt";
/// In the data directory of a restored cluster: a file for each registrar with the events that were taken back.
pub const LOST_EVENTS: &str = "lost-events";
pub const ADMIN_SOCKET: &str = "admin.sock";
pub const ADMIN_CERTIFICATE: &str = "admin.crt";
pub const ADMIN_KEY: &str = "admin.key";
pub const CA_KEY: &str = "ca.key";

pub fn node_dir(data_dir: &Path, id: u64) -> PathBuf {
    data_dir.join(format!("node-{id}"))
}

/// Where `join` keeps a file that it replaces.
pub fn previous(path: &Path) -> PathBuf {
    path.with_added_extension("old")
}

/// The key and chain that a service has from the ACME server.
pub fn acme_certificate(node_dir: &Path, service: &str) -> PathBuf {
    node_dir.join(ACME).join(format!("{service}.pem"))
}

/// The directory with the administrator's certificate.
pub fn admin_dir(data_dir: &Path) -> PathBuf {
    data_dir.join("admin")
}

/// The directory with the authority's key.
pub fn ca_dir(data_dir: &Path) -> PathBuf {
    data_dir.join("ca")
}

/// The password of a demonstration registrar. `dev` saves it for `namingo-admin epp`.
pub fn registrar_password(data_dir: &Path, registrar: &str) -> PathBuf {
    data_dir.join("registrars").join(format!("{registrar}.password"))
}

pub fn admin_socket(data_dir: &Path, id: u64) -> PathBuf {
    node_dir(data_dir, id).join(ADMIN_SOCKET)
}

/// The socket of a node in its `--socket-dir`, for users who may not enter the data directory.
pub fn shared_socket(socket_dir: &Path, id: u64) -> PathBuf {
    socket_dir.join(format!("node-{id}.sock"))
}

/// Names the files of the node that has the [`shared_socket`].
pub(crate) fn service_record(socket_dir: &Path, id: u64) -> PathBuf {
    socket_dir.join(format!("node-{id}.toml"))
}

/// The numbers in the names `node-N` + `suffix` in a directory, in ascending order.
pub fn node_numbers(dir: &Path, suffix: &str) -> Vec<u64> {
    let names = fs::read_dir(dir).into_iter().flatten().flatten().map(|entry| entry.file_name());
    let mut numbers: Vec<u64> = names
        .filter_map(|name| name.to_str()?.strip_prefix("node-")?.strip_suffix(suffix)?.parse().ok())
        .collect();
    numbers.sort_unstable();
    numbers
}

pub fn epoch_file(epoch: u32) -> String {
    format!("epoch-{epoch}.key")
}

/// The fingerprint of a sealing key. It is outside of [`KEYS`], where earlier releases accept only keys.
pub(crate) fn key_fingerprint(node_dir: &Path, epoch: u32) -> PathBuf {
    node_dir.join(format!("epoch-{epoch}.fingerprint"))
}

/// Returns the epoch of a file in [`KEYS`].
pub(crate) fn epoch_of(file_name: &str) -> Option<u32> {
    let epoch = file_name.strip_prefix("epoch-")?.strip_suffix(".key")?.parse().ok()?;
    (epoch_file(epoch) == file_name && epoch > 0).then_some(epoch)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn epochs_are_read_from_exact_names_only() {
        assert_eq!(epoch_of(&epoch_file(12)), Some(12));
        for other in ["epoch-0.key", "epoch-01.key", "epoch-1.key~", "epoch-.key", "epoch-x.key", "1.key"] {
            assert_eq!(epoch_of(other), None, "{other}");
        }
    }
}
