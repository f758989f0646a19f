//! Tests paging, limits and the monthly counts.

use super::in_process::Server;
use crate::fixture::*;
use registry::{Backend, registrar::RegistrarUpdate, reports::Counter};
use serde_json::{Value, json};
use std::{pin::pin, sync::mpsc, time::Duration};
use tokio::{
    sync::oneshot,
    time::{sleep, timeout},
};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn pages_have_each_earlier_name_once_while_others_are_created() {
    let count: usize = test_support::by_size(250, 2500);
    let fixture = Fixture::new();
    let server = Server::start(&fixture);
    let names: Vec<String> = (0..count).map(|n| format!("n{n:06}.example")).collect();
    for name in &names {
        fixture.done(&ALPHA, create(domain(name)));
    }

    let mut seen: Vec<String> = Vec::new();
    let mut line = "GET /domains".to_owned();
    loop {
        let page = server.send("alpha", &line, &Value::Null).body;
        let items = page["items"].as_array().unwrap();
        seen.extend(items.iter().map(|item| item["name"].as_str().unwrap().to_owned()));
        let Some(next) = page["next"].as_str() else { break };
        assert_eq!(items.len(), 100);

        line = format!("GET /domains?after={next}");
        assert_eq!(server.send("beta", &line, &Value::Null).body["field"], "after");
        for (by, first) in [(&ALPHA, "a"), (&ALPHA, "z"), (&BETA, "nb")] {
            fixture.done(by, create(domain(&format!("{first}{}.example", seen.len()))));
        }
    }
    seen.retain(|name| !name.starts_with('z'));
    assert_eq!(seen, names);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn pages_are_full_although_most_objects_belong_to_others() {
    // A scan reads 200 objects at a time: 199 ends its first step, and its second has no other of these.
    let own = [0, 199, 400, 401];
    let fixture = Fixture::new();
    let server = Server::start(&fixture);
    for number in 0..410 {
        let by = if own.contains(&number) { &ALPHA } else { &BETA };
        fixture.done(by, create_host(&format!("n{number:03}.example.net"), &[]));
        fixture.done(by, create_contact(contact(&format!("N{number:03}"))));
    }

    for (list, key) in [("hosts", "name"), ("contacts", "id")] {
        for limit in 1..=4 {
            let mut pages: Vec<Vec<u32>> = Vec::new();
            let mut after = Some(String::new());
            while let Some(query) = after {
                let page =
                    server.send("alpha", &format!("GET /{list}?limit={limit}{query}"), &Value::Null).body;
                let items = page["items"].as_array().unwrap().iter();
                pages.push(items.map(|item| item[key].as_str().unwrap()[1..4].parse().unwrap()).collect());
                after = page["next"].as_str().map(|next| format!("&after={next}"));
            }
            assert_eq!(pages, own.chunks(limit).collect::<Vec<&[u32]>>(), "{list}");
        }
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn requests_are_limited_in_size_and_number() {
    let fixture = Fixture::new();
    let server = Server::start(&fixture);
    let check = |count: usize| {
        server.send("alpha", "POST /checks", &json!({ "names": vec!["a.example"; count] })).status
    };
    assert_eq!([0, 500, 501, 30_000].map(check), [422, 200, 422, 413]);

    let update = RegistrarUpdate { handle: "alpha".into(), sessions_max: Some(1), ..Default::default() };
    fixture.done(&operator(), update_registrar(update));
    // A long check pauses, so all three are in progress together.
    let body = json!({ "names": vec!["a.example"; 100] }).to_string();
    let long = |token: &'static str| server.request(token, "POST /checks", &[], &body);
    let (first, second, other) =
        server.runtime.block_on(async { tokio::join!(long("alpha"), long("alpha"), long("beta")) });
    assert_eq!([first.status, second.status, other.status, check(1)], [200, 429, 200, 200]);
    assert_eq!(second.headers["retry-after"], "1");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn long_work_waits_for_its_registrars_thread_and_delays_nobody_else() {
    let fixture = Fixture::new();
    let server = Server::start(&fixture);
    fixture.done(&ALPHA, create(domain("small.example")));
    fixture.done(&ALPHA, create(domain("large.example")));
    for number in 0..33 {
        fixture.done(&ALPHA, create_host(&format!("ns{number}.large.example"), &[]));
    }
    let alpha = server.scheduler().register(ALPHA.registrar().map(|id| id.0));

    for line in ["GET /events", "GET /domains", "GET /messages", "GET /tlds", "GET /domains/large.example"] {
        let (start, started) = oneshot::channel();
        let (release, released) = mpsc::channel::<()>();
        let busy = alpha.run(net::blocking(move || start.send(()).is_ok() && released.recv().is_err()));
        let requests = async {
            started.await.unwrap();
            let mut waiting = pin!(server.request("alpha", line, &[], ""));
            let others = async {
                for (token, line) in [("beta", line), ("alpha", "GET /domains/small.example"), ("beta", line)]
                {
                    assert_eq!(server.request(token, line, &[], "").await.status, 200, "{token} {line}");
                }
            };
            tokio::select! {
                biased;
                _ = &mut waiting => panic!("{line} took a second thread"),
                () = others => drop(release),
            }
            waiting.await.status
        };
        let (was_busy, status) = server.runtime.block_on(async { tokio::join!(busy, requests) });
        assert_eq!((was_busy.unwrap(), status), (true, 200), "{line}");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_request_is_counted_although_its_client_hangs_up() {
    let fixture = Fixture::new();
    let server = Server::start(&fixture);
    fixture.done(&ALPHA, create(domain("a.example")));

    // The response to a repeated wrong authInfo is delayed. The runtime's clock is paused.
    let guess = ["Auth-Info: guess".to_owned()];
    server.runtime.block_on(async {
        let mut is_abandoned = false;
        for _ in 0..9 {
            let request = server.request("beta", "GET /domains/a.example", &guess, "");
            is_abandoned |= timeout(Duration::from_millis(10), request).await.is_err();
            sleep(Duration::from_secs(60)).await;
        }
        assert!(is_abandoned);
    });

    let totals = fixture.backend.counters().unwrap().totals(fixture.now());
    let counts: Vec<_> = totals.into_iter().map(|(key, count)| (key.2, count)).collect();
    assert_eq!(counts, [(Counter::DomainInfo, 9)]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn attempts_count_in_the_monthly_report_but_dry_runs_do_not() {
    let fixture = Fixture::new();
    let server = Server::start(&fixture);
    for line in ["POST /domains?dry_run=true", "POST /domains", "POST /domains"] {
        server.send("alpha", line, &json!({ "name": "a.example" }));
    }
    server.send("alpha", "GET /domains/a.example", &Value::Null);
    server.send("alpha", "POST /checks", &json!({ "names": ["a.example", "b.example"] }));

    let totals = fixture.backend.counters().unwrap().totals(fixture.now());
    let counts: Vec<_> = totals.into_iter().map(|(key, count)| (key.2, count)).collect();
    assert_eq!(counts, [(Counter::DomainCheck, 1), (Counter::DomainCreate, 2), (Counter::DomainInfo, 1)]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn production_refuses_the_sandbox() {
    let server = Server::start(&Fixture::new());
    for line in ["POST /sandbox/messages", "GET /sandbox/checklist"] {
        assert_eq!(server.send("alpha", line, &Value::Null).body["code"], "not_sandbox");
    }
}
