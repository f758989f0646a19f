//! `nsd.conf` for NSD 4.6 or newer.

use super::chain::Server;
use std::fmt::{self, Formatter};

pub(super) struct NsdConfig<'s>(pub &'s Server<'s>);

impl fmt::Display for NsdConfig<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let server = self.0;
        let key = self.0.key;
        let own = self.0.directory();

        writeln!(
            f,
            "{}\nserver:\n    ip-address: {}@{}",
            server.heading(),
            server.at.ip(),
            server.at.port()
        )?;
        writeln!(f, "    zonesdir: \"{}\"", own.as_deref().unwrap_or("/var/lib/nsd"))?;
        writeln!(f, "    database: \"\"\n    xfrd-reload-timeout: 0")?;
        if let Some(own) = &own {
            writeln!(f, "    username: \"\"\n    xfrdir: \"{own}\"\n    xfrdfile: \"{own}/xfrd.state\"")?;
            writeln!(f, "    zonelistfile: \"{own}/zone.list\"\n    pidfile: \"{own}/nsd.pid\"")?;
            writeln!(f, "\nremote-control:\n    control-enable: no")?;
        }

        writeln!(
            f,
            "\nkey:\n    name: \"{}\"\n    algorithm: {}\n    secret: \"{}\"",
            key.name, key.algorithm, key.secret
        )?;

        for served in &server.zones {
            writeln!(f, "\nzone:\n    name: \"{0}\"\n    zonefile: \"{0}.zone\"", served.zone.name)?;
            for at in &server.primaries {
                writeln!(f, "    request-xfr: {}@{} {}", at.ip(), at.port(), key.name)?;
            }
            writeln!(f, "    allow-notify: 0.0.0.0/0 {0}\n    allow-notify: ::0/0 {0}", key.name)?;
        }

        Ok(())
    }
}
