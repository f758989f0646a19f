//! The nodes of a `dev` registry, and the places of `--world`.

use crate::dev_mode::CLUSTER_NAME;
use config::{ClusterFile, ConfiguredRole, ElectionProfile, Placement};
use std::{
    fmt,
    path::{Path, PathBuf},
};

/// The places of `--world` by node, each with its `simulated_delay_ms`. Three voters come first, then two edges. From
/// Frankfurt, the round trips are 10, 14, 190 and 280 ms.
const WORLD: [(&str, u32); 5] =
    [("Frankfurt", 4), ("Amsterdam", 6), ("London", 10), ("São Paulo", 186), ("Sydney", 276)];
/// Commands and login links go to node 1. With another leader, they show a write's whole way, and survive a drill.
const WORLD_LEADER: u64 = 2;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Shape {
    pub voters: u64,
    pub edges: u64,
    /// The number of clusters. Each has these voters, and each edge follows all of them.
    pub partitions: u16,
    /// The nodes have places, and simulated distances.
    pub is_world: bool,
}

impl Shape {
    pub const ONE_NODE: Shape = Shape { voters: 1, edges: 0, partitions: 1, is_world: false };
    pub const WORLD: Shape = Shape { voters: 3, edges: 2, partitions: 1, is_world: true };

    /// That of the registry in a directory. `None` unless `dev` has made it with these nodes: `dev` rewrites the
    /// addresses, which must never happen to a real cluster by accident.
    pub fn in_dir(data_dir: &Path) -> Option<Shape> {
        let file = ClusterFile::load(&data_dir.join("cluster.toml")).ok()?;
        let shape = Shape::of(&file);
        let has_own_nodes =
            file.nodes.keys().copied().eq(1..=shape.nodes()) && [1, 3, 5].contains(&shape.voters);
        if file.name != CLUSTER_NAME || !has_own_nodes {
            return None;
        }

        let further = (2..).take_while(|number| partition_dir(data_dir, *number).is_dir());
        Some(Shape { partitions: further.last().unwrap_or(1), ..shape })
    }

    /// That of one cluster.
    pub fn of(file: &ClusterFile) -> Shape {
        let count = |role| file.nodes.values().filter(|node| node.role == role).count() as u64;
        Shape {
            voters: count(ConfiguredRole::Voter),
            edges: count(ConfiguredRole::Edge),
            partitions: 1,
            is_world: file.has_simulated_distances(),
        }
    }

    pub fn nodes(self) -> u64 {
        self.voters + self.edges
    }

    /// Five nodes on one machine need fewer heartbeats to idle, and longer timeouts to stay calm beside a compiler.
    pub fn profile(self) -> ElectionProfile {
        if self.is_world { ElectionProfile::Continent } else { ElectionProfile::Region }
    }

    pub fn placement(self, id: u64) -> Placement {
        let Some((label, delay_ms)) = WORLD.get(id as usize - 1).filter(|_| self.is_world) else {
            return Placement::default();
        };
        Placement {
            label: Some((*label).to_owned()),
            prefer_leader: id == WORLD_LEADER,
            simulated_delay_ms: Some(*delay_ms),
            ..Placement::default()
        }
    }

    /// The options that ask for it.
    pub fn options(self) -> String {
        if self.is_world {
            return "--world".to_owned();
        }
        format!("--nodes {} --edges {}", self.voters, self.edges)
    }
}

/// The directory of a partition after the first, which has `first`.
pub fn partition_dir(first: &Path, number: u16) -> PathBuf {
    first.join(format!("partition-{number}"))
}

impl fmt::Display for Shape {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let noun = |count: u64, word: &str| format!("{count} {word}{}", if count == 1 { "" } else { "s" });
        let distances = if self.is_world { " at simulated distances" } else { "" };
        write!(f, "{} and {}{distances}", noun(self.voters, "voter"), noun(self.edges, "edge"))
    }
}
