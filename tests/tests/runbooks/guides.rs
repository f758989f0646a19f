//! Reads the commands of the how-to guides, and the samples of their output.
//!
//! A command is indented by four spaces or more. Its sample is the `text` fence that follows it.

use super::samples::missing_line;
use std::{
    fs,
    path::Path,
    thread::sleep,
    time::{Duration, Instant},
};
use tests::wait::TIMEOUT;

const PAGES: [&str; 9] = [
    "backup.md",
    "break-in.md",
    "disaster-recovery.md",
    "drills.md",
    "nodes.md",
    "runbooks.md",
    "staging-copy.md",
    "undo.md",
    "upgrade.md",
];

/// The pages whose samples the tests get from [`shown`].
const ROUTINE_PAGES: [&str; 10] = [
    "billing.md",
    "cut-over.md",
    "dns.md",
    "dnssec.md",
    "doctor.md",
    "escrow.md",
    "import-export.md",
    "payments.md",
    "policy.md",
    "users.md",
];

/// A command of a guide.
pub struct Step {
    pub command: String,
    /// Empty if the guide shows no output.
    sample: Vec<String>,
}

impl Step {
    /// Whether the guide shows the output of a command that reports the current state.
    pub fn shows_state(&self) -> bool {
        !self.sample.is_empty() && [" status", " can-stop"].iter().any(|verb| self.command.contains(verb))
    }

    /// Fails unless the output has the lines of the sample.
    pub fn check(&self, output: &str) {
        let missing = missing_line(&self.sample, output);
        assert!(missing.is_none(), "the guide shows {missing:?}, but:\n$ {}\n{output}", self.command);
    }

    /// Repeats `run` until its output has the lines of the sample, or without a sample, until it succeeds.
    pub fn repeat(&self, run: impl Fn() -> (bool, String)) -> String {
        let until = Instant::now() + TIMEOUT;
        loop {
            let (succeeded, output) = run();
            let is_done = succeeded || !self.sample.is_empty();
            if (is_done && missing_line(&self.sample, &output).is_none()) || Instant::now() > until {
                assert!(is_done, "$ {}\n{output}", self.command);
                self.check(&output);
                return output;
            }
            sleep(Duration::from_millis(200));
        }
    }
}

struct Section {
    heading: String,
    steps: Vec<Step>,
}

fn parse(page: &str) -> Vec<Section> {
    let mut sections = Vec::new();
    let mut follows_command = false;
    let joined = page.replace("\\\n", "");
    let mut lines = joined.lines();
    while let Some(line) = lines.next() {
        let text = line.trim();
        if line.starts_with('#') {
            let heading = line.trim_start_matches(['#', ' ']).to_owned();
            sections.push(Section { heading, steps: Vec::new() });
        }
        let steps = &mut sections.last_mut().expect("a title").steps;
        if text.starts_with("```") {
            let fenced = lines.by_ref().take_while(|inner| inner.trim() != "```");
            let sample: Vec<String> = fenced.map(str::to_owned).collect();
            if text == "```text" {
                assert!(follows_command, "no command precedes {sample:?}");
                steps.last_mut().expect("a command").sample = sample;
            }
            follows_command = false;
        } else if !text.is_empty() {
            follows_command = line.starts_with("    ");
            if follows_command {
                steps.push(Step { command: text.to_owned(), sample: Vec::new() });
            }
        }
    }
    sections.retain(|section| !section.steps.is_empty());
    sections
}

fn sections(page: &str) -> Vec<Section> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/how-to").join(page);
    parse(&fs::read_to_string(path).unwrap())
}

/// Returns the commands between a heading and the next one.
pub fn steps(heading: &str) -> Vec<Step> {
    let found = PAGES.into_iter().flat_map(sections).find(|section| section.heading == heading);
    found.unwrap_or_else(|| panic!("no commands below the heading {heading:?}")).steps
}

/// Returns all commands below a heading of any guide.
pub fn commands(page: &str, heading: &str) -> Vec<String> {
    let section = sections(page).into_iter().find(|section| section.heading == heading).expect(heading);
    section.steps.into_iter().map(|step| step.command).collect()
}

/// Returns the commands below a heading that have a sample. Their number is fixed, so that a new one needs a test.
pub fn shown<const N: usize>(page: &str, heading: &str) -> [Step; N] {
    let below = sections(page).into_iter().filter(|section| section.heading == heading);
    let found: Vec<Step> =
        below.flat_map(|section| section.steps).filter(|step| !step.sample.is_empty()).collect();
    <[Step; N]>::try_from(found).unwrap_or_else(|all| panic!("{page}: {heading:?} has {} samples", all.len()))
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_sample_belongs_to_the_command_before_it_and_is_not_run() {
    let page = "# Title\n\n1. Look:\n\n       first\n       second\n\n   ```text\n# one\n     two\n   ```\n\n    third\n";
    let found = parse(page);
    let commands: Vec<&str> = found[0].steps.iter().map(|step| step.command.as_str()).collect();
    assert_eq!(commands, ["first", "second", "third"]);
    let lengths: Vec<usize> = found[0].steps.iter().map(|step| step.sample.len()).collect();
    assert_eq!(lengths, [0, 2, 0]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_test_follows_every_runbook_and_every_section_with_a_sample() {
    let sources = [
        include_str!("mod.rs"),
        include_str!("failures.rs"),
        include_str!("full_sequence.rs"),
        include_str!("rolling_upgrade.rs"),
        include_str!("sick_machines.rs"),
        include_str!("../panel/stolen_password.rs"),
    ]
    .concat();
    for page in PAGES {
        for section in sections(page) {
            let heading = section.heading;
            let has_sample = section.steps.iter().any(|step| !step.sample.is_empty());
            let is_followed =
                ["follow", "steps"].iter().any(|call| sources.contains(&format!("{call}({heading:?})")));
            assert!(
                is_followed || !(has_sample || page == "runbooks.md"),
                "{page}: no test follows {heading:?}"
            );
        }
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_test_compares_every_sample_of_a_routine_job() {
    let sources = [
        include_str!("routine_jobs.rs"),
        include_str!("../doctor/dns.rs"),
        include_str!("../escrow/nightly.rs"),
    ]
    .concat();
    for page in ROUTINE_PAGES {
        for section in sections(page) {
            let call = format!("shown({page:?}, {:?})", section.heading);
            let has_sample = section.steps.iter().any(|step| !step.sample.is_empty());
            assert_eq!(sources.contains(&call), has_sample, "{call}");
        }
    }
}
