//! What a registrar does with its own endpoints.

use super::{
    ENDPOINTS_MAX, ROTATION_HOURS, SealedUrl, URL_MAX, Webhook, WebhookDelivery, by_id, event, id_text,
    of_registrar,
};
use crate::{
    CommandField, Feature, HOUR_MS, Refusal, RegistrarId, Reply, RuleError,
    auth::api_token,
    crypto::document::{self, Document},
    engine::{
        event::EventKey,
        rule::{Rule, RuleContext},
        tables::WEBHOOK,
    },
    registrar,
    types::url,
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

/// Adds an endpoint, which gets the events from now on. The accepting node has checked the URL and the types.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WebhookCreate {
    /// Only the scheme, host and port, if there is a `sealed_url`.
    pub url: String,
    /// Empty: all.
    pub event_types: Vec<String>,
    pub secret: Document,
    #[serde(with = "storage::Since::<5>")]
    pub sealed_url: Option<SealedUrl>,
}

impl Rule for WebhookCreate {
    /// Only the host, because the journal is kept for ever and a path may contain a secret.
    fn object(&self) -> String {
        url::host(&self.url).to_owned()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let registrar = registrar::acting_for(ctx, ctx.by, None)?;
        api_token::ensure_not_refused(ctx, registrar)?;
        if self.url.len() > URL_MAX || self.sealed_url.as_ref().is_some_and(|url| url.length > URL_MAX as u64)
        {
            return Err(Refusal::WebhookUrlLength { max: URL_MAX as u64 }.into());
        }
        if of_registrar(ctx, registrar)?.len() >= ENDPOINTS_MAX {
            return Err(Refusal::TooManyWebhooks { max: ENDPOINTS_MAX as u64 }.into());
        }

        let id = ctx.next_id();
        let new = Webhook {
            id,
            registrar,
            url: self.url.clone(),
            event_types: self.event_types.clone(),
            created: ctx.at,
            secret: self.secret.store(ctx)?,
            previous_secret: None,
            cursor: event::end_of(ctx.row),
            disabled: None,
            paused_until: None,
            deliveries: Vec::new(),
            sealed_url: self.sealed_url.as_ref().map(|url| url.document.store(ctx)).transpose()?,
        };
        ctx.insert(&WEBHOOK, &(registrar, id), &new)?;
        registrar::mail_change(ctx, registrar, registrar::CredentialKind::Webhook)?;
        Ok(Reply::WebhookCreated { id })
    }
}

/// Deletes an endpoint with its secrets and deliveries. Staff can delete any registrar's.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WebhookDelete {
    pub id: u64,
}

impl Rule for WebhookDelete {
    fn object(&self) -> String {
        id_text(self.id)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let is_staff = ctx.by.is_operator() && Feature::StaffDeleteWebhooks.is_on(ctx)?;
        let old = if is_staff { load_any(ctx, self.id)? } else { load_own(ctx, self.id)? };
        remove(ctx, &old)?;
        registrar::announce_change(ctx, old.registrar, registrar::CredentialKind::Webhook, &id_text(old.id))?;
        Ok(Reply::Ok)
    }
}

/// Replaces the secret. The previous one signs too for [`ROTATION_HOURS`], or until the next rotation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WebhookRotate {
    pub id: u64,
    pub secret: Document,
}

impl Rule for WebhookRotate {
    fn object(&self) -> String {
        id_text(self.id)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let old = load_own(ctx, self.id)?;
        if let Some((oldest, _)) = old.previous_secret {
            document::erase(ctx, oldest)?;
        }
        let previous_secret = Some((old.secret, ctx.at.plus_ms(ROTATION_HOURS * HOUR_MS)));
        let new = Webhook { secret: self.secret.store(ctx)?, previous_secret, ..old.clone() };
        registrar::mail_change(ctx, old.registrar, registrar::CredentialKind::Webhook)?;
        replace(ctx, &old, &new)
    }
}

/// Sends the event `webhook.test` to one endpoint.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WebhookTest {
    pub id: u64,
}

impl Rule for WebhookTest {
    fn object(&self) -> String {
        id_text(self.id)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let old = load_own(ctx, self.id)?;
        if old.disabled.is_some() || !old.has_room() {
            return Err(Refusal::WebhookFailing.into());
        }
        let mut new = old.clone();
        new.delivery_mut(EventKey { row: ctx.row, n: 0 });
        replace(ctx, &old, &new)
    }
}

/// Sends deliveries again at once, with all their retries. A disabled endpoint is enabled, and gets what it has missed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WebhookRetry {
    pub id: u64,
    /// One of the listed deliveries; `None`: all that have failed.
    pub event: Option<EventKey>,
}

impl Rule for WebhookRetry {
    fn object(&self) -> String {
        id_text(self.id)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let old = load_own(ctx, self.id)?;
        if let Some(unknown) = self.event.filter(|key| old.deliveries.iter().all(|it| it.event != *key)) {
            return Err(
                Refusal::NotFound { about: CommandField::Object, object: event::id_text(unknown) }.into()
            );
        }

        let mut new = Webhook { disabled: None, paused_until: None, ..old.clone() };
        let takes_all_failed = self.event.is_none() || old.disabled.is_some();
        for delivery in &mut new.deliveries {
            if self.event == Some(delivery.event) || takes_all_failed && delivery.has_failed() {
                delivery.attempts = 0;
                delivery.next_attempt = Some(WebhookDelivery::AT_ONCE);
            }
        }
        replace(ctx, &old, &new)
    }
}

fn load_own(ctx: &RuleContext<'_>, id: u64) -> Result<Webhook, RuleError> {
    let missing = || Refusal::NotFound { about: CommandField::Object, object: id_text(id) };
    Ok(by_id(ctx, registrar::acting_for(ctx, ctx.by, None)?, id)?.ok_or_else(missing)?)
}

fn load_any(ctx: &RuleContext<'_>, id: u64) -> Result<Webhook, RuleError> {
    for row in ctx.range(&WEBHOOK, ..) {
        let (_, endpoint) = row?;
        if endpoint.id == id {
            return Ok(endpoint);
        }
    }
    Err(Refusal::NotFound { about: CommandField::Object, object: id_text(id) }.into())
}

pub(super) fn replace(ctx: &mut RuleContext<'_>, old: &Webhook, new: &Webhook) -> Result<Reply, RuleError> {
    ctx.set_row(&WEBHOOK, &(old.registrar, old.id), Some(old), Some(new))?;
    Ok(Reply::Ok)
}

fn remove(ctx: &mut RuleContext<'_>, old: &Webhook) -> Result<(), StorageError> {
    document::erase(ctx, old.secret)?;
    if let Some((previous, _)) = old.previous_secret {
        document::erase(ctx, previous)?;
    }
    if let Some(url) = old.sealed_url {
        document::erase(ctx, url)?;
    }
    ctx.remove(&WEBHOOK, &(old.registrar, old.id), old)
}

/// Removes the endpoints of a registrar that is deleted, or whose credentials are replaced.
pub(crate) fn remove_all(ctx: &mut RuleContext<'_>, registrar: RegistrarId) -> Result<(), StorageError> {
    of_registrar(ctx, registrar)?.iter().try_for_each(|old| remove(ctx, old))
}
