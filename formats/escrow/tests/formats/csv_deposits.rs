//! Deposits in the CSV model.

use crate::{ReadResult, assert_refused, folder, read, time};
use escrow::{ObjectRecord, RecordKind, RecordSource};
use std::{collections::BTreeMap, fs};
use tempfile::TempDir;

/// The attributes of a table, its fields, and its rows.
type Table<'t> = (&'t str, &'t str, &'t str);

const FIELDS: &str = "csvDomain:fName rdeCsv:fRoid rdeCsv:fClID";
const DOMAINS: Table<'_> = ("name='domain'", FIELDS, "a.test,D1-X,alpha\nb.test,D2-X,alpha\n");
const STATUSES: &str = "csvDomain:fName csvDomain:fStatus";

/// The files are `0.csv`, `1.csv` and so on.
fn deposit(tables: &[Table<'_>]) -> TempDir {
    let spaces = ["rde", "rdeCsv", "csvDomain", "csvHost", "csvContact", "csvRegistrar"];
    let spaces = spaces.map(|space| format!(" xmlns:{space}='urn:ietf:params:xml:ns:{space}-1.0'")).concat();
    let mut xml = format!(
        "<rde:deposit type='FULL' id='1'{spaces}><rde:watermark>2026-12-01T00:00:00Z</rde:watermark>\
         <rde:contents><csvDomain:contents>"
    );
    let files = tempfile::tempdir().unwrap();
    for (n, (attributes, fields, rows)) in tables.iter().enumerate() {
        let fields = fields.split(' ').map(|field| format!("<{field}/>")).collect::<Vec<_>>().concat();
        xml += &format!(
            "<rdeCsv:csv {attributes}><rdeCsv:fields>{fields}</rdeCsv:fields>\
             <rdeCsv:files><rdeCsv:file>{n}.csv</rdeCsv:file></rdeCsv:files></rdeCsv:csv>"
        );
        fs::write(files.path().join(format!("{n}.csv")), rows).unwrap();
    }
    fs::write(files.path().join("deposit.xml"), xml + "</csvDomain:contents></rde:contents></rde:deposit>")
        .unwrap();
    files
}

#[test]
fn a_child_row_finds_its_parent_or_is_reported() {
    let rows = "A.test.,serverHold\nb.test;serverHold\n\nc.test,clientHold\n";
    let read = read(deposit(&[DOMAINS, ("name='domainStatuses'", STATUSES, rows)]));
    assert_eq!(read.domain("a.test").past.statuses, ["serverHold"]);
    read.assert_notices(&["!ignored: rows of the table domainStatuses that belong to no domain (2 times"]);
    assert_eq!(
        read.audit.notices[0].locations.iter().map(|location| location.line).collect::<Vec<_>>(),
        [2, 4]
    );
    assert_eq!(read.census("1.csv"), (3, 1, 2));
}

#[test]
fn unknown_tables_fields_and_files_are_reported() {
    let fields = format!("{FIELDS} rdeCsv:fCustom rdeCsv:fCrID rdeCsv:fUName");
    let files = deposit(&[
        ("name='domain'", &fields, "a.test,D1-X,alpha,gold,ann,\n"),
        ("name='domainStatus'", STATUSES, "a.test,serverHold\n"),
    ]);
    fs::write(files.path().join("more.csv"), "a.test,clientHold\n").unwrap();
    let read = read(&files);
    read.assert_notices(&[
        "!ignored: the file more.csv",
        "!ignored: the field rdeCsv:fCustom of the table domain",
        "!ignored: rows of the table domainStatus, which is not in RFC 9022",
        "ignored: the field rdeCsv:fCrID of the table domain, which the registry doesn't keep",
    ]);
    assert_eq!(read.census("1.csv"), (1, 0, 1));
}

#[test]
fn rows_that_dont_fit_their_fields_are_refused() {
    let contact = ("name='contact'", "csvContact:fId rdeCsv:fRoid rdeCsv:fClID", "ann1,C1-X,alpha\n");
    let fields = "csvContact:fId csvContact:fPostalType csvContact:fName csvContact:fCity";
    let postal = |rows| deposit(&[contact, ("name='contactPostal'", fields, rows)]);
    let too_many =
        "1.csv:1: the row has 5 cells, and the table contactPostal has 4 fields: put quotes around";
    assert_refused(postal("ann1,int,Ann,Washington, D.C.\n"), too_many);
    assert_refused(postal("ann1,int,Washington\n"), "the row has 3 cells");
    assert_refused(
        postal("ann1,int,Ann,\"Leeds\nann1,loc,Ann,Leeds\n"),
        "1.csv:1: the quote in this line is never closed",
    );
    assert_refused(postal("ann1,int,Ann,\"Leeds\nann1,loc,Ann,Leeds\"\n"), "is not closed until line 2");
    assert_eq!(
        read(postal("ann1,int,Ann,\"Washington, D.C.\"\n")).contact("ann1").postal[0].address.city,
        "Washington, D.C."
    );
    assert_refused(
        deposit(&[DOMAINS, ("name='domainStatuses'", "csvDomain:fStatus", "ok\n")]),
        "which names the parent",
    );
}

#[test]
fn contacts_whose_ids_differ_in_case_keep_their_own_rows() {
    let read = read(deposit(&[
        ("name='contact'", "csvContact:fId rdeCsv:fRoid rdeCsv:fClID", "ann1,C1-X,alpha\nANN1,C2-X,alpha\n"),
        ("name='contactStatuses'", "csvContact:fStatus csvContact:fId", "clientDeleteProhibited,ANN1\n"),
    ]));
    let statuses = |object: &ObjectRecord| {
        if let ObjectRecord::Contact(one) = object { one.past.statuses.len() } else { 9 }
    };
    assert_eq!(read.objects.iter().map(statuses).collect::<Vec<_>>(), [0, 1]);
}

#[test]
fn a_name_server_is_found_by_a_roid_that_only_one_host_has() {
    let with_hosts = |hosts| {
        deposit(&[
            DOMAINS,
            ("name='domainNameServers'", "csvDomain:fName rdeCsv:fRoid", "a.test,H1-X\n"),
            ("name='host'", "csvHost:fName rdeCsv:fRoid rdeCsv:fClID", hosts),
        ])
    };
    assert_eq!(read(with_hosts("ns1.example,H1-X,alpha\n")).domain("a.test").hosts, ["ns1.example"]);
    assert_refused(
        with_hosts("ns1.example,H1-X,alpha\nns2.example,H1-X,alpha\n"),
        "that no host or several have",
    );
}

#[test]
fn a_sponsor_can_be_named_by_its_iana_id() {
    let rows = "a.test,D1-X,9995\nb.test,D2-X,7\nc.test,D3-X,8\nd.test,D4-X,9999\n";
    let registrars = "seven,Seven,7\n,Eight,8\none,One,9999\ntwo,Two,9999\n";
    let files = deposit(&[
        ("name='domain'", "csvDomain:fName rdeCsv:fRoid csvRegistrar:fGurid", rows),
        ("name='registrar'", "csvRegistrar:fId csvRegistrar:fName csvRegistrar:fGurid", registrars),
    ]);
    let mut source = RecordSource::open(files.path()).unwrap();
    source.set_registrars(BTreeMap::from([(9995, "alpha".to_owned()), (7, "other".to_owned())]));
    let read = ReadResult::from_source(&source).unwrap();
    let sponsors = ["a.test", "b.test", "c.test"].map(|name| read.domain(name).past.registrar.as_str());
    assert_eq!(sponsors, ["alpha", "seven", "iana-8"]);
    read.find(RecordKind::Registrar, "iana-8");
    assert!(read.errors[0].contains("d.test: several registrars have the IANA ID 9999"), "{:?}", read.errors);
}

#[test]
fn any_character_can_be_the_separator() {
    for (written, separator) in [("&#9;", "\t"), ("|", "|"), ("§", "§")] {
        let attributes = format!("name='domain' sep='{written}'");
        let rows = DOMAINS.2.replace(',', separator);
        assert_eq!(read(deposit(&[(&attributes, FIELDS, &rows)])).domain("b.test").past.registrar, "alpha");
    }
}

#[test]
fn reads_ds_record_with_key_data() {
    let fields = ["Name", "KeyTag", "DsAlg", "DigestType", "Digest", "Flags", "Protocol", "KeyAlg", "PubKey"];
    let fields = fields.map(|field| format!("csvDomain:f{field}")).join(" ");
    let rows = "a.test,59409,13,2,00ea,257,3,13,AAEC\nb.test,,,,,257,3,13,AAEC\n";
    let read = read(deposit(&[DOMAINS, ("name='dnssec'", &fields, rows)]));
    let with_ds = read.domain("a.test");
    let with_key = read.domain("b.test");
    assert_eq!(
        (with_ds.ds[0].key_tag, with_ds.ds[0].digest.as_str(), with_ds.keys.len()),
        (59409, "00EA", 0)
    );
    assert_eq!((with_key.ds.len(), with_key.keys[0].key.as_str()), (0, "AAEC"));
    read.assert_notices(&["ignored: the public key beside a DS record"]);
}

#[test]
fn an_unreadable_ds_record_costs_an_import_only_itself_but_fails_the_verification() {
    let fields = ["Name", "KeyTag", "DsAlg", "DigestType", "Digest"];
    let fields = fields.map(|field| format!("csvDomain:f{field}")).join(" ");
    let files = deposit(&[DOMAINS, ("name='dnssec'", &fields, "a.test,none,13,2,AB\na.test,1,13,2,AB\n")]);
    let read = read(&files);
    assert_eq!(read.domain("a.test").ds.len(), 1);
    read.assert_notices(&["ignored: a DS record or key that can't be read"]);

    let xml = files.path().join("deposit.xml");
    let verdict = escrow::verify_deposit(escrow::DepositInput::File(&xml), &crate::verify::expectations());
    let finding = verdict.findings.iter().find(|finding| finding.error == "RDE_INVALID_CSV").unwrap();
    assert!(finding.examples[0].contains("fKeyTag \"none\" is not a number"), "{finding}");
}

#[test]
fn a_damaged_or_missing_file_is_noticed() {
    let xml = fs::read_to_string(deposit(&[DOMAINS]).path().join("deposit.xml")).unwrap();
    let xml = xml.replace("<rdeCsv:file>", "<rdeCsv:file cksum='CBF43926'>");
    assert!(
        RecordSource::open(folder(&[("deposit.xml", xml.as_str()), ("0.csv", "123456789")]).path()).is_ok()
    );
    assert_refused(
        folder(&[("deposit.xml", xml.as_str()), ("0.csv", "12345678")]),
        "0.csv is damaged: its checksum is",
    );
    assert_refused(folder(&[("deposit.xml", xml)]), "the file 0.csv is missing");
}

#[test]
fn the_examples_of_the_rfc_are_read() {
    let Some(examples) = test_support::shared("data/rde/rfc9022-csv") else { return };
    let read = ReadResult::from_source(&RecordSource::open(&examples).unwrap()).unwrap();
    assert!(read.errors.len() == 1 && read.errors[0].contains("nameState mirrored"), "{:?}", read.errors);
    let count = |kind| read.objects.iter().filter(|object| object.kind() == kind).count();
    assert_eq!((RecordKind::ALL.map(count), read.audit.losses().next()), ([1, 1, 9, 6, 4], None));
    let domain = read.domain("domain2.example");
    assert_eq!(domain.hosts, ["ns1.domain2.example", "ns2.domain2.example"]);
    assert_eq!((domain.contacts.len(), domain.expiry), (3, time("2025-04-03T22:00:00Z")));
    assert_eq!(read.domain("domain1.example").past.transfer.as_ref().unwrap().acting, "registrarY");
    let ObjectRecord::Host(host) = read.find(RecordKind::Host, "ns2.domain2.example") else { unreachable!() };
    assert_eq!(host.addresses, ["2001:DB8::2"]);
    assert_eq!(read.contact("xnabc123admin").disclose.as_ref().unwrap().items, ["voice", "fax", "email"]);
}

#[test]
fn rows_join_across_u_labels_and_a_labels() {
    let fields = "csvDomain:fName csvHost:fName csvHost:fAddr csvHost:fAddrVersion";
    let addresses = "xn--bcher-kva.test,ns.bücher.test,192.0.2.1,v4\n\
        Bücher.test.,ns.xn--bcher-kva.test,2001:db8::1,v4\n";
    let read = read(deposit(&[
        ("name='domain'", FIELDS, "bücher.test,D1-X,alpha\n"),
        ("name='domainNameServersAddresses'", fields, addresses),
    ]));
    let [server] = &read.domain("xn--bcher-kva.test").attributes[..] else { panic!("{:?}", read.objects) };
    assert_eq!(server.addresses, ["192.0.2.1", "2001:db8::1"]);
    read.assert_notices(&["ignored: an IP version that contradicts its address"]);
}

#[test]
fn many_parents_with_one_key_dont_each_get_many_rows() {
    let parents = "a.test,D1-X,alpha\n".repeat(300);
    let servers = "a.test,ns.example\n".repeat(300);
    let read = read(deposit(&[
        ("name='domain'", FIELDS, &parents),
        ("name='domainNameServers'", "csvDomain:fName csvHost:fName", &servers),
    ]));
    read.assert_notices(&["!ignored: the child rows of a domain whose key is there twice (299 times"]);
}
