//! Every form that edits a record shows each change with both values, stores it, and keeps a colleague's changes.
//!
//! `samples/` has the edits, in the format of [`sample`]. `other_routes.txt` lists the routes that edit no record.
//!
//! A new POST route fails the tests until it is in one of the two. Each field needs a line in `samples/`, and a new policy key
//! or permission is such a field too.
//!
//! The test types each edit. A colleague saves another field after the form was opened, and a third field after the review.
//! The review and the approval must show the old and the new value, and all changes must be stored. One run lists all
//! findings, and changed samples need no new build.

pub mod browser;
mod sample;
mod trial;

use panel::routes::{self, Method};
use std::collections::{BTreeMap, BTreeSet};

/// With more edits, only the full size gives each a trial of its own.
const LONG_FORM_EDITS: usize = 5;

/// Declares a test for each file in `samples/`.
macro_rules! sample_files {
    ($($name:ident),+) => {
        const FILES: &[&str] = &[$(stringify!($name)),+];

        $(#[tokio::test]
        #[ignore = "slow: run with tests/run --all"]
        async fn $name() {
            Box::pin(check_file(stringify!($name))).await;
        })+
    };
}

sample_files!(billing, domains, policy, registrars, settings, tlds, users);

fn assert_none(findings: &[String]) {
    assert!(findings.is_empty(), "{} findings:\n{}", findings.len(), findings.join("\n"));
}

async fn check_file(name: &str) {
    let samples = sample::load(name);

    // Several samples can share a form.
    let mut covered = BTreeMap::<&str, BTreeSet<&str>>::new();
    for sample in &samples {
        covered.entry(&sample.page).or_default().extend(sample.covered_fields());
    }

    let mut findings = Vec::new();
    for sample in &samples {
        // The colleague still makes the two edits in between, unless the sample has others for that.
        let is_long = sample.edits.len() > LONG_FORM_EDITS && sample.colleagues.is_empty();
        let step = if is_long { test_support::by_size(3, 1) } else { 1 };
        findings.extend(trial::run_all(sample, &covered[sample.page.as_str()], step).await);
    }
    assert_none(&findings);
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn each_post_route_has_samples_or_edits_no_record() {
    let posts = routes::all().iter().filter(|route| route.method == Method::Post);
    let posts: BTreeSet<String> = posts.map(|route| route.path.to_owned()).collect();
    let sampled: BTreeSet<String> =
        FILES.iter().flat_map(|name| sample::load(name)).map(|it| it.route).collect();
    let others: BTreeSet<String> =
        sample::lines("other_routes.txt").into_iter().map(|(_, route)| route).collect();
    let listed = &sampled | &others;

    let mut findings = Vec::new();
    for route in posts.difference(&listed) {
        findings.push(format!(
            "{route}: add edits to panel/tests/pages/edits/samples, or list it in other_routes.txt"
        ));
    }
    findings.extend(listed.difference(&posts).map(|route| format!("{route} is no POST route")));
    findings.extend(sampled.intersection(&others).map(|route| format!("{route} is in both lists")));
    assert_none(&findings);
}
