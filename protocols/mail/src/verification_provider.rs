//! The external provider that verifies registrants. We ask it to verify claims, and it gives us a link for the
//! registrant's mail. Later it posts the results to `/service/answer` of the control panel.
//!
//! Both sides sign: `Namingo-Time` is the Unix time in seconds, and `Namingo-Signature` the HMAC-SHA256 over that text, a
//! point, and the bytes of the body, in hexadecimal digits. A message that is older than five minutes is refused.

use crate::{PasswordFileError, smtp::reread_password};
use data_encoding::HEXLOWER;
use http_client::{Addresses, Client, ClientOptions, HttpError, Method, Request, StatusCode, Url, trust};
use registry::{
    ContactId, HttpUrl, Timestamp,
    contact::{ContactData, PostalInfo},
    verification::{self, Claim, Claims},
};
use ring::hmac;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::{collections::BTreeMap, path::PathBuf, time::Duration};
use storage::{StorageError, View};

pub const TIME_HEADER: &str = "namingo-time";
pub const SIGNATURE_HEADER: &str = "namingo-signature";
/// How old a message may be, and how far ahead a clock.
const AGE_MAX_S: i64 = 300;
/// Time limit from connecting to the last byte of the response.
pub(crate) const DEADLINE: Duration = Duration::from_secs(40);
/// Largest response in bytes.
const RESPONSE_BYTES_MAX: usize = 64 << 10;

/// The provider's URL, and the file with the shared secret.
#[derive(Clone, Debug)]
pub struct VerificationProvider {
    pub url: String,
    pub secret: PathBuf,
    /// Where the results go.
    pub callback_url: String,
}

/// A request to the provider.
#[derive(Clone, Debug, Serialize)]
pub struct ProviderRequest {
    /// The number of the registrant and of its case.
    pub case: String,
    pub revision: u32,
    pub claims: Vec<&'static str>,
    /// What kind of registrant it is: `natural`, `legal`, `sole` or `unstated`.
    pub kind: &'static str,
    /// The values of these claims, and nothing else.
    pub data: Value,
    /// The registrant's language.
    pub language: &'static str,
    pub until: String,
    /// Where the results go.
    pub answer: String,
}

/// Why a message is not accepted as the provider's.
#[derive(Debug, thiserror::Error)]
pub enum SignatureError {
    #[error(transparent)]
    Secret(#[from] PasswordFileError),
    #[error("the signature does not match")]
    Mismatch,
    #[error("{TIME_HEADER} is more than {AGE_MAX_S} s away from our time")]
    Stale,
}

/// Why the provider gave no link. It has no data of the registrant.
#[derive(Debug, thiserror::Error)]
pub enum ProviderError {
    #[error(transparent)]
    Secret(#[from] PasswordFileError),
    #[error("{0:?} is not a URL")]
    Url(String),
    #[error(transparent)]
    Encode(#[from] serde_json::Error),
    #[error("{0}: no answer in time")]
    Timeout(String),
    #[error("{url}: {cause}")]
    Call { url: String, cause: ProviderCallError },
}

/// What went wrong between connecting to the provider and reading its response.
#[derive(Debug, thiserror::Error)]
pub enum ProviderCallError {
    #[error(transparent)]
    Tls(std::io::Error),
    #[error("{}", .0.reason())]
    Http(#[from] HttpError),
    #[error("it answers {0}")]
    Status(StatusCode),
    #[error("its answer: {0}")]
    Json(#[from] serde_json::Error),
    #[error("its link is no URL with https")]
    Link,
}

/// The provider's link for the registrant.
#[derive(Clone, Deserialize)]
pub struct ProviderLink {
    #[serde(rename = "ref")]
    pub reference: String,
    pub link: String,
}

/// The results of a verification.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ProviderResults {
    pub case: String,
    pub revision: u32,
    #[serde(rename = "ref")]
    pub reference: String,
    pub results: BTreeMap<Claim, ClaimVerdict>,
    /// The means, such as `passport`.
    pub with: String,
    /// When it was verified.
    pub at: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(try_from = "Value")]
pub enum ClaimVerdict {
    Good,
    Wrong,
    Unclear,
}

#[derive(Debug, thiserror::Error)]
#[error("a result is true, false or \"unclear\"")]
pub struct InvalidVerdict;

impl TryFrom<Value> for ClaimVerdict {
    type Error = InvalidVerdict;

    fn try_from(value: Value) -> Result<ClaimVerdict, InvalidVerdict> {
        match value {
            Value::Bool(true) => Ok(ClaimVerdict::Good),
            Value::Bool(false) => Ok(ClaimVerdict::Wrong),
            Value::String(text) if text == "unclear" => Ok(ClaimVerdict::Unclear),
            _ => Err(InvalidVerdict),
        }
    }
}

impl ProviderResults {
    /// The claims with this verdict.
    pub fn claims(&self, verdict: ClaimVerdict) -> Claims {
        self.results.iter().filter(|(_, own)| **own == verdict).map(|(claim, _)| *claim).collect()
    }

    /// The numbers of the registrant and of its case.
    pub fn case_ids(&self) -> Option<(u64, u64)> {
        let (registrant, case) = self.case.split_once('-')?;
        Some((registrant.parse().ok()?, case.parse().ok()?))
    }
}

/// The values of some claims.
fn values(data: &ContactData, claims: Claims) -> Value {
    let postal = |kept: fn(&PostalInfo) -> Value| Value::Array(data.postal.iter().map(kept).collect());
    let value = |claim: Claim| match claim {
        Claim::Name => postal(|p| json!({ "name": p.name, "org": p.org })),
        Claim::Address => postal(|p| {
            let city = &p.city;
            let state = &p.state;
            let code = &p.postal_code;
            json!({ "street": p.street, "city": city, "state": state, "postal_code": code, "country": p.country })
        }),
        Claim::Email => json!(data.email),
        Claim::Phone => json!(data.voice.as_ref().map(|phone| &phone.number)),
    };
    Value::Object(claims.iter().map(|claim| (claim.as_str().to_owned(), value(claim))).collect())
}

/// The signature of a message.
pub fn sign(secret: &str, time: &str, body: &[u8]) -> String {
    let key = hmac::Key::new(hmac::HMAC_SHA256, secret.as_bytes());
    let tag = hmac::sign(&key, &[time.as_bytes(), b".", body].concat());
    HEXLOWER.encode(tag.as_ref())
}

impl VerificationProvider {
    /// What the service is asked about a registrant. `None` if there is nothing to prove but an e-mail address, which our own
    /// links do. Of several cases it is the most urgent one; what the service verifies counts for all.
    pub fn build_request(
        &self,
        view: &View,
        contact: ContactId,
        data: &ContactData,
        language: &'static str,
    ) -> Result<Option<ProviderRequest>, StorageError> {
        let cases = verification::cases_of(view, contact)?;
        let cases = cases.iter().map(|(_, case)| case);
        let open = cases.filter(|case| !case.wanted.without(Claims::only(Claim::Email)).is_empty());
        let Some(case) = open.min_by_key(|case| (case.review.is_some(), case.hold)) else { return Ok(None) };
        Ok(Some(ProviderRequest {
            case: format!("{contact}-{}", case.number),
            revision: case.revision,
            claims: case.wanted.iter().map(Claim::as_str).collect(),
            kind: data.kind.as_str(),
            data: values(data, case.wanted),
            language,
            until: case.deadline().to_string(),
            answer: self.callback_url.clone(),
        }))
    }

    /// Whether a message is from the service, and new.
    pub async fn verify_signature(
        &self,
        time: &str,
        signature: &str,
        body: &[u8],
        now: Timestamp,
    ) -> Result<(), SignatureError> {
        let secret = reread_password(&self.secret).await?;
        let key = hmac::Key::new(hmac::HMAC_SHA256, secret.as_bytes());
        let bytes = data_encoding::HEXLOWER_PERMISSIVE.decode(signature.as_bytes()).ok();
        let signed = [time.as_bytes(), b".", body].concat();
        if bytes.is_none_or(|bytes| hmac::verify(&key, &signed, &bytes).is_err()) {
            return Err(SignatureError::Mismatch);
        }
        let seconds: Option<i64> = time.parse().ok();
        match seconds.map(|seconds| now.0.div_euclid(1000).saturating_sub(seconds).saturating_abs()) {
            Some(age) if age <= AGE_MAX_S => Ok(()),
            _ => Err(SignatureError::Stale),
        }
    }

    /// Asks the service to verify a registrant.
    pub async fn request_link(
        &self,
        query: &ProviderRequest,
        now: Timestamp,
    ) -> Result<ProviderLink, ProviderError> {
        self.request_link_within(DEADLINE, query, now).await
    }

    pub(crate) async fn request_link_within(
        &self,
        deadline: Duration,
        query: &ProviderRequest,
        now: Timestamp,
    ) -> Result<ProviderLink, ProviderError> {
        let secret = reread_password(&self.secret).await?;
        let body = serde_json::to_vec(query)?;
        let time = now.0.div_euclid(1000).to_string();
        let signature = sign(&secret, &time, &body);
        let url = Url::parse(&self.url).map_err(|_| ProviderError::Url(self.url.clone()))?;

        let failed = |cause| match cause {
            ProviderCallError::Http(error) if error.is_timeout() => ProviderError::Timeout(self.url.clone()),
            cause => ProviderError::Call { url: self.url.clone(), cause },
        };
        let client = client(&url, deadline).await.map_err(failed)?;
        let request = client
            .request(Method::POST, url.as_str())
            .header("content-type", "application/json")
            .header(TIME_HEADER, &time)
            .header(SIGNATURE_HEADER, &signature);
        exchange(request.body(body)).await.map_err(failed)
    }
}

async fn client(url: &Url, deadline: Duration) -> Result<Client, ProviderCallError> {
    // Plain HTTP need not read the authorities from disk.
    let tls = if url.scheme() == "http" {
        trust::client_config_only(Vec::new())
    } else {
        let read = path_permits::read(path_permits::SYSTEM_ROOTS, |_| trust::client_config()).await;
        read.map_err(ProviderCallError::Tls)?
    };
    let tls = Some(tls.map_err(|error| ProviderCallError::Tls(std::io::Error::other(error)))?);
    Ok(Client::new(ClientOptions { deadline, addresses: Addresses::Any, tls, user_agent: None })?)
}

async fn exchange(request: Request<'_>) -> Result<ProviderLink, ProviderCallError> {
    let response = request.send(RESPONSE_BYTES_MAX).await?;
    if !response.status().is_success() {
        return Err(ProviderCallError::Status(response.status()));
    }
    let offer: ProviderLink = serde_json::from_slice(&response.body().await?)?;
    let is_link = |link: &str| {
        link.len() <= 500 && HttpUrl::parse(link).is_some_and(|url| url.is_https() && url.is_plain())
    };
    if is_link(&offer.link) { Ok(offer) } else { Err(ProviderCallError::Link) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn accepts_only_fresh_signed_messages() {
        let dir = std::env::temp_dir().join(format!("namingo-service-{}", std::process::id()));
        std::fs::write(&dir, "secret\n").unwrap();
        let service =
            VerificationProvider { url: String::new(), secret: dir.clone(), callback_url: String::new() };
        let now = Timestamp(1_800_000_000_000);
        let time = "1800000000";
        let body = b"{ \"case\": \"1-2\" }";
        let signature = sign("secret", time, body);
        service.verify_signature(time, &signature, body, now).await.unwrap();
        service.verify_signature(time, &signature, body, now.plus_ms(300_000)).await.unwrap();
        let too_old = service.verify_signature(time, &signature, body, now.plus_ms(301_000)).await;
        assert!(matches!(too_old, Err(SignatureError::Stale)), "{too_old:?}");
        assert!(service.verify_signature("1800000001", &signature, body, now).await.is_err(), "another time");
        // the raw bytes count, not what they mean
        assert!(service.verify_signature(time, &signature, b"{\"case\":\"1-2\"}", now).await.is_err());
        for forged in [sign("other", time, body), String::new(), "é".into(), signature[2..].into()] {
            assert!(service.verify_signature(time, &forged, body, now).await.is_err(), "{forged}");
        }
        std::fs::remove_file(dir).unwrap();
    }

    #[test]
    fn results_are_read_strictly() {
        let text = |result: &str| {
            format!(
                "{{\"case\":\"7-81\",\"revision\":2,\"ref\":\"a\",\"results\":{{\"name\":{result},\"address\":false}},\
                 \"with\":\"passport\",\"at\":\"2027-03-01T09:12:00Z\"}}"
            )
        };
        let read = |result| serde_json::from_str::<ProviderResults>(&text(result));
        let results = read("true").unwrap();
        assert_eq!(results.case_ids(), Some((7, 81)));
        assert_eq!(results.claims(ClaimVerdict::Good), Claims::only(Claim::Name));
        assert_eq!(results.claims(ClaimVerdict::Wrong), Claims::only(Claim::Address));
        assert_eq!(read("\"unclear\"").unwrap().claims(ClaimVerdict::Unclear), Claims::only(Claim::Name));
        assert!(read("\"yes\"").is_err() && read("1").is_err());
    }
}
