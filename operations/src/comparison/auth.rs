//! How users sign in, and how registrars reach the registry.

use super::{
    ComparedKind, EmptyMeaning, FieldValue,
    collector::{Collector, Fields},
    field::Field,
};
use registry::{
    auth::{api_token::ApiToken, sign_in::SignIn},
    engine::tables::{API_REFUSED, API_TOKEN, CDS_OPT_OUT, USER_SIGN_IN, WEBHOOK},
    webhook::Webhook,
};
use std::num::NonZero;
use storage::StorageError;

pub(super) fn compare(all: &mut Collector<'_>) -> Result<(), StorageError> {
    for row in all.rows.of(&USER_SIGN_IN)? {
        all.setting(ComparedKind::User, &row.key, &row, |it| sign_in(&it.cloned().unwrap_or_default()))?;
    }

    for (opt_outs, field) in [(API_REFUSED, "HTTP API"), (CDS_OPT_OUT, "DS automation")] {
        for row in all.rows.of_index(&opt_outs)? {
            let name = all.registrar(row.key)?;
            all.setting(ComparedKind::Registrar, name, &row, |it| {
                Ok(vec![Field::switch(field, it.is_none())])
            })?;
        }
    }

    for row in all.rows.of(&API_TOKEN)? {
        let Some(token) = row.after.as_ref().or(row.before.as_ref()) else { continue };
        let name = format!("{} ({})", token.name, all.registrar(token.registrar)?);
        all.record(ComparedKind::ApiToken, name, &row, api_token)?;
    }

    for row in all.rows.of(&WEBHOOK)? {
        let Some(hook) = row.after.as_ref().or(row.before.as_ref()) else { continue };
        // The rest of a URL can hold a secret.
        let origin = url::Url::parse(&hook.url).map(|url| url.origin().ascii_serialization());
        let name = format!("{} ({})", origin.unwrap_or_default(), all.registrar(hook.registrar)?);
        all.record(ComparedKind::Webhook, name, &row, webhook)?;
    }
    Ok(())
}

fn sign_in(row: &SignIn) -> Fields {
    // A new address replaces the old one as soon as its link is opened, without another review.
    let email = row.unconfirmed_email().or(row.email.as_ref());
    Ok(vec![
        Field::new("email address", email.cloned().map(FieldValue::SealedEmail)),
        Field::optional("passkeys", NonZero::new(row.passkeys.len())),
        Field::optional("recovery codes", NonZero::new(row.recovery_codes.len())),
        Field::switch("daily email", !row.inbox_mail.is_off),
    ])
}

fn api_token(token: &ApiToken) -> Fields {
    Ok(vec![Field::list("scopes", &token.scopes), Field::time("expires", token.expires)])
}

fn webhook(hook: &Webhook) -> Fields {
    Ok(vec![
        Field::list("events", &hook.event_types).if_empty(EmptyMeaning::All),
        Field::switch("delivery", hook.disabled.is_none()),
        Field::secret("secret", &hook.secret),
    ])
}
