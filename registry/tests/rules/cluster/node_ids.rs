//! Tests node numbers: they are allocated once, and removed for good.

use crate::fixture::*;
use proptest::prelude::*;
use registry::{
    Command, Outcome, Refusal, Reply,
    cluster::{
        node,
        node::{CertifyStep, Node, NodeAllocate, NodeCertify, NodeRemove, NodeRole, NodeState},
    },
    engine::feature_level,
};
use std::collections::BTreeSet;

pub fn allocate(role: NodeRole, at_least: u64) -> Command {
    Command::NodeAllocate(NodeAllocate { role, at_least })
}

pub fn remove(id: u64) -> Command {
    Command::NodeRemove(NodeRemove::new(id, NodeRole::Voter))
}

pub fn certify(id: u64, byte: u8) -> Command {
    certify_step(id, byte, CertifyStep::Replace)
}

fn certify_step(id: u64, byte: u8, step: CertifyStep) -> Command {
    Command::NodeCertify(NodeCertify { id, role: NodeRole::Edge, certificate: [byte; 32], step })
}

fn allocated(fixture: &Fixture, role: NodeRole, at_least: u64) -> u64 {
    match fixture.operate(allocate(role, at_least)) {
        Reply::NodeAllocated { id } => id,
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_number_is_one_more_than_all_before_and_keeps_its_role() {
    let fixture = Fixture::new();
    assert_eq!(allocated(&fixture, NodeRole::Edge, 3), 4);
    assert_eq!(allocated(&fixture, NodeRole::Voter, 3), 5);
    fixture.operate(remove(5));
    assert_eq!(allocated(&fixture, NodeRole::Standby, 3), 6);
    assert_eq!(allocated(&fixture, NodeRole::Standby, 9), 10);
    let at = |id| node::find(&fixture.view(), id).unwrap();
    assert_eq!(at(4), Some(Node::new(NodeRole::Edge, NodeState::Allocated)));
    assert_eq!(at(5), Some(Node::new(NodeRole::Voter, NodeState::Removed)));
    assert_eq!(at(1), None);
}

#[test]
fn removed_initial_node_gets_a_row() {
    let fixture = Fixture::new();
    assert!(!node::is_removed(&fixture.view(), 2).unwrap());
    fixture.operate(remove(2));
    assert!(node::is_removed(&fixture.view(), 2).unwrap());
    assert!(!node::is_removed(&fixture.view(), 1).unwrap());
}

#[test]
fn of_two_removals_that_were_checked_together_only_one_counts() {
    let fixture = Fixture::new();
    let checked = |id| {
        let earlier_removals = Some(node::count_removals(&fixture.view()).unwrap());
        Command::NodeRemove(NodeRemove { id, role: NodeRole::Voter, earlier_removals })
    };
    let [first, second] = [2, 3].map(checked);

    fixture.operate(Command::NodeRemove(NodeRemove::new(9, NodeRole::Edge)));
    fixture.operate(first);
    assert_eq!(fixture.run(&operator(), second), Outcome::Superseded);
    assert!(!node::is_removed(&fixture.view(), 3).unwrap());
    fixture.operate(checked(3));
}

#[test]
fn only_the_newest_certificate_of_a_node_is_valid() {
    let fixture = Fixture::new();
    let id = allocated(&fixture, NodeRole::Standby, 3);
    let known = |id| node::find(&fixture.view(), id).unwrap();
    // an initial node, and a node whose role is already known
    for node in [2, id] {
        for byte in [7, 8] {
            fixture.operate(certify(node, byte));
            assert_eq!(known(node).and_then(|node| node.certificate), Some([byte; 32]));
        }
    }
    assert_eq!(known(id).map(|node| node.role), Some(NodeRole::Standby));
    fixture.operate(remove(id));
    for nobody in [id, 0] {
        assert_eq!(fixture.refused(&operator(), certify(nobody, 9)).reason(), "node_invalid");
    }
    assert_eq!(known(id).and_then(|node| node.certificate), Some([8; 32]), "a refusal writes nothing");
}

#[test]
fn an_offered_certificate_is_valid_beside_the_old_one_until_it_is_confirmed_or_replaced() {
    let fixture = Fixture::new();
    for (byte, step, expected) in [
        (1, CertifyStep::Replace, vec![1]),
        (2, CertifyStep::Offer, vec![1, 2]),
        (3, CertifyStep::Offer, vec![1, 3]),
        (2, CertifyStep::Confirm, vec![1, 3]),
        (3, CertifyStep::Confirm, vec![3]),
        (4, CertifyStep::Offer, vec![3, 4]),
        (5, CertifyStep::Replace, vec![5]),
        (4, CertifyStep::Confirm, vec![5]),
    ] {
        fixture.operate(certify_step(2, byte, step));
        let node = node::find(&fixture.view(), 2).unwrap().unwrap();
        let accepted = Vec::from_iter((1..=5).filter(|byte| node.accepts(&[*byte; 32])));
        assert_eq!(accepted, expected, "after {step:?} of {byte}");
    }
}

#[test]
fn the_feature_level_only_rises() {
    let fixture = Fixture::empty();
    assert_eq!(feature_level::current(&fixture.view()).unwrap(), feature_level::FIRST);
    for to in [2, 4] {
        fixture.operate(raise_level(to));
        assert_eq!(feature_level::current(&fixture.view()).unwrap(), to);
    }
    for to in [0, 3, 4] {
        assert_eq!(fixture.refused(&operator(), raise_level(to)), Refusal::LevelNotHigher { level: 4, to });
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(32))]

    /// No number may be allocated twice, whatever was removed and whatever the asking node knows.
    #[test]
    fn no_number_is_allocated_twice(steps in prop::collection::vec((0_u64..20, any::<bool>()), 1..20)) {
        let fixture = Fixture::new();
        let mut seen = BTreeSet::new();
        for (at_least, gone) in steps {
            let id = allocated(&fixture, NodeRole::Voter, at_least);
            prop_assert!(id > at_least && seen.insert(id), "{} again", id);
            if gone {
                fixture.operate(remove(id));
            }
        }
    }
}
