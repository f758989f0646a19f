//! Checks that no test passes by luck or by skipping itself, depends on the machine's speed, or waits for ever.

use super::{
    assert_none,
    source_scanner::{SourceFile, root, rust},
};
use regex_lite::Regex;
use std::{
    env, fs,
    io::Write,
    process::{Command, Stdio},
    sync::LazyLock,
};

/// Files whose loops wait without a bound on purpose, by the end of their path, with the reason.
const UNBOUNDED_WAITS: [(&str, &str); 3] = [
    ("/deadline_stream.rs", "a server sends until the client hangs up"),
    ("/escrow_agent.rs", "a mock stalls until the test lets it go on"),
    ("/fault_proxy.rs", "a proxy holds a connection until the test lets it go on"),
];

#[test]
fn the_runner_passes_the_seed_and_retries_nothing() {
    assert!(env::var_os("PROPTEST_RNG_SEED").is_some(), "without it, proptest draws a new seed in each run");
    let runner = fs::read_to_string(root().join(".config/nextest.toml")).unwrap();
    assert!(!runner.contains("retries"), "fix the cause of a failure instead");
}

#[test]
fn outside_data_is_found_in_one_place() {
    let sources = rust().iter().filter(|source| !source.in_crate("lib/test-support"));
    let found: Vec<_> = sources
        .filter(|source| source.code().contains("../shared"))
        .map(|source| source.path.clone())
        .collect();
    assert_none(&found, "use test_support::shared");
}

/// Whether a list in `tests/expected-skips` accepts this output of a test.
fn is_expected(list: &str, output: &str) -> bool {
    let mut command = Command::new(root().join("tests/scripts/check-skips"));
    command.arg(root().join("tests/expected-skips").join(list));
    let mut check = command.stdin(Stdio::piped()).stdout(Stdio::null()).spawn().unwrap();
    writeln!(check.stdin.take().unwrap(), "{output}").unwrap();
    check.wait().unwrap().success()
}

#[test]
fn a_skip_fails_unless_the_list_expects_it() {
    let no_release = "SKIPPED: 0.9.0 is not built; run tests/scripts/build-old-version 0.9.0\tsome_test";
    let no_root = "SKIPPED: a full disk: this user may not mount a file system";
    for list in ["ci-run.txt", "github-ci.txt"] {
        assert!(is_expected(list, no_release), "{list}");
        assert!(!is_expected(list, &format!("{no_release}\n{no_root}")), "{list}");
    }

    assert!(is_expected("github-release.txt", "all passed"));
    assert!(!is_expected("github-release.txt", no_release));
}

/// Returns the code of the tests in a file that run in real time. All other lines are empty.
fn real_time_tests(source: &SourceFile) -> Vec<&str> {
    if source.path.contains("/tests/sim/") {
        return Vec::new();
    }

    let mut is_test = source.path.split('/').any(|part| part == "tests" || part.ends_with("tests.rs"));
    // The line that ends the current test, if its clock is paused.
    let mut end_of_pause = None;
    let mut lines = Vec::new();
    for line in source.code().lines() {
        is_test |= line.ends_with("mod tests {");
        if line.contains("start_paused = true") {
            end_of_pause = Some(format!("{}}}", indentation(line)));
        }
        lines.push(if is_test && end_of_pause.is_none() { line } else { "" });
        end_of_pause.take_if(|end| end.as_str() == line);
    }
    lines
}

fn indentation(line: &str) -> &str {
    &line[..line.len() - line.trim_start().len()]
}

/// Returns the lines that limit a measured time, or that demand success within less than 30 s.
fn stopwatches(source: &SourceFile) -> Vec<usize> {
    static MEASUREMENT: LazyLock<Regex> = LazyLock::new(|| Regex::new(r"(\w+) = .*\.elapsed\(\)").unwrap());
    static UPPER_BOUND: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r"(\w+)(\(\))?(\.as_\w+\(\))? <=? ").unwrap());
    static SHORT_TIMEOUT: LazyLock<Regex> = LazyLock::new(|| {
        Regex::new(r"timeout\(Duration::from_(millis\(\d+|secs\([12]?\d)\),.*\.await\.(unwrap|expect)\(")
            .unwrap()
    });

    let lines = real_time_tests(source);
    let mut times = vec!["elapsed"];
    let mut found = Vec::new();
    for (number, line) in (1..).zip(lines) {
        if line.contains(".elapsed()")
            && let Some(measurement) = MEASUREMENT.captures(line)
        {
            times.push(measurement.get(1).unwrap().as_str());
        }

        // The searches for plain text spare most lines the slow ones.
        let limits_time =
            line.contains(" <") && UPPER_BOUND.captures_iter(line).any(|bound| times.contains(&&bound[1]));
        let has_short_timeout = line.contains("timeout(") && SHORT_TIMEOUT.is_match(line);
        if limits_time || has_short_timeout {
            found.push(number);
        }
    }
    found
}

#[test]
fn no_test_has_a_stopwatch() {
    let mut found = Vec::new();
    for source in rust() {
        found.extend(stopwatches(source).iter().map(|line| format!("{}:{line}", source.path)));
    }
    assert_none(&found, "assert a reason or a count, pause the clock, or wait with test_support::Deadline");
}

#[test]
fn a_planted_stopwatch_is_found() {
    let code = "fn a() {
    assert!(began.elapsed() < LIMIT);
    assert!(began.elapsed().as_millis() <= 100);
    let took = began.elapsed();
    assert!(took >= LIMIT && count < 3);
    assert!(took < LIMIT);
    timeout(Duration::from_secs(5), call()).await.unwrap();
    timeout(Duration::from_secs(60), call()).await.unwrap();
    assert!(timeout(Duration::from_millis(1), call()).await.is_err());
}";
    let found = |path: &str, code: &str| stopwatches(&SourceFile::new(path.into(), code.into()));
    assert_eq!(found("a/tests/b.rs", code), [2, 3, 6, 7]);
    assert_eq!(found("a/src/b.rs", &format!("{code}\nmod tests {{\n{code}")), [13, 14, 17, 18]);

    let first_is_paused = format!("#[tokio::test(start_paused = true)]\n{code}\n{code}");
    assert_eq!(found("a/tests/b.rs", &first_is_paused), [13, 14, 17, 18]);
}

/// Returns the first lines of the loops that only pause, and whose condition doesn't look at the clock. Whether a loop
/// that does more will end can't be told from its text.
fn unbounded_waits(source: &SourceFile) -> Vec<usize> {
    let lines = real_time_tests(source);
    let mut found = Vec::new();
    for (at, window) in lines.windows(3).enumerate() {
        let is_pause = window[1].contains("sleep(") || window[1].contains("yield_now(");
        if !is_pause || !window[0].ends_with('{') || window[2].trim() != "}" {
            continue;
        }

        // As rustfmt formats it, a long condition goes on further in, and leaves the brace a line of its own.
        let is_first = |line: &&str| indentation(line) == indentation(window[2]) && line.trim() != "{";
        let Some(first) = lines[..=at].iter().rposition(is_first) else { continue };
        let head = lines[first..=at].concat();
        if head.trim_start().starts_with("while ") && !head.contains("Instant::now()") {
            found.push(first + 1);
        }
    }
    found
}

#[test]
fn no_test_waits_without_a_bound() {
    let mut found = Vec::new();
    for source in rust() {
        if !UNBOUNDED_WAITS.iter().any(|(end, _)| source.path.ends_with(end)) {
            found.extend(unbounded_waits(source).iter().map(|line| format!("{}:{line}", source.path)));
        }
    }
    assert_none(&found, "use wait_until!, or test_support::Deadline");
}

#[test]
fn a_planted_wait_without_a_bound_is_found() {
    let code = "while !is_full() {
    thread::sleep(PAUSE);
}
while log
    .is_empty()
{
    yield_now().await;
}
while !is_full() {
    deadline.check(AWAITED);
    thread::sleep(PAUSE);
}
while !is_full() && Instant::now() < until {
    thread::sleep(PAUSE);
}
if is_full() {
    thread::sleep(PAUSE);
}";
    assert_eq!(unbounded_waits(&SourceFile::new("a/tests/b.rs".into(), code.into())), [1, 4]);
}
