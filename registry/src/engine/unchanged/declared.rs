//! The commands that set something, as opposed to those that do or record something.

use crate::{
    Command,
    auth::{Permission, Role},
    cases::CaseAction,
    registry_lock::{LockAction, NewLockChange},
    verification::CaseDecision,
    zone::ZoneDecision,
};

/// The permissions that show all that a command is compared with. Empty: it is never compared.
///
/// Never list a command that replaces a secret or personal data, because the reply would confirm a guess.
pub(super) fn read_permissions(command: &Command) -> &'static [Permission] {
    use Permission::*;
    match command {
        Command::RegistrarCreate(_)
        | Command::RegistrarUpdate(_)
        | Command::RegistrarSuspend(_)
        | Command::RegistrarResume(_)
        | Command::RegistrarFreeze(_)
        | Command::ApiAccessSet(_)
        | Command::CdsOptOut(_) => &[RegistrarRead],
        Command::RegistrarUnfreeze(unfreeze) if unfreeze.password.is_none() => &[RegistrarRead],
        Command::RegistrarOnboard(_) => &[RegistrarRead, AccountRead, UserRead],

        Command::UserAdd(_)
        | Command::UserUpdate(_)
        | Command::UserSuspend(_)
        | Command::UserResume(_)
        | Command::UserRemove(_)
        | Command::UserEmailSet(_)
        | Command::ApprovalSettingsSet(_) => &[UserRead],
        // Inviting an existing user resets their sign-in.
        Command::UserInvite(invite) if invite.add.is_some() => &[UserRead],
        // Only a built-in role can be reset.
        Command::RoleChange(change)
            if change.permissions.is_some() || change.name.parse::<Role>().is_ok() =>
        {
            &[UserRead]
        }

        Command::TldCreate(_)
        | Command::TldPause(_)
        | Command::PolicySet(_)
        | Command::ReserveLabel(_)
        | Command::UnreserveLabel(_)
        | Command::LabelBatch(_)
        | Command::SetPremiumClass(_)
        | Command::SettingsSet(_)
        | Command::PublicSettingsSet(_)
        | Command::BrandingSet(_) => &[RulesRead],

        Command::AccountSet(_)
        | Command::AccountClose(_)
        | Command::RegistrarSetBilling(_)
        | Command::SellerSet(_)
        | Command::StaffFiguresSet(_) => &[AccountRead],
        Command::BankAssign(assign) if assign.registrar.is_none() => &[AccountRead],

        Command::DomainCreate(create) if create.authinfo.stored.is_none() => &[DomainRead],
        Command::DomainUpdate(update) if update.authinfo.is_none() => &[DomainRead],
        Command::DomainMove(_)
        | Command::DomainDelete(_)
        | Command::DomainSetClass(_)
        | Command::DomainExempt(_)
        | Command::HostCreate(_)
        | Command::HostUpdate(_) => &[DomainRead],
        Command::ContactUpdate(update) if update.has_only_statuses() => &[ContactRead],

        Command::DomainCaseAct(act) if !matches!(act.action, CaseAction::Note | CaseAction::Answer) => {
            &[DomainRead]
        }
        Command::DomainCasesClose(close) if !close.numbers.is_empty() => &[DomainRead],
        Command::DomainCasesMerge(merge) if !merge.numbers.is_empty() => &[DomainRead],
        // Lock contacts are personal data.
        Command::RegistryLockAct(act)
            if matches!(
                act.action,
                LockAction::Relock
                    | LockAction::Request(NewLockChange::Unlock { .. } | NewLockChange::Remove)
            ) =>
        {
            &[DomainRead]
        }
        Command::CaseDecide(decide) if matches!(decide.decision, CaseDecision::Hold) => &[VerificationRead],

        Command::ProviderSet(_)
        | Command::DestinationSet(_)
        | Command::DestinationRemove(_)
        | Command::MaintenanceSet(_)
        | Command::FindingAccept(_)
        | Command::QueryRuleAdd(_)
        | Command::TmchTrustSet(_)
        | Command::RecoveryKeySet(_)
        | Command::KeyRetire(_)
        | Command::RestoreHold(_) => &[ClusterRead],
        Command::ZoneDecide(decide)
            if matches!(
                decide.decision,
                ZoneDecision::Freeze | ZoneDecision::Unfreeze | ZoneDecision::RaiseSerial(_)
            ) =>
        {
            &[ClusterRead]
        }

        _ => &[],
    }
}
