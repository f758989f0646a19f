//! Webhooks, as the HTTP API, the panel and the job that delivers them share them.

mod payload;
mod target;

pub use payload::{EventData, EventPayload, signature_header};
pub use target::{WebhookTarget, WebhookUrlError};

use crate::{ApiError, shared_services::Services};
use data_encoding::BASE64;
use registry::{
    crypto::document::{self, Document},
    webhook::{SigningSecret, Webhook, WebhookCreate, event::TYPES},
};
use storage::View;

impl Services {
    /// Checks a new endpoint, and generates its secret. The reason of an error is the field at fault.
    pub fn prepare_webhook(&self, url: &str, event_types: &[String]) -> Result<WebhookCreate, ApiError> {
        let target = WebhookTarget::parse(url, &self.control.webhooks_config())
            .map_err(|error| ApiError::bad_request("url", error.to_string()))?;
        if let Some(unknown) = event_types.iter().find(|chosen| !TYPES.contains(&chosen.as_str())) {
            let message = format!("{unknown:?} is not a type of event; choose from {}", TYPES.join(", "));
            return Err(ApiError::bad_request("event_types", message));
        }

        let event_types =
            TYPES.iter().map(ToString::to_string).filter(|it| event_types.contains(it)).collect();
        let secret = self.generate_webhook_secret()?;
        let create = WebhookCreate { url: target.url.into(), event_types, secret, sealed_url: None };
        let document = self.seal_document(&create.url)?;
        Ok(create.with_sealed_url(document))
    }

    /// An endpoint's URL with its path and query.
    pub fn webhook_url(&self, view: &View, endpoint: &Webhook) -> Result<String, ApiError> {
        match endpoint.sealed_url.map(|id| document::by_id(view, id)).transpose()?.flatten() {
            Some(sealed) => Ok(sealed.open(self.keys.for_repository(&self.repository))?),
            None => Ok(endpoint.url.clone()),
        }
    }

    pub fn generate_webhook_secret(&self) -> Result<Document, ApiError> {
        let secret: SigningSecret = random::bytes();
        self.seal_document(&secret)
    }

    /// The secret as receivers' libraries take it.
    pub fn webhook_secret_text(&self, document: &Document) -> Result<String, ApiError> {
        let secret: SigningSecret = document.open(self.keys.for_repository(&self.repository))?;
        Ok(format!("whsec_{}", BASE64.encode(&secret)))
    }
}
