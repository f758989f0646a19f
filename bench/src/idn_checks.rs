//! Compares the time of an availability check for labels with many variants, and with none. It runs in this process, so
//! that no network hides a difference.

use crate::load_subcommands::BenchResult;
use registry::{
    Actor, Command, Outcome, Request, StampedRequest, Standalone, SvTridGenerator, Timestamp,
    engine::{
        feature_level::{LevelRaise, NEWEST},
        tables,
    },
    idn::{IdnSource, IdnTableAdd, IdnTableRef},
    tld::{Policy, TldCreate, repository_settings::RepositoryCreate},
    view::{self, DasStatus},
};
use std::{
    error::Error,
    fs,
    hint::black_box,
    path::PathBuf,
    sync::Arc,
    time::{Duration, Instant},
};
use storage::{Store, View};

/// Checks of one label in one turn.
const TURN: u32 = 100;
const DEMO_TABLE: &str = include_str!("../../node/src/demo/de.xml");

#[derive(Debug, clap::Args)]
pub struct TableArgs {
    /// An IDN table of the TLD; it must allow ß and ä [default: that of the demonstration]
    #[arg(long = "table", value_name = "FILE")]
    tables: Vec<PathBuf>,
}

impl TableArgs {
    /// The name and the text of each table.
    pub fn read(&self) -> Result<Vec<(String, String)>, Box<dyn Error>> {
        let mut files = Vec::new();
        for path in &self.tables {
            let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
            files.push((
                name,
                fs::read_to_string(path).map_err(|error| format!("{}: {error}", path.display()))?,
            ));
        }
        Ok(if files.is_empty() { vec![("de.xml".into(), DEMO_TABLE.into())] } else { files })
    }
}

#[derive(Debug, clap::Args)]
pub struct Settings {
    #[command(flatten)]
    tables: TableArgs,
    /// Checks of each label
    #[arg(long, default_value_t = 20_000, value_parser = clap::value_parser!(u32).range(i64::from(TURN)..))]
    checks: u32,
}

impl Settings {
    /// # Errors
    /// A table can't be read, or refuses a label.
    pub fn run(self) -> BenchResult {
        let view = registry_with(self.tables.read()?)?;
        // both A-labels have 63 bytes; each ß may be written as ss, which gives more than 2^50 variants
        let labels = [("no variants", longest('ä')), ("over 10^15 variants", longest('ß'))];

        let mut times = [Duration::ZERO; 2];
        for _ in 0..self.checks / TURN {
            for ((_, name), time) in labels.iter().zip(&mut times) {
                let start = Instant::now();
                for _ in 0..TURN {
                    if view::das(&view, black_box(name))? != DasStatus::Free {
                        return Err(format!("the tables don't allow {name}").into());
                    }
                }
                *time += start.elapsed();
            }
        }

        println!("{:<22} {:>9}  name", "", "us/check");
        for ((what, name), time) in labels.iter().zip(times) {
            println!(
                "{what:<22} {:>9.1}  {name}",
                time.as_secs_f64() * 1e6 / f64::from(self.checks / TURN * TURN)
            );
        }
        println!("\nthe label with variants takes {:.2} times as long", times[1].div_duration_f64(times[0]));
        Ok(())
    }
}

/// The longest name of a `b` and this letter.
fn longest(letter: char) -> String {
    let names =
        (1..63).rev().map(|count| view::parse_name(&format!("b{}.shop", letter.to_string().repeat(count))));
    names.flatten().next().map(|name| name.to_string()).unwrap_or_default()
}

fn registry_with(tables: Vec<(String, String)>) -> Result<View, Box<dyn Error>> {
    let name = "main".into();
    let roid_suffix = "BENCH".into();
    let repository =
        RepositoryCreate { name, roid_suffix, documentation_addresses: false, still_clock: false };
    let mut commands =
        vec![Command::RepositoryCreate(repository), Command::LevelRaise(LevelRaise { to: NEWEST })];

    let mut policy = Policy::default();
    for (file, source) in tables {
        policy.idn.push(IdnTableRef::new(&file, &source));
        let table = lgr::compile(&file, &source)?;
        commands.push(Command::IdnTableAdd(Box::new(IdnTableAdd { file, source: IdnSource(source), table })));
    }
    commands.push(Command::TldCreate(Box::new(TldCreate {
        name: "shop".into(),
        roid_suffix: "SHOP".into(),
        policy,
    })));

    let at = Timestamp(1);
    let svtrids = SvTridGenerator::new(1, 1);
    let backend = Standalone::new(Arc::new(Store::memory(tables::ALL)), Arc::new(move || at));
    for command in commands {
        let request = Request { svtrid: svtrids.next(), issued: at, by: Actor::operator("bench"), command };
        if let Outcome::Refused(refusal) = backend.run_entry(StampedRequest { at, request })? {
            return Err(refusal.to_string().into());
        }
    }

    Ok(backend.store().view())
}
