//! The providers' decrypted TSIG keys. They are cached until a provider changes or a new sealing key arrives.

use domain::tsig::{Algorithm, Key, KeyName};
use registry::{seal::Keys, tables::PROVIDER, zone};
use std::{collections::HashMap, str::FromStr, sync::Arc};
use storage::{Fault, Memo, View};
use tracing::warn;

/// Keys by name and algorithm, as requests refer to them.
pub(crate) type Ring = HashMap<(KeyName, Algorithm), Arc<Key>>;

pub(crate) struct TsigKeys {
    sealing: Arc<Keys>,
    repository: String,
    opened: Memo<Ring>,
}

impl TsigKeys {
    pub fn new(sealing: Arc<Keys>, repository: &str) -> TsigKeys {
        TsigKeys { sealing, repository: repository.to_owned(), opened: Memo::new(&[PROVIDER.meta()], 1) }
    }

    /// The keys of all providers whose secrets this node can decrypt.
    ///
    /// # Errors
    /// A storage fault.
    pub fn ring(&self, view: &View) -> Result<Arc<Ring>, Fault> {
        // anybody can send requests, so a secret that can't be decrypted is tried and logged only once
        let epoch_count = self.sealing.epoch_count();
        if let Some(known) = self.opened.find(view, epoch_count)? {
            return Ok(known);
        }
        let mut ring = Ring::new();
        for (provider, found) in zone::providers(view)? {
            let secret = zone::open_secret(&self.sealing, &self.repository, &provider, &found.secret);
            match secret.map_err(|fault| fault.to_string()).and_then(|secret| key(&provider, &secret)) {
                Ok(key) => drop(ring.insert((key.name().clone(), key.algorithm()), Arc::new(key))),
                Err(why) => warn!(service = "dns", provider, why, "the key of a provider can't be used"),
            }
        }
        let ring = Arc::new(ring);
        self.opened.keep(view, epoch_count, ring.clone())?;
        Ok(ring)
    }
}

/// The name of a provider's key in DNS messages.
pub(crate) fn name_of(provider: &str) -> Option<(KeyName, Algorithm)> {
    KeyName::from_str(provider).ok().map(|name| (name, Algorithm::Sha256))
}

fn key(provider: &str, secret: &[u8]) -> Result<Key, String> {
    let (name, algorithm) = name_of(provider).ok_or("its name can't be that of a key")?;
    Key::new(algorithm, secret, name, None, None).map_err(|e| e.to_string())
}
