//! Long lists: their limits, and staging their changes in batches, so that no log entry is large.

use super::{FileDiagnostic, label_lists::LabelChanges};
use crate::{ApiError, Context, Query, api_error::superseded};
use registry::{
    Command, DomainName, Timestamp,
    tld::{self, LIST_ENTRIES_MAX, ListEntry, ListStage, ListState, ListUpload, PART_LABELS_MAX},
};
use ring::digest::{Context as Hash, SHA256};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::{Read, codec};

/// The maximum size of a policy file, in bytes.
pub const POLICY_BYTES_MAX: usize = 1 << 20;
/// The maximum size of a list of premium or reserved names, in bytes.
pub const LIST_BYTES_MAX: usize = 128 << 20;
/// How many lines such a list can have besides its header.
pub const LIST_LINES_MAX: usize = 2_000_000;
/// The size of the entries that can go into the command of the policy itself, in bytes.
const INLINE_BYTES_MAX: usize = 1 << 20;
/// The size at which a batch ends, in bytes.
const BATCH_BYTES: usize = 128 << 10;
/// How many errors of each file a response has.
pub(super) const DIAGNOSTICS_MAX: usize = 1000;
/// The longest message of an error, in characters. It may quote a cell.
const MESSAGE_MAX: usize = 1000;

/// Shows the progress of a long change to a TLD's lists.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowListProgress {
    /// The TLD.
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
}

impl Query for ShowListProgress {
    async fn run(self, context: &Context) -> Result<ListProgress, ApiError> {
        let tld = DomainName::parse(&self.name).map_or(self.name, |name| name.to_string());
        let Some((_, change)) = tld::list_change(&context.view().await?, &tld)? else {
            return Ok(ListProgress::default());
        };
        let labels = change.upload.labels;
        let is_applied = matches!(change.state, ListState::Committed(_));
        let done = if is_applied { labels.saturating_sub(change.stored) } else { change.stored };
        Ok(ListProgress { labels, done, is_applied })
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListProgress {
    /// How many labels change; 0: there is no such change.
    pub labels: u64,
    /// How many of them are stored or, once the change is applied, written.
    pub done: u64,
    /// Whether the change is in effect.
    pub is_applied: bool,
}

/// The files that are past a limit. This is checked before anything is parsed.
pub(crate) fn too_large(policy: &str, lists: &BTreeMap<String, String>) -> Vec<FileDiagnostic> {
    let mut diagnostics = Vec::new();
    if policy.len() > POLICY_BYTES_MAX {
        diagnostics.push(FileDiagnostic::at(
            1,
            format!("the file is larger than the limit of {} MiB", POLICY_BYTES_MAX >> 20),
        ));
    }
    for (name, text) in lists {
        let lines = text.trim_end().matches('\n').count().max(text.trim_end().matches('\r').count());
        let message = if text.len() > LIST_BYTES_MAX {
            format!("the list is larger than the limit of {} MiB", LIST_BYTES_MAX >> 20)
        } else if lines > LIST_LINES_MAX {
            format!("the list has {} lines; the limit is {LIST_LINES_MAX} and a header", lines + 1)
        } else {
            continue;
        };
        diagnostics.push(FileDiagnostic { list: Some(name.clone()), ..FileDiagnostic::at(1, message) });
    }
    diagnostics
}

/// Sorts errors by file and line, and keeps the first of each file. The last one that is kept counts the others.
pub(crate) fn limit_diagnostics(mut all: Vec<FileDiagnostic>) -> Vec<FileDiagnostic> {
    all.sort_by(|one, other| (&one.list, one.line).cmp(&(&other.list, other.line)));
    all.dedup();
    let mut kept: Vec<FileDiagnostic> = Vec::new();
    for of_file in all.chunk_by(|one, next| one.list == next.list) {
        kept.extend(of_file.iter().take(DIAGNOSTICS_MAX).map(|diagnostic| FileDiagnostic {
            message: diagnostic.message.chars().take(MESSAGE_MAX).collect(),
            list: diagnostic.list.clone(),
            ..*diagnostic
        }));
        if let Some(last) = kept.last_mut() {
            let counted: usize = of_file.iter().map(|diagnostic| diagnostic.more).sum();
            last.more = counted + of_file.len().saturating_sub(DIAGNOSTICS_MAX);
        }
    }
    kept
}

fn size((label, listed): &(String, ListEntry)) -> usize {
    label.len() + listed.note.len() + listed.class.as_ref().map_or(0, |class| class.len())
}

/// Whether the entries are too many or too large for one command.
pub(crate) fn needs_staging(labels: &LabelChanges) -> bool {
    labels.len() > LIST_ENTRIES_MAX || labels.iter().map(size).sum::<usize>() > INLINE_BYTES_MAX
}

/// The entries that make the next batch.
pub(crate) fn first_batch(labels: &[(String, ListEntry)]) -> &[(String, ListEntry)] {
    let mut bytes = 0;
    let has_room = |entry: &&(String, ListEntry)| {
        let before = bytes;
        bytes += size(entry);
        before < BATCH_BYTES
    };
    &labels[..labels.iter().take(PART_LABELS_MAX).take_while(has_room).count()]
}

/// Describes entries that were compared with the TLD's lists at the log index `basis`.
pub(crate) fn upload(tld: &DomainName, basis: u64, labels: &LabelChanges) -> ListUpload {
    let mut hash = Hash::new(&SHA256);
    labels.chunks(PART_LABELS_MAX).for_each(|batch| hash.update(&codec::encode(batch)));
    let mut digest = [0; 32];
    digest.copy_from_slice(hash.finish().as_ref());
    ListUpload { tld: tld.to_string(), basis, digest, labels: labels.len() as u64 }
}

/// Stages the entries, and returns the number of the change. Batches that an interrupted request stored are skipped.
pub(crate) async fn stage(
    context: &Context,
    upload: ListUpload,
    labels: &LabelChanges,
) -> Result<u64, ApiError> {
    let (upload, mut offset) = resume(&context.view().await?, upload)?;
    loop {
        let batch = first_batch(labels.get(offset..).unwrap_or_default());
        let stage = ListStage { upload: upload.clone(), offset: offset as u64, labels: batch.to_vec() };
        context.write(Command::ListStage(Box::new(stage))).await?;
        offset += batch.len();
        if offset >= labels.len() {
            break;
        }
    }
    let change = tld::list_change(&context.view().await?, &upload.tld)?;
    change.filter(|(_, change)| change.upload == upload).map(|(number, _)| number).ok_or_else(superseded)
}

/// The upload to continue, and how many labels it has already.
fn resume(db: &impl Read, upload: ListUpload) -> Result<(ListUpload, usize), ApiError> {
    if let Some((_, change)) = tld::list_change(db, &upload.tld)?
        && change.upload.digest == upload.digest
        && change.is_staged(Timestamp(db.header().state_time))
        && !change.upload.is_stale(db)?
    {
        return Ok((change.upload, usize::try_from(change.stored).unwrap_or(usize::MAX)));
    }
    Ok((upload, 0))
}
