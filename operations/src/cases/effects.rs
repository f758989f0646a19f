//! What a command about a case or a registry lock does, for its author and its approver.

use super::{ShrinkStop, measure_of, shrink_stops};
use crate::ApiError;
use registry::{
    Command, DomainName, Timestamp,
    cases::{CaseAction, CaseOutcome, Category, Measure},
    registry_lock,
    registry_lock::{LockAction, LockChange},
};
use std::fmt::{self, Display, Formatter};
use storage::{Read, View};

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CaseEffect {
    Open {
        category: Category,
        reference: String,
        names: Vec<String>,
    },
    /// No names: those of the new case.
    Measure {
        measure: Measure,
        names: Vec<String>,
    },
    Shrink {
        stop: ShrinkStop,
        is_approved: bool,
    },
    Close {
        outcome: CaseOutcome,
    },
    /// Staff confirm a request in place of the lock contacts.
    OverrideLock {
        change: LockChange,
    },
}

pub(crate) fn case_effects(view: &View, command: &Command) -> Result<Vec<CaseEffect>, ApiError> {
    let mut all = Vec::new();
    match command {
        Command::DomainCaseOpen(open) => {
            let reference = open.reference.clone();
            let names = open.names.clone();
            all.push(CaseEffect::Open { category: open.category, reference, names });
        }
        Command::DomainCaseAct(act) => {
            if let CaseAction::Close { outcome } = act.action {
                all.push(CaseEffect::Close { outcome });
            }
        }
        Command::RegistryLockAct(act) if matches!(act.action, LockAction::Override { .. }) => {
            let lock = DomainName::parse(&act.name).ok().map(|name| registry_lock::by_name(view, &name));
            let request = lock.transpose()?.flatten().and_then(|lock| lock.request);
            all.extend(request.map(|request| CaseEffect::OverrideLock { change: request.change }));
        }
        _ => {}
    }

    if let Some((order, names)) = measure_of(view, command)? {
        let names = if all.is_empty() { names.iter().map(ToString::to_string).collect() } else { Vec::new() };
        let is_approved = order.approves_shrink;
        all.push(CaseEffect::Measure { measure: order.measure, names });
        let stops = shrink_stops(view, command, Timestamp(view.header().state_time))?;
        all.extend(stops.into_iter().map(|stop| CaseEffect::Shrink { stop, is_approved }));
    }

    Ok(all)
}

/// The options of a measure, as a command line has them.
pub fn measure_details(measure: &Measure) -> Vec<String> {
    match measure {
        Measure::Refer { hours } => vec![format!("{hours} h")],
        Measure::Redirect { servers, ds } => {
            servers.iter().cloned().chain(ds.iter().map(|ds| format!("DS {ds}"))).collect()
        }
        Measure::Transfer { registrar, registrant } => registrar.iter().chain(registrant).cloned().collect(),
        Measure::Hold | Measure::Lock | Measure::Delete => Vec::new(),
    }
}

/// Completes "The command would …".
impl Display for CaseEffect {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            CaseEffect::Open { category, reference, names } => {
                write!(
                    f,
                    "open a case ({}) about {}",
                    format!("{category} {reference}").trim_end(),
                    names.join(", ")
                )
            }
            CaseEffect::Measure { measure, names } => {
                let details = measure_details(measure).join(", ");
                let details = if details.is_empty() { details } else { format!(" ({details})") };
                let names = if names.is_empty() { "its domains".into() } else { names.join(", ") };
                write!(f, "take the measure {}{details} for {names}", measure.kind())
            }
            CaseEffect::Shrink { stop: ShrinkStop { zone, removed, allowed }, is_approved } => {
                let then = if *is_approved { "approve that" } else { "stop its publication" };
                write!(
                    f,
                    "take {removed} domains out of {zone}, whose shrink check allows {allowed}, and {then}"
                )
            }
            CaseEffect::Close { outcome } => write!(f, "close the case as {outcome}, and undo its measures"),
            CaseEffect::OverrideLock { change } => {
                write!(f, "confirm the request \"{}\" in place of the lock contacts", change.as_str())?;
                if let LockChange::Unlock { minutes } = change {
                    write!(f, ", for {minutes} minutes")
                } else {
                    Ok(())
                }
            }
        }
    }
}
