//! Draws delegations from a published zone, without reading all of it.

use super::{PublishedZone, read_published::name_at};
use crate::{DomainName, ObjectId, engine::tables::ZONE_NODE};
use std::collections::BTreeSet;
use storage::{Read, StorageError};

/// The characters of sort keys, in order. The first stands for the end of a key.
const ALPHABET: &[u8] = b"\0 -0123456789abcdefghijklmnopqrstuvwxyz";

/// Up to `size` random delegations, and the last one, which every truncated copy of the zone lacks. A small zone is taken
/// whole. `random_below` returns a number below its argument.
pub fn sample_delegations(
    db: &impl Read,
    origin: &DomainName,
    zone: &PublishedZone,
    size: usize,
    random_below: &mut dyn FnMut(usize) -> usize,
) -> Result<BTreeSet<DomainName>, StorageError> {
    let mut sample = BTreeSet::new();
    if zone.delegations <= size as u64 {
        sample.extend(super::delegations_after(db, origin, zone, None, size)?);
        return Ok(sample);
    }

    for row in db.range_rev(&ZONE_NODE, (zone.id, String::new())..(zone.id.successor(), String::new())) {
        let ((_, key), node) = row?;
        if !node.records.ns.is_empty() {
            sample.insert(name_at(origin, &key)?);
            break;
        }
    }

    for _ in 0..size {
        let Some(key) = random_key(db, zone, random_below)? else { break };
        // Glue stands for the domain above it.
        let name = name_at(origin, key.split(' ').next().unwrap_or_default())?;
        if !super::records(db, origin, zone, &name)?.ns.is_empty() {
            sample.insert(name);
        }
    }
    Ok(sample)
}

/// Chooses a key character by character. A seek to a random text would nearly always end at the few keys after large gaps.
fn random_key(
    db: &impl Read,
    zone: &PublishedZone,
    random_below: &mut dyn FnMut(usize) -> usize,
) -> Result<Option<String>, StorageError> {
    let mut prefix = String::new();
    loop {
        // the tilde sorts after every character of a key
        let end = (zone.id, format!("{prefix}~"));
        let key_from = |from: String| {
            let found = db.row_keys(&ZONE_NODE, (zone.id, from)..end.clone()).next().transpose()?;
            Ok::<_, StorageError>(found.map(|(_, key)| key))
        };
        let last = db.range_rev(&ZONE_NODE, (zone.id, prefix.clone())..end.clone()).next().transpose()?;
        let Some((first, ((_, last), _))) = key_from(prefix)?.zip(last) else { return Ok(None) };

        let common = first.bytes().zip(last.bytes()).take_while(|(one, other)| one == other).count();
        let character = |key: &str| key.as_bytes().get(common).copied().unwrap_or_default();
        let range = character(&first)..=character(&last);
        let choices: Vec<u8> = ALPHABET.iter().copied().filter(|it| range.contains(it)).collect();
        let chosen = choices.get(random_below(choices.len().max(1))).copied().unwrap_or_default();
        if chosen == 0 {
            return Ok(Some(first));
        }

        let next = key_from(format!("{}{}", &first[..common], char::from(chosen)))?.unwrap_or(last);
        prefix = next[..=common].to_owned();
    }
}
