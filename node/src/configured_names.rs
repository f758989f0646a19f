//! The host names in `cluster.toml` and in the URL of the terms. Whoever registers the domain of one can pose as the registry.

use crate::public_settings;
use config::{CertificateSource, ClusterFile};
use registry::DomainName;
use std::collections::BTreeSet;
use storage::{Read, StorageError};

pub(crate) fn of(state: &impl Read, file: &ClusterFile) -> Result<BTreeSet<DomainName>, StorageError> {
    let terms_url = public_settings::in_force(state, file)?.terms_url;
    let mut hosts: Vec<String> = file.epp_public_address.iter().map(|it| it.host().to_string()).collect();
    let mut urls: Vec<&str> = file.panel_url().into_iter().chain(terms_url.as_deref()).collect();
    urls.extend(file.service.iter().map(|service| service.url.as_str()));
    urls.extend(file.feeds.values().map(|feed| feed.url.as_str()));

    for node in file.nodes.values() {
        hosts.extend([&node.addresses.raft, &node.addresses.admin].map(|it| it.host().to_string()));
        urls.extend(node.addresses.rdap_url.as_deref());
        hosts.extend(node.https.epp_acme.iter().flatten().cloned());
        for source in [&node.https.rdap, &node.https.panel] {
            if let Some(CertificateSource::Acme(names)) = source {
                hosts.extend(names.iter().cloned());
            }
        }
    }

    if let Some(mail) = &file.mail {
        hosts.push(mail.server.clone());
        urls.push(&mail.pages);
        let mailboxes = [&mail.from].into_iter().chain(&mail.returns).chain(&mail.staff);
        hosts
            .extend(mailboxes.filter_map(|it| Some(it.rsplit_once('@')?.1.trim_end_matches('>').to_owned())));
    }

    hosts.extend(urls.into_iter().filter_map(host_of));
    Ok(hosts.iter().filter_map(|host| DomainName::parse(host).ok()).collect())
}

/// The host of a URL, without the brackets of an IPv6 address.
pub(crate) fn host_of(url: &str) -> Option<String> {
    Some(http_client::Url::parse(url).ok()?.host_str()?.trim_matches(['[', ']']).to_owned())
}
