//! Measures a follower that returns by snapshot under load, because the log no longer has what it needs: the effect on
//! writes and on the leader's memory.
//!
//! One load runs all the time. The follower's process is stopped (SIGSTOP) until the leader has purged the entries that
//! it lacks, and then continues.

use crate::{
    child_process::signal,
    clients::epp::{Accounts, Epp, EppWorkload},
    create_registrars,
    dev_cluster::{DevCluster, DevClusterArgs},
    endpoints::{EPP, Endpoints, METRICS, TargetNodes},
    http_client,
    load::{self, LoadPlan, Recorder},
    load_subcommands::BenchResult,
    process_stats::{self, Processes},
    report::grouped,
    seed_domains::{Seeds, seed},
};
use rustix::process::Signal;
use serde::Serialize;
use std::{
    error::Error,
    fs,
    net::SocketAddr,
    path::Path,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::time::sleep;

/// The number of voters.
const NODES: u16 = 3;
/// Pause between two checks of the nodes.
const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// The follower has returned when it lacks fewer entries than this. Under load it always lacks some.
const CAUGHT_UP_LAG: u64 = 5000;

#[derive(Debug, clap::Args)]
pub struct Settings {
    #[command(flatten)]
    home: DevClusterArgs,
    #[command(flatten)]
    seeds: Seeds,
    #[command(flatten)]
    accounts: Accounts,
    /// Sessions that create domains, all on the leader
    #[arg(long, default_value_t = 32)]
    connections: u32,
    /// Creates per second [default: as many as possible]
    #[arg(long)]
    rate: Option<f64>,
    /// Seconds of load in total; the follower must return within this time
    #[arg(long, default_value_t = 120.0)]
    seconds: f64,
    /// Size of the kept log in MiB; a small one makes the follower fall behind it soon
    #[arg(long, default_value_t = 16)]
    log_keep_mib: u32,
    /// Page cache of the state file in MiB; a small one is already full before the transfer, so that the transfer's own
    /// memory shows
    #[arg(long, default_value_t = 128)]
    state_cache_mib: u32,
    /// Print JSON instead of text
    #[arg(long)]
    json: bool,
}

/// The results. Rates are creates per second.
#[derive(Debug, Serialize)]
struct Report {
    all_nodes_per_s: f64,
    one_stopped_per_s: f64,
    coming_back_per_s: f64,
    all_again_per_s: f64,
    failures: u64,
    /// The follower's last entry when it was stopped.
    had: u64,
    purged: u64,
    came_back_after_s: f64,
    leader_memory_before_bytes: u64,
    leader_memory_most_bytes: u64,
    elections: u64,
}

/// What happened when.
struct Timeline {
    stopped: Instant,
    continued: Instant,
    back: Instant,
    had: u64,
    purged: u64,
    memory_before: u64,
    memory_most: u64,
}

impl Settings {
    /// Seeds the registry, then stops and continues the follower.
    ///
    /// # Errors
    /// The registry doesn't start, or the follower doesn't return in time.
    pub async fn run(self) -> BenchResult {
        let (folder, _temporary) = self.home.folder()?;
        let start = || DevCluster::start(&folder, NODES, self.home.port_offset);
        let dev = start().await?;
        let accounts = create_registrars::ensure(&self.accounts, &folder)?;
        seed(&dev.endpoints, self.seeds, accounts.clone()).await?;
        dev.stop()?;

        let file = folder.join("cluster.toml");
        set(&file, "log_keep_mib", self.log_keep_mib)?;
        set(&file, "state_cache_mib", self.state_cache_mib)?;

        let dev = start().await?;
        let term = dev.endpoints.term().await?;
        let epp = dev.at(TargetNodes::Leader).addresses(EPP).await?;
        let epp = Arc::new(Epp::new(epp, accounts, self.seeds.thick, &EppWorkload::Create)?);
        epp.create_fixtures().await?;

        let plan = LoadPlan {
            connections: self.connections,
            seconds: self.seconds,
            warm_up: 0.0,
            rate: self.rate,
            threads: None,
        };
        let unwatched = Processes::default();
        let load = load::run(epp, &plan, &unwatched);
        let (measured, timeline) = tokio::join!(load, self.orchestrate(&dev));
        let record = measured?.record;
        let timeline = timeline?;

        let elections = dev.endpoints.term().await?.saturating_sub(term);
        dev.stop()?;
        Report::new(&record, &timeline, elections).print(self.json)
    }

    /// Stops the follower and continues it. Each phase takes at least a sixth of the time.
    async fn orchestrate(&self, dev: &DevCluster) -> Result<Timeline, Box<dyn Error>> {
        let until = Instant::now() + Duration::from_secs_f64(self.seconds);
        let part = Duration::from_secs_f64(self.seconds / 6.0);
        let [leader, follower] = [TargetNodes::Leader, TargetNodes::Follower].map(|at| dev.at(at));
        let leader = Node::at(&leader).await?;
        let follower = Node::at(&follower).await?;

        sleep(part).await;
        let had = follower.metric("namingo_raft_applied_index").await?;
        let paused = Paused::new(follower.process);
        let stopped = Instant::now();
        sleep(part).await;

        // The follower needs a snapshot only once the leader has purged entries that it lacks.
        let mut purged = leader.metric("namingo_raft_purged_index").await?;
        while purged <= had {
            if Instant::now() > until {
                return Err("the log still holds what the follower lacks: say more --seconds".into());
            }
            sleep(POLL_INTERVAL).await;
            purged = leader.metric("namingo_raft_purged_index").await?;
        }

        let memory_before = process_stats::memory(leader.process);
        drop(paused);
        let continued = Instant::now();
        let mut memory_most = memory_before;
        loop {
            sleep(POLL_INTERVAL).await;
            memory_most = memory_most.max(process_stats::memory(leader.process));
            let applied = follower.metric("namingo_raft_applied_index").await.unwrap_or(0);
            if applied + CAUGHT_UP_LAG > leader.metric("namingo_raft_applied_index").await? {
                break;
            }
            if Instant::now() > until {
                return Err("the follower is not back: say more --seconds".into());
            }
        }

        let back = Instant::now();
        Ok(Timeline { stopped, continued, back, had, purged, memory_before, memory_most })
    }
}

/// A running node.
struct Node {
    metrics: SocketAddr,
    process: u32,
}

impl Node {
    /// The only node of these endpoints.
    async fn at(endpoints: &Endpoints) -> Result<Node, Box<dyn Error>> {
        let metrics = endpoints.addresses(METRICS).await?[0];
        let process = process_stats::listener(metrics.port()).ok_or("a node's process can't be found")?;
        Ok(Node { metrics, process })
    }

    async fn metric(&self, name: &str) -> Result<u64, Box<dyn Error>> {
        let (_, metrics) = http_client::get(self.metrics, "/metrics").await?;
        let value = metrics.lines().find_map(|line| line.strip_prefix(name)?.trim().parse().ok());
        Ok(value.ok_or_else(|| format!("a node does not tell its {name}"))?)
    }
}

/// A process that is stopped until this is dropped.
struct Paused(u32);

impl Paused {
    fn new(process: u32) -> Paused {
        signal(process, Signal::STOP);
        Paused(process)
    }
}

impl Drop for Paused {
    fn drop(&mut self) {
        signal(self.0, Signal::CONT);
    }
}

/// Changes a number that is already in a cluster file.
fn set(file: &Path, key: &str, number: u32) -> BenchResult {
    let text = fs::read_to_string(file).map_err(|e| format!("{}: {e}", file.display()))?;
    let line = format!("{key} = {number}");
    let lines: Vec<&str> =
        text.lines().map(|old| if old.trim_start().starts_with(key) { &line } else { old }).collect();
    Ok(fs::write(file, lines.join("\n") + "\n")?)
}

impl Report {
    fn new(record: &Recorder, timeline: &Timeline, elections: u64) -> Report {
        Report {
            all_nodes_per_s: record.rate_between(None, Some(timeline.stopped)),
            one_stopped_per_s: record.rate_between(Some(timeline.stopped), Some(timeline.continued)),
            coming_back_per_s: record.rate_between(Some(timeline.continued), Some(timeline.back)),
            all_again_per_s: record.rate_between(Some(timeline.back), None),
            failures: record.failures(),
            had: timeline.had,
            purged: timeline.purged,
            came_back_after_s: (timeline.back - timeline.continued).as_secs_f64(),
            leader_memory_before_bytes: timeline.memory_before,
            leader_memory_most_bytes: timeline.memory_most,
            elections,
        }
    }

    fn print(&self, json: bool) -> BenchResult {
        if json {
            println!("{}", serde_json::to_string_pretty(self)?);
            return Ok(());
        }

        let mib = |bytes: u64| bytes >> 20;
        println!("A follower behind the purge point comes back by snapshot, under load");
        println!("  creates a second, all nodes up       {:.0}", self.all_nodes_per_s);
        println!("  the same, the follower stopped       {:.0}", self.one_stopped_per_s);
        println!("  the same, while it comes back        {:.0}", self.coming_back_per_s);
        println!("  the same, all nodes up again         {:.0}", self.all_again_per_s);
        println!("  failures, elections                  {}, {}", self.failures, self.elections);

        println!(
            "  it had entries up to {}, and the log of the leader began after {}",
            grouped(self.had),
            grouped(self.purged)
        );
        println!("  back after                           {:.1} s", self.came_back_after_s);
        println!(
            "  memory of the leader                 {} MiB before, {} MiB at most while it sent",
            mib(self.leader_memory_before_bytes),
            mib(self.leader_memory_most_bytes)
        );
        Ok(())
    }
}
