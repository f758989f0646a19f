//! The texts of the files.

use super::{NameServer, Setup, is_inside, spaced};
use crate::output::result::CliError;
use config::{ClusterFile, ConfiguredRole, Host, NodeAddress};
use registry::DomainName;
use serde_json::{Value, json};
use std::{net::SocketAddr, path::Path};

const METRICS_PORT: u16 = 7090;
/// One registrar's loop then needs weeks to fill a disk, and an edge on 2 Mbit/s keeps up with six of them.
const WRITES_PER_SECOND: u32 = 20;
/// An EPP client gets a refusal before its own timeout.
const WRITE_WAIT_S: u32 = 3;
const PORTS: [(&str, u16); 3] = [("metrics", METRICS_PORT), ("whois", 43), ("das", 7044)];
const PORTS_WITH_KEYS: [(&str, u16); 3] = [("epp", 700), ("dns", 7053), ("panel", 7070)];

/// A section of TOML, which writes strings, numbers and lists as JSON does. Keys that are null are left out.
fn section(name: &str, keys: &Value) -> String {
    let set = keys.as_object().into_iter().flatten().filter(|(_, value)| !value.is_null());
    let lines: String = set.map(|(key, value)| format!("{key} = {value}\n")).collect();
    format!("[{name}]\n{lines}")
}

impl Setup {
    /// The draft goes through the node's own parser, which checks it, and its writer, which adds the comments.
    pub(super) fn cluster_file(&self) -> Result<String, CliError> {
        let Setup { tld, domain, options } = self;
        let cluster = json!({
            "name": tld.as_str(),
            "data_dir": options.node_data_dir,
            "panel_url": self.panel_url(),
            "epp_public_address": format!("epp.{domain}:700"),
        });
        let repository = json!({
            "name": "main",
            "roid_suffix": self.roid_suffix(tld),
            "max_writes_per_second": WRITES_PER_SECOND,
            "max_wait_seconds": WRITE_WAIT_S,
        });
        let checks = json!({ "resolver": options.resolver, "allow_networks": options.allow_network });
        let mut draft = section("cluster", &cluster);
        draft += &section("repository", &repository);
        draft += &section("dns_checks", &checks);

        if let Some(place) = &options.backup {
            draft += &section("backup", &json!({ "to": place }));
        }
        if let Some(server) = &options.mail {
            draft += &section("mail", &self.mail(server)?);
        }
        if let Some(url) = &options.acme {
            let acme = json!({ "directory": url, "agree_to_terms": true, "email": self.hostmaster() });
            draft += &section("acme", &acme);
        }
        for (index, (role, host)) in self.machines().enumerate() {
            draft += &section(&format!("node.{}", index + 1), &self.node(role, host));
        }

        let file = ClusterFile::parse(Path::new("cluster.toml"), &draft);
        let mut file = file.map_err(|error| CliError::Usage(error.without_position()))?;
        self.fit_to_machine(&mut file);
        Ok(file.to_string())
    }

    /// Sets `memory_mib` for this machine's node, if it needs that. `join` does the same on the other machines.
    fn fit_to_machine(&self, file: &mut ClusterFile) {
        let Some(machine_mib) = config::machine_memory_mib() else { return };
        let is_own_address = |ip| std::net::UdpSocket::bind((ip, 0)).is_ok();
        for (id, (_, host)) in (1..).zip(self.machines()) {
            if let Some(memory_mib) = file.memory_mib_for(id, machine_mib)
                && (self.options.start || host.resolve().into_iter().any(is_own_address))
                && let Some(section) = file.nodes.get_mut(&id)
            {
                section.placement.memory_mib = Some(memory_mib);
            }
        }
    }

    pub(super) fn panel_url(&self) -> String {
        format!("https://panel.{}:7070/", self.domain)
    }

    fn hostmaster(&self) -> String {
        format!("hostmaster@{}", self.domain)
    }

    fn roid_suffix(&self, zone: &DomainName) -> String {
        let letters = zone.as_str().trim_start_matches("xn--").chars().filter(char::is_ascii_alphanumeric);
        self.options.roid_suffix.clone().unwrap_or_else(|| letters.take(8).collect::<String>().to_uppercase())
    }

    fn mail(&self, text: &str) -> Result<Value, CliError> {
        let invalid =
            || CliError::Usage(format!("--mail {text:?} is not a server such as smtp.example.net:587"));
        let (tls, server) = match text.trim_end_matches('/').split_once("://") {
            None => ("starttls", text),
            Some(("smtps", server)) => ("tls", server),
            Some(("smtp", server)) => ("none", server),
            Some(_) => return Err(invalid()),
        };
        let (host, port) = match server.rsplit_once(':') {
            Some((host, port)) if !host.contains(':') || host.ends_with(']') => {
                (host, Some(port.parse::<u16>().map_err(|_| invalid())?))
            }
            _ => (server, None),
        };

        let user = self.options.mail_user.as_ref();
        Ok(json!({
            "server": host.trim_matches(['[', ']']),
            "port": port,
            "tls": tls,
            "user": user,
            "password_file": user.map(|_| "mail.password"),
            "from": format!("noreply@{}", self.domain),
            "staff": self.hostmaster(),
            "pages": self.panel_url(),
        }))
    }

    fn node(&self, role: ConfiguredRole, host: &Host) -> Value {
        let Setup { domain, options, .. } = self;
        let mut keys = json!({
            "role": role,
            "raft": host.with_port(7001),
            "admin": host.with_port(7091),
            "rdap_url": format!("https://rdap.{domain}/"),
        });

        let ip = host.listen_ip();
        let mut ports = PORTS.to_vec();
        ports.extend(PORTS_WITH_KEYS.into_iter().filter(|_| role.holds_keys()));
        ports.push(if self.has_https(role) { ("rdap_https", 443) } else { ("rdap", 7080) });
        ports.extend(options.acme.as_ref().map(|_| ("acme_http", 80)));
        for (service, port) in ports {
            keys[service] = json!(SocketAddr::new(ip, port));
        }

        let services: &[&str] = if role.holds_keys() { &["epp", "panel", "rdap"] } else { &["rdap"] };
        for service in services.iter().filter(|_| options.acme.is_some()) {
            keys[format!("{service}_acme")] = json!(format!("{service}.{domain}"));
        }
        // The panel and RDAP use the files of EPP.
        if role.holds_keys() {
            keys["epp_certificate"] = json!(options.certificate);
            keys["epp_key"] = json!(options.certificate_key);
        }
        keys
    }

    pub(super) fn policy(&self, zone: &DomainName) -> String {
        let server = |server: &NameServer| {
            let glue = server.addresses.iter().copied().filter(|_| is_inside(&server.name, zone));
            format!("\"{}{}\"", server.name, spaced(glue))
        };
        let servers: Vec<String> = self.options.name_server.iter().map(server).collect();
        let parent =
            "\n# The outer zone takes this zone's DS records from its signer.\nparent_ds = \"cds\"\n";

        let usual = if self.options.gtld { include_str!("gtld.txt") } else { include_str!("cctld.txt") };

        include_str!("policy.txt")
            .replace("{rules}", self.options.example.map_or(usual, operations::tld::PolicyExample::text))
            .replace("{parent}", if *zone == self.tld { "" } else { parent })
            .replace("{zone}", zone.as_str())
            .replace("{roid_suffix}", &self.roid_suffix(zone))
            .replace("{servers}", &servers.join(", "))
            .replace("{contact}", &self.hostmaster())
    }

    pub(super) fn prometheus(&self) -> String {
        let example = include_str!("../../../../packaging/prometheus/prometheus.yml");
        let head = example.split("- targets:").next().unwrap_or_default();
        let targets: Vec<NodeAddress> =
            self.machines().map(|(_, host)| host.with_port(METRICS_PORT)).collect();
        format!("{head}- targets: {}\n", json!(targets))
    }
}
