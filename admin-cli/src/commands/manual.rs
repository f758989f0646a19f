//! `namingo-admin manual`: generates the manual pages, for packages.

use crate::output::result::{CliError, CommandOutput};
use clap::Args;
use std::path::PathBuf;

#[derive(Debug, Args)]
#[command(after_long_help = "Example:\n  namingo-admin manual /usr/local/share/man/man1")]
pub struct ManualArgs {
    /// Where the pages are written
    directory: PathBuf,
}

impl ManualArgs {
    pub fn run(&self, program: clap::Command) -> Result<CommandOutput, CliError> {
        let failed = |e| CliError::Usage(format!("{}: {e}", self.directory.display()));
        durable::create_dir_all(&self.directory).map_err(failed)?;
        let name = program.get_name().to_owned();
        clap_mangen::generate_to(program, &self.directory).map_err(failed)?;
        durable::sync_files(&self.directory, &name).map_err(failed)?;
        CommandOutput::new(&self.directory, format!("the manual pages are in {}", self.directory.display()))
    }
}
