//! The journal, the EPP log, the outcome of a command, the history of objects, and the alarms for mass changes.
//!
//! These commands may not decide what is allowed. They send a request of `operations`, and print its reply.

pub(crate) mod epp_log;
pub(crate) mod history;
pub(crate) mod journal;
pub(crate) mod mass_changes;
pub(crate) mod outcome;

use crate::{
    output::result::{CliError, CommandOutput},
    target_node::TargetNode,
};
use clap::Subcommand;
use journal::JournalArgs;
use outcome::OutcomeArgs;

#[derive(Debug, Subcommand)]
pub enum AuditCommand {
    /// List the latest commands and who ran them, or those that match. The same as `journal`.
    #[command(after_long_help = "Example:\n  namingo-admin audit list --user ada --format csv")]
    List(Box<JournalArgs>),
    /// Show one command by its svTRID. The same as `outcome`.
    #[command(after_long_help = "Example:\n  namingo-admin audit show 1-00c0ffee00c0ffee-42")]
    Show(OutcomeArgs),
}

impl AuditCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        match self {
            AuditCommand::List(args) => args.run(target).await,
            AuditCommand::Show(args) => args.run(target).await,
        }
    }
}
