//! Tests on a real node that a value which an update empties is absent afterwards in EPP, WHOIS and RDAP.

use tests::{
    epp_session::Session,
    test_cluster::{TestCluster, http, whois},
};

const DISCLOSE: &str =
    "<disclose flag='1'><name type='int'/><org type='int'/><addr type='int'/><voice/><fax/></disclose>";

fn send(session: &mut Session, command_name: &str, object: &str, inside: &str) -> String {
    let command = format!(
        "<{command_name}><{command_name} xmlns='urn:ietf:params:xml:ns:{object}-1.0'>{inside}</{command_name}></{command_name}>"
    );
    let response = session.expect(&command, 1000);
    response.xml
}

/// The registrant of a name in EPP, WHOIS and RDAP, without its identifiers and dates.
fn registrant(registry: &TestCluster, session: &mut Session, id: &str) -> [String; 3] {
    let info = send(session, "info", "contact", &format!("<id>{id}</id>"));
    let epp = &info[info.find("<contact:postalInfo").unwrap()..info.find("<contact:clID").unwrap()];
    let text = whois(registry.at(1, 7043), &format!("{id}.test")).unwrap();
    let lines: Vec<&str> = text.lines().filter(|line| line.starts_with("Registrant ")).collect();
    let (_, body) = http(registry.at(1, 7080), "GET", &format!("/domain/{id}.test")).unwrap();
    let domain: serde_json::Value = serde_json::from_str(&body).unwrap();
    let entity =
        domain["entities"].as_array().unwrap().iter().find(|entity| entity["roles"][0] == "registrant");
    [epp.to_owned(), lines.join("\n"), entity.unwrap()["vcardArray"].to_string()]
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn cleared_fields_are_absent_everywhere() {
    let registry = TestCluster::start(1, 0);
    let mut session = registry.session(1, "alpha");
    let full = "<org>Gone Ltd</org><addr><street>Gone Lane</street><city>Lund</city><sp>Gone</sp><pc>Gone</pc><cc>SE</cc></addr>\
                </postalInfo><voice x='Gone'>+46.401234</voice><fax>+46.405678</fax>";
    let plain = "<addr><city>Lund</city><cc>SE</cc></addr></postalInfo><voice>+46.401234</voice>";
    for (id, data) in [("emptied", full), ("plain", plain)] {
        let secret = "<authInfo><pw/></authInfo>";
        let contact = format!(
            "<id>{id}</id><postalInfo type='int'><name>Bo Berg</name>{data}<email>bo@example.com</email>{secret}{DISCLOSE}"
        );
        send(&mut session, "create", "contact", &contact);
        let roles = format!("<contact type='admin'>{id}</contact><contact type='tech'>{id}</contact>");
        send(
            &mut session,
            "create",
            "domain",
            &format!("<name>{id}.test</name><registrant>{id}</registrant>{roles}{secret}"),
        );
    }
    for shown in registrant(&registry, &mut session, "emptied") {
        assert!(shown.contains("Gone Ltd") && shown.contains("405678"), "{shown}");
    }
    let change = "<id>emptied</id><chg><postalInfo type='int'><org/><addr><street/><city>Lund</city><sp/><pc/><cc>SE</cc></addr>\
                  </postalInfo><voice x=''>+46.401234</voice><fax/></chg>";
    send(&mut session, "update", "contact", change);
    assert_eq!(registrant(&registry, &mut session, "emptied"), registrant(&registry, &mut session, "plain"));
}
