//! Users: adding, changing and removing them, and their credentials.

use super::{
    Context, Handle, NodeControl, certificate,
    password::{no_keys, random},
};
use crate::wire::{
    AddUser, ApiError, DateTime, ListUsers, Receipt, RemoveUser, Secret, SetUserCredentials, ShowUser,
    UpdateUser, UserView,
};
use registry::{
    Backend, Command, CommandField, Refusal, Timestamp, auth,
    auth::{Role, TotpSecret, User, UserSecrets},
    crypto::seal::Sealed,
    registrar,
};
use storage::{StorageError, View};

fn find_role(view: &View, text: &str) -> Result<Role, ApiError> {
    let known =
        || Ok::<_, StorageError>(auth::roles(view)?.into_iter().map(|(name, _)| name).collect::<Vec<_>>());
    match auth::role_by_name(view, text)? {
        Some(role) => Ok(role),
        None => {
            let reason = format!("{text:?} is no role; there are {}", known()?.join(", "));
            Err(ApiError::bad_request("role", reason))
        }
    }
}

impl<B: Backend, C: NodeControl> Context<B, C> {
    async fn seal_password(&self, name: &str, password: Option<Secret>) -> Result<Option<Sealed>, ApiError> {
        match password {
            Some(password) => self.hasher().seal_for_user(name, password).await.map(Some),
            None => Ok(None),
        }
    }

    fn seal_totp_secret(&self, name: &str, secret: Option<&Secret>) -> Result<Option<Sealed>, ApiError> {
        let Some(secret) = secret else { return Ok(None) };
        let form =
            "the secret of one-time codes is base 32: 26 or more of the letters A to Z and digits 2 to 7";
        let secret =
            TotpSecret::parse(secret.expose()).ok_or_else(|| ApiError::bad_request("code_secret", form))?;
        let (keys, repository) = (&self.services().keys, &self.services().repository);
        let sealed = auth::seal_totp_secret(keys, repository, name, random()?, &secret);
        sealed.map(Some).map_err(|_| no_keys())
    }

    /// Carries out a command whose reply has no data.
    pub(super) async fn write_for_receipt(&self, command: Command) -> Result<Receipt, ApiError> {
        let (svtrid, _) = self.write(command).await?;
        Ok(Receipt { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for AddUser {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let code_secret = context.seal_totp_secret(&self.name, self.code_secret.as_ref())?;
        let add = auth::UserAdd {
            role: find_role(&context.view().await?, &self.role)?,
            registrar: self.registrar,
            until: self.until.map(|until| until.0),
            certificate: None,
            language: self.language.unwrap_or_else(|| "en".into()),
            password: context.seal_password(&self.name, self.password).await?,
            totp_secret: code_secret,
            name: self.name,
        };
        context.write_for_receipt(Command::UserAdd(Box::new(add))).await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for UpdateUser {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let view = context.view().await?;
        let update = auth::UserUpdate {
            name: self.name,
            role: self.role.as_deref().map(|name| find_role(&view, name)).transpose()?,
            until: if self.no_end { Some(None) } else { self.until.map(|until| Some(until.0)) },
            language: self.language,
            add_certificate: self
                .add_certificate
                .as_deref()
                .map(certificate::parse_certificate)
                .transpose()?,
            withdraw_certificate: self
                .withdraw_certificate
                .as_deref()
                .map(certificate::parse_fingerprint)
                .transpose()?,
            add_unix_user: self.add_unix_user,
            remove_unix_user: self.remove_unix_user,
        };
        context.write_for_receipt(Command::UserUpdate(Box::new(update))).await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for SetUserCredentials {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let code_secret = context.seal_totp_secret(&self.name, self.code_secret.as_ref())?;
        let password = context.seal_password(&self.name, self.password).await?;
        let secrets = UserSecrets { name: self.name, password, totp_secret: code_secret };
        context.write_for_receipt(Command::UserSecrets(Box::new(secrets))).await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for RemoveUser {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        context.write_for_receipt(Command::UserRemove(auth::UserRemove { name: self.name })).await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ListUsers {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<UserView>, ApiError> {
        let (view, at) = (context.view().await?, context.services().backend.now());
        let employer = match self.registrar {
            Some(handle) => {
                let found = registrar::by_handle(&view, &handle)?;
                Some(found.ok_or(Refusal::NotFound { about: CommandField::Object, object: handle })?.0)
            }
            None => None,
        };
        let users = auth::users_of_tenant(&view, employer)?;
        Ok(users.into_iter().map(|user| to_view(&view, user, at)).collect::<Result<_, _>>()?)
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ShowUser {
    async fn handle(self, context: &Context<B, C>) -> Result<UserView, ApiError> {
        let (view, at) = (context.view().await?, context.services().backend.now());
        let found = auth::user_by_name(&view, &self.name)?;
        let user = found.ok_or(Refusal::NotFound { about: CommandField::Object, object: self.name })?;
        Ok(to_view(&view, user, at)?)
    }
}

fn to_view(view: &View, user: User, at: Timestamp) -> Result<UserView, StorageError> {
    let mut sessions = 0;
    for (token, _) in auth::sessions(view, &user.name)? {
        sessions += usize::from(auth::session(view, &token, at)?.is_some());
    }
    Ok(UserView {
        role: auth::role_name(view, user.role)?,
        permissions: auth::permissions(view, user.role)?.iter().map(ToString::to_string).collect(),
        registrar: user.registrar.map(|id| registrar::handle_of(view, id)).transpose()?,
        created: DateTime(user.created),
        until: user.until.map(DateTime),
        removed: user.removed.map(DateTime),
        certificates: user.certificates.iter().map(certificate::to_view).collect(),
        unix_users: user.unix_users,
        language: user.language,
        uses_panel: user.password.is_some() && user.totp_secret.is_some(),
        sessions,
        name: user.name,
    })
}
