//! The code that answers anonymous queries reads only public rows, so an edge can run it. A public state also refuses
//! any other read, but only on the paths that a test takes.

use super::{
    assert_none,
    source_scanner::{SourceFile, root, rust},
};
use regex_lite::Regex;
use std::{collections::BTreeSet, fs};

const PROTOCOLS: [&str; 3] = ["protocols/das/src", "protocols/rdap/src", "protocols/whois/src"];
/// It answers only those who have a token, and only at voters.
const AUTHENTICATED: &str = "protocols/rdap/src/disclosure.rs";
/// The beginnings of the names of such files in `registry/src/view`.
const VIEWS: [&str; 3] = ["public_", "das_", "drop_list"];

/// What runs rules, or reads private rows for its caller.
const PRIVATE_READERS: &str = concat!(
    r"\b(?:find_effective|load_linked|by_handle|scheduler|draft|dry_run|indexes|restriction|launch|cases)\b",
    r"|\b(?:domain|host|contact|registrar|verification)::(?:by_\w+|all|info|is_\w+|drop_fee)\b",
);

fn read(path: &str) -> String {
    fs::read_to_string(root().join(path)).unwrap()
}

fn captures(pattern: &str, text: &str) -> BTreeSet<String> {
    Regex::new(pattern).unwrap().captures_iter(text).map(|found| found[1].to_owned()).collect()
}

struct PrivateNames {
    tables: BTreeSet<String>,
    policy_keys: BTreeSet<String>,
}

impl PrivateNames {
    fn load() -> PrivateNames {
        let declarations = read("registry/src/engine/tables.rs");
        let tables = captures(r"pub const (\w+): (?:Table|Index)<", &declarations);
        // Storage declares two of them.
        let public_tables =
            captures(r"pub const (\w+):[^=]+=\s+(?:storage::|[^;]+\.public\(\);)", &declarations);
        let keys = captures(r"(?m)^    (\w+): .* = .*;$", &read("registry/src/tld/policy/mod.rs"));
        let public_keys = captures(r"\bpolicy\.(\w+)", &read("registry/src/public/settings.rs"));
        PrivateNames { tables: &tables - &public_tables, policy_keys: &keys - &public_keys }
    }

    fn used_in(&self, code: &str) -> Vec<String> {
        let product = code.split("#[cfg(test)]").next().unwrap_or_default();
        let tables = &captures(r"\b([A-Z][A-Z_]+)\b", product) & &self.tables;
        let keys = &captures(r"\bpolicy\.(\w+)", product) & &self.policy_keys;
        let readers = captures(&format!("({PRIVATE_READERS})"), product);
        tables.into_iter().chain(keys).chain(readers).collect()
    }
}

fn answers_anonymous_queries(source: &SourceFile) -> bool {
    match source.path.strip_prefix("registry/src/view/") {
        Some(file) => VIEWS.iter().any(|start| file.starts_with(start)),
        None => source.path != AUTHENTICATED && PROTOCOLS.iter().any(|folder| source.in_crate(folder)),
    }
}

#[test]
fn anonymous_queries_read_only_public_rows() {
    let private = PrivateNames::load();
    let mut found = Vec::new();
    for source in rust().iter().filter(|source| answers_anonymous_queries(source)) {
        found.extend(private.used_in(source.code()).iter().map(|name| format!("{}: {name}", source.path)));
    }
    assert_none(&found, "an edge has none of these; add what the answer needs to registry/src/public");
}

#[test]
fn a_private_table_key_and_reader_are_found() {
    let code = "db.get(&DOMAIN, name); db.get(&TLD, name); db.get(&LEVEL, &0); policy.price; policy.icann; \
                domain::by_name(db, name); public_registrar::by_id(db, id);";
    assert_eq!(PrivateNames::load().used_in(code), ["DOMAIN", "price", "domain::by_name"]);
}
