//! The interface of a command. Each command is a struct that implements this trait, in its own file.

use crate::{
    RegistrarId,
    billing::{PendingCharges, PurchaseTerms},
    engine::{
        actor::Actor,
        event::Event,
        journal::{JournalKey, JournalWriter},
        outcome::Reply,
        refusal::RuleError,
        scheduler::{ScheduledTask, TaskKind, TaskTarget},
    },
    poll::message::PollMessage,
    types::{svtrid::SvTrid, time::Timestamp},
};
use std::{
    cmp::Ordering,
    ops::{Deref, DerefMut},
};
use storage::{AsTx, Index, Key, StorageError, Tx};

/// The rule of a command. [`crate::Command`] lists them all.
pub trait Rule {
    /// The object that the command is about, as the journal names it.
    fn object(&self) -> String;

    /// Refuses the command, or writes and replies. Writes before a refusal are undone, so the checks can be in the
    /// order in which registrars should see the refusals.
    ///
    /// # Errors
    /// Why the command is not carried out.
    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError>;

    /// The key epochs with which the accepting node sealed or hashed the command's data.
    fn epochs(&self) -> [Option<u32>; 2] {
        [None; 2]
    }

    /// Whether the reply tells a registrar what the command cost and what is left (RFC 8748 section 3.5).
    fn reports_fees(&self) -> bool {
        false
    }
}

impl<R: Rule + ?Sized> Rule for Box<R> {
    fn object(&self) -> String {
        (**self).object()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        (**self).apply(ctx)
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        (**self).epochs()
    }

    fn reports_fees(&self) -> bool {
        (**self).reports_fees()
    }
}

/// A scheduled task while its rule runs.
#[derive(Clone, Copy)]
pub(crate) struct RunningTask<'t> {
    pub(crate) kind: TaskKind,
    pub(crate) target: &'t TaskTarget,
}

/// What a rule works with: the state, which it reads and writes, and the events that it reports.
pub struct RuleContext<'t> {
    tx: &'t mut Tx,
    pub by: &'t Actor,
    /// The time at which the command takes effect: state time, or the instant at which the task was due.
    pub at: Timestamp,
    /// The key of its journal row.
    pub row: JournalKey,
    /// The server's identifier of the command.
    pub svtrid: SvTrid,
    /// The scheduled task that is running; `None` for a command.
    task: Option<RunningTask<'t>>,
    pub(crate) events: Vec<Event>,
    /// The client's terms: fee and allocation token.
    pub(crate) terms: PurchaseTerms,
    /// What has to be paid once the rule has succeeded.
    pub(crate) charges: PendingCharges,
    /// How many objects a task has changed, if there are many.
    pub(crate) objects_changed: u16,
    /// How far a sandbox has moved the dates of the task's domain back. 0 unless it is being aged.
    pub(crate) aged_ms: i64,
    /// Whether the command is part of staff's undo. It may then change client statuses and rename a shared host, but
    /// can't pass a lock.
    pub(crate) is_staff_undo: bool,
    /// Whether a restore also reverses what the deletion did to the years and the ledger.
    pub(crate) undoes_deletion: bool,
    /// The number of the bulk action that the command is part of.
    pub(crate) bulk: Option<u64>,
}

impl<'t> RuleContext<'t> {
    pub(crate) fn new(
        tx: &'t mut Tx,
        by: &'t Actor,
        at: Timestamp,
        writer: &JournalWriter,
        task: Option<RunningTask<'t>>,
    ) -> RuleContext<'t> {
        // Only the aged object's own tasks see moved dates. Those of other objects may run in between.
        let aged_ms = match (&writer.aged, task) {
            (Some((aged, ms)), Some(task)) if task.target == aged => *ms,
            _ => 0,
        };

        RuleContext {
            tx,
            by,
            at,
            row: writer.next_key(),
            svtrid: writer.svtrid(),
            task,
            events: Vec::new(),
            terms: PurchaseTerms::default(),
            charges: PendingCharges::default(),
            aged_ms,
            bulk: None,
            objects_changed: 0,
            is_staff_undo: false,
            undoes_deletion: false,
        }
    }

    /// Whether the next task of an object must run first. Before a command, this is every overdue task. Before
    /// another task, it is every task that sorts before that one.
    pub(crate) fn comes_after(&self, next: ScheduledTask, object: impl FnOnce() -> TaskTarget) -> bool {
        match next.at.cmp(&self.at) {
            Ordering::Less => true,
            Ordering::Greater => false,
            Ordering::Equal => match self.task {
                // Tasks of one instant run by kind, then by object. So no two of them wait for each other.
                Some(RunningTask { kind, target: own }) => (next.kind, &object()) < (kind, own),
                None => true,
            },
        }
    }

    /// The key in the due table of the task that is running; `None` for a command.
    pub(crate) fn task_key(&self) -> Option<(i64, u8, TaskTarget)> {
        let task = self.task?;
        Some(ScheduledTask { at: self.at, kind: task.kind }.key(task.target))
    }

    /// Does calendar arithmetic for a task. A domain that is being aged gets the result that it would get by waiting:
    /// a year has 366 days if it would then contain 29 February.
    pub(crate) fn by_calendar(
        &self,
        date: Timestamp,
        step: impl FnOnce(Timestamp) -> Timestamp,
    ) -> Timestamp {
        step(date.plus_ms(self.aged_ms)).plus_ms(-self.aged_ms)
    }

    /// Notes that a task has changed so many objects, so that one command does not do too much.
    pub(crate) fn count_changed(&mut self, objects: usize) {
        self.objects_changed = u16::try_from(objects).unwrap_or(u16::MAX);
    }

    /// Whether the command has a client's side of statuses and locks: a registrar sends it, or staff undo what one sent.
    pub(crate) fn acts_as_client(&self) -> bool {
        self.by.registrar().is_some() || self.is_staff_undo
    }

    pub(crate) fn emit(&mut self, event: Event) {
        self.events.push(event);
    }

    /// Sends a message to a registrar. The author of the command gets none, since it gets the reply.
    pub(crate) fn notify(&mut self, registrar: RegistrarId, message: PollMessage) {
        if self.by.registrar() != Some(registrar) {
            self.emit(Event::Notice { to: registrar, message });
        }
    }

    /// Runs a rule in somebody else's name. Its events are added here.
    pub(crate) fn on_behalf_of<T>(
        &mut self,
        by: &Actor,
        rule: impl FnOnce(&mut RuleContext<'_>) -> Result<T, RuleError>,
    ) -> Result<T, RuleError> {
        let mut ctx = RuleContext {
            tx: &mut *self.tx,
            by,
            at: self.at,
            row: self.row,
            svtrid: self.svtrid,
            task: None,
            // The inner rule appends to this list, which is taken back below.
            events: std::mem::take(&mut self.events),
            terms: PurchaseTerms::default(),
            charges: PendingCharges::default(),
            aged_ms: self.aged_ms,
            bulk: self.bulk,
            objects_changed: 0,
            is_staff_undo: false,
            undoes_deletion: false,
        };

        let result = rule(&mut ctx);
        self.events = ctx.events;
        result
    }

    /// Inserts, replaces or removes a row that has no history.
    pub(crate) fn set_row<K: Key, V: storage::Record + PartialEq>(
        &mut self,
        table: &storage::Table<K, V>,
        key: &K,
        old: Option<&V>,
        new: Option<&V>,
    ) -> Result<(), StorageError> {
        match (old, new) {
            (None, Some(new)) => self.insert(table, key, new),
            (Some(old), Some(new)) if old != new => self.replace(table, key, old, new),
            (Some(old), None) => self.remove(table, key, old),
            _ => Ok(()),
        }
    }

    /// Updates an index after a record changed: removes its old keys and adds the new ones.
    pub(crate) fn reindex<K: Key>(
        &mut self,
        index: &Index<K>,
        old: impl IntoIterator<Item = K>,
        new: impl IntoIterator<Item = K>,
    ) -> Result<(), StorageError> {
        let old = sorted(old);
        let new = sorted(new);

        for key in &old {
            let is_kept = new.binary_search(key).is_ok();
            if !is_kept {
                self.remove_key(index, key)?;
            }
        }
        for key in &new {
            let is_indexed = old.binary_search(key).is_ok();
            if !is_indexed {
                self.add(index, key)?;
            }
        }
        Ok(())
    }
}

/// Also removes duplicates: a contact may have several roles.
fn sorted<K: Key>(keys: impl IntoIterator<Item = K>) -> Vec<K> {
    let mut keys: Vec<K> = keys.into_iter().collect();
    keys.sort_unstable();
    keys.dedup();
    keys
}

impl AsTx for RuleContext<'_> {
    fn tx(&self) -> &Tx {
        self.tx
    }
}

impl Deref for RuleContext<'_> {
    type Target = Tx;

    fn deref(&self) -> &Tx {
        self.tx
    }
}

impl DerefMut for RuleContext<'_> {
    fn deref_mut(&mut self) -> &mut Tx {
        self.tx
    }
}
