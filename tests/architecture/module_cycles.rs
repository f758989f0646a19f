//! Checks that the modules of a crate have no dependency cycles.
//!
//! This finds only names of modules. It does not see a method whose `impl` block is in another module.

use crate::source_scanner::{SourceFile, is_word, rust};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// The crates to check, by their source folder.
const ORDERED: [&str; 2] = ["node/src", "raft/src"];

/// For each module, the modules of the same crate that it uses. A folder counts as one module.
type Uses = BTreeMap<String, BTreeSet<String>>;

#[test]
fn modules_have_no_cycles() {
    let sources = rust();
    let found = ORDERED.iter().flat_map(|folder| {
        let files: Vec<&SourceFile> = sources.iter().filter(|source| source.in_crate(folder)).collect();
        assert!(!files.is_empty(), "{folder} has no source");
        let files = files.iter().map(|source| (&source.path[folder.len() + 1..], source.code().to_owned()));
        cycles(&uses(&files.collect::<Vec<_>>())).into_iter().map(move |cycle| format!("{folder}: {cycle}"))
    });
    crate::assert_none(&found.collect::<Vec<_>>(), "modules use only what is below them");
}

/// Finds which modules use which. `files` has the paths below the crate's source folder, and their code.
fn uses(files: &[(&str, String)]) -> Uses {
    let (roots, below): (Vec<_>, Vec<_>) =
        files.iter().partition(|(path, _)| ["lib.rs", "main.rs"].contains(path));
    let [(root, root_code)] = roots.as_slice() else { panic!("a crate has one root") };
    let modules: BTreeSet<String> = below.iter().map(|(path, _)| module(path).to_owned()).collect();
    let passed_on = reexports(root_code);
    // The root uses all modules.
    let mut uses = Uses::from([(module(root).to_owned(), modules.clone())]);
    for (path, code) in below {
        let own = uses.entry(module(path).to_owned()).or_default();
        own.extend(named(path, &without_tests(code)).into_iter().map(|name| match passed_on.get(&name) {
            _ if modules.contains(&name) => name,
            // For a name that the root only re-exports, count the module it comes from.
            Some(home) if modules.contains(home) => home.clone(),
            _ => module(root).to_owned(),
        }));
        own.remove(module(path));
    }
    uses
}

/// Returns the top-level module of a file.
fn module(path: &str) -> &str {
    path.split('/').next().unwrap_or(path).trim_end_matches(".rs")
}

/// Returns the names directly below the crate's root that this code uses.
fn named(path: &str, code: &str) -> BTreeSet<String> {
    let depth = path.trim_end_matches("/mod.rs").split('/').count();
    let code = code.replace(&"super::".repeat(depth), "crate::");
    let paths = code.match_indices("crate::").map(|(at, root)| &code[at + root.len()..]);
    paths.flat_map(first_names).map(str::to_owned).collect()
}

/// Returns the first name of the path that begins here. For a group, returns that of each path.
pub fn first_names(path: &str) -> Vec<&str> {
    let word = |text: &'_ str| text.find(|c| !is_word(c)).unwrap_or(text.len());
    let Some(group) = path.strip_prefix('{') else { return vec![&path[..word(path)]] };
    let mut names = Vec::new();
    let mut depth = 0;
    let mut begins = true;
    for (at, c) in group.char_indices() {
        match c {
            '}' if depth == 0 => break,
            '}' => depth -= 1,
            '{' => depth += 1,
            ',' => begins |= depth == 0,
            c if begins && is_word(c) => {
                names.push(&group[at..at + word(&group[at..])]);
                begins = false;
            }
            _ => {}
        }
    }
    names
}

/// Returns what the crate's root imports from its modules: each name with its module.
fn reexports(root: &str) -> BTreeMap<String, String> {
    let imports = root.split(';').filter_map(|statement| statement.split_once("use ")?.1.split_once("::"));
    let names = imports.flat_map(|(module, rest)| {
        rest.split(|c| !is_word(c)).map(move |name| (name.to_owned(), module.trim().to_owned()))
    });
    names.filter(|(name, _)| !name.is_empty()).collect()
}

/// Removes the tests from the code. They end with a `}` in the first column, as rustfmt formats them.
fn without_tests(code: &str) -> String {
    let mut lines = code.lines();
    let mut kept = String::new();
    while let Some(line) = lines.next() {
        if line == "#[cfg(test)]" {
            lines.by_ref().find(|line| *line == "}" || (!line.starts_with(' ') && line.ends_with(';')));
        } else {
            kept.push_str(line);
            kept.push('\n');
        }
    }
    kept
}

/// Returns one line for each set of modules that use each other: their number, and the shortest cycle.
fn cycles(uses: &Uses) -> Vec<String> {
    let mut known = BTreeSet::new();
    let mut found = Vec::new();
    for module in uses.keys() {
        let Some(way) = shortest_path(uses, module, module).filter(|_| !known.contains(module)) else {
            continue;
        };
        let is_in = |other: &&String| are_mutually_reachable(uses, module, other);
        let cycle: Vec<&String> = uses.keys().filter(is_in).collect();
        found.push(format!("{} modules form a cycle: {}", cycle.len(), way.join(" → ")));
        known.extend(cycle);
    }
    found
}

fn are_mutually_reachable(uses: &Uses, one: &str, other: &str) -> bool {
    shortest_path(uses, one, other).is_some() && shortest_path(uses, other, one).is_some()
}

/// Returns the shortest path from one module to another, or back to itself.
fn shortest_path<'a>(uses: &'a Uses, from: &'a str, to: &str) -> Option<Vec<&'a str>> {
    let mut seen = BTreeSet::new();
    let mut ways = VecDeque::from([vec![from]]);
    while let Some(way) = ways.pop_front() {
        for next in &uses[*way.last()?] {
            let longer = [way.as_slice(), &[next.as_str()]].concat();
            if next == to {
                return Some(longer);
            }
            if seen.insert(next) {
                ways.push_back(longer);
            }
        }
    }
    None
}

#[test]
fn finds_cycles_through_groups_folders_and_reexports() {
    let files = |d: &str| {
        vec![
            ("lib.rs", "mod a;\npub use d::{Deep, Flat};\n".to_owned()),
            ("a.rs", "use crate::{\n    b::{self, c},\n    e,\n};\n".to_owned()),
            ("b/mod.rs", "use super::e::E;\nmod inner;\n".to_owned()),
            ("b/inner.rs", "fn f() { crate::Flat::new(super::c) }\n".to_owned()),
            ("d.rs", d.to_owned()),
            ("e.rs", "use std::fmt;\n".to_owned()),
        ]
    };
    let in_tests = "use crate::e;\n#[cfg(test)]\nmod tests {\n    use crate::a;\n}\n";
    assert_eq!(cycles(&uses(&files(in_tests))), Vec::<String>::new());
    let cycle = cycles(&uses(&files("fn f() -> crate::a::A {}\n")));
    assert_eq!(cycle, ["3 modules form a cycle: a → b → d → a"]);
    let cycle = cycles(&uses(&files("fn f() { crate::start() }\n")));
    assert_eq!(cycle, ["4 modules form a cycle: a → b → d → lib → a"]);
}
