//! Builds a client, and sends its requests.

use crate::{HttpError, Proxy, Response};
use bytes::Bytes;
use reqwest::{
    Method, NoProxy, RequestBuilder,
    dns::{Addrs, Name, Resolve, Resolving},
    header::HeaderMap,
    redirect,
};
use std::{
    net::{IpAddr, SocketAddr},
    time::Duration,
};

/// Where a client may connect.
#[derive(Clone, Debug)]
pub enum Addresses {
    /// Wherever the URL leads, also into a private network. For URLs that the operator chooses.
    Any,
    /// Only to these. The host is not resolved again, because a second answer could differ from the checked one.
    /// A [`Proxy`] would do that, so none is used.
    Only(Vec<IpAddr>),
}

pub struct ClientOptions {
    /// For each request, from connecting to the last byte of the response.
    pub deadline: Duration,
    pub addresses: Addresses,
    /// `None` leaves certificates to the platform's verifier, and also offers HTTP/2. Then the process must have a
    /// default provider for rustls.
    pub tls: Option<rustls::ClientConfig>,
    pub user_agent: Option<&'static str>,
}

/// Keeps its connections open. Clones share them.
#[derive(Clone, Debug)]
pub struct Client {
    inner: reqwest::Client,
    addresses: Addresses,
}

impl Client {
    /// # Errors
    /// The platform's verifier finds no root certificates.
    pub fn new(options: ClientOptions) -> Result<Client, HttpError> {
        let ClientOptions { deadline, addresses, tls, user_agent } = options;
        let mut builder =
            reqwest::Client::builder().timeout(deadline).redirect(redirect::Policy::none()).no_proxy();
        if let Addresses::Only(allowed) = &addresses {
            builder = builder.dns_resolver(FixedResolver(allowed.clone()));
        } else if let Some(proxy) = Proxy::current() {
            let exceptions = NoProxy::from_string(&proxy.exceptions());
            builder = builder.proxy(reqwest::Proxy::all(proxy.url)?.no_proxy(exceptions));
        }
        if let Some(tls) = tls {
            builder = builder.tls_backend_preconfigured(tls);
        }
        if let Some(user_agent) = user_agent {
            builder = builder.user_agent(user_agent);
        }
        Ok(Client { inner: builder.build()?, addresses })
    }

    pub fn request(&self, method: Method, url: &str) -> Request<'_> {
        Request { client: self, builder: self.inner.request(method, url) }
    }
}

/// Gives the same addresses for every name.
struct FixedResolver(Vec<IpAddr>);

impl Resolve for FixedResolver {
    fn resolve(&self, _: Name) -> Resolving {
        // Port 0 stands for the port of the URL.
        let found: Addrs = Box::new(self.0.clone().into_iter().map(|ip| SocketAddr::new(ip, 0)));
        Box::pin(std::future::ready(Ok(found)))
    }
}

/// An invalid URL or header is reported by [`Request::send`].
#[must_use]
pub struct Request<'c> {
    client: &'c Client,
    builder: RequestBuilder,
}

impl Request<'_> {
    pub fn header(self, name: &str, value: &str) -> Self {
        Request { builder: self.builder.header(name, value.as_bytes()), ..self }
    }

    pub fn headers(self, headers: HeaderMap) -> Self {
        Request { builder: self.builder.headers(headers), ..self }
    }

    pub fn basic_auth(self, user: &str, password: &str) -> Self {
        Request { builder: self.builder.basic_auth(user, Some(password)), ..self }
    }

    pub fn body(self, body: impl Into<Bytes>) -> Self {
        Request { builder: self.builder.body(body.into()), ..self }
    }

    /// Waits for the status and the headers. `body_bytes_max` applies when the body is read.
    ///
    /// # Errors
    /// There is no response. No status is an error.
    pub async fn send(self, body_bytes_max: usize) -> Result<Response, HttpError> {
        let request = self.builder.build()?;

        // An address in the URL never reaches the resolver.
        let host = request.url().host_str().unwrap_or_default().trim_matches(['[', ']']);
        if let Addresses::Only(allowed) = &self.client.addresses
            && let Ok(address) = host.parse::<IpAddr>()
            && !allowed.contains(&address)
        {
            return Err(HttpError::Address(address));
        }

        Ok(Response::new(self.client.inner.execute(request).await?, body_bytes_max))
    }
}
