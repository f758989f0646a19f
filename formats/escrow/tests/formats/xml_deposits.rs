//! Deposits in the XML model, and files that are no deposits.

use crate::{assert_refused, folder, read, time, utf16};
use escrow::{ObjectRecord, RecordKind, RecordSource};

fn deposit(contents: &str) -> String {
    let spaces = ["rde", "rdeDomain", "rdeRegistrar", "rdeHeader"];
    let spaces =
        spaces.map(|space| format!(r#" xmlns:{space}="urn:ietf:params:xml:ns:{space}-1.0""#)).concat();
    format!(
        r#"<?xml version="1.0" encoding="UTF-8"?>
<rde:deposit type="FULL" id="1"{spaces} xmlns:x="urn:example:extension" xmlns:s="urn:ietf:params:xml:ns:secDNS-1.1">
<rde:watermark>2026-12-01T00:00:00Z</rde:watermark>
<rde:contents>
{contents}
</rde:contents></rde:deposit>"#
    )
}

fn domain(more: &str) -> String {
    format!(
        r#"<domain xmlns="urn:ietf:params:xml:ns:rdeDomain-1.0"><name>a.test</name><roid>D1-X</roid><clID>alpha</clID>
<exDate>2030-01-01T00:00:00Z</exDate>{more}</domain>"#
    )
}

#[test]
fn every_element_and_attribute_is_read_or_reported() {
    let more = r#"<uName>a.test</uName><status s="ClientHold" lang="en">court order</status><crRr client="ann">alpha</crRr>
<x:status s="serverHold"><x:why/></x:status><registrant x:role="owner">ann1</registrant><ns>ns1.example</ns>
<rgpStatus s="addPeriod">endDate=2026-12-05T00:00:00Z</rgpStatus><!-- <status/> --><?note <status/> ?>
<secDNS><s:dsData><s:keyTag>1</s:keyTag><s:alg>13</s:alg><s:digestType>2</s:digestType><s:digest><![CDATA[ab]]></s:digest>
<s:keyData><s:alg>13</s:alg></s:keyData></s:dsData></secDNS>"#;
    let files =
        folder(&[("Deposit.XML", deposit(&(domain(more) + "<x:price><![CDATA[<name>]]></x:price>")))]);
    let read = read(&files);
    let domain = read.domain("a.test");
    assert_eq!(domain.past.statuses, ["clientHold"]);
    assert_eq!((domain.ds[0].digest.as_str(), domain.keys.len()), ("AB", 0));
    assert_eq!(domain.rgp[0].until, time("2026-12-05T00:00:00Z"));
    read.assert_notices(&[
        "!ignored: the unknown element <status> in <domain>",
        "!ignored: the unknown attribute x:role of <registrant>",
        "!ignored: text in <ns>",
        "!ignored: the unknown element <price>",
        "ignored: the descriptions of statuses",
        "ignored: the public key beside a DS record",
        "ignored: <uName> in <domain>",
        "ignored: the attribute client",
    ]);
    assert_eq!(
        [read.census("<status>"), read.census("<alg>"), read.census("<name>")],
        [(2, 1, 1), (2, 1, 1), (1, 1, 0)]
    );
    assert_eq!(RecordSource::open(files.path()).unwrap().watermark(), time("2026-12-01T00:00:00Z"));
}

#[test]
fn an_unreadable_ds_record_costs_only_itself() {
    let ds = |tag: &str| {
        format!(
            "<s:dsData><s:keyTag>{tag}</s:keyTag><s:alg>13</s:alg><s:digestType>2</s:digestType>\
             <s:digest>AB</s:digest></s:dsData>"
        )
    };
    let more = format!("<secDNS>{}{}</secDNS>", ds("none"), ds("1"));
    let read = read(folder(&[("deposit.xml", deposit(&domain(&more)))]));
    let domain = read.domain("a.test");
    assert_eq!(domain.ds.len(), 1);
    assert_eq!(domain.unreadable_dnssec, ["keyTag \"none\" is not a number in the allowed range"]);
    read.assert_notices(&["ignored: a DS record or key that can't be read"]);
}

#[test]
fn refuses_ambiguous_input() {
    for (text, expected) in [
        (
            deposit(&domain("<exDate>2031-01-01T00:00:00Z</exDate>")),
            "a.test: the element exDate is there twice",
        ),
        (deposit(&domain("<crDate>03/04/2020</crDate>")), "a.test: crDate: \"03/04/2020\" is ambiguous"),
        (
            deposit(&domain(r#"<rgpStatus s="addPeriod">until 03/04/2030</rgpStatus>"#)),
            "the end of addPeriod",
        ),
        (deposit("").replace("2026-12-01T00:00:00Z", "yesterday"), "deposit.xml:3: watermark: \"yesterday\""),
    ] {
        assert_refused(folder(&[("deposit.xml", text)]), expected);
    }
}

#[test]
fn a_missing_watermark_and_partial_counts_are_reported() {
    let count = |more, count| {
        format!(
            r#"<rdeHeader:count uri="urn:ietf:params:xml:ns:rdeDomain-1.0" {more}>{count}</rdeHeader:count>"#
        )
    };
    let header =
        format!("<rdeHeader:header>{}{}</rdeHeader:header>", count("", 3), count("registrarId='9'", 2));
    let text = deposit(&header).replace("<rde:watermark>2026-12-01T00:00:00Z</rde:watermark>", "");
    let read = read(folder(&[("deposit.xml", text)]));
    assert_eq!(read.audit.summary.counts, [(RecordKind::Domain, 3)]);
    read.assert_notices(&["ignored: the header's counts for one registrar", "assumed: the data is current"]);
}

#[test]
fn every_encoding_gives_the_same_text() {
    let name = "Müller  &amp;\u{A0}Söhne";
    let registrar = format!(
        r#"<registrar xmlns="urn:ietf:params:xml:ns:rdeRegistrar-1.0"><id>mueller</id><name>{name}</name></registrar>"#
    );
    let text = deposit(&registrar.repeat(1000));
    let wide = text.replace("UTF-8", "UTF-16");
    let latin = text.replace("UTF-8", "ISO-8859-1");
    let latin1 = |text: &str| text.chars().map(|c| u8::try_from(c).unwrap()).collect::<Vec<_>>();
    for bytes in [
        format!("\u{FEFF}{text}").into_bytes(),
        utf16(&format!("\u{FEFF}{wide}"), u16::to_le_bytes),
        utf16(&wide, u16::to_be_bytes),
        latin1(&latin),
        utf16(&format!("\u{FEFF}{text}"), u16::to_le_bytes),
        wide.clone().into_bytes(),
    ] {
        let read = read(folder(&[("deposit.xml", bytes)]));
        let ObjectRecord::Registrar(last) = &read.objects[999] else { panic!("a registrar") };
        assert_eq!(last.name, "Müller  &\u{A0}Söhne");
        read.assert_notices(&[]);
    }
    assert_refused(folder(&[("deposit.xml", latin1(&text))]), "deposit.xml:5: this line is not in UTF-8");
}

#[test]
fn names_file_type_of_non_deposits() {
    let packed = folder(&[("deposit.xml.gz", b"\x1f\x8b\x08\0\0\0\0\0")]);
    for path in [packed.path().to_owned(), packed.path().join("deposit.xml.gz")] {
        assert_refused(
            path,
            "deposit.xml.gz: this is a gzip archive, not a deposit or a folder of tables: unpack it first",
        );
    }
}

#[test]
fn reads_third_party_deposits() {
    let Some(samples) = test_support::shared("data/rde") else { return };
    let full = read(samples.join("deposit-full.xml"));
    let kinds: Vec<RecordKind> = full.objects.iter().map(ObjectRecord::kind).collect();
    let expected = [
        RecordKind::Domain,
        RecordKind::Domain,
        RecordKind::Host,
        RecordKind::Contact,
        RecordKind::Registrar,
        RecordKind::Reserved,
    ];
    assert_eq!(kinds, expected);
    assert_eq!(
        full.contact("sh8013").email,
        "jdoe@example.test",
        "white space around texts is not part of them"
    );
    assert_eq!(full.contact("sh8013").past.statuses, ["clientDeleteProhibited"]);
    let generated = read(samples.join("deposit-full-generated.xml"));
    assert!(
        generated
            .objects
            .iter()
            .any(|object| matches!(object, ObjectRecord::Domain(domain) if !domain.ds.is_empty()))
    );
    assert_eq!(full.audit.losses().chain(generated.audit.losses()).next(), None);
    assert_refused(samples.join("deposit-diff.xml"), "only has changes");
}

#[test]
fn hostile_deposits_are_refused() {
    let deposit = |before: &str, contents: &str| {
        format!(
            "<?xml version=\"1.0\"?>{before}<deposit xmlns=\"urn:ietf:params:xml:ns:rde-1.0\" type=\"FULL\" id=\"1\">\
             <contents>{contents}</contents></deposit>"
        )
    };
    let host = |inner: &str| {
        deposit("", &format!("<h:host xmlns:h=\"urn:ietf:params:xml:ns:rdeHost-1.0\">{inner}</h:host>"))
    };
    let outside = "<c:contents xmlns:c=\"urn:ietf:params:xml:ns:csvHost-1.0\" xmlns:r=\"urn:ietf:params:xml:ns:rdeCsv-1.0\">\
                   <r:csv name=\"host\"><r:fields><c:fName/></r:fields><r:files><r:file>../../etc/passwd</r:file></r:files>\
                   </r:csv></c:contents>";
    let cases = [
        (deposit("<!DOCTYPE x [<!ENTITY a \"aaaa\">]>", ""), "a DOCTYPE is not allowed"),
        (host("<h:name>&a;</h:name>"), "an entity that XML does not define"),
        (host(&"<h:a>".repeat(5000)), "levels"),
        (host(&"<h:a/>".repeat(30_000)), "20000 elements"),
        (host(&"a".repeat(3 << 20)), "without an end"),
        (host("<h:name>a.test</h:name>"), "a.test: the element roid is missing"),
        (deposit("", outside), "must be beside the XML file"),
        (deposit("", "").replace("</deposit>", ""), "the file ends too early"),
        (deposit("", "").repeat(2), "goes on after the end of the deposit"),
        (deposit("", "</contents><contents>"), "a second rde:contents"),
        (host(&format!("<h:a>{}</h:a>", "a".repeat(900_000)).repeat(5)), "4 MiB of text"),
        (deposit("", "<x"), "not well-formed"),
        (deposit("", "").replace("FULL", "INCR"), "only has changes"),
        ("<html></html>".into(), "this is not an escrow deposit"),
        (String::new(), "the file is empty"),
    ];
    for (text, expected) in cases {
        assert_refused(folder(&[("deposit.xml", text)]), expected);
    }
}

#[test]
fn an_ip_version_is_compared_with_its_address() {
    let servers = r#"<ns><hostAttr><hostName>ns.a.test</hostName><hostAddr ip="v6">192.0.2.1</hostAddr></hostAttr></ns>"#;
    let read = read(folder(&[("deposit.xml", deposit(&domain(servers)))]));
    assert_eq!(read.domain("a.test").attributes[0].addresses, ["192.0.2.1"]);
    read.assert_notices(&["ignored: an IP version that contradicts its address"]);
}
