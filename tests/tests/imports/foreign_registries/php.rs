//! Runs `packaging/from-php-namingo` against a real MariaDB, and imports what it writes.

use super::{NOW, admin, assert_has, assert_row, mariadb_server::MariaDb};
use serde_json::{Value, json};
use std::{env, fs, os::unix::fs::PermissionsExt, path::Path, process::Command};
use tempfile::TempDir;
use tests::{
    admin_cli::apply_policy,
    test_cluster::{TestCluster, das, http, program, whois},
};

const DOMAIN: &str = "xmlns:domain=\"urn:ietf:params:xml:ns:domain-1.0\"";
const CONTACT: &str = "xmlns:contact=\"urn:ietf:params:xml:ns:contact-1.0\"";

/// Returns whether the script succeeded, and its output.
#[must_use]
fn export(database: &MariaDb, folder: &Path, options: &[&str]) -> (bool, String) {
    let mut script = Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../packaging/from-php-namingo"));
    let (options, suffix): (Vec<&str>, Vec<&str>) =
        options.iter().partition(|option| option.starts_with('-'));
    let output = script.arg(folder).args(suffix).args(database.options()).args(options).output().unwrap();
    (output.status.success(), String::from_utf8([output.stdout, output.stderr].concat()).unwrap())
}

fn read(path: impl AsRef<Path>) -> String {
    fs::read_to_string(path).unwrap()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn imports_from_the_php_version() {
    let Some(database) = MariaDb::start() else { return };
    database.sql(include_str!("php_tables.sql"));
    database.sql(include_str!("php_rows.sql"));
    let folder = TempDir::new().unwrap();
    let files = folder.path().join("files");
    let (done, output) = export(&database, &files, &["XX"]);
    assert!(done, "{output}");
    assert_eq!(files.metadata().unwrap().permissions().mode() & 0o777, 0o700);
    let report = read(files.join("report.txt"));
    assert!(output.contains(&report), "{output}");
    assert_report_lists_losses(&report);

    let registry = TestCluster::start_with_fixed_clock(1, NOW);
    apply_policy(&registry, &files.join("moved.toml"));
    admin(&registry, &format!("import run {} --add-registrars --reason test", files.display()));
    admin(&registry, &format!("import compare {} --reason test", files.display()));
    admin(&registry, "import finish 1 --reason test");
    registrars_keep_their_data_and_access_rules(&registry, &files);
    domains_keep_their_values(&registry, folder.path());
    assert_authinfo_hash_authorizes_no_transfer(&registry, &database);

    keys_and_periods_follow_the_options(&database, folder.path());
    other_databases_work_or_leave_no_files(&database, folder.path());
}

fn assert_report_lists_losses(report: &str) {
    let subjects: Vec<_> = report.lines().map(|line| line.split(" row").next().unwrap()).collect();
    assert_eq!(
        subjects,
        [
            "lost: domain.idnlang, 1",
            "lost: domain_tld.idn_table, 1",
            "lost: poll, 1",
            "lost: registrar.accountBalance, 1",
            "lost: registrar.prefix, 2",
            "lost: registrar.pw, 2",
            "lost: registrar_contact.email, 3",
            "lost: registrar_contact.first_name, 3",
            "lost: registrar_contact.last_name, 3",
            "lost: domain.registry_lock, 3",
            "lost: domain_notes, 2",
            "lost: settings, 1",
            "lost: domain_authInfo, 1",
            "lost: contact_authInfo, 1",
            "lost: secdns.pubkey, 1",
            "lost: registrar.abuse_phone, 1",
            "lost: registrar_contact, 1",
            "lost: registrar_contact, 1",
            "check: registrar, 1",
            "lost: domain_restore_price, 1",
            "lost: premium_domain_pricing, 1",
            "check: premium_domain_pricing, 1",
            "check: the ROID suffix is RXX, as in the table settings, not XX",
            "lost: the databases registryTransaction and registryAudit, which are logs",
            "changed: contacts.csv, 1",
        ],
        "{report}"
    );
    assert_has(
        report,
        &["registry_lock, 3 rows: UNKNOWN", "before a transfer (hashed.moved)", "(plainreg: 0)"],
    );
}

fn registrars_keep_their_data_and_access_rules(registry: &TestCluster, files: &Path) {
    let path =
        format!("{}:{}", program("namingo-admin").parent().unwrap().display(), env::var("PATH").unwrap());
    let mut script = Command::new("sh");
    script.arg(files.join("registrars.sh")).arg("--data-dir").arg(&registry.data_dir).env("PATH", path);
    let output = script.output().unwrap();
    assert!(output.status.success(), "{output:?}");

    let show =
        |id: &str| serde_json::from_str::<Value>(&admin(registry, &format!("--json registrar show {id}")));
    let old = show("oldreg").unwrap();
    assert_eq!(old["name"], "Old \"Names\", Ltd");
    assert_eq!(old["phone"], "+371.5550002");
    let address = json!({
        "street": ["1 Harbour Road"], "city": "Riga", "state": null, "postal_code": "LV-1050", "country": "LV"
    });
    assert_eq!(old["address"], address);
    assert_eq!(old["allow_from"], json!(["192.0.2.0/24", "2001:db8::7/128"]));
    assert_eq!(old["certificates"][0]["fingerprint"], "ab".repeat(32));
    assert_eq!(show("plainreg").unwrap()["rdap_url"], "https://rdap.plain.example/v1/");

    let public = whois(registry.at(1, 7043), "clear.moved").unwrap();
    assert_has(&public, &["Registrar Abuse Contact Phone: +371.5550001", "D2-RXX"]);
    let (_, rdap) = http(registry.at(1, 7080), "GET", "/domain/clear.moved").unwrap();
    assert_has(&rdap, &["https://rdap.old.example/domain/clear.moved"]);
}

fn domains_keep_their_values(registry: &TestCluster, folder: &Path) {
    let copy = folder.join("copy");
    admin(registry, &format!("export {} --tld moved --reason test", copy.display()));
    let check = |file: &str, name: &str, parts: &[&str]| assert_row(&copy.join(file), name, parts);
    let ds = format!("4711 13 2 {}", "A5".repeat(32));
    let links = "c-open,c-private,c-open c-private,c-open,ns.outside.invalid ns1.clear.moved";
    for (name, parts) in [
        ("clear.moved", &[links, &ds, ",standard,", "D2-RXX,oldreg,plainreg,2020-01-01T"][..]),
        ("keyed.moved", &["3613 15 2 5A415E816045ABD275BB197DD424047EEA528F5647457D3809CB65FA0506BEF9"]),
        ("rich.moved", &[",gold-tier,", "clientHold serverDeleteProhibited"]),
        ("auto.moved", &["autoRenewPeriod until 2027-04-06T00:00:00.000Z, 1 years"]),
        ("renewed.moved", &["renewPeriod until 2027-03-04T00:00:00.000Z, 2 years"]),
        (
            "arrived.moved",
            &["transferPeriod until 2027-03-04T00:00:00.000Z, 0 years", "clientApproved,oldreg"],
        ),
        ("deleted.moved", &["redemptionPeriod until 2027-03-27T00:00:00.000Z"]),
        (
            "leaving.moved",
            &["pending,plainreg,2027-02-28T00:00:00.000Z,oldreg,2027-03-05T00:00:00.000Z,2029-01-01T"],
        ),
    ] {
        check("domains.csv", name, parts);
    }
    let private = [
        "Eve O'Probe,,2 Hill \\ Road Floor 3,",
        "Ēve Probe,Māja",
        "+371.5550003,12",
        "personal,010190-12345",
        ",,name_int addr_int org_loc email,natural",
        "C1-RXX",
        "2019-02-03T04:05:06.789Z",
    ];
    check("contacts.csv", "c-private", &private);
    check("hosts.csv", "ns1.clear.moved", &["192.0.2.53 2001:db8::53", "H1-RXX", "clientUpdateProhibited"]);
    check("reserved.csv", "king.moved", &["king.moved,reserved,gold-tier"]);
    check("reserved.csv", "free-gold.moved", &["free-gold.moved,,gold-tier"]);
    check("reserved.csv", "label.moved", &["label.moved,,premium-2"]);
    assert_eq!(das(registry.at(1, 7044), &["army.moved".into()]).unwrap(), ["reserved"]);
    let policy = admin(registry, "tld export moved");
    let gold = policy.lines().find(|row| row.contains("\"gold-tier\"")).unwrap();
    assert_has(gold, &["create = { 1 = \"500.00\"", "2 = \"500.00\""]);
    assert_has(&policy, &["create = { 1 = \"8.00\"", "2 = \"15.00\"", "restore = \"45.00\""]);
}

fn assert_authinfo_hash_authorizes_no_transfer(registry: &TestCluster, database: &MariaDb) {
    admin(registry, "billing account beta EUR --limit 100.00");
    let hash = database.sql("SELECT authinfo FROM registry.domain_authInfo WHERE domain_id = 1");
    assert!(hash.starts_with("sha256$"), "{hash}");
    let mut beta = registry.session(1, "beta");
    let mut request =
        |object: &str| beta.command(&format!("<transfer op=\"request\">{object}</transfer>")).unwrap();
    let domain = |name: &str, code: &str| {
        format!(
            "<domain:transfer {DOMAIN}><domain:name>{name}</domain:name>\
             <domain:authInfo><domain:pw>{code}</domain:pw></domain:authInfo></domain:transfer>"
        )
    };
    let contact = format!(
        "<contact:transfer {CONTACT}><contact:id>c-private</contact:id>\
         <contact:authInfo><contact:pw>{hash}</contact:pw></contact:authInfo></contact:transfer>"
    );
    assert_eq!(request(&domain("hashed.moved", &hash)).code, 2202);
    assert_eq!(request(&contact).code, 2202);
    assert_eq!(request(&domain("clear.moved", "Hk2!IFF9o6+ymYzf")).code, 1001);
}

fn keys_and_periods_follow_the_options(database: &MariaDb, folder: &Path) {
    let files = folder.join("keys");
    let (done, output) = export(database, &files, &["--keys", "--autoRenewPeriodDays=30"]);
    assert!(done, "{output}");
    assert_has(
        &output,
        &["DS records without a key; a TLD that takes keys refuses these domains (clear.moved)"],
    );
    assert_has(&read(files.join("moved.toml")), &["dnssec = \"key\"", "auto_renew_grace_days = 30"]);
    let key = "\"\",\"257 3 15 l02Woi0iS8Aa25FQkUd9RMzZHJpBoRQwAQEX1SxZJA4=\"";
    assert_has(&read(files.join("domains.csv")), &[key, "4711 13 2 ", "autoRenewPeriod until 2027-03-22T"]);
}

fn other_databases_work_or_leave_no_files(database: &MariaDb, folder: &Path) {
    let fails = |options: &[&str], message: &str| {
        let (done, output) = export(database, &folder.join("failed"), options);
        assert!(!done && !folder.join("failed").exists(), "{output}");
        assert_has(&output, &[message]);
    };
    fails(&["--addPeriodDays=five"], "give a number of days");
    fails(&["--database=absent"], "Unknown database 'absent'");
    let (done, output) = export(database, &folder.join("files"), &[]);
    assert!(!done && folder.join("files/domains.csv").exists(), "{output}");

    // an older version, and a network that the shell would take for a command
    database.sql(
        "USE registry; ALTER TABLE registrar DROP ssl_fingerprint; DELETE FROM settings WHERE name = 'handle';
         INSERT INTO registrar_whitelist (registrar_id, addr) VALUES (12, '''$(echo a)')",
    );
    fails(&[], "Give the ROID suffix");
    let (done, output) = export(database, &folder.join("older"), &["XX"]);
    assert!(done, "{output}");
    assert_has(&read(folder.join("older/domains.csv")), &["\"D1-XX\""]);
    let commands = read(folder.join("older/registrars.sh"));
    assert_has(&commands, &[r#"--allow-from=''"'"'$(echo a)' -- 'plainreg'"#]);
    assert!(!commands.contains("--add-certificate"), "{commands}");

    // the last query fails, after the other files were written
    database.sql("DROP TABLE registry.domain_status");
    fails(&["XX"], "domain_status");
}
