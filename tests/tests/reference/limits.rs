//! Compares the limits in docs/reference/limits.md with the code.

use super::{Page, root};
use std::{fs, path::Path};

/// The expressions of all constants with this name in a file, a folder, or a module without its `.rs`.
fn constants(path: &Path, name: &str) -> Vec<String> {
    if let Ok(entries) = fs::read_dir(path) {
        return entries.flat_map(|entry| constants(&entry.expect("an entry").path(), name)).collect();
    }
    let code = fs::read_to_string(path.with_extension("rs")).unwrap_or_default();
    let expression = |rest: &str| Some(rest.split_once(" = ")?.1.split_once(';')?.0.to_owned());
    code.split(&format!("const {name}: ")).skip(1).filter_map(expression).collect()
}

/// The value of `20_000`, `16 * 1024`, `1 << 20` or `Duration::from_secs(10)`.
fn value(expression: &str) -> Option<u64> {
    if let Some(seconds) = expression.strip_prefix("Duration::from_secs(") {
        return value(seconds.strip_suffix(')')?);
    }
    if let Some((number, shift)) = expression.split_once(" << ") {
        return Some(value(number)? << value(shift)?);
    }
    expression.split(" * ").map(|factor| factor.replace('_', "").parse::<u64>().ok()).product()
}

/// The value of `20,000`, `16 KiB` or `10 s`, in bytes or seconds.
fn figure(text: &str) -> Option<u64> {
    let mut words = text.split_whitespace();
    let number: u64 = words.next()?.replace(',', "").parse().ok()?;
    let unit = match words.next() {
        Some("KiB") => 1 << 10,
        Some("MiB") => 1 << 20,
        Some("GiB") => 1 << 30,
        Some("minutes") => 60,
        Some("hour" | "hours") => 3600,
        _ => 1,
    };
    Some(number * unit)
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn documented_limits_equal_their_constants() {
    let page = Page::read("limits.md").text;
    let mut compared = 0;
    let mut wrong = Vec::new();
    for row in page.lines().filter(|line| line.starts_with('|') && line.contains("<!--")) {
        let (before, comment) = row.split_once("<!--").expect("a comment");
        let stated = figure(before.rsplit('|').next().expect("a cell"));
        let [path, name, ..] = comment.split_whitespace().collect::<Vec<_>>()[..] else { panic!("{row}") };
        let found = constants(&root().join(path), name);
        if stated.is_none() || found.is_empty() || found.iter().any(|found| value(found) != stated) {
            wrong.push(format!("{row}: the code has {found:?}"));
        }
        compared += 1;
    }
    assert!(compared > 70, "only {compared} figures name a constant");
    assert!(wrong.is_empty(), "docs/reference/limits.md differs from the code:\n{}", wrong.join("\n"));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_epp_client_refuses_huge_files() {
    let registry = tests::test_cluster::TestCluster::start(1, 0);
    let big = registry.data_dir.join("big");
    fs::File::create(&big).unwrap().set_len(4 << 30).unwrap();
    let big = big.to_str().unwrap();
    for (arguments, mib) in
        [(&["send", big][..], 64), (&["--certificate", big, "--key", big, "check", "a.test"], 1)]
    {
        let output = registry.admin_refused(1, &[&["epp", "--as", "alpha"], arguments].concat());
        assert!(output.contains(&format!("big: the file is larger than the limit of {mib} MiB")), "{output}");
    }
}
