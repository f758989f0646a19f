//! `namingo-admin journal`

use crate::{
    output::{
        list::ListOptions,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use clap::Args;
use operations::audit::{JournalCursor, JournalRowView, JournalView, PositionedJournalRow, SearchJournal};

/// How many rows are listed without `--limit`.
const LIMIT_DEFAULT: usize = 20;
/// The most rows that a node sends at once.
const PAGE_ROWS: u16 = 1000;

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
#[command(mut_arg("limit", |arg| arg.help("How many to list at most [default: 20]")))]
pub struct JournalArgs {
    #[command(flatten)]
    request: SearchJournal,
    #[command(flatten)]
    options: ListOptions,
}

/// Who did it, who approved it, and why.
pub(super) fn author(row: &JournalRowView) -> String {
    let approver = row.approver.iter().map(|approver| format!(", approved by {approver}"));
    let reason = Some(&row.reason).filter(|reason| !reason.is_empty()).map(|reason| format!(": {reason}"));
    let bulk = row.bulk.map(|number| format!(", in bulk action {number}"));
    [row.by.clone()].into_iter().chain(approver).chain(bulk).chain(reason).collect()
}

pub(super) fn render_outcome(row: &JournalRowView) -> String {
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
        let mut query = self.request;
        let (rows, list) = self
            .options
            .fetch(LIMIT_DEFAULT, async |from, wanted| {
                query.rows = u16::try_from(wanted).unwrap_or(u16::MAX).min(PAGE_ROWS);
                query.before = from.map(JournalCursor::Text);
                let page = client.call(&query).await?;
                Ok((page.rows, page.next))
            })
            .await?;

        let view = JournalView { rows, next: list.next.clone() };
        let heading = ["INDEX", "AT", "BY", "COMMAND", "OUTCOME", "SVTRID"];
        list.rows(heading, &view.rows, |placed| table_row(placed, &self.options)).output(&view)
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
