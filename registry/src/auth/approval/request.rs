//! Requests four-eyes approval for a command.

use super::{
    Approval, LIFETIME_MS, PENDING_MAX, PENDING_PER_REGISTRAR_MAX, change_fingerprint::fingerprint,
    is_same_command, pending,
};
use crate::{
    Actor, DAY_MS, Feature, HOUR_MS, NameBinding, RecordVersion,
    auth::{
        self,
        sign_in::{self, UserMail},
    },
    billing,
    engine::{
        command::Command,
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::APPROVAL,
    },
};
use serde::{Deserialize, Deserializer, Serialize, de::Error};
use std::cell::Cell;
use storage::{Read, StorageError};

/// How long an approval stays readable after it expires. The journal keeps the result.
const RETENTION_MS: i64 = 90 * DAY_MS;
/// How many old approvals each new one deletes at most. It is more than one, so their number falls.
const PURGE_MAX: usize = 4;
/// How deeply commands may be nested when they are read. Only the innermost can ever be carried out.
const DEPTH_MAX: u8 = 8;

thread_local! {
    /// How many nested commands this thread is reading.
    static DEPTH: Cell<u8> = const { Cell::new(0) };
}

/// A command that waits for a second user.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApprovalRequest {
    #[serde(deserialize_with = "nested_command")]
    pub command: Box<Command>,
    /// From [`newest_seen`], on the state in which its author found no equal request. A later one supersedes it.
    #[serde(with = "storage::Since::<10>")]
    pub newest_seen: Option<u64>,
}

impl ApprovalRequest {
    /// A request that is stored even if an equal one waits.
    pub fn new(command: Command) -> ApprovalRequest {
        ApprovalRequest { command: Box::new(command), newest_seen: None }
    }

    /// Whether its author's equal request has reached the log first. A rule can't open addresses, so all count as equal.
    fn is_overtaken(&self, by: &Actor, waiting: &[(u64, Approval)]) -> bool {
        let Some(seen) = self.newest_seen else { return false };
        let later = waiting.iter().filter(|(number, other)| *number > seen && other.author == *by);
        later
            .filter_map(|(_, other)| other.planned.as_deref())
            .any(|planned| is_same_command(&self.command, planned, |_, _, _| true))
    }
}

/// The value for [`ApprovalRequest::newest_seen`]. `None` while the log can't hold it.
pub fn newest_seen(db: &impl Read) -> Result<Option<u64>, StorageError> {
    if !Feature::EqualRequestsWaitOnce.is_on(db)? {
        return Ok(None);
    }
    newest_number(db).map(Some)
}

/// 0 before the first request.
fn newest_number(db: &impl Read) -> Result<u64, StorageError> {
    let last = db.range_rev(&APPROVAL, ..).next().transpose()?;
    Ok(last.map_or(0, |(number, _)| number))
}

/// Reads the command. Each level of nesting takes one byte, so anyone with a node's certificate could send millions of
/// levels and overflow the stack.
pub(crate) fn nested_command<'de, D: Deserializer<'de>>(from: D) -> Result<Box<Command>, D::Error> {
    let depth = DEPTH.get();
    if depth >= DEPTH_MAX {
        return Err(D::Error::custom("too many commands within each other"));
    }
    DEPTH.set(depth + 1);
    let command = Box::deserialize(from);
    DEPTH.set(depth);
    command
}

impl Rule for ApprovalRequest {
    fn object(&self) -> String {
        format!("{} {}", self.command.name(), self.command.object())
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        self.command.rule().map_or([None; 2], Rule::epochs)
    }

    /// Tries the command, so that one that would be refused is refused now.
    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let can_wait = match *self.command {
            Command::ApprovalRequest(_) | Command::ApprovalGrant(_) | Command::ApprovalReject(_) => false,
            // moving the clock can't be undone
            Command::ClockAdvance(_) => false,
            _ => true,
        };
        let rule = self.command.rule().filter(|_| can_wait).ok_or(Refusal::NothingToDo)?;
        let reply = rule.apply(ctx)?;
        billing::post_charges(ctx, rule, reply)?;
        let plan = fingerprint(ctx, &self.command)?;
        ctx.events.clear();
        ctx.undo();

        let registrar = ctx.by.registrar();
        let max = if registrar.is_some() { PENDING_PER_REGISTRAR_MAX } else { PENDING_MAX };
        let is_own = |(_, other): &&(u64, Approval)| other.author.registrar() == registrar;
        let waiting = pending(ctx, ctx.at)?;
        if self.is_overtaken(ctx.by, &waiting) {
            return Err(RuleError::Superseded);
        }
        if waiting.iter().filter(is_own).count() >= max {
            let reason = format!("can't be made: {max} wait already");
            return Err(Refusal::ApprovalInvalid { number: 0, reason }.into());
        }
        // read before old approvals are deleted, so that no number is reused
        let number = newest_number(&*ctx)? + 1;
        let until = ctx.at.plus_ms(LIFETIME_MS);
        purge_expired(ctx)?;
        let bindings = if Feature::DecisionsKeepTheirTarget.is_on(ctx)? {
            NameBinding::of(&*ctx, [&*self.command])?
        } else {
            Vec::new()
        };
        let new = Approval {
            planned: Some(self.command.clone()),
            command_name: self.command.name().into(),
            object: self.command.object(),
            author: ctx.by.clone(),
            requested: ctx.at,
            until,
            fingerprint: plan,
            decision: None,
            summary: Vec::new(),
            bulk: ctx.bulk,
            record_version: RecordVersion::for_log(&*ctx, &self.command)?,
            title: None,
            bindings,
        };
        ctx.insert(&APPROVAL, &number, &new)?;

        // A bulk action makes many requests, and one mail is enough for them.
        let is_same_batch = |other: &Approval| {
            other.author == new.author
                && other.command_name == new.command_name
                && new.requested < other.requested.plus_ms(HOUR_MS)
        };
        if Feature::ApproversMailed.is_on(&*ctx)? && !waiting.iter().any(|(_, other)| is_same_batch(other)) {
            mail_approvers(ctx, number, &new)?;
        }
        Ok(Reply::ApprovalRequested { number, until })
    }
}

fn mail_approvers(ctx: &mut RuleContext<'_>, number: u64, approval: &Approval) -> Result<(), RuleError> {
    for user in auth::users_of_tenant(&*ctx, None)? {
        if approval.awaits(&*ctx, &user, ctx.at)? {
            let row = sign_in::load(&*ctx, &user.name)?;
            sign_in::notify(ctx, &user.name, &row, UserMail::Approval { number });
        }
    }
    Ok(())
}

fn purge_expired(ctx: &mut RuleContext<'_>) -> Result<(), RuleError> {
    let oldest: Vec<_> = ctx.range(&APPROVAL, ..).take(PURGE_MAX).collect::<Result<_, _>>()?;
    let is_old = |approval: &Approval| approval.until.plus_ms(RETENTION_MS) <= ctx.at;
    for (number, old) in oldest.into_iter().filter(|(_, approval)| is_old(approval)).collect::<Vec<_>>() {
        ctx.remove(&APPROVAL, &number, &old)?;
    }
    Ok(())
}
