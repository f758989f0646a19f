//! Checks the nodes, their settings, clocks, memory and upgrade, and where the certificate authority's key is.

use super::{
    ClockObservation,
    DoctorCheck::{AuthorityKey, Clocks, Lag, Memory, Nodes, Settings, Upgrade},
    DoctorFinding, EdgeFileSurplus, FindingStatus, FindingText, NodeObservation, Observations, TextValue,
    finding::{NEED_ALL_REPORTS, comma_separated, node_subject},
    node_problems,
};
use crate::{
    cluster::{
        AwaitedNode, ClusterStatus, LAG_MAX, MemberState, MemberStatus, UpgradeObstacle, UpgradeStatus,
        as_sentence,
    },
    text,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
};

pub(super) fn check(cluster: &ClusterStatus, seen: &Observations) -> Vec<DoctorFinding> {
    let mut found = Vec::new();
    if cluster.leader.is_none() {
        let finding = Nodes.failure("", text!("cluster-no-leader-takes"));
        found.push(finding.with_step(text!("start-majority-voters-let")));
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
        found.extend(edge_secrets(*id, node, seen));
        found.extend(node.memory_shortage.map(|shortage| {
            Memory.warning(&node_subject(*id), shortage.message(*id)).with_step(shortage.step(*id))
        }));
        found.extend(node.authority_dir.as_ref().map(|dir| {
            let message = text!("certificate-authority-key-on", id);
            let step = text!("move-offline-storage", dir).and(text!("whoever-can-issue-certificates"));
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
        text!("repair-link-loses-large")
    } else if members.iter().any(|member| member.reachable) {
        text!("node-too-slow-for-report").and(text!("check-load-disk-network"))
    } else {
        text!("check-again-when-nodes-answer")
    };
    let nodes = comma_separated(members.iter().map(|member| format!("node {}", member.id)));
    let checks = comma_separated(NEED_ALL_REPORTS.map(|check| check.as_str()));
    let message = text!("there-no-report-from", silent = nodes).and(text!("checks-are-incomplete", checks));
    Some(Nodes.unknown("no-report", message).with_step(step))
}

fn member(cluster: &ClusterStatus, member: &MemberStatus) -> Option<DoctorFinding> {
    let id = member.id;
    let subject = node_subject(id);
    Some(match member.state() {
        MemberState::Silent if member.has_revoked_certificate => Nodes
            .failure(&subject, text!("node-uses-revoked-certificate", id))
            .with_step(text!("install-renewed-files", code = "cluster renew-certificate")),
        MemberState::Silent => {
            let message = match member.addresses.get("raft") {
                Some(address) => text!("node-not-answer-at", id, address),
                None => text!("node-not-answer", id),
            };
            Nodes.failure(&subject, message).with_step(
                text!("start-if-down-on", code = "journalctl -u namingo")
                    .and(text!("if-runs-check-address", code = "raft")),
            )
        }
        _ if member.disk_full => Nodes
            .failure(&subject, text!("node-full-disk", id))
            .with_step(text!("free-some-space").and(text!("node-continues-by-itself"))),
        // It will never catch up, and has its own finding.
        _ if member.is_diverged() => return None,
        _ if cluster.is_joining(member) => Nodes
            .warning(&subject, text!("node-not-vote-yet", id))
            .with_step(as_sentence(&cluster.promotion_delay(member)?).to_text().and(text!("log-says-more"))),
        MemberState::Starting => Nodes
            .warning(&subject, text!("node-starting-public-ports", id))
            .with_step(text!("wait-until-caught-up").and(text!("log-says-what-waits"))),
        MemberState::Drained => Nodes.warning(&subject, text!("node-drained", id)).with_step(text!(
            "when-maintenance-over-run",
            code = format!("namingo-admin cluster undrain {id}")
        )),
        // These have their own checks.
        MemberState::Behind | MemberState::Stuck | MemberState::NoCertificate | MemberState::DiskStalled => {
            return None;
        }
        MemberState::Serving | MemberState::Unknown => return None,
    })
}

fn awaited(AwaitedNode { id, role, .. }: &AwaitedNode) -> DoctorFinding {
    let step = text!("start-or-run", code = format!("namingo-admin cluster invite {id}"))
        .and(text!("give-up-run", code = format!("namingo-admin cluster remove-node {id}")));
    Nodes.warning(&node_subject(*id), text!("node-awaited-not-joined", id, role)).with_step(step)
}

fn upgrade(upgrade: &UpgradeStatus) -> DoctorFinding {
    let step = match upgrade.obstacle() {
        None if upgrade.is_due => text!("if-lasts-says-why", code = "namingo-admin jobs status"),
        None => return Upgrade.finding(FindingStatus::Ok, "", upgrade.summary_text()),
        Some(UpgradeObstacle::Hold) => {
            text!("let-finish-run", code = "namingo-admin cluster upgrade --resume")
        }
        Some(UpgradeObstacle::OutdatedMembers) => text!("start-all-nodes-this"),
        Some(UpgradeObstacle::SilentMembers) => text!("start-them-or-remove"),
        Some(UpgradeObstacle::NoBackups) => {
            text!("set-up-backups-or", code = "namingo-admin cluster upgrade --yes")
        }
        Some(UpgradeObstacle::RestoreHold) => {
            text!("see-what-held-run", code = "namingo-admin restore-hold status")
        }
    };
    Upgrade.warning("", upgrade.summary_text()).with_step(step)
}

fn lag(cluster: &ClusterStatus) -> Vec<DoctorFinding> {
    let mut found = Vec::new();
    let mut current = Vec::new();
    for member in cluster.members.iter().filter(|member| !member.is_diverged()) {
        let Some(seconds) = member.behind_s else { continue };
        let id = member.id;
        let message = match member.state() {
            MemberState::Stuck => text!("node-stuck-s-behind", id, seconds),
            state if state == MemberState::Behind || seconds > LAG_MAX.as_secs() => {
                text!("node-s-behind-leader", id, seconds)
            }
            // It applies entries from memory, so its figure would reassure wrongly.
            MemberState::DiskStalled => continue,
            _ => {
                current.push(format!("node {id} by {seconds} s"));
                continue;
            }
        };
        // A failure would change the exit status during every large import.
        let finding = Lag.warning(&node_subject(id), message);
        found.push(finding.with_step(text!("check-disk-log-link")));
    }

    if cluster.members.len() > 1 && !current.is_empty() {
        let message = text!("these-nodes-trail-newest", value = comma_separated(current));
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
) -> BTreeMap<u64, FindingText> {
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
        found.insert(*id, text!("node-node-differ", id, model_id, keys));
    }
    found
}

fn settings(seen: &Observations) -> Vec<DoctorFinding> {
    let finding = |(id, difference): (u64, FindingText)| {
        let step = text!("give-all-voters-same");
        let message = difference.and(text!("only-leader-values-take"));
        Settings.failure(&node_subject(id), message).with_step(step)
    };
    differences(seen, |node| node.is_voter.then_some(&node.settings)).into_iter().map(finding).collect()
}

/// Only a warning, because a machine can have its own proxy or its own size.
fn common_settings(seen: &Observations) -> Vec<DoctorFinding> {
    let finding = |(id, difference): (u64, FindingText)| {
        let step = text!("give-both-same-values");
        Settings.warning(&format!("node-{id}/common"), difference).with_step(step)
    };
    differences(seen, |node| node.common_settings.as_ref()).into_iter().map(finding).collect()
}

fn edge_file(id: u64, EdgeFileSurplus { path, sections, has_secrets }: &EdgeFileSurplus) -> DoctorFinding {
    let sections = comma_separated(sections.iter());
    let message = text!("edge-file-has-more", id, path, sections);
    let step = text!("replace-edge-file", code = format!("namingo-admin cluster edge-config {id}"))
        .and(text!("change-passwords-in-urls"));
    let subject = format!("node-{id}/edge-file");
    let finding =
        if *has_secrets { Settings.failure(&subject, message) } else { Settings.warning(&subject, message) };
    finding.with_step(step)
}

fn edge_secrets(id: u64, edge: &NodeObservation, seen: &Observations) -> Option<DoctorFinding> {
    let names = seen.nodes.values().flat_map(|node| &node.secret_file_names);
    let mut files = edge.possible_secrets_at_edge.clone();
    files.retain(|file| names.clone().any(|name| Path::new(file).ends_with(name)));
    if files.is_empty() {
        return None;
    }
    let files = comma_separated(files.iter().map(|file| file.escape_debug()));
    let message = text!("edge-has-secrets", id, files);
    let step = text!("delete-secret-files");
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

            let message = text!("round-trip-between-voters", id, other, round_trip_ms, max_ms);
            let step = if is_within(config::ElectionProfile::Continent.round_trip_max_ms()) {
                text!("set-cluster-toml-restart", code = "profile = \"continent\"")
            } else {
                text!("move-voters-closer-together").and(text!("distant-site-can-standby"))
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
            .unknown(&subject, text!("too-few-voters-reported", id))
            .with_step(text!("start-majority-voters-check")),
        ClockObservation::Wrong => Clocks.failure(&subject, text!("clock-node-differs-from", id)).with_step(
            text!("set-machine-clock-example", code = "timedatectl set-ntp true")
                .and(text!("if-right-already-shows", code = "cluster status")),
        ),
        ClockObservation::Unconfirmed => {
            Clocks.failure(&subject, text!("clock-node-jumped-or", id)).with_step(
                text!("check-time-on-machine").and(text!("if-right-run-there", code = "clock accept")),
            )
        }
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
    }

    #[test]
    fn a_file_at_an_edge_is_a_secret_if_any_node_has_one_of_its_name() {
        let secret_file_names = ["stripe.key".to_owned()].into();
        let voter = NodeObservation { secret_file_names, ..NodeObservation::default() };
        let seen = Observations { nodes: [(1, voter)].into(), ..Observations::default() };
        let finding_for = |file: &str| {
            let possible_secrets_at_edge = vec!["/etc/namingo/notes".to_owned(), file.to_owned()];
            edge_secrets(4, &NodeObservation { possible_secrets_at_edge, ..Default::default() }, &seen)
        };
        assert!(finding_for("/etc/namingo/no-stripe.key").is_none());

        let found = finding_for("/etc/namingo/stripe.key").unwrap();
        assert_eq!(found.state(), "failure");
        assert!(found.message.ends_with("of a voter: /etc/namingo/stripe.key."), "{}", found.message);
    }
}
