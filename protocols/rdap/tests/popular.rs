//! Tests that cached answers stay correct: a server that was asked repeatedly answers like a new one, whatever is
//! written in between.

use crate::client::{Server, seed, server_of};
use registry::registrar::RegistrarUpdate;
use registry::{Actor, Command, Entry, Outcome, Solo, SvTrids, Timestamp, Verb};

const ASKED: [&str; 5] = ["example.test", "EXAMPLE.test.", "team.test", "plain.example", "free.example"];
/// After this many days, time no longer changes any of the names in `seed::life`.
const DAYS: i64 = 46;

/// A registry, and a server that is queried between writes.
struct Watched {
    solo: Solo,
    ids: SvTrids,
    server: Server,
}

impl Watched {
    /// Runs a command at the given time.
    fn write(&self, verb: Verb, at: Timestamp) {
        let (by, svtrid) = (Actor::operator("test"), self.ids.next());
        let command = Command { svtrid, issued: at, by, verb };
        let outcome = self.solo.run_entry(Entry { at, command }).unwrap();
        assert!(matches!(outcome, Outcome::Done(_)), "{outcome:?}");
    }

    /// Queries each name often enough for its answer to be cached. Compares each answer with that of a new server.
    async fn answers(&self, names: &[&str]) -> Vec<String> {
        let unasked = server_of(self.solo.clone()).await;
        let mut answers = Vec::new();
        for name in names {
            let path = format!("/domain/{name}");
            let expected = unasked.get(&path).await.body;
            for _ in 0..4 {
                assert_eq!(self.server.get(&path).await.body, expected, "{name}");
            }
            answers.push(expected);
        }
        answers
    }
}

#[tokio::test]
async fn a_cached_answer_matches_the_state() {
    let solo = seed::repository();
    let watched = Watched { server: server_of(solo.clone()).await, ids: SvTrids::new(2, 2), solo };
    let first = watched.answers(&ASKED).await;

    // Only the time changes.
    let mut now = watched.solo.now();
    watched.write(Verb::Beat, now);
    let beaten = watched.answers(&ASKED).await;
    assert!(first.iter().zip(&beaten).take(4).all(|(before, after)| before != after));

    // Changes the registrar of the first three.
    let url = Some(Some("https://elsewhere.example/".into()));
    let update = RegistrarUpdate { handle: "alpha".into(), url, ..RegistrarUpdate::default() };
    watched.write(Verb::RegistrarUpdate(Box::new(update)), now);
    let moved = watched.answers(&ASKED).await;
    assert!(moved[..3].iter().all(|answer| answer.contains("https://elsewhere.example/")));

    // Registers a free name.
    watched.write(Verb::DomainCreate(Box::new(seed::minimal("free.example", "alpha"))), now);
    let registered = watched.answers(&ASKED).await;
    assert!(moved[4].contains("404") && registered[4].contains("free.example"), "{registered:?}");

    // All names expire, but nothing is written to them.
    now = now.plus_years(2).plus_ms(3_600_000);
    watched.write(Verb::Beat, now);
    let renewed = watched.answers(&ASKED).await;
    let next = "\"eventAction\":\"expiration\",\"eventDate\":\"2029-";
    assert!(renewed[..4].iter().all(|answer| answer.contains(next)), "{renewed:?}");
}

/// Grace periods, deadlines and purges take effect without a write.
#[tokio::test]
async fn a_cached_answer_expires_when_time_changes_the_name() {
    let solo = seed::life::repository();
    let watched = Watched { server: server_of(solo.clone()).await, ids: SvTrids::new(2, 2), solo };
    let begin = Timestamp::parse(seed::life::NOW).unwrap();
    for day in 1..=DAYS {
        watched.write(Verb::Beat, begin.plus_ms(day * 86_400_000));
        watched.answers(&seed::life::NAMES).await;
    }
}
