//! Checks the lists of nodes that something depends on.

use super::{
    DoctorCheck::Peers,
    DoctorFinding, FindingText, GeneratedPrimaries, Observations, Probe, TextValue,
    finding::{comma_separated, node_subject},
};
use crate::{cluster::ClusterStatus, text};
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
        Probe::Failed(reason) => {
            Peers.warning(&subject, text!("list-peers-node-stale", id, reason)).with_step(
                text!("correct-node-n-sections")
                    .and(text!("needs-no-restart"))
                    .and(text!("commands-change-nodes-go")),
            )
        }
        Probe::Unknown(reason) => Peers
            .unknown(&subject, text!("node-cant-check-list", id, reason))
            .with_step(text!("run-on-machine-before", code = "namingo-node check")),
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
    let stale = |reason: FindingText| {
        let step = text!("run-again-same-options", code = "namingo-admin zone config")
            .and(text!("install-files-reload-servers"));
        Peers.warning(&subject, text!("name-servers-files-stale", provider).and(reason)).with_step(step)
    };

    if !is_current(newest) {
        let list = |nodes: &BTreeMap<u64, String>| {
            comma_separated(nodes.iter().map(|(id, address)| format!("node {id} at {address}")))
        };
        let used = list(newest.nodes.as_ref()?);
        let all = if current.is_empty() { "no dns address".to_owned() } else { list(current) };
        return Some(stale(text!("they-take-zones-only", used, all)));
    }

    match newest.chosen_check.as_ref()? {
        Probe::Passed(()) => None,
        Probe::Failed(reason) => Some(stale(format!("{reason}.").to_text())),
        Probe::Unknown(reason) => {
            let message = text!("addresses-name-servers-files", provider, reason);
            Some(Peers.unknown(&subject, message).with_step(text!("check-each-node-can")))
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
