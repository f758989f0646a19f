//! Plays `docs/how-to/break-in.md` for a thief who has both a voter and `ca/`.

use super::{ADMIN, cluster_harness::Deployment, guides::steps, members};
use crate::panel::http_client::Client;
use registry::{
    Timestamp,
    auth::{TotpSecret, credential_table::AccessKind},
};
use std::{fs, net::SocketAddr, time::UNIX_EPOCH};
use tests::{epp_session::Session, wait_until};

const NEW_ADMIN: &str = "namingo-admin --data-dir data/new-ca";
const NEW_CONFIG: &str = "new-ca.toml";
const PASSWORD: &str = "a-long-pass-phrase";

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_runbook_for_a_break_in_ends_the_stolen_secrets() {
    let mut deployment = Deployment::bootstrap();
    let ada = deployment.json(&format!("{ADMIN} user add ada --role administrator --password {PASSWORD}"));
    let totp = TotpSecret::parse(ada["code_secret"].as_str().expect("a TOTP secret")).unwrap();
    let invited = deployment.run(&format!("{ADMIN} user invite neo --role support --email neo@example.com"));
    let (_, link) = invited.split_once("user/neo.").expect(&invited);
    let link = format!("/user/neo.{}", link.split_whitespace().next().unwrap());
    let tsig = deployment.json(&format!("{ADMIN} zone provider add quay"));

    deployment.kill(3);
    // The removal is refused until the others have a leader.
    for step in steps("Shut the stolen node out") {
        deployment.repeat(&step);
    }
    assert_eq!(members(&mut deployment), ["1 voter", "2 voter"]);

    deployment.kill(2);
    deployment.kill(1);
    // The file still has the stolen machine's address.
    let recovery = deployment.follow("Replace a stolen certificate authority").concat();
    assert!(recovery.contains("had removed node 3, but its section makes a new voter"), "{recovery}");
    let authority = |dir: &str| fs::read(deployment.path(&format!("data/{dir}/ca/ca.key"))).unwrap();
    assert_ne!(authority("cluster"), authority("new-ca"));

    // So far, all that was in the state still works.
    let node = deployment.ids(NEW_CONFIG)[0];
    let panel = deployment.at(NEW_CONFIG, node, "panel");
    let epp = deployment.at(NEW_CONFIG, node, "epp");
    let mut browser = sign_in(panel, &totp, 0).expect("the stolen TOTP secret works");
    let mut session = Session::open(epp);
    session.login("alpha", "alpha-secret");
    assert_eq!(browser.get(&link).status, 200);

    follow_on_new_cluster(&mut deployment, "Retire the stolen key");
    assert_eq!(browser.get(&link).status, 404, "no node has restarted");
    wait_until!(
        deployment.json(&format!("{NEW_ADMIN} keys list"))["epochs"][0]["stage"] == "retired",
        "the stolen key is not retired"
    );
    let journal = deployment.json(&format!("{NEW_ADMIN} journal --object mail")).to_string();
    assert!(journal.contains("links_resend"), "the invitation was not mailed again: {journal}");
    session.register("before.example");

    let outputs = follow_on_new_cluster(&mut deployment, "Replace the stored secrets");
    assert!(sign_in(panel, &totp, 30_000).is_none());
    assert_eq!(browser.get("/domains").status, 303);
    // The node may have closed the idle session already.
    if let Ok(response) = session.create("after.example") {
        assert_eq!(response.code, 2501);
    }
    assert_eq!(Session::open(epp).try_login("alpha", "alpha-secret").unwrap().code, 2200);
    let provider = outputs.last().unwrap();
    assert!(
        provider.contains("hmac-sha256") && !provider.contains(tsig["secret"].as_str().unwrap()),
        "{provider}"
    );
}

fn follow_on_new_cluster(deployment: &mut Deployment, heading: &str) -> Vec<String> {
    steps(heading)
        .iter()
        .map(|step| deployment.run(&step.command.replace("namingo-admin", NEW_ADMIN)))
        .collect()
}

/// A code works once, so a second sign-in needs that of a later time.
fn sign_in(panel: SocketAddr, totp: &TotpSecret, ahead_ms: i64) -> Option<Client> {
    let mut browser = Client::at(panel);
    let page = browser.send("/login", Some(&format!("name=ada&password={PASSWORD}"))).unwrap();
    let first = page.forms().into_iter().flat_map(|form| form.fields).find(|field| field.name == "first");

    let now = Timestamp(UNIX_EPOCH.elapsed().unwrap().as_millis().try_into().unwrap());
    let form = format!("first={}&code={}", first.unwrap().value.unwrap(), totp.code(now.plus_ms(ahead_ms)));
    let status = browser.send("/login", Some(&form)).unwrap().status;
    (status == 303).then_some(browser)
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_runbook_for_a_break_in_lists_every_credential_and_secret_file() {
    let (_, table) = include_str!("../../../docs/how-to/break-in.md").split_once("## Every secret").unwrap();
    let secrets: String = table.lines().filter_map(|row| row.split('|').nth(1)).collect();

    // One row covers all links.
    for kind in AccessKind::ALL.into_iter().filter(|kind| !kind.as_str().starts_with("link ")) {
        assert!(secrets.contains(kind.as_str()), "no step for: {kind}");
    }

    let reference = include_str!("../../../docs/reference/cluster-toml.md");
    let keys =
        reference.lines().filter_map(|row| row.strip_prefix("| `")?.split('`').next()?.rsplit('.').next());
    let is_secret =
        |key: &&str| ["_key", "key_file", "secret_file", "password_file"].iter().any(|it| key.ends_with(it));
    let files = Vec::from_iter(keys.filter(is_secret));
    assert!(files.contains(&"epp_key"), "{files:?}");
    for key in files {
        assert!(secrets.contains(key), "no step for: {key}");
    }
}
