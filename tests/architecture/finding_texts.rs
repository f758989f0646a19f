//! Each `text!` names a template of `doctor` and exactly its variables, and each template is used.

use super::{
    assert_none,
    source_scanner::{root, rust},
};
use regex_lite::Regex;
use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
};

/// Its texts are patterns, which may leave variables out.
const PATTERNS: &str = "node/src/demo/expected_findings.rs";

/// The variables of each text whose id has this prefix.
fn templates(path: &str, prefix: &str) -> BTreeMap<String, BTreeSet<String>> {
    let variable = Regex::new(r"\{ \$(\w+) \}").unwrap();
    let mut all = BTreeMap::new();
    for line in fs::read_to_string(root().join(path)).unwrap().lines() {
        let Some((id, text)) = line.strip_prefix(prefix).and_then(|rest| rest.split_once(" = ")) else {
            continue;
        };
        all.insert(id.to_owned(), variable.captures_iter(text).map(|it| it[1].to_owned()).collect());
    }
    all
}

/// The names in `, id, what = f(a, b))`, up to the parenthesis that ends the call.
fn argument_names(rest: &str) -> BTreeSet<String> {
    let mut outermost = String::new();
    let mut depth = 0;
    let mut is_literal = false;
    for c in rest.replace("\\\"", "").chars() {
        match c {
            '"' => is_literal = !is_literal,
            _ if is_literal => {}
            '(' => depth += 1,
            ')' if depth == 0 => break,
            ')' => depth -= 1,
            _ if depth == 0 => outermost.push(c),
            _ => {}
        }
    }
    let names = outermost.split(',').filter_map(|argument| argument.split_whitespace().next());
    names.map(str::to_owned).collect()
}

#[test]
fn findings_agree_with_their_templates() {
    let known = templates("operations/lang/en/doctor-findings.ftl", "doctor-text-");
    let call = Regex::new(r#"\btext!\(\s*"([^"]*)""#).unwrap();
    let mut unused = BTreeSet::from_iter(known.keys().map(String::as_str));
    let mut found = Vec::new();

    let is_user = |path: &str| ["operations/src/", "node/src/"].iter().any(|it| path.starts_with(it));
    for source in rust().iter().filter(|source| is_user(&source.path)) {
        let code = source.code().split("#[cfg(test)]\nmod tests {").next().unwrap();
        if !code.contains("text!(") {
            continue;
        }
        for start in call.captures_iter(code) {
            let id = &start[1];
            let given = argument_names(&code[start.get(0).unwrap().end()..]);
            let is_pattern = source.path == PATTERNS;
            match known.get(id) {
                Some(wanted) if is_pattern && given.is_subset(wanted) => {}
                Some(wanted) if given == *wanted => {
                    unused.remove(id);
                }
                wanted => found.push(format!("{}: {id} gets {given:?}, but has {wanted:?}", source.path)),
            }
        }
    }
    found.extend(unused.iter().map(|id| format!("no check says {id}")));

    for (id, variables) in templates("panel/lang/en/doctor.ftl", "doctor-form-") {
        if !known.get(&id).is_some_and(|wanted| variables.is_subset(wanted)) {
            found.push(format!("doctor-form-{id} has no template with {variables:?}"));
        }
    }
    assert_none(&found, "findings and their templates agree");
}
