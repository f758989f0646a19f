//! Measures the rate of real creates while a registry grows, the memory of its nodes, and the disk space of a name.

use crate::{
    clients::epp::{Accounts, REAL_TLD, RealCreates, SharedObjects},
    create_registrars,
    dev_cluster::{DevCluster, DevClusterArgs},
    endpoints::{EPP, METRICS, TargetNodes},
    load_subcommands::BenchResult,
    process_stats::{self, Processes},
    real_registry,
    report::grouped,
    seed_domains,
    table_sizes::DiskUsage,
};
use serde::Serialize;
use std::{error::Error, time::Instant};

/// Names of the first step, with which the others are compared.
const FIRST_STEP: u64 = 35_000;

#[derive(Debug, clap::Args)]
pub struct Settings {
    #[command(flatten)]
    home: DevClusterArgs,
    /// Names at the end
    #[arg(long, default_value_t = 1_000_000, value_parser = clap::value_parser!(u64).range(1..=1 << 32))]
    names: u64,
    /// A step ends at each multiple of this; the first one has 35,000 names
    #[arg(long, default_value_t = 100_000, value_parser = clap::value_parser!(u64).range(1000..))]
    step: u64,
    /// Voters
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u16).range(1..=5))]
    nodes: u16,
    /// The nodes that get the sessions
    #[arg(long, value_enum, default_value_t = TargetNodes::All)]
    at: TargetNodes,
    /// Sessions of all nodes together
    #[arg(long, default_value_t = 32, value_parser = clap::value_parser!(u16).range(1..))]
    connections: u16,
    /// Number of registrars that share the sessions
    #[arg(long, default_value_t = real_registry::REGISTRARS, value_parser = clap::value_parser!(u16).range(1..=99))]
    registrars: u16,
    #[command(flatten)]
    objects: SharedObjects,
    /// Print JSON instead of text
    #[arg(long)]
    json: bool,
}

#[derive(Debug, Serialize)]
struct Report {
    title: String,
    steps: Vec<Step>,
    /// The rate of the last step, relative to the first.
    ratio: f64,
    /// Of each node.
    peak_memory_bytes: Vec<u64>,
    /// The first node's state file and its tables, divided by the names. Both include the journal.
    state_file_bytes_per_name: f64,
    table_bytes_per_name: f64,
    disk: DiskUsage,
    notes: Vec<String>,
}

#[derive(Debug, Serialize)]
struct Step {
    /// Names in the registry before and after the step.
    from: u64,
    to: u64,
    rate: f64,
    /// Processor time of all nodes for one create.
    server_cpu_us: f64,
    /// The highest peak memory of any node so far.
    peak_memory_bytes: u64,
}

impl Settings {
    /// Starts a registry, registers the names that it lacks, and stops it.
    ///
    /// # Errors
    /// The registry doesn't start, refuses a create, or has all names already.
    pub async fn run(self) -> BenchResult {
        let (folder, _temporary) = self.home.folder()?;
        let dev = DevCluster::start(&folder, self.nodes, self.home.port_offset).await?;
        let accounts = create_registrars::ensure(&Accounts { registrars: self.registrars }, &folder)?;
        real_registry::prepare(&dev, accounts.clone(), self.objects).await?;
        let addresses = dev.at(self.at).addresses(EPP).await?;
        let serving = addresses.len();
        let creates = RealCreates::new(addresses, accounts, self.objects)?;

        let term = dev.endpoints.term().await?;
        let steps = self.grow(&dev, &creates).await?;
        let (first, last) = steps.first().zip(steps.last()).ok_or("the registry has these names already")?;

        let ratio = last.rate / first.rate;
        let elections = format!("{} elections", dev.endpoints.term().await? - term);
        let notes = vec![real_registry::verify(&folder, &creates).await?, elections];
        let mut peak_memory_bytes = Vec::new();
        for node in 1..=self.nodes {
            let process = process_stats::listener(dev.endpoints.node(node, METRICS)?.port());
            peak_memory_bytes.push(Processes::of(process).peak_memory());
        }

        dev.stop()?;
        let disk = DiskUsage::measure(&folder.join("node-1/main"))?;

        let nodes = self.nodes;
        let connections = self.connections;
        let about = creates.description();
        let report = Report {
            title: format!(
                "EPP create over TLS, {nodes} voters, {connections} connections to {serving} of them, {about}"
            ),
            steps,
            ratio,
            peak_memory_bytes,
            state_file_bytes_per_name: disk.state_file as f64 / disk.domains.max(1) as f64,
            table_bytes_per_name: disk.bytes_per_domain + disk.journal_bytes_per_domain,
            disk,
            notes,
        };
        report.print(self.json)
    }

    async fn grow(&self, dev: &DevCluster, creates: &RealCreates) -> Result<Vec<Step>, Box<dyn Error>> {
        let missing = seed_domains::missing_labels(&dev.endpoints, REAL_TLD, self.names).await?;
        let mut pool = creates.pool(self.connections.into()).await?;
        let processes = dev.processes();
        let existing = self.names - missing.len() as u64;
        let cpu = || processes.time().ok_or("a node has ended");

        let mut steps = Vec::new();
        let mut from = existing;
        for to in step_ends(existing, self.names, self.step) {
            let labels = missing[(from - existing) as usize..(to - existing) as usize].to_vec();
            let started = Instant::now();
            let cpu_before = cpu()?;
            let count = labels.len() as f64;
            pool.register(labels).await?;

            let step = Step {
                from,
                to,
                rate: count / started.elapsed().as_secs_f64(),
                server_cpu_us: cpu()?.saturating_sub(cpu_before).as_secs_f64() * 1e6 / count,
                peak_memory_bytes: processes.peak_memory(),
            };
            eprintln!("{}", step.text());
            steps.push(step);
            from = to;
        }

        Ok(steps)
    }
}

/// The number of names after each step.
fn step_ends(existing: u64, names: u64, step: u64) -> Vec<u64> {
    let next = |end: &u64| (*end < names).then(|| names.min((*end + 1).next_multiple_of(step)));
    std::iter::successors((existing < names).then(|| names.min(existing + FIRST_STEP)), next).collect()
}

impl Step {
    fn text(&self) -> String {
        format!(
            "{:>11} to {:>11} names {:>8} a second {:>7.1} CPU us/op {:>6} MiB",
            grouped(self.from),
            grouped(self.to),
            grouped(self.rate.round() as u64),
            self.server_cpu_us,
            self.peak_memory_bytes >> 20
        )
    }
}

impl Report {
    fn print(&self, json: bool) -> BenchResult {
        if json {
            println!("{}", serde_json::to_string_pretty(self)?);
            return Ok(());
        }
        println!("{}\n", self.title);
        self.steps.iter().for_each(|step| println!("{}", step.text()));
        println!("\nlast step / first step: rate {:.3}", self.ratio);
        let memory: Vec<String> = self.peak_memory_bytes.iter().map(|bytes| grouped(bytes >> 20)).collect();
        println!("peak memory of each node: {} MiB", memory.join("; "));
        println!(
            "bytes for each name, journal included: {:.0} in the state file, {:.0} in its tables",
            self.state_file_bytes_per_name, self.table_bytes_per_name
        );
        for table in &self.disk.tables {
            let each = table.bytes as f64 / self.disk.domains.max(1) as f64;
            if each >= 0.5 {
                println!("  {:<28} {:>12} rows {each:>8.1}", table.name, grouped(table.rows));
            }
        }
        self.notes.iter().for_each(|note| println!("{note}"));
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn steps_end_at_multiples_after_the_first() {
        assert_eq!(step_ends(0, 250_000, 100_000), [35_000, 100_000, 200_000, 250_000]);
        assert_eq!(step_ends(100_000, 200_000, 100_000), [135_000, 200_000]);
        assert_eq!(step_ends(0, 10, 1000), [10]);
        assert!(step_ends(10, 10, 1000).is_empty());
    }
}
