//! Checks for open alarms about mass changes.

use super::{DoctorCheck::MassChanges, DoctorFinding};
use crate::ApiError;
use registry::{audit::mass_changes, registrar, view::state_time};
use std::collections::BTreeMap;
use storage::View;

pub(super) fn check(view: &View) -> Result<Vec<DoctorFinding>, ApiError> {
    // A registrar has one finding, which changes with each new alarm.
    let newest = BTreeMap::from_iter(mass_changes::open(view, None, state_time(view))?);
    let mut found = Vec::new();
    for (id, alarm) in newest {
        let handle = registrar::handle_of(view, id)?;
        let since = alarm.since;
        let step = format!(
            "Ask the registrar whether it meant them. If not, freeze it and undo them. Then run \
             `namingo-admin alarm close {handle} --reason TEXT`."
        );
        let message = format!("Unusually many domains of {handle} have changed or left since {since}.");
        let command = format!("namingo-admin undo review --registrar {handle} --since {since}");
        found.push(MassChanges.warning(&handle, message).with_step(step).with_command(command));
    }
    Ok(found)
}
