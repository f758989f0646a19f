//! Tests from which addresses and with which certificates a registrar has access, at its login and during its sessions.

use crate::harness::{DAY, START, TestServer, login, name, object, thin};
use net::Fingerprint;
use registry::{
    Command, Timestamp,
    registrar::{ANYWHERE, AcceptedCertificate, AccessChange, RegistrarUpdate},
};

fn change(server: &TestServer<registry::Standalone>, handle: &str, access: AccessChange) {
    let handle = handle.to_owned();
    server.operate(Command::RegistrarUpdate(Box::new(RegistrarUpdate {
        handle,
        access,
        ..Default::default()
    })));
}

fn allow(networks: &[&str]) -> AccessChange {
    let allow_from = networks.iter().map(|text| text.parse().unwrap()).collect();
    AccessChange { allow_from, ..AccessChange::default() }
}

fn accept(byte: u8, until: Option<Timestamp>) -> AccessChange {
    let add_certificate = Some(AcceptedCertificate { fingerprint: [byte; 32], until });
    AccessChange { add_certificate, ..AccessChange::default() }
}

fn withdraw(byte: u8) -> AccessChange {
    AccessChange { withdraw_certificate: Some([byte; 32]), ..AccessChange::default() }
}

#[tokio::test]
async fn address_is_checked_before_the_password_and_during_the_session() {
    let server = TestServer::new();
    let mut inside = server.login("alpha").await;
    let mut outside = server.connect_from("198.51.100.9").await;
    change(&server, "alpha", allow(&["192.0.2.0/24"]));
    for password in ["alpha-secret", "wrong-secret"] {
        let response = outside.expect(&login("alpha", password), 2200).await;
        assert!(response.contains("may not connect from 198.51.100.9"), "{response}");
    }
    outside.expect(&login("beta", "beta-secret"), 1000).await;
    server.connect_from("::ffff:192.0.2.8").await.expect(&login("alpha", "alpha-secret"), 1000).await;
    inside.expect(&thin("a.example"), 1000).await;
    let only =
        AccessChange { disallow_from: allow(&["192.0.2.0/24"]).allow_from, ..allow(&["2001:db8::/48"]) };
    change(&server, "alpha", only);
    let response = inside.expect(&thin("b.example"), 2501).await;
    assert!(response.contains("may not connect from 192.0.2.7"), "{response}");
    inside.assert_closed().await;
    inside.assert_schema_valid();
    outside.assert_schema_valid();
}

#[tokio::test]
async fn a_password_alone_logs_in_only_from_loopback() {
    let server = TestServer::new();
    let mut earlier = server.login("alpha").await;
    change(&server, "alpha", AccessChange { disallow_from: ANYWHERE.to_vec(), ..AccessChange::default() });
    earlier.expect(&thin("a.example"), 2501).await;

    let mut outside = server.connect_from("2001:db8::9").await;
    for password in ["alpha-secret", "wrong-secret"] {
        let response = outside.expect(&login("alpha", password), 2200).await;
        assert!(response.contains("add a client certificate or an allowed network"), "{response}");
    }
    outside.assert_schema_valid();
    server.connect_from("::1").await.expect(&login("alpha", "alpha-secret"), 1000).await;

    change(&server, "alpha", accept(6, None));
    server.connect_with(Some(Fingerprint([6; 32]))).await.expect(&login("alpha", "alpha-secret"), 1000).await;
}

#[tokio::test]
async fn accepts_two_certificates_and_ends_sessions_of_a_withdrawn_one() {
    let server = TestServer::new();
    change(&server, "pinned", accept(6, None));
    let mut old = server.connect_with(Some(Fingerprint([5; 32]))).await;
    let mut idle = server.connect_with(Some(Fingerprint([5; 32]))).await;
    let mut new = server.connect_with(Some(Fingerprint([6; 32]))).await;
    for client in [&mut old, &mut idle, &mut new] {
        client.expect(&login("pinned", "pinned-secret"), 1000).await;
    }
    change(&server, "pinned", withdraw(5));
    let response = old.expect(&thin("a.example"), 2501).await;
    assert!(response.contains("the client certificate was withdrawn"), "{response}");
    old.assert_closed().await;
    new.expect(&thin("a.example"), 1000).await;
    let service = server.service.clone();
    let backend = server.backend.clone();
    let watch = tokio::spawn(async move { service.sessions.watch(&backend, &service.cache).await });
    idle.assert_closed().await;
    new.expect(&object("info", "domain", &name("a.example")), 1000).await;
    watch.abort();
    // A thief with the old certificate and the password does not learn which of them is wrong.
    let mut thief = server.connect_with(Some(Fingerprint([5; 32]))).await;
    let response = thief.expect(&login("pinned", "pinned-secret"), 2200).await;
    assert!(response.contains("unknown clID, wrong password or wrong client certificate"), "{response}");
    // Another registrar's certificate does not help either.
    thief.expect(&login("pinned", "alpha-secret"), 2200).await;
}

#[tokio::test]
async fn expired_certificate_is_refused_with_its_reason() {
    let server = TestServer::new();
    change(&server, "pinned", accept(6, Some(Timestamp(START + DAY))));
    let mut client = server.connect_with(Some(Fingerprint([6; 32]))).await;
    client.expect(&login("pinned", "pinned-secret"), 1000).await;
    server.advance_time(DAY);
    client.expect(&thin("a.example"), 2501).await;
    let mut late = server.connect_with(Some(Fingerprint([6; 32]))).await;
    let response = late.expect(&login("pinned", "pinned-secret"), 2200).await;
    assert!(response.contains("or has expired"), "{response}");
    let response = late.expect(&login("pinned", "wrong-secret"), 2200).await;
    assert!(!response.contains("or has expired"), "{response}");
}
