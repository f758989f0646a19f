//! Decides which commands need four-eyes approval. The decision depends on what a command does, never on the interface
//! that sent it or on how the work was split into commands. It applies to the registry's staff only, and only while
//! another user could approve.

use super::{
    declarations::{ApprovalNeed, ApprovalQuery, exceeds_any_threshold},
    guards_all_delegations, unapproved_daily_totals,
};
use crate::{
    Actor, Command, Feature, Refusal, RuleError, Timestamp,
    auth::{Permission, permissions, required_permissions::required_permissions, users_of_tenant},
    billing::{LedgerEntryKind, Money, exceeds_approval_threshold, waived_fees},
    domain::changes,
    engine::{event::Event, rule::RuleContext},
    registry_lock,
    verification::{CaseReason, CaseTransition},
};
use storage::{Read, StorageError};

/// How many domains one user may take out of the zone or put back in a day without approval.
pub const DOMAINS_PER_DAY: u32 = 100;

/// The approval check of one command. It begins before the rule, because a command may remove its own approver.
pub(crate) struct ApprovalCheck {
    /// Whether the command is critical by itself, and somebody could approve it.
    needs_approval: bool,
    need: ApprovalNeed,
}

impl ApprovalCheck {
    /// `None` if the actor never needs approval.
    pub(crate) fn begin(ctx: &RuleContext<'_>, command: &Command) -> Result<Option<Self>, StorageError> {
        // the effects of a grant are those of the approved command
        if !ctx.by.is_operator()
            || ctx.by.user_name().is_none()
            || matches!(command, Command::ApprovalGrant(_))
        {
            return Ok(None);
        }
        let need = command.approval_need(&ApprovalQuery { db: ctx, by: ctx.by, at: ctx.at })?;
        let needs_approval = need.is_critical && has_approver(ctx, ctx.by, command, ctx.at)?;
        Ok(Some(ApprovalCheck { needs_approval, need }))
    }

    /// Refuses with [`Refusal::ApprovalRequired`], or adds the command to the user's daily totals. Call it after the
    /// rule: a command that is refused anyway needs no approval.
    pub(crate) fn finish(self, ctx: &mut RuleContext<'_>, command: &Command) -> Result<(), RuleError> {
        if self.needs_approval
            || self.has_critical_effect(ctx, command)? && has_approver(ctx, ctx.by, command, ctx.at)?
        {
            return Err(Refusal::ApprovalRequired.into());
        }
        Ok(())
    }

    fn has_critical_effect(
        &self,
        ctx: &mut RuleContext<'_>,
        command: &Command,
    ) -> Result<bool, StorageError> {
        if !Feature::ApprovalByEffect.is_on(ctx)? {
            let waived = waived_fees(command, &ctx.events);
            return waived.map_or(Ok(false), |worth| exceeds_approval_threshold(ctx, worth));
        }
        let manual = ctx.events.iter().filter_map(|event| match event {
            Event::LedgerEntry(entry) if entry.kind == LedgerEntryKind::Manual => Some(entry.money),
            _ => None,
        });
        let amounts: Vec<Money> = manual.chain(self.need.amounts.iter().copied()).collect();
        let (sums, domains) = unapproved_daily_totals::add(ctx, &amounts, self.need.domains)?;
        Ok(exceeds_any_threshold(ctx, sums)?
            || self.need.domains > 0 && domains > DOMAINS_PER_DAY
            || leads_to_deletion(command, &ctx.events)
            || !self.need.is_continuation && redirects_protected_domain(ctx)?)
    }
}

/// Whether the command has changed the delegation or the holder of a guarded domain. Commands that change a host or a
/// contact, and those that end a lock, are critical by themselves.
fn redirects_protected_domain(ctx: &RuleContext<'_>) -> Result<bool, StorageError> {
    let changed = changes::of_rows(&ctx.events);
    if changed.is_empty() || !Feature::LockGuardsByEffect.is_on(ctx)? {
        return Ok(false);
    }
    if guards_all_delegations(ctx)? {
        return Ok(true);
    }

    for name in changed.keys() {
        if registry_lock::confirmed(ctx, name)?.is_some() {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Whether another of the registry's users could approve a user's command.
pub fn has_approver(
    db: &impl Read,
    by: &Actor,
    command: &Command,
    at: Timestamp,
) -> Result<bool, StorageError> {
    has_colleague_with(db, by, &required_permissions(db, command, by)?, at)
}

/// Whether another of the registry's users has not left, is no program, and has all these permissions. A suspended
/// user counts, because one administrator alone can suspend all others.
pub(crate) fn has_colleague_with(
    db: &impl Read,
    by: &Actor,
    needed: &[Permission],
    at: Timestamp,
) -> Result<bool, StorageError> {
    let Some(name) = by.user_name() else { return Ok(false) };
    for other in users_of_tenant(db, None)?.iter().filter(|other| other.name != name && !other.has_left(at)) {
        let granted = permissions(db, other.role)?;
        if !other.is_only_invited(db)?
            && other.program.is_none()
            && needed.iter().all(|permission| granted.contains(permission))
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Whether a command is critical by itself: it can't be undone, removes a protection, changes a TLD's rules or overrules
/// a registrar. This includes managing the registry's users, so that of two who may do that, neither can create
/// their own approver.
///
/// Other commands can need approval because of their events or the user's daily totals. A dry run shows that.
pub fn requires_approval(
    db: &impl Read,
    by: &Actor,
    command: &Command,
    at: Timestamp,
) -> Result<bool, StorageError> {
    Ok(by.is_operator() && command.approval_need(&ApprovalQuery { db, by, at })?.is_critical)
}

/// Whether the command opens a verification case, adds to one, or sets its deletion date. Unless the registrant responds,
/// a case ends with the deletion of its domains, and nobody is asked again before that.
fn leads_to_deletion(command: &Command, events: &[Event]) -> bool {
    let adds_claims = match command {
        Command::CaseOpen(_) => true,
        Command::VerificationReview(review) => !review.failed.is_empty(),
        _ => false,
    };
    events.iter().any(|event| match event {
        // the policy opens such a case whoever creates or renews the domain
        Event::Case(case) if case.step == CaseTransition::Opened => {
            !matches!(case.reason, CaseReason::Create | CaseReason::Renew)
        }
        Event::Case(case) => {
            case.step == CaseTransition::Held || adds_claims && case.step == CaseTransition::Changed
        }
        _ => false,
    })
}
