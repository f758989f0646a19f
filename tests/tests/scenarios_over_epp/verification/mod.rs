//! Runs the scenarios in `tests/scenarios/verification/scenarios.toml` over EPP. Each has its own registry, whose clock
//! is frozen until the operator advances it. CI runs every third one here, and all of them against the rules.
//!
//! Registrars send frames, and all that they can see is compared with the frames that they get. Staff, registrants and
//! requesters give their commands to the backend. The server runs in this process, so that [`crate::scenario_runner`] can also
//! compare what no registrar sees: mails, alerts, payments and requests for data.

mod commands;
mod expectations;
mod poll_messages;
mod server;

use crate::scenarios_over_epp::{
    runner::REGISTRARS,
    scenario_parser::{self, Scenario},
    scenario_runner::verification::{self, VerificationRunner},
};
use server::Server;
use tests::epp_transcript::{Document, schema_validation};

const VERIFY: &str = "urn:namingo:params:xml:ns:verify-0.1";
/// The authInfo of every name.
const AUTHINFO: &str = "Story-0001-aB3$xY9%kL7+";

/// Runs a scenario, and returns the frames of both sides.
fn play(scenario: &Scenario) -> Vec<Document> {
    let mut registrants = VerificationRunner::begin(server::bootstrap(scenario.steps[0].at), scenario);
    let mut server = Server::start(&registrants.lifecycle.fixture, &scenario.id);
    for step in &scenario.steps {
        let location = format!("over EPP, {}: {step}", scenario.id);
        server::move_to(&registrants.lifecycle.fixture, step.at);
        registrants.step(step, |registrants| match step.text("by").filter(|by| REGISTRARS.contains(by)) {
            Some(registrar) => {
                let command = commands::build(&mut server, registrants, step);
                let reply = server.send(registrar, &command);
                assert_eq!(Some(reply.code), step.number("code"), "code, {location}\n{}", reply.frame);
                expectations::compare_reply(&mut server, &reply, step, &location);
                reply.code
            }
            None => registrants.execute(step),
        });
        poll_messages::compare(&mut server, step, &location);
        expectations::compare(&mut server, &registrants, step, &location);
    }
    server.documents
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn verification_scenarios_pass_over_epp() {
    let stride = test_support::by_size(3, 1);
    let scenarios: Vec<_> = verification::scenarios().into_iter().step_by(stride).collect();
    let mut documents = Vec::new();
    scenario_parser::run_each(&scenarios, |scenario| documents.extend(play(scenario)));
    schema_validation::assert_as_expected(&documents);
}
