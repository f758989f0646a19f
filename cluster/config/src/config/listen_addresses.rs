//! Where a node listens that has an anycast address, or is behind NAT.

use super::host::wildcard;
use crate::{NodeAddress, NodeSection};
use std::net::{IpAddr, SocketAddr};

impl NodeSection {
    /// What the node binds for one of its addresses.
    pub fn listen_address(&self, address: &NodeAddress) -> SocketAddr {
        widen(address.listen_address(), self.router_ip())
    }

    /// Lets the public services answer on every address of the machine, in place of only the node's own.
    pub fn listen_for_anycast(&mut self) {
        self.widen_public_services(self.addresses.raft.ip());
    }

    /// Takes the services off the router's address. `raft` and `admin` keep it, because others connect to it.
    pub(crate) fn apply_nat(&mut self) {
        let router = self.router_ip();
        self.widen_public_services(router);

        let addresses = &mut self.addresses;
        let others = [&mut addresses.metrics, &mut addresses.epp, &mut addresses.dns, &mut addresses.panel];
        for at in others.into_iter().flatten() {
            *at = widen(*at, router);
        }
    }

    fn router_ip(&self) -> Option<IpAddr> {
        if self.placement.behind_nat { self.addresses.raft.ip() } else { None }
    }

    fn widen_public_services(&mut self, ip: Option<IpAddr>) {
        let NodeSection { addresses, https, .. } = self;
        let plain = [&mut addresses.whois, &mut addresses.das, &mut addresses.rdap].into_iter().flatten();
        for at in plain.chain(&mut https.rdap_https).chain(&mut https.acme_http) {
            *at = widen(*at, ip);
        }
    }
}

/// Replaces `ip` with the wildcard.
fn widen(at: SocketAddr, ip: Option<IpAddr>) -> SocketAddr {
    if Some(at.ip()) == ip { SocketAddr::new(wildcard(at.is_ipv6()), at.port()) } else { at }
}
