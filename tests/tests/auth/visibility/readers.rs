//! Reads all that an interface offers a registrar. The routes come from the servers' own declarations.

use super::{
    panel_crawler,
    records::LOCKED,
    scenario::{CONTACTS, DOMAINS, HOSTS, REGISTRARS, Scenario},
};
use crate::http_api::in_process::frame;
use operations::webhook::EventPayload;
use registry::{
    engine::event::Event,
    mail::{MailNotice, MailRecipient},
    webhook::{self, event},
};
use serde_json::Value;
use test_support::html::attribute;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Interface {
    Panel,
    Export,
    Api,
    Epp,
    Poll,
    Webhook,
    Mail,
}

impl Interface {
    pub const ALL: [Interface; 7] = [
        Interface::Panel,
        Interface::Export,
        Interface::Api,
        Interface::Epp,
        Interface::Poll,
        Interface::Webhook,
        Interface::Mail,
    ];
}

/// A request and its response.
pub struct Reading {
    pub interface: Interface,
    pub request: String,
    pub is_refused: bool,
    pub text: String,
}

/// `samples` is how many of the panel's pages of one kind are opened.
pub fn read_all(scenario: &Scenario, registrar: &str, samples: usize) -> Vec<Reading> {
    let mut all = panel_crawler::crawl(scenario, registrar, samples);
    all.extend(api(scenario, registrar));
    all.extend(epp(scenario, registrar));
    all.extend(webhooks(scenario, registrar));
    all.extend(mails(scenario, registrar));
    // This empties the queue, which the panel and the API show too.
    all.extend(polls(scenario, registrar));
    all
}

/// The paths of a route for all objects that it can be about, whoever has them. Other parameters get a number.
pub fn paths_of(scenario: &Scenario, route: &str) -> Vec<String> {
    let Some((start, rest)) = route.split_once('{') else { return vec![route.to_owned()] };
    let (_, end) = rest.split_once('}').unwrap();
    let values: Vec<&str> = match start {
        "/domains/" => DOMAINS.into_iter().chain([LOCKED]).collect(),
        "/accounts/" => vec!["EUR"],
        "/applications/" => scenario.applications.iter().map(String::as_str).collect(),
        "/hosts/" => HOSTS.into(),
        "/contacts/" => CONTACTS.into(),
        "/registrars/" => REGISTRARS.into(),
        "/people/" => scenario.parties.values().map(|party| party.owner.as_str()).collect(),
        _ => vec!["1"],
    };
    values.into_iter().flat_map(|value| paths_of(scenario, &format!("{start}{value}{end}"))).collect()
}

fn api(scenario: &Scenario, registrar: &str) -> Vec<Reading> {
    let document: Value = serde_json::from_str(registrar_api::openapi_json()).unwrap();
    let routes =
        document["paths"].as_object().unwrap().iter().filter(|(_, methods)| methods["get"].is_object());

    let mut all = Vec::new();
    for path in routes.flat_map(|(route, _)| paths_of(scenario, route)) {
        let mut next = Some(format!("GET {path}"));
        while let Some(request) = next {
            let response = scenario.server.send(&scenario.parties[registrar].token, &request, &Value::Null);
            assert!(response.status < 500, "{request}: {response:?}");
            next = response.body["next"].as_str().map(|cursor| format!("GET {path}?after={cursor}"));
            let is_refused = response.status >= 400;
            all.push(Reading {
                interface: Interface::Api,
                request,
                is_refused,
                text: response.body.to_string(),
            });
        }
    }
    all
}

fn epp(scenario: &Scenario, registrar: &str) -> Vec<Reading> {
    let mut frames = Vec::from(HOSTS.map(|host| frame("host", "info", host, "")));
    for verb in ["info", "transfer:query"] {
        frames.extend(DOMAINS.map(|domain| frame("domain", verb, domain, "")));
        frames.extend(CONTACTS.map(|contact| frame("contact", verb, contact, "")));
    }

    let read = |request: String| {
        let text = scenario.server.epp(registrar, &request);
        Reading { interface: Interface::Epp, request, is_refused: false, text }
    };
    frames.into_iter().map(read).collect()
}

fn polls(scenario: &Scenario, registrar: &str) -> Vec<Reading> {
    let mut all = Vec::new();
    loop {
        let text = scenario.server.epp(registrar, "<poll op=\"req\"/>");
        let Some(id) = text.split_once("<msgQ").and_then(|(_, rest)| attribute(rest, "id")) else {
            return all;
        };
        let response = scenario.server.epp(registrar, &format!("<poll op=\"ack\" msgID=\"{id}\"/>"));
        assert!(response.contains("code=\"1000\""), "{response}");
        all.push(Reading {
            interface: Interface::Poll,
            request: format!("message {id}"),
            is_refused: false,
            text,
        });
    }
}

/// The bodies that the leader would send to the registrar's endpoint.
fn webhooks(scenario: &Scenario, registrar: &str) -> Vec<Reading> {
    let view = scenario.fixture.view();
    let (id, _) = registry::registrar::by_handle(&view, registrar).unwrap().unwrap();
    let endpoints = webhook::all(&view).unwrap();
    let endpoint = endpoints.iter().find(|endpoint| endpoint.registrar == id).unwrap();
    let found = event::scan(&view, endpoint.cursor, usize::MAX, |event| endpoint.wants(event)).unwrap();
    assert!(!found.has_more);

    let read = |payload: EventPayload| {
        let text = serde_json::to_string(&payload).unwrap();
        Reading { interface: Interface::Webhook, request: payload.id, is_refused: false, text }
    };
    found.events.iter().map(EventPayload::from).map(read).collect()
}

/// The values from which the leader would write the mails to the registrar and to its owner.
fn mails(scenario: &Scenario, registrar: &str) -> Vec<Reading> {
    let (own, _) = registry::registrar::by_handle(&scenario.fixture.view(), registrar).unwrap().unwrap();
    let is_own = |notice: &&MailNotice| match &notice.to {
        MailRecipient::Registrar { id } | MailRecipient::AbuseContact { registrar: id } => *id == own,
        MailRecipient::User { name } => *name == scenario.parties[registrar].owner,
        _ => false,
    };

    let mut all = Vec::new();
    for event in scenario.fixture.events() {
        let Event::Mail(mail) = event else { continue };
        all.extend(mail.notices.iter().filter(is_own).map(|notice| Reading {
            interface: Interface::Mail,
            request: format!("{:?}", notice.kind),
            is_refused: false,
            text: format!("{notice:?}"),
        }));
    }
    all
}
