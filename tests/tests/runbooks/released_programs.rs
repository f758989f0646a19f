//! Runbooks that begin with the real programs of an earlier release. `tests/scripts/build-old-version` builds those.

use super::{ADMIN, cluster_harness::Deployment, guides::steps};
use registry::Timestamp;
use std::fs;
use tests::{
    admin_cli::plan_number,
    epp_session::Session,
    example_cluster::{is_built, this_release},
    test_cluster::is_ready,
    wait_until,
};

const CONFIG: &str = "cluster.toml";
const VOTERS: [u64; 3] = [1, 2, 3];

fn session(deployment: &Deployment, node: u64) -> Session {
    let mut session = Session::open(deployment.at(CONFIG, node, "epp"));
    session.login("alpha", "alpha-secret");
    session
}

/// Leaves `shop.example` with a name server that does not exist. Returns its expiry, which is a minute ahead.
fn break_a_link(deployment: &mut Deployment) -> Timestamp {
    let edit = "sed 's/^pending_create_days = .*/pending_create_days = 5/'";
    deployment.run(&format!("{ADMIN} tld export example | {edit} > example.toml"));
    let plan = deployment.run(&format!("{ADMIN} tld plan example.toml"));
    deployment.run(&format!("{ADMIN} tld apply example.toml --plan {}", plan_number(&plan)));
    assert_eq!(session(deployment, 1).create("hoster.example").unwrap().code, 1001);

    let expiry = deployment.run("date -u -d '+1 minute' +%FT%TZ").trim().to_owned();
    let domains = format!(
        "name,registrar,created,expiry,name_servers\n\
         shop.example,alpha,2020-01-01T00:00:00Z,{expiry},ns1.hoster.example\n"
    );
    let hosts = "name,registrar,addresses\nns1.hoster.example,alpha,192.0.2.1\n";
    fs::create_dir(deployment.path("files")).unwrap();
    fs::write(deployment.path("files/domains.csv"), domains).unwrap();
    fs::write(deployment.path("files/hosts.csv"), hosts).unwrap();

    for command in ["import run files", "import finish 1", "domain reject hoster.example"] {
        deployment.run(&format!("{ADMIN} {command} --reason test"));
    }
    Timestamp::parse(&expiry).unwrap()
}

#[test]
fn a_cluster_of_0_4_0_that_a_broken_link_has_stopped_serves_again() {
    if !is_built("0.4.0") {
        return;
    }
    let mut deployment = Deployment::bootstrap_released("0.4.0");
    assert_eq!(session(&deployment, 1).create("other.example").unwrap().code, 1000);
    let expiry = break_a_link(&mut deployment);

    // The last voter may never learn that the entry is committed.
    let has_met_it = |node: &u64| deployment.example.log(*node).contains("names a host that does not exist");
    let is_down = |node: &u64| !is_ready(deployment.at(CONFIG, *node, "metrics"));
    let stopped = || VOTERS.into_iter().filter(has_met_it).filter(is_down).count();
    wait_until!(stopped() >= 2, "the voters go on:\n{}", deployment.example.log(1));
    VOTERS.into_iter().for_each(|node| deployment.kill(node));

    let mut output = String::new();
    for step in steps("A defect has stopped the voters of 0.4.0") {
        let command = step.command;
        if command.starts_with("sudo apt install ") {
            deployment.example.programs = this_release();
        } else if command.starts_with("sudo systemctl start ") {
            VOTERS.into_iter().for_each(|node| deployment.spawn(CONFIG, node));
            VOTERS.into_iter().for_each(|node| deployment.wait_ready(CONFIG, node));
            assert_eq!(session(&deployment, 2).create("before-the-repair.example").unwrap().code, 1001);
        } else if let Some((start, end)) = command.split_once(" ID ") {
            deployment.run_printed(&format!("{start} {} {end}", plan_number(&output)));
        } else {
            output = deployment.run_printed(&command);
        }
    }

    let mut client = session(&deployment, 3);
    assert_eq!(client.info("other.example").unwrap().code, 1000);
    let hold = "<update><domain:update xmlns:domain=\"urn:ietf:params:xml:ns:domain-1.0\">\
                <domain:name>shop.example</domain:name>\
                <domain:add><domain:status s=\"clientHold\"/></domain:add></domain:update></update>";
    client.expect(hold, 1000);
    let info = client.info("shop.example").unwrap();
    assert_eq!(info.text("exDate").and_then(Timestamp::parse), Some(expiry.plus_years(1)), "{}", info.xml);
    deployment.run(&format!("{ADMIN} data check && {ADMIN} cluster status --digest --recompute"));
}
