//! Plays every story in `tests/scenarios/verification/scenarios.toml` over EPP. Each has its own registry, whose clock
//! stands still until the operator moves it.
//!
//! Registrars send frames, and all that they can see is compared with the frames that they get. Staff, holders and
//! requesters give their commands to the backend. The server runs in this process, so that [`crate::player`] can also
//! compare what no registrar sees: mails, alerts, payments and requests for data.

mod commands;
mod facts;
mod messages;
mod server;

use crate::stories::{
    player::holders::{self, Holders},
    story::{self, Story},
    world::REGISTRARS,
};
use server::Server;
use tests::scenario::{Document, schema};

const VERIFY: &str = "urn:namingo:params:xml:ns:verify-0.1";
/// The authInfo of every name.
const AUTHINFO: &str = "Story-0001-aB3$xY9%kL7+";

/// Plays a story, and returns the frames of both sides.
fn play(story: &Story) -> Vec<Document> {
    let mut holders = Holders::begin(server::found(story.steps[0].at), story);
    let mut server = Server::start(&holders.play.kit, &story.id);
    for step in &story.steps {
        let place = format!("over EPP, {}: {step}", story.id);
        server::move_to(&holders.play.kit, step.at);
        holders.step(step, |holders| match step.text("by").filter(|by| REGISTRARS.contains(by)) {
            Some(registrar) => {
                let command = commands::of(&mut server, holders, step);
                let reply = server.send(registrar, &command);
                assert_eq!(Some(reply.code), step.number("code"), "code, {place}\n{}", reply.frame);
                facts::compare_reply(&mut server, &reply, step, &place);
                reply.code
            }
            None => holders.carry_out(step),
        });
        messages::compare(&mut server, step, &place);
        facts::compare(&mut server, &holders, step, &place);
    }
    server.documents
}

#[test]
fn holders_are_verified_over_epp() {
    let stories = holders::stories();
    let mut documents = Vec::new();
    story::play_each(&stories, |story| documents.extend(play(story)));
    schema::must_agree(&documents);
}
