//! The clients that create the load, one for each protocol. They are as simple as possible, because they share the
//! machine with the server.

pub mod das;
pub mod epp;
pub mod etcd;
pub mod http;
pub mod insecure_tls;
pub mod rdap;
pub mod whois;

use crate::name_generator::{LABEL_LEN, Label, Labels, NameSampler, Population};
use std::{io, net::SocketAddr};
use tokio::net::TcpStream;

/// Connects without Nagle's algorithm, which would delay small requests. Errors include the address.
async fn connect(at: SocketAddr) -> io::Result<TcpStream> {
    let failed = |cause: io::Error| io::Error::new(cause.kind(), format!("{at}: {cause}"));
    let stream = TcpStream::connect(at).await.map_err(failed)?;
    stream.set_nodelay(true)?;
    Ok(stream)
}

/// Addresses and names for the public protocols.
#[derive(Clone, Debug)]
pub struct PublicTarget {
    addresses: Vec<SocketAddr>,
    sampler: NameSampler,
    tld: &'static str,
}

impl PublicTarget {
    /// Queries names of `tld`, spread evenly over all addresses.
    pub fn new(addresses: Vec<SocketAddr>, population: &Population, tld: &'static str) -> PublicTarget {
        PublicTarget { addresses, sampler: NameSampler::new(population), tld }
    }

    fn address(&self, number: usize) -> SocketAddr {
        self.addresses[number % self.addresses.len()]
    }

    /// A request with a label between the two texts.
    fn request(&self, before: &str, after: &str) -> Request {
        let bytes = format!("{before}{}.{}{after}", "x".repeat(LABEL_LEN), self.tld).into_bytes();
        Request { bytes, at: before.len(), labels: self.sampler.source() }
    }
}

/// A request that is repeated with a new name each time.
#[derive(Debug)]
struct Request {
    bytes: Vec<u8>,
    at: usize,
    labels: Labels,
}

impl Request {
    fn next(&mut self) -> &[u8] {
        let label = self.labels.next();
        self.with_label(label)
    }

    fn with_label(&mut self, label: Label) -> &[u8] {
        self.bytes[self.at..self.at + LABEL_LEN].copy_from_slice(&label);
        &self.bytes
    }

    /// Adds `count` requests to `batch`.
    fn fill(&mut self, count: usize, batch: &mut Vec<u8>) {
        for _ in 0..count {
            batch.extend_from_slice(self.next());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::name_generator::label;

    #[test]
    fn requests_are_about_one_name_after_the_other() {
        let population = Population { names: 1, zipf: None, free: 0.0 };
        let mut request = PublicTarget::new(Vec::new(), &population, "example").request("GET /", " HTTP");
        let name = String::from_utf8(label(0).to_vec()).unwrap();
        assert_eq!(request.next(), format!("GET /{name}.example HTTP").as_bytes());
        let mut batch = Vec::new();
        request.fill(3, &mut batch);
        assert_eq!(batch.len(), 3 * request.bytes.len());
    }
}
