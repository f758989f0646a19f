//! Tests login security (RFC 8807): the place of the password, which new ones are accepted, and the warnings.

use crate::harness::{OBJECTS, TestServer, keys, login, login_with};
use registry::{Command, crypto::password_hash, registrar::RegistrarPassword};

const LOGIN_SEC: &str = "urn:ietf:params:xml:ns:epp:loginSec-1.0";
const PLACEHOLDER: &str = "[LOGIN-SECURITY]";

/// Returns a login as alpha that announces and uses the extension.
fn extended(password: &str, new_password: &str, inside: &str) -> String {
    let login = login_with("alpha", password, new_password, ("1.0", "en"), &OBJECTS, &[LOGIN_SEC]);
    let extension =
        format!("</login><extension><loginSec xmlns=\"{LOGIN_SEC}\">{inside}</loginSec></extension>");
    login.replace("</login>", &extension)
}

#[tokio::test]
async fn a_long_password_is_set_and_used() {
    let server = TestServer::new();
    let long = "a passphrase of several words, sm\u{f6}rg\u{e5}s";
    let set = extended("alpha-secret", PLACEHOLDER, &format!("<newPW>{long}</newPW>"));
    server.connect().await.expect(&set, 1000).await;
    let mut client = server.connect().await;
    client.expect(&login("alpha", "alpha-secret"), 2200).await;
    // The same characters in another Unicode form, and with more white space.
    let typed = long.replace('\u{f6}', "o\u{308}").replace(", ", ",\n  ");
    client.expect(&extended(PLACEHOLDER, "", &format!("<pw>{typed}</pw>")), 1000).await;
    client.assert_schema_valid();
}

#[tokio::test]
async fn password_must_be_in_exactly_one_place() {
    let server = TestServer::new();
    let mut client = server.connect().await;
    client.expect(&extended(PLACEHOLDER, "", "<userAgent><os>Linux</os></userAgent>"), 2003).await;
    client.expect(&login("alpha", PLACEHOLDER), 2003).await;
    client.expect(&extended("alpha-secret", "", "<pw>alpha-secret</pw>"), 2306).await;
    client.expect(&extended("alpha-secret", "", "<userAgent/>"), 2001).await;
    let unannounced = extended(PLACEHOLDER, "", "<pw>alpha-secret</pw>")
        .replace(&format!("<svcExtension><extURI>{LOGIN_SEC}</extURI></svcExtension>"), "");
    server.connect().await.expect(&unannounced, 1000).await;
    client.expect(&extended(PLACEHOLDER, "", "<pw>alpha-secret</pw>"), 1000).await;
    client.assert_schema_valid();
}

#[tokio::test]
async fn weak_new_password_is_refused() {
    let server = TestServer::new();
    let mut client = server.connect().await;
    for poor in ["foo-BAR", "aaaaaaaaaa", "alpha-secret"] {
        let response =
            client.expect(&extended("alpha-secret", poor, "<userAgent><os>x</os></userAgent>"), 2306).await;
        assert!(
            response.contains("type=\"newPW\" level=\"error\"") && !response.contains(poor),
            "{response}"
        );
    }
    let plain = login_with("alpha", "alpha-secret", "foo-BAR", ("1.0", "en"), &OBJECTS, &[]);
    assert!(!client.expect(&plain, 2306).await.contains("loginSec"));
    client.expect(&login("alpha", "alpha-secret"), 1000).await;
    client.assert_schema_valid();
}

#[tokio::test]
async fn failed_logins_are_reported_once_if_announced() {
    let server = TestServer::new();
    let announced = || login_with("alpha", "alpha-secret", "", ("1.0", "en"), &OBJECTS, &[LOGIN_SEC]);
    for _ in 0..2 {
        server.connect().await.expect(&login("alpha", "wrong-secret"), 2200).await;
    }
    let mut client = server.connect().await;
    let response = client.expect(&announced(), 1000).await;
    assert!(
        response.contains("type=\"stat\" name=\"failedLogins\" level=\"warning\" value=\"2\""),
        "{response}"
    );
    let mut second = server.connect().await;
    assert!(!second.expect(&announced(), 1000).await.contains("<extension>"));
    server.connect().await.expect(&login("alpha", "wrong-secret"), 2200).await;
    let mut plain = server.connect().await;
    assert!(!plain.expect(&login("alpha", "alpha-secret"), 1000).await.contains("<extension>"));
    client.assert_schema_valid();
}

#[tokio::test]
async fn a_common_password_is_refused_as_a_new_one_but_a_stored_one_still_logs_in() {
    let server = TestServer::new();
    let with_new = |password, new| login_with("alpha", password, new, ("1.0", "en"), &OBJECTS, &[LOGIN_SEC]);
    let mut client = server.connect().await;
    let response = client.expect(&with_new("alpha-secret", "password123"), 2306).await;
    assert!(response.contains("too common"), "{response}");

    let password = password_hash::seal(&keys(), "main", "alpha", [1; 16], [2; 12], "password123").unwrap();
    let stored = RegistrarPassword { handle: "alpha".into(), password, ends_sessions: false };
    server.operate(Command::RegistrarPassword(Box::new(stored)));
    let response = client.expect(&with_new("password123", ""), 1000).await;
    assert!(response.contains("change the password: this password is too common"), "{response}");
    client.assert_schema_valid();
}
