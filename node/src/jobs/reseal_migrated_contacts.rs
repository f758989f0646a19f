//! What a cluster still has to do after the data of its nodes was migrated from before feature levels.

use super::Jobs;
use crate::fatal_error::FatalError;
use config::{NodeBundle, paths};
use registry::{Actor, Command, ContactId, Outcome, RuleError};
use rustls::pki_types::{CertificateDer, pem::PemObject};
use std::time::Duration;
use upgrade::legacy::reseal_contacts;

const PAUSE: Duration = Duration::from_millis(50);

impl Jobs {
    /// Waits until no contact has its data in the old form. The leader seals them again meanwhile.
    ///
    /// # Errors
    /// The state can't be read.
    pub async fn reseal_migrated(&self) -> Result<(), FatalError> {
        let mut newest = ContactId::MAX;
        loop {
            let store = self.cluster.store().clone();
            let keys = self.key_ring.keys().clone();
            let is_leader = self.cluster.is_leader();
            let next = tokio::task::spawn_blocking(move || {
                let view = store.view();
                let Some(oldest) = reseal_contacts::oldest_waiting(&view, &keys)? else { return Ok(None) };
                is_leader
                    .then(|| reseal_contacts::next_command(&view, &keys, oldest, newest, random::bytes))
                    .transpose()
                    .map(Some)
            });

            match next.await.map_err(|e| FatalError::with_context("sealing the migrated contacts", e))? {
                Ok(None) => return Ok(()),
                Ok(Some(Some(reseal))) => {
                    newest = reseal.contacts.first().map_or(ContactId::MAX, |first| first.id);
                    let outcome = self.submit(Command::Reseal(Box::new(reseal)), Actor::System).await;
                    if matches!(outcome, Ok(Outcome::Done(_))) {
                        continue;
                    }
                    let error = super::JobError::of_command(outcome);
                    tracing::info!(%error, "the migrated contacts could not be sealed again yet");
                }
                Err(RuleError::Storage(error)) => return Err(error.into()),
                Ok(Some(None)) | Err(_) => {}
            }

            tokio::time::sleep(PAUSE).await;
        }
    }
}

/// The fingerprint of the first administrator's certificate. Bundles from before feature levels don't name it, so it
/// comes from where `cluster init` put it, if this machine has that file.
pub fn operator_certificate(bundle: &NodeBundle) -> Option<[u8; 32]> {
    bundle.manifest.operator_certificate().or_else(|| {
        let path = paths::admin_dir(bundle.dir.parent()?).join(paths::ADMIN_CERTIFICATE);
        Some(net::Fingerprint::of(&CertificateDer::from_pem_file(path).ok()?).0)
    })
}
