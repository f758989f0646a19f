//! This node among the others: their health, drains, the way of a write, and which voter should lead.

mod certificates;
mod leader_preference;
mod metrics;
mod orders;
mod registrar_load;
mod reports;
mod status;
mod trace;
mod traffic;

pub use metrics::FleetCollector;
pub use orders::ORDER_REQUEST;
pub use registrar_load::LOAD_REQUEST;
pub use trace::TRACE_REQUEST;
pub use traffic::{QueryCounts, TRAFFIC_REQUEST};

use crate::{
    consensus::RaftNode,
    drills::DrillRunner,
    health::{Readiness, load_rates::LoadRates, query_rates::QueryRates, resources},
    jobs::Jobs,
};
use config::{BootstrapManifest, ClusterFile, NodeBundle, NodeSection};
use leader_preference::ChosenLeader;
use parking_lot::Mutex;
use registry::Backend;
use reports::LastContact;
use std::{collections::BTreeMap, sync::Arc};
use tokio::task::JoinSet;

pub struct Fleet {
    cluster: RaftNode,
    readiness: Arc<Readiness>,
    drills: Arc<DrillRunner>,
    file: ClusterFile,
    bootstrap: BootstrapManifest,
    own_certificate: net::Fingerprint,
    queries: QueryCounts,
    state: Mutex<FleetState>,
}

struct FleetState {
    query_rates: QueryRates,
    load_rates: LoadRates,
    contacts: BTreeMap<u64, LastContact>,
    chosen_leader: Option<ChosenLeader>,
}

impl Fleet {
    pub fn start(
        tasks: &mut JoinSet<()>,
        file: &ClusterFile,
        bundle: &NodeBundle,
        jobs: &Jobs,
        drills: &Arc<DrillRunner>,
        queries: QueryCounts,
    ) -> Arc<Fleet> {
        let query_rates = QueryRates::new(queries.metrics.clone());
        let load_rates = LoadRates::new(jobs.cluster.counters().cloned().unwrap_or_default());
        let fleet = Arc::new(Fleet {
            cluster: jobs.cluster.clone(),
            readiness: jobs.readiness.clone(),
            drills: drills.clone(),
            file: file.clone(),
            bootstrap: bundle.manifest.clone(),
            own_certificate: net::Fingerprint::of(bundle.credentials.certificate()),
            queries,
            state: Mutex::new(FleetState {
                query_rates,
                load_rates,
                contacts: BTreeMap::new(),
                chosen_leader: None,
            }),
        });
        fleet.cluster.set_drained(fleet.readiness.drain.is_on());

        let dir = bundle.dir.join(&file.repository.name);
        tasks.spawn(resources::watch_disk_space(dir, fleet.readiness.clone()));
        tasks.spawn(fleet.clone().monitor(jobs.job_registry.clone()));
        if fleet.section().role.holds_keys() {
            tasks.spawn(fleet.clone().finish_renewals(jobs.clone()));
        }
        if fleet.section().placement.prefer_leader {
            tasks.spawn(fleet.clone().reclaim_leadership(jobs.job_registry.clone()));
        }
        fleet
    }

    fn section(&self) -> &NodeSection {
        &self.file.nodes[&self.cluster.id()]
    }
}
