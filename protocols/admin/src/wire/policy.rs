//! The policy of a zone: exporting it as a file, previewing the changes in a file, and applying them.

use super::{Instant, Operation};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The maximum size of a policy file, in bytes.
pub const POLICY_BYTES_MAX: usize = 1 << 20;
/// The maximum size of a list of premium or reserved names, in bytes.
pub const LIST_BYTES_MAX: usize = 128 << 20;
/// How many lines such a list can have besides its header.
pub const LIST_LINES_MAX: usize = 2_000_000;

/// Requests a zone's policy as a file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TldExport {
    pub name: String,
    /// The policy at this time; `None`: the present one.
    #[serde(default)]
    pub at: Option<Instant>,
    /// Whether to include its lists.
    #[serde(default)]
    pub lists: bool,
}

/// Lists the versions of a zone's policy, newest first.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TldHistory {
    pub name: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PolicyVersion {
    pub from: Instant,
    pub by: String,
    /// The second person, if one had to approve it.
    pub approver: Option<String>,
    pub reason: String,
    pub svtrid: String,
    /// The keys that differ from the version before, and `lists` if those changed with it.
    pub keys: Vec<String>,
}

/// Compares the policies that a zone had at two times.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TldDiff {
    pub name: String,
    pub from: Instant,
    /// `None`: now.
    #[serde(default)]
    pub to: Option<Instant>,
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
pub struct TldPlan {
    pub file: String,
    /// The lists that the file refers to.
    #[serde(default)]
    pub lists: BTreeMap<String, String>,
}

/// Applies a plan exactly as it was shown, or not at all.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TldApply {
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
pub enum Planned {
    /// The mistakes in the files; of each file the first 1,000.
    Mistakes(Vec<Mistake>),
    Plan(Plan),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Applied {
    /// Nothing was changed, because the file has these mistakes.
    Mistakes(Vec<Mistake>),
    /// Nothing was changed, because the file or the zone has changed since the plan was made. This is the new plan.
    Moved(Plan),
    Done {
        svtrid: String,
        plan: Plan,
    },
}

/// A mistake in a file, and how to correct it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mistake {
    /// The list that has the mistake, as the policy file names it; `None`: the policy file itself.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub list: Option<String>,
    /// The line number, counted from 1.
    pub line: usize,
    pub message: String,
    /// How many further mistakes of the same file are left out.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub more: usize,
}

#[allow(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
fn is_zero(number: &usize) -> bool {
    *number == 0
}

impl Mistake {
    /// A mistake in the policy file itself.
    pub fn at(line: usize, message: String) -> Mistake {
        Mistake { list: None, line, message, more: 0 }
    }
}

/// The changes that a policy file would make.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Plan {
    pub zone: String,
    /// `7f3c-22e1`: identifies the present policy and the new one.
    pub number: String,
    /// Whether the zone doesn't exist yet and would be created.
    pub is_new: bool,
    /// The log index and the time at which the zone was read.
    pub index: u64,
    pub at: Instant,
    /// In the order of the keys. Empty if the file matches the present policy.
    pub changes: Vec<PolicyChange>,
    /// Consequences that are easy to miss.
    #[serde(default)]
    pub thoughts: Vec<String>,
    /// How many registrars get a message about their prices.
    #[serde(default)]
    pub told: u64,
    /// What it takes to apply the plan: a second person, a reason.
    #[serde(default)]
    pub needs: Vec<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PolicyChange {
    pub key: String,
    /// The old value, as in a policy file. For a new zone it is the default.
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

/// Asks how far a long change to a zone's lists is.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TldProgress {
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

impl Operation for TldProgress {
    const NAME: &'static str = "tld/progress";
    type Reply = ListProgress;
}

impl Operation for TldExport {
    const NAME: &'static str = "tld/export";
    type Reply = PolicyText;
}

impl Operation for TldHistory {
    const NAME: &'static str = "tld/history";
    type Reply = Vec<PolicyVersion>;
}

impl Operation for TldDiff {
    const NAME: &'static str = "tld/diff";
    type Reply = Vec<PolicyChange>;
}

impl Operation for TldPlan {
    const NAME: &'static str = "tld/plan";
    type Reply = Planned;
}

impl Operation for TldApply {
    const NAME: &'static str = "tld/apply";
    type Reply = Applied;
}
