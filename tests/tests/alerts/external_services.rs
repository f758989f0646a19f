//! Faults between the registry and the rest of the world: clients, name servers, certificates, backups.

use crate::alerts::prometheus_harness::Prometheus;
use rcgen::{CertificateParams, KeyPair};
use rustix::fs::{CWD, RenameFlags, renameat_with};
use std::{
    fs,
    net::{SocketAddr, UdpSocket},
    path::Path,
    thread::sleep,
    time::{Duration, SystemTime},
};
use tests::{
    admin_cli::admin_args,
    process::Process,
    test_cluster::{THIS_RELEASE, TestCluster, connect_from, run_command},
    wait_until,
};

const GOOD: &str = "{ servers = [\"ns1.demo-dns.example\", \"ns.elsewhere.invalid\"] }";
/// A server inside the zone has no address.
const BAD: &str = "{ servers = [\"ns.missing.example\", \"ns.elsewhere.invalid\"] }";

/// Changes `cluster.toml` of a registry that is stopped.
fn configure(registry: &TestCluster, change: impl FnOnce(&mut toml::Table)) {
    let path = registry.data_dir.join("cluster.toml");
    let mut file: toml::Table = fs::read_to_string(&path).unwrap().parse().unwrap();
    change(&mut file);
    fs::write(&path, file.to_string()).unwrap();
}

/// A certificate that ends within days.
fn short_certificate(dir: &Path) -> [String; 2] {
    let key = KeyPair::generate().unwrap();
    let mut certificate = CertificateParams::new(vec!["epp.example".to_owned()]).unwrap();
    certificate.not_after = (SystemTime::now() + Duration::from_secs(3 * 86_400)).into();
    let texts = [certificate.self_signed(&key).unwrap().pem(), key.serialize_pem()];
    let files = ["short.crt", "short.key"].map(|name| dir.join(name));
    files.iter().zip(texts).for_each(|(file, text)| fs::write(file, text).unwrap());
    files.map(|file| file.display().to_string())
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn external_faults_fire_alerts() {
    let mut registry = TestCluster::start(1, 0);
    let Some(prometheus) = Prometheus::watch(&registry) else { return };
    assert!(registry.stop());
    let location = registry.data_dir.with_extension("backup");
    let [certificate, key] = short_certificate(&registry.data_dir);
    configure(&registry, |file| {
        let limits = toml::toml! { connections = 2 };
        file["limits"].as_table_mut().unwrap().insert("whois".into(), limits.into());
        let backup = format!("to = {:?}\nlog_every_s = 1", location.display().to_string());
        file.insert("backup".into(), backup.parse::<toml::Table>().unwrap().into());
        // nobody listens at this port
        let mail = "server = \"127.0.0.1\"\nport = 1\ntls = \"none\"\nfrom = \"noreply@registry.example\"\n\
            pages = \"https://registry.example/\"";
        file.insert("mail".into(), mail.parse::<toml::Table>().unwrap().into());
        let node = file["node"]["1"].as_table_mut().unwrap();
        node.insert("epp_certificate".into(), certificate.into());
        node.insert("epp_key".into(), key.into());
    });
    registry.speedup = "mail=100";
    registry.start_node(1);
    prometheus.wait_firing("CertificateEnds");

    // one network can't take all connections
    let client = |network| connect_from([127, 0, network, 1].into(), registry.at(1, 7043)).unwrap();
    let clients = [1, 2, 3].map(client);
    prometheus.wait_firing("ServiceFull");
    drop(clients);

    // a server that takes messages and never answers
    let silent = UdpSocket::bind("127.0.0.1:0").unwrap();
    let at: SocketAddr = silent.local_addr().unwrap();
    registry.provider("quay", &[at], &[]);
    registry.set_policy("example", &[("dns", GOOD)]);
    prometheus.wait_firing("NameServerFails");
    prometheus.wait_firing("NameServerBehind");
    registry.set_policy("example", &[("dns", BAD)]);
    prometheus.wait_firing("ZoneStopped");
    admin_args(&registry, &["zone", "freeze", "example", "--reason", "a test"]);
    prometheus.wait_firing("ZoneFrozen");

    queue_undeliverable_mail(&registry);
    prometheus.wait_firing("NoMail");
    prometheus.wait_firing("JobOverdue");

    restore(&mut registry, &prometheus);
    wait_until!(
        !prometheus.query("namingo_backup_time_seconds{what=\"log\"}").is_empty(),
        "the log is not backed up"
    );
    let cluster = fs::read_dir(&location).unwrap().next().unwrap().unwrap().path();
    fs::rename(cluster.join("history/log"), location.with_extension("log-files")).unwrap();
    prometheus.wait_firing("BackupLogGap");
    // In one step, because the jobs create a missing directory.
    let file = location.with_extension("gone");
    fs::write(&file, "no directory").unwrap();
    renameat_with(CWD, &file, CWD, &location, RenameFlags::EXCHANGE).unwrap();
    // an idle node uploads nothing for minutes
    admin_args(&registry, &["tld", "create", "unsaved", "--minimum-data"]);
    prometheus.wait_firing("BackupFails");
    prometheus.wait_firing("BackupOld");
    prometheus.wait_firing("FullBackupOld");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn overdue_invoice_fires_alert() {
    let registry = TestCluster::start_with_fixed_clock(1, "2027-03-20T12:00:00Z");
    let Some(prometheus) = Prometheus::watch(&registry) else { return };
    // the seller has no tax rate
    let seat = ["--street", "Quay", "--city", "Amsterdam", "--country", "NL"];
    admin_args(&registry, &[&["billing", "seller", "--name", "Registry"][..], &seat].concat());
    admin_args(&registry, &["billing", "account", "alpha", "EUR"]);
    admin_args(&registry, &["billing", "adjust", "alpha", "-10.00 EUR", "--reason", "fee"]);
    admin_args(&registry, &["clock", "advance", "14d"]);
    prometheus.wait_firing("InvoicesWait");
    registry.wait_logged("invoices need attention");
}

/// Registers a name whose registrant has to confirm an e-mail address.
fn queue_undeliverable_mail(registry: &TestCluster) {
    let verify = "[{ level = \"low\", from = 0, want = [\"email\"], names = \"in\" }]";
    registry.set_policy("test", &[("contacts", "[]"), ("verify", verify), ("verify_on", "[\"create\"]")]);
    let mut session = registry.session(1, "alpha");
    let contact = "<create><contact:create xmlns:contact=\"urn:ietf:params:xml:ns:contact-1.0\"><contact:id>ada</contact:id>\
        <contact:postalInfo type=\"loc\"><contact:name>Ada</contact:name><contact:addr><contact:city>Ede</contact:city>\
        <contact:cc>NL</contact:cc></contact:addr></contact:postalInfo><contact:email>ada@holder.example</contact:email>\
        <contact:authInfo><contact:pw/></contact:authInfo></contact:create></create>";
    let domain = "<create><domain:create xmlns:domain=\"urn:ietf:params:xml:ns:domain-1.0\"><domain:name>ada.test\
        </domain:name><domain:registrant>ada</domain:registrant><domain:authInfo><domain:pw/></domain:authInfo>\
        </domain:create></create>";
    for command in [contact, domain] {
        session.expect(command, 1000);
    }
}

/// Restores the registry's backup beside it, and starts the copy instead.
fn restore(registry: &mut TestCluster, prometheus: &Prometheus) {
    let keys = registry.data_dir.with_extension("keys").display().to_string();
    admin_args(registry, &["keys", "export", &keys]);
    admin_args(registry, &["backup", "create"]);
    // the log behind the backup follows every second
    sleep(Duration::from_secs(2));
    let place = registry.data_dir.with_extension("backup").display().to_string();
    let config = registry.data_dir.join("restored.toml").display().to_string();
    fs::copy(registry.data_dir.join("cluster.toml"), &config).unwrap();
    let text = fs::read_to_string(&config).unwrap().replace("data_dir = \".\"", "data_dir = \"restored\"");
    fs::write(&config, text).unwrap();
    registry.kill(1);
    admin_args(registry, &["backup", "restore", "--from", &place, "--keys", &keys, "--config", &config]);
    let restored = Process::spawn(&mut run_command(THIS_RELEASE, config.as_ref(), 2));
    registry.wait_node(1);
    prometheus.wait_firing("JobsHeld");
    drop(restored);
    registry.start_node(1);
}
