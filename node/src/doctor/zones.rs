//! Looks at the published zones from outside.

use super::{ONLY_LOOPBACK, Observer, ZONES_TIMEOUT};
use crate::dev_mode::CLUSTER_NAME;
use dns::checks::{CheckSettings, PublicView, Referral, ResolverAnswer};
use futures_util::{FutureExt, StreamExt, future::join_all, stream};
use operations::{
    doctor::{AddressProbe, AddressProbes, Probe, ZoneObservation},
    tld::NicDelegation,
};
use registry::{
    DomainName,
    tld::{self, ZoneNameServer},
    zone::{self, SigningStatus},
};
use std::{collections::BTreeMap, net::SocketAddr};
use storage::{StorageError, View};
use tokio::time::timeout;

/// How many name servers are asked at the same time. Each query has a socket of its own.
const NAME_SERVERS_AT_ONCE: usize = 128;

impl Observer {
    /// `None` if the resolver must not be asked. It is new for each run, so that it remembers no answer.
    pub(super) fn public_view(&self) -> Option<PublicView> {
        let config = &self.file.dns_checks;
        let settings = CheckSettings {
            resolver: config.resolver,
            allowed_networks: config.allow_networks.clone(),
            port: u16::try_from(config.port).unwrap_or_default(),
        };
        config
            .resolver
            .is_none_or(|at| self.may_contact(&at.ip().to_string()))
            .then(|| PublicView::new(settings))
    }

    /// What the job `dnssec-watch` saw last. If that is not all well, it looks again, so that a remedy shows at once.
    pub(super) async fn signing(&self) -> Vec<SigningStatus> {
        let checks = &self.jobs.dns_checks;
        let sound =
            checks.zones.statuses().iter().filter(|it| it.problems.is_empty() && !it.keys.is_empty()).count();
        let published = published_zones(&self.jobs.cluster.store().view()).unwrap_or_default().len();

        // A round asks all providers' servers, wherever they are, so a dev cluster starts none here.
        if sound != published && self.file.name != CLUSTER_NAME {
            timeout(ZONES_TIMEOUT, Box::pin(checks.check_zones(&|| ()))).await.ok();
        }
        checks.zones.statuses()
    }

    /// Leaves out the zones that take too long.
    pub(super) async fn zones(&self) -> BTreeMap<DomainName, ZoneObservation> {
        // The checks read the same rows, and report the error.
        let zones = published_zones(&self.jobs.cluster.store().view()).unwrap_or_default();
        let public = self.public_view();
        let public = public.as_ref();

        let mut probes = Vec::new();
        for (name, own_referral) in zones {
            probes.push(async move {
                let observed = timeout(ZONES_TIMEOUT, Box::pin(self.zone(public, &name, own_referral))).await;
                observed.ok().map(|observed| (name, observed))
            });
        }
        join_all(probes).await.into_iter().flatten().collect()
    }

    async fn zone(
        &self,
        public: Option<&PublicView>,
        name: &DomainName,
        own_referral: Option<Referral>,
    ) -> ZoneObservation {
        let Some(public) = public else {
            let delegations = Probe::Unknown(ONLY_LOOPBACK.into());
            return ZoneObservation { delegations, answer: Probe::Unknown(ONLY_LOOPBACK.into()) };
        };

        let referrals = match own_referral {
            Some(referral) => Ok(vec![referral]),
            None => Box::pin(public.referrals(name, &|ip| self.may_contact(&ip.to_string()))).await,
        };
        let delegations = referrals.map_or_else(|error| Probe::Unknown(error.to_string()), Probe::Passed);

        ZoneObservation { delegations, answer: validated_answer(public, name).await }
    }

    /// Asks each address of each zone's NS records.
    pub(super) async fn name_servers(&self) -> BTreeMap<(DomainName, DomainName), Probe<AddressProbes>> {
        let zones = zone::all(&self.jobs.cluster.store().view()).unwrap_or_default();
        let mut probes = Vec::new();
        for (name, published) in zones {
            let Some(published) = published.filter(|zone| zone.serial.is_some()) else { continue };
            for server in published.dns.servers {
                let name = name.clone();
                probes.push(async move {
                    let probe = self.name_server(&name, &server).await;
                    ((name, server.name), probe)
                });
            }
        }
        stream::iter(probes).buffer_unordered(NAME_SERVERS_AT_ONCE).collect().await
    }

    async fn name_server(&self, zone: &DomainName, server: &ZoneNameServer) -> Probe<AddressProbes> {
        let Some(public) = self.public_view() else { return Probe::Unknown(ONLY_LOOPBACK.into()) };
        let port = u16::try_from(self.file.dns_checks.port).unwrap_or_default();
        let request = |at| ask_for_soa(&public, zone, at).boxed();
        self.ask_published(server.name.as_str(), &server.addresses, port, &request).await
    }

    pub(super) async fn nic_answers(&self) -> BTreeMap<DomainName, Probe<bool>> {
        let names = delegated_nics(&self.jobs.cluster.store().view()).unwrap_or_default();
        let mut probes = Vec::new();
        for name in names {
            probes.push(async move {
                let answer = match self.public_view() {
                    Some(public) => validated_answer(&public, &name).await,
                    None => Probe::Unknown(ONLY_LOOPBACK.into()),
                };
                (name, answer)
            });
        }
        join_all(probes).await.into_iter().collect()
    }
}

async fn validated_answer(public: &PublicView, zone: &DomainName) -> Probe<bool> {
    match public.resolve(zone).await {
        Ok(ResolverAnswer::Missing(code)) => {
            Probe::Failed(format!("the resolver finds no SOA record ({code})"))
        }
        Ok(answer) => Probe::Passed(answer == ResolverAnswer::Validated),
        Err(error) => Probe::Unknown(error.to_string()),
    }
}

async fn ask_for_soa(public: &PublicView, zone: &DomainName, at: SocketAddr) -> AddressProbe {
    if public.is_served_at(zone, at).await {
        AddressProbe::Answered
    } else {
        AddressProbe::Failed("a query for the SOA record gets no authoritative answer".into())
    }
}

fn delegated_nics(view: &View) -> Result<Vec<DomainName>, StorageError> {
    let mut names = Vec::new();
    for (name, tld) in tld::all(view)? {
        let nic = NicDelegation::of(view, &name, &tld.policy)?;
        names.extend(nic.filter(|nic| nic.need.is_none()).map(|nic| nic.name));
    }
    Ok(names)
}

/// Each zone with its delegation, if the registry publishes the parent too. Servers with both zones don't show that one.
fn published_zones(view: &View) -> Result<Vec<(DomainName, Option<Referral>)>, StorageError> {
    let mut zones = Vec::new();
    for (name, _) in zone::all(view)?.into_iter().filter(|(_, published)| published.is_some()) {
        let mut own_referral = None;
        if let Some(above) = name.parent()
            && let Some(parent) = zone::by_name(view, &above)?
        {
            let referral = own_referral.insert(Referral::new());
            for server in zone::records(view, &above, &parent, &name)?.ns {
                let glue = referral.entry(server.to_string()).or_default();
                if server.as_str().ends_with(&format!(".{name}")) {
                    glue.extend(zone::records(view, &above, &parent, &server)?.addresses);
                }
            }
        }
        zones.push((name, own_referral));
    }
    Ok(zones)
}
