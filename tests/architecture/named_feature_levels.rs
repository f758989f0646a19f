//! Product code asks for a `Feature`, and never compares a feature level with a number.

use super::{assert_none, source_scanner::rust};
use regex_lite::Regex;

/// Code that is only for tests and measurements.
const NOT_PRODUCT: [&str; 3] = ["admin-cli/src/tests", "bench", "tests"];

fn bare_level_pattern() -> Regex {
    let level = r"(?:\b(?:\w+_)?level\b(?:\(\))?|\b(?:feature_level::current|readable|level_of)\((?:[^()]|\([^()]*\))*\)\??)";
    let compared = r"\s+(?:[<>]=?|[=!]=)\s+";
    let forms = [
        format!(r"{level}{compared}\d"),
        format!(r"\b\d+{compared}[\w.:*]*{level}"),
        format!(r"\bmatch [\w.:*]*{level} \{{(?:[^{{}}]*,)?\s*[.=]*\d[\d.=| ]*=>"),
        format!(r"\bmatches!\([\w.:*]*{level},\s*[.=]*\d"),
        r"\b(?:require_level\(|is_on_at\(|LevelNeeded \{\s*needed: )\d".to_owned(),
        r"\bconst \w*LEVEL: u\d+ = \d".to_owned(),
    ];
    Regex::new(&forms.join("|")).expect("a valid pattern")
}

#[test]
fn no_feature_level_is_compared_with_a_number() {
    let pattern = bare_level_pattern();
    let mut found = Vec::new();
    for source in rust() {
        if !source.path.contains("/src/") || NOT_PRODUCT.iter().any(|folder| source.in_crate(folder)) {
            continue;
        }
        let code = source.code();
        let product = code.split("\nmod tests {").next().unwrap_or_default();
        if product.contains("level") || product.contains("Level") || product.contains("LEVEL") {
            found
                .extend(pattern.find_iter(product).map(|bare| format!("{}: {}", source.path, bare.as_str())));
        }
    }
    assert_none(&found, "declare the change in registry/src/engine/feature.rs, and use Feature::is_on");
}

#[test]
fn planted_comparisons_are_found() {
    let pattern = bare_level_pattern();
    for planted in [
        "if feature_level::current(ctx)? >= 3 {",
        "feature_level::current(&self.store().view())?\n    < 3",
        "cltrid.filter(|_| status.level == 4)",
        "2 <= feature_level::current(db)?",
        "match level {\n    _ if is_empty => a,\n    3.. => b,",
        "matches!(level, ..=2)",
        "codec::require_level(3)",
        "Refusal::LevelNeeded { needed: 3, level }",
        "const LEVEL: u8 = 3;",
    ] {
        assert!(pattern.is_match(planted), "{planted}");
    }
    for allowed in ["Feature::StatusCauses.is_on_at(level)", "level > readable()", "storage::Since::<3>"] {
        assert!(!pattern.is_match(allowed), "{allowed}");
    }
}
