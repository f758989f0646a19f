//! The EPP log as evidence: its order, its search by time, its export, and what it admits to lack.

use crate::harness::{Harness, START, TestResponse, assert_has, assert_lacks};
use command_log::{
    CommandLog, CommandPage, CommandRecord, CommandSearch, Gap, GapCause, Position, RetentionLimits,
};
use registry::{DAY_MS, HOUR_MS, MINUTE_MS};
use std::{path::Path, time::SystemTime};

/// 2025-12-31, 14:02.
const RACE: i64 = START.0 - DAY_MS + 14 * HOUR_MS + 2 * MINUTE_MS;

fn with_log(dir: &Path) -> (Harness, CommandLog) {
    let log = CommandLog::open(dir, RetentionLimits::default(), SystemTime::now).unwrap();
    let searched = log.clone();
    let harness =
        Harness::with_command_log(move |search: &CommandSearch| searched.search(1, search).unwrap());
    (harness, log)
}

fn refused(number: u64, name: &str, arrived: i64, ms: u64) -> CommandRecord {
    CommandRecord {
        at: arrived + ms as i64,
        ms,
        node: 1,
        svtrid: format!("1-0000000000000007-{number}"),
        verb: "domain:create".into(),
        object: name.into(),
        code: 2302,
        ..CommandRecord::default()
    }
}

fn link_with(page: &TestResponse, part: &str) -> String {
    let link = page.text.split('"').find(|text| text.starts_with("/epp?") && text.contains(part));
    link.expect(part).replace("&#38;", "&")
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn commands_are_listed_and_found_by_their_arrival() {
    let dir = tempfile::tempdir().unwrap();
    let (harness, log) = with_log(dir.path());
    log.append(refused(1, "early.test", RACE - 1, 5));
    log.append(refused(3, "second.test", RACE + 20, 1));
    log.append(refused(4, "late.test", RACE + MINUTE_MS, 1));
    log.append(refused(2, "first.test", RACE + 13, 600_000));

    for filter in ["q=14:02", "q=create+2025-12-31+14:02:00", "since=2025-12-31+14:02&until=2025-12-31+14:03"]
    {
        let page = harness.get("support", &format!("/epp?{filter}")).await;
        assert_has(&page, &["second.test", "first.test", "14:02:00.013"]);
        assert_lacks(&page, &["early.test", "late.test"]);
        assert!(page.text.find("second.test") < page.text.find("first.test"), "{filter}");
    }
    assert_has(&harness.get("support", "/epp?q=1-0000000000000007-2").await, &["2025-12-31T14:02:00.013Z"]);

    let file = harness.get("support", "/epp?q=first.test&as=csv").await;
    assert_has(&file, &["\n2025-12-31T14:12:00.013Z,", ",arrived,node", ",2025-12-31T14:02:00.013Z,1"]);

    for filter in ["since=noon", "since=2026-01-02&until=2026-01-01", "from=x", "until=25:00&as=csv"] {
        assert_eq!(harness.get("support", &format!("/epp?{filter}")).await.status, 422, "{filter}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_export_has_every_match_of_the_own_registrar() {
    let dir = tempfile::tempdir().unwrap();
    let (harness, log) = with_log(dir.path());
    let registrars = ["alpha", "beta"].map(|handle| harness.registrar(handle).0.0);
    // More than a page, and all in one millisecond.
    for number in 0..1100 {
        let registrar = registrars[usize::from(number >= 60)];
        log.append(CommandRecord { registrar, ..refused(number, "a.test", RACE, 0) });
    }

    for (user, filter, rows) in
        [("support", "", 1100), ("support", "beta", 1040), ("alpha-owner", "beta", 60)]
    {
        let file = harness.get(user, &format!("/epp?as=csv&registrar={filter}")).await.text;
        assert_eq!(file.lines().count(), 1 + rows, "{user} {filter}");
    }
    assert_lacks(&harness.get("alpha-owner", "/epp?id=1-0000000000000007-60").await, &["id=\"why\""]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_search_says_how_far_it_got_and_what_it_lacks() {
    let harness = Harness::with_command_log(|search: &CommandSearch| {
        let gaps = GapCause::ALL.map(|cause| Gap { dropped: 12, ..Gap::unbounded(2, cause) }).to_vec();
        let page = CommandPage { gaps, ..CommandPage::default() };
        match search.before {
            None => CommandPage { next: Some(Position::start_of(RACE)), ..page },
            Some(_) => CommandPage { records: vec![refused(1, "rare.test", RACE - 5, 1)], ..page },
        }
    });

    let first = harness.get("support", "/epp?q=rare").await;
    assert_has(&first, &["Searched back to", "14:02:00.000", "couldn’t be searched", "couldn’t record 12"]);
    assert_lacks(&first, &["No matching commands", "epp-gap"]);
    let second = harness.get("support", &link_with(&first, "from=")).await;
    let opened = harness.get("support", &link_with(&second, "id=")).await;
    assert_has(&opened, &["Why rare.test was refused", "1–1 of at least 1"]);

    let file = harness.get("support", "/epp?q=rare&as=csv").await.text;
    assert!(
        file.contains("rare.test") && file.matches(",incomplete,").count() == GapCause::ALL.len(),
        "{file}"
    );
    assert_has(&harness.get("support", "/search?q=order-7").await, &["Only part of “EPP activity”"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_search_reads_printed_times_and_says_what_it_understood() {
    let dir = tempfile::tempdir().unwrap();
    let (harness, log) = with_log(dir.path());
    log.append(refused(1, "old-salt.test", RACE - DAY_MS + 6900, 1));
    log.append(refused(2, "new-salt.test", RACE + 6900, 1));
    let search = async |query: &str| harness.get("support", &format!("/epp?q={query}")).await;

    for time in [
        "14:02+UTC",
        "15:02+%2B01:00+create",
        // a crDate in the second after the arrival
        "2025-12-31T14:02:07.300Z",
        "31+Dec+2025,+14:02:06.900",
        "2302+31.+Dez.+2025,+14:02+UTC",
        "31+d%C3%A9c.+2025,+14:02+2302",
        "2025-12-31",
    ] {
        let page = search(&format!("salt.test.+{time}")).await;
        assert_has(&page, &["new-salt.test", "arrived between 31 Dec 2025", "Search terms: salt.test"]);
        assert_lacks(&page, &["old-salt.test", "its first name"]);
    }

    let earlier = search("14:02&until=31+Dec+2025").await;
    assert_has(&earlier, &["old-salt.test"]);
    assert_lacks(&earlier, &["new-salt.test"]);
    let outside = search("2025-12-30+14:02&since=2025-12-31").await;
    assert_has(&outside, &["which the time filters exclude"]);
    assert_lacks(&outside, &["salt.test"]);

    let nothing = search("sun.at+2025-12-31+15:02+%2B01:00+renew+20251231").await;
    assert_has(&nothing, &["Search terms: sun.at, renew, 20251231.", "its first name", "Only refused"]);
    assert_has(&search("beta&registrar=alpha").await, &["Search terms: beta. Sent by alpha."]);
}
