//! Users and their credentials.

use super::password_hasher::no_keys;
use crate::{
    ApiError, Context, Mutation, Query,
    operation::Prepared,
    values::{
        CertificateView, DateTime, Secret,
        certificate::{certificate_view, parse_fingerprint, parse_user_certificate},
    },
};
use clap::Args;
use registry::{
    Command, CommandField, Refusal, Timestamp,
    auth::{self, Role, TotpSecret, User, UserSecrets},
    crypto::seal::Sealed,
    registrar,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::{StorageError, View};

/// Adds a user.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AddUser {
    /// Lower-case letters, digits and inner hyphens. A name is never reused
    pub name: String,
    /// The role, which sets the user's permissions: administrator, operator, read-only and so on
    #[arg(long)]
    pub role: String,
    /// The clID of the registrar that the user works for [default: the registry]
    #[serde(default)]
    #[arg(long, value_name = "CLID")]
    pub registrar: Option<String>,
    /// When the user's access ends: a date or an instant
    #[serde(default)]
    #[arg(long, value_name = "TIME")]
    pub until: Option<DateTime>,
    /// The language of the control panel [default: en]
    #[serde(default)]
    #[arg(long, value_name = "CODE")]
    pub language: Option<String>,
    /// The account is a program's: it never approves, and counts as no colleague
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[arg(long)]
    pub program: bool,
    /// 12 to 128 characters. Without a password, the user can't use the control panel.
    #[serde(default)]
    #[arg(skip)]
    pub password: Option<Secret>,
    /// The TOTP secret, in base 32.
    #[serde(default)]
    #[arg(skip)]
    pub code_secret: Option<Secret>,
}

impl Mutation for AddUser {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        Ok(Prepared::new(Command::UserAdd(Box::new(self.command(context).await?))))
    }
}

impl AddUser {
    pub(crate) async fn command(self, context: &Context) -> Result<auth::UserAdd, ApiError> {
        let code_secret = context.seal_totp_secret(&self.name, self.code_secret.as_ref())?;
        Ok(auth::UserAdd {
            role: find_role(&context.view().await?, &self.role)?,
            registrar: self.registrar,
            until: self.until.map(|until| until.0),
            certificate: None,
            language: self.language.unwrap_or_else(|| "en".into()),
            password: context.seal_password(&self.name, self.password).await?,
            totp_secret: code_secret,
            is_program: self.program,
            name: self.name,
        })
    }
}

/// Changes a user. Absent fields stay as they are.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct UpdateUser {
    /// The user's name
    pub name: String,
    /// The new role
    #[arg(long)]
    pub role: Option<String>,
    /// When the user's access ends: a date or an instant
    #[arg(long, value_name = "TIME", conflicts_with = "no_end")]
    pub until: Option<DateTime>,
    /// Remove the end date
    #[arg(long)]
    pub no_end: bool,
    /// The language of mail and the control panel; auto: the browser's
    #[arg(long, value_name = "CODE")]
    pub language: Option<String>,
    /// Whether the account is a program's, which never approves, and counts as no colleague
    #[serde(skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "BOOL")]
    pub program: Option<bool>,
    /// A client certificate to accept for this API: in PEM, or its SHA-256 fingerprint.
    #[arg(skip)]
    pub add_certificate: Option<String>,
    /// The fingerprint of a certificate to withdraw. It is refused at once, on all nodes and on open connections.
    #[arg(skip)]
    pub withdraw_certificate: Option<String>,
    /// A Unix account that may act as this user on a node's socket.
    #[arg(skip)]
    pub add_unix_user: Option<String>,
    /// A Unix account that may no longer do so.
    #[arg(skip)]
    pub remove_unix_user: Option<String>,
}

impl Mutation for UpdateUser {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let view = context.view().await?;
        let node = &*context.services().control;
        let certificate = self.add_certificate.map(|text| parse_user_certificate(&text, &self.name, node));
        let update = auth::UserUpdate {
            name: self.name,
            role: self.role.as_deref().map(|name| find_role(&view, name)).transpose()?,
            until: if self.no_end { Some(None) } else { self.until.map(|until| Some(until.0)) },
            language: self.language,
            add_certificate: certificate.transpose()?,
            withdraw_certificate: self.withdraw_certificate.as_deref().map(parse_fingerprint).transpose()?,
            add_unix_user: self.add_unix_user,
            remove_unix_user: self.remove_unix_user,
            is_program: self.program,
        };
        Ok(Prepared::new(Command::UserUpdate(Box::new(update))))
    }
}

/// Sets a new password, new one-time codes, or both. This ends the user's sessions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetUserCredentials {
    /// The user's name.
    pub name: String,
    /// The new password.
    #[serde(default)]
    pub password: Option<Secret>,
    /// The TOTP secret, in base 32.
    #[serde(default)]
    pub code_secret: Option<Secret>,
}

impl Mutation for SetUserCredentials {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let code_secret = context.seal_totp_secret(&self.name, self.code_secret.as_ref())?;
        let password = context.seal_password(&self.name, self.password).await?;
        let secrets = UserSecrets { name: self.name, password, totp_secret: code_secret };
        Ok(Prepared::new(Command::UserSecrets(Box::new(secrets))))
    }
}

/// Lists the users of the registry, or of one registrar.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListUsers {
    /// The clID of the registrar whose users are listed [default: the registry's staff]
    #[serde(default)]
    #[arg(long, value_name = "CLID")]
    pub registrar: Option<String>,
}

impl Query for ListUsers {
    async fn run(self, context: &Context) -> Result<Vec<UserView>, ApiError> {
        let view = context.view().await?;
        let at = context.services().backend.now();
        let employer = match self.registrar {
            Some(handle) => {
                let found = registrar::by_handle(&view, &handle)?;
                Some(found.ok_or(Refusal::NotFound { about: CommandField::Object, object: handle })?.0)
            }
            None => None,
        };
        let users = auth::users_of_tenant(&view, employer)?;
        Ok(users.into_iter().map(|user| to_view(context, &view, user, at)).collect::<Result<_, _>>()?)
    }
}

/// Shows a user with role and credentials, but no secrets.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowUser {
    /// The user's name
    pub name: String,
}

impl Query for ShowUser {
    async fn run(self, context: &Context) -> Result<UserView, ApiError> {
        let view = context.view().await?;
        let at = context.services().backend.now();
        let found = auth::user_by_name(&view, &self.name)?;
        let user = found.ok_or(Refusal::NotFound { about: CommandField::Object, object: self.name })?;
        Ok(to_view(context, &view, user, at)?)
    }
}

/// Shows who the node takes the caller for.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowCaller {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CallerView {
    /// As the journal names the caller.
    pub actor: String,
    /// Null for the owner of the node, who is no user.
    pub user: Option<UserView>,
}

impl Query for ShowCaller {
    async fn run(self, context: &Context) -> Result<CallerView, ApiError> {
        let actor =
            registry::audit::history::Author::new(&context.view().await?, context.actor())?.to_string();
        let user = match context.actor().user_name() {
            Some(name) => Some(ShowUser { name: name.to_owned() }.run(context).await?),
            None => None,
        };
        Ok(CallerView { actor, user })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct UserView {
    pub name: String,
    pub role: String,
    /// The permissions of the role.
    pub permissions: Vec<String>,
    #[serde(default)]
    pub registrar: Option<String>,
    pub created: DateTime,
    #[serde(default)]
    pub until: Option<DateTime>,
    #[serde(default)]
    pub removed: Option<DateTime>,
    /// Since when the user is suspended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub suspended: Option<DateTime>,
    /// All who have ordered that.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub suspended_by: Vec<String>,
    pub certificates: Vec<CertificateView>,
    pub unix_users: Vec<String>,
    pub language: String,
    /// Whether the user can log in to the control panel, because they have a password and one-time codes.
    pub uses_panel: bool,
    /// Whether one-time codes are refused until the password changes, after too many wrong ones.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub refuses_codes: bool,
    /// Whether the account is marked as a program's.
    #[serde(default)]
    pub program: bool,
    /// How many control panel sessions are open.
    pub sessions: usize,
    /// When the user last signed in to the control panel. The security log has the uses of the admin API.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_sign_in: Option<DateTime>,
    /// The confirmed e-mail address.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unconfirmed_email: Option<String>,
    /// When the invitation expires, if the user has not accepted it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub invited_until: Option<DateTime>,
    /// How many recovery codes are unused.
    #[serde(default)]
    pub recovery_codes: usize,
    /// The names of the user's passkeys.
    #[serde(default)]
    pub passkeys: Vec<String>,
}

fn find_role(view: &View, text: &str) -> Result<Role, ApiError> {
    let known =
        || Ok::<_, StorageError>(auth::roles(view)?.into_iter().map(|(name, _)| name).collect::<Vec<_>>());
    match auth::role_by_name(view, text)? {
        Some(role) => Ok(role),
        None => {
            let reason = format!("{text:?} is not a role; choose from {}", known()?.join(", "));
            Err(ApiError::bad_request("role", reason))
        }
    }
}

impl Context {
    async fn seal_password(&self, name: &str, password: Option<Secret>) -> Result<Option<Sealed>, ApiError> {
        match password {
            Some(password) => self.services().hasher.seal_for_user(name, password).await.map(Some),
            None => Ok(None),
        }
    }

    fn seal_totp_secret(&self, name: &str, secret: Option<&Secret>) -> Result<Option<Sealed>, ApiError> {
        let Some(secret) = secret else { return Ok(None) };
        let form =
            "the secret of one-time codes is base 32: 26 or more of the letters A to Z and digits 2 to 7";
        let secret =
            TotpSecret::parse(secret.expose()).ok_or_else(|| ApiError::bad_request("code_secret", form))?;
        let keys = &self.services().keys;
        let repository = &self.services().repository;
        let sealed = auth::seal_totp_secret(keys, repository, name, random::bytes(), &secret);
        sealed.map(Some).map_err(|_| no_keys())
    }
}

fn to_view(context: &Context, view: &View, user: User, at: Timestamp) -> Result<UserView, StorageError> {
    let mut sessions = 0;
    for (token, _) in auth::sessions(view, &user.name)? {
        sessions += usize::from(auth::session(view, &token, at)?.is_some());
    }

    let found = auth::sign_in::load(view, &user.name)?;
    Ok(UserView {
        email: context.services().user_email(&user.name, found.email.as_ref()),
        unconfirmed_email: context.services().user_email(&user.name, found.unconfirmed_email()),
        invited_until: found.link(auth::sign_in::UserLinkKind::Invitation).map(|link| DateTime(link.until())),
        last_sign_in: auth::last_sign_in(view, &user.name)?.map(DateTime),
        refuses_codes: found.refuses_codes(),
        recovery_codes: found.recovery_codes.len(),
        passkeys: found.passkeys.iter().map(|passkey| passkey.label.clone()).collect(),
        role: auth::role_name(view, user.role)?,
        permissions: auth::permissions(view, user.role)?.iter().map(ToString::to_string).collect(),
        registrar: user.registrar.map(|id| registrar::handle_of(view, id)).transpose()?,
        created: DateTime(user.created),
        until: user.until.map(DateTime),
        removed: user.removed.map(DateTime),
        suspended: user.suspended.as_ref().map(|suspension| DateTime(suspension.since)),
        suspended_by: user.suspended.map(|suspension| suspension.by).unwrap_or_default(),
        certificates: user.certificates.iter().map(certificate_view).collect(),
        unix_users: user.unix_users,
        language: user.language,
        uses_panel: user.password.is_some() && user.totp_secret.is_some(),
        program: user.program.is_some(),
        sessions,
        name: user.name,
    })
}
