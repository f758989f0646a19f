//! The state that a planned command is based on: the versions of everything that it would change, and its price.

use crate::{event::Event, journal::JournalKey, record::Changed};
use ring::digest::{Context, SHA256};
use storage::codec::encode;

/// The fingerprint stays equal until somebody changes any of that. It leaves out dates, which move on while the plan
/// waits.
pub(super) fn fingerprint(events: &[Event]) -> [u8; 32] {
    let mut hash = Context::new(&SHA256);
    events.iter().filter_map(version).for_each(|version| hash.update(&version));
    let mut octets = [0; 32];
    octets.copy_from_slice(hash.finish().as_ref());
    octets
}

fn version(event: &Event) -> Option<Vec<u8>> {
    let of = |name: &str, row: Option<JournalKey>| Some(encode(&(name, row)));
    match event {
        Event::Domain { name, change } => of(name.as_str(), before(change)),
        Event::Host { name, change } => of(name.as_str(), before(change)),
        Event::Contact { name, change } => of(name, before(change)),
        Event::Registrar { name, change } => of(name, before(change)),
        Event::Tld { name, change } => of(name.as_str(), before(change)),
        Event::Person { name, change } => of(name, before(change)),
        Event::RoleSet { name, change } => of(name, before(change)),
        Event::Mark(was) => Some(encode(was)),
        Event::KeyEpoch(was) => Some(encode(was)),
        Event::Node(was) => Some(encode(was)),
        Event::Seller(was) => Some(encode(was)),
        Event::Charge(payment) => Some(encode(payment)),
        Event::Refund { charge, payment } => Some(encode(&(charge, payment))),
        Event::Entry(entry) => Some(encode(&(entry.kind, entry.money))),
        // a new case takes its number from the log, which moves on too
        Event::Case(step) => Some(encode(&(step.contact, &step.zone, step.step))),
        Event::Delegation { .. }
        | Event::Notice { .. }
        | Event::Circular { .. }
        | Event::TokenUsed { .. }
        | Event::Mail(_)
        | Event::Alert(_) => None,
    }
}

/// The journal key of the object's previous change.
fn before<W>(change: &Changed<W>) -> Option<JournalKey> {
    match change {
        Changed::Made => None,
        Changed::From { before, .. } | Changed::Gone { before, .. } => Some(*before),
    }
}
