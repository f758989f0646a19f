//! Writes a file for each registrar with the events that a restore takes back. Each line is an event as the registrar's
//! webhooks got it, so it has no personal data and no authInfo.

use crate::BackupError;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use registry::{
    RegistrarId, registrar,
    webhook::event::{self, RegistrarEvent},
};
use serde_json::json;
use std::{
    collections::BTreeMap,
    io::{self, Write},
    path::Path,
};
use storage::View;

/// Writes the events after the entry `index`. Returns how many each registrar has, by clID. Without events, there is no
/// directory.
pub(crate) fn write(lost: &View, index: u64, dir: &Path) -> Result<BTreeMap<String, usize>, BackupError> {
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    let mut cursor = event::end_of((index, u16::MAX));
    loop {
        let scan = event::scan(lost, cursor, event::SCANNED_MAX, |_| true)?;
        let mut lines: BTreeMap<RegistrarId, Vec<String>> = BTreeMap::new();
        for event in &scan.events {
            lines.entry(event.registrar).or_default().push(line(event));
        }

        for (id, lines) in lines {
            let handle = registrar::handle_of(lost, id)?;
            let path = dir.join(file_name(&handle));
            let append = || {
                durable::create_dir_all(dir)?;
                durable::FileWriter::append(&path)?.write_all(lines.concat().as_bytes())
            };
            append().map_err(|error| failed(&path, &error))?;
            *counts.entry(handle).or_default() += lines.len();
        }

        if !scan.has_more {
            break;
        }
        cursor = scan.cursor;
    }

    // Once for each file, not for each batch.
    for handle in counts.keys() {
        let path = dir.join(file_name(handle));
        durable::sync(&path).map_err(|error| failed(&path, &error))?;
    }
    Ok(counts)
}

fn failed(path: &Path, error: &io::Error) -> BackupError {
    BackupError::state(format!("{}: {error}", path.display()))
}

fn line(event: &RegistrarEvent) -> String {
    let payload = json!({
        "id": event::id_text(event.key),
        "type": event.event_type(),
        "timestamp": event.at.to_string(),
        "data": {
            "object": event.subject.object,
            "name": event.subject.name,
            "message": event.message,
            "svtrid": event.svtrid.map(|svtrid| svtrid.to_string()),
        },
    });
    format!("{payload}\n")
}

/// A clID stays one name in the directory, whatever characters it has.
fn file_name(handle: &str) -> String {
    const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_');
    format!("{}.jsonl", utf8_percent_encode(handle, ESCAPED))
}
