//! The runbook for a stolen password: from the alarm in the inbox to the earlier zone at a real name server.

use crate::{
    panel::{browser_driver::Browser, http_client::Client},
    runbooks::guides::steps,
};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use tests::{
    admin_cli::{admin, admin_json},
    api_client::ApiClient,
    epp_session::Session,
    name_servers::{NameServer, NameServerPorts, are_installed},
    test_cluster::TestCluster,
    wait_until,
};

/// How many domains are hijacked in CI. It is enough for the alarm.
const HIJACKED: usize = 60;
/// The start of the incident and the key of the registrar's own changes, as `docs/how-to/undo.md` shows them.
const SHOWN_SINCE: &str = "2026-12-31T02:48:19.601Z";
const SHOWN_KEY: &str = "5a402e3a5d28880a";
const CLICKS_MAX: u32 = 12;
/// The link of the alarm in the inbox.
const ALARM: &str = "main [data-task=mass-change] a.btn[href^='/journal?registrar=alpha']";
const DOMAIN: &str = "xmlns:domain=\"urn:ietf:params:xml:ns:domain-1.0\"";

/// Domains, each with the hoster whose two name servers it has.
type Delegations = BTreeMap<String, String>;

fn servers(hoster: &str) -> [String; 2] {
    [1, 2].map(|n| format!("ns{n}.{hoster}.invalid"))
}

fn ns_element(hoster: &str) -> String {
    let hosts = servers(hoster).map(|name| format!("<domain:hostObj>{name}</domain:hostObj>"));
    format!("<domain:ns>{}</domain:ns>", hosts.concat())
}

fn create_hosts(session: &mut Session, hoster: &str) {
    for name in servers(hoster) {
        let host = "xmlns:host=\"urn:ietf:params:xml:ns:host-1.0\"";
        session.expect(
            &format!("<create><host:create {host}><host:name>{name}</host:name></host:create></create>"),
            1000,
        );
    }
}

fn create_domain(session: &mut Session, name: &str, hoster: &str) {
    let content = format!("{}<domain:authInfo><domain:pw/></domain:authInfo>", ns_element(hoster));
    let command = format!(
        "<create><domain:create {DOMAIN}><domain:name>{name}</domain:name>{content}</domain:create></create>"
    );
    session.expect(&command, 1000);
}

fn redirect(session: &mut Session, name: &str, from: &str, to: &str) {
    let content =
        format!("<domain:add>{}</domain:add><domain:rem>{}</domain:rem>", ns_element(to), ns_element(from));
    let command = format!(
        "<update><domain:update {DOMAIN}><domain:name>{name}</domain:name>{content}</domain:update></update>"
    );
    session.expect(&command, 1000);
}

/// Waits until the name server refers each domain to exactly its hoster's servers.
fn wait_served(server: &NameServer, expected: &Delegations) {
    let records = |(name, hoster): (&String, &String)| servers(hoster).map(|host| format!("{name}. {host}."));
    let wanted: BTreeSet<String> = expected.iter().flat_map(records).collect();
    let queries: Vec<&str> = expected.keys().flat_map(|name| [name.as_str(), "NS"]).collect();
    let record = |line: &str| match line.split_whitespace().collect::<Vec<_>>()[..] {
        [name, _, _, "NS", host] => Some(format!("{name} {host}")),
        _ => None,
    };
    let served = || server.dig(&queries).lines().filter_map(record).collect::<BTreeSet<_>>();

    // A query for each domain is costly, so the last one comes first.
    let (name, hoster) = expected.last_key_value().unwrap();
    server.wait_for(&[name.as_str(), "NS"], &servers(hoster)[0]);
    wait_until!(
        served() == wanted,
        "these differ: {:?}",
        Vec::from_iter(served().symmetric_difference(&wanted))
    );
}

/// All records of the zone, except its SOA and those of the honest changes.
fn other_records(registry: &TestCluster) -> BTreeSet<String> {
    let is_other = |line: &&str| !line.starts_with(';') && !line.contains("SOA") && !line.contains("honest");
    admin(registry, "zone export example").lines().filter(is_other).map(str::to_owned).collect()
}

/// Alpha's domains. 500 of them have 40 hosters.
fn register(registry: &TestCluster, count: usize) -> Delegations {
    let hosters = (count * 2 / 25).max(2);
    let mut all: Delegations =
        (0..count).map(|n| (format!("victim-{n:05}.example"), format!("hoster-{}", n % hosters))).collect();
    all.extend(
        ["honest-a.example", "honest-b.example"].map(|name| (name.to_owned(), "honest-old".to_owned())),
    );

    let mut session = registry.session(1, "alpha");
    for hoster in BTreeSet::from_iter(all.values()) {
        create_hosts(&mut session, hoster);
    }
    for (name, hoster) in &all {
        create_domain(&mut session, name, hoster);
    }
    all
}

/// The thief uses EPP and the API in turn. Halfway, the registrar does the same for changes of its own, and these are added to
/// `expected`.
fn hijack(registry: &TestCluster, api: &ApiClient, expected: &mut Delegations) {
    let mut session = registry.session(1, "alpha");
    let patch = |name: &str, hoster: &str| {
        let response =
            api.send(&format!("PATCH /domains/{name}"), &json!({ "name_servers": servers(hoster) }));
        assert_eq!(response.status, 200, "{response:?}");
    };

    create_hosts(&mut session, "thief");
    let victims = Vec::from_iter(expected.clone().into_iter().filter(|(name, _)| name.starts_with("victim")));
    for (n, (name, hoster)) in victims.iter().enumerate() {
        if n.is_multiple_of(2) {
            redirect(&mut session, name, hoster, "thief");
        } else {
            patch(name, "thief");
        }

        if n == victims.len() / 2 {
            create_hosts(&mut session, "honest-new");
            redirect(&mut session, "honest-a.example", "honest-old", "honest-new");
            patch("honest-b.example", "honest-new");
            create_domain(&mut session, "honest-c.example", "honest-old");
            for (label, hoster) in [("a", "honest-new"), ("b", "honest-new"), ("c", "honest-old")] {
                expected.insert(format!("honest-{label}.example"), hoster.to_owned());
            }
        }
    }
}

#[tokio::test]
#[ignore = "system test: run with tests/run --all"]
async fn a_hijack_is_frozen_and_undone_in_twelve_clicks_with_one_approval() {
    if !are_installed(&["knotd", "kdig"]) {
        return;
    }
    let count = test_support::by_size(HIJACKED, 500);
    let registry = TestCluster::start_with_fixed_clock(1, "2027-03-01T12:00:00Z");
    let client = Client::new(&registry);
    let Some(browser) = Browser::start(&registry, true).await else { return };

    let ports = NameServerPorts::default();
    let secret = registry.provider("quay", &[ports.address("192.0.2.23")], &[]);
    let server =
        NameServer::start(&registry, ("knot-secondary.conf", "192.0.2.23"), &ports, ("quay", &secret));
    registry.set_policy("example", &[("dns", "{ servers = [\"ns.elsewhere.invalid\"] }")]);
    let api = ApiClient::new(&registry, 1, "alpha");
    let mut expected = register(&registry, count);
    wait_served(&server, &expected);
    let earlier = other_records(&registry);
    assert!(earlier.len() >= 2 * count, "{earlier:?}");
    admin(&registry, "clock advance 10d");

    hijack(&registry, &api, &mut expected);
    let mut hijacked = expected.clone();
    for (_, hoster) in hijacked.iter_mut().filter(|(name, _)| name.starts_with("victim")) {
        "thief".clone_into(hoster);
    }
    wait_served(&server, &hijacked);

    browser.open(&client.login_link("staff")).await;
    browser.click(ALARM).await;
    browser.follow("Freeze registrar").await;
    browser.press("Freeze registrar").await;
    browser.wait_for_done().await;
    let login = Session::open(registry.at(1, 7700)).try_login("alpha", "alpha-secret").expect("a response");
    assert!(login.xml.contains("is suspended"), "{}", login.xml);
    assert_eq!(api.send("GET /domains", &Value::Null).status, 401);

    browser.follow("Undo these changes").await;
    browser.toggle_row("honest-a.example").await;
    browser.fill("reason", "stolen password").await;
    browser.press("Continue").await;
    browser.press("Send for approval").await;

    browser.open(&client.login_link("colleague")).await;
    assert_eq!(browser.hrefs("main [data-task=approval] a.btn").await.len(), 1);
    browser.click("main [data-task=approval] a.btn").await;
    browser.press("Approve").await;
    let clicks = browser.steps();
    println!("{count} domains: {clicks} clicks");
    assert!(clicks <= CLICKS_MAX, "{clicks} clicks");

    wait_served(&server, &expected);
    assert_eq!(other_records(&registry), earlier);

    assert_eq!(admin_json(&registry, "registrar show alpha")["suspended"]["frozen"], true);
    let lifted = admin_json(&registry, "registrar unfreeze alpha --replace-credentials");
    Session::open(registry.at(1, 7700)).login("alpha", lifted["password"].as_str().expect("a new password"));
    assert_eq!(api.send("GET /domains", &Value::Null).status, 401, "the thief's token is revoked");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_runbooks_commands_undo_the_demonstrations_incident() {
    let registry = TestCluster::demo_with_incident();
    registry.wait_logged("Ctrl-C");
    let mut client = Client::new(&registry);
    client.log_in("staff");
    let links = client.get("/").links();
    let since = links.iter().find_map(|link| link.strip_prefix("/journal?registrar=northwind&since="));
    let since = since.unwrap_or_else(|| panic!("no alarm in the inbox: {links:?}"));
    let zone = || admin(&registry, "zone export demo");
    wait_until!(zone().contains("ns1.thief.invalid"), "the thief's servers are not published");

    let mut honest_group = String::new();
    for step in steps("After a stolen password") {
        let line = step.command.replace("namingo-admin ", "");
        let output = admin(&registry, &line.replace(SHOWN_SINCE, since).replace(SHOWN_KEY, &honest_group));
        step.check(&output);
        if line.starts_with("undo review") {
            let row = output.lines().find(|row| row.contains("ns1.new-hoster.invalid"));
            let key = row.and_then(|row| row.split(' ').next());
            key.unwrap_or_else(|| panic!("no honest group in {output}")).clone_into(&mut honest_group);
        }
    }

    wait_until!(!zone().contains("thief.invalid"), "{}", admin(&registry, "undo show 1"));
    assert!(zone().contains("ns1.new-hoster.invalid"));
    assert_eq!(admin_json(&registry, "registrar show northwind")["suspended"], Value::Null);
}
