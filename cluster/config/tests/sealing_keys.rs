//! Tests sealing keys in files: export, import, replacement, and everything that can be wrong with a key file.

use config::{ClusterFile, ImportedKeys, SealingKeys, export_keys, fingerprint, import_keys, init, paths};
use std::{
    fs,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
};
use tempfile::TempDir;

const TEXT: &str = r#"[cluster]
name = "example"
data_dir = "data"
[repository]
name = "main"
roid_suffix = "NAMINGO"
documentation_addresses = true
[node.1]
role = "voter"
raft = "127.0.0.1:7001"
admin = "127.0.0.1:7091"
[node.2]
role = "edge"
raft = "127.0.0.1:7201"
admin = "127.0.0.1:7291"
"#;

fn fixture() -> (TempDir, PathBuf, PathBuf) {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("cluster.toml");
    fs::write(&path, TEXT).unwrap();
    let file = ClusterFile::load(&path).unwrap();
    init(&file).unwrap();
    (dir, file.node_dir(1), file.node_dir(2))
}

fn refused(imported: Result<ImportedKeys, config::BundleError>, expected: &str) {
    let reason = imported.unwrap_err().to_string();
    assert!(reason.contains(expected), "{reason}");
}

fn write_private(path: &Path, text: &str) {
    fs::write(path, text).unwrap();
    fs::set_permissions(path, fs::Permissions::from_mode(0o600)).unwrap();
}

#[test]
fn exported_keys_can_be_imported() {
    let (dir, node, _) = fixture();
    SealingKeys::store(&node, 2, &[2; 64]).unwrap();
    let before = SealingKeys::load_for_node(&node).unwrap();
    let file = dir.path().join("backup");
    let exported = export_keys(&node, &file, None).unwrap();
    assert_eq!(exported, before.fingerprints());
    assert_eq!(fs::metadata(&file).unwrap().permissions().mode() & 0o777, 0o600);
    let reason = export_keys(&node, &file, None).unwrap_err().to_string();
    assert!(reason.ends_with("already exists; export to a new file"), "{reason}");
    assert_eq!(
        import_keys(&node, 1, &file, &SealingKeys::default()).unwrap(),
        ImportedKeys { added: vec![], present: vec![1, 2] }
    );
    fs::remove_file(node.join("keys/epoch-1.key")).unwrap();
    assert_eq!(
        import_keys(&node, 1, &file, &SealingKeys::default()).unwrap(),
        ImportedKeys { added: vec![1], present: vec![2] }
    );
    fs::remove_dir_all(node.join("keys")).unwrap();
    assert_eq!(import_keys(&node, 1, &file, &SealingKeys::default()).unwrap().added, [1, 2]);

    let mut recovered = SealingKeys::default();
    recovered.insert(3, [3; 64]);
    let both = ImportedKeys { added: vec![3], present: vec![1, 2] };
    assert_eq!(import_keys(&node, 1, &file, &recovered).unwrap(), both);
    fs::remove_file(node.join(paths::KEYS).join(paths::epoch_file(3))).unwrap();
    assert_eq!(SealingKeys::load_for_node(&node).unwrap(), before);
    let mode = |path: &str| fs::metadata(node.join(path)).unwrap().permissions().mode() & 0o777;
    assert_eq!((mode("keys"), mode("keys/epoch-2.key")), (0o700, 0o600));
}

#[test]
fn a_stored_key_replaces_the_one_before_and_leaves_no_draft() {
    let (_dir, node, _) = fixture();
    for byte in [1, 2] {
        fs::write(node.join(".epoch-7.key"), "left by a crash").unwrap();
        SealingKeys::store(&node, 7, &[byte; 64]).unwrap();
        let keys = SealingKeys::load_for_node(&node).unwrap();
        assert_eq!(keys.fingerprints()[&7], fingerprint(&[byte; 64]));
    }
    assert!(!node.join(".epoch-7.key").exists());
}

#[test]
fn invalid_key_files_are_refused_and_change_nothing() {
    let (dir, node, edge) = fixture();
    let file = dir.path().join("backup");
    export_keys(&node, &file, None).unwrap();
    let text = fs::read_to_string(&file).unwrap();
    let secret = text.split("secret = \"").nth(1).unwrap().split('"').next().unwrap().to_owned();
    let other = dir.path().join("other");
    let before = SealingKeys::load_for_node(&node).unwrap();

    refused(import_keys(&edge, 2, &file, &SealingKeys::default()), "must not have sealing keys");
    refused(
        import_keys(&node, 1, &dir.path().join("missing"), &SealingKeys::default()),
        "is missing; name the file that `init` or `keys export` wrote",
    );
    write_private(&other, &text.replace("cluster_id = \"", "cluster_id = \"0"));
    refused(import_keys(&node, 1, &other, &SealingKeys::default()), "has keys of cluster 0");
    write_private(&other, &text.replacen(&secret[..4], "zzzz", 1));
    refused(import_keys(&node, 1, &other, &SealingKeys::default()), "epoch 1 is damaged");
    let flipped = if secret.starts_with('0') { "1" } else { "0" };
    write_private(&other, &text.replacen(&secret, &format!("{flipped}{}", &secret[1..]), 1));
    refused(import_keys(&node, 1, &other, &SealingKeys::default()), "epoch 1 is damaged");
    write_private(&other, &format!("secret = {secret}"));
    let reason = import_keys(&node, 1, &other, &SealingKeys::default()).unwrap_err().to_string();
    assert!(
        reason.ends_with("is not a file that `init` or `keys export` wrote")
            && !reason.contains(&secret[..8]),
        "{reason}"
    );
    fs::set_permissions(&file, fs::Permissions::from_mode(0o644)).unwrap();
    refused(import_keys(&node, 1, &file, &SealingKeys::default()), "chmod 600");
    assert_eq!(SealingKeys::load_for_node(&node).unwrap(), before);

    fs::set_permissions(&file, fs::Permissions::from_mode(0o600)).unwrap();
    SealingKeys::store(&node, 1, &[9; 64]).unwrap();
    refused(import_keys(&node, 1, &file, &SealingKeys::default()), "has a different key for epoch 1");
    assert!(node.join(paths::KEYS).join(paths::epoch_file(1)).exists());
}

#[test]
fn a_secret_is_never_shown() {
    let (dir, node, _) = fixture();
    SealingKeys::store(&node, 2, &[0xAB; 64]).unwrap();
    export_keys(&node, &dir.path().join("backup"), None).unwrap();
    let debug = format!("{:?}", SealingKeys::load_for_node(&node).unwrap());
    assert_eq!(debug, "SealingKeys(epochs [1, 2])");
}

#[test]
fn a_key_with_a_wrong_bit_is_not_exported() {
    let (dir, node, _) = fixture();
    let key = node.join("keys/epoch-1.key");
    let mut bytes = fs::read(&key).unwrap();
    bytes[40] ^= 1;
    fs::write(key, bytes).unwrap();

    let file = dir.path().join("backup");
    let reason = export_keys(&node, &file, None).unwrap_err().to_string();
    assert!(reason.contains("epoch-1.key: doesn't match") && !file.exists(), "{reason}");
}
