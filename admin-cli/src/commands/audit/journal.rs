//! `namingo-admin outcome` and `namingo-admin journal`

use crate::{
    output::{
        columns::KeyValues,
        list::ListOptions,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use clap::{Args, Subcommand};
use operations::{
    FindOutcome, JournalCursor, JournalRowView, JournalView, OutcomeView, PositionedJournalRow, SearchJournal,
};

/// The most rows that a node sends at once.
const PAGE_ROWS: u16 = 1000;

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

/// Find the outcome of a command whose response was lost.
///
/// A command that is not found may still be on its way for 60 seconds after it was issued; after that the answer "not
/// found" is final. Exit status 1 means "not found". The journal is searched as far back as --since says; a node
/// searches for one operator at a time.
#[derive(Debug, Args)]
#[command(after_long_help = "Examples:\n  \
    namingo-admin outcome 1-00c0ffee00c0ffee-42\n  \
    namingo-admin outcome 1-00c0ffee00c0ffee-42 --since 2026-11-24")]
pub struct OutcomeArgs {
    #[command(flatten)]
    request: FindOutcome,
}

/// Show who did what: the last commands, or those that match, newest first.
///
/// Refused commands are there, too. If a second user approved a command, both are named.
#[derive(Debug, Args)]
#[command(after_long_help = "Examples:\n  \
    namingo-admin journal\n  \
    namingo-admin journal --user ada --since 2026-11-01 --until 2026-12-01\n  \
    namingo-admin journal --registrar alpha --kind name_servers,delete --since 2026-11-24T09:00:00Z\n  \
    namingo-admin journal --command policy_set --object example --json\n  \
    namingo-admin journal --limit 100 --cursor 51234")]
pub struct JournalArgs {
    #[command(flatten)]
    request: SearchJournal,
    #[command(flatten)]
    options: ListOptions,
}

impl OutcomeArgs {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let view = target.client()?.call(&self.request).await?;
        let found = view.row.is_some();
        Ok(CommandOutput::new(&view, render_lookup(&self.request.svtrid, &view))?.with_success(found))
    }
}

fn render_lookup(svtrid: &str, view: &OutcomeView) -> String {
    let Some(row) = &view.row else {
        return format!(
            "{svtrid} is not a write, or was not executed up to {}.\nA write that was issued before {} (60 s earlier) \
             never will be; otherwise ask again in a minute.\nThe journal was searched for writes issued since {}; for \
             an older one use --since.",
            view.state_time, view.settled_before, view.since
        );
    };
    KeyValues::default()
        .with("outcome", &render_outcome(row))
        .with("command", &format!("{} {}", row.verb, row.object))
        .with("by", &author(row))
        .with("issued", &row.issued)
        .with("executed", &row.at)
        .with("svTRID", &row.svtrid)
        .with_each("before", row.changes.iter().map(|change| format!("{}: {}", change.field, change.old)))
        .text()
}

/// Who did it, who approved it, and why.
fn author(row: &JournalRowView) -> String {
    let approver = row.approver.iter().map(|approver| format!(", approved by {approver}"));
    let reason = Some(&row.reason).filter(|reason| !reason.is_empty()).map(|reason| format!(": {reason}"));
    let bulk = row.bulk.map(|number| format!(", in bulk action {number}"));
    [row.by.clone()].into_iter().chain(approver).chain(bulk).chain(reason).collect()
}

fn render_outcome(row: &JournalRowView) -> String {
    if let Some(since) = row.mass_change_since {
        return format!("{}; alarm: mass changes since {since}", row.outcome);
    }
    match &row.message {
        Some(message) => format!("{}: {message}", row.outcome),
        None => row.outcome.clone(),
    }
}

impl JournalArgs {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        let rows = usize::from(self.request.rows);
        let mut query = self.request;
        let (rows, list) = self
            .options
            .fetch(None, rows, async |from, wanted| {
                query.rows = u16::try_from(wanted).unwrap_or(u16::MAX).min(PAGE_ROWS);
                query.before = from.map(JournalCursor::Text).or(query.before.take());
                let page = client.call(&query).await?;
                Ok((page.rows, page.next))
            })
            .await?;

        let view = JournalView { rows, next: list.next.clone() };
        let heading = ["INDEX", "AT", "BY", "COMMAND", "OUTCOME", "SVTRID"];
        list.rows(heading, &view.rows, |placed| table_row(placed, &self.options))
            .own_hint(|next| format!("\nEarlier ones: --before {next}\n"))
            .output(&view)
    }
}

fn table_row(placed: &PositionedJournalRow, options: &ListOptions) -> [String; 6] {
    let row = &placed.row;
    [
        placed.index.to_string(),
        row.at.to_string(),
        author(row),
        format!("{} {}", row.verb, options.name(&row.object)),
        if row.mass_change_since.is_some() { render_outcome(row) } else { row.outcome.clone() },
        row.svtrid.clone(),
    ]
}
