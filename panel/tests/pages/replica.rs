//! The backend of the harness, with the faults of a real node.

use parking_lot::Mutex;
use registry::{
    Actor, Backend, Command, Freshness, Outcome, Standalone, SvTrid, Timestamp, Unavailable, WriteClient,
    cases::attachments::AttachmentErase,
};
use std::sync::{
    Arc, OnceLock,
    atomic::{AtomicBool, AtomicI64, Ordering},
};
use storage::View;

/// Faults around the panel's next command.
#[derive(Default)]
pub struct ReadFaults {
    /// All reads get this state until then, so what another node has done since is still on its way.
    pub state_before: Mutex<Option<View>>,
    /// The state that includes the command can't be read.
    pub fails_after: AtomicBool,
    /// A file is erased right before its next part is stored.
    pub erases_upload: AtomicBool,
    /// Commands are neither executed nor answered.
    pub hangs: AtomicBool,
    /// Only this node's own state can be read.
    pub has_no_leader: AtomicBool,
    /// The leader answers the command, and is gone then.
    pub loses_leader_after: AtomicBool,
    outage: Mutex<Option<Outage>>,
}

/// After so many commands, the panel's commands fail without being executed.
struct Outage {
    commands_left: usize,
    error: Unavailable,
}

impl ReadFaults {
    pub fn fail_after(&self, commands: usize, error: Unavailable) {
        *self.outage.lock() = Some(Outage { commands_left: commands, error });
    }

    /// The next commands are not executed, and the panel doesn't learn that.
    pub fn lose_commands(&self) {
        self.fail_after(0, Unavailable::Unknown { svtrid: SvTrid { node: 1, boot: 0, seq: 0 } });
    }

    pub fn end_outage(&self) {
        *self.outage.lock() = None;
    }

    fn admit_command(&self) -> Result<(), Unavailable> {
        let mut outage = self.outage.lock();
        let Some(outage) = outage.as_mut() else { return Ok(()) };
        if outage.commands_left == 0 {
            return Err(outage.error.clone());
        }
        outage.commands_left -= 1;
        Ok(())
    }
}

/// The state of a node that can fall behind.
#[derive(Clone)]
pub struct Replica {
    pub backend: Standalone,
    pub stale: Arc<OnceLock<View>>,
    pub responses_left: Arc<AtomicI64>,
    pub overtaking: Arc<Mutex<Option<(Command, SvTrid)>>>,
    pub is_clock_wrong: Arc<AtomicBool>,
    pub read_faults: Arc<ReadFaults>,
}

impl Backend for Replica {
    fn is_clock_wrong(&self) -> bool {
        self.is_clock_wrong.load(Ordering::Relaxed)
    }

    fn now(&self) -> Timestamp {
        Backend::now(&self.backend)
    }

    async fn view(&self, freshness: Freshness) -> Result<View, Unavailable> {
        let before = self.read_faults.state_before.lock().clone();
        if let Some(view) = before {
            return Ok(view);
        }
        match (freshness, self.stale.get()) {
            (Freshness::After(_), _) if self.read_faults.fails_after.load(Ordering::Relaxed) => {
                Err(Unavailable::NoLeader)
            }
            (Freshness::Linearizable, _) if self.read_faults.has_no_leader.load(Ordering::Relaxed) => {
                Err(Unavailable::NoLeader)
            }
            (Freshness::Local, Some(view)) => Ok(view.clone()),
            _ => Backend::view(&self.backend, freshness).await,
        }
    }

    async fn submit_for(
        &self,
        command: Command,
        by: Actor,
        svtrid: SvTrid,
        client: WriteClient<'_>,
    ) -> Result<Outcome, Unavailable> {
        let overtaking = self.overtaking.lock().take();
        if let Some((command, svtrid)) = overtaking {
            Backend::submit(&self.backend, command, Actor::operator("test"), svtrid).await?;
        }

        if let Command::AttachmentAppend(append) = &command
            && self.read_faults.erases_upload.swap(false, Ordering::Relaxed)
        {
            let erase = Command::AttachmentErase(AttachmentErase { number: append.number, id: append.id });
            let operator = Actor::operator("test").with_reason("ticket 9");
            self.backend.run(erase, operator, SvTrid { node: 2, ..svtrid }).unwrap();
        }

        let is_background = matches!(command, Command::SessionTouch(_));
        if !is_background {
            if self.read_faults.hangs.load(Ordering::Relaxed) {
                std::future::pending::<()>().await;
            }
            self.read_faults.admit_command()?;
            *self.read_faults.state_before.lock() = None;
            if self.read_faults.loses_leader_after.swap(false, Ordering::Relaxed) {
                self.read_faults.has_no_leader.store(true, Ordering::Relaxed);
            }
        }

        let is_lost = !is_background && self.responses_left.fetch_sub(1, Ordering::Relaxed) <= 0;
        let outcome = Backend::submit_for(&self.backend, command, by, svtrid, client).await;
        if is_lost { Err(Unavailable::Unknown { svtrid }) } else { outcome }
    }
}
