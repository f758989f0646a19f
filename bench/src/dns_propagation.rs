//! Measures how long it takes until a new name resolves: from the response to its create at a follower until real name
//! servers refer to the name's own servers.

use crate::{
    clients::epp::{self, Accounts, Epp, EppWorkload},
    dev_cluster::{DevCluster, DevClusterArgs},
    dns_client,
    endpoints::{DNS, EPP, TargetNodes},
    latency_percentiles::{Percentiles, Samples},
    load_subcommands::BenchResult,
    name_generator::created,
    secondary_name_servers::{KINDS, NameServer, NameServerKind, ZoneSource, free_addresses},
    tld_setup,
};
use serde::Serialize;
use std::{error::Error, net::SocketAddr, time::Duration};
use tokio::{
    task::JoinSet,
    time::{Instant, MissedTickBehavior, interval, timeout},
};

const NODES: u16 = 3;
/// How long a name server may take to have a name.
const LIMIT: Duration = Duration::from_secs(60);

#[derive(Debug, clap::Args)]
pub struct Settings {
    #[command(flatten)]
    home: DevClusterArgs,
    /// Names to create
    #[arg(long, default_value_t = 300, value_parser = clap::value_parser!(u32).range(1..=100_000))]
    creates: u32,
    /// Milliseconds between two creates
    #[arg(long, default_value_t = 170, value_parser = clap::value_parser!(u64).range(1..=60_000))]
    every_ms: u64,
    /// Print JSON instead of text
    #[arg(long)]
    json: bool,
}

#[derive(Debug, Serialize)]
struct Report {
    creates: u32,
    every_ms: u64,
    servers: Vec<Server>,
    /// Name servers that were not measured.
    not_installed: Vec<&'static str>,
}

/// Times from the response to a create until this name server refers to the name.
#[derive(Debug, Serialize)]
struct Server {
    name: &'static str,
    #[serde(flatten)]
    times: Percentiles,
}

/// Waits for names, each at one server: returns its place in the list, and the time.
type Waiting = JoinSet<Result<(usize, Duration), String>>;

impl Settings {
    /// Starts a registry and the name servers, creates names, and stops everything.
    ///
    /// # Errors
    /// Something doesn't start, no name server is installed, or one doesn't get a name in time.
    pub async fn run(self) -> BenchResult {
        let (installed, missing): (Vec<NameServerKind>, Vec<NameServerKind>) =
            KINDS.into_iter().partition(NameServerKind::is_installed);
        if installed.is_empty() {
            return Err("no name server is installed: apt-get install nsd knot bind9".into());
        }

        let (folder, _temporary) = self.home.folder()?;
        let dev = DevCluster::start(&folder, NODES, self.home.port_offset).await?;
        let mut servers = start(&installed, &dev)?;

        let measured = self.measure(&dev, &servers).await;
        // the reason why a name did not come
        servers.iter_mut().try_for_each(NameServer::ensure_running)?;
        let measured = measured?;

        drop(servers);
        dev.stop()?;

        let servers = installed.iter().zip(&measured);
        let report = Report {
            creates: self.creates,
            every_ms: self.every_ms,
            servers: servers
                .map(|(kind, times)| Server { name: kind.name, times: times.percentiles() })
                .collect(),
            not_installed: missing.iter().map(|kind| kind.name).collect(),
        };
        report.print(self.json)
    }

    /// The times of each server. The first name is not measured, because the servers take the whole zone with it.
    async fn measure(
        &self,
        dev: &DevCluster,
        servers: &[NameServer],
    ) -> Result<Vec<Samples>, Box<dyn Error>> {
        let follower = dev.at(TargetNodes::Follower).addresses(EPP).await?;
        let epp = Epp::new(follower, Accounts { registrars: 1 }.list(), true, &EppWorkload::Create)?;
        epp.create_fixtures().await?;
        let mut session = epp.session(0).await?;
        let mut create = epp.create_frame(0);

        let mut times: Vec<Samples> = servers.iter().map(|_| Samples::default()).collect();
        let run = epp::run();
        let mut waiting = Waiting::new();
        let mut due = interval(Duration::from_millis(self.every_ms));
        due.set_missed_tick_behavior(MissedTickBehavior::Delay);

        for number in 0..=self.creates {
            due.tick().await;
            let label = created(run, number.into());
            let code = session.command(create.with_label(&label)).await?;
            let answered = Instant::now();
            if code != 1000 {
                return Err(format!("a create was answered {code}").into());
            }

            let name = format!("{}.{}", String::from_utf8_lossy(&label), epp.tld());
            for (endpoints, server) in servers.iter().enumerate() {
                waiting.spawn(wait(endpoints, server.name, server.at, name.clone(), answered));
            }
            if number == 0 {
                while let Some(found) = waiting.join_next().await {
                    found??;
                }
            }
        }

        while let Some(found) = waiting.join_next().await {
            let (endpoints, time) = found??;
            times[endpoints].push(time);
        }
        Ok(times)
    }
}

/// Publishes the zone and starts the name servers, which take it from all nodes.
fn start(kinds: &[NameServerKind], dev: &DevCluster) -> Result<Vec<NameServer>, Box<dyn Error>> {
    let zone = epp::tld(true);
    let addresses = free_addresses(kinds.len())?;
    let secret = tld_setup::add_provider(&dev.data_dir, &addresses)?;
    tld_setup::publish(&dev.data_dir, zone)?;
    let nodes = (1..=NODES).map(|node| dev.endpoints.node(node, DNS)).collect::<Result<Vec<_>, _>>()?;
    let source = ZoneSource { zone, secret: &secret, nodes: &nodes };
    kinds.iter().zip(addresses).map(|(kind, at)| kind.start(at, &source)).collect()
}

async fn wait(
    endpoints: usize,
    server: &'static str,
    at: SocketAddr,
    name: String,
    answered: Instant,
) -> Result<(usize, Duration), String> {
    match timeout(LIMIT, dns_client::referral(at, &name)).await {
        Ok(Ok(())) => Ok((endpoints, answered.elapsed())),
        Ok(Err(error)) => Err(format!("{server}: {error}")),
        Err(_) => Err(format!("{server} does not refer to {name} after {} s", LIMIT.as_secs())),
    }
}

impl Report {
    fn print(&self, json: bool) -> BenchResult {
        if json {
            println!("{}", serde_json::to_string_pretty(self)?);
            return Ok(());
        }
        println!("Time from the answer to a create at a follower until a name server refers to the name");
        println!("{} creates, one every {} ms", self.creates, self.every_ms);
        for Server { name, times } in &self.servers {
            let Percentiles { p50_ms, p99_ms, worst_ms, .. } = times;
            println!("  {name:<10} p50 {p50_ms:.0} ms, p99 {p99_ms:.0} ms, longest {worst_ms:.0} ms");
        }
        for name in &self.not_installed {
            println!("  {name:<10} SKIPPED: it is not installed");
        }
        Ok(())
    }
}
