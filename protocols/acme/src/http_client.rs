//! HTTPS to the ACME server, with a deadline and a limit on responses.

use crate::{AcmeError, unix_time};
use bytes::Bytes;
use http_body_util::BodyExt;
use http_client::{Addresses, Client, ClientOptions, HttpError, Method, trust};
use hyper::{HeaderMap, Request, Response, StatusCode, header::RETRY_AFTER};
use instant_acme::{BodyWrapper, BytesResponse, Error};
use rustls::pki_types::{CertificateDer, pem::PemObject};
use serde_json::Value;
use std::{
    io,
    path::Path,
    pin::Pin,
    time::{Duration, SystemTime},
};

const TIMEOUT: Duration = Duration::from_secs(30);
const RESPONSE_BYTES_MAX: usize = 1 << 20;
const RATE_LIMITED: &str = "urn:ietf:params:acme:error:rateLimited";
/// The longest `Retry-After` that is followed.
pub(crate) const RETRY_AFTER_MAX: Duration = Duration::from_hours(7 * 24);

#[derive(Clone)]
pub(crate) struct HttpClient(Client);

impl HttpClient {
    /// Trusts the authorities in `ca_file`, or else those of the system.
    pub(crate) fn new(ca_file: Option<&Path>) -> Result<HttpClient, AcmeError> {
        let tls = match ca_file {
            Some(file) => trust::client_config_only(read_certificates(file).map_err(AcmeError::file(file))?),
            None => trust::client_config(),
        };
        let client = Client::new(ClientOptions {
            deadline: TIMEOUT,
            addresses: Addresses::Any,
            tls: Some(tls.map_err(|error| AcmeError::HttpClient(error.into()))?),
            user_agent: Some("namingo"),
        });
        client.map(HttpClient).map_err(|error| AcmeError::HttpClient(error.into()))
    }

    async fn send(self, request: Request<BodyWrapper<Bytes>>) -> Result<BytesResponse, Error> {
        let (parts, body) = request.into_parts();
        let Ok(body) = body.collect().await;
        let request = self.0.request(parts.method, &parts.uri.to_string()).headers(parts.headers);
        let response = execute(request.body(body.to_bytes())).await;
        let (parts, body) = response.map_err(|error| Error::Other(Box::new(error)))?.into_parts();
        Ok(BytesResponse { parts, body: Box::new(body) })
    }

    /// A request without an account.
    pub(crate) async fn get(&self, url: &str) -> Result<Response<Bytes>, AcmeError> {
        let response = execute(self.0.request(Method::GET, url).header("accept", "application/json")).await?;
        if response.status().is_success() { Ok(response) } else { Err(AcmeError::Status(response.status())) }
    }
}

async fn execute(request: http_client::Request<'_>) -> Result<Response<Bytes>, AcmeError> {
    let received = request.send(RESPONSE_BYTES_MAX).await.map_err(|error| match error.is_timeout() {
        true => AcmeError::Timeout,
        false => AcmeError::Protocol(Error::Other(error.with_causes().into())),
    })?;

    let mut response = Response::new(Bytes::new());
    *response.status_mut() = received.status();
    *response.headers_mut() = received.headers().clone();
    let body = received.body().await.map_err(|error| match error {
        HttpError::TooLarge(_) => Error::Other(error.into()),
        _ => Error::Other("request or response body error".into()),
    });
    *response.body_mut() = body?.into();
    temporary_error(&response).map_or(Ok(response), Err)
}

/// An outage or a rate limit (RFC 8555 section 6.6). The library would drop its headers, and take a proxy's error page
/// for invalid JSON. Other errors are left to it, so that a stale nonce is retried at once.
fn temporary_error(response: &Response<Bytes>) -> Option<AcmeError> {
    let status = response.status();
    let problem: Value = serde_json::from_slice(response.body()).unwrap_or_default();
    let is_limited = status == StatusCode::TOO_MANY_REQUESTS || problem["type"] == RATE_LIMITED;
    if !is_limited && !status.is_server_error() {
        return None;
    }

    let reason = problem["detail"]
        .as_str()
        .map_or_else(|| status.to_string(), |detail| format!("{status}: {detail:.400}"));
    Some(match retry_after(response.headers()) {
        Some(pause) => retry_later(pause, &reason),
        None if is_limited => AcmeError::RateLimited(reason),
        None => AcmeError::Unavailable(reason),
    })
}

/// The header has seconds or a date (RFC 9110 section 10.2.3).
pub(crate) fn retry_after(headers: &HeaderMap) -> Option<Duration> {
    let text = headers.get(RETRY_AFTER)?.to_str().ok()?.trim();
    let date =
        || Some(httpdate::parse_http_date(text).ok()?.duration_since(SystemTime::now()).unwrap_or_default());
    text.parse().ok().map(Duration::from_secs).or_else(date)
}

pub(crate) fn retry_later(pause: Duration, reason: &str) -> AcmeError {
    let until_s = unix_time().saturating_add_unsigned(pause.min(RETRY_AFTER_MAX).as_secs());
    AcmeError::RetryLater { until_s, reason: reason.to_owned() }
}

impl instant_acme::HttpClient for HttpClient {
    fn request(
        &self,
        request: Request<BodyWrapper<Bytes>>,
    ) -> Pin<Box<dyn Future<Output = Result<BytesResponse, Error>> + Send>> {
        Box::pin(self.clone().send(request))
    }
}

fn read_certificates(file: &Path) -> io::Result<Vec<CertificateDer<'static>>> {
    let all = CertificateDer::pem_file_iter(file).and_then(Iterator::collect::<Result<Vec<_>, _>>);
    let all = all.map_err(io::Error::other)?;
    if all.is_empty() { Err(io::Error::other("no PEM certificate in this file")) } else { Ok(all) }
}
