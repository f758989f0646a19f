//! Ends the sessions of registrars that have lost their access. On every node, one task checks all sessions against the
//! node's current state. A session ends if its registrar is suspended, its certificate is withdrawn, its address is
//! no longer allowed, or the registrar's sessions were ended after its login.
//!
//! Not here: `session` checks the same before each command, and the registry when it applies a write.

use std::time::Duration;

use registry::{Backend, Freshness, Timestamp, view::ViewCache};
use storage::{StorageError, View};
use tokio::time::sleep;
use tracing::warn;

use super::open_sessions::OpenSessions;

/// How often the task checks. Idle sessions end within a second.
const CHECK_INTERVAL: Duration = Duration::from_millis(250);

impl OpenSessions {
    /// Checks all sessions repeatedly, until the task is dropped.
    pub async fn watch<B: Backend>(&self, backend: &B, cache: &ViewCache) {
        loop {
            sleep(CHECK_INTERVAL).await;
            let Ok(view) = backend.view(Freshness::Local).await else { continue };
            if let Err(error) = self.check_all(&view, cache, backend.now()) {
                warn!(%error, "registrars can't be read");
            }
        }
    }

    fn check_all(&self, view: &View, cache: &ViewCache, at: Timestamp) -> Result<(), StorageError> {
        for registrar in self.registrars() {
            if let Some(access) = &*cache.access(view, registrar)? {
                // If the state can't be read, the session's next command reports that.
                self.end(registrar, |login| Some(access.session_refusal(view, login, at).ok()??.reason()));
            }
        }
        Ok(())
    }
}
