//! Dispatches the requests of other nodes that are not about consensus.

use crate::{
    certificates::ChallengeExchange,
    command_log_search::{self, COMMAND_SEARCH_REQUEST},
    doctor::{OBSERVATION_REQUEST, Observer},
    drills::{DRILL_REQUEST, DrillRunner},
    epp_connections::{self, EPP_SESSIONS_REQUEST},
    fleet::{Fleet, LOAD_REQUEST, ORDER_REQUEST, TRACE_REQUEST, TRAFFIC_REQUEST},
    jobs::{
        Jobs,
        cluster_job_status::{JOB_STATUS_REQUEST, job_status},
        monthly_figures::{COUNTERS_REQUEST, counters_page},
    },
};
use raft::RequestHandler;
use registry::Backend;
use std::sync::Arc;
use zeroize::Zeroizing;

/// The requests that an edge gets. None has private data, unlike a search of the command log or a sealing key.
const REQUESTS_TO_EDGES: &[u8] = &[
    COUNTERS_REQUEST,
    DRILL_REQUEST,
    JOB_STATUS_REQUEST,
    OBSERVATION_REQUEST,
    ORDER_REQUEST,
    TRACE_REQUEST,
    TRAFFIC_REQUEST,
    raft::EDGE_REQUEST,
    raft::HEALTH_REQUEST,
];

/// Starts to answer other nodes.
pub fn register_handler(
    jobs: &Jobs,
    drills: &Arc<DrillRunner>,
    challenges: &ChallengeExchange,
    observer: &Arc<Observer>,
    fleet: &Arc<Fleet>,
) {
    let challenges = challenges.clone();
    let observer = observer.clone();
    let fleet = fleet.clone();
    let key_ring = jobs.key_ring.clone();
    let drills = drills.clone();
    let job_registry = jobs.job_registry.clone();
    let epp_sessions = jobs.epp_sessions.clone();
    let node = jobs.cluster.id();
    let counters = jobs.cluster.counters().cloned().unwrap_or_default();
    let svtrids = jobs.svtrids.clone();
    let store = jobs.cluster.store().clone();

    let handler: RequestHandler = Arc::new(move |from, role, request| {
        if request.first() == Some(&COUNTERS_REQUEST) {
            let page = counters_page(&counters, &store.view(), &svtrids, &request);
            return Box::pin(std::future::ready(Ok(page)));
        }

        let key_ring = key_ring.clone();
        let drills = drills.clone();
        let command_log = observer.command_log.clone();
        let observer = observer.clone();
        let challenges = challenges.clone();
        let job_registry = job_registry.clone();
        let epp_sessions = epp_sessions.clone();
        let fleet = fleet.clone();
        Box::pin(async move {
            match request.first() {
                Some(&EPP_SESSIONS_REQUEST) => {
                    Ok(epp_connections::handle_request(&epp_sessions, node, &request))
                }
                Some(&COMMAND_SEARCH_REQUEST) => {
                    Ok(command_log_search::handle_request(command_log, node, &request).await?)
                }
                Some(&DRILL_REQUEST) => Ok(drills.handle_request(from, role, &request).await?),
                Some(&raft::EDGE_REQUEST) => challenges.handle_request(from, role, &request),
                Some(&raft::HEALTH_REQUEST) => Ok(fleet.handle_health_request(role, &request)?),
                Some(&ORDER_REQUEST) => Ok(fleet.handle_order(&request).await?),
                Some(&TRACE_REQUEST) => Ok(fleet.handle_trace_request(&request).await?),
                Some(&TRAFFIC_REQUEST) => Ok(fleet.handle_traffic_request(role)),
                Some(&LOAD_REQUEST) => Ok(fleet.handle_load_request(&request)?),
                Some(&OBSERVATION_REQUEST) => Ok(observer.handle_request(&request).await?),
                Some(&JOB_STATUS_REQUEST) => Ok(job_status(&job_registry)),
                _ => Ok(key_ring.handle_request(from, role, Zeroizing::new(request)).await?),
            }
        })
    });

    jobs.cluster.allow_requests_to_edges(REQUESTS_TO_EDGES);
    jobs.cluster.serve_repairs(jobs.svtrids.clone());
    jobs.cluster.set_request_handler(handler);
}
