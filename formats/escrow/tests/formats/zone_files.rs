//! Zone files: their syntax, what they add to other files, and what becomes of each record.

use crate::{ReadResult, folder, time, utf16};
use escrow::{
    ObjectRecord, OldZones, RecordKind, RecordSource, SourceDefaults, SourceError, TargetTlds, ZoneReader,
};
use registry::{DomainName, zone::OwnRecord};
use std::{fs, path::Path};

const SOA: &str = "xx. 60 IN SOA ns. admin. 1 1 1 1 1\n";
const DIGEST: &str = "49FD46E6C4B45C55D4AC69CBD3CD34AC1AFE51DE49FD46E6C4B45C55D4AC69CB";

struct Completed {
    read: ReadResult,
    /// `KIND: TEXT`, without those about TTLs.
    findings: Vec<String>,
    /// `NAME: CAUSE`
    lost: Vec<String>,
}

impl Completed {
    fn names(&self, kind: RecordKind) -> Vec<String> {
        self.read.objects.iter().filter(|object| object.kind() == kind).map(ObjectRecord::name).collect()
    }

    /// The lost names. All must have this cause.
    fn lost_because(&self, cause: &str) -> Vec<&str> {
        assert!(self.lost.iter().all(|line| line.contains(cause)), "{:?}", self.lost);
        self.lost.iter().map(|line| line.split_once(':').unwrap().0).collect()
    }

    /// Its registrar and its addresses.
    fn host(&self, name: &str) -> String {
        let ObjectRecord::Host(host) = self.read.find(RecordKind::Host, name) else { unreachable!() };
        format!("{} {}", host.past.registrar, host.addresses.join(" "))
    }
}

/// Reads `path` with the zone `xx.zone` beside or in it. The registry has `com.xx`, and `org.xx` with host attributes.
fn complete(path: &Path, zone: &Path, tlds: TargetTlds) -> Result<Completed, SourceError> {
    let mut zones = OldZones::default();
    zones.add_file(zone, None, None)?;
    let mut source = RecordSource::open(path)?;
    let expiry = time("2030-01-01T00:00:00Z");
    let defaults = SourceDefaults { registrar: Some("nic".into()), expiry, ..SourceDefaults::default() };
    source.set_supplements(defaults, vec![zone.to_owned()]);
    let tlds = TargetTlds {
        all: ["com.xx".to_owned(), "org.xx".to_owned()].into(),
        with_host_attributes: ["org.xx".to_owned()].into(),
        ..tlds
    };
    source.complete(zones, tlds)?;

    let findings = source.zone_findings().iter().map(|it| format!("{}: {}", it.kind, it.text));
    Ok(Completed {
        read: ReadResult::from_source(&source)?,
        findings: findings.filter(|line| !line.starts_with("ttl")).collect(),
        lost: source.lost_delegations().iter().map(|it| format!("{}: {}", it.name, it.cause)).collect(),
    })
}

fn alone(zone: impl AsRef<[u8]>) -> Result<Completed, SourceError> {
    let files = folder(&[("xx.zone", zone)]);
    let path = files.path().join("xx.zone");
    complete(&path, &path, TargetTlds::default())
}

fn beside(tables: &[(&str, &str)], records: &str) -> Completed {
    beside_for(TargetTlds::default(), tables, records)
}

fn beside_for(tlds: TargetTlds, tables: &[(&str, &str)], records: &str) -> Completed {
    let files = folder(tables);
    let zone = files.path().join("xx.zone");
    fs::write(&zone, [SOA, records].concat()).unwrap();
    complete(files.path(), &zone, tlds).unwrap()
}

fn old_zone() -> String {
    fs::read_to_string(test_support::data("small-registry").join("xx.zone")).unwrap()
}

#[test]
fn a_zone_alone_gives_domains_and_hosts_and_lists_all_other_records() {
    let zone = alone(old_zone()).unwrap();
    assert_eq!(
        zone.names(RecordKind::Domain),
        ["bank.xx", "cafe.xx", "shop.com.xx", "xn--bcher-kva.xx", "nic.xx"]
    );
    assert_eq!(
        zone.names(RecordKind::Host),
        ["a.host.invalid", "b.host.invalid", "dns.nic.xx", "ns1.bank.xx"]
    );

    let bank = zone.read.domain("bank.xx");
    assert_eq!(bank.hosts, ["a.host.invalid", "ns1.bank.xx"]);
    assert_eq!((bank.ds[0].key_tag, bank.ds[0].digest.as_str()), (12345, DIGEST));
    assert_eq!(bank.expiry, time("2030-01-01T00:00:00Z"));
    assert_eq!(zone.host("ns1.bank.xx"), "nic 208.77.188.1 2602:800:900e:1257::1");
    assert_eq!(zone.host("a.host.invalid"), "nic ");

    assert_eq!(
        zone.findings,
        [
            "only-hosts: nic.xx",
            "one-name-server: xn--bcher-kva.xx. NS b.host.invalid.",
            "own-record: xx. 86400 TXT \"v=spf1 -all; (none)\"",
            "own-record: www.xx. 86400 CNAME web.host.invalid.",
            "own-name-server: ns.nic.xx. A 208.77.188.53",
            "unsupported: office.xx. 86400 LOC 55 40 0.000 N 12 34 0.000 E 10m",
            "unsupported: *.xx. 86400 MX 10 mail.host.invalid.",
            "unused-glue: old.bank.xx. A 208.77.188.2",
            "hidden: www.bank.xx. NS a.host.invalid.",
            "outside: a.host.invalid. 86400 A 208.77.188.3",
        ]
    );
    assert!(zone.lost.is_empty());
    assert_eq!(zone.read.census("zone files"), (23, 12, 11));
}

#[test]
fn all_spellings_of_a_zone_give_the_same_objects() {
    let clean =
        format!("{SOA}a.xx. 60 IN NS ns.a.xx.\na.xx. 60 IN NS b.example.\nns.a.xx. 60 IN A 192.0.2.1\n");
    let expected = alone(&clean).unwrap().read.objects;
    assert_eq!(expected.len(), 3);

    let bind = "$ORIGIN .\n$TTL 60 ; 1 minute\nxx IN SOA ns. admin. (\n 1 ; serial\n 1 1 1 1 )\n$ORIGIN xx.\n\
                a NS ns.a\n\tNS b.example.\n\tRRSIG NSEC 13 2 60 (\n 1 1 1 xx.\n AA== )\n$ORIGIN a.xx.\nns A 192.0.2.1";
    let dig = format!(
        "\n; <<>> DiG <<>> xx AXFR\n{clean}{SOA}key. 0 ANY TSIG hmac-sha256. 1 300 32 AA== 1 NOERROR 0\n"
    );
    let texts = [
        bind.to_owned(),
        dig,
        format!("\u{feff}{}\x1a", clean.replace('\n', "\r\n")),
        clean.replace('\n', "\r"),
        clean.to_uppercase(),
        clean.replacen("xx.", "xx", 1),
        format!("$ORIGIN xx.\n{}", clean.replacen("xx.", "xx", 1)),
        clean.replace("60 IN A", "[AGE:3636304] 60 A"),
        clean.to_lowercase().replace("60 in", "in 1h30m"),
        clean.replace("a.xx", "\\097.x\\x").replace("IN NS", "CLASS1 TYPE2"),
        clean.lines().rev().map(|line| format!("{line}\n")).collect::<String>().repeat(2),
    ];
    let mut files: Vec<Vec<u8>> = texts.into_iter().map(String::into_bytes).collect();
    files.push(utf16(&format!("\u{feff}{clean}"), u16::to_le_bytes));
    files.push([b"; \xc7\xce\xcd\xc1\n", clean.as_bytes()].concat());
    for file in files {
        assert_eq!(alone(&file).unwrap().read.objects, expected, "{}", String::from_utf8_lossy(&file));
    }
}

#[test]
fn an_algorithm_can_be_named_and_an_alias_is_listed() {
    let records =
        format!("a NS x.invalid.\n NS y.invalid.\n DS 1 ECDSAP256SHA256 2 {DIGEST}\n@ ALIAS x.invalid.\n");
    let zone = alone([SOA, &records].concat()).unwrap();
    assert_eq!(zone.read.domain("a.xx").ds[0].algorithm, 13);
    assert_eq!(zone.findings, ["unsupported: xx. 60 ALIAS x.invalid."]);
}

#[test]
fn a_broken_ds_record_or_address_is_listed_unless_the_file_ends_in_it() {
    let start = format!("{SOA}a NS ns.a\n NS x.invalid.\n DS 2 13 2 {DIGEST}\nns.a A 192.0.2.1\n");
    for broken in ["a.xx. 60 DS 1 13 2 XY", "ns.a.xx. 60 A 2001:db8::1", "ns.a.xx. 60 AAAA "] {
        let zone = alone(format!("{start}{broken}\n")).unwrap();
        assert_eq!(zone.findings, [format!("malformed: {broken}")]);
        assert_eq!(zone.read.domain("a.xx").ds.len(), 1);
        assert_eq!(zone.host("ns.a.xx"), "nic 192.0.2.1");

        let error = alone(format!("{start}{broken}")).err().unwrap().to_string();
        assert!(error.contains("xx.zone:6: the file ends in the middle of this record"), "{error}");
    }
}

#[test]
fn relative_origins_never_add_up_to_more_than_a_name() {
    let error = alone([SOA, &"$ORIGIN abcdefghi\n".repeat(3000)].concat()).err().unwrap().to_string();
    assert!(
        error.contains("xx.zone:27: with its origin, the name \"abcdefghi\" has more than 253"),
        "{error}"
    );
}

#[test]
fn a_record_in_a_code_page_needs_its_name() {
    let files = folder(&[("zone", b"xx. TXT \"\xa3\xf3d\x9f\"\n")]);
    let first = |encoding| ZoneReader::open(&files.path().join("zone"), None, encoding).unwrap().read();
    let error = first(None).err().unwrap().to_string();
    assert!(error.contains("zone:1: this line is not in UTF-8"), "{error}");
    assert!(first("windows-1250".parse().ok()).unwrap().is_some());
}

#[test]
fn a_record_without_a_ttl_gets_the_default_or_else_the_last() {
    let text = b"a 1w2d NS x.\nb NS x.\n$TTL 5m\nc 7 NS x.\nd NS x.";
    let mut reader = ZoneReader::from_text(text, "text", Some("xx"));
    let ttls: Vec<_> = std::iter::from_fn(|| reader.read().unwrap()?.ttl_s).collect();
    assert_eq!(ttls, [777_600, 777_600, 7, 300]);
}

#[test]
fn errors_name_the_line_and_the_cause() {
    let too_long = format!("a TXT ({}", "x\n".repeat(600_000));
    for (line, expected) in [
        ("$INCLUDE more", "$INCLUDE is not supported"),
        ("$GENERATE 1-9 a$ NS x.", "$GENERATE is not supported"),
        ("a IN NSS x.", "\"NSS\" is not the type of a record"),
        ("a CH NS x.", "\"CH\" is not the type of a record"),
        ("a NS x. y.", "the data of this NS record has 2 words instead of 1"),
        ("a NS x.\u{a0}", "the name \"x.\\u{a0}\" has an invisible character"),
        ("a NS", "this is no whole record"),
        ("a 1y NS x.", "\"1y\" is not a TTL"),
        ("a TXT \"open\nb NS x.", "the quote in this line is never closed"),
        ("a TXT ( x\nb NS x.", "the parenthesis of this record is never closed"),
        ("a TXT ( x\nb NS x.\nc TXT ( y )", "the parenthesis of this record is never closed"),
        ("a NS x. )", "a parenthesis is closed that was never opened"),
        ("@ SOA ns. admin. 2 1 1 1 1", "this SOA record differs from the first"),
        ("; Transfer failed.", "this line says that the transfer has failed"),
        (&too_long, "this record is longer than 1 MiB"),
    ] {
        let error = alone(format!("{SOA}{line}\n")).err().unwrap().to_string();
        assert!(error.contains(&format!("xx.zone:2: {expected}")), "{error}");
    }
    for (text, expected) in [
        ("a.xx. IN NS x.", "no SOA record"),
        (". IN SOA a. b. 1 1 1 1 1", "can't be a TLD"),
        ("@ IN SOA a b 1 1 1 1 1", "$ORIGIN example."),
    ] {
        let error = alone(text).err().unwrap().to_string();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn the_files_win_and_a_name_that_would_stop_resolving_is_lost() {
    let domains = format!(
        "name,registrar,name_servers,ds\nbare.xx,alpha,,\npartly.xx,beta,ns.bare.xx x.invalid,1 13 2 {DIGEST}\n\
         moved.xx,beta,y.invalid,\nrekeyed.xx,beta,,2 13 2 {DIGEST}\nnew.xx,beta,ns.new.xx=192.0.2.7,\nidle.xx,beta,,\n"
    );
    let hosts = "name,addresses\nns.partly.xx,192.0.2.8\nns.moved.xx,\n";
    let records = format!(
        "bare NS ns.partly\n NS ns.moved\n DS 3 13 2 {DIGEST}\nns.bare A 192.0.2.1\nns.partly A 192.0.2.2\nns.moved A 192.0.2.3\n\
         partly NS x.invalid.\n NS z.invalid.\nmoved NS x.invalid.\n NS z.invalid.\nrekeyed NS x.invalid.\n NS z.invalid.\n\
         rekeyed DS 1 13 2 {DIGEST}\nforgotten NS x.invalid.\na.gov NS x.invalid.\ncom NS x.invalid.\n DS 4 13 2 {DIGEST}\n"
    );
    let both = beside(&[("domains.csv", &domains), ("hosts.csv", hosts)], &records);

    assert_eq!(both.read.domain("bare.xx").hosts, ["ns.moved.xx", "ns.partly.xx"]);
    assert_eq!(both.read.domain("bare.xx").ds[0].key_tag, 3);
    assert_eq!(both.read.domain("partly.xx").hosts, ["ns.bare.xx", "x.invalid"]);
    assert_eq!(both.read.domain("new.xx").hosts, ["ns.new.xx"]);
    let hosts = ["ns.bare.xx", "ns.moved.xx", "ns.new.xx", "ns.partly.xx"].map(|name| both.host(name));
    assert_eq!(hosts, ["alpha 192.0.2.1", "nic 192.0.2.3", "beta 192.0.2.7", "nic 192.0.2.8"]);

    let expected = [
        "other-name-servers: partly.xx: the files have ns.bare.xx, x.invalid; the zone has x.invalid, z.invalid".into(),
        format!("other-ds: partly.xx: the files have 1 13 2 {DIGEST}; the zone has none"),
        "other-addresses: ns.partly.xx: the files have 192.0.2.8; the zone has 192.0.2.2".into(),
        "newly-delegated: new.xx".into(),
        "not-delegated: idle.xx".into(),
        format!("own-record: com.xx. DS 4 13 2 {DIGEST}"),
        "inner-tld: com.xx. NS x.invalid.".into(),
    ];
    assert_eq!(both.findings, expected);
    let starts = [
        "moved.xx: keeps none of its name servers",
        "rekeyed.xx: keeps none of its DNSSEC keys",
        "a.gov.xx: is delegated more than one label below a TLD",
        "forgotten.xx: is delegated, but in no readable row",
    ];
    assert_eq!(both.lost.len(), starts.len(), "{:?}", both.lost);
    assert!(both.lost.iter().zip(starts).all(|(line, start)| line.starts_with(start)), "{:?}", both.lost);
    assert!(both.read.audit.notices.iter().all(|notice| !notice.message.contains("xx.zone")));
}

#[test]
fn a_tld_with_host_attributes_gets_no_hosts() {
    let zone = alone(format!("{SOA}a.org NS ns.a.org\n NS x.invalid.\nns.a.org A 192.0.2.1\n")).unwrap();
    let servers = &zone.read.domain("a.org.xx").attributes;
    let servers: Vec<_> = servers.iter().map(|it| format!("{}={}", it.name, it.addresses.concat())).collect();
    assert_eq!(servers, ["ns.a.org.xx=192.0.2.1", "x.invalid="]);
    assert_eq!(zone.read.objects.len(), 1);
    assert!(zone.findings.is_empty(), "{:?}", zone.findings);
}

#[test]
fn an_export_of_cocca_gets_its_glue_and_ds_records() {
    let domains = "name,registrar_id,expiry_date,NameServer_1\na.xx,,,ns.a.xx\n";
    let both =
        beside(&[("Domains.csv", domains)], &format!("a NS ns.a\n DS 3 13 2 {DIGEST}\nns.a A 192.0.2.1\n"));
    assert_eq!(both.host("ns.a.xx"), "nic 192.0.2.1");
    assert_eq!(both.read.domain("a.xx").ds[0].key_tag, 3);
    assert_eq!(both.read.audit.losses().count(), 0);
}

#[test]
fn a_zone_file_that_no_option_names_is_only_mentioned() {
    let files = folder(&[
        ("domains.csv", "name,registrar,expiry\nbank.xx,alpha,2030-01-31\n"),
        ("xx.zone", &old_zone()),
    ]);
    assert!(!RecordSource::open(files.path()).unwrap().is_incomplete());
    let read = crate::read(&files);
    assert!(read.domain("bank.xx").hosts.is_empty());
    read.assert_notices(&["ignored: xx.zone, which is a zone file: to read it, name it with --delegations"]);
}

#[test]
fn a_transfer_that_was_cut_off_is_refused() {
    let banner = "; <<>> DiG 9.18.28 <<>> @192.0.2.1 xx AXFR";
    let start = format!("{SOA}a.xx. 60 IN NS x.invalid.\n");
    for lost in [
        ";; communications error to 192.0.2.1#53: end of file",
        ";; connection timed out; no servers could be reached",
        ";; ERROR: failed to query server 192.0.2.1@53(TCP)",
    ] {
        let error = alone(format!("{start}{lost}\n")).err().unwrap().to_string();
        assert!(error.contains("xx.zone:3: this line says that the transfer has failed"), "{error}");
        alone(format!("{lost}\n{banner}\n{start}{SOA}")).unwrap();

        // `dig` begins again, in the same file.
        alone(format!("{banner}\n{start}{lost}\n{start}{SOA}")).unwrap();
        assert!(alone(format!("{banner}\n{start}{lost}\n{start}")).is_err());
    }

    let error = alone(format!("{banner}\n{start}")).err().unwrap().to_string();
    assert!(error.contains("xx.zone:1: this transfer lacks its closing SOA record"), "{error}");
    assert!(alone(format!("{banner}\n{start}{banner}\n{start}")).is_err());
    alone(format!("{banner} +onesoa\n{start}")).unwrap();
    alone(format!("{banner}\n{start}{SOA}b NS x.invalid.\n")).unwrap();
}

#[test]
fn each_sign_of_a_missing_end_is_enough() {
    let start = format!("{SOA}a.xx. 60 IN NS x.invalid.\n");
    let header = ";; AXFR for xx.\n";
    let totals = ";; Received 91 B (1 messages, 2 records)\n";
    for (text, end, cause) in [
        (format!("{header}{start}"), SOA, "closing SOA record"),
        (format!("{header}{start}{totals}{header}{start}"), SOA, "closing SOA record"),
        (format!(";; Zone dump (Knot DNS 3.4.6)\n{start}"), ";; Written 2 records\n", "closing comment"),
        (format!("{start}a NSEC b.xx. NS\n"), "b NSEC XX. NS\n", "lacks its last one"),
        (format!("{start}a1 NSEC3 1 1 0 - B1 NS\n"), "b1 NSEC3 1 1 0 - A1 NS\n", "lacks its last one"),
    ] {
        let error = alone(&text).err().unwrap().to_string();
        assert!(error.contains(cause), "{error}");
        alone(text + end).unwrap();
    }

    assert!(alone(format!("{start}{totals}")).is_err());
    alone(format!("{start}{SOA}{totals}")).unwrap();
    alone(format!("{start}@ NSEC a.xx. NS SOA\n")).unwrap();
}

#[test]
fn a_whole_zone_is_never_taken_for_a_part() {
    let zone = format!("{SOA}a.xx. 60 IN NS x.invalid.\n");
    for text in [
        format!(";; AXFR for the secondaries is allowed\n{zone};; ERROR: b.xx has no name servers\n"),
        format!(";; Received 3 messages, which ask for a.xx\n{zone}"),
        format!("; <<>> DiG 9.18.28 <<>> xx SOA\n{zone}"),
        format!("; <<>> DiG 9.18.28 <<>> xx AXFR\n{zone};; XFR size: 3 records (messages 1, bytes 91)\n"),
        // The last domain was removed by hand.
        format!(";; Zone dump (Knot DNS 3.4.6)\n{zone}a NSEC b.xx. NS\n;; Written 5 records\n"),
        // With opt-out, unsigned delegations are not in the chain.
        format!("{zone}A1 NSEC3 1 1 0 - ( A1\n NS SOA )\n"),
        format!("{zone}b1 NSEC3 1 1 0 - A1 NS DS\na1 NSEC3 1 1 0 - B1 NS SOA\n"),
    ] {
        assert_eq!(alone(&text).unwrap().names(RecordKind::Domain), ["a.xx"], "{text}");
    }
}

#[test]
fn a_key_stays_only_with_its_tag_its_algorithm_and_its_digest() {
    let sha1 = &DIGEST[..40];
    let wrong = DIGEST.replace('4', "5");
    for (files, zone, is_lost) in [
        (format!("1 13 2 {DIGEST}"), format!("1 13 2 {DIGEST}"), false),
        (format!("1 13 2 {DIGEST}"), format!("1 13 1 {sha1}"), false),
        (format!("1 13 2 {wrong} | 1 13 2 {DIGEST}"), format!("1 13 2 {DIGEST}"), false),
        (format!("1 8 2 {DIGEST}"), format!("1 13 2 {DIGEST}"), true),
        (format!("1 13 2 {wrong}"), format!("1 13 2 {DIGEST}"), true),
        (format!("1 13 2 {wrong}"), format!("1 13 2 {DIGEST}\n DS 1 13 1 {sha1}"), true),
    ] {
        let domains = format!("name,ds\na.xx,{files}\n");
        let both = beside(&[("domains.csv", &domains)], &format!("a NS x.invalid.\n DS {zone}\n"));
        assert_eq!(both.lost.concat().contains("keeps none of its DNSSEC keys"), is_lost, "{files}, {zone}");
    }
}

#[test]
fn delegations_of_a_tld_that_is_not_selected_are_listed() {
    let tlds = TargetTlds { selected: ["xx".to_owned()].into(), ..TargetTlds::default() };
    let records = "a NS x.invalid.\n NS y.invalid.\nshop.com NS x.invalid.\n NS y.invalid.\n";
    let both = beside_for(tlds, &[("domains.csv", "name,registrar\na.xx,alpha\n")], records);
    assert_eq!(both.findings, ["other-tld: shop.com.xx"]);
    assert_eq!(both.read.census("zone files"), (5, 2, 3));
}

#[test]
fn a_domain_whose_glue_is_all_replaced_is_lost() {
    let records = "a NS ns1.a\n NS ns2.a\nb NS ns1.a\nns1.a A 192.0.2.1\nns2.a A 192.0.2.2\n";
    for (servers, hosts, expected) in [
        ("ns1.a.xx=192.0.2.1 ns2.a.xx=192.0.2.9", "", &[][..]),
        ("ns1.a.xx=192.0.2.8 ns2.a.xx", "", &["b.xx"]),
        ("ns1.a.xx=192.0.2.8 ns2.a.xx=192.0.2.9", "", &["a.xx", "b.xx"]),
        ("ns2.a.xx=192.0.2.9 x.invalid", "", &["a.xx"]),
        ("", "ns1.a.xx,192.0.2.8\nns2.a.xx,192.0.2.9\n", &["a.xx", "b.xx"]),
        ("", "ns1.a.xx,192.0.2.8 192.0.2.1\nns2.a.xx,192.0.2.9\n", &[]),
    ] {
        let domains = format!("name,name_servers\nb.xx,\na.xx,{servers}\n");
        let hosts = format!("name,addresses\n{hosts}");
        let both = beside(&[("domains.csv", &domains), ("hosts.csv", &hosts)], records);
        assert_eq!(both.lost_because("keeps none of the addresses"), expected, "{servers}{hosts}");
    }
}

#[test]
fn glue_that_host_attributes_cannot_hold_is_listed_or_its_domain_is_lost() {
    let records = "$ORIGIN org.xx.\na NS ns.b\nb NS x.invalid.\nns.b A 192.0.2.1\n\
                   c NS ns.d\nd NS ns.c\nns.c A 192.0.2.2\nns.d A 192.0.2.3\ne NS ns.none\nns.none A 192.0.2.4\n";
    let zone = alone([SOA, records].concat()).unwrap();
    assert!(zone.findings.contains(&"sibling-glue: ns.b.org.xx. A 192.0.2.1".into()), "{:?}", zone.findings);
    assert_eq!(zone.lost_because("needs glue in other domains"), ["c.org.xx", "d.org.xx", "e.org.xx"]);
}

#[test]
fn what_is_kept_of_a_zone_has_limits() {
    let error = alone([SOA, &"a MX 1 b\n".repeat(100_001)].concat()).err().unwrap().to_string();
    assert!(error.contains("xx.zone:100002: more than 100000 records are neither"), "{error}");

    let sparse = tempfile::NamedTempFile::new().unwrap();
    sparse.as_file().set_len((2 << 30) + 1).unwrap();
    let error = ZoneReader::open(sparse.path(), None, None).err().unwrap().to_string();
    assert!(error.contains("a zone file can have 2 GiB"), "{error}");
}

#[test]
fn a_registered_name_that_resolves_only_through_records_is_lost() {
    let domains =
        "name,name_servers\nweb.xx,\nsix.xx,\nmail.xx,\nalias.xx,\ntext.xx,\nown.xx,\nmoved.xx,x.invalid\n";
    let records = "web A 192.0.2.1\n MX 1 web\nsix AAAA 2001:db8::1\nmail MX 1 x.invalid.\nwww.alias CNAME x.invalid.\n\
                   text TXT x\nown A 192.0.2.2\nmoved A 192.0.2.3\nunregistered A 192.0.2.4\n";
    let xx = DomainName::parse("xx").unwrap();
    let own_records =
        ["own A 192.0.2.2", "mail TXT x"].map(|line| OwnRecord::parse(line, &xx).unwrap()).into();
    let tlds = TargetTlds { own_records, ..TargetTlds::default() };
    let both = beside_for(tlds, &[("domains.csv", domains)], records);
    assert_eq!(
        both.lost_because("resolves only through records"),
        ["six.xx", "web.xx", "mail.xx", "alias.xx"]
    );
}

#[test]
fn a_name_server_among_the_tlds_own_records_keeps_its_domain() {
    let files =
        folder(&[("xx.zone", [SOA, "$ORIGIN org.xx.\ne NS ns.none\nns.none A 192.0.2.4\n"].concat())]);
    let path = files.path().join("xx.zone");
    let own = OwnRecord::parse("ns.none A 192.0.2.4", &DomainName::parse("org.xx").unwrap()).unwrap();
    let zone =
        complete(&path, &path, TargetTlds { own_records: vec![own], ..TargetTlds::default() }).unwrap();
    assert!(zone.lost_because("needs glue in other domains").is_empty());
}
