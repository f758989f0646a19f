//! Makes a disk or the network of three voters half work, and measures how long writes stop at the healthy ones. Each
//! node has a network namespace. Node 1 leads when a case begins.

mod cases;
mod etcd;
mod host_names;
mod slow_disk;
mod voters;
mod writers;

use crate::load_subcommands::BenchResult;
use cases::Case;
use std::{
    path::PathBuf,
    thread::sleep,
    time::{Duration, Instant},
};
use voters::Voters;

const VOTERS: [u64; 3] = [1, 2, 3];
/// How long writes run before a fault, and on slow disks before the leader changes.
const LEAD_IN: Duration = Duration::from_secs(3);

#[derive(Debug, clap::Args)]
pub struct Settings {
    /// What goes wrong. Each case gets a new cluster
    #[arg(value_enum, required = true)]
    cases: Vec<Case>,
    /// Seconds for which each fault is watched
    #[arg(long, default_value_t = 45)]
    seconds: u64,
    /// The delay of each sync on a slow disk
    #[arg(long, default_value_t = 200, value_parser = clap::value_parser!(u64).range(1..=60_000))]
    sync_ms: u64,
    /// Repeat the cases with slow disks on three members of etcd
    #[arg(long)]
    etcd: bool,
    /// The timing of failover
    #[arg(long, default_value = "region", value_parser = ["region", "continent"])]
    profile: String,
    /// Give the sick node prefer_leader, with 10 s in place of its delay of a minute
    #[arg(long)]
    prefer_leader: bool,
    /// Directory with the programs of an earlier release, which bootstraps the cluster
    #[arg(long, value_name = "DIR")]
    old: Option<PathBuf>,
    /// The nodes that keep running that release
    #[arg(long, value_enum, default_value = "all", requires = "old")]
    old_on: Nodes,
    /// Domains of the import
    #[arg(long, default_value_t = 500_000)]
    names: u64,
    /// Seconds of the overload
    #[arg(long, default_value_t = 600)]
    overload_seconds: u64,
    /// Directory that gets the logs of the nodes
    #[arg(long, value_name = "DIR")]
    logs: Option<PathBuf>,
}

#[derive(Clone, Copy, Debug, clap::ValueEnum)]
enum Nodes {
    Sick,
    Others,
    All,
}

impl Settings {
    /// # Errors
    /// This user may not make network namespaces, or strace or etcd is missing.
    pub fn run(self) -> BenchResult {
        for &case in &self.cases {
            println!("== {}", case.name());
            self.measure(case)?;
            if self.etcd && !case.slow_nodes().is_empty() {
                etcd::measure(case, &self)?;
            }
        }
        Ok(())
    }

    fn measure(&self, case: Case) -> BenchResult {
        let mut voters = Voters::start(case, self)?;
        let command = case.prepare(&mut voters, self)?;
        let writers = voters.start_writers(case)?;
        let slow_disks = voters.delay_syncs(case.slow_nodes(), self.sync_delay())?;
        sleep(LEAD_IN);

        let (term_before, leader_before) = voters.term_with_leader(case);
        let began = Instant::now();
        let hung_disks = case.inject(&mut voters, &command, self)?;
        if !case.is_load() {
            self.watch_from(began);
        }

        let (term, leader) = voters.term_with_leader(case);
        println!("registry: {}", writers.report(began));
        println!(
            "elections: {}; the leader was {leader_before}, and is {leader}",
            term.saturating_sub(term_before)
        );
        voters.print_health(case);

        drop((slow_disks, hung_disks));
        self.logs.as_ref().map_or(Ok(()), |dir| voters.save_logs(dir, case))
    }

    fn sync_delay(&self) -> Duration {
        Duration::from_millis(self.sync_ms)
    }

    fn watch_from(&self, began: Instant) {
        sleep(Duration::from_secs(self.seconds).saturating_sub(began.elapsed()));
    }
}
