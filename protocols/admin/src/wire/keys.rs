//! The epochs of the sealing keys. Secrets are never sent here: exporting and importing work on files.

use super::{DateTime, Operation, Receipt};
use serde::{Deserialize, Serialize};

/// Requests [`KeysView`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ListKeys {}

/// The epochs, how much is sealed with each, and which nodes have them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeysView {
    /// The epoch for new records; absent until the first one is registered.
    pub current: Option<u32>,
    /// Oldest first.
    pub epochs: Vec<EpochView>,
    /// Voters and standbys that did not report their keys, and why.
    pub silent: Vec<UnreachableNode>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct EpochView {
    pub epoch: u32,
    /// The first 8 bytes of the secret's SHA-256, in hexadecimal digits; absent if no node has registered it.
    pub fingerprint: Option<String>,
    /// `proposed`, `active`, `retiring`, `retired`, or `unregistered`.
    pub stage: String,
    /// When it became active.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since: Option<DateTime>,
    /// When its authInfo will be, or was, unset.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ends: Option<DateTime>,
    /// How many contacts are sealed with it.
    pub contacts: u64,
    /// How many registrar passwords are sealed with it.
    pub passwords: u64,
    /// How many domains and contacts have an authInfo made with it.
    pub authinfo: u64,
    /// Nodes that have its secret.
    pub held_by: Vec<u64>,
    /// Nodes that need its secret but don't have it.
    pub missing_on: Vec<u64>,
    /// Nodes that have a different secret.
    pub differs_on: Vec<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnreachableNode {
    pub id: u64,
    pub why: String,
}

/// Generates a new secret, distributes it to every voter and standby, and seals with it from then on.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RotateKey {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyRotated {
    pub epoch: u32,
    pub fingerprint: String,
    /// The nodes that have it.
    pub nodes: Vec<u64>,
    pub svtrid: String,
}

/// Announces when an epoch's authInfo will be unset. After that, the epoch is retired.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RetireKey {
    pub epoch: u32,
    pub at: DateTime,
}

impl Operation for ListKeys {
    const NAME: &'static str = "keys/list";
    type Reply = KeysView;
}

impl Operation for RotateKey {
    const NAME: &'static str = "keys/rotate";
    type Reply = KeyRotated;
}

impl Operation for RetireKey {
    const NAME: &'static str = "keys/retire";
    type Reply = Receipt;
}
