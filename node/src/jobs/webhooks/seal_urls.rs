//! Encrypts the URLs that were stored in clear.

use crate::jobs::{JobError, Jobs};
use registry::{
    Actor, Command, Outcome,
    crypto::document::Document,
    repository,
    webhook::{self, WebhookSealUrl},
};

impl Jobs {
    /// Seals one URL, if one is left.
    pub(super) async fn seal_next_webhook_url(&self) -> Result<(), JobError> {
        let Some(seal) = self.next_webhook_url()? else { return Ok(()) };
        match self.submit(Command::WebhookSealUrl(Box::new(seal)), Actor::System).await? {
            // The endpoint may have been deleted meanwhile.
            Outcome::Done(_) | Outcome::Superseded => Ok(()),
            other => Err(other.into()),
        }
    }

    fn next_webhook_url(&self) -> Result<Option<WebhookSealUrl>, JobError> {
        let view = self.cluster.store().view();
        let all = webhook::all(&view)?;
        let Some(endpoint) = all.iter().find(|it| it.sealed_url.is_none()) else { return Ok(None) };

        let repository = repository::load(&view)?.name;
        let keys = self.key_ring.keys();
        let url =
            Document::seal(keys.for_repository(&repository), random::u64(), random::bytes(), &endpoint.url)?;
        Ok(Some(WebhookSealUrl { registrar: endpoint.registrar, id: endpoint.id, url }))
    }
}
