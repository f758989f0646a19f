//! The progress and the results of bulk jobs. A registrar's users see only its own jobs.

use super::{
    not_found,
    review::{BULK_ITEMS_MAX, BulkItemView},
};
use crate::{
    ApiError, Context, Query,
    context::scan,
    values::{DateTime, Open},
};
use registry::{
    audit::history::Author,
    auth::Tenant,
    bulk::{self, BulkJob, BulkKind},
    engine::tables::{BULK_JOB, BULK_RESULT},
    registrar,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError, View};

const LIMIT_DEFAULT: usize = 100;
const JOBS_MAX: usize = 1000;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BulkJobView {
    /// It is also the number of its bulk action in the journal.
    pub number: u64,
    pub kind: Open<BulkKind>,
    /// The clID of the registrar whose changes or domains it is about.
    pub registrar: Option<String>,
    pub author: String,
    pub approver: Option<String>,
    /// The same two, for the panel.
    #[serde(skip)]
    pub authors: (Author, Option<Author>),
    pub reason: String,
    pub waive_fees: bool,
    pub started: DateTime,
    /// Absent while it runs.
    pub finished: Option<DateTime>,
    /// Whether it was cancelled before its last item.
    #[serde(default)]
    pub cancelled: bool,
    pub changed: u64,
    pub left: u64,
    /// How many items it has in all. Absent until it is planned.
    pub total: Option<u64>,
}

impl BulkJobView {
    fn new(view: &View, reader: Tenant, number: u64, job: BulkJob) -> Result<BulkJobView, ApiError> {
        let author = Author::seen_by(view, reader, &job.author)?;
        let approver = job.approver(view)?.map(|by| Author::seen_by(view, reader, &by)).transpose()?;
        Ok(BulkJobView {
            number,
            kind: job.order.work.kind().into(),
            registrar: job.order.work.registrar().map(|id| registrar::handle_of(view, id)).transpose()?,
            author: author.to_string(),
            approver: approver.as_ref().map(ToString::to_string),
            authors: (author, approver),
            waive_fees: job.order.waives_fees,
            reason: job.order.reason,
            started: DateTime(job.started),
            finished: job.finished.map(DateTime),
            cancelled: job.is_cancelled,
            changed: job.changed,
            left: job.left,
            total: job.total,
        })
    }
}

fn is_visible(job: &BulkJob, reader: Tenant) -> bool {
    reader == Tenant::Registry || job.author.tenant() == reader
}

/// Lists bulk jobs, the newest first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListBulkJobs {
    /// `next` of the previous page.
    pub before: Option<u64>,
    /// 100 by default, at most 1,000.
    pub limit: Option<usize>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BulkJobPage {
    pub jobs: Vec<BulkJobView>,
    /// Absent on the last page.
    pub next: Option<u64>,
}

impl Query for ListBulkJobs {
    async fn run(self, context: &Context) -> Result<BulkJobPage, ApiError> {
        let reader = context.actor().tenant();
        let limit = self.limit.unwrap_or(LIMIT_DEFAULT).clamp(1, JOBS_MAX);
        scan(context.view().await?, move |view| {
            let mut page = BulkJobPage::default();
            for row in view.range_rev(&BULK_JOB, ..self.before.unwrap_or(u64::MAX)) {
                let (number, job) = row?;
                if !is_visible(&job, reader) {
                    continue;
                }
                if page.jobs.len() == limit {
                    page.next = page.jobs.last().map(|last| last.number);
                    break;
                }
                page.jobs.push(BulkJobView::new(view, reader, number, job)?);
            }
            Ok(page)
        })
        .await
    }
}

/// Shows a bulk job, with what became of its items so far.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowBulkJob {
    /// The job's number.
    pub number: u64,
    /// Leave out the items that were changed.
    #[serde(default)]
    pub only_left: bool,
    /// `next` of the previous page.
    pub after: Option<u64>,
    /// How many items to list: 100 by default, at most 10,000.
    pub limit: Option<usize>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BulkJobDetails {
    pub job: BulkJobView,
    pub items: Vec<BulkItemView>,
    /// Absent on the last page.
    pub next: Option<u64>,
}

impl Query for ShowBulkJob {
    async fn run(self, context: &Context) -> Result<BulkJobDetails, ApiError> {
        let ShowBulkJob { number, only_left, after, limit } = self;
        let reader = context.actor().tenant();
        let limit = limit.unwrap_or(LIMIT_DEFAULT).clamp(1, BULK_ITEMS_MAX);
        scan(context.view().await?, move |view| {
            let job = bulk::by_number(view, number)?.filter(|job| is_visible(job, reader));
            let job = job.ok_or_else(|| not_found(&format!("bulk job {number}")))?;
            let reviewed = job.order.reviewed;
            let job = BulkJobView::new(view, reader, number, job)?;
            let mut details = BulkJobDetails { job, items: Vec::new(), next: None };
            if only_left && details.job.left == 0 {
                return Ok(details);
            }

            let first = after.map_or(0, |after| after.saturating_add(1));
            let mut last = None;
            for row in view.range(&BULK_RESULT, (number, first)..=(number, u64::MAX)) {
                let ((_, index), result) = row?;
                if only_left && result.left.is_none() {
                    continue;
                }
                if details.items.len() == limit {
                    details.next = last;
                    break;
                }
                details.items.push(BulkItemView::new(view, result, reviewed, Vec::new())?);
                last = Some(index);
            }
            Ok(details)
        })
        .await
    }
}

/// All items of a job so far, read one at a time. Check with [`ShowBulkJob`] that the user may see them.
/// `reviewed` is that of its order.
pub fn bulk_job_items(
    view: &View,
    number: u64,
    reviewed: u64,
) -> impl Iterator<Item = Result<BulkItemView, StorageError>> {
    let rows = view.range(&BULK_RESULT, (number, 0)..=(number, u64::MAX));
    rows.map(move |row| row.and_then(|(_, result)| BulkItemView::new(view, result, reviewed, Vec::new())))
}
