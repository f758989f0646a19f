//! Checks that registrars have a write budget, and names those that stay at its limit.

use super::{DoctorCheck, DoctorFinding, finding::comma_separated};
use crate::ClusterLoad;
use registry::registrar::{self, WriteBudget};
use storage::{StorageError, View};

const CHECK: DoctorCheck = DoctorCheck::WriteBudget;
/// An edge on 2 Mbit/s keeps up with six registrars at this rate.
const ADVISED_PER_SECOND: u32 = 20;
/// The alert waits another 30 minutes, so a nightly batch of renewals doesn't raise it.
const THROTTLED_MAX_S: u64 = 120;

pub(super) fn check(view: &View, load: &ClusterLoad) -> Result<Vec<DoctorFinding>, StorageError> {
    let mut found = Vec::from_iter(missing_default(view)?);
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

fn missing_default(view: &View) -> Result<Option<DoctorFinding>, StorageError> {
    if WriteBudget::of_repository(view)?.is_limited() {
        return Ok(None);
    }

    let message = "No default write budget is set, so one registrar's program can delay all others.";
    let command =
        format!("namingo-admin registrar write-budget --max-writes-per-second {ADVISED_PER_SECOND}");
    Ok(Some(CHECK.warning("", message).with_step("Tell your registrars, and set one.").with_command(command)))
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
