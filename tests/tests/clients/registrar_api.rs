//! Tests the registrars' HTTP API and its webhooks with programs of other authors. The cases are in `tests/clients/`.

use super::{beside, output, python, tool};
use std::{
    env,
    io::{BufRead, BufReader, Write},
    path::Path,
    process::{Command, Stdio},
};
use tests::test_cluster::{TestCluster, program};

fn script(python: &Path, name: &str, registry: &TestCluster) -> Command {
    let path = format!("{}:{}", python.parent().unwrap().display(), env::var("PATH").unwrap());
    let mut command = Command::new(python);
    command
        .arg(beside("clients").join(name))
        .current_dir(registry.data_dir.parent().unwrap())
        .envs([("PATH", path.as_str()), ("NO_PROXY", "*"), ("no_proxy", "*")])
        .env("NAMINGO_TRIAL_DATA", &registry.data_dir)
        .env("NAMINGO_TRIAL_PORT_OFFSET", registry.ports.offset.to_string())
        .env("NAMINGO_TRIAL_ADMIN", program("namingo-admin"));
    command
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_tutorial_works_as_printed() {
    let has_tools = ["curl", "jq", "whois"].iter().all(|name| tool(name).is_some());
    let Some(python) = python("standardwebhooks").filter(|_| has_tools) else { return };
    // A receiver compares a delivery's time with its own clock, whatever the registry's says.
    let registry = TestCluster::start_with_fixed_clock(1, "2020-03-01T12:00:00Z");
    output(&mut script(&python, "api_tutorial.py", &registry));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_generated_client_registers_renews_and_transfers() {
    let Some(python) = python("openapi_python_client") else { return };
    let registry = TestCluster::start_with_fixed_clock(1, "2027-03-01T12:00:00Z");
    output(&mut script(&python, "with_generated_client.py", &registry));
}

/// `programs` are those that the language needs besides Java, which runs the generator.
fn run_openapi_generator(language: &str, programs: &[&str]) {
    let has_tools = programs.iter().chain(&["java"]).all(|name| tool(name).is_some());
    let Some(python) = python("openapi_generator_cli, httpx").filter(|_| has_tools) else { return };
    let registry = TestCluster::sandbox(1);
    output(script(&python, "with_openapi_generator.py", &registry).arg(language));
}

/// CI runs `a_generated_client_registers_renews_and_transfers` and
/// `a_patch_has_nothing_that_a_client_would_send_unasked` instead.
#[test]
#[ignore = "full size: run with tests/run --full-size"]
fn full_size_a_generated_java_client_loses_nothing() {
    run_openapi_generator("java", &["javac"]);
}

/// The Java client has the same cases.
#[test]
#[ignore = "on request: see docs/how-to/testing.md"]
fn on_request_a_generated_typescript_client_loses_nothing() {
    run_openapi_generator("typescript", &["tsc", "node"]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn schemathesis_gets_only_documented_responses() {
    let Some(python) = python("schemathesis, httpx") else { return };
    let registry = TestCluster::start_with_fixed_clock(1, "2027-03-01T12:00:00Z");
    println!("{}", output(&mut script(&python, "with_schemathesis.py", &registry)));
    assert!(!registry.log().contains("panicked"), "{}", registry.log());
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn webhooks_flow_again_after_an_outage_of_the_receiver() {
    let Some(python) = python("standardwebhooks") else { return };
    let mut registry = TestCluster::start(1, 0);
    registry.stop();
    // The job and its probes are quicker, but not the retries.
    registry.speedup = "webhooks-retry=1,webhooks=5";
    registry.restart(1, 0);
    output(script(&python, "with_standardwebhooks.py", &registry).arg("outage"));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn standardwebhooks_verifies_deliveries_also_after_the_leader_is_killed() {
    let Some(python) = python("standardwebhooks") else { return };
    let mut registry = TestCluster::start(3, 0);
    let mut command = script(&python, "with_standardwebhooks.py", &registry);
    let mut trial = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    let mut answers = trial.stdin.take().unwrap();

    for request in BufReader::new(trial.stdout.take().unwrap()).lines() {
        match request.unwrap().as_str() {
            "restart" => {
                registry.stop();
                registry.configure(r#"["127.0.0.0/8", "::1/128"]"#, r#"["127.0.0.1/32", "127.0.0.2/32"]"#);
                registry.configure("[webhooks]", "[webhooks]\nca_file = 'node-1/ca.crt'");
                registry.speedup = "webhooks-retry=500000,api-token-use=60";
                registry.restart(3, 0);
            }
            "kill the leader" => registry.kill(registry.leader()),
            other => panic!("the script printed {other:?}"),
        }
        writeln!(answers, "{}", registry.leader()).unwrap();
    }
    assert!(trial.wait().unwrap().success(), "{}", registry.log());
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_token_of_staff_waits_for_approval_and_can_be_revoked_with_its_maker() {
    let registry = TestCluster::start(1, 0);
    let create = ["registrar", "api-token", "create", "alpha", "--name", "storefront"];
    let (is_done, text) = registry.try_admin_remote(1, &registry.data_dir.join("admin"), &create);
    assert!(!is_done && text.starts_with("nmg_"), "{text}");
    let number = text.split_once("approval approve ").unwrap().1.split_whitespace().next().unwrap();
    registry.admin(1, &["approval", "approve", number]);

    let text = registry.admin(1, &["user", "remove", config::OPERATOR, "--keep-tokens"]);
    assert!(text.contains("storefront") && !text.contains("nmg_"), "{text}");
    let text = registry.admin(1, &["user", "remove", config::OPERATOR, "--revoke-tokens"]);
    assert!(text.contains("are revoked"), "{text}");
    assert!(!registry.admin(1, &["registrar", "api-token", "list", "alpha"]).contains("storefront"));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_signature_has_the_known_value() {
    let secret = std::array::from_fn(|index| u8::try_from(index).unwrap());
    let header = operations::webhook::signature_header(&[secret], "evt_7_0_1", 1_803_902_400, "{}");
    assert_eq!(header, "v1,EkSu4sa9pISAVC/kKR9TgqWBRMiAZIwBpdLcvWkz4kw=");
}

/// Only texts are judged here. Nothing is resolved or called.
#[test]
#[ignore = "system test: run with tests/run --all"]
fn by_default_a_webhook_needs_https_and_a_global_address() {
    use config::WebhooksConfig;
    use operations::webhook::{WebhookTarget, WebhookUrlError::*};
    for (url, expected) in [
        ("https://hooks.example/in", None),
        ("hooks.example", Some(Syntax)),
        ("http://hooks.example/", Some(Scheme)),
        ("http://127.0.0.1/", Some(Scheme)),
        ("https://user:secret@hooks.example/", Some(Credentials)),
        ("https://a.LOCALHOST./", Some(Address)),
        ("https://2130706433/", Some(Address)),
        ("https://[::1]/", Some(Address)),
        ("https://[64:ff9b::127.0.0.1]/", Some(Address)),
    ] {
        assert_eq!(WebhookTarget::parse(url, &WebhooksConfig::default()).err(), expected, "{url}");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_manual_lists_every_type_of_event() {
    let page = std::fs::read_to_string(beside("../docs/how-to/webhooks.md")).unwrap();
    for (object, action) in registry::webhook::event::TYPES.iter().map(|word| word.split_once('.').unwrap()) {
        let row = page.lines().find(|line| line.starts_with(&format!("| `{object}` |")));
        assert!(row.is_some_and(|row| row.contains(&format!("`{action}`"))), "{object}.{action}");
    }
}
