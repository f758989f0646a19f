//! Checks for open alarms about mass changes.

use super::{DoctorCheck::MassChanges, DoctorFinding, RemedyForm};
use crate::{ApiError, text};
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
        let step = text!("ask-registrar-whether-meant")
            .and(text!("if-not-freeze-undo"))
            .and(text!("then-run", code = format!("namingo-admin alarm close {handle} --reason TEXT")));
        let message = text!("unusually-many-domains-changed", handle, since);
        let command = format!("namingo-admin undo review --registrar {handle} --since {since}");
        let finding = MassChanges.warning(&handle, message).with_step(step).with_command(command);
        found.push(finding.with_form(RemedyForm::Alarm { registrar: handle.to_string(), since }));
    }
    Ok(found)
}
