//! Compares a step's expectations with what registrars see of domains and registrants.

use super::{AUTHINFO, server::Server};
use crate::scenarios_over_epp::{
    frames,
    runner::REGISTRARS,
    scenario_parser::{Step, sorted},
    scenario_runner::verification::VerificationRunner,
};
use epp_client::{EppResponse, XmlElement};
use registry::Timestamp;

const OF_DOMAIN: [&str; 6] = ["expiry", "sponsor", "registrant_is", "epp", "rgp", "zone"];
const OF_REGISTRANT: [&str; 6] = ["case", "wanted", "hold", "delete", "verified", "address"];
/// A name with one of these statuses is not in the zone.
const OUT_OF_ZONE: [&str; 4] = ["serverHold", "clientHold", "pendingDelete", "inactive"];

/// Three commands answer with `verify:state`. It must be the same as in the contact's info.
pub fn compare_reply(server: &mut Server, reply: &EppResponse, step: &Step, location: &str) {
    let command = step.text("do").unwrap();
    let name = step.text("name").unwrap();
    let handle = match command {
        "contact-create" | "contact-update" if reply.is_success() => name,
        "create" if reply.is_success() => step.text("registrant").unwrap(),
        _ => {
            assert_eq!(reply.root.first("state"), None, "the state in the reply, {location}");
            return;
        }
    };
    let contact = server.info(&frames::contact_info(handle));
    let state = contact.first("state").unwrap();
    assert_eq!(reply.root.first("state"), Some(state), "the state in the reply, {location}");
    assert_eq!(state.attribute("id"), Some(handle), "the holder, {location}");
    match command {
        "create" => compare_readers(server, &frames::info_with(name, AUTHINFO), handle, location),
        "contact-create" => {
            assert_eq!(state.attribute("kind"), step.text("kind").or(Some("natural")), "kind, {location}");
        }
        _ => {
            let is_pending = contact.attributes("status", "s").contains(&"pendingUpdate");
            assert_eq!(is_pending, reply.code == 1001, "pendingUpdate, {location}");
        }
    }
}

/// A domain's info has the state of its registrant for those who see both the registrant and its contact, and for no others.
fn compare_readers(server: &mut Server, info: &str, registrant: &str, location: &str) {
    for registrar in REGISTRARS {
        let domain = server.send(registrar, info);
        assert_eq!(domain.code, 1000, "the info for {registrar}, {location}");
        let contact = server.send(registrar, &frames::contact_info(registrant));
        let expected = domain.root.first("registrant").and(contact.root.first("state"));
        assert_eq!(domain.root.first("state"), expected, "the state for {registrar}, {location}");
    }
}

pub fn compare(server: &mut Server, registrants: &VerificationRunner<'_>, step: &Step, location: &str) {
    let named = |key: &str| step.text(key).or(step.text("name")).unwrap();
    if let Some(expected) = step.text("das") {
        let reply = server.send("gamma", &frames::check(named("see")));
        let expected = if expected == "free" { "1" } else { "0" };
        assert_eq!(reply.root.attributes("name", "avail"), [expected], "das, {location}");
    }
    if OF_DOMAIN.iter().any(|fact| step.has(fact)) {
        let info = frames::info(named("see"));
        let domain = server.info(&info);
        compare_domain(&domain, step, location);
        compare_readers(server, &info, domain.text("registrant").unwrap(), location);
    }
    if OF_REGISTRANT.iter().any(|fact| step.has(fact)) {
        let contact = server.info(&frames::contact_info(named("holder")));
        let state = contact.first("state").unwrap();
        compare_case(state, registrants.lifecycle.zone.as_str(), step, location);
        compare_claims(state, step, location);
        if let Some(number) = step.number("address") {
            let expected = &registrants.emails[named("holder")][usize::from(number) - 1];
            assert_eq!(contact.text("email"), Some(expected.as_str()), "address, {location}");
        }
    }
}

fn compare_domain(domain: &XmlElement, step: &Step, location: &str) {
    compare_date(domain.text("exDate"), "expiry", step, location);
    if let Some(expected) = step.text("sponsor") {
        assert_eq!(domain.text("clID"), Some(expected), "sponsor, {location}");
    }
    if let Some(expected) = step.text("registrant_is") {
        assert_eq!(domain.text("registrant"), Some(expected), "registrant, {location}");
    }
    let statuses = domain.attributes("status", "s");
    compare_words(&statuses, "epp", step, location);
    compare_words(&domain.attributes("rgpStatus", "s"), "rgp", step, location);
    if step.has("zone") {
        let is_in = !OUT_OF_ZONE.iter().any(|status| statuses.contains(status));
        assert_eq!(is_in, step.is("zone"), "zone, {location}");
    }
}

fn compare_case(state: &XmlElement, zone: &str, step: &Step, location: &str) {
    let case = state.first("case");
    assert!(case.is_none_or(|case| case.attribute("zone") == Some(zone)), "the case's zone, {location}");
    if let Some(expected) = step.text("case") {
        let found = match case.map(|case| case.attribute("delete")) {
            None => "none",
            Some(None) => "open",
            Some(Some(_)) => "held",
        };
        // The extension does not say that somebody looks at a case.
        assert_eq!(found, if expected == "review" { "open" } else { expected }, "case, {location}");
    }
    for fact in ["hold", "delete"] {
        compare_date(case.and_then(|case| case.attribute(fact)), fact, step, location);
    }
}

fn compare_claims(state: &XmlElement, step: &Step, location: &str) {
    let claims = |words: &[&str]| -> Vec<&str> {
        let found =
            state.all("claim").into_iter().filter(|claim| words.contains(&claim.attribute("is").unwrap()));
        found.map(|claim| claim.attribute("name").unwrap()).collect()
    };
    compare_words(&claims(&["verified"]), "verified", step, location);
    // A claim that was found false is missing, too.
    compare_words(&claims(&["wanted", "false"]), "wanted", step, location);
}

fn compare_words(found: &[&str], fact: &str, step: &Step, location: &str) {
    if let Some(expected) = step.sorted(fact) {
        assert_eq!(sorted(found.iter().map(ToString::to_string).collect()), expected, "{fact}, {location}");
    }
}

fn compare_date(found: Option<&str>, fact: &str, step: &Step, location: &str) {
    if let Some(expected) = step.text(fact) {
        let expected = Timestamp::parse(expected).expect("an instant");
        assert_eq!(found.and_then(Timestamp::parse), Some(expected), "{fact}, {location}");
    }
}
