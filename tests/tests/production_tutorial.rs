//! Runs `docs/tutorial/production-cluster.md` block by block. A machine is a directory and a loopback address.
//!
//! The packages and the firewall are left out, systemd's services are started directly, and backups go to a directory.

use crate::dnssec::servers::{PROGRAMS, TestRoot, is_validated};
use std::{
    fs::{self, File},
    net::SocketAddr,
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    thread::sleep,
    time::{Duration, Instant},
};
use tempfile::TempDir;
use tests::{
    name_servers::are_installed,
    test_cluster::{PortRange, http, program},
};

const TIMEOUT: Duration = Duration::from_secs(120);

/// Stand-ins for the commands that need a real machine.
const SHIMS: &str = r#"
apt() { :; }
ufw() { :; }
ssh() { (cd "../${1##*.}" && shift && "$@"); }
systemctl() { echo "${@: -1}" >> service; }
unbound-control() { :; }
dig() { kdig -p 7153 "$@"; }
"#;

/// What the packages create.
const DIRECTORIES: [&str; 10] = [
    "etc/namingo",
    "etc/default",
    "etc/nsd",
    "etc/knot",
    "etc/unbound/unbound.conf.d",
    "var/lib/namingo",
    "var/lib/nsd",
    "var/lib/knot",
    "run/knot",
    "root",
];

/// Each block of commands, and the machines that the sentence before it names.
fn blocks(page: &str) -> Vec<(&'static [u8], String)> {
    let mut blocks: Vec<(&[u8], String)> = Vec::new();
    let mut introduction = None;
    for line in page.lines().filter(|line| !line.is_empty()) {
        let Some(code) = line.strip_prefix("    ") else {
            introduction = Some(line);
            continue;
        };
        match introduction.take() {
            Some(text) if text.ends_with("On each machine:") => blocks.push((&[1, 2, 3], String::new())),
            Some(text) if text.ends_with("On machine 1:") => blocks.push((&[1], String::new())),
            Some(text) => panic!("this does not say where the commands run: {text}"),
            None => {}
        }
        blocks.last_mut().unwrap().1 += &format!("{code}\n");
    }
    blocks
}

struct Machines {
    dir: TempDir,
    /// The first three bytes of the machines' addresses.
    network: String,
    services: Vec<Child>,
    /// Unbound, below a test root.
    resolver: Option<TestRoot>,
    _reserved: PortRange,
}

impl Machines {
    fn new() -> Machines {
        let dir = TempDir::new().unwrap();
        let reserved = PortRange::take();
        for machine in ["1", "2", "3"] {
            DIRECTORIES
                .iter()
                .for_each(|path| fs::create_dir_all(dir.path().join(machine).join(path)).unwrap());
        }
        let network = format!("127.{}.0.", reserved.offset / 1000);
        Machines { dir, network, services: Vec::new(), resolver: None, _reserved: reserved }
    }

    fn root(&self, machine: u8) -> PathBuf {
        self.dir.path().join(machine.to_string())
    }

    /// Makes paths relative to the machine's directory, and changes the addresses and the privileged ports.
    fn localize(&self, commands: &str) -> String {
        let backups = self.dir.path().join("backups").display().to_string();
        let changes = [
            ("\"127.0.0.1:53\"", "\"192.0.2.9:7153\""),
            ("@127.0.0.1 ", "@192.0.2.9 "),
            ("192.0.2.", self.network.as_str()),
            ("$n.conf", "$n-7153.conf"),
            (" -g knot", ""),
            (":53\n", ":7153\n"),
            ("s3://example-registry/main", backups.as_str()),
            ("\"/var/lib/", "\"../../var/lib/"),
            (" /var/lib/", " var/lib/"),
            (" /etc/", " etc/"),
            (" /root/", " root/"),
            (":700\"", ":7700\""),
            (":43\"", ":7043\""),
            (":53 ", ":7153 "),
            ("@53\n", "@7153\n"),
        ];
        let local = changes.iter().fold(commands.to_owned(), |text, (from, to)| text.replace(from, to));
        assert!(!local.contains("s3://"), "{local}");
        local
    }

    fn command(&self, machine: u8, program: impl AsRef<Path>) -> Command {
        let mut command = Command::new(program.as_ref());
        command.current_dir(self.root(machine)).env("NAMINGO_CONFIG", "etc/namingo/cluster.toml");
        command.stdin(Stdio::null());
        command
    }

    /// Runs commands that must succeed, starts the service that they start, and returns their output.
    fn run(&mut self, machine: u8, commands: &str) -> String {
        let programs = program("namingo-admin").parent().unwrap().display().to_string();
        let mut bash = self.command(machine, "bash");
        bash.args(["-euo", "pipefail", "-c", &format!("{SHIMS}{}", self.localize(commands))]);
        bash.env("PATH", format!("{programs}:{}", std::env::var("PATH").unwrap()))
            .env("N", machine.to_string());
        let ran = bash.output().unwrap();
        let output = String::from_utf8_lossy(&ran.stdout) + String::from_utf8_lossy(&ran.stderr);
        assert!(ran.status.success(), "on machine {machine}:\n{commands}\n{output}");
        for machine in 1..=3 {
            let request = self.root(machine).join("service");
            let services = fs::read_to_string(&request).unwrap_or_default();
            drop(fs::remove_file(request));
            services.lines().for_each(|service| self.start(machine, service));
        }
        output.into_owned()
    }

    fn start(&mut self, machine: u8, service: &str) {
        let root = self.root(machine);
        let mut command = match service {
            "namingo" => {
                let defaults = fs::read_to_string(root.join("etc/default/namingo")).unwrap();
                let mut node = self.command(machine, program("namingo-node"));
                node.arg("run").envs(defaults.lines().filter_map(|line| line.split_once('=')));
                node
            }
            "nsd" | "knot" => {
                let path = root.join(format!("etc/{service}/{service}.conf"));
                let own = root.display();
                let mut config = fs::read_to_string(&path).unwrap().replace(": \"/", &format!(": \"{own}/"));
                if service == "nsd" {
                    let state = format!("{own}/var/lib/nsd");
                    config += &format!(
                        "server:\n username: \"\"\n xfrdir: \"{state}\"\n xfrdfile: \"{state}/xfrd\"\n \
                         zonelistfile: \"{state}/list\"\n pidfile: \"{state}/pid\"\nremote-control:\n control-enable: no\n"
                    );
                }
                fs::write(&path, config.replace("syslog", "stderr")).unwrap();
                let mut server =
                    self.command(machine, if service == "nsd" { "/usr/sbin/nsd" } else { "/usr/sbin/knotd" });
                server.args((service == "nsd").then_some("-d")).arg("-c").arg(path);
                server
            }
            "unbound" => {
                let trial = fs::read_to_string(root.join("etc/unbound/unbound.conf.d/trial.conf")).unwrap();
                let addresses = [8, 9].map(|host| format!("{}{host}:7153", self.network).parse().unwrap());
                self.resolver = Some(TestRoot::start(addresses, &[], &[], &trial));
                return;
            }
            other => panic!("there is no service {other}"),
        };
        let log = File::create(root.join(format!("{service}.log"))).unwrap();
        self.services.push(command.stdout(Stdio::null()).stderr(log).spawn().unwrap());
    }

    fn wait_until(&mut self, what: &str, mut is_done: impl FnMut(&mut Machines) -> bool) {
        let until = Instant::now() + TIMEOUT;
        while !is_done(self) {
            let log = |name: &str| fs::read_to_string(self.root(3).join(name)).unwrap_or_default();
            assert!(Instant::now() < until, "not yet: {what}\n{}{}", log("namingo.log"), log("nsd.log"));
            sleep(Duration::from_millis(100));
        }
    }

    fn are_ready(&mut self) -> bool {
        let metrics = |machine| format!("{}{machine}:7090", self.network).parse::<SocketAddr>().unwrap();
        (1..=3).all(|machine| http(metrics(machine), "GET", "/readyz").is_ok_and(|(status, _)| status == 200))
    }
}

impl Drop for Machines {
    fn drop(&mut self) {
        // NSD's other processes end only after SIGTERM
        for service in &self.services {
            let pid = rustix::process::Pid::from_child(service);
            let _ = rustix::process::kill_process(pid, rustix::process::Signal::TERM);
        }
        self.services.iter_mut().for_each(|service| drop(service.wait()));
    }
}

#[test]
fn the_tutorial_leads_from_empty_machines_to_a_validated_answer() {
    if !are_installed(&["jq"]) || !are_installed(&PROGRAMS) {
        return;
    }
    let page = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/tutorial/production-cluster.md");
    let mut machines = Machines::new();
    let mut output = String::new();
    let mut is_secure = false;
    for (on, commands) in blocks(&fs::read_to_string(page).unwrap()) {
        let plan = output.split("--plan ").nth(1).and_then(|rest| rest.split_whitespace().next());
        let commands = commands.replace("NUMBER", plan.unwrap_or("NUMBER"));
        output = on.iter().map(|machine| machines.run(*machine, &commands)).collect();
        if commands.contains("systemctl enable") {
            machines.wait_until("all nodes are ready", Machines::are_ready);
        } else if commands.contains("cluster status") {
            assert!(output.matches("voter").count() >= 3, "{output}");
        } else if commands.starts_with("namingo-admin zone status") {
            machines.wait_until("signed", |machines| machines.run(1, &commands).contains("KSK"));
            let query = "dig @192.0.2.3 +short example SOA || true";
            machines.wait_until("NSD has the zone", |machines| {
                machines.run(1, query).contains("ns1.example.net")
            });
        } else if commands.contains("tld apply") {
            let status = "namingo-admin zone status";
            machines.wait_until("published", |machines| !machines.run(1, status).contains("unpublished"));
        } else if commands.contains("+dnssec") {
            machines.wait_until("validated", |machines| is_validated(&machines.run(1, &commands)));
            is_secure = machines.run(1, &commands).contains("NOERROR");
        } else if commands.starts_with("dig ") {
            machines.wait_until("the referral", |machines| {
                machines.run(1, &commands).contains("ns.hosting.example.net")
            });
        }
    }
    assert!(is_secure, "the tutorial gets no validated answer");
}
