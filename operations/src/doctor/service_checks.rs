//! Checks certificates, ports, the RDAP URL, mail and card payments.

use super::{
    AddressProbes,
    DoctorCheck::{self, CardPayments, Certificates, Mail, Ports, Rdap},
    DoctorFinding, FindingText, Observations, Probe, TextValue,
    finding::node_subject,
};
use crate::{cluster::ClusterStatus, text};

pub(super) fn check(cluster: &ClusterStatus, seen: &Observations) -> Vec<DoctorFinding> {
    [certificates(seen), edge_keys(seen), ports(cluster, seen), rdap(seen), mail(seen), card_payments(seen)]
        .concat()
}

/// The finding of a probe that did not pass. `what` begins its sentence.
fn problem<T>(
    check: DoctorCheck,
    subject: &str,
    what: &FindingText,
    probe: &Probe<T>,
) -> Option<DoctorFinding> {
    let what = what.clone();
    match probe {
        Probe::Passed(_) => None,
        Probe::Failed(reason) => Some(check.failure(subject, text!("not-work", what, reason))),
        Probe::Unknown(reason) => Some(check.unknown(subject, text!("was-not-checked", what, reason))),
    }
}

fn certificates(seen: &Observations) -> Vec<DoctorFinding> {
    let mut found = Vec::new();
    for (id, node) in &seen.nodes {
        for (service, probe) in &node.certificates {
            let subject = format!("node-{id}/{service}");
            let what = text!("certificate-node", service, id);
            let finding = match probe {
                Probe::Passed(Some(expiry)) => {
                    Some(Certificates.warning(&subject, text!("expires-at", what, expiry)))
                }
                Probe::Failed(_) if node.untrusted_certificates.contains(service) => {
                    let reason = text!("no-trusted-authority-issued");
                    Some(Certificates.failure(&subject, text!("not-work", what, reason)))
                }
                _ => problem(Certificates, &subject, &what, probe),
            };
            let step = match probe {
                Probe::Unknown(_) => {
                    text!("let-node-connect-own")
                }
                _ if node.acme_services.contains(service) => {
                    text!("correct-what-reports-about", code = "namingo-admin jobs status")
                        .and(text!("node-repeats-order-by", id))
                }
                _ => text!("node-cluster-toml-set", id, service).and(text!("then-restart-node")),
            };
            found.extend(finding.map(|finding| finding.with_step(step)));
        }
    }
    found
}

fn edge_keys(seen: &Observations) -> Vec<DoctorFinding> {
    let mut found = Vec::new();
    for (id, node) in &seen.nodes {
        let Some(problem) = &node.edge_certificate_problem else { continue };
        let message = text!("node-is-edge", id, problem);
        let step = text!("name-certificate-for-rdap", id).and(text!("revoke-old-certificate"));
        found.push(Certificates.failure(&format!("node-{id}/edge-key"), message).with_step(step));
    }
    found
}

fn ports(cluster: &ClusterStatus, seen: &Observations) -> Vec<DoctorFinding> {
    let mut found = Vec::new();
    for service in ["epp", "dns"] {
        // The addresses of a node that doesn't answer are unknown.
        if cluster.members.iter().all(|member| member.reachable && !member.addresses.contains_key(service)) {
            let step = text!("give-address-each-voter", code = service);
            found.push(Ports.failure(service, text!("no-node-port", service)).with_step(step));
        }
    }

    for ((id, service), probe) in &seen.ports {
        let finding = problem(
            Ports,
            &format!("node-{id}/{service}"),
            &text!("port-node", service, id),
            &probe.of_any_address(),
        );
        let step = text!("open-port-firewall").and(text!("after-start-node-listens"));
        found.extend(finding.map(|finding| finding.with_step(step)));
    }
    found
}

fn rdap(seen: &Observations) -> Vec<DoctorFinding> {
    let set_url = || text!("set-rdap-url-cluster");
    if seen.rdap.is_empty() {
        return vec![Rdap.warning("", text!("rdap-no-public-url")).with_step(set_url())];
    }

    let check = |(url, probe): (&String, &Probe<AddressProbes>)| {
        let step = text!("correct-findings-about-certificates")
            .and(text!("then-point-url-host"))
            .and(text!("host-looked-up-at"));
        let plain = || Rdap.warning(url, text!("not-use-https", url)).with_step(set_url());
        let failed = problem(Rdap, url, &url.to_text(), &probe.of_any_address())
            .map(|finding| finding.with_step(step));
        failed.or_else(|| url.starts_with("http://").then(plain))
    };
    seen.rdap.iter().filter_map(check).collect()
}

fn mail(seen: &Observations) -> Vec<DoctorFinding> {
    let voters = || seen.nodes.iter().filter(|(_, node)| node.is_voter);
    // The checks of the cluster list this as unknown then.
    if voters().next().is_none() {
        return Vec::new();
    }
    if voters().all(|(_, node)| node.mail.is_none()) {
        let message = text!("no-mail-server-configured");
        return vec![Mail.warning("", message).with_step(add_mail())];
    }

    let mut found = Vec::new();
    for (id, node) in voters() {
        let subject = node_subject(*id);
        found.extend(match &node.mail {
            None => Some(Mail.failure(&subject, text!("node-sends-no-mail", id)).with_step(add_mail())),
            Some(probe) => problem(Mail, &subject, &text!("mail-from-node", id), probe)
                .map(|finding| finding.with_step(text!("start-mail-server-or"))),
        });
    }
    found
}

fn card_payments(seen: &Observations) -> Vec<DoctorFinding> {
    let step = text!("correct-stripe-account-or").and(text!("finding-ends-next-such"));
    let mut found = Vec::new();
    for (id, node) in &seen.nodes {
        for (request, cause) in &node.stripe_refusals {
            let message = text!("request-node-not-work", request, id, cause);
            found
                .push(CardPayments.failure(&format!("node-{id}/{request}"), message).with_step(step.clone()));
        }
    }
    found
}

fn add_mail() -> FindingText {
    text!("add-mail-cluster-toml")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::doctor::NodeObservation;

    #[test]
    fn an_acceptance_outlasts_the_upgrade_of_the_reporting_node() {
        const REASON: &str = "no trusted authority has issued the certificate, or its chain is incomplete";
        let finding = |node: NodeObservation| {
            certificates(&Observations { nodes: [(2, node)].into(), ..Observations::default() }).remove(0)
        };
        let sent = serde_json::json!({"certificates": {"epp": {"Failed": REASON}}});
        let old: NodeObservation = serde_json::from_value(sent).unwrap();
        let new = NodeObservation { untrusted_certificates: ["epp".to_owned()].into(), ..old.clone() };

        let before = finding(old);
        assert_eq!(before.message, format!("The epp certificate of node 2 does not work: {REASON}."));
        assert_eq!(finding(new).fingerprint(), before.fingerprint());
    }
}
