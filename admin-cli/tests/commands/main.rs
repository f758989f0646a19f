//! Runs the program like an operator, against a node without consensus.

#![allow(clippy::disallowed_methods, reason = "the files of tests need no sync")]
#![allow(clippy::unwrap_used, reason = "a failed unwrap fails the test")]

mod announcements;
mod billing;
mod case_lists;
mod client_certificates;
mod cluster_file;
mod comparison;
mod daily_questions;
mod domain;
mod dry_run;
mod environment_variables;
mod file_limits;
mod help;
mod launch;
mod leaver;
mod lists;
mod omitted_names;
mod output_escaping;
mod overrides;
mod policy;
mod policy_list_limits;
mod price_changes;
mod public_settings;
mod repeats;
mod run_cli;
mod second_user;
mod spreadsheet_input;
mod sqlite_report;
#[path = "../../../protocols/admin/tests/support/mod.rs"]
mod support;
mod tax_histories;
mod vat_return;
mod zone_publishing;

use admin::TlsSocket;
use config::{ClusterFile, NodeBundle, TlsCredentials, paths};
use fake_node::secret_of;
use rcgen::{CertificateParams, KeyPair, date_time_ymd};
use registry::{
    Actor, Command, SvTrid,
    auth::Role,
    crypto::password_hash,
    key_rotation::{KeyActivate, KeyPropose},
    registrar,
};
use run_cli::{run, run_ok, run_on, svtrid};
use std::{
    fs,
    path::{Path, PathBuf},
};
use support::{KEYS, Node};

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn creates_tlds_and_reserves_labels() {
    let node = Node::start().await;
    let out = run_ok(&node, &["tld", "create", "example", "--open", "--minimum-data"]).await;
    assert!(out.starts_with("the TLD example is created (svTRID 1-"), "{out}");
    run_ok(&node, &["tld", "create", "co.test", "--open", "--require", "admin,tech"]).await;
    let out = run_ok(&node, &["tld", "list"]).await;
    let lines: Vec<_> = out.lines().map(|line| line.split_whitespace().collect::<Vec<_>>()).collect();
    assert_eq!(lines[0], ["TLD", "DATA", "REQUIRES", "RESERVED", "BLOCKED", "CREATED"]);
    assert_eq!(lines[1], ["co.test", "maximum", "admin,tech", "0", "0", "2027-01-15T08:00:00.000Z"]);
    assert_eq!(lines[2][..3], ["example", "minimum", "-"]);

    fs::write(node.data_dir().join("names.txt"), "# ours\nnic\n\n  www  \n").unwrap();
    let out =
        run_ok(&node, &["tld", "reserve", "example", "--file", "names.txt", "--note", "registry"]).await;
    assert_eq!(out, "2 names are reserved in example\n");
    let from_stdin = ["--data-dir", ".", "tld", "block", "example", "--file", "-"];
    let output = run(node.data_dir(), "bad\nworse\n", &from_stdin).await;
    assert_eq!(output.out, "2 names are blocked in example\n");
    let output = run_on(&node, &["tld", "block", "example", "no_label"]).await;
    assert_eq!(output.status, 1);
    assert_eq!(
        output.out,
        "0 names are blocked in example\nrefused: no_label: \"no_label\" is not a valid label in this TLD (label_syntax)\n"
    );
    let output = run_on(&node, &["tld", "block", "example", "www"]).await;
    assert!(
        output.out.contains("www.example is already reserved; remove that entry first (marked)"),
        "{}",
        output.out
    );
    let output = run_on(&node, &["tld", "unblock", "example", "www"]).await;
    assert!(output.out.contains("www.example is not blocked (not_marked)"), "{}", output.out);
    let out = run_ok(&node, &["tld", "unreserve", "example", "www"]).await;
    assert_eq!(out, "1 name is no longer reserved in example\n");
    let output = run_on(&node, &["tld", "reserve", "nosuch", "a", "b"]).await;
    assert_eq!(
        (output.status, output.err.as_str()),
        (1, "namingo-admin: nosuch does not exist (not_found)\n")
    );

    let out = run_ok(&node, &["tld", "show", "example", "--names"]).await;
    for expected in
        ["ROID suffix  EXAMPLE\n", "reserved     1\n", "blocked      2\n", "nic.example", "registry\n"]
    {
        assert!(out.contains(expected), "{out}");
    }
    let out = run_ok(&node, &["tld", "show", "example", "--names", "--json"]).await;
    assert!(out.contains("\"blocked\": 2") && out.contains("\"label\": \"worse\""), "{out}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn long_lists_are_sent_in_batches() {
    let node = Node::start().await;
    run_ok(&node, &["tld", "create", "example", "--open", "--minimum-data"]).await;
    let labels: String = (0..1203).map(|i| format!("label-{i}\n")).collect();
    fs::write(node.data_dir().join("labels"), labels + "-\n").unwrap();
    let output = run_on(&node, &["tld", "reserve", "example", "--file", "labels", "--json"]).await;
    assert_eq!(output.status, 1);
    assert!(output.out.contains("\"done\": 1203"), "{}", output.out);
    assert!(output.out.contains("\"reason\": \"label_syntax\""), "{}", output.out);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn creates_registrars_and_sets_passwords() {
    let node = Node::start().await;
    let opens = |password: &str| {
        let stored = registrar::by_handle(&node.backend.store().view(), "alpha").unwrap().unwrap().1.password;
        password_hash::verify(&KEYS, "main", "alpha", &stored, password).unwrap()
    };
    let out =
        run_ok(&node, &["registrar", "create", "alpha", "--name", "Alpha Ltd", "--iana-id", "9995"]).await;
    let generated = out.split("password, shown only now: ").nth(1).unwrap().trim().to_owned();
    assert_eq!(generated.len(), 16);
    assert!(opens(&generated));
    assert!(out.contains("alpha can log in to EPP only from loopback"), "{out}");

    let given = ["--data-dir", ".", "registrar", "set-password", "alpha", "--password-stdin"];
    let output = run(node.data_dir(), "from-stdin\n", &given).await;
    assert!(
        output.out.starts_with("registrar alpha has a new password, and its EPP sessions end (svTRID "),
        "{}{}",
        output.out,
        output.err
    );
    assert!(!output.out.contains("from-stdin") && opens("from-stdin"));
    run_ok(&node, &["registrar", "set-password", "alpha", "--password", "from-argv"]).await;
    assert!(opens("from-argv"));
    let output = run_on(&node, &["registrar", "set-password", "alpha", "--password", "short"]).await;
    assert_eq!(output.status, 1);
    assert!(output.err.contains("8 to 128 characters"), "{}", output.err);
    assert!(output.err.ends_with("(password_unusable)\n"), "{}", output.err);
    let json = run_ok(&node, &["registrar", "set-password", "alpha", "--json"]).await;
    assert!(json.contains("\"password\": \"") && json.contains("\"svtrid\": \"1-"), "{json}");

    let out = run_ok(&node, &["registrar", "show", "ALPHA"]).await;
    assert!(out.contains("name              Alpha Ltd\nIANA id           9995\n"), "{out}");
    assert!(out.contains("none is demanded"), "{out}");
    let out = run_ok(&node, &["registrar", "list"]).await;
    assert!(out.lines().nth(1).unwrap().starts_with("alpha      9995     Alpha Ltd  -"), "{out}");

    let output = run_on(&node, &["registrar", "show", "nobody", "--json"]).await;
    assert_eq!((output.status, output.out.as_str()), (1, ""));
    assert!(output.err.contains("\"reason\": \"not_found\""), "{}", output.err);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn creates_domains_and_finds_outcomes() {
    let node = Node::start().await;
    run_ok(&node, &["tld", "create", "example", "--open", "--minimum-data"]).await;
    run_ok(&node, &["registrar", "create", "alpha", "--name", "Alpha Ltd"]).await;
    assert_eq!(run_ok(&node, &["tld", "reserve", "example", "nic"]).await, "1 name is reserved in example\n");
    let ds = "12345 13 2 49FD46E6C4B45C55D4AC49FD46E6C4B45C55D4AC49FD46E6C4B45C55D4ACD4AC";
    let create = ["domain", "create", "nic.example", "--registrar", "alpha", "--years", "10", "--ds", ds];
    let out = run_ok(&node, &create).await;
    assert!(out.starts_with("nic.example is registered for alpha until 2037-01-15T08:00:00.000Z"), "{out}");
    let registered = svtrid(&out).to_owned();

    let out = run_ok(&node, &["domain", "show", "nic.example"]).await;
    for expected in ["status      inactive", "label is    reserved", "authInfo    unset", ds, "by alpha\n"] {
        assert!(out.contains(expected), "{out}");
    }
    let out = run_ok(&node, &["outcome", &registered]).await;
    assert!(out.contains("outcome   done\ncommand   domain_create nic.example\n"), "{out}");
    let output = run_on(&node, &["outcome", "9-0000000000000001-1"]).await;
    assert_eq!(output.status, 1);
    assert!(
        output.out.contains("is not a write, or was not executed up to 2027-01-15T08:00:00.000Z"),
        "{}",
        output.out
    );
    assert!(output.out.contains("before 2027-01-15T07:59:00.000Z (60 s earlier)"), "{}", output.out);
    assert!(output.out.contains("issued since 2027-01-08T08:00:00.000Z"), "{}", output.out);
    for (since, looked) in [("1", "2027-01-14T08:00:00.000Z"), ("2027-01-02", "2027-01-02T00:00:00.000Z")] {
        let output = run_on(&node, &["outcome", "9-0000000000000001-1", "--since", since]).await;
        assert!(
            output.status == 1 && output.out.contains(&format!("issued since {looked}")),
            "{}",
            output.out
        );
    }
    let output = run_on(&node, &["outcome", &registered, "--since", "yesterday"]).await;
    assert!(output.status == 2 && output.err.contains("nor a number of days"), "{}", output.err);

    let out = run_ok(&node, &["journal", "--limit", "1"]).await;
    assert!(out.lines().nth(1).unwrap().contains("operator (owner of node 1)"), "{out}");
    assert!(out.contains("domain_create nic.example"), "{out}");
    let out = run_ok(&node, &["tld", "reserve", "example", "nic", "free"]).await;
    assert_eq!(out, "2 names are reserved in example\nregistered, and stays so: nic.example\n");
    assert_eq!(run_ok(&node, &create).await, "Already up to date. Nothing was changed.\n");
    let output = run_on(&node, &create[..5]).await;
    assert_eq!(
        (output.status, output.err.as_str()),
        (1, "namingo-admin: nic.example exists already (exists)\n")
    );
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn shows_the_cluster_status() {
    let node = Node::start().await;
    let out = run_ok(&node, &["cluster", "status"]).await;
    let lines: Vec<_> = out.lines().collect();
    let first = "cluster example (00112233445566778899aabbccddeeff): node 1 leads in term 3";
    assert!(lines[0].starts_with(first), "{out}");
    assert!(lines[2].starts_with("NODE  ROLE   VERSION  REACHABLE  STATE TIME"), "{out}");
    assert!(lines[3].starts_with("1*    voter  -        yes        1970-01-01T00:00:00.000Z  -"), "{out}");
    assert!(lines[4].starts_with("2     voter  -        no         -"), "{out}");
    assert!(out.contains("node 2: raft 127.0.0.2:7001"), "{out}");
    assert_eq!(run_ok(&node, &["cluster", "transfer-leader", "--to", "2"]).await, "node 2 leads\n");
    assert_eq!(run_ok(&node, &["cluster", "transfer-leader", "2"]).await, "node 2 leads\n");
    let output = run_on(&node, &["cluster", "transfer-leader", "--to", "7"]).await;
    assert_eq!(
        (output.status, output.err.as_str()),
        (1, "namingo-admin: node 7 is not a voter (not_transferred)\n")
    );
}

/// The project's example configuration, in a new directory.
fn example() -> (tempfile::TempDir, PathBuf) {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("cluster.toml");
    fs::copy(Path::new(env!("CARGO_MANIFEST_DIR")).join("../cluster.toml"), &path).unwrap();
    (dir, path)
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_cluster_is_bootstrapped_and_reached_over_tls() {
    let (dir, path) = example();
    let output = run(dir.path(), "", &["cluster", "init", "--config", "cluster.toml"]).await;
    assert_eq!((output.status, output.err.as_str()), (0, ""), "{}", output.out);
    assert!(output.out.contains("namingo-node run --config cluster.toml --id 3"), "{}", output.out);
    let again = run(dir.path(), "", &["cluster", "init", "--json"]).await;
    assert_eq!(again.status, 1);
    assert!(again.err.contains("exists already and is never overwritten"), "{}", again.err);

    let file = ClusterFile::load(&path).unwrap();
    let bundle = NodeBundle::load(&file.node_dir(1), 1).unwrap();
    let node = Node::start().await;
    let config = config::pki::tls::server_config(&bundle).unwrap();
    let socket = TlsSocket::bind("127.0.0.1:0".parse().unwrap(), config).await.unwrap();
    let url = format!("https://{}", socket.address());
    node.serve_tls(socket);
    let admin_dir = paths::admin_dir(&file.data_dir());
    let files = ["admin.crt", "admin.key", "ca.crt"].map(|name| admin_dir.join(name));
    let own = TlsCredentials::load(&files[0], &files[1], &files[2]).unwrap();
    node.add_user(config::OPERATOR, Role::Administrator, &own);
    let remote = ["--endpoint", &url, "--admin-cert-dir", admin_dir.to_str().unwrap()];
    let output = run(dir.path(), "", &[&["tld", "create", "test"], &remote[..]].concat()).await;
    assert_eq!(output.status, 0, "{}", output.err);
    let output =
        run(dir.path(), "", &["tld", "list", "--data-dir", "data/cluster", "--endpoint", &url]).await;
    assert!(output.out.contains("test"), "{}{}", output.out, output.err);

    let output = run(dir.path(), "", &["tld", "list", "--endpoint", &url]).await;
    assert_eq!(output.status, 2);
    assert!(output.err.contains("data/dev/admin/admin.key: is missing"), "{}", output.err);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_malformed_tld_is_not_blamed_on_its_roid_suffix() {
    let output = run(tempfile::tempdir().unwrap().path(), "", &["tld", "create", "a b"]).await;
    assert!(output.status == 2 && output.err.contains("\"a b\" is not the name of a TLD"), "{}", output.err);
}

/// The node that is named does not exist, so the error shows which file was read, and no connection is made.
#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_epp_client_finds_the_file_of_a_cluster() {
    let (dir, path) = example();
    let data_dir = ClusterFile::load(&path).unwrap().data_dir();
    fs::create_dir_all(&data_dir).unwrap();
    fs::copy(&path, dir.path().join("other.toml")).unwrap();
    for (options, file) in [
        (["--data-dir", data_dir.to_str().unwrap()], "cluster.toml"),
        (["--config", "other.toml"], "other.toml"),
    ] {
        let arguments = [&["epp", "--node", "9"], &options[..], &["--as", "alpha", "hello"]].concat();
        let output = run(dir.path(), "", &arguments).await;
        assert!(
            output.err.starts_with(&format!("namingo-admin: {file}: node 9 has no EPP")),
            "{}",
            output.err
        );
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn local_errors_are_reported_without_a_node() {
    let dir = tempfile::tempdir().unwrap();
    let output = run(dir.path(), "", &["tld", "list"]).await;
    assert_eq!(output.status, 3);
    let expected =
        "namingo-admin: cannot reach the node at ./data/dev/node-1/admin.sock: there is no such socket";
    assert!(output.err.starts_with(expected), "{}", output.err);
    let output = run(dir.path(), "", &["tld", "list", "--node", "2", "--json"]).await;
    assert_eq!(output.status, 3);
    assert!(output.err.contains("\"reason\": \"unreachable\""), "{}", output.err);
    for wrong in [
        &["tld"][..],
        &["tld", "reserve", "example"],
        &["tld", "create", "x", "--minimum-data", "--require", "tech"],
        &["tld", "create", "x", "--require", "owner"],
        &["cluster", "transfer-leader", "2", "--to", "3"],
        &["registrar", "create", "alpha", "--name", "x", "--password", "y", "--password-stdin"],
        &["domain", "create", "x.example", "--registrar", "alpha", "--ds", "nonsense"],
        &["journal", "--limit", "0"],
        &["domain", "transfer", "x.example", "--approve", "--reject", "--reason", "r"],
        &["domain", "transfer", "x.example", "--reason", "r"],
        &["domain", "update", "x.example", "--reason", "r"],
        &["registrar", "update", "alpha", "--city", "Oslo"],
        &["tld", "list", "--node", "1", "--endpoint", "https://127.0.0.1:7091"],
    ] {
        assert_eq!(run(dir.path(), "", wrong).await.status, 2, "{wrong:?}");
    }
    for unfit in ["xn--mnchen-3ya", "overlonglabel"] {
        let output = run(dir.path(), "", &["tld", "create", unfit]).await;
        assert_eq!((output.status, output.err.contains("give --roid-suffix")), (2, true), "{}", output.err);
    }
    let output = run(dir.path(), "", &["tld", "reserve", "example", "--file", "missing"]).await;
    assert_eq!((output.status, output.err.contains("missing: No such file")), (2, true), "{}", output.err);
    fs::write(dir.path().join("cluster.toml"), "[cluster]\nname = 1\n").unwrap();
    let output = run(dir.path(), "", &["cluster", "init"]).await;
    assert_eq!(output.status, 1);
    assert!(output.err.starts_with("namingo-admin: cluster.toml"), "{}", output.err);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn help_is_complete() {
    let dir = tempfile::tempdir().unwrap();
    let output = run(dir.path(), "", &["--help"]).await;
    for expected in ["Exit status:", "cluster", "--data-dir <DIR>", "Print the response as JSON"] {
        assert!(output.out.contains(expected), "{}", output.out);
    }
    let output = run(dir.path(), "", &["registrar", "create", "--help"]).await;
    assert!(output.out.contains("other users of this machine can see it"), "{}", output.out);
    assert_eq!(run(dir.path(), "", &["--version"]).await.status, 0);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_registrar_is_changed() {
    let node = Node::start().await;
    run_ok(&node, &["registrar", "create", "alpha", "--name", "Alpha Ltd", "--max-sessions", "5"]).await;
    let out = run_ok(&node, &["registrar", "show", "alpha"]).await;
    assert!(out.contains("at most 5\n"), "{out}");
    let seat = ["--street", "1 Square", "--city", "Exampleton", "--country", "nl"];
    let change = ["registrar", "update", "ALPHA", "--name", "Alpha and Sons", "--max-sessions", "9"];
    let out = run_ok(&node, &[change.as_slice(), &seat].concat()).await;
    assert!(out.starts_with("registrar ALPHA is changed (svTRID "), "{out}");
    let out = run_ok(&node, &["registrar", "show", "alpha"]).await;
    for expected in ["Alpha and Sons\n", "1 Square, Exampleton, NL\n", "at most 9\n"] {
        assert!(out.contains(expected), "{expected} in {out}");
    }
    for (value, shown) in [("true", "on"), ("false", "off")] {
        run_ok(&node, &["registrar", "update", "alpha", "--status-tolerance", value]).await;
        let out = run_ok(&node, &["registrar", "show", "alpha"]).await;
        assert!(out.lines().any(|line| line.contains("status tolerance") && line.ends_with(shown)), "{out}");
    }
    let output = run_on(&node, &["registrar", "update", "alpha", "--max-sessions", "0"]).await;
    assert_eq!(
        (output.status, output.err.contains("sessions_max: 1 to 10000 sessions")),
        (1, true),
        "{}",
        output.err
    );
    assert_eq!(run_on(&node, &["registrar", "update", "alpha"]).await.status, 2);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_refusal_to_remove_the_last_network_does_not_advise_opening_the_registrar() {
    let node = Node::start().await;
    let create = ["registrar", "create", "alpha", "--name", "Alpha", "--allow-from", "192.0.2.0/24"];
    assert!(!run_ok(&node, &create).await.contains("loopback"));
    let out = run_on(&node, &["registrar", "update", "alpha", "--disallow-from", "192.0.2.0/24"]).await;
    assert!(out.err.contains("or suspend the registrar") && !out.err.contains("anywhere"), "{}", out.err);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_argument_that_looks_like_a_command_is_repeated_as_typed() {
    let node = Node::start().await;
    for name in ["namingo-admin doctor", "run namingo-admin doctor"] {
        let out = run_on(&node, &["domain", "update", name, "--add", "serverHold", "--reason", "x"]).await;
        assert!(out.err.contains(name), "{}", out.err);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_registrars_certificate_is_replaced_and_its_networks_change() {
    let node = Node::start().await;
    let key = KeyPair::generate().unwrap();
    let mut params = CertificateParams::new(vec!["alpha.example".to_owned()]).unwrap();
    params.not_after = date_time_ymd(2031, 5, 1);
    // the key in the same file must not be sent
    let pem = key.serialize_pem() + &params.self_signed(&key).unwrap().pem();
    fs::write(node.data_dir().join("new.pem"), pem).unwrap();
    let old = "ab".repeat(32);
    run_ok(&node, &["registrar", "create", "alpha", "--name", "Alpha Ltd", "--certificate", &old]).await;
    let update = ["registrar", "update", "alpha"];
    let out = run_on(&node, &[&update[..], &["--revoke-certificate", &old]].concat()).await;
    assert_eq!((out.status, out.err.contains("it is the only one")), (1, true), "{}", out.err);
    assert!(out.err.contains("would no longer need a certificate"), "{}", out.err);
    let file = node.data_dir().join("new.pem");
    run_ok(&node, &[&update[..], &["--add-certificate", file.to_str().unwrap()]].concat()).await;
    let shown = run_ok(&node, &["registrar", "show", "alpha"]).await;
    assert!(shown.contains(&format!("{old} (its end is not known)")), "{shown}");
    assert!(shown.contains("until 2031-05-01T00:00:00.000Z"), "{shown}");
    assert!(shown.contains("anywhere"), "{shown}");
    run_ok(&node, &[&update[..], &["--revoke-certificate", &old]].concat()).await;
    run_ok(&node, &[&update[..], &["--allow-from", "192.0.2.0/24", "2001:db8::/48"]].concat()).await;
    let shown = run_ok(&node, &["registrar", "show", "alpha"]).await;
    assert!(shown.contains("192.0.2.0/24\n") && shown.contains("2001:db8::/48\n"), "{shown}");
    assert!(!shown.contains(&old), "{shown}");
    let swap = ["--disallow-from", "192.0.2.0/24", "--allow-from", "198.51.100.7"];
    run_ok(&node, &[&update[..], &swap].concat()).await;
    let shown = run_ok(&node, &["registrar", "show", "alpha"]).await;
    assert!(shown.contains("198.51.100.7/32\n") && !shown.contains("192.0.2.0/24"), "{shown}");
    assert_eq!(run_on(&node, &[&update[..], &["--add-certificate", "nowhere.pem"]].concat()).await.status, 2);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_registrar_is_suspended_and_resumed() {
    let node = Node::start().await;
    run_ok(&node, &["registrar", "create", "alpha", "--name", "Alpha Ltd"]).await;
    let out = run_ok(&node, &["registrar", "suspend", "alpha", "--note", "unpaid"]).await;
    assert!(out.starts_with("registrar alpha is suspended (svTRID "), "{out}");
    let out = run_ok(&node, &["registrar", "show", "alpha"]).await;
    assert!(out.contains("suspended since   2027-01-15T08:00:00.000Z\n"), "{out}");
    assert!(out.contains("note              unpaid\n"), "{out}");
    let out = run_ok(&node, &["registrar", "list"]).await;
    assert!(out.contains("suspended"), "{out}");
    run_ok(&node, &["registrar", "resume", "alpha"]).await;
    let out = run_ok(&node, &["registrar", "list"]).await;
    assert!(out.contains("active") && !out.contains("suspended"), "{out}");
    let out = run_ok(&node, &["registrar", "resume", "alpha"]).await;
    assert_eq!(out, "Already up to date. Nothing was changed.\n");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn sealing_keys_are_exported_and_imported_without_a_node() {
    let (dir, _) = example();
    assert_eq!(run(dir.path(), "", &["cluster", "init"]).await.status, 0);
    let on = |node: &'static str, command: &'static str| {
        ["--data-dir", "data/cluster", "--node", node, "keys", command, "backup"]
    };
    let output = run(dir.path(), "", &on("1", "export")).await;
    assert_eq!(output.status, 0, "{}", output.err);
    assert!(output.out.starts_with("backup holds now:\n  epoch 1  "), "{}", output.out);
    let lost = dir.path().join("data/cluster/node-2/keys/epoch-1.key");
    fs::remove_file(&lost).unwrap();
    let output = run(dir.path(), "", &on("2", "import")).await;
    assert_eq!(output.out, "node 2 holds the keys of epochs 1 now\n", "{}", output.err);
    assert!(lost.exists());
    let output = run(dir.path(), "", &on("2", "import")).await;
    assert_eq!(output.out, "node 2 holds all of these keys already\n");
    let output = run(dir.path(), "", &on("1", "export")).await;
    assert_eq!((output.status, output.err.contains("backup")), (1, true), "{}", output.err);
    let output =
        run(dir.path(), "", &["keys", "import", "backup", "--endpoint", "https://127.0.0.1:1"]).await;
    assert_eq!(output.status, 2, "{}", output.err);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn key_epochs_are_listed_rotated_and_retired() {
    let node = Node::start().await;
    for (seq, command) in [
        Command::KeyPropose(KeyPropose { epoch: 1, fingerprint: secret_of(1) }),
        Command::KeyActivate(KeyActivate { epoch: 1, fingerprint: secret_of(1) }),
    ]
    .into_iter()
    .enumerate()
    {
        node.backend.run(command, Actor::System, SvTrid { node: 7, boot: 7, seq: seq as u64 }).unwrap();
    }
    run_ok(&node, &["registrar", "create", "alpha", "--name", "Alpha Ltd"]).await;
    let out = run_ok(&node, &["keys", "rotate"]).await;
    assert!(
        out.starts_with("new records are encrypted with epoch 2 (0202020202020202); nodes 1,2 hold"),
        "{out}"
    );
    let out = run_ok(&node, &["keys", "retire", "1", "--at", "2030-01-01"]).await;
    assert!(out.starts_with("authInfo of epoch 1 is unset at 2030-01-01T00:00:00.000Z"), "{out}");
    let output = run_on(&node, &["keys", "retire", "1", "--at", "soon"]).await;
    assert_eq!((output.status, output.err.contains("neither a date nor")), (2, true), "{}", output.err);
    // node 1 has a different key for epoch 2 than the registered one
    let output = run_on(&node, &["keys", "list"]).await;
    assert_eq!(output.status, 1, "{}", output.err);
    let lines: Vec<Vec<&str>> = output.out.lines().map(|line| line.split_whitespace().collect()).collect();
    assert_eq!(lines[1][..3], ["1", "retiring", "0101010101010101"]);
    assert_eq!(lines[1][5..9], ["0", "1", "0", "1"]);
    assert_eq!(lines[2][..3], ["2*", "active", "0202020202020202"]);
    assert!(output.out.contains("ANOTHER KEY on 1"), "{}", output.out);
    assert!(output.out.contains("node 2 did not report its keys: not reachable"), "{}", output.out);
}
