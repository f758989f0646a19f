//! The edge of `namingo-node dev --partitions`, which answers for several clusters.

use crate::{
    clients::{das, epp::Accounts},
    create_registrars,
    dev_cluster::DevCluster,
    endpoints::{DAS, Endpoints, TargetNodes},
    http_client,
    name_generator::label,
    seed_domains::{Seeds, seed_tld},
};
use std::{
    error::Error,
    net::SocketAddr,
    time::{Duration, Instant},
};
use tokio::time::sleep;

/// The TLDs of each partition: without contacts, and with them.
const TLDS: [[&str; 2]; 3] = [["example", "test"], ["example2", "test2"], ["example3", "test3"]];
/// Distance between the ports of two partitions.
const PORT_STEP: u16 = 3;
/// The edge has the ports of this node.
const EDGE: u16 = 4;
const STATUS: u16 = 7099;
const READY_TIMEOUT: Duration = Duration::from_secs(300);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// One TLD of each partition.
pub fn tlds(partitions: u16, thick: bool) -> Vec<&'static str> {
    TLDS.iter().take(partitions.into()).map(|tlds| tlds[usize::from(thick)]).collect()
}

/// The address of one of the edge's services. `port` is that of the first node.
///
/// # Errors
/// The port offset is too large.
pub fn address(dev: &DevCluster, port: u16) -> Result<SocketAddr, String> {
    dev.endpoints.node(EDGE, port)
}

/// Registers the names in each partition, and waits until the edge has them all.
///
/// # Errors
/// A partition or the edge doesn't become ready, or a name can't be registered.
pub async fn seed(
    dev: &DevCluster,
    partitions: u16,
    seeds: Seeds,
    accounts: &Accounts,
) -> Result<(), Box<dyn Error>> {
    let status = address(dev, STATUS)?;
    let das = address(dev, DAS)?;
    let labels: Vec<_> = (0..seeds.names).map(label).collect();

    for (number, tld) in (1..=partitions).zip(tlds(partitions, seeds.thick)) {
        let port_offset = dev.endpoints.port_offset + PORT_STEP * (number - 1);
        let voters = Endpoints::new(port_offset, dev.endpoints.nodes, TargetNodes::All);
        let path = format!("/readyz/part{number}");
        wait_until(&format!("partition {number} is not ready"), async || {
            voters.is_ready().await
                && http_client::get(status, &path).await.is_ok_and(|(code, _)| code == 200)
        })
        .await?;

        let data_dir =
            if number == 1 { dev.data_dir.clone() } else { dev.data_dir.join(format!("partition-{number}")) };
        seed_tld(&voters, tld, seeds, create_registrars::ensure(accounts, &data_dir)?).await?;
        wait_until(&format!("the edge lacks names of .{tld}"), async || {
            das::find_available(das, tld, &labels).await.is_ok_and(|free| free.is_empty())
        })
        .await?;
    }

    Ok(())
}

async fn wait_until(otherwise: &str, is_done: impl AsyncFn() -> bool) -> Result<(), Box<dyn Error>> {
    let started = Instant::now();
    while !is_done().await {
        if started.elapsed() > READY_TIMEOUT {
            return Err(otherwise.into());
        }
        sleep(POLL_INTERVAL).await;
    }
    Ok(())
}
