//! The last step of the start: a node waits until it is ready, and only then opens its ports for clients.

use super::{
    context::StartContext,
    join::{bootstrap_or_join, catch_up},
    old_level,
};
use crate::{
    demo,
    dev_mode::{self, DevMode},
    fatal_error::{FatalError, NodeResult},
    jobs::Jobs,
    process::systemd,
    servers::public::{ServerDependencies, Servers},
};
use net::Shutdown;
use std::time::Instant;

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
    let ready = become_ready(context, jobs).await;
    if let Err(error) = ready {
        return error;
    }
    if context.dev_mode.is_alone() {
        dev_mode::request_stop();
        return std::future::pending().await;
    }

    let opened = Servers::open(context.file, context.bundle.node, jobs, dependencies, shutdown).await;
    let servers = match opened {
        Ok(opened) => servers.insert(opened),
        Err(error) => return error,
    };
    report_ready(jobs, began);

    // A partition has no public servers of its own. It lets those of the edge answer, and never returns from here.
    if let Some(member) = context.partition {
        member.follow(&jobs.cluster).await;
    }
    servers.wait_for_failure().await
}

/// Joins the cluster, and waits until this node has all that it needs to serve clients.
async fn become_ready(context: &StartContext<'_>, jobs: &Jobs) -> NodeResult {
    let section = context.section();
    bootstrap_or_join(&jobs.cluster, context.bundle, &section.addresses.raft).await?;
    catch_up(&jobs.cluster, section.role).await;
    old_level::wait_until_raised(jobs).await?;

    // Only a current state says which keys are necessary, and sealing contacts needs those keys.
    jobs.key_ring.ensure_complete().await?;
    jobs.reseal_migrated().await?;

    if context.dev_mode != DevMode::Off {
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
