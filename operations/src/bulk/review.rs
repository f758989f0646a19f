//! What a bulk job would do, for its author and its approver.

use super::BulkWorkSpec;
use crate::{
    ApiError, Context, Query,
    context::scan,
    dry_run::{Caveat, overrides::override_caveats},
    values::Open,
};
use registry::{
    ObjectKind, Refusal,
    bulk::{
        self, BulkField, BulkKind, BulkResult, BulkStart, BulkWork, ChangeGroup, LeftReason, PlanError,
        TransferAdvice,
    },
    registrar,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;
use storage::{Read, StorageError, View};

/// How many groups a reply has at most.
pub const BULK_GROUPS_MAX: usize = 1000;
/// How many items a reply has at most.
pub(super) const BULK_ITEMS_MAX: usize = 10_000;

/// Shows what a bulk job would do. Nothing is changed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ReviewBulkJob {
    /// What the job would do.
    pub work: BulkWorkSpec,
    /// As if restores cost nothing. Only for staff.
    #[serde(default)]
    pub waive_fees: bool,
    /// From an earlier review, to leave out what has happened since.
    pub reviewed: Option<u64>,
    /// How many items to list: 100 by default, at most 10,000.
    pub limit: Option<usize>,
    /// How many groups to skip. Repeat `reviewed` with it, so that their order stays the same.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub skip_groups: Option<usize>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BulkReview {
    pub kind: Open<BulkKind>,
    /// The position in the log that was reviewed, for the start.
    pub reviewed: u64,
    /// What an undo selects and which names it leaves out, in words.
    #[serde(default)]
    pub selection: Vec<String>,
    /// How many commands it would carry out: one for each field of an object.
    pub changes: u64,
    /// How many items it would list and leave.
    pub left: u64,
    /// The selected changes of an undo by their new value: the largest groups, at most 1,000.
    pub groups: Vec<BulkGroupView>,
    /// How many smaller groups there are.
    pub more_groups: u64,
    pub left_by_reason: Vec<LeftCount>,
    /// The first items. Those that are left come first.
    pub items: Vec<BulkItemView>,
    /// What the registrars would pay, for each currency.
    pub fees: Vec<String>,
    /// How many domains get another registrant, which can clear their authInfo.
    pub new_registrants: u64,
    /// How many changes begin or change the verification of a registrant.
    pub verifications: u64,
    /// How many domains get other name servers, and keep their DS records.
    pub signed: u64,
    /// How many delegated domains would leave the zone, and the first 10 of them.
    #[serde(default)]
    pub undelegated: u64,
    #[serde(default)]
    pub undelegated_examples: Vec<String>,
    /// What staff would override, and which registrars would exceed their credit limits.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
    /// The same for callers in the same process. It is not sent.
    #[serde(skip)]
    pub caveats: Vec<Caveat>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BulkGroupView {
    /// Names the group in `excluded_groups`.
    pub key: String,
    pub field: Open<BulkField>,
    /// The value that the selected changes have set.
    pub value: Vec<String>,
    /// How many objects still have these changes.
    pub objects: u64,
    /// How many an earlier undo has put back.
    #[serde(default)]
    pub undone: u64,
    pub examples: Vec<String>,
    pub is_excluded: bool,
}

impl From<ChangeGroup> for BulkGroupView {
    fn from(group: ChangeGroup) -> BulkGroupView {
        let ChangeGroup { key, field, value, objects, undone, examples, is_excluded } = group;
        BulkGroupView {
            key: format!("{key:016x}"),
            field: field.into(),
            value,
            objects,
            undone,
            examples,
            is_excluded,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LeftCount {
    pub reason: Open<LeftReason>,
    pub count: u64,
}

/// One field of one object.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BulkItemView {
    /// `domain`, `host` or `contact`.
    pub kind: String,
    pub object: String,
    pub field: Open<BulkField>,
    /// In a review: what it gets. What it loses begins with a minus.
    pub value: Vec<String>,
    /// Why it is left as it is. Absent if it is changed.
    pub left: Option<Open<LeftReason>>,
    /// The refusal, or what to do instead.
    pub detail: String,
    /// For callers in the same process. It is not sent.
    #[serde(skip)]
    pub refusal: Option<Box<Refusal>>,
    /// Likewise.
    #[serde(skip)]
    pub transfer_advice: Option<TransferAdvice>,
}

impl BulkItemView {
    /// `reviewed` is the log index of the job's review.
    pub(super) fn new(
        view: &View,
        result: BulkResult,
        reviewed: u64,
        value: Vec<String>,
    ) -> Result<BulkItemView, StorageError> {
        let transfer_advice = TransferAdvice::of(view, &result, reviewed)?;
        let BulkResult { position, left, refusal } = result;
        let kind = match position.kind {
            ObjectKind::Host => "host",
            ObjectKind::Contact => "contact",
            _ => "domain",
        };
        let advice = transfer_advice.map(TransferAdvice::advice).or(left.map(LeftReason::advice));
        Ok(BulkItemView {
            kind: kind.into(),
            object: position.object,
            field: position.field.into(),
            value,
            left: left.map(Open::from),
            detail: refusal
                .as_ref()
                .map_or_else(|| advice.unwrap_or_default().to_owned(), ToString::to_string),
            refusal: refusal.map(Box::new),
            transfer_advice,
        })
    }
}

impl From<PlanError> for ApiError {
    fn from(error: PlanError) -> ApiError {
        match error {
            PlanError::Rule(error) => (*error).into(),
            PlanError::Seal(error) => error.into(),
        }
    }
}

impl Query for ReviewBulkJob {
    async fn run(self, context: &Context) -> Result<BulkReview, ApiError> {
        let view = context.view().await?;
        let order =
            self.work.order(context, &view, self.reviewed.unwrap_or(view.header().index), self.waive_fees)?;
        let limit = self.limit.unwrap_or(BulkReview::ITEMS_DEFAULT).min(BULK_ITEMS_MAX);
        let context = context.clone();
        let skipped = self.skip_groups.unwrap_or(0);
        scan(view, move |view| BulkReview::new(&context, view, &order, limit, skipped)).await
    }
}

/// A mistyped key or name would undo the very changes that should stay.
pub(super) async fn ensure_exclusions_exist(
    context: &Context,
    view: View,
    order: BulkStart,
) -> Result<(), ApiError> {
    let author = context.actor().clone();
    scan(view, move |view| match bulk::unknown_exclusion(view, &order, &author)? {
        None => Ok(()),
        Some(name) if order.excluded_names.contains(&name) => {
            let message = format!("the selection has no change of {name}; check the name in its review");
            Err(ApiError::bad_request("excluded_names", message))
        }
        Some(key) => {
            let message = format!("the selection has no group {key}; take the keys from its review");
            Err(ApiError::bad_request("excluded_groups", message))
        }
    })
    .await
}

/// Each line completes "The job would …".
fn describe_selection(view: &View, order: &BulkStart) -> Result<Vec<String>, StorageError> {
    let BulkWork::Undo { selection, .. } = &order.work else { return Ok(Vec::new()) };
    let registrar = selection.registrar.map(|id| registrar::handle_of(view, id)).transpose()?;
    let kinds = Vec::from_iter(selection.kinds.iter().map(|kind| kind.as_str())).join(", ");
    let criteria = [
        registrar.map(|handle| format!("by the registrar {handle}")),
        selection.user.as_ref().map(|name| format!("by the user {name}")),
        selection.token.as_ref().map(|name| format!("with the API token {name}")),
        selection.bulk.map(|number| format!("in the bulk action {number}")),
        Some(selection.since.map_or_else(|| "since the beginning".to_owned(), |at| format!("since {at}"))),
        selection.until.map(|at| format!("before {at}")),
        (!kinds.is_empty()).then(|| format!("of the kinds {kinds}")),
    ];

    let mut lines =
        vec![format!("select the changes {}", Vec::from_iter(criteria.into_iter().flatten()).join(", "))];
    if !order.excluded_names.is_empty() {
        lines.push(format!("leave out {}", order.excluded_names.join(", ")));
    }
    Ok(lines)
}

impl BulkReview {
    pub(crate) const ITEMS_DEFAULT: usize = 100;

    /// This runs the whole job on a draft, so call it on a blocking thread.
    pub(crate) fn new(
        context: &Context,
        view: &View,
        order: &BulkStart,
        limit: usize,
        skipped_groups: usize,
    ) -> Result<BulkReview, ApiError> {
        let services = context.services();
        let mut plan = bulk::review(view, order, context.actor(), &services.keys, services.backend.now())?;

        let count = |reason: Option<LeftReason>| {
            plan.items.iter().filter(|item| item.result.left == reason).count() as u64
        };
        let changes = count(None);
        let left = plan.items.len() as u64 - changes;
        let by_reason =
            LeftReason::ALL.map(|reason| LeftCount { reason: reason.into(), count: count(Some(reason)) });

        // The approver must see what is left out, however small it is.
        plan.groups.sort_by_key(|group| !group.is_excluded);
        plan.items.sort_by_key(|item| item.result.left.is_none());
        let caveats = override_caveats(context, view, plan.overrides, plan.shortfalls)?;
        Ok(BulkReview {
            kind: order.work.kind().into(),
            reviewed: order.reviewed,
            selection: describe_selection(view, order)?,
            changes,
            left,
            more_groups: plan.groups.len().saturating_sub(skipped_groups).saturating_sub(BULK_GROUPS_MAX)
                as u64,
            groups: plan
                .groups
                .into_iter()
                .skip(skipped_groups)
                .take(BULK_GROUPS_MAX)
                .map(BulkGroupView::from)
                .collect(),
            left_by_reason: by_reason.into_iter().filter(|it| it.count > 0).collect(),
            items: plan
                .items
                .into_iter()
                .take(limit)
                .map(|it| BulkItemView::new(view, it.result, order.reviewed, it.value))
                .collect::<Result<_, _>>()?,
            fees: plan.fees.iter().map(ToString::to_string).collect(),
            new_registrants: plan.new_registrants,
            verifications: plan.verifications,
            signed: plan.signed,
            undelegated: plan.undelegated.len() as u64,
            undelegated_examples: plan.undelegated.iter().take(10).map(ToString::to_string).collect(),
            warnings: caveats.iter().map(ToString::to_string).collect(),
            caveats,
        })
    }

    /// The totals and warnings. Each line completes "The job would …".
    pub fn summary(&self) -> Vec<String> {
        let mut lines = self.selection.clone();
        lines.push(format!("make changes: {}", self.changes));
        lines.extend(self.left_by_reason.iter().map(|LeftCount { reason, count }| {
            format!(
                "list and leave {count}: {}",
                reason.known().map_or(reason.as_str(), |known| known.advice())
            )
        }));
        lines.push(format!(
            "charge {}",
            if self.fees.is_empty() { "nothing".into() } else { self.fees.join(", ") }
        ));
        let warnings = [
            ("take domains out of the zone, so that they stop working", self.undelegated),
            ("change registrants, which can clear the authInfo", self.new_registrants),
            ("begin or change verifications of registrants", self.verifications),
            ("change the servers of domains that keep their DS records", self.signed),
        ];
        lines.extend(
            warnings.iter().filter(|(_, count)| *count > 0).map(|(text, count)| format!("{text}: {count}")),
        );
        lines
    }
}

/// The effect of a job's start.
impl fmt::Display for BulkReview {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "start a bulk job: {}", self.kind)?;
        self.summary().iter().try_for_each(|line| write!(f, "\n{line}"))?;
        for BulkGroupView { field, value, objects, is_excluded, .. } in &self.groups {
            let verb = if *is_excluded { "keep" } else { "undo" };
            write!(f, "\n{verb} {field} {} (objects: {objects})", value.join(" "))?;
        }
        if self.more_groups > 0 {
            write!(f, "\nundo smaller groups: {}", self.more_groups)?;
        }
        if self.groups.is_empty() {
            for BulkItemView { object, field, value, .. } in
                self.items.iter().filter(|it| it.left.is_none()).take(3)
            {
                write!(f, "\nchange, for example, {object}: {field} {}", value.join(" "))?;
            }
        }
        Ok(())
    }
}
