//! The permissions that a command needs. They are checked whenever a command is executed, so a right that was taken
//! away is lost at once.
//!
//! Commands of the registry itself, of registrars over EPP, and of a node's owner need no permission.

use super::{Permission, active_user, api_token, custom_roles, user_by_name};
use crate::{
    Feature,
    domain::DomainUpdate,
    engine::{
        actor::Actor,
        command::Command,
        refusal::{Refusal, RuleError},
    },
    launch::Decision,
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
        Command::DomainCaseAct(act) if act.action == crate::cases::CaseAction::Answer => Some(DomainWrite),
        Command::DomainCaseOpen(_)
        | Command::DomainCaseAct(_)
        | Command::DomainCasesClose(_)
        | Command::DomainCasesMerge(_)
        | Command::AttachmentBegin(_)
        | Command::AttachmentAppend(_)
        | Command::AttachmentErase(_)
        | Command::FeedReport(_) => Some(DomainHold),
        Command::SandboxCreate(_) => Some(ClusterOperate),
        Command::SandboxAge(_)
        | Command::SandboxOffer(_)
        | Command::SandboxRequest(_)
        | Command::SandboxPoll(_)
        | Command::SandboxBalance(_) => Some(DomainWrite),
        Command::RegistryLockAct(_) | Command::BulkStart(_) | Command::BulkCancel(_) => Some(DomainWrite),
        Command::BulkStep(_) => Some(ClusterOperate),
        Command::DomainUpdate(update) if is_hold(update) => Some(DomainHold),
        Command::DomainCreate(_)
        | Command::DomainRenew(_)
        | Command::DomainDelete(_)
        | Command::DomainRestore(_)
        | Command::DomainTransfer(_)
        | Command::DomainUpdate(_)
        | Command::DomainMove(_)
        | Command::DomainDecide(_)
        | Command::ApplicationUpdate(_)
        | Command::ApplicationDelete(_)
        | Command::ApplicationDecide(_)
        | Command::AuctionAllocate(_)
        | Command::HostCreate(_)
        | Command::HostUpdate(_)
        | Command::HostDelete(_)
        | Command::PollAck(_) => Some(DomainWrite),
        Command::ContactCreate(_)
        | Command::ContactUpdate(_)
        | Command::ContactDelete(_)
        | Command::ContactTransfer(_) => Some(ContactWrite),
        Command::ContactReveal(_) | Command::ContactSearch(_) => Some(ContactReveal),
        Command::MaintenanceSet(_) | Command::MaintenanceCancel(_) => Some(ClusterOperate),
        Command::NoticeSend(_) | Command::MassChangeClose(_) => Some(RegistrarManage),
        Command::RegistrarPassword(_) => Some(RegistrarAccess),
        Command::CdsOptOut(_) => Some(RegistrarAccess),
        Command::ApiTokenCreate(_) | Command::ApiTokenRevoke(_) => Some(RegistrarAccess),
        Command::ApiAccessSet(_) => Some(RegistrarManage),
        Command::WebhookCreate(_)
        | Command::WebhookDelete(_)
        | Command::WebhookRotate(_)
        | Command::WebhookTest(_)
        | Command::WebhookRetry(_) => Some(RegistrarAccess),
        Command::ApiTokensUsed(_)
        | Command::ServiceNamesSet(_)
        | Command::WebhookRecord(_)
        | Command::WebhookSealUrl(_)
        | Command::WebhooksSkip(_) => Some(ClusterOperate),
        Command::CdsApply(_) | Command::DelegationReport(_) => Some(ClusterOperate),
        Command::RegistrarUpdate(update) if update.changes_only_access() => Some(RegistrarAccess),
        Command::RegistrarFreeze(_) if by.registrar().is_some() => Some(UserManage),
        Command::RegistrarCreate(_)
        | Command::RegistrarDelete(_)
        | Command::RegistrarUpdate(_)
        | Command::RegistrarSuspend(_)
        | Command::RegistrarResume(_)
        | Command::RegistrarFreeze(_)
        | Command::RegistrarUnfreeze(_)
        | Command::RegistrarMoveAll(_) => Some(RegistrarManage),
        Command::TldCreate(_)
        | Command::TldDelete(_)
        | Command::TldPause(_)
        | Command::PolicySet(_)
        | Command::PolicyApply(_)
        | Command::ListStage(_)
        | Command::IdnTableAdd(_)
        | Command::ReserveLabel(_)
        | Command::UnreserveLabel(_)
        | Command::LabelBatch(_)
        | Command::SetPremiumClass(_)
        | Command::TokenCreate(_)
        | Command::TokenRemove(_)
        | Command::SettingsSet(_)
        | Command::PublicSettingsSet(_)
        | Command::BrandingSet(_)
        | Command::DraftSave(_)
        | Command::DraftDrop(_) => Some(RulesDraft),
        Command::BankImport(_)
        | Command::CardPayment(_)
        | Command::BankAssign(_)
        | Command::BankAccept(_)
        | Command::InvoiceRemind(_)
        | Command::InvoiceCorrect(_)
        | Command::NumbersSkip(_)
        | Command::StaffFiguresSet(_)
        | Command::AgpExempt(_)
        | Command::ReportsSend(_) => Some(AccountCredit),
        Command::FiguresCount(_) | Command::QueryCount(_) | Command::IndexBuild(_) => Some(ClusterOperate),
        Command::CommandWithTerms(purchase) if !purchase.terms.waives_fee => Some(DomainWrite),
        Command::CommandWithTerms(_)
        | Command::DomainSetClass(_)
        | Command::DomainExempt(_)
        | Command::AccountSet(_)
        | Command::AccountClose(_)
        | Command::RegistrarSetBilling(_)
        | Command::RecordPayment(_)
        | Command::PaymentReverse(_)
        | Command::ManualEntry(_)
        | Command::ManualEntryBatch(_)
        | Command::SellerSet(_)
        | Command::MonthClose(_) => Some(AccountCredit),
        // who sets a destination decides who gets all data
        Command::DestinationSet(_) | Command::DestinationRemove(_) => Some(RegistryMove),
        Command::DeliveryRecord(_) | Command::DeliveryResend(_) => Some(ClusterOperate),
        Command::TmchTrustSet(_)
        | Command::TmchListLoad(_)
        | Command::LordnCreate(_)
        | Command::LordnRecord(_)
        | Command::LordnCorrect(_) => Some(ClusterOperate),
        Command::ExportBegin(_)
        | Command::ImportBegin(_)
        | Command::ImportBatch(_)
        | Command::ImportMark(_)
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
        | Command::RecoveryKeySet(_)
        | Command::LinksResend(_)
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
        Command::UserEmailSet(set) if is_self(&set.name) => None,
        Command::InboxMailSet(set) if is_self(&set.name) => None,
        Command::UserInvite(_) | Command::UserEmailSet(_) | Command::InboxMailSet(_) => Some(UserManage),
        Command::RegistrarAccredit(_) | Command::RegistrarOnboard(_) => Some(RegistrarManage),
        Command::FindingAccept(_)
        | Command::QueryRuleAdd(_)
        | Command::QueryRuleRemove(_)
        | Command::FailureNotify(_)
        | Command::InboxMailSend(_)
        | Command::DataRepair(_) => Some(ClusterOperate),
        Command::SessionAuthenticate(_) | Command::CredentialsUpdate(_) => None,
        Command::UserLinkUse(_)
        | Command::PasswordResetRequest(_)
        | Command::WrongCodeRecord(_)
        | Command::RetentionSweep(_) => Some(ClusterOperate),
        Command::RegistrantLookup(_) | Command::SubjectAccess(_) => Some(ContactReveal),
        Command::SubjectErase(_) => Some(ContactWrite),
        Command::UserAdd(_)
        | Command::UserUpdate(_)
        | Command::UserSecrets(_)
        | Command::UserRemove(_)
        | Command::UserSuspend(_)
        | Command::UserResume(_)
        | Command::RoleChange(_)
        | Command::ApprovalSettingsSet(_)
        | Command::SessionEnd(_) => Some(UserManage),
        Command::DisclosureEnter(_) | Command::DisclosurePropose(_) | Command::DisclosureReveal(_) => {
            Some(DisclosurePropose)
        }
        Command::DisclosureApprove(_)
        | Command::RequesterOpen(_)
        | Command::RequesterToken(_)
        | Command::RequesterClose(_) => Some(DisclosureApprove),
        // requesters and registrants are not users: the rules let only nodes issue these
        Command::DisclosureSubmit(_)
        | Command::DisclosureConfirm(_)
        | Command::DisclosureObjection(_)
        | Command::RegistrantMessage(_)
        | Command::RegistrantLinkRequest(_)
        | Command::AuthInfoIssue(_)
        | Command::DisclosureCollect(_) => None,
        Command::SessionBegin(_) | Command::SessionTouch(_) | Command::SessionStepUp(_) => None,
        Command::Conditional(conditional) => required_permission(&conditional.command, by),
        Command::ApprovalRequest(request) => required_permission(&request.command, by),
        Command::ApprovalGrant(_) | Command::ApprovalReject(_) | Command::ListExport(_) => None,
    }
}

/// Whether the update sets or removes `serverHold` and does nothing else.
pub(super) fn is_hold(update: &DomainUpdate) -> bool {
    let mut rest = update.clone();
    let mut words = std::mem::take(&mut rest.add.statuses);
    words.extend(std::mem::take(&mut rest.rem.statuses));
    let only = DomainUpdate { name: update.name.clone(), measure: update.measure, ..DomainUpdate::default() };
    !words.is_empty() && words.iter().all(|word| word == "serverHold") && rest == only
}

/// Checks that the user or API token that issues a command exists, and that its role or scopes allow it.
///
/// # Errors
/// [`Refusal::UserUnknown`], [`Refusal::NotPermitted`], [`Refusal::ApiTokenInvalid`], [`Refusal::ScopeMissing`].
pub(crate) fn ensure_permitted(
    db: &impl Read,
    by: &Actor,
    command: &Command,
    at: Timestamp,
) -> Result<(), RuleError> {
    if let Actor::Token { registrar, id, .. } = by {
        let scopes = api_token::current_scopes(db, *registrar, *id, at)?;
        let needed = required_permissions(db, command, by)?;
        return match needed.iter().find(|permission| !scopes.contains(permission)) {
            Some(missing) => Err(Refusal::ScopeMissing { scope: missing.to_string() }.into()),
            // What needs no permission is about a user's own account.
            None if needed.is_empty() => Err(Refusal::NotOperator.into()),
            None => Ok(()),
        };
    }

    let Some(name) = by.user_name() else { return Ok(()) };
    let user = active_user(db, name, at)?.filter(|user| user.registrar == by.registrar());
    let user = user.ok_or_else(|| Refusal::UserUnknown { name: name.into() })?;
    for permission in required_permissions(db, command, by)? {
        if !user.has_permission(db, permission)? {
            let role = custom_roles::role_name(db, user.role)?;
            let permission = permission.to_string();
            return Err(Refusal::NotPermitted { name: user.name, role, permission }.into());
        }
    }
    Ok(())
}

/// A fee waiver, a cheaper class or an exemption from expiry needs two permissions: for billing and for the command.
pub(super) fn required_permissions(
    db: &impl Read,
    command: &Command,
    by: &Actor,
) -> Result<Vec<Permission>, StorageError> {
    let requested = if let Command::ApprovalRequest(request) = command { &*request.command } else { command };
    // nodes of older releases ask for this, and all nodes must decide alike
    if matches!(requested, Command::RegistrarSetBilling(_))
        && !Feature::FinanceSetsBillingProfile.is_on(db)?
    {
        return Ok(vec![Permission::RegistrarManage]);
    }
    if matches!(requested, Command::MailBounced(_))
        && let Some(user) = by.user_name().map(|name| user_by_name(db, name)).transpose()?.flatten()
        && user.has_permission(db, Permission::MailBounce)?
    {
        return Ok(vec![Permission::MailBounce]);
    }
    if matches!(requested, Command::DrillRecord(_)) && Feature::DrillDetails.is_on(db)? {
        return Ok(vec![Permission::ClusterDrill]);
    }
    if let Command::RegistrarOnboard(onboard) = requested {
        let mut all = vec![Permission::RegistrarManage, Permission::RegistrarAccess, Permission::UserManage];
        all.extend((!onboard.accounts.is_empty()).then_some(Permission::AccountCredit));
        return Ok(all);
    }
    if let Command::BulkStart(start) = requested {
        // Each change checks its author again, but the approver is only checked here.
        let changes_contacts = by.is_operator() && start.work.kind() == crate::bulk::BulkKind::Undo;
        let mut all = vec![Permission::DomainWrite];
        all.extend(changes_contacts.then_some(Permission::ContactWrite));
        all.extend(start.waives_fees.then_some(Permission::AccountCredit));
        return Ok(all);
    }
    let sets_price = match requested {
        Command::ApplicationDecide(decide) => {
            matches!(decide.decision, Decision::Allocate { price: Some(_) })
        }
        other => matches!(other, Command::AuctionAllocate(_)),
    };
    if sets_price {
        return Ok(vec![Permission::DomainWrite, Permission::AccountCredit]);
    }
    let is_fee_waiver = matches!(command, Command::CommandWithTerms(purchase) if purchase.terms.waives_fee)
        || matches!(command, Command::DomainSetClass(_) | Command::DomainExempt(_));
    let sets_password = matches!(requested, Command::RegistrarUnfreeze(it) if it.password.is_some());
    Ok(required_permission(command, by)
        .into_iter()
        .chain(is_fee_waiver.then_some(Permission::DomainWrite))
        // An endpoint gets what the poll queue has.
        .chain(matches!(requested, Command::WebhookCreate(_)).then_some(Permission::DomainRead))
        .chain(sets_password.then_some(Permission::RegistrarAccess))
        .chain(matches!(requested, Command::RegistrarAccredit(_)).then_some(Permission::UserManage))
        .collect())
}
