//! Checks what launches need from the Trademark Clearinghouse.

use super::{DoctorCheck::Tmch, DoctorFinding, FindingStatus, FindingText};
use crate::text;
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
    let found =
        |message: FindingText| Tmch.finding(status, &format!("{}.{tld}", duty.kind.as_str()), message);
    match duty.kind {
        TmchDutyKind::List(list) => {
            let problem = match duty.status {
                TmchDutyStatus::Missing => text!("not-loaded"),
                TmchDutyStatus::Outdated => text!("outdated"),
                _ => text!("cant-refreshed"),
            };
            found(text!("launch-needs-clearinghouse-which", tld, list, problem)).with_step(
                text!("correct-what-reports", code = "namingo-admin tmch status")
                    .and(text!("docs-how-tmch-md")),
            )
        }
        TmchDutyKind::Lordn(kind) if duty.status == TmchDutyStatus::Missing => {
            let code =
                format!("namingo-admin duty set tmdb {tld} --url URL --user NAME --password-file FILE");
            found(text!("no-account-report-registrations", tld, value = kind.as_str()))
                .with_step(text!("get-one-from-clearinghouse").and(text!("then-run", code)))
        }
        TmchDutyKind::Lordn(kind) => found(text!("lordn-fails-or-late", value = kind.as_str(), tld))
            .with_step(text!("correct-what-reports", code = format!("namingo-admin tmch lordn list {tld}"))),
    }
}
