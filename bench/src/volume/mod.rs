//! Measures nodes on a simulated rented volume, which limits operations and bytes, and counts both.

mod device;
mod fuse;
mod loads;
mod one_node;
mod three_voters;

use crate::{
    dev_cluster::DevClusterArgs,
    load_subcommands::BenchResult,
    national::{jobs, population::Population, site::Site},
};
use fuse::Limits;
use one_node::OneNode;
use serde_json::json;
use std::{error::Error, fs, path::Path};

#[derive(Clone, Copy, Debug, clap::ValueEnum)]
enum Case {
    /// The time until a node is ready, and its RDAP rate in the next two periods of 10 s
    Reboot,
    /// The operations and the time of a scrub
    Scrub,
    /// The latency of 300 renewals a second through three flushes
    Flush,
    /// Three voters take an import, a backup, a new edge and the reboot of a follower
    Cluster,
}

#[derive(Debug, clap::Args)]
pub struct Settings {
    #[arg(required = true)]
    cases: Vec<Case>,
    #[command(flatten)]
    home: DevClusterArgs,
    /// Domains, each with a registrant of its own. A load renews each at most once, so it needs 100,000
    #[arg(long, default_value_t = 1_000_000, value_parser = clap::value_parser!(u64).range(100_000..))]
    names: u64,
    #[command(flatten)]
    limits: Limits,
    /// The `memory_mib` of the single node [default: none]
    #[arg(long, value_name = "MIB")]
    memory_mib: Option<u32>,
    /// Start the single node through this command, such as "systemd-run --scope -p MemoryMax=512M"
    #[arg(long, value_name = "COMMAND", default_value = "", hide_default_value = true)]
    wrapper: String,
}

impl Settings {
    /// Prints the figures of each case as a line of JSON.
    ///
    /// # Errors
    /// A volume can't be mounted, a node fails, or a command of a load does.
    pub fn run(self) -> BenchResult {
        let (folder, _temporary) = self.home.folder()?;
        let one_node = || {
            self.age(&folder)?;
            OneNode::new(&self, &folder)
        };

        for case in &self.cases {
            let figures = match case {
                Case::Reboot => block_on(one_node()?.reboot())?,
                Case::Scrub => block_on(one_node()?.scrub())?,
                Case::Flush => block_on(one_node()?.flush())?,
                Case::Cluster => three_voters::run(&self)?,
            };
            let name = format!("{case:?}").to_lowercase();
            println!("{}", json!({name: figures, "names": self.names, "limits": self.limits}));
        }
        Ok(())
    }

    fn population(&self) -> Population {
        Population::scattered(self.names)
    }

    /// Imports the names and renews them in random order, unless an earlier run has done that. The pages of a new file
    /// are in the order of their keys, which would flatter every read.
    fn age(&self, folder: &Path) -> BenchResult {
        let marker = folder.with_extension("aged");
        let options = format!("--names {} --port-offset {}", self.names, self.home.port_offset);
        if folder.exists() {
            return match fs::read_to_string(&marker) {
                Ok(earlier) if earlier == options => Ok(()),
                Ok(earlier) => Err(format!("{} was made with {earlier}", folder.display()).into()),
                Err(_) => {
                    Err(format!("{} has no aged registry; name a new directory", folder.display()).into())
                }
            };
        }

        eprintln!("import");
        let mut site = Site::start(folder.to_owned(), 1, self.home.port_offset, self.population())?;
        site.begin_step()?;
        jobs::set_up(&mut site)?;
        jobs::import(&mut site)?;
        jobs::zone(&mut site)?;

        eprintln!("a year of renewals");
        let _advance = jobs::begin_renewals(&mut site)?;
        jobs::renewals(&mut site)?;
        fs::remove_dir_all(&site.files)?;
        site.stop()?;
        Ok(fs::write(marker, options)?)
    }
}

fn block_on<T>(work: impl Future<Output = Result<T, Box<dyn Error>>>) -> Result<T, Box<dyn Error>> {
    tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(work)
}
