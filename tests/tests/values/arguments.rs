//! Commands and searches read a value in the same forms, and take only certificates that can log in.

use super::panel_user::PanelUser;
use crate::escrow::run;
use std::{
    fs,
    process::{Command, Stdio},
};
use tests::{calendar::date_in_years, epp_session::Session, test_cluster::TestCluster, text::assert_has};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn every_command_reads_the_same_forms() {
    let registry = TestCluster::start(1, 0);
    let mut staff = PanelUser::new(&registry, "staff");
    let mut findings = Vec::new();
    let mut expect = |command: &str, value: &str, expected: &str| {
        let arguments: Vec<_> =
            command.split(' ').map(|word| if word == "_" { value } else { word }).collect();
        let (is_done, output) = registry.try_admin(1, &arguments);
        if !is_done || !output.contains(expected) {
            findings.push(format!("{arguments:?}: {output}"));
        }
    };

    for name in ["Example.TEST.", "example[.]test", "hxxps://me@example[.]test:8443/a,b?c=d@other.test"] {
        for command in ["domain show _", "history domain _", "domain search _", "journal --object _"] {
            expect(command, name, if command.starts_with("history") { "alpha" } else { "example.test" });
        }
        let found = staff.client.get(&format!("/search?q={}", panel::server::percent_encode(name)));
        assert_eq!(found.location, "/domains/example.test", "{name}");
    }
    for command in ["tld show _", "tld export _", "history tld _", "domain list --tld _", "duty list --tld _"]
    {
        expect(command, ".example", "");
    }

    expect("billing account alpha eur --limit _", "1.000,50", "");
    expect("billing pay alpha _ --reference one", "250 EUR", "");
    expect("billing pay alpha _ --reference two", "eur 1.250,5", "");
    expect("billing accounts", "", "1500.50");
    expect("domain list --expires-from _", "2020-04-01 10:00", "example.test");
    expect(
        "domain update example.test --reason test --add-ds _",
        &format!("example.test. 60 IN DS 4711 13 2 {}", "AB".repeat(32)),
        "",
    );
    expect("domain show example.test", "", "4711 13 2");
    assert!(findings.is_empty(), "{}", findings.join("\n"));

    for amount in ["1.250 EUR", "250", "$250 EUR", "250 EUR USD"] {
        let output = registry.admin_refused(1, &["billing", "pay", "alpha", amount, "--reference", "three"]);
        assert!(output.contains("amount"), "{amount}: {output}");
    }
    assert_eq!(staff.client.get("/search?q=exam+registrar:alpha").location, "/domains/example.test");
    assert_eq!(staff.client.get("/search?q=exam+registrar:beta").location, "");
    imports_whole_ds_records(&registry);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn info_has_the_valid_form_of_an_imported_contact() {
    let registry = TestCluster::start(1, 0);
    let folder = tempfile::TempDir::new().unwrap();
    let contacts = "id,registrar,int_name,int_city,int_country,email,show\nshown,alpha,Shown,Delft,NL,a@example.com,email voice email\n";
    fs::write(folder.path().join("contacts.csv"), contacts).unwrap();
    let expiry = date_in_years(8);
    let domains =
        format!("name,registrar,expiry,registrant,admin,tech\nshown.test,alpha,{expiry},shown,shown,shown\n");
    fs::write(folder.path().join("domains.csv"), domains).unwrap();
    run(&registry, 1, "import run --reason test", &[folder.path().to_str().unwrap()]);

    let info = "<info><info xmlns=\"urn:ietf:params:xml:ns:contact-1.0\"><id>shown</id></info></info>";
    let response = registry.session(1, "alpha").command(info).unwrap().xml;
    assert_has(&response, &["flag=\"1\"><contact:voice/><contact:email/></contact:disclose>"]);
}

fn imports_whole_ds_records(registry: &TestCluster) {
    let folder = tempfile::TempDir::new().unwrap();
    let expiry = date_in_years(8);
    let rest = format!("alpha,{expiry},Signed.example. 60 IN DS 4711 13 2 ( {} )", "ab".repeat(32));
    let import = |name: &str| {
        fs::write(folder.path().join("domains.csv"), format!("name,registrar,expiry,ds\n{name},{rest}\n"))
            .unwrap();
        registry.try_admin(1, &["import", "run", "--reason", "test", folder.path().to_str().unwrap()])
    };

    let (is_done, output) = import("other.example");
    assert!(!is_done && output.contains("the record is for \"Signed.example.\""), "{output}");
    let (is_done, output) = import("signed.example");
    assert!(is_done, "{output}");
    assert!(run(registry, 1, "domain show signed.example", &[]).contains("4711 13 2 ABAB"));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_certificate_is_accepted_only_if_it_can_log_in() {
    if Command::new("openssl").arg("version").output().is_err() {
        return test_support::not_installed("openssl");
    }
    let registry = TestCluster::start(1, 0);
    let folder = tempfile::TempDir::new().unwrap();
    let openssl = |line: &str| {
        Command::new("openssl")
            .args(line.split(' '))
            .current_dir(folder.path())
            .stdin(Stdio::null())
            .output()
            .unwrap()
            .stdout
    };
    let file = folder.path().join("crt");
    let refusal = || {
        registry.admin_refused(1, &["registrar", "update", "beta", "--certificate", file.to_str().unwrap()])
    };
    let create =
        |key: &str| openssl(&format!("req -x509 -subj /CN=beta -nodes -keyout key -out crt -newkey {key}"));

    for key in [
        "rsa:2048",
        "ec -pkeyopt ec_paramgen_curve:P-256",
        "ec -pkeyopt ec_paramgen_curve:P-384",
        "ec -pkeyopt ec_paramgen_curve:P-521",
        "ed25519",
    ] {
        create(key);
        run(&registry, 1, "registrar update beta --certificate", &[file.to_str().unwrap()]);
        let private = openssl("pkcs8 -topk8 -nocrypt -in key -outform DER");
        Session::try_open_with(registry.at(1, 7700), &openssl("x509 -in crt -outform DER"), &private)
            .unwrap()
            .login("beta", "beta-secret");
    }
    for key in ["rsa:1024", "rsa-pss", "ec -pkeyopt ec_paramgen_curve:secp256k1", "ed448"] {
        create(key);
        assert!(refusal().contains("its key is not supported"), "{key}: {}", refusal());
    }
    create("ed25519 -addext 1.2.3.4=critical,ASN1:NULL");
    assert!(refusal().contains("critical extension"), "{}", refusal());

    let connect = format!("s_client -connect {} -cert crt -key key", registry.at(1, 7700));
    openssl(&connect);
    registry.wait_logged("handshake failed");

    // OpenSSL 3.0 writes version 1 here. Only its own client can present that.
    let login = "<login><clID>beta</clID><pw>beta-secret</pw><options><version>1.0</version><lang>en</lang></options>\
                 <svcs><objURI>urn:ietf:params:xml:ns:domain-1.0</objURI></svcs></login>";
    let frames = [login, "<logout/>"].map(|command| {
        let xml = format!("<epp xmlns=\"urn:ietf:params:xml:ns:epp-1.0\"><command>{command}</command></epp>");
        [u32::try_from(xml.len() + 4).unwrap().to_be_bytes().as_slice(), xml.as_bytes()].concat()
    });
    let input = folder.path().join("frames");
    fs::write(&input, frames.concat()).unwrap();
    for (key, protocol) in [("rsa:2048", "-tls1_2"), ("ed25519", "-tls1_3")] {
        openssl(&format!("req -subj /CN=b -nodes -keyout key -out csr -newkey {key}"));
        openssl("x509 -req -in csr -signkey key -out crt");
        run(&registry, 1, "registrar update beta --certificate", &[file.to_str().unwrap()]);
        let output = Command::new("timeout")
            .args(format!("60 openssl {connect} -quiet {protocol}").split(' '))
            .current_dir(folder.path())
            .stdin(fs::File::open(&input).unwrap())
            .output()
            .unwrap();
        assert!(String::from_utf8_lossy(&output.stdout).contains("code=\"1000\""), "{key}: {output:?}");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
#[should_panic(expected = r#"["billing", "acount", "alpha", "EUR"] failed at node 1"#)]
fn a_misspelt_command_fails_the_test() {
    TestCluster::start(1, 0).admin(1, &["billing", "acount", "alpha", "EUR"]);
}
