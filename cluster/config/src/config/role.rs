//! The role of a node.

use super::ParseChoiceError;
use registry::cluster::node::NodeRole;
use serde::{Deserialize, Serialize};
use words::words;

words! {
    #[derive(Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    pub enum ConfiguredRole {
        /// Votes, can lead, accepts writes, and runs every service.
        Voter = "voter",
        /// Has all data and runs every service, but does not vote. Can be promoted to voter.
        Standby = "standby",
        /// Answers public queries from its own disk. Has only public data, no sealing keys and no EPP.
        Edge = "edge",
    }
    impl FromStr: ParseChoiceError = |_| ParseChoiceError::Role;
}

impl From<NodeRole> for ConfiguredRole {
    fn from(role: NodeRole) -> ConfiguredRole {
        match role {
            NodeRole::Voter => ConfiguredRole::Voter,
            NodeRole::Standby => ConfiguredRole::Standby,
            NodeRole::Edge => ConfiguredRole::Edge,
        }
    }
}

impl From<ConfiguredRole> for NodeRole {
    fn from(role: ConfiguredRole) -> NodeRole {
        match role {
            ConfiguredRole::Voter => NodeRole::Voter,
            ConfiguredRole::Standby => NodeRole::Standby,
            ConfiguredRole::Edge => NodeRole::Edge,
        }
    }
}

impl ConfiguredRole {
    pub fn holds_keys(self) -> bool {
        self != ConfiguredRole::Edge
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_round_trip() {
        for role in [ConfiguredRole::Voter, ConfiguredRole::Standby, ConfiguredRole::Edge] {
            assert_eq!(role.to_string().parse(), Ok(role));
        }
        assert!("Voter".parse::<ConfiguredRole>().is_err());
    }
}
