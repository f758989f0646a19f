//! `namingo-admin token …`: allocation tokens.

use crate::{
    output::{
        columns::{columns, or_dash},
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::Client;
use clap::{Args, Subcommand};
use cluster::command_hint;
use operations::{CreateToken, DateTime, ListTokens, RemoveToken};

#[derive(Debug, Subcommand)]
pub enum TokenCommand {
    /// Create an allocation token. It is shown once.
    ///
    /// A token unlocks names that are reserved for tokens, or gives a discount on the first year. A discount above the
    /// approval threshold in the TLD's policy (`token_alone`) needs four-eyes approval.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin token add example --label bank\n  \
        namingo-admin token add example --percent 25 --uses 100 --registrar alpha --until 2027-12-31\n  \
        namingo-admin token add example --class gold --price \"200.00 EUR\"")]
    Add(AddArgs),
    /// List the tokens of a TLD, without their secret values.
    #[command(after_long_help = "Example:\n  namingo-admin token list example")]
    List {
        /// The TLD
        tld: String,
    },
    /// Revoke a token.
    #[command(after_long_help = "Example:\n  namingo-admin token remove 1042")]
    Remove {
        /// Its number
        id: u64,
    },
}

#[derive(Debug, Args)]
pub struct AddArgs {
    /// The TLD
    tld: String,
    /// A label that the token is for
    #[arg(long, value_name = "LABEL")]
    label: Vec<String>,
    /// A registrar that may use it [default: all]
    #[arg(long, value_name = "CLID")]
    registrar: Vec<String>,
    /// How often it can be used
    #[arg(long, value_name = "N", default_value_t = 1)]
    uses: u32,
    /// Percent off the first year
    #[arg(long, value_name = "N")]
    percent: Option<u8>,
    /// The price of the first year, as "5.00 EUR", for each currency
    #[arg(long, value_name = "AMOUNT", conflicts_with = "percent")]
    price: Vec<String>,
    /// A class of names that it is for [default: standard]
    #[arg(long, value_name = "CLASS")]
    class: Vec<String>,
    /// For transfers, not for registrations
    #[arg(long)]
    for_transfer: bool,
    /// When the token becomes valid
    #[arg(long, value_name = "TIME")]
    from: Option<DateTime>,
    /// When the token expires
    #[arg(long, value_name = "TIME")]
    until: Option<DateTime>,
}

impl AddArgs {
    async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let create = CreateToken {
            zone: self.tld,
            labels: self.label,
            classes: self.class,
            registrars: self.registrar,
            uses: self.uses,
            from: self.from,
            until: self.until,
            percent: self.percent,
            prices: self.price,
            for_transfer: self.for_transfer,
        };
        let created = client.call(&create).await?;
        let text = match (created.id, created.waits) {
            (Some(id), _) => format!("This is token {id}. It is shown now and never again."),
            (None, Some(number)) => format!(
                "It is shown now and never again. It works once another user has run: namingo-admin approval approve \
                 {number}"
            ),
            (None, None) => "It is shown now and never again.".to_owned(),
        };
        let answer =
            CommandOutput::new(&created, format!("{}\n{}", created.token, command_hint::complete(&text)))?;
        Ok(if created.waits.is_some() { answer.awaiting_approval() } else { answer })
    }
}

impl TokenCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            TokenCommand::Add(add) => add.run(&client).await,
            TokenCommand::List { tld } => {
                let all = client.call(&ListTokens { zone: tld }).await?;
                let list =
                    |texts: &[String]| if texts.is_empty() { "any".to_owned() } else { texts.join(",") };
                let rows: Vec<_> = all
                    .iter()
                    .map(|t| {
                        [
                            t.id.to_string(),
                            list(&t.labels),
                            list(&t.registrars),
                            t.left.to_string(),
                            or_dash(t.discount.as_ref()),
                            or_dash(t.until),
                        ]
                    })
                    .collect();
                CommandOutput::new(
                    &all,
                    columns(["TOKEN", "LABELS", "REGISTRARS", "USES LEFT", "OFF", "UNTIL"], &rows),
                )
            }
            TokenCommand::Remove { id } => {
                let receipt = client.call(&RemoveToken { id }).await?;
                CommandOutput::new(&receipt, format!("token {id} is withdrawn (svTRID {})", receipt.svtrid))
            }
        }
    }
}
