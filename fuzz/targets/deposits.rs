//! Reads a folder as an import does: a deposit in the XML or the CSV model, plain CSV files, or an export of CoCCA.

#![no_main]

use escrow::{RecordKind, RecordSource, SourceError};
use std::fs;

libfuzzer_sys::fuzz_target!(|input: &[u8]| {
    let folder = tempfile::tempdir().unwrap();
    for (name, content) in fuzz::files(input) {
        // fails for a name that no file can have
        drop(fs::write(folder.path().join(name), content));
    }
    let Ok(source) = RecordSource::open(folder.path()) else { return };
    let mut audited = 0;
    let audit = source.audit::<SourceError>(|found| {
        audited += usize::from(found.kind == RecordKind::Domain);
        Ok(())
    });
    if audit.is_err() {
        return;
    }
    // the dry run reads all kinds at once and the import one after the other, and both must see the same
    let mut imported = 0;
    let read = source.read::<SourceError>(&[RecordKind::Domain], |_| {
        imported += 1;
        Ok(())
    });
    read.unwrap();
    assert_eq!(imported, audited);
});
