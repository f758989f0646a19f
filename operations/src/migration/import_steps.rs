//! The record of an import's steps.

use crate::{
    ApiError, Context, Mutation,
    operation::Prepared,
    values::{DateTime, Open},
};
use registry::{
    Command,
    import::{ImportMark, ImportStep, StepRecord, StepResult},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Records the result of a step of an import. All steps before it must have passed, or have been skipped.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RecordImportStep {
    /// The number of the import.
    pub import: u64,
    /// `dry-run`, `import`, `compare`, `compare-zone`, `serial`, `keys` or `check-servers`.
    pub step: String,
    /// How the step ended.
    pub result: ImportStepResult,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum ImportStepResult {
    Passed,
    /// With the reason.
    Skipped(String),
    /// The step and all later ones have to be done again.
    Failed,
}

impl Mutation for RecordImportStep {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let Some(step) = ImportStep::parse(&self.step) else {
            let known = ImportStep::ALL.map(ImportStep::as_str).join(", ");
            return Err(ApiError::bad_request(
                "step",
                format!("the step {:?} is not one of {known}", self.step),
            ));
        };
        let mark = |result| Command::ImportMark(ImportMark { import: self.import, step, result });
        Ok(match self.result {
            ImportStepResult::Passed => Prepared::new(mark(StepResult::Passed)),
            ImportStepResult::Failed => Prepared::new(mark(StepResult::Failed)),
            ImportStepResult::Skipped(reason) => {
                Prepared::with_reason(mark(StepResult::Skipped(reason.clone())), reason)
            }
        })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ImportStepView {
    pub step: Open<ImportStep>,
    pub at: DateTime,
    /// Why it was skipped; `None`: it has passed.
    pub skipped: Option<String>,
}

impl From<&StepRecord> for ImportStepView {
    fn from(record: &StepRecord) -> ImportStepView {
        ImportStepView { step: record.step.into(), at: DateTime(record.at), skipped: record.skipped.clone() }
    }
}
