//! Compares a sample in a guide with a command's output.
//!
//! A sample may leave out lines, and the end of a line after ` …`. Spacing and the values that vary are ignored.

use regex_lite::Regex;
use std::sync::LazyLock;

/// What varies between runs, and its replacement. They apply in this order.
const VARYING: [(&str, &str); 13] = [
    (r"\d{4}-\d\d-\d\dT[0-9:.]+Z|\bnever\b", "TIME"),
    (r"\b[0-9a-f]{16,}\b", "ID"),
    (r"(127\.0\.0\.1|192\.0\.2\.\d+):\d+", "ADDRESS"),
    (r"--plan [0-9a-f]{4}-[0-9a-f]{4}\b", "--plan ID"),
    // A DS record, and a key's tag.
    (r"\b\d+ 13 2 [0-9A-F]{64}\b", "TAG 13 2 DIGEST"),
    (r"^\d+ (KSK|ZSK) ", "TAG ${1} "),
    // `cluster upgrade` has the feature level after the version.
    (r"\b\d+\.\d+\.\d+( \d+$)?", "VERSION"),
    (r"\b[0-9.]+ (ms|s|MiB)\b", "#"),
    (r"\b(entry|term|[Ll]evel|by node|writes:|failed:|events:|changes:|reviewed|changed|left) \d+", "${1} #"),
    (r"node \d+ leads", "node # leads"),
    // A row of `cluster status` keeps its node, and loses the leader's star.
    (r"^(\d+)\*? voter ", "voter-${1} "),
    // The demonstration's domains depend on the weekday.
    (r"\S+\.(demo|town|stadt)\b", "DOMAIN"),
    // An invoice number.
    (r"\d{4}-(\d{6})\b", "YEAR-${1}"),
];

static MASKS: LazyLock<[(Regex, &str); 13]> =
    LazyLock::new(|| VARYING.map(|(pattern, mask)| (Regex::new(pattern).unwrap(), mask)));

fn mask(line: &str) -> String {
    let mut text = line.split_whitespace().collect::<Vec<_>>().join(" ");
    for (pattern, replacement) in MASKS.iter() {
        text = pattern.replace_all(&text, *replacement).into_owned();
    }
    if !text.contains("TIME") && !text.starts_with("voter-") {
        return text;
    }
    // These rows have log positions, serials and counters, or a dash for an unknown one.
    let is_figure = |word: &str| word == "-" || word.bytes().all(|byte| byte.is_ascii_digit());
    let words: Vec<&str> = text.split(' ').map(|word| if is_figure(word) { "#" } else { word }).collect();
    words.join(" ")
}

/// Returns the first line of the sample that the output lacks, or has in another order.
pub fn missing_line(sample: &[String], output: &str) -> Option<String> {
    let mut printed = output.lines().map(mask);
    for line in sample.iter().filter(|line| !line.trim().is_empty()) {
        let shown = mask(line);
        let is_found = match shown.strip_suffix(" …") {
            Some(start) => printed.any(|real| real.starts_with(start)),
            None => printed.any(|real| real == shown),
        };
        if !is_found {
            return Some(line.clone());
        }
    }
    None
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_wrong_sample_is_found() {
    let output = "cluster example (cf341eaa2d4c1ca537d594465a32f6c6): node 1 leads in term 5\n\n\
                  1*  voter  0.6.0  yes  2026-12-31T02:47:06.834Z  1906  serving  0 s\n\
                  2   voter  -      no   -                         1905  silent   -\n\
                  Current voters without it: 1. Needed: 2.\n";
    let missing = |sample: &str| missing_line(&Vec::from_iter(sample.lines().map(str::to_owned)), output);

    let other_run = "cluster example (92f041aa1011f6361406220db04351b6): node 3 leads in term 12\n\
                     1 voter 0.7.0 yes 2027-03-01T12:00:00.000Z 7 serving 1 s\n\n\
                     Current voters without it: 1. …";
    assert_eq!(missing(other_run), None);

    for wrong in [
        "2 voter - no - 1905 serving -",
        "3 voter - no - 1905 silent -",
        "Current voters without it: 2. Needed: 2.",
        "Current voters without it: 1.",
        "Current voters without it: 2. …",
    ] {
        assert_eq!(missing(wrong).as_deref(), Some(wrong));
    }
    let silent = "2 voter - no - 1905 silent -";
    assert_eq!(missing(silent), None);
    let wrong_order = format!("Current voters without it: 1. Needed: 2.\n{silent}");
    assert_eq!(missing(&wrong_order).as_deref(), Some(silent));
}
