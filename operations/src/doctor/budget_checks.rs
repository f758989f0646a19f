//! Names the registrars that stay at the limit of their write budget.

use super::{DoctorCheck, DoctorFinding, finding::comma_separated};
use crate::ClusterLoad;
use registry::registrar;
use storage::{StorageError, View};

const CHECK: DoctorCheck = DoctorCheck::WriteBudget;
/// The alert waits another 30 minutes, so a nightly batch of renewals doesn't raise it.
const THROTTLED_MAX_S: u64 = 120;

pub(super) fn check(view: &View, load: &ClusterLoad) -> Result<Vec<DoctorFinding>, StorageError> {
    let mut found = Vec::new();
    for (id, load) in &load.registrars {
        if load.throttled_for_s >= THROTTLED_MAX_S {
            found.push(at_limit(&registrar::handle_of(view, *id)?));
        }
    }

    if found.is_empty() && !load.missing_nodes.is_empty() {
        let message =
            format!("These nodes did not report their load: {}.", comma_separated(&load.missing_nodes));
        found.push(CHECK.unknown("unreported", message).with_step("Run the checks again when they answer."));
    }
    Ok(found)
}

fn at_limit(handle: &str) -> DoctorFinding {
    let minutes = THROTTLED_MAX_S / 60;
    let message = format!("{handle} has been at the limit of its write budget for over {minutes} minutes.");
    let step = format!(
        "Ask the registrar whether a program is stuck in a loop. If it needs more, run \
         `namingo-admin registrar update {handle} --max-writes-per-second 50` with a rate that fits."
    );
    CHECK.warning(handle, message).with_step(step)
}
