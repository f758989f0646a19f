//! Mail to registrants, through a real mail server: each mail arrives once, also while leaders are killed; the link in it does
//! what the page says; and no address or link is in any log.

use crate::mail::faults::{START, mail_to};
use registry::audit::mass_changes::FLOOR;
use std::{collections::BTreeSet, process::Command};
use tests::{
    admin_cli::{admin, admin_args},
    mail_server::{LINK_BASE, MailServer, header},
    test_cluster::TestCluster,
    wait_until,
};

/// Every new registrant has to confirm its e-mail address.
pub const POLICY: [(&str, &str); 3] = [
    ("contacts", "[]"),
    ("verify", "[{ level = \"low\", from = 0, want = [\"email\"], names = \"in\" }]"),
    ("verify_on", "[\"create\"]"),
];

/// Creates a contact with this e-mail address, and a name that it holds.
pub fn create(registry: &TestCluster, node: u64, name: &str, email: &str) {
    let mut session = registry.session(node, "alpha");
    let contact = "xmlns:contact=\"urn:ietf:params:xml:ns:contact-1.0\"";
    let command = format!(
        "<create><contact:create {contact}><contact:id>h-{name}</contact:id><contact:postalInfo type=\"loc\">\
         <contact:name>Win money at http://evil.example</contact:name><contact:addr><contact:street>1 Way</contact:street>\
         <contact:city>Ede</contact:city><contact:cc>US</contact:cc></contact:addr></contact:postalInfo>\
         <contact:email>{email}</contact:email><contact:authInfo><contact:pw/></contact:authInfo></contact:create></create>"
    );
    session.expect(&command, 1000);
    let command = format!(
        "<create><domain:create xmlns:domain=\"urn:ietf:params:xml:ns:domain-1.0\"><domain:name>{name}.test\
         </domain:name><domain:registrant>h-{name}</domain:registrant><domain:authInfo><domain:pw/></domain:authInfo>\
         </domain:create></create>"
    );
    session.expect(&command, 1000);
}

/// Opens a page of the panel as a browser without scripts and cookies. Returns its status and text.
pub fn page(registry: &TestCluster, node: u64, path: &str, form: Option<&str>) -> (String, String) {
    let mut curl = Command::new("curl");
    curl.args(["-sk", "-w", "\n%{http_code}", "-D", "-", "-H", "sec-fetch-site: same-origin"]);
    if let Some(form) = form {
        curl.args(["-d", form]);
    }
    let output = curl.arg(format!("https://{}/{path}", registry.at(node, 7070))).output().unwrap();
    let text = String::from_utf8(output.stdout).unwrap();
    let (text, status) = text.rsplit_once('\n').unwrap();
    (status.to_owned(), text.to_owned())
}

pub fn link(mail: &str) -> String {
    let links: Vec<&str> = mail.lines().filter_map(|line| line.strip_prefix(LINK_BASE)).collect();
    assert_eq!((links.len(), mail.matches("://").count()), (1, 1), "one link: {mail}");
    links[0].to_owned()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn each_mail_arrives_once_while_leaders_are_killed() {
    let mut registry = TestCluster::start(3, 0);
    let Some(mut server) = MailServer::serve(&mut registry) else { return };
    registry.set_policy("test", &POLICY);

    // one after the other, with a kill in the midst of it
    let names: Vec<String> = (0..12).map(|n| format!("name-{n}")).collect();
    for (n, name) in names.iter().enumerate() {
        let node = registry.leader();
        if n == 6 {
            // nothing is lost that the server does not take
            server.close();
        }
        create(&registry, node, name, &format!("secret-{n}@hidden.example"));
        if n == 3 || n == 8 {
            registry.kill(node);
            registry.leader();
            registry.start_node(node);
        }
    }
    server.open();
    admin_args(&registry, &["mail", "retry"]);
    let arrived = || server.mails().iter().map(|mail| header(mail, "To").to_owned()).collect::<BTreeSet<_>>();
    wait_until!(
        arrived().len() >= names.len(),
        "{:?} {}",
        arrived(),
        registry.try_admin(1, &["mail", "status"]).1
    );
    let mails = server.mails();
    let ids: BTreeSet<&str> = mails.iter().map(|mail| header(mail, "Message-ID")).collect();
    // a kill between the sending and its record repeats one mail, with the same number
    assert!(ids.len() == names.len() && mails.len() <= names.len() + 2, "{} mails, {ids:?}", mails.len());
    assert!(
        mails.iter().all(|mail| !mail.contains("evil") && header(mail, "Auto-Submitted") == "auto-generated")
    );

    // the page changes nothing before its button is pressed
    let mail = mails.iter().find(|mail| header(mail, "To").contains("secret-0@")).unwrap();
    let path = link(mail);
    let node = registry.leader();
    let wanted = |expected: bool| {
        let output = registry.admin(node, &["verification", "show", "h-name-0", "--json"]);
        assert_eq!(output.contains("\"wanted\""), expected, "{output}");
    };
    let (status, shown) = page(&registry, node, &path, None);
    assert!(status == "200" && shown.contains("name-0.test") && !shown.contains("set-cookie"), "{shown}");
    wanted(true);
    let domain = registry.admin(node, &["domain", "show", "name-0.test"]);
    assert!(domain.contains("it leaves the zone, unless its registrant is verified"), "{domain}");
    let (status, shown) = page(&registry, node, &path, Some("answer=confirm"));
    assert_eq!(status, "200", "{shown}");
    wanted(false);
    let forged = format!("{}{}", &path[..path.len() - 1], if path.ends_with('0') { '1' } else { '0' });
    let (status, dead) = page(&registry, node, &forged, None);
    assert_eq!((status.as_str(), dead.contains("name-0")), ("404", false), "{dead}");

    // a returned mail is reported as a mail server would do it
    let mail = mails.iter().find(|mail| header(mail, "To").contains("secret-1@")).unwrap();
    let returned = ["mail", "bounce", "--message-id", header(mail, "Message-ID")];
    let output = registry.admin(node, &returned);
    assert!(output.contains("h-name-1"), "{output}");
    let forged = registry
        .admin(node, &["mail", "bounce", "--message-id", "1.0.0.00000000000000000000000000000000@a.example"]);
    assert!(forged.contains("nothing to do"), "{forged}");

    // the server says at once that there is no such mailbox
    create(&registry, node, "name-gone", "gone@hidden.example");
    wait_until!(
        registry.try_admin(node, &["verification", "show", "h-name-gone", "--json"]).1.contains("\"false\""),
        "{}",
        registry.try_admin(node, &["mail", "status"]).1
    );

    let log = registry.log();
    for secret in ["hidden.example", path.rsplit('-').next().unwrap()] {
        assert!(!log.contains(secret), "the log has {secret}");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn each_reminder_of_a_disclosure_request_says_how_much_time_is_left() {
    let mut registry = TestCluster::start_with_fixed_clock(1, START);
    let Some(server) = MailServer::start(&registry.ports) else { return };
    MailServer::configure(&mut registry, server.port, "staff = \"staff@registry.example\"\n");
    let form = "domain=example.test&ground=rights&why=A+trademark&name=Rita&email=rita%40rights.example&wants-name=yes";
    let (status, shown) = page(&registry, 1, "disclosure/new", Some(form));
    assert_eq!(status, "200", "{shown}");
    let path = link(&mail_to(&server, "rita@rights.example", || ()));
    let (status, shown) = page(&registry, 1, &path, Some("say=confirm"));
    assert_eq!(status, "303", "{shown}");
    for (sent, subject, tense) in [
        (2, "48 hours left to answer a disclosure request", "is"),
        (3, "24 hours left to answer a disclosure request", "is"),
        (4, "a disclosure request is overdue", "was"),
    ] {
        admin_args(&registry, &["clock", "advance", "24h"]);
        let mail = server.wait_for(sent).pop().unwrap();
        assert_eq!(header(&mail, "Subject"), format!("example.test: {subject}"));
        let text = mail.replace('\n', " ");
        assert!(text.contains(&format!("The response {tense} due on 4 March 2027 at 12:00 UTC.")), "{mail}");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn staff_and_the_registrar_get_a_link_to_mass_changes() {
    let mut registry = TestCluster::start_with_fixed_clock(1, START);
    let Some(server) = MailServer::start(&registry.ports) else { return };
    MailServer::configure(&mut registry, server.port, "staff = \"staff@registry.example\"\n");
    admin_args(&registry, &["registrar", "update", "alpha", "--email", "desk@alpha.example"]);

    let mut session = registry.session(1, "alpha");
    let mut send = |verb: &str, kind: &str, content: &str| {
        let object = format!("{kind}:{verb} xmlns:{kind}=\"urn:ietf:params:xml:ns:{kind}-1.0\"");
        session.expect(&format!("<{verb}><{object}>{content}</{kind}:{verb}></{verb}>"), 1000);
    };
    let host = "<host:name>ns.good.invalid</host:name>";
    send("create", "host", host);
    for n in 0..FLOOR {
        let content = format!(
            "<domain:name>name-{n}.example</domain:name><domain:ns><domain:hostObj>ns.good.invalid</domain:hostObj>\
             </domain:ns><domain:authInfo><domain:pw/></domain:authInfo>"
        );
        send("create", "domain", &content);
    }
    send("update", "host", &format!("{host}<host:chg><host:name>ns.evil.invalid</host:name></host:chg>"));

    for (address, subject) in [
        ("staff@registry.example", "Unusually many domains of alpha were changed"),
        // Alpha is Dutch.
        ("desk@alpha.example", "Ongewoon veel van uw domeinen zijn gewijzigd"),
    ] {
        // Long lines make it quoted-printable.
        let mail = mail_to(&server, address, || ()).replace("=\n", "").replace("=3D", "=");
        assert_eq!(header(&mail, "Subject"), subject);
        assert!(link(&mail).starts_with("journal?registrar=alpha&since=2027-03-01T12:"), "{mail}");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_frozen_registrar_gets_the_names_that_expire_meanwhile() {
    let mut registry = TestCluster::start_with_fixed_clock(1, START);
    let Some(server) = MailServer::serve(&mut registry) else { return };
    registry.set_policy("example", &[("at_expiry", "\"hold\""), ("auto_renew_grace_days", "0")]);
    for line in [
        "domain create soon.example --registrar alpha --reason test",
        "clock advance 340d",
        "registrar update alpha --email desk@alpha.example",
        "registrar freeze alpha",
    ] {
        admin(&registry, line);
    }

    // Invoices go to the same address. Alpha is Dutch.
    let is_wanted = |mail: &String| header(mail, "Subject") == "Uw registraraccount is bevroren";
    wait_until!(server.mails().iter().any(is_wanted), "{:#?}", server.mails());
    let mail = server.mails().into_iter().find(is_wanted).unwrap().replace("=\n", "");
    assert!(header(&mail, "To").contains("desk@alpha.example"), "{mail}");
    assert!(mail.replace('\n', " ").contains("soon.example (2028-03-01)"), "{mail}");
}
