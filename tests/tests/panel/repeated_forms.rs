//! Finds in the journal what the crawler's forms have done when they were sent a second time.

use registry::Timestamp;
use serde::Deserialize;
use std::{collections::BTreeSet, ops::Range};
use tests::{admin_cli::admin_json, test_cluster::TestCluster};

/// These change nothing, and the journal records each one.
const READS: [&str; 5] =
    ["contact_look", "contact_search", "disclosure_look", "registrant_lookup", "subject_access"];

/// A form that was sent twice, and when. The journal is read only once, because that is slow.
pub struct Repeat {
    pub url: String,
    /// The commands of a public form have no user.
    pub is_public: bool,
    pub first: Range<Timestamp>,
    pub second: Range<Timestamp>,
}

#[derive(Deserialize)]
struct JournalPage {
    rows: Vec<Row>,
    next: Option<String>,
}

#[derive(Deserialize)]
struct Row {
    issued: String,
    /// Only scheduled tasks and the items of a bulk job have it.
    due: Option<String>,
    by: String,
    verb: String,
    outcome: String,
}

fn rows_since(registry: &TestCluster, since: Timestamp) -> Vec<Row> {
    let mut rows = Vec::new();
    let mut cursor = String::new();
    loop {
        let page = admin_json(registry, &format!("journal --since {since} --limit 1000{cursor}"));
        let page: JournalPage = serde_json::from_value(page).expect("a page of the journal");
        rows.extend(page.rows);
        let Some(next) = page.next else { return rows };
        cursor = format!(" --cursor {next}");
    }
}

pub fn assert_nothing_happened_twice(registry: &TestCluster, user: &str, repeats: &[Repeat]) {
    let mut rows = rows_since(registry, repeats.first().expect("a form").first.start);
    rows.retain(|row| row.outcome == "done" && row.due.is_none() && !row.verb.ends_with("_touch"));
    rows.retain(|row| !READS.contains(&row.verb.as_str()));

    let mut changes = 0;
    let mut findings = Vec::new();
    for repeat in repeats {
        let author = if repeat.is_public { "system" } else { user };
        let commands_during = |time: &Range<Timestamp>| -> BTreeSet<&str> {
            let is_during = |issued: Timestamp| time.start < issued && issued < time.end;
            let own = rows.iter().filter(|row| row.by.contains(author));
            own.filter(|row| is_during(Timestamp::parse(&row.issued).expect("a time")))
                .map(|row| row.verb.as_str())
                .collect()
        };
        let first = commands_during(&repeat.first);
        changes += first.len();
        for verb in first.intersection(&commands_during(&repeat.second)) {
            findings.push(format!("{user}: POST {} repeats {verb}", repeat.url));
        }
    }
    assert!(findings.is_empty(), "{}", findings.join("\n"));
    assert!(changes > 0, "the journal has no command of {user}");
}
