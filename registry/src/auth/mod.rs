//! Users, roles, permissions and sessions: who works for the registry or for a registrar, how they log in, and what
//! they may do.
//!
//! The journal names users, so a name is never reused: a removed user stays as a name without rights. Full names are not
//! stored. E-mail addresses, passwords and the secrets of one-time codes are sealed, so that edges can't read any.
//!
//! Four-eyes approval is in [`crate::auth::approval`]. The servers count failed logins.

pub mod api_token;
pub mod approval;
pub mod credential_table;
mod credentials;
mod custom_roles;
pub mod overrides;
mod panel_session;
mod permission;
mod request_credential;
mod required_permissions;
mod role;
pub mod sign_in;
mod user_add;
mod user_remove;
mod user_secrets;
mod user_suspend;
mod user_update;

pub(crate) use approval::when_required::has_colleague_with;
pub use approval::when_required::{has_approver, requires_approval};
pub use credentials::{
    TOTP_SECRET_LEN, TotpSecret, reseal, seal_password, seal_totp_secret, validate_password, verify_password,
    verify_totp,
};
pub(crate) use custom_roles::add_bounces_role;
pub use custom_roles::{
    ROLES_MAX, RoleChange, RoleSet, RoleSetPrevious, changed_role, known_permissions, permissions,
    role_by_name, role_name, roles,
};
pub(crate) use panel_session::end_sessions_of_registrar;
pub use panel_session::{
    PanelSession, SESSIONS_MAX, STEP_UP_MS, SessionBegin, SessionEnd, SessionStepUp, SessionToken,
    SessionTouch, last_code, last_sign_in, session, sessions, token,
};
pub use permission::{Permission, Tenant};
pub use request_credential::RequestCredential;
pub(crate) use required_permissions::ensure_permitted;
pub use required_permissions::required_permission;
pub use role::Role;
pub use user_add::UserAdd;
pub use user_remove::UserRemove;
pub use user_secrets::UserSecrets;
pub use user_suspend::{UserResume, UserSuspend, UserSuspension};
pub use user_update::UserUpdate;

use crate::{
    Feature, ObjectId, RegistrarId,
    crypto::seal::Sealed,
    engine::{
        actor::{Actor, Staff},
        record_with_history::{field_text, record},
        refusal::{Refusal, RuleError},
        rule::RuleContext,
        tables::{USER, USER_BY_TENANT, USER_CREDENTIAL},
    },
    registrar::{AcceptedCertificate, CredentialKind, announce_change},
    types::time::Timestamp,
};
use data_encoding::HEXUPPER;
use storage::{Read, StorageError};

/// How many users the registry and each registrar can have.
pub const USERS_MAX: usize = 500;
/// How many certificates a user can have: the one in use, and its replacement.
pub const CERTIFICATES_MAX: usize = 2;
/// How many Unix users a user can have.
pub const UNIX_USERS_MAX: usize = 8;

record! {
    /// A user.
    pub struct User, UserPrevious named by String {
        name: String,
        /// The registrar that the user works for; `None`: the registry.
        registrar: Option<RegistrarId> => "registrar" field_text::employer,
        role: Role => "role" field_text::role,
        created: Timestamp,
        /// From this time on, the user has no access.
        until: Option<Timestamp> => "until" field_text::time,
        removed: Option<Timestamp> => "removed" field_text::time,
        /// Client certificates for the operator's API from other machines.
        certificates: Vec<AcceptedCertificate> => "certificates" field_text::certificates,
        /// Unix users that may use the operator's API on a node's machine.
        unix_users: Vec<String> => "Unix users" field_text::texts,
        /// The language of the control panel, as `en`.
        language: String => "language" field_text::language,
        /// Since when it is marked as a program's account, which approves nothing and counts as no colleague.
        #[serde(with = "storage::Since::<6>")]
        program: Option<Timestamp> where Option::is_some => "program since" field_text::time,
        #[serde(with = "storage::Since::<8>")]
        suspended: Option<UserSuspension> where Option::is_some => "suspended" field_text::user_suspension,
        /// Whether the user has counted as an approver before some change. They then count without a credential too.
        #[serde(with = "storage::Since::<8>")]
        has_counted: bool,
        /// The log index at which the user last gained or regained the right to invite.
        #[serde(with = "storage::Since::<8>")]
        invites_since: u64,
    }
    secret {
        password: Option<Sealed> => "password",
        /// The secret of the user's one-time codes.
        totp_secret: Option<Sealed> => "one-time codes",
    }
}

impl User {
    /// Whether the user has access.
    pub fn is_active(&self, at: Timestamp) -> bool {
        !self.has_left(at) && self.suspended.is_none()
    }

    /// Whether the user was removed, or has reached their end date. A suspended user has not left.
    pub fn has_left(&self, at: Timestamp) -> bool {
        self.removed.is_some() || self.until.is_some_and(|until| until <= at)
    }

    /// Whether the user has had only an unused invitation so far, and so is no approver yet.
    pub fn is_only_invited(&self, db: &impl Read) -> Result<bool, StorageError> {
        Ok(!self.has_counted && self.credential_keys().is_empty() && sign_in::is_invited(db, &self.name)?)
    }

    pub(crate) fn can_invite(&self, db: &impl Read, at: Timestamp) -> Result<bool, StorageError> {
        Ok(self.is_active(at) && self.has_permission(db, Permission::UserManage)?)
    }

    /// The user as the author of commands.
    pub fn actor(&self, reason: &str) -> Actor {
        let name = self.name.as_str().into();
        match self.registrar {
            Some(registrar) => Actor::User { registrar, name },
            None => Actor::Operator { who: Staff::User(name), reason: reason.into() },
        }
    }

    /// The keys in [`USER_CREDENTIAL`] that identify the user at the operator's API.
    pub(crate) fn credential_keys(&self) -> Vec<String> {
        let certificates = self.certificates.iter().map(|c| certificate_key(&c.fingerprint));
        certificates.chain(self.unix_users.iter().map(|user| unix_user_key(user))).collect()
    }
}

/// The prefix of a certificate's key in [`USER_CREDENTIAL`].
pub(crate) const CERTIFICATE: &str = "certificate ";

fn certificate_key(fingerprint: &[u8; 32]) -> String {
    format!("{CERTIFICATE}{}", HEXUPPER.encode(fingerprint))
}

fn unix_user_key(user: &str) -> String {
    format!("user {user}")
}

/// Finds a user by name, including removed ones.
pub fn user_by_name(db: &impl Read, name: &str) -> Result<Option<User>, StorageError> {
    db.get(&USER, &name.to_owned())
}

/// A user who has access.
pub fn active_user(db: &impl Read, name: &str, at: Timestamp) -> Result<Option<User>, StorageError> {
    Ok(user_by_name(db, name)?.filter(|user| user.is_active(at)))
}

/// Checks that the second of two users is a person.
///
/// # Errors
/// [`Refusal::ProgramCannotApprove`]
pub(crate) fn ensure_not_program(db: &impl Read, by: &Actor) -> Result<(), RuleError> {
    let user = by.user_name().map(|name| user_by_name(db, name)).transpose()?.flatten();
    match user {
        Some(User { program: Some(_), name, .. }) => Err(Refusal::ProgramCannotApprove { name }.into()),
        _ => Ok(()),
    }
}

/// The user who owns a certificate, if it is still accepted.
pub fn user_by_certificate(
    db: &impl Read,
    fingerprint: &[u8; 32],
    at: Timestamp,
) -> Result<Option<User>, StorageError> {
    let found = user_by_credential(db, &certificate_key(fingerprint), at)?;
    let accepts =
        |c: &AcceptedCertificate| c.fingerprint == *fingerprint && c.until.is_none_or(|until| at < until);
    Ok(found.filter(|user| user.certificates.iter().any(accepts)))
}

/// The user that this Unix account stands for.
pub fn user_by_unix_user(db: &impl Read, user: &str, at: Timestamp) -> Result<Option<User>, StorageError> {
    user_by_credential(db, &unix_user_key(user), at)
}

fn user_by_credential(
    db: &impl Read,
    credential: &String,
    at: Timestamp,
) -> Result<Option<User>, StorageError> {
    db.get(&USER_CREDENTIAL, credential)?.map_or(Ok(None), |name| active_user(db, &name, at))
}

/// The users of a registrar, or of the registry, by name, without removed ones.
pub fn users_of_tenant(db: &impl Read, registrar: Option<RegistrarId>) -> Result<Vec<User>, StorageError> {
    let mut users = Vec::new();
    for key in db.keys(&USER_BY_TENANT, tenant_range(registrar)) {
        users.extend(user_by_name(db, &key?.1)?);
    }
    Ok(users)
}

/// The range of a registrar's users in [`USER_BY_TENANT`]. The registry's users use the number 0, which no registrar has.
fn tenant_range(registrar: Option<RegistrarId>) -> std::ops::Range<(RegistrarId, String)> {
    let id = registrar.unwrap_or(RegistrarId::NONE);
    (id, String::new())..(id.successor(), String::new())
}

/// A user whom the author of a command may manage. The registry's users manage everybody, others only their own
/// colleagues.
fn load_managed(ctx: &RuleContext<'_>, name: &str) -> Result<User, RuleError> {
    let missing = || Refusal::UserUnknown { name: name.into() };
    let user = user_by_name(ctx, name)?.filter(|user| user.removed.is_none()).ok_or_else(missing)?;
    match ctx.by {
        Actor::Registrar(_) | Actor::Token { .. } => Err(Refusal::NotOperator.into()),
        Actor::User { registrar, .. } if user.registrar != Some(*registrar) => Err(missing().into()),
        Actor::User { .. } | Actor::Operator { .. } | Actor::System => Ok(user),
    }
}

/// Checks that a registrar's user leaves somebody who can manage its users. Staff need not, because the only owner may
/// be a thief, and they can invite another.
///
/// # Errors
/// [`Refusal::OnlyOwner`]
fn ensure_owner_remains(ctx: &RuleContext<'_>, old: &User, new: &User) -> Result<(), RuleError> {
    let Some(registrar) = ctx.by.registrar() else { return Ok(()) };
    let loses_right = old.can_invite(ctx, ctx.at)? && !new.can_invite(ctx, ctx.at)?;
    if !loses_right || !Feature::RegistrarsKeepAnOwner.is_on(ctx)? {
        return Ok(());
    }

    for other in users_of_tenant(ctx, Some(registrar))? {
        // An invitation may never be accepted, and its link can end with the inviter's access.
        if other.name != old.name && other.can_invite(ctx, ctx.at)? && !other.is_only_invited(ctx)? {
            return Ok(());
        }
    }
    Err(Refusal::OnlyOwner.into())
}

/// The only function that writes a user's row and its indexes. `old` is `None` for a new user.
fn write(ctx: &mut RuleContext<'_>, old: Option<&User>, new: &mut User) -> Result<(), StorageError> {
    if let Some(old) = old {
        note_former_access(ctx, old, new)?;
    }

    let name = new.name.clone();
    ctx.save(&USER, &name, &name, old, Some(new))?;
    // Users choose their language themselves, and it is no credential.
    let is_only_language = ctx.by.user_name() == Some(&name)
        && old.is_some_and(|old| {
            old.language != new.language
                && User { language: new.language.clone(), row: new.row, ..old.clone() } == *new
        });
    if let Some(registrar) = new.registrar.filter(|_| !is_only_language) {
        announce_change(ctx, registrar, CredentialKind::User, &name)?;
    }

    let tenant_key =
        |p: &User| p.removed.is_none().then(|| (p.registrar.unwrap_or(RegistrarId::NONE), p.name.clone()));
    ctx.reindex(&USER_BY_TENANT, old.and_then(tenant_key), tenant_key(new))?;
    let had = old.map(User::credential_keys).unwrap_or_default();
    let has = new.credential_keys();
    // keep revoked certificates, so that they can't be used again
    had.iter()
        .filter(|credential| !has.contains(credential) && !credential.starts_with(CERTIFICATE))
        .try_for_each(|credential| ctx.remove(&USER_CREDENTIAL, credential, &name))?;
    has.iter()
        .filter(|credential| !had.contains(credential))
        .try_for_each(|credential| ctx.insert(&USER_CREDENTIAL, credential, &name))
}

/// Keeps what later decisions must know about the state before a change.
fn note_former_access(ctx: &RuleContext<'_>, old: &User, new: &mut User) -> Result<(), StorageError> {
    // Each loss of a credential passes here, so this also covers those who counted before the feature began.
    if old.registrar.is_none() && Feature::ApproversKeepCounting.is_on(ctx)? {
        new.has_counted = !old.is_only_invited(ctx)?;
    }

    // A thief may have read the links of a suspended account, so they must not come back with its access.
    if Feature::InvitationEndsWithInviter.is_on(ctx)?
        && !old.can_invite(ctx, ctx.at)?
        && new.can_invite(ctx, ctx.at)?
    {
        new.invites_since = ctx.row.0;
    }
    Ok(())
}

fn invalid(field: &str, reason: impl Into<String>) -> Refusal {
    Refusal::UserInvalid { field: field.into(), reason: reason.into() }
}
