//! Checks certificates, ports, the RDAP URL, mail and card payments.

use super::{
    AddressProbes,
    DoctorCheck::{self, CardPayments, Certificates, Mail, Ports, Rdap},
    DoctorFinding, Observations, Probe,
    finding::node_subject,
};
use crate::ClusterStatus;

const ADD_MAIL: &str = "Add [mail] to cluster.toml, and restart the voters one after the other.";

pub(super) fn check(cluster: &ClusterStatus, seen: &Observations) -> Vec<DoctorFinding> {
    [certificates(seen), edge_keys(seen), ports(cluster, seen), rdap(seen), mail(seen), card_payments(seen)]
        .concat()
}

/// The finding of a probe that did not pass. `what` begins its sentence.
fn problem<T>(check: DoctorCheck, subject: &str, what: &str, probe: &Probe<T>) -> Option<DoctorFinding> {
    match probe {
        Probe::Passed(_) => None,
        Probe::Failed(reason) => Some(check.failure(subject, format!("{what} does not work: {reason}."))),
        Probe::Unknown(reason) => Some(check.unknown(subject, format!("{what} was not checked: {reason}."))),
    }
}

fn certificates(seen: &Observations) -> Vec<DoctorFinding> {
    let mut found = Vec::new();
    for (id, node) in &seen.nodes {
        for (service, probe) in &node.certificates {
            let subject = format!("node-{id}/{service}");
            let what = format!("The {service} certificate of node {id}");
            let finding = match probe {
                Probe::Passed(Some(expiry)) => {
                    Some(Certificates.warning(&subject, format!("{what} expires at {expiry}.")))
                }
                _ => problem(Certificates, &subject, &what, probe),
            };
            let step = match probe {
                Probe::Unknown(_) => {
                    "Let the node connect to its own port without a proxy, and check again.".to_owned()
                }
                _ if node.acme_services.contains(service) => format!(
                    "Correct what `namingo-admin jobs status` reports about the ACME order. Node {id} repeats the order \
                     by itself, and at once if you restart it."
                ),
                _ => format!(
                    "In [node.{id}] of cluster.toml, set {service}_acme, or name a valid certificate as {service}_certificate \
                     and {service}_key. Then restart the node."
                ),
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
        let message = format!("Node {id} is an edge, and {problem}.");
        let step = format!(
            "In [node.{id}] of cluster.toml, name a certificate and a key for RDAP alone, and restart the node. Then \
             revoke its old certificate, and give a new key to each service that has shared it."
        );
        found.push(Certificates.failure(&format!("node-{id}/edge-key"), message).with_step(step));
    }
    found
}

fn ports(cluster: &ClusterStatus, seen: &Observations) -> Vec<DoctorFinding> {
    let mut found = Vec::new();
    for service in ["epp", "dns"] {
        // The addresses of a node that doesn't answer are unknown.
        if cluster.members.iter().all(|member| member.reachable && !member.addresses.contains_key(service)) {
            let step = format!(
                "Give `{service}` an address in each voter's section of cluster.toml, and restart them."
            );
            found.push(Ports.failure(service, format!("No node has a port for {service}.")).with_step(step));
        }
    }

    for ((id, service), probe) in &seen.ports {
        let finding = problem(
            Ports,
            &format!("node-{id}/{service}"),
            &format!("The {service} port of node {id}"),
            &probe.of_any_address(),
        );
        let step =
            "Open the port in the firewall. After a start, a node listens only once it has reached a leader.";
        found.extend(finding.map(|finding| finding.with_step(step)));
    }
    found
}

fn rdap(seen: &Observations) -> Vec<DoctorFinding> {
    let set_url = "Set rdap_url in cluster.toml to the public https:// URL of RDAP, and restart the nodes.";
    if seen.rdap.is_empty() {
        return vec![Rdap.warning("", "RDAP has no public URL.").with_step(set_url)];
    }

    let check = |(url, probe): (&String, &Probe<AddressProbes>)| {
        let step = "Correct the findings about certificates first. Then point the URL's host at a node's rdap_https or at \
                    your proxy, or correct rdap_url in cluster.toml. The host is looked up at the resolver of [dns_checks].";
        let plain = || Rdap.warning(url, format!("{url} does not use HTTPS.")).with_step(set_url);
        let failed = problem(Rdap, url, url, &probe.of_any_address()).map(|finding| finding.with_step(step));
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
        let message = "No mail server is configured, so invitations, invoices and notices are not mailed.";
        return vec![Mail.warning("", message).with_step(ADD_MAIL)];
    }

    let mut found = Vec::new();
    for (id, node) in voters() {
        let subject = node_subject(*id);
        found.extend(match &node.mail {
            None => Some(
                Mail.failure(&subject, format!("Node {id} sends no mail when it leads.")).with_step(ADD_MAIL),
            ),
            Some(probe) => problem(Mail, &subject, &format!("Mail from node {id}"), probe).map(|finding| {
                finding.with_step("Start the mail server, or correct [mail] in cluster.toml.")
            }),
        });
    }
    found
}

fn card_payments(seen: &Observations) -> Vec<DoctorFinding> {
    let step = "Correct the Stripe account, or the permissions of the key. The finding ends with the next such request \
                that succeeds, or with the node's restart.";
    let mut found = Vec::new();
    for (id, node) in &seen.nodes {
        for (request, cause) in &node.stripe_refusals {
            let message = format!("The {request} request of node {id} does not work: {cause}.");
            found.push(CardPayments.failure(&format!("node-{id}/{request}"), message).with_step(step));
        }
    }
    found
}
