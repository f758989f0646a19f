//! Waits for the copies of a transferred domain's contacts, so that its new registrar never sees handles that it can't
//! update.

use std::time::Duration;

use registry::{Backend, DomainName, Freshness, domain::copy_contacts_after_transfer};
use storage::View;
use tokio::time::{sleep, timeout};

use crate::session::Session;

/// Longest wait. After it the client gets the domain as it is.
const WAIT_MAX: Duration = Duration::from_secs(3);
const POLL_INTERVAL: Duration = Duration::from_millis(5);

/// Whether the domain waits for copies. A malformed name or a storage error is left to the command itself.
pub(crate) fn are_pending(view: &View, name: &str) -> bool {
    DomainName::parse(name)
        .is_ok_and(|name| copy_contacts_after_transfer::is_pending(view, &name).unwrap_or(false))
}

impl<B: Backend> Session<B> {
    /// Waits until the leader has committed the copies, if the domain gets any.
    pub(crate) async fn wait_for_copies(&self, name: &str) {
        let wait = async {
            // only the first view must be fresh: this node's state never goes back
            let mut freshness = Freshness::Linearizable;
            while self.backend.view(freshness).await.is_ok_and(|view| are_pending(&view, name)) {
                freshness = Freshness::Local;
                sleep(POLL_INTERVAL).await;
            }
        };
        // the command has its result either way
        let _ = timeout(WAIT_MAX, wait).await;
    }
}
