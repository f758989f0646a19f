//! The dry run names what the import ignores, assumes, changes or deletes, and the import does just that.

use super::{Fixture, assert_has, noted};
use std::process::Command;

fn deposit(watermark: &str, domains: &[(&str, &str)]) -> String {
    let domain = |(name, rgp): &(&str, &str)| {
        format!(
            "<d:domain><d:name>{name}.example</d:name><d:roid>D{name}-OLD</d:roid><d:status s=\"pendingDelete\"/>{rgp}\
             <d:clID>alpha</d:clID><d:crDate>2020-01-01T00:00:00Z</d:crDate><d:exDate>2030-01-01T00:00:00Z</d:exDate>\
             <d:upDate>2026-03-01T00:00:00Z</d:upDate></d:domain>\n"
        )
    };
    format!(
        "<rde:deposit type=\"FULL\" id=\"1\" xmlns:rde=\"urn:ietf:params:xml:ns:rde-1.0\" \
         xmlns:d=\"urn:ietf:params:xml:ns:rdeDomain-1.0\"><rde:watermark>{watermark}</rde:watermark>\
         <rde:contents>\n{}</rde:contents></rde:deposit>",
        domains.iter().map(domain).collect::<String>()
    )
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn deleted_and_expired_domains_keep_their_periods() {
    let fixture = Fixture::start();
    let domains = [
        ("unknown", ""),
        ("endless", "<d:rgpStatus s=\"redemptionPeriod\"/>"),
        ("late", "<d:rgpStatus s=\"redemptionPeriod\">until 2026-11-01T00:00:00Z</d:rgpStatus>"),
    ];
    fixture.write("deposit.xml", &deposit("2026-12-01T00:00:00Z", &domains));
    let report = fixture.import("deposit.xml");
    assert_eq!(noted(&report, "assumed", "whole redemption period"), ["unknown.example"]);
    assert_eq!(noted(&report, "assumed", "the stage begins again"), ["endless.example", "late.example"]);
    assert_eq!(report["signed"], 0);
    for (name, _) in domains {
        let row = fixture.exported("domains", &format!("{name}.example"));
        assert_has(&row, &["rgp=redemptionPeriod until 2027-03-31T12:00:00.000Z"]);
    }

    let ds = format!("7 13 2 {}", "A5".repeat(32));
    fixture.write(
        "files/domains.csv",
        &format!(
            "name,created,expiry,registrar,rgp,name_servers,ds\n\
             gone.example,2020-01-01,2028-01-01,beta,pendingDelete until 2027-02-01T00:00:00Z,ns.gone.example,\n\
             over.example,2020-01-01,2028-01-01,beta,redemptionPeriod until 2027-02-28T00:00:00Z,,\n\
             user.example,2020-01-01,2028-01-01,beta,,ns.gone.example ns.far.invalid,{ds}\n\
             old.example,2020-02-20,2027-02-20,beta,,,\n"
        ),
    );
    fixture.write(
        "files/hosts.csv",
        "name,registrar,addresses\nns.gone.example,beta,192.0.2.1\nns.far.invalid,beta,\n",
    );
    let text = fixture.text(0, "import dry-run files --notes notes.txt");
    assert_has(&text, &["Purged at once:", "the domain gone.example", "Signed with DNSSEC: 1 of 4 domains"]);
    assert!(!text.contains("Everything can be imported"), "{text}");
    assert!(text.contains("The import and its first zone will take "), "{text}");

    fixture.write(
        "held/domains.csv",
        "name,expiry,registrar,statuses\nheld.example,2027-02-20,beta,serverHold\n",
    );
    assert_has(&fixture.text(0, "import dry-run held"), &["which no renewal lifts"]);
    assert_has(&fixture.read("notes.txt"), &["domains.csv:5: domain old.example: has expired"]);
    let report = fixture.import("files");
    assert_eq!(noted(&report, "purged", ""), ["ns.gone.example", "gone.example"]);
    assert_eq!(noted(&report, "deleted", "can't be restored"), ["over.example"]);
    assert_eq!(noted(&report, "renewed", ""), ["old.example"]);
    assert_eq!(noted(&report, "changed", "loses a name server"), ["user.example"]);
    assert_has(&fixture.exported("domains", "user.example"), &["name_servers=ns.far.invalid\n"]);
    fixture.text(1, "domain show gone.example");

    fixture.create_tld("held", "at_expiry = \"hold\"\nexpired_hold_days = 30\nauto_renew_grace_days = 0");
    fixture.write("held/domains.csv", "name,expiry,registrar\na.held,2026-01-01,beta\n");
    assert_eq!(noted(&fixture.import("held"), "assumed", "its hold begins again"), ["a.held"]);
    assert_has(&fixture.exported("domains", "a.held"), &["serverHold", "rgp=\n"]);
    assert_stages_are_kept(&fixture);
    assert_a_delayed_release_is_named(&fixture);
}

/// Both names were deleted today. The policy frees a name after 15 days, but a held one stays taken for 30.
fn assert_a_delayed_release_is_named(fixture: &Fixture) {
    fixture.create_tld("short", "redemption_days = 10");
    fixture.write(
        "short/domains.csv",
        "name,created,expiry,registrar,statuses,rgp\n\
         held.short,2020-01-01,2028-01-01,beta,serverHold,redemptionPeriod until 2027-03-11T12:00:00Z\n\
         usual.short,2020-01-01,2028-01-01,beta,,redemptionPeriod until 2027-03-11T12:00:00Z\n",
    );
    fixture.import("short");

    let text = fixture.text(0, "export delayed --tld short --reason test");
    assert_has(&text, &["held.short: its release, not before 2027-03-31T12:00"]);
    assert!(!text.contains("usual.short"), "{text}");
}

fn assert_stages_are_kept(fixture: &Fixture) {
    let periods = "expired_zone_days = 30\nexpired_hold_days = 31\nauto_renew_grace_days = 0";
    fixture.create_tld("late", &format!("at_expiry = \"hold\"\n{periods}"));
    fixture.create_tld("ending", "delete_at_expiry = true");
    fixture.write(
        "late/domains.csv",
        "name,expiry,registrar,statuses,computed_statuses\n\
         held.late,2027-01-04,beta,,serverHold\n\
         paused.late,2027-01-04,beta,,ok\n\
         usual.late,2027-02-20,beta,,ok\n\
         future.ending,2028-01-01,beta,clientRenewProhibited,\n\
         past.ending,2026-01-01,beta,clientRenewProhibited,\n",
    );
    let report = fixture.import("late");
    assert_eq!(noted(&report, "assumed", "its hold begins again"), ["held.late"]);
    assert_eq!(noted(&report, "assumed", "stays in the zone"), ["paused.late"]);
    assert_eq!(noted(&report, "changed", "cancels it"), ["future.ending", "past.ending"]);
    assert_eq!(noted(&report, "deleted", "at once"), ["past.ending"]);

    let text = fixture.text(0, "export moved --tld late --reason test");
    assert_has(
        &text,
        &[
            "held.late: its time to renew until 2027-04-01",
            "paused.late: its time in the zone until 2027-03-06",
        ],
    );
    assert!(!text.contains("usual.late") && !text.contains("a.held"), "{text}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn lists_skipped_and_repaired_values() {
    let fixture = Fixture::start();
    fixture.write(
        "files/registrars.csv",
        "id,name,status,city,country,whois_server\n\
         dollar,Names for $5 $(date),ok,Riga,LV,https://whois.example/\nclosed,Closed,terminated,,,\n",
    );
    fixture.write(
        "files/contacts.csv",
        "id,registrar,loc_name,loc_city,loc_country,email,voice,fax\n\
         phone1,alpha,Ann Lee,Reston,US,ann@mail.example,+1 202 555 0100 x123,555 0101\n",
    );
    let domains = "name,registrar,expiry,statuses\na.example,dollar,2030-01-01,pendingTransfer\n";
    fixture.write("files/domains.csv", &format!("{domains}a.example,dollar,2030-01-01,pendingTransfer\n"));

    // a shell gives the suggested command the name as it is
    let text = fixture.text(1, "import dry-run files --repair");
    let name = text.split("registrar create dollar --name ").nth(1).unwrap().lines().next().unwrap();
    let echoed = Command::new("sh").arg("-c").arg(format!("printf %s {name}")).output().unwrap();
    assert_eq!(String::from_utf8(echoed.stdout).unwrap(), "Names for $5 $(date)");
    assert_has(&text, &["the registrar closed: is readonly or terminated: it is imported as suspended"]);

    let report = fixture.json(0, "import run files --repair --add-registrars --reason test");
    for (effect, words, name) in [
        ("changed", "suspended", "closed"),
        ("ignored", "address without a street", "dollar"),
        ("ignored", "URL as its WHOIS server", "dollar"),
        ("changed", "telephone number in another form", "phone1"),
        ("ignored", "telephone number without a country", "phone1"),
        ("ignored", "pendingTransfer without a request", "a.example"),
        ("ignored", "is there again", "a.example"),
    ] {
        assert_eq!(noted(&report, effect, words), [name], "{words}");
    }
    assert_eq!(noted(&report, "assumed", "no ROID"), ["phone1", "a.example"]);
    assert_eq!(report["brought"], 4);
    assert_has(&fixture.exported("contacts", "phone1"), &["voice=+1.2025550100\n", "voice_extension=123\n"]);
    assert_has(&fixture.exported("registrars", "closed"), &["status=readonly"]);
    assert_has(&fixture.exported("registrars", "dollar"), &["status=ok"]);
    let compared = fixture.json(0, "import compare files --repair --reason test");
    assert_eq!(noted(&compared, "changed", "telephone number"), ["phone1"]);
}

fn assert_guessable_codes_are_left_out(fixture: &Fixture) {
    fixture.write(
        "codes/domains.csv",
        "name,registrar,expiry,auth_info\nweak.example,alpha,2030-01-01,password123\n\
         strong.example,alpha,2030-01-01,Xk7mQ2vR9tLw\nnone.example,alpha,2030-01-01,\n",
    );
    fixture.write(
        "codes/contacts.csv",
        "id,registrar,int_name,int_city,int_country,email,auth_info\nweak-1,alpha,Ann Lee,Reston,US,ann@mail.example,123456\n",
    );
    let report = fixture.json(0, "import run codes --reason test");
    fixture.text(0, &format!("import finish {} --force --reason test", report["import"]));

    assert_eq!(noted(&report, "ignored", "easy to guess"), ["weak-1", "weak.example"]);
    assert_has(&fixture.text(0, "domain show weak.example"), &[" unset\n"]);
    assert_eq!(noted(&report, "assumed", "has an authInfo"), ["strong.example"]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn empty_files_large_rows_and_host_attributes() {
    let fixture = Fixture::start();
    for text in ["", "name,registrar,expiry\n"] {
        fixture.write("empty/domains.csv", text);
        for step in ["dry-run", "run --reason test", "compare --reason test"] {
            assert_has(&fixture.text(1, &format!("import {step} empty")), &["the files have no domains"]);
        }
    }

    let row = |n| format!("n{n}.example,alpha,2030-01-01,{}\n", "x".repeat(5000));
    fixture.write(
        "large/domains.csv",
        &format!("name,registrar,expiry,auth_info\n{}", (0..500).map(row).collect::<String>()),
    );
    assert_eq!(fixture.import("large")["objects"]["domain"], 500);
    assert_eq!(fixture.json(0, "import list")[0]["domains"], 500);
    assert_guessable_codes_are_left_out(&fixture);

    fixture.create_tld("attr", "hosts = \"attributes\"");
    fixture.write(
        "attr/domains.csv",
        "name,registrar,expiry,name_servers\nmixed.attr,alpha,2030-01-01,ns1.mixed.attr=192.0.2.1 ns1.demo-dns.example\n\
         bare.attr,alpha,2030-01-01,ns1.bare.attr ns.nowhere.invalid\n",
    );
    fixture.write("attr/hosts.csv", "name,registrar,addresses\nns1.bare.attr,alpha,192.0.2.2\n");
    fixture.import("attr");
    assert_has(
        &fixture.exported("domains", "mixed.attr"),
        &["name_servers=ns1.mixed.attr=192.0.2.1 ns1.demo-dns.example=\n"],
    );
    assert_has(
        &fixture.exported("domains", "bare.attr"),
        &["name_servers=ns1.bare.attr=192.0.2.2 ns.nowhere.invalid=\n"],
    );
}
