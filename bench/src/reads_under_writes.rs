//! Measures how much writes slow down public queries. Each service is measured separately, in turns on an idle cluster
//! and during creates at a steady rate.

use crate::{
    clients::{
        PublicTarget,
        das::Das,
        epp::{self, Accounts, Epp, EppWorkload},
        rdap::Rdap,
        whois::Whois,
    },
    compare::Candidate,
    create_registrars,
    dev_cluster::{DevCluster, DevClusterArgs},
    endpoints::{DAS, EPP, RDAP, TargetNodes, WHOIS},
    load::{self, LoadPlan},
    load_subcommands::BenchResult,
    name_generator::Population,
    process_stats::Processes,
    report::{self, ReportRow, ReportTable},
    seed_domains::{Seeds, seed},
};
use std::{error::Error, sync::Arc};

/// Sessions that create domains.
const WRITERS: u32 = 32;

#[derive(Debug, clap::Args)]
pub struct Settings {
    #[command(flatten)]
    home: DevClusterArgs,
    #[command(flatten)]
    population: Population,
    #[command(flatten)]
    accounts: Accounts,
    /// Use names in .test with contacts and name servers, instead of .example
    #[arg(long)]
    thick: bool,
    /// Voters
    #[arg(long, default_value_t = 3)]
    nodes: u16,
    /// Which node to query
    #[arg(long, value_enum, default_value = "follower")]
    at: TargetNodes,
    /// Creates per second
    #[arg(long, default_value_t = 1000.0)]
    creates: f64,
    /// Connections for queries
    #[arg(long, default_value_t = 32)]
    connections: u32,
    /// Slices of each kind
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u16).range(1..=1000))]
    slices: u16,
    /// Seconds of a slice
    #[arg(long, default_value_t = 5.0)]
    seconds: f64,
    /// Print JSON instead of tables
    #[arg(long)]
    json: bool,
}

impl Settings {
    /// Starts a registry, measures, and stops it.
    ///
    /// # Errors
    /// It doesn't start or can't be seeded.
    pub async fn run(self) -> BenchResult {
        let (folder, _temporary) = self.home.folder()?;
        let dev = DevCluster::start(&folder, self.nodes, self.home.port_offset).await?;
        let accounts = create_registrars::ensure(&self.accounts, &dev.data_dir)?;
        let seeds = Seeds { names: self.population.names, thick: self.thick, own: false };
        seed(&dev.endpoints, seeds, accounts.clone()).await?;
        let writers =
            Epp::new(dev.endpoints.addresses(EPP).await?, accounts, self.thick, &EppWorkload::Create)?;
        writers.create_fixtures().await?;
        let writers = Arc::new(writers);
        let mut tables = Vec::new();
        for service in self.services(&dev).await? {
            tables.push(self.compare(&service, &writers).await?);
        }
        report::print(&tables, self.json)?;
        dev.stop()
    }

    async fn services(&self, dev: &DevCluster) -> Result<Vec<Candidate>, Box<dyn Error>> {
        let endpoints = dev.at(self.at);
        let public = async |port| -> Result<PublicTarget, Box<dyn Error>> {
            Ok(PublicTarget::new(endpoints.addresses(port).await?, &self.population, epp::tld(self.thick)))
        };
        let nobody = Processes::default;
        Ok(vec![
            Candidate::new("WHOIS", Whois(public(WHOIS).await?), nobody()),
            Candidate::new("RDAP", Rdap::plain(public(RDAP).await?), nobody()),
            Candidate::new("DAS", Das { public: public(DAS).await?, pipeline: 1 }, nobody()),
            Candidate::new("DAS by 32", Das { public: public(DAS).await?, pipeline: 32 }, nobody()),
        ])
    }

    async fn compare(&self, service: &Candidate, writers: &Arc<Epp>) -> Result<ReportTable, Box<dyn Error>> {
        let plan = |connections, rate| LoadPlan {
            connections,
            seconds: self.seconds,
            warm_up: 1.0,
            rate,
            threads: None,
        };
        let asking = plan(self.connections, None);
        let writing = plan(WRITERS, Some(self.creates));

        let mut idle = Vec::new();
        let mut busy = Vec::new();
        let mut written = Vec::new();
        for slice in 1..=self.slices {
            idle.push(service.slice(&asking).await?);
            let nobody = Processes::default();
            let (asked, wrote) =
                tokio::join!(service.slice(&asking), load::run(writers.clone(), &writing, &nobody));
            busy.push(asked?);
            written.push(ReportRow::new("create", &wrote?));
            eprintln!("slice {slice} of {}: {}", self.slices, service.name());
        }

        let name = service.name();
        let rows = vec![
            ReportRow::median(format!("{name}, idle"), &idle),
            ReportRow::median(format!("{name}, under write"), &busy),
        ];
        let title = format!("{name} while {} creates a second are applied", self.creates);
        let mut table = ReportTable::compared(title, rows);
        table.rows.push(ReportRow::median("creates beside it", &written));
        Ok(table)
    }
}
