//! The results of a run: one finding for each test.

use serde::Serialize;
use std::{collections::BTreeMap, fmt};

/// The result of one test.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Verdict {
    Passed,
    /// ICANN gives a warning, but the test passes.
    Warning,
    Failed,
    Skipped,
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Verdict::Passed => "passed",
            Verdict::Warning => "WARNING",
            Verdict::Failed => "FAILED",
            Verdict::Skipped => "SKIPPED",
        })
    }
}

/// A frame that was sent, and the response.
#[derive(Clone, Debug, Serialize)]
pub struct Exchange {
    pub registrar: String,
    pub server: String,
    pub command: String,
    pub answer: String,
}

/// One test with its result.
#[derive(Clone, Debug, Serialize)]
pub struct Finding {
    /// ICANN's name for the case, such as `epp-14`.
    pub case: &'static str,
    /// The TLD, or empty if the test is about the whole service.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub zone: String,
    /// The row of ICANN's sheet, or what was tested.
    pub what: String,
    pub verdict: Verdict,
    pub expected: String,
    pub received: String,
    /// ICANN's name for the error.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub error: String,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub exchanges: Vec<Exchange>,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct RstReport {
    pub findings: Vec<Finding>,
}

impl RstReport {
    pub fn count(&self, verdict: Verdict) -> usize {
        self.findings.iter().filter(|finding| finding.verdict == verdict).count()
    }

    /// Counts the findings of each case by verdict.
    pub fn cases(&self) -> BTreeMap<&'static str, BTreeMap<Verdict, usize>> {
        let mut cases: BTreeMap<&'static str, BTreeMap<Verdict, usize>> = BTreeMap::new();
        for finding in &self.findings {
            *cases.entry(finding.case).or_default().entry(finding.verdict).or_default() += 1;
        }
        cases
    }
}

/// Why a test did not pass.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    pub error: String,
    pub expected: String,
    pub received: String,
}

impl Failure {
    pub fn new(error: &str, expected: impl Into<String>, received: impl Into<String>) -> Failure {
        Failure { error: error.to_owned(), expected: expected.into(), received: received.into() }
    }
}

pub type TestResult = Result<(), Failure>;
