//! Registers the metrics that the status port shows.

use crate::{
    duties::DutyCollector,
    fleet::{Fleet, FleetCollector},
    jobs::{Jobs, zone::dnssec_metrics::DnssecCollector},
    metrics::{
        NodeMetrics, cases::CaseCollector, defects::DefectCollector, mail::MailCollector,
        mass_changes::MassChangeCollector, pending_creates::PendingCreateCollector,
        registrars::RegistrarCollector, zones::ZoneCollector,
    },
};
use config::{ClusterFile, NodeBundle, expiry_of};
use prometheus_client::registry::Registry;
use registry::Backend;
use std::sync::Arc;

/// Prometheus's registry, and the handles with which the parts of a node update it.
pub struct RegisteredMetrics {
    pub registry: Registry,
    pub node: NodeMetrics,
    /// Connections and requests, by service.
    pub net: net::Metrics,
}

impl RegisteredMetrics {
    pub fn new() -> RegisteredMetrics {
        let mut registry = Registry::default();
        let node = NodeMetrics::register(&mut registry);
        let net = net::Metrics::register(&mut registry);
        RegisteredMetrics { registry, node, net }
    }

    /// Shows when the node's certificate for its peers expires, and that of the cluster's authority.
    pub(super) fn set_bundle_expiry(&self, bundle: &NodeBundle) {
        self.node.set_certificate_expiry("node", expiry_of(bundle.credentials.certificate()));
        self.node.set_certificate_expiry("authority", expiry_of(bundle.credentials.authority()));
    }

    /// Adds the metrics of every node that are read each time that Prometheus asks.
    pub(super) fn register_local_collectors(&mut self, jobs: &Jobs, fleet: &Arc<Fleet>) {
        self.registry.register_collector(Box::new(FleetCollector(fleet.clone())));
        self.registry.register_collector(Box::new(DefectCollector(jobs.cluster.store().clone())));
        self.registry.register_collector(Box::new(jobs.job_registry.clone()));
    }

    /// Adds those of a voter or standby, which are read from private tables.
    pub(super) fn register_registry_collectors(&mut self, file: &ClusterFile, jobs: &Jobs) {
        let registry = &mut self.registry;
        let store = jobs.cluster.store();
        let watch = jobs.dns_checks.secondaries.clone();
        let checks = jobs.dns_checks.clone();
        let keys = jobs.key_ring.keys().clone();
        let has_mail_server = file.mail.is_some();
        let counters = jobs.cluster.counters().cloned().unwrap_or_default();

        registry.register_collector(Box::new(ZoneCollector { store: store.clone(), watch }));
        registry.register_collector(Box::new(PendingCreateCollector(store.clone())));
        registry.register_collector(Box::new(RegistrarCollector { store: store.clone(), counters }));
        registry.register_collector(Box::new(MassChangeCollector(store.clone())));
        registry.register_collector(Box::new(DnssecCollector { store: store.clone(), checks }));
        registry.register_collector(Box::new(CaseCollector(store.clone())));
        registry.register_collector(Box::new(MailCollector::new(store.clone(), has_mail_server)));
        registry.register_collector(Box::new(DutyCollector { store: store.clone(), keys }));
    }
}
