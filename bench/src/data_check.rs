//! Measures the time and the memory of `data check`, at the rate to which a node limits it.

use crate::{
    clients::epp::{Accounts, SharedObjects},
    create_registrars::{self, admin},
    dev_cluster::{DevCluster, DevClusterArgs},
    endpoints::EPP,
    load_subcommands::BenchResult,
    process_stats, real_registry,
    report::grouped,
};
use operations::DataStatus;

#[derive(Debug, clap::Args)]
pub struct Settings {
    #[command(flatten)]
    home: DevClusterArgs,
    /// Number of names, with contacts, name servers and a price
    #[arg(long, default_value_t = 100_000)]
    names: u64,
    #[command(flatten)]
    objects: SharedObjects,
}

impl Settings {
    /// Seeds one voter, and checks it after a restart, when its cache is empty.
    ///
    /// # Errors
    /// The registry doesn't start or can't be seeded, or the check finds something.
    pub async fn run(self) -> BenchResult {
        let (folder, _temporary) = self.home.folder()?;
        let start = || DevCluster::start(&folder, 1, self.home.port_offset);
        let dev = start().await?;
        let accounts =
            create_registrars::ensure(&Accounts { registrars: real_registry::REGISTRARS }, &folder)?;
        let creates = real_registry::prepare(&dev, accounts, self.objects).await?;
        real_registry::seed(&dev, &creates, self.names).await?;
        real_registry::verify(&folder, &creates).await?;
        dev.stop()?;

        let dev = start().await?;
        dev.wait_scrubbed().await?;
        let port = dev.endpoints.addresses(EPP).await?.first().map(|address| address.port());
        let node = port.and_then(process_stats::listener).ok_or("the node's process was not found")?;
        let before = process_stats::memory(node);
        let check = tokio::task::spawn_blocking(move || {
            admin(&folder, &["data", "check", "--json"], "").map_err(|error| error.to_string())
        });
        let (output, highest) = process_stats::memory_during(node, check).await;
        let status: DataStatus = serde_json::from_str(&output??)?;
        dev.stop()?;

        let last = status.last.ok_or("the check has no result")?;
        println!("{} names, {} rows read", grouped(self.names), grouped(last.rows));
        println!("  the check, with its pauses        {:.1} s", last.took_ms as f64 / 1000.0);
        println!("  the node's memory before          {} MiB", before >> 20);
        println!("  its highest, with the page cache  {} MiB", highest >> 20);
        Ok(())
    }
}
