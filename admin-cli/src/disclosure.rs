//! `namingo-admin disclosure …`: who asks for data that is not public, and who gets it.

use crate::{
    answer::{Answer, Stop},
    columns::{Sheet, columns, or_dash},
    password::generate,
    target::Target,
};
use admin::{
    CallError,
    wire::{
        DisclosureApprove, DisclosureList, DisclosurePropose, DisclosureShow, Instant, Kind, RequestDecided,
        RequestPage, RequestPapers, RequestView, RequesterClose, RequesterList, RequesterOpen,
        RequesterToken, RequesterView, Secret, Written,
    },
};
use clap::{Args, Subcommand, ValueEnum};
use cluster::hint;
use serde::Serialize;

#[derive(Debug, Subcommand)]
pub enum Command {
    /// The requests that wait for an answer, the most urgent first.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin disclosure list\n  \
        namingo-admin disclosure list --answered")]
    List {
        /// List answered requests instead, newest first
        #[arg(long)]
        answered: bool,
    },
    /// Show a request. With --reason, also show the requester, their grounds, and the requested data.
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
    /// Disclose some of the data. The policy may require a second person's approval.
    #[command(after_long_help = "Example:\n  \
        namingo-admin disclosure propose 1042 --give name,address --reason \"the trademark is registered\"")]
    Propose {
        /// The number of the request
        number: u64,
        /// The fields to disclose: name, address, email, phone
        #[arg(long, value_name = "FIELDS", required = true, value_delimiter = ',')]
        give: Vec<String>,
        /// Why; the requester reads it
        #[arg(long, value_name = "TEXT")]
        reason: String,
    },
    /// Refuse a request. The policy may require a second person's approval.
    #[command(after_long_help = "Example:\n  \
        namingo-admin disclosure refuse 1042 --reason \"the request names no right that the name breaks\"")]
    Refuse {
        /// The number of the request
        number: u64,
        /// Why; the requester reads it
        #[arg(long, value_name = "TEXT")]
        reason: String,
    },
    /// Approve what another person has proposed: the requester gets the answer.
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
    Account(Account),
}

#[derive(Debug, Subcommand)]
pub enum Account {
    /// Open an account. Its token is shown once.
    ///
    /// First verify the applicant by phone. Take the number from a public source, never from the request. Describe your
    /// check in --reason. Another person must approve the account.
    #[command(after_long_help = "Example:\n  \
        namingo-admin disclosure account open police-nl --kind authority --organisation \"National police\" \\\n    \
        --person \"J. Jansen\" --email desk@police.example --reason \"called back the number on its site\"")]
    Open(Open),
    /// Generate a new token for an account. The old one stops working.
    #[command(after_long_help = "Example:\n  \
        namingo-admin disclosure account token police-nl --reason \"lost; called back\"")]
    Token(One),
    /// Close an account. Its requests still get their answers.
    #[command(after_long_help = "Example:\n  \
        namingo-admin disclosure account close police-nl --reason \"the team has moved\"")]
    Close(One),
    /// All accounts.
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
pub struct Open {
    /// The name of the account: 2 to 32 lower-case letters, digits and hyphens
    name: String,
    /// The kind of requester; the zone's policy says which data each kind can get
    #[arg(long)]
    kind: AccountKind,
    /// The public body or company
    #[arg(long, value_name = "NAME")]
    organisation: String,
    /// The person responsible for the account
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
pub struct One {
    /// The name of the account
    name: String,
    /// Why: kept in the journal
    #[arg(long, value_name = "TEXT")]
    reason: String,
}

impl Command {
    pub async fn run(self, target: &Target) -> Result<Answer, Stop> {
        let client = target.client()?;
        match self {
            Command::List { answered } => {
                let all = client.call(&DisclosureList { all: answered }).await?;
                let rows: Vec<_> = all.iter().map(row).collect();
                Answer::new(
                    &all,
                    columns(["NUMBER", "NAME", "WHO", "GROUND", "FIELDS", "STATE", "DUE"], &rows),
                )
            }
            Command::Show { number, reason } => {
                let page = client.call(&DisclosureShow { number, reason }).await?;
                Answer::new(&page, text(&page))
            }
            Command::Propose { number, give, reason } => {
                decided(number, &client.call(&DisclosurePropose { number, fields: give, reason }).await?)
            }
            Command::Refuse { number, reason } => {
                let refuse = DisclosurePropose { number, fields: Vec::new(), reason };
                decided(number, &client.call(&refuse).await?)
            }
            Command::Approve { number, proposal } => {
                decided(number, &client.call(&DisclosureApprove { number, proposal }).await?)
            }
            Command::Account(account) => account.run(target).await,
        }
    }
}

/// A token that was made here, and that nobody else knows yet.
#[derive(Serialize)]
struct Made<'a> {
    #[serde(flatten)]
    written: Option<&'a Written>,
    token: &'a str,
    /// Set if a second person must approve the command first.
    #[serde(skip_serializing_if = "Option::is_none")]
    waits: Option<&'a admin::wire::Failure>,
}

impl Account {
    async fn run(self, target: &Target) -> Result<Answer, Stop> {
        let client = target.client()?;
        match self {
            Account::Open(Open { name, kind, organisation, person, email, reason }) => {
                let kind = match kind {
                    AccountKind::Authority => "authority",
                    AccountKind::Csirt => "csirt",
                    AccountKind::Dispute => "dispute",
                };
                let (account, token, kind) = (name.clone(), generate()?, kind.to_owned());
                let open =
                    RequesterOpen { name, kind, organisation, person, email, token: token.clone(), reason };
                with_token(&account, &token, client.call(&open).await)
            }
            Account::Token(One { name, reason }) => {
                let token = generate()?;
                let change = RequesterToken { name: name.clone(), token: token.clone(), reason };
                with_token(&name, &token, client.call(&change).await)
            }
            Account::Close(One { name, reason }) => {
                let written = client.call(&RequesterClose { name: name.clone(), reason }).await?;
                Answer::new(&written, format!("account {name} is closed (svTRID {})", written.svtrid))
            }
            Account::List => {
                let all = client.call(&RequesterList {}).await?;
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
                Answer::new(&all, columns(["ACCOUNT", "KIND", "ORGANISATION", "OPENED", "CLOSED"], &rows))
            }
        }
    }
}

/// The token is shown also if somebody must approve the account first.
fn with_token(account: &str, token: &Secret, came: Result<Written, CallError>) -> Result<Answer, Stop> {
    let full_token = format!("{account}.{}", token.expose());
    let (written, waits) = match came {
        Ok(written) => (Some(written), None),
        Err(CallError::Failed(failure)) if failure.kind == Kind::Waiting => (None, Some(failure)),
        Err(error) => return Err(error.into()),
    };
    let first = match (&written, &waits) {
        (Some(written), _) => format!("account {account} has a new token (svTRID {})", written.svtrid),
        (None, waits) => waits.as_ref().map(ToString::to_string).unwrap_or_default(),
    };
    let text = format!("{}\ntoken, shown only now: {full_token}\n", hint::complete(&first));
    let answer =
        Answer::new(&Made { written: written.as_ref(), token: &full_token, waits: waits.as_ref() }, text)?;
    Ok(if waits.is_some() { answer.waiting() } else { answer })
}

fn decided(number: u64, decided: &RequestDecided) -> Result<Answer, Stop> {
    let what = match decided.state.as_str() {
        "proposed" => hint::complete(&format!(
            "waits for another person to read and approve it: `namingo-admin disclosure show {number}`"
        )),
        "granted" => "the data is given; the requester gets a mail".to_owned(),
        _ => "refused; the requester gets a mail".to_owned(),
    };
    Answer::new(decided, format!("request {number}: {what} (svTRID {})", decided.svtrid))
}

fn row(request: &RequestView) -> [String; 7] {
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

fn text(RequestPage { request, papers }: &RequestPage) -> String {
    let marks = [(request.urgent, "urgent"), (request.quiet, "the holder should not know yet")];
    let list = |fields: &Vec<String>| if fields.is_empty() { "nothing".into() } else { fields.join(", ") };
    let sheet = Sheet::default()
        .with("request", &request.number)
        .with("name", &request.name)
        .with("from", &request.who)
        .with_optional("account", request.account.as_ref())
        .with("ground", &request.ground)
        .with_each("", marks.into_iter().filter(|(is, _)| *is).map(|(_, mark)| mark))
        .with("asks for", &list(&request.fields))
        .with("can get", &list(&request.allowed))
        .with("people decide", &request.people)
        .with("state", &request.state)
        .with("received", &request.received)
        .with("due", &request.due)
        .with_optional("holder can answer until", request.hears_until)
        .with_optional("proposed", request.proposed.as_ref().map(list))
        .with_optional("proposal", request.proposal)
        .with_each("decided by", &request.decided_by)
        .with_optional("answered", request.answered)
        .with_optional("given", request.answered.map(|_: Instant| list(&request.granted)))
        .with_optional("read", request.collected);
    papers.iter().fold(sheet, with_papers).text()
}

fn with_papers(sheet: Sheet, papers: &RequestPapers) -> Sheet {
    let data =
        papers.data.iter().flat_map(|(field, lines)| lines.iter().map(move |l| format!("{field}: {l}")));
    sheet
        .with("requester", &papers.person)
        .with("e-mail", &papers.email)
        .with_each("why", papers.why.lines())
        .with_each("holder says", papers.objection.iter().flat_map(|text| text.lines()))
        .with_each("answer", papers.reason.iter().flat_map(|text| text.lines()))
        .with_each("holder's data", data)
}
