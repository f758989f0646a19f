//! `namingo-admin history …`, and `show --as-of` of domains, hosts and contacts.

use crate::{
    output::{
        columns::KeyValues,
        list::ListOptions,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::Client;
use clap::{Args, Subcommand};
use operations::{
    audit::{
        FieldChangeView, HistoryAction, HistoryEntryView, HistoryObjectKind, PastStateView,
        RevealContactAsOf, ShowAsOf, ShowHistory,
    },
    contact::RevealContact,
    values::DateTime,
};
use std::fmt::Write;

/// How many changes are listed without `--limit`.
const LIMIT_DEFAULT: usize = 20;
/// Indentation of lines below the one with the time.
const INDENT: &str = "    ";

#[derive(Debug, Subcommand)]
pub enum HistoryCommand {
    /// A domain.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin history domain shop.example\n  \
        namingo-admin history domain shop.example --limit 100 --json")]
    Domain(ObjectArgs),
    /// A host.
    #[command(after_long_help = "Example:\n  namingo-admin history host ns1.shop.example")]
    Host(ObjectArgs),
    /// A contact, by its handle. Personal data is not shown: only that it changed.
    #[command(after_long_help = "Example:\n  namingo-admin history contact sh8013")]
    Contact(ObjectArgs),
    /// A registrar, by its clID.
    #[command(after_long_help = "Example:\n  namingo-admin history registrar alpha")]
    Registrar(ObjectArgs),
    /// A TLD, and its policy.
    #[command(after_long_help = "Example:\n  namingo-admin history tld example")]
    Tld(ObjectArgs),
    /// A user's permissions and credentials.
    #[command(after_long_help = "Example:\n  namingo-admin history user ada")]
    User(ObjectArgs),
}

#[derive(Debug, Args)]
#[command(mut_arg("limit", |arg| arg.help("How many changes at most, the newest first [default: 20]")))]
pub struct ObjectArgs {
    /// The name, handle or clID; deleted objects work, too
    name: String,
    #[command(flatten)]
    options: ListOptions,
}

impl HistoryCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let (kind, args) = match self {
            HistoryCommand::Domain(args) => (HistoryObjectKind::Domain, args),
            HistoryCommand::Host(args) => (HistoryObjectKind::Host, args),
            HistoryCommand::Contact(args) => (HistoryObjectKind::Contact, args),
            HistoryCommand::Registrar(args) => (HistoryObjectKind::Registrar, args),
            HistoryCommand::Tld(args) => (HistoryObjectKind::Tld, args),
            HistoryCommand::User(args) => (HistoryObjectKind::Person, args),
        };

        args.run(&target.client()?, kind).await
    }
}

impl ObjectArgs {
    pub async fn run(self, client: &Client, kind: HistoryObjectKind) -> Result<CommandOutput, CliError> {
        let (entries, list) = self
            .options
            .fetch(LIMIT_DEFAULT, async |from, _| {
                let page = client.call(&ShowHistory { kind, name: self.name.clone(), from }).await?;
                Ok((page.entries, page.next))
            })
            .await?;

        list.rows(["AT", "COMMAND", "OBJECT", "BY", "APPROVED BY", "REASON", "CHANGES"], &entries, row)
            .blocks(entries.iter().map(|entry| render_entry(entry, &self.name)).collect())
            .output(&entries)
    }
}

fn row(entry: &HistoryEntryView) -> [String; 7] {
    let change =
        |change: &FieldChangeView| format!("{}: {}", change.field, render_values(change, entry.what));
    [
        entry.due.unwrap_or(entry.at).to_string(),
        entry.verb.clone(),
        entry.object.clone(),
        entry.by.clone(),
        entry.approver.clone().unwrap_or_default(),
        entry.reason.clone(),
        entry.changes.iter().map(change).collect::<Vec<_>>().join("; "),
    ]
}

/// The arguments of a `show` that can also look at the past.
#[derive(Debug, Args)]
pub struct AsOfArgs<R: Args> {
    #[command(flatten)]
    pub request: R,
    /// Show the stored fields as they were at this date or instant, even if it is deleted or renamed since
    #[arg(long, value_name = "TIME")]
    pub as_of: Option<DateTime>,
}

pub async fn show_as_of(
    client: &Client,
    kind: HistoryObjectKind,
    name: String,
    as_of: DateTime,
) -> Result<CommandOutput, CliError> {
    let state = client.call(&ShowAsOf { kind, name, as_of }).await?;
    CommandOutput::new(&state, past_fields(&state).text())
}

pub async fn reveal_as_of(
    client: &Client,
    request: RevealContact,
    as_of: DateTime,
) -> Result<CommandOutput, CliError> {
    let state =
        client.call(&RevealContactAsOf { handle: request.handle, as_of, reason: request.reason }).await?;
    let lines =
        state.data.iter().fold(past_fields(&state), |lines, item| lines.with(&item.name, &item.value));
    let missing = state.data.is_empty().then_some("not kept, or erased");
    CommandOutput::new(&state, lines.with_optional("data", missing).text())
}

fn past_fields(state: &PastStateView) -> KeyValues {
    let head = KeyValues::default()
        .with("as of", &state.as_of)
        .with("created", &state.created)
        .with("last change", &state.changed);
    state.fields.iter().fold(head, |lines, item| lines.with(&item.field, &item.value))
}

/// When, what, by whom and why, followed by one line for each field.
fn render_entry(entry: &HistoryEntryView, name: &str) -> String {
    let with = if entry.object.eq_ignore_ascii_case(name) { "" } else { &format!(" {}", entry.object) };
    let reason = if entry.reason.is_empty() { "" } else { &format!(": {}", entry.reason) };
    let at = entry.due.unwrap_or(entry.at);
    let approver = entry.approver.iter().map(|approver| format!(", approved by {approver}"));
    let approver: String = approver.collect();
    let mut text = format!("{at}  {}{with} by {}{approver}{reason}\n", entry.verb, entry.by);
    if entry.what == HistoryAction::Deleted {
        let _ = writeln!(text, "{INDENT}gone; it was:");
    }
    for change in &entry.changes {
        let _ = writeln!(text, "{INDENT}{}: {}", change.field, render_values(change, entry.what));
    }
    text
}

fn render_values(change: &FieldChangeView, what: HistoryAction) -> String {
    let or_none = |value: &Option<String>| value.clone().unwrap_or_else(|| "none".to_owned());
    match (what, &change.before, &change.after) {
        (_, None, None) => "changed".to_owned(),
        (HistoryAction::Created, _, after) => or_none(after),
        (HistoryAction::Deleted, before, _) => or_none(before),
        (HistoryAction::Changed, before, after) => format!("{} -> {}", or_none(before), or_none(after)),
    }
}
