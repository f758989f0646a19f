//! `namingo-node check`: reads what a start would read, apart from the node's data. It calls no server.

use super::run::partitions_file;
use crate::{
    certificates,
    fatal_error::{FatalError, NodeResult},
    jobs, start, translation_files,
};
use clap::Args;
use config::{ClusterFile, InstalledService, NodeSection, PartitionsFile, environment, paths};
use std::{
    collections::BTreeSet,
    fs,
    io::{self, Write},
    net::UdpSocket,
    path::{Path, PathBuf},
};

#[derive(Args)]
pub struct CheckArgs {
    /// The cluster's file [env: NAMINGO_CONFIG] [default: cluster.toml, or else /etc/namingo/cluster.toml]
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// Also check this node's files and addresses [env: NAMINGO_NODE] [default: the one in the data directory]
    #[arg(long, value_name = "N")]
    id: Option<u64>,
    /// Check an edge that follows the clusters in this file [env: NAMINGO_PARTITIONS]
    #[arg(long, value_name = "FILE", conflicts_with_all = ["config", "id"])]
    partitions: Option<PathBuf>,
}

impl CheckArgs {
    pub fn run(self) -> NodeResult {
        let partitions = partitions_file(self.partitions.as_deref(), self.config.as_deref(), self.id);
        if let Some(path) = partitions {
            return report(&path, &partition_problems(&path)?, "The edge's files and addresses are usable.");
        }

        let path = self.config.clone().unwrap_or_else(environment::config);
        if let Some(note) = InstalledService::find().and_then(|service| service.config_note(&path)) {
            eprintln!("namingo-node: {note}");
        }

        let file = ClusterFile::load(&path)?;
        match self.node_to_check(&file)? {
            Some(id) => report(
                &file.path,
                &problems(&file, id),
                &format!("The files and addresses of node {id} are usable."),
            ),
            None => {
                report(&file.path, &[], "No node's files or addresses were checked: choose a node with --id.")
            }
        }
    }

    /// The node that `run` would choose, or else the only one that has a directory here.
    fn node_to_check(&self, file: &ClusterFile) -> Result<Option<u64>, FatalError> {
        if let Some(id) = self.id {
            return Ok(Some(id));
        }
        let variable = environment::node().map_err(FatalError::new)?;
        if let Ok(id) = file.choose_node(variable) {
            return Ok(Some(id));
        }

        // Unlike for `run`, that is no error: the cluster's file can be checked alone, and so can a directory that is
        // prepared for another machine.
        let present: Vec<u64> = file.nodes.keys().copied().filter(|id| file.node_dir(*id).exists()).collect();
        match present.as_slice() {
            [only] => Ok(Some(*only)),
            _ => Ok(None),
        }
    }
}

fn report(path: &Path, problems: &[FatalError], scope: &str) -> NodeResult {
    if !problems.is_empty() {
        return Err(FatalError::new(format!("{} can't be used here:{}", path.display(), list(problems))));
    }
    // A reader that has gone changes nothing about the result.
    let _ = writeln!(io::stdout(), "{} is valid. {scope}", path.display());
    Ok(())
}

pub fn list(problems: &[FatalError]) -> String {
    problems.iter().map(|problem| format!("\n  {problem}")).collect()
}

fn partition_problems(path: &Path) -> Result<Vec<FatalError>, FatalError> {
    let file = PartitionsFile::load(path)?;
    let mut found = Vec::new();
    for (index, (partition, mut cluster)) in file.partitions.iter().zip(file.load_clusters()?).enumerate() {
        // Only the first cluster configures the public services.
        if index > 0 {
            cluster.nodes.values_mut().for_each(NodeSection::remove_public_services);
            cluster.translations_dir = None;
        }
        found.extend(problems(&cluster, partition.node));
    }
    Ok(found)
}

/// What would keep node `id` from starting on this machine, or from doing its jobs.
pub fn problems(file: &ClusterFile, id: u64) -> Vec<FatalError> {
    let mut found = Vec::new();
    found.extend(check_bundle(file, id).err());

    // If the node has no section, the bundle's check has reported that.
    let Some(section) = file.nodes.get(&id) else { return found };

    found.extend(certificates::preflight(file, id).err());
    found.extend(jobs::mail_delivery::settings(file, id).err());
    found.extend(jobs::stripe_account(file, id).err());
    found.extend(check_translations(file).err());
    found.extend(check_invoice_fonts(file).err());

    if section.role.holds_keys() {
        found.extend(secret_file_problems(file));
        found.extend(check_webhook_ca(file).err());
        found.extend(check_backup_bucket(file).err());
    } else {
        found.extend(file.ensure_edge_certificate(id).err().map(FatalError::from));
        found.extend(former_key_holders(file));
    }

    found.extend(address_problems(section));
    found
}

fn check_bundle(file: &ClusterFile, id: u64) -> NodeResult {
    let bundle = start::load_bundle(file, id)?;

    // A member may have another address by now. Only its log shows membership, and this command doesn't open that. So
    // a node that has run counts as a member.
    if has_run(file, id) {
        return Ok(());
    }
    start::ensure_bootstrap_address(file, &bundle)
}

pub fn has_run(file: &ClusterFile, id: u64) -> bool {
    file.node_dir(id).join(&file.repository.name).exists()
}

/// A machine that becomes an edge may still have the directory of its time as a voter or standby.
fn former_key_holders(file: &ClusterFile) -> Vec<FatalError> {
    let is_listed = |dir: &Path| file.nodes.keys().any(|id| file.node_dir(*id) == dir);
    let mut found = Vec::new();
    for dir in fs::read_dir(file.data_dir()).into_iter().flatten().flatten().map(|entry| entry.path()) {
        if dir.join(paths::KEYS).exists() && !is_listed(&dir) {
            let reason = "has the keys of a former node, which an edge must not have; delete it, and that node's TLS keys";
            found.push(FatalError::with_context(dir.display(), reason));
        }
    }
    found
}

fn check_translations(file: &ClusterFile) -> NodeResult {
    if let Some(dir) = file.translations_dir() {
        translation_files::load(&dir)?;
    }
    Ok(())
}

fn check_invoice_fonts(file: &ClusterFile) -> NodeResult {
    finance::load_fallback_fonts(&file.invoice_fonts())
        .map_err(|error| FatalError::with_context("cluster.invoice_fonts", error))?;
    Ok(())
}

fn secret_file_problems(file: &ClusterFile) -> Vec<FatalError> {
    let feed_headers = file.feeds.values().filter_map(|feed| feed.header_file.as_ref());
    let mut found = Vec::new();
    for path in feed_headers.chain(&file.heartbeat_url_file) {
        // The secret is on the first line of its file, like the mail server's password.
        if let Err(error) = mail::smtp::read_password(&file.resolve(path)) {
            found.push(FatalError::new(error));
        }
    }
    found
}

fn check_webhook_ca(file: &ClusterFile) -> NodeResult {
    if let Some(path) = &file.webhooks.ca_file {
        http_client::trust::client_config_with(Some(&file.resolve(path)))
            .map_err(|error| FatalError::with_context("webhooks.ca_file", error))?;
    }
    Ok(())
}

fn check_backup_bucket(file: &ClusterFile) -> NodeResult {
    if let Some(settings) = &file.backup
        && !settings.is_directory()
    {
        backup::BackupLocation::open(&settings.to).map_err(FatalError::new)?;
    }
    Ok(())
}

/// One problem for each IP address of the node that this machine doesn't have.
fn address_problems(section: &NodeSection) -> Vec<FatalError> {
    let mut found = Vec::new();
    let mut tried = BTreeSet::new();
    for (service, address) in section.listeners() {
        let address = section.listen_address(&address);
        let is_new = tried.insert(address.ip());
        if !is_new {
            continue;
        }

        // Binding port 0 tests whether the address is this machine's. The running node may have the real port.
        let bound = UdpSocket::bind((address.ip(), 0));
        if let Err(cause) = bound {
            found.push(FatalError::bind(service, address, &cause));
        }
    }
    found
}
