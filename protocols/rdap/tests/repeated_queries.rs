//! Tests that the cached parts of responses stay correct: a server that was asked repeatedly answers like a new one, whatever is
//! written in between.

#[path = "../../whois/tests/cached_responses/mod.rs"]
mod cached_responses;

use crate::support::{Server, seed, server_with};
use registry::{
    Actor, Command, Outcome, Request, StampedRequest, Standalone, SvTridGenerator, Timestamp,
    registrar::RegistrarUpdate,
};

const QUERIED: [&str; 5] = ["example.test", "EXAMPLE.test.", "team.test", "plain.example", "free.example"];

async fn look_up(server: &Server, class: &str, key: &str) -> String {
    server.get(&format!("/{class}/{key}")).await.body
}

/// A registry, and a server that is queried between writes.
struct Fixture {
    backend: Standalone,
    ids: SvTridGenerator,
    server: Server,
}

impl Fixture {
    /// Runs a command at the given time.
    fn write(&self, verb: Command, at: Timestamp) {
        let by = Actor::operator("test");
        let svtrid = self.ids.next();
        let command = Request { svtrid, issued: at, by, command: verb, credential: None };
        let outcome = self.backend.run_entry(StampedRequest { at, request: command.into() }).unwrap();
        assert!(matches!(outcome, Outcome::Done(_)), "{outcome:?}");
    }

    /// Queries each name twice. Compares each answer with that of a new server.
    async fn responses(&self, names: &[&str]) -> Vec<String> {
        let unasked = server_with(self.backend.clone()).await;
        let mut responses = Vec::new();
        for name in names {
            let path = format!("/domain/{name}");
            let expected = unasked.get(&path).await.body;
            for _ in 0..2 {
                assert_eq!(self.server.get(&path).await.body, expected, "{name}");
            }
            responses.push(expected);
        }
        responses
    }
}

#[tokio::test]
async fn a_repeated_query_matches_the_state() {
    let backend = seed::repository();
    let watched =
        Fixture { server: server_with(backend.clone()).await, ids: SvTridGenerator::new(2, 2), backend };
    let first = watched.responses(&QUERIED).await;

    // Only the time changes.
    let mut now = watched.backend.now();
    watched.write(Command::Heartbeat, now);
    let beaten = watched.responses(&QUERIED).await;
    assert!(first.iter().zip(&beaten).take(4).all(|(before, after)| before != after));

    // Changes the registrar of the first three.
    let url = Some(Some("https://elsewhere.example/".into()));
    let update = RegistrarUpdate { handle: "alpha".into(), url, ..RegistrarUpdate::default() };
    watched.write(Command::RegistrarUpdate(Box::new(update)), now);
    let moved = watched.responses(&QUERIED).await;
    assert!(moved[..3].iter().all(|response| response.contains("https://elsewhere.example/")));

    // Registers a free name.
    watched.write(Command::DomainCreate(Box::new(seed::minimal("free.example", "alpha"))), now);
    let registered = watched.responses(&QUERIED).await;
    assert!(moved[4].contains("404") && registered[4].contains("free.example"), "{registered:?}");

    // All names expire, and are renewed.
    now = now.plus_years(2).plus_ms(3_600_000);
    watched.write(Command::Tick { limit: 500 }, now);
    let renewed = watched.responses(&QUERIED).await;
    let next = "\"eventAction\":\"expiration\",\"eventDate\":\"2029-";
    assert!(renewed[..4].iter().all(|response| response.contains(next)), "{renewed:?}");
}
