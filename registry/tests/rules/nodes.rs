//! Tests node numbers: they are allocated once, and removed for good.

use crate::kit::*;
use proptest::prelude::*;
use registry::{
    Refusal, Reply, Verb,
    level::{self, LevelRaise},
    node::{self, Node, NodeAllocate, NodeCertify, NodeRemove, NodeRole, NodeState},
};
use std::collections::BTreeSet;

pub fn allocate(role: NodeRole, at_least: u64) -> Verb {
    Verb::NodeAllocate(NodeAllocate { role, at_least })
}

pub fn remove(id: u64) -> Verb {
    Verb::NodeRemove(NodeRemove { id, role: NodeRole::Voter })
}

pub fn certify(id: u64, octet: u8) -> Verb {
    Verb::NodeCertify(NodeCertify { id, role: NodeRole::Edge, certificate: [octet; 32] })
}

pub fn raise(to: u8) -> Verb {
    Verb::LevelRaise(LevelRaise { to })
}

fn allocated(kit: &Kit, role: NodeRole, at_least: u64) -> u64 {
    match kit.done(&operator(), allocate(role, at_least)) {
        Reply::NodeAllocated { id } => id,
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_number_is_one_more_than_all_before_and_keeps_its_role() {
    let kit = Kit::new();
    assert_eq!(allocated(&kit, NodeRole::Edge, 3), 4);
    assert_eq!(allocated(&kit, NodeRole::Voter, 3), 5);
    kit.done(&operator(), remove(5));
    assert_eq!(allocated(&kit, NodeRole::Standby, 3), 6);
    assert_eq!(allocated(&kit, NodeRole::Standby, 9), 10);
    let at = |id| node::find(&kit.view(), id).unwrap();
    assert_eq!(at(4), Some(Node { role: NodeRole::Edge, state: NodeState::Allocated, certificate: None }));
    assert_eq!(at(5), Some(Node { role: NodeRole::Voter, state: NodeState::Removed, certificate: None }));
    assert_eq!(at(1), None);
}

#[test]
fn a_founder_that_is_removed_has_a_row_from_then_on() {
    let kit = Kit::new();
    assert!(!node::is_removed(&kit.view(), 2).unwrap());
    kit.done(&operator(), remove(2));
    assert!(node::is_removed(&kit.view(), 2).unwrap());
    assert!(!node::is_removed(&kit.view(), 1).unwrap());
}

#[test]
fn the_newest_certificate_of_a_node_stands_for_it_alone() {
    let kit = Kit::new();
    let id = allocated(&kit, NodeRole::Standby, 3);
    let known = |id| node::find(&kit.view(), id).unwrap();
    // a founder, and a node whose role is already known
    for node in [2, id] {
        for octet in [7, 8] {
            kit.done(&operator(), certify(node, octet));
            assert_eq!(known(node).and_then(|node| node.certificate), Some([octet; 32]));
        }
    }
    assert_eq!(known(id).map(|node| node.role), Some(NodeRole::Standby));
    kit.done(&operator(), remove(id));
    for nobody in [id, 0] {
        assert_eq!(kit.refused(&operator(), certify(nobody, 9)).reason(), "node_invalid");
    }
    assert_eq!(known(id).and_then(|node| node.certificate), Some([8; 32]), "a refusal writes nothing");
}

#[test]
fn the_feature_level_only_rises() {
    let kit = Kit::empty();
    assert_eq!(level::of(&kit.view()).unwrap(), level::FIRST);
    for to in [2, 4] {
        kit.done(&operator(), raise(to));
        assert_eq!(level::of(&kit.view()).unwrap(), to);
    }
    for to in [0, 3, 4] {
        assert_eq!(kit.refused(&operator(), raise(to)), Refusal::LevelNotHigher { level: 4, to });
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 32, ..ProptestConfig::default() })]

    /// No number may be allocated twice, whatever was removed and whatever the asking node knows.
    #[test]
    fn no_number_comes_twice(steps in prop::collection::vec((0_u64..20, any::<bool>()), 1..20)) {
        let kit = Kit::new();
        let mut seen = BTreeSet::new();
        for (at_least, gone) in steps {
            let id = allocated(&kit, NodeRole::Voter, at_least);
            prop_assert!(id > at_least && seen.insert(id), "{} again", id);
            if gone {
                kit.done(&operator(), remove(id));
            }
        }
    }
}
