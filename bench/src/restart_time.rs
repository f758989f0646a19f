//! Measures how long a registry takes to be ready again, after a clean stop and after a kill under load. Also measures
//! how much disk space a name needs.

use crate::{
    clients::epp::{Accounts, Epp, EppWorkload},
    create_registrars,
    dev_cluster::{DevCluster, DevClusterArgs},
    endpoints::EPP,
    load::{self, LoadPlan},
    load_subcommands::BenchResult,
    process_stats::Processes,
    report::grouped,
    seed_domains::{Seeds, seed},
    table_sizes::DiskUsage,
};
use serde::Serialize;
use std::sync::Arc;

#[derive(Debug, clap::Args)]
pub struct Settings {
    #[command(flatten)]
    home: DevClusterArgs,
    #[command(flatten)]
    seeds: Seeds,
    #[command(flatten)]
    accounts: Accounts,
    /// Voters
    #[arg(long, default_value_t = 1)]
    nodes: u16,
    /// Starts of each kind
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u16).range(1..=100))]
    rounds: u16,
    /// Seconds of creates at full speed before each kill
    #[arg(long, default_value_t = 5.0)]
    load_seconds: f64,
    /// Print JSON instead of text
    #[arg(long)]
    json: bool,
}

/// Seconds from starting the processes until `/readyz` is 200 on all nodes, memory, and files.
#[derive(Debug, Serialize)]
struct Report {
    nodes: u16,
    ready_after_stop_s: Vec<f64>,
    ready_after_kill_s: Vec<f64>,
    /// The highest peak memory of any process, under the loads before the kills.
    peak_memory_bytes: u64,
    /// The first node's disk usage, after seeding and a clean stop.
    disk: DiskUsage,
}

impl Settings {
    /// Seeds the registry, then measures starts after stops and after kills.
    ///
    /// # Errors
    /// The registry doesn't start or can't be seeded.
    pub async fn run(self) -> BenchResult {
        let (folder, _temporary) = self.home.folder()?;
        let start = || DevCluster::start(&folder, self.nodes, self.home.port_offset);
        let dev = start().await?;
        let accounts = create_registrars::ensure(&self.accounts, &folder)?;
        seed(&dev.endpoints, self.seeds, accounts.clone()).await?;
        dev.stop()?;

        let mut report = Report {
            nodes: self.nodes,
            ready_after_stop_s: Vec::new(),
            ready_after_kill_s: Vec::new(),
            peak_memory_bytes: 0,
            disk: DiskUsage::measure(&folder.join("node-1/main"))?,
        };

        for _ in 0..self.rounds {
            let dev = start().await?;
            report.ready_after_stop_s.push(dev.took.as_secs_f64());
            dev.stop()?;
        }

        for _ in 0..self.rounds {
            let dev = start().await?;
            let creates = Epp::new(
                dev.endpoints.addresses(EPP).await?,
                accounts.clone(),
                self.seeds.thick,
                &EppWorkload::Create,
            )?;
            let plan = LoadPlan {
                connections: 32,
                seconds: self.load_seconds,
                warm_up: 0.0,
                rate: None,
                threads: None,
            };
            load::run(Arc::new(creates), &plan, &Processes::default()).await?;
            report.peak_memory_bytes = report.peak_memory_bytes.max(dev.processes().peak_memory());
            dev.kill();

            let dev = start().await?;
            report.ready_after_kill_s.push(dev.took.as_secs_f64());
            dev.stop()?;
        }

        report.print(self.json)
    }
}

impl Report {
    fn print(&self, json: bool) -> BenchResult {
        if json {
            println!("{}", serde_json::to_string_pretty(self)?);
            return Ok(());
        }

        let list = |seconds: &[f64]| seconds.iter().map(|s| format!("{s:.2}")).collect::<Vec<_>>().join(", ");
        let domains = grouped(self.disk.domains);
        println!("{domains} domains; seconds until all of {} nodes are ready", self.nodes);
        println!("  after a clean stop        {}", list(&self.ready_after_stop_s));
        println!("  after a kill under load   {}", list(&self.ready_after_kill_s));
        println!("Memory of a process at most  {} MiB", self.peak_memory_bytes >> 20);

        let disk = &self.disk;
        println!("Disk of the first node");
        println!("  each, without journal     {:.0} bytes", disk.bytes_per_domain);
        println!("  each, its journal         {:.0} bytes", disk.journal_bytes_per_domain);
        println!("  state file {:>18}", grouped(disk.state_file));
        println!("  log file   {:>18}", grouped(disk.log_file));
        for table in disk.tables.iter().filter(|table| table.rows > 0) {
            println!(
                "  {:<20} {:>12} rows {:>15} bytes",
                table.name,
                grouped(table.rows),
                grouped(table.bytes)
            );
        }
        Ok(())
    }
}
