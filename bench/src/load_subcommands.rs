//! The subcommands that put a load on one service and print the result.

use crate::{
    clients::{
        PublicTarget,
        das::Das,
        epp::{self, Accounts, Epp, EppWorkload},
        rdap::Rdap,
        whois::Whois,
    },
    endpoints::{self, Endpoints},
    load::{self, LoadPlan, Target},
    name_generator::Population,
    process_stats::Processes,
    report::{self, ReportRow, ReportTable},
};
use std::{error::Error, net::SocketAddr, sync::Arc};

/// The result of a command.
pub type BenchResult = Result<(), Box<dyn Error>>;

/// Options of every load.
#[derive(Debug, clap::Args)]
pub struct LoadArgs {
    #[command(flatten)]
    place: Endpoints,
    #[command(flatten)]
    plan: LoadPlan,
    /// Process whose processor time to measure; can be repeated [default: the processes that listen on the tested
    /// addresses, and their siblings]
    #[arg(long, value_name = "PID")]
    pid: Vec<u32>,
    /// Print JSON instead of a table
    #[arg(long)]
    json: bool,
}

impl LoadArgs {
    fn servers(&self, addresses: &[SocketAddr]) -> Processes {
        if self.pid.is_empty() { Processes::listening_on(addresses) } else { Processes::of(self.pid.clone()) }
    }

    async fn report<T: Target>(&self, what: &str, target: Arc<T>, addresses: &[SocketAddr]) -> BenchResult {
        let measured = load::run(target, &self.plan, &self.servers(addresses)).await?;
        let loop_kind =
            self.plan.rate.map_or_else(|| "closed loop".into(), |r| format!("open loop at {r} per second"));
        let title = format!(
            "{what}, {} connections, {loop_kind}, {} s, to {}",
            self.plan.connections,
            self.plan.seconds,
            addresses.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ")
        );
        Ok(report::print(&[ReportTable::plain(title, vec![ReportRow::new(what, &measured)])], self.json)?)
    }
}

#[derive(Debug, clap::Args)]
pub struct EppLoad {
    #[command(subcommand)]
    verb: EppCommand,
}

#[derive(Debug, clap::Subcommand)]
enum EppCommand {
    /// domain:check of one name
    Check(EppRead),
    /// domain:info
    Info(EppRead),
    /// domain:create of new names
    Create(EppCreate),
}

#[derive(Debug, clap::Args)]
struct EppRead {
    #[command(flatten)]
    common: LoadArgs,
    #[command(flatten)]
    accounts: Accounts,
    #[command(flatten)]
    population: Population,
    /// Use names in .test instead of .example
    #[arg(long)]
    thick: bool,
}

#[derive(Debug, clap::Args)]
struct EppCreate {
    #[command(flatten)]
    common: LoadArgs,
    #[command(flatten)]
    accounts: Accounts,
    /// Create names in .test with three contacts and two name servers, instead of .example without any
    #[arg(long)]
    thick: bool,
}

impl EppLoad {
    pub async fn run(self) -> BenchResult {
        let (what, common, accounts, thick, work) = match self.verb {
            EppCommand::Check(c) => {
                ("epp check", c.common, c.accounts, c.thick, EppWorkload::Check(c.population))
            }
            EppCommand::Info(c) => {
                ("epp info", c.common, c.accounts, c.thick, EppWorkload::Info(c.population))
            }
            EppCommand::Create(c) => ("epp create", c.common, c.accounts, c.thick, EppWorkload::Create),
        };
        let addresses = common.place.addresses(endpoints::EPP).await?;
        let epp = Epp::new(addresses.clone(), accounts.list(), thick, &work)?;
        epp.create_fixtures().await?;
        common.report(what, Arc::new(epp), &addresses).await
    }
}

/// A load of public queries.
#[derive(Debug, clap::Args)]
pub struct PublicLoad {
    #[command(flatten)]
    common: LoadArgs,
    #[command(flatten)]
    population: Population,
    /// Use names in .test instead of .example
    #[arg(long)]
    thick: bool,
}

impl PublicLoad {
    async fn public(&self, port: u16) -> Result<(PublicTarget, Vec<SocketAddr>), Box<dyn Error>> {
        let addresses = self.common.place.addresses(port).await?;
        Ok((PublicTarget::new(addresses.clone(), &self.population, epp::tld(self.thick)), addresses))
    }

    pub async fn whois(self) -> BenchResult {
        let (public, addresses) = self.public(endpoints::WHOIS).await?;
        self.common.report("whois", Arc::new(Whois(public)), &addresses).await
    }

    pub async fn rdap(self) -> BenchResult {
        let (public, addresses) = self.public(endpoints::RDAP).await?;
        self.common.report("rdap", Arc::new(Rdap::plain(public)), &addresses).await
    }
}

#[derive(Debug, clap::Args)]
pub struct DasLoad {
    #[command(flatten)]
    load: PublicLoad,
    /// Queries that are sent together
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..=10_000))]
    pipeline: u32,
}

impl DasLoad {
    pub async fn run(self) -> BenchResult {
        let (public, addresses) = self.load.public(endpoints::DAS).await?;
        let das = Das { public, pipeline: self.pipeline as usize };
        self.load.common.report("das", Arc::new(das), &addresses).await
    }
}
