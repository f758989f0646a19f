//! What `doctor` finds in a demonstration that nobody has changed. The control panel shows these as a checklist, and
//! the CLI only a few of them.
//!
//! Each is named with its status and its message, which has its subject. So another problem of the same zone, or the same
//! problem of another zone, is not expected.

use super::{HISTORY_TLDS, REGISTRARS, setup, tld_names};
use config::ClusterFile;
use operations::FindingStatus::{self, Failure, Unknown, Warning};

/// The status of each finding, and how its message begins.
pub fn expected_findings(file: &ClusterFile) -> Vec<(FindingStatus, String)> {
    [of_services(file), of_zones(&file.repository.name), of_registrars(), of_first_run(file)].concat()
}

fn of_services(file: &ClusterFile) -> Vec<(FindingStatus, String)> {
    let mut all = vec![
        (Warning, "RDAP has no public URL.".to_owned()),
        (Warning, "No mail server is configured,".to_owned()),
        (Unknown, "Some published addresses were not checked: cluster.toml has no resolver".to_owned()),
        (Failure, "No backups are configured.".to_owned()),
        (Failure, "The backups are on the same file system".to_owned()),
    ];
    for id in file.nodes.keys() {
        all.push((Failure, format!("The recovery key is on the machine of node {id},")));
        all.push((Warning, format!("The certificate authority's key is on the machine of node {id}.")));
        // On a small machine. The figure assumes full caches, and a demonstration doesn't fill them.
        let needed_mib = file.memory_needed_mib(*id);
        all.push((Warning, format!("Node {id} may take {needed_mib} MiB of memory,")));
        all.extend(["epp", "panel", "rdap"].map(|service| {
            (Failure, format!("The {service} certificate of node {id} does not work: no trusted authority"))
        }));
    }
    all
}

fn of_zones(repository: &str) -> Vec<(FindingStatus, String)> {
    let [test, example] = tld_names(repository);
    let mut all = vec![(Unknown, format!("These zones were not checked: {example}, {test}."))];
    for zone in [test, example] {
        all.push((Failure, format!("The zone {zone} is not published.")));
        all.push((Warning, format!("No deposit has the domains of {zone}.")));
    }

    for zone in HISTORY_TLDS {
        all.extend([
            (Warning, format!("No deposit has the domains of {zone}.")),
            (Unknown, format!("Not all name servers of {zone} have reported a serial.")),
            (Unknown, format!("{zone} was not checked: cluster.toml has no resolver")),
            // Until the job `dnssec-watch` has looked at the zone; afterwards; and with `--signed`.
            (Unknown, format!("The signatures of {zone} have not been checked yet.")),
            (Warning, format!("{zone} is not signed.")),
            (Warning, format!("{zone}: the parent has no DS record, so resolvers don't validate the zone.")),
        ]);
    }
    all
}

fn of_registrars() -> Vec<(FindingStatus, String)> {
    let mut all = Vec::new();
    for (handle, _) in REGISTRARS {
        all.push((Failure, format!("{handle} has no account in EUR,")));
        all.push((Warning, format!("{handle} has never logged in.")));
        all.push((Warning, format!("Whoever has the EPP password of {handle} can log in")));
    }
    for (handle, _) in setup::REGISTRARS {
        all.push((Warning, format!("{handle} has unread poll messages,")));
        all.push((Warning, format!("Whoever has the EPP password of {handle} can log in")));
    }
    all
}

/// On a slow machine, the checks that the first visit starts don't wait for these results.
fn of_first_run(file: &ClusterFile) -> Vec<(FindingStatus, String)> {
    let mut all = vec![
        (Unknown, "This node is still reading the stored values.".to_owned()),
        (Unknown, "No data check of the last week has a result: a check is running.".to_owned()),
    ];
    for id in file.nodes.keys() {
        all.push((Unknown, format!("Node {id} has not read the newest backup yet.")));
        all.push((Unknown, format!("Node {id} has not read the archived log yet.")));
    }
    all
}
