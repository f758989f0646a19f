//! Onboards a registrar that is new, or has never logged in.

use super::first_networks;
use crate::{
    ApiError, Context, Mutation,
    auth::InviteUser,
    billing::SetAccount,
    doctor::Observations,
    operation::Prepared,
    values::{Secret, certificate::parse_certificate, network::parse_networks},
};
use clap::Args;
use registry::{
    Command, CommandKind, ObjectKind, RegistrarId,
    audit::{
        daily_usage_counts,
        history::{self, ChangeKind},
    },
    auth::{
        self, Tenant,
        sign_in::{self, OnboardedRegistrar, RegistrarOnboard},
    },
    billing::{self, AccountSet},
    registrar::{self, AccessChange, RegistrarCreate, RegistrarPassword, RegistrarProfile, SESSIONS_DEFAULT},
    tld,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use storage::{StorageError, View};

/// Gives a registrar its EPP password and its accounts, and invites its first user. This works until its first login.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OnboardRegistrar {
    /// The clID: 3 to 16 letters, digits and -._
    pub handle: String,
    /// The name that the public sees. An existing registrar has one already
    #[arg(long)]
    pub name: Option<String>,
    /// Where the invitation to the control panel is mailed
    #[arg(long, value_name = "ADDRESS")]
    pub email: Option<String>,
    /// The name of the invited user, who gets the role owner [default: CLID-owner]
    #[arg(long, value_name = "NAME")]
    pub user: Option<String>,
    /// Open an account only in this currency [default: the first currency of each TLD]
    #[arg(long, value_name = "CODE")]
    pub currency: Option<String>,
    /// How far below zero purchases may take the balance [default: 0, so it pays in advance]
    #[arg(long, value_name = "AMOUNT")]
    pub limit: Option<String>,
    /// The client certificate that it must use at login: in PEM, or its SHA-256 fingerprint.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(skip)]
    pub certificate: Option<String>,
    /// Networks or addresses that it may connect from. Without any, it needs a certificate, except on loopback
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[arg(long, value_name = "NETWORK", num_args = 1..)]
    pub allow_from: Vec<String>,
    /// Allow connections from anywhere, even with the password alone
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[arg(long, conflicts_with = "allow_from")]
    pub allow_from_anywhere: bool,
    /// Its EPP password: 8 to 128 characters. Clients without loginSec-1.0 can only send 16.
    #[arg(skip)]
    pub password: Secret,
}

impl OnboardRegistrar {
    /// The name of the invited user.
    pub fn user_name(&self) -> String {
        let stem = self.handle.to_ascii_lowercase().replace(['.', '_'], "-");
        self.user.clone().unwrap_or_else(|| format!("{}-owner", stem.trim_matches('-')))
    }

    /// The registrar's id, or `None` if it is new.
    fn existing(&self, view: &View) -> Result<Option<RegistrarId>, ApiError> {
        let handle = &self.handle;
        let Some((id, found)) = registrar::by_handle(view, handle)? else {
            let missing =
                ApiError::bad_request("name", format!("{handle} is a new registrar, so it needs a name"));
            return self.name.as_ref().map(|_| None).ok_or(missing);
        };

        if self.name.as_ref().is_some_and(|name| *name != found.profile.name) {
            let message = format!("{handle} exists as {}; leave out the name", found.profile.name);
            return Err(ApiError::bad_request("name", message));
        }
        Ok(Some(id))
    }

    fn accounts(&self, view: &View, id: Option<RegistrarId>) -> Result<Vec<AccountSet>, ApiError> {
        let mut offered = BTreeSet::new();
        let mut chosen = BTreeSet::new();
        for (_, tld) in tld::all(view)? {
            let currencies = &tld.policy.currencies;
            let present = id.map(|id| billing::account_in(view, &tld.policy, id)).transpose()?.flatten();
            let currency = present.map(|(currency, _)| currency).or(currencies.first().copied());
            chosen.extend(currency.map(|currency| currency.to_string()));
            offered.extend(currencies.iter().map(ToString::to_string));
        }

        if let Some(currency) = self.currency.as_deref().map(str::to_ascii_uppercase) {
            if !offered.contains(&currency) {
                let message = format!(
                    "no TLD has prices in {currency}; leave out the currency to use those of the TLDs"
                );
                return Err(ApiError::bad_request("currency", message));
            }
            chosen = BTreeSet::from([currency]);
        }
        if self.limit.is_some() && chosen.len() != 1 {
            let message = match chosen.is_empty() {
                true => "no TLD has prices, so no account is opened; leave out the limit",
                false => "the TLDs have different currencies; name the currency of the limit",
            };
            return Err(ApiError::bad_request("limit", message));
        }

        let open = |currency| {
            SetAccount { registrar: self.handle.clone(), currency, limit: self.limit.clone(), warn: None }
                .command()
        };
        chosen.into_iter().map(open).collect()
    }
}

impl Mutation for OnboardRegistrar {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let view = context.view().await?;
        let existing = self.existing(&view)?;
        let accounts = self.accounts(&view, existing)?;
        let is_password_known = existing.is_some() && has_password(&view, &self.handle)?;
        let first_user = auth::user_by_name(&view, &self.user_name())?;
        drop(view);

        let mut invite = InviteUser { name: self.user_name(), email: self.email, ..InviteUser::default() };
        let is_repeat = is_password_known && first_user.is_some_and(|user| user.registrar == existing);
        if !is_repeat {
            invite.role = Some("owner".into());
            invite.registrar = Some(self.handle.clone());
        }
        let user = invite.command(context).await?;

        let handle = self.handle;
        let password = context.services().hasher.seal_for_registrar(&handle, self.password).await?;
        let certificate = self.certificate.as_deref().map(parse_certificate).transpose()?;
        let mut access = AccessChange::default();
        let registrar = match self.name {
            Some(name) if existing.is_none() => OnboardedRegistrar::New(Box::new(RegistrarCreate {
                handle,
                profile: RegistrarProfile { name, ..RegistrarProfile::default() },
                password,
                certificate,
                allow_from: first_networks(context, &self.allow_from, self.allow_from_anywhere).await?,
                sessions_max: SESSIONS_DEFAULT,
            })),
            _ => {
                access.add_certificate = certificate;
                access.allow_from = parse_networks(&self.allow_from)?;
                access.allow_from_anywhere = self.allow_from_anywhere;
                OnboardedRegistrar::Imported(RegistrarPassword { handle, password, ends_sessions: false })
            }
        };
        let onboard =
            Command::RegistrarOnboard(Box::new(RegistrarOnboard { registrar, accounts, user, access }));

        if let Some(id) = existing
            && is_password_known
            && context.unchanged_reply(context.actor(), &onboard).await?.is_none()
        {
            ensure_never_logged_in(context, id, &onboard.object()).await?;
        }
        Ok(Prepared::new(onboard))
    }
}

/// The registrar may have logged in while its onboarding waited for approval.
pub(crate) async fn ensure_still_new(context: &Context, planned: &Command) -> Result<(), ApiError> {
    let Command::RegistrarOnboard(onboard) = planned.unconditional() else { return Ok(()) };
    let OnboardedRegistrar::Imported(RegistrarPassword { handle, .. }) = &onboard.registrar else {
        return Ok(());
    };
    let view = context.view().await?;
    let Some((id, _)) = registrar::by_handle(&view, handle)? else { return Ok(()) };
    if !has_password(&view, handle)? {
        return Ok(());
    }
    drop(view);
    ensure_never_logged_in(context, id, handle).await
}

/// A new password would lock out a registrar that is at work.
async fn ensure_never_logged_in(context: &Context, id: RegistrarId, handle: &str) -> Result<(), ApiError> {
    // The nodes are asked first, because they forget a login once the state has its count.
    let control = &context.services().control;
    let seen = control.observe(&control.cluster_status().await, false).await;
    if !has_logged_in(&context.view().await?, &seen, id)? {
        return Ok(());
    }
    let message = format!("{handle} has logged in already; `namingo-admin doctor` shows what it lacks");
    Err(ApiError::bad_request("already_onboarded", message))
}

/// Whether anybody knows a registrar's password. An import stores a random one, so only the history shows that.
pub(crate) fn has_password(view: &View, handle: &str) -> Result<bool, ApiError> {
    let mut from: Option<String> = None;
    loop {
        let page = match history::history(
            view,
            Tenant::Registry,
            ObjectKind::Registrar,
            handle,
            from.as_deref(),
            history::PAGE_MAX,
        ) {
            // Data from before histories were kept is also from before imports.
            Err(registry::RuleError::Refused(_)) => return Ok(true),
            page => page?,
        };
        for entry in page.entries {
            if entry.change_kind == ChangeKind::Created {
                return Ok(entry.command_kind() != Some(CommandKind::ImportBatch));
            }
            if entry.command_kind() != Some(CommandKind::Reseal)
                && entry.changes.iter().any(|change| change.field == "password")
            {
                return Ok(true);
            }
        }

        from = page.next;
        if from.is_none() {
            return Ok(true);
        }
    }
}

pub(crate) fn has_logged_in(view: &View, seen: &Observations, id: RegistrarId) -> Result<bool, StorageError> {
    if seen.nodes.values().any(|node| node.recent_registrars.contains(&id.0))
        || daily_usage_counts::has_commands(view, id)?
    {
        return Ok(true);
    }

    // Sessions are deleted some time after their end. Only users themselves can set up the other two.
    for user in auth::users_of_tenant(view, Some(id))? {
        let own = sign_in::load(view, &user.name)?;
        if !auth::sessions(view, &user.name)?.is_empty()
            || !own.recovery_codes.is_empty()
            || !own.passkeys.is_empty()
        {
            return Ok(true);
        }
    }
    Ok(false)
}
