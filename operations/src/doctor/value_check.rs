//! Checks for stored values beyond the limits. That decrypts every contact, so it runs seldom, and can outlast a run of
//! the other checks.

use super::{DoctorCheck::Values, DoctorFinding};
use crate::{Services, integrity::invalid_values};
use std::{fmt::Display, time::Duration};
use storage::View;
use tokio::{
    task::{JoinHandle, spawn_blocking},
    time::{Instant, timeout},
};

const SCAN_EVERY: Duration = Duration::from_hours(24);
/// How long the other checks wait for a scan.
const SCAN_WAIT: Duration = Duration::from_secs(5);

#[derive(Default)]
pub(crate) struct ValueCheck {
    scan: Option<JoinHandle<Option<DoctorFinding>>>,
    /// When the last scan ended.
    ended: Option<Instant>,
    finding: Option<DoctorFinding>,
}

impl ValueCheck {
    /// The finding of the last scan that has ended. `is_requested`: a user asks, who may have corrected the values.
    pub(super) async fn run(
        &mut self,
        services: &Services,
        view: View,
        is_requested: bool,
    ) -> Option<DoctorFinding> {
        let is_due = self.ended.is_none_or(|ended| ended.elapsed() > SCAN_EVERY);
        if self.scan.is_none() && (is_due || is_requested && self.finding.is_some()) {
            let keys = services.keys.clone();
            let repository = services.repository.clone();
            self.scan = Some(spawn_blocking(move || match invalid_values(&view, &keys, &repository) {
                Ok(list) => (list.total > 0).then(beyond_limits),
                Err(error) => Some(unreadable(&error)),
            }));
        }

        if let Some(scan) = &mut self.scan
            && let Ok(result) = timeout(SCAN_WAIT, scan).await
        {
            let finding = result.unwrap_or_else(|error| Some(unreadable(&error)));
            *self = ValueCheck { scan: None, ended: Some(Instant::now()), finding };
        }

        if self.ended.is_none() {
            let finding = Values.unknown("", "This node is still reading the stored values.");
            return Some(finding.with_step("Check again in a few minutes."));
        }
        self.finding.clone()
    }
}

/// It has no count, so that its acceptance lasts while the values become fewer.
fn beyond_limits() -> DoctorFinding {
    Values
        .warning("", "Some stored values exceed a limit, so EPP and deposits carry them in another form.")
        .with_step("Have the values corrected that `namingo-admin invalid-values` lists.")
}

fn unreadable(error: &dyn Display) -> DoctorFinding {
    let finding = Values.unknown("", "This node could not read all stored values.");
    finding.with_step(format!("Correct this, and check again: {error}"))
}
