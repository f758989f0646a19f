//! Brings a registry into the situations that the guides for routine jobs show, and compares their samples.

use super::guides::{Step, shown};
use std::{fs, path::Path, process::Command};
use tests::{
    admin_cli::{admin, admin_args, admin_json},
    process::printed,
    test_cluster::{TestCluster, program},
};

const START: &str = "2027-03-01T12:00:00Z";
const DNS: (&str, &str) = ("dns", "{ servers = [\"ns.example.net\"] }");

/// The reader's working directory.
fn home(registry: &TestCluster) -> &Path {
    registry.data_dir.parent().unwrap()
}

/// Runs a command as it is typed. The guides use the default data directory, so it is removed from the output.
#[must_use]
fn type_in(registry: &TestCluster, command: &str) -> (bool, String) {
    let arguments = command.strip_prefix("namingo-admin ").unwrap();
    let ran = Command::new("sh")
        .args(["-c", &format!("\"$0\" {arguments}")])
        .arg(program("namingo-admin"))
        .env("NAMINGO_DATA_DIR", &registry.data_dir)
        .current_dir(home(registry))
        .output()
        .unwrap();
    let option = format!(" --data-dir {}", registry.data_dir.display());
    (ran.status.success(), printed(&ran).replace(&option, ""))
}

#[track_caller]
fn run(registry: &TestCluster, command: &str) -> String {
    let (is_done, output) = type_in(registry, command);
    assert!(is_done, "$ {command}\n{output}");
    output
}

fn check(registry: &TestCluster, step: &Step) {
    step.check(&run(registry, &step.command));
}

fn wait_for(registry: &TestCluster, step: &Step) {
    step.repeat(|| type_in(registry, &step.command));
}

/// One line for each of the old registry's 30 domains: its label, and then `rest`.
fn shops(rest: &str) -> String {
    let lines: Vec<String> = (1..=30).map(|number| format!("shop{number}{rest}\n")).collect();
    lines.concat()
}

fn write_export(dir: &Path, more_domains: &str) {
    let rows = shops(".example,omega,2028-01-01,ns.example.net");
    let domains = format!("name,registrar,expiry,name_servers\n{rows}{more_domains}");
    fs::create_dir_all(dir).unwrap();
    fs::write(dir.join("registrars.csv"), "id,name\nomega,Omega\n").unwrap();
    fs::write(dir.join("hosts.csv"), "name,registrar\nns.example.net,omega\n").unwrap();
    fs::write(dir.join("domains.csv"), domains).unwrap();
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn findings_a_role_and_a_plan_look_as_in_the_guides() {
    let registry = TestCluster::start_with_fixed_clock(1, START);
    let [doctor] = shown("doctor.md", "Check that the registry is ready");
    wait_for(&registry, &doctor);

    let [role] = shown("users.md", "Add or change a role");
    admin(&registry, "role set billing-desk --permission account.read registrar.read --reason test");
    check(&registry, &role);

    let [plan] = shown("policy.md", "Export, plan and apply");
    let policy = admin(&registry, "tld export example")
        .replace("redemption_days = 30", "redemption_days = 10")
        .replace("lock_after_create_days = 0", "lock_after_create_days = 60");
    fs::write(home(&registry).join("example.toml"), policy).unwrap();
    check(&registry, &plan);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn draft_invoices_and_a_bank_statement_look_as_in_the_guides() {
    let registry = TestCluster::start_with_fixed_clock(1, START);
    admin(
        &registry,
        "billing seller --name Registry --street Quay --city Amsterdam --country NL --vat-id NL001234567B01 \
         --rate 2027-01-01=21 --bank-account EUR=NL91ABNA0417164300 --bic ABNANL2A --invoice-day 0",
    );
    admin(&registry, "registrar create delta --name Delta");
    for registrar in ["alpha", "delta"] {
        admin(&registry, &format!("billing account {registrar} EUR --limit 500.00"));
        admin_args(&registry, &["billing", "adjust", registrar, "-100.00 EUR", "--reason", "fee"]);
    }
    admin(&registry, "clock advance 35d");
    let [draft] = shown("billing.md", "Close a month");
    wait_for(&registry, &draft);

    let [dry_run, unassigned] = shown("payments.md", "Import a bank statement");
    fs::write(home(&registry).join("statement.xml"), include_str!("statement.xml")).unwrap();
    check(&registry, &dry_run);
    run(&registry, "namingo-admin billing import statement.xml");
    check(&registry, &unassigned);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn an_import_and_its_zone_look_as_in_the_guides() {
    let registry = TestCluster::start_with_fixed_clock(1, START);
    let [dry_run, comparison] = shown("import-export.md", "Import");
    let files = home(&registry).join("files");
    write_export(&files, "cafe.example,omega,2028-01-01,ns.lost.example.net\n");
    let (is_clean, output) = type_in(&registry, &dry_run.command);
    assert!(!is_clean, "{output}");
    dry_run.check(&output);
    write_export(&files, "");
    run(&registry, "namingo-admin import run files --add-registrars --reason test");
    check(&registry, &comparison);
    admin(&registry, "import finish 1 --reason test");

    let wait_for_delegations = |count: u64| {
        registry.wait_until(&format!("the zone has {count} delegations"), || {
            admin_json(&registry, "zone status")[0]["delegations"] == count
        });
    };
    let [silent] = shown("dns.md", "Publish a zone");
    registry.set_policy("example", &[DNS]);
    registry.provider("quay", &[registry.ports.at(7600)], &[]);
    wait_for_delegations(30);
    wait_for(&registry, &silent);

    let [held] = shown("dns.md", "Mass removals");
    for number in 1..=12 {
        admin(&registry, &format!("domain hold shop{number}.example --reason test"));
        // A slow node could otherwise withhold allowed removals together with the eleventh.
        if number == 10 {
            wait_for_delegations(20);
        }
    }
    wait_for(&registry, &held);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_move_stops_at_a_missing_delegation_as_in_the_guide() {
    let registry = TestCluster::start_with_fixed_clock(1, START);
    registry.set_policy("example", &[DNS]);
    write_export(&home(&registry).join("export"), "");
    let apex = "$TTL 3600\n@ SOA old. old. 2026010101 1 1 1 1\n@ NS old.\n";
    let zone = format!("{apex}cafe NS ns.example.net.\n{}", shops(" NS ns.example.net."));
    fs::write(home(&registry).join("example.zone"), zone).unwrap();

    run(&registry, "namingo-admin move start export --zone-file example=example.zone --reason takeover");
    let [stopped] = shown("cut-over.md", "The steps");
    wait_for(&registry, &stopped);
}
