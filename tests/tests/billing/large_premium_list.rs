//! A premium list that is too long for one request of 1 MiB and for one command, on real processes.

use std::fs;
use tests::{
    admin_cli::{admin_args, plan_number},
    test_cluster::TestCluster,
};

const LABELS: usize = 20_500;

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_long_list_is_planned_approved_written_after_a_crash_and_exported() {
    let mut registry = TestCluster::start(1, 0);
    let dir = registry.data_dir.clone();
    let path = |name: &str| dir.join(name).display().to_string();
    for name in ["ada", "bob"] {
        admin_args(&registry, &["user", "add", name, "--role", "administrator", "--no-panel"]);
        admin_args(&registry, &["user", "certificate", "issue", name, "--config", &path("cluster.toml")]);
    }
    let list = String::from_iter((0..LABELS).map(|n| format!("premium-{n:040},gold\n")));
    assert!(list.len() > 1 << 20);
    fs::write(path("long.csv"), &list).unwrap();
    let price = |class| {
        format!(
            r#"{{ currency = "EUR", {class}create = "9.00", renew = "9.00", transfer = "9.00", restore = "9.00" }}"#
        )
    };
    let prices = format!("[{}, {}]", price(""), price("class = \"gold\", "));
    let policy =
        format!("zone = \"shop\"\npremium = \"long.csv\"\ncurrencies = [\"EUR\"]\nprice = {prices}\n");
    fs::write(path("long.toml"), policy).unwrap();

    let by = |name: &str, arguments: &[&str]| {
        registry.try_admin_remote(1, &dir.join(format!("admin-{name}")), arguments)
    };
    let plan = registry.admin_remote(1, &dir.join("admin-ada"), &["tld", "plan", &path("long.toml")]);
    for part in ["+20500 names", "and 20450 more; --json shows the first 20000", "Needed: a second user"] {
        assert!(plan.replace(',', "").contains(part) && plan.lines().count() < 80, "{part}: {plan}");
    }
    let number = plan_number(&plan);
    let (alone, output) = by("ada", &["tld", "apply", &path("long.toml"), "--plan", number]);
    assert!(!alone && output.contains("waits as approval 1"), "{output}");
    assert!(!by("ada", &["approval", "approve", "1"]).0 && !by("ada", &["tld", "show", "shop"]).0);
    let shown = registry.admin_remote(1, &dir.join("admin-bob"), &["approval", "show", "1"]);
    assert!(shown.replace(',', "").contains("+20500 names") && shown.contains("and 20450 more"), "{shown}");
    registry.admin_remote(1, &dir.join("admin-bob"), &["approval", "approve", "1"]);

    registry.kill_dev();
    registry.start_node(1);
    registry.wait_ready();
    admin_args(&registry, &["tld", "export", "shop", "--to", &path("")]);
    let exported = fs::read_to_string(path("shop-premium.csv")).unwrap();
    let rows = exported.lines().skip(1).map(|row| row.trim_end_matches([',', '\r']));
    assert!(rows.eq(list.lines()), "{}", &exported[..200]);
}
