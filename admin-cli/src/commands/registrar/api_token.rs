//! `namingo-admin registrar api-token …` and `registrar api …`

use crate::output::{
    columns::{columns, or_dash},
    list::{ListArgs, ShowArgs},
    result::{CliError, CommandOutput},
};
use admin::Client;
use clap::Subcommand;
use config::command_hint;
use operations::{
    auth::{ApiTokenView, CreateApiToken, ListApiTokens, RevokeApiToken, SetApiAccess},
    tld::UpdateSettings,
};

#[derive(Debug, Subcommand)]
pub enum ApiTokenCommand {
    /// Create a token. It is shown once, even if it has to wait for approval.
    ///
    /// The scopes are domain.read, domain.write, contact.read, contact.write, contact.reveal, account.read, rules.read,
    /// verification.read and registrar.access.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin registrar api-token create alpha --name storefront\n  \
        namingo-admin registrar api-token create alpha --name accounting --scope account.read --expires 2030-12-31")]
    Create(CreateApiToken),
    /// List a registrar's tokens, without their secrets.
    #[command(after_long_help = "Example:\n  namingo-admin registrar api-token list alpha")]
    List(ListArgs<ListApiTokens>),
    /// Show a token by its name, without its secret.
    #[command(after_long_help = "Example:\n  namingo-admin registrar api-token show alpha storefront")]
    Show(ShowArgs<ListApiTokens>),
    /// Revoke a token.
    #[command(
        after_long_help = "Example:\n  namingo-admin registrar api-token revoke alpha --name storefront"
    )]
    Revoke(RevokeApiToken),
}

impl ApiTokenCommand {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        match self {
            ApiTokenCommand::Create(request) => create(client, &request).await,
            ApiTokenCommand::List(args) => list(client, &args).await,
            ApiTokenCommand::Show(args) => list(client, &args.into()).await,
            ApiTokenCommand::Revoke(request) => CommandOutput::receipt(
                &client.call(&request).await?,
                &format!("API token {} is revoked", request.name),
            ),
        }
    }
}

async fn create(client: &Client, request: &CreateApiToken) -> Result<CommandOutput, CliError> {
    let created = client.call(request).await?;
    let text = format!("{}\nCopy the token now. It is never shown again.", created.token.expose());
    let Some(number) = created.waits else { return CommandOutput::new(&created, text) };

    let hint = format!("It works once another user has run: namingo-admin approval approve {number}");
    Ok(CommandOutput::new(&created, format!("{text}\n{}", command_hint::complete(&hint)))?
        .awaiting_approval())
}

const HEADING: [&str; 7] = ["REGISTRAR", "NAME", "ENDS IN", "CREATED BY", "LAST USED", "EXPIRES", "SCOPES"];

async fn list(client: &Client, args: &ListArgs<ListApiTokens>) -> Result<CommandOutput, CliError> {
    let mut all = client.call(&args.request).await?;
    args.options.cut(&mut all)?.keyed_by(1).rows(HEADING, &all, row).output(&all)
}

pub fn render(tokens: &[ApiTokenView]) -> String {
    columns(HEADING, &Vec::from_iter(tokens.iter().map(row)))
}

fn row(token: &ApiTokenView) -> [String; 7] {
    [
        token.registrar.clone(),
        token.name.clone(),
        token.suffix.clone(),
        or_dash(token.creator.as_ref()),
        or_dash(token.last_used.map(|used| used.0.date())),
        token.expires.0.date(),
        token.scopes.join(","),
    ]
}

#[derive(Debug, Subcommand)]
pub enum ApiAccessCommand {
    /// Turn the API on. Every node that has the control panel serves it below /api/v1.
    #[command(after_long_help = "Example:\n  namingo-admin registrar api on")]
    On,
    /// Turn the API off for all registrars. Their tokens are kept.
    #[command(after_long_help = "Example:\n  namingo-admin registrar api off")]
    Off,
    /// Refuse the API to a registrar: its tokens stop working, and its webhooks wait.
    #[command(after_long_help = "Example:\n  namingo-admin registrar api refuse alpha")]
    Refuse {
        /// The registrar's clID
        clid: String,
    },
    /// Allow the API to a registrar again.
    #[command(after_long_help = "Example:\n  namingo-admin registrar api allow alpha")]
    Allow {
        /// The registrar's clID
        clid: String,
    },
}

impl ApiAccessCommand {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let request = match self {
            ApiAccessCommand::On => return switch(client, true).await,
            ApiAccessCommand::Off => return switch(client, false).await,
            ApiAccessCommand::Refuse { clid } => SetApiAccess { registrar: clid, refused: true },
            ApiAccessCommand::Allow { clid } => SetApiAccess { registrar: clid, refused: false },
        };
        let may = if request.refused { "may no longer" } else { "may" };
        let what = format!("registrar {} {may} use the HTTP API", request.registrar);
        CommandOutput::receipt(&client.call(&request).await?, &what)
    }
}

async fn switch(client: &Client, is_on: bool) -> Result<CommandOutput, CliError> {
    let settings =
        client.call(&UpdateSettings { registrar_api: Some(is_on), ..UpdateSettings::default() }).await?;
    let text = format!("the registrar API is {}", if is_on { "on" } else { "off" });
    let mut report = serde_json::json!({ "registrar_api": is_on });
    if settings.unchanged {
        report["unchanged"] = true.into();
    }
    Ok(CommandOutput::new(&report, text)?.or_unchanged(settings.unchanged))
}
