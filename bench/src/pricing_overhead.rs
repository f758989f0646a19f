//! Compares the processor time of a create with prices, or with IDN tables, with that of one without.
//!
//! A node does part of a create's work seconds later, when it writes its state file. So time slices of one registry would
//! charge one side for the other's work. Instead, each side has its own registry, and both register the same names. All
//! processor time counts, from the first create until the nodes have written everything and stopped. The sides take short
//! turns, so that disturbances on the machine affect both.

use crate::{
    clients::epp::{self, Accounts, Epp, EppWorkload, Frame, Session},
    create_registrars,
    dev_cluster::{DevCluster, DevClusterArgs},
    endpoints::EPP,
    idn_checks::TableArgs,
    load_subcommands::BenchResult,
    name_generator::label,
    process_stats,
    report::grouped,
    tld_setup::{self, PRICE},
};
use serde_json::json;
use std::{
    error::Error,
    io,
    ops::Range,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};
use tempfile::TempDir;
use tokio::task::JoinSet;

const TLD: &str = "shop";
/// Creates in one turn.
const TURN: u64 = 2500;
/// Turns between two progress messages.
const TURNS_PER_MESSAGE: u64 = 20;
/// Distance between the ports of the two registries.
const PORT_STEP: u16 = 2000;

/// What a registry has that the one without prices lacks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
enum Feature {
    /// Prices and accounts
    Prices,
    /// Also fee-1.0: each create states its fee, and each response has the fee and the balance
    Fees,
    /// IDN tables and 500 reserved A-labels, without prices; the creates are in ASCII
    Tables,
    /// Nothing; shows how exact the measurement is
    Nothing,
}

impl Feature {
    fn title(self) -> &'static str {
        match self {
            Feature::Prices => "with prices",
            Feature::Fees => "with prices and fee-1.0",
            Feature::Tables => "with IDN tables",
            Feature::Nothing => "plain",
        }
    }
}

#[derive(Debug, clap::Args)]
pub struct Settings {
    /// What the second registry has that the first lacks
    #[arg(long, value_enum, default_value = "prices")]
    with: Feature,
    /// Creates in each registry
    #[arg(long, default_value_t = 300_000, value_parser = clap::value_parser!(u64).range(TURN..=100_000_000))]
    creates: u64,
    /// Voters of each registry
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u16).range(1..=5))]
    nodes: u16,
    /// Sessions that create names, spread over all nodes
    #[arg(long, default_value_t = 32, value_parser = clap::value_parser!(u16).range(1..))]
    connections: u16,
    #[command(flatten)]
    accounts: Accounts,
    #[command(flatten)]
    tables: TableArgs,
    /// Added to every port; the second registry adds 2000 more
    #[arg(long, default_value_t = 20_000, value_parser = clap::value_parser!(u16).range(..=50_000))]
    port_offset: u16,
    /// Print JSON instead of a table
    #[arg(long)]
    json: bool,
}

impl Settings {
    /// Starts both registries, creates names in turns, and stops them.
    ///
    /// # Errors
    /// A registry doesn't start, or refuses a create.
    pub async fn run(self) -> BenchResult {
        let mut first = Side::start(&self, Feature::Nothing, self.port_offset).await?;
        let mut second = Side::start(&self, self.with, self.port_offset + PORT_STEP).await?;
        let setup = [first.time()?, second.time()?];
        for turn in 0..self.creates.div_ceil(TURN) {
            let names = turn * TURN..self.creates.min((turn + 1) * TURN);
            first.create(names.clone()).await?;
            second.create(names.clone()).await?;
            if (turn + 1).is_multiple_of(TURNS_PER_MESSAGE) {
                eprintln!("{} of {} creates", grouped(names.end), grouped(self.creates));
            }
        }
        let used = [first.stop()?.saturating_sub(setup[0]), second.stop()?.saturating_sub(setup[1])];
        self.print(used.map(|time| time.as_secs_f64() * 1e6 / self.creates as f64));
        Ok(())
    }

    /// Prints the microseconds of processor time for one create in each registry.
    fn print(&self, cpu_us: [f64; 2]) {
        let rows = [(Feature::Nothing.title(), cpu_us[0]), (self.with.title(), cpu_us[1])];
        let ratio = cpu_us[1] / cpu_us[0];
        let creates = grouped(self.creates);
        let nodes = self.nodes;
        let connections = self.connections;
        let title = format!("{creates} EPP creates on each side, {nodes} voters, {connections} connections");
        if self.json {
            let rows = rows.map(|(what, us)| json!({ "what": what, "server_cpu_us": us }));
            return println!("{:#}", json!({ "title": title, "rows": rows, "ratio": ratio }));
        }
        println!("{title}\n\n{:<24} {:>9}", "", "CPU us/op");
        for (what, us) in rows {
            println!("{what:<24} {us:>9.1}");
        }
        println!("\na create {} takes {ratio:.3} times the processor time", self.with.title());
    }
}

/// A registry and its sessions. They stay logged in, because a login costs as much as many creates.
struct Side {
    sessions: Vec<(Session, Frame)>,
    dev: DevCluster,
    _folder: Option<TempDir>,
}

impl Side {
    async fn start(settings: &Settings, with: Feature, port_offset: u16) -> Result<Side, Box<dyn Error>> {
        let (folder, temporary) = DevClusterArgs { data_dir: None, port_offset }.folder()?;
        let dev = DevCluster::start(&folder, settings.nodes, port_offset).await?;
        let accounts = create_registrars::ensure(&settings.accounts, &folder)?;
        let zone = format!("{TLD:?}");
        let price = tld_setup::price_list();
        let mut keys = vec![("zone", &*zone), ("roid_suffix", r#""SHOP""#)];
        if matches!(with, Feature::Prices | Feature::Fees) {
            keys.extend([("currencies", r#"["EUR"]"#), ("price", &*price)]);
            tld_setup::open_accounts(&folder, &accounts)?;
        }
        tld_setup::change(&folder, epp::tld(false), &keys)?;
        if with == Feature::Tables {
            tld_setup::add_idn_tables(&folder, TLD, &settings.tables.read()?)?;
        }
        let epp = Epp::new(dev.endpoints.addresses(EPP).await?, accounts, false, &EppWorkload::Create)?;
        let epp = epp.with_tld(TLD, (with == Feature::Fees).then_some(PRICE));
        let mut sessions = Vec::new();
        for number in 0..usize::from(settings.connections) {
            sessions.push((epp.session(number).await?, epp.create_frame(number)));
        }
        Ok(Side { sessions, dev, _folder: temporary })
    }

    /// Registers the names with these numbers, as fast as the sessions can.
    async fn create(&mut self, names: Range<u64>) -> BenchResult {
        let next = Arc::new(AtomicU64::new(names.start));
        let mut running = JoinSet::new();
        for (mut session, mut frame) in self.sessions.drain(..) {
            let next = next.clone();
            let numbers = std::iter::repeat_with(move || next.fetch_add(1, Ordering::Relaxed));
            running.spawn(async move {
                for number in numbers.take_while(|number| *number < names.end) {
                    let code = session.command(frame.with_label(&label(number))).await?;
                    if code != 1000 {
                        return Err(io::Error::other(format!("a create was answered {code}")));
                    }
                }
                Ok((session, frame))
            });
        }
        self.sessions = running.join_all().await.into_iter().collect::<io::Result<_>>()?;
        Ok(())
    }

    /// The nodes' processor time so far.
    fn time(&self) -> Result<Duration, Box<dyn Error>> {
        Ok(self.dev.processes().time().ok_or("a node has ended")?)
    }

    /// Stops the nodes, and returns all the processor time that they used.
    fn stop(self) -> Result<Duration, Box<dyn Error>> {
        let ended = || process_stats::time_of_ended_children().ok_or("/proc can't be read");
        drop(self.sessions);
        let before = ended()?;
        self.dev.stop()?;
        Ok(ended()?.saturating_sub(before))
    }
}
