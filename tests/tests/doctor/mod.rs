//! For each check of `doctor`, a test breaks the thing, sees the finding, applies its remedy and sees it go.

mod cluster;
mod dns;
mod failure_mails;
mod gtld;
mod registry_data;

use crate::dnssec::servers::wait_for;
use operations::doctor::{DoctorFinding, DoctorReport, FindingStatus};
use tests::test_cluster::TestCluster;

fn doctor(registry: &TestCluster) -> Result<DoctorReport, String> {
    let (passed, output) = registry.try_admin(1, &["doctor", "--json"]);
    let mut report: DoctorReport = serde_json::from_str(&output).map_err(|_| output.clone())?;
    assert_eq!(passed, report.findings.iter().all(|finding| finding.state() != "failure"), "{output}");
    for finding in &report.findings {
        let has_remedy = finding.step.is_some() || finding.command.is_some();
        assert_eq!(has_remedy, finding.status != FindingStatus::Ok, "{finding:?}");
    }
    overlook_same_disk(&mut report.findings);
    Ok(report)
}

/// A test has only one disk. If the backups have no other finding, they count as `ok`.
fn overlook_same_disk(findings: &mut [DoctorFinding]) {
    let mut of_backups = Vec::from_iter(findings.iter_mut().filter(|finding| finding.check == "backup"));
    if let [only] = &mut of_backups[..]
        && only.subject == "same-disk"
    {
        only.id = "backup".into();
        only.status = FindingStatus::Ok;
        only.step = None;
    }
}

fn line(finding: &DoctorFinding) -> String {
    format!(
        "{} {}: {} {}\n",
        finding.state(),
        finding.id,
        finding.message,
        finding.step.as_deref().unwrap_or_default()
    )
}

/// Waits for a report with all these findings, each as `STATE ID` or `STATE ID: WORDS`. The state `no` says that it is
/// gone. Returns those that are there.
pub fn expect(registry: &TestCluster, expected: &[&str]) -> Vec<DoctorFinding> {
    println!("waiting for {expected:?}");
    wait_for(|| {
        let all = doctor(registry)?.findings;
        let mut found = Vec::new();
        for one in expected {
            let (head, words) = one.split_once(": ").unwrap_or((*one, ""));
            let (state, id) = head.split_once(' ').unwrap();
            match all.iter().find(|finding| finding.id == id) {
                None if state == "no" => {}
                Some(finding) if finding.state() == state && line(finding).contains(words) => {
                    found.push(finding.clone());
                }
                _ => return Err(format!("{one}, in\n{}", all.iter().map(line).collect::<String>())),
            }
        }
        Ok(found)
    })
}

/// Waits for a finding, and runs its command, or the first one in its step with values for the placeholders.
pub fn apply_remedy(registry: &TestCluster, expected: &str, values: &[(&str, &str)]) -> String {
    let finding = expect(registry, &[expected]).remove(0);
    let in_step = || finding.step.as_deref()?.split('`').find(|part| part.starts_with("namingo-admin "));
    let command = finding.command.as_deref().or_else(in_step).unwrap();

    let mut words: Vec<&str> = command.split(' ').skip(1).collect();
    for (placeholder, value) in values {
        *words.iter_mut().find(|word| **word == *placeholder).unwrap() = *value;
    }
    registry.admin(1, &words)
}
