//! Tests refusals about node numbers.

use super::{Case, assert_cases};
use crate::{cluster::node_ids::*, fixture::*};
use registry::{
    Refusal,
    cluster::node::{ID_MAX, NodeRole},
    engine::feature_level::NEWEST,
};

fn invalid(id: u64, reason: &str) -> Refusal {
    Refusal::NodeInvalid { id, reason: reason.into() }
}

#[test]
fn nodes_are_refused() {
    assert_cases(nodes());
}

pub fn nodes() -> Vec<Case> {
    let fixture = Fixture::new();
    let beyond = "is beyond 1000000, the highest number of a node";
    let mut cases = vec![
        (fixture.refused(&ALPHA, allocate(NodeRole::Edge, 3)), Refusal::NotOperator),
        (fixture.refused(&operator(), allocate(NodeRole::Edge, ID_MAX)), invalid(ID_MAX + 1, beyond)),
        (fixture.refused(&ALPHA, remove(1)), Refusal::NotOperator),
        (fixture.refused(&ALPHA, raise_level(2)), Refusal::NotOperator),
        (fixture.refused(&operator(), raise_level(1)), Refusal::LevelNotHigher { level: NEWEST, to: 1 }),
        (fixture.refused(&operator(), remove(0)), invalid(0, "is not the number of a node")),
    ];
    fixture.operate(remove(1));
    cases.push((fixture.refused(&operator(), remove(1)), invalid(1, "is removed already")));
    cases
}
