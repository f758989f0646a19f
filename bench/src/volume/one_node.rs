//! One voter with a copy of the aged registry on a volume.

use super::{
    Settings,
    device::Volume,
    loads::{Queries, Renewals, Sequence},
};
use crate::{
    child_process::{self, ChildProcess},
    endpoints::{EPP, Endpoints, METRICS, RDAP, TargetNodes},
    load::{self, LoadPlan, Target},
    national::site,
    process_stats::Processes,
    report::ReportRow,
};
use rustix::process::Signal;
use serde_json::{Value, json};
use std::{
    error::Error,
    fs::{self, File},
    io::{self, BufReader},
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::time::sleep;

const RENEWALS_PER_S: f64 = 300.0;
/// A memtable is flushed after a minute, so a crash at this time leaves nearly the most to replay.
const BEFORE_CRASH_S: f64 = 55.0;
/// Three flushes begin and end in this time.
const THREE_FLUSHES_S: f64 = 220.0;
const QUERIES_S: f64 = 10.0;
const SCRUB_TIMEOUT: Duration = Duration::from_mins(30);
const POLL_INTERVAL: Duration = Duration::from_millis(20);

pub struct OneNode<'s> {
    settings: &'s Settings,
    endpoints: Endpoints,
    /// The copy.
    data_dir: PathBuf,
    log: PathBuf,
    queried: Sequence,
    volume: Volume,
}

impl OneNode<'_> {
    pub fn new<'s>(settings: &'s Settings, aged: &Path) -> Result<OneNode<'s>, Box<dyn Error>> {
        let volume = Volume::create()?;
        let data_dir = volume.copy_in(aged)?;
        if let Some(memory_mib) = settings.memory_mib {
            let config = data_dir.join("cluster.toml");
            fs::write(&config, site::with_memory(&fs::read_to_string(&config)?, 1, memory_mib))?;
        }
        volume.limit(Some(settings.limits));

        let endpoints = Endpoints::new(settings.home.port_offset, 1, TargetNodes::All);
        let log = aged.with_extension("log");
        Ok(OneNode { settings, endpoints, data_dir, log, queried: Sequence::default(), volume })
    }

    /// Starts with a cached file, after a crash and a reboot, and after a stop and a reboot.
    pub async fn reboot(&self) -> Result<Value, Box<dyn Error>> {
        let (node, cached) = self.start()?;
        let cached_queries = [self.query(&node).await?, self.query(&node).await?];
        self.renew(&node, BEFORE_CRASH_S).await?;
        child_process::signal(node.id(), Signal::KILL);
        drop(node);

        self.volume.reboot()?;
        let sequential_read = self.read_state_file()?;
        self.volume.reboot()?;
        let (node, after_crash) = self.start()?;
        let queries = [self.query(&node).await?, self.query(&node).await?];
        let peak_mib = Processes::of([node.id()]).peak_memory() >> 20;
        node.stop()?;

        self.volume.reboot()?;
        let (node, after_stop) = self.start()?;
        node.stop()?;

        Ok(json!({
            "sequential_read": sequential_read,
            "start_cached": cached,
            "start_after_crash": after_crash,
            "start_after_stop": after_stop,
            "rdap_cached": cached_queries,
            "rdap_after_crash": queries,
            "peak_mib": peak_mib,
        }))
    }

    /// The file is cached and the node idle, so the volume's reads are those of the scrub.
    pub async fn scrub(&self) -> Result<Value, Box<dyn Error>> {
        let (mut node, start) = self.start()?;
        let began = Instant::now();
        while self.metric("namingo_state_scrub_completed_timestamp_seconds").await? == 0.0 {
            node.ensure_running()?;
            if began.elapsed() > SCRUB_TIMEOUT {
                return Err("the node has not finished its scrub in 30 minutes".into());
            }
            sleep(POLL_INTERVAL).await;
        }
        let scrub = json!({"seconds": began.elapsed().as_secs_f64(), "disk": self.volume.take_counts()});
        node.stop()?;
        Ok(json!({"start": start, "scrub": scrub}))
    }

    pub async fn flush(&self) -> Result<Value, Box<dyn Error>> {
        let (node, _) = self.start()?;
        let renewals = self.renew(&node, THREE_FLUSHES_S).await?;
        let flushes = self.metric("namingo_drain_seconds_count").await?;
        let flushes_s = self.metric("namingo_drain_seconds_sum").await?;
        node.stop()?;
        Ok(json!({"renewals": renewals, "flushes": flushes, "flushes_s": flushes_s}))
    }

    /// Waits until the node is ready, and returns what that took.
    fn start(&self) -> Result<(ChildProcess, Value), Box<dyn Error>> {
        let metrics = self.endpoints.node(1, METRICS)?;
        self.volume.take_counts();
        let began = Instant::now();
        let node = ChildProcess::start_node(&self.settings.wrapper, &self.data_dir, 1, metrics, &self.log)?;
        Ok((node, json!({"seconds": began.elapsed().as_secs_f64(), "disk": self.volume.take_counts()})))
    }

    /// What `dd bs=1M` takes.
    fn read_state_file(&self) -> Result<Value, Box<dyn Error>> {
        let mut paths = fs::read_dir(self.data_dir.join("node-1"))?.flatten();
        let file = paths.find_map(|entry| File::open(entry.path().join(storage::STATE_FILE)).ok());
        let file = file.ok_or("the node has no state file")?;
        let stored_mb = file.metadata()?.blocks() * 512 / 1_000_000;

        let began = Instant::now();
        io::copy(&mut BufReader::with_capacity(1 << 20, file), &mut io::sink())?;
        Ok(json!({"seconds": began.elapsed().as_secs_f64(), "stored_mb": stored_mb}))
    }

    async fn metric(&self, name: &str) -> Result<f64, Box<dyn Error>> {
        Ok(*self.endpoints.metric(name).await?.first().ok_or(format!("the node has no metric {name}"))?)
    }

    async fn query(&self, node: &ChildProcess) -> Result<Value, Box<dyn Error>> {
        let address = self.endpoints.node(1, RDAP)?;
        let queries =
            Queries { address, population: self.settings.population(), sequence: self.queried.clone() };
        let plan = LoadPlan { connections: 32, seconds: QUERIES_S, warm_up: 0.0, rate: None, threads: None };
        self.measure(queries, &plan, node).await
    }

    async fn renew(&self, node: &ChildProcess, seconds: f64) -> Result<Value, Box<dyn Error>> {
        let address = self.endpoints.node(1, EPP)?;
        let renewals =
            Renewals { address, population: self.settings.population(), sequence: Sequence::default() };
        let plan =
            LoadPlan { connections: 8, seconds, warm_up: 0.0, rate: Some(RENEWALS_PER_S), threads: Some(1) };
        self.measure(renewals, &plan, node).await
    }

    async fn measure(
        &self,
        target: impl Target,
        plan: &LoadPlan,
        node: &ChildProcess,
    ) -> Result<Value, Box<dyn Error>> {
        let measured = load::run(Arc::new(target), plan, &Processes::of([node.id()])).await?;
        let row = ReportRow::new("", &measured);
        if row.failures > 0 {
            return Err(format!("some commands have failed: {:?}", row.answers).into());
        }
        Ok(json!({
            "rate": row.rate,
            "p50_ms": row.p50_ms,
            "p99_ms": row.p99_ms,
            "longest_ms": row.longest_ms,
            "missed": row.missed,
            "disk": self.volume.take_counts(),
        }))
    }
}
