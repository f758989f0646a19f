//! Checks the nodes, their settings, clocks, memory and upgrade, and where the certificate authority's key is.

use super::{
    ClockObservation,
    DoctorCheck::{AuthorityKey, Clocks, Lag, Memory, Nodes, Settings, Upgrade},
    DoctorFinding, EdgeFileSurplus, FindingStatus, NodeObservation, Observations,
    finding::{NEED_ALL_REPORTS, comma_separated, node_subject},
    node_problems,
};
use crate::{
    AwaitedNode, ClusterStatus, LAG_MAX, MemberState, MemberStatus, UpgradeObstacle, UpgradeStatus,
    as_sentence,
};
use std::collections::{BTreeMap, BTreeSet};

pub(super) fn check(cluster: &ClusterStatus, seen: &Observations) -> Vec<DoctorFinding> {
    let mut found = Vec::new();
    if cluster.leader.is_none() {
        let finding = Nodes.failure("", "The cluster has no leader, so it takes no writes.");
        found.push(finding.with_step("Start a majority of the voters, and let them reach each other."));
    }
    found.extend(cluster.members.iter().filter_map(|it| member(cluster, it)));
    found.extend(node_problems::check(cluster));
    found.extend(cluster.awaited.iter().map(awaited));
    found.extend(lag(cluster));
    found.extend(cluster.upgrade.as_ref().map(upgrade));
    found.extend(missing_reports(cluster, seen));

    found.extend(settings(seen));
    found.extend(common_settings(seen));
    found.extend(distances(seen));
    for (id, node) in &seen.nodes {
        found.extend(clock(*id, node.clock));
        found.extend(node.edge_file_surplus.as_ref().map(|surplus| edge_file(*id, surplus)));
        found.extend(edge_secrets(*id, &node.edge_secret_files));
        found.extend(node.memory_shortage.map(|shortage| {
            Memory.warning(&node_subject(*id), shortage.message(*id)).with_step(shortage.step(*id))
        }));
        found.extend(node.authority_dir.as_ref().map(|dir| {
            let message = format!("The certificate authority's key is on the machine of node {id}.");
            let step = format!(
                "Move {dir} to offline storage. Whoever has it can issue certificates for this cluster."
            );
            AuthorityKey.warning(&node_subject(*id), message).with_step(step)
        }));
    }
    found
}

/// The members that have sent no observation.
pub(super) fn unreported<'c>(cluster: &'c ClusterStatus, seen: &Observations) -> Vec<&'c MemberStatus> {
    cluster.members.iter().filter(|member| !seen.nodes.contains_key(&member.id)).collect()
}

fn missing_reports(cluster: &ClusterStatus, seen: &Observations) -> Option<DoctorFinding> {
    let members = unreported(cluster, seen);
    if members.is_empty() {
        return None;
    }

    let step = if cluster.voters().any(|voter| voter.has_stuck_link(cluster.node)) {
        "Repair the link that loses large messages."
    } else if members.iter().any(|member| member.reachable) {
        "A node answers, but is too slow to send its report in time. Check the load, the disk and the network of its machine."
    } else {
        "Check again when these nodes answer."
    };
    let nodes = comma_separated(members.iter().map(|member| format!("node {}", member.id)));
    let checks = comma_separated(NEED_ALL_REPORTS.map(|check| check.as_str()));
    let message = format!("There is no report from {nodes}. These checks are incomplete: {checks}.");
    Some(Nodes.unknown("no-report", message).with_step(step))
}

fn member(cluster: &ClusterStatus, member: &MemberStatus) -> Option<DoctorFinding> {
    let id = member.id;
    let subject = node_subject(id);
    Some(match member.state() {
        MemberState::Silent if member.has_revoked_certificate => Nodes
            .failure(&subject, format!("Node {id} still uses a revoked certificate."))
            .with_step("Install the files that `cluster renew-certificate` wrote, and restart the node."),
        MemberState::Silent => {
            let at = member.addresses.get("raft").map(|address| format!(" at {address}")).unwrap_or_default();
            Nodes.failure(&subject, format!("Node {id} does not answer{at}.")).with_step(
                "Start it if it is down; `journalctl -u namingo` on its machine says why. If it runs, check the \
                 `raft` address in its cluster.toml, and the firewall.",
            )
        }
        _ if member.disk_full => Nodes
            .failure(&subject, format!("Node {id} has a full disk."))
            .with_step("Free some space. The node continues by itself."),
        // It will never catch up, and has its own finding.
        _ if member.is_diverged() => return None,
        _ if cluster.is_joining(member) => Nodes
            .warning(&subject, format!("Node {id} does not vote yet, and its public ports are closed."))
            .with_step(format!("{} Its log says more.", as_sentence(&cluster.promotion_delay(member)?))),
        MemberState::Starting => Nodes
            .warning(&subject, format!("Node {id} is starting, and not all of its ports are open."))
            .with_step("Wait until it has caught up. Its log says what it waits for."),
        MemberState::Drained => Nodes
            .warning(&subject, format!("Node {id} is drained."))
            .with_step(format!("When its maintenance is over, run `namingo-admin cluster undrain {id}`.")),
        // These have their own checks.
        MemberState::Behind | MemberState::Stuck | MemberState::NoCertificate | MemberState::DiskStalled => {
            return None;
        }
        MemberState::Serving | MemberState::Unknown => return None,
    })
}

fn awaited(AwaitedNode { id, role, .. }: &AwaitedNode) -> DoctorFinding {
    let step = format!(
        "Start it, or run `namingo-admin cluster invite {id}`. To give it up, run `namingo-admin cluster remove-node {id}`."
    );
    Nodes
        .warning(&node_subject(*id), format!("Node {id} ({role}) is awaited: it has not joined."))
        .with_step(step)
}

fn upgrade(upgrade: &UpgradeStatus) -> DoctorFinding {
    let step = match upgrade.obstacle() {
        None if upgrade.is_due => "If this lasts, `namingo-admin jobs status` says why.",
        None => return Upgrade.finding(FindingStatus::Ok, "", upgrade.summary()),
        Some(UpgradeObstacle::Hold) => "To let it finish, run `namingo-admin cluster upgrade --resume`.",
        Some(UpgradeObstacle::OutdatedMembers) => "Start all nodes with this version.",
        Some(UpgradeObstacle::SilentMembers) => "Start them, or remove them from the cluster.",
        Some(UpgradeObstacle::NoBackups) => {
            "Set up backups, or finish it now with `namingo-admin cluster upgrade --yes`."
        }
        Some(UpgradeObstacle::RestoreHold) => "To see what is held, run `namingo-admin restore-hold status`.",
    };
    Upgrade.warning("", upgrade.summary()).with_step(step)
}

fn lag(cluster: &ClusterStatus) -> Vec<DoctorFinding> {
    let mut found = Vec::new();
    let mut current = Vec::new();
    for member in cluster.members.iter().filter(|member| !member.is_diverged()) {
        let Some(seconds) = member.behind_s else { continue };
        let id = member.id;
        let problem = match member.state() {
            MemberState::Stuck => "is stuck",
            state if state == MemberState::Behind || seconds > LAG_MAX.as_secs() => "is",
            // It applies entries from memory, so its figure would reassure wrongly.
            MemberState::DiskStalled => continue,
            _ => {
                current.push(format!("node {id} by {seconds} s"));
                continue;
            }
        };
        // A failure would change the exit status during every large import.
        let finding =
            Lag.warning(&node_subject(id), format!("Node {id} {problem} {seconds} s behind the leader."));
        found.push(finding.with_step("Check its disk, its log, and the link from the leader to it."));
    }

    if cluster.members.len() > 1 && !current.is_empty() {
        let message =
            format!("These nodes trail the newest data only slightly: {}.", comma_separated(current));
        found.push(Lag.finding(FindingStatus::Ok, "", message));
    }
    found
}

/// A hash of the value of each key.
type KeyHashes = BTreeMap<String, String>;

/// Compares each node with the first of the voters whose settings are the most common. Returns a sentence for each
/// that differs.
fn differences(
    seen: &Observations,
    settings_of: fn(&NodeObservation) -> Option<&KeyHashes>,
) -> BTreeMap<u64, String> {
    let voters = seen.nodes.iter().filter(|(_, node)| node.is_voter);
    let voters: Vec<_> = voters.filter_map(|(id, node)| Some((id, settings_of(node)?))).collect();
    let equals = |settings: &KeyHashes| voters.iter().filter(|(_, it)| *it == settings).count();
    let Some((model_id, model)) = voters.iter().rev().max_by_key(|(_, settings)| equals(settings)) else {
        return BTreeMap::new();
    };

    let mut found = BTreeMap::new();
    for (id, node) in &seen.nodes {
        let Some(settings) = settings_of(node).filter(|settings| settings != model) else { continue };
        let keys: BTreeSet<&String> = settings.keys().chain(model.keys()).collect();
        let keys = keys.into_iter().filter(|key| settings.get(*key) != model.get(*key));
        // An edge runs anywhere, so its texts are not trusted.
        let keys = comma_separated(keys.map(|key| key.escape_debug()));
        found.insert(*id, format!("Node {id} and node {model_id} differ in {keys}."));
    }
    found
}

fn settings(seen: &Observations) -> Vec<DoctorFinding> {
    let finding = |(id, difference): (u64, String)| {
        let step = "Give all voters the same cluster.toml, and restart them one after the other.";
        let message = [difference.as_str(), "Only the leader's values take effect."].join(" ");
        Settings.failure(&node_subject(id), message).with_step(step)
    };
    differences(seen, |node| node.is_voter.then_some(&node.settings)).into_iter().map(finding).collect()
}

/// Only a warning, because a machine can have its own proxy or its own size.
fn common_settings(seen: &Observations) -> Vec<DoctorFinding> {
    let finding = |(id, difference): (u64, String)| {
        let step = "Give both the same values in cluster.toml, and restart the node whose file you change.";
        Settings.warning(&format!("node-{id}/common"), difference).with_step(step)
    };
    differences(seen, |node| node.common_settings.as_ref()).into_iter().map(finding).collect()
}

fn edge_file(id: u64, EdgeFileSurplus { path, sections, has_secrets }: &EdgeFileSurplus) -> DoctorFinding {
    let sections = comma_separated(sections.iter());
    let message = format!("Node {id} is an edge, but {path} has more than its part: {sections}.");
    let step = format!(
        "On its machine, replace cluster.toml with the output of `namingo-admin cluster edge-config {id}`, and \
         delete all copies of the old file. Then change each password or key that was in its URLs."
    );
    let subject = format!("node-{id}/edge-file");
    let finding =
        if *has_secrets { Settings.failure(&subject, message) } else { Settings.warning(&subject, message) };
    finding.with_step(step)
}

fn edge_secrets(id: u64, files: &[String]) -> Option<DoctorFinding> {
    if files.is_empty() {
        return None;
    }
    let files = comma_separated(files.iter().map(|file| file.escape_debug()));
    let message = format!("Node {id} is an edge, but its machine has secrets of a voter: {files}.");
    let step = "Delete these files, and replace each secret at its provider.";
    Some(Settings.failure(&format!("node-{id}/edge-secrets"), message).with_step(step))
}

/// Finds the pairs of voters that are too far apart. A busy node measures too much, so the shorter figure of the two
/// counts, and a tenth more than the limit passes.
fn distances(seen: &Observations) -> Vec<DoctorFinding> {
    let mut found = Vec::new();
    for (id, node) in &seen.nodes {
        for (other, there_ms) in &node.round_trips_ms {
            let back_ms = seen.nodes.get(other).and_then(|other| other.round_trips_ms.get(id));
            let is_repeated = other < id && back_ms.is_some();
            let round_trip_ms = *back_ms.unwrap_or(there_ms).min(there_ms);
            let max_ms = node.round_trip_max_ms;
            let is_within = |max_ms: u64| round_trip_ms <= max_ms.saturating_add(max_ms / 10);
            if is_repeated || is_within(max_ms) {
                continue;
            }

            let message = format!(
                "A round trip between voters {id} and {other} takes {round_trip_ms} ms, but their profile is for up to {max_ms} ms."
            );
            let step = if is_within(config::ElectionProfile::Continent.round_trip_max_ms()) {
                "Set `profile = \"continent\"` in cluster.toml, and restart the voters one after the other."
            } else {
                "Move the voters closer together. A distant site can have a standby or an edge."
            };
            found.push(Nodes.warning(&format!("distance-{id}-{other}"), message).with_step(step));
        }
    }
    found
}

fn clock(id: u64, clock: ClockObservation) -> Option<DoctorFinding> {
    let subject = node_subject(id);
    Some(match clock {
        ClockObservation::Agrees => return None,
        ClockObservation::Unknown => Clocks
            .unknown(&subject, format!("Too few voters have reported their time to node {id}."))
            .with_step("Start a majority of the voters, and check again."),
        ClockObservation::Wrong => Clocks
            .failure(&subject, format!("The clock of node {id} differs from the registry's time."))
            .with_step(
                "Set its machine's clock, for example with `timedatectl set-ntp true`. If it is right already, \
                 `cluster status` shows what writes wait for.",
            ),
        ClockObservation::Unconfirmed => Clocks
            .failure(&subject, format!("The clock of node {id} has jumped, or the node was down for long."))
            .with_step("Check the time on its machine. If it is right, run `clock accept` there."),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slow_nodes_are_one_finding_that_says_so() {
        let member = |id| MemberStatus { id, reachable: true, ..MemberStatus::default() };
        let members = vec![member(2), member(3)];
        let mut cluster = ClusterStatus { leader: Some(2), members, ..ClusterStatus::default() };
        let unknown = |cluster: &ClusterStatus| {
            let mut found = check(cluster, &Observations::default());
            found.retain(|finding| finding.status == FindingStatus::Unknown);
            assert_eq!(found.len(), 1, "{found:?}");
            found.remove(0)
        };

        let slow = unknown(&cluster);
        assert!(slow.message.starts_with("There is no report from node 2, node 3."), "{slow:?}");
        assert!(slow.step.unwrap().contains("too slow"));

        for member in &mut cluster.members {
            member.reachable = false;
        }
        assert!(!unknown(&cluster).step.unwrap().contains("too slow"));
    }

    #[test]
    fn a_secret_at_an_edge_is_a_failure() {
        for (has_secrets, expected) in [(false, "warning"), (true, "failure")] {
            let sections = BTreeSet::from(["http_proxy".to_owned()]);
            let surplus = EdgeFileSurplus { path: "cluster.toml".into(), sections, has_secrets };
            assert_eq!(edge_file(4, &surplus).state(), expected);
        }
        assert!(edge_secrets(4, &[]).is_none());
        assert_eq!(edge_secrets(4, &["mail.password".to_owned()]).unwrap().state(), "failure");
    }
}
