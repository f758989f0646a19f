//! Tests a node from the operator's point of view: one line for each error, graceful stop, the example configuration.

use rustix::process::{Pid, Signal, kill_process};
use std::{
    fs,
    net::TcpListener,
    os::unix::{fs::PermissionsExt, process::CommandExt},
    path::Path,
    process::Command,
    thread::sleep,
    time::{Duration, Instant},
};
use tests::{
    admin_cli::admin,
    epp_session::Session,
    example_cluster::ExampleCluster,
    process::Process,
    test_cluster::{PortRange, THIS_RELEASE, TestCluster, http, is_ready, program, run_command},
    wait_until,
};

/// Starts a node and waits for its administration socket. By then its files are open and locked.
fn start(example: &ExampleCluster, id: u64) -> Process {
    let node = example.spawn(&example.config(), id, &[]);
    wait_until!(example.node_dir(id).join("admin.sock").exists(), "no socket:\n{}", example.log(id));
    node
}

/// Starts a node that must refuse, and returns its one-line message.
fn refusal(config: &Path, id: u64) -> String {
    let log = config.with_extension("refused");
    let mut command = run_command(THIS_RELEASE, config, id);
    let status = Process::spawn(command.stderr(fs::File::create(&log).unwrap())).wait_for_exit();
    let output = fs::read_to_string(log).unwrap();
    assert!(!status.success(), "a failure has another exit code; {output}");
    let lines: Vec<&str> = output.lines().filter(|line| !line.contains("INFO start: ")).collect();
    assert_eq!(lines.len(), 1, "one line:\n{output}");
    let message = lines[0].strip_prefix("namingo-node: ").unwrap_or_else(|| panic!("who speaks: {output}"));
    message.trim_end().to_owned()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn config_error_names_file_line_and_key() {
    let example = ExampleCluster::initialized();
    let lines = fs::read_to_string(example.config()).unwrap();
    let line_of = |text: &str| lines.lines().position(|line| line.starts_with(text)).unwrap() + 1;
    for (from, to, line, says) in [
        ("role = \"voter\"", "role = \"boss\"", line_of("role"), "node.1.role: \"boss\": the role must be"),
        ("whois = \"127.0.0.1:", "whois = \"127.0.0.1/", line_of("whois"), "node.1.whois: "),
        ("whois = ", "wois = ", line_of("whois"), "node.1.wois: unknown key; did you mean whois?"),
        ("profile = \"region\"", "profile = \"moon\"", line_of("profile"), "cluster.profile: "),
        ("[node.1]", "[node.1", line_of("[node.1]"), ""),
    ] {
        let config = example.variant(|text| text.replacen(from, to, 1));
        let output = refusal(&config, 1);
        assert!(output.starts_with(&format!("{}:{line}: {says}", config.display())), "{to}: {output}");
    }
    let absent = example.dir.path().join("absent.toml");
    assert!(refusal(&absent, 1).contains("absent.toml: no such file"));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_check_of_translations_names_files_that_no_catalog_reads() {
    let dir = tempfile::tempdir().unwrap();
    let check = || {
        let mut node = Command::new(program("namingo-node"));
        let output = node.args(["translations", "--check"]).arg(dir.path()).output().unwrap();
        (output.status.success(), String::from_utf8(output.stderr).unwrap())
    };
    ["panel", ".git"].iter().for_each(|name| fs::create_dir(dir.path().join(name)).unwrap());
    fs::write(dir.path().join("README.md"), "").unwrap();
    assert_eq!(check(), (true, String::new()));
    fs::create_dir(dir.path().join("pannel")).unwrap();
    let (passed, error) = check();
    assert!(!passed && error.contains("pannel is not read") && error.contains("panel, mail"), "{error}");
    fs::write(dir.path().join("is.ftl"), "").unwrap();
    assert!(check().1.contains("is.ftl is not read"));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn an_unknown_node_and_a_missing_bundle_are_named() {
    let example = ExampleCluster::bare();
    let output = refusal(&example.config(), 1);
    assert!(output.contains("data/cluster/node-1") && output.contains("cluster init"), "{output}");
    example.init();
    let output = refusal(&example.config(), 9);
    assert!(output.contains("cluster.toml: there is no [node.9]; known are 1, 2, 3, 4"), "{output}");
    fs::remove_file(example.node_dir(2).join("founding.toml")).unwrap();
    let output = refusal(&example.config(), 2);
    assert!(output.contains("node-2/founding.toml: is missing"), "{output}");
    fs::remove_dir_all(example.node_dir(3).join("keys")).unwrap();
    let output = refusal(&example.config(), 3);
    assert!(output.contains("node-3/keys"), "{output}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_directory_that_may_not_be_entered_is_not_called_missing() {
    let example = ExampleCluster::initialized();
    let mode = |path: &Path, mode| fs::set_permissions(path, fs::Permissions::from_mode(mode)).unwrap();
    mode(example.dir.path(), 0o755);
    mode(&example.data_dir(), 0o000);
    let mut command = Command::new(program("namingo-node"));
    command.args(["run", "--id", "1", "--config"]).arg(example.config());
    if rustix::process::getuid().is_root() {
        // Run as another user, because root may enter every directory.
        command.uid(65534).gid(65534);
    }
    let refused = command.output().unwrap();
    mode(&example.data_dir(), 0o700);
    let output = String::from_utf8_lossy(&refused.stderr);
    assert!(output.contains("node-1: may not be read by this user"), "{output}");
    assert!(!refused.status.success() && !output.contains("cluster init"), "{output}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_port_in_use_is_named_with_its_service() {
    let example = ExampleCluster::initialized();
    for (service, base) in [
        ("peers", 7001),
        ("admin", 7091),
        ("metrics", 7090),
        ("epp", 7700),
        ("whois", 7043),
        ("das", 7044),
        ("rdap", 7080),
    ] {
        let address = example.at(1, base);
        let _held = TcpListener::bind(address).unwrap();
        let said = refusal(&example.config(), 1);
        assert_eq!(
            said,
            format!("{service} cannot listen on {address}: another process already uses that port")
        );
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_directory_in_use_is_not_opened_twice() {
    let example = ExampleCluster::initialized();
    let _running = start(&example, 1);
    // Use the same directory with other ports. Otherwise the ports would cause the error.
    let elsewhere = PortRange::take();
    let unshifted = fs::read_to_string(tests::package_dir().join("../cluster.toml")).unwrap();
    let config = example.variant(|_| elsewhere.shift(&unshifted));
    let output = refusal(&config, 1);
    assert!(output.contains("node-1/main is locked by another process"), "{output}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_foreign_directory_is_refused() {
    let example = ExampleCluster::initialized();
    let other = ExampleCluster::bare();
    let text = fs::read_to_string(other.config()).unwrap();
    fs::write(other.config(), text.replacen("\"example\"", "\"other\"", 1)).unwrap();
    other.init();

    // The directory of another node.
    fs::rename(example.node_dir(3), example.node_dir(2).with_extension("3")).unwrap();
    fs::rename(example.node_dir(2), example.node_dir(3)).unwrap();
    let output = refusal(&example.config(), 3);
    assert!(output.contains("node-3/node.crt: is the certificate of node 2, not of node 3"), "{output}");

    // The directory of another cluster.
    fs::rename(other.node_dir(2), example.node_dir(2)).unwrap();
    let output = refusal(&example.config(), 2);
    assert!(
        output.contains("belongs to the cluster \"other\"") && output.contains("describes \"example\""),
        "{output}"
    );

    // The data of another cluster next to this cluster's certificate.
    drop(start(&other, 1));
    fs::rename(other.node_dir(1).join("main"), example.node_dir(1).join("main")).unwrap();
    let output = refusal(&example.config(), 1);
    assert!(output.contains("node-1/main: holds the data of cluster "), "{output}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_certificate_that_does_not_fit_its_key_is_named() {
    let example = ExampleCluster::initialized();
    let other = ExampleCluster::initialized();
    for (id, key, certificate) in [(1, "epp.key", "epp.crt"), (2, "node.key", "node.crt")] {
        fs::copy(other.node_dir(id).join(key), example.node_dir(id).join(key)).unwrap();
        let output = refusal(&example.config(), id);
        assert!(output.contains(certificate) && output.contains(key), "{output}");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_socket_path_that_is_too_long_is_named() {
    let example = ExampleCluster::initialized();
    let deep = example.dir.path().join("d".repeat(100));
    fs::create_dir(&deep).unwrap();
    fs::rename(example.dir.path().join("data"), deep.join("data")).unwrap();
    let config = deep.join("cluster.toml");
    fs::copy(example.config(), &config).unwrap();
    let output = refusal(&config, 1);
    assert!(output.contains("admin.sock: a socket's path has at most 107 bytes"), "{output}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn node_stops_on_request_while_bootstrapping() {
    let example = ExampleCluster::initialized();
    let mut alone = start(&example, 1);
    wait_until!(http(example.at(1, 7090), "GET", "/healthz").is_ok(), "no status page:\n{}", example.log(1));
    let ready = http(example.at(1, 7090), "GET", "/readyz").unwrap();
    assert_eq!(ready, (503, "not serving yet\n".to_owned()));
    assert_eq!(http(example.at(1, 7090), "GET", "/healthz").unwrap().0, 200);
    wait_until!(example.log(1).contains("bootstrap is waiting for a voter"), "{}", example.log(1));
    let status = alone.stop();
    assert!(status.success(), "{status}; {}", example.log(1));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_example_configuration_works() {
    let example = ExampleCluster::initialized();
    let mut nodes: Vec<Process> = (1..=4).map(|id| start(&example, id)).collect();
    wait_until!(is_ready(example.at(4, 7090)), "the edge is not ready:\n{}", example.log(4));
    for id in 1..=3 {
        wait_until!(is_ready(example.at(id, 7090)), "node {id} is not ready:\n{}", example.log(id));
        assert!(
            Session::open(example.at(id, 7700)).greeting.contains(&format!("<svID>example node {id}</svID>"))
        );
    }
    let status = Command::new(program("namingo-admin"))
        .arg("--data-dir")
        .arg(example.data_dir())
        .args(["--node", "2", "--json", "cluster", "status"])
        .output()
        .unwrap();
    let output: serde_json::Value = serde_json::from_slice(&status.stdout)
        .unwrap_or_else(|e| panic!("{e}: {}", String::from_utf8_lossy(&status.stderr)));
    assert_eq!(output["cluster_name"], "example");
    assert!(output["leader"].is_u64(), "{output}");
    let members = output["members"].as_array().unwrap();
    let roles = Vec::from_iter(members.iter().map(|member| member["role"].as_str().unwrap()));
    assert_eq!(roles, ["voter", "voter", "voter", "edge"], "{output}");
    assert!(members.iter().all(|member| member["reachable"] == true), "{output}");
    for (id, node) in (1..).zip(&mut nodes) {
        let status = node.stop();
        assert!(status.success(), "{status}; {}", example.log(id));
    }
    // The nodes start again with the existing cluster.
    let _again: Vec<Process> = (1..=3).map(|id| start(&example, id)).collect();
    wait_until!(is_ready(example.at(3, 7090)), "node 3 is not ready again:\n{}", example.log(3));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn shutdown_finishes_command_in_progress() {
    let registry = TestCluster::start(3, 0);
    let leader = registry.leader();
    let mut session = registry.session(leader, "alpha");
    let signal =
        |node: u64, signal| kill_process(Pid::from_raw(registry.pid(node)).unwrap(), signal).unwrap();
    let others: Vec<u64> = registry.nodes().filter(|node| *node != leader).collect();
    // Without the others the create can't be committed, so it is in progress when the node is asked to stop.
    others.iter().for_each(|node| signal(*node, Signal::STOP));
    let create = "<epp xmlns=\"urn:ietf:params:xml:ns:epp-1.0\"><command><create><domain:create \
        xmlns:domain=\"urn:ietf:params:xml:ns:domain-1.0\"><domain:name>last.example</domain:name><domain:authInfo>\
        <domain:pw/></domain:authInfo></domain:create></create><clTRID>last</clTRID></command></epp>";
    session.send(create.as_bytes()).unwrap();
    // Long enough to read a frame on a very busy machine, but shorter than a command may take.
    sleep(Duration::from_secs(1));
    signal(leader, Signal::TERM);
    sleep(Duration::from_millis(200));
    others.iter().for_each(|node| signal(*node, Signal::CONT));
    let response = session.receive().unwrap_or_else(|e| panic!("{e}; log:\n{}", registry.log()));
    assert!(response.contains("code=\"1000\"") && response.contains("<clTRID>last</clTRID>"), "{response}");
    assert!(session.receive().is_err(), "then the connection ends");
    registry.wait_logged(&format!("node {leader} ended (exit status: 0)"));
    let info = registry.session(others[0], "alpha").info("last.example").unwrap();
    assert_eq!(info.code, 1000, "{}", info.xml);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn blocked_log_drops_and_counts_lines() {
    let mut registry = TestCluster::start(1, 0);
    registry.kill_dev();
    registry.spawn_unread(1);
    registry.wait_node(1);
    let mut session = registry.session(1, "alpha");
    let until = Instant::now() + Duration::from_secs(60);
    for n in 0.. {
        let created = session.create(&format!("unread{n}.example")).unwrap();
        assert_eq!(created.code, 1000, "{}", created.xml);
        // The metrics cost more than a create.
        if n % 20 == 19 && registry.metric(1, "namingo_log_lines_lost_total") > 0.0 {
            break;
        }
        assert!(Instant::now() < until, "no line was lost: nothing is proved");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn help_names_what_can_be_set() {
    for (arguments, words) in [
        (&["--help"][..], &["dev", "run", "RUST_LOG"][..]),
        (&["run", "--help"], &["--config", "--id", "cluster.toml", "Example: namingo-node run"]),
        (&["dev", "--help"], &["--nodes", "--edges", "--data-dir", "--port-offset", "7700", "data/dev"]),
    ] {
        let help = Command::new(program("namingo-node")).args(arguments).output().unwrap();
        let text = String::from_utf8_lossy(&help.stdout);
        assert!(help.status.success() && help.stderr.is_empty());
        for word in words {
            assert!(text.contains(word), "{word} in\n{text}");
        }
        assert!(text.lines().all(|line| line.chars().count() <= 120), "fits a terminal:\n{text}");
    }
    let wrong = Command::new(program("namingo-node")).args(["dev", "--nodes", "2"]).output().unwrap();
    assert_eq!(wrong.status.code(), Some(2));
    assert!(String::from_utf8_lossy(&wrong.stderr).contains("1, 3 or 5 voters"));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn process_1_of_a_container_stops_during_its_start() {
    let as_process_1 = ["--user", "--map-root-user", "--pid", "--fork", "--kill-child"];
    if !Command::new("unshare").args(as_process_1).arg("true").status().is_ok_and(|status| status.success()) {
        return println!("SKIPPED: this user can't make a PID namespace");
    }

    // The start waits for the text of its file, as it would for a slow disk.
    let dir = tempfile::tempdir().unwrap();
    let config = dir.path().join("cluster.toml");
    assert!(Command::new("mkfifo").arg(&config).status().unwrap().success());
    let mut command = Command::new("unshare");
    command
        .args(as_process_1)
        .arg(program("namingo-node"))
        .args(["run", "--id", "1", "--config"])
        .arg(&config);
    let child = command.spawn().unwrap();
    let children = format!("/proc/{0}/task/{0}/children", child.id());
    let mut container = Process::from(child);

    // This returns once the node has opened the file.
    let _writer = fs::File::create(&config).unwrap();
    let node = fs::read_to_string(children).unwrap().trim().parse().unwrap();
    kill_process(Pid::from_raw(node).unwrap(), Signal::TERM).unwrap();
    assert!(container.wait_for_exit().success());
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn dev_serves_again_after_its_example_domain_is_purged() {
    let mut registry = TestCluster::start(1, 0);
    // In the add grace period, a deletion purges at once.
    admin(&registry, "domain delete example.test --reason test");
    assert!(registry.stop());

    registry.restart(1, 0);
    let output = registry.admin_refused(1, &["domain", "show", "example.test", "--json"]);
    assert!(output.contains(operations::ApiError::NOT_FOUND), "{output}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_last_command_before_a_stop_is_in_the_epp_log() {
    let mut registry = TestCluster::start(1, 0);
    registry.session(1, "alpha").register("last.example");
    assert!(registry.stop());

    registry.restart(1, 0);
    let found = registry.admin(1, &["epp-log", "list", "last.example"]);
    assert!(found.contains("domain:create"), "{found}");
}
