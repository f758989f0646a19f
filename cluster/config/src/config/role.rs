//! The role of a node, and the timing of elections.

use super::ParseChoiceError;
use registry::cluster::node::NodeRole;
use serde::{Deserialize, Serialize};
use std::str::FromStr;
use words::words;

words! {
    #[derive(Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    pub enum ConfiguredRole {
        /// Votes, can lead, accepts writes, and runs every service.
        Voter = "voter",
        /// Has all data and runs every service, but does not vote. Can be promoted to voter.
        Standby = "standby",
        /// Answers public queries from its own disk. Has no sealing keys and no EPP.
        Edge = "edge",
    }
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

impl FromStr for ConfiguredRole {
    type Err = ParseChoiceError;

    fn from_str(s: &str) -> Result<ConfiguredRole, Self::Err> {
        ConfiguredRole::parse(s).ok_or(ParseChoiceError::Role)
    }
}

words! {
    /// Election and heartbeat times that suit the distance between voters.
    #[derive(Default)]
    pub enum ElectionProfile {
        /// All voters in one region, with round trips of up to 50 ms.
        #[default]
        Region = "region",
        /// Voters in several regions of a continent, with round trips up to about 100 ms. Elections take longer.
        Continent = "continent",
    }
}

impl ElectionProfile {
    /// The longest round trip between two voters that it is meant for.
    pub fn round_trip_max_ms(self) -> u64 {
        match self {
            ElectionProfile::Region => 50,
            ElectionProfile::Continent => 100,
        }
    }
}

impl FromStr for ElectionProfile {
    type Err = ParseChoiceError;

    fn from_str(s: &str) -> Result<ElectionProfile, Self::Err> {
        ElectionProfile::parse(s).ok_or(ParseChoiceError::Profile)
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
        for profile in [ElectionProfile::Region, ElectionProfile::Continent] {
            assert_eq!(profile.to_string().parse(), Ok(profile));
        }
        assert!("Voter".parse::<ConfiguredRole>().is_err() && "world".parse::<ElectionProfile>().is_err());
    }
}
