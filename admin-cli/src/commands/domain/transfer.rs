//! `namingo-admin transfer …`: the pending transfers of domains.

use crate::{
    input::argument_parsers,
    output::{
        list::{ListArgs, ListOptions},
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use clap::Subcommand;
use operations::domain::{ListTransfers, TRANSFERS_LISTED_MAX, TransferListItem};

const HEADING: [&str; 6] = ["NAME", "FROM", "TO", "REQUESTED", "DEADLINE", "IF UNANSWERED"];

#[derive(Debug, Subcommand)]
pub enum TransferCommand {
    /// List the pending transfers, the earliest deadline first.
    #[command(after_long_help = "Example:\n  namingo-admin transfer list --registrar alpha")]
    List(ListArgs<ListTransfers>),
    /// Show a pending transfer. `domain history` has the earlier ones.
    #[command(after_long_help = "Example:\n  namingo-admin transfer show shop.example")]
    Show {
        /// The domain
        #[arg(value_parser = argument_parsers::name)]
        name: String,
    },
}

impl TransferCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let (request, options) = match self {
            TransferCommand::List(ListArgs { request, options }) => (request, options),
            TransferCommand::Show { name } => {
                (ListTransfers { registrar: None, name: Some(name.clone()) }, ListOptions::only(name))
            }
        };
        let mut all = target.client()?.call(&request).await?;

        let row = |it: &TransferListItem| {
            let TransferListItem { name, from, to, requested, deadline, unanswered } = it.clone();
            [name, from, to, requested.to_string(), deadline.to_string(), unanswered]
        };
        let list = options.cut_capped(&mut all, TRANSFERS_LISTED_MAX)?;
        list.rows(HEADING, &all, row).if_empty("No transfer is pending.").output(&all)
    }
}
