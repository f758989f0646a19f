//! Invitations and e-mail addresses of users.

use super::AddUser;
use crate::{
    ApiError, Context, Mutation, Query,
    operation::Prepared,
    registrar::CreateRegistrar,
    shared_services::Services,
    values::{DateTime, Secret},
};
use clap::Args;
use registry::{
    Command, EmailAddress,
    auth::sign_in::{self, LinkChannel, RegistrarAccredit, UserEmailSet, UserInvite, UserLinkKind},
    contact::ValueHash,
    crypto::seal::Sealed,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Invites a user by a single-use link. The user chooses a password and sets up a second factor.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct InviteUser {
    /// Lower-case letters, digits and inner hyphens. A name is never reused
    pub name: String,
    /// The role of a new user. Without it, an existing user is invited again, and loses password and second factors
    #[arg(long)]
    pub role: Option<String>,
    /// The clID of the registrar that a new user works for [default: the registry]
    #[arg(long, value_name = "CLID", requires = "role")]
    pub registrar: Option<String>,
    /// Where the link is mailed. Password resets go there, too
    #[arg(long, value_name = "ADDRESS")]
    pub email: Option<String>,
    /// When a new user's access ends: a date or an instant
    #[arg(long, value_name = "TIME", requires = "role")]
    pub until: Option<DateTime>,
    /// A new user's language for mail and the control panel [default: auto, the browser's]
    #[arg(long, value_name = "CODE", requires = "role")]
    pub language: Option<String>,
}

impl InviteUser {
    pub(crate) async fn command(self, context: &Context) -> Result<UserInvite, ApiError> {
        let InviteUser { name, role, registrar, email, until, language } = self;
        let email = seal_email(context, &name, email)?;
        let stored = sign_in::load(&context.view().await?, &name)?;
        let unconfirmed = email.as_ref().or(stored.unconfirmed_email()).filter(|_| stored.email.is_none());
        let mailbox = mailbox(context, &name, unconfirmed)?;

        let Some(role) = role else {
            if registrar.is_some() || until.is_some() || language.is_some() {
                return Err(ApiError::bad_request("role", "a new user needs a role"));
            }
            return Ok(UserInvite { name, add: None, email, mailbox });
        };
        let language = language.or_else(|| Some(sign_in::BROWSER_LANGUAGE.into()));
        let add = AddUser {
            program: false,
            name: name.clone(),
            role,
            registrar,
            until,
            language,
            password: None,
            code_secret: None,
        };
        Ok(UserInvite { name, add: Some(add.command(context).await?), email, mailbox })
    }
}

impl Mutation for InviteUser {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        Ok(Prepared::new(Command::UserInvite(Box::new(self.command(context).await?))))
    }
}

/// Creates a registrar and invites its first user in one command. Only the panel offers this.
#[derive(Clone, Debug)]
pub struct AccreditRegistrar {
    pub registrar: CreateRegistrar,
    pub user: InviteUser,
}

impl Mutation for AccreditRegistrar {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let Command::RegistrarCreate(registrar) = self.registrar.prepare(context).await?.command else {
            return Err(ApiError::new(
                crate::api_error::ApiErrorKind::Internal,
                "internal",
                "no registrar was prepared",
            ));
        };
        let accredit = RegistrarAccredit { registrar: *registrar, user: self.user.command(context).await? };
        Ok(Prepared::new(Command::RegistrarAccredit(Box::new(accredit))))
    }
}

/// Shows the link of an open invitation. Only whoever made the invitation may see it.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowInvitation {
    /// The user's name
    pub name: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct InvitationView {
    /// The link's path on the control panel. Absent if the link goes only to the user's confirmed address.
    pub path: Option<Secret>,
    /// The panel's base URL without a slash at its end, if cluster.toml names it.
    pub panel: Option<String>,
    pub until: DateTime,
    /// Whether the user gets a link by mail, too.
    pub is_mailed: bool,
}

impl Query for ShowInvitation {
    async fn run(self, context: &Context) -> Result<InvitationView, ApiError> {
        let services = context.services();
        let view = context.view().await?;
        let found = sign_in::load(&view, &self.name)?;
        let link = found.link(UserLinkKind::Invitation).filter(|link| services.backend.now() < link.until());
        // with a colleague's link, one person could become two and approve their own changes
        let Some(link) = link.filter(|link| link.issuer.as_deref() == context.actor().user_name()) else {
            let message = format!("{} has no open invitation that you made; invite them again", self.name);
            return Err(ApiError::bad_request("no_invitation", message));
        };
        if !link.is_inviter_copy_valid(&view, services.backend.now())? {
            let message =
                format!("your link for {} ended when you lost access; invite them again", self.name);
            return Err(ApiError::bad_request("no_invitation", message));
        }

        let panel = services.control.panel_url().map(|url| url.trim_end_matches('/').to_owned());
        let has_mail = services.control.mail_server().is_some();
        // otherwise whoever manages users could take over a colleague's account
        let is_private = has_mail && found.email.is_some();
        let path = format!("/{}", link.path(&services.keys, &self.name, LinkChannel::Inviter)?);
        if !is_private {
            context.note_view(format!("invitation link of {}", self.name));
        }
        Ok(InvitationView {
            path: (!is_private).then(|| Secret::new(path)),
            until: DateTime(link.until()),
            is_mailed: has_mail && (link.email.is_some() || found.email.is_some()),
            panel,
        })
    }
}

/// Changes a user's e-mail address. It counts once the user has opened the link that is mailed to it.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetUserEmail {
    /// The user's name
    pub name: String,
    /// The new address. Without one, the present address is removed
    #[serde(default)]
    pub email: Option<String>,
}

impl Mutation for SetUserEmail {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let email = seal_email(context, &self.name, self.email)?;
        let mailbox = mailbox(context, &self.name, email.as_ref())?;
        Ok(Prepared::new(Command::UserEmailSet(Box::new(UserEmailSet { name: self.name, email, mailbox }))))
    }
}

/// The quota that a link to this address counts against.
fn mailbox(context: &Context, user: &str, email: Option<&Sealed>) -> Result<Option<ValueHash>, ApiError> {
    let services = context.services();
    let Some(address) = services.user_email(user, email) else { return Ok(None) };
    Ok(Some(ValueHash::of_address(&services.keys, &address)?.0.for_user_links()))
}

fn seal_email(context: &Context, user: &str, address: Option<String>) -> Result<Option<Sealed>, ApiError> {
    let Some(address) = address else { return Ok(None) };
    let address = EmailAddress::parse(address.trim())
        .ok_or_else(|| ApiError::bad_request("email", "enter an e-mail address such as ada@example.com"))?
        .to_string();
    let services = context.services();
    Ok(Some(sign_in::seal_email(
        services.keys.for_repository(&services.repository),
        user,
        random::bytes(),
        &address,
    )?))
}

impl Services {
    /// Checks, hashes and seals a user's new password.
    pub async fn seal_user_password(&self, user: &str, password: Secret) -> Result<Sealed, ApiError> {
        self.hasher.seal_for_user(user, password).await
    }

    /// Opens a user's address. `None`: there is none, or this node has no keys.
    pub fn user_email(&self, user: &str, sealed: Option<&Sealed>) -> Option<String> {
        sign_in::open_email(self.keys.for_repository(&self.repository), user, sealed?).ok()
    }
}
