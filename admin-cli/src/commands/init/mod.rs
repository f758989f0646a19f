//! `namingo-admin init`: writes the files of a new registry.

mod files;
mod questions;
mod start;

use crate::output::{
    self,
    result::{CliError, CommandOutput},
};
use clap::Args;
use config::{ConfiguredRole, Host, command_hint::quote, paths, service_start};
use registry::DomainName;
use serde::Serialize;
use std::{
    fmt::Display,
    fs,
    net::{IpAddr, SocketAddr},
    path::{Path, PathBuf},
};

/// Write the configuration of a new registry (works without a node).
///
/// Writes cluster.toml, a policy with comments and prometheus.yml, and prints the next commands. At a terminal, it asks
/// if the TLD, the voters, the service domain or the backups are missing. No file is overwritten.
#[derive(Debug, Args)]
#[command(after_long_help = "Examples:\n  \
    namingo-admin init\n  \
    namingo-admin init --start --tld example --service-domain example.net --voter a.example.net --backup /mnt/backup\n  \
    namingo-admin init --tld example --service-domain example.net --voter 192.0.2.1,192.0.2.2,192.0.2.3 \\\n    \
    --backup s3://example-registry/main")]
pub struct InitArgs {
    /// Make this machine the only voter: write cluster.toml to /etc/namingo or NAMINGO_CONFIG, create the cluster and its
    /// recovery key, and start the package's service
    #[arg(long, conflicts_with_all = ["standby", "edge"])]
    start: bool,
    /// The TLD
    #[arg(long, value_name = "TLD", value_parser = name)]
    tld: Option<DomainName>,
    /// The TLD has a contract with ICANN [default: it is a ccTLD]
    #[arg(long)]
    gtld: bool,
    /// Start its policy from an example: nl, cz, ke or gtld
    #[arg(long, value_name = "NAME")]
    example: Option<operations::tld::PolicyExample>,
    /// A zone inside the TLD that also takes registrations, such as com.example
    #[arg(long, value_name = "ZONE", value_delimiter = ',', value_parser = name)]
    second_level: Vec<DomainName>,
    /// The domain of the services' names: epp.DOMAIN, panel.DOMAIN, rdap.DOMAIN
    #[arg(long, value_name = "DOMAIN", value_parser = name)]
    service_domain: Option<DomainName>,
    /// The host name or address of a voter's machine; a cluster has 1, 3 or 5
    #[arg(long, value_name = "HOST", value_delimiter = ',')]
    voter: Vec<Host>,
    /// The host name or address of a standby's machine
    #[arg(long, value_name = "HOST", value_delimiter = ',')]
    standby: Vec<Host>,
    /// The host name or address of an edge's machine
    #[arg(long, value_name = "HOST", value_delimiter = ',')]
    edge: Vec<Host>,
    /// A name server of the TLD; one inside it needs its addresses, as in NAME=IPV4=IPV6 [default: ns1.DOMAIN and so on, on the voters]
    #[arg(long, value_name = "NAME[=IP]", value_delimiter = ',', value_parser = name_server)]
    name_server: Vec<NameServer>,
    /// The end of the objects' ids, which never changes: 1 to 8 letters or digits [default: from the TLD]
    #[arg(long, value_name = "SUFFIX")]
    roid_suffix: Option<String>,
    /// Where backups go: s3://BUCKET/PREFIX, or a directory that all voters share
    #[arg(long, value_name = "PLACE")]
    backup: Option<String>,
    /// Make no backups, for example in a trial. A lost disk then loses the registry
    #[arg(long, conflicts_with = "backup")]
    no_backup: bool,
    /// The mail server, with STARTTLS. Put smtps:// before it for TLS from the start, or smtp:// for none
    #[arg(long, value_name = "HOST[:PORT]")]
    mail: Option<String>,
    /// The login at the mail server. Its password belongs in mail.password, beside cluster.toml
    #[arg(long, value_name = "NAME", requires = "mail")]
    mail_user: Option<String>,
    /// The directory of an ACME server, for the services' certificates
    #[arg(long, value_name = "URL", requires = "agree_to_terms", conflicts_with = "certificate")]
    acme: Option<String>,
    /// You accept that server's terms of service
    #[arg(long, requires = "acme")]
    agree_to_terms: bool,
    /// Where each voter and standby has the certificate chain for its services, in PEM. Edges don't get it
    #[arg(long, value_name = "FILE", requires = "certificate_key")]
    certificate: Option<String>,
    /// Where they have that certificate's private key
    #[arg(long, value_name = "FILE", requires = "certificate")]
    certificate_key: Option<String>,
    /// The validating resolver of the nodes
    #[arg(long, value_name = "IP:PORT", default_value = "127.0.0.1:53")]
    resolver: SocketAddr,
    /// A network that is not global, in which name servers may be checked anyway
    #[arg(long, value_name = "NETWORK", value_delimiter = ',')]
    allow_network: Vec<String>,
    /// Where the nodes keep their data
    #[arg(long, value_name = "DIR", default_value = "/var/lib/namingo")]
    node_data_dir: String,
    /// Where to write the files
    #[arg(long, value_name = "DIR", default_value = ".")]
    output: PathBuf,
}

#[derive(Clone, Debug)]
struct NameServer {
    name: DomainName,
    addresses: Vec<IpAddr>,
}

fn name(text: &str) -> Result<DomainName, CliError> {
    registry::types::idn::parse_name(text.trim_matches('.'))
        .map_err(|error| CliError::Usage(error.to_string()))
}

fn address(text: &str) -> Result<IpAddr, CliError> {
    text.parse().map_err(|_| CliError::Usage(format!("{text:?} is not an IP address")))
}

fn name_server(text: &str) -> Result<NameServer, CliError> {
    let mut parts = text.split('=');
    Ok(NameServer {
        name: name(parts.next().unwrap_or_default())?,
        addresses: parts.map(address).collect::<Result<_, _>>()?,
    })
}

fn is_inside(name: &DomainName, zone: &DomainName) -> bool {
    name.as_str().ends_with(&format!(".{zone}"))
}

/// The options, once those that are required are known.
struct Setup {
    tld: DomainName,
    domain: DomainName,
    options: InitArgs,
}

#[derive(Serialize)]
struct InitReport {
    written: Vec<PathBuf>,
}

impl InitArgs {
    pub async fn run(mut self) -> Result<CommandOutput, CliError> {
        questions::ask_if_incomplete(&mut self)?;
        let (Some(tld), Some(domain), false) =
            (self.tld.take(), self.service_domain.take(), self.voter.is_empty())
        else {
            return Err(CliError::Usage(
                "give --tld, --service-domain and --voter, or run this at a terminal".into(),
            ));
        };
        if self.name_server.is_empty() {
            // A zone needs two name servers, even if they begin on one machine.
            for (n, host) in (1..=self.voter.len().max(2)).zip(self.voter.iter().cycle()) {
                let mut addresses = host.resolve();
                // A machine often resolves its own name to loopback, which is no glue.
                addresses.retain(|ip| !ip.is_loopback() || matches!(host, Host::Ip(_)));
                self.name_server.push(NameServer { name: name(&format!("ns{n}.{domain}"))?, addresses });
            }
        }
        let setup = Setup { tld, domain, options: self };
        setup.validate()?;

        let config = setup.config_path();
        let mut files = vec![(config.clone(), setup.cluster_file()?)];
        files.extend(setup.zones().map(|zone| (setup.policy_path(zone), setup.policy(zone))));
        files.push((setup.path("prometheus.yml"), setup.prometheus()));
        let mut written = write_all(&files)?;

        let mut recovery_key_note = String::new();
        if setup.options.start {
            let created = start::create_cluster(&config).inspect_err(|_| remove_all(&written))?;
            written.push(created.data_dir.join(paths::RECOVERY_KEYS));
            recovery_key_note = format!("{}\n\n", created.recovery_key_note());
            // The user must hear of the key even if the node doesn't start.
            start::start_node(&created.data_dir).await.inspect_err(|_| output::note(&recovery_key_note))?;
        }

        let list: String = written.iter().map(|path| format!("  {}\n", path.display())).collect();
        CommandOutput::new(
            &InitReport { written },
            format!("Wrote:\n{list}\n{recovery_key_note}{}", setup.next_steps()),
        )
    }
}

impl Setup {
    /// In the order of their numbers.
    fn machines(&self) -> impl Iterator<Item = (ConfiguredRole, &Host)> {
        let InitArgs { voter, standby, edge, .. } = &self.options;
        let roles = [
            (ConfiguredRole::Voter, voter),
            (ConfiguredRole::Standby, standby),
            (ConfiguredRole::Edge, edge),
        ];
        roles.into_iter().flat_map(|(role, all)| all.iter().map(move |host| (role, host)))
    }

    fn zones(&self) -> impl Iterator<Item = &DomainName> {
        std::iter::once(&self.tld).chain(&self.options.second_level)
    }

    fn path(&self, name: &str) -> PathBuf {
        self.options.output.join(name)
    }

    fn config_path(&self) -> PathBuf {
        if self.options.start { service_start::config_path() } else { self.path("cluster.toml") }
    }

    fn policy_path(&self, zone: &DomainName) -> PathBuf {
        self.path(&format!("{zone}.toml"))
    }

    /// An edge gets neither a test certificate nor the one of EPP and the panel.
    fn has_https(&self, role: ConfiguredRole) -> bool {
        role.holds_keys() || self.options.acme.is_some()
    }

    fn validate(&self) -> Result<(), CliError> {
        let Setup { tld, domain, options } = self;
        let lacks_glue = |server: &&NameServer| is_inside(&server.name, tld) && server.addresses.is_empty();
        let is_repeated = |host: &Host| self.machines().filter(|(_, other)| *other == host).count() > 1;
        let password = self.config_path().with_file_name("mail.password");

        let problem = if ![1, 3, 5].contains(&options.voter.len()) {
            format!("--voter: a new cluster needs 1, 3 or 5 voters, not {}", options.voter.len())
        } else if options.start && options.voter.len() > 1 {
            "--start is for one voter, on this machine; add the others afterwards with `cluster invite HOST`"
                .to_owned()
        } else if options.start && options.mail_user.is_some() && !password.exists() {
            format!(
                "--start needs the password of --mail-user in {}, readable by the node's user",
                password.display()
            )
        } else if let Some((_, host)) = self.machines().find(|(_, host)| is_repeated(host)) {
            format!("{host} is given twice; each node needs an address of its own")
        } else if !domain.as_str().contains('.') {
            format!("--service-domain must be a domain such as nic.{tld}")
        } else if let Some(zone) = options.second_level.iter().find(|zone| !is_inside(zone, tld)) {
            format!("--second-level {zone} is not inside {tld}; write the whole name, such as com.{tld}")
        } else if let Some(NameServer { name, .. }) = options.name_server.iter().find(lacks_glue) {
            format!("--name-server {name} is inside {tld}, so it needs its address: {name}=192.0.2.1")
        } else if options.backup.is_none() && !options.no_backup {
            "say where backups go, with --backup s3://BUCKET/PREFIX or a directory on another machine. For a trial \
             without any, give --no-backup"
                .to_owned()
        } else {
            return Ok(());
        };
        Err(CliError::Usage(problem))
    }

    /// Says what is reachable over only one IP version.
    fn address_family_notes(&self) -> String {
        let options = &self.options;
        let is_gtld = options.gtld || options.example == Some(operations::tld::PolicyExample::Gtld);

        let mut text = String::new();
        for (family, is_ipv4) in [("IPv4", true), ("IPv6", false)] {
            // A name server without addresses here may have any.
            let has_family = |server: &&NameServer| {
                server.addresses.is_empty() || server.addresses.iter().any(|ip| ip.is_ipv4() == is_ipv4)
            };
            if options.name_server.iter().filter(has_family).count() < 2 {
                text += &format!(
                    "A zone needs two name servers with {family} (RFC 10001). Add their addresses to dns.servers in the \
                     policy or to their own zone, and give them to `zone provider add` with --extra-address.\n"
                );
            }

            // A node with a host name listens on all addresses.
            let lacks_family = |host: &Host| matches!(host, Host::Ip(ip) if ip.is_ipv4() != is_ipv4);
            if is_gtld && self.machines().all(|(_, host)| lacks_family(host)) {
                text += &format!(
                    "A gTLD needs RDAP over {family} too. Let it listen on [::] in cluster.toml, and give rdap.{} an \
                     {family} address.\n",
                    self.domain
                );
            }
        }
        text
    }

    fn next_steps(&self) -> String {
        let Setup { domain, options, .. } = self;
        let mut text = "Give these names their addresses in the DNS:\n".to_owned();
        for service in ["epp", "panel", "rdap", "whois"] {
            let serving = self.machines().filter(|(role, _)| match service {
                "rdap" => self.has_https(*role),
                "whois" => true,
                _ => role.holds_keys(),
            });
            text += &format!("  {service}.{domain}{}\n", spaced(serving.map(|(_, host)| host)));
        }
        for server in options.name_server.iter().filter(|server| !server.addresses.is_empty()) {
            text += &format!("  {}{}\n", server.name, spaced(server.addresses.iter().copied()));
        }

        let has_bucket = options.backup.as_ref().is_some_and(|place| place.starts_with("s3://"));
        let notes = [
            (
                is_inside(domain, &self.tld),
                "The service domain is inside the TLD: register or reserve it before you open.",
            ),
            (has_bucket, "Put the bucket's keys into s3-credentials, beside cluster.toml."),
            (
                options.mail_user.is_some() && !options.start,
                "Put the mail server's password into mail.password, beside cluster.toml.",
            ),
            (options.mail.is_none(), "No mail is sent until cluster.toml has [mail]."),
            (
                options.acme.is_none() && options.certificate.is_none(),
                "The services have test certificates, which no client trusts.",
            ),
            (
                !options.edge.is_empty() && !self.has_https(ConfiguredRole::Edge),
                "Edges serve RDAP over plain HTTP. For HTTPS, give each a certificate for RDAP alone in cluster.toml.",
            ),
        ];
        text.extend(notes.iter().filter(|(applies, _)| *applies).map(|(_, note)| format!("{note}\n")));
        text += &self.address_family_notes();

        text += &if options.start {
            format!(
                "\nThe node runs, with its control panel at {}\nRead and edit the policy, and then:\n",
                self.panel_url()
            )
        } else {
            let config = quote(self.config_path());
            let no_backup = if options.no_backup { " --no-backup" } else { "" };
            format!(
                "\nCreate the cluster and its recovery key. This prints the command for each machine, and waits for them:\n  \
                 namingo-admin cluster invite --init{no_backup} --config {config}\n\
                 Start the nodes. Read and edit the policy, and then, on a voter's machine:\n"
            )
        };
        for policy in self.zones().map(|zone| quote(self.policy_path(zone))) {
            text += &match options.start {
                true => format!("  namingo-admin tld apply {policy} --new\n"),
                false => format!("  namingo-admin tld plan {policy}\n"),
            };
        }
        text + "To take over a TLD from another registry, give its policy to `move start` instead.\n\
                See what is still missing:\n  namingo-admin doctor\n"
    }
}

/// Each address after a space.
fn spaced(addresses: impl Iterator<Item = impl Display>) -> String {
    addresses.map(|ip| format!(" {ip}")).collect()
}

/// Writes all files or none.
fn write_all(files: &[(PathBuf, String)]) -> Result<Vec<PathBuf>, CliError> {
    if let Some((path, _)) = files.iter().find(|(path, _)| path.symlink_metadata().is_ok()) {
        return Err(CliError::Failed(format!(
            "{} exists already, and is never overwritten; move it away",
            path.display()
        )));
    }

    let mut written = Vec::new();
    for (path, text) in files {
        let dir = path.parent().unwrap_or(Path::new("."));
        let created =
            durable::create_dir_all(dir).and_then(|()| durable::write_new(path, text, durable::DEFAULT_MODE));
        if let Err(error) = created {
            remove_all(&written);
            return Err(CliError::Failed(format!("{}: {error}", path.display())));
        }
        written.push(path.clone());
    }
    Ok(written)
}

fn remove_all(files: &[PathBuf]) {
    files.iter().for_each(|path| drop(fs::remove_file(path)));
}
