//! Tests `add-node`: the node can start from its bundle, the file has the new section, and a failure changes nothing.

use config::{
    ClusterFile, ConfiguredRole, NodeAddress, NodeAddresses, NodeBundle, PendingNode, SealingKeys,
    export_keys, init, paths,
};
use std::{
    collections::BTreeMap,
    fs,
    net::SocketAddr,
    path::{Path, PathBuf},
};
use tempfile::TempDir;

/// Has the operator's own comments, and no line end after the last line.
const TEXT: &str = r#"# ours
[cluster]
name = "example"
data_dir = "data"
[repository]
name = "main"
roid_suffix = "NAMINGO"
[node.1]
role = "voter" # the first
raft = "127.0.0.1:7001"
admin = "127.0.0.1:7091"
[node.2]
role = "edge"
raft = "127.0.0.1:7101"
admin = "127.0.0.1:7191""#;

struct Fixture {
    dir: TempDir,
    config: PathBuf,
}

impl Fixture {
    fn new(text: &str) -> Fixture {
        let dir = tempfile::tempdir().unwrap();
        let config = dir.path().join("cluster.toml");
        fs::write(&config, text).unwrap();
        Fixture { dir, config }
    }

    fn bootstrapped() -> Fixture {
        let fixture = Fixture::new(TEXT);
        init(&ClusterFile::load(&fixture.config).unwrap()).unwrap();
        fixture
    }

    fn prepare(
        &self,
        role: ConfiguredRole,
        addresses: NodeAddresses,
        keys: Option<&Path>,
    ) -> Result<PendingNode, String> {
        let base = format!("{}/", self.dir.path().display());
        PendingNode::prepare(&self.config, role, addresses, keys)
            .map_err(|e| e.to_string().replace(&base, ""))
    }

    fn node(&self, id: u64) -> PathBuf {
        paths::node_dir(&self.dir.path().join("data"), id)
    }
}

fn at(text: &str) -> SocketAddr {
    text.parse().unwrap()
}

fn addresses(port: u16) -> NodeAddresses {
    NodeAddresses {
        raft: SocketAddr::from(([127, 0, 0, 1], port)).into(),
        admin: SocketAddr::from(([127, 0, 0, 1], port + 90)).into(),
        metrics: None,
        epp: None,
        whois: None,
        das: Some(([127, 0, 0, 1], port + 43).into()),
        rdap: None,
        dns: None,
        panel: None,
        rdap_url: None,
    }
}

fn contacts() -> BTreeMap<u64, NodeAddress> {
    BTreeMap::from([(1, at("127.0.0.1:7001").into())])
}

#[test]
fn a_new_voter_gets_a_bundle_with_keys_and_a_section_in_the_file() {
    let fixture = Fixture::bootstrapped();
    let with_epp = NodeAddresses { epp: Some(at("0.0.0.0:700")), ..addresses(7201) };
    let admission = fixture.prepare(ConfiguredRole::Voter, with_epp.clone(), None).unwrap();
    assert_eq!(admission.highest_node_id(), 2);
    let admitted = admission.complete(7, contacts()).unwrap();
    assert_eq!(admitted.written, fixture.node(7));
    assert!(admitted.to_string().contains(&format!("run --config {} --id 7", fixture.config.display())));

    let bundle = NodeBundle::load(&fixture.node(7), 7).unwrap();
    let first = NodeBundle::load(&fixture.node(1), 1).unwrap();
    assert_eq!((bundle.spec.role, &bundle.spec.addresses), (ConfiguredRole::Voter, &with_epp));
    assert_eq!(bundle.joining.unwrap().contact, contacts());
    assert_eq!(bundle.manifest, first.manifest);
    assert_eq!(bundle.keys, first.keys);
    assert!(fixture.node(7).join(paths::EPP_KEY).is_file());

    let text = fs::read_to_string(&fixture.config).unwrap();
    assert!(text.starts_with(&format!("{TEXT}\n\n# Added by ")), "what was there stays:\n{text}");
    let file = ClusterFile::load(&fixture.config).unwrap();
    assert_eq!((file.nodes[&7].role, &file.nodes[&7].addresses), (ConfiguredRole::Voter, &with_epp));
    assert_eq!(file.nodes.len(), 3);
}

#[test]
fn an_edge_gets_no_keys() {
    let fixture = Fixture::bootstrapped();
    fixture.prepare(ConfiguredRole::Edge, addresses(7201), None).unwrap().complete(3, contacts()).unwrap();
    assert!(NodeBundle::load(&fixture.node(3), 3).unwrap().keys.is_empty());
    assert!(!fixture.node(3).join(paths::KEYS).exists());
}

#[test]
fn keys_come_from_an_export_without_a_local_node() {
    let fixture = Fixture::bootstrapped();
    let exported = fixture.dir.path().join("keys.export");
    export_keys(&fixture.node(1), &exported, None).unwrap();
    let keys = SealingKeys::load_for_node(&fixture.node(1)).unwrap();
    fs::remove_dir_all(fixture.node(1)).unwrap();
    let refused = fixture.prepare(ConfiguredRole::Voter, addresses(7201), None).err().unwrap();
    assert!(
        refused.starts_with("data: has no node with sealing keys") && refused.contains("--keys"),
        "{refused}"
    );
    fixture
        .prepare(ConfiguredRole::Voter, addresses(7201), Some(&exported))
        .unwrap()
        .complete(3, contacts())
        .unwrap();
    assert_eq!(SealingKeys::load_for_node(&fixture.node(3)).unwrap(), keys);
}

#[test]
fn errors_are_found_before_a_number_is_used() {
    let fixture = Fixture::new(TEXT);
    let no_authority = fixture.prepare(ConfiguredRole::Edge, addresses(7201), None).err().unwrap();
    assert!(
        no_authority
            .starts_with("data/ca: is missing; run this on the machine with the certificate authority"),
        "{no_authority}"
    );
    let fixture = Fixture::bootstrapped();
    let taken = fixture.prepare(ConfiguredRole::Edge, addresses(7001), None).err().unwrap();
    assert!(taken.contains("\"127.0.0.1:7001\" is already used by node.1.raft in line 10"), "{taken}");
    let epp = NodeAddresses { epp: Some(at("0.0.0.0:700")), ..addresses(7201) };
    let edge = fixture.prepare(ConfiguredRole::Edge, epp, None).err().unwrap();
    assert!(edge.contains("an edge has no keys and can't serve EPP"), "{edge}");
    let key = fixture.dir.path().join("data/ca/ca.key");
    fs::write(&key, "nonsense").unwrap();
    let damaged = fixture.prepare(ConfiguredRole::Edge, addresses(7201), None).err().unwrap();
    assert!(damaged.starts_with("data/ca/ca.key: is not the key of a certificate authority"), "{damaged}");
    assert_eq!(fs::read_to_string(&fixture.config).unwrap(), TEXT);
}

#[test]
fn a_foreign_authority_is_refused_and_nothing_is_left() {
    let fixture = Fixture::bootstrapped();
    let other = Fixture::bootstrapped();
    let key = |fixture: &Fixture| fixture.dir.path().join("data/ca/ca.key");
    fs::copy(key(&other), key(&fixture)).unwrap();
    let admission = fixture.prepare(ConfiguredRole::Edge, addresses(7201), None).unwrap();
    let refused = admission.complete(3, contacts()).unwrap_err().to_string();
    assert!(refused.contains("was not issued by the authority"), "{refused}");
    assert!(!fixture.node(3).exists());
    assert_eq!(fs::read_to_string(&fixture.config).unwrap(), TEXT);
}

#[test]
fn an_existing_directory_is_not_overwritten() {
    let fixture = Fixture::bootstrapped();
    let admission = fixture.prepare(ConfiguredRole::Edge, addresses(7201), None).unwrap();
    fs::create_dir(fixture.node(3)).unwrap();
    let refused = admission.complete(3, contacts()).unwrap_err().to_string();
    assert!(refused.contains("never overwritten"), "{refused}");
}

#[test]
fn an_even_number_of_voters_cannot_bootstrap() {
    let fixture = Fixture::new(&TEXT.replace("\"edge\"", "\"voter\""));
    let refused = init(&ClusterFile::load(&fixture.config).unwrap()).unwrap_err().to_string();
    assert!(refused.contains("a new cluster needs 1, 3 or 5 voters, not 2"), "{refused}");
    assert!(!fixture.dir.path().join("data").exists());
}
