//! `namingo-admin cluster invite`

use crate::{
    commands::cluster::{
        known_nodes::KnownNodes,
        membership::{add, warn_of_local_backups},
    },
    output::{
        self,
        result::{CliError, CommandOutput},
    },
    target_node::{CONFIG_HELP, TargetNode},
};
use clap::Args;
use config::{
    CertificateSource, ClusterFile, ConfiguredRole, Host, NodeAddress, ParseAddressError, TlsService,
    join::{Invitation, InvitationEvent, JoinToken},
    paths,
};
use serde::Serialize;
use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::Display,
    io,
    net::{SocketAddr, UdpSocket},
    path::{Path, PathBuf},
    time::Duration,
};

const PORT: u16 = 7002;
/// Let's Encrypt issues this many certificates a week for one set of names.
const EQUAL_CERTIFICATES_MAX: usize = 5;

#[derive(Debug, Args)]
pub struct InviteArgs {
    /// The host name or address of a new machine, or the number of a prepared node [default: all whose directories were
    /// prepared here and have no data]
    #[arg(value_name = "HOST|N", value_parser = invitee)]
    invitees: Vec<Invitee>,
    /// What the new machines are for: voter, standby or edge [default: voter]
    #[arg(long, value_name = "ROLE")]
    role: Option<ConfiguredRole>,
    /// A name for the new machines' site, such as Sydney
    #[arg(long, value_name = "TEXT")]
    label: Option<String>,
    /// Serve WHOIS, DAS and RDAP on all their addresses, and so on an anycast address too
    #[arg(long)]
    anycast: bool,
    /// Their addresses are those of routers with one-to-one NAT
    #[arg(long)]
    behind_nat: bool,
    /// Their encryption keys, as `keys export` wrote them [default: those of a node whose directory is here]
    #[arg(long, value_name = "FILE")]
    keys: Option<PathBuf>,
    /// For a new cluster: run `cluster init` first, unless the certificate authority is here already
    #[arg(long)]
    init: bool,
    #[arg(long, requires = "init", help = super::NO_BACKUP_HELP)]
    no_backup: bool,
    #[arg(long, value_name = "FILE", help = CONFIG_HELP)]
    config: Option<PathBuf>,
    /// Where the nodes reach this machine [default: port 7002 of its node's host, or of its address towards them]
    #[arg(long, value_name = "HOST:PORT")]
    listen: Option<NodeAddress>,
    /// Write each token to DIR/HOST.token or DIR/node-N.token instead of printing it
    #[arg(long, value_name = "DIR")]
    token_dir: Option<PathBuf>,
    /// How long the tokens are valid, at most a day
    #[arg(long, value_name = "SECONDS", default_value_t = 3600, value_parser = clap::value_parser!(u64).range(1..=86_400))]
    expires_in_s: u64,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Invitee {
    Node(u64),
    Machine(Host),
}

fn invitee(text: &str) -> Result<Invitee, ParseAddressError> {
    text.parse().map(Invitee::Node).or_else(|_| text.parse().map(Invitee::Machine))
}

#[derive(Default, Serialize)]
struct InviteReport {
    joined: Vec<u64>,
    expired: Vec<u64>,
}

fn failed(error: impl Display) -> CliError {
    CliError::Failed(error.to_string())
}

impl InviteArgs {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let flag = self.config.as_deref();
        let path = if self.init { target.new_cluster_file(flag) } else { target.cluster_file(flag) };
        let mut file = ClusterFile::load(&path).map_err(failed)?;
        let address = self.address(&file)?;
        if self.init && !paths::ca_dir(&file.data_dir()).exists() {
            let created = super::create_cluster(&file, self.no_backup)?;
            output::note(&format!(
                "Created cluster {} in {}.\n{}",
                created.cluster_id,
                created.data_dir.display(),
                created.recovery_key_note()
            ));
        }

        let known = KnownNodes::ask(target, &file, &Vec::from_iter(self.machines())).await?;
        let mut nodes = Vec::new();
        let mut named = BTreeMap::new();
        for invitee in &self.invitees {
            match invitee {
                Invitee::Node(node) => {
                    self.warn_of_unused_options(*node);
                    nodes.push(*node);
                }
                Invitee::Machine(host) => {
                    let Some(node) = self.prepare(target, &file, &known, host).await? else { continue };
                    nodes.push(node);
                    named.insert(node, host);
                    file = ClusterFile::load(&path).map_err(failed)?;
                }
            }
        }
        if nodes.is_empty() && !self.invitees.is_empty() {
            return CommandOutput::new(&InviteReport::default(), "Nobody is left to invite.");
        }

        let lifetime = Duration::from_secs(self.expires_in_s);
        let invitation = Invitation::open(&path, &nodes, &address, lifetime).map_err(failed)?;
        if invitation.tokens().any(|token| token.role == ConfiguredRole::Voter) {
            warn_of_voters(&file, known.voters(&file));
        }
        warn_of_equal_certificates(&file);
        for node in known.unlisted(&file) {
            output::note(&format!(
                "Warning: {} lacks [node.{node}], and the new machines get a copy of it.",
                path.display()
            ));
        }
        output::note(&format!(
            "Waiting at {address} for {} s. Run on each node's machine:",
            self.expires_in_s
        ));
        let report = self.wait(&file, &named, invitation)?;
        Ok(CommandOutput::new(&report, self.summary(&file, &report))?.with_success(report.expired.is_empty()))
    }

    fn warn_of_unused_options(&self, node: u64) {
        if self.label.is_some() || self.anycast || self.behind_nat {
            output::note(&format!(
                "Warning: node {node} is prepared already, so --label, --anycast and --behind-nat don't change it. \
                 Edit [node.{node}] instead."
            ));
        }
    }

    fn machines(&self) -> impl Iterator<Item = &Host> {
        self.invitees.iter().filter_map(|invitee| match invitee {
            Invitee::Machine(host) => Some(host),
            Invitee::Node(_) => None,
        })
    }

    fn has_machines(&self) -> bool {
        self.machines().next().is_some()
    }

    /// The node for a machine: the one that waits for it, or else a new one. `None` if the machine has its node.
    async fn prepare(
        &self,
        target: &TargetNode,
        file: &ClusterFile,
        known: &KnownNodes,
        host: &Host,
    ) -> Result<Option<u64>, CliError> {
        if let Some(node) = known.on(file, host) {
            let id = node.id;
            let is_listed = file.nodes.contains_key(&id);
            if self.role.is_some_and(|role| role != node.role) {
                return Err(CliError::Failed(format!(
                    "{host} is node {id}, with the role {}; first remove it with `cluster remove-node {id}`, and \
                     delete any [node.{id}] from {}",
                    node.role,
                    file.path.display()
                )));
            }
            if node.is_waiting {
                self.warn_of_unused_options(id);
                return Ok(Some(id));
            }
            // A replacement takes over the section.
            let remedy = if is_listed { "replace-node" } else { "remove-node" };
            output::note(&format!(
                "{host} has joined already, as node {id}. If it has lost its data or was removed, it needs a new \
                 number: run `cluster {remedy} {id}`, and invite it again."
            ));
            return Ok(None);
        }

        if host.resolve().is_empty() {
            output::note(&format!(
                "Warning: {host} has no address yet. The other nodes need one to reach it."
            ));
        }
        let section = file.section_for(self.role.unwrap_or(ConfiguredRole::Voter), host);
        let mut section = section.ok_or_else(|| failed(format!("{} has no node", file.path.display())))?;
        if !section.role.holds_keys() && section.addresses.rdap.is_some() && section.https.rdap.is_none() {
            output::note(&format!(
                "{host} will serve RDAP over plain HTTP. For HTTPS, give it a certificate for RDAP alone in cluster.toml."
            ));
        }
        section.placement.label.clone_from(&self.label);
        section.placement.behind_nat = self.behind_nat;
        if self.anycast {
            section.listen_for_anycast();
        }
        Ok(Some(add(target, &file.path, section, self.keys.as_deref()).await?.id))
    }

    fn wait(
        &self,
        file: &ClusterFile,
        named: &BTreeMap<u64, &Host>,
        mut invitation: Invitation,
    ) -> Result<InviteReport, CliError> {
        let show = |token: &JoinToken| self.show(file, token, named.get(&token.node).copied());
        invitation.tokens().try_for_each(show)?;

        let mut joined = Vec::new();
        while let Some(event) = invitation.next_event().map_err(failed)? {
            match event {
                InvitationEvent::Joined { node, from } => {
                    output::note(&format!("Node {node} has joined from {}.", from.ip().to_canonical()));
                    joined.push(node);
                }
                InvitationEvent::Refused { from } => {
                    output::note(&format!(
                        "Refused {}: its token is used or unknown.",
                        from.ip().to_canonical()
                    ));
                }
                InvitationEvent::Failed { error, next } => {
                    output::note(&format!("Node {} used its token, but did not confirm: {error}", next.node));
                    output::note("Unless it succeeded there, try again with this new token:");
                    show(&next)?;
                }
            }
        }
        Ok(InviteReport { joined, expired: invitation.tokens().map(|token| token.node).collect() })
    }

    fn summary(&self, file: &ClusterFile, report: &InviteReport) -> String {
        let authority = paths::ca_dir(&file.data_dir());
        let authority = authority.display();
        if !report.expired.is_empty() {
            let expired: Vec<String> = report.expired.iter().map(u64::to_string).collect();
            format!("The tokens have expired. For new ones, run `cluster invite {}`.", expired.join(" "))
        } else if self.has_machines() {
            format!(
                "All invited machines have their files. `cluster status` shows when they have caught up.\n\
                 Then add them to the services' names in the DNS and to your monitoring, renew the name servers' \
                 files with `zone config`, and take {authority} offline."
            )
        } else {
            format!("All invited nodes have their files. Start them, and keep {authority} offline.")
        }
    }

    fn address(&self, file: &ClusterFile) -> Result<NodeAddress, CliError> {
        // A new node must reach this machine's node anyway, also through a router.
        let of_own_node = || {
            let (_, own) = file.nodes.iter().find(|(id, _)| self.has_machines() && file.is_in_use(**id))?;
            Some(own.addresses.raft.host().with_port(PORT))
        };
        // Connecting a UDP socket sends nothing. It only asks the system for the route.
        let routed = || {
            let first = match self.invitees.first() {
                Some(Invitee::Machine(host)) => Some(host.with_port(PORT)),
                Some(Invitee::Node(id)) => file.nodes.get(id).map(|node| node.addresses.raft.clone()),
                None => None,
            };
            let first =
                first.or_else(|| file.nodes.values().next().map(|node| node.addresses.raft.clone()))?;
            let node = first.resolve().ok()?.into_iter().next()?;
            let socket = UdpSocket::bind(if node.is_ipv4() { "0.0.0.0:0" } else { "[::]:0" }).ok()?;
            socket.connect(node).ok()?;
            let own = socket.local_addr().ok()?.ip();
            // A machine often resolves its own name to loopback, which is of no use to the others.
            Some(if own.is_loopback() && !first.host().is_loopback() {
                first.host().with_port(PORT)
            } else {
                NodeAddress::Ip(SocketAddr::new(own, PORT))
            })
        };
        let address = self.listen.clone().or_else(of_own_node).or_else(routed);
        address.filter(|address| address.ip().is_none_or(|ip| !ip.is_unspecified())).ok_or_else(|| {
            CliError::Usage("say where the nodes reach this machine, as in --listen 192.0.2.10:7002".into())
        })
    }

    /// `named` is the machine as the command line has it. Whoever names one can't know its number in advance.
    fn show(&self, file: &ClusterFile, token: &JoinToken, named: Option<&Host>) -> Result<(), CliError> {
        let JoinToken { node, role, .. } = token;
        let host = named.cloned().unwrap_or_else(|| file.nodes[node].addresses.raft.host());
        let is_named = named.is_some();
        let argument = match &self.token_dir {
            None => token.encode(),
            Some(dir) => {
                let name = if is_named { format!("{host}.token") } else { format!("node-{node}.token") };
                write_token(dir, &name, token)
                    .map_err(|error| failed(format!("{}: {error}", dir.display())))?;
                format!("--token-file {name}")
            }
        };
        let start = if is_named { " --start" } else { "" };
        output::note(&format!("  node {node} ({role}, {host}): namingo-node join{start} {argument}"));
        Ok(())
    }
}

fn warn_of_voters(file: &ClusterFile, voters: usize) {
    if voters > 1 {
        warn_of_local_backups(file);
    }
    if voters.is_multiple_of(2) {
        output::note(&format!(
            "Warning: {} of {voters} voters must run for anything to be written. Add one more soon.",
            voters / 2 + 1
        ));
    }
}

fn warn_of_equal_certificates(file: &ClusterFile) {
    let mut orders = BTreeMap::<BTreeSet<String>, usize>::new();
    for source in
        file.nodes.keys().flat_map(|id| TlsService::ALL.map(|service| file.certificate_source(*id, service)))
    {
        if let Some(CertificateSource::Acme(names)) = source {
            *orders.entry(names.into_iter().collect()).or_default() += 1;
        }
    }

    for (names, count) in orders.into_iter().filter(|(_, count)| *count >= EQUAL_CERTIFICATES_MAX) {
        output::note(&format!(
            "Warning: the nodes order {count} certificates for exactly {}. Let's Encrypt issues only \
             {EQUAL_CERTIFICATES_MAX} such certificates a week. Give each node a further name of its own.",
            Vec::from_iter(names).join(", ")
        ));
    }
}

/// A script that waits for the file never sees half of it.
fn write_token(dir: &Path, name: &str, token: &JoinToken) -> io::Result<()> {
    durable::create_private_dir_all(dir)?;
    durable::replace(&dir.join(name), format!("{}\n", token.encode()), durable::PRIVATE_MODE)
}
