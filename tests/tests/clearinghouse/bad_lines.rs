//! Each hour brings a line that the Clearinghouse refuses, in a TLD with two zones. Logs take as long as they may.

use super::{
    apply_policy,
    mock::{ClearinghouseMock, ERRORS, Log, PASSWORD, WARNINGS},
    run, set_account, start, wait_for, write,
};
use registry::{HOUR_MS, Timestamp};
use std::collections::BTreeMap;
use tests::{epp_session::Session, test_cluster::TestCluster};

/// When general availability begins in `brand`.
const OPENS: &str = "2027-06-07T00:00:00Z";
const ZONE: &str = r#"
zone = "co.brand"
roid_suffix = "COBRAND"
registrars = "all"
phases = [{ phase = "claims", kind = "claims", from = 2027-05-31T00:00:00Z, until = 2027-09-05T00:00:00Z }]
"#;
/// Each hour has another warning.
const HOURS: usize = WARNINGS.len();
/// The last names are sent after 18 hours, and repeated once.
const HALF_HOURS: usize = 38;

/// Labels that were just listed need no notice.
fn open(registry: &TestCluster) {
    apply_policy(registry, &write(registry, "zone.toml", ZONE));
    run(registry, 1, "clock advance 98d", &[]);
    let labels =
        (0..HOURS).flat_map(|hour| ["sound", "warned", "bad"].map(|it| format!("{it}{hour},key,{OPENS}\n")));
    let dnl = format!("1,{OPENS}\nDNL,lookup-key,insertion-datetime\n{}", String::from_iter(labels));
    run(registry, 1, "tmch load dnl --unsigned", &[&write(registry, "dnl.csv", &dnl)]);
}

/// Registers the names of an hour, and returns the two that the Clearinghouse will accept.
fn register(session: &mut Session, mock: &ClearinghouseMock, hour: usize) -> [String; 2] {
    let zone = ["brand", "co.brand"][hour % 2];
    let [sound, warned, bad] = ["sound", "warned", "bad"].map(|it| format!("{it}{hour}.{zone}"));
    mock.state().codes.extend([(warned.clone(), WARNINGS[hour]), (bad.clone(), ERRORS[hour % ERRORS.len()])]);
    for name in [&sound, &warned, &bad] {
        session.register(name);
    }
    [sound, warned]
}

/// Waits until the leader has done all that it should do at this time.
fn wait_for_leader(registry: &TestCluster, mock: &ClearinghouseMock, now: Timestamp, is_file_due: bool) {
    mock.state().now = Some(now);
    registry.wait_until(&format!("the uploads of {now}"), || {
        mock.state().logs.last().is_some_and(|log| match log.is_read {
            true => log.is_accepted && !is_file_due,
            false => now < log.ready_at(),
        })
    });
}

/// A file keeps the pause of three hours, unless it is a shorter repeat of a rejected one.
fn assert_pauses(logs: &[Log]) {
    let mut regular = logs[0].created;
    for (last, next) in logs.iter().zip(&logs[1..]) {
        if last.is_accepted {
            assert!(next.created >= regular.plus_ms(3 * HOUR_MS), "{}", next.created);
            regular = next.created;
        } else {
            let is_part = next.domains.iter().all(|name| last.domains.contains(name));
            assert!(is_part && next.domains.len() < last.domains.len(), "{:?}", next.domains);
        }
    }
    assert!(
        logs.windows(2).any(|pair| !pair[0].is_accepted && !pair[1].is_accepted),
        "no repeat was rejected"
    );
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn with_a_bad_line_every_hour_each_sound_name_is_accepted_within_five_hours() {
    let registry = start(1);
    open(&registry);
    let mock = ClearinghouseMock::start();
    let mut session = registry.session(1, "alpha");
    let opens = Timestamp::parse(OPENS).unwrap();

    let mut sound = BTreeMap::from(register(&mut session, &mock, 0).map(|name| (name, opens)));
    mock.state().now = Some(opens);
    set_account(&registry, &mock, PASSWORD);
    wait_for_leader(&registry, &mock, opens, true);
    for step in 1..=HALF_HOURS {
        let now = opens.plus_ms(step as i64 * HOUR_MS / 2);
        run(&registry, 1, "clock advance 30m", &[]);
        wait_for_leader(&registry, &mock, now, step.is_multiple_of(6));
        // The worst time for a name is just after a file.
        if step.is_multiple_of(2) && step / 2 < HOURS {
            sound.extend(register(&mut session, &mock, step / 2).map(|name| (name, now)));
        }
    }

    let list = wait_for(&registry, 1, "tmch lordn list brand --files 99", |it| it["unreported"] == HOURS);
    let lines = list["lines"].as_array().unwrap();
    assert!(lines.iter().all(|line| line["status"] == "held"), "{list}");
    let shown = list.to_string();
    for code in WARNINGS.iter().chain(&ERRORS) {
        assert!(shown.contains(&format!(" {code}, the ")), "{code} is not explained: {shown}");
    }

    let state = mock.state();
    assert_pauses(&state.logs);
    for log in state.logs.iter().filter(|log| log.is_accepted) {
        for name in &log.domains {
            let registered =
                sound.remove(name).unwrap_or_else(|| panic!("{name} is bad, or was reported twice"));
            assert!(log.ready_at() <= registered.plus_ms(5 * HOUR_MS), "{name}: {}", log.ready_at());
        }
    }
    assert!(sound.is_empty(), "{sound:?}");
}
