//! `namingo-admin disclosure …`: requests for non-public registration data, and requesters' accounts.

use crate::{
    input::password::generate,
    output::{
        columns::{KeyValues, or_dash},
        generated_secrets::{GeneratedSecrets, Submission},
        list::{ListArgs, ListOptions},
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::{CallError, Client};
use clap::Subcommand;
use config::command_hint;
use operations::{
    disclosure::{
        ApproveDisclosure, CloseRequesterAccount, DISCLOSURES_LISTED_MAX, DisclosureDecided,
        DisclosureDetails, DisclosureDocumentsView, DisclosureEntered, DisclosureView, EnterDisclosure,
        ListDisclosures, ListRequesterAccounts, OpenRequesterAccount, ProposeDisclosure, RequesterView,
        SetRequesterToken, ShowDisclosure,
    },
    operation::Receipt,
    values::{DateTime, Secret},
};
use registry::disclosure::DisclosureState;

#[derive(Debug, Subcommand)]
pub enum DisclosureCommand {
    /// List the requests that wait for a decision, the most urgent first.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin disclosure list\n  \
        namingo-admin disclosure list --answered")]
    List(ListArgs<ListDisclosures>),
    /// Show a request. With --reason, also show the requester, their legal basis, and the requested data.
    ///
    /// Without --reason no personal data is shown. The journal keeps who read it, and why.
    #[command(after_long_help = "Example:\n  \
        namingo-admin disclosure show 1042 --reason \"to decide about it\"")]
    Show(ShowDisclosure),
    /// Enter a request that came by letter. Its deadline runs from the day of its arrival.
    ///
    /// First verify the sender. The requester gets no mail: you write the answer yourself.
    #[command(after_long_help = "Example:\n  \
        namingo-admin disclosure enter shop.example --arrived 2027-03-01 --kind authority --ground crime \\\n    \
        --fields name,email --person \"Police of Delft\" --why \"letter 33/27: fraud\"")]
    Enter(EnterDisclosure),
    /// Disclose some of the data. The policy may require four-eyes approval.
    #[command(after_long_help = "Example:\n  \
        namingo-admin disclosure propose 1042 --fields name,address --reason \"the trademark is registered\"")]
    Propose(ProposeDisclosure),
    /// Reject a request. The policy may require four-eyes approval.
    #[command(after_long_help = "Example:\n  \
        namingo-admin disclosure reject 1042 --reason \"the request names no right that the name breaks\"")]
    Reject {
        /// The number of the request
        number: u64,
        /// The reason; the requester reads it
        #[arg(long, value_name = "TEXT")]
        reason: String,
    },
    /// Approve what another user has proposed: the requester gets the response.
    #[command(after_long_help = "Example:\n  namingo-admin disclosure approve 1042 --proposal 1803902400000")]
    Approve(ApproveDisclosure),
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
        namingo-admin disclosure account open authority-7 --kind authority --organisation \"Authority 7\" \\\n    \
        --person \"J. Jansen\" --email desk@police.example --reason \"called back the number on its site\"")]
    Open(OpenRequesterAccount),
    /// Generate a new token for an account. The old one stops working.
    #[command(after_long_help = "Example:\n  \
        namingo-admin disclosure account token authority-7 --reason \"lost; called back\"")]
    Token(SetRequesterToken),
    /// Close an account. Its requests are still answered.
    #[command(after_long_help = "Example:\n  \
        namingo-admin disclosure account close authority-7 --reason \"the team has moved\"")]
    Close(CloseRequesterAccount),
    /// List all accounts.
    #[command(after_long_help = "Example:\n  namingo-admin disclosure account list")]
    List(ListOptions),
    /// Show an account.
    #[command(after_long_help = "Example:\n  namingo-admin disclosure account show authority-7")]
    Show {
        /// The name of the account
        name: String,
    },
}

impl DisclosureCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            DisclosureCommand::List(args) => {
                let mut all = client.call(&args.request).await?;
                let heading = ["NUMBER", "DOMAIN", "REQUESTER", "LEGAL BASIS", "FIELDS", "STATE", "DUE"];
                args.options
                    .cut_capped(&mut all, DISCLOSURES_LISTED_MAX)?
                    .rows(heading, &all, row)
                    .output(&all)
            }
            DisclosureCommand::Show(request) => {
                let reply = client.call(&request).await?;
                CommandOutput::new(&reply, render(&reply))
            }
            DisclosureCommand::Enter(request) => render_entered(&client.call(&request).await?),
            DisclosureCommand::Propose(request) => {
                render_decision(request.number, &client.call(&request).await?)
            }
            DisclosureCommand::Reject { number, reason } => {
                let refuse = ProposeDisclosure { number, fields: Vec::new(), reason };
                render_decision(number, &client.call(&refuse).await?)
            }
            DisclosureCommand::Approve(request) => {
                render_decision(request.number, &client.call(&request).await?)
            }
            DisclosureCommand::Account(account) => account.run(target).await,
        }
    }
}

impl AccountCommand {
    async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            AccountCommand::Open(mut request) => {
                request.token = generate();
                render_token(&request.name, &request.token, client.call(&request).await)
            }
            AccountCommand::Token(mut request) => {
                request.token = generate();
                render_token(&request.name, &request.token, client.call(&request).await)
            }
            AccountCommand::Close(request) => CommandOutput::receipt(
                &client.call(&request).await?,
                &format!("account {} is closed", request.name),
            ),
            AccountCommand::List(options) => list_accounts(&client, &options).await,
            AccountCommand::Show { name } => list_accounts(&client, &ListOptions::only(name)).await,
        }
    }
}

async fn list_accounts(client: &Client, options: &ListOptions) -> Result<CommandOutput, CliError> {
    let all = client.call(&ListRequesterAccounts {}).await?;
    let row = |account: &RequesterView| {
        [
            account.name.clone(),
            account.kind.to_string(),
            account.organisation.clone(),
            account.opened.to_string(),
            or_dash(account.closed),
        ]
    };
    options.show(all, ["ACCOUNT", "KIND", "ORGANISATION", "OPENED", "CLOSED"], row)
}

fn render_token(
    account: &str,
    token: &Secret,
    result: Result<Receipt, CallError>,
) -> Result<CommandOutput, CliError> {
    let token = format!("{account}.{}", token.expose());
    let secrets = GeneratedSecrets { token: Some(&token), ..GeneratedSecrets::default() };
    Submission::from_result(result)?.render(&format!("account {account} has a new token"), secrets)
}

fn render_entered(entered: &DisclosureEntered) -> Result<CommandOutput, CliError> {
    let DisclosureEntered { svtrid, number, state, due } = entered;
    let what = match state.known() {
        Some(DisclosureState::Open) => "it is open; decide it and answer",
        Some(DisclosureState::Public) => "the data is public; tell the requester",
        Some(DisclosureState::NotHeld) => "the registry has no such data to disclose; tell the requester",
        _ => "the TLD's policy doesn't cover it, so it is refused; tell the requester",
    };
    CommandOutput::new(entered, format!("request {number}: {what} by {due} (svTRID {svtrid})"))
}

fn render_decision(number: u64, decided: &DisclosureDecided) -> Result<CommandOutput, CliError> {
    let what = match decided.state.known() {
        Some(DisclosureState::Proposed) => command_hint::complete(&format!(
            "waits for another user to read and approve it: `namingo-admin disclosure show {number}`"
        )),
        Some(DisclosureState::Granted) if decided.letter => command_hint::complete(&format!(
            "granted; answer the letter with the data of `namingo-admin disclosure show {number} --reason TEXT`"
        )),
        _ if decided.letter => "refused; answer the letter".to_owned(),
        Some(DisclosureState::Granted) => "the data is disclosed; the requester gets a mail".to_owned(),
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
        request.state.to_string(),
        request.due.to_string(),
    ]
}

fn render(DisclosureDetails { request, papers: documents }: &DisclosureDetails) -> String {
    let marks = [
        (request.letter, "came by letter: answer it yourself"),
        (request.urgent, "urgent"),
        (request.quiet, "the registrant must not be notified yet"),
        (request.registrant_changed, "the registrant or its data changed after the request arrived"),
    ];
    let list = |fields: &Vec<String>| if fields.is_empty() { "nothing".into() } else { fields.join(", ") };
    let fields = KeyValues::default()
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
    documents.iter().fold(fields, with_documents).text()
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
