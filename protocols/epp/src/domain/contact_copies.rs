//! Waits for the copies of a transferred domain's contacts, so that its new registrar never sees handles that it can't
//! update.

use std::time::Duration;

use futures_util::{FutureExt, future::BoxFuture};
use registry::{Backend, DomainName, Freshness, Unavailable, domain::transfer};
use storage::View;
use tokio::time::{sleep, timeout};

use crate::session::Session;

/// Longest wait. After it the client gets the domain as it is.
const WAIT_MAX: Duration = Duration::from_secs(3);
const POLL_INTERVAL: Duration = Duration::from_millis(5);

/// Whether the domain waits for copies. A malformed name or a storage error is left to the command itself.
pub fn are_pending(view: &View, name: &str) -> bool {
    DomainName::parse(name)
        .is_ok_and(|name| transfer::contact_copies::is_pending(view, &name).unwrap_or(false))
}

/// Waits until the leader has committed the copies, if the domain gets any.
pub async fn wait<'a>(read: impl Fn(Freshness) -> BoxFuture<'a, Result<View, Unavailable>>, name: &str) {
    let wait = async {
        // only the first view must be fresh: this node's state never goes back
        let mut freshness = Freshness::Linearizable;
        while read(freshness).await.is_ok_and(|view| are_pending(&view, name)) {
            freshness = Freshness::Local;
            sleep(POLL_INTERVAL).await;
        }
    };
    // the command has its result either way
    let _ = timeout(WAIT_MAX, wait).await;
}

impl<B: Backend> Session<B> {
    pub(crate) async fn wait_for_copies(&self, name: &str) {
        wait(|freshness| self.backend.view(freshness).boxed(), name).await;
    }
}
