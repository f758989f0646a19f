//! Asks one port of WHOIS, RDAP or DAS, as the public does.

use http_client::{Addresses, Client, ClientOptions, Method, header};
use registry::DomainName;
use std::{error::Error, net::SocketAddr, sync::Arc, time::Duration};
use tls_provider::AcceptAnyCertificate;
use tokio::{
    io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader},
    time::timeout,
};

const RESPONSE_BYTES_MAX: usize = 1 << 20;
/// What is asked for in a registry without domains. Any response to it is an answer.
const UNREGISTERED_NAME: &str = "drill.invalid";

type QueryError = Box<dyn Error + Send + Sync>;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Protocol {
    Whois,
    Das,
    Rdap,
    RdapOverTls,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum QueryResult {
    /// It has the data of the domain.
    Found,
    /// Any other response, such as a denial or an error.
    Other,
    /// Others share this machine's address, and have used up its queries. That says nothing about the node.
    RateLimited,
    NoResponse,
}

pub struct PublicClient {
    protocol: Protocol,
    address: SocketAddr,
    timeout: Duration,
    http: Client,
}

impl PublicClient {
    pub fn new(
        protocol: Protocol,
        address: SocketAddr,
        timeout: Duration,
    ) -> Result<PublicClient, QueryError> {
        // No public certificate names a node's address. `doctor` checks them by their names.
        let tls = rustls::ClientConfig::builder_with_provider(Arc::new(tls_provider::default_provider()))
            .with_safe_default_protocol_versions()?
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(AcceptAnyCertificate))
            .with_no_client_auth();
        let http = Client::new(ClientOptions {
            deadline: timeout,
            addresses: Addresses::Only(vec![address.ip()]),
            tls: Some(tls),
            user_agent: Some("namingo drill"),
        })?;
        Ok(PublicClient { protocol, address, timeout, http })
    }

    pub async fn query(&self, domain: Option<&DomainName>) -> QueryResult {
        let name = domain.map_or(UNREGISTERED_NAME, DomainName::as_str);
        match timeout(self.timeout, Box::pin(self.exchange(name))).await {
            Ok(Ok(result)) => result,
            Ok(Err(_)) | Err(_) => QueryResult::NoResponse,
        }
    }

    async fn exchange(&self, name: &str) -> Result<QueryResult, QueryError> {
        match self.protocol {
            Protocol::Whois => Ok(whois_result(&self.send_line(name).await?, name)),
            Protocol::Das => Ok(das_result(&self.send_line(name).await?, name)),
            Protocol::Rdap => self.get_domain("http", name).await,
            Protocol::RdapOverTls => self.get_domain("https", name).await,
        }
    }

    async fn send_line(&self, name: &str) -> Result<String, QueryError> {
        let mut stream = dial::connect(&self.address.to_string(), self.timeout).await?;
        stream.write_all(format!("{name}\r\n").as_bytes()).await?;

        // WHOIS ends its response by closing the connection, and DAS with the line.
        let mut reader = BufReader::new(stream.take(RESPONSE_BYTES_MAX as u64));
        let mut response = String::new();
        if self.protocol == Protocol::Das {
            reader.read_line(&mut response).await?;
        } else {
            reader.read_to_string(&mut response).await?;
        }
        Ok(response)
    }

    async fn get_domain(&self, scheme: &str, name: &str) -> Result<QueryResult, QueryError> {
        let url = format!("{scheme}://{}/domain/{name}", self.address);
        let response = self.http.request(Method::GET, &url).send(RESPONSE_BYTES_MAX).await?;
        let status = response.status().as_u16();
        let media_type = response.headers().get(header::CONTENT_TYPE);
        let is_rdap = media_type.is_some_and(|it| it.as_bytes().starts_with(b"application/rdap+json"));
        response.body().await?;

        Ok(match status {
            429 => QueryResult::RateLimited,
            // A router or a proxy may have a web server of its own on that port.
            _ if !is_rdap => QueryResult::NoResponse,
            200 => QueryResult::Found,
            _ => QueryResult::Other,
        })
    }
}

fn whois_result(response: &str, name: &str) -> QueryResult {
    let field = format!("Domain Name: {name}");
    if response.is_empty() {
        QueryResult::NoResponse
    } else if response.lines().any(|line| line.trim().eq_ignore_ascii_case(&field)) {
        QueryResult::Found
    } else if response.contains(whois::RATE_LIMITED) {
        QueryResult::RateLimited
    } else {
        QueryResult::Other
    }
}

/// Reads both formats: `NAME STATUS`, and that of `das_single_digit`.
fn das_result(response: &str, name: &str) -> QueryResult {
    match response.strip_prefix(name).unwrap_or(response).trim() {
        "" => QueryResult::NoResponse,
        "registered" | "1" => QueryResult::Found,
        "limited" | "rate limit exceeded; try again later" => QueryResult::RateLimited,
        _ => QueryResult::Other,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_response_with_the_domain_has_found_it() {
        let limited = format!("Error: {}; try again in 3 s\r\n", whois::RATE_LIMITED);
        for (response, expected) in [
            ("Domain Name: A.TEST\r\nRegistrar: Alpha\r\n", QueryResult::Found),
            ("No match for \"a.test\".\r\n", QueryResult::Other),
            (&limited, QueryResult::RateLimited),
            ("", QueryResult::NoResponse),
        ] {
            assert_eq!(whois_result(response, "a.test"), expected, "{response}");
        }

        for (response, expected) in [
            ("a.test registered\n", QueryResult::Found),
            ("1", QueryResult::Found),
            ("a.test free\n", QueryResult::Other),
            ("b.test registered\n", QueryResult::Other),
            ("a.test limited\n", QueryResult::RateLimited),
            ("", QueryResult::NoResponse),
        ] {
            assert_eq!(das_result(response, "a.test"), expected, "{response}");
        }
    }
}
