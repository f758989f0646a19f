//! Schedules, changes and cancels a maintenance, and sends its poll messages (RFC 9167). It only announces: no service
//! stops because of it.

use super::{MaintenancePlan, NoticeError};
use crate::{
    CommandField, DAY_MS, DomainName, Refusal, RegistrarId, Reply, RuleError, TaskName, Timestamp,
    engine::{
        event::Event,
        rule::{Rule, RuleContext},
        scheduler::{self, ScheduledTask, TaskKind, TaskTarget},
        tables::MAINTENANCE,
    },
    poll::message::PollMessage,
    registrar,
    tld::{self, Tld},
};
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError};
use words::words;

/// How many are listed at a time, with those that have ended.
pub const MAINTENANCE_MAX: usize = 100;
/// How long one stays listed after its end.
pub const MAINTENANCE_KEPT_DAYS: u16 = 30;
/// How long before the start registrars are reminded.
const REMINDER_MS: i64 = DAY_MS;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Maintenance {
    pub id: u64,
    pub plan: MaintenancePlan,
    pub created: Timestamp,
    pub updated: Option<Timestamp>,
}

impl Maintenance {
    /// As a registrar may see it: with only the TLDs that admit it (RFC 9167 section 7). `None`: none of them does.
    fn seen_by(&self, tlds: &[(DomainName, Tld)], handle: &str) -> Option<Maintenance> {
        let mut seen = self.clone();
        seen.plan
            .tlds
            .retain(|name| tlds.iter().any(|(own, tld)| own == name && tld.policy.registrars.admits(handle)));
        (seen.plan.tlds.is_empty() == self.plan.tlds.is_empty()).then_some(seen)
    }
}

words! {
    /// The RFC's `pollType`. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    pub enum MaintenanceEvent {
        Create = "create" => "scheduled",
        Update = "update" => "updated",
        Delete = "delete" => "cancelled",
        Courtesy = "courtesy" => "upcoming",
        End = "end" => "ended",
    }
    /// The first word of the message, and the last of a webhook's event type.
    pub(crate) fn label;
}

/// A maintenance with its next task.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MaintenanceRow {
    pub item: Maintenance,
    due: Timestamp,
    /// The message to send then. `None`: it has ended, and the row is removed then.
    next: Option<MaintenanceEvent>,
}

impl Record for MaintenanceRow {}

impl MaintenanceRow {
    fn open(item: Maintenance, at: Timestamp) -> MaintenanceRow {
        let reminder = item.plan.start.plus_ms(-REMINDER_MS);
        if reminder > at {
            return MaintenanceRow { item, due: reminder, next: Some(MaintenanceEvent::Courtesy) };
        }
        MaintenanceRow { due: item.plan.end.max(at), item, next: Some(MaintenanceEvent::End) }
    }

    pub fn next_task(&self) -> ScheduledTask {
        ScheduledTask { at: self.due, kind: TaskKind::Lifecycle }
    }
}

/// Schedules a maintenance, or replaces the plan of one. A new end in the past ends it now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MaintenanceSet {
    /// `None`: a new one.
    pub id: Option<u64>,
    pub plan: MaintenancePlan,
}

impl Rule for MaintenanceSet {
    fn object(&self) -> String {
        self.id.map_or_else(|| "maintenance".into(), |id| TaskTarget::Maintenance(id).to_string())
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let old = self.id.map(|id| load_open(ctx, id)).transpose()?;
        self.plan.validate()?;
        for name in &self.plan.tlds {
            if tld::by_name(ctx, name)?.is_none() {
                return Err(
                    Refusal::NotFound { about: CommandField::Object, object: format!("TLD {name}") }.into()
                );
            }
        }

        let plan = self.plan.clone();
        let item = match &old {
            Some(old) if old.item.plan == plan => return Err(NoticeError::Unchanged.into()),
            Some(old) => Maintenance { plan, updated: Some(ctx.at), ..old.item },
            None if plan.end <= ctx.at => return Err(NoticeError::EndInPast.into()),
            None if listed(ctx, ctx.at)?.len() >= MAINTENANCE_MAX => return Err(NoticeError::TooMany.into()),
            None => Maintenance { id: ctx.next_id(), plan, created: ctx.at, updated: None },
        };

        let id = item.id;
        notify(ctx, old.as_ref().map(|old| &old.item), Some(&item), MaintenanceEvent::Update)?;
        let new = MaintenanceRow::open(item, ctx.at);
        write(ctx, id, old.as_ref(), Some(&new))?;
        Ok(Reply::Announced { id })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MaintenanceCancel {
    pub id: u64,
}

impl Rule for MaintenanceCancel {
    fn object(&self) -> String {
        TaskTarget::Maintenance(self.id).to_string()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let old = load_open(ctx, self.id)?;
        notify(ctx, Some(&old.item), None, MaintenanceEvent::Delete)?;
        write(ctx, self.id, Some(&old), None)?;
        Ok(Reply::Ok)
    }
}

/// What a registrar may see, or staff, by start.
pub fn maintenance_for(
    db: &impl Read,
    registrar: Option<RegistrarId>,
) -> Result<Vec<Maintenance>, StorageError> {
    let mut all = listed(db, Timestamp(db.header().state_time))?;
    all.sort_by_key(|item| item.plan.start);
    let Some(id) = registrar.filter(|_| all.iter().any(|item| !item.plan.tlds.is_empty())) else {
        return Ok(all);
    };

    let handle = registrar::handle_of(db, id)?;
    let tlds = tld::all(db)?;
    Ok(all.iter().filter_map(|item| item.seen_by(&tlds, &handle)).collect())
}

/// All but those whose removal is overdue.
fn listed(db: &impl Read, at: Timestamp) -> Result<Vec<Maintenance>, StorageError> {
    let rows: Vec<(u64, MaintenanceRow)> = db.range(&MAINTENANCE, ..).collect::<Result<_, _>>()?;
    let items = rows.into_iter().map(|(_, row)| row.item);
    Ok(items.filter(|item| item.plan.end.plus_days(MAINTENANCE_KEPT_DAYS) > at).collect())
}

fn load_open(ctx: &RuleContext<'_>, id: u64) -> Result<MaintenanceRow, RuleError> {
    let object = TaskTarget::Maintenance(id);
    match ctx.get(&MAINTENANCE, &id)? {
        None => Err(Refusal::NotFound { about: CommandField::Object, object: object.to_string() }.into()),
        Some(row) if row.due <= ctx.at => Err(RuleError::Overdue(object)),
        Some(MaintenanceRow { next: None, .. }) => Err(NoticeError::Ended.into()),
        Some(row) => Ok(row),
    }
}

/// Sends `event` to the registrars that see both versions. For those that see only one, the maintenance is new or
/// cancelled.
fn notify(
    ctx: &mut RuleContext<'_>,
    old: Option<&Maintenance>,
    new: Option<&Maintenance>,
    event: MaintenanceEvent,
) -> Result<(), StorageError> {
    let tlds = tld::all(ctx)?;
    let mut groups: Vec<(PollMessage, Vec<RegistrarId>)> = Vec::new();
    for (id, registrar) in registrar::all(ctx)? {
        // a task that runs late must not reach more registrars than on time
        if !ctx.by.is_operator() && registrar.created >= ctx.at {
            continue;
        }

        let seen = |item: &Maintenance| item.seen_by(&tlds, &registrar.handle).map(Box::new);
        let message = match (old.and_then(seen), new.and_then(seen)) {
            (None, None) => continue,
            (None, Some(item)) => PollMessage::Maintenance { item, event: MaintenanceEvent::Create },
            (Some(item), None) => PollMessage::Maintenance { item, event: MaintenanceEvent::Delete },
            (Some(_), Some(item)) => PollMessage::Maintenance { item, event },
        };
        match groups.iter_mut().find(|(other, _)| *other == message) {
            Some((_, to)) => to.push(id),
            None => groups.push((message, vec![id])),
        }
    }

    for (message, to) in groups {
        ctx.emit(Event::Broadcast { to, message });
    }
    Ok(())
}

pub(crate) fn next_task(db: &impl Read, id: u64) -> Result<Option<ScheduledTask>, StorageError> {
    Ok(db.get(&MAINTENANCE, &id)?.map(|row| row.next_task()))
}

/// Returns the task's name in the journal.
pub(crate) fn run_task(ctx: &mut RuleContext<'_>, id: u64) -> Result<TaskName, RuleError> {
    let old = ctx.get(&MAINTENANCE, &id)?.ok_or(RuleError::Superseded)?;
    let Some(event) = old.next else {
        write(ctx, id, Some(&old), None)?;
        return Ok(TaskName::MaintenancePurge);
    };

    notify(ctx, Some(&old.item), Some(&old.item), event)?;
    let item = old.item.clone();
    let new = match event {
        MaintenanceEvent::End => {
            MaintenanceRow { item, due: ctx.at.plus_days(MAINTENANCE_KEPT_DAYS), next: None }
        }
        _ => MaintenanceRow::open(item, ctx.at),
    };
    write(ctx, id, Some(&old), Some(&new))?;
    Ok(if new.next.is_some() { TaskName::MaintenanceReminder } else { TaskName::MaintenanceEnd })
}

fn write(
    ctx: &mut RuleContext<'_>,
    id: u64,
    old: Option<&MaintenanceRow>,
    new: Option<&MaintenanceRow>,
) -> Result<(), StorageError> {
    ctx.set_row(&MAINTENANCE, &id, old, new)?;
    let object = TaskTarget::Maintenance(id);
    scheduler::reschedule(
        ctx,
        &object,
        old.map(MaintenanceRow::next_task),
        new.map(MaintenanceRow::next_task),
    )
}
