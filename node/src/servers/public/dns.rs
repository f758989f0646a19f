//! Opens zone transfers, and the socket that notifies name servers of changes.

use super::context::ServerContext;
use crate::{
    fatal_error::{FatalError, NodeResult},
    jobs::zone::notify::notify,
};
use dns::{DnsContext, Notifier, ReplySocket};
use net::Service;
use std::{
    net::{Ipv4Addr, SocketAddr},
    sync::Arc,
};
use tokio::task::JoinSet;

pub async fn open(tasks: &mut JoinSet<()>, context: &ServerContext<'_>) -> NodeResult {
    let ServerContext { file, deps, .. } = *context;
    let section = context.section();
    let dns_context =
        Arc::new(DnsContext::new(deps.services.keys.clone(), &file.repository.name, &deps.metrics));

    if let Some(address) = section.addresses.dns {
        open_transfers(tasks, context, dns_context.clone(), address).await?;
        start_notifier(tasks, context, dns_context, address).await?;
    } else {
        // Only the leader notifies, so each node that may come to lead must be able to, even if it serves no zones.
        let any_address = SocketAddr::from((Ipv4Addr::UNSPECIFIED, 0));
        start_notifier(tasks, context, dns_context, any_address).await?;
    }
    Ok(())
}

async fn open_transfers(
    tasks: &mut JoinSet<()>,
    context: &ServerContext<'_>,
    dns_context: Arc<DnsContext>,
    address: SocketAddr,
) -> NodeResult {
    let listener = context.listen(Service::Dns, address).await?;
    let datagrams =
        ReplySocket::bind(address).await.map_err(|error| FatalError::bind("dns", address, &error))?;

    let cluster = context.jobs.cluster.clone();
    tasks.spawn(dns::serve(listener, datagrams, cluster, dns_context, context.shutdown.clone()));
    Ok(())
}

/// Sends NOTIFY from the IP address of `source`.
async fn start_notifier(
    tasks: &mut JoinSet<()>,
    context: &ServerContext<'_>,
    dns_context: Arc<DnsContext>,
    source: SocketAddr,
) -> NodeResult {
    let ServerContext { jobs, shutdown, .. } = *context;
    let secondaries = jobs.dns_checks.secondaries.clone();
    let notifier = Notifier::bind(secondaries, dns_context, source.ip())
        .await
        .map_err(|error| FatalError::bind("dns", source, &error))?;

    let cluster = jobs.cluster.clone();
    tasks.spawn(notify(notifier, cluster, jobs.job_registry.clone(), shutdown.clone()));
    Ok(())
}
