//! `knot.conf` for Knot DNS 3.2 or newer.

use super::chain::{ServedZone, Server, ServerRole, TsigKey};
use std::{
    collections::BTreeMap,
    fmt::{self, Formatter},
    net::SocketAddr,
};

/// Signatures always have 14 days left, as long as secondaries keep a zone that they can't refresh.
const TIMINGS: &str = "    dnskey-ttl: 1h
    propagation-delay: 1h
    rrsig-lifetime: 21d
    rrsig-refresh: 14d";
const SHORT_TIMINGS: &str = "    dnskey-ttl: 3
    propagation-delay: 5
    rrsig-lifetime: 120
    rrsig-refresh: 100
    rrsig-pre-refresh: 5";

pub(super) struct KnotConfig<'s>(pub &'s Server<'s>);

fn address(at: SocketAddr) -> String {
    format!("{}@{}", at.ip(), at.port())
}

/// The ids of servers, as a list.
fn remotes<'a>(kind: &str, servers: impl IntoIterator<Item = &'a SocketAddr>) -> String {
    let ids: Vec<_> = servers.into_iter().map(|at| format!("\"{kind} {at}\"")).collect();
    format!("[{}]", ids.join(", "))
}

impl fmt::Display for KnotConfig<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let server = self.0;
        let own = self.0.directory();
        let run = own.as_deref().unwrap_or("/run/knot");
        let storage = own.as_deref().unwrap_or("/var/lib/knot");

        // Knot also listens on an address that the machine doesn't have yet.
        writeln!(f, "{}\nserver:", server.heading())?;
        for at in &server.addresses {
            writeln!(f, "    listen: {}", address(*at))?;
        }
        writeln!(f, "    rundir: \"{run}\"")?;
        if own.is_none() {
            writeln!(f, "\nlog:\n  - target: syslog\n    any: info")?;
        }

        writeln!(f, "\ndatabase:\n    storage: \"{storage}\"")?;
        // If the server has ever followed the catalog, the default database still lists its zones as members. The next
        // reload would purge their journals and keys, and the server would start empty from then on.
        if !server.follows_catalog() {
            writeln!(f, "    catalog-db: no-catalog")?;
        }

        writeln!(f, "\nkey:")?;
        for key in server.keys() {
            writeln!(
                f,
                "  - id: {}\n    algorithm: {}\n    secret: {}",
                key.name, key.algorithm, key.secret
            )?;
        }

        self.write_remotes(f)?;
        writeln!(f, "\nacl:\n  - id: notify\n    key: {}\n    action: notify", server.key.name)?;
        for key in server.keys().iter().filter(|_| server.role != ServerRole::Public) {
            writeln!(f, "  - id: \"transfer {0}\"\n    key: {0}\n    action: transfer", key.name)?;
        }

        if server.signs() {
            // Knot must know a keystore before a policy names it, so `local.conf` comes too late.
            if let Some(keystore) = server.keystore {
                let directory = own.as_deref().unwrap_or("/etc/knot");
                writeln!(f, "\n# Define the keystore {keystore} in this file, with its PIN.")?;
                writeln!(f, "include: \"{directory}/keystore.conf\"")?;
            }
            server.zones.iter().try_for_each(|zone| self.write_policy(f, zone))?;
        }

        // The template `default` is the operator's: global modules belong there, and it applies to their own zones.
        writeln!(f, "\ntemplate:")?;
        self.write_template(f, "registry", storage)?;
        if let Some(catalog) = server.catalog.as_ref().filter(|catalog| catalog.is_followed) {
            self.write_template(f, "member", storage)?;
            write_secondaries(f, &catalog.secondaries)?;
        }

        writeln!(f, "\nzone:")?;
        if let Some(catalog) = &server.catalog {
            writeln!(f, "  - domain: {}\n    template: registry", catalog.name)?;
            writeln!(f, "    dnssec-signing: off\n    dnssec-validation: off")?;
            write_secondaries(f, &catalog.secondaries)?;
            if catalog.is_followed {
                writeln!(f, "    catalog-role: interpret\n    catalog-template: member")?;
            }
        }
        for served in server.listed_zones() {
            writeln!(f, "  - domain: {}\n    template: registry", served.zone.name)?;
            write_secondaries(f, &served.secondaries)?;
            if server.signs() {
                writeln!(f, "    dnssec-policy: \"{}\"", served.zone.name)?;
            }
        }

        writeln!(f, "{}", server.optional_include("/etc/knot"))
    }
}

/// Who may transfer a zone, and who is notified.
fn write_secondaries(f: &mut Formatter<'_>, secondaries: &[(&TsigKey, Vec<SocketAddr>)]) -> fmt::Result {
    let transfers = secondaries.iter().map(|(key, _)| format!(", \"transfer {}\"", key.name));
    writeln!(f, "    acl: [notify{}]", Vec::from_iter(transfers).concat())?;
    let notified: Vec<&SocketAddr> = secondaries.iter().flat_map(|(_, servers)| servers).collect();
    if notified.is_empty() { Ok(()) } else { writeln!(f, "    notify: {}", remotes("secondary", notified)) }
}

impl KnotConfig<'_> {
    fn write_template(&self, f: &mut Formatter<'_>, id: &str, storage: &str) -> fmt::Result {
        writeln!(f, "  - id: {id}\n    storage: \"{storage}\"")?;
        writeln!(f, "    master: {}", remotes("primary", &self.0.primaries))?;
        writeln!(f, "    zonefile-sync: -1\n    zonefile-load: none")?;
        writeln!(f, "    journal-content: all\n    journal-max-usage: 4G")?;
        match self.0.role {
            ServerRole::Signer | ServerRole::Standby => {
                writeln!(f, "    dnssec-signing: on\n    serial-policy: unixtime")
            }
            ServerRole::Validator => writeln!(f, "    dnssec-validation: on"),
            ServerRole::Public => Ok(()),
        }
    }

    fn write_remotes(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let server = self.0;
        let mut all = BTreeMap::new();
        all.extend(server.primaries.iter().map(|at| (("primary", *at), Some(server.key))));
        for served in &server.zones {
            all.extend(served.parents.iter().map(|at| (("parent", *at), None)));
            for (key, servers) in &served.secondaries {
                all.extend(servers.iter().map(|at| (("secondary", *at), Some(*key))));
            }
        }
        writeln!(f, "\nremote:")?;
        for ((kind, at), key) in all {
            writeln!(f, "  - id: \"{kind} {at}\"\n    address: {}", address(at))?;
            key.map_or(Ok(()), |key| writeln!(f, "    key: {}", key.name))?;
        }
        Ok(())
    }

    fn write_policy(&self, f: &mut Formatter<'_>, served: &ServedZone<'_>) -> fmt::Result {
        let name = &served.zone.name;
        let short_timings = self.0.short_timings;
        if !served.parents.is_empty() {
            let (interval, delay) = if short_timings { ("1", "5") } else { ("10m", "1h") };
            writeln!(
                f,
                "\n# An old KSK is retired after these servers have the new DS record, and its TTL has passed."
            )?;
            writeln!(
                f,
                "submission:\n  - id: \"{name}\"\n    parent: {}",
                remotes("parent", &served.parents)
            )?;
            writeln!(f, "    check-interval: {interval}\n    parent-delay: {delay}")?;
        }
        writeln!(f, "\npolicy:\n  - id: \"{name}\"\n    algorithm: {}", served.zone.algorithm.name)?;
        if let Some(keystore) = self.0.keystore {
            writeln!(f, "    keystore: \"{keystore}\"")?;
        }
        writeln!(f, "    ksk-lifetime: 0\n    zsk-lifetime: 90d\n    cds-cdnskey-publish: always")?;
        writeln!(f, "    nsec3: on\n    nsec3-iterations: 0\n    nsec3-salt-length: 0")?;
        writeln!(f, "{}", if short_timings { SHORT_TIMINGS } else { TIMINGS })?;
        if served.parents.is_empty() { Ok(()) } else { writeln!(f, "    ksk-submission: \"{name}\"") }
    }
}
