//! Compares the documentation with the code: functions and tests exist, and lists are complete. `architecture` checks
//! the links.

use registry::{Refusal, engine::tables};
use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::Path,
};
use storage::{TableKind, codec};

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
fn every_function_in_the_walkthrough_exists() {
    let mut steps = 0;
    let mut missing = Vec::new();
    for (at, line) in read("docs/WALK.md").lines().enumerate() {
        let cells = cells(line);
        let [_, file, function, _] = cells.as_slice() else { continue };
        let (Some(file), Some(function)) = (spans(file).next(), spans(function).next()) else { continue };
        steps += 1;
        if !read(file).contains(&format!("fn {function}")) {
            missing.push(format!("docs/WALK.md:{}: no {function} in {file}", at + 1));
        }
    }
    assert!(steps > 15, "only {steps} steps are named");
    assert_none(&missing, "steps of the walk that are not in the code");
}

#[test]
fn every_table_is_described_and_no_other() {
    let page = read("docs/DATA.md");
    let described: Vec<(u8, String, String)> = page
        .lines()
        .map(cells)
        .filter(|cells| cells.len() == 6)
        .filter_map(|cells| Some((cells[0].parse().ok()?, cells[1].replace('`', ""), cells[2].to_owned())))
        .collect();
    let kind = |kind| match kind {
        TableKind::Replicated => "replicated",
        TableKind::Local => "local",
        TableKind::Volatile => "volatile",
    };
    let mut there: Vec<(u8, String, String)> =
        tables::ALL.iter().map(|meta| (meta.id, meta.name.to_owned(), kind(meta.kind).to_owned())).collect();
    there.sort();
    assert_eq!(described, there, "the tables of docs/DATA.md, in the order of their numbers");
}

/// Returns one value of each refusal. Variants are numbered, and every payload has a value with only zeros.
fn refusals() -> Vec<Refusal> {
    let of =
        |number: u8| (0..32).find_map(|zeros| codec::decode(&[&[number][..], &vec![0; zeros]].concat()).ok());
    (0..u8::MAX).map_while(of).collect()
}

#[test]
fn every_refusal_is_listed_with_its_code() {
    let page = read("docs/PROTOCOLS.md");
    let rows: BTreeMap<String, String> = page
        .lines()
        .map(cells)
        .filter(|cells| cells.len() == 3 && cells[0].starts_with('`') && cells[1].starts_with('2'))
        .map(|cells| (cells[0].replace('`', ""), cells[1].to_owned()))
        .collect();
    let all = refusals();
    assert!(all.len() > 40, "only {} refusals were found", all.len());
    let mut wrong = Vec::new();
    for refusal in &all {
        let (reason, code) = (refusal.reason(), refusal.code().to_string());
        match rows.get(reason) {
            None => wrong.push(format!("{reason} ({code}) is missing")),
            Some(listed) if !listed.contains(&code) => {
                wrong.push(format!("{reason} is {code}, not {listed}"));
            }
            Some(_) => {}
        }
    }
    let known: BTreeSet<&str> = all.iter().map(Refusal::reason).collect();
    wrong.extend(
        rows.keys().filter(|row| !known.contains(row.as_str())).map(|row| format!("{row} is no refusal")),
    );
    assert_none(&wrong, "refusals in docs/PROTOCOLS.md");
}

/// Collects the source files below a folder.
fn sources(folder: &Path, found: &mut Vec<(String, String)>) {
    for entry in fs::read_dir(folder).expect("a readable folder") {
        let path = entry.expect("an entry").path();
        if path.is_dir() {
            sources(&path, found);
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            found.push((path.display().to_string(), fs::read_to_string(&path).expect("text")));
        }
    }
}

#[test]
fn every_deviation_is_listed() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the workspace");
    let mut all = Vec::new();
    for folder in ["protocols", "registry"] {
        sources(&root.join(folder), &mut all);
    }
    let page = read("docs/PROTOCOLS.md");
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
fn every_guarantee_has_its_test() {
    let mut named = 0;
    let mut missing = Vec::new();
    for (at, line) in read("docs/GUARANTEES.md").lines().enumerate() {
        let cells = cells(line);
        let [_, _, tests] = cells.as_slice() else { continue };
        let spans: Vec<&str> = spans(tests).collect();
        if spans.is_empty() && !["tests", "---"].contains(tests) {
            missing.push(format!("docs/GUARANTEES.md:{}: a promise without a test", at + 1));
        }
        for pair in spans.chunks(2) {
            let [test, path] = pair else { panic!("line {}: a test and its file, in pairs", at + 1) };
            named += 1;
            if !read(path).contains(&format!("fn {test}(")) {
                missing.push(format!("docs/GUARANTEES.md:{}: no {test} in {path}", at + 1));
            }
        }
    }
    assert!(named > 30, "only {named} tests are named");
    assert_none(&missing, "promises and their tests");
}

/// Returns the names of all metrics in the code.
fn metrics() -> BTreeMap<String, &'static str> {
    let mut names = BTreeMap::new();
    for file in [
        "job/src/metrics.rs",
        "node/src/mail.rs",
        "node/src/metrics.rs",
        "node/src/dns_notify.rs",
        "protocols/net/src/metrics.rs",
    ] {
        let source = read(file);
        // Leave out the tests of the file.
        let code = source.split("#[cfg(test)]").next().unwrap_or(&source);
        let found = code.split('"').skip(1).step_by(2).filter(|text| text.starts_with("namingo_"));
        names.extend(found.map(|name| (name.to_owned(), file)));
    }
    names
}

#[test]
fn every_metric_is_described_and_no_other() {
    let page = read("docs/OPERATIONS.md");
    let known = metrics();
    let undescribed = known.iter().filter(|(name, _)| !page.contains(&format!("`{name}")));
    let mut wrong: Vec<String> =
        undescribed.map(|(name, file)| format!("{name} ({file}) is missing")).collect();
    let told = page.lines().filter(|line| line.starts_with("| `namingo_"));
    for name in told.flat_map(|line| spans(cells(line)[0])).filter(|span| span.starts_with("namingo_")) {
        let name = name.split('{').next().unwrap_or(name);
        let mut registered = ["", "_total", "_seconds"].iter().filter_map(|end| name.strip_suffix(end));
        if !registered.any(|name| known.contains_key(name)) {
            wrong.push(format!("{name} is no metric"));
        }
    }
    assert_none(&wrong, "metrics in docs/OPERATIONS.md");
}
