//! The registry of one version: a voter with a clock that stands still, and its edges.

use super::Figure;
use crate::{
    child_process::{self, ChildProcess},
    clients::epp::RealCreates,
    endpoints::{Endpoints, METRICS, TargetNodes},
    load_subcommands::BenchResult,
    national::{edge, jobs, population::Population, site::Site},
    process_stats::Processes,
};
use std::{
    error::Error,
    fs,
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
    thread::sleep,
    time::{Duration, Instant},
};

pub const FIRST_EDGE: u16 = 2;
const ROUND_TRIP_MS: u32 = 150;
const CATCH_UP_TIMEOUT: Duration = Duration::from_hours(1);
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// The unit of `st_blocks`.
const BLOCK_BYTES: u64 = 512;

pub struct Version {
    programs: PathBuf,
    edge_memory_mib: u32,
    edges: Vec<ChildProcess>,
    pub site: Site,
    /// `None` until the loads are prepared.
    pub creates: Option<RealCreates>,
    pub snapshots_during_flips: usize,
}

/// [`Site`] makes runtimes of its own, so the whole comparison can't run in one.
pub fn block_on<T>(work: impl Future<Output = Result<T, Box<dyn Error>>>) -> Result<T, Box<dyn Error>> {
    tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(work)
}

impl Version {
    /// Imports the names, and purges the log, so that an edge needs a snapshot.
    pub fn seed(
        programs: &Path,
        folder: PathBuf,
        port_offset: u16,
        population: Population,
        edge_memory_mib: u32,
    ) -> Result<Version, Box<dyn Error>> {
        eprintln!("importing {} names with {}", population.names, programs.display());
        child_process::use_programs(programs);
        let mut site = Site::start(folder, 1, port_offset, population)?;
        site.begin_step()?;
        jobs::set_up(&mut site)?;
        jobs::import(&mut site)?;
        jobs::publish(&mut site)?;
        jobs::open_accounts(&mut site)?;

        // The delay is the voter's, because `dev` refuses a file with the edges' sections.
        let heading = "\n[node.1]\n";
        let delayed = format!("{heading}simulated_delay_ms = {ROUND_TRIP_MS}\n");
        let site = site.purge_log()?.restart(|config| config.replace(heading, &delayed))?;
        block_on(site.dev.wait_scrubbed())?;

        let programs = programs.to_owned();
        Ok(Version {
            programs,
            edge_memory_mib,
            edges: Vec::new(),
            site,
            creates: None,
            snapshots_during_flips: 0,
        })
    }

    /// Makes all further commands use the programs of this version.
    pub fn select(&mut self) -> &mut Version {
        child_process::use_programs(&self.programs);
        self
    }

    fn next_id(&self) -> u16 {
        FIRST_EDGE + self.edges.len() as u16
    }

    fn edge_folder(&self, id: u16) -> PathBuf {
        self.site.dev.data_dir.with_extension(format!("edge-{id}"))
    }

    /// Returns the seconds from its start until it is ready.
    pub fn add_edge(&mut self) -> Figure {
        let id = self.next_id();
        let folder = self.edge_folder(id);
        edge::prepare(&mut self.site, &folder, id, self.edge_memory_mib)?;

        let metrics = self.site.dev.endpoints.node(id, METRICS)?;
        let began = Instant::now();
        self.edges.push(ChildProcess::start_node("", &folder, id, metrics, &folder.join("log"))?);
        Ok(began.elapsed().as_secs_f64())
    }

    pub fn remove_edges(&mut self) -> BenchResult {
        while let Some(program) = self.edges.pop() {
            program.stop()?;
            let id = self.next_id();
            self.site.admin(&format!("cluster remove-node {id}"))?;
        }
        Ok(())
    }

    /// Returns the seconds until the edges have all renewals.
    pub fn renew(&mut self) -> Figure {
        let began = Instant::now();
        jobs::renewals(&mut self.site)?;
        // The last grace periods end, so that the public data is as large as before.
        self.site.try_admin("clock advance 1mo")?;
        self.wait_for_edges()?;
        Ok(began.elapsed().as_secs_f64())
    }

    pub fn wait_for_edges(&self) -> BenchResult {
        let all = Endpoints::new(self.site.dev.endpoints.port_offset, self.next_id() - 1, TargetNodes::All);
        let applied = || block_on(all.metric("namingo_raft_applied_index"));
        let last = applied()?.into_iter().fold(0.0, f64::max);

        let began = Instant::now();
        while applied()?.into_iter().any(|index| index < last) {
            if began.elapsed() > CATCH_UP_TIMEOUT {
                return Err("the edges don't catch up".into());
            }
            sleep(POLL_INTERVAL);
        }
        Ok(())
    }

    /// How many the first edge has begun to receive.
    pub fn snapshots(&self) -> Result<usize, Box<dyn Error>> {
        Ok(edge::count_snapshots(&self.edge_folder(FIRST_EDGE))?)
    }

    pub fn edge_peak_mib(&self) -> f64 {
        mib(Processes::of(self.edges.iter().map(ChildProcess::id)).peak_memory())
    }

    pub fn edge_mib(&self) -> f64 {
        files_mib(&self.edge_folder(FIRST_EDGE), FIRST_EDGE)
    }

    /// The part of [`Version::edge_mib`] that is not log.
    pub fn edge_state_mib(&self) -> Figure {
        let folder = node_folder(&self.edge_folder(FIRST_EDGE), FIRST_EDGE);
        Ok(mib(fs::metadata(folder.join(storage::STATE_FILE))?.blocks() * BLOCK_BYTES))
    }

    pub fn voter_mib(&self) -> f64 {
        files_mib(&self.site.dev.data_dir, 1)
    }
}

fn node_folder(data_dir: &Path, node: u16) -> PathBuf {
    data_dir.join(format!("node-{node}/main"))
}

/// The space of a node's state and log. The state file is sparse, so its length says little.
fn files_mib(data_dir: &Path, node: u16) -> f64 {
    let files = test_support::files_below(&node_folder(data_dir, node));
    // The node may delete a segment of its log meanwhile.
    let found = files.iter().filter_map(|path| fs::metadata(path).ok());
    mib(found.map(|file| file.blocks() * BLOCK_BYTES).sum())
}

fn mib(bytes: u64) -> f64 {
    bytes as f64 / f64::from(1_u32 << 20)
}
