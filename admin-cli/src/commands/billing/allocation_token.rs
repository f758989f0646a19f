//! `namingo-admin token …`: allocation tokens.

use crate::{
    output::{
        columns::or_dash,
        list::{ListArgs, ShowArgs},
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::Client;
use clap::Subcommand;
use config::command_hint;
use operations::billing::{CreateToken, ListTokens, RemoveToken, TokenView};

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
    Add(CreateToken),
    /// List the tokens of a TLD, without their secret values.
    #[command(after_long_help = "Example:\n  namingo-admin token list example")]
    List(ListArgs<ListTokens>),
    /// Show a token, without its secret value.
    #[command(after_long_help = "Example:\n  namingo-admin token show example 1042")]
    Show(ShowArgs<ListTokens>),
    /// Revoke a token.
    #[command(after_long_help = "Example:\n  namingo-admin token remove 1042")]
    Remove(RemoveToken),
}

async fn add(client: &Client, request: &CreateToken) -> Result<CommandOutput, CliError> {
    let created = client.call(request).await?;
    let text = match (created.id, created.waits) {
        (Some(id), _) => format!("This is token {id}. It is shown now and never again."),
        (None, Some(number)) => format!(
            "It is shown now and never again. It works once another user has run: namingo-admin approval approve \
                 {number}"
        ),
        (None, None) => "It is shown now and never again.".to_owned(),
    };
    let output =
        CommandOutput::new(&created, format!("{}\n{}", created.token, command_hint::complete(&text)))?
            .with_warnings(&created.warnings);
    Ok(if created.waits.is_some() { output.awaiting_approval() } else { output })
}

async fn list(client: &Client, args: &ListArgs<ListTokens>) -> Result<CommandOutput, CliError> {
    let or_any = |texts: &[String]| if texts.is_empty() { "any".to_owned() } else { texts.join(",") };
    let row = |t: &TokenView| {
        [
            t.id.to_string(),
            or_any(&t.labels),
            or_any(&t.registrars),
            t.left.to_string(),
            or_dash(t.discount.as_ref()),
            or_dash(t.until),
        ]
    };
    let heading = ["TOKEN", "LABELS", "REGISTRARS", "USES LEFT", "OFF", "UNTIL"];
    args.options.show(client.call(&args.request).await?, heading, row)
}

impl TokenCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;

        match self {
            TokenCommand::Add(request) => add(&client, &request).await,
            TokenCommand::List(args) => list(&client, &args).await,
            TokenCommand::Show(args) => list(&client, &args.into()).await,
            TokenCommand::Remove(request) => CommandOutput::receipt(
                &client.call(&request).await?,
                &format!("token {} is revoked", request.id),
            ),
        }
    }
}
