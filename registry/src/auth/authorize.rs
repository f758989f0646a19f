//! The permissions that a command needs, and the commands that need four-eyes approval. This is checked whenever a
//! command is executed, so a right that was taken away is lost at once.
//!
//! Commands of the registry itself, of registrars over EPP, and of a node's owner need no permission.

use super::{Permission, UserUpdate, active_user, roles, users_of_tenant};
use crate::{
    billing::{Money, Purchase, exceeds_approval_threshold, is_token_above_alone, waived_fees},
    domain::DomainUpdate,
    engine::{
        actor::Actor,
        command::Command,
        event::Event,
        refusal::{Refusal, RuleError},
    },
    types::time::Timestamp,
    verification::CaseDecision,
};
use storage::{Read, StorageError};

/// The permission that `by` needs for a command. `None`: every user may issue it, and the rule checks who owns the
/// object.
pub fn required_permission(command: &Command, by: &Actor) -> Option<Permission> {
    use Permission::*;
    let is_self = |name: &String| by.user_name() == Some(name);
    match command {
        Command::Heartbeat | Command::Tick { .. } | Command::Checkpoint => None,
        Command::DomainUpdate(update) if is_hold(update) => Some(DomainHold),
        Command::DomainCreate(_)
        | Command::DomainRenew(_)
        | Command::DomainDelete(_)
        | Command::DomainRestore(_)
        | Command::DomainTransfer(_)
        | Command::DomainUpdate(_)
        | Command::DomainMove(_)
        | Command::HostCreate(_)
        | Command::HostUpdate(_)
        | Command::HostDelete(_)
        | Command::PollAck(_) => Some(DomainWrite),
        Command::ContactCreate(_)
        | Command::ContactUpdate(_)
        | Command::ContactDelete(_)
        | Command::ContactTransfer(_) => Some(ContactWrite),
        Command::ContactReveal(_) => Some(ContactReveal),
        Command::RegistrarPassword(_) => Some(RegistrarAccess),
        Command::RegistrarUpdate(update) if update.changes_only_access() => Some(RegistrarAccess),
        Command::RegistrarCreate(_)
        | Command::RegistrarUpdate(_)
        | Command::RegistrarSuspend(_)
        | Command::RegistrarResume(_)
        | Command::RegistrarMoveAll(_)
        | Command::RegistrarSetBilling(_) => Some(RegistrarManage),
        Command::TldCreate(_)
        | Command::PolicySet(_)
        | Command::PolicyApply(_)
        | Command::ListStage(_)
        | Command::ReserveLabel(_)
        | Command::UnreserveLabel(_)
        | Command::SetPremiumClass(_)
        | Command::TokenCreate(_)
        | Command::TokenRemove(_)
        | Command::SettingsSet(_)
        | Command::DraftSave(_)
        | Command::DraftDrop(_) => Some(RulesDraft),
        Command::CommandWithTerms(bid) if !bid.terms.waives_fee => Some(DomainWrite),
        Command::CommandWithTerms(_)
        | Command::DomainSetClass(_)
        | Command::AccountSet(_)
        | Command::RecordPayment(_)
        | Command::ManualEntry(_)
        | Command::ManualEntryBatch(_)
        | Command::SellerSet(_)
        | Command::MonthClose(_) => Some(AccountCredit),
        Command::ExportBegin(_)
        | Command::ImportBegin(_)
        | Command::ImportBatch(_)
        | Command::ImportEnd(_) => Some(RegistryMove),
        Command::RepositoryCreate(_)
        | Command::ClockAdvance(_)
        | Command::KeyPropose(_)
        | Command::KeyActivate(_)
        | Command::Reseal(_)
        | Command::ContactsCopy(_)
        | Command::KeyRetire(_)
        | Command::AuthInfoUnset(_)
        | Command::KeyRetired(_)
        | Command::NodeAllocate(_)
        | Command::NodeCertify(_)
        | Command::NodeRemove(_)
        | Command::RestoreHold(_)
        | Command::ZonePublish(_)
        | Command::ZoneDecide(_)
        | Command::ProviderSet(_)
        | Command::ProviderRemove(_)
        | Command::UsageCount(_)
        | Command::LevelRaise(_)
        | Command::RegistrantResponse(_)
        | Command::MailBounced(_)
        | Command::DrillRecord(_) => Some(ClusterOperate),
        Command::VerificationReview(_) | Command::CaseOpen(_) => Some(VerificationJudge),
        Command::CaseDecide(decide) if matches!(decide.decision, CaseDecision::Extend { .. }) => {
            Some(VerificationJudge)
        }
        Command::MailDone(_)
        | Command::MailAdvance(_)
        | Command::MailQueueAction(_)
        | Command::ProviderResult(_) => Some(ClusterOperate),
        Command::CaseDecide(_) | Command::RevokeAttestations(_) => Some(VerificationHold),
        Command::UserUpdate(update) if is_self(&update.name) && update.is_private() => None,
        Command::UserSecrets(secrets) if is_self(&secrets.name) => None,
        Command::SessionEnd(end) if is_self(&end.user) => None,
        Command::UserAdd(_)
        | Command::UserUpdate(_)
        | Command::UserSecrets(_)
        | Command::UserRemove(_)
        | Command::RoleChange(_)
        | Command::SessionEnd(_) => Some(UserManage),
        Command::DisclosurePropose(_) | Command::DisclosureReveal(_) => Some(DisclosurePropose),
        Command::DisclosureApprove(_)
        | Command::RequesterOpen(_)
        | Command::RequesterToken(_)
        | Command::RequesterClose(_) => Some(DisclosureApprove),
        // requesters and registrants are not users: the rules let only nodes issue these
        Command::DisclosureSubmit(_)
        | Command::DisclosureConfirm(_)
        | Command::DisclosureObjection(_)
        | Command::DisclosureCollect(_) => None,
        Command::SessionBegin(_) | Command::SessionTouch(_) | Command::SessionStepUp(_) => None,
        Command::ApprovalRequest(request) => required_permission(&request.command, by),
        Command::ApprovalGrant(_) | Command::ApprovalReject(_) | Command::ListExport(_) => None,
    }
}

/// Whether the update sets or removes `serverHold` and does nothing else.
fn is_hold(update: &DomainUpdate) -> bool {
    let mut rest = update.clone();
    let mut words = std::mem::take(&mut rest.add.statuses);
    words.extend(std::mem::take(&mut rest.rem.statuses));
    let only = DomainUpdate { name: update.name.clone(), ..DomainUpdate::default() };
    !words.is_empty() && words.iter().all(|word| word == "serverHold") && rest == only
}

/// Checks that the user who issues a command exists, and that their role allows it.
///
/// # Errors
/// [`Refusal::UserUnknown`], [`Refusal::NotPermitted`]; a storage fault.
pub(crate) fn ensure_permitted(
    db: &impl Read,
    by: &Actor,
    command: &Command,
    at: Timestamp,
) -> Result<(), RuleError> {
    let Some(name) = by.user_name() else { return Ok(()) };
    let user = active_user(db, name, at)?.filter(|user| user.registrar == by.registrar());
    let user = user.ok_or_else(|| Refusal::UserUnknown { name: name.into() })?;
    for what in required_permissions(command, by) {
        if !user.has_permission(db, what)? {
            let (role, permission) = (roles::role_name(db, user.role)?, what.to_string());
            return Err(Refusal::NotPermitted { name: user.name, role, permission }.into());
        }
    }
    Ok(())
}

/// A free command or a cheaper class needs two permissions: for money and for the command.
fn required_permissions(command: &Command, by: &Actor) -> impl Iterator<Item = Permission> {
    let is_fee_waiver = matches!(command, Command::CommandWithTerms(bid) if bid.terms.waives_fee)
        || matches!(command, Command::DomainSetClass(_));
    required_permission(command, by).into_iter().chain(is_fee_waiver.then_some(Permission::DomainWrite))
}

/// Checks whether a second user must approve the command first. This is required only if somebody else could approve
/// it.
///
/// # Errors
/// [`Refusal::ApprovalRequired`]; a storage fault.
pub(crate) fn ensure_no_approval_needed(
    db: &impl Read,
    by: &Actor,
    command: &Command,
    at: Timestamp,
) -> Result<(), RuleError> {
    if by.user_name().is_some() && requires_approval(db, by, command, at)? {
        ensure_no_approver(db, by, command, at)
    } else {
        Ok(())
    }
}

/// The same for a free command, whose worth is known from its events. Otherwise a gift would be a way around the limit on
/// manual entries.
///
/// # Errors
/// [`Refusal::ApprovalRequired`]; a storage fault.
pub(crate) fn ensure_waiver_needs_no_approval(
    db: &impl Read,
    by: &Actor,
    command: &Command,
    at: Timestamp,
    events: &[Event],
) -> Result<(), RuleError> {
    match waived_fees(command, events) {
        Some(worth) if exceeds_approval_threshold(db, worth)? => ensure_no_approver(db, by, command, at),
        _ => Ok(()),
    }
}

/// Refuses a user's command if somebody else could approve it.
fn ensure_no_approver(db: &impl Read, by: &Actor, command: &Command, at: Timestamp) -> Result<(), RuleError> {
    if has_approver(db, by, command, at)? { Err(Refusal::ApprovalRequired.into()) } else { Ok(()) }
}

/// Whether another of the registry's users could approve a user's command.
pub fn has_approver(
    db: &impl Read,
    by: &Actor,
    command: &Command,
    at: Timestamp,
) -> Result<bool, StorageError> {
    let Some(name) = by.user_name() else { return Ok(false) };
    for other in users_of_tenant(db, None)?.iter().filter(|other| other.name != name && other.is_active(at)) {
        if required_permissions(command, by)
            .try_fold(true, |may, permission| other.has_permission(db, permission).map(|this| may && this))?
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Commands that can't be undone, remove a protection, or overrule a registrar. This includes managing the registry's
/// users: otherwise somebody could create the second user that they need.
pub fn requires_approval(
    db: &impl Read,
    by: &Actor,
    command: &Command,
    at: Timestamp,
) -> Result<bool, StorageError> {
    let is_staff =
        |name: &str| Ok(super::user_by_name(db, name)?.is_some_and(|user| user.registrar.is_none()));
    match command {
        Command::ManualEntry(book) => exceeds_approval_threshold(db, book.money),
        Command::ManualEntryBatch(all) => all
            .totals()
            .into_iter()
            .try_fold(false, |is, total| Ok(is || exceeds_approval_threshold(db, total)?)),
        // otherwise somebody could lift their own limit
        Command::SellerSet(set) => {
            set.seller.approval_threshold.0.iter().try_fold(false, |is, &(currency, units)| {
                Ok(is || exceeds_approval_threshold(db, Money { units, currency })?)
            })
        }
        Command::TokenCreate(create) => is_token_above_alone(db, create, at),
        Command::ImportBegin(_)
        | Command::PolicyApply(_)
        | Command::PolicySet(_)
        | Command::KeyRetire(_)
        | Command::NodeRemove(_)
        | Command::RoleChange(_)
        | Command::RevokeAttestations(_) => Ok(true),
        // it lowers every later renewal, so its worth has no limit
        Command::DomainSetClass(_) => Ok(true),
        Command::ApprovalRequest(_) => Ok(false),
        // these take nothing from a registrar; a gift has the limit of `ensure_waiver_needs_no_approval`
        Command::PollAck(_) => Ok(false),
        Command::CommandWithTerms(bid) if bid.terms.waives_fee => {
            Ok(!matches!(bid.command, Purchase::Create(_) | Purchase::Renew(_)))
        }
        Command::CaseDecide(decide) => decide.requires_approval(db),
        // names with a registry lock move with the others; what was begun may go on
        Command::RegistrarMoveAll(all) => all.is_first(db),
        // otherwise somebody could invent an authority and answer it alone
        Command::RequesterOpen(_) | Command::RequesterToken(_) => Ok(true),
        Command::UserAdd(add) => Ok(add.registrar.is_none()),
        Command::UserUpdate(update) if grants_access(update) => is_staff(&update.name),
        Command::UserSecrets(secrets) if by.user_name() != Some(&secrets.name) => is_staff(&secrets.name),
        Command::UserRemove(remove) => is_staff(&remove.name),
        // a hold has its own permission: it is urgent, and can be undone
        _ => Ok(by.is_operator()
            && matches!(
                required_permission(command, by),
                Some(Permission::DomainWrite | Permission::RegistrarManage)
            )),
    }
}

fn grants_access(update: &UserUpdate) -> bool {
    update.role.is_some()
        || update.until.is_some()
        || update.add_certificate.is_some()
        || update.add_unix_user.is_some()
}
