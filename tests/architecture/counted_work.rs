//! The code behind registrars' requests has one way to block, `net::blocking`, which the fair share counts. A thread or a
//! task of its own would escape that.

use super::{
    assert_none,
    source_scanner::{lines_with, rust},
};
use std::collections::BTreeSet;

/// What a registrar's request runs.
const HANDLERS: [&str; 5] = [
    "node/src/command_log_search.rs",
    "operations/src/",
    "panel/src/",
    "protocols/epp/src/",
    "protocols/registrar-api/src/",
];
const ESCAPES: [&str; 5] = ["block_in_place", "spawn", "spawn_blocking", "spawn_local", "uncounted"];

/// File, word, and why a registrar gains nothing from it.
const EXCEPTIONS: [(&str, &str, &str); 16] = [
    ("operations/src/auth/guarded_stream.rs", "spawn", "for staff"),
    ("operations/src/doctor/value_check.rs", "spawn_blocking", "one scan at a time, for staff"),
    ("operations/src/migration/export_stream.rs", "spawn_blocking", "for staff"),
    ("operations/src/progress_stream.rs", "spawn", "for staff"),
    ("operations/src/zone/export.rs", "spawn_blocking", "for staff"),
    ("panel/src/auth/second_factor.rs", "spawn", "it submits one command, with a permit of the throttle"),
    ("panel/src/auth/user_link.rs", "spawn", "it submits one command, after a throttle"),
    ("panel/src/pages/cases/attachments.rs", "spawn", "for staff"),
    ("panel/src/pages/doctor/mod.rs", "spawn", "one run at a time, for staff"),
    ("panel/src/pages/privacy/mod.rs", "spawn", "for staff"),
    ("panel/src/pages/search/indexes.rs", "spawn", "one update at a time, for everybody"),
    ("panel/src/pages/search/indexes.rs", "uncounted", "one update at a time, for everybody"),
    ("panel/src/server.rs", "spawn", "it only submits the renewal of a session"),
    (
        "panel/src/weekly_expiry_counts.rs",
        "spawn_blocking",
        "its cache limits it to a two-hundredth of a core",
    ),
    (
        "protocols/epp/src/login/hashing_pool.rs",
        "spawn_blocking",
        "logins have a pool with limits of its own",
    ),
    ("protocols/registrar-api/src/server.rs", "spawn", "the task enters the scheduler itself"),
];

#[test]
fn handlers_block_only_where_it_is_counted() {
    let mut found = Vec::new();
    let mut unused: BTreeSet<_> =
        EXCEPTIONS.iter().map(|(path, word, _)| format!("{path}: {word}")).collect();
    for source in rust().iter().filter(|source| HANDLERS.iter().any(|start| source.path.starts_with(start))) {
        let code = source.code();
        let product = code.split("\nmod tests {").next().unwrap_or_default();
        for word in ESCAPES {
            let lines = lines_with(product, word);
            if !lines.is_empty() && !unused.remove(&format!("{}: {word}", source.path)) {
                found.push(format!("{}: {word} in the lines {lines:?}", source.path));
            }
        }
    }
    assert_none(&found, "use net::blocking, or net::blocking_stream for a download");
    assert_none(&Vec::from_iter(unused), "remove these exceptions");
}
