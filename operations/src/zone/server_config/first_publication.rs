//! A TLD is published a moment after it is created. A script can ask for the servers' files within that moment.

use crate::{ApiError, Context};
use registry::{tld, view};
use std::time::Duration;
use storage::{StorageError, View};

const INTERVAL: Duration = Duration::from_millis(100);
/// A zone that takes longer is held back for another reason, which `zone status` tells.
const ATTEMPTS_MAX: usize = 30;

/// The state once each TLD that can have a zone has one, or after three seconds.
pub(super) async fn wait(context: &Context) -> Result<View, ApiError> {
    for _ in 0..ATTEMPTS_MAX {
        let view = context.view().await?;
        if !is_awaited(&view)? {
            return Ok(view);
        }
        tokio::time::sleep(INTERVAL).await;
    }
    context.view().await
}

fn is_awaited(view: &View) -> Result<bool, StorageError> {
    for (name, tld) in tld::all(view)? {
        let can_be_published = !tld.policy.dns.servers.is_empty() && tld.import.is_none();
        if can_be_published && view::zone_state(view, &name)?.is_none_or(|zone| zone.serial.is_none()) {
            return Ok(true);
        }
    }
    Ok(false)
}
