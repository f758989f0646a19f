//! A URS case from lock to rollback, on a domain that also has a registry lock. The clock stands still.

use super::{admin, serve_zone, wait_in_zone};
use crate::panel::http_client::Client;
use tests::{
    admin_cli::admin_args,
    epp_session::Session,
    epp_transcript::{Document, schema_validation},
    mail_server::{LINK_BASE, MailServer},
    test_cluster::TestCluster,
    text::{assert_has, assert_lacks},
};

const NS: &str = r#"xmlns:domain="urn:ietf:params:xml:ns:domain-1.0""#;
const NAME: &str = "<domain:name>example.test</domain:name>";
const DIGEST: &str = "49FD46E6C4B45C55D4AC49FD46E6C4B45C55D4AC49FD46E6C4B45C55D4AC1234";

fn add_status(session: &mut Session, status: &str) -> u16 {
    let add = format!("<domain:add><domain:status s=\"{status}\"/></domain:add>");
    session
        .command(&format!("<update><domain:update {NS}>{NAME}{add}</domain:update></update>"))
        .unwrap()
        .code
}

/// The result codes of an update, a delete, and another registrar's transfer request.
fn attempts(alpha: &mut Session, beta: &mut Session) -> [u16; 3] {
    let delete = format!("<delete><domain:delete {NS}>{NAME}</domain:delete></delete>");
    let secret = "<domain:authInfo><domain:pw>any</domain:pw></domain:authInfo>";
    let transfer =
        format!("<transfer op=\"request\"><domain:transfer {NS}>{NAME}{secret}</domain:transfer></transfer>");
    [
        add_status(alpha, "clientRenewProhibited"),
        alpha.command(&delete).unwrap().code,
        beta.command(&transfer).unwrap().code,
    ]
}

/// Statuses, name servers and DS records, as `info` shows them.
fn state(session: &mut Session) -> Vec<String> {
    let xml = session.info("example.test").unwrap().xml;
    let kinds = ["domain:status", "domain:hostObj", "secDNS:keyTag", "secDNS:digest>"];
    xml.split('<')
        .filter(|part| kinds.iter().any(|kind| part.starts_with(kind)))
        .map(|part| part.trim().to_owned())
        .collect()
}

/// Reads and acknowledges all poll messages, and checks them against the schemas.
fn messages(session: &mut Session) -> String {
    let mut all = Vec::new();
    loop {
        let response = session.command("<poll op=\"req\"/>").unwrap();
        if response.code == 1300 {
            break;
        }
        let id =
            response.xml.split(" id=\"").nth(1).and_then(|rest| rest.split('"').next()).unwrap().to_owned();
        session.command(&format!("<poll op=\"ack\" msgID=\"{id}\"/>")).unwrap();
        all.push(response.xml);
    }
    let document = |xml: &String| Document {
        origin: "a poll message".into(),
        bytes: xml.clone().into_bytes(),
        valid: true,
    };
    schema_validation::assert_as_expected(&all.iter().map(document).collect::<Vec<_>>());
    all.concat()
}

/// Confirms with the link in the `n`th mail to the lock contact.
pub(super) fn confirm(registry: &TestCluster, server: &MailServer, n: usize) {
    let links = || -> Vec<String> {
        let mails = server.mails().concat().replace("=\r\n", "").replace("=\n", "");
        mails
            .lines()
            .filter_map(|line| line.strip_prefix(LINK_BASE))
            .filter(|path| path.starts_with("lock/"))
            .map(str::to_owned)
            .collect()
    };
    registry.wait_until("a mail to the lock contact", || links().len() >= n);
    // the links of earlier requests no longer work
    let mut client = Client::new(registry);
    let confirms =
        |path: &String| client.send(&format!("/{path}"), Some("answer=confirm")).unwrap().status == 200;
    let confirmed = links().into_iter().filter(confirms);
    assert_eq!(confirmed.count(), 1, "{}", registry.log());
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn urs_and_registry_lock_over_epp() {
    let mut registry = TestCluster::start_with_fixed_clock(1, "2027-03-01T12:00:00Z");
    let Some(server) = MailServer::serve(&mut registry) else { return };
    serve_zone(&registry, "test");
    let mut alpha = registry.session(1, "alpha");
    let mut beta = registry.session(1, "beta");
    let with_ds = |arguments: &[&str], tag: u16| {
        admin_args(&registry, &[arguments, &[format!("{tag} 13 2 {DIGEST}").as_str()]].concat());
    };
    with_ds(&["domain", "update", "example.test", "--reason", "signed", "--add-ds"], 4711);

    // a URS lock: nothing changes, and the name still resolves
    admin(&registry, "case open example.test --category urs --reference FA2703001 --measure lock");
    assert_eq!(attempts(&mut alpha, &mut beta), [2304; 3]);
    wait_in_zone(&registry, "test", "4711 13 2", true);
    assert!(messages(&mut alpha).contains(r#"<changePoll:caseId type="urs">FA2703001<"#));
    admin(&registry, "case close 1 --outcome unfounded");

    // a suspension of a name with DS and clientHold, and its rollback
    assert_eq!(add_status(&mut alpha, "clientHold"), 1000);
    let before = state(&mut alpha);
    admin(&registry, "case open example.test --category urs --reference FA2703002 --measure lock");
    with_ds(&["case", "measure", "2", "redirect", "--ns", "urs1.provider.invalid", "--ds"], 99);
    wait_in_zone(&registry, "test", "urs1.provider.invalid", true);
    let during = state(&mut alpha).concat();
    assert_has(&during, &["keyTag>99"]);
    assert_lacks(&during, &["4711", "clientHold"]);
    admin(&registry, "case close 2 --outcome resolved");
    assert_eq!(state(&mut alpha), before);
    wait_in_zone(&registry, "test", "example.test", false);

    // a rollback leaves the registry lock, and so does `domain unlock`
    admin(&registry, "registry-lock request example.test --contact Ada<ada@bank.example>");
    confirm(&registry, &server, 1);
    let locked = state(&mut alpha);
    admin(&registry, "case open example.test --category urs --reference FA2703003 --measure lock");
    let output = registry.admin_refused(1, &["domain", "unlock", "example.test", "--reason", "a test"]);
    assert!(output.contains("case 3, registry lock"), "{output}");
    admin(&registry, "case close 3 --outcome resolved");
    assert_eq!((state(&mut alpha), attempts(&mut alpha, &mut beta)), (locked, [2304; 3]));

    // unlocked for an hour
    admin(&registry, "registry-lock unlock example.test --minutes 60");
    assert_eq!(add_status(&mut alpha, "clientRenewProhibited"), 2304);
    confirm(&registry, &server, 2);
    admin(&registry, "clock advance 59m");
    assert_eq!(add_status(&mut alpha, "clientDeleteProhibited"), 1000);
    admin(&registry, "clock advance 1m");
    assert_eq!(attempts(&mut alpha, &mut beta), [2304; 3]);

    admin(&registry, "case open https://example.test/login --category phishing --measure refer");
    admin(&registry, "case measure 4 hold");
    let all = messages(&mut alpha);
    for text in ["is lifted for a while", "refers example.test to you", r#"type="custom" name="registry">4<"#]
    {
        assert!(all.contains(text), "{text}: {all}");
    }
    assert!(!registry.log().contains("ada@bank.example"));
}
