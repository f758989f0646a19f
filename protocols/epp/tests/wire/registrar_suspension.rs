//! Tests what happens to the open sessions of a registrar that is suspended.

use crate::harness::{TestServer, command, login, name, object, thin};
use registry::{
    Command,
    registrar::{RegistrarResume, RegistrarSuspend},
};

fn suspend(server: &TestServer<registry::Standalone>) {
    let suspend = RegistrarSuspend { handle: "alpha".to_owned(), note: "unpaid".to_owned() };
    server.operate(Command::RegistrarSuspend(suspend));
}

#[tokio::test]
async fn the_next_command_ends_the_session_whatever_it_is() {
    let server = TestServer::new();
    let mut reader = server.login("alpha").await;
    let mut writer = server.login("alpha").await;
    let mut poller = server.login("alpha").await;
    let mut other = server.login("beta").await;
    suspend(&server);
    let response = reader.expect(&object("info", "domain", &name("a.example")), 2501).await;
    assert!(response.contains("this registrar is suspended") && !response.contains("unpaid"), "{response}");
    reader.assert_closed().await;
    writer.expect(&thin("a.example"), 2501).await;
    writer.assert_closed().await;
    poller.expect(&command("<poll op=\"ack\" msgID=\"7\"/>"), 2501).await;
    poller.assert_closed().await;
    other.expect(&thin("a.example"), 1000).await;
    reader.assert_schema_valid();
    writer.assert_schema_valid();
}

#[tokio::test]
async fn suspension_is_reported_only_after_authentication() {
    let server = TestServer::new();
    suspend(&server);
    let mut client = server.connect().await;
    let wrong = client.expect(&login("alpha", "beta-secret"), 2200).await;
    assert!(!wrong.contains("suspended"), "{wrong}");
    let right = client.expect(&login("alpha", "alpha-secret"), 2200).await;
    assert!(right.contains("this registrar is suspended"), "{right}");
    server.operate(Command::RegistrarResume(RegistrarResume { handle: "alpha".to_owned() }));
    client.expect(&login("alpha", "alpha-secret"), 1000).await;
    client.assert_schema_valid();
}

#[tokio::test]
async fn idle_sessions_end_by_themselves_and_others_stay() {
    let server = TestServer::new();
    let service = server.service.clone();
    let backend = server.backend.clone();
    let watch = tokio::spawn(async move { service.sessions.watch(&backend, &service.cache).await });
    let mut idle = server.login("alpha").await;
    let mut second = server.login("alpha").await;
    let mut other = server.login("beta").await;
    suspend(&server);
    idle.assert_closed().await;
    second.assert_closed().await;
    other.expect(&thin("a.example"), 1000).await;
    watch.abort();
}
