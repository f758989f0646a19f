//! Three nodes get and renew certificates for one name from pebble. Its validation reaches only the last node.

use super::{HTTPS, curl};
use epp_client::Trust;
use rustls::{ClientConfig, ClientConnection, StreamOwned, pki_types::CertificateDer};
use serde_json::json;
use std::{
    collections::BTreeSet,
    fs,
    io::{self, Read, Write},
    net::{SocketAddr, TcpStream},
    process::{Command, Stdio},
    sync::Arc,
};
use tests::{
    process::Process,
    test_cluster::{TestCluster, connect},
};

/// Ports in the range of a test, as those of `dev`.
const ACME: u16 = 7010;
const MANAGEMENT: u16 = 7011;
const DNS: u16 = 7012;
const DNS_MANAGEMENT: u16 = 7013;
const CHALLENGES: u16 = 7014;
/// So a certificate is renewed after 15 s.
const VALIDITY_S: u32 = 30;

struct Pebble {
    _processes: [Process; 2],
}

impl Pebble {
    /// Its resolver answers 127.0.0.1 for every name. It borrows the cluster's test certificate for its own HTTPS.
    fn start(registry: &TestCluster) -> Option<Pebble> {
        if ["pebble", "pebble-challtestsrv"]
            .iter()
            .any(|program| Command::new(program).arg("-h").output().is_err())
        {
            test_support::not_installed("pebble");
            return None;
        }
        let at = |port| registry.at(1, port).to_string();
        let dir = &registry.data_dir;
        let config = json!({ "pebble": {
            "listenAddress": at(ACME), "managementListenAddress": at(MANAGEMENT),
            "certificate": dir.join("node-1/epp.crt"), "privateKey": dir.join("node-1/epp.key"),
            "httpPort": registry.at(1, CHALLENGES).port(), "tlsPort": registry.at(1, CHALLENGES).port(),
            "certificateValidityPeriod": VALIDITY_S,
        } });
        fs::write(dir.join("pebble.json"), config.to_string()).unwrap();
        let mut resolver = Command::new("pebble-challtestsrv");
        resolver.args(["-dns01", &at(DNS), "-management", &at(DNS_MANAGEMENT), "-defaultIPv4", "127.0.0.1"]);
        resolver.args(["-defaultIPv6", "", "-http01", "", "-https01", "", "-tlsalpn01", ""]);
        let mut server = Command::new("pebble");
        server.env_clear().envs(std::env::var_os("PATH").map(|path| ("PATH", path)));
        server.envs([("PEBBLE_VA_NOSLEEP", "1"), ("PEBBLE_AUTHZREUSE", "0")]);
        server.args(["-dnsserver", &at(DNS), "-config"]).arg(dir.join("pebble.json"));
        let start =
            |mut command: Command| Process::spawn(command.stdout(Stdio::null()).stderr(Stdio::null()));
        let pebble = Pebble { _processes: [resolver, server].map(start) };
        for port in [DNS_MANAGEMENT, ACME, MANAGEMENT] {
            registry.wait_until("pebble listens", || connect(registry.at(1, port)).is_ok());
        }
        Some(pebble)
    }
}

/// A connection whose certificate is valid for a name.
struct Connection(StreamOwned<ClientConnection, TcpStream>);

impl Connection {
    fn open(tls: &Arc<ClientConfig>, name: &'static str, at: SocketAddr) -> io::Result<Connection> {
        let mut client = ClientConnection::new(tls.clone(), name.try_into().unwrap()).unwrap();
        let mut tcp = connect(at)?;
        client.complete_io(&mut tcp)?;
        Ok(Connection(StreamOwned::new(client, tcp)))
    }

    fn certificate(&self) -> CertificateDer<'static> {
        self.0.conn.peer_certificates().unwrap()[0].clone().into_owned()
    }

    fn assert_answers(&mut self) {
        self.0.write_all(b"HEAD /help HTTP/1.1\r\nHost: rdap.nic.test\r\n\r\n").unwrap();
        let mut head = Vec::new();
        let mut byte = [0];
        while !head.ends_with(b"\r\n\r\n") {
            self.0.read_exact(&mut byte).unwrap();
            head.extend(byte);
        }
        assert!(head.starts_with(b"HTTP/1.1 200"));
    }
}

fn configure(registry: &TestCluster) {
    let path = registry.data_dir.join("cluster.toml");
    let directory = registry.at(1, ACME);
    let text = fs::read_to_string(&path).unwrap();
    let lines =
        text.lines().filter(|line| !line.starts_with("rdap_certificate") && !line.starts_with("rdap_key"));
    let acme = format!(
        "[acme]\ndirectory = \"https://{directory}/dir\"\nagree_to_terms = true\nca_file = \"node-1/ca.crt\"\n"
    );
    fs::write(&path, lines.map(|line| format!("{line}\n")).collect::<String>() + &acme).unwrap();
    let responder = format!("acme_http = \"{}\"", registry.at(1, CHALLENGES));
    for (node, more) in [
        (1, "epp_acme = \"epp.nic.test\"\npanel_acme = \"panel.nic.test\""),
        (2, ""),
        (3, responder.as_str()),
    ] {
        registry.configure(
            &format!("[node.{node}]"),
            &format!("[node.{node}]\nrdap_acme = \"rdap.nic.test\"\n{more}"),
        );
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn three_nodes_get_and_renew_certificates_for_one_name() {
    let mut registry = TestCluster::start(1, 2);
    let Some(_pebble) = Pebble::start(&registry) else { return };
    assert!(registry.stop());
    configure(&registry);
    registry.speedup = "acme=40";
    registry.restart(1, 2);
    let root = registry.data_dir.join("pebble-root.pem");
    fs::write(&root, curl(&registry, &format!("https://{}/roots/0", registry.at(1, MANAGEMENT)), &[]).body)
        .unwrap();
    let mut tls =
        ClientConfig::clone(&epp_client::tls(&Trust::File(root), None, rustls::ALL_VERSIONS).unwrap());
    tls.resumption = rustls::client::Resumption::disabled();
    let tls = Arc::new(tls);
    let rdap = [1, 2, 3].map(|node| ("rdap.nic.test", registry.at(node, HTTPS)));
    let services =
        [&rdap[..], &[("epp.nic.test", registry.at(1, 7700)), ("panel.nic.test", registry.at(1, 7070))]]
            .concat();
    let open_all = || {
        services.iter().map(|(name, at)| Connection::open(&tls, name, *at).ok()).collect::<Option<Vec<_>>>()
    };

    let first = std::cell::RefCell::new(Vec::new());
    registry
        .wait_until("a certificate for every service", || open_all().map(|all| first.replace(all)).is_some());
    let before: Vec<_> = first.borrow().iter().map(Connection::certificate).collect();
    let mut session = registry.session(1, "alpha");
    registry.wait_until("renewed certificates", || {
        first.borrow_mut()[..3].iter_mut().for_each(Connection::assert_answers);
        std::thread::sleep(std::time::Duration::from_millis(500));
        open_all().is_some_and(|all| all.iter().zip(&before).all(|(new, old)| new.certificate() != *old))
    });
    first.borrow_mut()[..3].iter_mut().for_each(Connection::assert_answers);
    session.register("still-here.example");

    super::admin_args(&registry, &["epp", "--as", "alpha", "check", "still-here.example"]);

    let key = |node: u64| {
        let file =
            fs::read_to_string(registry.data_dir.join(format!("node-{node}/acme_certificates/rdap.pem")))
                .unwrap();
        file.split("-----END PRIVATE KEY-----").next().unwrap().to_owned()
    };
    assert_eq!(BTreeSet::from([1, 2, 3].map(key)).len(), 3, "each node has its own key");
    let redirect = curl(
        &registry,
        &format!("http://{}/?q=a", registry.at(1, CHALLENGES)),
        &["-H", "Host: rdap.nic.test"],
    );
    assert!(redirect.head.contains("location: https://rdap.nic.test/?q=a"), "{}", redirect.head);
}
