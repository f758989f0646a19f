//! The table of nodes that `dev` greets with: each one's place, role and ports.

use config::{ClusterFile, NodeSection};
use std::net::SocketAddr;

/// `leader` is the node that leads now, if one was found.
pub fn text(file: &ClusterFile, leader: Option<u64>) -> String {
    let heading = ["NODE", "PLACE", "ROLE", "SIMULATED ROUND TRIP", "EPP", "WHOIS", "RDAP", "DAS", "PANEL"];
    let mut rows = vec![heading.map(str::to_owned)];
    rows.extend(file.nodes.iter().map(|(id, node)| row(file, *id, node, leader)));

    // Without places and distances, those columns have only their heading.
    let mut lines = vec![String::new(); rows.len()];
    for column in (0..heading.len()).filter(|column| rows[1..].iter().any(|row| !row[*column].is_empty())) {
        let width = rows.iter().map(|row| row[column].chars().count()).max().unwrap_or(0);
        for (line, row) in lines.iter_mut().zip(&rows) {
            *line += &format!("  {:<width$}", row[column]);
        }
    }

    let table: Vec<&str> = lines.iter().map(|line| line.trim_end()).collect();
    format!("\n{}\n\nAll ports are on 127.0.0.1. {}", table.join("\n"), explanation(file))
}

fn row(file: &ClusterFile, id: u64, node: &NodeSection, leader: Option<u64>) -> [String; 9] {
    let port = |at: Option<SocketAddr>| at.map_or_else(|| "-".to_owned(), |at| at.port().to_string());
    let role = if leader == Some(id) { format!("{}, leads", node.role) } else { node.role.to_string() };
    let round_trip = match file.simulated_round_trip(1, id).as_millis() {
        0 => String::new(),
        _ if id == 1 => "from here".to_owned(),
        ms => format!("{ms} ms"),
    };

    let at = &node.addresses;
    [
        id.to_string(),
        node.placement.label.clone().unwrap_or_default(),
        role,
        round_trip,
        port(at.epp),
        port(at.whois),
        port(at.rdap),
        port(at.das),
        port(at.panel),
    ]
}

fn explanation(file: &ClusterFile) -> &'static str {
    if file.nodes.values().all(|node| node.role.holds_keys()) {
        "Each voter takes writes, and passes them to the leader."
    } else {
        "Voters pass writes to the leader. Edges answer the public from their own copy."
    }
}
