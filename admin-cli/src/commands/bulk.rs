//! `namingo-admin undo …`: takes back selected changes, and shows the progress of this and other bulk jobs.

use crate::{
    output::{
        Progress,
        columns::{KeyValues, columns, or_dash},
        list::{ListOptions, parse_cursor},
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::{CallError, Client};
use clap::{Args, Subcommand};
use operations::{
    api_error::ApiErrorKind,
    audit::SelectChanges,
    bulk::{
        BulkGroupView, BulkItemView, BulkJobDetails, BulkJobView, BulkReview, BulkWorkSpec, CancelBulkJob,
        ListBulkJobs, ReviewBulkJob, ShowBulkJob, StartBulkJob,
    },
};
use std::time::Duration;

const POLL_INTERVAL: Duration = Duration::from_millis(250);
const ITEM_HEADING: [&str; 5] = ["OBJECT", "KIND", "FIELD", "RESULT", "DETAILS"];

#[derive(Debug, Subcommand)]
pub enum UndoCommand {
    /// Show the selected changes by their new value, and what an undo would change and leave.
    #[command(
        after_long_help = "Example:\n  namingo-admin undo review --registrar alpha --since 2027-03-01T08:00:00Z"
    )]
    Review {
        #[command(flatten)]
        undo: UndoArgs,
        /// How many items to print, at most 10,000. Those that are left come first
        #[arg(long, value_name = "N", default_value_t = 20)]
        items: usize,
        /// Skip so many groups. A review prints 1,000
        #[arg(long, value_name = "N", requires = "reviewed")]
        skip_groups: Option<usize>,
    },
    /// Undo the selected changes. It needs four-eyes approval, once for all of them.
    #[command(after_long_help = "Example:\n  \
        namingo-admin undo start --registrar alpha --since 2027-03-01T08:00:00Z --reason \"stolen password\"")]
    Start {
        #[command(flatten)]
        undo: UndoArgs,
        /// The reason, kept in the journal and sent to the registrar
        #[arg(long, value_name = "TEXT")]
        reason: String,
        /// Wait until it has finished
        #[arg(long)]
        wait: bool,
    },
    /// Stop an undo or another bulk job. What it has changed stays changed.
    ///
    /// A job runs field by field, so a domain that it has restored may still have a thief's name servers.
    #[command(after_long_help = "Example:\n  namingo-admin undo cancel 3 --reason \"wrong period\"")]
    Cancel(CancelBulkJob),
    /// List undos and other bulk jobs, the newest first.
    #[command(after_long_help = "Example:\n  namingo-admin undo list")]
    List {
        #[command(flatten)]
        options: ListOptions,
    },
    /// Show the progress of an undo or another bulk job, and what became of each item.
    #[command(after_long_help = "Example:\n  namingo-admin undo show 3 --left")]
    Show {
        /// The job's number
        number: u64,
        /// Only the items that were left as they are
        #[arg(long)]
        left: bool,
        /// Wait until it has finished
        #[arg(long)]
        wait: bool,
        #[command(flatten)]
        options: ListOptions,
    },
}

#[derive(Debug, Args)]
pub struct UndoArgs {
    #[command(flatten)]
    changes: SelectChanges,
    /// Leave out the group with this key, as the review shows it
    #[arg(long, value_name = "KEY")]
    exclude: Vec<String>,
    /// Leave out this domain, host or contact
    #[arg(long, value_name = "NAME")]
    exclude_name: Vec<String>,
    /// Charge nothing for restores
    #[arg(long)]
    waive_fees: bool,
    /// Leave out the changes after this position, which a review names
    #[arg(long, value_name = "POSITION")]
    reviewed: Option<u64>,
}

impl UndoArgs {
    fn review(self, items: usize) -> ReviewBulkJob {
        let work = BulkWorkSpec::Undo {
            changes: self.changes,
            excluded_groups: self.exclude,
            excluded_names: self.exclude_name,
        };
        ReviewBulkJob {
            work,
            waive_fees: self.waive_fees,
            reviewed: self.reviewed,
            limit: Some(items),
            skip_groups: None,
        }
    }
}

impl UndoCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            UndoCommand::Review { undo, items, skip_groups } => {
                let review = client.call(&ReviewBulkJob { skip_groups, ..undo.review(items) }).await?;
                let text = render_review(&review, skip_groups.unwrap_or(0));
                Ok(CommandOutput::new(&review, text)?.with_warnings(&review.warnings))
            }
            UndoCommand::Cancel(request) => {
                let mut output = CommandOutput::receipt(
                    &client.call(&request).await?,
                    &format!("job {} is cancelled", request.number),
                )?;
                output.text += "What it has changed stays changed. It ran field by field, so some objects may be half done.\n";
                Ok(output)
            }
            UndoCommand::Start { undo, reason, wait } => {
                let request = undo.review(0);
                // Whoever names a review has read its warnings.
                let (reviewed, warnings) = match request.reviewed {
                    Some(reviewed) => (reviewed, Vec::new()),
                    None => {
                        let review = client.call(&request).await?;
                        let fees = review.fees.iter().map(|fee| format!("The undo charges {fee}."));
                        (review.reviewed, fees.chain(review.warnings).collect())
                    }
                };
                let start =
                    StartBulkJob { work: request.work, waive_fees: request.waive_fees, reviewed, reason };
                let started = client.call(&start).await?;
                let number = started.number;
                if wait {
                    let output = show(&client, number, true, true, &ListOptions::default()).await?;
                    return Ok(output.with_warnings(&warnings));
                }
                let text = format!(
                    "undo {number} has started; follow it with `namingo-admin undo show {number} --wait`"
                );
                Ok(CommandOutput::new(&started, text)?.with_warnings(&warnings))
            }
            UndoCommand::List { options } => {
                let page = async |from: Option<String>, wanted: usize| -> Result<_, CliError> {
                    let before = from.as_deref().map(parse_cursor).transpose()?;
                    let page = client.call(&ListBulkJobs { before, limit: Some(wanted) }).await?;
                    Ok((page.jobs, page.next.map(|next| next.to_string())))
                };
                let (jobs, list) = options.fetch(100, page).await?;
                let heading =
                    ["NUMBER", "KIND", "REGISTRAR", "AUTHOR", "STARTED", "STATE", "CHANGED", "LEFT"];
                list.rows(heading, &jobs, job_row).if_empty("There are no bulk jobs.").output(&jobs)
            }
            UndoCommand::Show { number, left, wait, options } => {
                show(&client, number, left, wait, &options).await
            }
        }
    }
}

async fn show(
    client: &Client,
    number: u64,
    only_left: bool,
    waits: bool,
    options: &ListOptions,
) -> Result<CommandOutput, CliError> {
    let mut progress = Progress::default();
    let request = ShowBulkJob { number, only_left: false, after: None, limit: Some(1) };
    let mut job = client.call(&request).await?.job;
    while waits && job.finished.is_none() {
        progress.show(&state(&job));
        tokio::time::sleep(POLL_INTERVAL).await;
        match client.call(&request).await {
            // The next leader continues the job.
            Err(CallError::Failed(failure)) if failure.kind == ApiErrorKind::Unavailable => {}
            reply => job = reply?.job,
        }
    }
    drop(progress);

    let page = async |from: Option<String>, wanted: usize| -> Result<_, CliError> {
        let after = from.as_deref().map(parse_cursor).transpose()?;
        let details = client.call(&ShowBulkJob { number, only_left, after, limit: Some(wanted) }).await?;
        Ok((details.items, details.next.map(|next| next.to_string())))
    };
    let (items, list) = options.fetch(100, page).await?;
    let about = KeyValues::default()
        .with("number", &number)
        .with("kind", &job.kind)
        .with("state", &state(&job))
        .with_optional("registrar", job.registrar.as_ref())
        .with("author", &job.author)
        .with_optional("approver", job.approver.as_ref())
        .with("reason", &job.reason)
        .with("started", &job.started)
        .with("changed", &job.changed)
        .with("left", &job.left);
    let list = list.rows(ITEM_HEADING, &items, item_row).between(&format!("{}\n", about.text()), "");
    let next = list.next.as_deref().and_then(|next| next.parse().ok());
    list.if_empty("There are no such items.").output(&BulkJobDetails { job, items, next })
}

fn state(job: &BulkJobView) -> String {
    match (job.finished, job.total) {
        _ if job.cancelled => "cancelled".into(),
        (Some(_), _) => "finished".into(),
        (None, Some(total)) => format!("running: {} of {total}", job.changed + job.left),
        (None, None) => "planning".into(),
    }
}

fn job_row(job: &BulkJobView) -> [String; 8] {
    [
        job.number.to_string(),
        job.kind.to_string(),
        or_dash(job.registrar.as_ref()),
        job.author.clone(),
        job.started.to_string(),
        state(job),
        job.changed.to_string(),
        job.left.to_string(),
    ]
}

fn item_row(item: &BulkItemView) -> [String; 5] {
    let (result, details) = match &item.left {
        Some(reason) => (reason.to_string(), item.detail.clone()),
        None => ("changed".into(), item.value.join(" ")),
    };
    [item.object.clone(), item.kind.clone(), item.field.to_string(), result, details]
}

fn render_review(review: &BulkReview, skipped_groups: usize) -> String {
    if review.groups.is_empty() && review.changes + review.left == 0 {
        return "The selection has nothing to undo.".into();
    }
    let group_row = |group: &BulkGroupView| {
        [
            group.key.clone(),
            if group.is_excluded { "no" } else { "yes" }.to_owned(),
            group.objects.to_string(),
            group.field.to_string(),
            group.value.join(" "),
            group.examples.join(" "),
        ]
    };
    let groups: Vec<_> = review.groups.iter().map(group_row).collect();
    let mut text = columns(["GROUP", "UNDO", "OBJECTS", "FIELD", "NEW VALUE", "EXAMPLES"], &groups);
    if review.more_groups > 0 {
        text += &format!(
            "Smaller groups, which are undone too: {}. To see them, add --reviewed {} --skip-groups {}\n",
            review.more_groups,
            review.reviewed,
            skipped_groups + review.groups.len()
        );
    }

    let items: Vec<_> = review.items.iter().map(item_row).collect();
    format!(
        "{text}\n{}Items shown: {} of {}\n\nThe undo would:\n  {}\n\n\
         Leave out a group with --exclude, and one name with --exclude-name.\n\
         To undo no more than this, start with --reviewed {}.",
        columns(ITEM_HEADING, &items),
        items.len(),
        review.changes + review.left,
        review.summary().join("\n  "),
        review.reviewed
    )
}
