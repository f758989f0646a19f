//! Measures transfers of a large zone: how long one takes, how much memory the node needs for it, and how much it slows
//! down EPP. Creates and checks run at a steady rate, in turns alone and beside transfers.

use crate::{
    clients::epp::{self, Account, Accounts, Epp, EppWorkload},
    compare::Candidate,
    create_registrars::{self, admin},
    dev_cluster::{DevCluster, DevClusterArgs},
    dns_client::{self, ZoneTransferStats},
    endpoints::{DNS, EPP, TargetNodes},
    latency_percentiles::Samples,
    load::LoadPlan,
    load_subcommands::BenchResult,
    name_generator::Population,
    process_stats::{self, Processes},
    report::{self, ReportRow, ReportTable, grouped},
    seed_domains::{Seeds, seed},
    tld_setup::{self, PROVIDER},
};
use domain::tsig::Key;
use serde::Serialize;
use std::{
    cell::Cell,
    error::Error,
    net::SocketAddr,
    path::Path,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::{task::spawn_blocking, time::sleep};

/// Sessions for each kind of command.
const SESSIONS: u32 = 8;
/// Pause between two looks at the zone, and how long it may take to be published.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
const LIMIT: Duration = Duration::from_secs(1800);

#[derive(Debug, clap::Args)]
pub struct Settings {
    #[command(flatten)]
    home: DevClusterArgs,
    #[command(flatten)]
    accounts: Accounts,
    /// Delegations in the zone
    #[arg(long, default_value_t = 1_000_000, value_parser = clap::value_parser!(u64).range(1..=1 << 32))]
    names: u64,
    /// Voters; the leader gets all the work
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u16).range(1..=5))]
    nodes: u16,
    /// Creates per second, and as many checks
    #[arg(long, default_value_t = 100.0)]
    rate: f64,
    /// Slices of each kind
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u16).range(1..=1000))]
    slices: u16,
    /// Seconds of a slice
    #[arg(long, default_value_t = 10.0)]
    seconds: f64,
    /// Print JSON instead of text
    #[arg(long)]
    json: bool,
}

#[derive(Debug, Serialize)]
struct Report {
    delegations: u64,
    /// On an idle registry.
    transfer: ZoneTransferStats,
    memory_before_bytes: u64,
    memory_most_bytes: u64,
    /// Transfers beside creates and checks, one after the other.
    beside_epp_s: Vec<f64>,
    /// The same memory while those ran.
    beside_epp_memory_most_bytes: u64,
    epp: Vec<ReportTable>,
}

/// Takes the zone from one node.
struct Secondary {
    from: SocketAddr,
    key: Arc<Key>,
    /// The node's process.
    process: u32,
}

impl Settings {
    /// Fills the zone, waits until it is published, and measures.
    ///
    /// # Errors
    /// The registry doesn't start or can't be seeded, or a transfer fails.
    pub async fn run(self) -> BenchResult {
        let (folder, _temporary) = self.home.folder()?;
        let start = || DevCluster::start(&folder, self.nodes, self.home.port_offset);
        let dev = start().await?;
        let accounts = create_registrars::ensure(&self.accounts, &folder)?;
        seed(&dev.endpoints, Seeds { names: self.names, thick: true, own: false }, accounts.clone()).await?;
        tld_setup::publish(&folder, epp::tld(true))?;
        let secret = tld_setup::add_provider(&folder, &[])?;
        let delegations = published(&folder, self.names).await?;
        // memory that seeding used would hide that of a transfer
        dev.stop()?;
        let dev = start().await?;
        let from = dev.at(TargetNodes::Leader).addresses(DNS).await?[0];
        let process = process_stats::listener(from.port()).ok_or("the node's process can't be found")?;
        let secondary = Secondary { from, key: dns_client::key(PROVIDER, &secret)?, process };
        let report = self.measure(&dev, accounts, delegations, &secondary).await?;
        dev.stop()?;
        report.print(self.json)
    }

    async fn measure(
        &self,
        dev: &DevCluster,
        accounts: Vec<Account>,
        delegations: u64,
        secondary: &Secondary,
    ) -> Result<Report, Box<dyn Error>> {
        let memory_before_bytes = process_stats::memory(secondary.process);
        let (transfer, memory_most_bytes) =
            process_stats::memory_during(secondary.process, secondary.transfer()).await;
        let mut report = Report {
            delegations,
            transfer: transfer?,
            memory_before_bytes,
            memory_most_bytes,
            beside_epp_s: Vec::new(),
            beside_epp_memory_most_bytes: 0,
            epp: Vec::new(),
        };

        let commands = self.commands(dev, accounts).await?;
        let [mut alone, mut beside] = [(); 2].map(|()| [Vec::new(), Vec::new()]);
        for slice in 1..=self.slices {
            collect_rows(&mut alone, self.slice(&commands).await?);

            let is_over = Cell::new(false);
            let load = async {
                let rows = self.slice(&commands).await;
                is_over.set(true);
                rows
            };
            let both = async { tokio::join!(load, secondary.transfers(&is_over)) };
            let ((rows, transfers), memory) = process_stats::memory_during(secondary.process, both).await;
            collect_rows(&mut beside, rows?);
            report.beside_epp_s.extend(transfers?.iter().map(|transfer| transfer.seconds));
            report.beside_epp_memory_most_bytes = report.beside_epp_memory_most_bytes.max(memory);
            eprintln!("slice {slice} of {}", self.slices);
        }

        for ((command, alone), beside) in commands.iter().zip(&alone).zip(&beside) {
            let rows = vec![ReportRow::median("alone", alone), ReportRow::median("beside transfers", beside)];
            let title = format!("{}, {} a second", command.name(), self.rate);
            report.epp.push(ReportTable::compared(title, rows));
        }
        Ok(report)
    }

    /// What registrars do meanwhile.
    async fn commands(
        &self,
        dev: &DevCluster,
        accounts: Vec<Account>,
    ) -> Result<[Candidate; 2], Box<dyn Error>> {
        let addresses = dev.at(TargetNodes::Leader).addresses(EPP).await?;
        let command = |what, work| -> Result<Candidate, Box<dyn Error>> {
            let epp = Epp::new(addresses.clone(), accounts.clone(), true, &work)?;
            Ok(Candidate::new(what, epp, Processes::default()))
        };
        let population = Population { names: self.names, zipf: None, free: 0.0 };
        Ok([
            command("EPP create", EppWorkload::Create)?,
            command("EPP check", EppWorkload::Check(population))?,
        ])
    }

    async fn slice(&self, [create, check]: &[Candidate; 2]) -> Result<[ReportRow; 2], Box<dyn Error>> {
        let plan = LoadPlan {
            connections: SESSIONS,
            seconds: self.seconds,
            warm_up: 1.0,
            rate: Some(self.rate),
            threads: Some(1),
        };
        Ok(tokio::try_join!(create.slice(&plan), check.slice(&plan))?.into())
    }
}

impl Secondary {
    async fn transfer(&self) -> Result<ZoneTransferStats, Box<dyn Error>> {
        let from = self.from;
        let key = self.key.clone();
        Ok(spawn_blocking(move || dns_client::transfer(from, epp::tld(true), key)).await??)
    }

    /// One transfer after the other, until it is over.
    async fn transfers(&self, is_over: &Cell<bool>) -> Result<Vec<ZoneTransferStats>, Box<dyn Error>> {
        let mut transfers = Vec::new();
        while !is_over.get() {
            transfers.push(self.transfer().await?);
        }
        Ok(transfers)
    }
}

/// Adds the row of each command to the others of its kind.
fn collect_rows(all: &mut [Vec<ReportRow>; 2], rows: [ReportRow; 2]) {
    all.iter_mut().zip(rows).for_each(|(all, row)| all.push(row));
}

/// Waits until the zone is in service with this many delegations. Returns their number.
async fn published(data_dir: &Path, names: u64) -> Result<u64, Box<dyn Error>> {
    let started = Instant::now();
    loop {
        let zones: serde_json::Value =
            serde_json::from_str(&admin(data_dir, &["zone", "status", "--json"], "")?)?;
        let zone = zones.as_array().into_iter().flatten().find(|zone| zone["zone"] == epp::tld(true));
        let zone = zone.ok_or("the zone has no status")?;
        let delegations = zone["delegations"].as_u64().unwrap_or(0);
        if zone["serial"].is_u64() && delegations >= names {
            return Ok(delegations);
        }
        if started.elapsed() > LIMIT || zone["state"] == "held" {
            return Err(format!("the zone is not published: {zone}").into());
        }
        eprintln!("publishing: {} of {} names", grouped(delegations), grouped(names));
        sleep(POLL_INTERVAL).await;
    }
}

impl Report {
    fn print(&self, json: bool) -> BenchResult {
        if json {
            println!("{}", serde_json::to_string_pretty(self)?);
            return Ok(());
        }

        let transfer = &self.transfer;
        let mib = |bytes: u64| bytes >> 20;
        println!("A transfer of a zone with {} delegations (AXFR with TSIG)", grouped(self.delegations));
        println!("  time              {:.2} s", transfer.seconds);
        println!("  bytes             {}", grouped(transfer.octets));
        println!("  records           {}", grouped(transfer.records));
        println!(
            "  node's memory     {} MiB before, {} MiB at most",
            mib(self.memory_before_bytes),
            mib(self.memory_most_bytes)
        );

        let mut times = Samples::default();
        self.beside_epp_s.iter().for_each(|seconds| times.push(Duration::from_secs_f64(*seconds)));
        let times = times.percentiles();
        println!("{} transfers beside creates and checks", times.count);
        println!(
            "  time              median {:.2} s, longest {:.2} s",
            times.p50_ms / 1e3,
            times.worst_ms / 1e3
        );
        println!("  node's memory     {} MiB at most\n", mib(self.beside_epp_memory_most_bytes));
        Ok(report::print(&self.epp, false)?)
    }
}
