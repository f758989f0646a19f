//! Previews a command in the form of a history: each object that it would touch, with its fields before and after.

use super::{ChangeKind, FieldChange, changes};
use crate::{
    DomainName, ObjectKind, RegistrarId, auth,
    billing::{self, LedgerEntry, Money},
    contact,
    domain::{self, Domain, DomainPrevious, DomainStage},
    engine::{
        actor::Actor,
        apply::{self, ApprovalMode},
        command::Command,
        event::{Event, Payment},
        journal::{JournalKey, JournalWriter},
        outcome::Outcome,
        record_with_history::{FieldValues, PreviousValues, RecordChange, RecordWithHistory},
    },
    host, registrar, tld,
    types::time::Timestamp,
};
use std::collections::BTreeSet;
use storage::{ChangedRows, Read, StorageError, Tx, View};

/// The effects that a command would have.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CommandPreview {
    pub outcome: Outcome,
    pub objects: Vec<ObjectDiff>,
    /// All that it would write, including records without a history. Rows hold secrets, so they are never shown as
    /// they are.
    pub rows: ChangedRows,
    /// What would be charged, and what would be refunded.
    pub charges: Vec<Payment>,
    pub refunds: Vec<Payment>,
    /// Ledger entries.
    pub entries: Vec<LedgerEntry>,
    /// Funds that would be reserved, such as the price of a requested transfer. A negative amount is released.
    pub reserved: Vec<(RegistrarId, Money)>,
    /// The numbers of the registrars that would get a message.
    pub notices: Vec<RegistrarId>,
    pub sends_mail: bool,
    pub losses: BTreeSet<(DomainName, DomainLoss)>,
    /// What would stop a registrar, if the command is staff's.
    pub overrides: Vec<auth::overrides::Override>,
    /// What each registrar that pays would then lack. Only staff may see it.
    pub shortfalls: Vec<(RegistrarId, Money)>,
}

/// What a command would take from a domain.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum DomainLoss {
    /// It is delegated, and would leave the zone.
    Delegation,
    /// It would be gone at once, so that nobody could restore it.
    Purged,
    /// It would be deleted, and only staff could restore it until its release.
    Final,
    /// It would be deleted, and could be restored until then.
    Restorable(Timestamp),
    /// Its deletion would take back years, which a restore doesn't return.
    Years,
    /// All its name servers would be replaced, but not its DS records. It then validates only if they sign with the
    /// same keys.
    Validation,
}

/// An object that would change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ObjectDiff {
    pub kind: ObjectKind,
    pub name: String,
    pub change_kind: ChangeKind,
    pub changes: Vec<FieldChange>,
    /// The journal row that last changed the object. If it differs later, the object has changed since the preview.
    pub before: Option<JournalKey>,
}

/// Tries a command on a draft that is then discarded.
pub fn preview_command(
    view: &View,
    by: &Actor,
    command: &Command,
    at: Timestamp,
) -> Result<CommandPreview, StorageError> {
    PreviewDraft::new(view, at).preview(by, command)
}

/// A draft on which several commands are tried in turn. Each sees the effects of those before it.
pub struct PreviewDraft {
    tx: Tx,
    /// The index of the view's last log entry, and of the last command on the draft.
    view_index: u64,
    index: u64,
    /// The time of the view, until the first command.
    view_time: Option<Timestamp>,
}

impl PreviewDraft {
    pub fn new(view: &View, at: Timestamp) -> PreviewDraft {
        let mut tx = view.draft();
        tx.set_state_time(at.0);
        let index = view.header().index;
        PreviewDraft { tx, view_index: index, index, view_time: Some(Timestamp(view.header().state_time)) }
    }

    /// The state after the commands so far.
    pub fn state(&self) -> &Tx {
        &self.tx
    }

    /// Tries a command. Its writes stay on the draft, unless it is refused.
    pub fn preview(&mut self, by: &Actor, command: &Command) -> Result<CommandPreview, StorageError> {
        self.run(by, command, ApprovalMode::Enforced)
    }

    /// Tries a command in its author's name, as it will run once a second user has approved it.
    pub fn preview_approved(
        &mut self,
        by: &Actor,
        command: &Command,
    ) -> Result<CommandPreview, StorageError> {
        self.run(by, command, ApprovalMode::Assumed)
    }

    /// Tries the command of a stored request, whose author may have lost access since. The outcome doesn't tell whether
    /// the request can be approved, and the caller must check that the reader may see it.
    pub fn preview_requested(
        &mut self,
        author: &Actor,
        command: &Command,
    ) -> Result<CommandPreview, StorageError> {
        self.run(author, command, ApprovalMode::Requested)
    }

    fn run(
        &mut self,
        by: &Actor,
        command: &Command,
        approval_mode: ApprovalMode,
    ) -> Result<CommandPreview, StorageError> {
        self.index += 1;
        let mut writer = JournalWriter::dry(self.index, Timestamp(self.tx.header().state_time));
        if let Some(last) = self.view_time.take() {
            crate::engine::scheduler::outage::pause_after_outage(&mut self.tx, &mut writer, last)?;
        }
        let parties = self.parties(by, command)?;
        let overrides = auth::overrides::of_command(&self.tx, by, command, writer.at());

        // Reserving money posts no ledger entry, so it is found by comparing before and after.
        let held_before = self.held(&parties)?;

        let (outcome, events) =
            apply::execute(&mut self.tx, &mut writer, by, command, billing::post_charges, approval_mode)?;
        let rows = self.tx.changed_rows()?;
        self.tx.keep();

        let difference = |(registrar, after): (RegistrarId, Money)| {
            let is_same =
                |(id, money): &&(RegistrarId, Money)| (*id, money.currency) == (registrar, after.currency);
            let units = after.units - held_before.iter().find(is_same).map_or(0, |(_, money)| money.units);
            (units != 0).then_some((registrar, Money { units, ..after }))
        };
        let mut found = CommandPreview {
            outcome,
            objects: Vec::new(),
            rows,
            charges: Vec::new(),
            refunds: Vec::new(),
            entries: Vec::new(),
            reserved: self.held(&parties)?.into_iter().filter_map(difference).collect(),
            notices: Vec::new(),
            sends_mail: false,
            losses: BTreeSet::new(),
            overrides: Vec::new(),
            shortfalls: Vec::new(),
        };

        for event in events {
            found.losses.extend(losses(&self.tx, &event)?);
            match event {
                Event::Charge(payment) => found.charges.push(payment),
                Event::Refund { payment, .. } => found.refunds.push(payment),
                Event::LedgerEntry(entry) => found.entries.push(*entry),
                Event::Notice { to, .. } => found.notices.push(to),
                Event::Broadcast { to, .. } => found.notices.extend(to),
                Event::Mail(_) => found.sends_mail = true,
                other => found.objects.extend(diff_event(&self.tx, &other)?),
            }
        }

        if matches!(found.outcome, Outcome::Done(_)) {
            found.overrides = overrides?;
            let holds = found.reserved.iter().filter(|(_, money)| money.units > 0);
            let holders = holds.map(|(registrar, money)| (*registrar, money.currency));
            let payers = found.entries.iter().filter_map(LedgerEntry::payer);
            found.shortfalls = billing::shortfalls(&self.tx, payers.chain(holders))?;
        }

        // the rows of the draft get other keys when they are really written
        for object in &mut found.objects {
            object.before = object.before.filter(|(index, _)| *index <= self.view_index);
        }

        Ok(found)
    }

    /// The registrars whose funds a command can reserve or release: its author, the applicants for its domain, and the
    /// parties of that.
    fn parties(&self, by: &Actor, command: &Command) -> Result<BTreeSet<RegistrarId>, StorageError> {
        if let Some(request) = auth::approval::granted_by(&self.tx, command)?
            && let Some(planned) = &request.planned
        {
            return self.parties(&request.author, planned);
        }

        let mut parties: BTreeSet<RegistrarId> = by.registrar().into_iter().collect();
        let Ok(name) = DomainName::parse(&command.object()) else { return Ok(parties) };
        parties.extend(crate::launch::contenders(&self.tx, &name)?.iter().map(|it| it.domain.sponsor));
        if let Command::DomainCreate(create) = &*command.unwrapped()
            && let Some(sponsor) = &create.sponsor
        {
            parties.extend(crate::registrar::by_handle(&self.tx, sponsor)?.map(|(id, _)| id));
        }
        if let Some(domain) = domain::by_name(&self.tx, &name)? {
            parties.insert(domain.sponsor);
            parties.extend(domain.pending_transfer().map(|transfer| transfer.gaining));
        }
        Ok(parties)
    }

    fn held(&self, parties: &BTreeSet<RegistrarId>) -> Result<Vec<(RegistrarId, Money)>, StorageError> {
        let mut held = Vec::new();
        for registrar in parties {
            let accounts = billing::accounts(&self.tx, *registrar)?.into_iter();
            held.extend(
                accounts.map(|(currency, account)| (*registrar, Money { units: account.held, currency })),
            );
        }
        Ok(held)
    }
}

pub(crate) fn losses(after: &Tx, event: &Event) -> Result<Vec<(DomainName, DomainLoss)>, StorageError> {
    let (Event::Delegation { name } | Event::Domain { name, .. }) = event else { return Ok(Vec::new()) };
    let now = domain::by_name(after, name)?;
    let losses = match (event, now) {
        // A zone has a delegation too, but no domain.
        (Event::Delegation { .. }, now)
            if now.as_ref().is_none_or(|now| now.delegation().is_none())
                && tld::by_name(after, name)?.is_none() =>
        {
            vec![DomainLoss::Delegation]
        }
        (Event::Domain { change: RecordChange::Deleted { .. }, .. }, _) => vec![DomainLoss::Purged],
        (Event::Domain { change: RecordChange::Updated { was, .. }, .. }, Some(now))
            if was.stage.is_some() =>
        {
            match domain::with_deferred_deadlines(after, name, now.clone())?.stage {
                DomainStage::Redemption { until, .. } if was.expiry.is_some_and(|was| now.expiry < was) => {
                    vec![DomainLoss::Restorable(until), DomainLoss::Years]
                }
                DomainStage::Redemption { until, .. } => vec![DomainLoss::Restorable(until)],
                DomainStage::PendingDelete { .. } => vec![DomainLoss::Final],
                _ => Vec::new(),
            }
        }
        (Event::Domain { change: RecordChange::Updated { was, .. }, .. }, Some(now))
            if replaces_all_servers(was, &now) && has_only_old_ds(was, &now) =>
        {
            vec![DomainLoss::Validation]
        }
        _ => Vec::new(),
    };
    Ok(losses.into_iter().map(|loss| (name.clone(), loss)).collect())
}

fn replaces_all_servers(was: &DomainPrevious, now: &Domain) -> bool {
    let hosts = was.hosts.as_ref().unwrap_or(&now.hosts);
    let attributes = was.attributes.as_ref().unwrap_or(&now.attributes);
    let had_servers = !hosts.is_empty() || !attributes.is_empty();
    let keeps_host = hosts.iter().any(|id| now.hosts.contains(id));
    let keeps_attribute = attributes.iter().any(|old| now.attributes.iter().any(|new| new.name == old.name));
    had_servers && now.has_name_servers() && !keeps_host && !keeps_attribute
}

fn has_only_old_ds(was: &DomainPrevious, now: &Domain) -> bool {
    let old = was.ds.as_ref().unwrap_or(&now.ds);
    !now.ds.is_empty() && now.ds.iter().all(|ds| old.contains(ds))
}

fn diff_event(after: &Tx, event: &Event) -> Result<Option<ObjectDiff>, StorageError> {
    Ok(Some(match event {
        Event::Domain { name, change } => {
            diff_record::<Domain>(after, name, change, domain::by_name(after, name)?)?
        }
        Event::Host { name, change } => {
            let now = host::by_name(after, name)?.map(|(_, host)| host);
            diff_record::<host::Host>(after, name, &with_present_sponsor(after, change)?, now)?
        }
        Event::Contact { name, change } => {
            let now = contact::by_handle(after, name)?.map(|(_, contact)| contact);
            diff_record::<contact::Contact>(after, name, change, now)?
        }
        Event::Registrar { name, change } => {
            let now = registrar::by_handle(after, name)?.map(|(_, registrar)| registrar);
            diff_record::<registrar::Registrar>(after, name, change, now)?
        }
        Event::User { name, change } => {
            diff_record::<auth::User>(after, name, change, auth::user_by_name(after, name)?)?
        }
        Event::RoleSet { name, change } => {
            let now = auth::changed_role(after, name)?;
            with_default_permissions(after, diff_record::<auth::RoleSet>(after, name, change, now)?)?
        }
        Event::Tld { name, change } => {
            diff_record::<tld::Tld>(after, name, change, tld::by_name(after, name)?)?
        }
        _ => return Ok(None),
    }))
}

/// The row of a deleted host may still have had the sponsor from before its domain's transfer.
fn with_present_sponsor(
    db: &Tx,
    change: &RecordChange<host::HostPrevious>,
) -> Result<RecordChange<host::HostPrevious>, StorageError> {
    let mut change = change.clone();
    if let RecordChange::Deleted { was, .. } = &mut change
        && let Some(superordinate) = &was.superordinate
        && let Some(sponsor) = host::superordinate_sponsor(db, superordinate.as_ref())?
    {
        was.sponsor = Some(sponsor);
    }
    Ok(change)
}

/// A built-in role without a row has its default permissions, so its row neither creates nor deletes it.
fn with_default_permissions(db: &Tx, mut diff: ObjectDiff) -> Result<ObjectDiff, StorageError> {
    let Some(role) = auth::Role::ALL.into_iter().find(|role| role.as_str() == diff.name) else {
        return Ok(diff);
    };
    let permissions = role.permissions().iter().map(ToString::to_string).collect();
    let default = auth::RoleSet { name: diff.name.clone(), role, permissions, row: (0, 0) };

    for (field, text) in default.snapshot().fields(db)? {
        let Some(change) = diff.changes.iter_mut().find(|change| change.field == field) else { continue };
        match diff.change_kind {
            ChangeKind::Created => change.before = text,
            ChangeKind::Deleted => change.after = text,
            ChangeKind::Changed => {}
        }
    }
    Ok(ObjectDiff { change_kind: ChangeKind::Changed, ..diff })
}

fn diff_record<R: RecordWithHistory>(
    db: &Tx,
    name: &R::Name,
    change: &RecordChange<R::Previous>,
    now: Option<R>,
) -> Result<ObjectDiff, StorageError> {
    let now = now.map(|record| record.snapshot());
    let (change_kind, previous, secrets, before) = match change {
        RecordChange::Created => (ChangeKind::Created, None, Vec::new(), None),
        RecordChange::Updated { was: previous, before } => {
            let mut old = now.clone().unwrap_or_default();
            previous.undo(&mut old);
            (ChangeKind::Changed, Some(old), previous.secrets(), Some(*before))
        }
        RecordChange::Deleted { was: previous, before } => {
            (ChangeKind::Deleted, Some((**previous).clone()), Vec::new(), Some(*before))
        }
    };

    let fields = |values: &Option<R::Previous>| {
        values.as_ref().map_or(Ok(FieldValues::new()), |values| values.fields(db))
    };
    let now = now.filter(|_| change_kind != ChangeKind::Deleted);
    let mut changes = changes(fields(&previous)?, fields(&now)?);
    changes.extend(secrets.into_iter().map(|field| FieldChange { field, before: None, after: None }));

    Ok(ObjectDiff { kind: R::KIND, name: name.to_string(), change_kind, changes, before })
}
