//! Commands that wait for a second person.

use super::{FieldChange, Instant, Operation, PolicyChange, Written};
use serde::{Deserialize, Serialize};

/// Lists the plans that wait now or, with `all`, also earlier ones, newest first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ApprovalList {
    #[serde(default)]
    pub all: bool,
}

/// Shows one plan, with what it would change now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ApprovalShow {
    pub number: u64,
}

/// Carries out a plan in its author's name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ApprovalGrant {
    pub number: u64,
}

/// Rejects a plan. Nothing is done.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ApprovalRefuse {
    pub number: u64,
    /// For the journal.
    #[serde(default)]
    pub reason: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApprovalView {
    pub number: u64,
    /// The verb's name in the journal.
    pub verb: String,
    pub object: String,
    /// Who planned it, and why.
    pub by: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub reason: String,
    pub requested: Instant,
    pub until: Instant,
    /// `waiting`, `approved`, `refused` or `over`.
    pub state: String,
    /// Who decided, and when.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub decided_by: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub decided: Option<Instant>,
}

/// A plan with what it would change now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApprovalPlan {
    #[serde(flatten)]
    pub approval: ApprovalView,
    /// The changes, by object.
    pub objects: Vec<ObjectChange>,
    /// What changes in a zone's policy and lists, as `tld/plan` says it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub policy: Vec<PolicyChange>,
    /// Consequences of that which are easy to miss.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub thoughts: Vec<String>,
    /// What else it does, in words: amounts, limits and rights.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub effects: Vec<String>,
    /// Why it can't be carried out as planned.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub obstacle: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ObjectChange {
    pub object: String,
    pub changes: Vec<FieldChange>,
}

impl Operation for ApprovalList {
    const NAME: &'static str = "approval/list";
    type Reply = Vec<ApprovalView>;
}

impl Operation for ApprovalShow {
    const NAME: &'static str = "approval/show";
    type Reply = ApprovalPlan;
}

impl Operation for ApprovalGrant {
    const NAME: &'static str = "approval/approve";
    type Reply = Written;
}

impl Operation for ApprovalRefuse {
    const NAME: &'static str = "approval/refuse";
    type Reply = Written;
}
