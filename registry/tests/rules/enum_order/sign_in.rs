//! The enums about sign-in.

use super::T;
use crate::{auth::sign_in::passkey, fixture::password};
use registry::auth::sign_in::{CredentialEdit, LinkAction, RecoveryCode, SecondFactor, UserLinkKind};

pinned! { link_kinds UserLinkKind { Invitation, PasswordReset, EmailConfirmation } }

pinned! { link_actions LinkAction {
    AcceptInvitation = LinkAction::AcceptInvitation { password: password("a"), totp_secret: password("b"), recovery_codes: Vec::new(), was_mailed: true },
    ResetPassword = LinkAction::ResetPassword(password("a")),
    ConfirmEmail,
} }

pinned! { second_factors SecondFactor {
    RecoveryCode = SecondFactor::RecoveryCode(RecoveryCode::hash("ada", "code")),
    Passkey = SecondFactor::Passkey { id: vec![1], challenge: T, state: vec![2] },
} }

pinned! { credential_edits CredentialEdit {
    Password = CredentialEdit::Password(password("a")),
    Totp = CredentialEdit::Totp { secret: password("a"), code: 1 },
    RecoveryCodes = CredentialEdit::RecoveryCodes(Vec::new()),
    AddPasskey = CredentialEdit::AddPasskey(passkey(1)),
    RemovePasskey = CredentialEdit::RemovePasskey(vec![1]),
} }
