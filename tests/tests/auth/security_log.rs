//! The security log of a real node, read as its page in the manual says. The panel's lines have tests of their own.

use crate::interfaces::released_routes;
use serde_json::Value;
use std::{
    fs,
    io::{BufRead, BufReader},
    net::TcpListener,
    os::unix::net::UnixDatagram,
    process::{Child, Command},
};
use test_support::Deadline;
use tests::{admin_cli::admin, api_client::ApiClient, epp_session::Session, test_cluster::TestCluster};

const PAGE: &str = include_str!("../../../docs/how-to/security-log.md");
const HANDLE: &str = "demo-holder";

fn collect(registry: &TestCluster) -> Vec<Value> {
    fs::write(registry.data_dir.join("node-1.log"), registry.log()).unwrap();
    let command = PAGE.lines().map(str::trim).find(|line| line.starts_with("sed ")).unwrap();
    assert!(
        Command::new("sh").args(["-c", command]).current_dir(&registry.data_dir).status().unwrap().success()
    );

    let lines = fs::read_to_string(registry.data_dir.join("security.jsonl")).unwrap();
    lines.lines().map(|line| serde_json::from_str(line).expect(line)).collect()
}

fn to_text(line: &Value) -> String {
    let fields = ["interface", "event", "outcome", "user", "registrar", "address", "action", "reason"];
    let objects = line["objects"].as_array().into_iter().flatten();
    let values = fields.iter().map(|field| &line[*field]).chain(objects);
    values.filter_map(Value::as_str).collect::<Vec<_>>().join(", ")
}

fn use_admin_api(registry: &TestCluster) {
    let config = registry.data_dir.join("cluster.toml");
    admin(registry, "user add ada --role support --no-panel");
    registry.admin(1, &["user", "certificate", "issue", "ada", "--config", config.to_str().unwrap()]);
    let as_ada = |line: &str| {
        registry.try_admin_remote(1, &registry.data_dir.join("admin-ada"), &Vec::from_iter(line.split(' ')))
    };

    as_ada("user list");
    as_ada(&format!("contact show {HANDLE} --reason ticket"));
    as_ada("domain move example.test --to beta --reason ticket");
    admin(registry, "user remove ada");
    as_ada("tld list");
    admin(registry, "data check");
    assert!(!registry.try_admin(1, &["registrar", "resume", "namingo-admin doctor"]).0);

    // It fails after its response has begun.
    let subject = r#"{"subject": {"emails": ["nobody@holder.example"], "reason": "ticket"}}"#;
    released_routes::call(registry, "POST", "/v1/privacy/erase-stream", subject);
}

fn use_epp(registry: &TestCluster) {
    let mut session = Session::try_open_from([127, 0, 0, 9].into(), registry.at(1, 7700)).unwrap();
    session.try_login("alpha-secret", "swapped-fields").unwrap();
    session.try_login("ALPHA", "Wrong-Pass-77").unwrap();
    session.login("alpha", "alpha-secret");

    let info = format!(
        "<info><contact:info xmlns:contact=\"urn:ietf:params:xml:ns:contact-1.0\">\
         <contact:id>{HANDLE}</contact:id></contact:info></info>"
    );
    session.expect(&info, 1000);
    registry.session(1, "beta").expect(&info, 2201);
    let new_code = format!(
        "<update><contact:update xmlns:contact=\"urn:ietf:params:xml:ns:contact-1.0\">\
         <contact:id>{HANDLE}</contact:id><contact:chg><contact:authInfo>\
         <contact:pw>Kq7tR2.xW5+zD8_mB3-vH6yJ9cF4</contact:pw></contact:authInfo></contact:chg></contact:update></update>"
    );
    session.expect(&new_code, 1000);

    let new_password = "<login><clID>gamma</clID><pw>gamma-secret</pw><newPW>Kq7tR2xW5zD8</newPW>\
         <options><version>1.0</version><lang>en</lang></options>\
         <svcs><objURI>urn:ietf:params:xml:ns:domain-1.0</objURI></svcs></login>";
    Session::open(registry.at(1, 7700)).expect(new_password, 1000);
}

struct Rsyslog(Child);

impl Drop for Rsyslog {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Gives the lines of a log to rsyslog as journald does, and returns what the manual's file has sent to the SIEM.
fn forward(log: &str) -> Vec<Value> {
    let siem = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = siem.local_addr().unwrap().port();
    let file =
        PAGE.split("```text\n").find(|block| block.contains("omfwd")).unwrap().split("```").next().unwrap();
    let file = file.replace("\"siem.example\" port=\"514\"", &format!("\"127.0.0.1\" port=\"{port}\""));
    assert!(!file.contains("siem.example"), "{file}");

    // As in Debian's rsyslog.conf, the input comes first.
    let dir = tempfile::tempdir().unwrap();
    let socket = dir.path().join("log");
    let start = format!(
        "module(load=\"imuxsock\" SysSock.Use=\"off\")\ninput(type=\"imuxsock\" Socket=\"{}\")\n$WorkDirectory {}\n",
        socket.display(),
        dir.path().display()
    );
    fs::write(dir.path().join("rsyslog.conf"), start + &file).unwrap();
    let mut command = Command::new("/usr/sbin/rsyslogd");
    let _rsyslog =
        Rsyslog(command.args(["-n", "-iNONE", "-f"]).arg(dir.path().join("rsyslog.conf")).spawn().unwrap());

    let deadline = Deadline::start();
    let journald = UnixDatagram::unbound().unwrap();
    while journald.connect(&socket).is_err() {
        deadline.check("rsyslog's socket");
        std::thread::sleep(std::time::Duration::from_millis(20));
    }
    // This one has no node's number, so it arrives even if the pattern misses the others.
    let last = "2027-01-01T00:00:00Z  INFO security {}";
    for line in log.lines().chain([last]) {
        journald.send(format!("<30>Jan  1 00:00:00 namingo-node[1]: {line}").as_bytes()).unwrap();
    }

    siem.set_nonblocking(true).unwrap();
    let stream = loop {
        if let Ok((stream, _)) = siem.accept() {
            break stream;
        }
        deadline.check("rsyslog's connection");
        std::thread::sleep(std::time::Duration::from_millis(20));
    };
    let messages = BufReader::new(stream).lines().map(Result::unwrap);
    let texts = messages.map(|message| message.split_once(" namingo - - - ").expect(&message).1.to_owned());
    texts.take_while(|text| text != "{}").map(|text| serde_json::from_str(&text).expect(&text)).collect()
}

fn assert_forwarded(log: &str, lines: &[Value]) {
    if !tests::name_servers::are_installed(&["rsyslogd"]) {
        return;
    }

    // A line can have 100 names of 253 characters, which is more than rsyslog takes by default.
    let long = serde_json::json!({ "objects": vec!["a".repeat(253); 100] });
    let forwarded =
        forward(&format!("{}\n2027-01-01T00:00:00Z node 1  INFO security {long}", log.trim_end()));
    let missing: Vec<_> = lines.iter().chain([&long]).filter(|line| !forwarded.contains(line)).collect();
    assert!(missing.is_empty() && forwarded.len() == lines.len() + 1, "{missing:?}");
    println!("rsyslog forwarded {} of {} lines", forwarded.len(), lines.len() + 1);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn each_interface_says_who_did_what_from_where() {
    // Less detail must not turn the security log off.
    let mut registry = TestCluster::start_logging(1, 0, "warn,epp=info");
    use_admin_api(&registry);
    use_epp(&registry);

    let request = format!("GET /contacts/{HANDLE}");
    let api = ApiClient::new(&registry, 1, "alpha");
    let response = api.send(&request, &Value::Null);
    assert_eq!(response.status, 200);
    for name in ["strict-transport-security", "content-security-policy", "referrer-policy"] {
        assert!(response.headers.contains_key(name), "the API lacks {name}");
    }
    assert_eq!(ApiClient::new(&registry, 1, "beta").send(&request, &Value::Null).status, 403);
    // It takes only an event that doesn't happen here, so it is never called.
    let webhook = serde_json::json!({"url": "http://127.0.0.1:9/hook", "event_types": ["invoice.created"]});
    assert_eq!(ApiClient::new(&registry, 1, "gamma").send("POST /webhooks", &webhook).status, 201);
    let stranger = ApiClient { token: "nmg_guessed".into(), ..api };
    for _ in 0..25 {
        assert_eq!(stranger.send(&request, &Value::Null).status, 401);
    }

    // The node writes its sums when it stops.
    assert!(registry.stop(), "{}", registry.log());
    let lines = collect(&registry);
    assert_forwarded(&registry.log(), &lines);
    let texts: Vec<String> = lines.iter().map(to_text).collect();
    for expected in [
        "admin, action, success, owner of node 1, person_add, ada",
        "admin, permission_denied, failure, ada, 127.0.0.1, person/list, not_permitted",
        "admin, data_access, success, ada, 127.0.0.1, contact_look, demo-holder",
        "admin, action, pending, ada, 127.0.0.1, approval_request, domain_move example.test, approval 1",
        "admin, sign_in, failure, ada, 127.0.0.1, connect, no_access",
        "admin, action, success, owner of node 1, data/check",
        "admin, action, failure, owner of node 1, registrar_resume, not_found, namingo-admin doctor",
        "admin, action, failure, owner of node 1, privacy/erase-stream, nothing_to_erase",
        "epp, sign_in, failure, 127.0.0.9, login, login_unknown_client",
        "epp, sign_in, failure, alpha, 127.0.0.9, login, login_wrong_password",
        "epp, sign_in, success, alpha, 127.0.0.9, login",
        "epp, data_access, success, alpha, 127.0.0.9, contact:info, demo-holder",
        "epp, permission_denied, failure, beta, 127.0.0.1, contact:info, not_sponsor, demo-holder",
        "epp, action, success, alpha, 127.0.0.9, contact_update, demo-holder",
        "epp, action, success, gamma, 127.0.0.1, registrar_password, gamma",
        "registrar_api, action, success, gamma, 127.0.0.1, webhook_create, 127.0.0.1",
        "registrar_api, sign_in, success, alpha, 127.0.0.1, connect",
        "registrar_api, data_access, success, alpha, 127.0.0.1, contact:info, demo-holder",
        "registrar_api, permission_denied, failure, beta, 127.0.0.1, contact:info, not_sponsor, demo-holder",
    ] {
        assert_eq!(texts.iter().filter(|text| *text == expected).count(), 1, "{expected} in {texts:#?}");
    }

    let guesses = lines.iter().filter(|line| line["reason"] == "api_token_invalid");
    let counts: Vec<u64> = guesses.map(|line| line["count"].as_u64().unwrap_or(1)).collect();
    assert!(counts.len() < 25 && counts.iter().sum::<u64>() == 25, "{counts:?}");

    // The banner of `dev` has the passwords, but no level.
    for line in registry.log().lines().filter(|line| line.contains(" INFO ")) {
        for secret in ["alpha-secret", "Wrong-Pass", "Kq7tR2", "nmg_", "Robin", "holder.example"] {
            assert!(!line.contains(secret), "{line}");
        }
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_journal_of_a_contact_shows_who_saw_it_as_a_registrant() {
    let registry = TestCluster::start(1, 0);
    let today = &admin(&registry, "journal --json")
        .split('"')
        .find(|text| text.len() == 24 && text.ends_with('Z'))
        .map(|time| time[..10].to_owned())
        .unwrap();
    admin(&registry, &format!("privacy registrant example.test --on {today} --reason ticket-77"));
    let journal = admin(&registry, &format!("journal --object {HANDLE}"));
    assert!(journal.contains("ticket-77"), "{journal}");
}
