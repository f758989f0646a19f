//! Compares the edges of two versions. Each has a registry of its own with the same names, and they are measured in
//! turns, so that disturbances on the machine affect both.

mod loads;
mod version;

use crate::{
    dev_cluster::DevClusterArgs, load_subcommands::BenchResult, national::population::Population,
    report::median,
};
use serde::Serialize;
use std::{error::Error, path::PathBuf, thread::sleep, time::Duration};
use version::Version;

/// The ports of the second registry lie between those of the first.
const PORT_STEP: u16 = 3;
const EDGES: u16 = 2;
/// Until an edge has flushed the last renewals, and then compacted its state file.
const SETTLING_TIME: Duration = Duration::from_secs(140);

type Figure = Result<f64, Box<dyn Error>>;

#[derive(Debug, clap::Args)]
pub struct Settings {
    /// Directory with the namingo-node and namingo-admin to compare with, of 0.9.0 or later
    old: PathBuf,
    /// Directory with the programs to measure
    new: PathBuf,
    /// Domains, each with a registrant of its own
    #[arg(long, default_value_t = 500_000, value_parser = clap::value_parser!(u64).range(1000..=100_000_000))]
    names: u64,
    /// How often each version gets each load; the median counts
    #[arg(long, default_value_t = 5, value_parser = clap::value_parser!(u16).range(1..=100))]
    turns: u16,
    /// Seconds of a turn
    #[arg(long, default_value_t = 2, value_parser = clap::value_parser!(u32).range(1..=600))]
    seconds: u32,
    /// The edges' `memory_mib`
    #[arg(long, value_name = "MIB", default_value_t = 512)]
    edge_memory_mib: u32,
    /// Another one for the new version, which may allow less
    #[arg(long, value_name = "MIB")]
    new_edge_memory_mib: Option<u32>,
    /// Added to every port
    #[arg(long, default_value_t = 20_000, value_parser = clap::value_parser!(u16).range(..=57_000))]
    port_offset: u16,
    /// Print JSON instead of text
    #[arg(long)]
    json: bool,
}

#[derive(Clone, Copy, Debug, Serialize)]
struct Row {
    what: &'static str,
    old: f64,
    new: f64,
}

impl Row {
    fn divided_by(self, what: &'static str, divisor: Row) -> Row {
        Row { what, old: self.old / divisor.old, new: self.new / divisor.new }
    }

    fn text(self) -> String {
        let Row { what, old, new } = self;
        let ratio = if old > 0.0 { format!("{:.3}", new / old) } else { "-".to_owned() };
        format!("{what:<58}{old:>11.2}{new:>11.2}{ratio:>11}")
    }
}

struct Comparison {
    old: Version,
    new: Version,
    rows: Vec<Row>,
}

impl Comparison {
    /// Lets each version take `turns` turns, and adds the medians as a row.
    fn measure(
        &mut self,
        what: &'static str,
        turns: u16,
        figure: impl Fn(&mut Version) -> Figure,
    ) -> Result<Row, Box<dyn Error>> {
        let mut old = Vec::new();
        let mut new = Vec::new();
        for turn in 0..turns {
            let mut order = [(&mut self.old, &mut old), (&mut self.new, &mut new)];
            // Neither version always comes after the other's load.
            order.rotate_left(usize::from(turn % 2));
            for (version, figures) in order {
                figures.push(figure(version.select()).map_err(|error| format!("{what}: {error}"))?);
            }
        }
        Ok(self.add(Row { what, old: median(old), new: median(new) }))
    }

    fn add(&mut self, row: Row) -> Row {
        eprintln!("{}", row.text());
        self.rows.push(row);
        row
    }

    fn measure_year(&mut self) -> BenchResult {
        self.measure("a new edge joins at 150 ms (s)", EDGES, Version::add_edge)?;
        let joined = self.measure("an edge's files after its join (MiB)", 1, |it| Ok(it.edge_mib()))?;
        self.measure("its state file alone (MiB)", 1, |it| it.edge_state_mib())?;

        self.measure("a year of renewals reaches the edges (s)", 1, Version::renew)?;
        self.measure("an edge's files at the end of that year (MiB)", 1, |it| Ok(it.edge_mib()))?;
        sleep(SETTLING_TIME);
        let edge = self.measure("an edge's files after that year (MiB)", 1, |it| Ok(it.edge_mib()))?;
        self.measure("its state file alone, after that year (MiB)", 1, |it| it.edge_state_mib())?;
        let voter = self.measure("the voter's files after that year (MiB)", 1, |it| Ok(it.voter_mib()))?;
        self.add(edge.divided_by("an edge's files, against the voter's", voter));
        self.add(edge.divided_by("an edge's files, against those before the year", joined));
        Ok(())
    }

    fn for_both(&mut self, step: impl Fn(&mut Version) -> BenchResult) -> BenchResult {
        step(self.old.select())?;
        step(self.new.select())
    }
}

impl Settings {
    /// # Errors
    /// A program or a command fails, or a load gets a refusal.
    pub fn run(self) -> BenchResult {
        let home = DevClusterArgs { data_dir: None, port_offset: self.port_offset };
        let (folder, _temporary) = home.folder()?;
        let population = Population::queried(self.names);
        let old_folder = folder.with_file_name("old");
        let old = Version::seed(&self.old, old_folder, home.port_offset, population, self.edge_memory_mib)?;

        let new_folder = folder.with_file_name("new");
        let new_mib = self.new_edge_memory_mib.unwrap_or(self.edge_memory_mib);
        let new = Version::seed(&self.new, new_folder, home.port_offset + PORT_STEP, population, new_mib)?;

        // The year comes before the loads, which create more names in the faster version.
        let mut comparison = Comparison { old, new, rows: Vec::new() };
        comparison.measure_year()?;
        self.measure_loads(&mut comparison)?;

        if self.json {
            println!("{}", serde_json::to_string_pretty(&comparison.rows)?);
        } else {
            println!("{:<58}{:>11}{:>11}{:>11}", "", "old", "new", "new / old");
            comparison.rows.iter().for_each(|row| println!("{}", row.text()));
        }
        Ok(())
    }

    fn measure_loads(&self, comparison: &mut Comparison) -> BenchResult {
        let Settings { turns, seconds, .. } = *self;
        comparison.for_both(Version::prepare_loads)?;

        comparison.measure("RDAP at an edge during writes (a second)", turns, |it| it.rdap_rate(seconds))?;
        comparison.measure("an edge's peak memory until then (MiB)", 1, |it| Ok(it.edge_peak_mib()))?;
        comparison.measure("a new name's lag at an edge, median (ms)", turns, |it| it.lag_ms(seconds))?;

        comparison.measure("others' p99 with a flipping contact, against without", turns, |it| {
            it.slowdown_by_flips(seconds)
        })?;
        comparison.measure("snapshots during those flips", 1, |it| Ok(it.snapshots_during_flips as f64))?;

        comparison.measure("creates with two edges (a second)", turns, |it| it.create_rate(seconds))?;
        comparison.for_both(Version::remove_edges)?;
        comparison.measure("creates without edges (a second)", turns, |it| it.create_rate(seconds))?;
        Ok(())
    }
}
