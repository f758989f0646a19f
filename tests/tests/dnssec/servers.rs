//! Name servers and a resolver on loopback, and zones that BIND's tools sign.

use std::{
    fs::{self, File},
    net::SocketAddr,
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    sync::atomic::{AtomicU32, Ordering},
    thread::sleep,
    time::{Duration, Instant},
};
use tempfile::TempDir;
use tests::name_servers::server_program;

pub const PROGRAMS: [&str; 7] =
    ["knotd", "knotc", "kdig", "nsd", "unbound", "dnssec-signzone", "dnssec-keygen"];

/// Runs a program that must succeed, and returns its output.
pub fn run(dir: &Path, program: &str, arguments: &[&str]) -> String {
    let output = Command::new(program).args(arguments).current_dir(dir).output().unwrap();
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    assert!(
        output.status.success(),
        "{program} {arguments:?}: {text}{}",
        String::from_utf8_lossy(&output.stderr)
    );
    text
}

/// The response of a server with its header. `query` is such as `xx SOA`.
pub fn dig(at: SocketAddr, query: &str) -> String {
    let mut kdig = Command::new("kdig");
    kdig.args([&format!("@{}", at.ip()), "-p", &at.port().to_string(), "+dnssec", "+time=3", "+retry=1"]);
    String::from_utf8_lossy(&kdig.args(query.split(' ')).output().unwrap().stdout).into_owned()
}

/// Whether a resolver says that it has validated a response.
pub fn is_validated(response: &str) -> bool {
    response.lines().any(|line| line.starts_with(";; Flags:") && line.contains(" ad"))
}

/// Waits for a value, and fails with the last explanation after two minutes.
pub fn wait_for<T>(mut attempt: impl FnMut() -> Result<T, String>) -> T {
    let until = Instant::now() + Duration::from_secs(120);
    loop {
        match attempt() {
            Ok(value) => return value,
            Err(why) => assert!(Instant::now() < until, "waited in vain: {why}"),
        }
        sleep(Duration::from_millis(400));
    }
}

/// A running server; it ends with the value.
pub struct Daemon {
    child: Child,
    config: PathBuf,
}

impl Daemon {
    pub fn start(software: &str, config: &Path) -> Daemon {
        Daemon::start_with_env(software, config, &[])
    }

    pub fn start_with_env(software: &str, config: &Path, env: &[(&str, &Path)]) -> Daemon {
        let (program, flags): (&str, &[&str]) = match software {
            "knot" => ("knotd", &[]),
            "bind" => ("named", &["-g", "-n", "1"]),
            "powerdns" => ("pdns_server", &[]),
            other => (other, &["-d"]),
        };
        let log = File::create(config.with_extension("log")).unwrap();
        let mut command = Command::new(server_program(program));
        match software {
            "powerdns" => command.arg(format!("--config-dir={}", config.parent().unwrap().display())),
            _ => command.args(flags).arg("-c").arg(config),
        };
        command.envs(env.iter().copied()).stdin(Stdio::null()).stdout(log.try_clone().unwrap());
        Daemon { child: command.stderr(log).spawn().unwrap(), config: config.to_owned() }
    }

    pub fn log(&self) -> String {
        fs::read_to_string(self.config.with_extension("log")).unwrap_or_default()
    }

    /// Runs `knotc`. `command` is such as `zone-reload xx`.
    pub fn knotc(&self, command: &str) {
        let mut arguments = vec!["-c", self.config.to_str().unwrap(), "-b"];
        arguments.extend(command.split(' '));
        run(Path::new("/"), server_program("knotc").to_str().unwrap(), &arguments);
    }
}

impl Drop for Daemon {
    fn drop(&mut self) {
        if std::thread::panicking() {
            let log = self.log();
            let lines: Vec<_> =
                log.lines().filter(|line| !line.contains("notify,") && !line.contains("XFR,")).collect();
            println!("{}:\n{}", self.config.display(), lines[lines.len().saturating_sub(25)..].join("\n"));
        }
        // NSD's other processes end only after SIGTERM
        let _ = rustix::process::kill_process(
            rustix::process::Pid::from_child(&self.child),
            rustix::process::Signal::TERM,
        );
        drop(self.child.wait());
    }
}

/// A key that signs both the keys and the data of a zone.
pub struct Key {
    file: PathBuf,
    pub ds: String,
    pub dnskey: String,
}

impl Key {
    pub fn sha384(&self) -> String {
        let record = run(Path::new("/"), "dnssec-dsfromkey", &["-a", "SHA-384", self.file.to_str().unwrap()]);
        record.split_once(" IN DS ").unwrap().1.trim().to_owned()
    }
}

/// Makes keys, and signs zones with them.
pub struct ZoneSigner {
    dir: TempDir,
    serial: AtomicU32,
}

impl ZoneSigner {
    pub fn new() -> ZoneSigner {
        ZoneSigner { dir: TempDir::new().unwrap(), serial: AtomicU32::new(1) }
    }

    pub fn key(&self, zone: &str) -> Key {
        self.key_of("ECDSAP256SHA256", zone)
    }

    pub fn key_of(&self, algorithm: &str, zone: &str) -> Key {
        let name = run(self.dir.path(), "dnssec-keygen", &["-q", "-a", algorithm, "-f", "KSK", zone]);
        let file = self.dir.path().join(format!("{}.key", name.trim()));
        let data = |text: String, rtype: &str| text.split_once(rtype).unwrap().1.trim().to_owned();
        let ds = data(run(self.dir.path(), "dnssec-dsfromkey", &["-2", file.to_str().unwrap()]), " IN DS ");
        Key { ds, dnskey: data(fs::read_to_string(&file).unwrap(), " IN DNSKEY "), file }
    }

    /// A zone with an SOA and an NS record, and these other ones. All TTLs are two seconds.
    pub fn unsigned(&self, records: &str) -> String {
        let serial = self.serial.fetch_add(1, Ordering::Relaxed);
        format!("$TTL 2\n@ SOA a.root. dns.root. {serial} 900 300 86400 2\n@ NS a.root.\n{records}\n")
    }

    /// The same, with these keys and signed by them. The signatures are valid from and until so many hours from now.
    pub fn sign(&self, zone: &str, records: &str, keys: &[&Key], (from, until): (i32, i32)) -> String {
        let published: Vec<_> = keys.iter().map(|key| format!("@ DNSKEY {}\n", key.dnskey)).collect();
        fs::write(self.dir.path().join("zone"), self.unsigned(records) + &published.concat()).unwrap();
        let [from, until] = [from, until].map(|hours| format!("now{:+}", hours * 3600));
        let mut arguments = vec![
            "-q", "-z", "-P", "-n", "1", "-O", "full", "-f", "-", "-o", zone, "-s", &from, "-e", &until,
            "zone",
        ];
        arguments.extend(keys.iter().map(|key| key.file.to_str().unwrap()));
        run(self.dir.path(), "dnssec-signzone", &arguments)
    }
}

/// Valid for a month.
pub const FRESH: (i32, i32) = (-1, 720);

/// A Knot that serves zone files as they are.
pub struct Authority {
    daemon: Daemon,
    dir: TempDir,
}

fn file_name(zone: &str) -> String {
    format!("{}.zone", if zone == "." { "root" } else { zone })
}

impl Authority {
    /// `zones`: names and texts.
    pub fn start(at: SocketAddr, zones: &[(&str, String)]) -> Authority {
        let dir = TempDir::new().unwrap();
        let own = dir.path().display();
        let mut config = format!(
            "server:\n  listen: {}@{}\n  rundir: \"{own}\"\ndatabase:\n  storage: \"{own}\"\n\
             template:\n  - id: default\n    storage: \"{own}\"\n    journal-content: none\n    zonefile-sync: -1\nzone:\n",
            at.ip(),
            at.port()
        );
        for (zone, text) in zones {
            fs::write(dir.path().join(file_name(zone)), text).unwrap();
            config += &format!("  - domain: {zone}\n    file: {}\n", file_name(zone));
        }
        fs::write(dir.path().join("knot.conf"), config).unwrap();
        let daemon = Daemon::start("knot", &dir.path().join("knot.conf"));
        for (zone, _) in zones {
            wait_for(|| {
                dig(at, &format!("{zone} SOA")).contains("NOERROR").then_some(()).ok_or_else(|| daemon.log())
            });
        }
        Authority { daemon, dir }
    }

    pub fn replace(&self, zone: &str, text: &str) {
        fs::write(self.dir.path().join(file_name(zone)), text).unwrap();
        self.daemon.knotc(&format!("-f zone-reload {zone}"));
    }
}

/// A signed root zone, and an Unbound that trusts only its key.
pub struct TestRoot {
    pub resolver: SocketAddr,
    pub signer: ZoneSigner,
    key: Key,
    address: String,
    authority: Authority,
    unbound: Daemon,
}

/// Unbound can reach nothing but loopback, and knows no other root.
const UNBOUND: &str = "server:
  username: \"\"
  chroot: \"\"
  pidfile: \"\"
  use-syslog: no
  val-log-level: 2
  do-ip6: no
  outgoing-interface: 127.0.0.1
  do-not-query-localhost: no
  do-not-query-address: 0.0.0.0/2
  do-not-query-address: 64.0.0.0/3
  do-not-query-address: 96.0.0.0/4
  do-not-query-address: 112.0.0.0/5
  do-not-query-address: 120.0.0.0/6
  do-not-query-address: 124.0.0.0/7
  do-not-query-address: 126.0.0.0/8
  do-not-query-address: 128.0.0.0/1
  trust-anchor-signaling: no
  qname-minimisation: no
  aggressive-nsec: no
  val-sig-skew-min: 0
  val-sig-skew-max: 0
  val-bogus-ttl: 1
  infra-host-ttl: 2
  infra-cache-min-rtt: 1500
";

impl TestRoot {
    /// A referral can't name a port, so `stubs` says where each zone is. Trust comes from the root alone. The root's server
    /// also has `zones`. `more` is added to Unbound's configuration.
    pub fn start(
        [at, resolver]: [SocketAddr; 2],
        zones: &[(&str, String)],
        stubs: &[(&str, SocketAddr)],
        more: &str,
    ) -> TestRoot {
        let signer = ZoneSigner::new();
        let key = signer.key(".");
        let address = format!("a.root. A {}\n", at.ip());
        let root = [(".", signer.sign(".", &address, &[&key], FRESH))];
        let authority = Authority::start(at, &[&root[..], zones].concat());
        let mut config = format!(
            "{UNBOUND}  interface: {}@{}\n  trust-anchor: \". DS {}\"\n",
            resolver.ip(),
            resolver.port(),
            key.ds
        );
        let own = root
            .iter()
            .map(|(zone, _)| *zone)
            .chain(zones.iter().map(|(zone, _)| *zone))
            .map(|zone| (zone, at));
        for (zone, at) in own.chain(stubs.iter().copied()) {
            config += &format!("stub-zone:\n  name: \"{zone}\"\n  stub-addr: {}@{}\n", at.ip(), at.port());
        }
        let path = authority.dir.path().join("unbound.conf");
        fs::write(&path, config + more).unwrap();
        let unbound = Daemon::start("unbound", &path);
        wait_for(|| is_validated(&dig(resolver, ". SOA")).then_some(()).ok_or_else(|| unbound.log()));
        TestRoot { resolver, signer, key, address, authority, unbound }
    }

    /// Replaces the root's delegations: each zone with its DS records.
    pub fn delegate(&self, zones: &[(&str, &[&str])]) {
        let mut records = String::new();
        for (zone, ds) in zones {
            records += &format!("{zone}. NS a.root.\n");
            records.extend(ds.iter().map(|ds| format!("{zone}. DS {ds}\n")));
        }
        self.publish(&records);
    }

    /// Replaces the root's delegations with these lines of a zone file.
    pub fn publish(&self, records: &str) {
        let records = self.address.clone() + records;
        self.authority.replace(".", &self.signer.sign(".", &records, &[&self.key], FRESH));
    }

    /// Makes Unbound reload, which empties its cache. It remembers a failed validation for a minute, whatever the TTL.
    pub fn flush_cache(&self) {
        let pid = rustix::process::Pid::from_child(&self.unbound.child);
        rustix::process::kill_process(pid, rustix::process::Signal::HUP).unwrap();
    }

    /// Waits until the resolver validates a response that has a text.
    pub fn wait_validated(&self, query: &str, text: &str) {
        wait_for(|| {
            let response = dig(self.resolver, query);
            if is_validated(&response) && response.contains(text) {
                Ok(())
            } else {
                Err(format!("{query}: {response}"))
            }
        });
    }
}
