//! Finds the addresses of a service, and asks each of them.

use super::{ONLY_LOOPBACK, Observer};
use dns::checks::{PublicView, has_route};
use futures_util::future::{BoxFuture, join_all};
use operations::{
    doctor::{AddressProbe, AddressProbes, Probe},
    node_control::ControlError,
};
use registry::DomainName;
use std::{
    collections::BTreeSet,
    net::{IpAddr, Ipv4Addr, SocketAddr},
};

const NOT_PUBLIC: &str = "the address is neither global nor in allow_networks of [dns_checks]";

/// Asks a service at one address.
pub(super) type Request<'r> = dyn Fn(SocketAddr) -> BoxFuture<'r, AddressProbe> + Sync + 'r;

impl Observer {
    pub(super) async fn ask_each(
        &self,
        addresses: BTreeSet<SocketAddr>,
        request: &Request<'_>,
    ) -> Probe<AddressProbes> {
        if !addresses.iter().all(|at| self.may_contact(&at.ip().to_string())) {
            return Probe::Unknown(ONLY_LOOPBACK.into());
        }

        let mut probes = Vec::new();
        for at in addresses {
            probes.push(async move {
                let is_routed = has_route(at).await;
                let probe = match request(at).await {
                    AddressProbe::Failed(reason) if !is_routed => AddressProbe::NoRoute(reason),
                    probe => probe,
                };
                (at, probe)
            });
        }
        Probe::Passed(join_all(probes).await.into_iter().collect())
    }

    /// Asks the addresses that the public gets for a host, and its `glue`.
    ///
    /// The system's resolver is not asked: it may know names that the public doesn't, and `cluster.toml` doesn't name it.
    pub(super) async fn ask_published(
        &self,
        host: &str,
        glue: &[IpAddr],
        port: u16,
        request: &Request<'_>,
    ) -> Probe<AddressProbes> {
        let literal =
            if host == "localhost" { Some(IpAddr::V4(Ipv4Addr::LOCALHOST)) } else { host.parse().ok() };
        if let Some(ip) = literal {
            return self.ask_each(BTreeSet::from([SocketAddr::new(ip, port)]), request).await;
        }

        let Some(public) = self.public_view() else { return Probe::Unknown(ONLY_LOOPBACK.into()) };
        let resolved = match Box::pin(resolve(&public, host)).await {
            Ok(resolved) => resolved,
            Err(error) => return Probe::Unknown(error.to_string()),
        };
        let (permitted, private): (BTreeSet<_>, BTreeSet<_>) = resolved
            .iter()
            .chain(glue)
            .map(|ip| SocketAddr::new(*ip, port))
            .partition(|at| public.may_ask(at.ip()));
        if permitted.is_empty() {
            return Probe::Failed(format!("{host} has no public address"));
        }

        let mut probe = self.ask_each(permitted, request).await;
        if let Probe::Passed(addresses) = &mut probe {
            addresses.extend(private.into_iter().map(|at| (at, AddressProbe::Failed(NOT_PUBLIC.into()))));
        }
        probe
    }
}

async fn resolve(public: &PublicView, host: &str) -> Result<Vec<IpAddr>, ControlError> {
    let name = DomainName::parse(host).map_err(|error| error.to_string())?;
    Ok(public.addresses(&name).await?)
}
