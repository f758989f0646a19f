//! An error in a policy file or in one of its lists.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// An error in a file, and how to correct it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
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
