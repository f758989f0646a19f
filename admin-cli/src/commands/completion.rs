//! `namingo-admin completion`: generates a shell's completion script.

use crate::output::result::{CliError, CommandOutput};
use clap::Args;
use clap_complete::Shell;

#[derive(Debug, Args)]
#[command(
    after_long_help = "Example:\n  namingo-admin completion bash > ~/.local/share/bash-completion/completions/namingo-admin"
)]
pub struct CompletionArgs {
    /// The shell that completes commands and options
    shell: Shell,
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
