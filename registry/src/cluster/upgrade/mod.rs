//! What the cluster remembers about the raise of the feature level that comes next: since when it could happen, and
//! what staff have chosen.
//!
//! These notes are written before the raise, while every node may still go back to the last release. So they can't have
//! a command of their own, and are stored as [accepted findings](super::accepted_findings) that no check has.

pub mod unsafe_defaults;

use super::accepted_findings::{AcceptedFinding, FindingAccept, SeenFinding};
use crate::{
    Command, RuleError, Timestamp,
    engine::{rule::RuleContext, tables::ACCEPTED_FINDING},
};
use storage::{Read, StorageError};

/// How long every node must have run a release before the level rises by itself.
pub const WAIT_DAYS: u16 = 7;
/// The start of each note's key. No finding's ID has a slash before its colon.
pub(super) const PREFIX: &str = "upgrade/";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UpgradeNote<'a> {
    /// Every node reads the next level, and the cluster has backups. The wait begins at the time of this note.
    Ready,
    /// Staff don't want the level to rise by itself.
    Hold,
    /// Staff keep the value of this [setting](unsafe_defaults::UnsafeSetting::name).
    Keep(&'a str),
}

impl UpgradeNote<'_> {
    fn key(self) -> String {
        match self {
            UpgradeNote::Ready => format!("{PREFIX}ready"),
            UpgradeNote::Hold => format!("{PREFIX}hold"),
            UpgradeNote::Keep(setting) => format!("{PREFIX}keep/{setting}"),
        }
    }

    /// Who has written the note, and when.
    pub fn find(self, db: &impl Read) -> Result<Option<AcceptedFinding>, StorageError> {
        db.get(&ACCEPTED_FINDING, &self.key())
    }

    /// The command that writes the note at `node`. If that node goes back to 0.9.0, its `doctor` removes the note.
    pub fn write(self, node: u64) -> Command {
        let seen = SeenFinding { node, fingerprint: [0; 32] };
        Command::FindingAccept(FindingAccept { id: self.key(), seen: Some(seen) })
    }

    pub fn remove(self) -> Command {
        Command::FindingAccept(FindingAccept { id: self.key(), seen: None })
    }
}

/// When the level rises by itself, unless something holds it up. `None` until the wait has begun.
pub fn due(db: &impl Read) -> Result<Option<Timestamp>, StorageError> {
    Ok(UpgradeNote::Ready.find(db)?.map(|note| note.at.plus_days(WAIT_DAYS)))
}

/// The part of a raise to `level` that replaces unsafe defaults, and ends the notes. The level is still the old one.
pub(crate) fn finish(ctx: &mut RuleContext<'_>, level: u8) -> Result<(), RuleError> {
    unsafe_defaults::replace(ctx, level)?;

    let all: Vec<_> = ctx.range(&ACCEPTED_FINDING, ..).collect::<Result<_, _>>()?;
    for (key, note) in all.iter().filter(|(key, _)| key.starts_with(PREFIX)) {
        ctx.remove(&ACCEPTED_FINDING, key, note)?;
    }
    Ok(())
}
