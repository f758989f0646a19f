//! Three voters whose files, clocks and surroundings differ.

use super::{apply_remedy, expect};
use rcgen::{CertificateParams, DnType, KeyPair};
use rustls::{
    ServerConfig, ServerConnection, StreamOwned,
    pki_types::{CertificateDer, PrivateKeyDer, pem::PemObject},
};
use std::{
    fs,
    io::{self, BufRead, BufReader, Write},
    net::{TcpListener, TcpStream},
    path::{Path, PathBuf},
    sync::Arc,
    thread,
    time::UNIX_EPOCH,
};
use tests::{
    admin_cli::admin,
    mail_server::MailServer,
    test_cluster::{TestCluster, faketime, http},
};

/// Writes `NAME.pem`, which expires in so many days, and returns the certificate for the nodes to trust.
fn certificate(registry: &TestCluster, name: &str, days: i64) -> String {
    let mut params = CertificateParams::new(["localhost".to_owned(), "127.0.0.1".to_owned()]).unwrap();
    params.distinguished_name.push(DnType::CommonName, name);
    let expiry_s = UNIX_EPOCH.elapsed().unwrap().as_secs().saturating_add_signed(days * 86_400);
    params.not_after = rcgen::date_time_ymd(1970, 1, 1) + std::time::Duration::from_secs(expiry_s);

    let key = KeyPair::generate().unwrap();
    let pem = params.self_signed(&key).unwrap().pem();
    fs::write(registry.data_dir.join(format!("{name}.pem")), pem.clone() + &key.serialize_pem()).unwrap();
    pem
}

/// Starts a node with this `cluster.toml`, and waits until it has read it.
fn start(registry: &mut TestCluster, node: u64, config: &str, more: &[(&str, &str)]) {
    fs::write(registry.data_dir.join("cluster.toml"), config).unwrap();
    let trusted = registry.data_dir.join("trusted.pem");
    registry.spawn_with(node, &[&[("SSL_CERT_FILE", trusted.to_str().unwrap())], more].concat());
    registry.wait_until("the node answers", || http(registry.at(node, 7090), "GET", "/healthz").is_ok());
}

fn with_keys(config: &str, node: u64, keys: &str) -> String {
    config.replace(&format!("\n[node.{node}]\n"), &format!("\n[node.{node}]\n{keys}\n"))
}

fn last_in(dir: PathBuf) -> PathBuf {
    fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().path()).max().unwrap()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn findings_about_nodes_and_services_go_with_their_remedies() {
    let mut registry = TestCluster::start(3, 0);
    let unconfigured = ["failure backup: [backup]", "warning mail: [mail]", "warning rdap: rdap_url"];
    expect(
        &registry,
        &[&unconfigured[..], &["failure certificates:node-2/epp: no trusted authority"]].concat(),
    );

    let step = expect(&registry, &["warning authority-key:node-2"]).remove(0).step.unwrap();
    fs::rename(step.split(' ').nth(1).unwrap(), registry.data_dir.with_file_name("offline")).unwrap();
    expect(&registry, &["ok authority-key"]);
    assert!(registry.stop());

    let trusted =
        [("good", 90), ("soon", 3), ("expired", -1)].map(|(name, days)| certificate(&registry, name, days));
    fs::write(registry.data_dir.join("trusted.pem"), trusted.concat()).unwrap();
    let keys = |service: &str, name: &str| {
        format!("{service}_certificate = \"{name}.pem\"\n{service}_key = \"{name}.pem\"\n")
    };
    let base = fs::read_to_string(registry.data_dir.join("cluster.toml")).unwrap();
    let base = (1..=3).fold(base, |config, node| with_keys(&config, node, &keys("epp", "good")));
    let mail_port = registry.ports.at(tests::mail_server::PORT).port();
    let good = with_keys(&base, 3, &format!("rdap_url = \"https://{}/\"", registry.at(3, 7081)))
        + &format!(
            "\n[backup]\nto = \"shared\"\n[mail]\nserver = \"127.0.0.1\"\nport = {mail_port}\ntls = \"none\"\n\
             from = \"noreply@registry.example\"\npages = \"https://localhost/\"\n"
        );

    start(&mut registry, 1, &good, &[]);
    expect(
        &registry,
        &[
            "failure nodes: no leader",
            "failure ports:node-1/epp",
            "unknown nodes:no-report: settings",
            "no settings",
        ],
    );
    start(&mut registry, 2, &good, &[]);
    expect(&registry, &["no nodes", "failure nodes:node-3", "no ports:node-1/epp", "no backup:node-1"]);

    // This URL leads to the control panel.
    let url = format!("https://{}/", registry.at(2, 7070));
    let wrong = format!("{}{}rdap_url = \"{url}\"", keys("panel", "expired"), keys("rdap", "soon"));
    start(&mut registry, 3, &(with_keys(&base, 3, &wrong) + "\n[backup]\nto = \"own-disk\"\n"), &[]);
    expect(
        &registry,
        &[
            "failure settings:node-3: backup.to, mail.from",
            "failure backup:node-3: not shared",
            "failure mail:node-3: sends no mail",
            "failure mail:node-1: Start the mail server",
            "failure certificates:node-3/panel: has expired",
            "warning certificates:node-3/rdap: expires at",
            &format!("failure rdap:{url}: HTTP status"),
        ],
    );
    registry.kill(3);

    if let Some(ahead) = faketime("+1h") {
        let ahead = ahead.each_ref().map(|(name, value)| (*name, value.as_str()));
        start(&mut registry, 3, &good, &ahead);
        expect(&registry, &["failure clocks:node-3: Set its machine's clock", "no clocks:node-1"]);
        registry.kill(3);
    } else {
        test_support::not_installed("libfaketime");
    }

    registry.speedup = "doctor=100";
    start(&mut registry, 3, &good, &[]);
    expect(
        &registry,
        &["ok nodes", "ok settings", "ok clocks", "ok backup", "ok certificates", "ok ports", "ok rdap"],
    );
    if let Some(_server) = MailServer::start(&registry.ports) {
        expect(&registry, &["ok mail"]);
    }

    let newest = last_in(last_in(registry.data_dir.join("shared")).join("history/state"));
    fs::write(newest.join("part-00001"), "damaged").unwrap();
    apply_remedy(&registry, "failure backup:node-2: part-00001", &[]);
    expect(&registry, &["ok backup"]);
    assert!(admin(&registry, "backup list").contains("MiB"));

    let passed = "namingo_doctor_findings{check=\"settings\",status=\"ok\"}";
    registry.wait_until("node 3 runs the checks by itself", || registry.count(3, passed) > 0.0);
}

/// Speaks TLS from the first byte on, and agrees to every command. Returns its port.
fn mail_server_with_tls(pem: &Path) -> u16 {
    let chain = vec![CertificateDer::from_pem_file(pem).unwrap()];
    let builder = ServerConfig::builder_with_provider(Arc::new(tls_provider::default_provider()));
    let builder = builder.with_safe_default_protocol_versions().unwrap().with_no_client_auth();
    let config =
        Arc::new(builder.with_single_cert(chain, PrivateKeyDer::from_pem_file(pem).unwrap()).unwrap());

    let serve = move |tcp: TcpStream| -> io::Result<()> {
        let mut stream =
            BufReader::new(StreamOwned::new(ServerConnection::new(config.clone()).unwrap(), tcp));
        stream.get_mut().write_all(b"220 mx.example\r\n")?;
        while stream.read_line(&mut String::new())? > 0 {
            stream.get_mut().write_all(b"250 mx.example\r\n")?;
        }
        Ok(())
    };

    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = listener.local_addr().unwrap().port();
    thread::spawn(move || listener.incoming().flatten().for_each(|tcp| drop(serve(tcp))));
    port
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_mail_server_with_implicit_tls_is_reached_by_name_and_must_be_trusted() {
    let mut registry = TestCluster::start(1, 0);
    assert!(registry.stop());
    let trusted = registry.data_dir.join("trusted.pem");
    let own = certificate(&registry, "mx", 90);
    fs::write(&trusted, certificate(&registry, "other", 90)).unwrap();

    let port = mail_server_with_tls(&registry.data_dir.join("mx.pem"));
    let config = fs::read_to_string(registry.data_dir.join("cluster.toml")).unwrap()
        + &format!(
            "\n[mail]\nserver = \"localhost\"\nport = {port}\ntls = \"tls\"\n\
             from = \"noreply@registry.example\"\npages = \"https://localhost/\"\n"
        );
    start(&mut registry, 1, &config, &[]);
    expect(&registry, &["failure mail:node-1: invalid peer certificate"]);

    fs::write(&trusted, own).unwrap();
    expect(&registry, &["ok mail"]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_probe_of_an_untrusted_certificate_logs_no_warning() {
    let registry = TestCluster::start_logging(1, 0, "info,net::handshake_log=debug");
    expect(&registry, &["failure certificates:node-1/epp: no trusted authority"]);

    let is_probe = |line: &str| line.contains("UnknownCA") && line.contains("epp");
    registry.wait_until("the probe is logged", || registry.log().lines().any(is_probe));
    let log = registry.log();
    assert!(!log.lines().any(|line| is_probe(line) && line.contains("WARN")), "{log}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn findings_about_an_edge_and_about_age_go_with_their_remedies() {
    let mut registry = TestCluster::start_with_fixed_clock_and_edges(1, 1, "2026-03-01T12:00:00Z");
    registry.kill(2);
    expect(&registry, &["failure nodes:node-2: Start it", "unknown nodes:no-report: from node 2."]);

    // An edge needs neither the voters' settings nor their backups.
    registry.start_node(2);
    assert!(registry.admin_refused(2, &["doctor"]).contains("ask a voter"));
    registry.terminate_node(1);
    registry.configure("[repository]", "[backup]\nto = \"backups\"\n[repository]");
    registry.start_node(1);
    expect(&registry, &["ok nodes", "ok settings", "ok backup", "ok ports", "warning authority-key:node-2"]);

    let [expiring, lasting] = [2026, 2126].map(|year| {
        let mut params = CertificateParams::new(["alpha.example".to_owned()]).unwrap();
        params.not_after = rcgen::date_time_ymd(year, 3, 2);
        let path = registry.data_dir.join(format!("{year}.pem"));
        fs::write(&path, params.self_signed(&KeyPair::generate().unwrap()).unwrap().pem()).unwrap();
        path.display().to_string()
    });
    admin(&registry, &format!("registrar update alpha --certificate {expiring}"));
    expect(&registry, &["ok credentials", "warning client-certificates:alpha: expires at 2026-03-02"]);
    admin(&registry, "clock advance 2d");
    apply_remedy(&registry, "failure credentials:alpha: has expired", &[("FILE", &lasting)]);
    expect(&registry, &["ok credentials", "ok client-certificates", "ok backup"]);

    // The leader has made today's backup, and doesn't make another after its loss.
    fs::remove_dir_all(last_in(last_in(registry.data_dir.join("backups")).join("history/state"))).unwrap();
    apply_remedy(&registry, "failure backup:node-1: is from 2026-03-01", &[]);
    expect(&registry, &["no backup:node-1", "warning backup:deleted: the newest of them from 2026-03-03"]);
    let verified = registry.admin_refused(1, &["backup", "verify"]);
    assert!(verified.contains("MISSING: Backups are gone"), "{verified}");

    registry.terminate_node(1);
    registry.configure("to = \"backups\"", "to = \"s3://bucket/main\"");
    let endpoint = format!("http://{}", registry.at(1, 7999));
    let environment = [
        ("AWS_ENDPOINT_URL", endpoint.as_str()),
        ("AWS_ALLOW_HTTP", "1"),
        ("AWS_ACCESS_KEY_ID", "test"),
        ("AWS_SECRET_ACCESS_KEY", "test"),
        ("AWS_EC2_METADATA_DISABLED", "true"),
    ];
    registry.spawn_with(1, &environment);
    expect(&registry, &["unknown backup:node-1: read no bucket"]);
}
