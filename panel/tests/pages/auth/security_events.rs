//! What the panel writes to the security log.

use super::login::{PASSWORD, wall_clock, with_password};
use crate::{
    cases::{attachments::upload, handling},
    harness::{Harness, assert_has, hidden_field},
};
use operations::audit::RequestLog;
use parking_lot::Mutex;
use registry::{Command, auth::TotpSecret, cases, contact::ContactReveal};
use security_log::{Client, Interface};
use serde_json::Value;
use std::{
    io::{self, Write},
    sync::Once,
};

static LINES: Mutex<Vec<Value>> = Mutex::new(Vec::new());

struct Collector;

impl Write for Collector {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        let (_, json) = str::from_utf8(line).unwrap().split_once("security {").unwrap();
        LINES.lock().push(serde_json::from_str(&format!("{{{json}")).unwrap());
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// All tests of a process share its log, so each of these has an address of its own.
fn harness_at(host: u8) -> Harness {
    static STARTED: Once = Once::new();
    STARTED.call_once(|| {
        tracing_subscriber::fmt().with_env_filter("security=info").with_writer(|| Collector).init();
    });
    security_log::flush();

    let mut harness = Harness::new();
    harness.peer = [198, 18, 0, host].into();
    harness
}

/// Takes the new lines from the harness's address, each with the values of its other fields.
fn take_lines(harness: &Harness) -> Vec<String> {
    let fields = ["event", "outcome", "user", "registrar", "credential", "action", "reason"];
    let to_text = |line: Value| {
        let objects = line["objects"].as_array().into_iter().flatten();
        let values = fields.iter().map(|field| &line[*field]).chain(objects);
        values.filter_map(Value::as_str).collect::<Vec<_>>().join(", ")
    };
    let address = harness.peer.to_string();
    LINES.lock().extract_if(.., |line| line["address"] == address).map(to_text).collect()
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn sign_ins_name_known_users_only_and_never_a_link() {
    let harness = harness_at(1);
    with_password(&harness, "alpha-owner");
    let code = TotpSecret::new([9; 20]).code(wall_clock());
    for (name, password, code) in [
        (PASSWORD, PASSWORD, code.as_str()),
        ("alpha-owner", "another pass phrase", code.as_str()),
        ("alpha-owner", PASSWORD, "1"),
        ("alpha-owner", PASSWORD, code.as_str()),
        ("alpha-owner", PASSWORD, code.as_str()),
    ] {
        let page = harness.post("", "/login", &[("name", name), ("password", password)]).await;
        harness.post("", "/login", &[("first", &hidden_field(&page, "first")), ("code", code)]).await;
    }
    harness.get("", "/user/secret-path").await;
    harness
        .request("", "POST", "/verify/secret-path", String::new(), &[("sec-fetch-site", "cross-site")])
        .await;

    let expected = [
        "sign_in, failure, totp, POST /login, unknown_user",
        "sign_in, failure, alpha-owner, alpha, totp, POST /login, wrong_password",
        "sign_in, failure, alpha-owner, alpha, totp, POST /login, wrong_second_factor",
        "sign_in, success, alpha-owner, alpha, totp, POST /login",
        "sign_in, failure, alpha-owner, alpha, totp, POST /login, code_used",
        "sign_in, failure, link, GET /user/{link}, invalid_link",
        "permission_denied, failure, link, POST /verify/{link}, cross_site",
    ];
    assert_eq!(take_lines(&harness), expected);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn each_view_of_personal_data_gives_one_line_and_no_new_write() {
    let harness = harness_at(2);
    harness.add_contact("second", "alpha");
    let report = [
        ("urls", "alpha-name.test"),
        ("category", "spam"),
        ("text", "It sends spam."),
        ("name", "Rita Reporter"),
        ("email", "rita@rights.example"),
    ];
    let reported = harness.post("", "/abuse", &report).await;
    assert!(take_lines(&harness).is_empty(), "a reporter's address is logged");
    let uploaded = upload(&harness, "abuse", "/cases/1/files", "Rita.txt", "evidence").await;
    assert_eq!(uploaded.status, 303, "{}", reported.text);
    let file = format!("{:016x}", cases::by_number(&harness.view(), 1).unwrap().unwrap().attachments[0].id);
    take_lines(&harness);

    let index = harness.index();
    assert_has(&harness.get("alpha-engineer", "/contacts").await, &["Person of second"]);
    harness.get("alpha-engineer", "/contacts?q=person@second.test").await;
    harness.get("alpha-engineer", "/contacts/alpha-owner").await;
    harness.get("alpha-reader", "/contacts/alpha-owner").await;
    harness.get("support", "/contacts/alpha-owner").await;
    assert_has(&harness.get("abuse", "/cases/1").await, &["rita@rights.example"]);
    harness.get("abuse", &format!("/cases/1/files/{file}")).await;
    assert_eq!(harness.index(), index);
    harness.post("support", "/contacts/beta-owner/look", &[("reason", "a call from Rita")]).await;

    let download =
        format!("data_access, success, abuse, GET /cases/{{id}}/files/{{file}}, file {file} of case 1");
    let expected = [
        "data_access, success, alpha-engineer, alpha, GET /contacts, alpha-owner, second-owner",
        "data_access, success, alpha-engineer, alpha, GET /contacts, second-owner",
        "data_access, success, alpha-engineer, alpha, GET /contacts/{handle}, alpha-owner",
        "data_access, success, abuse, GET /cases/{id}, notes of case 1, reporter of case 1",
        download.as_str(),
        "data_access, success, support, contact_look, beta-owner",
    ];
    assert_eq!(take_lines(&harness), expected);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn actions_and_refused_permissions_have_their_outcomes() {
    let harness = harness_at(3);
    harness.get("finance", "/contacts/alpha-owner").await;
    let case = [("names", "alpha-name.test"), ("category", "spam"), ("measure", "refer")];
    handling::confirm(&harness, "abuse", "/cases/new", &case).await;
    harness.post("operator", "/cluster/drill", &[("kind", "restore"), ("last_drill", "0")]).await;
    harness.lose_responses_after(0);
    harness.post("support", "/logout", &[]).await;

    // A client that hangs up drops its request between the command and its outcome.
    let client =
        Client { user: Some("abuse".into()), ..Client::anonymous(Interface::Panel, Some(harness.peer)) };
    let log = RequestLog::new(client, "test");
    let reveal = Command::ContactReveal(ContactReveal { handle: "beta-owner".into() });
    drop(log.begin_command(&reveal, harness.services.svtrids.next()));

    let expected = [
        "permission_denied, failure, finance, GET /contacts/{handle}, not_permitted, alpha-owner",
        "action, success, abuse, domain_case_open, alpha-name.test",
        "action, success, operator, POST /cluster/drill",
        "action, unknown, support, session_end, support",
        "data_access, unknown, abuse, contact_look, beta-owner",
    ];
    assert_eq!(take_lines(&harness), expected);
}
