//! When a command of staff needs four-eyes approval. Each row of [`crate::engine::command`] names one of these functions.
//!
//! A command is critical if it can't be undone, removes a protection, changes a TLD's rules or overrules a registrar.
//! So is managing the registry's users: of two who may do that, neither can then create their own approver.

use super::{ApprovalSettingsSet, DOMAINS_PER_DAY, settings};
use crate::{
    Actor, Feature, Timestamp,
    auth::{
        Permission, User, UserAdd, UserRemove, UserResume, UserSecrets, UserUpdate, permissions,
        required_permissions::is_hold,
        sign_in::{UserEmailSet, UserInvite},
        user_by_name,
    },
    billing::{
        AccountSet, BankAccept, BankAssign, BankImport, CommandWithTerms, ManualEntry, ManualEntryBatch,
        Money, PaymentReverse, Purchase, RecordPayment, SellerSet, TokenCreate, account, bank_transaction,
        exceeds_approval_threshold, find_entry, token_exceeds_approval_threshold,
    },
    cases::{CaseAction, DomainCaseAct, DomainCaseOpen, MeasureOrder},
    clearinghouse::lordn::{LineCorrection, LordnCorrect},
    domain::DomainUpdate,
    engine::{conditional::Conditional, tables::SELLER},
    launch::{self, ApplicationDecide, AuctionAllocate, Decision},
    registrar::{self, RegistrarMoveAll, RegistrarUpdate},
    registry_lock::{LockAction, RegistryLockAct},
    repository::query_rules::QueryRuleAdd,
    verification::{CaseDecide, VerificationReview},
};
use storage::{Read, StorageError};

/// The state before a command, and the member of staff who issues it.
pub(crate) struct ApprovalQuery<'q, R> {
    pub db: &'q R,
    pub by: &'q Actor,
    pub at: Timestamp,
}

/// What a command means for approval.
#[derive(Debug, Default)]
pub(crate) struct ApprovalNeed {
    /// Whether it needs approval, whatever else its author did today.
    pub is_critical: bool,
    /// What it adds to the author's daily total, besides its manual ledger entries.
    pub amounts: Vec<Money>,
    /// How many domains it takes out of the zone or puts back.
    pub domains: u32,
    /// Whether it is a later step of work whose start needed approval. What it does to domains then needs none.
    pub is_continuation: bool,
}

type Need = Result<ApprovalNeed, StorageError>;

fn critical_if(is_critical: bool) -> Need {
    Ok(ApprovalNeed { is_critical, ..ApprovalNeed::default() })
}

/// The amounts count towards the author's approval threshold.
fn counting(amounts: impl IntoIterator<Item = Money>) -> Need {
    let amounts = amounts.into_iter().filter(|money| money.units != 0).collect();
    Ok(ApprovalNeed { amounts, ..ApprovalNeed::default() })
}

/// One user is enough.
pub(crate) fn never<C>(_: &C, _: &ApprovalQuery<'_, impl Read>) -> Need {
    critical_if(false)
}

pub(crate) fn always<C>(_: &C, _: &ApprovalQuery<'_, impl Read>) -> Need {
    critical_if(true)
}

/// Its events decide, as they can for any command: manual ledger entries, verification cases that it opens, and
/// protected domains that it redirects.
pub(crate) fn by_effect<C>(command: &C, query: &ApprovalQuery<'_, impl Read>) -> Need {
    never(command, query)
}

pub(crate) fn conditional(conditional: &Conditional, query: &ApprovalQuery<'_, impl Read>) -> Need {
    conditional.command.approval_need(query)
}

/// A policy file can have the same effects.
pub(crate) fn tld_change<C>(_: &C, query: &ApprovalQuery<'_, impl Read>) -> Need {
    critical_if(Feature::ApprovalForTldChanges.is_on(query.db)?)
}

pub(crate) fn contact_change<C>(_: &C, query: &ApprovalQuery<'_, impl Read>) -> Need {
    critical_if(Feature::ApprovalForContactChanges.is_on(query.db)?)
}

/// A hold is urgent, and can be undone.
pub(crate) fn domain_update(update: &DomainUpdate, _: &ApprovalQuery<'_, impl Read>) -> Need {
    let is_hold = is_hold(update);
    Ok(ApprovalNeed { is_critical: !is_hold, domains: is_hold.into(), ..ApprovalNeed::default() })
}

/// Below level 3, a free create or renewal needs approval only above the approval threshold.
pub(crate) fn with_terms(purchase: &CommandWithTerms, query: &ApprovalQuery<'_, impl Read>) -> Need {
    let is_free_term =
        purchase.terms.waives_fee && matches!(purchase.command, Purchase::Create(_) | Purchase::Renew(_));
    critical_if(!is_free_term || Feature::ApprovalForAllFeeWaivers.is_on(query.db)?)
}

/// Turning a setting off removes a protection.
pub(crate) fn settings_change(set: &ApprovalSettingsSet, query: &ApprovalQuery<'_, impl Read>) -> Need {
    let old = settings(query.db)?;
    let new = set.applied_to(old);
    critical_if(
        old.registrar_access && !new.registrar_access
            || old.payments && !new.payments
            || old.delegations && !new.delegations,
    )
}

/// A higher rate removes a protection, as in the public settings. A block or a tighter limit is urgent, and never waits.
pub(crate) fn query_rule(add: &QueryRuleAdd, query: &ApprovalQuery<'_, impl Read>) -> Need {
    critical_if(add.rule.raises_a_rate(query.db)?)
}

/// It lets its author act as a registrar or a registrant. This includes what nodes send in their name.
pub(crate) fn registrar_access<C>(_: &C, query: &ApprovalQuery<'_, impl Read>) -> Need {
    critical_if(settings(query.db)?.registrar_access)
}

/// Withdrawing a certificate or a network is urgent, and never waits.
pub(crate) fn registrar_update(update: &RegistrarUpdate, query: &ApprovalQuery<'_, impl Read>) -> Need {
    let needs_approval = update.access.admits_clients() && settings(query.db)?.registrar_access;
    critical_if(needs_approval || !update.changes_only_access())
}

/// Domains with a registry lock move with the others. A bulk transfer that has begun may go on.
pub(crate) fn bulk_transfer(all: &RegistrarMoveAll, query: &ApprovalQuery<'_, impl Read>) -> Need {
    let is_first = all.is_first(query.db)?;
    Ok(ApprovalNeed { is_critical: is_first, is_continuation: !is_first, ..ApprovalNeed::default() })
}

/// The start of the import needed approval.
pub(crate) fn import_step<C>(_: &C, _: &ApprovalQuery<'_, impl Read>) -> Need {
    Ok(ApprovalNeed { is_continuation: true, ..ApprovalNeed::default() })
}

pub(crate) fn manual_entry(entry: &ManualEntry, query: &ApprovalQuery<'_, impl Read>) -> Need {
    critical_if(exceeds_approval_threshold(query.db, entry.money)?)
}

pub(crate) fn manual_entries(batch: &ManualEntryBatch, query: &ApprovalQuery<'_, impl Read>) -> Need {
    critical_if(exceeds_any_threshold(query.db, batch.totals())?)
}

pub(crate) fn payment(payment: &RecordPayment, query: &ApprovalQuery<'_, impl Read>) -> Need {
    counting(settings(query.db)?.payments.then_some(payment.money))
}

pub(crate) fn payment_reversal(reverse: &PaymentReverse, query: &ApprovalQuery<'_, impl Read>) -> Need {
    if !settings(query.db)?.payments {
        return never(reverse, query);
    }
    counting(find_entry(query.db, reverse.payment)?.map(|found| found.entry.money))
}

/// Whoever can upload a statement can write one. Its unassigned transactions count too, because a colleague would trust
/// them.
pub(crate) fn bank_statement(import: &BankImport, query: &ApprovalQuery<'_, impl Read>) -> Need {
    if !settings(query.db)?.payments {
        return never(import, query);
    }
    let planned = import.transactions.iter().zip(import.plan(query.db)?);
    counting(planned.filter(|(_, state)| state.is_some()).map(|(new, _)| new.booking.money))
}

pub(crate) fn bank_assignment(assign: &BankAssign, query: &ApprovalQuery<'_, impl Read>) -> Need {
    if assign.registrar.is_none() || !settings(query.db)?.payments {
        return never(assign, query);
    }
    counting(bank_transaction(query.db, assign.transaction)?.map(|found| found.booking.money))
}

pub(crate) fn bank_acceptance(accept: &BankAccept, query: &ApprovalQuery<'_, impl Read>) -> Need {
    if !settings(query.db)?.payments {
        return never(accept, query);
    }
    counting(accept.amounts(query.db)?)
}

/// Only an increase counts.
pub(crate) fn credit_limit(set: &AccountSet, query: &ApprovalQuery<'_, impl Read>) -> Need {
    let db = query.db;
    if !settings(db)?.payments {
        return never(set, query);
    }
    let Some((registrar, _)) = registrar::by_handle(db, &set.registrar)? else { return never(set, query) };
    let old = account(db, registrar, set.currency)?.map_or(0, |found| found.limit);
    counting(set.limit.map(|new| Money { units: new.saturating_sub(old).max(0), currency: set.currency }))
}

pub(crate) fn application_decision(decide: &ApplicationDecide, query: &ApprovalQuery<'_, impl Read>) -> Need {
    match decide.decision {
        Decision::Allocate { price } => auction_surplus(query.db, [(decide.id, price)]),
        Decision::Reject => never(decide, query),
    }
}

pub(crate) fn auction(auction: &AuctionAllocate, query: &ApprovalQuery<'_, impl Read>) -> Need {
    auction_surplus(query.db, auction.winners.iter().map(|winner| (winner.id, winner.price)))
}

/// Registrars have agreed only to the prices that their applications reserved.
fn auction_surplus(db: &impl Read, prices: impl IntoIterator<Item = (u64, Option<Money>)>) -> Need {
    if !settings(db)?.registrar_access {
        return critical_if(false);
    }
    let mut amounts = Vec::new();
    for (id, price) in prices {
        let reserved = launch::by_id(db, id)?.and_then(|found| found.price).map_or(0, |money| money.units);
        amounts
            .extend(price.map(|price| Money { units: price.units.saturating_sub(reserved).max(0), ..price }));
    }
    counting(amounts)
}

/// Otherwise somebody could redirect the registrars' payments, or raise their own threshold.
pub(crate) fn seller(set: &SellerSet, query: &ApprovalQuery<'_, impl Read>) -> Need {
    let bank_accounts = query.db.get(&SELLER, &0)?.map(|old| old.bank_accounts).unwrap_or_default();
    let thresholds =
        set.seller.approval_threshold.0.iter().map(|&(currency, units)| Money { units, currency });
    critical_if(bank_accounts != set.seller.bank_accounts || exceeds_any_threshold(query.db, thresholds)?)
}

pub(crate) fn allocation_token(create: &TokenCreate, query: &ApprovalQuery<'_, impl Read>) -> Need {
    critical_if(token_exceeds_approval_threshold(query.db, create, query.at)?)
}

pub(super) fn exceeds_any_threshold(
    db: &impl Read,
    amounts: impl IntoIterator<Item = Money>,
) -> Result<bool, StorageError> {
    amounts.into_iter().try_fold(false, |found, money| Ok(found || exceeds_approval_threshold(db, money)?))
}

/// The trademark's owner would never hear of a registration whose line is discarded.
pub(crate) fn lordn_correction(correct: &LordnCorrect, _: &ApprovalQuery<'_, impl Read>) -> Need {
    critical_if(matches!(correct.correction, LineCorrection::Discard { .. }))
}

/// Unless they are overridden, the lock contacts give the second approval.
pub(crate) fn lock_action(act: &RegistryLockAct, _: &ApprovalQuery<'_, impl Read>) -> Need {
    critical_if(matches!(act.action, LockAction::Override { .. } | LockAction::End))
}

pub(crate) fn new_case(open: &DomainCaseOpen, query: &ApprovalQuery<'_, impl Read>) -> Need {
    open.measure.as_ref().map_or(critical_if(false), |order| measure(order, query))
}

pub(crate) fn case_action(act: &DomainCaseAct, query: &ApprovalQuery<'_, impl Read>) -> Need {
    match &act.action {
        CaseAction::Measure(order) => measure(order, query),
        _ => critical_if(false),
    }
}

/// A measure is urgent and needs one user, unless it can't be undone or overrules a check that is not theirs to overrule.
/// A redirect is judged by its effect.
fn measure(order: &MeasureOrder, query: &ApprovalQuery<'_, impl Read>) -> Need {
    let db = query.db;
    let user = query.by.user_name().map(|name| user_by_name(db, name)).transpose()?.flatten();
    let operates_zones = user.map_or(Ok(true), |user| user.has_permission(db, Permission::ClusterOperate))?;
    critical_if(order.measure.kind().is_final() || order.approves_shrink && !operates_zones)
}

pub(crate) fn case_decision(decide: &CaseDecide, query: &ApprovalQuery<'_, impl Read>) -> Need {
    let domains = decide.domain_count(query.db)?;
    Ok(ApprovalNeed { is_critical: domains > DOMAINS_PER_DAY, domains, ..ApprovalNeed::default() })
}

pub(crate) fn review(review: &VerificationReview, query: &ApprovalQuery<'_, impl Read>) -> Need {
    Ok(ApprovalNeed { domains: review.released_count(query.db)?, ..ApprovalNeed::default() })
}

pub(crate) fn new_user(add: &UserAdd, query: &ApprovalQuery<'_, impl Read>) -> Need {
    critical_if(add.registrar.is_none() || settings(query.db)?.registrar_access)
}

/// The invitation of an existing user replaces the second factor.
pub(crate) fn invitation(invite: &UserInvite, query: &ApprovalQuery<'_, impl Read>) -> Need {
    if let Some(add) = &invite.add {
        return new_user(add, query);
    }
    let user = user_by_name(query.db, &invite.name)?;
    let is_protected = user.is_some_and(|user| user.registrar.is_none() || user.totp_secret.is_some());
    critical_if(is_protected || settings(query.db)?.registrar_access)
}

/// Whoever reads the new address can reset the password.
pub(crate) fn user_email(set: &UserEmailSet, query: &ApprovalQuery<'_, impl Read>) -> Need {
    critical_if(query.by.user_name() != Some(&set.name))
}

pub(crate) fn user_update(update: &UserUpdate, query: &ApprovalQuery<'_, impl Read>) -> Need {
    let changes_access = update.role.is_some()
        || update.until.is_some()
        || update.add_certificate.is_some()
        || update.add_unix_user.is_some()
        || update.is_program.is_some();
    match user_by_name(query.db, &update.name)? {
        Some(user) if user.registrar.is_none() => critical_if(changes_access),
        Some(user) if widens_access(query.db, &user, update)? => registrar_access(update, query),
        _ => never(update, query),
    }
}

/// Whether the user gains a permission, or has access for longer.
pub(super) fn widens_access(db: &impl Read, user: &User, update: &UserUpdate) -> Result<bool, StorageError> {
    let had = permissions(db, user.role)?;
    let has = permissions(db, update.role.unwrap_or(user.role))?;
    let lasts_longer = user.until.zip(update.until).is_some_and(|(old, new)| new.is_none_or(|new| new > old));
    Ok(lasts_longer || has.iter().any(|permission| !had.contains(permission)))
}

pub(crate) fn user_secrets(secrets: &UserSecrets, query: &ApprovalQuery<'_, impl Read>) -> Need {
    let is_protected = is_staff(query.db, &secrets.name)? || settings(query.db)?.registrar_access;
    critical_if(is_protected && query.by.user_name() != Some(&secrets.name))
}

pub(crate) fn user_removal(remove: &UserRemove, query: &ApprovalQuery<'_, impl Read>) -> Need {
    critical_if(is_staff(query.db, &remove.name)?)
}

/// Whoever has suspended a user can take that back alone.
pub(crate) fn user_resumption(resume: &UserResume, query: &ApprovalQuery<'_, impl Read>) -> Need {
    let suspension = user_by_name(query.db, &resume.name)?.and_then(|user| user.suspended);
    critical_if(suspension.is_some_and(|suspension| !suspension.is_only_by(query.by)))
}

fn is_staff(db: &impl Read, name: &str) -> Result<bool, StorageError> {
    Ok(user_by_name(db, name)?.is_some_and(|user| user.registrar.is_none()))
}
