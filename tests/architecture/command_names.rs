//! Decisions match on `CommandKind` or `TaskName`. They never compare the name of a command or a task as text.

use super::{
    assert_none,
    source_scanner::{SourceFile, files, rust},
};
use regex_lite::Regex;
use std::collections::BTreeSet;

/// The files that declare the names.
const TABLES: [&str; 2] = ["registry/src/engine/command.rs", "registry/src/engine/scheduler/task_name.rs"];
/// The upgrade converts the names of an old format. Tests and benchmarks check what is stored.
const UNCHECKED: [&str; 3] = ["cluster/upgrade", "tests", "bench"];

/// An expression that yields a name.
const NAME: &str = r"(?:\.command|\bcommand_name|\b(?:command|kind|kind\(\))\.name\(\))(?:\.as_str\(\))?";
/// A literal of several words in a comparison or a pattern. After a single `=`, it declares a word of `words!`.
const COMPARED_LITERAL: &str = r#"(?:[=!]=|\|) "\w+_\w+"|"\w+_\w+" (?:[=!]=|\|)|[^=] "\w+_\w+" =>"#;

/// Finds comparisons of a name in two ways, because either side may be hidden in a variable.
struct Checker {
    /// A comparison of a [`NAME`] with any text.
    by_expression: Regex,
    /// A comparison of anything with a literal of several words. Single words, such as `hold`, have other meanings too.
    by_literal: Regex,
    names: BTreeSet<String>,
}

impl Checker {
    fn new() -> Checker {
        let comparisons = [
            format!(r#"{NAME}\s*[=!]=\s*(?:"|[\w:]*\b[A-Z_]{{2,}}\b)"#),
            format!(r"{NAME}\s*\.(?:starts_with|ends_with|strip_prefix|strip_suffix)\("),
            // A search for what a user has typed is no decision about commands.
            format!(r#"{NAME}\s*\.contains\(""#),
            format!(r"\.contains\([&*\w.]*{NAME}\)"),
            format!(r#"(?:match |matches!\()\s*[&*\w.]*{NAME}\s*[{{,]\s*""#),
        ];

        let mut names = BTreeSet::new();
        for path in TABLES {
            let table = rust().iter().find(|source| source.path == path).expect(path);
            names.extend(table.code().split('"').skip(1).step_by(2).map(str::to_owned));
        }
        Checker {
            by_expression: Regex::new(&comparisons.join("|")).unwrap(),
            by_literal: Regex::new(COMPARED_LITERAL).unwrap(),
            names,
        }
    }

    /// Returns the text of each comparison.
    fn comparisons<'c>(&self, code: &'c str) -> Vec<&'c str> {
        let mut found = Vec::new();
        // The patterns are slow, and most statements need neither.
        for statement in code.split(';') {
            if statement.contains("command") || statement.contains(".name()") {
                found.extend(self.by_expression.find_iter(statement).map(|it| it.as_str()));
            }
            if self.has_name_literal(statement) {
                let literals = self.by_literal.find_iter(statement).map(|it| it.as_str());
                found.extend(literals.filter(|it| self.has_name_literal(it)));
            }
        }
        found
    }

    fn has_name_literal(&self, code: &str) -> bool {
        code.split('"').any(|text| self.names.contains(text))
    }
}

fn is_product(source: &SourceFile) -> bool {
    let is_test = source.path.contains("/tests/") || source.path.ends_with("tests.rs");
    !is_test && !UNCHECKED.iter().any(|folder| source.in_crate(folder))
}

#[test]
fn no_decision_compares_a_name_as_text() {
    let checker = Checker::new();
    let templates = files(".html");
    let mut found = Vec::new();
    for source in rust().iter().chain(&templates).filter(|source| is_product(source)) {
        let code = source.code().split("#[cfg(test)]\nmod tests {").next().unwrap();
        found.extend(checker.comparisons(code).iter().map(|text| format!("{}: {text}", source.path)));
    }
    assert_none(&found, "match on CommandKind or TaskName");
}

#[test]
fn planted_comparisons_are_found() {
    let checker = Checker::new();
    for fault in [
        r#"&*row.command == "payment""#,
        r"&*row.command != sandbox::SAMPLE",
        r"command.name().starts_with(prefix)",
        "approval.command_name\n    .ends_with(\"_update\")",
        r#"entry.command.contains("transfer")"#,
        r"ROUTINE.contains(&&*row.command)",
        r#"matches!(&*row.command, "book" | "payment")"#,
        "match command.kind().name() {\n    \"reseal\" => true,",
        r#"verb == "domain_create""#,
        r#"match task { "auto_delete" => true }"#,
    ] {
        assert!(!checker.comparisons(fault).is_empty(), "{fault}");
    }
}

#[test]
fn kinds_searches_and_other_words_are_not_reported() {
    let checker = Checker::new();
    for code in [
        "row.command_kind() == Some(CommandKind::DomainCreate)",
        "query.command == FeeCommand::Create",
        "row.command.contains(word.as_str())",
        "match &*change.command {\n    Command::DomainUpdate(_) => true,",
        r#"AutoRenew = "auto_renew" => "automatic renewal","#,
        r#"command_word == "hold" || key == "notice_days""#,
    ] {
        assert_eq!(checker.comparisons(code), [""; 0], "{code}");
    }
}
