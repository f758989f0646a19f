//! The journal: one row for each command, including refused ones, and for each scheduled task, in the order of the
//! log. Only counts and attempts at webhooks have none. Rows are kept for ever. The journal is the audit log. It also
//! answers commands that are sent again, and provides the [`crate::audit::history`] of every object.

use crate::{
    CommandFamily, CommandKind, TaskName,
    audit::{history::fields_before, mass_changes},
    engine::{
        actor::Actor,
        defect::{self, DefectCause},
        event::{self, Event},
        outcome::Outcome,
        record_with_history::{FieldValue, FieldValues, PreviousValues, RecordChange, field_text},
        request_envelope::Request,
        scheduler::TaskTarget,
        tables::{JOURNAL, OUTCOME, OUTCOME_HEAD, OUTCOME_UNTIL},
    },
    types::{
        svtrid::SvTrid,
        time::{MINUTE_MS, Timestamp},
    },
};
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError, Store, Tx, View};

/// Log index and step: a command may first run overdue tasks, and each gets a row of its own.
pub type JournalKey = (u64, u16);

/// How long an outcome is remembered after the command was issued, in state time.
pub const OUTCOME_RETENTION_MS: i64 = 180_000;
/// A command older than this, without an outcome, is not carried out. Neither is one that claims to come from further
/// in the future than any clock may be. So a command whose outcome was forgotten can't be done a second time.
pub const EXPIRES_MS: i64 = MINUTE_MS;

/// Whether a command issued at `issued` may still be carried out at state time `at`.
pub fn is_timely(issued: Timestamp, at: Timestamp) -> bool {
    at <= issued.plus_ms(EXPIRES_MS) && issued <= at.plus_ms(EXPIRES_MS)
}

/// A row of the journal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct JournalRow {
    /// State time when the row was written. It never decreases along the journal.
    pub at: Timestamp,
    /// For a scheduled task or an item of a bulk job, the instant at which it takes effect; `None` for a command.
    pub due: Option<Timestamp>,
    pub issued: Timestamp,
    pub svtrid: SvTrid,
    pub by: Actor,
    /// Who approved it, if a second user had to. Then `svtrid` is that of the approval.
    pub approver: Option<Actor>,
    /// [`crate::Command::name`], or the name of the task. It is text, so that a row with an unknown name stays readable.
    pub command: Box<str>,
    pub object: Box<str>,
    pub outcome: Outcome,
    /// What was changed.
    pub events: Vec<Event>,
    /// The number of the bulk action that it is part of.
    #[serde(with = "storage::Since::<5>")]
    pub bulk: Option<u64>,
}

impl Record for JournalRow {}

/// The first fields of a [`JournalRow`], in its order.
#[derive(Deserialize)]
struct JournalRowStart {
    at: Timestamp,
    due: Option<Timestamp>,
    issued: Timestamp,
    svtrid: SvTrid,
}

impl JournalRowStart {
    /// Whether this is a command's own row, and not that of a task or of an item of a bulk job.
    fn is_command(&self) -> bool {
        self.due.is_none()
    }
}

impl JournalRow {
    /// The command that the row names. `None` for a task, and for a name that this release doesn't know.
    pub fn command_kind(&self) -> Option<CommandKind> {
        CommandKind::from_name(&self.command)
    }

    /// The family of [`JournalRow::command_kind`].
    pub fn command_family(&self) -> Option<CommandFamily> {
        self.command_kind().map(CommandKind::family)
    }

    /// The task that the row names. `None` for a command, and for a name that this release doesn't know.
    pub fn task_name(&self) -> Option<TaskName> {
        TaskName::parse(&self.command)
    }

    /// The fields that changed, with their old values, in words. Fields of objects other than the row's own are
    /// prefixed with the object. Hosts have their present names.
    pub fn fields(&self, db: &View) -> Result<Vec<(String, String)>, StorageError> {
        self.fields_at(db, (u64::MAX, 0))
    }

    /// Like [`JournalRow::fields`], with hosts named as they were before the row. `key` is that of the row.
    pub fn fields_at(&self, db: &View, key: JournalKey) -> Result<Vec<(String, String)>, StorageError> {
        let mut all = Vec::new();
        for event in &self.events {
            let (object, fields) = match event {
                Event::Domain { name, change } => (name.as_str(), previous_fields(db, key, change)?),
                Event::Host { name, change } => (name.as_str(), previous_fields(db, key, change)?),
                Event::Contact { name, change } => (name.as_str(), previous_fields(db, key, change)?),
                Event::Registrar { name, change } => (name.as_str(), previous_fields(db, key, change)?),
                Event::Tld { name, change } => (name.as_str(), previous_fields(db, key, change)?),
                Event::User { name, change } => (name.as_str(), previous_fields(db, key, change)?),
                Event::RoleSet { name, change } => (name.as_str(), previous_fields(db, key, change)?),
                Event::LabelEntry(was) => (&*self.object, field_text::label_entry(was)),
                Event::KeyEpoch(was) => (&*self.object, field_text::key_epoch(was)),
                Event::Node(was) => (&*self.object, field_text::node(was)),
                Event::Delegation { .. }
                | Event::Charge(_)
                | Event::Refund { .. }
                | Event::Notice { .. }
                | Event::Broadcast { .. }
                | Event::TokenUsed { .. }
                | Event::LedgerEntry(_)
                | Event::Seller(_)
                | Event::Settings(_)
                | Event::Mail(_)
                | Event::StaffAlert(_)
                | Event::Case(_) => continue,
            };

            let is_own = object.eq_ignore_ascii_case(&self.object);
            let named = |field: &str| if is_own { field.to_owned() } else { format!("{field} of {object}") };
            let describe = |(field, was): (&str, Option<FieldValue>)| {
                (named(field), was.unwrap_or_default().to_string())
            };
            all.extend(fields.into_iter().map(describe));
        }

        Ok(all)
    }
}

/// The number in a row's object such as `case 7` or `bank transaction 12`.
pub fn number_in_object(object: &str) -> Option<u64> {
    object.rsplit_once(' ')?.1.parse().ok()
}

/// The old values of the fields that changed.
fn previous_fields(
    db: &View,
    key: JournalKey,
    change: &RecordChange<impl PreviousValues>,
) -> Result<FieldValues, StorageError> {
    let (RecordChange::Updated { was, .. } | RecordChange::Deleted { was, .. }) = change else {
        return Ok(FieldValues::new());
    };
    let mut fields = fields_before(db, &**was, key)?;
    fields.extend(was.secrets().into_iter().map(|field| (field, Some(FieldValue::text("secret")))));
    Ok(fields)
}

/// Appends the journal rows of one log entry, and updates everything that depends on them.
#[derive(Debug)]
pub struct JournalWriter {
    at: Timestamp,
    index: u64,
    step: u16,
    /// The identifier of the command that causes the rows.
    svtrid: SvTrid,
    issued: Timestamp,
    /// Whether rows are written, or only counted.
    writes: bool,
    /// The object that a sandbox is ageing, and by how many milliseconds so far.
    pub(crate) aged: Option<(TaskTarget, i64)>,
    /// The last contradiction between rows that the entry has met.
    pub(crate) inconsistency: Option<StorageError>,
}

impl JournalWriter {
    /// For the entry at `index`, applied at state time `at`.
    pub fn new(index: u64, at: Timestamp, request: &Request) -> JournalWriter {
        JournalWriter {
            at,
            index,
            step: 0,
            svtrid: request.svtrid,
            issued: request.issued,
            writes: true,
            aged: None,
            inconsistency: None,
        }
    }

    /// For a dry run: writes nothing, and returns the keys that the entry at `index` would use.
    pub fn dry(index: u64, at: Timestamp) -> JournalWriter {
        let svtrid = SvTrid { node: 0, boot: 0, seq: 0 };
        JournalWriter {
            at,
            index,
            step: 0,
            svtrid,
            issued: at,
            writes: false,
            aged: None,
            inconsistency: None,
        }
    }

    pub fn svtrid(&self) -> SvTrid {
        self.svtrid
    }

    pub fn at(&self) -> Timestamp {
        self.at
    }

    /// The key of the next row.
    pub fn next_key(&self) -> JournalKey {
        (self.index, self.step)
    }

    /// Reports that a rule of this entry has failed.
    pub(crate) fn report_defect(&mut self, tx: &Tx, action: &'static str, object: &str, cause: DefectCause) {
        defect::report(tx, action, &object, &cause);
        if let DefectCause::Rows(error) = cause {
            self.inconsistency = Some(error);
        }
    }

    /// Writes the row of a scheduled task.
    pub fn write_task(&mut self, tx: &mut Tx, task: TaskRun<'_>) -> Result<(), StorageError> {
        self.write_task_of(tx, Actor::System, task)
    }

    /// Writes the row of something that the registry did in the name of `by`.
    pub(crate) fn write_task_of(
        &mut self,
        tx: &mut Tx,
        by: Actor,
        task: TaskRun<'_>,
    ) -> Result<(), StorageError> {
        let row = JournalRow {
            at: self.at,
            due: Some(task.at),
            issued: self.issued,
            svtrid: self.svtrid,
            by,
            approver: None,
            command: task.command.into(),
            object: task.object.into(),
            outcome: task.outcome,
            events: task.events,
            bulk: None,
        };
        self.write(tx, &row)?;
        tx.keep();
        Ok(())
    }

    /// Writes the row of one change of a bulk job. It has a `due` like a task's, because the svTRID is that of its batch.
    pub(crate) fn write_bulk_item(
        &mut self,
        tx: &mut Tx,
        subject: JournalSubject,
        outcome: Outcome,
        events: Vec<Event>,
    ) -> Result<(), StorageError> {
        let JournalSubject { by, approver, command, object, bulk } = subject;
        let JournalWriter { at, issued, svtrid, .. } = *self;
        let due = Some(at);
        self.write(
            tx,
            &JournalRow { at, due, issued, svtrid, by, approver, command, object, outcome, events, bulk },
        )?;
        tx.keep();
        Ok(())
    }

    /// Writes the command's own row and remembers its outcome. `recall` must have come first.
    pub fn write_command(
        &mut self,
        tx: &mut Tx,
        request: &Request,
        subject: JournalSubject,
        outcome: Outcome,
        events: Vec<Event>,
    ) -> Result<(), StorageError> {
        let row = JournalRow {
            at: self.at,
            due: None,
            issued: request.issued,
            svtrid: request.svtrid,
            by: subject.by,
            approver: subject.approver,
            command: subject.command,
            object: subject.object,
            outcome,
            events,
            bulk: subject.bulk,
        };

        let key = self.write(tx, &row)?;
        remember(tx, request.svtrid, request.issued, key)?;
        tx.keep();
        Ok(())
    }

    /// Panics rather than reuse a step number, which would overwrite history.
    fn write(&mut self, tx: &mut Tx, row: &JournalRow) -> Result<JournalKey, StorageError> {
        let key = self.next_key();
        self.step = self.step.checked_add(1).expect("one log entry writes fewer than 65,536 journal rows");

        if !self.writes {
            // Messages and objects share one counter, and a dry run must give objects their real numbers.
            for _ in row.events.iter().flat_map(event::recipients) {
                tx.next_id();
            }
            return Ok(key);
        }

        // An alarm is stored in the row that raises it. That is rare, so only then is the row copied.
        let alarm = mass_changes::count_row(tx, row)?;
        let row = if alarm.is_empty() {
            row
        } else {
            &JournalRow { events: [row.events.clone(), alarm].concat(), ..row.clone() }
        };

        tx.insert(&JOURNAL, &key, row)?;
        crate::indexes::update(tx, &key, None, Some(row))?;
        event::enqueue_messages(tx, key, &row.events)?;
        Ok(key)
    }
}

/// Who did what, in the journal's terms.
#[derive(Debug)]
pub struct JournalSubject {
    pub by: Actor,
    pub approver: Option<Actor>,
    pub command: Box<str>,
    pub object: Box<str>,
    pub bulk: Option<u64>,
}

impl JournalSubject {
    pub fn from_request(request: &Request) -> JournalSubject {
        let command = request.command.name().into();
        let object = request.command.object().into();
        JournalSubject {
            by: request.by.clone(),
            approver: None,
            command,
            object,
            bulk: request.command.bulk(),
        }
    }
}

/// A scheduled task that has run, in the journal's terms.
#[derive(Debug)]
pub struct TaskRun<'a> {
    pub command: &'a str,
    pub object: String,
    /// The instant at which it takes effect.
    pub at: Timestamp,
    pub outcome: Outcome,
    pub events: Vec<Event>,
}

fn remember(tx: &mut Tx, svtrid: SvTrid, issued: Timestamp, key: JournalKey) -> Result<(), StorageError> {
    tx.insert(&OUTCOME, &svtrid, &key)?;
    tx.add(&OUTCOME_UNTIL, &(issued.plus_ms(OUTCOME_RETENTION_MS).0, svtrid))
}

/// Like [`remembered`], for a request that is about to be applied. It also deletes an expired outcome whose svTRID comes
/// again with a later date. Nodes purge at different moments, and one that had kept the old deadline would forget the new
/// outcome too early.
pub(super) fn recall(tx: &mut Tx, svtrid: SvTrid) -> Result<Option<Outcome>, StorageError> {
    let Some(key) = tx.get(&OUTCOME, &svtrid)? else { return Ok(None) };
    if let Some(row) = tx.get(&JOURNAL, &key)? {
        if is_remembered(row.issued, Timestamp(tx.header().state_time)) {
            return Ok(Some(row.outcome));
        }
        tx.remove_key(&OUTCOME_UNTIL, &(row.issued.plus_ms(OUTCOME_RETENTION_MS).0, svtrid))?;
    }
    tx.remove(&OUTCOME, &svtrid, &key)?;
    Ok(None)
}

/// Whether the outcome of a command issued at `issued` is remembered at state time `now`. This depends on nothing else,
/// so a node that has just rebuilt its memory answers like all others.
fn is_remembered(issued: Timestamp, now: Timestamp) -> bool {
    now <= issued.plus_ms(OUTCOME_RETENTION_MS)
}

/// The outcome of a command, if it is still remembered.
pub fn remembered(db: &impl Read, svtrid: &SvTrid) -> Result<Option<Outcome>, StorageError> {
    Ok(remembered_row(db, svtrid)?.map(|row| row.outcome))
}

/// The row of a command, if its outcome is still remembered.
pub fn remembered_row(db: &impl Read, svtrid: &SvTrid) -> Result<Option<JournalRow>, StorageError> {
    let Some(key) = db.get(&OUTCOME, svtrid)? else { return Ok(None) };
    let now = Timestamp(db.header().state_time);
    Ok(db.get(&JOURNAL, &key)?.filter(|row| is_remembered(row.issued, now)))
}

/// Whether this state includes a recent command.
pub fn includes(db: &impl Read, svtrid: &SvTrid) -> Result<bool, StorageError> {
    db.has(&OUTCOME, svtrid)
}

/// Deletes expired outcomes, at most `limit` of them, so that no entry takes long.
///
/// The search begins where the last one ended, because deleted rows stay in memory for a while and would slow it down.
pub fn purge_outcomes(tx: &mut Tx, limit: usize) -> Result<(), StorageError> {
    let now = tx.header().state_time;
    let stored_cursor = read_purge_cursor(tx)?;
    let cursor = stored_cursor.unwrap_or(i64::MIN);
    if cursor >= now || limit == 0 {
        return Ok(());
    }

    // The cursor must not pass the expiry of an outcome that is yet to come. A later command was issued at
    // `now - EXPIRES_MS` at the earliest, and its outcome is kept for `OUTCOME_RETENTION_MS` from then. The retention is
    // more than twice `EXPIRES_MS`, so that outcome expires after this horizon.
    let horizon = now.saturating_add(EXPIRES_MS);
    let first_key_at = |until| (until, SvTrid { node: 0, boot: 0, seq: 0 });

    // The cursor moves to the first outcome that stays, or to the horizon if there is none before it.
    let mut expired = Vec::new();
    let mut next_cursor = horizon;
    for key in tx.keys(&OUTCOME_UNTIL, first_key_at(cursor)..first_key_at(horizon)) {
        let (until, svtrid) = key?;
        if until >= now || expired.len() == limit {
            next_cursor = until;
            break;
        }
        expired.push((until, svtrid));
    }

    for (until, svtrid) in &expired {
        if let Some(key) = tx.get(&OUTCOME, svtrid)? {
            tx.remove(&OUTCOME, svtrid, &key)?;
        }
        tx.remove_key(&OUTCOME_UNTIL, &(*until, *svtrid))?;
    }

    write_purge_cursor(tx, stored_cursor, next_cursor)
}

/// The key of the only row of [`OUTCOME_HEAD`]. That row is the purge cursor: a time in milliseconds, stored unsigned.
const PURGE_CURSOR_KEY: u8 = 0;

/// The time before which no remembered outcome expires. `None` until the first purge after a [`rebuild`].
fn read_purge_cursor(tx: &Tx) -> Result<Option<i64>, StorageError> {
    let stored = tx.get(&OUTCOME_HEAD, &PURGE_CURSOR_KEY)?;
    Ok(stored.map(u64::cast_signed))
}

/// `old` is what [`read_purge_cursor`] has returned.
fn write_purge_cursor(tx: &mut Tx, old: Option<i64>, new: i64) -> Result<(), StorageError> {
    let new = new.cast_unsigned();
    match old {
        Some(old) => tx.replace(&OUTCOME_HEAD, &PURGE_CURSOR_KEY, &old.cast_unsigned(), &new),
        None => tx.insert(&OUTCOME_HEAD, &PURGE_CURSOR_KEY, &new),
    }
}

/// Rebuilds the remembered outcomes from the end of the journal, after a start and after a snapshot was installed.
/// Returns how many there are.
pub fn rebuild(store: &Store) -> Result<usize, StorageError> {
    /// A row takes several times more memory in a transaction than after it.
    const BATCH_MAX: usize = 10_000;

    if store.view().is_public() {
        return Ok(0);
    }

    let header = store.view().header().clone();
    let tail = tail(&store.view())?;
    for outcomes in tail.chunks(BATCH_MAX) {
        let mut tx = store.begin();
        for (svtrid, issued, key) in outcomes {
            if !tx.has(&OUTCOME, svtrid)? {
                remember(&mut tx, *svtrid, *issued, *key)?;
            }
        }
        tx.commit(header.index, header.meta.clone());
    }

    // A rebuilt outcome may expire before the purge cursor, so the next purge must search from the beginning.
    let mut tx = store.begin();
    if let Some(cursor) = tx.get(&OUTCOME_HEAD, &PURGE_CURSOR_KEY)? {
        tx.remove(&OUTCOME_HEAD, &PURGE_CURSOR_KEY, &cursor)?;
    }
    tx.commit(header.index, header.meta);
    Ok(tail.len())
}

/// The commands whose outcomes are remembered now, newest first. The search ends at the first row that is too old: no
/// remembered command can be before it. A mass renewal leaves millions of rows, so it skips the entries of ticks.
fn tail(db: &impl Read) -> Result<Vec<(SvTrid, Timestamp, JournalKey)>, StorageError> {
    let now = Timestamp(db.header().state_time);
    let mut found = Vec::new();
    let rows_before = |end: JournalKey| db.first_fields_rev::<_, _, JournalRowStart>(&JOURNAL, ..end);
    let mut rows = rows_before((u64::MAX, u16::MAX));
    let mut previous_index = None;
    while let Some(item) = rows.next() {
        let (key, row) = item?;
        if row.at.plus_ms(EXPIRES_MS + OUTCOME_RETENTION_MS) < now {
            break;
        }
        if row.is_command() && is_remembered(row.issued, now) {
            found.push((row.svtrid, row.issued, key));
        }

        // The scan runs backwards, so the first row that it meets of an entry is that entry's last.
        let (index, step) = key;
        let is_last_of_entry = previous_index != Some(index);
        previous_index = Some(index);

        let may_be_long_tick = is_last_of_entry && !row.is_command() && step >= SKIPPED_ROWS_MIN;
        if may_be_long_tick && has_only_tasks(db, index)? {
            // A new scan skips the rest of this entry, and continues with the one before it.
            rows = rows_before((index, 0));
        }
    }
    Ok(found)
}

/// Fewer rows are read faster than they are skipped.
const SKIPPED_ROWS_MIN: u16 = 32;

/// Whether an entry certainly has no command's row. The caller has seen that its last row is not a command's.
///
/// An entry has its rows in one of these orders:
/// - A tick: tasks.
/// - A command: overdue tasks, then the command.
/// - A command in a sandbox: overdue tasks, the command, then the sandbox's reactions.
/// - A bulk step: the command, then its items and their overdue tasks.
///
/// The pauses after an outage can come before each of these.
///
/// The last row rules out the second order. A task as the first row rules out the fourth, unless it is a pause.
pub fn has_only_tasks(db: &impl Read, index: u64) -> Result<bool, StorageError> {
    let key: JournalKey = (index, 0);
    let Some(first) = db.get(&JOURNAL, &key)? else { return Ok(false) };
    let is_pause = first.task_name() == Some(TaskName::OutagePause);
    Ok(first.due.is_some() && !is_pause && !crate::repository::is_sandbox(db)?)
}

/// The result of a search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum JournalSearch {
    Found(JournalKey, Box<JournalRow>),
    /// No command that was issued since then has this identifier.
    Absent,
    /// The search was cancelled.
    Cancelled,
}

/// How many rows a search reads before it checks again whether to continue.
const ROWS_AT_A_TIME: usize = 4096;

/// Searches the journal backwards for a command issued at `since` or later. `outcome` uses this when the command is no
/// longer remembered. The journal may be very long, so the search ends at the first row that is too old, or when
/// `should_continue` returns false.
pub fn search(
    db: &impl Read,
    svtrid: &SvTrid,
    since: Timestamp,
    should_continue: impl Fn() -> bool,
) -> Result<JournalSearch, StorageError> {
    for (n, item) in db.range_rev(&JOURNAL, ..).enumerate() {
        let (key, row) = item?;
        if row.at.plus_ms(EXPIRES_MS) < since {
            break;
        }
        if n % ROWS_AT_A_TIME == 0 && !should_continue() {
            return Ok(JournalSearch::Cancelled);
        }
        if row.svtrid == *svtrid && row.due.is_none() {
            return Ok(JournalSearch::Found(key, Box::new(row)));
        }
    }
    Ok(JournalSearch::Absent)
}
