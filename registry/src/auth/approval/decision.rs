//! Grants or rejects a pending approval.

use super::{
    Approval, ApprovalDecision, CommandTitle, access_reduction, by_number, change_fingerprint::fingerprint,
    not_found, rejected_since, title::TITLE_BYTES_MAX, unrelated_changes,
};
use crate::{
    Feature, HOUR_MS, NameBinding, RecordVersion,
    auth::{
        self,
        sign_in::{self, UserMail},
    },
    billing,
    crypto::keys,
    engine::{
        command::Command,
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::APPROVAL,
    },
    registry_lock,
};
use serde::{Deserialize, Serialize};
use storage::codec;

/// How many lines of a summary are kept.
pub const SUMMARY_LINES_MAX: usize = 100;
/// How many characters of each line are kept.
pub const SUMMARY_LINE_MAX: usize = 300;

/// Executes the pending command in its author's name. The reply is that of the command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApprovalGrant {
    pub number: u64,
    /// Becomes [`Approval::summary`]. It must have no personal data, because no erasure reaches it.
    #[serde(with = "storage::Since::<5>")]
    pub summary: Vec<String>,
    /// Becomes [`Approval::title`].
    #[serde(with = "storage::Since::<9>")]
    pub title: Option<CommandTitle>,
}

impl ApprovalGrant {
    /// A grant without a summary.
    pub fn new(number: u64) -> ApprovalGrant {
        ApprovalGrant { number, summary: Vec::new(), title: None }
    }
}

/// Rejects a pending approval. Its author may do this, too, but no other user whose access it takes away.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApprovalReject {
    pub number: u64,
    /// See [`ApprovalGrant::summary`].
    #[serde(with = "storage::Since::<5>")]
    pub summary: Vec<String>,
    /// Becomes [`Approval::title`].
    #[serde(with = "storage::Since::<9>")]
    pub title: Option<CommandTitle>,
}

impl ApprovalReject {
    /// A rejection without a summary.
    pub fn new(number: u64) -> ApprovalReject {
        ApprovalReject { number, summary: Vec::new(), title: None }
    }
}

impl Rule for ApprovalGrant {
    fn object(&self) -> String {
        format!("approval {}", self.number)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let (old, command) = load_decidable(ctx, self.number)?;
        let is_author = match (ctx.by.user_name(), old.author.user_name()) {
            (None, None) => *ctx.by == old.author,
            (one, other) => one == other,
        };
        if is_author {
            return Err(Refusal::ApprovalRequired.into());
        }
        auth::ensure_not_program(ctx, ctx.by)?;

        // Otherwise users could outdate each request for their removal, by changing their language or password.
        let only_reduces_access = access_reduction::find(ctx, &command)?.is_some_and(|it| !it.also_grants);

        let rule = command.rule().ok_or(Refusal::NothingToDo)?;
        let stale = || invalid(self.number, "was planned on what has changed since: plan it again");
        let has_record_changed =
            old.record_version.is_some() && old.record_version != RecordVersion::of(&*ctx, &command)?;
        let has_other_target = NameBinding::any_changed(&*ctx, &old.bindings)?;
        // The requests of a bulk action are granted one by one, and still send each address one mail.
        ctx.bulk = old.bulk;
        let planned = ctx.on_behalf_of(&old.author, |ctx| {
            auth::ensure_permitted(ctx, ctx.by, &command, ctx.at)?;
            rule.epochs()
                .into_iter()
                .flatten()
                .try_for_each(|epoch| keys::ensure_epoch_in_use(ctx, epoch))?;
            let reply = rule.apply(ctx)?;
            billing::post_charges(ctx, rule, reply)
        });
        let reply =
            planned.map_err(|stop| if matches!(stop, RuleError::Superseded) { stale() } else { stop })?;

        // The approval holds only for the effects that the command had when it was planned.
        let holds_anyway = only_reduces_access || registry_lock::is_end(&command);
        let has_changed = has_record_changed || fingerprint(ctx, &command)? != old.fingerprint;
        let has_other_effects = has_changed && !unrelated_changes::are_only_difference(ctx, &command, &old)?;
        if has_other_target || has_other_effects && !holds_anyway {
            return Err(stale());
        }

        decide(ctx, self.number, &old, true, &self.summary, self.title.as_ref())?;
        Ok(reply)
    }
}

impl Rule for ApprovalReject {
    fn object(&self) -> String {
        format!("approval {}", self.number)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let (old, command) = load_decidable(ctx, self.number)?;
        let name = ctx.by.user_name();
        let is_subject = name.map_or(Ok(false), |name| access_reduction::affects(&*ctx, &command, name))?;
        if is_subject && name != old.author.user_name() {
            return Err(Refusal::OwnRemoval { number: self.number }.into());
        }

        if Feature::RejectionsMailed.is_on(&*ctx)? && !old.is_by(ctx.by) {
            mail_author(ctx, self.number, &old)?;
        }
        decide(ctx, self.number, &old, false, &self.summary, self.title.as_ref())?;
        Ok(Reply::Ok)
    }
}

/// The requests of a bulk action are rejected one by one, and one mail is enough for them.
fn mail_author(ctx: &mut RuleContext<'_>, number: u64, request: &Approval) -> Result<(), RuleError> {
    let Some(author) = request.author.user_name() else { return Ok(()) };
    // An actor includes the reason, so a rejection for another reason gets its own mail.
    let is_same_batch = |other: &Approval| {
        other.author == request.author
            && other.command_name == request.command_name
            && other.rejection().is_some_and(|rejection| rejection.by == *ctx.by)
    };
    let recent = rejected_since(&*ctx, ctx.at.plus_ms(-HOUR_MS))?;
    if recent.iter().any(|(_, other)| is_same_batch(other)) {
        return Ok(());
    }

    let row = sign_in::load(&*ctx, author)?;
    sign_in::notify(ctx, author, &row, UserMail::RequestRejected { number });
    Ok(())
}

/// A pending approval that the actor may decide on, because they may issue its command themselves.
fn load_decidable(ctx: &RuleContext<'_>, number: u64) -> Result<(Approval, Command), RuleError> {
    let old = by_number(ctx, number)?;
    // registrars decide only on approvals of their own users, and can't see any others
    if ctx.by.registrar().is_some_and(|own| old.author.registrar() != Some(own)) {
        return Err(not_found(number).into());
    }
    let Some(command) = old.planned.clone().filter(|_| old.is_pending(ctx.at)) else {
        let reason = if old.decision.is_some() { "was decided on already" } else { "is over: plan it again" };
        return Err(invalid(number, reason));
    };
    auth::ensure_permitted(ctx, ctx.by, &command, ctx.at)?;
    Ok((old, *command))
}

fn decide(
    ctx: &mut RuleContext<'_>,
    number: u64,
    old: &Approval,
    is_approved: bool,
    summary: &[String],
    title: Option<&CommandTitle>,
) -> Result<(), RuleError> {
    let decision = Some(ApprovalDecision { is_approved, by: ctx.by.clone(), at: ctx.at });
    let shortened = |line: &String| line.chars().take(SUMMARY_LINE_MAX).collect::<String>();
    let summary = summary.iter().take(SUMMARY_LINES_MAX).map(shortened).collect();
    let title = title.filter(|title| codec::encode(title).len() <= TITLE_BYTES_MAX).cloned();
    ctx.replace(
        &APPROVAL,
        &number,
        old,
        &Approval { planned: None, bindings: Vec::new(), decision, summary, title, ..old.clone() },
    )?;
    Ok(())
}

fn invalid(number: u64, reason: &str) -> RuleError {
    Refusal::ApprovalInvalid { number, reason: reason.into() }.into()
}
