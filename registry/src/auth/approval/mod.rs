//! Four-eyes approval. A command is stored as its author prepared it: with secrets hashed and personal data sealed,
//! and with the versions of everything that it would change. A second user approves exactly that, and the same log
//! entry executes it. If anything has changed since, nothing happens and the author has to ask again.

mod access_reduction;
mod bulk_check;
mod change_fingerprint;
mod decision;
pub(crate) mod declarations;
mod equal_commands;
mod replaced_credentials;
mod request;
mod settings;
mod title;
mod unapproved_daily_totals;
mod unrelated_changes;
pub(super) mod when_required;

pub use bulk_check::exceeds_daily_holds;
pub use decision::{ApprovalGrant, ApprovalReject, SUMMARY_LINE_MAX, SUMMARY_LINES_MAX};
pub(crate) use equal_commands::is_same_command;
pub(crate) use replaced_credentials::outdate_access_requests;
pub(crate) use request::nested_command;
pub use request::{ApprovalRequest, newest_seen};
pub use settings::{ApprovalSettings, ApprovalSettingsSet, settings};
pub(crate) use settings::{guards_all_delegations, set_defaults};
pub use title::{CommandTitle, TitleValue};
pub use unapproved_daily_totals::DailyTotals;
pub(crate) use when_required::ApprovalCheck;
pub use when_required::DOMAINS_PER_DAY;

use crate::{
    CommandKind, DAY_MS, Feature, NameBinding, Outcome, RecordVersion,
    engine::{
        actor::Actor,
        command::Command,
        journal::{self, JournalRow, JournalSubject},
        refusal::{CommandField, Refusal, RuleError},
        tables::APPROVAL,
    },
    types::time::Timestamp,
};
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError};

/// How long an approval waits for a decision: 7 days.
pub const LIFETIME_MS: i64 = 7 * DAY_MS;
/// How many approvals of the registry's staff can be pending at the same time.
pub const PENDING_MAX: usize = 1000;
/// The same limit for each registrar. Registrars don't count against the registry's limit.
const PENDING_PER_REGISTRAR_MAX: usize = 20;

/// A command that needs approval, and the decision. Its number is its key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Approval {
    /// The command; removed once a decision is made.
    pub planned: Option<Box<Command>>,
    /// The command's name in the journal.
    pub command_name: String,
    pub object: String,
    /// Who requested it, and why.
    pub author: Actor,
    pub requested: Timestamp,
    pub until: Timestamp,
    /// Fingerprint of the versions that the command is based on.
    pub fingerprint: [u8; 32],
    pub decision: Option<ApprovalDecision>,
    /// What the command was to do, in lines of text. The decision keeps them in its place.
    #[serde(with = "storage::Since::<5>")]
    pub summary: Vec<String>,
    /// The number of the bulk action that the command is part of.
    #[serde(with = "storage::Since::<5>")]
    pub bulk: Option<u64>,
    /// The fingerprint is made from events, so it misses a record whose changes have none.
    #[serde(with = "storage::Since::<8>")]
    pub record_version: Option<RecordVersion>,
    /// After a decision: the title, if it says more than the command's name and object.
    #[serde(with = "storage::Since::<9>")]
    pub title: Option<CommandTitle>,
    /// What the command's names meant at the request; removed with the command.
    #[serde(with = "storage::Since::<10>")]
    pub bindings: Vec<NameBinding>,
}

impl Record for Approval {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApprovalDecision {
    pub is_approved: bool,
    pub by: Actor,
    pub at: Timestamp,
}

impl Approval {
    /// The kind of its command, also after the decision. `None` for a name that this release doesn't know.
    pub fn command_kind(&self) -> Option<CommandKind> {
        CommandKind::from_name(&self.command_name)
    }

    fn into_subject(self, approver: Actor) -> JournalSubject {
        JournalSubject {
            by: self.author,
            approver: Some(approver),
            command: self.command_name.into(),
            object: self.object.into(),
            bulk: self.bulk,
        }
    }

    /// Whether somebody can still decide on it.
    pub fn is_pending(&self, at: Timestamp) -> bool {
        self.decision.is_none() && at < self.until
    }

    /// Whether this user has made the request.
    pub fn is_by(&self, user: &Actor) -> bool {
        user.user_name().is_some() && user.user_name() == self.author.user_name()
    }

    /// The decision, if somebody has rejected it. Its author only withdraws it.
    pub fn rejection(&self) -> Option<&ApprovalDecision> {
        self.decision.as_ref().filter(|decision| !decision.is_approved && !self.is_by(&decision.by))
    }

    /// Whether a staff member can grant it: it is another user's, and they may issue its command themselves.
    pub fn awaits(&self, db: &impl Read, user: &super::User, at: Timestamp) -> Result<bool, StorageError> {
        let is_colleague = user.registrar.is_none()
            && user.program.is_none()
            && self.author.user_name() != Some(user.name.as_str());
        let Some(command) =
            self.planned.as_deref().filter(|_| is_colleague && user.is_active(at) && self.is_pending(at))
        else {
            return Ok(false);
        };
        let granted = super::permissions(db, user.role)?;
        let needed = super::required_permissions::required_permissions(db, command, &user.actor(""))?;
        Ok(needed.iter().all(|permission| granted.contains(permission)))
    }
}

/// An approval by its number; refused if there is none.
pub fn by_number(db: &impl Read, number: u64) -> Result<Approval, RuleError> {
    Ok(db.get(&APPROVAL, &number)?.ok_or_else(|| not_found(number))?)
}

fn not_found(number: u64) -> Refusal {
    Refusal::NotFound { about: CommandField::Object, object: format!("approval {number}") }
}

/// The newest approvals below number `before`, newest first, at most `limit`.
pub fn newest(
    db: &impl Read,
    before: Option<u64>,
    limit: usize,
) -> Result<Vec<(u64, Approval)>, StorageError> {
    db.range_rev(&APPROVAL, ..before.unwrap_or(u64::MAX)).take(limit).collect()
}

/// The pending approvals, newest first.
pub fn pending(db: &impl Read, at: Timestamp) -> Result<Vec<(u64, Approval)>, StorageError> {
    let mut all = Vec::new();
    for item in db.range_rev(&APPROVAL, ..) {
        let (number, approval) = item?;
        // earlier approvals are older, so they have expired, too
        if approval.until <= at {
            break;
        }
        if approval.is_pending(at) {
            all.push((number, approval));
        }
    }
    Ok(all)
}

/// The requests that were rejected after an instant, newest first.
pub fn rejected_since(db: &impl Read, since: Timestamp) -> Result<Vec<(u64, Approval)>, StorageError> {
    let mut all = Vec::new();
    for item in db.range_rev(&APPROVAL, ..) {
        let (number, approval) = item?;
        // nobody decides on an expired request, and earlier ones have expired, too
        if approval.until <= since {
            break;
        }
        if approval.rejection().is_some_and(|rejection| rejection.at > since) {
            all.push((number, approval));
        }
    }
    Ok(all)
}

/// What the journal records if this command grants an approval: the approved command, in its author's name.
pub(crate) fn journal_subject(
    db: &impl Read,
    command: &Command,
    by: &Actor,
) -> Result<Option<JournalSubject>, StorageError> {
    let Command::ApprovalGrant(grant) = command.unconditional() else { return Ok(None) };
    if matches!(command, Command::Conditional(_)) && !Feature::JointApprovals.is_on(db)? {
        return Ok(None);
    }
    Ok(db.get(&APPROVAL, &grant.number)?.map(|approval| approval.into_subject(by.clone())))
}

/// A stored row as its readers get it. Releases 0.7.0 and 0.8.0 recorded a joint approval as the approver's own
/// command. Such a row gets its author and its command from the request.
pub(crate) fn with_author(db: &impl Read, row: JournalRow) -> Result<JournalRow, StorageError> {
    let is_grant =
        &*row.command == CommandKind::ApprovalGrant.name() && matches!(row.outcome, Outcome::Done(_));
    if !is_grant || !Feature::JointApprovals.is_on(db)? {
        return Ok(row);
    }
    let Some(number) = journal::number_in_object(&row.object) else { return Ok(row) };

    // After a restore, another request can have the number.
    let is_same = |approval: &Approval| approval.decision.as_ref().is_some_and(|it| it.at == row.at);
    let Some(approval) = db.get(&APPROVAL, &number)?.filter(is_same) else { return Ok(row) };
    let JournalSubject { by, approver, command, object, bulk } = approval.into_subject(row.by.clone());
    Ok(JournalRow { by, approver, command, object, bulk, ..row })
}

/// The request whose command a grant would execute. `None` for other commands, and if there is no such request.
pub fn granted_by(db: &impl Read, command: &Command) -> Result<Option<Approval>, StorageError> {
    let Command::ApprovalGrant(grant) = command.unconditional() else { return Ok(None) };
    db.get(&APPROVAL, &grant.number)
}

/// The command whose effects this one has: the waiting one for a grant, and otherwise itself, without conditions.
pub fn effective_command(db: &impl Read, command: &Command) -> Result<Command, StorageError> {
    let waiting = granted_by(db, command)?.and_then(|request| request.planned);
    Ok(waiting.map_or_else(|| command.unconditional().clone(), |waiting| *waiting))
}
