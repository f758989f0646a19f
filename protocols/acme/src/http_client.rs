//! HTTPS to the ACME server, with a deadline and a limit on responses.

use crate::AcmeError;
use bytes::Bytes;
use http_body_util::{BodyExt, Limited};
use hyper::{Request, Response};
use instant_acme::{BodyWrapper, BytesResponse, Error};
use rustls::{
    ClientConfig, RootCertStore,
    pki_types::{CertificateDer, pem::PemObject},
};
use std::{io, path::Path, pin::Pin, sync::Arc, time::Duration};

const TIMEOUT: Duration = Duration::from_secs(30);
const RESPONSE_BYTES_MAX: usize = 1 << 20;

#[derive(Clone)]
pub(crate) struct HttpClient(reqwest::Client);

impl HttpClient {
    /// Trusts the authorities in `ca_file`, or else those of the system.
    pub(crate) fn new(ca_file: Option<&Path>) -> Result<HttpClient, AcmeError> {
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(match ca_file {
            Some(file) => read_certificates(file).map_err(AcmeError::file(file))?,
            None => rustls_native_certs::load_native_certs().certs,
        });
        let tls = ClientConfig::builder_with_provider(Arc::new(tls_provider::default_provider()))
            .with_safe_default_protocol_versions()
            .map_err(|error| AcmeError::HttpClient(error.into()))?
            .with_root_certificates(roots)
            .with_no_client_auth();
        let builder = reqwest::Client::builder().tls_backend_preconfigured(tls).timeout(TIMEOUT);
        let client = builder.no_proxy().redirect(reqwest::redirect::Policy::none()).build();
        client.map(HttpClient).map_err(|error| AcmeError::HttpClient(error.into()))
    }

    async fn send(self, request: Request<BodyWrapper<Bytes>>) -> Result<BytesResponse, Error> {
        let (parts, body) = request.into_parts();
        let Ok(body) = body.collect().await;
        let request = self.0.request(parts.method, parts.uri.to_string()).headers(parts.headers);
        let response = request.body(body.to_bytes()).send().await.map_err(|error| with_causes(&error))?;
        let (parts, body) = Response::<reqwest::Body>::from(response).into_parts();
        let body = Limited::new(body, RESPONSE_BYTES_MAX).collect().await.map_err(Error::Other)?;
        Ok(BytesResponse { parts, body: Box::new(body.to_bytes()) })
    }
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

/// reqwest's own message names only the URL.
fn with_causes(error: &(dyn std::error::Error + 'static)) -> Error {
    let causes: Vec<String> =
        std::iter::successors(Some(error), |error| error.source()).map(ToString::to_string).collect();
    Error::Other(causes.join(": ").into())
}
