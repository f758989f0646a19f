//! A machine, by its address or its name.

use super::node_address::is_host;
use crate::{NodeAddress, ParseAddressError};
use std::{
    fmt,
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket},
    str::FromStr,
};

/// `192.0.2.1`, `2001:db8::1` or `node-1.example`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Host {
    Ip(IpAddr),
    Name(String),
}

impl Host {
    pub fn with_port(&self, port: u16) -> NodeAddress {
        match self {
            Host::Ip(ip) => NodeAddress::Ip(SocketAddr::new(*ip, port)),
            Host::Name(name) => NodeAddress::Name(name.clone(), port),
        }
    }

    /// Asks the system's resolver about a name. Empty if it has no address yet, as that of a container that is down.
    pub fn resolve(&self) -> Vec<IpAddr> {
        self.with_port(0).resolve().into_iter().flatten().map(|at| at.ip()).collect()
    }

    /// Where its services listen. With a name, that is every address: the name may be a router's, and may change.
    pub fn listen_ip(&self) -> IpAddr {
        self.with_port(0).listen_address().ip()
    }

    /// Also finds the machine of a name by its address, or by another name.
    pub fn is_same_machine(&self, other: &Host) -> bool {
        if self == other {
            return true;
        }
        let own = self.resolve();
        other.resolve().iter().any(|ip| own.contains(ip))
    }

    pub fn is_loopback(&self) -> bool {
        match self {
            Host::Ip(ip) => ip.is_loopback(),
            Host::Name(name) => name == "localhost",
        }
    }
}

/// The wildcard of IPv6 also takes connections over IPv4, but not every machine has it.
pub(crate) fn wildcard(has_ipv6: bool) -> IpAddr {
    if has_ipv6 { Ipv6Addr::UNSPECIFIED.into() } else { Ipv4Addr::UNSPECIFIED.into() }
}

/// Where a program reaches a listener of its own machine.
pub fn local_address(listener: SocketAddr) -> SocketAddr {
    if !listener.ip().is_unspecified() {
        return listener;
    }
    // A machine on which IPv6 is switched off still listens on `[::]`, but has no `::1`.
    if listener.is_ipv6() && UdpSocket::bind((Ipv6Addr::LOCALHOST, 0)).is_ok() {
        (Ipv6Addr::LOCALHOST, listener.port()).into()
    } else {
        (Ipv4Addr::LOCALHOST, listener.port()).into()
    }
}

impl NodeAddress {
    pub fn host(&self) -> Host {
        match self {
            NodeAddress::Ip(address) => Host::Ip(address.ip()),
            NodeAddress::Name(name, _) => Host::Name(name.clone()),
        }
    }
}

impl FromStr for Host {
    type Err = ParseAddressError;

    fn from_str(text: &str) -> Result<Host, ParseAddressError> {
        let bare = text.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')).unwrap_or(text);
        let name = text.strip_suffix('.').unwrap_or(text).to_ascii_lowercase();
        match bare.parse() {
            Ok(ip) => Ok(Host::Ip(ip)),
            Err(_) if is_host(&name) => Ok(Host::Name(name)),
            Err(_) => Err(ParseAddressError::InvalidHost(text.to_owned())),
        }
    }
}

impl fmt::Display for Host {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Host::Ip(ip) => ip.fmt(f),
            Host::Name(name) => f.write_str(name),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_host_is_a_name_or_an_address_without_a_port() {
        for (text, expected) in [("A.Example.", "a.example"), ("[::1]", "::1"), ("192.0.2.1", "192.0.2.1")] {
            assert_eq!(text.parse::<Host>().unwrap().to_string(), expected);
        }
        for wrong in ["", "4", "192.0.2.300", "a.example:7001", "../a", "[a]"] {
            assert!(wrong.parse::<Host>().is_err(), "{wrong}");
        }
    }

    #[test]
    fn a_name_and_its_address_are_one_machine() {
        let name = Host::Name("localhost".into());
        assert!(name.is_same_machine(&Host::Ip(Ipv4Addr::LOCALHOST.into())));
        assert!(!name.is_same_machine(&"192.0.2.1".parse().unwrap()));
    }
}
