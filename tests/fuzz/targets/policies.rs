//! Plans a policy file with its lists, on a registry in memory. A plan changes nothing, so all inputs share one node.

#![no_main]
#![allow(clippy::disallowed_methods, reason = "the files of tests need no sync")]

#[path = "../../../protocols/admin/tests/support/mod.rs"]
mod support;

use admin::CallError;
use operations::tld::{ApplyPolicy, PlanPolicy, PolicyPlanned};
use serde_json::json;
use std::{collections::BTreeMap, sync::LazyLock};
use support::Node;
use tokio::runtime::{Builder, Runtime};

static RUNTIME: LazyLock<Runtime> =
    LazyLock::new(|| Builder::new_current_thread().enable_all().build().unwrap());

/// Has the TLD `shop`, with prices and a domain, so that inputs can both create and change a TLD.
static NODE: LazyLock<Node> = LazyLock::new(|| {
    RUNTIME.block_on(async {
        let node = Node::start().await;
        node.create_registrars(&["alpha", "beta"]).await;
        apply(&node, "zone = \"shop\"\nregistrars = \"all\"").await;
        node.register("taken.shop").await;
        apply(&node, include_str!("../../../docs/shop.toml")).await;
        node
    })
});

async fn apply(node: &Node, file: &str) {
    let planned = node.request::<PlanPolicy>(json!({"file": file})).await;
    let PolicyPlanned::Plan(plan) = planned else { panic!("{planned:?}") };
    node.request::<ApplyPolicy>(json!({"file": file, "plan": plan.number, "reason": "fuzzing"})).await;
}

// The node starts first, so that hashing its passwords doesn't count as the time of an input.
libfuzzer_sys::fuzz_target!(init: { LazyLock::force(&NODE); }, |input: &[u8]| plan(input));

fn plan(input: &[u8]) {
    let text =
        |(name, bytes): (&str, Vec<u8>)| (name.to_owned(), String::from_utf8_lossy(&bytes).into_owned());
    let mut lists: BTreeMap<String, String> = fuzz::files(input).into_iter().map(text).collect();
    let Some(file) = lists.remove("policy.toml") else { return };
    let node = &*NODE;
    match RUNTIME.block_on(node.client.call(&PlanPolicy { file, lists })) {
        Ok(PolicyPlanned::Mistakes(mistakes)) => assert!(!mistakes.is_empty(), "refused without a reason"),
        Ok(PolicyPlanned::Plan(_)) | Err(CallError::Failed(_)) => {}
        Err(error) => panic!("the node gave no response: {error}"),
    }
}
