//! The labels of a TLD that are reserved or blocked.

use super::{inner, release_warnings, show::find_tld};
use crate::{
    ApiError, Context, Mutation, Query, Workflow, api_error::ApiErrorKind, context::scan,
    operation::Prepared, values::DateTime,
};
use futures_util::{StreamExt, stream};
use registry::{
    Command, Refusal, Reply,
    tld::{self, LabelBatch},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use words::words;

/// How many labels are processed at the same time: enough to fill the log's batches, but few compared to the commands
/// of registrars.
const CONCURRENCY: usize = 16;
/// How many labels a page has.
const PAGE: usize = 1000;

words! {
    /// Who can register a listed label: only the operator, nobody, or somebody with a token for it.
    #[derive(Serialize, Deserialize, JsonSchema)]
    #[serde(rename_all = "lowercase")]
    pub enum ReservationKind {
        Reserved = "reserved",
        Blocked = "blocked",
        Token = "reserved for a token",
    }
}

impl From<tld::ReservationType> for ReservationKind {
    fn from(kind: tld::ReservationType) -> ReservationKind {
        match kind {
            tld::ReservationType::Reserved => ReservationKind::Reserved,
            tld::ReservationType::Blocked => ReservationKind::Blocked,
            tld::ReservationType::Token => ReservationKind::Token,
        }
    }
}

impl From<ReservationKind> for tld::ReservationType {
    fn from(kind: ReservationKind) -> tld::ReservationType {
        match kind {
            ReservationKind::Reserved => tld::ReservationType::Reserved,
            ReservationKind::Blocked => tld::ReservationType::Blocked,
            ReservationKind::Token => tld::ReservationType::Token,
        }
    }
}

/// Reserves or blocks labels. Each keeps its price class, and registered domains stay registered.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ReserveLabels {
    /// The TLD.
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// Who can still register the labels.
    pub kind: ReservationKind,
    /// The labels, without the TLD; at most 1000.
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub labels: Vec<String>,
    /// A note for staff. Without one, each label keeps the note that it has.
    #[serde(default)]
    pub note: String,
}

impl ReserveLabels {
    /// How many labels one request can have. Send longer lists in parts.
    pub const LABELS_MAX: usize = LabelBatch::LABELS_MAX;

    fn into_batch(self) -> LabelBatch {
        LabelBatch { tld: self.name, labels: self.labels, kind: self.kind.into(), note: Some(self.note) }
    }
}

impl Mutation for ReserveLabels {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(prepare_batch(self.into_batch()))
    }
}

impl Workflow for ReserveLabels {
    async fn execute(self, context: &Context) -> Result<LabelsChanged, ApiError> {
        write_batch(context, self.into_batch()).await
    }
}

/// Removes reservations or blocks.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ReleaseLabels {
    /// The TLD.
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// The kind of reservation to remove.
    pub kind: ReservationKind,
    /// The labels, without the TLD; at most 1000.
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub labels: Vec<String>,
}

impl ReleaseLabels {
    fn into_batch(self) -> LabelBatch {
        LabelBatch { tld: self.name, labels: self.labels, kind: self.kind.into(), note: None }
    }
}

impl Mutation for ReleaseLabels {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(prepare_batch(self.into_batch()))
    }
}

impl Workflow for ReleaseLabels {
    async fn execute(self, context: &Context) -> Result<LabelsChanged, ApiError> {
        let now = context.services().backend.now();
        let batch = self.into_batch();
        let command = prepare_batch(batch.clone()).command;
        let warnings = scan(context.view().await?, move |view| {
            let mut warnings = release_warnings::for_command(view, &command, now)?;
            warnings.extend(release_warnings::missed_drop_fees(view, &command)?.map(|it| it.to_string()));
            Ok(warnings)
        })
        .await?;

        match write_batch(context, batch).await {
            Ok(mut changed) if changed.done > 0 && !changed.unchanged => {
                changed.warnings.extend(warnings);
                Ok(changed)
            }
            Err(error) if error.kind == ApiErrorKind::Waiting => Err(error.with_warnings(&warnings)),
            other => other,
        }
    }
}

/// One label has a command of its own.
fn prepare_batch(batch: LabelBatch) -> Prepared {
    Prepared::new(match batch.labels.as_slice() {
        [label] => batch.command_for(label),
        _ => Command::LabelBatch(Box::new(batch)),
    })
}

/// The replies for those of a batch's labels that are as it asks already.
async fn unchanged_labels(
    context: &Context,
    batch: &LabelBatch,
) -> Result<BTreeMap<String, Reply>, ApiError> {
    let view = context.leader_view().await?;
    let context = context.clone();
    let batch = batch.clone();
    scan(view, move |view| {
        let check = context.services().repeat_check(view, context.actor());
        let mut replies = BTreeMap::new();
        for label in &batch.labels {
            replies.extend(check.unchanged(&batch.command_for(label))?.map(|reply| (label.clone(), reply)));
        }
        Ok(replies)
    })
    .await
}

/// Sends one command per label that changes, several at a time. A refused label doesn't stop the others; an unavailable cluster
/// does. The labels that need approval wait for it together.
async fn write_batch(context: &Context, mut batch: LabelBatch) -> Result<LabelsChanged, ApiError> {
    batch.tld = canonical_tld(context, &batch.tld).await?;
    let max = ReserveLabels::LABELS_MAX;
    if batch.labels.len() > max {
        return Err(ApiError::bad_request("too_many_labels", format!("at most {max} labels at a time")));
    }

    let warnings = inner::warnings(&context.view().await?, &prepare_batch(batch.clone()).command)?;

    let mut changed = LabelsChanged { warnings, ..LabelsChanged::default() };
    let unchanged = unchanged_labels(context, &batch).await?;
    for label in &batch.labels {
        if let Some(reply) = unchanged.get(label) {
            changed.add(label.clone(), reply);
        }
    }
    batch.labels.retain(|label| !unchanged.contains_key(label));
    changed.unchanged = batch.labels.is_empty();

    let work: Vec<_> = std::mem::take(&mut batch.labels)
        .into_iter()
        .map(|label| {
            let context = context.clone();
            let command = batch.command_for(&label);
            async move { (label, context.execute(context.actor(), command).await) }
        })
        .collect();
    // A dry run reports its steps as they end, and its report must have the order of the list.
    let concurrency = if context.is_dry_run() { 1 } else { CONCURRENCY };
    let mut results = stream::iter(work).buffered(concurrency);

    let mut unapproved = BTreeSet::new();
    while let Some((label, result)) = results.next().await {
        match result {
            Ok((_, reply)) => changed.add(label, &reply),
            Err(error) if matches!(error.refusal.as_deref(), Some(Refusal::ApprovalRequired)) => {
                unapproved.insert(label.to_ascii_lowercase());
            }
            Err(error) if error.kind == ApiErrorKind::Refused => {
                changed.rejected.push(RejectedLabel { label, failure: error });
            }
            Err(error) => {
                let message =
                    format!("at label {label:?}, after {} were done: {}", changed.done, error.message);
                return Err(ApiError { message, ..error });
            }
        }
    }

    if !unapproved.is_empty() {
        let count = unapproved.len() as u64;
        batch.labels = unapproved.into_iter().collect();
        context
            .submit(prepare_batch(batch))
            .await
            .map_err(|error| with_rejected(error, &changed.rejected))?;
        // the approver has left meanwhile
        changed.done += count;
    }

    Ok(changed)
}

/// Names the labels that are not part of an approval.
fn with_rejected(error: ApiError, rejected: &[RejectedLabel]) -> ApiError {
    let Some(RejectedLabel { label, failure }) = rejected.first() else { return error };
    let count = rejected.len();
    let message =
        format!("{}. Refused labels: {count}; the first is {label:?}: {}", error.message, failure.message);
    ApiError { message, ..error }
}

/// How many labels were changed, and which were rejected.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LabelsChanged {
    /// How many are as requested now, including those that were before.
    pub done: u64,
    /// Those of them whose names are registered.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub registered: Vec<String>,
    pub rejected: Vec<RejectedLabel>,
    /// The inner TLDs that are left out, and what the trademark claims for released names lack.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
    /// Nothing was written, because all labels were so already.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unchanged: bool,
}

impl LabelsChanged {
    fn add(&mut self, label: String, reply: &Reply) {
        self.done += 1;
        if *reply == (Reply::LabelReserved { registered: true }) {
            self.registered.push(label);
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RejectedLabel {
    pub label: String,
    pub failure: ApiError,
}

/// Lists the reserved, blocked and premium labels of a TLD in order, page by page.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListLabels {
    /// The TLD.
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// The last label of the previous page.
    #[serde(default)]
    pub after: Option<String>,
}

impl Query for ListLabels {
    async fn run(self, context: &Context) -> Result<LabelPage, ApiError> {
        scan(context.view().await?, move |view| {
            let (_, tld) = find_tld(view, &self.name)?;
            let mut labels = Vec::new();
            for item in tld::label_entries(view, tld.id, self.after.unwrap_or_default())?.take(PAGE + 1) {
                let (label, entry) = item?;
                let kind = entry.kind.map(ReservationKind::from);
                let class = entry.class.map(Into::into);
                labels.push(LabelView { label, kind, since: DateTime(entry.since), note: entry.note, class });
            }
            let more = labels.len() > PAGE;
            labels.truncate(PAGE);
            Ok(LabelPage { marks: labels, more })
        })
        .await
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LabelPage {
    pub marks: Vec<LabelView>,
    pub more: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LabelView {
    pub label: String,
    /// `None`: the name is free, and only its price differs.
    pub kind: Option<ReservationKind>,
    pub since: DateTime,
    pub note: String,
    /// Its price class, unless it is `standard`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub class: Option<String>,
}

/// Checks the TLD's name once, so that the error is not repeated for each label.
async fn canonical_tld(context: &Context, text: &str) -> Result<String, ApiError> {
    find_tld(&context.view().await?, text).map(|(name, _)| name.to_string())
}
