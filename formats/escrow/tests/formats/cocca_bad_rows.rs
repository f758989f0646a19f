//! Rows of CoCCA's exports that can't be taken as they are. `tests/tests/imports/foreign_registries` imports a whole export.

use escrow::{DataFormat, ObjectRecord, RecordSource, SourceError, SourceReport};
use std::fs;
use tempfile::TempDir;

struct ReadResult {
    objects: Vec<ObjectRecord>,
    /// With their lines.
    errors: Vec<(u64, String)>,
    audit: SourceReport,
}

fn folder(files: &[(&str, &[u8])]) -> TempDir {
    let folder = TempDir::new().unwrap();
    for (name, content) in files {
        fs::write(folder.path().join(name), content).unwrap();
    }
    folder
}

fn read(files: &[(&str, &[u8])]) -> ReadResult {
    let folder = folder(files);
    let source = RecordSource::open(folder.path()).unwrap();
    assert_eq!(source.format(), DataFormat::Cocca);
    let mut objects = Vec::new();
    let mut errors = Vec::new();
    let audit = source.audit::<SourceError>(|found| {
        match found.object {
            Ok(object) => objects.push(object),
            Err(error) => errors.push((found.location.line, error.to_string())),
        }
        Ok(())
    });
    let audit = audit.unwrap();
    assert_eq!(audit.unbalanced().count(), 0, "{:?}", audit.census);
    ReadResult { objects, errors, audit }
}

impl ReadResult {
    fn names(&self) -> Vec<String> {
        self.objects.iter().map(ObjectRecord::name).collect()
    }

    /// Each loss begins with the expected text, and is first seen in the expected line.
    #[track_caller]
    fn assert_losses(&self, expected: &[(u64, &str)]) {
        let losses: Vec<_> =
            self.audit.losses().map(|loss| (loss.locations[0].line, loss.message.clone())).collect();
        assert_begin(&losses, expected);
    }
}

#[track_caller]
fn assert_begin(found: &[(u64, String)], expected: &[(u64, &str)]) {
    let agrees = |(found, expected): (&(u64, String), &(u64, &str))| {
        found.0 == expected.0 && found.1.starts_with(expected.1)
    };
    assert!(found.len() == expected.len() && found.iter().zip(expected).all(agrees), "{found:#?}");
}

#[test]
fn refuses_ambiguous_row_and_reads_the_rest() {
    let domains = "name,registrar_id,expiry_date,status,locks,ds,registrant_contact_id,registrant_name\n\
        a.test,alpha,2028-01-01,domain_status_suspended,,,,\n\
        b.test,alpha,2028-01-01,,lock_other,,,\n\
        c.test,alpha,01/02/2028,,,,,\n\
        d.test,,2028-01-01,,,,,\n\
        e.test,alpha,2028-01-01,,,other.test. DS 1 13 2 ab,,\n\
        f.test,alpha,2028-01-01,,,,,Ada\n\
        g.test,alpha,2028-01-01,,,,c-1,Probe, Ada\n\
        good.test,alpha,2028-01-01,DOMAIN_STATUS_ACTIVE,lock_none,1 13 2 ab | 2 13 2 cd,NULL,\n";
    let read = read(&[("Domains.csv", domains.as_bytes())]);
    let expected = [
        (2, "a.test: status: \"domain_status_suspended\" is unknown"),
        (3, "b.test: locks: \"lock_other\" is unknown"),
        (4, "c.test: expiry_date: "),
        (5, "d.test: the column registrar_id is empty"),
        (6, "e.test: ds: "),
        (7, "f.test: the column registrant_contact_id is empty"),
        (8, "the row has 9 cells"),
    ];
    assert_begin(&read.errors, &expected);
    let [ObjectRecord::Domain(good)] = &read.objects[..] else { panic!("{:?}", read.objects) };
    assert_eq!(good.ds.iter().map(|ds| &*ds.digest).collect::<Vec<_>>(), ["AB", "CD"]);
    assert_eq!((&good.registrant, good.past.statuses.len()), (&None, 0));
}

#[test]
fn reports_unassigned_contact_details_as_loss() {
    let domains = "name,registrar_id,expiry_date,NameServer_1,tech_contact_id,technical_name\n\
        a.test,alpha,2028-01-01,,\"c-1, c-2\",Ada\n\
        b.test,alpha,2028-01-01,,c-1,Ada\n\
        c.test,beta,2028-01-01,,C-1,Bo\n\
        d.test,alpha,2028-01-01,,\"c-1,c-3\",Cy\n";
    let read = read(&[("Domains.csv", domains.as_bytes())]);
    read.assert_losses(&[(4, "details of a contact that differ"), (5, "details beside several contact IDs")]);
    assert_eq!(read.names(), ["c-1", "a.test", "b.test", "c.test", "d.test"]);
    let ObjectRecord::Contact(contact) = &read.objects[0] else { panic!() };
    assert_eq!((&*contact.postal[0].name, &*contact.past.registrar), ("Ada", "alpha"));
    assert!(read.audit.notices.iter().any(|notice| notice.message.contains("several registrars")));
}

#[test]
fn unknown_files_columns_with_values_and_missing_glue_are_a_loss() {
    let domains = "name,registrar_id,expiry_date,segment,unused,,NameServer_1,NameServer_13\n\
        a.test,alpha,2028-01-01,\"two\nlines\",,,ns.b.test,\n\
        b.test,beta,2028-01-01,,,stray,,NS.A.test.\n";
    let hosts = "name,addresses\nns.a.test,192.0.2.1\nns.a.test,192.0.2.2\nns.elsewhere.test,192.0.2.3\n";
    let read =
        read(&[("Domains.csv", domains.as_bytes()), ("Hosts.csv", hosts.as_bytes()), ("Ledger.csv", b"a")]);
    read.assert_losses(&[
        (0, "the file Ledger.csv"),
        (2, "the glue of a name server"),
        (2, "values in the column \"segment\""),
        (4, "a value in a column without a name"),
    ]);
    assert_begin(&read.errors, &[(4, "ns.elsewhere.test: no domain uses it")]);
    let [ObjectRecord::Host(a), ObjectRecord::Host(b), ..] = &read.objects[..] else {
        panic!("{:?}", read.objects)
    };
    assert_eq!((&*a.past.registrar, a.addresses.join(" ")), ("alpha", "192.0.2.1 192.0.2.2".to_owned()));
    assert_eq!((&*b.name, &*b.past.registrar), ("ns.b.test", "beta"));
}

#[test]
fn reads_export_saved_by_spreadsheet() {
    let clean = "name,registrar_id,expiry_date,registrant_contact_id,registrant_name\na.test,alpha,2028-01-31,c-1,Zoé\n";
    let saved = "\u{feff}Domains\r\n\r\nRegistrant Name;NAME;Registrar ID;Expiry Date;registrant_contact_id\r\n\
        Zoé;a.test;alpha;31.01.2028;c-1\r\n;;;;\r\n";
    let saved: Vec<u8> = saved.encode_utf16().flat_map(u16::to_le_bytes).collect();
    let clean = read(&[("Domains.csv", clean.as_bytes())]);
    let saved = read(&[("DOMAINS.CSV", &saved)]);
    assert_eq!(clean.names(), ["c-1", "a.test"]);
    assert_eq!(saved.objects, clean.objects);
}

#[test]
fn unclosed_quote_is_fatal() {
    let domains =
        b"name,registrar_id,expiry_date,NameServer_1\na.test,\"alpha,2028-01-01,\nb.test,alpha,2028-01-01,\n";
    let folder = folder(&[("Domains.csv", domains)]);
    let error = RecordSource::open(folder.path()).unwrap().audit::<SourceError>(|_| Ok(())).unwrap_err();
    assert!(error.to_string().contains("Domains.csv:2"), "{error}");
}

#[test]
fn plain_files_are_not_taken_for_an_export() {
    for domains in ["", "name,registrar,expiry\n", "name,registrar_id,registrar,expiry\n"] {
        let folder = folder(&[("domains.csv", domains.as_bytes())]);
        assert_eq!(RecordSource::open(folder.path()).unwrap().format(), DataFormat::PlainCsv, "{domains}");
    }
}

#[test]
fn a_host_is_the_same_with_u_labels_and_a_labels() {
    let domains = "name,registrar_id,expiry_date,NameServer_1\n\
        plain.test,beta,2028-01-01,ns.xn--bcher-kva.test\n\
        bücher.test,alpha,2028-01-01,ns.bücher.test\n";
    let hosts = "name,addresses\nNS.Bücher.test.,192.0.2.1\n";
    let read = read(&[("Domains.csv", domains.as_bytes()), ("Hosts.csv", hosts.as_bytes())]);
    read.assert_losses(&[]);
    assert_eq!(read.names(), ["ns.xn--bcher-kva.test", "plain.test", "xn--bcher-kva.test"]);
    let ObjectRecord::Host(host) = &read.objects[0] else { panic!("{:?}", read.objects) };
    assert_eq!((&*host.past.registrar, host.addresses.len()), ("alpha", 1));
}
