//! `namingo-admin disclosure …`: requests for non-public registration data, and requesters' accounts.

use crate::{
    input::password::generate,
    output::{
        columns::{KeyValues, columns, or_dash},
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::CallError;
use clap::{Args, Subcommand, ValueEnum};
use cluster::command_hint;
use operations::{
    ApiErrorKind, ApproveDisclosure, CloseRequesterAccount, DateTime, DisclosureDecided, DisclosureDetails,
    DisclosureDocumentsView, DisclosureView, ListDisclosures, ListRequesterAccounts, OpenRequesterAccount,
    ProposeDisclosure, Receipt, RequesterView, Secret, SetRequesterToken, ShowDisclosure,
};
use serde::Serialize;

#[derive(Debug, Subcommand)]
pub enum DisclosureCommand {
    /// List the requests that wait for a decision, the most urgent first.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin disclosure list\n  \
        namingo-admin disclosure list --answered")]
    List {
        /// List answered requests instead, newest first
        #[arg(long)]
        answered: bool,
    },
    /// Show a request. With --reason, also show the requester, their legal basis, and the requested data.
    ///
    /// Without --reason no personal data is shown. The journal keeps who read it, and why.
    #[command(after_long_help = "Example:\n  \
        namingo-admin disclosure show 1042 --reason \"to decide about it\"")]
    Show {
        /// The number of the request
        number: u64,
        /// Why you read personal data: kept in the journal
        #[arg(long, value_name = "TEXT")]
        reason: Option<String>,
    },
    /// Disclose some of the data. The policy may require four-eyes approval.
    #[command(after_long_help = "Example:\n  \
        namingo-admin disclosure propose 1042 --fields name,address --reason \"the trademark is registered\"")]
    Propose {
        /// The number of the request
        number: u64,
        /// The fields to disclose: name, address, email, phone
        #[arg(
            long = "fields",
            alias = "give",
            value_name = "FIELDS",
            required = true,
            value_delimiter = ','
        )]
        give: Vec<String>,
        /// The reason; the requester reads it
        #[arg(long, value_name = "TEXT")]
        reason: String,
    },
    /// Reject a request. The policy may require four-eyes approval.
    #[command(after_long_help = "Example:\n  \
        namingo-admin disclosure reject 1042 --reason \"the request names no right that the name breaks\"")]
    #[command(alias = "refuse")]
    Reject {
        /// The number of the request
        number: u64,
        /// The reason; the requester reads it
        #[arg(long, value_name = "TEXT")]
        reason: String,
    },
    /// Approve what another user has proposed: the requester gets the response.
    #[command(after_long_help = "Example:\n  namingo-admin disclosure approve 1042 --proposal 1803902400000")]
    Approve {
        /// The number of the request
        number: u64,
        /// The proposal that you have read, as `disclosure show` names it
        #[arg(long, value_name = "ID")]
        proposal: i64,
    },
    /// Manage the accounts of authorities, incident response teams (CSIRTs), and dispute resolution providers.
    #[command(subcommand)]
    Account(AccountCommand),
}

#[derive(Debug, Subcommand)]
pub enum AccountCommand {
    /// Open an account. Its token is shown once.
    ///
    /// First verify the applicant by phone. Take the number from a public source, never from the request. Describe
    /// your check in --reason. Another user must approve the account.
    #[command(after_long_help = "Example:\n  \
        namingo-admin disclosure account open police-nl --kind authority --organisation \"National police\" \\\n    \
        --person \"J. Jansen\" --email desk@police.example --reason \"called back the number on its site\"")]
    Open(OpenAccountArgs),
    /// Generate a new token for an account. The old one stops working.
    #[command(after_long_help = "Example:\n  \
        namingo-admin disclosure account token police-nl --reason \"lost; called back\"")]
    Token(AccountArgs),
    /// Close an account. Its requests are still answered.
    #[command(after_long_help = "Example:\n  \
        namingo-admin disclosure account close police-nl --reason \"the team has moved\"")]
    Close(AccountArgs),
    /// List all accounts.
    #[command(after_long_help = "Example:\n  namingo-admin disclosure account list")]
    List,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum AccountKind {
    Authority,
    Csirt,
    Dispute,
}

#[derive(Debug, Args)]
pub struct OpenAccountArgs {
    /// The name of the account: 2 to 32 lower-case letters, digits and hyphens
    name: String,
    /// The kind of requester; the TLD's policy says which data each kind can get
    #[arg(long)]
    kind: AccountKind,
    /// The public body or company
    #[arg(long, value_name = "NAME")]
    organisation: String,
    /// Who is responsible for the account
    #[arg(long, value_name = "NAME")]
    person: String,
    /// The e-mail address to notify of answers
    #[arg(long, value_name = "ADDRESS")]
    email: String,
    /// How you verified the applicant, for the journal
    #[arg(long, value_name = "TEXT")]
    reason: String,
}

#[derive(Debug, Args)]
pub struct AccountArgs {
    /// The name of the account
    name: String,
    /// The reason, kept in the journal
    #[arg(long, value_name = "TEXT")]
    reason: String,
}

impl DisclosureCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            DisclosureCommand::List { answered } => {
                let all = client.call(&ListDisclosures { all: answered }).await?;
                let rows: Vec<_> = all.iter().map(row).collect();
                CommandOutput::new(
                    &all,
                    columns(
                        ["NUMBER", "DOMAIN", "REQUESTER", "LEGAL BASIS", "FIELDS", "STATE", "DUE"],
                        &rows,
                    ),
                )
            }
            DisclosureCommand::Show { number, reason } => {
                let page = client.call(&ShowDisclosure { number, reason }).await?;
                CommandOutput::new(&page, render(&page))
            }
            DisclosureCommand::Propose { number, give, reason } => render_decision(
                number,
                &client.call(&ProposeDisclosure { number, fields: give, reason }).await?,
            ),
            DisclosureCommand::Reject { number, reason } => {
                let refuse = ProposeDisclosure { number, fields: Vec::new(), reason };
                render_decision(number, &client.call(&refuse).await?)
            }
            DisclosureCommand::Approve { number, proposal } => {
                render_decision(number, &client.call(&ApproveDisclosure { number, proposal }).await?)
            }
            DisclosureCommand::Account(account) => account.run(target).await,
        }
    }
}

/// A token that was generated here, and that nobody else knows yet.
#[derive(Serialize)]
struct NewToken<'a> {
    #[serde(flatten)]
    written: Option<&'a Receipt>,
    token: &'a str,
    /// Set if the command waits for four-eyes approval.
    #[serde(skip_serializing_if = "Option::is_none")]
    waits: Option<&'a operations::ApiError>,
}

impl AccountCommand {
    async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            AccountCommand::Open(OpenAccountArgs {
                name,
                kind,
                organisation,
                person: user,
                email,
                reason,
            }) => {
                let kind = match kind {
                    AccountKind::Authority => "authority",
                    AccountKind::Csirt => "csirt",
                    AccountKind::Dispute => "dispute",
                };
                let (account, token, kind) = (name.clone(), generate()?, kind.to_owned());
                let open = OpenRequesterAccount {
                    name,
                    kind,
                    organisation,
                    person: user,
                    email,
                    token: token.clone(),
                    reason,
                };
                render_token(&account, &token, client.call(&open).await)
            }
            AccountCommand::Token(AccountArgs { name, reason }) => {
                let token = generate()?;
                let change = SetRequesterToken { name: name.clone(), token: token.clone(), reason };
                render_token(&name, &token, client.call(&change).await)
            }
            AccountCommand::Close(AccountArgs { name, reason }) => {
                let receipt = client.call(&CloseRequesterAccount { name: name.clone(), reason }).await?;
                CommandOutput::new(&receipt, format!("account {name} is closed (svTRID {})", receipt.svtrid))
            }
            AccountCommand::List => {
                let all = client.call(&ListRequesterAccounts {}).await?;
                let row = |account: &RequesterView| {
                    [
                        account.name.clone(),
                        account.kind.clone(),
                        account.organisation.clone(),
                        account.opened.to_string(),
                        or_dash(account.closed),
                    ]
                };
                let rows: Vec<_> = all.iter().map(row).collect();
                CommandOutput::new(
                    &all,
                    columns(["ACCOUNT", "KIND", "ORGANISATION", "OPENED", "CLOSED"], &rows),
                )
            }
        }
    }
}

/// The token is shown also if somebody must approve the account first.
fn render_token(
    account: &str,
    token: &Secret,
    result: Result<Receipt, CallError>,
) -> Result<CommandOutput, CliError> {
    let full_token = format!("{account}.{}", token.expose());
    let (receipt, waits) = match result {
        Ok(receipt) => (Some(receipt), None),
        Err(CallError::Failed(failure)) if failure.kind == ApiErrorKind::Waiting => (None, Some(failure)),
        Err(error) => return Err(error.into()),
    };
    let first = match (&receipt, &waits) {
        (Some(receipt), _) => format!("account {account} has a new token (svTRID {})", receipt.svtrid),
        (None, waits) => waits.as_ref().map(ToString::to_string).unwrap_or_default(),
    };
    let text = format!("{}\ntoken, shown only now: {full_token}\n", command_hint::complete(&first));
    let answer = CommandOutput::new(
        &NewToken { written: receipt.as_ref(), token: &full_token, waits: waits.as_ref() },
        text,
    )?;
    Ok(if waits.is_some() { answer.awaiting_approval() } else { answer })
}

fn render_decision(number: u64, decided: &DisclosureDecided) -> Result<CommandOutput, CliError> {
    let what = match decided.state.as_str() {
        "proposed" => command_hint::complete(&format!(
            "waits for another user to read and approve it: `namingo-admin disclosure show {number}`"
        )),
        "granted" => "the data is given; the requester gets a mail".to_owned(),
        _ => "refused; the requester gets a mail".to_owned(),
    };
    CommandOutput::new(decided, format!("request {number}: {what} (svTRID {})", decided.svtrid))
}

fn row(request: &DisclosureView) -> [String; 7] {
    let who = request.account.as_deref().map_or_else(|| request.who.clone(), str::to_owned);
    [
        request.number.to_string(),
        request.name.clone(),
        who,
        request.ground.clone(),
        request.fields.join(","),
        request.state.clone(),
        request.due.to_string(),
    ]
}

fn render(DisclosureDetails { request, papers: documents }: &DisclosureDetails) -> String {
    let marks = [(request.urgent, "urgent"), (request.quiet, "the registrant must not be notified yet")];
    let list = |fields: &Vec<String>| if fields.is_empty() { "nothing".into() } else { fields.join(", ") };
    let sheet = KeyValues::default()
        .with("request", &request.number)
        .with("name", &request.name)
        .with("from", &request.who)
        .with_optional("account", request.account.as_ref())
        .with("legal basis", &request.ground)
        .with_each("", marks.into_iter().filter(|(is, _)| *is).map(|(_, mark)| mark))
        .with("asks for", &list(&request.fields))
        .with("can get", &list(&request.allowed))
        .with("users who decide", &request.people)
        .with("state", &request.state)
        .with("received", &request.received)
        .with("due", &request.due)
        .with_optional("objection period ends", request.hears_until)
        .with_optional("proposed", request.proposed.as_ref().map(list))
        .with_optional("proposal", request.proposal)
        .with_each("decided by", &request.decided_by)
        .with_optional("answered", request.answered)
        .with_optional("given", request.answered.map(|_: DateTime| list(&request.granted)))
        .with_optional("read", request.collected);
    documents.iter().fold(sheet, with_documents).text()
}

fn with_documents(fields: KeyValues, documents: &DisclosureDocumentsView) -> KeyValues {
    let data =
        documents.data.iter().flat_map(|(field, lines)| lines.iter().map(move |l| format!("{field}: {l}")));
    fields
        .with("requester", &documents.person)
        .with("e-mail", &documents.email)
        .with_each("grounds", documents.why.lines())
        .with_each("objection", documents.objection.iter().flat_map(|text| text.lines()))
        .with_each("answer", documents.reason.iter().flat_map(|text| text.lines()))
        .with_each("registrant's data", data)
}
