//! An edge with little memory. It joins the finished registry, follows the renewals, and is queried all the while.

use super::{ensure_equal, site::Site};
use crate::{
    child_process::ChildProcess,
    endpoints::{METRICS, RDAP},
    process_stats::Processes,
};
use serde_json::{Value, json};
use std::{
    error::Error,
    fs, io,
    net::SocketAddr,
    path::{Path, PathBuf},
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    thread::{self, JoinHandle, sleep},
    time::{Duration, Instant},
};
use tests::test_cluster::http;

const PORTS: [(&str, u16); 6] =
    [("raft", 7001), ("admin", 7091), ("metrics", METRICS), ("whois", 7043), ("das", 7044), ("rdap", RDAP)];
const CATCH_UP_TIMEOUT: Duration = Duration::from_hours(1);
const POLL_INTERVAL: Duration = Duration::from_millis(200);
const QUERY_INTERVAL: Duration = Duration::from_millis(2);
/// A large prime, so that consecutive queries are for distant names.
const QUERY_STRIDE: u64 = 1_000_003;

pub struct Edge {
    program: ChildProcess,
    folder: PathBuf,
    joined_s: f64,
    joined_mib: u64,
    is_done: Arc<AtomicBool>,
    queries: JoinHandle<Result<u64, String>>,
}

impl Edge {
    /// Adds the edge unless an interrupted run has done so, and waits until it answers.
    pub fn join(site: &mut Site, memory_mib: u32) -> Result<Edge, Box<dyn Error>> {
        let folder = site.dev.data_dir.with_extension("edge");
        if !folder.exists() {
            let id = edge_id(site);
            prepare(site, &folder, id, memory_mib)?;
        }

        let started = Instant::now();
        let metrics = site.dev.endpoints.node(edge_id(site), METRICS)?;
        let program = ChildProcess::start_node("", &folder, edge_id(site), metrics, &folder.join("log"))?;

        let is_done = Arc::new(AtomicBool::new(false));
        let rdap = site.dev.endpoints.node(edge_id(site), RDAP)?;
        let names = site.population.names;
        let queries = thread::spawn({
            let is_done = is_done.clone();
            move || query_until(rdap, names, &is_done)
        });
        let joined_s = started.elapsed().as_secs_f64();
        Ok(Edge { joined_mib: peak_mib(&program), program, folder, joined_s, is_done, queries })
    }

    /// Compares the edge's digest with the voter's, and removes the edge. Returns its figures.
    pub fn finish(mut self, site: &mut Site) -> Result<Value, Box<dyn Error>> {
        let started = Instant::now();
        while !has_equal_digest(site)? {
            self.program.ensure_running()?;
            ensure_equal("the digests are equal in time", started.elapsed() < CATCH_UP_TIMEOUT, true)?;
            sleep(POLL_INTERVAL);
        }

        self.is_done.store(true, Ordering::Relaxed);
        let queries = self.queries.join().map_err(|_| "the thread of the queries failed")??;
        let figures = json!({
            "snapshots": count_snapshots(&self.folder)?,
            "joined_s": self.joined_s,
            "joined_mib": self.joined_mib,
            "peak_mib": peak_mib(&self.program),
            "queries": queries,
        });

        self.program.stop()?;
        site.admin(&format!("cluster remove-node {}", edge_id(site)))?;
        fs::remove_dir_all(&self.folder)?;
        Ok(figures)
    }
}

/// How many the edge in this folder has begun to receive since its start.
pub fn count_snapshots(folder: &Path) -> io::Result<usize> {
    Ok(fs::read_to_string(folder.join("log"))?.matches("receiving a snapshot").count())
}

fn edge_id(site: &Site) -> u16 {
    site.dev.endpoints.nodes + 1
}

/// `false` while the edge's digest is unknown. The command succeeds then too, because it insists only on voters.
fn has_equal_digest(site: &mut Site) -> Result<bool, Box<dyn Error>> {
    let (_, output) = site.try_admin("cluster status --digest --json")?;
    let report: Value = serde_json::from_reader(output).unwrap_or_default();
    let edge =
        report["members"].as_array().into_iter().flatten().find(|member| member["id"] == edge_id(site));
    // Below feature level 10, an edge has the whole state.
    let expected = report.get("public").unwrap_or(&report["majority"]);
    let digests = edge.and_then(|edge| edge["digest"].as_str()).zip(expected.as_str());
    let Some((found, expected)) = digests else { return Ok(false) };
    ensure_equal("the edge's digest", found, expected)?;
    Ok(true)
}

/// The edge gets a folder and a file of its own, because `dev` would refuse a file with another node.
pub fn prepare(site: &mut Site, folder: &Path, id: u16, memory_mib: u32) -> Result<(), Box<dyn Error>> {
    let data_dir = site.dev.data_dir.canonicalize()?;
    let config = data_dir.join("edge.toml");
    fs::copy(data_dir.join("cluster.toml"), &config)?;
    let mut line = format!("cluster add-node --role edge --config={}", config.display());
    for (service, port) in PORTS {
        line += &format!(" --{service}={}", site.dev.endpoints.node(id, port)?);
    }
    site.admin(&line)?;

    fs::create_dir(folder)?;
    let text = super::site::with_memory(&fs::read_to_string(config)?, id, memory_mib);
    fs::write(folder.join("cluster.toml"), text)?;
    let bundle = format!("node-{id}");
    Ok(fs::rename(data_dir.join(&bundle), folder.join(bundle))?)
}

/// Returns the number of queries. Each must find its domain.
fn query_until(rdap: SocketAddr, names: u64, is_done: &AtomicBool) -> Result<u64, String> {
    let mut count = 0;
    while !is_done.load(Ordering::Relaxed) {
        let name = format!("n{}.land", count * QUERY_STRIDE % names);
        match http(rdap, "GET", &format!("/domain/{name}")) {
            Ok((200, body)) if body.contains(&name) => count += 1,
            other => return Err(format!("the edge's answer for {name}: {other:?}")),
        }
        sleep(QUERY_INTERVAL);
    }
    Ok(count)
}

fn peak_mib(program: &ChildProcess) -> u64 {
    Processes::of([program.id()]).peak_memory() >> 20
}
