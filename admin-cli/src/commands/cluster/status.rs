//! `namingo-admin status` and `cluster status`

use crate::{
    output::{
        self,
        columns::{columns, or_dash},
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use config::command_hint;
use operations::cluster::{
    AwaitedNode, ClusterStatus, CompareDigests, DigestReport, MemberDigest, MemberState, MemberStatus,
    ShowClusterStatus,
};
use std::{collections::BTreeSet, fmt::Write};

pub async fn fetch(target: &TargetNode) -> Result<ClusterStatus, CliError> {
    Ok(target.client()?.call(&ShowClusterStatus {}).await?)
}

pub async fn show(target: &TargetNode) -> Result<CommandOutput, CliError> {
    let status = fetch(target).await?;
    CommandOutput::new(&status, render_status(&status))
}

/// A terminal gets a short table. Programs may read the text in a pipe, so that stays as it is.
pub async fn show_overview(target: &TargetNode) -> Result<CommandOutput, CliError> {
    if !output::is_terminal() {
        return show(target).await;
    }
    let status = fetch(target).await?;
    CommandOutput::new(&status, render_overview(&status))
}

pub async fn compare_digests(target: &TargetNode, recompute: bool) -> Result<CommandOutput, CliError> {
    let report = target.client()?.call(&CompareDigests { recompute }).await?;
    let mut text = render_digests(&report);
    let mut is_equal = !is_undecided(&report) && report.members.iter().all(|member| !member.differs);

    let unknown: Vec<u64> = report.members.iter().filter(|it| it.digest.is_none()).map(|it| it.id).collect();
    if !unknown.is_empty() {
        for voter in fetch(target).await?.voters().filter(|voter| unknown.contains(&voter.id)) {
            let _ = writeln!(text, "\nINCOMPLETE: voter {} could not be compared", voter.id);
            is_equal = false;
        }
    }
    Ok(CommandOutput::new(&report, text)?.with_success(is_equal))
}

fn render_digests(report: &DigestReport) -> String {
    let mut out = format!("digests after entry {}:\n\n", report.index);
    let rows: Vec<_> = report.members.iter().map(|member| digest_row(report, member)).collect();
    out.push_str(&columns(["NODE", "DIGEST", "VERDICT", "REMARK"], &rows));
    if report.public.is_some() {
        out.push_str("\nEdges have only the public rows, and so another digest.\n");
    }
    if is_undecided(report) {
        out.push_str(
            "\nUNDECIDED: the digests differ, and no majority of the voters has one; no node is quarantined\n",
        );
    }
    out
}

/// Whether members have different digests and there is no majority to show which is right.
fn is_undecided(report: &DigestReport) -> bool {
    let whole = report.members.iter().filter(|member| !member.is_public);
    let known: BTreeSet<&String> = whole.filter_map(|member| member.digest.as_ref()).collect();
    report.majority.is_none() && known.len() > 1
}

fn digest_row(report: &DigestReport, member: &MemberDigest) -> [String; 4] {
    let verdict = match (&member.digest, member.differs) {
        (_, true) if member.is_public => "DIFFERS, gets the public rows again",
        (_, true) => "DIFFERS, quarantined",
        (Some(_), false) if is_undecided(report) => "UNDECIDED",
        (Some(_), false) if member.digest.as_deref() == report.expected(member) => "equal",
        (Some(_), false) => "no majority",
        (None, false) => "not known",
    };
    [
        member.id.to_string(),
        member.digest.clone().unwrap_or_else(|| "-".into()),
        verdict.to_owned(),
        member.remark.clone().unwrap_or_default(),
    ]
}

fn render_overview(status: &ClusterStatus) -> String {
    let rows: Vec<_> = status.members.iter().map(|member| overview_row(status, member)).collect();
    let mut out = columns(["NODE", "PLACE", "ROLE", "STATE", "ROUND TRIP", "LAG"], &rows);
    out.push('\n');

    if status.leader.is_none() {
        out.push_str(
            "there is no leader: writes wait, and the nodes answer the public from their own copies\n",
        );
    }
    out.push_str(&render_problems(status));

    let simulated = if status.has_simulated_distances { ", and simulated" } else { "" };
    let _ = writeln!(
        out,
        "Round trips are from node {}{simulated}. `cluster status` has addresses and log positions.",
        status.node
    );
    out
}

fn overview_row(status: &ClusterStatus, member: &MemberStatus) -> [String; 6] {
    let role = if status.leader == Some(member.id) { "leader" } else { member.role.as_str() };
    [
        member.id.to_string(),
        or_dash(member.label.as_deref()),
        role.to_owned(),
        member.state().to_string(),
        or_dash(member.round_trip_ms.map(|ms| format!("{ms} ms"))),
        or_dash(member.behind_s.map(|seconds| format!("{seconds} s"))),
    ]
}

fn render_status(status: &ClusterStatus) -> String {
    let leader = match status.leader {
        Some(id) => format!("node {id} leads"),
        None => "there is no leader".to_owned(),
    };
    let mut out = format!(
        "cluster {} ({}): {leader} in term {}; feature level {}; seen by node {}\n\n",
        status.cluster_name, status.cluster_id, status.term, status.level, status.node
    );

    if let Some(build) = &status.index_build {
        let _ = writeln!(
            out,
            "building indexes: reading table {} of {} ({}), {} rows so far\n",
            build.position, build.tables, build.table, build.rows
        );
    }

    let rows: Vec<_> = status.members.iter().map(|member| member_row(status, member)).collect();
    let heading = [
        "NODE",
        "ROLE",
        "VERSION",
        "REACHABLE",
        "STATE TIME",
        "REPLICATED",
        "COMMITTED",
        "APPLIED",
        "FLUSHED",
        "STATE",
        "BEHIND",
    ];
    out.push_str(&columns(heading, &rows));
    out.push('\n');

    for member in &status.members {
        let addresses: Vec<_> = member.addresses.iter().map(|(name, at)| format!("{name} {at}")).collect();
        let label = member.label.as_ref().map(|label| format!(" ({label})")).unwrap_or_default();
        let _ = writeln!(out, "node {}{label}: {}", member.id, addresses.join(", "));
    }
    out + &render_problems(status)
}

/// A line for each thing that needs an operator's attention.
fn render_problems(status: &ClusterStatus) -> String {
    let mut out = String::new();
    for member in &status.members {
        if let Some(problem) = problem(member) {
            let _ = writeln!(out, "node {} {problem}", member.id);
        }
        if let Some(reason) = status.promotion_delay(member) {
            let _ = writeln!(out, "node {} does not vote yet: {reason}", member.id);
        }
    }
    for problem in status.problems() {
        let _ = writeln!(out, "{problem}");
    }
    if let Some(upgrade) = &status.upgrade {
        let _ = writeln!(out, "{} `cluster upgrade` shows what it changes.", upgrade.summary());
    }
    let drained = status.drained_services();
    if !drained.is_empty() {
        let _ = writeln!(out, "no node is available for {}", drained.join(", "));
    }
    for AwaitedNode { id, role, address, .. } in &status.awaited {
        let at = address.as_ref().map(|address| format!(" at {address}")).unwrap_or_default();
        let _ = writeln!(out, "node {id} is awaited: the {role}{at} has not joined");
    }

    for member in
        status.members.iter().filter(|m| m.clock.as_deref().is_some_and(|c| !c.starts_with("agrees")))
    {
        let clock = options_for(member).complete(member.clock.as_deref().unwrap_or_default());
        let _ = writeln!(out, "node {}: its clock: {clock}", member.id);
    }

    for member in status.members.iter().filter(|m| m.disk_full) {
        let _ = writeln!(
            out,
            "node {}: its disk is full: it acknowledges nothing until there is room, and needs no restart then",
            member.id
        );
    }

    out
}

fn problem(member: &MemberStatus) -> Option<&'static str> {
    Some(match member.state() {
        MemberState::Serving | MemberState::Unknown => return None,
        // It has its own line, with the figure.
        MemberState::DiskStalled => return None,
        MemberState::Starting => "is starting: not all of its ports are open",
        MemberState::Drained => "is drained, until `cluster undrain`",
        MemberState::Behind => "is behind: it is catching up, and may deny registered names",
        MemberState::Stuck => "is stuck: it gets no new data, and may deny registered names",
        MemberState::NoCertificate => "has no valid certificate for RDAP",
        MemberState::Silent if member.has_revoked_certificate => {
            "is silent: its certificate is revoked, so restart it with its new one"
        }
        MemberState::Silent => "is silent",
    })
}

/// The options for a command that must reach this member.
fn options_for(member: &MemberStatus) -> command_hint::ConnectionOptions {
    let mut options = command_hint::in_use().clone();
    match options.endpoint.as_ref().and(member.addresses.get("admin")) {
        Some(address) => options.endpoint = Some(format!("https://{address}")),
        None => (options.node, options.endpoint) = (Some(member.id), None),
    }
    options
}

fn member_row(status: &ClusterStatus, member: &MemberStatus) -> [String; 11] {
    let leads = if status.leader == Some(member.id) { "*" } else { "" };
    [
        format!("{}{leads}", member.id),
        member.role.to_string(),
        or_dash(member.version.as_deref()),
        if member.reachable { "yes" } else { "no" }.to_owned(),
        or_dash(member.state_time),
        or_dash(member.matched),
        or_dash(member.committed),
        or_dash(member.applied),
        or_dash(member.drained),
        member.state().to_string(),
        or_dash(member.behind_s.map(|seconds| format!("{seconds} s"))),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    fn report(majority: Option<&str>, digests: &[(u64, Option<&str>, bool)]) -> DigestReport {
        let member = |(id, digest, differs): &(u64, Option<&str>, bool)| MemberDigest {
            id: *id,
            digest: digest.map(Into::into),
            is_public: false,
            differs: *differs,
            remark: None,
        };
        let members = digests.iter().map(member).collect();
        DigestReport { index: 7, majority: majority.map(Into::into), public: None, members }
    }

    fn verdicts(report: &DigestReport) -> Vec<String> {
        report.members.iter().map(|member| digest_row(report, member)[2].clone()).collect()
    }

    #[test]
    fn the_status_shows_a_build_of_indexes() {
        let build = operations::cluster::IndexBuildStatus {
            table: "host".into(),
            position: 4,
            tables: 8,
            rows: 7000,
        };
        let status = ClusterStatus { index_build: Some(build), ..ClusterStatus::default() };
        assert!(
            render_status(&status)
                .contains("building indexes: reading table 4 of 8 (host), 7000 rows so far")
        );
        assert!(!render_status(&ClusterStatus { index_build: None, ..status }).contains("indexes"));
    }

    #[test]
    fn the_overview_has_places_and_problems_but_no_addresses() {
        let edge = |id: u64, label: &str, round_trip_ms: Option<u64>| MemberStatus {
            id,
            role: registry::cluster::node::NodeRole::Edge.into(),
            label: Some(label.into()),
            addresses: [("raft".to_owned(), "192.0.2.1:7001".to_owned())].into(),
            reachable: round_trip_ms.is_some(),
            state: MemberState::Serving.into(),
            round_trip_ms,
            ..MemberStatus::default()
        };
        let members = vec![edge(4, "São Paulo", Some(190)), edge(5, "Sydney", None)];
        let status = ClusterStatus { members, has_simulated_distances: true, ..ClusterStatus::default() };

        let text = render_overview(&status);
        for part in
            ["São Paulo  edge  serving  190 ms", "there is no leader", "node 5 is silent", "simulated"]
        {
            assert!(text.contains(part), "no {part} in\n{text}");
        }
        assert!(!text.contains("192.0.2.1"), "{text}");
    }

    #[test]
    fn an_edge_is_compared_with_the_public_rows() {
        let mut report =
            report(Some("aa"), &[(1, Some("aa"), false), (2, Some("cc"), false), (3, Some("dd"), true)]);
        report.public = Some("cc".into());
        report.members[1..].iter_mut().for_each(|edge| edge.is_public = true);
        assert_eq!(verdicts(&report), ["equal", "equal", "DIFFERS, gets the public rows again"]);

        report.majority = None;
        assert!(!is_undecided(&report), "an edge contradicts no voter");
    }

    #[test]
    fn only_the_majority_digest_counts_as_equal() {
        let consistent =
            report(Some("aa"), &[(1, Some("aa"), false), (2, Some("bb"), true), (3, None, false)]);
        assert_eq!(verdicts(&consistent), ["equal", "DIFFERS, quarantined", "not known"]);
        let torn = report(None, &[(1, Some("aa"), false), (2, Some("bb"), false), (3, None, false)]);
        assert!(is_undecided(&torn) && render_digests(&torn).contains("no node is quarantined"));
        assert_eq!(verdicts(&torn), ["UNDECIDED", "UNDECIDED", "not known"]);
        let alone = report(None, &[(1, Some("aa"), false), (2, None, false), (3, None, false)]);
        assert!(!is_undecided(&alone));
        assert_eq!(verdicts(&alone), ["no majority", "not known", "not known"]);
    }
}
