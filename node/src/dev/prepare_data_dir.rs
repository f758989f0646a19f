//! The data directory of `dev`: a `cluster.toml` and the files of `cluster init`. The next start uses them again.

use super::{DevOptions, Shape};
use crate::{
    data_dir,
    demo::{INCOMPLETE_MARKER, MAIN_REGISTRAR, REGISTRARS},
    dev_mode::{CLUSTER_NAME, PARTITION_PREFIX},
    fatal_error::FatalError,
};
use config::{
    CertificateSource, ClusterFile, ConfiguredRole, DEFAULT_DAS_MEMORY_MIB, DEFAULT_LOG_KEEP_MIB,
    DEFAULT_STATE_CACHE_MIB, HttpsConfig, LimitsConfig, NodeAddresses, NodeBundle, NodeSection,
    RepositoryConfig, TermsOfUse, paths,
};
use std::{
    collections::BTreeMap,
    fs, io,
    net::SocketAddr,
    path::{Path, PathBuf},
};

/// Difference between the ports of two nodes.
const PORT_STEP: u16 = 100;

/// Loads the cluster in the directory, or creates one. Also returns whether it is new. `partition` counts
/// from 1.
///
/// # Errors
/// The directory has a cluster with other nodes, or can't be written.
pub fn prepare(options: &DevOptions, partition: u16) -> Result<(ClusterFile, bool), FatalError> {
    let mut requested = cluster_file(options)?;
    if partition > 1 {
        requested.repository.name = format!("{PARTITION_PREFIX}{partition}");
        requested.repository.roid_suffix += &partition.to_string();
    }
    ensure_ports_free(&requested)?;

    let exists =
        requested.path.try_exists().map_err(|e| FatalError::with_context(requested.path.display(), e))?;
    if !exists {
        ensure_dir_empty(options)?;
        durable::create_dir_all(&options.data_dir)
            .map_err(|e| FatalError::with_context(options.data_dir.display(), e))?;
        config::init(&requested)?;
        write_passwords(&options.data_dir, (!options.is_minimal).then_some(MAIN_REGISTRAR))?;
        if !options.is_minimal {
            let marker = options.data_dir.join(INCOMPLETE_MARKER);
            durable::write(&marker, "").map_err(|e| FatalError::with_context(marker.display(), e))?;
        }
        // Last, because a directory without this file counts as incomplete.
        requested.write().map_err(|e| FatalError::with_context(requested.path.display(), e))?;
        return Ok((requested, true));
    }

    if options.clock.is_some() {
        return Err(FatalError::with_context(
            options.data_dir.display(),
            "holds a registry, which keeps its own time; start it without --clock, or name another --data-dir",
        ));
    }

    let mut found = ClusterFile::load(&requested.path)?;
    if options.is_sandbox && !found.repository.sandbox {
        return Err(FatalError::with_context(
            options.data_dir.display(),
            "holds a registry that is not a sandbox, and can't become one; name another --data-dir",
        ));
    }
    ensure_same_nodes(&found, &requested, &options.data_dir)?;

    migrate_all(&found, &options.data_dir)?;
    if found
        .nodes
        .iter()
        .any(|(id, node)| requested.nodes.get(id).is_some_and(|new| new.addresses != node.addresses))
    {
        // another --port-offset: the nodes tell each other
        for (id, node) in &mut found.nodes {
            node.addresses.clone_from(&requested.nodes[id].addresses);
            node.https.clone_from(&requested.nodes[id].https);
        }
        found.panel_url.clone_from(&requested.panel_url);
        found.write().map_err(|e| FatalError::with_context(found.path.display(), e))?;
    }

    Ok((found, false))
}

/// The file that a node runs with. An edge has only its part, as in production.
pub fn config_of(file: &ClusterFile, id: u64) -> PathBuf {
    let is_edge = file.nodes.get(&id).is_some_and(|node| node.role == ConfiguredRole::Edge);
    if is_edge { file.path.with_file_name(format!("edge-{id}.toml")) } else { file.path.clone() }
}

/// Each start does this, so that edges follow the user's changes to `cluster.toml`.
pub fn write_edge_files(file: &ClusterFile) -> Result<(), FatalError> {
    for (id, _) in file.nodes.iter().filter(|(_, node)| node.role == ConfiguredRole::Edge) {
        let path = config_of(file, *id);
        durable::write(&path, file.edge_text(*id)?)
            .map_err(|e| FatalError::with_context(path.display(), e))?;
    }
    Ok(())
}

fn ensure_same_nodes(
    found: &ClusterFile,
    requested: &ClusterFile,
    data_dir: &Path,
) -> Result<(), FatalError> {
    let roles = |file: &ClusterFile| file.nodes.values().map(|node| node.role).collect::<Vec<_>>();
    let has_distances = found.has_simulated_distances() || !requested.has_simulated_distances();
    if roles(found) == roles(requested) && has_distances {
        return Ok(());
    }

    let shape = Shape::of(found);
    let reason = format!(
        "holds a registry of {shape}, but you requested {}; start it with {}, name another --data-dir, or delete \
         this directory",
        Shape::of(requested),
        shape.options(),
    );
    Err(FatalError::with_context(data_dir.display(), reason))
}

/// Checks the data of all nodes before it changes any, then migrates what needs it. Until that has succeeded, the
/// version that wrote the directory can still use it.
fn migrate_all(file: &ClusterFile, data_dir: &Path) -> Result<(), FatalError> {
    let mut checked = Vec::new();
    // A node whose bundle can't be loaded says so itself, and the others run without it.
    for bundle in file.nodes.keys().filter_map(|id| NodeBundle::load(&file.node_dir(*id), *id).ok()) {
        match data_dir::check(&bundle) {
            // The node repairs this itself, or says why it can't.
            Err(error) if error.damage().is_some() => {}
            files => checked.push((bundle.node, files?)),
        }
    }
    if checked.iter().any(|(_, files)| files.needs_migration()) {
        write_passwords(data_dir, None)?;
    }
    checked.into_iter().try_for_each(|(node, files)| data_dir::run_migration(node, files))
}

/// Saves the registrars' passwords for `namingo-admin epp`, so that users need not type them.
fn write_passwords(data_dir: &Path, further: Option<&str>) -> Result<(), FatalError> {
    for registrar in REGISTRARS.map(|(handle, _)| handle).into_iter().chain(further) {
        let path = paths::registrar_password(data_dir, registrar);
        let write = || {
            durable::create_dir_all(path.parent().unwrap_or(data_dir))?;
            durable::write_private(&path, format!("{registrar}-secret\n"))
        };
        write().map_err(|e| FatalError::with_context(path.display(), e))?;
    }
    Ok(())
}

/// Checks every port before anything is written. So after a failure, the user can try again with other ports.
fn ensure_ports_free(requested: &ClusterFile) -> Result<(), FatalError> {
    for (id, node) in &requested.nodes {
        for (service, address) in node.listeners() {
            std::net::TcpListener::bind(address.listen_address()).map_err(|e| {
                FatalError::with_context(
                    format!("{service} of node {id} can't listen on {address}"),
                    format!("{e}; see --port-offset"),
                )
            })?;
        }
    }
    Ok(())
}

fn ensure_dir_empty(options: &DevOptions) -> Result<(), FatalError> {
    match fs::read_dir(&options.data_dir).map(|mut entries| entries.next().is_some()) {
        Ok(true) => Err(FatalError::with_context(
            options.data_dir.display(),
            "is not empty and holds no registry; name another --data-dir",
        )),
        Ok(false) => Ok(()),
        Err(e) if e.kind() == io::ErrorKind::NotFound => Ok(()),
        Err(e) => Err(FatalError::with_context(options.data_dir.display(), e)),
    }
}

fn cluster_file(options: &DevOptions) -> Result<ClusterFile, FatalError> {
    let mut nodes = BTreeMap::new();
    let Shape { voters, .. } = options.shape;
    for id in 1..=options.shape.nodes() {
        let role = if id <= voters { ConfiguredRole::Voter } else { ConfiguredRole::Edge };
        // Edges always start at +300, even with a single voter, so that their ports are easy to remember.
        let slot = if role == ConfiguredRole::Edge { (id - voters - 1) + voters.max(3) } else { id - 1 };
        let addresses = addresses(role, slot, options.port_offset)
            .ok_or_else(|| FatalError::new("--port-offset: a port would be above 65535"))?;
        let https = https(role, &addresses);
        nodes.insert(
            id,
            NodeSection {
                role,
                addresses,
                epp_certificate: None,
                epp_key: None,
                local_checks_ms: None,
                placement: options.shape.placement(id),
                https,
            },
        );
    }

    Ok(ClusterFile {
        path: options.data_dir.join("cluster.toml"),
        name: CLUSTER_NAME.into(),
        data_dir: ".".into(),
        profile: options.shape.profile(),
        log_keep_mib: DEFAULT_LOG_KEEP_MIB,
        das_memory_mib: DEFAULT_DAS_MEMORY_MIB,
        das_single_digit: false,
        state_cache_mib: DEFAULT_STATE_CACHE_MIB,
        drills: true,
        heartbeat_url_file: None,
        translations_dir: None,
        invoice_fonts: Vec::new(),
        epp_public_address: None,
        repository: RepositoryConfig {
            name: "main".into(),
            roid_suffix: "NAMINGO".into(),
            documentation_addresses: true,
            sandbox: options.is_sandbox,
            max_writes_per_second: None,
            max_wait_seconds: None,
        },
        terms: TermsOfUse::default(),
        access: config::AccessConfig::default(),
        limits: limits(),
        dns_checks: config::DnsChecksConfig::default(),
        webhooks: config::WebhooksConfig::loopback(),
        http_proxy: None,
        backup: (!options.is_minimal).then(|| config::BackupConfig::to("backups")),
        mail: None,
        service: None,
        feeds: std::collections::BTreeMap::new(),
        stripe: None,
        acme: None,
        panel_url: nodes.values().find_map(|node| node.addresses.panel).map(|at| format!("https://{at}/")),
        nodes,
    })
}

/// RDAP over HTTPS has the port after that of plain RDAP. Edges borrow the test certificate of node 1.
fn https(role: ConfiguredRole, addresses: &NodeAddresses) -> HttpsConfig {
    let dir = config::paths::node_dir("".as_ref(), 1);
    let borrowed =
        CertificateSource::Files(dir.join(config::paths::EPP_CERTIFICATE), dir.join(config::paths::EPP_KEY));
    HttpsConfig {
        rdap_https: Vec::from_iter(addresses.rdap.map(|at| SocketAddr::new(at.ip(), at.port() + 1))),
        rdap: (!role.holds_keys()).then_some(borrowed),
        ..HttpsConfig::default()
    }
}

/// All clients use the loopback address, so one source may open all connections. There are enough of them for load
/// tests.
fn limits() -> LimitsConfig {
    let mut limits = LimitsConfig::default();
    let LimitsConfig { epp, whois, das, rdap, .. } = &mut limits;
    for service in [&mut epp.service, whois, das, rdap] {
        (service.connections, service.connections_per_source) = (4000, 4000);
    }
    limits
}

fn addresses(role: ConfiguredRole, slot: u64, offset: u16) -> Option<NodeAddresses> {
    let step = PORT_STEP.checked_mul(u16::try_from(slot).ok()?)?;
    let at =
        |port: u16| Some(SocketAddr::from(([127, 0, 0, 1], port.checked_add(step)?.checked_add(offset)?)));
    Some(NodeAddresses {
        raft: at(7001)?.into(),
        admin: at(7091)?.into(),
        metrics: Some(at(7090)?),
        epp: if role.holds_keys() { Some(at(7700)?) } else { None },
        whois: Some(at(7043)?),
        das: Some(at(7044)?),
        rdap: Some(at(7080)?),
        dns: if role.holds_keys() { Some(at(7053)?) } else { None },
        panel: if role.holds_keys() { Some(at(7070)?) } else { None },
        rdap_url: None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn options(voters: u64, edges: u64, port_offset: u16) -> DevOptions {
        DevOptions {
            shape: Shape { voters, edges, ..Shape::ONE_NODE },
            data_dir: "dev".into(),
            port_offset,
            clock: None,
            is_minimal: true,
            is_signed: false,
            is_sandbox: false,
            has_incident: false,
        }
    }

    #[test]
    fn uses_documented_ports() {
        let file = cluster_file(&options(3, 1, 10_000)).unwrap();
        let ports = |id: u64| file.nodes[&id].addresses.named().map(|(_, a)| a.port()).collect::<Vec<_>>();
        assert_eq!(ports(1), [17_001, 17_091, 17_090, 17_700, 17_043, 17_044, 17_080, 17_053, 17_070]);
        assert_eq!(ports(3), [17_201, 17_291, 17_290, 17_900, 17_243, 17_244, 17_280, 17_253, 17_270]);
        // An edge at +300, without EPP and zones.
        assert_eq!(ports(4), [17_301, 17_391, 17_390, 17_343, 17_344, 17_380]);
        assert!(cluster_file(&options(1, 0, 60_000)).is_err());
    }
}
