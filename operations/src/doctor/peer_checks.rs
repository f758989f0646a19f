//! Checks the lists of nodes that something depends on.

use super::{
    DoctorCheck::Peers,
    DoctorFinding, GeneratedPrimaries, Observations, Probe,
    finding::{comma_separated, node_subject},
};
use crate::ClusterStatus;
use registry::zone;
use std::collections::BTreeMap;
use storage::{StorageError, View};

pub(super) fn check(
    view: &View,
    cluster: &ClusterStatus,
    seen: &Observations,
) -> Result<Vec<DoctorFinding>, StorageError> {
    let mut found =
        Vec::from_iter(seen.nodes.iter().filter_map(|(id, node)| cluster_file(*id, node.peers.as_ref()?)));

    // A silent node has no known address, and may have generated newer files.
    if cluster.members.iter().all(|member| seen.nodes.contains_key(&member.id)) {
        let current = GeneratedPrimaries::nodes_of(cluster);
        found
            .extend(zone::providers(view)?.iter().filter_map(|(name, _)| server_files(name, &current, seen)));
    }
    Ok(found)
}

fn cluster_file(id: u64, probe: &Probe) -> Option<DoctorFinding> {
    let subject = node_subject(id);
    Some(match probe {
        Probe::Passed(()) => return None,
        // No step may say to copy the file: the node may be an edge, which must not get its passwords.
        Probe::Failed(reason) => Peers
            .warning(&subject, format!("The list of peers of node {id} is stale: {reason}."))
            .with_step(
                "Correct its [node.N] sections. It needs no restart. The commands that change nodes go by this \
                 list, and so does a repair if the node can't write members.toml.",
            ),
        Probe::Unknown(reason) => Peers
            .unknown(&subject, format!("Node {id} can't check its list of peers: {reason}."))
            .with_step("Run `namingo-node check` on its machine before it restarts."),
    })
}

fn server_files(
    provider: &str,
    current: &BTreeMap<u64, String>,
    seen: &Observations,
) -> Option<DoctorFinding> {
    let is_current = |files: &GeneratedPrimaries| files.nodes.as_ref().is_none_or(|nodes| nodes == current);
    let generated = seen.nodes.values().filter_map(|node| node.primaries.get(provider));
    let newest = generated.max_by_key(|files| (files.at, is_current(files)))?;

    let subject = format!("provider-{provider}");
    let stale = |reason: &str| {
        let step = "Run `namingo-admin zone config` again, with the same options as before. Install the files, and \
            reload the servers.";
        Peers
            .warning(&subject, format!("The name servers' files of {provider} are stale. {reason}."))
            .with_step(step)
    };

    if !is_current(newest) {
        let list = |nodes: &BTreeMap<u64, String>| {
            comma_separated(nodes.iter().map(|(id, address)| format!("node {id} at {address}")))
        };
        return Some(stale(&format!(
            "They take the zones only from {}, but the cluster has {}",
            list(newest.nodes.as_ref()?),
            if current.is_empty() { "no dns address".to_owned() } else { list(current) }
        )));
    }

    match newest.chosen_check.as_ref()? {
        Probe::Passed(()) => None,
        Probe::Failed(reason) => Some(stale(reason)),
        Probe::Unknown(reason) => {
            let message =
                format!("The addresses in the name servers' files of {provider} were not checked: {reason}.");
            Some(
                Peers
                    .unknown(&subject, message)
                    .with_step("Check that each node can resolve the nodes' host names."),
            )
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stale_list_is_corrected_without_copying_the_whole_file() {
        let finding = cluster_file(2, &Probe::Failed("cluster.toml lacks node 3".into())).unwrap();
        let step = finding.step.unwrap();
        assert!(step.contains("[node.N] sections") && !step.contains("copy"), "{step}");
    }
}
