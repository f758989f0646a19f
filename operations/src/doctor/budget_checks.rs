//! Names the registrars that stay at the limit of their write budget.

use super::{DoctorCheck, DoctorFinding, RemedyForm, finding::comma_separated};
use crate::{node_control::ClusterLoad, text};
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
        let message = text!("these-nodes-did-not", value = comma_separated(&load.missing_nodes));
        found.push(CHECK.unknown("unreported", message).with_step(text!("run-checks-again-when")));
    }
    Ok(found)
}

fn at_limit(handle: &str) -> DoctorFinding {
    let minutes = THROTTLED_MAX_S / 60;
    let message = text!("been-at-limit-write", handle, minutes);
    let step = text!("ask-registrar-whether-program").and(text!(
        "if-needs-more-run",
        code = format!("namingo-admin registrar update {handle} --max-writes-per-second 50")
    ));
    CHECK.warning(handle, message).with_step(step).with_form(RemedyForm::Registrar(handle.into()))
}
