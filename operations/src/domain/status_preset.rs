//! The lock and the hold of staff, as the `measure` of an update.

use crate::ApiError;
use registry::{Actor, restriction::StaffMeasure};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// A measure of staff with a fixed set of statuses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum StatusPreset {
    Lock,
    Hold,
}

impl StatusPreset {
    fn measure(self) -> StaffMeasure {
        match self {
            StatusPreset::Lock => StaffMeasure::Lock,
            StatusPreset::Hold => StaffMeasure::Hold,
        }
    }

    pub fn statuses(self) -> Vec<String> {
        self.measure().statuses().iter().map(|status| status.as_str().to_owned()).collect()
    }
}

/// The measure of an update's command. Registrars have none.
pub(crate) fn staff_measure(
    by: &Actor,
    preset: Option<StatusPreset>,
    add: &[String],
    remove: &[String],
) -> Result<StaffMeasure, ApiError> {
    let Some(preset) = preset.filter(|_| by.registrar().is_none()) else { return Ok(StaffMeasure::Update) };
    let measure = preset.measure();
    let statuses = preset.statuses();
    let is_whole = |list: &[String]| BTreeSet::from_iter(list) == BTreeSet::from_iter(&statuses);
    if !((is_whole(add) && remove.is_empty()) || (is_whole(remove) && add.is_empty())) {
        let message =
            format!("a {} must either add or remove exactly: {}", measure.as_str(), statuses.join(", "));
        return Err(ApiError::bad_request("measure", message));
    }
    Ok(measure)
}
