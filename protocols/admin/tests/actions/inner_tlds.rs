//! An action on a TLD names the inner TLDs that it leaves out.

use super::policy_files::{plan, put};
use crate::support::Node;
use operations::{
    duties::{RemoveDestination, SetIcannAccount},
    migration::BeginImport,
    tld::{PauseTld, ReleaseLabels, ReserveLabels},
    values::DateTime,
};
use serde_json::json;

async fn with_inner_tlds(node: Node) -> Node {
    for name in ["xx", "co.xx", "or.xx", "axx"] {
        put(&node, &format!("zone = '{name}'\nregistrars = 'all'")).await;
    }
    node
}

/// The list in each warning about inner TLDs.
fn left_out(warnings: &[String]) -> Vec<&str> {
    warnings.iter().filter_map(|text| text.split_once("inner TLDs: ")?.1.split(". ").next()).collect()
}

fn pause(node: &Node, name: &str, with_inner: bool) -> PauseTld {
    PauseTld {
        name: name.into(),
        until: DateTime(node.now().plus_days(5)),
        outer_only: !with_inner,
        reason: "flood".into(),
    }
}

#[tokio::test]
async fn a_pause_includes_them_by_default() {
    let node = with_inner_tlds(Node::start().await).await;
    let until = DateTime(node.now().plus_days(5));
    node.request::<PauseTld>(json!({ "name": "xx", "until": until, "reason": "flood" })).await;
    for (name, is_paused) in [("xx", true), ("co.xx", true), ("axx", false)] {
        let shown = node.client.call(&operations::tld::ShowTld { name: name.into() }).await.unwrap();
        assert_eq!(shown.paused_until.is_some(), is_paused, "{name}");
    }
}

#[tokio::test]
async fn a_pause_names_those_that_keep_running() {
    let node = with_inner_tlds(Node::start().await).await;
    let report = node.client.preview(&pause(&node, "xx", false)).await.unwrap();
    assert_eq!(left_out(&report.warnings), ["co.xx, or.xx"]);

    for (name, with_inner, expected) in
        [("or.xx", false, vec![]), ("xx", false, vec!["co.xx"]), ("xx", true, vec![])]
    {
        let receipt = node.client.call(&pause(&node, name, with_inner)).await.unwrap();
        assert_eq!(left_out(&receipt.warnings), expected);
    }
}

#[tokio::test]
async fn lists_and_policies_name_those_in_which_they_would_matter() {
    let node = with_inner_tlds(Node::start().await).await;
    let labels = |tld: &str| json!({ "name": tld, "kind": "reserved", "labels": ["police", "gov"] });
    node.request::<ReserveLabels>(labels("or.xx")).await;

    let reserve: ReserveLabels = serde_json::from_value(labels("xx")).unwrap();
    assert_eq!(left_out(&node.client.preview(&reserve).await.unwrap().warnings), ["co.xx"]);
    assert_eq!(left_out(&node.client.call(&reserve).await.unwrap().warnings), ["co.xx"]);
    assert_eq!(left_out(&node.request::<ReleaseLabels>(labels("xx")).await.warnings), ["or.xx"]);

    assert_eq!(left_out(&plan(&node, "zone = 'xx'\nredemption_days = 40").await.thoughts), ["co.xx, or.xx"]);
    assert!(left_out(&plan(&node, "zone = 'xx'").await.thoughts).is_empty());
}

#[tokio::test]
async fn an_import_names_those_that_it_lacks() {
    let node = with_inner_tlds(Node::start().await).await;
    let begin = json!({ "zones": ["xx", "or.xx"], "source": "ab".repeat(32), "reason": "takeover" });
    assert_eq!(left_out(&node.request::<BeginImport>(begin).await.warnings), ["co.xx"]);
}

#[tokio::test]
async fn a_destination_names_those_that_keep_their_own() {
    let node = with_inner_tlds(Node::start().await).await;
    let account = |tld: &str| json!({ "tld": tld, "url": "https://reports.invalid", "password": "secret" });
    node.request::<SetIcannAccount>(account("co.xx")).await;
    assert_eq!(left_out(&node.request::<SetIcannAccount>(account("xx")).await.warnings), ["co.xx"]);

    let remove = json!({ "tld": "xx", "kind": "icann-api", "reason": "ended" });
    assert_eq!(left_out(&node.request::<RemoveDestination>(remove).await.warnings), ["co.xx"]);
}
