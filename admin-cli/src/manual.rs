//! Generates manual pages, and completion for shells, for packages.

use crate::answer::{Answer, Stop};
use clap::Args;
use clap_complete::Shell;
use std::{fs, path::PathBuf};

#[derive(Debug, Args)]
#[command(
    after_long_help = "Example:\n  namingo-admin completion bash > ~/.local/share/bash-completion/completions/namingo-admin"
)]
pub struct Completion {
    /// The shell that completes commands and options
    shell: Shell,
}

#[derive(Debug, Args)]
#[command(after_long_help = "Example:\n  namingo-admin manual /usr/local/share/man/man1")]
pub struct Manual {
    /// Where the pages are written
    directory: PathBuf,
}

impl Completion {
    pub fn run(&self, mut program: clap::Command) -> Result<Answer, Stop> {
        let name = program.get_name().to_owned();
        let mut script = Vec::new();
        clap_complete::generate(self.shell, &mut program, name, &mut script);
        let script = String::from_utf8_lossy(&script).into_owned();
        Answer::data(&script, script.clone())
    }
}

impl Manual {
    pub fn run(&self, program: clap::Command) -> Result<Answer, Stop> {
        let failed = |e| Stop::Usage(format!("{}: {e}", self.directory.display()));
        fs::create_dir_all(&self.directory).map_err(failed)?;
        clap_mangen::generate_to(program, &self.directory).map_err(failed)?;
        Answer::new(&self.directory, format!("the manual pages are in {}", self.directory.display()))
    }
}
