//! Configures the S3 client of `object_store`.

use super::credentials::{self, CredentialEnvironment, CredentialSource, S3ConfigError, is_true};
use object_store::{
    ClientConfigKey::{AllowHttp, ConnectTimeout, NoSystemCertificates, ProxyExcludes, ProxyUrl, Timeout},
    Error, ObjectStore, RetryConfig,
    aws::{AmazonS3Builder, AmazonS3ConfigKey as Key},
};
use std::{sync::Arc, time::Duration};

/// `Timeout` covers a request up to the last byte of its response. A request carries at most 8 MiB.
/// `ConnectTimeout` includes the look-up, in which each dead resolver takes 5 s.
const DEFAULTS: [(Key, &str); 2] = [(Key::Client(ConnectTimeout), "20s"), (Key::Client(Timeout), "120s")];
const RETRIES: usize = 3;
/// No retry begins later than this after the first try.
const RETRY_TIMEOUT: Duration = Duration::from_secs(150);

/// How to reach a bucket. It contains secrets.
pub struct S3Settings {
    builder: AmazonS3Builder,
    pub credentials: CredentialSource,
}

impl S3Settings {
    /// Reads the `AWS_` variables and, if they name no credentials, the credentials file. Nothing is sent.
    ///
    /// # Errors
    /// There are no credentials, or the endpoint has no TLS although that is not allowed.
    pub fn new(environment: &CredentialEnvironment) -> Result<S3Settings, S3ConfigError> {
        let (found, credentials) = credentials::resolve(environment)?;
        let mut builder = AmazonS3Builder::new();
        for (key, value) in DEFAULTS {
            builder = builder.with_config(key, value);
        }
        if credentials::endpoint(&found).is_some_and(|endpoint| endpoint.starts_with("http://")) {
            if !found.get(&Key::Client(AllowHttp)).is_some_and(|value| is_true(value)) {
                return Err(S3ConfigError::PlainHttp);
            }
            // Otherwise the client can't be built on a machine without root certificates, although it needs none.
            if credentials != CredentialSource::Role {
                builder = builder.with_config(Key::Client(NoSystemCertificates), "true");
            }
        }
        if let Some(proxy) = http_client::Proxy::current()
            && !found.contains_key(&Key::Client(ProxyUrl))
        {
            builder = builder
                .with_config(Key::Client(ProxyUrl), proxy.url.as_str())
                .with_config(Key::Client(ProxyExcludes), proxy.exceptions());
        }
        // `DefaultRegion` applies only while no region is set, so the order doesn't matter.
        for (key, value) in found {
            builder = builder.with_config(key, value);
        }
        let retry =
            RetryConfig { max_retries: RETRIES, retry_timeout: RETRY_TIMEOUT, ..RetryConfig::default() };
        Ok(S3Settings { builder: builder.with_retry(retry), credentials })
    }

    pub(super) fn open(self, url: &str) -> Result<Arc<dyn ObjectStore>, Error> {
        // reqwest takes the process's default provider, and panics without one.
        tls_provider::install_default();
        if self.credentials == CredentialSource::Ec2 {
            tracing::warn!(
                "no S3 keys are set, so the role of this EC2 instance is used; set AWS_EC2_METADATA_DISABLED=false to \
                 confirm that"
            );
        }
        Ok(Arc::new(self.builder.with_url(url).build()?))
    }
}

/// Whether a store lacks a feature that a request used. The library doesn't expose the status code.
pub(super) fn is_not_implemented(error: &Error) -> bool {
    let text = error.to_string();
    matches!(error, Error::NotImplemented { .. })
        || text.contains("501 Not Implemented")
        || text.contains("<Code>NotImplemented</Code>")
}
