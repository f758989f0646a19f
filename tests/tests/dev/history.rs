//! A new `dev` registry has a year of history, and only its bootstrap stamps commands with past times.

use registry::{DAY_MS, Timestamp};
use serde_json::Value;
use std::{
    collections::BTreeSet,
    process::Command,
    time::{SystemTime, UNIX_EPOCH},
};
use tests::{
    admin_cli::admin_json,
    name_servers::are_installed,
    test_cluster::{TestCluster, whois},
};

/// The distinct values of a field in a list.
fn values(list: &Value, field: &str) -> BTreeSet<String> {
    list.as_array().unwrap().iter().map(|item| item[field].as_str().unwrap().to_owned()).collect()
}

/// How long ago a domain was registered, by WHOIS.
fn age_ms(cluster: &TestCluster, name: &str) -> i64 {
    let response = whois(cluster.at(1, 7043), name).unwrap();
    let created = response.lines().find_map(|line| line.trim().strip_prefix("Creation Date: "));
    let created = created.and_then(Timestamp::parse).unwrap_or_else(|| panic!("{response}"));
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_millis() as i64 - created.0
}

fn assert_history_then_present(cluster: &TestCluster) {
    assert!(age_ms(cluster, "northwind.demo") > 365 * DAY_MS);
    cluster.session(1, "alpha").register("today.example");
    for name in ["example.test", "today.example"] {
        assert!((0..600_000).contains(&age_ms(cluster, name)), "{name}");
    }
    let invoices = admin_json(cluster, "billing invoices --limit 1000");
    assert!(values(&invoices, "month").len() >= 4 && values(&invoices, "registrar").len() == 5, "{invoices}");
}

/// Without `--incident`, no row raises the alarm for mass changes.
fn assert_no_alarm_in_the_ordinary_year(cluster: &TestCluster) {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_millis() as i64;
    let until = Timestamp(now - 3 * DAY_MS);
    let kinds = "name_servers,glue,host_name,statuses,delete";
    let found = admin_json(cluster, &format!("journal --kind {kinds} --limit 1000"));
    let rows = found["rows"].as_array().unwrap();
    assert!(rows.len() >= 20 && found["next"].is_null(), "{} rows", rows.len());
    assert!(rows.iter().all(|row| row["mass_change_since"].is_null()), "{found}");

    let then = admin_json(cluster, &format!("domain show northwind.demo --as-of {until}"));
    assert!(values(&then["fields"], "field").contains("expiry"), "{then}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn new_registry_has_a_year_of_history_and_a_short_first_screen() {
    let cluster = TestCluster::demo(1);
    assert_history_then_present(&cluster);
    assert_no_alarm_in_the_ordinary_year(&cluster);
    admin_json(&cluster, "billing reconcile");
    for command in ["domain_renew", "domain_transfer", "domain_delete", "bank_import"] {
        let rows = &admin_json(&cluster, &format!("journal --command {command} --limit 20"))["rows"];
        assert_eq!(rows.as_array().unwrap().len(), 20, "{command}");
    }
    let policy = cluster.admin(1, &["tld", "export", "town"]);
    assert!(policy.contains("transfer_contacts = \"copy\""), "the defaults of a new TLD:\n{policy}");
    cluster.wait_until("published zone", || {
        let zones = admin_json(&cluster, "zone status");
        zones.as_array().unwrap().iter().any(|zone| zone["delegations"].as_u64() > Some(1500))
    });
    let list = format!("backup list --config {}", cluster.data_dir.join("cluster.toml").display());
    cluster.wait_until("backup", || {
        let (succeeded, output) =
            cluster.try_admin(1, &list.split(' ').chain(["--json"]).collect::<Vec<_>>());
        succeeded && output.contains("digest")
    });
    let screen = cluster.log();
    assert!(screen.lines().count() <= 15 && screen.matches("/login/link?").count() == 2, "{screen}");
    assert!(!screen.contains("WARN") && !screen.contains("INFO"), "{screen}");
    assert!(!screen.contains("incomplete"), "{screen}");

    // as docs/how-to/escrow.md says
    let deposit = cluster.data_dir.join("deposit").display().to_string();
    admin_json(&cluster, &format!("export {deposit} --format deposit --tld test --reason test"));
    let report = cluster.admin_refused(1, &["rst", "run", "--deposit", &deposit, "--tld", "test"]);
    let failed: Vec<_> = report.lines().filter_map(|line| Some(line.split_once(" FAILED: ")?.0)).collect();
    assert_eq!(failed, ["rde-07", "rde-08", "rde-09", "rde-10", "rde-13"], "{report}");
    crate::disk::data_repair::assert_sound(&cluster);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn printed_commands_register_a_domain_and_find_it_in_the_zone() {
    if !are_installed(&["dig", "whois"]) {
        return;
    }
    let cluster = TestCluster::demo(1);
    let screen = cluster.log();
    let commands = screen.lines().skip_while(|line| !line.starts_with("Try ")).skip(1);
    let commands: Vec<_> = commands.take_while(|line| !line.is_empty()).collect();
    assert_eq!(commands.len(), 3, "{screen}");
    for command in commands {
        cluster.wait_until(command, || {
            let output = Command::new("/bin/sh").args(["-c", command]).output().unwrap();
            let text = String::from_utf8_lossy(&output.stdout).to_lowercase();
            output.status.success() && text.contains("tour.demo") && !text.contains("no match")
        });
    }
}

/// CI runs `new_registry_has_a_year_of_history_and_a_short_first_screen` and
/// `batches_flushes_and_crashes_change_nothing` instead.
#[test]
#[ignore = "full size: run with tests/run --full-size"]
fn full_size_three_voters_agree_on_the_history() {
    let cluster = TestCluster::demo(3);
    assert_history_then_present(&cluster);
    let (members, report) = cluster.equal_members(1);
    assert_eq!(members, 3, "{report}");
    crate::disk::data_repair::assert_sound(&cluster);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn existing_directory_gets_no_history() {
    let mut cluster = TestCluster::start(1, 0);
    cluster.stop();
    cluster.restart_as_demo();
    let tlds = values(&admin_json(&cluster, "tld list"), "name");
    assert_eq!(Vec::from_iter(tlds), ["example", "test"]);
    cluster.wait_logged("Ctrl-C");
    assert!(!cluster.log().contains("northwind"), "{}", cluster.log());
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn interrupted_history_is_reported() {
    let mut cluster = TestCluster::start(1, 0);
    cluster.stop();
    std::fs::write(cluster.data_dir.join("history-incomplete"), "").unwrap();
    cluster.restart_as_demo();
    cluster.wait_logged("Its history is incomplete");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn variables_of_dev_are_refused_from_another_parent() {
    let mut cluster = TestCluster::start(1, 0);
    cluster.stop();
    cluster.spawn_with(1, &[("NAMINGO_DEV_PARENT", &std::process::id().to_string())]);
    cluster.wait_logged("only the dev command sets this");
}
