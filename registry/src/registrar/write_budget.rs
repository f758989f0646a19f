//! How fast a registrar may write. Only the settings are replicated: the leader enforces them before it proposes, so no
//! rule depends on them.

use super::by_id;
use crate::{
    Actor, Command, CommandKind, RegistrarId,
    engine::{command::CommandFamily, tables::REPOSITORY},
};
use serde::{Deserialize, Serialize};
use std::fmt;
use storage::{Read, StorageError};

const BURST_MAX: u32 = 10_000_000;
/// Unless staff choose a burst, it has the writes of this many seconds.
const BURST_DEFAULT_S: u32 = 25;

/// A token bucket for the writes of one registrar, over all interfaces and nodes. The default is no limit.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct WriteBudget {
    /// 0: no limit.
    pub per_second: u32,
    /// How many writes pass at once after a quiet time. 0 if there is no limit.
    pub burst: u32,
}

impl WriteBudget {
    /// A write that would have to wait longer is refused. An outcome is remembered for longer, so a repeated command is
    /// still recognized after its wait.
    pub const WAIT_MAX_S: u32 = 120;
    pub const PER_SECOND_MAX: u32 = 100_000;

    pub fn new(per_second: u32, burst: Option<u32>) -> WriteBudget {
        WriteBudget { per_second, burst: burst.unwrap_or(per_second.saturating_mul(BURST_DEFAULT_S)) }
    }

    /// The budget of the registrars that have none of their own.
    pub fn of_repository(db: &impl Read) -> Result<WriteBudget, StorageError> {
        Ok(db.get(&REPOSITORY, &0)?.map(|repository| repository.settings.write_budget).unwrap_or_default())
    }

    /// The budget that applies to a registrar.
    pub fn of_registrar(db: &impl Read, id: RegistrarId) -> Result<WriteBudget, StorageError> {
        match by_id(db, id)?.and_then(|registrar| registrar.write_budget) {
            Some(own) => Ok(own),
            None => WriteBudget::of_repository(db),
        }
    }

    /// How long an EPP write may wait for its turn.
    pub fn epp_wait_max_s(db: &impl Read) -> Result<u32, StorageError> {
        let chosen = db.get_shared(&REPOSITORY, 0)?.and_then(|repository| repository.settings.epp_wait_max_s);
        Ok(chosen.unwrap_or(WriteBudget::WAIT_MAX_S))
    }

    pub fn is_limited(self) -> bool {
        self.per_second > 0
    }

    /// The field that is out of range, and its range.
    pub(crate) fn invalid_field(self) -> Option<(&'static str, String)> {
        if self.per_second > WriteBudget::PER_SECOND_MAX {
            return Some((
                "max_writes_per_second",
                format!("1 to {}, or 0 for no limit", WriteBudget::PER_SECOND_MAX),
            ));
        }
        if self.is_limited() && !(1..=BURST_MAX).contains(&self.burst) {
            return Some(("write_burst", format!("1 to {BURST_MAX}")));
        }
        if !self.is_limited() && self.burst > 0 {
            return Some(("write_burst", "leave it out if there is no limit".to_owned()));
        }
        None
    }
}

impl fmt::Display for WriteBudget {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_limited() {
            write!(f, "{}/s, burst {}", self.per_second, self.burst)
        } else {
            f.write_str("unlimited")
        }
    }
}

/// The registrar whose budget a command uses. `None` if it is exempt.
pub fn charged_registrar(command: &Command, by: &Actor) -> Option<RegistrarId> {
    if is_exempt(command) { None } else { by.registrar() }
}

/// A registrar whose program has run wild, or whose password is stolen, must be able to sign in and stop it.
fn is_exempt(command: &Command) -> bool {
    use CommandKind::*;
    match command.kind() {
        // A registrar can update only its certificates and networks.
        RegistrarPassword | RegistrarUpdate | ApiTokenCreate | ApiTokenRevoke | WebhookRotate => true,
        UserSecrets | CredentialsUpdate | UserUpdate | UserRemove | UserSuspend => true,
        RegistrarFreeze | BulkCancel => true,
        other => other.family() == CommandFamily::Session,
    }
}
