//! Checks what launches need from the Trademark Clearinghouse.

use super::{DoctorCheck::Tmch, DoctorFinding, FindingStatus};
use registry::{
    clearinghouse::{TmchDuty, TmchDutyKind, TmchDutyStatus, duties},
    view::state_time,
};
use storage::{StorageError, View};

pub(super) fn check(view: &View) -> Result<Vec<DoctorFinding>, StorageError> {
    let is_open = |duty: &&TmchDuty| {
        duty.is_at_risk || !matches!(duty.status, TmchDutyStatus::Current | TmchDutyStatus::Due)
    };
    Ok(duties(view, state_time(view))?.iter().filter(is_open).map(finding).collect())
}

fn finding(duty: &TmchDuty) -> DoctorFinding {
    let tld = &duty.tld;
    let status = if duty.is_at_risk { FindingStatus::Failure } else { FindingStatus::Warning };
    let found = |message: String| Tmch.finding(status, &format!("{}.{tld}", duty.kind.as_str()), message);
    match duty.kind {
        TmchDutyKind::List(list) => {
            let problem = match duty.status {
                TmchDutyStatus::Missing => "is not loaded",
                TmchDutyStatus::Outdated => "is outdated",
                _ => "can't be refreshed",
            };
            found(format!("The launch of {tld} needs the Clearinghouse's {list}, which {problem}.")).with_step(
                "Correct what `namingo-admin tmch status` reports. docs/how-to/tmch.md shows how to connect.",
            )
        }
        TmchDutyKind::Lordn(kind) if duty.status == TmchDutyStatus::Missing => {
            found(format!("{tld} has no account to report its {} registrations.", kind.as_str())).with_step(format!(
                "Get one from the Clearinghouse. Then run `namingo-admin duty set tmdb {tld} --url URL --user NAME \
                 --password-file FILE`."
            ))
        }
        TmchDutyKind::Lordn(kind) => found(format!("The {} LORDN of {tld} fails or is late.", kind.as_str()))
            .with_step(format!("Correct what `namingo-admin tmch lordn list {tld}` reports.")),
    }
}
