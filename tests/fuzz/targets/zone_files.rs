//! Reads a zone file as an import does, alone or beside a flat sheet. Each of its records must be accounted for.

#![allow(clippy::disallowed_methods, reason = "the files of tests need no sync")]
#![no_main]

use escrow::{OldZones, RecordKind, RecordSource, RecordTime, SourceDefaults, SourceError, TargetTlds};
use std::fs;

libfuzzer_sys::fuzz_target!(|input: &[u8]| {
    let folder = tempfile::tempdir().unwrap();
    for (name, content) in fuzz::files(input) {
        // fails for a name that no file can have
        drop(fs::write(folder.path().join(name), content));
    }
    let zone = folder.path().join("xx.zone");
    let sheet = folder.path().join("names.csv");
    let mut zones = OldZones::default();
    if zones.add_file(&zone, Some("xx")).is_err() {
        return;
    }

    let Ok(mut source) = RecordSource::open(if sheet.is_file() { &sheet } else { &zone }) else { return };
    let registrar = Some("nic".to_owned());
    let defaults = SourceDefaults { registrar, expiry: Some(RecordTime(0)), ..SourceDefaults::default() };
    source.set_supplements(defaults, vec![zone]);
    let tlds = TargetTlds {
        all: ["com.xx".to_owned(), "org.xx".to_owned()].into(),
        with_host_attributes: ["org.xx".to_owned()].into(),
        ..TargetTlds::default()
    };
    if source.complete(zones, tlds).is_err() {
        return;
    }

    let mut audited = 0;
    let audit = source.audit::<SourceError>(|_| {
        audited += 1;
        Ok(())
    });
    let Ok(report) = audit else { return };
    assert!(report.unbalanced().all(|count| count.part != "zone files"), "{:?}", report.census);

    // the dry run reads all kinds at once and the import one after the other, and both must see the same
    let mut imported = 0;
    for kind in RecordKind::ALL {
        let read = source.read::<SourceError>(&[kind], |_| {
            imported += 1;
            Ok(())
        });
        read.unwrap();
    }
    assert_eq!(imported, audited);
});
