//! Tests which logins cost a password hash.

use crate::harness::{OBJECTS, TestServer, login, login_with, registrar};
use futures_util::future::join_all;
use net::Fingerprint;
use registry::{Command, Standalone, registrar::RegistrarSuspend};
use std::net::Ipv4Addr;

/// Sends logins at the same time. Each has its address, its clID and its password.
async fn log_in_at_once(server: &TestServer<Standalone>, logins: &[(String, String, String)], code: u16) {
    let mut clients = join_all(logins.iter().map(|(address, ..)| server.connect_from(address))).await;
    let frames: Vec<String> = logins.iter().map(|(_, handle, password)| login(handle, password)).collect();
    join_all(clients.iter_mut().zip(&frames).map(|(client, frame)| client.expect(frame, code))).await;
}

#[tokio::test]
async fn a_new_node_hashes_once_for_each_registrar() {
    let server = TestServer::new();
    let mut logins = Vec::new();
    // Both sizes have more logins than the queue of hashes has places.
    let registrars: usize = test_support::by_size(15, 60);
    for number in 0..registrars {
        let handle = format!("reg-{number}");
        server.operate(registrar(&handle, None));
        logins.extend(
            (1..=5).map(|host| (format!("10.0.{number}.{host}"), handle.clone(), format!("{handle}-secret"))),
        );
    }

    log_in_at_once(&server, &logins, 1000).await;
    assert_eq!((logins.len(), server.login_hashes()), (5 * registrars, registrars));
    log_in_at_once(&server, &logins, 1000).await;
    assert_eq!(server.login_hashes(), registrars);
}

#[tokio::test]
async fn each_wrong_password_is_hashed_and_counted() {
    let server = TestServer::new();
    server.login("alpha").await;
    let wrong = ("198.51.100.9".to_owned(), "alpha".to_owned(), "wrong-secret".to_owned());
    log_in_at_once(&server, &vec![wrong; 10], 2200).await;
    assert_eq!(server.login_hashes(), 11);

    let response =
        server.connect_from("198.51.100.9").await.expect(&login("alpha", "alpha-secret"), 2200).await;
    assert!(response.contains("too many logins from your address failed"), "{response}");
}

#[tokio::test]
async fn a_replaced_password_is_refused_at_once() {
    let server = TestServer::new();
    let change = login_with("alpha", "alpha-secret", "another-secret", ("1.0", "en"), &OBJECTS, &[]);
    server.connect().await.expect(&change, 1000).await;

    let mut client = server.connect().await;
    client.expect(&login("alpha", "alpha-secret"), 2200).await;
    client.expect(&login("alpha", "another-secret"), 1000).await;
}

/// A refusal without a hash would be quicker for the right password than for a wrong one.
#[tokio::test]
async fn a_login_that_fails_another_check_is_hashed() {
    let server = TestServer::new();
    let frame = login("pinned", "pinned-secret");
    let certificate = Some(Fingerprint([5; 32]));
    for _ in 0..2 {
        server.connect_with(certificate).await.expect(&frame, 1000).await;
    }
    assert_eq!(server.login_hashes(), 1);

    server.connect().await.expect(&frame, 2200).await;
    server.connect_with(Some(Fingerprint([6; 32]))).await.expect(&frame, 2200).await;
    assert_eq!(server.login_hashes(), 3);

    let suspend = RegistrarSuspend { handle: "pinned".to_owned(), note: "unpaid".to_owned() };
    server.operate(Command::RegistrarSuspend(suspend));
    server.connect_with(certificate).await.expect(&frame, 2200).await;
    assert_eq!(server.login_hashes(), 4);
}

#[tokio::test]
async fn a_known_registrar_logs_in_while_guesses_fill_the_queue() {
    let server = TestServer::new();
    server.login("alpha").await;
    let stranger = |number: u8| Ipv4Addr::new(10, 0, number, 1);
    // 64 places, and one for each of the two workers
    let _places =
        join_all((0..66).map(|number| server.service.passwords.acquire(stranger(number).into()))).await;

    tokio::time::pause();
    let guess = |number| (stranger(number).to_string(), "alpha".to_owned(), format!("guess-{number}"));
    log_in_at_once(&server, &(100..200).map(guess).collect::<Vec<_>>(), 2400).await;
    server.login("alpha").await;

    // The guesses that found no place were not free: now the cache doesn't tell a stranger that a guess is right.
    server.connect_from("10.1.0.1").await.expect(&login("alpha", "alpha-secret"), 2400).await;
    assert_eq!(server.login_hashes(), 1);
}
