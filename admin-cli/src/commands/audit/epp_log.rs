//! `namingo-admin epp-log`

use crate::{
    input::time_spans::{local_time, registry_time},
    output::{
        columns::KeyValues,
        list::{List, ListArgs, ListOptions},
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::{CallError, Client};
use clap::Subcommand;
use operations::{
    ApiError,
    api_error::ApiErrorKind,
    audit::{EppLogPage, LoggedCommand, SearchEppLog},
};
use registry::SvTrid;

/// How many commands are listed without `--limit`, except in an export.
const LIMIT_DEFAULT: usize = 50;
const HEADING: [&str; 10] =
    ["ARRIVED", "MS", "NODE", "REGISTRAR", "COMMAND", "OBJECT", "CODE", "REFUSAL", "CLTRID", "SVTRID"];

#[derive(Debug, Subcommand)]
pub enum EppLogCommand {
    /// List the commands that match, the latest arrival first.
    ///
    /// A table has the latest 50; `--format csv` and `--format jsonl` have every match. Each node uses its own clock,
    /// so only `journal` proves which command took effect first.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin epp-log list shop.example 14:02\n  \
        namingo-admin epp-log list shop.example --since 2027-03-01T14:02:00Z --until 2027-03-01T14:03:00Z\n  \
        namingo-admin epp-log list --registrar alpha --refused --format csv")]
    List(Box<ListArgs<SearchEppLog>>),
    /// Show one command, with its request and response if it was refused.
    #[command(after_long_help = "Example:\n  namingo-admin epp-log show 1-00c0ffee00c0ffee-42")]
    Show {
        /// The server transaction ID of its response
        svtrid: SvTrid,
    },
}

impl EppLogCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            EppLogCommand::List(args) => list(&client, *args).await,
            EppLogCommand::Show { svtrid } => show(&client, svtrid.to_string()).await,
        }
    }
}

/// Goes on until it has enough commands, or has read the whole log.
async fn search<'o>(
    client: &Client,
    mut request: SearchEppLog,
    options: &'o ListOptions,
    default_limit: usize,
) -> Result<(EppLogPage, List<'o>), CliError> {
    let mut all = EppLogPage::default();
    let (commands, list) = options
        .fetch(default_limit, async |cursor, wanted| {
            request.cursor = cursor;
            request.limit = Some(wanted);
            let page = client.call(&request).await?;

            all.searched_to = page.searched_to;
            for gap in page.gaps {
                if !all.gaps.iter().any(|known| known.node == gap.node && known.cause == gap.cause) {
                    all.gaps.push(gap);
                }
            }
            Ok((page.commands, page.next))
        })
        .await?;
    Ok((EppLogPage { commands, next: list.next.clone(), ..all }, list))
}

async fn list(client: &Client, args: ListArgs<SearchEppLog>) -> Result<CommandOutput, CliError> {
    let ListArgs { mut request, options } = args;
    let default_limit = if options.is_table() { LIMIT_DEFAULT } else { usize::MAX };
    let mut notes = take_typed_period(client, &mut request).await?.unwrap_or_default();
    let empty = if request.words.is_empty() {
        "No matching commands were found."
    } else {
        "No matching commands were found. A check of several names is found only by its first name."
    };
    let (found, list) = search(client, request, &options, default_limit).await?;

    notes.extend(found.searched_to.map(|at| format!("Searched back to {at}.\n")));
    notes.extend(found.gaps.iter().map(|gap| format!("{}\n", gap.message)));

    let mut output = list
        .rows(HEADING, &found.commands, |command| row(command, &options))
        .if_empty(empty)
        .between("", &notes)
        .output(&found)?;

    // An export has only rows, so what it lacks goes to standard error.
    if !options.is_table() && !notes.is_empty() {
        output.note = Some(output.note.unwrap_or_default() + &notes);
    }
    Ok(output)
}

/// Narrows the search to a date or time among its words. Returns a line that says how it was understood.
async fn take_typed_period(client: &Client, request: &mut SearchEppLog) -> Result<Option<String>, CliError> {
    let has_clock = request.words.iter().any(|word| word.contains(':'));
    let now = if has_clock { registry_time(Some(client)).await } else { local_time() };
    if !request.take_typed_period(now).map_err(|conflict| CliError::Usage(conflict.to_string()))? {
        return Ok(None);
    }

    let words =
        if request.words.is_empty() { String::new() } else { format!(" for {}", request.words.join(", ")) };
    Ok(request
        .since
        .zip(request.until)
        .map(|(since, until)| format!("Searched{words} from {since} to {until}.\n")))
}

async fn show(client: &Client, svtrid: String) -> Result<CommandOutput, CliError> {
    let request = SearchEppLog { svtrid: Some(svtrid.clone()), frames: true, ..SearchEppLog::default() };
    let options = ListOptions::default();
    let (found, _) = search(client, request, &options, 1).await?;
    let Some(command) = found.commands.first() else {
        let gaps: String = found.gaps.iter().map(|gap| format!(" {}", gap.message)).collect();
        let message = format!("{svtrid} was not found in the EPP log.{gaps}");
        let error = ApiError::new(ApiErrorKind::Refused, ApiError::NOT_FOUND, message);
        return Err(CallError::Failed(error).into());
    };

    let cells = row(command, &options);
    let details = [
        ("reason", &command.reason),
        ("address", &command.address),
        ("request", &command.request),
        ("response", &command.response),
    ];
    let mut fields = KeyValues::default();
    for (name, value) in HEADING.into_iter().zip(&cells).chain(details).filter(|(_, value)| !value.is_empty())
    {
        fields = fields.with(&name.to_lowercase(), value);
    }
    CommandOutput::new(command, fields.text())
}

fn row(command: &LoggedCommand, options: &ListOptions) -> [String; 10] {
    [
        command.arrived.to_string(),
        (command.answered.0.0 - command.arrived.0.0).to_string(),
        command.node.to_string(),
        command.registrar.clone(),
        command.command.clone(),
        options.name(&command.object),
        command.code.to_string(),
        command.refusal.clone(),
        command.cltrid.clone(),
        command.svtrid.clone(),
    ]
}
