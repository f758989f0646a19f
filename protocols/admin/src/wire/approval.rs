//! Commands that wait for four-eyes approval.

use super::{DateTime, FieldChangeView, Operation, PolicyChange, Receipt};
use serde::{Deserialize, Serialize};

/// Lists the commands that wait for approval or, with `all`, also earlier ones, newest first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ListApprovals {
    #[serde(default)]
    pub all: bool,
}

/// Shows one approval, with what its command would change now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ShowApproval {
    pub number: u64,
}

/// Approves a command, which is then executed in its author's name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct GrantApproval {
    pub number: u64,
}

/// Rejects a command. Nothing is done.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RejectApproval {
    pub number: u64,
    /// For the journal.
    #[serde(default)]
    pub reason: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApprovalView {
    pub number: u64,
    /// The command's name in the journal.
    pub verb: String,
    pub object: String,
    /// Who requested it, and why.
    pub by: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub reason: String,
    pub requested: DateTime,
    pub until: DateTime,
    /// `waiting`, `approved`, `refused` or `over`.
    pub state: String,
    /// Who decided, and when.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub decided_by: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub decided: Option<DateTime>,
}

/// An approval with what its command would change now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApprovalDetails {
    #[serde(flatten)]
    pub approval: ApprovalView,
    /// The changes, by object.
    pub objects: Vec<ObjectChange>,
    /// What changes in a TLD's policy and lists, as `tld/plan` says it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub policy: Vec<PolicyChange>,
    /// Warnings: consequences of that which are easy to miss.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub thoughts: Vec<String>,
    /// What else it does, in words: amounts, limits and rights.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub effects: Vec<String>,
    /// Why the command can't be executed any more.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub obstacle: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ObjectChange {
    pub object: String,
    pub changes: Vec<FieldChangeView>,
}

impl Operation for ListApprovals {
    const NAME: &'static str = "approval/list";
    type Reply = Vec<ApprovalView>;
}

impl Operation for ShowApproval {
    const NAME: &'static str = "approval/show";
    type Reply = ApprovalDetails;
}

impl Operation for GrantApproval {
    const NAME: &'static str = "approval/approve";
    type Reply = Receipt;
}

impl Operation for RejectApproval {
    const NAME: &'static str = "approval/refuse";
    type Reply = Receipt;
}
