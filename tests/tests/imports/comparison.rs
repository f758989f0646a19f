//! The comparison passes after a correct import, and fails for each value that was lost or changed.

use super::{CONTACTS, Fixture, assert_has, noted};

const DOMAINS: &str = "name,created,expiry,registrar,registrant,statuses,name_servers,ds,rgp,transfer_status,transfer_to,\
                       transfer_requested,transfer_answer_by,transfer_answer_at";

/// By file.
fn files() -> [(&'static str, String); 5] {
    let one = "A5".repeat(32);
    let other = "b6".repeat(32);
    let domains = format!(
        "{DOMAINS}\n\
         A.Moved.,2020-01-01,2030-01-01,BETA,C-1,serverHold clientHold,NS1.a.moved ns.old.invalid,1 13 2 {one} | 2 8 2 {other},,,,,,\n\
         expired.moved,2020-02-20,2025-02-20,beta,demo-holder,,,,,,,,,\n\
         deleted.moved,2020-01-01,2028-01-01,beta,c-1,pendingDelete,,,,,,,,\n\
         grace.moved,2020-01-01,2029-01-01,beta,c-1,,,,renewPeriod until 2027-03-03T00:00:00Z,,,,,\n\
         leaves.moved,2020-01-01,2028-06-01,beta,c-1,,,,,pending,gamma,2027-02-20,beta,2027-02-25\n"
    );
    let contacts = format!(
        "{CONTACTS}c-1,beta,C1-OLD,2020-01-01,Ada Lee,Riga,lv,ada@mail.example\n\
         demo-holder,beta,C5-OLD,2020-01-01,Bo Probe,Lund,UK,bo@mail.example\n"
    );
    let hosts = "name,registrar,roid,created,addresses\nns1.a.moved,alpha,H1-OLD,2020-01-01,2001:DB8:0:0::01 192.0.2.1\n\
                 ns.old.invalid,beta,H2-OLD,2020-01-01,192.0.2.9\nns.idle.invalid,beta,H3-OLD,2020-01-01,\n\
                 ns.new.invalid,beta,H4-OLD,2020-01-01,\n";
    [
        ("domains", domains),
        ("contacts", contacts),
        ("hosts", hosts.into()),
        ("registrars", "id,name,status\nbeta,Beta of old,ok\nfresh,Fresh Names,ok\n".into()),
        ("reserved", "name,state,note,created\nking.moved,reserved,for the king,2020-01-01\n".into()),
    ]
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn intended_changes_pass_and_every_difference_fails() {
    let fixture = Fixture::start();
    for line in [
        "tld create moved --open",
        "host create ns.old.invalid --registrar alpha --reason test",
        "host create ns.idle.invalid --registrar alpha --reason test",
        "domain create user.example --registrar alpha",
        "domain update user.example --add-ns ns.idle.invalid --reason test",
    ] {
        fixture.text(0, line);
    }
    for (file, text) in files() {
        fixture.write(&format!("files/{file}.csv"), &text);
    }
    let options = "files --repair --contact-prefix old-";
    let text = fixture.text(0, &format!("import run {options} --add-registrars --reason test"));
    assert_has(&text, &["import compare files --contact-prefix old- --repair"]);
    let compare = format!("import compare {options} --reason test");
    let report = fixture.json(0, &compare);
    assert_eq!(noted(&report, "renewed", ""), ["expired.moved"]);
    assert_eq!(noted(&report, "assumed", "without a stage"), ["deleted.moved"]);
    assert_eq!(noted(&report, "changed", "ended at its deadline"), ["leaves.moved"]);
    assert_eq!(noted(&report, "changed", "prefix old-"), ["demo-holder"]);
    assert_eq!(noted(&report, "changed", "becomes GB"), ["demo-holder"]);
    assert_eq!(
        noted(&report, "ignored", "here before the import"),
        ["beta", "ns.old.invalid", "ns.idle.invalid"]
    );
    let equal: u64 = report["equal"].as_object().unwrap().values().map(|n| n.as_u64().unwrap()).sum();
    assert_eq!(equal + report["changed"].as_u64().unwrap(), 14, "each row counts once: {report}");
    assert_has(&fixture.text(0, &compare), &["Both sides are equal, apart from the intended differences."]);

    for (file, old, new, error) in [
        ("domains", "serverHold clientHold", "clientHold", "statuses"),
        ("domains", "2030-01-01", "2031-01-01", "expiry"),
        ("domains", "2025-02-20", "2025-02-21", "expiry"),
        ("domains", "BETA,C-1", "BETA,", "registrant"),
        ("domains", " ns.old.invalid", "", "name_servers"),
        ("domains", "1 13 2 A5", "1 8 2 A5", "ds"),
        ("domains", "c-1,pendingDelete", "c-1,", "rgp"),
        ("domains", "2027-03-03", "2027-03-04", "rgp"),
        ("domains", "pending,gamma", "pending,alpha", "registrar"),
        ("domains", "grace.moved", "other.moved", "is not here"),
        (
            "domains",
            "deleted.moved,2020-01-01,2028-01-01,beta,c-1,pendingDelete,,,,,,,,",
            "",
            "is here, and not",
        ),
        ("contacts", "Ada Lee", "ada lee", "int_name differs"),
        ("hosts", "0::01", "0::02", "addresses"),
        ("hosts", "H4-OLD", "H5-OLD", "roid"),
        ("registrars", "Fresh Names,ok", "Fresh Names,readonly", "status"),
        ("reserved", "reserved,for", "blocked,for", "state"),
    ] {
        let (_, text) = files().into_iter().find(|(name, _)| *name == file).unwrap();
        fixture.write(&format!("files/{file}.csv"), &text.replacen(old, new, 1));
        let report = fixture.json(1, &compare);
        assert!(report["first"][0]["what"].as_str().unwrap().starts_with(error), "{old} -> {new}: {report}");
        fixture.write(&format!("files/{file}.csv"), &text);
    }
    fixture.write("files/registrars.csv", &format!("{}idle,Idle Names,ok\n", files()[3].1));
    assert_eq!(noted(&fixture.json(0, &compare), "ignored", "was not added"), ["idle"]);
    fixture.text(0, "domain update a.moved --remove serverHold --reason test");
    assert_has(&fixture.text(1, &compare), &["domain a.moved: statuses", "does not match"]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn unread_data_fails_all_three_steps() {
    let fixture = Fixture::start();
    let table = |name: &str, fields: &str| {
        format!(
            "<rdeCsv:csv name=\"{name}\"><rdeCsv:fields>{fields}</rdeCsv:fields>\
             <rdeCsv:files><rdeCsv:file>{name}.csv</rdeCsv:file></rdeCsv:files></rdeCsv:csv>"
        )
    };
    let deposit = format!(
        "<rde:deposit type=\"FULL\" id=\"1\" xmlns:rde=\"urn:ietf:params:xml:ns:rde-1.0\" \
         xmlns:rdeCsv=\"urn:ietf:params:xml:ns:rdeCsv-1.0\" xmlns:d=\"urn:ietf:params:xml:ns:csvDomain-1.0\">\
         <rde:watermark>2027-03-01T00:00:00Z</rde:watermark><rde:contents><d:contents>{}{}</d:contents></rde:contents></rde:deposit>",
        table("domain", "<d:fName/><rdeCsv:fRoid/><rdeCsv:fClID/><rdeCsv:fCrDate/><rdeCsv:fExDate/>"),
        table("locks", "<d:fName parent=\"true\"/><d:fStatus/>"),
    );
    fixture.write("files/deposit.xml", &deposit);
    fixture.write("files/domain.csv", "a.example,D1-OLD,alpha,2020-01-01T00:00:00Z,2030-01-01T00:00:00Z\n");
    fixture.write("files/locks.csv", "a.example,serverHold\n");
    for step in ["dry-run", "run --reason test", "run --skip-refused --reason test", "compare --reason test"]
    {
        let text = fixture.text(1, &format!("import {step} files"));
        assert_has(&text, &["Data that is not read", "locks"]);
        assert!(!text.contains("Everything can be imported") && !text.contains("Both sides"), "{text}");
    }
    let census = &fixture.json(1, "import compare files --reason test")["census"];
    assert!(
        census.as_array().unwrap().iter().any(|count| count["found"] == 1 && count["read"] == 1),
        "{census}"
    );
}
