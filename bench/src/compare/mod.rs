//! Compares the product with a reference in one run. Both take turns in short slices, so that disturbances on the
//! machine affect both. The median slice of each counts.

mod background_writes;
mod creates_against_etcd;
mod queries_against_reference;
pub mod rdap_against_icann;
mod reference_server_process;

use crate::{
    clients::epp::{self, Accounts, REAL_TLD, SharedObjects},
    create_registrars,
    dev_cluster::{DevCluster, DevClusterArgs},
    load::{self, LoadPlan, Measurement, Target},
    load_subcommands::BenchResult,
    name_generator::Population,
    process_stats::Processes,
    real_registry,
    report::{self, ReportRow, ReportTable, grouped},
    seed_domains::{Seeds, seed},
};
use std::{error::Error, pin::Pin, sync::Arc, time::Instant};

/// What to compare.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum Comparison {
    /// WHOIS, compared with fixed responses
    Whois,
    /// RDAP, compared with a fixed body from hyper
    Rdap,
    /// RDAP over HTTPS, compared with a fixed body from hyper with rustls
    RdapHttps,
    /// DAS, one query at a time, compared with fixed lines
    Das,
    /// EPP create with contacts, name servers, a price and a published zone on three voters, compared with puts into
    /// three members of etcd
    EppCreate,
}

#[derive(Debug, clap::Args)]
pub struct Settings {
    what: Comparison,
    #[command(flatten)]
    home: DevClusterArgs,
    #[command(flatten)]
    population: Population,
    /// Number of registrars that share the sessions [default: 32 for creates and --real, otherwise 3]
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=99))]
    registrars: Option<u16>,
    #[command(flatten)]
    objects: SharedObjects,
    /// For queries: use names in .shop with contacts and name servers, as `bench grow --nodes 1` leaves them
    #[arg(long)]
    real: bool,
    /// Connections; can be repeated for several comparisons [default: 32, for creates also 128]
    #[arg(long)]
    connections: Vec<u32>,
    /// Slices of each side; a slice of the reference and the next one of the registry are a pair
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u16).range(1..=1000))]
    slices: u16,
    /// Seconds of a slice [default: 20 for creates, otherwise 5]
    #[arg(long)]
    seconds: Option<f64>,
    /// Seconds of load before each slice
    #[arg(long, default_value_t = 1.0)]
    warm_up: f64,
    /// Operations per second for each side, even if no connection is free (open loop) [default: as fast as connections
    /// become free]
    #[arg(long)]
    rate: Option<f64>,
    /// For queries: creates a second beside them
    #[arg(long, default_value_t = 0)]
    writes: u16,
    /// Print JSON instead of tables
    #[arg(long)]
    json: bool,
}

impl Settings {
    /// Starts everything needed, compares, and stops it.
    ///
    /// # Errors
    /// A program doesn't start, or the registry can't be seeded.
    pub async fn run(self) -> BenchResult {
        let (folder, _temporary) = self.home.folder()?;
        // A single node answers public queries.
        let nodes = if self.what == Comparison::EppCreate { 3 } else { 1 };
        let dev = DevCluster::start(&folder, nodes, self.home.port_offset).await?;

        let has_real_names = self.real || self.what == Comparison::EppCreate;
        let usual = if has_real_names { real_registry::REGISTRARS } else { 3 };
        let registrars = Accounts { registrars: self.registrars.unwrap_or(usual) };
        let accounts = create_registrars::ensure(&registrars, &dev.data_dir)?;
        let names = self.population.names;
        if has_real_names {
            let creates = real_registry::prepare(&dev, accounts.clone(), self.objects).await?;
            real_registry::seed(&dev, &creates, names).await?;
        } else {
            seed(&dev.endpoints, Seeds { names, thick: false, own: false }, accounts.clone()).await?;
        }

        dev.wait_scrubbed().await?;
        let term = dev.endpoints.term().await?;
        let mut tables = match self.what {
            Comparison::EppCreate => creates_against_etcd::compare(&self, &dev, accounts).await?,
            _ if self.writes > 0 => self.queries_beside_writes(&dev, accounts).await?,
            _ => queries_against_reference::compare(&self, &dev).await?,
        };

        let elections = dev.endpoints.term().await? - term;
        let memory = dev.processes().peak_memory() >> 20;
        let note =
            format!("in the whole run: {elections} elections, at most {memory} MiB of memory in a process");
        tables.iter_mut().for_each(|table| table.notes.push(note.clone()));
        report::print(&tables, self.json)?;
        dev.stop()
    }

    async fn queries_beside_writes(&self, dev: &DevCluster, accounts: Vec<epp::Account>) -> Tables {
        let started = Instant::now();
        let mut done = 0;
        let mut tables = tokio::select! {
            Err(error) = Box::pin(background_writes::run(dev, accounts, self.writes, &mut done)) => Err(error),
            tables = Box::pin(queries_against_reference::compare(self, dev)) => tables,
        }?;

        let rate = f64::from(done) / started.elapsed().as_secs_f64();
        tables.iter_mut().for_each(|table| table.notes.push(format!("beside {rate:.1} creates a second")));
        Ok(tables)
    }

    /// The TLD of the names that are queried.
    fn tld(&self) -> &'static str {
        if self.real { REAL_TLD } else { epp::tld(false) }
    }

    fn plans(&self) -> Vec<LoadPlan> {
        let usual = if self.what == Comparison::EppCreate { 20.0 } else { 5.0 };
        let connections = match (self.what, self.connections.as_slice()) {
            (Comparison::EppCreate, []) => vec![32, 128],
            (_, []) => vec![32],
            (_, asked) => asked.to_vec(),
        };
        let plan = |connections| LoadPlan {
            connections,
            seconds: self.seconds.unwrap_or(usual),
            warm_up: self.warm_up,
            rate: self.rate,
            threads: None,
        };
        connections.into_iter().map(plan).collect()
    }

    /// Runs the contestants in turns, for each number of connections. Returns tables of the medians.
    async fn compare_in_turns(&self, about: &str, candidates: &[Candidate]) -> Tables {
        let mut tables = Vec::new();
        for plan in self.plans() {
            let turns = take_turns(candidates, &plan, self.slices).await?;
            let LoadPlan { connections, seconds, .. } = plan;
            let names = grouped(self.population.names);
            let slices = self.slices;
            let title = format!(
                "{about}; {names} names, {connections} connections, {slices} slices of {seconds} s each"
            );
            tables.push(ReportTable::of_turns(title, &turns));
        }
        Ok(tables)
    }

    /// Describes for a title how names are drawn.
    fn drawn(&self) -> String {
        self.population.zipf.map_or_else(|| "uniform".into(), |exponent| format!("Zipf {exponent}"))
    }
}

type Tables = Result<Vec<ReportTable>, Box<dyn Error>>;
type Slice = Pin<Box<dyn Future<Output = Result<Measurement, Box<dyn Error>>>>>;

/// A server to measure in slices.
pub struct Candidate {
    what: String,
    load: Box<dyn Fn(&LoadPlan) -> Slice>,
}

impl Candidate {
    pub fn new<T: Target>(what: impl Into<String>, target: T, servers: Processes) -> Candidate {
        let shared = Arc::new((Arc::new(target), servers));
        let load = Box::new(move |plan: &LoadPlan| -> Slice {
            let shared = shared.clone();
            let plan = plan.clone();
            Box::pin(async move { load::run(shared.0.clone(), &plan, &shared.1).await })
        });
        Candidate { what: what.into(), load }
    }

    /// Measures one slice.
    async fn slice(&self, plan: &LoadPlan) -> Result<ReportRow, Box<dyn Error>> {
        let measured = (self.load)(plan).await?;
        Ok(ReportRow::new(&self.what, &measured))
    }
}

/// The rows of each contestant, one for each slice.
async fn take_turns(
    candidates: &[Candidate],
    plan: &LoadPlan,
    slices: u16,
) -> Result<Vec<Vec<ReportRow>>, Box<dyn Error>> {
    let mut rows: Vec<Vec<ReportRow>> = candidates.iter().map(|_| Vec::new()).collect();
    for slice in 1..=slices {
        for (contestant, rows) in candidates.iter().zip(&mut rows) {
            let row = contestant.slice(plan).await?;
            eprintln!("slice {slice} of {slices}, {}: {:.0} a second", row.what, row.rate);
            rows.push(row);
        }
    }
    Ok(rows)
}
