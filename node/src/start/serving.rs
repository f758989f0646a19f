//! The last step of the start: a node waits until it is ready, and only then opens its ports for clients. If it finds no
//! leader, it opens WHOIS, DAS and RDAP meanwhile.

use super::{
    context::StartContext,
    join::{CatchUp, bootstrap_or_join, catch_up, wait_until_current},
    old_level,
};
use crate::{
    demo,
    dev_mode::{self, DevMode},
    fatal_error::{FatalError, NodeResult},
    jobs::Jobs,
    process::systemd,
    public_settings,
    servers::public::{QueryServers, ServerDependencies, Servers},
};
use net::Shutdown;
use std::{future::pending, pin::pin, time::Instant};
use storage::Read;

/// Joins the cluster, catches up, and then serves clients. Completes only if the node fails, and returns why.
///
/// It leaves the open servers in `servers`, so that the caller can wait for them after it has dropped this future.
/// `began` is when the start began.
pub async fn join_and_serve(
    context: &StartContext<'_>,
    jobs: &Jobs,
    dependencies: ServerDependencies,
    shutdown: &Shutdown,
    servers: &mut Option<Servers>,
    began: Instant,
) -> FatalError {
    let servers = match open_when_ready(context, jobs, dependencies, shutdown, servers).await {
        Ok(servers) => servers,
        Err(error) => return error,
    };
    public_settings::log_ignored_keys(&jobs.cluster.store().view(), context.file, context.dev_mode);
    report_ready(jobs, began);

    // A partition has no public servers of its own. It lets those of the edge answer, and never returns from here.
    if let Some(member) = context.partition {
        member.follow(&jobs.cluster).await;
    }
    servers.wait_for_failure().await
}

/// Joins the cluster, and opens each service as soon as the node's data is good enough for it.
async fn open_when_ready<'s>(
    context: &StartContext<'_>,
    jobs: &Jobs,
    mut dependencies: ServerDependencies,
    shutdown: &Shutdown,
    servers: &'s mut Option<Servers>,
) -> Result<&'s mut Servers, FatalError> {
    let StartContext { file, bundle, dev_mode, .. } = *context;
    let is_new = jobs.cluster.store().view().header().is_new();
    bootstrap_or_join(&jobs.cluster, bundle, &context.section().addresses.raft).await?;
    let progress = catch_up(&jobs.cluster).await;
    old_level::wait_until_raised(jobs).await?;

    // Old data may have credentials that were revoked since, so registrars and staff must wait. An edge serves neither.
    let is_waiting = progress == CatchUp::Stalled && !context.is_edge();
    let opens_early = is_waiting && !dev_mode.is_alone();
    let become_ready = async {
        if is_waiting {
            wait_until_current(&jobs.cluster).await;
        }
        prepare_data(context, jobs, is_new).await
    };
    let mut become_ready = pin!(become_ready);
    if !opens_early {
        become_ready.as_mut().await?;
    }
    if dev_mode.is_alone() {
        dev_mode::request_stop();
        return pending().await;
    }

    let QueryServers { servers: opened, certificates } =
        Servers::open_own_queries(file, bundle.node, jobs, &mut dependencies, shutdown).await?;
    let servers = servers.insert(opened);
    if opens_early {
        jobs.readiness.set_serving_queries();
        tokio::select! {
            biased;
            failure = servers.wait_for_failure() => return Err(failure),
            ready = become_ready => ready?,
        }
    }

    if !context.is_edge() {
        servers.open_others(file, bundle.node, jobs, &dependencies, &certificates, shutdown).await?;
    }
    Ok(servers)
}

/// Waits until a node that has caught up has all that it needs to serve clients. `is_new`: it has started without data.
async fn prepare_data(context: &StartContext<'_>, jobs: &Jobs, is_new: bool) -> NodeResult {
    if !context.is_edge() {
        // Only a current state says which keys are necessary, and sealing contacts needs those keys.
        jobs.key_ring.ensure_complete().await?;
        jobs.reseal_migrated().await?;
    }

    // An edge has no history, so at a later start it couldn't tell that the user has deleted the last domain of the data.
    if context.dev_mode != DevMode::Off && (is_new || !context.is_edge()) {
        demo::wait_until_seeded(jobs).await;
    }
    Ok(())
}

/// Tells load balancers, the log and systemd that the ports are open.
fn report_ready(jobs: &Jobs, began: Instant) {
    jobs.readiness.set_serving(true);
    tracing::info!(node = jobs.cluster.id(), took_ms = began.elapsed().as_millis(), "ready");
    systemd::report_started("serving");
}
