//! Splits the files into batches that a registry can apply in order: whatever an object refers to comes before it.
//! The same files always give the same batches, so an interrupted import can resume.
//!
//! A host needs its superordinate domain, and that domain may use the host as a name server. So domains with
//! subordinate hosts are imported without name servers, and get them at the end.

use super::read_source_files::{ImportSource, SourceItem};
use crate::output::result::CliError;
use escrow::{ObjectRecord, RecordKind};
use std::sync::Arc;
use tokio::sync::mpsc;

/// How many objects a batch has.
pub const BATCH_OBJECTS: usize = 500;
/// The size of a batch's objects as JSON. A request has room for what is added to them later.
pub const BATCH_BYTES: usize = 600 << 10;
/// Objects up to this size never fill a batch before it has its number.
pub const SMALL_OBJECT_BYTES: usize = BATCH_BYTES / BATCH_OBJECTS;
/// How many batches are ready before they are sent.
pub const READ_AHEAD: usize = 4;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ImportPhase {
    /// Registrars and reserved names.
    Lists,
    /// Contacts and external hosts.
    Independent,
    /// Domains with subordinate hosts.
    Parents,
    Subordinates,
    OtherDomains,
    /// The parents again, for their name servers.
    NameServers,
}

impl ImportPhase {
    /// Together, these have each object once.
    pub const OBJECTS: [ImportPhase; 5] = [
        ImportPhase::Lists,
        ImportPhase::Independent,
        ImportPhase::Parents,
        ImportPhase::Subordinates,
        ImportPhase::OtherDomains,
    ];

    fn kinds(self) -> &'static [RecordKind] {
        match self {
            ImportPhase::Lists => &[RecordKind::Registrar, RecordKind::Reserved],
            ImportPhase::Independent => &[RecordKind::Contact, RecordKind::Host],
            ImportPhase::Subordinates => &[RecordKind::Host],
            ImportPhase::Parents | ImportPhase::OtherDomains | ImportPhase::NameServers => {
                &[RecordKind::Domain]
            }
        }
    }

    fn contains(self, input: &ImportSource, item: &SourceItem) -> bool {
        let is_subordinate = || {
            matches!(item.object, ObjectRecord::Host(_)) && input.index.superordinate(&item.name).is_some()
        };
        match self {
            ImportPhase::Lists => true,
            ImportPhase::Independent => !is_subordinate(),
            ImportPhase::Subordinates => is_subordinate(),
            ImportPhase::Parents | ImportPhase::NameServers => input.index.parents.contains(&item.name),
            ImportPhase::OtherDomains => !input.index.parents.contains(&item.name),
        }
    }
}

/// The batches of one phase. A thread reads ahead while the node responds.
pub struct Batches {
    receiver: mpsc::Receiver<Result<Option<Vec<SourceItem>>, CliError>>,
    has_ended: bool,
}

impl Batches {
    pub fn spawn(input: &Arc<ImportSource>, phase: ImportPhase) -> Batches {
        let (sender, receiver) = mpsc::channel(READ_AHEAD);
        let input = input.clone();
        tokio::task::spawn_blocking(move || {
            let result = split_into_batches(&input, phase, |batch| {
                sender.blocking_send(Ok(Some(batch))).map_err(|_| stopped())
            });
            let _ = sender.blocking_send(result.map(|()| None));
        });
        Batches { receiver, has_ended: false }
    }

    pub async fn next(&mut self) -> Result<Option<Vec<SourceItem>>, CliError> {
        if self.has_ended {
            return Ok(None);
        }
        let batch = self.receiver.recv().await.ok_or_else(stopped)??;
        self.has_ended = batch.is_none();
        Ok(batch)
    }
}

pub fn stopped() -> CliError {
    CliError::Failed("reading the files stopped early".into())
}

fn split_into_batches(
    input: &ImportSource,
    phase: ImportPhase,
    send: impl Fn(Vec<SourceItem>) -> Result<(), CliError>,
) -> Result<(), CliError> {
    let needs_parents =
        matches!(phase, ImportPhase::Parents | ImportPhase::Subordinates | ImportPhase::NameServers);
    let is_absent = phase.kinds().iter().all(|kind| !input.index.counts.contains_key(kind));
    if is_absent || needs_parents && input.index.parents.is_empty() {
        return Ok(());
    }

    let mut batch = OpenBatch::default();
    input.read(phase.kinds(), |item| {
        if !phase.contains(input, &item) {
            return Ok(());
        }
        let may_be_large = input.index.may_be_large(&item);
        batch.push(item, may_be_large)?.map_or(Ok(()), &send)
    })?;

    if batch.items.is_empty() { Ok(()) } else { send(batch.items) }
}

#[derive(Default)]
struct OpenBatch {
    items: Vec<SourceItem>,
    /// `None` while all items are small. They fit in any case, and measuring them takes time.
    bytes: Option<usize>,
}

impl OpenBatch {
    /// Returns the earlier items if `item` begins the next batch.
    fn push(&mut self, item: SourceItem, may_be_large: bool) -> Result<Option<Vec<SourceItem>>, CliError> {
        if may_be_large && self.bytes.is_none() {
            self.bytes = Some(self.items.iter().map(json_bytes).sum::<Result<_, _>>()?);
        }
        let own_bytes = if self.bytes.is_some() { json_bytes(&item)? } else { 0 };
        self.bytes = self.bytes.map(|bytes| bytes + own_bytes);

        let is_full = self.items.len() == BATCH_OBJECTS || self.bytes > Some(BATCH_BYTES);
        if !is_full || self.items.is_empty() {
            self.items.push(item);
            return Ok(None);
        }
        self.bytes = may_be_large.then_some(own_bytes);
        Ok(Some(std::mem::replace(&mut self.items, vec![item])))
    }
}

fn json_bytes(item: &SourceItem) -> Result<usize, CliError> {
    let json = serde_json::to_vec(&item.object).map_err(|cause| CliError::Failed(cause.to_string()))?;
    Ok(json.len())
}

#[cfg(test)]
mod tests {
    use super::*;
    use escrow::{FileLocation, ReservedRecord};

    fn item_of(bytes: usize) -> SourceItem {
        let named = |name: String| SourceItem {
            location: FileLocation { file: "reserved.csv".into(), line: 1 },
            name: String::new(),
            object: ObjectRecord::Reserved(ReservedRecord { name, ..ReservedRecord::default() }),
            notes: Vec::new(),
        };
        named("a".repeat(bytes - json_bytes(&named(String::new())).unwrap()))
    }

    /// An interrupted import resumes by the number of its batch, also with another release.
    #[test]
    fn a_batch_ends_exactly_at_its_limit_of_objects_or_bytes() {
        let counts_and_bytes = [
            (500, SMALL_OBJECT_BYTES),
            // These fill a batch to its last byte,
            (100, 1_000),
            (1, BATCH_BYTES - 150_000),
            (50, 1_000),
            // and these have one byte too many.
            (100, 1_000),
            (1, BATCH_BYTES - 99_999),
            (600, 1_000),
        ];
        let mut batch = OpenBatch::default();
        let mut lengths = Vec::new();
        for bytes in counts_and_bytes.into_iter().flat_map(|(count, bytes)| vec![bytes; count]) {
            let full = batch.push(item_of(bytes), bytes > SMALL_OBJECT_BYTES).unwrap();
            lengths.extend(full.map(|items| items.len()));
        }
        assert_eq!(lengths, [500, 151, 100, 100, 500]);
    }
}
