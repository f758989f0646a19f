//! Opens EPP.

use super::{context::ServerContext, listener::seconds};
use crate::fatal_error::NodeResult;
use config::TlsService;
use epp::EppService;
use net::Service;
use registry::{Backend, view::ViewCache};
use std::{sync::Arc, thread::available_parallelism, time::Duration};
use tokio::task::JoinSet;

/// An `svID` has at most 64 characters (RFC 5730). " node " takes 6 of them, and the node's number up to 20.
const CLUSTER_NAME_CHARS_MAX: usize = 64 - 6 - 20;

/// Starts EPP, if the node has an address and a certificate for it.
pub async fn open(
    tasks: &mut JoinSet<()>,
    context: &ServerContext<'_>,
    service: &Arc<EppService>,
) -> NodeResult {
    let Some(address) = context.section().addresses.epp else { return Ok(()) };
    let Some(certificate) = context.certificates.get(TlsService::Epp) else { return Ok(()) };

    let listener = context.listen(Service::Epp, address).await?;
    let tls = certificate.epp.clone();
    let cluster = context.jobs.cluster.clone();
    tasks.spawn(epp::serve(listener, tls, context.shutdown.clone(), cluster, service.clone()));
    Ok(())
}

/// What all EPP sessions of this node share.
pub fn service(context: &ServerContext<'_>) -> EppService {
    let ServerContext { file, node, jobs, deps, .. } = *context;
    let limits = file.memory_budget(node).limits.epp;

    let name = if file.repository.sandbox {
        server_id(&format!("Sandbox: {}", file.name), node)
    } else {
        server_id(&file.name, node)
    };

    // Hashing passwords is slow by design. With half of the cores, many logins at once can't stop all commands.
    let cores = available_parallelism().map_or(1, usize::from);
    let password_workers = cores.div_ceil(2);

    let local_checks_age = context.section().local_checks_ms.map(|ms| Duration::from_millis(ms.into()));
    let cluster = jobs.cluster.clone();

    EppService {
        name,
        svtrids: deps.services.svtrids.clone(),
        keys: deps.services.keys.clone(),
        passwords: epp::PasswordPool::new(password_workers),
        login_throttle: epp::EppLoginThrottle::default(),
        failed_logins: epp::FailedLogins::default(),
        authinfo_throttle: epp::AuthInfoThrottle::default(),
        sessions: jobs.epp_sessions.clone(),
        frame_budget: epp::FrameBudget::new(limits.frames_mib as usize * 1024 * 1024),
        scheduler: deps.services.scheduler.clone(),
        clock: Arc::new(move || cluster.now()),
        metrics: deps.metrics.clone(),
        command_log: deps.command_log.clone(),
        cache: ViewCache::default(),
        local_checks: local_checks_age.map(epp::LocalChecks::new),
        limits: epp::SessionLimits {
            login: seconds(limits.login_s),
            idle: seconds(limits.service.idle_s),
            transfer: seconds(limits.service.answer_s),
            ..epp::SessionLimits::default()
        },
    }
}

/// Returns the `svID` of the greeting. A long name of the cluster is cut.
fn server_id(cluster: &str, node: u64) -> String {
    let name: String = cluster.chars().take(CLUSTER_NAME_CHARS_MAX).collect();
    format!("{name} node {node}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn server_id_fits_schema() {
        assert_eq!(server_id("dev", 1), "dev node 1");
        assert!(server_id(&"n".repeat(64), u64::MAX).chars().count() <= 64);
    }
}
