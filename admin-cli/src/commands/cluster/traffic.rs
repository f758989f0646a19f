//! `namingo-admin cluster traffic`

use super::node_name;
use crate::{
    output::{
        columns::{columns, or_dash},
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use operations::cluster::{NetworkTrafficView, NodeTrafficView, ShowTraffic};

pub async fn run(target: &TargetNode) -> Result<CommandOutput, CliError> {
    let traffic = target.client()?.call(&ShowTraffic {}).await?;

    let nodes = Vec::from_iter(traffic.nodes.iter().map(node_row));
    let mut text = String::from("Queries a minute, over the last ten seconds:\n");
    text += &columns(["NODE", "WHOIS", "RDAP", "DAS", "NOTE"], &nodes);

    let networks = Vec::from_iter(traffic.networks.iter().map(network_row));
    if networks.is_empty() {
        text += "\nNo queries were counted in the last five minutes.\n";
    } else {
        text += "\nThe busiest networks of the last five to ten minutes:\n";
        text += &columns(["NETWORK", "SERVICE", "QUERIES", "LIMITED", "NODES"], &networks);
        text += "\nTo block one, run `namingo-admin query-rule add NETWORK --block --reason TEXT`.\n";
    }
    CommandOutput::new(&traffic, text)
}

fn node_row(node: &NodeTrafficView) -> [String; 5] {
    let rate = |service: &str| or_dash(node.queries_per_minute.as_ref().and_then(|rates| rates.get(service)));
    let note = match node.queries_per_minute {
        None => "did not answer",
        Some(_) if node.follows_other_rules => "follows the query rules of another partition",
        Some(_) => "",
    };
    [node_name(node.id, node.label.as_deref()), rate("whois"), rate("rdap"), rate("das"), note.to_owned()]
}

fn network_row(it: &NetworkTrafficView) -> [String; 5] {
    let nodes = Vec::from_iter(it.nodes.iter().map(u64::to_string)).join(", ");
    [it.network.clone(), it.service.clone(), it.queries.to_string(), it.limited.to_string(), nodes]
}
