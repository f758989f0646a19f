//! Checks that no test file is left out. Where a crate names its test program, Cargo finds no others.

use super::{
    assert_none,
    source_scanner::{SourceFile, files, root, rust},
};

#[test]
fn every_test_file_is_part_of_a_program() {
    let sources = rust();
    let manifests = files("Cargo.toml").into_iter().filter(|file| file.text.contains("autotests = false"));
    let mut checked = 0;
    let mut undeclared = Vec::new();
    for manifest in manifests {
        let folder = manifest.path.replace("Cargo.toml", "tests");
        let own: Vec<_> = sources.iter().filter(|source| source.in_crate(&folder)).collect();
        for source in own.iter().filter(|source| !source.path.ends_with("/main.rs")) {
            let name =
                source.path.trim_end_matches(".rs").trim_end_matches("/mod").rsplit('/').next().unwrap();
            let is_program = manifest.text.contains(&format!("[[test]]\nname = \"{name}\""));
            if !is_program && !own.iter().any(|other| other.text.contains(&format!("mod {name};"))) {
                undeclared.push(source.path.clone());
            }
            checked += 1;
        }
    }
    assert!(checked > 100, "only {checked} files were checked");
    assert_none(&undeclared, "test files that no module declares");
}

/// Cargo compiles a library again for its unit tests even if it has none, and `test = false` would hide new ones.
#[test]
fn a_library_is_built_for_unit_tests_exactly_if_it_has_some() {
    let mut checked = 0;
    let mut found = Vec::new();
    for manifest in files("Cargo.toml") {
        let folder = manifest.path.replace("Cargo.toml", "src");
        let own: Vec<_> = rust().iter().filter(|source| source.in_crate(&folder)).collect();
        if !own.iter().any(|source| source.path.ends_with("/src/lib.rs")) {
            continue;
        }

        let has_tests =
            own.iter().any(|source| source.text.contains("#[test]") || source.text.contains("#[tokio::test"));
        if has_tests == manifest.text.contains("[lib]\ntest = false") {
            found.push(manifest.path);
        }
        checked += 1;
    }
    assert!(checked > 30, "only {checked} libraries were checked");
    assert_none(
        &found,
        "`[lib]` must begin with `test = false` if the library has no unit test, and only then",
    );
}

/// Looking for doc tests in every crate takes a minute, so the runners look in one.
#[test]
fn only_words_has_doc_tests() {
    let has_doc_test = |text: &str| {
        let fences = text.lines().filter_map(|line| {
            let line = line.trim_start();
            line.strip_prefix("/// ```").or(line.strip_prefix("//! ```"))
        });
        fences.step_by(2).any(|language| !["text", "toml", "xml", "ignore"].contains(&language))
    };
    let found = rust().iter().filter(|source| has_doc_test(&source.text));
    let found: Vec<_> = found.map(|source| &source.path).collect();
    assert_eq!(found, ["lib/words/src/lib.rs"], "add the crate to the doc tests in tests/run, and here");

    let is_searched = |manifest: &SourceFile| {
        root().join(&manifest.path).with_file_name("src/lib.rs").exists()
            && !manifest.text.contains("doctest = false")
    };
    let searched: Vec<_> =
        files("Cargo.toml").into_iter().filter(is_searched).map(|file| file.path).collect();
    assert_eq!(searched, ["lib/words/Cargo.toml"], "set `doctest = false` in `[lib]`");
}
