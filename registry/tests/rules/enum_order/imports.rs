//! The enums about the steps of an import.

use registry::import::{ImportBlocker, ImportStep, StepResult};

pinned! { import_steps ImportStep { DryRun, Import, Compare, CompareZone, Serial, Keys, CheckServers } }

pinned! { step_results StepResult {
    Passed,
    Skipped = StepResult::Skipped(String::new()),
    Failed,
} }

pinned! { import_blockers ImportBlocker {
    Interrupted,
    StepMissing = ImportBlocker::StepMissing(ImportStep::DryRun),
    NotReplaceable,
    Untracked,
} }
