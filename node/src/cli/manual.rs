//! Generates manual pages, and completion for shells, for packages.

use crate::fatal_error::{FatalError, NodeResult};
use clap::Args;
use clap_complete::Shell;
use std::{
    io::{self, Write},
    path::PathBuf,
};

#[derive(Args)]
pub struct CompletionArgs {
    /// The shell that completes commands and options
    shell: Shell,
}

#[derive(Args)]
pub struct ManualArgs {
    /// Where the pages are written
    directory: PathBuf,
}

impl CompletionArgs {
    pub fn run(&self, mut program: clap::Command) -> NodeResult {
        let name = program.get_name().to_owned();
        let mut script = Vec::new();
        clap_complete::generate(self.shell, &mut program, name, &mut script);
        print(&script)
    }
}

impl ManualArgs {
    pub fn run(&self, program: clap::Command) -> NodeResult {
        let failed = |error: io::Error| FatalError::with_context(self.directory.display(), error);
        durable::create_dir_all(&self.directory).map_err(failed)?;
        let name = program.get_name().to_owned();
        clap_mangen::generate_to(program, &self.directory).map_err(failed)?;
        durable::sync_files(&self.directory, &name).map_err(failed)?;
        print(format!("the manual pages are in {}\n", self.directory.display()).as_bytes())
    }
}

fn print(text: &[u8]) -> NodeResult {
    match io::stdout().write_all(text) {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => Err(FatalError::new(error)),
        _ => Ok(()),
    }
}
