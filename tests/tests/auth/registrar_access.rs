//! Tests on a real cluster which certificates and networks a registrar may use. Changes apply at every node at once.

use rcgen::{CertificateParams, KeyPair};
use std::{fs, net::Ipv4Addr};
use tests::{admin_cli::admin_args, epp_session::Session, test_cluster::TestCluster};

/// A self-signed certificate with its key (DER), and the file for the operator.
struct ClientCertificate {
    certificate: Vec<u8>,
    key: Vec<u8>,
    file: String,
}

fn client_certificate(registry: &TestCluster, name: &str) -> ClientCertificate {
    let key = KeyPair::generate().unwrap();
    let certificate = CertificateParams::new(vec![name.to_owned()]).unwrap().self_signed(&key).unwrap();
    let file = registry.data_dir.join(format!("{name}.crt"));
    fs::write(&file, certificate.pem()).unwrap();
    let certificate = certificate.der().to_vec();
    let key = key.serialize_der();
    ClientCertificate { certificate, key, file: file.to_str().unwrap().to_owned() }
}

fn open(registry: &TestCluster, node: u64, certificate: &ClientCertificate) -> Session {
    Session::try_open_with(registry.at(node, 7700), &certificate.certificate, &certificate.key).unwrap()
}

fn update(registry: &TestCluster, change: &[&str]) {
    admin_args(registry, &[&["registrar", "update", "alpha"], change].concat());
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn certificate_rotates_without_outage_and_old_one_is_refused() {
    let registry = TestCluster::start(3, 0);
    let old = client_certificate(&registry, "old");
    let new = client_certificate(&registry, "new");
    update(&registry, &["--add-certificate", &old.file]);
    let login = |node, certificate: &ClientCertificate| {
        let mut session = open(&registry, node, certificate);
        session.login("alpha", "alpha-secret");
        session
    };
    let mut leaving: Vec<Session> = (1..=3).map(|node| login(node, &old)).collect();
    update(&registry, &["--add-certificate", &new.file]);
    let mut staying: Vec<Session> = (1..=3).map(|node| login(node, &new)).collect();
    for (n, session) in leaving.iter_mut().chain(&mut staying).enumerate() {
        session.register(&format!("both-{n}.example"));
    }
    let print = net::Fingerprint::of(&old.certificate).to_string();
    update(&registry, &["--revoke-certificate", &print]);
    for session in &mut leaving {
        assert!(session.receive().is_err(), "a session of the old certificate ends by itself");
    }
    for (n, session) in staying.iter_mut().enumerate() {
        session.register(&format!("new-{n}.example"));
    }
    for node in 1..=3 {
        // The password is right.
        assert_eq!(open(&registry, node, &old).try_login("alpha", "alpha-secret").unwrap().code, 2200);
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn registrar_connects_only_from_allowed_networks() {
    let registry = TestCluster::start(3, 0);
    let stranger = Ipv4Addr::new(127, 0, 0, 9);
    let try_from = |node| {
        let mut session = Session::try_open_from(stranger, registry.at(node, 7700)).unwrap();
        (session.try_login("alpha", "alpha-secret").unwrap(), session)
    };
    let mut open: Vec<Session> = (1..=3).map(|node| try_from(node).1).collect();
    update(&registry, &["--allow-from", "127.0.0.1"]);
    for session in &mut open {
        assert!(session.receive().is_err(), "a session from elsewhere ends by itself");
    }
    for node in 1..=3 {
        let (refused, _) = try_from(node);
        assert_eq!(refused.code, 2200);
        assert!(refused.xml.contains("may not connect from 127.0.0.9"), "{}", refused.xml);
        registry.session(node, "alpha");
    }
    registry.wait_logged("address_not_allowed");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn an_earlier_login_opens_nothing_that_is_closed_now() {
    let registry = TestCluster::start(3, 0);
    let own = client_certificate(&registry, "own");
    let other = client_certificate(&registry, "other");
    update(&registry, &["--add-certificate", &own.file]);
    let run = |arguments: &[&str]| {
        admin_args(&registry, &[&["registrar"], arguments].concat());
    };
    let assert_everywhere = |certificate: &ClientCertificate, password: &str, code: u16| {
        for node in 1..=3 {
            let response = open(&registry, node, certificate).try_login("alpha", password).unwrap();
            assert_eq!(response.code, code, "{password} at node {node}: {}", response.xml);
        }
    };

    assert_everywhere(&own, "alpha-secret", 1000);
    let hashes = || (1..=3).map(|node| registry.metric(node, "namingo_epp_login_hashes_total")).sum::<f64>();
    let before = hashes();
    assert_everywhere(&own, "alpha-secret", 1000);
    assert!(before > 0.0 && hashes() <= before, "the second logins were hashed");

    (1..=3).for_each(|node| drop(registry.session(node, "beta")));
    assert_everywhere(&own, "beta-secret", 2200);
    assert_everywhere(&other, "alpha-secret", 2200);

    run(&["set-password", "alpha", "--password", "another-secret"]);
    assert_everywhere(&own, "alpha-secret", 2200);
    assert_everywhere(&own, "another-secret", 1000);

    run(&["suspend", "alpha"]);
    assert_everywhere(&own, "another-secret", 2200);
    run(&["resume", "alpha"]);
    assert_everywhere(&own, "another-secret", 1000);

    update(&registry, &["--allow-from", "127.0.0.9"]);
    assert_everywhere(&own, "another-secret", 2200);
}
