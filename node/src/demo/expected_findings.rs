//! What `doctor` finds in a demonstration that nobody has changed. The control panel shows these as a checklist, and
//! the CLI only a few of them.
//!
//! Each is named with its status and its message, which has its subject. So another problem of the same zone, or the same
//! problem of another zone, is not expected.

use super::{HISTORY_TLDS, REGISTRARS, setup, tld_names};
use config::ClusterFile;
use operations::{
    doctor::{
        DATA_CHECK_RUNNING,
        FindingStatus::{self, Failure, Unknown, Warning},
        FindingText,
    },
    text,
};
use registry::zone::ProblemKind;

/// The status and the message of each finding. A variable that is left out can have any value.
pub fn expected_findings(file: &ClusterFile) -> Vec<(FindingStatus, FindingText)> {
    [of_services(file), of_zones(&file.repository.name), of_registrars(), of_first_run(file)].concat()
}

fn of_services(file: &ClusterFile) -> Vec<(FindingStatus, FindingText)> {
    let mut all = vec![
        (Warning, text!("rdap-no-public-url")),
        (Warning, text!("no-mail-server-configured")),
        (Unknown, text!("some-published-addresses-were", value = text!("cluster-toml-no-resolver"))),
        (Failure, text!("no-backups-configured")),
        (Failure, text!("backups-on-same-file-system")),
    ];
    for id in file.nodes.keys() {
        all.push((Failure, text!("recovery-key-on-machine", id)));
        all.push((Warning, text!("certificate-authority-key-on", id)));
        // On a small machine. The figure assumes full caches, and a demonstration doesn't fill them.
        let needed_mib = file.memory_needed_mib(*id);
        all.push((Warning, text!("node-may-take-mib", node = id, needed_mib)));
        all.extend(["epp", "panel", "rdap"].map(|service| {
            let what = text!("certificate-node", service, id);
            (Failure, text!("not-work", what, reason = text!("no-trusted-authority-issued")))
        }));
    }
    all
}

fn of_zones(repository: &str) -> Vec<(FindingStatus, FindingText)> {
    let [test, example] = tld_names(repository);
    let mut all = vec![(Unknown, text!("these-zones-were-not", value = format!("{example}, {test}")))];
    for zone in [test, example] {
        all.push((Failure, text!("zone-not-published", zone)));
        all.push((Warning, text!("no-deposit-domains", zone)));
    }

    for zone in HISTORY_TLDS {
        all.extend([
            (Warning, text!("no-deposit-domains", zone)),
            (Unknown, text!("not-all-name-servers", zone)),
            (Unknown, text!("was-not-checked", what = zone, reason = text!("cluster-toml-no-resolver"))),
            // Until the job `dnssec-watch` has looked at the zone; afterwards; and with `--signed`.
            (Unknown, text!("signatures-not-been-checked", zone)),
            (Warning, text!("not-signed", zone)),
            (Warning, text!("zone-problems", zone, problems = ProblemKind::DsMissing.about(""))),
        ]);
    }
    all
}

fn of_registrars() -> Vec<(FindingStatus, FindingText)> {
    let mut all = Vec::new();
    for (handle, _) in REGISTRARS {
        all.push((Failure, text!("no-account-cant-buy", handle, first = "EUR")));
        all.push((Warning, text!("never-logged", handle)));
        all.push((Warning, text!("whoever-has-epp-password", handle)));
    }
    for (handle, _) in setup::REGISTRARS {
        all.push((Warning, text!("unread-poll-messages-oldest", handle)));
        all.push((Warning, text!("whoever-has-epp-password", handle)));
    }
    all
}

/// On a slow machine, the checks that the first visit starts don't wait for these results.
fn of_first_run(file: &ClusterFile) -> Vec<(FindingStatus, FindingText)> {
    let mut all = vec![
        (Unknown, text!("this-node-still-reading")),
        (Unknown, text!("no-data-check-last", reason = DATA_CHECK_RUNNING)),
    ];
    for id in file.nodes.keys() {
        all.push((Unknown, text!("node-not-read-newest", id)));
        all.push((Unknown, text!("node-not-read-archived", id)));
    }
    all
}
