//! `dev --partitions`: further clusters beside the first, and edges that follow all of them.

use super::{DevOptions, prepare_data_dir, shape::partition_dir};
use crate::{demo, dev_mode::PARTITION_PREFIX, fatal_error::FatalError};
use config::{ClusterFile, ConfiguredRole, PartitionSection, PartitionsFile, command_hint::quote, paths};
use std::net::SocketAddr;

/// Difference between the ports of two partitions.
const PORT_STEP: u16 = 3;
/// An edge's status port is this far above that of its node in the first partition.
const STATUS_PORT_STEP: u16 = 9;

/// Loads or creates the clusters after the first. They have no history.
pub fn prepare_clusters(options: &DevOptions) -> Result<Vec<ClusterFile>, FatalError> {
    let prepare = |number: u16| {
        let own = DevOptions {
            data_dir: partition_dir(&options.data_dir, number),
            port_offset: options.port_offset.saturating_add(PORT_STEP * (number - 1)),
            is_minimal: true,
            ..options.clone()
        };
        Ok(prepare_data_dir::prepare(&own, number)?.0)
    };
    (2..=options.shape.partitions).map(prepare).collect()
}

/// Writes the file of each edge. The TLDs of an existing file are kept, because the user may have added some.
pub fn write_files(
    options: &DevOptions,
    clusters: &[ClusterFile],
) -> Result<Vec<PartitionsFile>, FatalError> {
    let has_history = paths::registrar_password(&options.data_dir, demo::MAIN_REGISTRAR).exists();
    let mut files = Vec::new();
    for (id, edge) in clusters[0].nodes.iter().filter(|(_, node)| node.role == ConfiguredRole::Edge) {
        let path = options.data_dir.join(format!("partitions-{id}.toml"));
        let existing = if path.exists() { PartitionsFile::load(&path)?.partitions } else { Vec::new() };
        let section = |(index, cluster): (usize, &ClusterFile)| {
            let history =
                demo::HISTORY_TLDS.into_iter().filter(|_| has_history && index == 0).map(str::to_owned);
            let tlds = history.chain(demo::tld_names(&cluster.repository.name));
            let config = prepare_data_dir::config_of(cluster, *id);
            PartitionSection {
                name: format!("{PARTITION_PREFIX}{}", index + 1),
                config: config.strip_prefix(&options.data_dir).unwrap_or(&config).to_owned(),
                node: *id,
                tlds: existing.get(index).map_or_else(|| tlds.collect(), |section| section.tlds.clone()),
            }
        };

        let metrics = edge
            .addresses
            .metrics
            .map(|at| SocketAddr::new(at.ip(), at.port().saturating_add(STATUS_PORT_STEP)));
        let file =
            PartitionsFile { path, metrics, partitions: clusters.iter().enumerate().map(section).collect() };

        durable::write(&file.path, file.to_string())
            .map_err(|e| FatalError::with_context(file.path.display(), e))?;
        files.push(file);
    }
    Ok(files)
}

/// The readiness of every partition at every edge, as address and path.
pub fn readiness_urls(edges: &[PartitionsFile]) -> Vec<(SocketAddr, String)> {
    let mut urls = Vec::new();
    for edge in edges {
        urls.extend(
            edge.partitions.iter().filter_map(|it| Some((edge.metrics?, format!("/readyz/{}", it.name)))),
        );
    }
    urls
}

/// The part of the first screen that is about the partitions. Empty without them.
pub fn banner(clusters: &[ClusterFile], edges: &[PartitionsFile]) -> String {
    let Some(edge) = edges.first() else { return String::new() };
    let at = &clusters[0].nodes[&edge.partitions[0].node].addresses;
    let mut lines = vec![format!("\n\nOne edge answers for {} partitions:", clusters.len())];
    for (section, cluster) in edge.partitions.iter().zip(clusters) {
        let tlds = Vec::from_iter(section.tlds.iter().map(String::as_str)).join(", ");
        let dir = quote(cluster.path.parent().unwrap_or(&cluster.path));
        lines.push(format!("  {} has {tlds}; manage it with --data-dir {dir}", section.name));
    }
    for domain in clusters.iter().map(|cluster| demo::domain_name(&cluster.repository.name)) {
        lines.extend(at.whois.map(|whois| format!("  whois -h {} -p {} {domain}", whois.ip(), whois.port())));
    }
    lines.extend(edge.metrics.map(|status| format!("  curl http://{status}/partitions")));
    lines.join("\n")
}
