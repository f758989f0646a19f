//! What passes from production to a sandbox, and what never does.

use super::{admin, assert_has, trigger};
use std::{fs, process::Command};
use tests::{
    admin_cli::apply_policy,
    mail_server::{MailServer, header},
    test_cluster::{TestCluster, http, program, whois},
};

const POLICY: &str = r#"
zone = "shop"
currencies = ["EUR"]
registrars = ["alpha", "delta"]
price = [
  { currency = "EUR", create = "12.00", renew = "9.50", transfer = "9.50", restore = "60.00" },
  { currency = "EUR", registrar = "delta", create = "3.00" },
]
promotion = [{ name = "own", from = 2020-01-01T00:00:00Z, until = 2999-01-01T00:00:00Z, percent = 50, registrars = ["delta"] }]
dns = { servers = ["ns1.nic.shop 192.0.2.53", "ns2.nic.shop 192.0.2.54"] }
"#;

/// Returns the plan.
fn apply(registry: &TestCluster, policy: &str) -> String {
    let file = registry.data_dir.join("shop.toml");
    fs::write(&file, policy).unwrap();
    apply_policy(registry, &file)
}

fn price(sandbox: &TestCluster, name: &str) -> String {
    let response = sandbox.session(1, "alpha").create(name).unwrap();
    response.text("fee").unwrap_or(&response.xml).to_owned()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_sandbox_takes_the_policy_of_production_and_neither_becomes_the_other() {
    let mut production = TestCluster::start(1, 0);
    let mut sandbox = TestCluster::sandbox(1);
    admin(&production, "registrar create delta --name Delta");
    assert!(!apply(&production, POLICY).contains("is skipped"));

    let export = admin(&production, "tld export shop");
    let plan = Vec::from_iter(apply(&sandbox, &export).split_whitespace()).join(" ");
    assert_has(&plan, "dns is skipped");
    assert_has(&plan, "are skipped: delta.");
    assert!(!admin(&sandbox, "tld export shop").contains("ns1.nic.shop"));
    assert_eq!(price(&sandbox, "a.shop"), "12.00");
    apply(&sandbox, &export.replace("12.00", "20.00"));
    assert_eq!(price(&sandbox, "b.shop"), "20.00");

    for (registry, is_sandbox) in [(&production, false), (&sandbox, true)] {
        let rdap = http(registry.at(1, 7080), "GET", "/domain/example.test").unwrap().1;
        let greeting = registry.session(1, "alpha").greeting.clone();
        for text in [rdap, greeting, whois(registry.at(1, 7043), "example.test").unwrap()] {
            assert_eq!(text.to_lowercase().contains("sandbox"), is_sandbox, "{text}");
        }
        assert_eq!(registry.try_admin(1, &["registrar", "checklist"]).0, is_sandbox);
    }
    let (_, findings) = sandbox.try_admin(1, &["doctor"]);
    assert_has(&findings, "No backups are configured");
    assert!(!findings.contains("escrow agent") && !findings.contains("serials"), "{findings}");

    let mut session = production.session(1, "alpha");
    for text in ["age=1", "offer", "request", "poll", "balance=1EUR", "checklist", "other"] {
        assert_has(&trigger(&mut session, "example.test", text).xml, "works only in a sandbox");
    }
    drop(session);

    assert!(production.stop() && sandbox.stop());
    let mut dev = Command::new("timeout");
    dev.arg("60")
        .arg(program("namingo-node"))
        .args(["dev", "--sandbox", "--data-dir"])
        .arg(&production.data_dir);
    let refused = dev.args(["--port-offset", &production.ports.offset.to_string()]).output().unwrap();
    assert_has(&String::from_utf8_lossy(&refused.stderr), "can't become one");

    production.configure("[repository]", "[repository]\nsandbox = true");
    assert_has(&production.start_failing_node(1), "can't become a sandbox");
    sandbox.configure("sandbox = true", "");
    assert_has(&sandbox.start_failing_node(1), "can't become production");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn mail_for_a_contact_needs_a_server_and_goes_to_its_sponsor() {
    let mut registry = TestCluster::sandbox(1);
    for (zone, key) in [("loss", "loss_warnings"), ("page", "registrant_page"), ("form", "contact_form")] {
        let policy = format!("zone = \"{zone}\"\ndata = \"maximum\"\n{key} = true\n");
        assert_has(&apply(&registry, &policy), "This node sends no mail. Without mail, ");
    }

    let Some(server) = MailServer::serve(&mut registry) else { return };
    registry.set_policy("test", &crate::mail::delivery::POLICY);
    crate::mail::delivery::create(&registry, 1, "mailed", "stranger@holder.example");

    let has_link = |mail: &String| mail.contains("/verify/");
    registry.wait_until("the link arrives", || server.mails().iter().any(has_link));
    for mail in server.mails() {
        assert_has(header(&mail, "To"), "info@alpha.example");
        assert_has(header(&mail, "Subject"), "Sandbox: ");
    }
}
