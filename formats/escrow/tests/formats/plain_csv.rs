//! Plain tables, as written by hand, by databases and by spreadsheets.

use crate::{ReadResult, assert_refused, folder, read, time, utf16};
use escrow::{ObjectRecord, RecordKind, RecordSource};
use std::io::{Cursor, Write};
use tempfile::TempDir;
use zip::{ZipWriter, write::SimpleFileOptions};

const DOMAINS: &str = "name,registrar,expiry\na.test,alpha,2030-01-31\n";

/// A domain with one more column.
fn domain_with(column: &str, cell: &str) -> TempDir {
    folder(&[("domains.csv", format!("name,registrar,expiry,{column}\na.test,alpha,2030-01-31,{cell}\n"))])
}

fn beside_domains(file: &str, text: &str) -> TempDir {
    folder(&[("domains.csv", DOMAINS), (file, text)])
}

#[test]
fn a_code_page_is_read_only_if_it_is_named() {
    let export = || folder(&[("domains.csv", [b"\xa3\xf3d\x9f\n", DOMAINS.as_bytes()].concat())]);
    assert_refused(export(), "domains.csv:1: this line is not in UTF-8");

    let files = export();
    let source = RecordSource::open_with_encoding(files.path(), "windows-1250".parse().ok()).unwrap();
    let read = ReadResult::from_source(&source).unwrap();
    read.assert_notices(&["ignored: 1 line above the header, beginning with \"Łódź\""]);
}

#[test]
fn every_dialect_reads_as_the_clean_file() {
    let clean = read(folder(&[("domains.csv", DOMAINS)]));
    assert_eq!(clean.domain("a.test").expiry, time("2030-01-31T00:00:00Z"));
    let tabs = format!("\u{FEFF}{}", DOMAINS.replace(',', "\t").replace('\n', "\r\n"));
    let forms: [(&str, Vec<u8>, &[&str]); 8] = [
        ("DOMAINS.CSV", format!("\u{FEFF}{DOMAINS},,\n\n").into(), &[]),
        ("domains.csv", DOMAINS.replace('\n', ",\r").into(), &[]),
        ("domains.csv", format!("sep=;\n{}", DOMAINS.replace(',', ";")).into(), &[]),
        ("domains.csv", utf16(&tabs, u16::to_le_bytes), &[]),
        ("Domains.txt", utf16(&tabs, u16::to_be_bytes), &[]),
        ("domains.csv", "Expiry;Name;Registrar\n\"31.01.2030\"; a.test ;alpha".into(), &[]),
        (
            "domains.csv",
            format!("Domains of December,,\n\n{DOMAINS}").into(),
            &["ignored: 1 line above the header"],
        ),
        (
            "domains.csv",
            format!("{DOMAINS}name,registrar,expiry\n").into(),
            &["ignored: a repetition of the header"],
        ),
    ];
    for (file, bytes, notices) in forms {
        let read = read(folder(&[(file, bytes)]));
        assert_eq!(read.objects, clean.objects);
        assert_eq!(read.census(file).1, 1);
        read.assert_notices(notices);
    }
}

#[test]
fn accepts_unambiguous_dates() {
    for (text, hour) in [
        ("2030-01-31 12:00:00 UTC", 12),
        ("2030-01-31 13:00:00 +0100", 12),
        ("2030/01/31", 0),
        ("31-Jan-2030", 0),
        ("31.01.2030", 0),
    ] {
        let expected = time(&format!("2030-01-31T{hour:02}:00:00Z"));
        assert_eq!(read(domain_with("created", text)).domain("a.test").past.created, expected, "{text}");
    }
    let dotted = read(domain_with("created", "03.04.2030"));
    assert_eq!(dotted.domain("a.test").past.created, time("2030-04-03T00:00:00Z"));
    dotted.assert_notices(&["assumed: in dates with dots, the day comes first"]);
    assert_refused(
        domain_with("created", "03/04/2030"),
        "domains.csv:2: a.test: created: \"03/04/2030\" is ambiguous",
    );
}

#[test]
fn infers_date_order_from_other_rows() {
    let beside = |created| {
        let rows =
            format!("name,registrar,expiry,created,updated\na.test,alpha,03/04/2030 1:30 PM,{created}\n");
        folder(&[("domains.csv", rows)])
    };
    let british = read(beside("25/01/2020,"));
    let american = read(beside("1/25/2020,"));
    assert_eq!(british.domain("a.test").expiry, time("2030-04-03T13:30:00Z"));
    assert_eq!(american.domain("a.test").expiry, time("2030-03-04T13:30:00Z"));
    american.assert_notices(&["assumed: the month comes first in a date"]);
    for undecided in ["25/01/2020,1/25/2021", "25.01.2020,", "01/01/2020,"] {
        assert_refused(beside(undecided), "is ambiguous");
    }
}

#[test]
fn keywords_ignore_case() {
    for (cell, set, computed) in [
        ("ClientHold", "clientHold", ""),
        ("OK", "", "ok"),
        ("clientHold;clientUpdateProhibited", "clientHold clientUpdateProhibited", ""),
        ("\"client hold, PENDING_DELETE\"", "clientHold", "pendingDelete"),
        ("frozen", "frozen", ""),
    ] {
        let read = read(domain_with("statuses", cell));
        let meta = &read.domain("a.test").past;
        assert_eq!((meta.statuses.join(" "), meta.computed.join(" ")), (set.into(), computed.into()));
    }
    let read =
        read(beside_domains("contacts.csv", "id,registrar,kind,hide\nann1,alpha,Natural,Voice;Name_Int\n"));
    assert_eq!(read.contact("ann1").kind.as_deref(), Some("natural"));
    assert_eq!(read.contact("ann1").disclose.as_ref().unwrap().items, ["voice", "name_int"]);
}

#[test]
fn the_end_of_a_grace_period_is_read_or_refused() {
    let periods = |cell| {
        let rgp = read(domain_with("rgp", cell)).domain("a.test").rgp.clone();
        rgp.into_iter().map(|rgp| (rgp.status, rgp.until, rgp.years)).collect::<Vec<_>>()
    };
    let noon = time("2029-01-20T12:00:00Z");
    assert_eq!(
        periods("redemptionPeriod until 2029-01-20 12:00:00 UTC"),
        [("redemptionPeriod".into(), noon, None)]
    );
    assert_eq!(
        periods("\"AddPeriod Until Jan 20, 2029 12:00, 1 year\""),
        [("addPeriod".into(), noon, Some(1))]
    );
    assert_eq!(
        periods("addPeriod renewPeriod"),
        [("addPeriod".into(), None, None), ("renewPeriod".into(), None, None)]
    );
    for cell in ["redemptionPeriod until soon", "redemptionPeriod ends 2029-01-20", "addPeriod many years"] {
        assert_refused(domain_with("rgp", cell), "a.test: rgp: ");
    }
}

#[test]
fn bare_name_beside_host_attribute_becomes_attribute() {
    let mixed = read(domain_with("name_servers", "\"ns1.a.test=192.0.2.1, 2001:db8::1 ns.example\""));
    let servers =
        mixed.domain("a.test").attributes.iter().map(|one| (one.name.as_str(), one.addresses.len()));
    assert_eq!(servers.collect::<Vec<_>>(), [("ns1.a.test", 2), ("ns.example", 0)]);
    assert!(mixed.domain("a.test").hosts.is_empty());
    let bare = read(domain_with("name_servers", "\"ns1.example,ns2.example; ns3.example\""));
    assert_eq!(bare.domain("a.test").hosts, ["ns1.example", "ns2.example", "ns3.example"]);
}

#[test]
fn an_unreadable_ds_record_costs_only_itself() {
    let read = read(domain_with("ds", "4711 13 | 1 13 2 AB"));
    assert_eq!(read.domain("a.test").ds.iter().map(|ds| ds.key_tag).collect::<Vec<_>>(), [1]);
    let expected = "\"4711 13\" is not of the form KEYTAG ALGORITHM DIGESTTYPE DIGEST";
    assert_eq!(read.domain("a.test").unreadable_dnssec, [expected]);
    read.assert_notices(&[]);
}

#[test]
fn a_reserved_name_needs_no_state() {
    let state = |read: &ReadResult, name| match read.find(RecordKind::Reserved, name) {
        ObjectRecord::Reserved(reserved) => reserved.state.clone(),
        _ => unreachable!(),
    };
    let names = read(beside_domains("Reserved.csv", "name\ntown.test\npolice.test\n"));
    assert_eq!([state(&names, "town.test"), state(&names, "police.test")], ["reserved", "reserved"]);
    names.assert_notices(&["assumed: a name without a state and a price class is reserved (2 times"]);
    let premium = read(beside_domains("reserved.csv", "name,state,price_class\ncars.test,,gold\n"));
    assert_eq!(state(&premium, "cars.test"), "");
}

#[test]
fn reports_suspended_registrars() {
    let registrars = |rows| beside_domains("registrars.csv", &format!("id,name,status\n{rows}"));
    let read = read(registrars("one,One,OK\ntwo,Two,active\nthree,Three,ReadOnly\n"));
    let status = |object: &ObjectRecord| {
        if let ObjectRecord::Registrar(one) = object { one.status.clone() } else { None }
    };
    assert_eq!(read.objects.iter().filter_map(status).collect::<Vec<_>>(), ["ok", "ok", "readonly"]);
    read.assert_notices(&[
        "changed: the registrar status active is read as ok",
        "changed: a registrar that is readonly",
    ]);
    assert_refused(registrars("one,One,busy\n"), "registrars.csv:2: one: the status \"busy\" is none of ok");
}

#[test]
fn null_is_text_where_a_value_is_needed() {
    let rows =
        "id,registrar,loc_name,loc_org,loc_city,int_name,int_city\nann1,alpha,NULL,\\N,'Leeds,NULL,NULL\n";
    let read = read(beside_domains("contacts.csv", rows));
    let [postal] = &read.contact("ann1").postal[..] else { panic!("one address") };
    assert_eq!((postal.name.as_str(), &postal.org, postal.address.city.as_str()), ("NULL", &None, "'Leeds"));
    read.assert_notices(&[
        "assumed: NULL in the column loc_name is text",
        "assumed: read NULL or \\N as an empty cell",
    ]);
}

#[test]
fn files_that_are_not_read_are_named() {
    let files = [("domains.csv", DOMAINS), ("host.csv", "name\nns.test\n"), ("README.txt", "hello")];
    read(folder(&files)).assert_notices(&["!ignored: the file host.csv", "ignored: README.txt"]);
    read(beside_domains("reserved.csv", "")).assert_notices(&["ignored: reserved.csv, which is empty"]);
    assert_refused(beside_domains("Domains.tsv", DOMAINS), "Domains.tsv also holds the domains");
}

#[test]
fn values_in_unknown_columns_are_a_loss() {
    let misspelt = read(domain_with("name_server", "ns1.example"));
    misspelt.assert_notices(&[
        "!ignored: values in the unknown column \"name_server\" of domains.csv",
        "ignored: the column",
    ]);
    read(domain_with("remarks", "")).assert_notices(&["ignored: the column \"remarks\""]);
    let unnamed = folder(&[("domains.csv", "name,,registrar,expiry\na.test,clientHold,alpha,2030-01-31\n")]);
    read(unnamed).assert_notices(&["!ignored: a value in a column without a name"]);
}

#[test]
fn errors_name_the_file_the_line_and_the_cause() {
    let head = "name,registrar,expiry,auth_info\n";
    for (text, expected) in [
        (
            "name,registrar\na.test,alpha\n".to_owned(),
            "domains.csv:1: the header lacks the column \"expiry\"",
        ),
        (format!("{head}a.test,alpha,2030-01-31\n"), "domains.csv:2: the row has 3 cells"),
        (format!("{head}a.test,,2030-01-31,\n"), "domains.csv:2: a.test: the column registrar is empty"),
        (
            format!("{head}a.test,alpha,2030-01-31,\"x7\nb.test,alpha,2030-01-31,k3\n"),
            "domains.csv:2: the quote in this",
        ),
        (
            format!("{head}\"{}", "x,\n".repeat(400_000)),
            "domains.csv:2: the quote in this line is never closed",
        ),
    ] {
        assert_refused(folder(&[("domains.csv", text)]), expected);
    }
    assert_refused(
        domain_with("transfer_to", "beta"),
        "transfer_to has a value, but transfer_status is empty",
    );
    assert_refused(
        beside_domains("contacts.csv", "id,registrar,fax_extension\nann1,alpha,7\n"),
        "but fax is empty",
    );
}

#[test]
fn the_census_misses_rows_that_no_object_has() {
    let rows = "name,registrar,expiry,auth_info\na.test,alpha,2030-01-31,\"x\nb.test,alpha,2030-01-31,y\nc.test,alpha,2030-01-31,z\"\n";
    let files = folder(&[("domains.csv", rows)]);
    let audit = RecordSource::open(files.path()).unwrap().audit::<escrow::SourceError>(|_| Ok(())).unwrap();
    let unbalanced: Vec<_> = audit.unbalanced().map(ToString::to_string).collect();
    assert_eq!(unbalanced, ["domains.csv: 3 found, 1 read, 0 ignored"]);
    let lines = read(domain_with("name_servers", "\"ns1.example\r\nns2.example\""));
    assert_eq!((lines.domain("a.test").hosts.len(), lines.census("domains.csv")), (2, (2, 2, 0)));
}

/// A workbook whose sheets have the cells of these CSV texts.
fn workbook(sheets: &[(&str, &str)]) -> Vec<u8> {
    const OFFICE: &str = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    let mut add = |name: &str, xml: String| {
        zip.start_file(name, SimpleFileOptions::default()).unwrap();
        zip.write_all(xml.as_bytes()).unwrap();
    };
    let mut listed = String::new();
    let mut links = String::new();
    for (n, (name, text)) in sheets.iter().enumerate() {
        let cell = |cell: &str| format!("<c t='inlineStr'><is><t>{cell}</t></is></c>");
        let row = |row: &str| format!("<row>{}</row>", row.split(',').map(cell).collect::<String>());
        let rows: String = text.lines().map(row).collect();
        add(
            &format!("xl/worksheets/{n}.xml"),
            format!("<worksheet><sheetData>{rows}</sheetData></worksheet>"),
        );
        listed += &format!("<sheet name='{name}' sheetId='{n}' r:id='r{n}'/>");
        links += &format!("<Relationship Id='r{n}' Type='{OFFICE}/worksheet' Target='worksheets/{n}.xml'/>");
    }
    add("xl/workbook.xml", format!("<workbook xmlns:r='{OFFICE}'><sheets>{listed}</sheets></workbook>"));
    add("xl/_rels/workbook.xml.rels", format!("<Relationships>{links}</Relationships>"));
    let main = format!("<Relationship Id='r' Type='{OFFICE}/officeDocument' Target='xl/workbook.xml'/>");
    add("_rels/.rels", format!("<Relationships>{main}</Relationships>"));
    zip.finish().unwrap().into_inner()
}

#[test]
fn tables_can_be_workbooks_or_their_sheets() {
    let reserved = "Our list\nname,state\nnic.test,Blocked\n";
    let clean = read(beside_domains("reserved.csv", reserved)).objects;
    let files = folder(&[
        ("Domains.xlsx", workbook(&[("Notes", "ask Ann"), ("Sheet1", DOMAINS)])),
        ("reserved.xlsx", workbook(&[("Sheet1", reserved)])),
    ]);
    let apart = read(&files);
    assert_eq!(apart.objects, clean);
    apart.assert_notices(&[
        "ignored: the sheet \"Notes\", which has only notes",
        "ignored: 1 line above the header",
    ]);
    let files = folder(&[("all.xlsx", workbook(&[("Domains", DOMAINS), ("Reserved names", reserved)]))]);
    for together in [read(&files), read(files.path().join("all.xlsx"))] {
        assert_eq!(together.objects, clean);
        assert_eq!(together.census("all.xlsx[Reserved names]"), (2, 1, 1));
    }
    let flat = folder(&[("Our list.xlsx", workbook(&[("Sheet1", DOMAINS)]))]);
    assert_eq!(
        read(flat.path().join("Our list.xlsx")).objects,
        read(folder(&[("domains.csv", DOMAINS)])).objects
    );
    for (other, losses) in [("Checked in March.", 0), ("Ask about\nb.test", 1)] {
        let files = folder(&[("Our list.xlsx", workbook(&[("Other", other), ("Register", DOMAINS)]))]);
        let found = read(files.path().join("Our list.xlsx"));
        assert_eq!(found.objects, read(flat.path().join("Our list.xlsx")).objects);
        assert_eq!(found.audit.losses().count(), losses, "{other}");
    }
    let twice = workbook(&[("2025", DOMAINS), ("2026", DOMAINS)]);
    assert_refused(folder(&[("domains.xlsx", twice)]), "name the one to read \"domains\"");
}
