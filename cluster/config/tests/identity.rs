//! Tests how a node finds its number and its peers in its data directory.

use config::{ClusterFile, ConfiguredRole, KnownMember, KnownMembers, LocalNodeError, paths};
use std::{fs, path::Path};

/// Only node 2 has an address of this machine. Node 4 is an edge.
fn file(dir: &Path) -> ClusterFile {
    let mut text =
        "[cluster]\nname = 'a'\ndata_dir = '.'\n[repository]\nname = 'main'\nroid_suffix = 'A'\n".to_owned();
    for (id, role, ip) in [
        (1, "voter", "192.0.2.1"),
        (2, "voter", "127.0.0.1"),
        (3, "voter", "192.0.2.3"),
        (4, "edge", "192.0.2.4"),
    ] {
        text += &format!("[node.{id}]\nrole = '{role}'\nraft = '{ip}:7001'\nadmin = '{ip}:7091'\n");
    }
    ClusterFile::parse(&dir.join("cluster.toml"), &text).unwrap()
}

/// Only the existence of these paths counts.
fn choose(existing: &str, variable: Option<u64>) -> Result<u64, LocalNodeError> {
    let dir = tempfile::tempdir().unwrap();
    existing.split_whitespace().for_each(|path| fs::create_dir_all(dir.path().join(path)).unwrap());
    file(dir.path()).choose_node(variable)
}

#[test]
fn the_directory_in_use_is_the_node() {
    for (existing, variable, expected) in [
        ("node-1 node-2 node-3", None, 2),
        ("node-2 node-3/main", None, 3),
        ("node-2 node-3/joined.txt", None, 3),
        ("node-9/main node-2", None, 2),
        ("node-2/main node-2/withdrawn node-3/main", None, 3),
        ("node-2 node-3/main node-3/withdrawn", None, 3),
        ("node-1 node-3/main", Some(1), 1),
        ("node-9/main node-3/main", Some(9), 3),
        ("node-3/joined.txt", Some(1), 3),
        // Node 1 has lost its directory, and must say so.
        ("node-3/main", Some(1), 1),
    ] {
        assert_eq!(choose(existing, variable), Ok(expected), "{existing} {variable:?}");
    }
    for existing in ["", "node-3"] {
        assert!(matches!(choose(existing, None), Err(LocalNodeError::Missing { .. })), "{existing}");
    }
    let several = choose("node-1/main node-3/main", None).unwrap_err().to_string();
    assert!(several.contains("[1, 3]") && several.contains("--id"), "{several}");
}

fn members() -> KnownMembers {
    let member =
        |(id, role, raft): (u64, ConfiguredRole, &str)| (id, KnownMember { role, raft: raft.into() });
    let node = [
        (1, ConfiguredRole::Voter, "a.example:7001"),
        (3, ConfiguredRole::Edge, "192.0.2.3:7001"),
        (5, ConfiguredRole::Standby, "192.0.2.5:7001"),
        (6, ConfiguredRole::Edge, "192.0.2.6:7001"),
    ];
    KnownMembers { cluster_id: "ours".into(), removed: [2].into(), node: node.map(member).into() }
}

#[test]
fn edges_and_removed_nodes_are_no_source_of_a_repair() {
    let file = file(Path::new("."));
    let sources = |members: KnownMembers, own| -> Vec<String> {
        members.repair_sources(&file, own).iter().map(|(id, raft)| format!("{id} {raft}")).collect()
    };
    assert_eq!(sources(members(), 1), ["5 192.0.2.5:7001"]);
    assert_eq!(sources(members(), 5), ["1 192.0.2.1:7001", "1 a.example:7001"]);
    assert_eq!(sources(KnownMembers::default(), 1), ["2 127.0.0.1:7001", "3 192.0.2.3:7001"]);
    assert_eq!(
        members().differences(&file).join(", "),
        "has another address for node 1, has another role for node 3, lacks node 5, lacks node 6, \
         lists the removed node 2"
    );
}

#[test]
fn a_damaged_or_foreign_list_of_members_is_not_believed() {
    let dir = tempfile::tempdir().unwrap();
    members().save(dir.path()).unwrap();
    assert_eq!(KnownMembers::load(dir.path(), "ours"), members());
    assert_eq!(KnownMembers::load(dir.path(), "theirs"), KnownMembers::default());

    let path = dir.path().join(paths::MEMBERS);
    fs::write(&path, fs::read_to_string(&path).unwrap().replace("edge", "voter")).unwrap();
    assert_eq!(KnownMembers::load(dir.path(), "ours"), KnownMembers::default());
}
