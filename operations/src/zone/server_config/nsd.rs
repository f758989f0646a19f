//! `nsd.conf` for NSD 4.6 or newer.

use super::chain::Server;
use std::fmt::{self, Formatter};

/// How soon a changed zone is on disk, from where a restarted server has it before any transfer.
const WRITE_AFTER_S: u32 = 10;

pub(super) struct NsdConfig<'s>(pub &'s Server<'s>);

impl fmt::Display for NsdConfig<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let server = self.0;
        let key = self.0.key;
        let own = self.0.directory();

        writeln!(f, "{}\nserver:", server.heading())?;
        for at in &server.addresses {
            writeln!(f, "    ip-address: {}@{}", at.ip(), at.port())?;
        }
        // Otherwise NSD fails for good if the machine gets its address late.
        writeln!(f, "    ip-freebind: yes")?;
        // Like Knot. ICANN's test dns-zz-consistency compares all sections of the servers' responses.
        writeln!(f, "    minimal-responses: yes")?;
        writeln!(f, "    zonesdir: \"{}\"", own.as_deref().unwrap_or("/var/lib/nsd"))?;
        writeln!(f, "    database: \"\"\n    xfrd-reload-timeout: 0")?;
        // With a saved transfer state, a restarted NSD believes that it has a version that it never wrote to disk. It
        // then answers SERVFAIL until the zone changes.
        writeln!(f, "    xfrdfile: \"\"\n    zonefiles-write: {WRITE_AFTER_S}")?;
        if let Some(own) = &own {
            writeln!(f, "    username: \"\"\n    xfrdir: \"{own}\"")?;
            writeln!(f, "    zonelistfile: \"{own}/zone.list\"\n    pidfile: \"{own}/nsd.pid\"")?;
        }

        writeln!(f, "\nremote-control:\n    control-enable: yes")?;
        writeln!(f, "    control-interface: \"{}/nsd.sock\"", own.as_deref().unwrap_or("/run/nsd"))?;

        writeln!(
            f,
            "\nkey:\n    name: \"{}\"\n    algorithm: {}\n    secret: \"{}\"",
            key.name, key.algorithm, key.secret
        )?;

        writeln!(f, "\npattern:\n    name: \"registry\"\n    zonefile: \"%s.zone\"")?;
        for at in &server.primaries {
            writeln!(f, "    request-xfr: {}@{} {}", at.ip(), at.port(), key.name)?;
        }
        writeln!(f, "    allow-notify: 0.0.0.0/0 {0}\n    allow-notify: ::0/0 {0}", key.name)?;

        if let Some(catalog) = &server.catalog {
            writeln!(f, "\nzone:\n    name: \"{}\"\n    include-pattern: \"registry\"", catalog.name)?;
            writeln!(f, "    catalog: consumer\n    catalog-member-pattern: \"registry\"")?;
            writeln!(f, "    allow-query: 0.0.0.0/0 BLOCKED\n    allow-query: ::0/0 BLOCKED")?;
        }
        for served in server.listed_zones() {
            writeln!(f, "\nzone:\n    name: \"{}\"\n    include-pattern: \"registry\"", served.zone.name)?;
        }

        writeln!(f, "{}", server.optional_include("/etc/nsd"))
    }
}
