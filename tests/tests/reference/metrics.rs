//! The metrics. A node leaves out those without samples, so the names come from the sources.

use super::{Page, code, root, table};
use std::{collections::BTreeSet, fs, path::Path};
use tests::test_cluster::{TestCluster, http};

/// Collects the string literals that name a metric, without its unit.
fn declared(folder: &Path, names: &mut BTreeSet<String>) {
    for path in fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
        if path.is_dir() {
            declared(&path, names);
            continue;
        }
        let source = fs::read_to_string(&path).unwrap_or_default();
        let literals = source.split("\"namingo_").skip(1).filter_map(|rest| Some(rest.split_once('"')?.0));
        let is_name = |name: &&str| name.bytes().all(|b| b.is_ascii_lowercase() || b == b'_');
        names.extend(literals.filter(is_name).map(|name| format!("namingo_{name}")));
    }
}

/// The full name and the other cells of a metric's row.
fn row<'p>(page: &'p Page, name: &str) -> (String, Vec<&'p str>) {
    let names = ["", "_seconds", "_total", "_seconds_total"].map(|suffix| format!("{name}{suffix}"));
    let found = names.into_iter().find_map(|name| Some((name.clone(), page.row(&name)?)));
    found.unwrap_or_else(|| panic!("docs/reference/metrics.md: add a row that explains `{name}`"))
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn metrics_reference_is_current() {
    let page = Page::read("metrics.md");
    let mut names = BTreeSet::new();
    for folder in ["node/src", "lib/job/src", "lib/net/src"] {
        declared(&root().join(folder), &mut names);
    }
    let rows = names.iter().map(|name| {
        let (name, cells) = row(&page, name);
        [code(name), cells[0].into(), cells[1].into(), cells[2].into()]
    });
    page.assert_current(&table(["metric", "type", "labels", "meaning"], rows));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_node_exposes_the_documented_names_types_and_labels() {
    let page = Page::read("metrics.md");
    let cluster = TestCluster::start(1, 0);
    cluster.session(1, "alpha");
    let (_, exposition) = http(cluster.at(1, 7090), "GET", "/metrics").unwrap();
    let types: Vec<_> =
        exposition.lines().filter_map(|line| line.strip_prefix("# TYPE ")?.split_once(' ')).collect();
    assert!(types.len() > 40, "{exposition}");
    for (name, kind) in types.into_iter().filter(|(name, _)| name.starts_with("namingo_")) {
        let cells = page.row(name).unwrap_or_else(|| panic!("{name} is not documented"));
        assert_eq!(cells[0], kind, "{name}");
        let start = format!("{name}{}{{", if kind == "histogram" { "_count" } else { "" });
        let sample = exposition.lines().find_map(|line| line.strip_prefix(&start)).unwrap_or_default();
        for (label, _) in sample.split("\",").filter_map(|pair| pair.split_once('=')) {
            assert!(cells[1].contains(&code(label)), "{name} has the label {label}");
        }
    }
}
