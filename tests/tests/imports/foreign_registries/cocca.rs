//! Imports an export of CoCCA. The files in `cocca/` are made up, in the layout that getnamingo/registry-migration-cocca reads.

use super::{NOW, admin, assert_has, assert_row};
use std::{fs, path::Path};
use tempfile::TempDir;
use tests::test_cluster::TestCluster;

const FILES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/imports/foreign_registries/cocca");

#[test]
#[ignore = "system test: run with tests/run --all"]
fn imports_a_cocca_export() {
    let registry = TestCluster::start_with_fixed_clock(1, NOW);
    admin(&registry, "tld create moved --open");
    let folder = TempDir::new().unwrap();
    assert_data_loss_fails(&registry, folder.path());

    let (_, dry_run) = registry.try_admin(1, &["import", "dry-run", FILES, "--repair"]);
    let expected =
        ["CoCCA export", "the column Billing E-mail", "domain_status_excluded is serverHold", "new ROIDs"];
    assert_has(&dry_run, &expected);
    admin(&registry, &format!("import run {FILES} --repair --add-registrars --reason test"));
    admin(&registry, &format!("import compare {FILES} --repair --reason test"));
    let finished = admin(&registry, "import finish 1 --reason test");
    assert!(!finished.contains("billing account"), "a TLD without prices needs no accounts: {finished}");

    let copy = folder.path().join("copy");
    admin(&registry, &format!("export {} --tld moved --reason test", copy.display()));
    let domain = |name, parts: &[&str]| assert_row(&copy.join("domains.csv"), name, parts);
    let servers = "ns1.provider.moved ns.outside.invalid ns5.outside.invalid";
    let client = "clientDeleteProhibited clientTransferProhibited clientUpdateProhibited";
    let first = format!("2028-01-31T12:00:00.000Z,101-ZOE,101-ZOE,100-ADA 102-CY,,{servers},");
    domain("first.moved", &[&first, ",reef,reef,2020-01-31T12:00:00.000Z", &format!(",{client},")]);
    domain("provider.moved", &["100-ADA,100-ADA,102-CY,102-CY", client, "serverUpdateProhibited"]);
    domain("bare.moved", &["2028-06-30T00:00:00.000Z", ",inactive,"]);
    domain("excluded.moved", &["serverDeleteProhibited serverHold serverTransferProhibited"]);
    domain("deleted.moved", &["redemptionPeriod until 2027-03-31T12:00:00.000Z"]);
    domain("purging.moved", &["pendingDelete until 2027-03-06T12:00:00.000Z"]);

    let contact = |id, parts: &[&str]| assert_row(&copy.join("contacts.csv"), id, parts);
    let ada = r#"Ada Probe,"Probe ""Shop"", Ltd",2 Hill Road,Floor 3,,Curepipe,Plaines Wilhems,74401,MU,"#;
    contact("100-ADA", &[ada, "+230.5550102,,+230.5550103,,ada@mail.example", ",island,"]);
    contact("101-ZOE", &[",,,,,,,,,,Zoé Probe,,3 Rue Pré,,,Mahébourg,,,MU,", ",reef,"]);
    contact("102-CY", &["+230.5550104"]);
    assert_row(&copy.join("hosts.csv"), "ns1.provider.moved", &["192.0.2.53 2001:db8::53", ",island,"]);
    assert_row(
        &copy.join("registrars.csv"),
        "island",
        &["\"Island Names, Ltd\"", "+230.5550100", "info@island.example"],
    );
}

fn assert_data_loss_fails(registry: &TestCluster, folder: &Path) {
    let domains = "name,registrar_id,expiry_date,NameServer_1,key_tag\nsigned.moved,alpha,2028-01-01,,4711\n";
    fs::write(folder.join("Domains.csv"), domains).unwrap();
    let output = registry.admin_refused(1, &["import", "dry-run", folder.to_str().unwrap()]);
    assert_has(&output, &["values in the column \"key_tag\"", "Domains.csv:2"]);
    assert!(!output.contains("Everything can"), "{output}");
}
