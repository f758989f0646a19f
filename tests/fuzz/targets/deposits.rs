//! Reads a folder as an import does: a deposit in the XML or the CSV model, plain CSV files, or an export of CoCCA.
//! It also verifies the deposit, and reads the input as the tar archive of a `.ryde` file.

#![allow(clippy::disallowed_methods, reason = "the files of tests need no sync")]
#![no_main]

use escrow::{
    DepositArchive, DepositExpectations, DepositInput, RecordKind, RecordSource, RecordTime, SourceError,
};
use std::{fs, io::Cursor, path::Path};

libfuzzer_sys::fuzz_target!(|input: &[u8]| {
    let folder = tempfile::tempdir().unwrap();
    for (name, content) in fuzz::files(input) {
        // fails for a name that no file can have
        drop(fs::write(folder.path().join(name), content));
    }
    let expected = DepositExpectations {
        now: RecordTime(i64::MAX),
        data_model: None,
        has_host_objects: None,
        idn_tables: None,
        is_thin: false,
        is_repository_id: |_| true,
        is_epp_extension: |_| true,
        is_country: |_| true,
    };
    escrow::verify_deposit(DepositInput::File(&folder.path().join("deposit.xml")), &expected);
    let bytes = input.to_vec();
    let open: escrow::ArchiveOpener = Box::new(move || Ok(Box::new(Cursor::new(bytes.clone()))));
    if let Ok(archive) = DepositArchive::index(Path::new("deposit.ryde"), open) {
        escrow::verify_deposit(DepositInput::Archive(&archive), &expected);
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
