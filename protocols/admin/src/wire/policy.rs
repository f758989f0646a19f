//! The policy of a TLD: exporting it as a file, previewing the changes in a file, and applying them.

use super::{DateTime, Operation};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The maximum size of a policy file, in bytes.
pub const POLICY_BYTES_MAX: usize = 1 << 20;
/// The maximum size of a list of premium or reserved names, in bytes.
pub const LIST_BYTES_MAX: usize = 128 << 20;
/// How many lines such a list can have besides its header.
pub const LIST_LINES_MAX: usize = 2_000_000;

/// Requests a TLD's policy as a file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ExportPolicy {
    pub name: String,
    /// The policy at this time; `None`: the present one.
    #[serde(default)]
    pub at: Option<DateTime>,
    /// Whether to include its lists.
    #[serde(default)]
    pub lists: bool,
}

/// Lists the versions of a TLD's policy, newest first.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ListPolicyVersions {
    pub name: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PolicyVersion {
    pub from: DateTime,
    pub by: String,
    /// The second user, if one had to approve it.
    pub approver: Option<String>,
    pub reason: String,
    pub svtrid: String,
    /// The keys that differ from the version before, and `lists` if those changed with it.
    pub keys: Vec<String>,
}

/// Compares the policies that a TLD had at two times.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DiffPolicy {
    pub name: String,
    pub from: DateTime,
    /// `None`: now.
    #[serde(default)]
    pub to: Option<DateTime>,
}

/// The text of a policy file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PolicyText {
    pub file: String,
    /// The lists that belong to it, by the names that the file uses.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub lists: BTreeMap<String, String>,
}

/// Previews what a policy file would change. Nothing is changed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PlanPolicy {
    pub file: String,
    /// The lists that the file refers to.
    #[serde(default)]
    pub lists: BTreeMap<String, String>,
}

/// Applies a plan exactly as it was shown, or not at all.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ApplyPolicy {
    pub file: String,
    /// The lists that the file refers to.
    #[serde(default)]
    pub lists: BTreeMap<String, String>,
    /// [`Plan::number`].
    pub plan: String,
    /// Why, for the journal.
    #[serde(default)]
    pub reason: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PolicyPlanned {
    /// The errors in the files; of each file the first 1,000.
    Mistakes(Vec<FileDiagnostic>),
    Plan(PolicyPlan),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PolicyApplied {
    /// Nothing was changed, because the file has these errors.
    Mistakes(Vec<FileDiagnostic>),
    /// Nothing was changed, because the file or the TLD has changed since the plan was made. This is the new plan.
    Moved(PolicyPlan),
    Done {
        svtrid: String,
        plan: PolicyPlan,
    },
}

/// An error in a file, and how to correct it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileDiagnostic {
    /// The list that has the error, as the policy file names it; `None`: the policy file itself.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub list: Option<String>,
    /// The line number, counted from 1.
    pub line: usize,
    pub message: String,
    /// How many further errors of the same file are left out.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub more: usize,
}

#[allow(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
fn is_zero(number: &usize) -> bool {
    *number == 0
}

impl FileDiagnostic {
    /// An error in the policy file itself.
    pub fn at(line: usize, message: String) -> FileDiagnostic {
        FileDiagnostic { list: None, line, message, more: 0 }
    }
}

/// The changes that a policy file would make.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PolicyPlan {
    pub zone: String,
    /// `7f3c-22e1`: identifies the present policy and the new one.
    pub number: String,
    /// Whether the TLD doesn't exist yet and would be created.
    pub is_new: bool,
    /// The log index and the time at which the TLD was read.
    pub index: u64,
    pub at: DateTime,
    /// In the order of the keys. Empty if the file matches the present policy.
    pub changes: Vec<PolicyChange>,
    /// Warnings: consequences that are easy to miss.
    #[serde(default)]
    pub thoughts: Vec<String>,
    /// How many registrars get a message about their prices.
    #[serde(default)]
    pub told: u64,
    /// What it takes to apply the plan: a second user, a reason.
    #[serde(default)]
    pub needs: Vec<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PolicyChange {
    pub key: String,
    /// The old value, as in a policy file. For a new TLD it is the default.
    pub old: String,
    pub new: String,
    /// The rows of a list that are removed (`- …`), changed (`~ …`) or added (`+ …`).
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub rows: Vec<String>,
    /// How many further rows are left out, by their sign.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub omitted: BTreeMap<String, u64>,
    /// When the new value takes effect, and for which names.
    pub effect: String,
    /// How many names it affects at once.
    pub names: u64,
}

/// Requests the progress of a long change to a TLD's lists.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ShowListProgress {
    pub name: String,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListProgress {
    /// How many labels change; 0: there is no such change.
    pub labels: u64,
    /// How many of them are stored or, once the change is applied, written.
    pub done: u64,
    /// Whether the change is in effect.
    pub is_applied: bool,
}

impl Operation for ShowListProgress {
    const NAME: &'static str = "tld/progress";
    type Reply = ListProgress;
}

impl Operation for ExportPolicy {
    const NAME: &'static str = "tld/export";
    type Reply = PolicyText;
}

impl Operation for ListPolicyVersions {
    const NAME: &'static str = "tld/history";
    type Reply = Vec<PolicyVersion>;
}

impl Operation for DiffPolicy {
    const NAME: &'static str = "tld/diff";
    type Reply = Vec<PolicyChange>;
}

impl Operation for PlanPolicy {
    const NAME: &'static str = "tld/plan";
    type Reply = PolicyPlanned;
}

impl Operation for ApplyPolicy {
    const NAME: &'static str = "tld/apply";
    type Reply = PolicyApplied;
}
