//! The path and the query of an endpoint's URL often contain a secret, so only voters can read them.

use super::{Webhook, WebhookCreate, by_id, id_text, manage::replace};
use crate::{
    RegistrarId, Reply, RuleError,
    crypto::document::Document,
    engine::rule::{Rule, RuleContext},
};
use serde::{Deserialize, Serialize};

/// A whole URL inside a command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SealedUrl {
    pub document: Document,
    /// In bytes. Rules check it, and they also run on nodes without keys.
    pub length: u64,
}

/// A URL up to its path: `https://hooks.example:8443/`. Endpoints have no user name or password in theirs.
pub(crate) fn origin(url: &str) -> String {
    let end = url.match_indices(['/', '?', '#']).nth(2).map_or(url.len(), |(at, _)| at);
    format!("{}/", &url[..end])
}

impl WebhookCreate {
    /// Keeps only the origin in clear. `document` has the present `url`.
    #[must_use]
    pub fn with_sealed_url(self, document: Document) -> WebhookCreate {
        let sealed_url = Some(SealedUrl { document, length: self.url.len() as u64 });
        WebhookCreate { url: origin(&self.url), sealed_url, ..self }
    }
}

/// Encrypts the URL of an endpoint that was added before URLs were sealed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WebhookSealUrl {
    pub registrar: RegistrarId,
    pub id: u64,
    pub url: Document,
}

impl Rule for WebhookSealUrl {
    fn object(&self) -> String {
        id_text(self.id)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let old = by_id(ctx, self.registrar, self.id)?.filter(|old| old.sealed_url.is_none());
        let old = old.ok_or(RuleError::Superseded)?;
        let new = Webhook { url: origin(&old.url), sealed_url: Some(self.url.store(ctx)?), ..old.clone() };
        replace(ctx, &old, &new)
    }
}
