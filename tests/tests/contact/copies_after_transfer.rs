//! The gaining registrar can edit a domain's registrant right after the transfer, on any node and under any leader.

use epp_client::command_xml::{self, object};
use tests::{epp_session::Session, test_cluster::TestCluster};

/// Ten random letters and digits.
const AUTHINFO: &str = "<authInfo><pw>h7Kq2mZp9R</pw></authInfo>";

fn transfer(op: &str, name: &str) -> String {
    let authinfo = if op == "request" { AUTHINFO } else { "" };
    command_xml::transfer(op, "domain", &format!("<name>{name}</name>{authinfo}"))
}

/// Registers a domain for alpha, with the contacts of the demonstration.
fn create(alpha: &mut Session, name: &str) {
    let contacts = "<registrant>demo-holder</registrant><contact type=\"admin\">demo-admin</contact>\
                    <contact type=\"tech\">demo-tech</contact>";
    alpha.expect(&object("create", "domain", &format!("<name>{name}</name>{contacts}{AUTHINFO}")), 1000);
}

/// Does what a shop module does: updates the contact that info names.
fn edit_registrant(beta: &mut Session, name: &str) {
    let domain = beta.info(name).unwrap();
    let id = format!("<id>{}</id>", domain.text("registrant").unwrap());
    beta.expect(
        &object("update", "contact", &format!("{id}<chg><email>new@example.com</email></chg>")),
        1000,
    );
    let contact = beta.command(&object("info", "contact", &id)).unwrap();
    let shown = ["clID", "name", "email"].map(|element| contact.text(element));
    assert_eq!(shown, ["beta", "Robin Holder", "new@example.com"].map(Some), "{name}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_registrant_can_be_edited_however_the_transfer_completes() {
    let mut registry = TestCluster::start_with_fixed_clock(3, "2027-03-01T12:00:00Z");
    let leader = registry.leader();
    let followers: Vec<u64> = registry.nodes().filter(|node| *node != leader).collect();
    let mut alpha = registry.session(followers[0], "alpha");
    let mut beta = registry.session(followers[1], "beta");
    let unanswered: Vec<String> = (0..40).map(|n| format!("unanswered-{n}.test")).collect();
    for name in unanswered.iter().map(String::as_str).chain(["approved.test"]) {
        create(&mut alpha, name);
        beta.expect(&transfer("request", name), 1001);
    }
    alpha.expect(&transfer("approve", "approved.test"), 1000);
    edit_registrant(&mut beta, "approved.test");

    registry.set_policy("test", &[("transfer_pending_days", "0")]);
    create(&mut alpha, "immediate.test");
    beta.expect(&transfer("request", "immediate.test"), 1000);
    edit_registrant(&mut beta, "immediate.test");

    // The leader dies while it approves and copies, or just after.
    registry.admin(leader, &["clock", "advance", "5d"]);
    registry.kill(leader);
    assert_ne!(registry.leader(), leader);
    let mut beta = registry.session(followers[1], "beta");
    for name in &unanswered {
        edit_registrant(&mut beta, name);
    }
}
