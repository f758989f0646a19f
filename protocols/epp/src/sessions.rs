//! Ends the sessions of registrars that have lost their access. On every node, one task checks all sessions against the
//! node's current state. A session ends if its registrar is suspended, its certificate is withdrawn, or its address is
//! no longer allowed.
//!
//! Not here: `session` checks the same before each command.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use registry::registrar::Visitor;
use registry::view::Kept;
use registry::{Backend, Freshness, Timestamp};
use storage::{Fault, View};
use tokio::sync::Notify;
use tokio::time::sleep;
use tracing::{info, warn};

/// How often the task checks. Idle sessions end within a second.
const LOOK: Duration = Duration::from_millis(250);

/// The sessions at this node that are logged in, by registrar. Clones share them. The listener limits their total
/// number, and the operator sets a limit for each registrar.
#[derive(Clone, Debug, Default)]
pub struct Sessions(Arc<Mutex<Register>>);

#[derive(Debug, Default)]
struct Register {
    next: u64,
    of: BTreeMap<u64, BTreeMap<u64, OpenSession>>,
}

#[derive(Debug)]
struct OpenSession {
    visitor: Visitor,
    end: Arc<Notify>,
}

/// A session's entry in the list. Dropping it removes the entry.
#[derive(Debug)]
pub(crate) struct Seat {
    sessions: Sessions,
    registrar: u64,
    number: u64,
    end: Arc<Notify>,
}

impl Sessions {
    fn lock(&self) -> MutexGuard<'_, Register> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Adds a session of `registrar`, unless it already has `most`.
    pub(crate) fn enter(&self, registrar: u64, visitor: Visitor, most: u32) -> Option<Seat> {
        let mut register = self.lock();
        let open_count = register.of.get(&registrar).map_or(0, BTreeMap::len);
        if open_count >= usize::try_from(most).unwrap_or(usize::MAX) {
            return None;
        }
        let number = register.next;
        register.next += 1;
        let end = Arc::new(Notify::new());
        let session = OpenSession { visitor, end: Arc::clone(&end) };
        register.of.entry(registrar).or_default().insert(number, session);
        drop(register);
        Some(Seat { sessions: self.clone(), registrar, number, end })
    }

    /// Checks all sessions repeatedly, until the task is dropped.
    pub async fn watch<B: Backend>(&self, backend: &B, kept: &Kept) {
        loop {
            sleep(LOOK).await;
            let Ok(view) = backend.view(Freshness::Local).await else { continue };
            if let Err(fault) = self.look(&view, kept, backend.now()) {
                warn!(%fault, "registrars can't be read");
            }
        }
    }

    fn look(&self, view: &View, kept: &Kept, at: Timestamp) -> Result<(), Fault> {
        let present: Vec<u64> = self.lock().of.keys().copied().collect();
        for registrar in present {
            if let Some(access) = &*kept.access(view, registrar)? {
                self.end(registrar, |visitor| {
                    access.judge(visitor, at).err().map(|refusal| refusal.reason())
                });
            }
        }
        Ok(())
    }

    /// Asks a registrar's sessions to finish if `reason` returns one.
    fn end(&self, registrar: u64, reason: impl Fn(&Visitor) -> Option<&'static str>) {
        let register = self.lock();
        for session in register.of.get(&registrar).into_iter().flat_map(BTreeMap::values) {
            if let Some(why) = reason(&session.visitor) {
                info!(registrar, address = %session.visitor.address, why, "a session ends");
                session.end.notify_one();
            }
        }
    }
}

impl Seat {
    /// Completes when the session must end. Safe to cancel.
    pub(crate) async fn ended(&self) {
        self.end.notified().await;
    }
}

impl Drop for Seat {
    fn drop(&mut self) {
        let mut register = self.sessions.lock();
        if let Some(sessions) = register.of.get_mut(&self.registrar) {
            sessions.remove(&self.number);
            if sessions.is_empty() {
                register.of.remove(&self.registrar);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn only_sessions_with_a_reason_end_and_seats_are_given_back() {
        let sessions = Sessions::default();
        let visitor = |certificate| Visitor { address: [192, 0, 2, 1].into(), certificate };
        let enter = |registrar, octet| sessions.enter(registrar, visitor(Some([octet; 32])), 2);
        let [old, new, other] =
            [(3, 1), (3, 2), (4, 1)].map(|(registrar, octet)| enter(registrar, octet).unwrap());
        assert!(enter(3, 1).is_none());
        sessions.end(3, |visitor| (visitor.certificate == Some([1; 32])).then_some("withdrawn"));
        old.ended().await;
        for stays in [&new, &other] {
            assert!(tokio::time::timeout(Duration::from_millis(1), stays.ended()).await.is_err());
        }
        drop(old);
        drop(enter(3, 1).unwrap());
        drop((new, other));
        assert!(sessions.lock().of.is_empty());
    }
}
