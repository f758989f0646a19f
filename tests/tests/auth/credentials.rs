//! Tests keys, credentials and sessions in a cluster: what a stolen edge reveals, a rotation of the sealing keys, a
//! suspension at every node, and a new certificate while sessions are open.

use registry::Timestamp;
use std::{
    fs,
    io::ErrorKind,
    path::{Path, PathBuf},
    process::Command,
    time::{Instant, SystemTime, UNIX_EPOCH},
};
use tests::{
    admin_cli::admin_args,
    api_client::ApiClient,
    epp_session::{Session, TestEppResponse},
    test_cluster::{TestCluster, das, http, whois},
    text::assert_lacks,
};

/// Personal data that can't appear anywhere else by accident.
const PERSONAL: [&str; 8] = [
    "Zdenka Quimbyova",
    "Hidden Org Qx7",
    "Unlisted Lane 77",
    "Nowheretown-Q",
    "QX-90210",
    "+420.777888999",
    "+420.777111222",
    "zdenka@quimby.example",
];
const CONTACT_SECRET: &str = "Ctct#Scrt9Qx-K4ph-Zq71";
const DOMAIN_SECRET: &str = "Dmn#Auth7Qx!-K4ph-Zq71";
const PASSWORD: &str = "sekrit-Qx-pass";
const NEW_PASSWORD: &str = "newer-Qx-pass";
const WEBHOOK_KEY: &str = "Hook-Qx7-key";

fn contact(session: &mut Session, handle: &str) {
    let [name, org, street, city, code, voice, fax, email] = PERSONAL;
    let response = session.command(&format!(
        "<create><contact:create xmlns:contact=\"urn:ietf:params:xml:ns:contact-1.0\"><contact:id>{handle}</contact:id>\
         <contact:postalInfo type=\"int\"><contact:name>{name}</contact:name><contact:org>{org}</contact:org>\
         <contact:addr><contact:street>{street}</contact:street><contact:city>{city}</contact:city>\
         <contact:pc>{code}</contact:pc><contact:cc>CZ</contact:cc></contact:addr></contact:postalInfo>\
         <contact:voice>{voice}</contact:voice><contact:fax>{fax}</contact:fax><contact:email>{email}</contact:email>\
         <contact:authInfo><contact:pw>{CONTACT_SECRET}</contact:pw></contact:authInfo></contact:create></create>"
    ));
    expect(&response.unwrap(), 1000);
}

fn domain(session: &mut Session, name: &str, handle: &str) {
    let response = session.command(&format!(
        "<create><domain:create xmlns:domain=\"urn:ietf:params:xml:ns:domain-1.0\"><domain:name>{name}</domain:name>\
         <domain:registrant>{handle}</domain:registrant><domain:contact type=\"admin\">{handle}</domain:contact>\
         <domain:contact type=\"tech\">{handle}</domain:contact>\
         <domain:authInfo><domain:pw>{DOMAIN_SECRET}</domain:pw></domain:authInfo></domain:create></create>"
    ));
    expect(&response.unwrap(), 1000);
}

/// Requests a domain's data with its authInfo.
fn info_with_authinfo(session: &mut Session, name: &str) -> TestEppResponse {
    let response = session.command(&format!(
        "<info><domain:info xmlns:domain=\"urn:ietf:params:xml:ns:domain-1.0\"><domain:name>{name}</domain:name>\
         <domain:authInfo><domain:pw>{DOMAIN_SECRET}</domain:pw></domain:authInfo></domain:info></info>"
    ));
    response.unwrap()
}

fn contact_name(session: &mut Session, handle: &str) -> Option<String> {
    let response = session.command(&format!(
        "<info><contact:info xmlns:contact=\"urn:ietf:params:xml:ns:contact-1.0\"><contact:id>{handle}</contact:id>\
         </contact:info></info>"
    ));
    response.unwrap().text("contact:name").map(str::to_owned)
}

fn expect(response: &TestEppResponse, code: u16) {
    assert_eq!(response.code, code, "{}", response.xml);
}

/// Returns every file below a directory with its content.
fn files(dir: &Path) -> Vec<(PathBuf, Vec<u8>)> {
    let mut found = Vec::new();
    for entry in fs::read_dir(dir).unwrap() {
        let path = entry.unwrap().path();
        match fs::symlink_metadata(&path).unwrap().file_type() {
            kind if kind.is_dir() => found.extend(files(&path)),
            kind if kind.is_file() => found.push((path.clone(), fs::read(&path).unwrap())),
            _ => {}
        }
    }
    found
}

fn contains(bytes: &[u8], text: &str) -> bool {
    bytes.windows(text.len()).any(|window| window == text.as_bytes())
}

/// What verification and disclosure add: a new address, a requester with address and legal basis, and a response.
const CASE_DATA: [&str; 5] = [
    "moved@quimby.example",
    "Rufus Qxasker",
    "rufus@qxasker.example",
    "Case Qx-33 of fraud",
    "Warrant Qx-34 seen",
];
const POLICY: [(&str, &str); 2] = [
    ("verify", r#"[{ level = "low", from = 0, want = ["email"], names = "in" }]"#),
    (
        "disclosure",
        r#"[{ who = "authority", ground = "crime", fields = ["name", "address", "email"], people = 2, tell = "after" }]"#,
    ),
];

/// Changes a verified address, so that the new one waits, and both get a mail.
fn change_address(registry: &TestCluster, session: &mut Session, handle: &str) {
    admin_args(registry, &["verification", "review", handle, "--verified", "email", "--reason", "called"]);
    let response = session.command(&format!(
        "<update><contact:update xmlns:contact=\"urn:ietf:params:xml:ns:contact-1.0\"><contact:id>{handle}</contact:id>\
         <contact:chg><contact:email>{}</contact:email></contact:chg></contact:update></update>",
        CASE_DATA[0]
    ));
    expect(&response.unwrap(), 1001);
}

/// An authority asks for a registrant's data, and two users grant it. The second can only approve what they have read.
fn disclose(registry: &TestCluster, name: &str) {
    let [_, user, email, why, reason] = CASE_DATA;
    let json = |arguments: &[&str]| -> serde_json::Value {
        serde_json::from_str(&admin_args(registry, &[&["disclosure"], arguments, &["--json"]].concat()))
            .unwrap()
    };
    let open = ["account", "open", "police", "--kind", "authority", "--organisation", "Police"];
    let account = json(&[&open[..], &["--person", user, "--email", email, "--reason", "called"]].concat());
    let request = serde_json::json!({ "name": name, "ground": "crime", "fields": ["name", "address", "email"], "why": why });
    let bearer = format!("Authorization: Bearer {}", account["token"].as_str().unwrap());
    let url = format!("https://{}/disclosure", registry.at(1, 7070));
    let output = Command::new("curl")
        .args(["-skf", "-H", &bearer, "-d", &request.to_string(), &url])
        .output()
        .unwrap();
    assert!(output.status.success(), "{output:?}");
    let config = registry.data_dir.join("cluster.toml");
    for name in ["ada", "bob"] {
        admin_args(registry, &["user", "add", name, "--role", "administrator", "--no-panel"]);
        admin_args(registry, &["user", "certificate", "issue", name, "--config", config.to_str().unwrap()]);
    }
    let call = |name: &str, arguments: &[&str]| {
        registry.try_admin_remote(1, &registry.data_dir.join(format!("admin-{name}")), arguments)
    };
    let number = json(&["list"])[0]["number"].to_string();
    let (_, output) = call("bob", &["disclosure", "approve", &number, "--proposal", "1"]);
    assert!(output.contains("has no proposal"), "{output}");
    let proposals = ["name", "name,address,email"].map(|fields| {
        let (is_done, output) =
            call("ada", &["disclosure", "propose", &number, "--fields", fields, "--reason", reason]);
        assert!(is_done, "{output}");
        json(&["show", &number])["request"]["proposal"].to_string()
    });
    for (proposal, expected) in proposals.iter().zip([false, true]) {
        let (is_done, output) = call("bob", &["disclosure", "approve", &number, "--proposal", proposal]);
        assert_eq!(is_done, expected, "{output}");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_files_of_an_edge_hold_no_personal_datum_and_no_credential() {
    let mut registry = TestCluster::start(3, 1);
    admin_args(
        &registry,
        &["registrar", "create", "quimby", "--name", "Quimby Names", "--password", PASSWORD],
    );
    let mut session = Session::open(registry.at(2, 7700));
    session.login("quimby", PASSWORD);
    registry.set_policy("test", &POLICY);
    contact(&mut session, "zq-1");
    domain(&mut session, "sealed-proof.test", "zq-1");
    admin_args(&registry, &["registrar", "set-password", "quimby", "--password", NEW_PASSWORD]);
    Session::open(registry.at(3, 7700)).login("quimby", NEW_PASSWORD);
    let mut session = Session::open(registry.at(2, 7700));
    session.login("quimby", NEW_PASSWORD);
    change_address(&registry, &mut session, "zq-1");
    disclose(&registry, "sealed-proof.test");
    // It takes only an event that doesn't happen here, so it is never called.
    let url = format!("http://127.0.0.1:9/hook?key={WEBHOOK_KEY}");
    let api = ApiClient::new(&registry, 1, "quimby");
    let webhook =
        api.send("POST /webhooks", &serde_json::json!({"url": url, "event_types": ["invoice.created"]}));
    assert_eq!(webhook.body["url"], url, "{webhook:?}");
    domain(&mut session, "last-proof.test", "zq-1");

    let edge = 4;
    let answered = |text: &str| text.starts_with("Domain Name: last-proof.test");
    registry.wait_until("the edge's answer", || {
        answered(&whois(registry.at(edge, 7043), "last-proof.test").unwrap())
    });
    for query in ["registrar Quimby Names", "nameserver ns1.demo-dns.example"] {
        let text = whois(registry.at(edge, 7043), query).unwrap();
        assert!(text.contains("Quimby Names") || text.contains("ns1.demo-dns.example"), "{query}: {text}");
    }
    for path in ["/domain/sealed-proof.test", "/nameserver/ns1.demo-dns.example", "/entity/9995", "/help"] {
        let (status, body) = http(registry.at(edge, 7080), "GET", path).unwrap();
        assert_eq!(status, 200, "{path}: {body}");
        assert!(!PERSONAL.iter().any(|secret| body.contains(secret)), "{path}: {body}");
    }
    let asked = ["sealed-proof.test".to_owned(), "free-proof.test".to_owned()];
    assert_eq!(das(registry.at(edge, 7044), &asked).unwrap(), ["registered", "free"]);
    assert!(Session::try_open(registry.at(edge, 7700)).is_err(), "an edge has no EPP");

    // Stop the registry, so that everything is written to files.
    assert!(registry.stop(), "{}", registry.log());
    let dir = |node: u64| registry.data_dir.join(format!("node-{node}"));
    assert!(!dir(edge).join("keys").exists());
    let secrets = PERSONAL.into_iter().chain(CASE_DATA).chain([
        CONTACT_SECRET,
        DOMAIN_SECRET,
        PASSWORD,
        NEW_PASSWORD,
        WEBHOOK_KEY,
        api.token.as_str(),
        "alpha-secret",
        "$argon2id$",
    ]);
    let secrets: Vec<&str> = secrets.collect();
    let keys: Vec<Vec<u8>> = files(&dir(1).join("keys")).into_iter().map(|(_, bytes)| bytes).collect();
    assert_eq!((keys.len(), keys[0].len()), (1, 64));
    // Data is encrypted before it enters the log, so even a voter's files don't contain it in plain text.
    for node in 1..=edge {
        let all = files(&dir(node));
        let public = all.iter().filter(|(_, bytes)| contains(bytes, "sealed-proof.test")).count();
        assert!(
            public >= 2,
            "the search finds what must be there: in the log and in the state of node {node}"
        );
        for (path, bytes) in all {
            // Much of a file is padding, and no secret has a zero byte.
            let mut unpadded = bytes.clone();
            unpadded.dedup_by(|next, last| *next == 0 && *last == 0);
            for secret in &secrets {
                assert!(!contains(&unpadded, secret), "{} holds {secret:?}", path.display());
            }
            let is_edge = node == edge;
            assert!(!(is_edge && bytes.windows(32).any(|w| w == &keys[0][..32])), "{}", path.display());
        }
    }
}

/// Returns the number of contacts, passwords and authInfos with an epoch's key, and its stage.
fn epoch(registry: &TestCluster, number: usize) -> (u64, u64, u64, String) {
    let (_, text) = registry.try_admin(1, &["keys", "list", "--json"]);
    let view: serde_json::Value = serde_json::from_str(&text).unwrap_or_else(|e| panic!("{e}: {text}"));
    let epoch = &view["epochs"][number - 1];
    let figure = |name: &str| epoch[name].as_u64().unwrap_or(u64::MAX);
    let stage = epoch["stage"].as_str().unwrap_or_default().to_owned();
    (figure("contacts"), figure("passwords"), figure("authinfo"), stage)
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn rotation_reencrypts_all_and_frees_old_key() {
    let mut registry = TestCluster::start(3, 1);
    let mut session = registry.session(2, "alpha");
    for n in 0..20 {
        contact(&mut session, &format!("rot-{n}"));
    }
    domain(&mut session, "rotated.test", "rot-0");
    registry.wait_until("the first epoch", || epoch(&registry, 1).3 == "active");
    let output = admin_args(&registry, &["keys", "rotate"]);
    assert!(output.contains("epoch 2") && output.contains("nodes 1,2,3 hold its key"), "{output}");
    let begun = Instant::now();
    registry.wait_until("resealing", || epoch(&registry, 1).0 + epoch(&registry, 1).1 == 0);
    println!("resealed after {} ms", begun.elapsed().as_millis());
    assert_eq!(epoch(&registry, 2).3, "active");

    for node in 1..=3 {
        let mut session = registry.session(node, "alpha");
        assert_eq!(contact_name(&mut session, "rot-7").as_deref(), Some(PERSONAL[0]), "node {node}");
        let mut other = registry.session(node, "beta");
        let shown = info_with_authinfo(&mut other, "rotated.test");
        assert!(shown.code == 1000 && shown.xml.contains("rot-0"), "{}", shown.xml);
    }
    contact(&mut session, "new-1");
    domain(&mut session, "after.test", "new-1");

    // An epoch can't be retired early while authInfo needs it. At its announced end, that authInfo is removed.
    let backup = registry.data_dir.join("backup");
    admin_args(&registry, &["keys", "export", backup.to_str().unwrap()]);
    let now = i64::try_from(SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_millis()).unwrap();
    admin_args(&registry, &["keys", "retire", "1", "--at", &Timestamp(now + 2000).to_string()]);
    registry.wait_until("the end of epoch 1", || epoch(&registry, 1).3 == "retired");
    assert_eq!(epoch(&registry, 1).2, 0);
    let mut other = registry.session(3, "beta");
    expect(&info_with_authinfo(&mut other, "rotated.test"), 2202);
    expect(&info_with_authinfo(&mut other, "after.test"), 1000);

    // The node can start without the retired key, but not without the other one.
    let key = |epoch: u32| registry.data_dir.join(format!("node-3/keys/epoch-{epoch}.key"));
    let old = key(1);
    let new = key(2);
    registry.kill(3);
    fs::remove_file(old).unwrap();
    registry.start_node(3);
    assert_eq!(contact_name(&mut registry.session(3, "alpha"), "rot-7").as_deref(), Some(PERSONAL[0]));
    registry.kill(3);
    fs::rename(&new, registry.data_dir.join("node-3/keys/epoch-1.key")).unwrap();
    let refused = registry.refusal(3);
    assert_eq!(refused.lines().count(), 1, "one line: {refused}");
    assert!(refused.contains("epoch 2") && refused.contains("keys import"), "{refused}");
    fs::remove_file(registry.data_dir.join("node-3/keys/epoch-1.key")).unwrap();
    registry.admin(3, &["keys", "import", backup.to_str().unwrap()]);
    registry.start_node(3);
    assert_eq!(contact_name(&mut registry.session(3, "alpha"), "new-1").as_deref(), Some(PERSONAL[0]));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_rotation_waits_for_every_node_that_seals() {
    let mut registry = TestCluster::start(3, 0);
    registry.wait_until("the first epoch", || epoch(&registry, 1).3 == "active");
    registry.kill(3);
    let output = registry.admin_refused(1, &["keys", "rotate"]);
    assert!(output.contains("node 3") && output.contains("rotate again"), "{output}");
    assert_eq!(epoch(&registry, 2).3, "proposed");
    let mut session = registry.session(2, "alpha");
    contact(&mut session, "still-1");
    assert_eq!((epoch(&registry, 2).0, epoch(&registry, 2).1), (0, 0), "nothing is sealed with a proposal");
    registry.start_node(3);
    let output = admin_args(&registry, &["keys", "rotate"]);
    assert!(output.contains("nodes 1,2,3 hold its key"), "{output}");
    contact(&mut registry.session(3, "alpha"), "new-1");
    for node in 1..=3 {
        assert_eq!(contact_name(&mut registry.session(node, "alpha"), "new-1").as_deref(), Some(PERSONAL[0]));
    }
    let output = registry.admin(3, &["keys", "list"]);
    assert!(output.contains("1,2,3") && !output.contains("did not report"), "{output}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_rotation_during_reencryption_is_no_failure() {
    const LAST_EPOCH: usize = 12;
    let mut registry = TestCluster::start(1, 0);
    registry.wait_until("the first epoch", || epoch(&registry, 1).3 == "active");
    let passwords = epoch(&registry, 1).1;

    // So many, that some of them fall into a pass.
    for _ in 1..LAST_EPOCH {
        admin_args(&registry, &["keys", "rotate"]);
    }
    registry.wait_until("resealing", || epoch(&registry, LAST_EPOCH).1 == passwords);
    assert!(registry.stop());
    assert_lacks(&registry.log(), &["the object changed meanwhile"]);
}

/// Waits until the server has closed the connection.
fn assert_closed(session: &mut Session) {
    let error = session.receive().expect_err("nothing was asked, so nothing is said");
    assert!(!matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::TimedOut), "still open: {error}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_suspension_ends_the_sessions_on_every_node() {
    let registry = TestCluster::start(3, 0);
    let mut idle: Vec<Session> = (1..=3).map(|node| registry.session(node, "alpha")).collect();
    let mut busy = registry.session(3, "alpha");
    let mut other = registry.session(2, "beta");
    expect(&busy.create("before.example").unwrap(), 1000);
    let said = admin_args(&registry, &["registrar", "suspend", "alpha", "--note", "unpaid"]);
    let begun = Instant::now();
    // A command during the suspension is refused, whichever comes first.
    if let Ok(response) = busy.create("too-late.example") {
        expect(&response, 2501);
    }
    idle.iter_mut().for_each(assert_closed);
    println!(
        "idle sessions on three nodes closed {} ms after the answer: {said}",
        begun.elapsed().as_millis()
    );
    for node in 1..=3 {
        let mut session = Session::open(registry.at(node, 7700));
        let refused = session.try_login("alpha", "alpha-secret").unwrap();
        expect(&refused, 2200);
        assert!(refused.xml.contains("suspended"), "{}", refused.xml);
    }
    assert!(other.is_free("too-late.example").unwrap());
    let text = whois(registry.at(1, 7043), "before.example").unwrap();
    assert!(text.starts_with("Domain Name: before.example"), "the public sees its names as before: {text}");
    admin_args(&registry, &["registrar", "resume", "alpha"]);
    expect(&registry.session(1, "alpha").create("again.example").unwrap(), 1000);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_new_certificate_is_shown_after_sighup_while_sessions_go_on() {
    let registry = TestCluster::start(3, 0);
    let mut open = registry.session(2, "alpha");
    let before = open.certificate();
    let node = registry.data_dir.join("node-2");
    let certificate = node.join("epp.crt");
    let key = node.join("epp.key");
    let sound = (fs::read(&certificate).unwrap(), fs::read(&key).unwrap());

    // A certificate without its key is ignored, and the old one stays in use.
    let foreign = registry.data_dir.join("node-1");
    fs::copy(foreign.join("epp.crt"), &certificate).unwrap();
    send_sighup(&registry, 2);
    registry.wait_logged("the certificate in use stays");
    assert_eq!(Session::open(registry.at(2, 7700)).certificate(), before);

    fs::copy(foreign.join("epp.key"), &key).unwrap();
    send_sighup(&registry, 2);
    registry
        .wait_until("the new certificate", || Session::open(registry.at(2, 7700)).certificate() != before);
    let new = Session::open(registry.at(2, 7700)).certificate();
    assert_eq!(new, Session::open(registry.at(1, 7700)).certificate());
    expect(&open.create("still-here.example").unwrap(), 1000);
    registry.session(2, "beta");

    fs::write(&certificate, &sound.0).unwrap();
    fs::write(&key, &sound.1).unwrap();
    send_sighup(&registry, 2);
    registry
        .wait_until("the old certificate", || Session::open(registry.at(2, 7700)).certificate() == before);
    expect(&open.create("even-now.example").unwrap(), 1000);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_certificate_that_is_named_for_the_first_time_is_shown_after_sighup() {
    let registry = TestCluster::start(3, 0);
    let shown = |node| Session::open(registry.at(node, 7700)).certificate();
    assert_ne!(shown(2), shown(1));
    let named = "[node.2]\nepp_certificate = \"node-1/epp.crt\"\nepp_key = \"node-1/epp.key\"\n";
    registry.configure("[node.2]\n", &format!("{named}rdap_url = \"https://rdap.example/\"\n"));
    send_sighup(&registry, 2);
    registry.wait_until("the certificate that is named", || shown(2) == shown(1));
    // The log lists changes that a signal can't apply.
    registry.wait_logged("keys=\"node.2.rdap_url\"");
}

fn send_sighup(registry: &TestCluster, node: u64) {
    let pid = rustix::process::Pid::from_raw(registry.pid(node)).unwrap();
    rustix::process::kill_process(pid, rustix::process::Signal::HUP).unwrap();
}
