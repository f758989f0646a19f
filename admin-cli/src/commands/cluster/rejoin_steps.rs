//! How the other machines join a cluster that was recovered or restored.

use backup::RestoredCluster;
use config::{EDGE_FILE_NOTE, command_hint::quote};
use std::{fmt::Write, path::Path};

pub fn start(config: &Path, id: u64) -> String {
    format!("  namingo-node run --config {} --id {id}\n", quote(config))
}

/// `options` lead `namingo-admin` to the node with the data.
pub fn render(restored: &RestoredCluster, config: &Path, options: &str) -> String {
    let RestoredCluster { cluster, first, unlisted, .. } = restored;
    let others: Vec<u64> = cluster.nodes.iter().copied().filter(|id| id != first).collect();
    if others.is_empty() && unlisted.is_empty() {
        return String::new();
    }

    let mut text = String::from(
        "Then stop the old node on every other machine, edges too, and invite them, unless this is a practice copy.\n\
         Each invitation prints the command to run there:\n",
    );
    let invite = format!("  namingo-admin {options} cluster invite --config {}", quote(config));
    // These come first, so that the other voters get a file with their sections.
    for member in unlisted {
        let host = member.raft.as_ref().map_or_else(|| "HOST".to_owned(), |at| at.host().to_string());
        let _ = writeln!(text, "{invite} --role {} {host}   # was node {}", member.role, member.id);
    }
    if !unlisted.is_empty() {
        text += "  # Add --anycast, --behind-nat and --label if the machine had them.\n";
    }
    if others.is_empty() {
        return text;
    }

    let numbers = Vec::from_iter(others.iter().map(u64::to_string)).join(" ");
    let folders = Vec::from_iter(others.iter().map(|id| format!("node-{id}/"))).join(", ");
    let _ = writeln!(text, "{invite} {numbers}");
    let _ = writeln!(
        text,
        "In place of that last invitation, you can copy {} and {folders} of {} to their machines, and run:",
        config.display(),
        cluster.data_dir.display()
    );
    text.extend(others.into_iter().map(|id| start(config, id)));
    if cluster.has_edges {
        let _ = writeln!(text, "{EDGE_FILE_NOTE}");
    }
    text
}
