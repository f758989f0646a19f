//! From `namingo-admin init` to a running cluster. Each machine is a directory with a loopback address of its own.

use config::{ClusterFile, ConfiguredRole, join::JoinToken};
use std::{
    fs,
    io::Write,
    net::TcpStream,
    os::unix::fs::{PermissionsExt, symlink},
    path::PathBuf,
    process::{Command, Stdio},
};
use tempfile::TempDir;
use tests::{
    admin_cli::plan_number,
    process::{Process, append_to, printed},
    sync_trace,
    test_cluster::{PortRange, is_ready, program},
    wait_until,
};

struct Machines {
    dir: TempDir,
    /// Makes the addresses unique among the tests.
    ports: PortRange,
}

impl Machines {
    fn new() -> Machines {
        let machines = Machines { dir: tempfile::tempdir().unwrap(), ports: PortRange::take() };
        // The only program in the PATH. It notes its arguments in the machine's directory.
        let systemctl = machines.path("bin/systemctl");
        fs::create_dir(machines.path("bin")).unwrap();
        fs::write(&systemctl, "#!/bin/sh\necho \"$*\" >> systemctl.log\n").unwrap();
        fs::set_permissions(systemctl, fs::Permissions::from_mode(0o755)).unwrap();
        machines
    }

    fn ip(&self, machine: u8) -> String {
        let [high, low] = self.ports.offset.to_be_bytes();
        format!("127.{}.{high}.{low}", 100 + machine)
    }

    fn path(&self, path: &str) -> PathBuf {
        self.dir.path().join(path)
    }

    fn read(&self, path: &str) -> String {
        fs::read_to_string(self.path(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
    }

    fn edit(&self, path: &str, old: &str, new: &str) {
        assert!(self.read(path).contains(old), "{path} has no {old}");
        fs::write(self.path(path), self.read(path).replace(old, new)).unwrap();
    }

    /// Writes `FILE.crt` and `FILE.key`.
    fn write_certificate(&self, file: &str, name: &str) {
        let own = rcgen::generate_simple_self_signed([name.to_owned()]).unwrap();
        fs::write(self.path(&format!("{file}.crt")), own.cert.pem()).unwrap();
        fs::write(self.path(&format!("{file}.key")), own.signing_key.serialize_pem()).unwrap();
    }

    fn command(&self, machine: &str, line: &str) -> Command {
        fs::create_dir_all(self.path(machine)).unwrap();
        let mut words = line.split_whitespace();
        let mut command = Command::new(program(&format!("namingo-{}", words.next().unwrap())));
        command
            .args(words)
            .current_dir(self.path(machine))
            .env("NAMINGO_CONFIG", "cluster.toml")
            .env("NAMINGO_ROOT", self.path(machine))
            .env("PATH", self.path("bin"))
            .stdin(Stdio::null());
        command
    }

    #[track_caller]
    fn run(&self, machine: &str, line: &str, status: i32, expected: &str) -> String {
        let output = self.command(machine, line).output().unwrap();
        let text = printed(&output);
        assert!(
            output.status.code() == Some(status) && text.contains(expected),
            "{line}: {}: {text}",
            output.status
        );
        text
    }

    fn spawn(&self, machine: &str, line: &str) -> Process {
        let log = || append_to(&self.path("log"));
        Process::spawn(self.command(machine, line).stdout(log()).stderr(log()))
    }

    fn wait_until(&self, what: &str, mut condition: impl FnMut() -> bool) {
        wait_until!(condition(), "{what}:\n{}", self.read("log"));
    }

    /// A voter, a standby and an edge. The files are written on machine `a`.
    fn init(&self, more: &str) {
        let [voter, standby, edge] = [1, 2, 3].map(|machine| self.ip(machine));
        let line = format!(
            "admin init --tld xx --service-domain nic.xx --voter {voter} --standby {standby} --edge {edge} \
             --node-data-dir data --resolver {voter}:7054 --mail {voter}:7025 --mail-user registry --no-backup {more}"
        );
        self.run("a", &line, 0, "cluster invite --init --no-backup");
        fs::write(self.path("a/mail.password"), "secret\n").unwrap();
        self.use_high_ports();
    }

    /// Only root may use the real ports.
    fn use_high_ports(&self) {
        for port in [43, 443, 700] {
            self.edit("a/cluster.toml", &format!(":{port}\""), &format!(":{}\"", 7000 + port));
        }
    }

    fn invite(&self, more: &str) -> Process {
        self.spawn(
            "a",
            &format!("admin cluster invite --listen {}:7002 --token-dir ../tokens {more}", self.ip(1)),
        )
    }

    fn token(&self, node: u64) -> JoinToken {
        let file = format!("tokens/node-{node}.token");
        self.wait_until("a token is written", || self.path(&file).exists());
        self.read(&file).parse().unwrap()
    }

    fn join_and_start(&self, machine: &str, node: u64) -> Process {
        self.token(node);
        let joined = self.run(
            machine,
            &format!("node join --token-file ../tokens/node-{node}.token"),
            0,
            "To start it",
        );
        self.spawn(machine, joined.rsplit("  namingo-").next().unwrap())
    }

    fn wait_ready(&self, machine: u8) {
        let at = format!("{}:7090", self.ip(machine)).parse().unwrap();
        self.wait_until("the node is ready", || is_ready(at));
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn nodes_of_every_role_and_a_replacement_join() {
    let machines = Machines::new();
    machines.write_certificate("tls", "epp.nic.xx");
    machines.init("--second-level com.xx --certificate ../tls.crt --certificate-key ../tls.key");
    assert_eq!(machines.read("a/cluster.toml").matches("tls.key").count(), 2, "the edge gets no key");
    assert!(machines.read("a/prometheus.yml").contains(&format!("\"{}:7090\"]", machines.ip(3))));
    machines.run("a", "node check", 0, "choose a node with --id");

    // The voter is on the authority's machine.
    let mut invitation = machines.invite("--init --no-backup");
    machines.token(2);
    let unused_key = machines.read("a/data/node-2/node.key");
    let [_voter, _standby, edge] =
        [("a", 1), ("b", 2), ("c", 3)].map(|(machine, node)| machines.join_and_start(machine, node));
    assert!(invitation.wait().unwrap().success(), "{}", machines.read("log"));
    (1..=3).for_each(|machine| machines.wait_ready(machine));

    assert_ne!(machines.read("b/data/node-2/node.key"), unused_key);
    for absent in [
        "a/data/node-2",
        "a/data/invited-2",
        "b/data/ca",
        "b/data/node-2/ca.key",
        "c/mail.password",
        "c/data/node-3/keys",
    ] {
        assert!(!machines.path(absent).exists(), "{absent}");
    }
    for secret in ["b/mail.password", "b/data/node-2/node.key", "tokens/node-2.token"] {
        assert_eq!(
            fs::metadata(machines.path(secret)).unwrap().permissions().mode() & 0o777,
            0o600,
            "{secret}"
        );
    }
    machines.run("a", "admin cluster invite 1", 1, "it has joined or has data");

    drop(edge);
    machines.run("a", "admin cluster replace-node 3 --yes", 0, "cluster invite 4");
    let mut invitation = machines.invite("");
    let _successor = machines.join_and_start("c", 4);
    assert!(invitation.wait().unwrap().success() && !machines.path("c/cluster.toml.old").exists());
    machines.wait_ready(3);

    doctor_finds_a_whole_file_at_the_edge(&machines);

    the_policies_and_their_examples_apply(&machines);
    check_names_every_problem(&machines);
    an_edge_with_https_is_added(&machines);

    let created = machines.run("a", "admin registrar create alpha --name Alpha --json", 0, "password");
    let created: serde_json::Value = serde_json::from_str(&created).unwrap();
    fs::write(machines.path("a/password"), created["password"].as_str().unwrap()).unwrap();
    machines.run("a", "admin epp --as alpha --password-file password check free.xx", 0, "free.xx");
}

fn doctor_finds_a_whole_file_at_the_edge(machines: &Machines) {
    let part = machines.read("c/cluster.toml");
    assert!(!part.contains("[mail]") && !part.contains("tls.key"), "{part}");

    fs::copy(machines.path("a/cluster.toml"), machines.path("c/cluster.toml")).unwrap();
    let findings = || machines.run("a", "admin doctor --data-dir data --json", 1, "");
    machines.wait_until("doctor warns of the file", || findings().contains("settings:node-4/edge-file"));

    let part = machines.command("c", "admin cluster edge-config 4").output().unwrap().stdout;
    fs::write(machines.path("c/cluster.toml"), part).unwrap();
    machines.run("c", "node check --id 4", 0, "of node 4 are usable");
    assert!(!findings().contains("edge-file") && !findings().contains("edge-secrets"));

    // Only the voters' files name it now.
    fs::copy(machines.path("tls.key"), machines.path("c/tls.key")).unwrap();
    machines.wait_until("doctor finds the key", || findings().contains("/c/tls.key."));
    fs::remove_file(machines.path("c/tls.key")).unwrap();
}

fn the_policies_and_their_examples_apply(machines: &Machines) {
    machines.run(
        "a",
        "admin init --gtld --tld shop --service-domain example.net --voter 192.0.2.1 --output gtld --no-backup",
        0,
        "",
    );
    for file in ["xx.toml", "com.xx.toml", "gtld/shop.toml"] {
        let text = machines.read(&format!("a/{file}"));
        let lines = text
            .lines()
            .map(|line| line.strip_prefix("# ").filter(|rest| rest.contains(" = ")).unwrap_or(line));
        fs::write(machines.path("a/examples.toml"), lines.collect::<Vec<_>>().join("\n")).unwrap();
        fs::write(machines.path("a/de.txt"), "U+0061\nU+00E4\n").unwrap();
        fs::write(machines.path("a/reserved.csv"), "label,kind\nwww,blocked\n").unwrap();
        machines.run("a", "admin tld plan examples.toml", 0, "EUR");

        let plan = machines.run("a", &format!("admin tld plan {file}"), 0, "--plan ");
        // Only the operator can register a suffix with IANA, and delegate nic.
        let mut warnings = plan.lines().filter(|line| line.contains("ICANN's test"));
        assert!(warnings.all(|line| line.contains("roid_suffix") || line.contains("Delegate nic")), "{plan}");
        let number = plan_number(&plan);
        machines.run("a", &format!("admin tld apply {file} --plan {number}"), 0, "");
    }
}

fn check_names_every_problem(machines: &Machines) {
    machines.run("b", "node check", 0, "of node 2 are usable");
    fs::remove_file(machines.path("b/mail.password")).unwrap();
    machines.edit("b/cluster.toml", "tls.key", "lost.key");
    machines.edit("b/cluster.toml", &format!("{}:7043", machines.ip(2)), "203.0.113.77:43");
    for expected in ["mail.password", "lost.key", "whois cannot listen on 203.0.113.77:43"] {
        machines.run("b", "node check", 1, expected);
    }
    machines.edit("b/cluster.toml", "whois =", "whios =");
    machines.run("b", "node check", 1, "did you mean whois?");
}

fn an_edge_with_https_is_added(machines: &Machines) {
    let ip = machines.ip(5);
    let add = format!(
        "admin cluster add-node --role edge --raft {ip}:7001 --admin {ip}:7091 --metrics {ip}:7090 --rdap-https {ip}:7443"
    );
    machines.run(
        "a",
        &format!("{add} --rdap-acme rdap.nic.xx --acme-http {ip}:7080"),
        1,
        "needs a section [acme]",
    );
    let shared = format!("{add} --rdap-certificate ../tls.crt --rdap-key ../tls.key");
    machines.run("a", &shared, 1, "is the private key of EPP");
    machines.write_certificate("rdap", "rdap.nic.xx");
    let add = format!("{add} --rdap-certificate ../rdap.crt --rdap-key ../rdap.key");
    machines.run("c", &add, 1, "on the machine with the certificate authority");
    machines.run("a", &add, 0, "cluster invite 5");
    let _invitation = machines.invite("5");
    let _edge = machines.join_and_start("d", 5);
    machines.wait_ready(5);
    TcpStream::connect(format!("{ip}:7443")).unwrap();

    machines.write_certificate("rdap", "*.nic.xx");
    fs::create_dir_all(machines.path("d/data/node-9/keys")).unwrap();
    for expected in ["covers epp.nic.xx", "node-9: has the keys of a former node"] {
        machines.run("d", "node check --id 5", 1, expected);
    }
    machines.wait_until("doctor fails for the edge", || {
        machines
            .run("a", "admin doctor --data-dir data --json", 1, "")
            .contains("certificates:node-5/edge-key")
    });
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn one_server_starts_with_one_command_and_grows_by_invitations() {
    let machines = Machines::new();
    let [first, second, third] = [1, 2, 3].map(|machine| machines.ip(machine));
    let mut init = machines.spawn(
        "a",
        &format!(
            "admin init --start --tld xx --service-domain nic.xx --voter {first} --node-data-dir data \
             --resolver {first}:7054 --backup backup --output policies"
        ),
    );
    machines.wait_until("the service is started", || machines.path("a/systemctl.log").exists());
    machines.use_high_ports();
    let _first = machines.spawn("a", "node run --id 1");
    assert!(init.wait_for_exit().success(), "{}", machines.read("log"));
    assert_eq!(machines.read("a/systemctl.log"), "enable --now namingo\n");
    assert!(
        machines.path("a/policies/xx.toml").exists() && !machines.path("a/policies/cluster.toml").exists()
    );
    machines.run("a", "admin keys list --json", 0, "\"active\"");
    assert!(machines.read("log").contains("data/recovery.keys, to offline storage"));
    machines.run("a", "admin registrar write-budget", 0, "20/s");
    machines.run("a", "admin registrar onboard alpha", 1, "give it with --name");
    machines.run("a", "admin tld create xx --open", 0, "");
    machines.wait_until("the service domain is reserved", || {
        machines.run("a", "admin tld show xx --names --json", 0, "").contains("cluster.toml mentions it")
    });

    let invite = format!("admin cluster invite {second}");
    let expired = machines.run("a", &format!("{invite} --expires-in-s 1"), 1, "join --start namingo1_");
    assert!(expired.contains("doesn't seem to be shared") && expired.contains("2 of 2 voters"), "{expired}");
    machines.run("a", &format!("{invite} --role edge"), 1, "is node 2, with the role voter");
    let outdated = machines.read("a/cluster.toml");

    // The third machine shares the backups, and starts as a container does: before it is invited.
    machines.wait_until("the cluster has a folder for its backups", || {
        let mut folders = fs::read_dir(machines.path("a/backup")).into_iter().flatten().flatten();
        folders.any(|folder| folder.file_name().len() == 32)
    });
    fs::create_dir(machines.path("c")).unwrap();
    symlink("../a/backup", machines.path("c/backup")).unwrap();
    let _third = machines.spawn("c", &format!("node join --run --token-file ../tokens/{third}.token"));
    let mut invitation = machines.spawn("a", &format!("{invite} {third} --token-dir ../tokens"));

    let token_file = format!("tokens/{second}.token");
    machines.wait_until("a token is written", || machines.path(&token_file).exists());
    let token = machines.read(&token_file);
    let joined = machines.run("b", &format!("node join --start {token}"), 0, "node 2 (voter)");
    assert!(joined.contains("has no backups of this cluster"), "{joined}");
    assert_eq!(machines.read("b/systemctl.log"), "enable --now namingo\n");
    assert!(invitation.wait_for_exit().success(), "{}", machines.read("log"));

    // A repetition needs neither the invitation nor the token.
    let key = machines.read("b/data/node-2/node.key");
    machines.run("b", &format!("node join {token}"), 0, "Nothing was changed");
    fs::remove_file(machines.path(&token_file)).unwrap();
    let node = machines.spawn("b", &format!("node join --run --token-file ../{token_file}"));
    (2..=3).for_each(|machine| machines.wait_ready(machine));
    assert_eq!(machines.read("b/data/node-2/node.key"), key);
    assert!(!machines.read("log").contains("has no backups of this cluster"));
    for port in [7043, 7044, 7053, 7070, 7443, 7700] {
        machines.wait_until("the service listens", || TcpStream::connect(format!("{third}:{port}")).is_ok());
    }
    a_machine_gets_no_second_number(&machines, &outdated);

    drop(node);
    fs::remove_dir_all(machines.path("b/data")).unwrap();
    machines.run("b", &format!("node join {token}"), 1, "it needs a new number");
    let refused = machines.run("a", &invite, 0, "cluster replace-node 2");
    assert!(!refused.contains("namingo1_") && !machines.path("b/data").exists(), "{refused}");
}

/// `outdated` is a file from before the third node.
fn a_machine_gets_no_second_number(machines: &Machines, outdated: &str) {
    let [third, fourth] = [3, 4].map(|machine| machines.ip(machine));
    machines.wait_until("the first node knows the third", || {
        machines.run("a", "admin cluster status", 0, "").contains(&third)
    });
    fs::write(machines.path("a/cluster.toml"), outdated).unwrap();
    machines.run("a", &format!("admin cluster invite {third} --expires-in-s 1"), 0, "already, as node 3");
    assert_eq!(machines.read("a/cluster.toml"), outdated);

    let _invitation =
        machines.spawn("a", &format!("admin cluster invite {fourth} --role edge --token-dir ../tokens"));
    let token_file = format!("tokens/{fourth}.token");
    machines.wait_until("a token is written", || machines.path(&token_file).exists());
    assert!(machines.read("log").contains("lacks [node.3]"));
    machines.run(
        "b",
        &format!("node join --start --token-file ../{token_file}"),
        1,
        "on the machine of node 2",
    );
    assert!(!machines.path("b/data/node-4").exists() && !machines.path("b/cluster.toml.old").exists());
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn init_takes_a_host_name() {
    let machines = Machines::new();
    machines.run(
        "a",
        "admin init --tld xx --service-domain nic.test --voter localhost --no-backup",
        0,
        "epp.nic.test localhost",
    );
    let file = ClusterFile::load(&machines.path("a/cluster.toml")).unwrap();
    let addresses = &file.nodes[&1].addresses;
    assert_eq!(addresses.raft.to_string(), "localhost:7001");
    assert_eq!(addresses.epp.unwrap().ip(), addresses.raft.listen_address().ip());
    assert!(machines.read("a/prometheus.yml").contains("\"localhost:7090\""));

    // Loopback is no glue.
    machines.run(
        "b",
        "admin init --tld xx --service-domain nic.xx --voter localhost --no-backup",
        2,
        "needs its address",
    );
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_token_is_for_one_node_role_and_authority_and_works_once_until_it_expires() {
    let machines = Machines::new();
    machines.init("");
    let join = |machine: &str, token: &JoinToken, status, expected: &str| {
        machines.run(machine, &format!("node join {}", token.encode()), status, expected)
    };
    assert_eq!(machines.invite("--init --no-backup --expires-in-s 1").wait().unwrap().code(), Some(1));
    let expired = machines.token(3);
    join("c", &expired, 1, "has expired");

    fs::remove_dir_all(machines.path("tokens")).unwrap();
    let _invitation = machines.invite("--init --no-backup");
    let token = machines.token(3);
    let _silent = TcpStream::connect(token.address.to_string()).unwrap();
    for other in [
        expired,
        JoinToken { node: 2, ..token.clone() },
        JoinToken { role: ConfiguredRole::Voter, ..token.clone() },
        JoinToken { secret: [0; 16], ..token.clone() },
    ] {
        join("c", &other, 1, "not from this invitation");
    }
    join("c", &JoinToken { authority: [0; 32], ..token.clone() }, 1, "nothing was sent");
    let word = token.encode();
    assert!((0..word.len()).all(|end| word[..end].parse::<JoinToken>().is_err()));
    assert!(
        format!("\u{feff}{}\r\n {}\r\n", &word[..50], &word[50..]).parse::<JoinToken>().unwrap() == token
    );
    assert_eq!(fs::read_dir(machines.path("c")).unwrap().count(), 0);

    // A failure on the node's machine spends the token, and the invitation makes another.
    fs::write(machines.path("c/cluster.toml"), machines.read("a/cluster.toml").replace("\"xx\"", "\"yy\""))
        .unwrap();
    join("c", &token, 1, "describes another cluster");
    join("d", &token, 1, "used already");
    let next = machines.token(3);
    join("d", &next, 0, "node 3 (edge)");
    join("e", &next, 1, "used already");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_join_fails_until_the_node_can_start() {
    let machines = Machines::new();
    machines.init("--certificate ../tls.crt --certificate-key ../tls.key");
    let _invitation = machines.invite("2 --init --no-backup");
    let token = machines.token(2).encode();

    for option in ["", "--start", "--run"] {
        machines.run("b", &format!("node join {option} {token}"), 1, "has joined, but can't start yet");
    }
    assert!(!machines.path("b/systemctl.log").exists());

    machines.write_certificate("tls", "epp.nic.xx");
    machines.run("b", &format!("node join --start {token}"), 0, "Node 2 runs");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn init_refuses_bad_options_and_writes_nothing() {
    let machines = Machines::new();
    let init = "admin init --tld .XX --service-domain nic.xx";
    machines.run("a", init, 2, "--voter");
    machines.run("a", &format!("{init} --voter 192.0.2.1"), 2, "--no-backup");
    let init = format!("{init} --no-backup");
    for (more, expected) in [
        ("--voter 192.0.2.2", "1, 3 or 5 voters"),
        ("--edge 192.0.2.1", "given twice"),
        ("--edge 192.0.2.2:7001", "without a port"),
        ("--start --voter 192.0.2.2,192.0.2.3", "--start is for one voter"),
        ("--start --mail 127.0.0.1 --mail-user registry", "mail.password"),
        ("--second-level com", "such as com.xx"),
        ("--name-server a.nic.xx", "needs its address"),
        ("--roid-suffix TOO-LONG-A-SUFFIX", "repository.roid_suffix"),
        ("--mail smtp.example.net:x", "--mail"),
        ("--acme https://acme.example/", "--agree-to-terms"),
    ] {
        machines.run("a", &format!("{init} --voter 192.0.2.1 {more}"), 2, expected);
    }
    fs::write(machines.path("a/xx.toml"), "ours").unwrap();
    machines.run("a", &format!("{init} --voter 192.0.2.1"), 1, "xx.toml exists already");
    assert_eq!(fs::read_dir(machines.path("a")).unwrap().count(), 1);

    fs::create_dir_all(machines.path("b/data/ca")).unwrap();
    machines.run(
        "b",
        &format!("{init} --voter 192.0.2.1 --start --node-data-dir data"),
        1,
        "ca exists already",
    );
    assert_eq!(fs::read_dir(machines.path("b")).unwrap().count(), 1);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn init_asks_at_a_terminal() {
    let machines = Machines::new();
    let line = format!("{} init", config::command_hint::quote(program("namingo-admin")));
    let mut script = Command::new("script");
    script
        .args(["-qec", &line, "/dev/null"])
        .current_dir(machines.path(""))
        .stdin(Stdio::piped())
        .stdout(Stdio::piped());
    let Ok(mut child) = script.spawn() else { return println!("SKIPPED: script is not installed") };
    let answers = "shop\ny\nexample.net\n192.0.2.300\n2001:db8::1\n192.0.2.4\ns3://bucket/main\n\nhttps://acme.example/dir\ny\n";
    child.stdin.take().unwrap().write_all(answers.as_bytes()).unwrap();
    let output = child.wait_with_output().unwrap();
    assert!(output.status.success(), "{output:?}");

    let file = ClusterFile::load(&machines.path("cluster.toml")).unwrap();
    assert_eq!(file.nodes[&1].addresses.raft.to_string(), "[2001:db8::1]:7001");
    assert_eq!(
        file.nodes[&2].https.rdap,
        Some(config::CertificateSource::Acme(vec!["rdap.example.net".into()]))
    );
    assert!(
        file.backup.is_some() && file.mail.is_none() && machines.read("shop.toml").contains("icann = true")
    );
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn small_machines_get_a_memory_limit_and_a_node_that_does_not_fit_says_so() {
    let machines = Machines::new();
    let write = |path: &str, text: &str| {
        fs::create_dir_all(machines.path(path).parent().unwrap()).unwrap();
        fs::write(machines.path(path), text).unwrap();
    };
    write("a/proc/meminfo", "MemTotal:        2097152 kB\n");
    // A container on a large machine. The limit is that of its parent group.
    write("c/proc/meminfo", "MemTotal:       67108864 kB\n");
    write("c/proc/self/cgroup", "0::/pod/edge\n");
    write("c/sys/fs/cgroup/pod/memory.max", "1073741824\n");
    write("c/sys/fs/cgroup/pod/edge/memory.max", "max\n");
    let memory_mib = |machine: &str, node: u64| {
        let file = ClusterFile::load(&machines.path(&format!("{machine}/cluster.toml"))).unwrap();
        file.nodes[&node].placement.memory_mib
    };

    machines.init("");
    assert_eq!(memory_mib("a", 1), Some(1536));
    // Every loopback address is this machine's, so the other nodes have the key too.
    let config = machines.read("a/cluster.toml");
    let kept: Vec<&str> = config.lines().filter(|line| !line.starts_with("memory_mib")).collect();
    write("a/cluster.toml", &kept.join("\n"));

    let mut invitation = machines.invite("--init --no-backup");
    let mut nodes =
        [("a", 1), ("b", 2), ("c", 3)].map(|(machine, node)| machines.join_and_start(machine, node));
    assert!(invitation.wait().unwrap().success(), "{}", machines.read("log"));
    (1..=3).for_each(|machine| machines.wait_ready(machine));
    assert_eq!([memory_mib("a", 1), memory_mib("b", 2), memory_mib("c", 3)], [Some(1536), None, Some(768)]);

    // The standby moves to a smaller machine.
    assert!(nodes[1].stop().success());
    write("b/proc/meminfo", "MemTotal:        2097152 kB\n");
    nodes[1] = machines.spawn("b", "node run --id 2");
    machines.wait_ready(2);
    // A separate thread writes the log.
    machines
        .wait_until("the warning", || machines.read("log").contains("Set `memory_mib = 1536` in [node.2]"));

    let report = machines.run("a", "admin doctor --data-dir data --json", 1, "memory:node-2");
    assert!(!report.contains("memory:node-1") && !report.contains("memory:node-3"), "{report}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn init_and_join_leave_nothing_unsynced() {
    if !sync_trace::is_available() {
        return;
    }
    let machines = Machines::new();
    let traced = |machine: &str, line: &str| {
        sync_trace::assert_synced(&machines.command(machine, line), machines.dir.path());
    };

    let voter = machines.ip(1);
    let init = format!(
        "admin init --tld xx --service-domain nic.xx --voter {voter} --node-data-dir var/data \
         --resolver {voter}:7054 --mail {voter}:7025 --mail-user registry --no-backup"
    );
    traced("a", &init);
    fs::write(machines.path("a/mail.password"), "secret\n").unwrap();
    machines.use_high_ports();
    machines.run("a", "admin cluster init", 2, "has no [backup]");
    traced("a", "admin cluster init --no-backup");

    let _invitation = machines.invite("1");
    machines.token(1);
    traced("b", "node join --config etc/cluster.toml --token-file ../tokens/node-1.token");
}
