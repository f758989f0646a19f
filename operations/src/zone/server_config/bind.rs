//! `named.conf` for BIND 9.18 or newer.

use super::chain::{ServedZone, Server, TsigKey};
use std::{
    fmt::{self, Formatter},
    net::SocketAddr,
};

/// BIND refuses records with a higher TTL than its policy states, so this leaves room for changes.
const MAX_TTL_S: u32 = 86_400;

pub(super) struct BindConfig<'s> {
    pub server: &'s Server<'s>,
    /// Whether it reads the operator's files. BIND has no optional include: it also fails on a pattern without a match.
    pub has_includes: bool,
}

/// One line for each server.
fn servers(f: &mut Formatter<'_>, all: &[SocketAddr], key: Option<&str>) -> fmt::Result {
    let key = key.map(|name| format!(" key \"{name}\"")).unwrap_or_default();
    all.iter().try_for_each(|at| writeln!(f, "        {} port {}{key};", at.ip(), at.port()))
}

impl fmt::Display for BindConfig<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let server = self.server;
        let own = self.server.directory();

        writeln!(
            f,
            "{}\noptions {{\n    directory \"{}\";",
            server.heading(),
            own.as_deref().unwrap_or("/var/lib/bind")
        )?;
        if let Some(own) = &own {
            writeln!(f, "    pid-file \"{own}/named.pid\";")?;
        }

        self.write_listeners(f)?;
        writeln!(f, "    session-keyfile none;\n    minimal-responses yes;")?;
        writeln!(f, "    recursion no;\n    dnssec-validation no;\n    allow-transfer {{ none; }};")?;
        writeln!(f, "    allow-notify {{ key \"{}\"; }};", server.key.name)?;
        if let Some(catalog) = server.catalog.as_ref().filter(|catalog| catalog.is_followed) {
            writeln!(f, "    catalog-zones {{ zone \"{}\" default-primaries {{", catalog.name)?;
            servers(f, &server.primaries, Some(&server.key.name))?;
            writeln!(f, "    }} min-update-interval 1; }};")?;
        }
        writeln!(
            f,
            "    notify explicit;\n    notify-delay 0;\n    notify-rate 1000;\n    serial-query-rate 1000;"
        )?;
        self.write_include(f, "    ", "local-options.conf")?;
        writeln!(f, "}};")?;

        if own.is_some() {
            writeln!(f, "\ncontrols {{ }};")?;
        }

        for key in server.keys() {
            writeln!(
                f,
                "\nkey \"{}\" {{\n    algorithm {};\n    secret \"{}\";\n}};",
                key.name, key.algorithm, key.secret
            )?;
        }

        if let Some(catalog) = &server.catalog {
            self.begin_zone(f, catalog.name, &catalog.secondaries)?;
            // A secondary asks for the serial before it transfers a zone.
            write!(f, "    allow-query {{ key \"{}\";", server.key.name)?;
            for (key, _) in catalog.secondaries.iter().filter(|(key, _)| key.name != server.key.name) {
                write!(f, " key \"{}\";", key.name)?;
            }
            writeln!(f, " }};\n}};")?;
        }
        server.listed_zones().iter().try_for_each(|zone| self.write_zone(f, zone))?;
        self.write_include(f, "\n", "local.conf")
    }
}

impl BindConfig<'_> {
    fn write_include(&self, f: &mut Formatter<'_>, indent: &str, name: &str) -> fmt::Result {
        if !self.has_includes {
            return Ok(());
        }
        let own = self.server.directory();
        writeln!(f, "{indent}include \"{}/{name}\";", own.as_deref().unwrap_or("/etc/bind"))
    }

    fn write_listeners(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let (v4, v6): (Vec<SocketAddr>, Vec<SocketAddr>) =
            self.server.addresses.iter().copied().partition(SocketAddr::is_ipv4);
        for (option, addresses) in [("listen-on", v4), ("listen-on-v6", v6)] {
            // The default is every address.
            if addresses.is_empty() {
                writeln!(f, "    {option} {{ none; }};")?;
            }
            for at in addresses {
                writeln!(f, "    {option} port {} {{ {}; }};", at.port(), at.ip())?;
            }
        }
        Ok(())
    }

    /// Opens a zone's block, and says where it comes from and where it goes.
    fn begin_zone(
        &self,
        f: &mut Formatter<'_>,
        name: &str,
        secondaries: &[(&TsigKey, Vec<SocketAddr>)],
    ) -> fmt::Result {
        let server = self.server;
        writeln!(f, "\nzone \"{name}\" {{\n    type secondary;\n    file \"{name}.db\";\n    primaries {{")?;
        servers(f, &server.primaries, Some(&server.key.name))?;
        writeln!(f, "    }};")?;
        if server.signs() {
            write!(f, "    allow-transfer {{")?;
            secondaries.iter().try_for_each(|(key, _)| write!(f, " key \"{}\";", key.name))?;
            writeln!(f, " }};\n    also-notify {{")?;
            secondaries.iter().try_for_each(|(key, all)| servers(f, all, Some(&key.name)))?;
            writeln!(f, "    }};")?;
        }
        Ok(())
    }

    fn write_zone(&self, f: &mut Formatter<'_>, served: &ServedZone<'_>) -> fmt::Result {
        let server = self.server;
        let name = &served.zone.name;
        let algorithm = served.zone.algorithm.name;

        if server.signs() {
            writeln!(f, "\ndnssec-policy \"zone-{name}\" {{\n    keys {{")?;
            writeln!(f, "        ksk lifetime unlimited algorithm {algorithm};")?;
            writeln!(f, "        zsk lifetime 90d algorithm {algorithm};\n    }};")?;
            writeln!(f, "    nsec3param iterations 0 optout no salt-length 0;\n    dnskey-ttl 1h;")?;
            writeln!(
                f,
                "    max-zone-ttl {};\n    zone-propagation-delay 1h;",
                served.zone.max_ttl_s.max(MAX_TTL_S)
            )?;
            writeln!(
                f,
                "    signatures-validity 21d;\n    signatures-validity-dnskey 21d;\n    signatures-refresh 14d;\n}};"
            )?;
        }

        self.begin_zone(f, name.as_str(), &served.secondaries)?;
        if server.signs() {
            writeln!(f, "    inline-signing yes;\n    dnssec-policy \"zone-{name}\";")?;
        }

        if !served.parents.is_empty() {
            writeln!(f, "    parental-agents {{")?;
            servers(f, &served.parents, None)?;
            writeln!(f, "    }};")?;
        }

        writeln!(f, "}};")
    }
}
