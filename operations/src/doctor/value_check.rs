//! Checks for stored values beyond the limits. That decrypts every contact, so it runs seldom, and can outlast a run of
//! the other checks.

use super::{DoctorCheck::Values, DoctorFinding};
use crate::{integrity::invalid_values, shared_services::Services, text};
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
            let finding = Values.unknown("", text!("this-node-still-reading"));
            return Some(finding.with_step(text!("check-again-few-minutes-plain")));
        }
        self.finding.clone()
    }
}

/// It has no count, so that its acceptance lasts while the values become fewer.
fn beyond_limits() -> DoctorFinding {
    Values
        .warning("", text!("some-stored-values-exceed"))
        .with_step(text!("values-corrected-lists", code = "namingo-admin invalid-values"))
}

fn unreadable(error: &dyn Display) -> DoctorFinding {
    let finding = Values.unknown("", text!("this-node-could-not"));
    finding.with_step(text!("correct-this-check-again", error))
}
