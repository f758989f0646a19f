//! Asks the observer for a drill's progress, until the drill has ended or the observer is gone.

use admin::CallError;
use operations::{
    api_error::ApiErrorKind,
    cluster::{DrillReport, ShowDrill},
};
use std::time::Duration;
use tokio::time::{Instant, sleep, timeout};

const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// A paused process takes the connection, and doesn't respond.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(10);
/// The observer is gone after this time without a report, and after this many requests in vain. The count allows for a
/// pause of this program.
const SILENCE_MAX: Duration = Duration::from_secs(15);
const MISSES_MAX: u32 = 4;

type Response = Result<DrillReport, CallError>;

/// `show` sends a request to the observer.
///
/// # Errors
/// The user has lost the permission to ask.
pub(super) async fn until_ended(
    mut report: DrillReport,
    show: impl AsyncFn(ShowDrill) -> Response,
) -> Response {
    let mut request = ShowDrill::default();
    let mut heard = Instant::now();
    let mut misses = 0;

    while report.running {
        sleep(POLL_INTERVAL).await;
        match timeout(RESPONSE_TIMEOUT, show(request.clone())).await {
            Ok(Ok(newer)) if newer.began == report.began => {
                report = newer;
                heard = Instant::now();
                misses = 0;
                continue;
            }
            // Another drill has followed already.
            Ok(Ok(_)) => request.began = report.began,
            Ok(Err(CallError::Failed(error))) if error.kind == ApiErrorKind::Forbidden => {
                return Err(CallError::Failed(error));
            }
            Ok(Err(_)) | Err(_) => {}
        }

        misses += 1;
        if misses >= MISSES_MAX && heard.elapsed() >= SILENCE_MAX {
            report.abandon();
        }
    }
    Ok(report)
}

#[cfg(test)]
mod tests {
    use super::*;
    use operations::values::DateTime;
    use registry::Timestamp;

    fn running(began_ms: i64) -> DrillReport {
        let began = Some(DateTime(Timestamp(began_ms)));
        DrillReport { began, watched_by: 3, running: true, ..DrillReport::default() }
    }

    #[tokio::test(start_paused = true)]
    async fn the_command_ends_if_the_observer_is_dead_or_paused() {
        let dead = async |_: ShowDrill| -> Response {
            Err(CallError::Unreachable { endpoint: "admin.sock".into(), reason: "it is not running".into() })
        };
        let report = until_ended(running(1), dead).await.unwrap();
        assert!(report.not_run && report.problems[0].contains("node 3, which observed"), "{report:?}");

        let paused = async |_: ShowDrill| -> Response { std::future::pending().await };
        assert!(until_ended(running(1), paused).await.unwrap().not_run);
    }

    #[tokio::test(start_paused = true)]
    async fn the_command_gets_its_own_result_if_another_drill_has_followed() {
        let show = async |request: ShowDrill| -> Response {
            match request.began {
                Some(_) => Ok(DrillReport { running: false, passed: true, ..running(1) }),
                None => Ok(running(2)),
            }
        };
        assert!(until_ended(running(1), show).await.unwrap().passed);
    }
}
