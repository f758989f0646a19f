//! Name servers of other authors, started on loopback with the configuration files of `docs/dns`.

use crate::test_cluster::TestCluster;
use std::{
    fs,
    net::SocketAddr,
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    thread::sleep,
    time::{Duration, Instant},
};
use tempfile::TempDir;

/// How long anything may take on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(90);
/// Where the servers of the configuration files listen, and what a test puts there.
const EXAMPLE_ADDRESSES: [&str; 5] = ["192.0.2.21", "192.0.2.22", "192.0.2.23", "192.0.2.31", "192.0.2.41"];
/// The key between signer, validator and public servers.
const CHAIN_KEY: &str = "Y2hhaW5jaGFpbmNoYWluY2hhaW5jaGFpbmNoYWluY2g=";

/// Ports for a set of servers, by the addresses that they have in the configuration files.
pub struct NameServerPorts(crate::test_cluster::PortRange);

impl Default for NameServerPorts {
    fn default() -> NameServerPorts {
        // not ports that the kernel picks: an outgoing connection can take those first
        NameServerPorts(crate::test_cluster::PortRange::take())
    }
}

impl NameServerPorts {
    pub fn address(&self, address: &str) -> SocketAddr {
        let mut ports = (7500 + self.0.offset..).zip(EXAMPLE_ADDRESSES);
        let (port, _) = ports.find(|(_, of)| *of == address).expect("a place of the configuration files");
        ([127, 0, 0, 1], port).into()
    }
}

/// A running server; it ends with the value.
pub struct NameServer {
    pub at: SocketAddr,
    child: Child,
    dir: TempDir,
}

impl Drop for NameServer {
    fn drop(&mut self) {
        self.stop();
    }
}

impl NameServer {
    fn stop(&mut self) {
        // its other processes end only if it is asked
        let pid = i32::try_from(self.child.id()).ok().and_then(rustix::process::Pid::from_raw);
        let _ = pid.map(|pid| rustix::process::kill_process(pid, rustix::process::Signal::TERM));
        let until = Instant::now() + Duration::from_secs(20);
        while matches!(self.child.try_wait(), Ok(None)) && Instant::now() < until {
            sleep(Duration::from_millis(20));
        }
        drop(self.child.kill());
        drop(self.child.wait());
    }
}

/// The path of a name server's program. Those in the folder `NAMINGO_KNOT` replace the installed ones.
pub fn server_program(name: &str) -> PathBuf {
    let unpacked = std::env::var_os("NAMINGO_KNOT").map(|folder| Path::new(&folder).join(name));
    unpacked.filter(|path| path.exists()).unwrap_or_else(|| Path::new("/usr/sbin").join(name))
}

/// Whether all programs are installed; says so loudly where one is not.
pub fn are_installed(programs: &[&str]) -> bool {
    let dirs = ["/usr/sbin", "/usr/bin", "/usr/local/sbin", "/usr/local/bin"];
    let is_there = |program: &&&str| !dirs.iter().any(|dir| Path::new(dir).join(program).exists());
    match programs.iter().find(is_there) {
        Some(program) => {
            test_support::not_installed(program);
            false
        }
        None => true,
    }
}

impl NameServer {
    /// Starts the server of a configuration file, which listens at `address` there, with the key of a provider.
    ///
    /// # Panics
    /// It can't be started.
    pub fn start(
        registry: &TestCluster,
        address: (&str, &str),
        ports: &NameServerPorts,
        key: (&str, &str),
    ) -> NameServer {
        NameServer::start_behind([1, 2, 3].map(|node| registry.at(node, 7053)), address, ports, key)
    }

    /// The same for a server that takes its zones from these addresses.
    ///
    /// # Panics
    /// It can't be started.
    pub fn start_behind(
        nodes: [SocketAddr; 3],
        (file, address): (&str, &str),
        ports: &NameServerPorts,
        (provider, secret): (&str, &str),
    ) -> NameServer {
        let dir = tempfile::tempdir().expect("a temporary folder");
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/dns").join(file);
        let text = fs::read_to_string(&path).unwrap_or_else(|e| panic!("{}: {e}", path.display()));
        let mut text = text.replace("quay", provider).replace("SECRET", secret).replace("CHAIN", CHAIN_KEY);
        let own = dir.path().display().to_string();
        for system in
            ["/var/lib/nsd", "/run/nsd", "/var/cache/bind", "/run/named", "/run/knot", "/var/lib/knot"]
        {
            text = text.replace(system, &own);
        }
        for (node, at) in (1..).zip(nodes) {
            let port = at.port();
            text = text.replace(&format!("192.0.2.{node}@7053"), &format!("127.0.0.1@{port}"));
            text = text.replace(&format!("192.0.2.{node} port 7053"), &format!("127.0.0.1 port {port}"));
            text = text.replace(&format!("192.0.2.{node} "), "127.0.0.1 ");
        }
        for of in EXAMPLE_ADDRESSES {
            let port = ports.address(of).port();
            text = text.replace(&format!("{of}@53"), &format!("127.0.0.1@{port}"));
            text = text.replace(&format!("{of} port 53"), &format!("127.0.0.1 port {port}"));
            text = text.replace(
                &format!("listen-on port 53 {{ {of}"),
                &format!("listen-on port {port} {{ 127.0.0.1"),
            );
            text = text.replace(&format!("{of} "), "127.0.0.1 ");
        }
        if file.starts_with("bind") {
            // All would share the port of rndc.
            text += "controls { };\n";
        }
        NameServer::run(file, &text, ports.address(address), dir)
    }

    /// Starts a Knot that serves a zone unchanged at the signer's address.
    ///
    /// # Panics
    /// It can't be started.
    pub fn start_fake_signer(zone: &str, ports: &NameServerPorts) -> NameServer {
        let dir = tempfile::tempdir().expect("a temporary folder");
        fs::write(dir.path().join("example.zone"), zone).expect("a zone file");
        let own = dir.path().display();
        let at = ports.address("192.0.2.31");
        let to = ports.address("192.0.2.41");
        let text = format!(
            "server:\n    listen: 127.0.0.1@{}\n    rundir: \"{own}\"\nlog:\n  - target: stderr\n    any: info\n\
             database:\n    storage: \"{own}\"\nkey:\n  - id: chain\n    algorithm: hmac-sha256\n    secret: {CHAIN_KEY}\n\
             remote:\n  - id: validator\n    address: 127.0.0.1@{}\n    key: chain\n\
             acl:\n  - id: validator\n    key: chain\n    action: transfer\n\
             zone:\n  - domain: example\n    storage: \"{own}\"\n    file: example.zone\n    notify: validator\n    \
             acl: validator\n    semantic-checks: off\n",
            at.port(),
            to.port()
        );
        NameServer::run("knot.conf", &text, at, dir)
    }

    /// Starts an NSD that serves `example` from a file, and never transfers it.
    ///
    /// # Panics
    /// It can't be started.
    pub fn start_static(zone: &str, at: SocketAddr) -> NameServer {
        let dir = tempfile::tempdir().expect("a temporary folder");
        fs::write(dir.path().join("example.zone"), zone).expect("a zone file");
        let own = dir.path().display();
        let text = format!(
            "server:\n    ip-address: 127.0.0.1@{}\n    zonesdir: \"{own}\"\n    xfrdfile: \"\"\n    database: \"\"\n    \
             zonelistfile: \"{own}/zone.list\"\n    pidfile: \"{own}/nsd.pid\"\n\
             remote-control:\n    control-enable: no\n\
             zone:\n    name: \"example\"\n    zonefile: \"example.zone\"\n",
            at.port()
        );
        NameServer::run("nsd-static.conf", &text, at, dir)
    }

    /// The whole zone `example`, as whoever has the key of the chain gets it.
    pub fn transfer(&self) -> String {
        self.dig(&["example", "AXFR", "-y", &format!("hmac-sha256:chain:{CHAIN_KEY}")])
    }

    /// # Panics
    /// The server doesn't refuse to transfer a zone to a client without a key.
    pub fn assert_refuses_transfers(&self, zone: &str) {
        for rtype in ["AXFR", "IXFR=1"] {
            let mut kdig = Command::new("kdig");
            kdig.arg(format!("@{}", self.at.ip())).arg("-p").arg(self.at.port().to_string());
            let output = crate::process::printed(&kdig.args([zone, rtype]).output().expect("kdig runs"));
            assert!(output.contains("REFUSED") || output.contains("NOTAUTH"), "{rtype} of {zone}: {output}");
        }
    }

    /// Starts the program that a configuration is for.
    fn run(file: &str, text: &str, at: SocketAddr, dir: TempDir) -> NameServer {
        let config = dir.path().join(file);
        fs::write(&config, text).expect("a configuration file");
        let log = fs::File::create(dir.path().join("log")).expect("a log file");
        let mut command = match file.split('-').next() {
            Some("nsd") => {
                let mut nsd = Command::new("/usr/sbin/nsd");
                nsd.args(["-d", "-u", &user()]).arg("-c").arg(&config);
                nsd
            }
            Some("bind") => {
                let mut named = Command::new("/usr/sbin/named");
                named.args(["-g", "-c"]).arg(&config);
                named
            }
            _ => {
                let mut knot = Command::new(server_program("knotd"));
                knot.arg("-c").arg(&config);
                knot
            }
        };
        let output = log.try_clone().expect("the log file");
        let child =
            command.stdin(Stdio::null()).stdout(output).stderr(log).spawn().expect("the server starts");
        NameServer { at, child, dir }
    }

    /// Stops a Knot, and starts it again with its data after `meanwhile`.
    ///
    /// # Panics
    /// It can't be started.
    pub fn restart_knot(&mut self, file: &str, meanwhile: impl FnOnce()) {
        self.stop();
        meanwhile();
        let log =
            fs::OpenOptions::new().append(true).open(self.dir.path().join("log")).expect("the log file");
        let mut knot = Command::new(server_program("knotd"));
        self.child = knot.arg("-c").arg(self.dir.path().join(file)).stderr(log).spawn().expect("Knot starts");
    }

    pub fn log(&self) -> String {
        fs::read_to_string(self.dir.path().join("log")).unwrap_or_default()
    }

    pub fn dir(&self) -> PathBuf {
        self.dir.path().to_owned()
    }

    /// What `kdig` prints of a response.
    pub fn dig(&self, arguments: &[&str]) -> String {
        let at = format!("@{}", self.at.ip());
        let port = self.at.port().to_string();
        let output = Command::new("kdig")
            .args([
                &at,
                "-p",
                &port,
                "+norec",
                "+time=2",
                "+retry=0",
                "+noall",
                "+answer",
                "+authority",
                "+additional",
            ])
            .args(arguments)
            .output();
        String::from_utf8_lossy(&output.expect("kdig runs").stdout).into_owned()
    }

    /// The serial of the zone `example`, once the server has it.
    pub fn serial(&self) -> Option<u32> {
        self.serial_of("example")
    }

    /// The serial of a zone, once the server has it.
    pub fn serial_of(&self, zone: &str) -> Option<u32> {
        let soa = self.dig(&[zone, "SOA", "+noauthority", "+noadditional"]);
        soa.split_whitespace().skip_while(|word| *word != "SOA").nth(3)?.parse().ok()
    }

    /// Waits until a response holds a text.
    ///
    /// # Panics
    /// It does not in time.
    pub fn wait_for(&self, query: &[&str], text: &str) {
        let until = Instant::now() + TIMEOUT;
        loop {
            let output = self.dig(query);
            if output.contains(text) {
                return;
            }
            assert!(Instant::now() < until, "{query:?} has no {text:?}: {output}\n{}", self.log());
            sleep(Duration::from_millis(100));
        }
    }
}

/// NSD gives up its rights, and has to read its files then.
fn user() -> String {
    let output = Command::new("id").arg("-un").output().expect("id runs");
    String::from_utf8_lossy(&output.stdout).trim().to_owned()
}

impl TestCluster {
    /// Adds a provider; its secret.
    ///
    /// # Panics
    /// It is refused.
    pub fn provider(&self, name: &str, servers: &[SocketAddr], behind_signer: &[SocketAddr]) -> String {
        let mut arguments: Vec<String> =
            ["zone", "provider", "add", name, "--json"].map(str::to_owned).into();
        arguments.extend(servers.iter().flat_map(|at| ["--server".to_owned(), at.to_string()]));
        arguments.extend(behind_signer.iter().flat_map(|at| ["--behind-signer".to_owned(), at.to_string()]));
        let output = self.admin(1, &arguments.iter().map(String::as_str).collect::<Vec<_>>());
        let added: serde_json::Value = serde_json::from_str(&output).expect("JSON");
        added["secret"].as_str().expect("a secret").to_owned()
    }
}
