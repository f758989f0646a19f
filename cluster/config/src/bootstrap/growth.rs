//! What a further machine takes over from the nodes that a cluster has.

use crate::{ClusterFile, ConfiguredRole, Host, NodeSection, Placement, config::host::wildcard};
use std::{
    fs,
    net::SocketAddr,
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
};

/// The port of RDAP on an edge that has no certificate of its own.
const PLAIN_RDAP_PORT: u16 = 7080;

impl ClusterFile {
    /// The section of a new node on `host`, with the services, ports and certificates of the most similar node. `None`
    /// if the file has no node.
    pub fn section_for(&self, role: ConfiguredRole, host: &Host) -> Option<NodeSection> {
        // Each machine edits its own file, so the section of this machine's node is the one that is up to date.
        let (_, model) = self.nodes.iter().max_by_key(|(id, node)| {
            (node.role == role, node.role.holds_keys(), self.is_in_use(**id), node.listeners().count())
        })?;

        let mut section = NodeSection { role, placement: Placement::default(), ..model.clone() };
        if !role.holds_keys() {
            section.reduce_to_edge();
            if !self.has_certificate_for_rdap_alone(&section) {
                section.reduce_to_plain_rdap();
            }
        }
        section.move_to(host);
        Some(section)
    }

    /// The directory of the backups. `None` if there are none, or if they go to a bucket.
    pub fn backup_directory(&self) -> Option<PathBuf> {
        let backup = self.backup.as_ref().filter(|backup| backup.is_directory())?;
        Some(self.resolve(Path::new(&backup.to)))
    }

    /// The directory of the backups, unless another file system than that of the nodes' data is mounted there.
    pub fn local_backup_directory(&self) -> Option<PathBuf> {
        let device = |dir: &Path| fs::metadata(dir).ok().map(|found| found.dev());
        let own = device(&self.data_dir());
        self.backup_directory().filter(|dir| device(dir).is_none_or(|found| Some(found) == own))
    }
}

impl NodeSection {
    /// Drops the services that need keys, with their certificates.
    fn reduce_to_edge(&mut self) {
        self.addresses.epp = None;
        self.addresses.dns = None;
        self.addresses.panel = None;
        self.local_checks_ms = None;
        self.epp_certificate = None;
        self.epp_key = None;
        self.https.epp_acme = None;
        self.https.panel = None;
    }

    fn reduce_to_plain_rdap(&mut self) {
        if let Some(first) = self.https.rdap_https.first() {
            self.addresses.rdap.get_or_insert(SocketAddr::new(first.ip(), PLAIN_RDAP_PORT));
        }
        self.https.rdap_https.clear();
        self.https.rdap = None;
    }

    /// What listens on loopback stays there. Further addresses of the old machine become the wildcard, because those
    /// of the new one are unknown.
    pub(super) fn move_to(&mut self, host: &Host) {
        let NodeSection { addresses, https, .. } = self;
        let old = addresses.raft.host();
        let own = host.listen_ip();
        let move_listener = |at: &mut SocketAddr| {
            let ip = match at.ip() {
                ip if Host::Ip(ip) == old => own,
                ip if ip.is_loopback() => ip,
                ip => wildcard(ip.is_ipv6() || own.is_ipv6()),
            };
            at.set_ip(ip);
        };

        addresses.raft = host.with_port(addresses.raft.port());
        if old.is_loopback() || !addresses.admin.host().is_loopback() {
            addresses.admin = host.with_port(addresses.admin.port());
        }
        let services = [
            &mut addresses.metrics,
            &mut addresses.epp,
            &mut addresses.whois,
            &mut addresses.das,
            &mut addresses.rdap,
            &mut addresses.dns,
            &mut addresses.panel,
        ];
        services.into_iter().flatten().for_each(move_listener);

        for list in [&mut https.rdap_https, &mut https.acme_http] {
            list.iter_mut().for_each(move_listener);
            // The widest wildcard takes the place of all other listeners on its port.
            list.sort_by_key(|at| (at.port(), !at.ip().is_unspecified(), at.is_ipv4()));
            list.dedup_by(|later, kept| kept.port() == later.port() && kept.ip().is_unspecified());
        }
    }
}
