//! Sets the trust anchors of signed marks and lists.

use super::{decode, invalid};
use crate::{ApiError, Context, Mutation, operation::Prepared};
use openpgp::PublicKey;
use registry::{
    Command,
    clearinghouse::{ListKey, TmchTrustSet},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tmch::crl;

/// Sets whose signatures count for signed marks and lists. What is absent stays as it is.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetTmchTrust {
    /// The CA's certificate file (PEM or DER), in Base64. Another CA needs its own CRL.
    pub ca: Option<String>,
    /// The public OpenPGP key that signs the lists, ASCII-armored.
    pub list_key: Option<String>,
    /// Where the leader fetches the CRL; empty: it doesn't.
    pub crl_url: Option<String>,
}

impl Mutation for SetTmchTrust {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        if self == SetTmchTrust::default() {
            return Err(ApiError::bad_request("incomplete", "name a CA, a list key or the CRL's URL"));
        }
        let mut set = TmchTrustSet { crl_url: self.crl_url, ..TmchTrustSet::default() };
        if let Some(ca) = &self.ca {
            set.authority =
                Some(crl::parse_authority(&decode("ca", ca)?).map_err(|error| invalid("ca", &error))?);
        }
        if let Some(armored) = self.list_key {
            let key = PublicKey::parse(armored.as_bytes()).map_err(|error| invalid("list_key", &error))?;
            set.list_key = Some(ListKey { armored, fingerprint: key.fingerprint() });
        }
        Ok(Prepared::new(Command::TmchTrustSet(Box::new(set))))
    }
}
