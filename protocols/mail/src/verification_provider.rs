//! The external provider that verifies registrants. We ask it to verify claims, and it gives us a link for the
//! registrant's mail. Later it posts the results to `/service/answer` of the control panel.
//!
//! Both sides sign: `Namingo-Time` is the Unix time in seconds, and `Namingo-Signature` the HMAC-SHA256 over that text, a
//! point, and the bytes of the body, in hexadecimal digits. A message that is older than five minutes is refused.

use crate::{PasswordFileError, smtp::read_password};
use bytes::Bytes;
use data_encoding::HEXLOWER;
use http_body_util::{BodyExt, Full, Limited};
use hyper::{
    Method, Request, Uri,
    client::conn::http1,
    header::{CONTENT_TYPE, HOST},
};
use hyper_util::rt::TokioIo;
use registry::{
    ContactId, HttpUrl, Timestamp,
    contact::{ContactData, PostalInfo},
    verification::{self, Claim, Claims},
};
use ring::hmac;
use rustls::{ClientConfig, RootCertStore, pki_types::ServerName};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::{collections::BTreeMap, path::PathBuf, sync::Arc, time::Duration};
use storage::{StorageError, View};
use tokio::{
    io::{AsyncRead, AsyncWrite},
    net::TcpStream,
    time::timeout,
};
use tokio_rustls::TlsConnector;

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
    #[error(transparent)]
    Request(#[from] hyper::http::Error),
    #[error("{0}: no answer in time")]
    Timeout(String),
    #[error("{url}: {cause}")]
    Call { url: String, cause: ProviderCallError },
}

/// What went wrong between connecting to the provider and reading its response.
#[derive(Debug, thiserror::Error)]
pub enum ProviderCallError {
    #[error(transparent)]
    Connect(std::io::Error),
    #[error(transparent)]
    Http(#[from] hyper::Error),
    #[error("it answers {0}")]
    Status(hyper::StatusCode),
    #[error(transparent)]
    Body(#[from] Box<dyn std::error::Error + Send + Sync>),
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
    pub fn verify_signature(
        &self,
        time: &str,
        signature: &str,
        body: &[u8],
        now: Timestamp,
    ) -> Result<(), SignatureError> {
        let secret = read_password(&self.secret)?;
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
        let result = timeout(deadline, self.post(query, now)).await;
        result.map_err(|_| ProviderError::Timeout(self.url.clone()))?
    }

    async fn post(&self, query: &ProviderRequest, now: Timestamp) -> Result<ProviderLink, ProviderError> {
        let secret = read_password(&self.secret)?;
        let body = serde_json::to_vec(query)?;
        let time = now.0.div_euclid(1000).to_string();
        let signature = sign(&secret, &time, &body);
        let uri: Uri = self.url.parse().map_err(|_| ProviderError::Url(self.url.clone()))?;
        let failed = |cause| ProviderError::Call { url: self.url.clone(), cause };
        let stream = connect(&uri).await.map_err(|error| failed(ProviderCallError::Connect(error)))?;
        let path = uri.path_and_query().map_or("/", |path| path.as_str()).to_owned();
        let host = uri.authority().map(ToString::to_string).unwrap_or_default();
        let request = Request::builder().method(Method::POST).uri(path).header(HOST, host);
        let request = request
            .header(CONTENT_TYPE, "application/json")
            .header(TIME_HEADER, time)
            .header(SIGNATURE_HEADER, signature);
        let request = request.body(Full::new(Bytes::from(body)))?;
        exchange(stream, request).await.map_err(failed)
    }
}

trait Stream: AsyncRead + AsyncWrite + Unpin + Send {}

impl<W: AsyncRead + AsyncWrite + Unpin + Send> Stream for W {}

async fn connect(uri: &Uri) -> std::io::Result<Box<dyn Stream>> {
    let host = uri.host().unwrap_or_default().trim_start_matches('[').trim_end_matches(']');
    let is_plain = uri.scheme_str() == Some("http");
    let tcp = TcpStream::connect((host, uri.port_u16().unwrap_or(if is_plain { 80 } else { 443 }))).await?;
    if is_plain {
        return Ok(Box::new(tcp));
    }
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
    let provider = Arc::new(tls_provider::default_provider());
    let config = ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions();
    let config = config.map_err(std::io::Error::other)?.with_root_certificates(roots).with_no_client_auth();
    let name = ServerName::try_from(host.to_owned()).map_err(std::io::Error::other)?;
    Ok(Box::new(TlsConnector::from(Arc::new(config)).connect(name, tcp).await?))
}

async fn exchange(
    stream: Box<dyn Stream>,
    request: Request<Full<Bytes>>,
) -> Result<ProviderLink, ProviderCallError> {
    let (mut sender, connection) = http1::handshake(TokioIo::new(stream)).await?;
    tokio::spawn(async move {
        // whoever waits for the answer gets the error
        drop(connection.await);
    });
    let response = sender.send_request(request).await?;
    let status = response.status();
    if !status.is_success() {
        return Err(ProviderCallError::Status(status));
    }
    let body = Limited::new(response.into_body(), RESPONSE_BYTES_MAX).collect().await?;
    let offer: ProviderLink = serde_json::from_slice(&body.to_bytes())?;
    let is_link = |link: &str| {
        link.len() <= 500 && HttpUrl::parse(link).is_some_and(|url| url.is_https() && url.is_plain())
    };
    if is_link(&offer.link) { Ok(offer) } else { Err(ProviderCallError::Link) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn accepts_only_fresh_signed_messages() {
        let dir = std::env::temp_dir().join(format!("namingo-service-{}", std::process::id()));
        std::fs::write(&dir, "secret\n").unwrap();
        let service =
            VerificationProvider { url: String::new(), secret: dir.clone(), callback_url: String::new() };
        let now = Timestamp(1_800_000_000_000);
        let time = "1800000000";
        let body = b"{ \"case\": \"1-2\" }";
        let signature = sign("secret", time, body);
        service.verify_signature(time, &signature, body, now).unwrap();
        service.verify_signature(time, &signature, body, now.plus_ms(300_000)).unwrap();
        let too_old = service.verify_signature(time, &signature, body, now.plus_ms(301_000));
        assert!(matches!(too_old, Err(SignatureError::Stale)), "{too_old:?}");
        assert!(service.verify_signature("1800000001", &signature, body, now).is_err(), "another time");
        // the raw bytes count, not what they mean
        assert!(service.verify_signature(time, &signature, b"{\"case\":\"1-2\"}", now).is_err());
        for forged in [sign("other", time, body), String::new(), "é".into(), signature[2..].into()] {
            assert!(service.verify_signature(time, &forged, body, now).is_err(), "{forged}");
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
