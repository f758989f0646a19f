//! Where a node is reached: an IP address or a host name, with a port.

use serde::{Deserialize, Serialize};
use std::{
    fmt, io,
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket},
    str::FromStr,
};

/// `192.0.2.1:7001`, `[2001:db8::1]:7001` or `node-1.example:7001`. Peers look a name up again with each new connection.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum NodeAddress {
    Ip(SocketAddr),
    Name(String, u16),
}

impl NodeAddress {
    pub fn port(&self) -> u16 {
        match self {
            NodeAddress::Ip(address) => address.port(),
            NodeAddress::Name(_, port) => *port,
        }
    }

    pub fn ip(&self) -> Option<IpAddr> {
        match self {
            NodeAddress::Ip(address) => Some(address.ip()),
            NodeAddress::Name(..) => None,
        }
    }

    /// Asks the system's resolver about a name.
    ///
    /// # Errors
    /// The name has no address, or the resolver doesn't answer in time.
    pub fn resolve(&self) -> io::Result<Vec<SocketAddr>> {
        dial::look_up(&self.to_string()).addresses_blocking()
    }

    /// Where the node itself listens. One with a host name listens on every address of its machine, because the name
    /// may be that of a router, and may change.
    pub fn listen_address(&self) -> SocketAddr {
        match self {
            NodeAddress::Ip(address) => *address,
            NodeAddress::Name(_, port) => {
                let any = IpAddr::from(Ipv6Addr::UNSPECIFIED);
                let has_v6 = UdpSocket::bind((any, 0)).is_ok();
                SocketAddr::from((if has_v6 { any } else { Ipv4Addr::UNSPECIFIED.into() }, *port))
            }
        }
    }
}

/// A name of one or more labels, in lower case.
pub(super) fn is_host(name: &str) -> bool {
    let inner = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-' || b == b'_';
    let is_label = |label: &str| {
        (1..=63).contains(&label.len())
            && label.bytes().all(inner)
            && !label.starts_with('-')
            && !label.ends_with('-')
    };
    // otherwise a mistyped IPv4 address would be a name
    let is_number = name.rsplit('.').next().is_some_and(|last| last.bytes().all(|b| b.is_ascii_digit()));
    name.len() <= 253 && name.split('.').all(is_label) && !is_number
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ParseAddressError {
    #[error("{0:?} is not an address with a port")]
    Invalid(String),
    #[error("{0:?} has port 0; choose a fixed port")]
    PortZero(String),
    #[error("{0:?} is neither a host name nor an IP address; write it without a port")]
    InvalidHost(String),
}

impl FromStr for NodeAddress {
    type Err = ParseAddressError;

    fn from_str(text: &str) -> Result<NodeAddress, ParseAddressError> {
        let named = || {
            let (host, port) = text.rsplit_once(':')?;
            let host = Some(host.to_ascii_lowercase()).filter(|host| is_host(host))?;
            Some(NodeAddress::Name(host, port.parse().ok()?))
        };
        match text.parse().ok().map(NodeAddress::Ip).or_else(named) {
            None => Err(ParseAddressError::Invalid(text.to_owned())),
            Some(address) if address.port() == 0 => Err(ParseAddressError::PortZero(text.to_owned())),
            Some(address) => Ok(address),
        }
    }
}

impl fmt::Display for NodeAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            NodeAddress::Ip(address) => address.fmt(f),
            NodeAddress::Name(host, port) => write!(f, "{host}:{port}"),
        }
    }
}

impl TryFrom<String> for NodeAddress {
    type Error = ParseAddressError;

    fn try_from(text: String) -> Result<NodeAddress, ParseAddressError> {
        text.parse()
    }
}

impl From<NodeAddress> for String {
    fn from(address: NodeAddress) -> String {
        address.to_string()
    }
}

impl From<SocketAddr> for NodeAddress {
    fn from(address: SocketAddr) -> NodeAddress {
        NodeAddress::Ip(address)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_and_names_round_trip() {
        for text in ["192.0.2.1:7001", "[2001:db8::1]:7001", "node-1.example:7001", "localhost:1"] {
            assert_eq!(text.parse::<NodeAddress>().unwrap().to_string(), text);
        }
        assert_eq!("Node-1.Example:7001".parse::<NodeAddress>().unwrap().to_string(), "node-1.example:7001");
        let long = format!("{}.example:1", "a".repeat(64));
        for wrong in [
            "",
            ":1",
            "a",
            "a:0",
            "a:65536",
            "192.0.2.1",
            "192.0.2.300:1",
            "-a:1",
            "a..b:1",
            "a b:1",
            "a:b:1",
            &long,
        ] {
            assert!(wrong.parse::<NodeAddress>().is_err(), "{wrong}");
        }
    }

    #[test]
    fn a_node_with_a_name_listens_everywhere() {
        let listener = |text: &str| text.parse::<NodeAddress>().unwrap().listen_address();
        assert_eq!(listener("127.0.0.1:7001").to_string(), "127.0.0.1:7001");
        assert!(listener("node-1.example:7001").ip().is_unspecified());
    }
}
