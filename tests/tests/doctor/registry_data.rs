//! One voter: its imports, backups, escrow and registrars, accepted findings, the alert and the bundle.

use super::{apply_remedy, doctor, expect};
use crate::{alerts::prometheus_harness::Prometheus, dnssec::servers::run, escrow};
use serde_json::Value;
use std::fs;
use tests::{
    admin_cli::{admin, apply_policy},
    epp_session::Session,
    escrow_agent::EscrowAgent,
    test_cluster::TestCluster,
    text::{assert_has, assert_lacks},
};

const PRICES: &str = "[{ currency = \"DKK\", create = \"75.00\", renew = \"75.00\", transfer = \"75.00\", restore = \"75.00\" }]";

#[track_caller]
fn assert_refused(registry: &TestCluster, command: &str, words: &str) {
    let output = registry.admin_refused(1, &command.split(' ').collect::<Vec<_>>());
    assert!(output.contains(words), "{command}: {output}");
}

fn log_in(registry: &TestCluster, registrar: &str, password: &str) -> Session {
    let mut session = Session::open(registry.at(1, 7700));
    session.login(registrar, password);
    session
}

/// Creates `xx` with prices, and imports a domain of the registrar `omega`.
fn import(registry: &TestCluster) {
    let dir = registry.data_dir.with_file_name("files");
    let policy = registry.data_dir.with_file_name("xx.toml");
    fs::write(
        &policy,
        format!("zone = \"xx\"\ndata = \"minimum\"\ncurrencies = [\"DKK\"]\nprice = {PRICES}\n"),
    )
    .unwrap();
    apply_policy(registry, &policy);

    fs::create_dir(&dir).unwrap();
    fs::write(dir.join("domains.csv"), "name,registrar,created,expiry\nold.xx,omega,2019-01-01,2028-01-01\n")
        .unwrap();
    fs::write(dir.join("registrars.csv"), "id,name\nomega,Omega\n").unwrap();
    let import = format!("import run {} --add-registrars --reason test", dir.display());
    admin(registry, &import);

    // This leaves the state of a program that was killed before it reported its last batch.
    let failed = r#"{"import": 1, "step": "import", "result": "failed"}"#;
    let request = [
        "-fsS",
        "--noproxy",
        "*",
        "--unix-socket",
        "node-1/admin.sock",
        "--json",
        failed,
        "http://localhost/v1/import/step",
    ];
    run(&registry.data_dir, "curl", &request);
    expect(registry, &["failure imports:1: repeat `import run`"]);
    assert_refused(registry, "import finish 1 --reason early", "is interrupted");
    admin(registry, &import);
    assert_refused(registry, "import finish 1 --reason early", "comparison_required");

    apply_remedy(registry, "failure imports:1: comparison", &[("FILES", dir.to_str().unwrap())]);
    apply_remedy(registry, "failure imports:1: is open", &[]);
    expect(registry, &["ok imports"]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn findings_about_imports_and_users_go_with_their_remedies() {
    let registry = TestCluster::start_with_fixed_clock(1, "2026-03-01T12:00:00Z");
    import(&registry);

    // Neither a change of the registrar nor an account in another currency is a remedy.
    admin(&registry, "registrar update omega --max-sessions 5");
    registry.admin(1, &["billing", "account", "alpha", "EUR"]);
    apply_remedy(&registry, "failure account:alpha/DKK", &[]);
    apply_remedy(&registry, "warning account:alpha/DKK", &[("AMOUNT", "100.00")]);
    expect(&registry, &["failure credentials:omega", "no account:omega/DKK", "no login:omega"]);
    let onboarded = apply_remedy(&registry, "failure credentials:omega", &[]);
    expect(
        &registry,
        &["no account:alpha/DKK", "ok credentials", "warning account:omega/DKK", "warning login:omega"],
    );
    log_in(&registry, "omega", onboarded.split("only now: ").nth(1).unwrap().lines().next().unwrap());
    expect(&registry, &["no login:omega"]);

    assert!(admin(&registry, "registrar onboard omega").starts_with("Already up to date"));
    assert_refused(&registry, "registrar onboard omega --allow-from 192.0.2.0/24", "has logged in already");
    assert_refused(&registry, "registrar onboard delta", "needs a name");
    assert_refused(
        &registry,
        "registrar onboard delta --name Delta --currency CHF",
        "no TLD has prices in CHF",
    );
    assert_refused(
        &registry,
        "registrar onboard delta --name Delta --user omega-owner",
        "it is not available",
    );
    let onboard =
        "registrar onboard delta --name Delta --email ops@delta.example --currency dkk --limit 75.00 --json";
    let delta: Value = serde_json::from_str(&admin(&registry, onboard)).unwrap();
    assert!(delta["invitation"]["path"].is_string(), "{delta}");
    let mut session = log_in(&registry, "delta", delta["password"].as_str().unwrap());
    assert_eq!(["one.xx", "two.xx"].map(|name| session.create(name).unwrap().code), [1000, 2104]);

    let contact = "contact create role-1 --registrar delta --name Hostmaster --street Quay --city Tórshavn --email role@delta.example --reason test --country";
    assert_refused(&registry, &format!("{contact} Faroes"), "country");
    admin(&registry, &format!("{contact} fo"));
    assert!(admin(&registry, "contact show role-1 --reason test").contains("Tórshavn, FO"));
    admin(&registry, "tld create yy --open");
    admin(&registry, "domain create first.yy --registrar delta --registrant role-1 --reason test");

    let users: Vec<Value> = serde_json::from_str(&admin(&registry, "user list --json")).unwrap();
    for user in users.iter().filter(|user| user["role"] == "administrator" && user["name"] != "operator") {
        admin(&registry, &format!("user remove {}", user["name"].as_str().unwrap()));
    }
    admin(&registry, "user invite absent --role administrator");
    apply_remedy(&registry, "warning administrators", &[("NAME", "second")]);
    expect(&registry, &["ok administrators", "ok approval"]);

    admin(&registry, "approval settings --registrar-access false");
    apply_remedy(&registry, "warning approval", &[]);
    expect(&registry, &["ok approval"]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn findings_about_growth_go_with_their_remedies() {
    let registry = TestCluster::start_with_fixed_clock(1, "2026-03-01T12:00:00Z");
    let contact =
        "contact create role-1 --registrar alpha --name Hostmaster --street Quay --city Riga --country LV";
    admin(&registry, &format!("{contact} --email role@alpha.example --reason test"));
    admin(&registry, "clock advance 29d");
    expect(&registry, &["ok retention", "ok poll"]);

    admin(&registry, "clock advance 2d");
    expect(&registry, &["warning poll:alpha: the oldest from 2026-03-01"]);
    apply_remedy(&registry, "warning retention:contacts", &[]);
    let mut session = registry.session(1, "alpha");
    loop {
        let response = session.command("<poll op=\"req\"/>").unwrap();
        let Some((_, rest)) = response.xml.split_once("<msgQ ") else { break };
        let id = rest.split("id=\"").nth(1).unwrap().split('"').next().unwrap();
        session.expect(&format!("<poll op=\"ack\" msgID=\"{id}\"/>"), 1000);
    }
    expect(&registry, &["no retention:contacts", "no poll:alpha"]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn escrow_includes_the_zones_inside_a_tld() {
    let Some(agent) = EscrowAgent::start("future-default") else { return };
    let registry = TestCluster::start(1, 0);
    admin(&registry, "tld create com.example --open --minimum-data");
    expect(&registry, &["warning escrow:example: duty set escrow example"]);

    escrow::set_destination(&registry, &agent, "escrow example");
    expect(&registry, &["no escrow:example", "no escrow:com.example"]);

    admin(&registry, "tld create org.example --open --minimum-data");
    registry.wait_until("a later TLD is deposited too", || {
        registry.try_admin(1, &["duty", "show", "deposit", "org.example"]).1.contains("delivered")
    });
    assert_refused(&registry, "duty remove escrow org.example --reason test", "uses that of example");

    agent.change_host_key();
    admin(&registry, "duty resend deposit example --reason test");
    expect(&registry, &["failure escrow:example"]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn accepted_findings_stay_listed_and_quiet_until_they_change() {
    let registry = TestCluster::start(1, 0);
    admin(&registry, "registrar onboard delta --name Delta");
    expect(&registry, &["ok clocks", "warning login:delta"]);
    assert_refused(&registry, "doctor", "FAILURE   backup\n");
    assert_refused(&registry, "doctor accept clocks --reason test", "no finding clocks");
    assert_refused(&registry, "doctor accept backup --reason=", "a reason is required");
    assert_refused(&registry, "doctor reopen backup", "accepted finding backup");
    let prometheus = Prometheus::watch(&registry);
    prometheus.iter().for_each(|prometheus| prometheus.wait_firing("DoctorFindings"));

    for finding in doctor(&registry).unwrap().findings.iter().filter(|finding| finding.is_open()) {
        admin(&registry, &format!("doctor accept {} --reason only-a-trial", finding.id));
    }
    let text = admin(&registry, "doctor");
    assert_has(&text, &["accepted  backup\n", "only-a-trial"]);
    assert_lacks(&text, &["All checks"]);
    prometheus.iter().for_each(|prometheus| prometheus.wait_resolved("DoctorFindings"));

    // One finding goes and comes back, one changes, and one is reopened.
    admin(&registry, "registrar suspend delta");
    expect(&registry, &["no login:delta"]);
    admin(&registry, "registrar resume delta");
    registry.set_policy("example", &[("dns", "{ servers = [\"a.nic.example 192.0.2.1\"] }")]);
    admin(&registry, "doctor reopen backup");
    expect(&registry, &["warning login:delta", "failure serials:example", "failure backup", "accepted mail"]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_bundle_has_no_secrets_and_an_archive_that_ended_is_reported() {
    let mut registry = TestCluster::start_with_fixed_clock(1, "2026-03-01T12:00:00Z");
    assert!(registry.stop());
    let closed = registry.at(1, 7999);
    let sections = format!(
        "[backup]\nto = \"backups\"\n[mail]\nserver = \"127.0.0.1\"\nport = {}\ntls = \"none\"\nfrom = \"canary@registry.example\"\n\
         pages = \"https://localhost/\"\n[feed.list]\nurl = \"http://{closed}/?key=canary\"\ncategory = \"spam\"\n[repository]",
        closed.port()
    );
    registry.configure("[repository]", &sections);
    registry.restart(1, 0);
    admin(
        &registry,
        "registrar onboard delta --name Delta --user canary --email canary@delta.example --password canary-secret",
    );
    admin(&registry, "doctor accept login:delta --reason canary");
    expect(&registry, &["ok backup"]);

    // The registry's clock stands in the past, so its archive seems to have ended long ago. The node knows better.
    assert!(!admin(&registry, "backup verify").contains("WARNING"));
    let copy = registry.data_dir.join("backups");
    assert!(!admin(&registry, &format!("backup verify --from {}", copy.display())).contains("WARNING"));

    let bundle = format!("doctor --bundle {}/bundle", registry.data_dir.display());
    assert!(!admin(&registry, &bundle).contains("left out"));
    assert_refused(&registry, &bundle, "exists");
    let content = run(&registry.data_dir, "tar", &["-xOf", "bundle"]);
    assert!(
        ["login:delta", "feed.list.url", "backup-log", "voter"].iter().all(|it| content.contains(it)),
        "{content}"
    );
    assert!(!content.contains("canary") && !content.contains("PRIVATE"), "{content}");

    assert!(registry.stop());
    assert!(admin(&registry, &format!("{bundle}-2")).contains("doctor.json is left out"));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_finding_about_a_shared_unix_user_goes_with_its_remedies() {
    let registry = TestCluster::start(1, 0);
    admin(&registry, "role set bounces --permission cluster.operate --reason test");
    admin(&registry, "user add mailer --role operator --no-panel");
    admin(&registry, "user unix-user add mailer nobody");

    apply_remedy(&registry, "warning programs:mailer: can do more than report", &[("TEXT", "test")]);
    apply_remedy(&registry, "warning programs:mailer: give it the role", &[]);
    expect(&registry, &["ok programs"]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_finding_about_a_password_alone_goes_with_its_remedy() {
    let registry = TestCluster::start(1, 0);
    for registrar in ["alpha", "beta", "gamma"] {
        apply_remedy(&registry, &format!("warning password-only:{registrar}"), &[("NETWORK", "127.0.0.0/8")]);
    }
    expect(&registry, &["ok password-only"]);
}
