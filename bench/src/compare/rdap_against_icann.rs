//! RDAP: compares an edge with ICANN's server, which has the edge's own responses in its memory.

use super::{Candidate, take_turns};
use crate::{
    child_process::ChildProcess,
    clients::{PublicTarget, rdap::Rdap},
    dev_cluster::DevClusterArgs,
    endpoints::{METRICS, RDAP},
    http_client,
    load::{LoadPlan, Target},
    load_subcommands::BenchResult,
    name_generator::{self, label},
    national::{edge, jobs, population::Population, site::Site},
    process_stats::Processes,
    report::{self, ReportTable, grouped},
};
use serde_json::Value;
use std::{
    error::Error,
    fs,
    net::{SocketAddr, TcpListener},
    path::{Path, PathBuf},
    process::Command,
    time::{Duration, Instant},
};
use tokio::{runtime, time::sleep};

const EDGE: u16 = 2;
/// The distance between the names whose responses are compared.
const SAMPLE_STEP: usize = 100;
const READY_TIMEOUT: Duration = Duration::from_secs(600);
const POLL_INTERVAL: Duration = Duration::from_millis(50);

#[derive(Debug, clap::Args)]
pub struct Settings {
    /// Path of the program `rdap-srv`, from the crate `icann-rdap-srv`
    server: PathBuf,
    /// Domains, each with a registrant of its own
    #[arg(long, default_value_t = 100_000, value_parser = clap::value_parser!(u64).range(1000..=1_000_000))]
    names: u64,
    /// Slices of each side; a slice of ICANN's server and the next one of the edge are a pair
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u16).range(1..=1000))]
    slices: u16,
    #[command(flatten)]
    plan: LoadPlan,
    /// The edge's `memory_mib`
    #[arg(long, value_name = "MIB", default_value_t = 512)]
    edge_memory_mib: u32,
    /// Added to every port
    #[arg(long, default_value_t = 20_000, value_parser = clap::value_parser!(u16).range(..=57_000))]
    port_offset: u16,
    /// Print JSON instead of a table
    #[arg(long)]
    json: bool,
}

/// An RDAP server. It ends when this is dropped.
struct Server {
    program: ChildProcess,
    address: SocketAddr,
}

impl Server {
    fn processes(&self) -> Processes {
        Processes::of([self.program.id()])
    }
}

impl Settings {
    /// # Errors
    /// A program or a command fails, or the servers' responses differ.
    pub fn run(self) -> BenchResult {
        let program = self.server.canonicalize().map_err(|e| format!("{}: {e}", self.server.display()))?;
        let home = DevClusterArgs { data_dir: None, port_offset: self.port_offset };
        let (folder, _temporary) = home.folder()?;
        let responses = folder.with_file_name("responses");

        let mut site = self.seed(folder)?;
        let edge = self.start_edge(&mut site)?;

        // `Site` makes runtimes of its own, so the steps above can't run in this one.
        let runtime = runtime::Builder::new_current_thread().enable_all().build()?;
        runtime.block_on(site.dev.wait_scrubbed())?;
        let table = runtime.block_on(self.compare(&edge, &program, &responses))?;
        Ok(report::print(&[table], self.json)?)
    }

    fn seed(&self, folder: PathBuf) -> Result<Site, Box<dyn Error>> {
        eprintln!("importing {} names", grouped(self.names));
        let mut site = Site::start(folder, 1, self.port_offset, Population::queried(self.names))?;
        site.begin_step()?;
        jobs::set_up(&mut site)?;
        jobs::import(&mut site)?;
        jobs::publish(&mut site)?;
        // With a snapshot, the edge has the names in its state file, not in its memtable.
        site.purge_log()
    }

    fn start_edge(&self, site: &mut Site) -> Result<Server, Box<dyn Error>> {
        let folder = site.dev.data_dir.with_extension("edge");
        edge::prepare(site, &folder, EDGE, self.edge_memory_mib)?;

        let metrics = site.dev.endpoints.node(EDGE, METRICS)?;
        let program = ChildProcess::start_node("", &folder, EDGE, metrics, &folder.join("log"))?;
        Ok(Server { program, address: site.dev.endpoints.node(EDGE, RDAP)? })
    }

    async fn compare(
        &self,
        edge: &Server,
        program: &Path,
        responses: &Path,
    ) -> Result<ReportTable, Box<dyn Error>> {
        eprintln!("saving the edge's responses");
        let edge_client = self.client(edge, "");
        self.save_responses(&edge_client, responses).await?;

        eprintln!("loading them into {}", program.display());
        let icann = start_icann(program, responses).await?;
        let icann_client = self.client(&icann, "/rdap");
        self.check_sample(&icann_client, responses).await?;

        let bytes = edge_client.sample().await?.len();
        let candidates = [
            Candidate::new("icann-rdap-srv", icann_client, icann.processes()),
            Candidate::new("namingo edge", edge_client, edge.processes()),
        ];
        let turns = take_turns(&candidates, &self.plan, self.slices).await?;

        let title = format!(
            "RDAP, kept connections, responses of about {bytes} bytes; {} names, {} connections, {} slices of {} s each",
            grouped(self.names),
            self.plan.connections,
            self.slices,
            self.plan.seconds
        );
        let mut table = ReportTable::of_turns(title, &turns);
        let icann_mib = icann.processes().peak_memory() >> 20;
        let edge_mib = edge.processes().peak_memory() >> 20;
        table
            .notes
            .push(format!("peak memory: {icann_mib} MiB in icann-rdap-srv, {edge_mib} MiB in the edge"));
        Ok(table)
    }

    fn client(&self, server: &Server, base_path: &'static str) -> Rdap {
        let population = name_generator::Population { names: self.names, zipf: None, free: 0.0 };
        Rdap::with_accept(PublicTarget::new(vec![server.address], &population, "land"), base_path)
    }

    async fn save_responses(&self, edge: &Rdap, responses: &Path) -> BenchResult {
        fs::create_dir(responses)?;
        let mut connection = edge.connect(0).await?;
        for number in 0..self.names {
            fs::write(response_file(responses, number), connection.look_up(label(number)).await?)?;
        }
        Ok(())
    }

    async fn check_sample(&self, icann: &Rdap, responses: &Path) -> BenchResult {
        let mut connection = icann.connect(0).await?;
        for number in (0..self.names).step_by(SAMPLE_STEP) {
            let saved = fs::read(response_file(responses, number))?;
            ensure_same_json(&saved, connection.look_up(label(number)).await?)?;
        }
        Ok(())
    }
}

/// ICANN's server reads one response from each file that ends in `.json`.
fn response_file(responses: &Path, number: u64) -> PathBuf {
    responses.join(format!("{number}.json"))
}

/// Starts ICANN's server, and waits until it has read the responses.
async fn start_icann(program: &Path, responses: &Path) -> Result<Server, Box<dyn Error>> {
    let address = TcpListener::bind("127.0.0.1:0")?.local_addr()?;
    let mut command = Command::new(program);
    command
        .env("RDAP_SRV_LISTEN_ADDR", address.ip().to_string())
        .env("RDAP_SRV_LISTEN_PORT", address.port().to_string())
        .env("RDAP_SRV_STORAGE", "memory")
        .env("RDAP_SRV_DATA_DIR", responses)
        .env("RDAP_SRV_LOG", "error")
        .env("RDAP_SRV_AUTO_RELOAD", "false")
        // It would download IANA's registries.
        .env("RDAP_SRV_BOOTSTRAP", "false");
    let mut program = ChildProcess::start(&mut command, &responses.with_extension("log"))?;

    // It listens at once, but responds only after it has read all files.
    let started = Instant::now();
    while http_client::get(address, "/").await.is_err() {
        program.ensure_running()?;
        if started.elapsed() > READY_TIMEOUT {
            return Err(format!("ICANN's server at {address} is not ready").into());
        }
        sleep(POLL_INTERVAL).await;
    }
    Ok(Server { program, address })
}

fn ensure_same_json(edge: &[u8], icann: &[u8]) -> BenchResult {
    let edge = comparable(edge)?;
    let icann = comparable(icann)?;
    if edge != icann {
        return Err(format!("the responses differ\nthe edge: {edge}\nICANN's server: {icann}").into());
    }
    Ok(())
}

fn comparable(response: &[u8]) -> Result<Value, Box<dyn Error>> {
    let mut members: serde_json::Map<String, Value> = serde_json::from_slice(response)?;
    // ICANN's server rebuilds this list for each response, in random order, from the extensions that it knows.
    members.remove("rdapConformance");
    Ok(Value::Object(members))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn responses_may_differ_only_in_conformance_and_in_the_order_of_members() {
        let edge = br#"{"rdapConformance":["a","b"],"ldhName":"a.land","entities":[{"handle":"C1"}]}"#;
        let reordered = br#"{"entities":[{"handle":"C1"}],"ldhName":"a.land","rdapConformance":["b"]}"#;
        let shorter = br#"{"rdapConformance":["a","b"],"ldhName":"a.land","entities":[{}]}"#;
        ensure_same_json(edge, reordered).unwrap();
        assert!(ensure_same_json(edge, shorter).is_err());
    }
}
