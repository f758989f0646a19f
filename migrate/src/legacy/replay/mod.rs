//! The old rules, for log entries that a killed node had not written to its state file. They must write exactly what
//! the old version wrote, because other nodes may have applied the same entries with it.
//!
//! A node checked each command before it entered the log, and the old version never deleted an object. So only those
//! checks are here that a concurrent command can make fail. Everyday conflicts get their refusal. A rare one, such as a
//! host that is created together with the TLD above it, stops the migration before it writes anything.

mod keys;
mod objects;
mod registrars;
mod tlds;

use super::{
    commands::{self, Entry, Verb},
    refusal::Refusal,
    rows::{Actor, Changes, JOURNAL, JournalRow, NODE, Node, Outcome, REPOSITORY, Reply},
};
use crate::Error;
use registry::{
    DomainName, SvTrid, Timestamp,
    journal::{EXPIRES_MS, REMEMBERED_MS, is_timely},
    node::{ID_MAX, NodeRole, NodeState},
    tables::REGISTRAR_SUSPENDED,
};
use std::collections::BTreeMap;
use storage::{Fault, Key, Read, Record, Table, Tx};

pub struct Replay {
    /// When the recent commands were issued. One that is in the log twice counts once.
    issued: BTreeMap<SvTrid, Timestamp>,
}

/// One log entry while it is applied.
struct Context<'a> {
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
    Fault(Fault),
}

type Applied = Result<Reply, RuleError>;

impl From<Fault> for RuleError {
    fn from(fault: Fault) -> RuleError {
        RuleError::Fault(fault)
    }
}

impl From<Refusal> for RuleError {
    fn from(refusal: Refusal) -> RuleError {
        RuleError::Refused(refusal)
    }
}

fn ensure(holds: bool) -> Result<(), RuleError> {
    if holds { Ok(()) } else { Err(RuleError::Conflict) }
}

fn parse(name: &str) -> Result<DomainName, RuleError> {
    DomainName::parse(name).map_err(|_| RuleError::Conflict)
}

impl Replay {
    pub fn new(state: &Tx) -> Result<Replay, Fault> {
        let (now, mut issued) = (Timestamp(state.header().state_time), BTreeMap::new());
        for item in state.range_rev(&JOURNAL, ..) {
            let (_, row) = item?;
            if row.at.plus_ms(EXPIRES_MS + REMEMBERED_MS) < now {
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
        let subject = entry.verb.subject();
        let is_repeated =
            self.issued.get(&entry.svtrid).is_some_and(|first| at <= first.plus_ms(REMEMBERED_MS));
        if is_repeated || subject.is_some() && !is_timely(entry.issued, at) {
            return Ok(());
        }
        let mut context = Context { tx, entry, index, at, step: 0, changes: Changes::new() };
        let outcome = match context.execute() {
            Ok(reply) => Outcome::Done(reply),
            Err(RuleError::Refused(refusal)) => Outcome::Refused(refusal),
            Err(RuleError::Superseded) => return Ok(()),
            Err(RuleError::Conflict) => {
                return Err(commands::undecidable(index, "it conflicts with another one"));
            }
            Err(RuleError::Fault(fault)) => return Err(fault.into()),
        };
        if let Some(subject) = subject {
            context.write_journal(subject, None, outcome)?;
            self.issued.insert(entry.svtrid, entry.issued);
        }
        Ok(())
    }
}

impl Context<'_> {
    fn execute(&mut self) -> Applied {
        let Entry { by, verb, .. } = self.entry;
        self.renew_touched()?;
        if let Actor::Registrar(id) = by
            && self.tx.contains(&REGISTRAR_SUSPENDED, id)?
        {
            return Err(Refusal::Suspended.into());
        }
        verb.epochs().into_iter().flatten().try_for_each(|epoch| self.accept_epoch(epoch))?;
        match verb {
            Verb::Beat | Verb::Mark => Ok(Reply::Ok),
            Verb::Tick { limit } => self.tick(*limit),
            Verb::RepositoryFound(_) if self.tx.has(&REPOSITORY, &0)? => {
                Err(Refusal::RepositoryFounded.into())
            }
            Verb::RepositoryFound(repository) => self.put(&REPOSITORY, &0, repository),
            Verb::RegistrarCreate(create) => self.create_registrar(create),
            Verb::RegistrarPassword { handle, password } => self.set_password(handle, password),
            Verb::RegistrarUpdate(update) => self.update_registrar(update),
            Verb::RegistrarSuspend { handle, note } => self.set_suspension(handle, Some(note)),
            Verb::RegistrarResume { handle } => self.set_suspension(handle, None),
            Verb::PollAck { message } => self.acknowledge(*message),
            Verb::TldCreate(create) => self.create_tld(create),
            Verb::MarkName { label, note } => self.mark(label, note),
            Verb::UnmarkName(label) => self.unmark(label),
            Verb::DomainCreate(create) => self.create_domain(create),
            Verb::HostCreate(create) => self.create_host(create),
            Verb::ContactCreate(create) => self.create_contact(create),
            Verb::KeyPropose { epoch, fingerprint } => self.propose_key(*epoch, *fingerprint),
            Verb::KeyActivate { epoch, fingerprint } => self.activate_key(*epoch, *fingerprint),
            Verb::Reseal(reseal) => self.reseal(reseal),
            Verb::KeyRetire { epoch, at } => self.announce_retirement(*epoch, *at),
            Verb::AuthInfoUnset { epoch, domains, contacts } => {
                self.unset_authinfo(*epoch, domains, contacts)
            }
            Verb::KeyRetired { epoch } => self.retire_key(*epoch),
            Verb::NodeAllocate { role, at_least } => self.allocate_node(*role, *at_least),
            Verb::NodeRemove { id, role } => self.remove_node(*id, *role),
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
        (verb, object): (&str, String),
        due: Option<Timestamp>,
        outcome: Outcome,
    ) -> Result<(), Fault> {
        let Entry { svtrid, issued, ref by, .. } = *self.entry;
        let by = if due.is_some() { Actor::System } else { by.clone() };
        let (verb, changes) = (verb.to_owned(), std::mem::take(&mut self.changes));
        let row = JournalRow { at: self.at, due, issued, svtrid, by, verb, object, outcome, changes };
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
