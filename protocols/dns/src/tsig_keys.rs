//! The providers' decrypted TSIG keys. They are cached until a provider changes or a new sealing key arrives.

use domain::tsig::{Algorithm, Key, KeyName, NewKeyError};
use registry::{
    crypto::seal::{Keys, SealError},
    engine::tables::PROVIDER,
    zone::{self, DnsProvider, TsigAlgorithm},
};
use std::{collections::HashMap, str::FromStr, sync::Arc};
use storage::{RevisionCache, StorageError, View};
use tracing::warn;

#[derive(Default)]
pub(crate) struct KeyRing {
    /// By name and algorithm, as requests refer to them.
    pub keys: HashMap<(KeyName, Algorithm), Arc<Key>>,
    providers: Vec<(String, DnsProvider, Arc<Key>)>,
}

impl KeyRing {
    pub fn key_of(&self, provider: &str) -> Option<Arc<Key>> {
        self.providers.iter().find(|(name, ..)| name == provider).map(|(.., key)| key.clone())
    }

    pub fn owner_of(&self, key: &Key) -> Option<&DnsProvider> {
        self.providers.iter().find(|(.., own)| own.name() == key.name()).map(|(_, provider, _)| provider)
    }
}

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

        let mut ring = KeyRing::default();
        for (provider, found) in zone::providers(view)? {
            let secret = zone::open_secret(&self.sealing, &self.repository, &provider, &found.secret);
            let (name, algorithm) = found.key(&provider);
            match secret.map_err(TsigKeyError::Seal).and_then(|secret| tsig_key(name, algorithm, &secret)) {
                Ok(key) => {
                    let key = Arc::new(key);
                    ring.keys.insert((key.name().clone(), key.algorithm()), key.clone());
                    ring.providers.push((provider, found, key));
                }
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

fn tsig_key(name: &str, algorithm: TsigAlgorithm, secret: &[u8]) -> Result<Key, TsigKeyError> {
    let name = KeyName::from_str(name).map_err(|_| TsigKeyError::Name)?;
    let algorithm = match algorithm {
        TsigAlgorithm::Sha256 => Algorithm::Sha256,
        TsigAlgorithm::Sha384 => Algorithm::Sha384,
        TsigAlgorithm::Sha512 => Algorithm::Sha512,
    };
    Key::new(algorithm, secret, name, None, None).map_err(TsigKeyError::Key)
}

/// Why a provider's TSIG key can't be used.
#[derive(Debug, thiserror::Error)]
enum TsigKeyError {
    #[error(transparent)]
    Seal(SealError),
    #[error("its name is not a valid TSIG key name")]
    Name,
    #[error(transparent)]
    Key(NewKeyError),
}
