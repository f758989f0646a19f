//! Decides from one node's runs of the checks when a failure has begun, and when it is over.

use super::{DoctorReport, FindingStatus};
use registry::cluster::failures::{CheckFailure, FailureNotify};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::{Duration, Instant},
};

/// How often the node that notifies staff runs the checks.
const WATCH_EVERY: Duration = Duration::from_secs(2 * 60);
/// A shorter failure may be a restart or a drill.
const BEGINS_AFTER: Duration = Duration::from_secs(5 * 60);
/// A failure that returns sooner is still the same one.
const ENDS_AFTER: Duration = Duration::from_secs(15 * 60);

struct Failing {
    since: Instant,
    message: String,
}

pub struct FailureWatch {
    /// Divides all times: 1, except in tests.
    speedup: u32,
    /// By id.
    failing: BTreeMap<String, Failing>,
    /// The failures that staff know of, and since when their checks have passed.
    passing: BTreeMap<String, Instant>,
}

impl FailureWatch {
    pub fn new(speedup: u32) -> FailureWatch {
        FailureWatch { speedup, failing: BTreeMap::new(), passing: BTreeMap::new() }
    }

    /// The pause before the next run, on the node that notifies staff.
    pub fn pause(&self) -> Duration {
        WATCH_EVERY / self.speedup
    }

    /// Takes the result of a run, and the failures that staff know of. `None`: there is nothing to tell them.
    ///
    /// The findings of one cause come and go at slightly different times. So the first that is due takes the others
    /// along, and staff get one mail.
    pub fn observe(
        &mut self,
        report: &DoctorReport,
        notified: &BTreeSet<String>,
        now: Instant,
    ) -> Option<FailureNotify> {
        let begun = self.begun(report, notified, now);
        let ended = self.ended(report, notified, now);
        if begun.is_empty() && ended.is_empty() {
            return None;
        }
        Some(FailureNotify { begun, ended })
    }

    fn begun(
        &mut self,
        report: &DoctorReport,
        notified: &BTreeSet<String>,
        now: Instant,
    ) -> Vec<CheckFailure> {
        let earlier = std::mem::take(&mut self.failing);
        let mut is_due = false;
        for finding in report.findings.iter().filter(|finding| finding.needs_attention()) {
            let id = &finding.id;
            let failing = match (finding.status, earlier.get(id)) {
                (FindingStatus::Failure, known) => {
                    let since = known.map_or(now, |it| it.since);
                    is_due |= !notified.contains(id) && now - since >= BEGINS_AFTER / self.speedup;
                    Failing { since, message: finding.message.clone() }
                }
                // What is broken often lets some of its checks time out.
                (FindingStatus::Unknown, Some(known)) => {
                    Failing { since: known.since, message: known.message.clone() }
                }
                _ => continue,
            };
            self.failing.insert(id.clone(), failing);
        }
        if !is_due {
            return Vec::new();
        }

        let new = self.failing.iter().filter(|(id, _)| !notified.contains(*id));
        new.map(|(id, failing)| CheckFailure { id: id.clone(), message: failing.message.clone() }).collect()
    }

    fn ended(&mut self, report: &DoctorReport, notified: &BTreeSet<String>, now: Instant) -> Vec<String> {
        let earlier = std::mem::take(&mut self.passing);
        for id in notified {
            if !self.failing.contains_key(id) && !report.is_unchecked(id) {
                self.passing.insert(id.clone(), earlier.get(id).copied().unwrap_or(now));
            }
        }

        if self.passing.values().any(|since| now - *since >= ENDS_AFTER / self.speedup) {
            return self.passing.keys().cloned().collect();
        }
        Vec::new()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        doctor::{
            DoctorCheck::{Backup, Certificates, Nodes},
            DoctorFinding, FindingAcceptance, TextValue,
        },
        values::DateTime,
    };
    use registry::Timestamp;

    const MINUTE: u64 = 60;

    fn report(findings: Vec<DoctorFinding>) -> DoctorReport {
        DoctorReport { node: 1, checked: DateTime(Timestamp(0)), findings, unreported: Vec::new() }
    }

    /// Node 3 is down if `is_down`.
    fn outage(is_down: bool) -> DoctorReport {
        if !is_down {
            return report(Vec::new());
        }
        DoctorReport { unreported: vec![3], ..report(vec![Nodes.failure("node-3", "silent".to_text())]) }
    }

    /// Runs the checks for three hours at their real intervals, from second `first` on. Each run takes 15 s. Returns the
    /// mails with their seconds. Another node leads from `handover` on, and has seen nothing before.
    fn simulate(first: u64, handover: u64, report_at: impl Fn(u64) -> DoctorReport) -> Vec<(u64, String)> {
        let start = Instant::now();
        let mut watches = [FailureWatch::new(1), FailureWatch::new(1)];
        let mut notified = BTreeSet::new();
        let mut mails = Vec::new();
        for second in (first..180 * MINUTE).step_by(watches[0].pause().as_secs() as usize + 15) {
            let watch = &mut watches[usize::from(second >= handover)];
            let now = start + Duration::from_secs(second);
            let Some(FailureNotify { begun, ended }) = watch.observe(&report_at(second), &notified, now)
            else {
                continue;
            };

            let begun = Vec::from_iter(begun.into_iter().map(|failure| failure.id));
            for (word, ids) in [("begun", &begun), ("ended", &ended)] {
                if !ids.is_empty() {
                    mails.push((second, format!("{word} {}", ids.join(" "))));
                }
            }
            notified.extend(begun);
            notified.retain(|id| !ended.contains(id));
        }
        mails
    }

    fn mails(report_at: impl Fn(u64) -> DoctorReport) -> Vec<String> {
        simulate(0, u64::MAX, report_at).into_iter().map(|(_, mail)| mail).collect()
    }

    #[test]
    fn a_dead_node_gives_one_mail_in_time_and_one_at_its_end_whoever_leads() {
        // A new leader's first run can be five minutes away.
        for first in (0..=5 * MINUTE).step_by(10) {
            for handover in [20 * MINUTE, 70 * MINUTE, u64::MAX] {
                let sent = simulate(first, handover, |second| outage(second < 60 * MINUTE));
                let [(begun_at, begun), (_, ended)] = &sent[..] else { panic!("{sent:?}") };
                assert_eq!([begun, ended], ["begun nodes:node-3", "ended nodes:node-3"]);
                assert!(*begun_at < 15 * MINUTE, "{sent:?}");
            }
        }
    }

    #[test]
    fn a_broken_backup_location_gives_one_mail_in_time_although_voters_notice_it_in_turn() {
        for first in 0..135 {
            // Each waits a minute for an upload, and two of them reuse an observation for 270 s more.
            let sent = simulate(first, u64::MAX, |second| {
                let mut findings = Vec::new();
                for (node, noticed) in [("node-1", 60), ("node-2", 330), ("node-3", 330)] {
                    if second >= noticed {
                        findings.push(Backup.failure(node, format!("error {second}").to_text()));
                    }
                }
                report(findings)
            });
            let [(at, mail)] = &sent[..] else { panic!("{sent:?}") };
            assert_eq!(mail, "begun backup:node-1 backup:node-2 backup:node-3");
            assert!(*at + 270 < 15 * MINUTE, "even if the first is late too: {sent:?}");
        }
    }

    #[test]
    fn restarts_in_turn_a_drain_and_an_accepted_failure_give_no_mail() {
        for first in 0..135 {
            let restarts = |second: u64| {
                let node = format!("node-{}", second / (5 * MINUTE) % 3);
                report(vec![
                    Nodes.failure(&node, "silent".to_text()),
                    Nodes.warning("node-4", "drained".to_text()),
                ])
            };
            assert!(simulate(first, u64::MAX, restarts).is_empty());
        }

        let accepted =
            FindingAcceptance { by: "ada".into(), at: DateTime(Timestamp(0)), reason: "planned".into() };
        let finding =
            DoctorFinding { accepted: Some(accepted), ..Nodes.failure("node-3", "silent".to_text()) };
        assert!(mails(|_| report(vec![finding.clone()])).is_empty());
    }

    #[test]
    fn a_failure_that_flaps_stays_one() {
        let flapping = |second: u64| outage(second < 120 * MINUTE && second % (20 * MINUTE) < 10 * MINUTE);
        assert_eq!(mails(flapping), ["begun nodes:node-3", "ended nodes:node-3"]);
    }

    #[test]
    fn a_lasting_failure_hides_no_other_of_its_check() {
        let sent = mails(|second| {
            let mut findings = vec![Backup.failure("same-disk", "one disk".to_text())];
            if second > 60 * MINUTE {
                findings.push(Backup.failure("node-1", "unreadable".to_text()));
            }
            report(findings)
        });
        assert_eq!(sent, ["begun backup:same-disk", "begun backup:node-1"]);
    }

    #[test]
    fn a_failure_that_could_not_be_checked_is_not_over() {
        let sent = mails(|second| {
            if (30 * MINUTE..90 * MINUTE).contains(&second) {
                return outage(true);
            }
            report(vec![Certificates.failure("node-3/epp", "expired".to_text())])
        });
        assert_eq!(sent, ["begun certificates:node-3/epp", "begun nodes:node-3", "ended nodes:node-3"]);

        // Every second run times out.
        let status =
            |second: u64| [FindingStatus::Failure, FindingStatus::Unknown][(second / 135 % 2) as usize];
        assert_eq!(
            mails(|second| report(vec![Backup.finding(status(second), "node-1", "".to_text())])),
            ["begun backup:node-1"]
        );
    }
}
