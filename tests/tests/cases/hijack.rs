//! The hijack of one domain, from the registrant's mail to the earlier zone, with the commands of the manual.

use super::{admin, serve_zone, urs::confirm, wait_in_zone};
use crate::{panel::http_client::Client, runbooks::guides::steps};
use tests::{
    admin_cli::admin_json,
    mail_server::{MailServer, header},
    test_cluster::TestCluster,
    text::{assert_has, assert_lacks},
};

const DOMAIN: &str = "example.test";

/// Alpha's engineer adds his name server over EPP, and locks the domain in the panel with his own address.
fn hijack(registry: &TestCluster, server: &MailServer) {
    let mut session = registry.session(1, "alpha");
    let host = "<host:create xmlns:host=\"urn:ietf:params:xml:ns:host-1.0\"><host:name>ns.thief.invalid</host:name></host:create>";
    session.expect(&format!("<create>{host}</create>"), 1000);
    let update = format!(
        "<update><domain:update xmlns:domain=\"urn:ietf:params:xml:ns:domain-1.0\"><domain:name>{DOMAIN}</domain:name>\
         <domain:add><domain:ns><domain:hostObj>ns.thief.invalid</domain:hostObj></domain:ns></domain:add>\
         </domain:update></update>"
    );
    session.expect(&update, 1000);

    let mut eve = Client::new(registry);
    eve.log_in("eve");
    let request = "do=request&people=Eve+%3Ceve%40thief.example%3E";
    let review = eve.send(&format!("/domains/{DOMAIN}/registry-lock"), Some(request)).unwrap();
    assert_has(&review.text, &["Depends on", "demo-dns.example"]);
    let ticket = review.forms().into_iter().flat_map(|form| form.fields).find(|field| field.name == "ticket");
    let applied = eve.send("/apply", Some(&format!("ticket={}", ticket.unwrap().value.unwrap()))).unwrap();
    assert_eq!(applied.status, 303, "{}", applied.alerts());
    confirm(registry, server, 1);
}

/// The mails are in their readers' languages, so `text` is a name or nothing.
fn wait_for_mails(registry: &TestCluster, server: &MailServer, to: &str, text: &str, count: usize) {
    let is_it = |mail: &&String| header(mail, "To").contains(to) && mail.contains(text);
    registry.wait_until(&format!("{count} mails to {to}"), || {
        server.mails().iter().filter(is_it).count() >= count
    });
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_registrant_notices_a_hijack_and_staff_take_it_back() {
    let mut registry = TestCluster::start(1, 0);
    let Some(server) = MailServer::serve(&mut registry) else { return };
    serve_zone(&registry, "test");
    registry.set_policy("test", &[("change_notices", "true")]);
    admin(&registry, "registrar update alpha --email ops@alpha.example");
    admin(&registry, "user add eve --role engineer --registrar alpha");
    wait_for_mails(&registry, &server, "ops@alpha.example", "", 1);

    hijack(&registry, &server);
    wait_in_zone(&registry, "test", "ns.thief.invalid", true);
    // The registrant hears of the name server and of the lock, and the registrar of the lock.
    wait_for_mails(&registry, &server, "holder.example", DOMAIN, 2);
    wait_for_mails(&registry, &server, "ops@alpha.example", DOMAIN, 1);

    let history = admin_json(&registry, "journal --object ns.thief.invalid").to_string();
    let since = history.split('"').find(|text| text.len() == 24 && text.ends_with('Z')).expect(&history);
    let mut outputs = Vec::new();
    for step in steps("After the hijack of one domain") {
        let command = step.command.replace("namingo-admin ", "").replace("shop.example", DOMAIN);
        outputs.push(admin(
            &registry,
            &command.replace("--user eve", "--registrar alpha").replace("2027-03-01", since),
        ));
        if command.starts_with("undo start") {
            admin(&registry, "undo show 1 --wait");
        }
    }
    assert_has(&outputs.concat(), &["registry-lock end example.test", "eve@thief.example"]);

    wait_in_zone(&registry, "test", DOMAIN, true);
    wait_in_zone(&registry, "test", "ns.thief.invalid", false);
    assert_lacks(&admin(&registry, &format!("domain show {DOMAIN}")), &["Prohibited", "Hold"]);
    // The lock's contact was asked to confirm it, and is told of the hold and of its end.
    wait_for_mails(&registry, &server, "eve@thief.example", DOMAIN, 3);
}
