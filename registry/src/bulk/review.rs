//! What a bulk job would do. Its whole plan runs on a draft, so the review knows the refusals, fees and verification cases.

use super::{
    BulkAction, BulkField, BulkKind, BulkResult, BulkStart, BulkWork, LeftReason, PlanError,
    commands::CommandBuilder,
    plan::{Group, Plan, Planner},
    step::{Execution, JobOrder},
    unfinished,
};
use crate::{
    Actor, Command, ContactId, DomainName, HostId, RegistrarId, Timestamp,
    audit::history::{DomainLoss, losses},
    auth::overrides::{self, Override},
    billing::{self, Currency, Money},
    crypto::seal::{Keys, NONCE_BYTES},
    domain::{self, NameServers},
    engine::{
        apply,
        event::Event,
        journal::JournalWriter,
        record_with_history::RecordChange,
        scheduler,
        tables::{CONTACT, FORMER_NAME, HOST},
    },
    registrar,
};
use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};
use storage::{Read, StorageError, Tx, View};

/// How many objects of a group are named.
const EXAMPLES_MAX: usize = 3;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PlanReview {
    /// The selected changes of an undo by their new value, the largest group first.
    pub groups: Vec<ChangeGroup>,
    /// In the order of the job.
    pub items: Vec<ReviewedItem>,
    /// What the registrars would pay, for each currency.
    pub fees: Vec<Money>,
    /// How many domains get another registrant.
    pub new_registrants: u64,
    /// How many changes begin or change the verification of a registrant.
    pub verifications: u64,
    /// How many domains get other name servers, and keep their DS records.
    pub signed: u64,
    /// The delegated domains that would leave the zone.
    pub undelegated: BTreeSet<DomainName>,
    /// What would stop a registrar, with the objects.
    pub overrides: BTreeMap<Override, BTreeSet<String>>,
    /// What each registrar that pays would then lack. Only staff may see it.
    pub shortfalls: Vec<(RegistrarId, Money)>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChangeGroup {
    /// For [`BulkWork::Undo`], to leave it out.
    pub key: u64,
    pub field: BulkField,
    pub value: Vec<String>,
    /// How many objects still have these changes, and how many an earlier undo has put back.
    pub objects: u64,
    pub undone: u64,
    pub examples: Vec<String>,
    pub is_excluded: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReviewedItem {
    pub result: BulkResult,
    /// What the object gets; what it loses begins with a minus.
    pub value: Vec<String>,
}

/// What a job of `author` would do if it ran at `at`. Nothing is changed.
pub fn review(
    view: &View,
    order: &BulkStart,
    author: &Actor,
    keys: &Keys,
    at: Timestamp,
) -> Result<PlanReview, PlanError> {
    let (plan, mut groups) = plan_with_groups(view, order, author)?;
    groups.retain(|group| group.objects > 0);
    let mut review = PlanReview { groups, ..PlanReview::default() };

    let (mut tx, _) = apply::begin_dry_run(view, at)?;
    let at = Timestamp(tx.header().state_time);
    let mut fees: BTreeMap<Currency, i64> = BTreeMap::new();
    let mut payers = BTreeSet::new();
    let job = JobOrder { number: None, order, author };
    for ((position, (_, target)), index) in plan.into_iter().zip(view.header().index + 1..) {
        // Nothing that is sealed here leaves the draft.
        let nonce: fn() -> [u8; NONCE_BYTES] = || [0; NONCE_BYTES];
        let builder = CommandBuilder { db: &tx, author, reason: &order.reason, keys, nonce };
        let change = match builder.action(&position, &target, None)? {
            None => continue,
            Some(BulkAction::Change(change)) => change,
            Some(BulkAction::Leave(reason)) => {
                let result = BulkResult { position, left: Some(reason), refusal: None };
                review.items.push(ReviewedItem { result, value: Vec::new() });
                continue;
            }
        };

        let overridden = overrides::of_command(&tx, author, &change.command, at);
        let mut writer = JournalWriter::dry(index, at);
        let mut budget = scheduler::OVERDUE_MAX;
        let (left, refusal) = match change.execute(&mut tx, &mut writer, job, &position, &mut budget)? {
            Execution::Done(reply, events) => {
                tx.keep();
                review.count(&tx, order, &events, &mut fees, &mut payers)?;
                for rule in overridden? {
                    review.overrides.entry(rule).or_default().insert(position.object.clone());
                }
                (unfinished(&reply), None)
            }
            Execution::Refused(refusal) => (Some(LeftReason::Refused), Some(refusal)),
            Execution::Failed => (Some(LeftReason::Failed), None),
            Execution::Outdated => (Some(LeftReason::ChangedSince), None),
        };
        let result = BulkResult { position, left, refusal };
        review.items.push(ReviewedItem { result, value: command_value(&change.command) });
    }

    let fees = fees.into_iter().map(|(currency, units)| Money { units, currency });
    review.fees = fees.filter(|money| money.units != 0).collect();
    review.shortfalls = billing::shortfalls(&tx, payers)?;
    Ok(review)
}

/// The selected changes of an undo by their new value, also those that are undone already. The largest group is first.
pub fn groups(view: &View, order: &BulkStart, author: &Actor) -> Result<Vec<ChangeGroup>, PlanError> {
    Ok(plan_with_groups(view, order, author)?.1)
}

fn plan_with_groups(
    view: &View,
    order: &BulkStart,
    author: &Actor,
) -> Result<(Plan, Vec<ChangeGroup>), PlanError> {
    let mut members: BTreeMap<Group, (u64, u64, Vec<String>)> = BTreeMap::new();
    let plan = Planner::new(view, order, author)?.plan_all(|object, groups| {
        for (group, is_undone) in groups {
            let (objects, undone, examples) = members.entry(group).or_default();
            *(if is_undone { undone } else { objects }) += 1;
            examples.extend((examples.len() < EXAMPLES_MAX).then(|| object.name.clone()));
        }
    })?;

    let mut groups = Vec::new();
    for (group, (objects, undone, examples)) in members {
        let key = group.key();
        let is_excluded = matches!(&order.work, BulkWork::Undo { excluded, .. } if excluded.contains(&key));
        let value = group_value(view, &group)?;
        groups.push(ChangeGroup { key, field: group.field, value, objects, undone, examples, is_excluded });
    }
    groups.sort_by_key(|group| Reverse(group.objects + group.undone));
    Ok((plan, groups))
}

/// A group's key, in hexadecimal, or a name that an undo leaves out, although its selection has no such thing.
pub fn unknown_exclusion(
    view: &View,
    order: &BulkStart,
    author: &Actor,
) -> Result<Option<String>, PlanError> {
    let BulkWork::Undo { excluded, .. } = &order.work else { return Ok(None) };
    let keys = excluded.iter().map(|key| format!("{key:016x}"));
    let names = order.excluded_names.iter().map(|name| name.to_ascii_lowercase());
    let mut unknown: BTreeSet<String> = keys.chain(names).collect();

    // A name that is left out has no groups.
    let whole = BulkStart { excluded_names: Vec::new(), ..order.clone() };
    let plan = Planner::new(view, &whole, author)?.plan_all(|object, groups| {
        unknown.remove(&object.name);
        for group in groups.keys() {
            unknown.remove(&format!("{:016x}", group.key()));
        }
    })?;
    // What an earlier undo has created is listed without a selected change of its own.
    for position in plan.keys().filter(|position| position.field == BulkField::Creation) {
        unknown.remove(&position.object);
    }
    Ok(unknown.pop_first())
}

impl PlanReview {
    /// Adds the effects of one change.
    fn count(
        &mut self,
        db: &Tx,
        order: &BulkStart,
        events: &[Event],
        fees: &mut BTreeMap<Currency, i64>,
        payers: &mut BTreeSet<(RegistrarId, Currency)>,
    ) -> Result<(), StorageError> {
        let mut verifies = false;
        for event in events {
            // A later change of the job can bring a domain back into the zone.
            if let Event::Delegation { name } = event {
                self.undelegated.remove(name);
            }
            let left = losses(db, event)?.into_iter().filter(|(_, loss)| *loss == DomainLoss::Delegation);
            self.undelegated.extend(left.map(|(name, _)| name));

            match event {
                Event::LedgerEntry(entry) => {
                    *fees.entry(entry.money.currency).or_default() -= entry.money.units;
                    payers.extend(entry.payer());
                }
                Event::Case(_) => verifies = true,
                Event::Domain { name, change: RecordChange::Updated { was, .. } } => {
                    verifies |= was.verification.is_some();
                    self.new_registrants += u64::from(was.registrant.is_some());
                    if order.work.kind() == BulkKind::NameServer {
                        self.signed +=
                            u64::from(domain::by_name(db, name)?.is_some_and(|it| !it.ds.is_empty()));
                    }
                }
                _ => {}
            }
        }
        self.verifications += u64::from(verifies);
        Ok(())
    }
}

fn group_value(view: &View, group: &Group) -> Result<Vec<String>, StorageError> {
    let mut value = group.words.clone();
    for id in group.ids.iter().copied() {
        let present = match group.field {
            BulkField::Delegation => view.get(&HOST, &HostId(id))?.map(|host| host.name.to_string()),
            BulkField::Transfer => Some(registrar::handle_of(view, RegistrarId(id))?),
            _ => view.get(&CONTACT, &ContactId(id))?.map(|contact| contact.handle),
        };
        value.extend(if present.is_some() { present } else { view.get(&FORMER_NAME, &id)? });
    }
    value.dedup();
    Ok(value)
}

fn command_value(command: &Command) -> Vec<String> {
    let names = |servers: &NameServers| match servers {
        NameServers::Objects(names) => names.clone(),
        NameServers::Attributes(servers) => servers.iter().map(|(name, _)| name.clone()).collect(),
    };
    let (mut gets, loses): (Vec<String>, Vec<String>) = match command {
        Command::DomainUpdate(update) => {
            let [mut gets, loses] = [&update.add, &update.rem].map(|part| {
                let contacts = part.contacts.iter().map(|(role, handle)| format!("{role}={handle}"));
                names(&part.hosts)
                    .into_iter()
                    .chain(contacts)
                    .chain(part.statuses.clone())
                    .collect::<Vec<_>>()
            });
            gets.extend(update.registrant.clone());
            gets.extend(
                update.secdns.iter().flat_map(|it| &it.add.ds).map(|ds| format!("DS {}", ds.key_tag)),
            );
            (gets, loses)
        }
        Command::HostUpdate(update) => {
            let addresses = update.add.addresses.iter().map(ToString::to_string);
            let gets = update.new_name.iter().cloned().chain(addresses).chain(update.add.statuses.clone());
            (gets.collect(), update.rem.statuses.clone())
        }
        Command::HostCreate(create) => {
            (create.addresses.iter().map(ToString::to_string).collect(), Vec::new())
        }
        Command::ContactUpdate(update) => (update.add.clone(), update.rem.clone()),
        _ => Default::default(),
    };
    let lost: Vec<String> = loses.iter().filter(|it| !gets.contains(it)).map(|it| format!("-{it}")).collect();
    gets.extend(lost);
    gets
}
