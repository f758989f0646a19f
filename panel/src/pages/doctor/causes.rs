//! Groups findings by their cause, for display. Each finding keeps its ID, its message and its own acceptance.

use operations::DoctorFinding;
use std::collections::BTreeMap;

/// Findings have one cause if their state is the same, and their messages differ only in subjects and dates. They can be
/// from several checks, as when a missing resolver stops two. The groups are in the order of their first findings.
pub fn group<'f>(findings: &[&'f DoctorFinding]) -> Vec<Vec<&'f DoctorFinding>> {
    let mut groups: Vec<Vec<&'f DoctorFinding>> = Vec::new();
    let mut positions = BTreeMap::new();
    for &finding in findings {
        let cause = (finding.group.as_str(), finding.state(), general_words(finding));
        let position = *positions.entry(cause).or_insert(groups.len());
        if position == groups.len() {
            groups.push(Vec::new());
        }
        groups[position].push(finding);
    }
    groups
}

fn general_words(finding: &DoctorFinding) -> Vec<&str> {
    // The message for the subject `node-1/epp` has the words `1` and `epp`, and that for `link-1-2` both numbers.
    let names_subject = |word: &str| {
        let is_number = word.parse::<u64>().is_ok();
        let separators: &[char] = if is_number { &['/', '-'] } else { &['/'] };
        finding.subject.split(separators).any(|part| part == word)
    };
    let words = finding.message.split_whitespace().map(|word| word.trim_end_matches(['.', ',', ':', ';']));
    words.filter(|word| !names_subject(word) && !is_date(word)).collect()
}

/// Also true for a date with a time.
fn is_date(word: &str) -> bool {
    word.split_once('-').is_some_and(|(year, _)| year.len() == 4 && year.parse::<u16>().is_ok())
}

#[cfg(test)]
mod tests {
    use super::*;
    use operations::FindingStatus::{self, Failure, Unknown, Warning};

    fn finding(id: &str, status: FindingStatus, message: &str) -> DoctorFinding {
        let (check, subject) = id.split_once(':').unwrap();
        DoctorFinding {
            id: id.into(),
            check: check.into(),
            group: "data".into(),
            subject: subject.into(),
            status,
            message: message.into(),
            step: None,
            command: None,
            accepted: None,
            expected: false,
        }
    }

    #[test]
    fn only_subjects_and_dates_may_differ_within_a_cause() {
        let findings = [
            finding("serials:one", Failure, "The zone one is not published."),
            finding("serials:two", Failure, "No name server may transfer two."),
            finding("serials:co.one", Failure, "The zone co.one is not published."),
            finding("escrow:one", Warning, "No deposit has the domains of one."),
            finding("escrow:two", Failure, "No deposit has the domains of two."),
            finding("delegation:one", Unknown, "one was not checked: no resolver."),
            finding("validation:two", Unknown, "two was not checked: no resolver."),
            finding("certificates:node-1/epp", Failure, "The epp certificate of node 1 does not work."),
            finding("certificates:node-2/rdap", Failure, "The rdap certificate of node 2 does not work."),
            finding("poll:alpha", Warning, "alpha has unread poll messages, the oldest from 2026-01-05."),
            finding("poll:beta", Warning, "beta has unread poll messages, the oldest from 2026-02-17."),
            finding("nodes:cut-1-2", Warning, "Node 1 gets no answers from node 2."),
            finding("nodes:cut-3-2", Warning, "Node 3 gets no answers from node 2."),
        ];

        let mut rows = Vec::new();
        for cause in group(&Vec::from_iter(&findings)) {
            let ids: Vec<&str> = cause.iter().map(|it| it.id.as_str()).collect();
            rows.push(ids.join(" "));
        }
        assert_eq!(
            rows,
            [
                "serials:one serials:co.one",
                "serials:two",
                "escrow:one",
                "escrow:two",
                "delegation:one validation:two",
                "certificates:node-1/epp certificates:node-2/rdap",
                "poll:alpha poll:beta",
                "nodes:cut-1-2 nodes:cut-3-2",
            ]
        );
    }
}
