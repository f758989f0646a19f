//! Long lists: their limits, and storing their changes in parts, so that no log entry is large.

use super::{Context, Control, Handle, file::PolicyFile, lists::Marks};
use crate::wire::{
    Failure, LIST_BYTES_MAX, LIST_LINES_MAX, ListProgress, Mistake, POLICY_BYTES_MAX, TldProgress, superseded,
};
use registry::{
    Backend, DomainName, Timestamp, Verb,
    tld::{self, LISTED_MAX, ListStage, ListState, Listed, PART_LABELS_MAX, Upload},
};
use ring::digest::{Context as Hash, SHA256};
use std::collections::BTreeMap;
use storage::{Read, codec};

/// The size of the entries that can go into the command of the policy itself, in bytes.
const INLINE_BYTES_MAX: usize = 1 << 20;
/// The size at which a part ends, in bytes.
const PART_BYTES: usize = 128 << 10;
/// The feature level from which a change can be stored in parts.
const LEVEL: u8 = 3;
/// How many errors of each file a response has.
const MISTAKES_MAX: usize = 1000;
/// The longest message of an error, in characters. It may quote a cell.
const MESSAGE_MAX: usize = 1000;

/// The files that are past a limit. This is checked before anything is parsed.
pub fn too_large(policy: &str, lists: &BTreeMap<String, String>) -> Vec<Mistake> {
    let mut mistakes = Vec::new();
    if policy.len() > POLICY_BYTES_MAX {
        mistakes.push(Mistake::at(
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
        mistakes.push(Mistake { list: Some(name.clone()), ..Mistake::at(1, message) });
    }
    mistakes
}

/// Sorts errors by file and line, and keeps the first of each file. The last one that is kept counts the others.
pub fn first_mistakes(mut all: Vec<Mistake>) -> Vec<Mistake> {
    all.sort_by(|one, other| (&one.list, one.line).cmp(&(&other.list, other.line)));
    all.dedup();
    let mut kept: Vec<Mistake> = Vec::new();
    for of_file in all.chunk_by(|one, next| one.list == next.list) {
        kept.extend(of_file.iter().take(MISTAKES_MAX).map(|mistake| Mistake {
            message: mistake.message.chars().take(MESSAGE_MAX).collect(),
            list: mistake.list.clone(),
            ..*mistake
        }));
        if let Some(last) = kept.last_mut() {
            last.more = of_file.len().saturating_sub(MISTAKES_MAX);
        }
    }
    kept
}

fn size((label, listed): &(String, Listed)) -> usize {
    label.len() + listed.note.len() + listed.class.as_ref().map_or(0, |class| class.len())
}

/// Whether the entries are too many or too large for one command.
pub fn is_long(marks: &Marks) -> bool {
    marks.len() > LISTED_MAX || marks.iter().map(size).sum::<usize>() > INLINE_BYTES_MAX
}

/// The error if the cluster's feature level allows no long change yet.
pub fn needs_level(file: &PolicyFile, marks: &Marks, level: u8) -> Option<Mistake> {
    if level >= LEVEL || !is_long(marks) {
        return None;
    }
    let names = Vec::from_iter([&file.premium, &file.reserved].into_iter().flatten().map(String::as_str));
    let message = format!(
        "{}: {} names change. At feature level {level}, a plan can change {LISTED_MAX} names and {} MiB; `namingo-admin \
         cluster upgrade` raises the level and lifts this limit",
        names.join(", "),
        marks.len(),
        INLINE_BYTES_MAX >> 20
    );
    Some(Mistake::at(file.line(if file.premium.is_some() { "premium" } else { "reserved" }), message))
}

/// The entries that make the next part.
pub fn first_part(marks: &[(String, Listed)]) -> &[(String, Listed)] {
    let mut bytes = 0;
    let has_room = |entry: &&(String, Listed)| {
        let before = bytes;
        bytes += size(entry);
        before < PART_BYTES
    };
    &marks[..marks.iter().take(PART_LABELS_MAX).take_while(has_room).count()]
}

/// Describes entries that were compared with the TLD's lists at the log index `basis`.
pub fn upload(zone: &DomainName, basis: u64, marks: &Marks) -> Upload {
    let mut hash = Hash::new(&SHA256);
    marks.chunks(PART_LABELS_MAX).for_each(|part| hash.update(&codec::encode(part)));
    let mut digest = [0; 32];
    digest.copy_from_slice(hash.finish().as_ref());
    Upload { zone: zone.to_string(), basis, digest, labels: marks.len() as u64 }
}

/// Stores the entries, and returns the number of the change. Parts that an interrupted request stored are not sent again.
pub async fn stage<B: Backend, C: Control>(
    context: &Context<B, C>,
    upload: Upload,
    marks: &Marks,
) -> Result<u64, Failure> {
    let (upload, mut offset) = resumed(&context.view().await?, upload)?;
    loop {
        let part = first_part(marks.get(offset..).unwrap_or_default());
        let stage = ListStage { upload: upload.clone(), offset: offset as u64, marks: part.to_vec() };
        context.submit(Verb::ListStage(Box::new(stage))).await?;
        offset += part.len();
        if offset >= marks.len() {
            break;
        }
    }
    let change = tld::list_change(&context.view().await?, &upload.zone)?;
    change.filter(|(_, change)| change.upload == upload).map(|(number, _)| number).ok_or_else(superseded)
}

/// The upload to continue, and how many labels it has already.
fn resumed(db: &impl Read, upload: Upload) -> Result<(Upload, usize), Failure> {
    if let Some((_, change)) = tld::list_change(db, &upload.zone)?
        && change.upload.digest == upload.digest
        && change.is_staged(Timestamp(db.header().state_time))
        && !change.upload.is_stale(db)?
    {
        return Ok((change.upload, usize::try_from(change.stored).unwrap_or(usize::MAX)));
    }
    Ok((upload, 0))
}

impl<B: Backend, C: Control> Handle<B, C> for TldProgress {
    async fn handle(self, context: &Context<B, C>) -> Result<ListProgress, Failure> {
        let zone = DomainName::parse(&self.name).map_or(self.name, |name| name.to_string());
        let Some((_, change)) = tld::list_change(&context.view().await?, &zone)? else {
            return Ok(ListProgress::default());
        };
        let (labels, is_applied) = (change.upload.labels, matches!(change.state, ListState::Committed(_)));
        let done = if is_applied { labels.saturating_sub(change.stored) } else { change.stored };
        Ok(ListProgress { labels, done, is_applied })
    }
}
