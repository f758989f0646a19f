//! The demonstration's own findings are a checklist in the panel. Others show as usual. `doctor` prints a few of them,
//! and has them all in JSON.

use crate::{doctor::expect, panel::http_client::Client};
use tests::{
    admin_cli::admin_args,
    test_cluster::TestCluster,
    text::{assert_has, assert_lacks},
    wait_until,
};

const CALM: &str = "Readiness checks as expected in a demo";
const TASK: &str = "data-task=\"finding\"";

#[test]
#[ignore = "system test: run with tests/run --all"]
fn only_findings_that_the_demo_does_not_expect_are_a_task() {
    let registry = TestCluster::demo(1);
    let mut client = Client::new(&registry);
    client.log_in("staff");
    assert_lacks(&client.get("/").text, &["Readiness checks incomplete"]);

    // The first backup and the zones come a little after the start.
    wait_until!(client.get("/readiness").text.contains(CALM), "{}", registry.try_admin(1, &["doctor"]).1);
    let inbox = client.get("/").text;
    assert!(inbox.contains(CALM) && inbox.contains("/readiness#demo-checklist"), "{inbox}");
    assert_has(&inbox, &["Send a reminder"]);
    assert_lacks(&inbox, &[TASK, "Urgent"]);

    // `expect` also checks that these failures make the command fail.
    let own = ["failure serials:example", "failure account:alpha/EUR", "failure certificates:node-1/epp"];
    expect(&registry, &own);
    let printed = registry.admin_refused(1, &["doctor"]);
    assert_has(&printed, &["This is a demonstration", "The zone example is not published.", "Warnings: 0."]);
    assert!(printed.matches("FAILURE").count() <= 5, "{printed}");

    // Another problem of a zone that has expected findings.
    admin_args(&registry, &["zone", "freeze", "town", "--reason", "test"]);
    expect(&registry, &["warning serials:town: frozen"]);
    assert_has(&registry.admin_refused(1, &["doctor"]), &["town is frozen."]);
    let inbox = client.get("/").text;
    assert!(inbox.contains(TASK) && inbox.contains("Zone publication") && !inbox.contains(CALM), "{inbox}");

    // An expected problem, but of a TLD that the user has added.
    admin_args(&registry, &["tld", "create", "own"]);
    let page = client.get("/readiness").text;
    let (problems, checklist) = page.split_once("id=\"demo-checklist\"").expect("a checklist");
    assert!(
        problems.contains("The zone own is not published.") && problems.contains("town is frozen."),
        "{page}"
    );
    assert!(
        checklist.contains("The zone test is not published.") && !problems.contains("The zone test"),
        "{page}"
    );
    let inbox = client.get("/").text;
    assert!(inbox.contains("Readiness checks failing") && inbox.contains("Urgent"), "{inbox}");
}
