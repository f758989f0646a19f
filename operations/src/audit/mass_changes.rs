//! The alarms for mass changes.

use crate::{ApiError, Context, Mutation, Query, operation::Prepared, values::DateTime};
use clap::Args;
use registry::{
    Command, CommandField, Refusal, RegistrarId,
    audit::{
        mass_changes::{self, MassChange, MassChangeClose},
        selection::ChangeSelection,
    },
    bulk::{self, BulkJob, BulkWork},
    registrar,
    view::state_time,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::{StorageError, View};

/// Lists the open alarms for mass changes, and those that were closed in the last three days.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListAlarms {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AlarmView {
    /// The clID.
    pub registrar: String,
    /// The first change that it counts. An undo selects from here on.
    pub since: DateTime,
    /// How many changes it has of each kind: `servers`, `dnssec`, `authinfo`, `registrants` and `transfers_away`.
    pub changes: BTreeMap<String, u32>,
    /// The numbers of the undos that have run to their end since then, and whose period has the alarm's changes.
    pub undos: Vec<u64>,
    /// Absent while it is open.
    pub closed: Option<DateTime>,
}

impl AlarmView {
    pub fn new(view: &View, id: RegistrarId, alarm: &MassChange) -> Result<AlarmView, StorageError> {
        let mut undos = Vec::new();
        for (number, job) in bulk::undos_since(view, id, alarm.last)? {
            if has_undone(view, &job, alarm)? {
                undos.push(number);
            }
        }
        Ok(AlarmView {
            registrar: registrar::handle_of(view, id)?,
            since: DateTime(alarm.since),
            changes: alarm.counts().map(|(kind, count)| (kind.to_string(), count)).collect(),
            undos,
            closed: alarm.closed.map(DateTime),
        })
    }
}

fn has_undone(view: &View, job: &BulkJob, alarm: &MassChange) -> Result<bool, StorageError> {
    let BulkWork::Undo { selection, .. } = &job.order.work else { return Ok(false) };
    let overlaps = selection.since.is_none_or(|since| since <= alarm.last)
        && selection.until.is_none_or(|until| alarm.since < until);
    if !overlaps || job.finished.is_none() || job.is_cancelled || job.changed == 0 {
        return Ok(false);
    }
    if selection.bulk.is_none() {
        return Ok(true);
    }

    // A bulk action is selected without a period, so it may have nothing to do with the alarm.
    let latest =
        ChangeSelection { since: Some(alarm.last), until: Some(alarm.last.plus_ms(1)), ..selection.clone() };
    Ok(!latest.walk(view, None, 1)?.changes.is_empty())
}

impl Query for ListAlarms {
    async fn run(self, context: &Context) -> Result<Vec<AlarmView>, ApiError> {
        let view = context.view().await?;
        let all = mass_changes::recent(&view, context.actor().registrar(), state_time(&view))?;
        Ok(all.iter().map(|(id, alarm)| AlarmView::new(&view, *id, alarm)).collect::<Result<_, _>>()?)
    }
}

/// Closes an alarm for mass changes. A later burst raises a new one.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CloseAlarm {
    /// The registrar's clID
    #[arg(value_name = "CLID")]
    pub registrar: String,
    /// When the alarm began, if the registrar has several open ones
    #[serde(default)]
    #[arg(long, value_name = "TIME")]
    pub since: Option<DateTime>,
    /// What you found, kept in the journal
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for CloseAlarm {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let since = match self.since {
            Some(since) => since,
            None => only_open_alarm(&context.view().await?, &self.registrar)?,
        };
        let close = MassChangeClose { registrar: self.registrar, since: since.0 };
        Ok(Prepared::with_reason(Command::MassChangeClose(close), self.reason))
    }
}

fn only_open_alarm(view: &View, handle: &str) -> Result<DateTime, ApiError> {
    let missing = |object: String| Refusal::NotFound { about: CommandField::Object, object };
    let (id, _) = registrar::by_handle(view, handle)?.ok_or_else(|| missing(handle.into()))?;
    match &mass_changes::open(view, Some(id), state_time(view))?[..] {
        [] => Err(missing(format!("an open alarm of {handle}")).into()),
        [(_, alarm)] => Ok(DateTime(alarm.since)),
        _ => Err(ApiError::bad_request(
            "since",
            format!("{handle} has several open alarms; say when this one began"),
        )),
    }
}
