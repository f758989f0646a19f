//! Tests `init` and loading bundles: round trip, file modes, and everything that can be wrong with a bundle.

use config::{
    ClusterFile, ConfiguredRole, NodeBundle, PeerIdentity, TlsCredentials, init, paths, spare_copies,
};
use std::{
    fs,
    os::unix::fs::{PermissionsExt, chown, symlink},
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
epp = "127.0.0.1:7700"
rdap_url = "https://rdap.example/"
[node.2]
role = "standby"
raft = "[::1]:7101"
admin = "127.0.0.1:7191"
[node.3]
role = "edge"
raft = "127.0.0.1:7201"
admin = "127.0.0.1:7291"
"#;

struct Fixture {
    dir: TempDir,
    file: ClusterFile,
}

impl Fixture {
    fn new() -> Fixture {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("cluster.toml");
        fs::write(&path, TEXT).unwrap();
        let file = ClusterFile::load(&path).unwrap();
        init(&file).unwrap();
        Fixture { dir, file }
    }

    fn node(&self, id: u64) -> PathBuf {
        self.file.node_dir(id)
    }

    fn load(&self, id: u64) -> Result<NodeBundle, String> {
        let base = format!("{}/", self.dir.path().display());
        NodeBundle::load(&self.node(id), id).map_err(|e| e.to_string().replace(&base, ""))
    }
}

fn mode(path: &Path) -> u32 {
    fs::metadata(path).unwrap().permissions().mode() & 0o777
}

#[test]
fn every_node_reads_back_its_bundle() {
    let fixture = Fixture::new();
    let bundles: Vec<NodeBundle> = (1..=3).map(|id| fixture.load(id).unwrap()).collect();
    for (bundle, id) in bundles.iter().zip(1..) {
        assert_eq!(bundle.manifest, bundles[0].manifest);
        assert_eq!(bundle.credentials.subject().identity, PeerIdentity::Node(id));
        assert_eq!(bundle.credentials.subject().cluster_id, bundle.cluster_id());
    }
    let manifest = &bundles[0].manifest;
    assert_eq!(manifest.cluster_id.len(), 32);
    assert_eq!(manifest.cluster_name, "example");
    assert_eq!(manifest.repository, fixture.file.repository);
    assert_eq!(manifest.voters().collect::<Vec<_>>(), [1]);
    for (id, node) in &fixture.file.nodes {
        assert_eq!(manifest.node[id].role, node.role);
        assert_eq!(manifest.node[id].addresses, node.addresses);
    }
    assert_eq!(bundles[0].keys.by_epoch().keys().collect::<Vec<_>>(), [&1]);
    assert_eq!(bundles[0].keys, bundles[1].keys);
    assert!(bundles[2].keys.is_empty());
    assert!(!fixture.node(3).join(paths::KEYS).exists());
    assert!(fixture.node(1).join(paths::EPP_KEY).exists() && !fixture.node(3).join(paths::EPP_KEY).exists());
}

#[test]
fn the_administrator_has_a_certificate_of_its_own() {
    let fixture = Fixture::new();
    let dir = paths::admin_dir(&fixture.file.data_dir());
    let credentials = TlsCredentials::load(
        &dir.join(paths::ADMIN_CERTIFICATE),
        &dir.join(paths::ADMIN_KEY),
        &dir.join(paths::CA_CERTIFICATE),
    )
    .unwrap();
    assert_eq!(credentials.subject().identity, PeerIdentity::Admin("operator".into()));
}

#[test]
fn only_the_owner_can_read_secrets() {
    let fixture = Fixture::new();
    let data = fixture.file.data_dir();
    let ca = paths::ca_dir(&data);
    let admin = paths::admin_dir(&data);
    for dir in [&data, &ca, &admin, &fixture.node(1), &fixture.node(1).join(paths::KEYS)] {
        assert_eq!(mode(dir), 0o700, "{}", dir.display());
    }
    let node = fixture.node(1);
    for key in [
        ca.join(paths::CA_KEY),
        admin.join(paths::ADMIN_KEY),
        node.join(paths::NODE_KEY),
        node.join(paths::EPP_KEY),
        node.join(paths::KEYS).join("epoch-1.key"),
    ] {
        assert_eq!(mode(&key), 0o600, "{}", key.display());
    }
    let bundle = fixture.load(1).unwrap();
    let debug = format!("{bundle:?}");
    let secret = bundle.keys.by_epoch()[&1];
    assert!(debug.contains("SealingKeys(epochs [1])"), "{debug}");
    assert!(!debug.contains(&format!("{}, {}, {}", secret[0], secret[1], secret[2])), "{debug}");
}

#[test]
fn nothing_is_overwritten_and_nothing_is_left_behind() {
    let fixture = Fixture::new();
    let before = fs::read(fixture.node(2).join(paths::NODE_KEY)).unwrap();
    let data = fixture.file.data_dir();
    for left in ["ca", "admin", "node-1"] {
        let error = init(&fixture.file).unwrap_err().to_string();
        let expected = format!(
            "{} exists already and is never overwritten; name another data_dir, or move it away",
            data.join(left).display()
        );
        assert_eq!(error, expected);
        fs::remove_dir_all(data.join(left)).unwrap();
    }
    assert!(init(&fixture.file).unwrap_err().to_string().contains("node-2 exists already"));
    assert_eq!(fs::read(fixture.node(2).join(paths::NODE_KEY)).unwrap(), before);
    let mut left: Vec<_> = fs::read_dir(&data).unwrap().map(|e| e.unwrap().file_name()).collect();
    left.sort();
    assert_eq!(left, ["node-2", "node-3", "recovery.keys"]);
}

#[test]
fn the_output_says_what_to_do_next() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("cluster.toml");
    let file = ClusterFile::parse(&path, TEXT).unwrap();
    let fixture = init(&file).unwrap();
    assert_eq!(fixture.nodes, [1, 2, 3]);
    assert_eq!(fixture.written.len(), 6);
    assert!(fixture.written.iter().all(|path| path.exists()));
    let output = fixture.to_string();
    let start = format!("namingo-node run --config {} --id 2", path.display());
    for expected in
        [fixture.cluster_id.as_str(), "node-3/", "recovery.keys, to offline storage", start.as_str()]
    {
        assert!(output.contains(expected), "{output}");
    }
}

type Damage = fn(&Fixture);

#[test]
fn a_damaged_bundle_is_refused_with_the_file_and_the_remedy() {
    let cases: &[(u64, Damage, &str)] = &[
        (
            4,
            |_| (),
            "data/node-4: node 4 has no directory; if its disk was lost, run `namingo-admin cluster replace-node 4` (see \
             \"Replace a node\" in docs/how-to/nodes.md). If it never ran, copy the directory that `cluster init` creates",
        ),
        (
            4,
            |m| fs::rename(m.node(1), m.node(4)).unwrap(),
            "data/node-4/founding.toml: does not list node 4; check --id",
        ),
        (
            2,
            |m| {
                fs::remove_dir_all(m.node(2)).unwrap();
                fs::rename(m.node(1), m.node(2)).unwrap();
            },
            "data/node-2/node.crt: is the certificate of node 1, not of node 2; check --id",
        ),
        (
            1,
            |m| fs::remove_file(m.node(1).join("node.crt")).unwrap(),
            "data/node-1/node.crt: is missing; copy the node's directory again from where cluster init ran",
        ),
        (
            1,
            |m| fs::write(m.node(1).join("node.key"), "").unwrap(),
            "data/node-1/node.key: has no PEM private key; copy the files again from where they were created",
        ),
        (
            1,
            |m| fs::write(m.node(1).join("founding.toml"), "x").unwrap(),
            "data/node-1/founding.toml: key with no value, expected `=`; copy it again from where cluster init ran",
        ),
        (
            1,
            |m| {
                let file = m.node(1).join("founding.toml");
                let text = fs::read_to_string(&file).unwrap().replace("cluster_id = \"", "cluster_id = \"Z");
                fs::write(file, text).unwrap();
            },
            "data/node-1/founding.toml: cluster_id is not 32 lower-case hexadecimal digits; copy it again from where cluster init ran",
        ),
        (
            1,
            |m| {
                let file = m.node(1).join("founding.toml");
                fs::write(&file, fs::read_to_string(&file).unwrap().replace("\"main", "\"mail")).unwrap();
            },
            "data/node-1/founding.toml: doesn't match its checksum; copy it again from where the node's directory was created",
        ),
        (
            1,
            |m| fs::set_permissions(m.node(1).join("node.key"), fs::Permissions::from_mode(0o644)).unwrap(),
            "data/node-1/node.key: contains a secret, but other users can open it (mode 0644); run chmod 600 on it, or in Kubernetes set fsGroup and defaultMode 0440",
        ),
        (
            1,
            |m| fs::remove_file(m.node(1).join("keys/epoch-1.key")).unwrap(),
            "data/node-1/keys: has no sealing keys, but a voter needs them; run `namingo-admin keys import recovery.keys`, or import an export from another node",
        ),
        (
            1,
            |m| fs::write(m.node(1).join("keys/epoch-1.key"), [1; 63]).unwrap(),
            "data/node-1/keys/epoch-1.key: a sealing key has 64 bytes, but this one has 63; remove it and run `namingo-admin keys import recovery.keys`, or import an export from another node",
        ),
        (
            1,
            |m| fs::write(m.node(1).join("keys/epoch-1.key.old"), [1; 64]).unwrap(),
            "data/node-1/keys/epoch-1.key.old: only files named epoch-N.key may be in this directory; move the file \
             elsewhere",
        ),
        (
            3,
            |m| fs::rename(m.node(1).join("keys"), m.node(3).join("keys")).unwrap(),
            "data/node-3/keys: an edge must not have sealing keys; remove this directory",
        ),
    ];
    for (id, damage, message) in cases {
        let fixture = Fixture::new();
        damage(&fixture);
        assert_eq!(fixture.load(*id).unwrap_err(), *message);
    }
}

#[test]
fn keys_may_be_open_to_an_own_group_only() {
    const FOREIGN_GROUP: u32 = 54_321;
    for name in ["node.key", "keys/epoch-1.key"] {
        let fixture = Fixture::new();
        let key = fixture.node(1).join(name);
        fs::set_permissions(&key, fs::Permissions::from_mode(0o660)).unwrap();
        fixture.load(1).unwrap();

        if chown(&key, None, Some(FOREIGN_GROUP)).is_err() {
            println!("SKIPPED: only root can give a file to a foreign group");
            continue;
        }
        let refused = fixture.load(1).unwrap_err();
        assert!(
            refused.contains(name) && refused.contains("group 54321, which this process is not in"),
            "{refused}"
        );
        fs::set_permissions(&key, fs::Permissions::from_mode(0o600)).unwrap();
        fixture.load(1).unwrap();
    }
}

#[test]
fn keys_may_be_mounted_as_a_secret_of_kubernetes() {
    let fixture = Fixture::new();
    let before = fixture.load(1).unwrap().keys;
    let keys = fixture.node(1).join("keys");
    let target = keys.join("..2027_01_10/epoch-1.key");
    fs::create_dir(keys.join("..2027_01_10")).unwrap();
    fs::rename(keys.join("epoch-1.key"), &target).unwrap();
    symlink("..2027_01_10", keys.join("..data")).unwrap();
    symlink("..data/epoch-1.key", keys.join("epoch-1.key")).unwrap();

    fs::set_permissions(&target, fs::Permissions::from_mode(0o440)).unwrap();
    assert_eq!(fixture.load(1).unwrap().keys, before);

    // The default mode of a secret.
    fs::set_permissions(&target, fs::Permissions::from_mode(0o644)).unwrap();
    assert!(fixture.load(1).unwrap_err().contains("defaultMode 0440"));
}

#[test]
fn files_of_two_clusters_do_not_mix() {
    let ours = Fixture::new();
    let theirs = Fixture::new();
    let take = |name: &str| {
        fs::copy(theirs.node(1).join(name), ours.node(1).join(name)).unwrap();
    };
    take("ca.crt");
    let error = ours.load(1).unwrap_err();
    assert!(error.starts_with("data/node-1/node.crt: was not issued by the authority in "), "{error}");
    take("node.crt");
    let error = ours.load(1).unwrap_err();
    assert!(error.starts_with("data/node-1/node.crt: does not belong to the key in "), "{error}");
    take("node.key");
    let our_id = ours.load(2).unwrap();
    let their_id = theirs.load(2).unwrap();
    let expected = format!(
        "data/node-1/node.crt: belongs to cluster {}, not to {}",
        their_id.cluster_id(),
        our_id.cluster_id()
    );
    assert_eq!(ours.load(1).unwrap_err(), expected);
    assert_eq!(our_id.manifest.node[&2].role, ConfiguredRole::Standby);
}

#[test]
fn damaged_manifests_and_certificates_are_restored_but_new_ones_stay() {
    let fixture = Fixture::new();
    let other = Fixture::new();
    let dir = fixture.node(1);
    spare_copies::save(&dir).unwrap();

    for name in
        [paths::BOOTSTRAP_MANIFEST, paths::CA_CERTIFICATE, paths::NODE_CERTIFICATE, paths::EPP_CERTIFICATE]
    {
        let path = dir.join(name);
        let sound = fs::read(&path).unwrap();
        let after_restore = |bytes: &[u8]| {
            fs::write(&path, bytes).unwrap();
            spare_copies::restore_damaged(&dir).unwrap();
            fs::read(&path).unwrap()
        };
        // The last bytes of a PEM file carry no data.
        for at in (0..sound.len() - 32).step_by(37) {
            let mut flipped = sound.clone();
            flipped[at] ^= 1 << (at % 8);
            assert!(after_restore(&flipped) == sound, "{name}, flipped at {at}");
            assert!(after_restore(&sound[..at]) == sound, "{name}, cut at {at}");
        }

        let new = fs::read(other.node(1).join(name)).unwrap();
        assert!(after_restore(&new) == new, "{name} was replaced on purpose");
        let copy = dir.join(format!("{name}.copy"));
        fs::write(&copy, fs::read_to_string(&copy).unwrap() + "x").unwrap();
        assert!(after_restore(b"").is_empty(), "the damaged copy of {name} was used");
    }
}
