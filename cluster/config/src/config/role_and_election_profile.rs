//! The role of a node, and the timing of elections.

use super::ParseChoiceError;
use serde::{Deserialize, Serialize};
use std::{fmt, str::FromStr};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ConfiguredRole {
    /// Votes, can lead, accepts writes, and runs every service.
    Voter,
    /// Has all data and runs every service, but does not vote. Can be promoted to voter.
    Standby,
    /// Answers public queries from its own disk. Has no sealing keys and no EPP.
    Edge,
}

impl ConfiguredRole {
    pub fn holds_keys(self) -> bool {
        self != ConfiguredRole::Edge
    }
}

impl fmt::Display for ConfiguredRole {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            ConfiguredRole::Voter => "voter",
            ConfiguredRole::Standby => "standby",
            ConfiguredRole::Edge => "edge",
        })
    }
}

impl FromStr for ConfiguredRole {
    type Err = ParseChoiceError;

    fn from_str(s: &str) -> Result<ConfiguredRole, Self::Err> {
        match s {
            "voter" => Ok(ConfiguredRole::Voter),
            "standby" => Ok(ConfiguredRole::Standby),
            "edge" => Ok(ConfiguredRole::Edge),
            _ => Err(ParseChoiceError::Role),
        }
    }
}

/// Election and heartbeat times that suit the distance between voters.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ElectionProfile {
    /// All voters in one region, with round trips of a few milliseconds.
    #[default]
    Region,
    /// Voters in several regions of a continent, with round trips up to about 100 ms. Elections take longer.
    Continent,
}

impl fmt::Display for ElectionProfile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            ElectionProfile::Region => "region",
            ElectionProfile::Continent => "continent",
        })
    }
}

impl FromStr for ElectionProfile {
    type Err = ParseChoiceError;

    fn from_str(s: &str) -> Result<ElectionProfile, Self::Err> {
        match s {
            "region" => Ok(ElectionProfile::Region),
            "continent" => Ok(ElectionProfile::Continent),
            _ => Err(ParseChoiceError::Profile),
        }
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
