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
const BATCH_OBJECTS: usize = 500;
/// The size of a batch's objects as JSON. A request has room for what is added to them later.
pub const BATCH_BYTES: usize = 600 << 10;
/// How many batches are ready before they are sent.
const READ_AHEAD: usize = 4;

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
pub struct Batches(mpsc::Receiver<Result<Option<Vec<SourceItem>>, CliError>>);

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
        Batches(receiver)
    }

    pub async fn next(&mut self) -> Result<Option<Vec<SourceItem>>, CliError> {
        self.0.recv().await.ok_or_else(stopped)?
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

    let mut batch = Vec::new();
    let mut size = 0;
    let mut json = Vec::new();
    input.read(phase.kinds(), |item| {
        if !phase.contains(input, &item) {
            return Ok(());
        }

        json.clear();
        serde_json::to_writer(&mut json, &item.object)
            .map_err(|cause| CliError::Failed(cause.to_string()))?;
        let bytes = json.len();
        if batch.len() == BATCH_OBJECTS || size + bytes > BATCH_BYTES && !batch.is_empty() {
            send(std::mem::take(&mut batch))?;
            size = 0;
        }

        size += bytes;
        batch.push(item);
        Ok(())
    })?;

    if batch.is_empty() { Ok(()) } else { send(batch) }
}
