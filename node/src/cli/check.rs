//! `namingo-node check`: reads what a start would read, apart from the node's data. It calls no server.

use crate::{
    certificates,
    fatal_error::{FatalError, NodeResult},
    jobs, start, translation_files,
};
use clap::Args;
use config::{ClusterFile, InstalledService, PartitionsFile, environment};
use std::{
    collections::BTreeSet,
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
        let is_one_node = self.id.is_some() || self.config.is_some();
        if let Some(path) =
            self.partitions.or_else(|| environment::path(environment::PARTITIONS).filter(|_| !is_one_node))
        {
            return report(&path, &partition_problems(&path)?, "The edge's files and addresses are usable.");
        }

        let path = self.config.unwrap_or_else(environment::config);
        if let Some(note) = InstalledService::find().and_then(|service| service.config_note(&path)) {
            eprintln!("namingo-node: {note}");
        }

        let file = ClusterFile::load(&path)?;
        let here: Vec<u64> = file.nodes.keys().copied().filter(|id| file.node_dir(*id).exists()).collect();
        let only = here.first().copied().filter(|_| here.len() == 1);
        let id = match self.id {
            Some(id) => Some(id),
            None => file.choose_node(environment::node().map_err(FatalError::new)?).ok().or(only),
        };
        match id {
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
            cluster.nodes.values_mut().for_each(config::NodeSection::remove_public_services);
            cluster.translations_dir = None;
        }
        found.extend(problems(&cluster, partition.node));
    }
    Ok(found)
}

/// What would keep node `id` from starting on this machine, or from doing its jobs.
pub fn problems(file: &ClusterFile, id: u64) -> Vec<FatalError> {
    let bundle = start::load_bundle(file, id).and_then(|bundle| {
        let has_run = bundle.dir.join(&file.repository.name).exists();
        if has_run { Ok(()) } else { start::ensure_bootstrap_address(file, &bundle) }
    });
    let mut found = Vec::from_iter(bundle.err());
    let Some(section) = file.nodes.get(&id) else { return found };

    found.extend(certificates::preflight(file, id).err());
    found.extend(jobs::mail_delivery::settings(file, id).err());
    found.extend(crate::jobs::stripe_account(file, id).err());
    found.extend(file.translations_dir().and_then(|dir| translation_files::load(&dir).err()));
    let fonts = finance::load_fallback_fonts(&file.invoice_fonts());
    found.extend(fonts.err().map(|error| FatalError::with_context("cluster.invoice_fonts", error)));
    if section.role.holds_keys() {
        let headers = file.feeds.values().filter_map(|feed| feed.header_file.as_ref());
        found.extend(
            headers
                .filter_map(|path| mail::smtp::read_password(&file.resolve(path)).err())
                .map(FatalError::new),
        );
        if let Some(path) = &file.webhooks.ca_file {
            let error = http_client::trust::client_config_with(Some(&file.resolve(path))).err();
            found.extend(error.map(|error| FatalError::with_context("webhooks.ca_file", error)));
        }
        let bucket = file.backup.as_ref().filter(|backup| !backup.is_directory());
        found.extend(
            bucket.and_then(|bucket| backup::BackupLocation::open(&bucket.to).err()).map(FatalError::new),
        );
    }

    // The ports are not tried, because the running node may have them.
    let mut seen = BTreeSet::new();
    for (service, address) in section.listeners() {
        let address = section.listen_address(&address);
        if seen.insert(address.ip())
            && let Err(cause) = UdpSocket::bind((address.ip(), 0))
        {
            found.push(FatalError::bind(service, address, &cause));
        }
    }
    found
}
