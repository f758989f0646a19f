//! Recognizes a staff command that asks for what is so already, so that it needs neither a log entry nor an approval.
//!
//! This is a check before the log, and no rule depends on it. A command that it doesn't recognize is executed as usual.

mod cases;
mod declared;
mod domains;
mod settings;
mod trial;
mod users;
mod waiting;

pub use waiting::WaitingRequests;

use crate::{Actor, Command, Reply, RuleError, Timestamp, auth, crypto::seal::RepositoryKeys};
use storage::{StorageError, View};

/// Whether a command can turn out to change nothing. All others are actions, and are recorded each time.
pub fn is_compared(by: &Actor, command: &Command) -> bool {
    by.is_operator() && !declared::read_permissions(&command.unwrapped()).is_empty()
}

/// Compares one author's commands with the state.
#[derive(Clone, Copy)]
pub struct RepeatCheck<'c> {
    /// It must be linearizable. On an older one, a command that takes back the latest change would be dropped.
    pub view: &'c View,
    pub keys: RepositoryKeys<'c>,
    pub by: &'c Actor,
    pub at: Timestamp,
}

impl RepeatCheck<'_> {
    /// The reply to a command that would change nothing. `None`: it must be submitted.
    ///
    /// # Errors
    /// The state can't be read.
    pub fn unchanged(&self, command: &Command) -> Result<Option<Reply>, StorageError> {
        match self.compare(command) {
            Ok(reply) => Ok(reply),
            Err(RuleError::Storage(error)) if !error.is_defect() => Err(error),
            // The command meets the same obstacle when it is submitted, and reports it.
            Err(_) => Ok(None),
        }
    }

    fn compare(&self, command: &Command) -> Result<Option<Reply>, RuleError> {
        let unwrapped = command.unwrapped();
        if !is_compared(self.by, command) || !self.may_read(&unwrapped)? {
            return Ok(None);
        }
        auth::ensure_permitted(self.view, self.by, command, self.at)?;

        match self.stored(&unwrapped)? {
            Some(reply) => Ok(Some(reply)),
            None => Ok(self.try_command(command)?),
        }
    }

    /// Otherwise the reply would confirm a guess about data that its author may not see.
    fn may_read(&self, command: &Command) -> Result<bool, StorageError> {
        let Some(name) = self.by.user_name() else { return Ok(true) };
        let Some(user) = auth::active_user(self.view, name, self.at)? else { return Ok(false) };
        let granted = auth::permissions(self.view, user.role)?;
        Ok(declared::read_permissions(command).iter().all(|needed| granted.contains(needed)))
    }

    /// Compares the commands that a trial can't judge, because their rule refuses a repeat or writes anyway.
    fn stored(&self, command: &Command) -> Result<Option<Reply>, RuleError> {
        let is_stored = match command {
            Command::DomainCreate(create) => return self.created_domain(create),
            Command::HostCreate(create) => return self.created_host(create),
            Command::MaintenanceSet(set) => return self.announced_maintenance(set),
            Command::DomainDelete(delete) => return self.deleted_domain(delete),
            other => {
                self.has_object(other)?
                    || self.has_account(other)?
                    || self.has_setting(other)?
                    || self.has_step(other)?
            }
        };
        Ok(is_stored.then_some(Reply::Ok))
    }
}

/// Whether two lists have the same items, in any order.
fn have_same_items<T: PartialEq>(one: &[T], other: &[T]) -> bool {
    one.iter().all(|item| other.contains(item)) && other.iter().all(|item| one.contains(item))
}
