//! Graceful shutdown.
//!
//! The node's signal handler keeps the [`ShutdownTrigger`]. Each listener and each connection has a clone of the [`Shutdown`].
//! A connection checks it only between two commands, so that the current command is answered before the socket closes.
//! Dropping the trigger also requests the shutdown, because a server must not outlive whoever can stop it.

use tokio::sync::watch;

/// Creates a connected [`ShutdownTrigger`] and [`Shutdown`].
pub fn shutdown() -> (ShutdownTrigger, Shutdown) {
    let (requested, seen) = watch::channel(false);
    (ShutdownTrigger { requested }, Shutdown { seen })
}

/// Asks everybody with a clone of the [`Shutdown`] to finish.
#[derive(Debug)]
pub struct ShutdownTrigger {
    requested: watch::Sender<bool>,
}

impl ShutdownTrigger {
    /// Requests the shutdown. Calling it again changes nothing.
    pub fn request(&self) {
        self.requested.send_replace(true);
    }
}

/// Reports that the node is stopping.
#[derive(Clone, Debug)]
pub struct Shutdown {
    seen: watch::Receiver<bool>,
}

impl Shutdown {
    /// Completes once the shutdown is requested, or at once if it already was. Safe to cancel.
    pub async fn requested(&mut self) {
        // An error means that the trigger was dropped, which also requests the shutdown.
        let _ = self.seen.wait_for(|is_requested| *is_requested).await;
    }

    /// Whether the shutdown was requested since this value was created or last saw a request. Takes no lock.
    pub(crate) fn has_changed(&self) -> bool {
        self.seen.has_changed().unwrap_or(true)
    }

    pub fn is_requested(&self) -> bool {
        *self.seen.borrow() || self.seen.has_changed().is_err()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_request_reaches_every_clone() {
        let (trigger, mut first) = shutdown();
        let mut second = first.clone();
        assert!(!first.is_requested());
        trigger.request();
        first.requested().await;
        second.requested().await;
        assert!(second.is_requested());
    }

    #[tokio::test]
    async fn dropping_the_trigger_requests_shutdown() {
        let (trigger, mut shutdown) = shutdown();
        drop(trigger);
        shutdown.requested().await;
        assert!(shutdown.is_requested());
    }
}
