//! The trust anchors: the CA of signed marks, and the OpenPGP key of the lists (RFC 9361 section 5.1.1).

use super::{ListState, TmchError, TmchList, lists};
use crate::{
    HttpUrl, Reply, RuleError,
    duties::is_plain,
    engine::{
        rule::{Rule, RuleContext},
        tables::TMCH_TRUST,
    },
};
use data_encoding::HEXLOWER;
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError};

const KEY_BYTES_MAX: usize = 64 << 10;

/// The certificate of the CA that certifies trademark validators.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Authority {
    #[serde(with = "serde_bytes")]
    pub der: Vec<u8>,
    /// SHA-256 of `der`.
    pub fingerprint: [u8; 32],
}

/// The public OpenPGP key that signs the DNL and the SMD revocation list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListKey {
    pub armored: String,
    pub fingerprint: String,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Trust {
    pub authority: Option<Authority>,
    pub list_key: Option<ListKey>,
    pub crl_url: Option<String>,
}

impl Record for Trust {}

pub fn trust(db: &impl Read) -> Result<Trust, StorageError> {
    Ok(db.get(&TMCH_TRUST, &0)?.unwrap_or_default())
}

pub fn authority(db: &impl Read) -> Result<Option<Authority>, StorageError> {
    Ok(trust(db)?.authority)
}

/// Changes the trust anchors. What is `None` stays as it is.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TmchTrustSet {
    pub authority: Option<Authority>,
    pub list_key: Option<ListKey>,
    /// Empty: the CRL is no longer fetched.
    pub crl_url: Option<String>,
}

impl Rule for TmchTrustSet {
    /// Names the keys, for the approver and for the journal.
    fn object(&self) -> String {
        let parts = [
            self.authority.as_ref().map(|it| format!("CA {}", HEXLOWER.encode(&it.fingerprint))),
            self.list_key.as_ref().map(|it| format!("list key {}", it.fingerprint)),
            self.crl_url.as_ref().map(|url| format!("CRL from \"{url}\"")),
        ];
        parts.into_iter().flatten().collect::<Vec<_>>().join(", ")
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        if self.authority.as_ref().is_some_and(|it| it.der.len() > KEY_BYTES_MAX)
            || self.list_key.as_ref().is_some_and(|it| it.armored.len() > KEY_BYTES_MAX)
        {
            return Err(TmchError::KeyTooLarge.into());
        }
        if self.crl_url.as_deref().is_some_and(|url| !url.is_empty() && !is_url(url)) {
            return Err(TmchError::CrlUrl.into());
        }

        let stored = ctx.get(&TMCH_TRUST, &0)?;
        let old = stored.clone().unwrap_or_default();
        // The CRL of one CA says nothing about the certificates of another.
        if self.authority.is_some() && self.authority != old.authority {
            let revision = lists::list_state(ctx, TmchList::Crl)?.revision + 1;
            lists::write_state(ctx, TmchList::Crl, &ListState { revision, ..ListState::default() })?;
        }

        let new = Trust {
            authority: self.authority.clone().or(old.authority),
            list_key: self.list_key.clone().or(old.list_key),
            crl_url: self.crl_url.clone().or(old.crl_url).filter(|url| !url.is_empty()),
        };
        ctx.set_row(&TMCH_TRUST, &0, stored.as_ref(), Some(&new))?;
        Ok(Reply::Ok)
    }
}

/// A CRL is signed, so it needs no TLS.
fn is_url(url: &str) -> bool {
    HttpUrl::parse(url).is_some() && is_plain(url, "-._:/[]")
}
