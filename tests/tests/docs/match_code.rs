//! Compares the documentation with the code: functions and tests exist, and lists are complete. `architecture` checks
//! the links.

use std::{fs, path::Path};

fn read(path: &str) -> String {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the workspace").join(path);
    fs::read_to_string(&path).unwrap_or_else(|e| panic!("{}: {e}", path.display()))
}

fn assert_none(found: &[String], rule: &str) {
    assert!(found.is_empty(), "{rule}:\n  {}", found.join("\n  "));
}

/// The texts between backticks in a line.
fn spans(line: &str) -> impl Iterator<Item = &str> {
    line.split('`').skip(1).step_by(2)
}

/// The cells of a table row. Empty for other lines.
fn cells(line: &str) -> Vec<&str> {
    let inner = line.trim().strip_prefix('|').and_then(|rest| rest.strip_suffix('|'));
    inner.map(|row| row.split('|').map(str::trim).collect()).unwrap_or_default()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn every_function_in_the_walkthrough_exists() {
    let mut steps = 0;
    let mut missing = Vec::new();
    let pages = read("docs/explanation/epp-command.md") + &read("docs/explanation/operator-action.md");
    for line in pages.lines() {
        let cells = cells(line);
        let [_, file, function, _] = cells.as_slice() else { continue };
        let (Some(file), Some(function)) = (spans(file).next(), spans(function).next()) else { continue };
        steps += 1;
        if !read(file).contains(&format!("fn {function}")) {
            missing.push(format!("no {function} in {file}"));
        }
    }
    assert!(steps > 15, "only {steps} steps are named");
    assert_none(&missing, "steps of the walk that are not in the code");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn every_deviation_is_listed() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the workspace");
    let all: Vec<(String, String)> = ["lib", "protocols", "registry"]
        .iter()
        .flat_map(|folder| test_support::files_below(&root.join(folder)))
        .filter(|path| path.extension().is_some_and(|extension| extension == "rs"))
        .map(|path| (path.display().to_string(), fs::read_to_string(&path).expect("text")))
        .collect();
    let page = read("docs/reference/epp.md");
    let rows = |path: &str| page.lines().filter(|line| line.starts_with(&format!("| `{path}` |"))).count();
    let mut marked = 0;
    for (path, text) in &all {
        let count = text.lines().filter(|line| line.trim_start().starts_with("// DEVIATION:")).count();
        let path = path.strip_prefix(&format!("{}/", root.display())).expect("below the root");
        marked += count;
        assert!(
            count == 0 || rows(path) == count,
            "{path} deviates {count} times, listed are {}",
            rows(path)
        );
    }
    assert!(marked > 0, "no deviation was found");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn both_pages_have_the_same_guarantees() {
    let promises = read("docs/explanation/guarantees.md");
    let (promises, _) = promises.split_once("## The fair share").expect("the section after the promises");
    let promised: Vec<&str> = promises
        .lines()
        .filter_map(|line| line.strip_prefix("- "))
        .map(|item| item.trim_start_matches("**").split_once(".**").expect("a bold title").0)
        .collect();
    let tests = read("docs/explanation/guarantee-tests.md");
    let tested: Vec<&str> = tests.lines().filter_map(|line| line.strip_prefix("### ")).collect();
    assert_eq!(promised, tested, "the bold titles of guarantees.md, and the headings of guarantee-tests.md");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn every_guarantee_has_its_test() {
    let page = read("docs/explanation/guarantee-tests.md");
    let mut named = 0;
    let mut missing = Vec::new();
    for section in page.split("\n### ").skip(1) {
        let promise = section.lines().next().expect("a title");
        let spans: Vec<&str> =
            section.lines().filter(|line| line.starts_with("- ")).flat_map(spans).collect();
        let runs_nodes =
            |path: &&str| path.starts_with("tests/tests/") || path.starts_with("raft/tests/sim/");
        if !section.contains("\nFaults: ") || !spans.iter().any(runs_nodes) {
            missing.push(format!("{promise}: no fault is injected into running nodes"));
        }
        for pair in spans.chunks(2) {
            let [test, path] = pair else { panic!("{promise}: a test and its file, in pairs") };
            named += 1;
            let code = read(path);
            let attributes =
                code.split_once(&format!("fn {test}(")).and_then(|(before, _)| before.rsplit("\n\n").next());
            let is_test = |text: &str| text.contains("#[test]") || text.contains("#[tokio::test");
            let is_in_ci = !test.starts_with("full_size_") && !test.starts_with("on_request_");
            if !attributes.is_some_and(is_test) || !is_in_ci {
                missing.push(format!("{promise}: no {test} in {path}"));
            }
        }
    }
    assert!(named > 30, "only {named} tests are named");
    assert_none(&missing, "promises of docs/explanation/guarantee-tests.md and their tests");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn every_requirement_of_ds_automation_has_a_test_or_a_reason() {
    let page = read("docs/reference/standards.md");
    let (_, section) = page.split_once("## RFC 10026").expect("the section");
    let sources: String = spans(section).filter(|span| span.contains("/tests/")).map(read).collect();
    let mut missing = Vec::new();
    let mut rows = 0;
    for line in section.lines().filter(|line| line.contains("MUST") || line.contains("SHOULD")) {
        let cells = cells(line);
        let [_, _, evidence] = cells.as_slice() else { continue };
        rows += 1;
        let is_tested =
            evidence.starts_with('`') && spans(evidence).all(|test| sources.contains(&format!("fn {test}(")));
        if !is_tested && !evidence.starts_with("Not ") {
            missing.push(line.to_owned());
        }
    }
    assert!(rows > 15, "only {rows} requirements are listed");
    assert_none(&missing, "requirements and their tests");
}
