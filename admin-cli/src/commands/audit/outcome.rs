//! `namingo-admin outcome`

use super::journal::{author, render_outcome};
use crate::{
    output::{
        columns::KeyValues,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use clap::Args;
use operations::audit::{FindOutcome, OutcomeView};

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
