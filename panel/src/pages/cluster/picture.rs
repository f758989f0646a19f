//! The picture of the nodes: a row of voters, and below it a line to each other node that is as long as its round trip.
//!
//! Positions are in percent of the width and in pixels from the top, as in every chart. The table of nodes is its text
//! for screen readers.

use super::fleet;
use crate::{
    components::{Chart, chart::ChartElement},
    request_context::RequestContext,
};
use operations::cluster::{ClusterStatus, MemberState, MemberStatus};
use registry::cluster::node::NodeRole;

/// Three fit a phone.
const VOTERS_PER_ROW: usize = 3;
/// The line that connects all nodes, and where the nodes begin right of it.
const TRUNK_X: f64 = 0.5;
const LEFT: f64 = 3.0;
const GAP: f64 = 2.0;
const VOTER_WIDTH: f64 = (99.5 - LEFT - 2.0 * GAP) / VOTERS_PER_ROW as f64;
const VOTER_HEIGHT: f64 = 84.0;
const EDGE_HEIGHT: f64 = 42.0;
/// The shortest and the longest line to an edge end here.
const NEAREST_X: f64 = 6.0;
const FARTHEST_X: f64 = 97.5;
/// The whole width stands for at least this round trip, so that near edges look near.
const SCALE_MIN_MS: u64 = 300;
/// The characters of a name that a phone and a wide screen have room for.
const NARROW_CHARS: usize = 13;
const WIDE_CHARS: usize = 26;

struct Picture<'a> {
    ctx: &'a RequestContext,
    cluster: &'a ClusterStatus,
    /// The nodes in which a running drill has caused its fault.
    in_drill: &'a [u64],
    /// Links come first, so that the nodes cover their ends.
    links: Vec<ChartElement>,
    nodes: Vec<ChartElement>,
    /// The top of what is drawn next.
    y: f64,
    /// The heights at which links join the trunk.
    joints: Vec<f64>,
}

pub fn draw(ctx: &RequestContext, cluster: &ClusterStatus, in_drill: &[u64]) -> Chart {
    let (voters, mut others): (Vec<&MemberStatus>, Vec<&MemberStatus>) =
        cluster.members.iter().partition(|member| member.role == NodeRole::Voter);
    others.sort_by_key(|member| {
        (member.role == NodeRole::Edge, distance_ms(cluster, member).unwrap_or(u64::MAX))
    });

    let mut picture =
        Picture { ctx, cluster, in_drill, links: Vec::new(), nodes: Vec::new(), y: 2.0, joints: Vec::new() };
    for row in voters.chunks(VOTERS_PER_ROW) {
        picture.voter_row(row, voters.len() > VOTERS_PER_ROW || !others.is_empty());
    }
    let scale_ms = others.iter().filter_map(|member| member.round_trip_ms).fold(SCALE_MIN_MS, u64::max);
    for member in others {
        picture.edge(member, scale_ms);
    }
    if let [first, .., last] = picture.joints[..] {
        picture.link(true, (TRUNK_X, first), (TRUNK_X, last));
    }

    let elements = [picture.links, picture.nodes].concat();
    let table = fleet::nodes_table(ctx, cluster);
    Chart::new(ctx.t("picture-label"), picture.y, elements, ctx.t("picture-details"), table)
}

fn distance_ms(cluster: &ClusterStatus, member: &MemberStatus) -> Option<u64> {
    if member.id == cluster.node { Some(0) } else { member.round_trip_ms }
}

impl Picture<'_> {
    /// `has_trunk`: further nodes are drawn above or below this row.
    fn voter_row(&mut self, row: &[&MemberStatus], has_trunk: bool) {
        let centre = |column: usize| LEFT + column as f64 * (VOTER_WIDTH + GAP) + VOTER_WIDTH / 2.0;
        let bottom = self.y + VOTER_HEIGHT;
        let bus_y = bottom + 12.0;
        for (column, member) in row.iter().enumerate() {
            self.voter(member, centre(column));
        }

        if has_trunk || row.len() > 1 {
            for (column, member) in row.iter().enumerate() {
                self.link(member.reachable, (centre(column), bottom), (centre(column), bus_y));
            }
            let start = if has_trunk { TRUNK_X } else { centre(0) };
            self.link(true, (start, bus_y), (centre(row.len() - 1), bus_y));
            self.joints.push(bus_y);
        }
        self.y = bus_y + 12.0;
    }

    fn voter(&mut self, member: &MemberStatus, x: f64) {
        let y = self.y;
        let leads = self.cluster.leader == Some(member.id);
        let class = match (member.reachable, leads) {
            (false, _) => "voter down",
            (true, true) => "voter leads",
            (true, false) => "voter",
        };
        let left = x - VOTER_WIDTH / 2.0;
        self.nodes.push(ChartElement::Box { class, x: left, y, width: VOTER_WIDTH, height: VOTER_HEIGHT });

        self.name(member, (x, y + 20.0), "middle", "");
        let (role_class, role) = if leads { ("lbl", "role-leader") } else { ("lbl2", "role-voter") };
        self.text(role_class, (x, y + 38.0), "middle", self.ctx.t(role));
        for (line, (class, text)) in self.facts(member).into_iter().take(2).enumerate() {
            self.text(class, (x, y + 56.0 + 17.0 * line as f64), "middle", text);
        }
    }

    /// An edge or a standby.
    fn edge(&mut self, member: &MemberStatus, scale_ms: u64) {
        let text_y = self.y + 12.0;
        let link_y = self.y + 25.0;
        let role = self.ctx.t(&format!("role-{}", member.role));
        self.name(member, (LEFT, text_y), "start", &format!(", {role}"));

        let facts: Vec<(&'static str, String)> = self.facts(member).into_iter().take(2).collect();
        let class = facts.first().map_or("", |(class, _)| class);
        let texts: Vec<String> = facts.iter().map(|(_, text)| text.clone()).collect();
        self.text(class, (99.5, text_y), "end", texts.join(" · "));

        // Nobody knows how far a silent node is.
        let share = distance_ms(self.cluster, member).map_or(1.0, |ms| ms as f64 / scale_ms as f64);
        let x = NEAREST_X + (FARTHEST_X - NEAREST_X) * share;
        let class = match member.state() {
            MemberState::Serving => "mok",
            MemberState::Silent | MemberState::Stuck | MemberState::DiskStalled => "mbad",
            MemberState::Drained | MemberState::Unknown => "m3",
            MemberState::Starting | MemberState::Behind | MemberState::NoCertificate => "mw",
        };
        self.link(member.reachable, (TRUNK_X, link_y), (x, link_y));
        self.nodes.push(ChartElement::Dot { class, x, y: link_y });

        self.joints.push(link_y);
        self.y += EDGE_HEIGHT;
    }

    /// Short texts with their classes, the most urgent first.
    fn facts(&self, member: &MemberStatus) -> Vec<(&'static str, String)> {
        let ctx = self.ctx;
        let mut facts = Vec::new();
        // A node that is cut off from this one may still answer the public.
        if !member.reachable {
            facts.push(("bad", ctx.t("picture-unreachable")));
        } else if member.state() != MemberState::Serving {
            facts.push(("warn", ctx.t(fleet::state_text_id(member))));
        }
        if self.in_drill.contains(&member.id) {
            facts.push(("warn", ctx.t("picture-drill")));
        }

        // Without a leader, no node is behind another, but the data of all gets old.
        let (lag_text, lag_s) = match self.cluster.leader {
            Some(_) => ("picture-lag", member.behind_s),
            None => ("picture-age", member.health.as_ref().and_then(|it| it.age_ms).map(|ms| ms / 1000)),
        };
        let lag = lag_s.map(|seconds| ("", ctx.t_args(lag_text, &[("n", seconds.into())])));
        let distance = match member.round_trip_ms {
            _ if member.id == self.cluster.node => Some(("", ctx.t("you-are-here"))),
            round_trip_ms => round_trip_ms.map(|ms| ("", ctx.t_args("in-milliseconds", &[("n", ms.into())]))),
        };
        if facts.is_empty() {
            facts.extend(distance);
        }
        facts.extend(lag);
        facts
    }

    /// The node's number and place. The table has the whole label.
    fn name(&mut self, member: &MemberStatus, at: (f64, f64), anchor: &'static str, suffix: &str) {
        let name = fleet::short_name(self.ctx, member.id, member.label.as_deref());
        if name.chars().count() <= NARROW_CHARS {
            return self.text("lbl", at, anchor, name + suffix);
        }
        self.text("lbl narrow", at, anchor, shorten(&name, NARROW_CHARS) + suffix);
        self.text("lbl wide", at, anchor, shorten(&name, WIDE_CHARS) + suffix);
    }

    fn text(&mut self, class: &'static str, (x, y): (f64, f64), anchor: &'static str, text: String) {
        self.nodes.push(ChartElement::Text { class, x, y, anchor, text });
    }

    /// A link is solid while writes travel on it.
    fn link(&mut self, is_reachable: bool, from: (f64, f64), to: (f64, f64)) {
        let class = if is_reachable && self.cluster.leader.is_some() { "link" } else { "link cut" };
        self.links.push(ChartElement::Line { class, from, to });
    }
}

fn shorten(text: &str, chars_max: usize) -> String {
    if text.chars().count() <= chars_max {
        return text.to_owned();
    }
    text.chars().take(chars_max - 1).chain(['…']).collect()
}
