//! Compares a step's `polls` with the queues of the registrars.

use super::server::{CLTRID, Server};
use crate::scenarios_over_epp::{
    runner::REGISTRARS,
    scenario_parser::{Step, sorted},
};
use epp_client::XmlElement;

/// Reads and acknowledges all messages. They must be exactly those that the step lists.
pub fn compare(server: &mut Server, step: &Step, location: &str) {
    let mut messages = Vec::new();
    for registrar in REGISTRARS {
        while let Some(message) = take(server, registrar) {
            messages.push(format!("{registrar} {}", kind(&message, location)));
        }
    }
    assert_eq!(sorted(messages), step.sorted("polls").unwrap_or_default(), "polls, {location}");
}

fn take(server: &mut Server, registrar: &str) -> Option<XmlElement> {
    let reply = server.send(registrar, "<poll op=\"req\"/>");
    if reply.code == 1300 {
        return None;
    }
    let id = reply.root.attributes("msgQ", "id").concat();
    let acknowledged = server.send(registrar, &format!("<poll op=\"ack\" msgID=\"{id}\"/>"));
    assert_eq!((reply.code, acknowledged.code), (1301, 1000), "{}", reply.frame);
    Some(reply.root)
}

/// What a message is about, in the scenarios' notation.
fn kind(message: &XmlElement, location: &str) -> String {
    let text = message.first("msgQ").and_then(|queue| queue.text("msg")).unwrap();
    if let Some(state) = message.first("state") {
        // A client without the extension has only the text.
        assert!(text.contains(state.attribute("id").unwrap()), "no holder in {text:?}, {location}");
        return format!("verify:{}", state.attribute("event").unwrap());
    }
    let Some(data) = message.first("resData").map(|data| &data.children[0]) else { return text.to_owned() };
    let detail = match data.name.as_str() {
        "trnData" => data.text("trStatus"),
        "infData" => message.text("operation"),
        "panData" => {
            assert_eq!(data.text("clTRID"), Some(CLTRID), "paTRID, {location}");
            data.children[0].attribute("paResult")
        }
        other => return other.to_owned(),
    };
    format!("{}:{}", data.name, detail.unwrap_or_default())
}
