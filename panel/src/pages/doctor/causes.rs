//! Groups findings by their cause, for display. Each finding keeps its ID, its message and its own acceptance.

use operations::doctor::DoctorFinding;
use registry::Timestamp;
use std::collections::BTreeMap;

/// Findings have one cause if their state is the same, and their messages differ only in subjects and dates. They can be
/// from several checks, as when a missing resolver stops two. The groups are in the order of their first findings.
pub fn group<'f>(findings: &[&'f DoctorFinding]) -> Vec<Vec<&'f DoctorFinding>> {
    let mut groups: Vec<Vec<&'f DoctorFinding>> = Vec::new();
    let mut positions = BTreeMap::new();
    for &finding in findings {
        let cause = (finding.group.as_str(), finding.state(), general_message(finding));
        let position = *positions.entry(cause).or_insert(groups.len());
        if position == groups.len() {
            groups.push(Vec::new());
        }
        groups[position].push(finding);
    }
    groups
}

/// The ids of the message's templates, and those of their values that are no subject and no date.
fn general_message(finding: &DoctorFinding) -> String {
    // The message for the subject `node-1/epp` has the values `1` and `epp`, and that for `link-1-2` both numbers.
    let names_subject = |value: &str| {
        let is_number = value.parse::<u64>().is_ok();
        let separators: &[char] = if is_number { &['/', '-'] } else { &['/'] };
        finding.subject.split(separators).any(|part| part == value)
    };
    finding.message_text.render(&|id, mut values| {
        values.retain(|(_, value)| !names_subject(value) && Timestamp::parse(value).is_none());
        format!("{id} {values:?}")
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use operations::{
        doctor::{
            FindingStatus::{self, Failure, Unknown, Warning},
            FindingText,
        },
        text,
    };

    fn finding(id: &str, status: FindingStatus, message: FindingText) -> DoctorFinding {
        let (check, subject) = id.split_once(':').unwrap();
        DoctorFinding {
            id: id.into(),
            check: check.into(),
            group: "data".into(),
            subject: subject.into(),
            status,
            message: message.english(),
            step: None,
            command: None,
            accepted: None,
            expected: false,
            message_text: message,
            step_text: None,
            form: None,
        }
    }

    #[test]
    fn only_subjects_and_dates_may_differ_within_a_cause() {
        let unchecked = |what: &str| text!("was-not-checked", what, reason = "no resolver");
        let broken = |service: &str, id: u64| {
            text!("not-work", what = text!("certificate-node", service, id), reason = "expired")
        };
        let unread = |handle: &str, value: &str| text!("unread-poll-messages-oldest", handle, value);
        let findings = [
            finding("serials:one", Failure, text!("zone-not-published", zone = "one")),
            finding("serials:two", Failure, text!("no-name-server-may", zone = "two")),
            finding("serials:co.one", Failure, text!("zone-not-published", zone = "co.one")),
            finding("escrow:one", Warning, text!("no-deposit-domains", zone = "one")),
            finding("escrow:two", Failure, text!("no-deposit-domains", zone = "two")),
            finding("delegation:one", Unknown, unchecked("one")),
            finding("validation:two", Unknown, unchecked("two")),
            finding("certificates:node-1/epp", Failure, broken("epp", 1)),
            finding("certificates:node-2/rdap", Failure, broken("rdap", 2)),
            finding("poll:alpha", Warning, unread("alpha", "2026-01-05")),
            finding("poll:beta", Warning, unread("beta", "2026-02-17")),
            finding("nodes:cut-1-2", Warning, text!("node-cant-reach-node", from = 1, to = 2)),
            finding("nodes:cut-3-2", Warning, text!("node-cant-reach-node", from = 3, to = 2)),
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
