//! Reads a zone file as an import does, alone or beside a flat sheet. Each of its records must be accounted for.

#![allow(clippy::disallowed_methods, reason = "the files of tests need no sync")]
#![no_main]

use escrow::{
    DataFormat, ObjectRecord, OldZones, RecordKind, RecordSource, RecordTime, SourceDefaults, SourceError,
    TargetTlds, ZoneFindingKind, ZoneReader,
};
use registry::types::dnssec::Ds;
use std::{collections::BTreeSet, fs, path::Path};

libfuzzer_sys::fuzz_target!(|input: &[u8]| {
    let folder = tempfile::tempdir().unwrap();
    for (name, content) in fuzz::files(input) {
        // fails for a name that no file can have
        drop(fs::write(folder.path().join(name), content));
    }
    let zone = folder.path().join("xx.zone");
    let sheet = folder.path().join("names.csv");
    let mut zones = OldZones::default();
    let Ok(apex) = zones.add_file(&zone, Some("xx"), None) else { return };

    let Ok(mut source) = RecordSource::open(if sheet.is_file() { &sheet } else { &zone }) else { return };
    let registrar = Some("nic".to_owned());
    let defaults = SourceDefaults { registrar, expiry: Some(RecordTime(0)), ..SourceDefaults::default() };
    source.set_supplements(defaults, vec![zone.clone()]);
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

    if source.format() == DataFormat::ZoneFile {
        check_delegations(&source, &zone, &apex);
    }
});

/// The domains have only NS and DS records of the file, and each of those is in a domain, a finding or a refusal.
fn check_delegations(source: &RecordSource, zone: &Path, apex: &str) {
    let emitted = emitted_records(source);
    let mut unmatched = emitted.clone();
    let mut reader = ZoneReader::open(zone, Some(apex), None).unwrap();
    while let Some(record) = reader.read().unwrap() {
        let owner = &record.owner;
        let data = record.data.join(" ");
        let line = match (record.rtype.to_string().as_str(), data.parse::<Ds>()) {
            ("NS", _) => format!("{owner}. NS {data}"),
            ("DS", Ok(ds)) => format!("{owner}. DS {ds}"),
            _ => continue,
        };
        unmatched.remove(&line);

        // A lone name server is listed, but must be imported too.
        let is_listed = source.zone_findings().iter().any(|finding| match finding.kind {
            ZoneFindingKind::OneServer => false,
            ZoneFindingKind::Outside => finding.location == record.location,
            _ => finding.text == line,
        });
        let is_refused = source.lost_delegations().iter().any(|lost| lost.name == *owner);
        assert!(owner == apex || emitted.contains(&line) || is_listed || is_refused, "{line} is dropped");
    }
    assert!(unmatched.is_empty(), "{unmatched:?} are not in the file");
}

fn emitted_records(source: &RecordSource) -> BTreeSet<String> {
    let mut lines = BTreeSet::new();
    let read = source.read::<SourceError>(&[RecordKind::Domain], |record| {
        let Ok(ObjectRecord::Domain(domain)) = record.object else { return Ok(()) };
        let name = &domain.name;
        for server in domain.hosts.iter().chain(domain.attributes.iter().map(|server| &server.name)) {
            lines.insert(format!("{name}. NS {server}."));
        }
        for ds in &domain.ds {
            lines.insert(format!(
                "{name}. DS {} {} {} {}",
                ds.key_tag, ds.algorithm, ds.digest_type, ds.digest
            ));
        }
        Ok(())
    });
    read.unwrap();
    lines
}
