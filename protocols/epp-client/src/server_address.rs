//! The address of a server.

use rustls::ClientConfig;
use std::{fmt, io, net::SocketAddr, sync::Arc};

/// The standard EPP port (RFC 5734).
const PORT: u16 = 700;

/// A server: its address, the name in its certificate, and the TLS settings.
#[derive(Clone)]
pub struct Server {
    pub name: String,
    pub address: SocketAddr,
    pub tls: Arc<ClientConfig>,
}

impl Server {
    /// Looks up all addresses of `HOST` or `HOST:PORT`, IPv4 first.
    ///
    /// # Errors
    /// The name has no address, or the resolver doesn't answer in time.
    pub fn resolve(host: &str, tls: &Arc<ClientConfig>) -> io::Result<Vec<Server>> {
        let (name, port) = split_host_port(host);
        let mut addresses = dial::look_up(&format!("{name}:{port}")).addresses_blocking()?;
        addresses.sort_by_key(SocketAddr::is_ipv6);
        addresses.dedup();
        let server = |address| Server { name: name.to_owned(), address, tls: Arc::clone(tls) };
        Ok(addresses.into_iter().map(server).collect())
    }
}

/// Splits `HOST:PORT`. An IPv6 address with a port needs brackets.
fn split_host_port(host: &str) -> (&str, u16) {
    let (name, port) = match host.rsplit_once(':') {
        Some((name, port)) if !name.contains(':') || name.ends_with(']') => (name, port.parse().ok()),
        _ => (host, None),
    };
    (name.trim_matches(['[', ']']), port.unwrap_or(PORT))
}

impl fmt::Display for Server {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.address.fmt(f)
    }
}

impl fmt::Debug for Server {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Server({} at {})", self.name, self.address)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_host_may_have_a_port() {
        for (host, name, port) in [
            ("epp.example", "epp.example", 700),
            ("epp.example:7700", "epp.example", 7700),
            ("192.0.2.1:7700", "192.0.2.1", 7700),
            ("2001:db8::1", "2001:db8::1", 700),
            ("[2001:db8::1]", "2001:db8::1", 700),
            ("[2001:db8::1]:7700", "2001:db8::1", 7700),
        ] {
            assert_eq!(split_host_port(host), (name, port), "{host}");
        }
    }
}
