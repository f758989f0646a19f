//! The state that a pending command is based on: the versions of everything that it would change, and its price.

use crate::engine::{
    command::Command, event::Event, feature::Feature, journal::JournalKey, record_with_history::RecordChange,
    rule::RuleContext,
};
use ring::digest::{Context, SHA256};
use serde::Serialize;
use storage::{StorageError, codec};

/// Released versions hash all fields up to this level.
const HASHED_LAYOUT: u8 = 3;

/// Fingerprints are stored, so a later field must add no bytes while it has its default.
fn encode(value: &impl Serialize) -> Vec<u8> {
    codec::encode_record_from(HASHED_LAYOUT, value).split_off(1)
}

/// The fingerprint stays equal until somebody changes any of that. It leaves out dates, which move on while the
/// approval is pending.
pub(super) fn fingerprint(ctx: &RuleContext<'_>, command: &Command) -> Result<[u8; 32], StorageError> {
    fingerprint_at(ctx, command, None)
}

/// The fingerprint as it was when `earlier` was the last change of the command's domain. `None`: as it is now.
pub(super) fn fingerprint_at(
    ctx: &RuleContext<'_>,
    command: &Command,
    earlier: Option<JournalKey>,
) -> Result<[u8; 32], StorageError> {
    // A command that writes an object twice finds its own row there, and the request and the grant have different rows.
    let own_row = Feature::ApprovalIgnoresOwnWrites.is_on(ctx)?.then_some(ctx.row);

    // Another request can bring the same new host, and be granted first.
    let is_new_host = |event: &Event| match event {
        Event::Host { name, .. } => command.new_hosts().iter().any(|host| host.name == name.as_str()),
        _ => false,
    };

    let object = command.object();
    let version_of = |event: &Event| match event {
        Event::Domain { name, .. } if earlier.is_some() && name.as_str().eq_ignore_ascii_case(&object) => {
            Some(encode(&(name.as_str(), earlier)))
        }
        _ => version(event, own_row),
    };

    let mut hash = Context::new(&SHA256);
    let events = ctx.events.iter().filter(|event| !is_new_host(event));
    events.filter_map(version_of).for_each(|version| hash.update(&version));
    let mut bytes = [0; 32];
    bytes.copy_from_slice(hash.finish().as_ref());
    Ok(bytes)
}

fn version(event: &Event, own_row: Option<JournalKey>) -> Option<Vec<u8>> {
    let of = |name: &str, row: Option<JournalKey>| Some(encode(&(name, row.filter(|_| row != own_row))));
    match event {
        Event::Domain { name, change } => of(name.as_str(), previous_row(change)),
        Event::Host { name, change } => of(name.as_str(), previous_row(change)),
        Event::Contact { name, change } => of(name, previous_row(change)),
        Event::Registrar { name, change } => of(name, previous_row(change)),
        Event::Tld { name, change } => of(name.as_str(), previous_row(change)),
        Event::User { name, change } => of(name, previous_row(change)),
        Event::RoleSet { name, change } => of(name, previous_row(change)),
        Event::LabelEntry(was) => Some(encode(was)),
        Event::KeyEpoch(was) => Some(encode(was)),
        Event::Node(was) => Some(encode(was)),
        Event::Settings(was) => Some(encode(was)),
        Event::Seller(was) => Some(encode(was)),
        Event::Charge(payment) => Some(encode(payment)),
        Event::Refund { charge, payment } => Some(encode(&(charge, payment))),
        Event::LedgerEntry(entry) => Some(encode(&(entry.kind, entry.money))),
        // a new case takes its number from the log, which moves on too
        Event::Case(step) => Some(encode(&(step.contact, &step.tld, step.step))),
        Event::Delegation { .. }
        | Event::Notice { .. }
        | Event::Broadcast { .. }
        | Event::TokenUsed { .. }
        | Event::Mail(_)
        | Event::StaffAlert(_) => None,
    }
}

/// The journal key of the object's previous change.
fn previous_row<W>(change: &RecordChange<W>) -> Option<JournalKey> {
    match change {
        RecordChange::Created => None,
        RecordChange::Updated { before, .. } | RecordChange::Deleted { before, .. } => Some(*before),
    }
}
