//! The old rules, for log entries that a killed node had not written to its state file. They must write exactly what
//! the old version wrote, because other nodes may have applied the same entries with it.
//!
//! A node checked each command before it entered the log, and the old version never deleted an object. So only those
//! checks are here that a concurrent command can make fail. Everyday conflicts get their refusal. A rare one, such as a
//! host that is created together with the TLD above it, stops the migration before it writes anything.

mod key_epoch_rules;
mod object_rules;
mod registrar_rules;
mod tld_rules;

use super::{
    command_formats::{self, Command, Entry},
    refusal_formats::Refusal,
    table_formats::{Actor, Changes, JOURNAL, JournalRow, NODE, Node, Outcome, REPOSITORY, Reply},
};
use crate::Error;
use registry::{
    DomainName, SvTrid, Timestamp,
    cluster::node::{ID_MAX, NodeRole, NodeState},
    engine::{
        journal::{EXPIRES_MS, OUTCOME_RETENTION_MS, is_timely},
        tables::REGISTRAR_SUSPENDED,
    },
};
use std::collections::BTreeMap;
use storage::{Key, Read, Record, StorageError, Table, Tx};

pub struct Replay {
    /// When the recent commands were issued. One that is in the log twice counts once.
    issued: BTreeMap<SvTrid, Timestamp>,
}

/// One log entry while it is applied.
struct ReplayContext<'a> {
    tx: &'a mut Tx,
    entry: &'a Entry,
    index: u64,
    at: Timestamp,
    /// The number of the entry's next journal row.
    step: u16,
    changes: Changes,
}

enum RuleError {
    Refused(Refusal),
    /// The command was sealed with a key that is out of use. It leaves no journal row.
    Superseded,
    /// It conflicts with another command in a rare way.
    Conflict,
    Storage(StorageError),
}

type Applied = Result<Reply, RuleError>;

impl From<StorageError> for RuleError {
    fn from(error: StorageError) -> RuleError {
        RuleError::Storage(error)
    }
}

impl From<Refusal> for RuleError {
    fn from(refusal: Refusal) -> RuleError {
        RuleError::Refused(refusal)
    }
}

fn ensure(condition: bool) -> Result<(), RuleError> {
    if condition { Ok(()) } else { Err(RuleError::Conflict) }
}

fn parse(name: &str) -> Result<DomainName, RuleError> {
    DomainName::parse(name).map_err(|_| RuleError::Conflict)
}

impl Replay {
    pub fn new(state: &Tx) -> Result<Replay, StorageError> {
        let now = Timestamp(state.header().state_time);
        let mut issued = BTreeMap::new();
        for item in state.range_rev(&JOURNAL, ..) {
            let (_, row) = item?;
            if row.at.plus_ms(EXPIRES_MS + OUTCOME_RETENTION_MS) < now {
                break;
            }
            if row.due.is_none() {
                issued.entry(row.svtrid).or_insert(row.issued);
            }
        }
        Ok(Replay { issued })
    }

    pub fn apply(&mut self, tx: &mut Tx, index: u64, entry: &Entry) -> Result<(), Error> {
        tx.set_state_time(entry.at.0);
        let at = Timestamp(tx.header().state_time);

        let subject = entry.command.subject();
        let is_repeated =
            self.issued.get(&entry.svtrid).is_some_and(|first| at <= first.plus_ms(OUTCOME_RETENTION_MS));
        if is_repeated || subject.is_some() && !is_timely(entry.issued, at) {
            return Ok(());
        }

        let mut context = ReplayContext { tx, entry, index, at, step: 0, changes: Changes::new() };
        let outcome = match context.execute() {
            Ok(reply) => Outcome::Done(reply),
            Err(RuleError::Refused(refusal)) => Outcome::Refused(refusal),
            Err(RuleError::Superseded) => return Ok(()),
            Err(RuleError::Conflict) => {
                return Err(command_formats::undecidable(index, "it conflicts with another one"));
            }
            Err(RuleError::Storage(error)) => return Err(error.into()),
        };

        if let Some((command, object)) = subject {
            context.write_journal(command, object, None, outcome)?;
            self.issued.insert(entry.svtrid, entry.issued);
        }
        Ok(())
    }
}

impl ReplayContext<'_> {
    fn execute(&mut self) -> Applied {
        let Entry { by, command, .. } = self.entry;
        self.renew_touched()?;
        if let Actor::Registrar(id) = by
            && self.tx.contains(&REGISTRAR_SUSPENDED, id)?
        {
            return Err(Refusal::Suspended.into());
        }
        command.epochs().into_iter().flatten().try_for_each(|epoch| self.accept_epoch(epoch))?;

        match command {
            Command::Heartbeat | Command::Checkpoint => Ok(Reply::Ok),
            Command::Tick { limit } => self.tick(*limit),
            Command::RepositoryBootstrap(_) if self.tx.has(&REPOSITORY, &0)? => {
                Err(Refusal::RepositoryExists.into())
            }
            Command::RepositoryBootstrap(repository) => self.put(&REPOSITORY, &0, repository),
            Command::RegistrarCreate(create) => self.create_registrar(create),
            Command::RegistrarPassword { handle, password } => self.set_password(handle, password),
            Command::RegistrarUpdate(update) => self.update_registrar(update),
            Command::RegistrarSuspend { handle, note } => self.set_suspension(handle, Some(note)),
            Command::RegistrarResume { handle } => self.set_suspension(handle, None),
            Command::PollAck { message } => self.acknowledge(*message),
            Command::TldCreate(create) => self.create_tld(create),
            Command::ReserveLabel { label, note } => self.reserve(label, note),
            Command::UnreserveLabel(label) => self.unreserve(label),
            Command::DomainCreate(create) => self.create_domain(create),
            Command::HostCreate(create) => self.create_host(create),
            Command::ContactCreate(create) => self.create_contact(create),
            Command::KeyPropose { epoch, fingerprint } => self.propose_key(*epoch, *fingerprint),
            Command::KeyActivate { epoch, fingerprint } => self.activate_key(*epoch, *fingerprint),
            Command::Reseal(reseal) => self.reseal(reseal),
            Command::KeyRetire { epoch, at } => self.announce_retirement(*epoch, *at),
            Command::AuthInfoUnset { epoch, domains, contacts } => {
                self.unset_authinfo(*epoch, domains, contacts)
            }
            Command::KeyRetired { epoch } => self.retire_key(*epoch),
            Command::NodeAllocate { role, at_least } => self.allocate_node(*role, *at_least),
            Command::NodeRemove { id, role } => self.remove_node(*id, *role),
        }
    }

    /// Inserts or replaces a row.
    fn put<K: Key, V: Record>(&mut self, table: &Table<K, V>, key: &K, new: &V) -> Applied {
        match self.tx.get(table, key)? {
            Some(old) => self.tx.replace(table, key, &old, new)?,
            None => self.tx.insert(table, key, new)?,
        }
        Ok(Reply::Ok)
    }

    /// Reads a row that the command's first check has found.
    fn get<K: Key, V: Record>(&self, table: &Table<K, V>, key: &K) -> Result<V, RuleError> {
        self.tx.get(table, key)?.ok_or(RuleError::Conflict)
    }

    /// Notes the old value of a field for the next journal row.
    fn changed(&mut self, field: &str, old: impl Into<String>) {
        self.changes.push((field.to_owned(), old.into()));
    }

    fn write_journal(
        &mut self,
        command: &str,
        object: String,
        due: Option<Timestamp>,
        outcome: Outcome,
    ) -> Result<(), StorageError> {
        let Entry { svtrid, issued, ref by, .. } = *self.entry;
        let by = if due.is_some() { Actor::System } else { by.clone() };
        let command = command.to_owned();
        let changes = std::mem::take(&mut self.changes);
        let row = JournalRow { at: self.at, due, issued, svtrid, by, command, object, outcome, changes };
        self.tx.insert(&JOURNAL, &(self.index, self.step), &row)?;
        self.step += 1;
        Ok(())
    }

    fn allocate_node(&mut self, role: NodeRole, at_least: u64) -> Applied {
        let last = self.tx.range_rev(&NODE, ..).next().transpose()?.map_or(0, |(id, _)| id);
        let id = last.max(at_least) + 1;
        ensure(id <= ID_MAX)?;
        self.put(&NODE, &id, &Node { role, state: NodeState::Allocated })?;
        Ok(Reply::NodeAllocated { id })
    }

    fn remove_node(&mut self, id: u64, role: NodeRole) -> Applied {
        let old = self.tx.get(&NODE, &id)?;
        ensure(old.is_none_or(|old| old.state != NodeState::Removed))?;
        self.put(&NODE, &id, &Node { role: old.map_or(role, |old| old.role), state: NodeState::Removed })
    }
}
