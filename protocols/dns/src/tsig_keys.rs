//! The providers' decrypted TSIG keys. They are cached until a provider changes or a new sealing key arrives.

use domain::tsig::{Algorithm, Key, KeyName, NewKeyError};
use registry::{
    crypto::seal::{Keys, SealError},
    engine::tables::PROVIDER,
    zone,
};
use std::{collections::HashMap, str::FromStr, sync::Arc};
use storage::{RevisionCache, StorageError, View};
use tracing::warn;

/// Keys by name and algorithm, as requests refer to them.
pub(crate) type KeyRing = HashMap<(KeyName, Algorithm), Arc<Key>>;

pub(crate) struct TsigKeys {
    sealing: Arc<Keys>,
    repository: String,
    cache: RevisionCache<KeyRing>,
}

impl TsigKeys {
    pub fn new(sealing: Arc<Keys>, repository: &str) -> TsigKeys {
        TsigKeys {
            sealing,
            repository: repository.to_owned(),
            cache: RevisionCache::new(&[PROVIDER.meta()], 1),
        }
    }

    /// The keys of all providers whose secrets this node can decrypt.
    pub fn ring(&self, view: &View) -> Result<Arc<KeyRing>, StorageError> {
        // anybody can send requests, so a secret that can't be decrypted is tried and logged only once
        let epoch_count = self.sealing.epoch_count();
        if let Some(known) = self.cache.find(view, epoch_count)? {
            return Ok(known);
        }
        let mut ring = KeyRing::new();
        for (provider, found) in zone::providers(view)? {
            let secret = zone::open_secret(&self.sealing, &self.repository, &provider, &found.secret);
            match secret.map_err(TsigKeyError::Seal).and_then(|secret| tsig_key(&provider, &secret)) {
                Ok(key) => drop(ring.insert((key.name().clone(), key.algorithm()), Arc::new(key))),
                Err(reason) => {
                    warn!(
                        service = "dns",
                        provider,
                        %reason,
                        "the key of a provider can't be used"
                    );
                }
            }
        }
        let ring = Arc::new(ring);
        self.cache.insert(view, epoch_count, ring.clone())?;
        Ok(ring)
    }
}

/// The name of a provider's key in DNS messages.
pub(crate) fn key_name(provider: &str) -> Option<(KeyName, Algorithm)> {
    KeyName::from_str(provider).ok().map(|name| (name, Algorithm::Sha256))
}

fn tsig_key(provider: &str, secret: &[u8]) -> Result<Key, TsigKeyError> {
    let (name, algorithm) = key_name(provider).ok_or(TsigKeyError::Name)?;
    Key::new(algorithm, secret, name, None, None).map_err(TsigKeyError::Key)
}

/// Why a provider's TSIG key can't be used.
#[derive(Debug, thiserror::Error)]
enum TsigKeyError {
    #[error(transparent)]
    Seal(SealError),
    #[error("its name can't be that of a key")]
    Name,
    #[error(transparent)]
    Key(NewKeyError),
}
