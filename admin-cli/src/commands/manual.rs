//! Generates manual pages, and completion for shells, for packages.

use crate::output::result::{CliError, CommandOutput};
use clap::Args;
use clap_complete::Shell;
use std::{fs, path::PathBuf};

#[derive(Debug, Args)]
#[command(
    after_long_help = "Example:\n  namingo-admin completion bash > ~/.local/share/bash-completion/completions/namingo-admin"
)]
pub struct CompletionArgs {
    /// The shell that completes commands and options
    shell: Shell,
}

#[derive(Debug, Args)]
#[command(after_long_help = "Example:\n  namingo-admin manual /usr/local/share/man/man1")]
pub struct ManualArgs {
    /// Where the pages are written
    directory: PathBuf,
}

impl CompletionArgs {
    pub fn run(&self, mut program: clap::Command) -> Result<CommandOutput, CliError> {
        let name = program.get_name().to_owned();
        let mut script = Vec::new();
        clap_complete::generate(self.shell, &mut program, name, &mut script);
        let script = String::from_utf8_lossy(&script).into_owned();
        CommandOutput::data(&script, script.clone())
    }
}

impl ManualArgs {
    pub fn run(&self, program: clap::Command) -> Result<CommandOutput, CliError> {
        let failed = |e| CliError::Usage(format!("{}: {e}", self.directory.display()));
        fs::create_dir_all(&self.directory).map_err(failed)?;
        clap_mangen::generate_to(program, &self.directory).map_err(failed)?;
        CommandOutput::new(&self.directory, format!("the manual pages are in {}", self.directory.display()))
    }
}
