//! Measures how much others suffer when a registrar sends the most expensive EPP commands, or requests to the API and the
//! panel, from twenty sessions. The others are another registrar's check and list, and public queries, a few at a time. They
//! are measured alone and during each of these loads, in turns.

use crate::{
    clients::{
        PublicTarget,
        das::Das,
        epp::{self, Account, Accounts, Epp, EppWorkload, ExpensiveCommand, RepeatedCommand},
        expensive_requests::{Credentials, ExpensiveRequest, RepeatedRequest},
        rdap::Rdap,
        registrar_api::{ApiWorkload, RegistrarApi},
        whois::Whois,
    },
    compare::Candidate,
    create_registrars::create_token,
    dev_cluster::{DevCluster, DevClusterArgs},
    endpoints::{DAS, EPP, PANEL, RDAP, TargetNodes, WHOIS},
    load::LoadPlan,
    load_subcommands::BenchResult,
    name_generator::Population,
    process_stats::Processes,
    report::{self, ReportRow, ReportTable},
    seed_domains::{Seeds, seed},
};
use clap::ValueEnum;
use std::{error::Error, sync::Arc};

/// Queries per second of each of the others, over this many connections. Few enough that they don't disturb each other
/// or build up a backlog.
const QUERY_RATE: f64 = 50.0;
const CONNECTIONS: u32 = 8;
/// Seconds until the registrar's sessions have logged in.
const LOGINS: f64 = 3.0;
/// The latency of others should stay below this many times their idle one.
const SLOWDOWN_MAX: f64 = 10.0;

#[derive(Debug, clap::Args)]
pub struct Settings {
    #[command(flatten)]
    home: DevClusterArgs,
    #[command(flatten)]
    population: Population,
    /// Voters
    #[arg(long, default_value_t = 1)]
    nodes: u16,
    /// Sessions of the registrar that sends expensive commands
    #[arg(long, default_value_t = 20)]
    sessions: u32,
    /// EPP command to send; can be repeated [default: all commands and requests, one after the other]
    #[arg(long, value_enum)]
    command: Vec<ExpensiveCommand>,
    /// Request to send to the API or the panel; can be repeated
    #[arg(long, value_enum)]
    request: Vec<ExpensiveRequest>,
    /// Slices of each kind
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u16).range(1..=1000))]
    slices: u16,
    /// Seconds of a slice
    #[arg(long, default_value_t = 3.0)]
    seconds: f64,
    /// Print JSON instead of tables
    #[arg(long)]
    json: bool,
}

/// The rows of all slices, by what was measured.
type Rows = Vec<(String, Vec<ReportRow>)>;

impl Settings {
    /// Starts a registry, measures, and stops it.
    ///
    /// # Errors
    /// It doesn't start or can't be seeded.
    pub async fn run(self) -> BenchResult {
        let (folder, _temporary) = self.home.folder()?;
        let dev = DevCluster::start(&folder, self.nodes, self.home.port_offset).await?;
        let accounts = Accounts { registrars: 3 }.list();
        let [crowd, other, _] = accounts.as_slice() else { return Err("dev has three registrars".into()) };
        let seeds = Seeds { names: self.population.names, thick: false, own: false };
        seed(&dev.endpoints, seeds, accounts.clone()).await?;
        epp::create_fixtures(dev.endpoints.node(1, EPP)?, crowd).await?;

        let others = self.others(&dev, other).await?;
        let crowds = self.noisy_loads(&dev, crowd).await?;

        let mut felt = vec![Rows::new(); others.len()];
        let mut sent = Rows::new();
        for slice in 1..=self.slices {
            collect_rows(&mut felt, "idle", measure_slice(&others, &self.plan(1.0)).await?);
            for crowd in &crowds {
                let asking = self.plan(LOGINS);
                let sending = self.noisy_plan();
                let (answered, row) =
                    tokio::try_join!(measure_slice(&others, &asking), crowd.slice(&sending))?;
                collect_rows(&mut felt, crowd.name(), answered);
                collect_rows(std::slice::from_mut(&mut sent), crowd.name(), [row]);
                eprintln!("slice {slice} of {}: {}", self.slices, crowd.name());
            }
        }

        let medians = |rows: &Rows| rows.iter().map(|(what, rows)| ReportRow::median(what, rows)).collect();
        let beside = format!("{} sessions of one registrar", self.sessions);
        let mut tables: Vec<ReportTable> = others
            .iter()
            .zip(&felt)
            .map(|(who, rows)| {
                ReportTable::compared(format!("{} beside {beside}", who.name()), medians(rows))
            })
            .collect();
        for table in &mut tables {
            let note = verdict(table);
            table.notes.push(note);
        }
        tables.push(ReportTable::plain(format!("What {beside} got done"), medians(&sent)));

        report::print(&tables, self.json)?;
        dev.stop()
    }

    fn plan(&self, warm_up: f64) -> LoadPlan {
        LoadPlan {
            connections: CONNECTIONS,
            seconds: self.seconds,
            warm_up,
            rate: Some(QUERY_RATE),
            threads: Some(1),
        }
    }

    /// Runs from before the others are measured until after.
    fn noisy_plan(&self) -> LoadPlan {
        let seconds = LOGINS + self.seconds;
        LoadPlan { connections: self.sessions, seconds, warm_up: 0.0, rate: None, threads: Some(1) }
    }

    async fn others(&self, dev: &DevCluster, account: &Account) -> Result<[Candidate; 5], Box<dyn Error>> {
        let endpoints = dev.at(TargetNodes::Leader);
        let public = async |port| -> Result<PublicTarget, Box<dyn Error>> {
            Ok(PublicTarget::new(endpoints.addresses(port).await?, &self.population, epp::tld(false)))
        };
        let check = EppWorkload::Check(self.population.clone());
        let check = Epp::new(endpoints.addresses(EPP).await?, vec![account.clone()], false, &check)?;
        let token = create_token(&dev.data_dir, account)?;
        let list = RegistrarApi::new(endpoints.addresses(PANEL).await?, vec![token], ApiWorkload::List)?;
        let nobody = Processes::default;
        Ok([
            Candidate::new("Another's check", check, nobody()),
            Candidate::new("Another's list", list, nobody()),
            Candidate::new("WHOIS", Whois(public(WHOIS).await?), nobody()),
            Candidate::new("RDAP", Rdap::plain(public(RDAP).await?), nobody()),
            Candidate::new("DAS", Das { public: public(DAS).await?, pipeline: 1 }, nobody()),
        ])
    }

    async fn noisy_loads(
        &self,
        dev: &DevCluster,
        account: &Account,
    ) -> Result<Vec<Candidate>, Box<dyn Error>> {
        let sends_all = self.command.is_empty() && self.request.is_empty();
        let commands = if sends_all { &ExpensiveCommand::ALL[..] } else { &self.command };
        let requests = if sends_all { ExpensiveRequest::value_variants() } else { &self.request };
        let endpoints = dev.at(TargetNodes::Leader);
        let mut loads = Vec::new();

        let addresses = endpoints.addresses(EPP).await?;
        for command in commands {
            let again = Arc::new(RepeatedCommand::new(addresses.clone(), account.clone(), *command)?);
            loads.push(Candidate::new(command.name(), again, dev.processes()));
        }

        let address = *endpoints.addresses(PANEL).await?.first().ok_or("there is no leader")?;
        // In `dev`, the first registrar has a user of its own name.
        let link = dev.login_link(&account.registrar).await?;
        let credentials = Credentials::new(address, create_token(&dev.data_dir, account)?, &link).await?;
        for request in requests {
            let again = RepeatedRequest::new(address, &credentials, *request)?;
            loads.push(Candidate::new(request.name(), again, dev.processes()));
        }
        Ok(loads)
    }
}

/// Measures one slice of all services at the same time.
async fn measure_slice(
    [check, list, whois, rdap, das]: &[Candidate; 5],
    plan: &LoadPlan,
) -> Result<[ReportRow; 5], Box<dyn Error>> {
    let rows = tokio::try_join!(
        check.slice(plan),
        list.slice(plan),
        whois.slice(plan),
        rdap.slice(plan),
        das.slice(plan)
    )?;
    Ok(rows.into())
}

/// Names the loads that raise the median latency too much.
fn verdict(table: &ReportTable) -> String {
    let slow = table.ratios.iter().filter(|ratio| ratio.p50 >= SLOWDOWN_MAX || !ratio.p50.is_normal());
    let names: Vec<&str> = slow.map(|ratio| ratio.what.as_str()).collect();
    match names.is_empty() {
        true => format!("Each load leaves p50 under {SLOWDOWN_MAX} times the idle one."),
        false => format!("NOT under {SLOWDOWN_MAX} times the idle p50: {}.", names.join(", ")),
    }
}

/// Adds each row to the others of its kind.
fn collect_rows(all: &mut [Rows], what: &str, rows: impl IntoIterator<Item = ReportRow>) {
    for (all, row) in all.iter_mut().zip(rows) {
        match all.iter_mut().find(|(kind, _)| kind == what) {
            Some((_, same)) => same.push(row),
            None => all.push((what.to_owned(), vec![row])),
        }
    }
}
