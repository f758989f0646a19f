//! Errors in product code are types, not texts.

use super::{assert_none, source_scanner::rust};

/// Code that is only for tests and measurements.
const NOT_PRODUCT: [&str; 3] = ["admin-cli/src/tests", "bench", "tests"];
/// Files that may have a text as an error, with the reason.
const EXCEPTIONS: [(&str, &str); 1] =
    [("node/src/cli/dev.rs", "value parsers, whose errors only clap sees and prints")];

/// The lines, counted from 1, on which a `Result` with a text as its error begins.
fn text_errors(code: &str) -> Vec<usize> {
    let has_text_error = |arguments: &str| {
        let mut depth = 1;
        let mut previous = ' ';
        let end = arguments.find(|c| {
            depth += i32::from(c == '<') - i32::from(c == '>' && previous != '-');
            previous = c;
            depth == 0
        });
        let arguments: String = arguments[..end.unwrap_or(0)].split_whitespace().collect();
        [",String", ",&str", ",&'staticstr"]
            .iter()
            .any(|text| arguments.trim_end_matches(',').ends_with(text))
    };
    let results = code.match_indices("Result<").filter(|(at, word)| has_text_error(&code[at + word.len()..]));
    results.map(|(at, _)| code[..at].matches('\n').count() + 1).collect()
}

#[test]
fn no_result_has_a_text_as_its_error() {
    let mut found = Vec::new();
    let mut excused = 0;
    for source in rust() {
        if !source.path.contains("/src/") || NOT_PRODUCT.iter().any(|folder| source.in_crate(folder)) {
            continue;
        }
        let lines = text_errors(source.code().split("\nmod tests {").next().unwrap_or_default());
        if EXCEPTIONS.iter().any(|(path, _)| *path == source.path) {
            excused += usize::from(!lines.is_empty());
        } else {
            found.extend(lines.iter().map(|line| format!("{}:{line}", source.path)));
        }
    }
    assert_none(&found, "give these an error type, for example an enum that derives thiserror::Error");
    assert_eq!(excused, EXCEPTIONS.len(), "an exception is no longer needed");
}

#[test]
fn text_errors_are_found_in_any_layout() {
    let code = "Result<Vec<u8>, String>\nResult<BTreeMap<u64, String>, Error>\nResult<(u64, String), Error>\n\
                io::Result<String>\nResult<Result<fn() -> u8, &'static str>, Error>\nResult<\n    (),\n    String,\n>";
    assert_eq!(text_errors(code), [1, 5, 6]);
}
