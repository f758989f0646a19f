//! Every kind of credential, with what ends it. `docs/reference/credentials.md` is generated from this table, and
//! `tests/tests/auth/revocations` tries each kind against each revocation.
//!
//! The matches at the end have no wildcard, so a new kind of link or session doesn't compile without a row.

use super::{
    RequestCredential,
    sign_in::{SecondFactor, UserLinkKind},
};
use crate::{Command, registrar::CredentialKind, verification::LinkPurpose};
use words::words;

words! {
    /// An action that may end credentials, as the reference names it. It applies to the credential's own registrar, user or
    /// object.
    pub enum Revocation {
        SetEppPassword = "`registrar set-password`",
        RevokeEppCertificate = "the revocation of its certificate",
        WithdrawNetwork = "the withdrawal of its network",
        SuspendRegistrar = "`registrar suspend`",
        Freeze = "`registrar freeze`",
        ReplaceCredentials = "`registrar unfreeze --replace-credentials`",
        RevokeApiToken = "`registrar api-token revoke`",
        DeleteWebhook = "`registrar delete-webhook`",
        SignOut = "signing out",
        ResetPassword = "`user password`",
        ResetTotp = "`user password --reset-totp`",
        Reinvite = "`user invite`",
        RevokeUserCertificate = "`user certificate revoke`",
        RemoveUnixUser = "`user unix-user remove`",
        SuspendUser = "`user suspend`",
        ExpireUser = "the user's `--until`",
        RemoveUser = "`user remove`",
        SuspendInviter = "the inviter's suspension",
        DemoteInviter = "the inviter's demotion",
        ExpireInviter = "the inviter's `--until`",
        RemoveInviter = "the inviter's removal",
        RotateKey = "`keys rotate`",
        RetireKey = "`keys retire`",
        ChangeAddress = "a new address of the registrant",
        EndRequest = "the end of its request",
        ReplaceAuthInfo = "a new authInfo",
        ReplaceRequesterToken = "`disclosure account token`",
        CloseRequester = "`disclosure account close`",
        RemoveAllocationToken = "`token remove`",
        RemoveProvider = "`zone provider remove`",
        RenewNodeCertificate = "`cluster renew-certificate --stolen`",
        RemoveNode = "`cluster remove-node`",
    }
}

macro_rules! credentials {
    ($($kind:ident $name:literal ends [$($end:ident),+] pauses [$($pause:ident),*];)*) => {
        words! {
            /// What lets somebody in, as the reference names it.
            pub enum AccessKind {
                $($kind = $name,)*
            }
        }

        impl AccessKind {
            /// What ends it for good.
            pub fn ended_by(self) -> &'static [Revocation] {
                match self {
                    $(AccessKind::$kind => &[$(Revocation::$end),+],)*
                }
            }

            /// What stops it only until that is lifted.
            pub fn paused_by(self) -> &'static [Revocation] {
                match self {
                    $(AccessKind::$kind => &[$(Revocation::$pause),*],)*
                }
            }
        }
    };
}

credentials! {
    EppLogin "EPP password"
        ends [SetEppPassword, ReplaceCredentials]
        pauses [RevokeEppCertificate, WithdrawNetwork, SuspendRegistrar, Freeze];
    EppSession "EPP session"
        ends [SetEppPassword, SuspendRegistrar, Freeze, ReplaceCredentials]
        pauses [RevokeEppCertificate, WithdrawNetwork];
    ApiToken "API token"
        ends [RevokeApiToken, ReplaceCredentials] pauses [WithdrawNetwork, SuspendUser, SuspendRegistrar, Freeze];
    WebhookSecret "webhook secret"
        ends [DeleteWebhook, ReplaceCredentials] pauses [];

    UserPassword "user's password"
        ends [ResetPassword, ResetTotp, Reinvite, RemoveUser, ReplaceCredentials]
        pauses [SuspendUser, ExpireUser, SuspendRegistrar, Freeze];
    TotpSecret "TOTP secret"
        ends [ResetTotp, Reinvite, RemoveUser, ReplaceCredentials]
        pauses [SuspendUser, ExpireUser, SuspendRegistrar, Freeze];
    RecoveryCode "recovery code"
        ends [ResetTotp, Reinvite, RemoveUser, ReplaceCredentials]
        pauses [SuspendUser, ExpireUser, SuspendRegistrar, Freeze];
    Passkey "passkey"
        ends [ResetTotp, Reinvite, RemoveUser, ReplaceCredentials]
        pauses [SuspendUser, ExpireUser, SuspendRegistrar, Freeze];
    PanelSession "panel session"
        ends [SignOut, ResetPassword, ResetTotp, Reinvite, SuspendUser, RemoveUser, Freeze, ReplaceCredentials]
        pauses [ExpireUser, SuspendRegistrar];
    UserCertificate "user's certificate"
        ends [RevokeUserCertificate, RemoveUser] pauses [SuspendUser, ExpireUser];
    UnixUser "Unix user"
        ends [RemoveUnixUser, RemoveUser] pauses [SuspendUser, ExpireUser];

    MailedInvitation "mailed invitation"
        ends [ResetPassword, ResetTotp, Reinvite, RemoveUser, ReplaceCredentials, RetireKey]
        pauses [SuspendUser, ExpireUser, Freeze];
    InviterCopy "inviter's copy of an invitation"
        ends [
            ResetPassword, ResetTotp, Reinvite, RemoveUser, ReplaceCredentials, RetireKey,
            SuspendInviter, DemoteInviter, ExpireInviter, RemoveInviter
        ]
        pauses [SuspendUser, ExpireUser, Freeze];
    PasswordResetLink "link that resets a password"
        ends [ResetPassword, ResetTotp, Reinvite, RemoveUser, ReplaceCredentials, RetireKey]
        pauses [SuspendUser, ExpireUser, Freeze];
    UserAddressLink "link that confirms a user's address"
        ends [ResetPassword, ResetTotp, Reinvite, RemoveUser, ReplaceCredentials, RetireKey]
        pauses [SuspendUser, ExpireUser, Freeze];

    RegistrantPageLink "link to the registrant's page"
        ends [ChangeAddress, RetireKey] pauses [];
    VerificationLink "link that verifies a registrant"
        ends [ChangeAddress, RetireKey] pauses [];
    NewAddressLink "link that confirms a contact's new address"
        ends [EndRequest, Freeze, ReplaceCredentials, RetireKey] pauses [];
    StopLink "link that stops a contact's new address"
        ends [EndRequest, RetireKey] pauses [];
    LockLink "link of a lock contact"
        ends [EndRequest, Freeze, ReplaceCredentials, RetireKey] pauses [];
    DisclosureLogLink "link to a registrant's disclosures"
        ends [ChangeAddress, RetireKey] pauses [];
    ObjectionLink "link for an objection"
        ends [ChangeAddress, RetireKey] pauses [];
    RequesterLink "link of a disclosure request"
        ends [RetireKey] pauses [];

    AuthInfo "authInfo"
        ends [ReplaceAuthInfo, ReplaceCredentials, RetireKey] pauses [Freeze];
    RegistrantAuthInfo "authInfo from the registrant's page"
        ends [ReplaceAuthInfo, ChangeAddress, ReplaceCredentials, RetireKey] pauses [Freeze];
    RequesterToken "requester's token"
        ends [ReplaceRequesterToken, CloseRequester] pauses [];
    AllocationToken "allocation token"
        ends [RemoveAllocationToken] pauses [];
    TsigKey "TSIG key"
        ends [RemoveProvider] pauses [];
    NodeCertificate "node's certificate"
        ends [RenewNodeCertificate, RemoveNode] pauses [];
}

impl AccessKind {
    /// The row of a write's credential.
    pub fn of_request(credential: &RequestCredential) -> AccessKind {
        match credential {
            RequestCredential::EppSession(_) => AccessKind::EppSession,
            RequestCredential::ApiToken { .. } => AccessKind::ApiToken,
            RequestCredential::PanelSession { .. } => AccessKind::PanelSession,
            RequestCredential::UserCertificate { .. } => AccessKind::UserCertificate,
            RequestCredential::UnixUser(_) => AccessKind::UnixUser,
        }
    }

    /// The row of what a command of an EPP session or an API token changes. The authInfo of a new object changes nothing.
    pub fn changed_by(command: &Command) -> Option<AccessKind> {
        match &*command.unwrapped() {
            Command::WebhookCreate(_) | Command::WebhookRotate(_) | Command::WebhookDelete(_) => {
                Some(AccessKind::WebhookSecret)
            }
            Command::DomainUpdate(update) if update.authinfo.is_some() => Some(AccessKind::AuthInfo),
            Command::ContactUpdate(update) if update.authinfo.is_some() => Some(AccessKind::AuthInfo),
            _ => None,
        }
    }

    /// The row of what `registrar credentials` lists.
    pub fn of_registrar(kind: CredentialKind) -> AccessKind {
        match kind {
            CredentialKind::Password | CredentialKind::Certificate | CredentialKind::Network => {
                AccessKind::EppLogin
            }
            CredentialKind::Token => AccessKind::ApiToken,
            CredentialKind::User => AccessKind::UserPassword,
            CredentialKind::Webhook => AccessKind::WebhookSecret,
        }
    }

    pub fn of_second_factor(factor: &SecondFactor) -> AccessKind {
        match factor {
            SecondFactor::RecoveryCode(_) => AccessKind::RecoveryCode,
            SecondFactor::Passkey { .. } => AccessKind::Passkey,
        }
    }

    /// The row of a link as it is mailed to a user.
    pub fn of_user_link(kind: UserLinkKind) -> AccessKind {
        match kind {
            UserLinkKind::Invitation => AccessKind::MailedInvitation,
            UserLinkKind::PasswordReset => AccessKind::PasswordResetLink,
            UserLinkKind::EmailConfirmation => AccessKind::UserAddressLink,
        }
    }

    /// The first of the rows of the links with this purpose.
    pub fn of_link(purpose: LinkPurpose) -> AccessKind {
        match purpose {
            LinkPurpose::User => AccessKind::MailedInvitation,
            LinkPurpose::Registrant => AccessKind::RegistrantPageLink,
            LinkPurpose::Address => AccessKind::VerificationLink,
            LinkPurpose::Stop => AccessKind::StopLink,
            LinkPurpose::Lock => AccessKind::LockLink,
            LinkPurpose::Log => AccessKind::DisclosureLogLink,
            LinkPurpose::Objection => AccessKind::ObjectionLink,
            LinkPurpose::Request => AccessKind::RequesterLink,
        }
    }
}
