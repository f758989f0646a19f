//! `cluster.toml`: the nodes that bootstrap the cluster and the addresses they use.
//!
//! Parses the text into a [`ClusterFile`], validates it, writes it with comments, and compares two versions. Every
//! error names file, line and key.

mod access_section;
mod backup_section;
mod changed_keys;
mod dns_checks_section;
mod edge_certificate;
mod edge_part;
pub(crate) mod edit_node_sections;
mod error;
mod feed_sections;
mod http_proxy_section;
mod https_keys;
mod limits_section;
mod mail_section;
mod parse;
mod partitions_file;
mod public_settings;
mod secret_files;
mod service_section;
mod stripe_section;
mod validate;
mod webhooks_section;
mod write;

pub use edge_certificate::EdgeCertificateError;
pub use edge_part::EDGE_FILE_NOTE;
pub use error::ConfigError;

pub use feed_sections::FeedConfig;
pub use partitions_file::{PARTITIONS_MAX, PartitionSection, PartitionsFile};
pub use public_settings::is_public_setting;
pub use stripe_section::StripeConfig;
pub use webhooks_section::WebhooksConfig;

use crate::{
    AccessConfig, AcmeConfig, BackupConfig, ConfiguredRole, ElectionProfile, HttpsConfig, LimitsConfig,
    MailConfig, NodeAddresses, RepositoryConfig, ServiceConfig, paths,
};
use std::{
    collections::BTreeMap,
    io,
    path::{Path, PathBuf},
};

pub const DEFAULT_LOG_KEEP_MIB: u32 = 1024;

pub const DEFAULT_DAS_MEMORY_MIB: u32 = 256;

pub const DEFAULT_STATE_CACHE_MIB: u32 = 1024;

/// The contents of `cluster.toml`. Paths are relative to the file, as written there.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClusterFile {
    pub path: PathBuf,
    /// The cluster's display name. It also appears in certificates.
    pub name: String,
    pub data_dir: PathBuf,
    pub profile: ElectionProfile,
    /// How much log a node keeps beyond what a restart needs, in MiB. A node that was away catches up from this log. If
    /// it missed more than that, it needs a snapshot.
    pub log_keep_mib: u32,
    /// Memory for the fingerprints that DAS answers from, in MiB. Each name takes about 8 bytes. If they don't fit, or
    /// with 0, DAS reads the state file.
    pub das_memory_mib: u32,
    /// Whether DAS answers one digit and closes the connection, as that of PHP Namingo.
    pub das_single_digit: bool,
    /// Page cache of the state file, in MiB.
    pub state_cache_mib: u32,
    /// Whether `namingo-admin drill` may cause faults here.
    pub drills: bool,
    /// A file with the URL that the leader calls to show that there is one. Whoever knows the URL can do that too.
    pub heartbeat_url_file: Option<PathBuf>,
    /// The operator's own texts and languages.
    pub translations_dir: Option<PathBuf>,
    /// Fonts for the scripts that the built-in font of PDF invoices lacks.
    pub invoice_fonts: Vec<PathBuf>,
    /// Where registrars reach EPP, as the panel tells them.
    pub epp_public_address: Option<crate::NodeAddress>,
    pub repository: RepositoryConfig,
    pub terms: TermsOfUse,
    pub access: AccessConfig,
    pub limits: LimitsConfig,
    pub dns_checks: crate::DnsChecksConfig,
    pub webhooks: WebhooksConfig,
    pub http_proxy: Option<http_client::Proxy>,
    /// `None` if there are no backups.
    pub backup: Option<BackupConfig>,
    /// `None` if this registry sends no mail.
    pub mail: Option<MailConfig>,
    /// `None` if no outside service verifies registrants.
    pub service: Option<ServiceConfig>,
    /// Abuse feeds, by name.
    pub feeds: BTreeMap<String, FeedConfig>,
    /// `None` if registrars can't pay by card.
    pub stripe: Option<StripeConfig>,
    /// `None` if no certificate comes from an ACME server.
    pub acme: Option<AcmeConfig>,
    /// As written in the file; see [`ClusterFile::panel_url`].
    pub panel_url: Option<String>,
    /// By node ID.
    pub nodes: BTreeMap<u64, NodeSection>,
}

/// The terms of use in the responses of WHOIS and RDAP on this node. Defaults apply to what is absent.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TermsOfUse {
    pub text: Option<String>,
    /// The address of the full terms.
    pub url: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeSection {
    pub role: ConfiguredRole,
    pub addresses: NodeAddresses,
    /// The operator's own certificate for EPP. Replaces the one from `cluster init`.
    pub epp_certificate: Option<PathBuf>,
    pub epp_key: Option<PathBuf>,
    /// How late a `domain:check` at this node may be. `None`: every check asks the leader.
    pub local_checks_ms: Option<u32>,
    pub https: HttpsConfig,
    pub placement: Placement,
}

/// What is true of one machine only. A further node doesn't inherit it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Placement {
    /// A name for people, such as "Sydney".
    pub label: Option<String>,
    pub prefer_leader: bool,
    /// The host of `raft` is a router's address, which this machine doesn't have.
    pub behind_nat: bool,
    /// The limit for the node's caches, buffers and connections together.
    pub memory_mib: Option<u32>,
    /// What this node adds to each round trip between it and another node, to simulate a distance on one machine.
    pub simulated_delay_ms: Option<u32>,
}

/// The most characters in a node's label.
pub const LABEL_MAX: usize = 40;

impl ClusterFile {
    pub fn has_simulated_distances(&self) -> bool {
        self.nodes.values().any(|node| node.placement.simulated_delay_ms.is_some())
    }

    /// The simulated part of a round trip between two nodes: the sum of their `simulated_delay_ms`.
    pub fn simulated_round_trip(&self, one: u64, other: u64) -> std::time::Duration {
        let delay_ms = |id: u64| self.nodes.get(&id).and_then(|node| node.placement.simulated_delay_ms);
        let sum_ms = delay_ms(one).unwrap_or(0) + delay_ms(other).unwrap_or(0);
        std::time::Duration::from_millis(sum_ms.into())
    }

    /// Compares `repository.sandbox` with what the cluster was bootstrapped as.
    ///
    /// # Errors
    /// They differ.
    pub fn ensure_sandbox_matches(&self, is_sandbox: bool) -> Result<(), ConfigError> {
        let reason = match (self.repository.sandbox, is_sandbox) {
            (true, false) => "this data is production's, which can't become a sandbox; remove the key",
            (false, true) => "this data is a sandbox's, which can't become production; set the key to true",
            _ => return Ok(()),
        };
        Err(ConfigError::new(&self.path, None, "repository.sandbox", reason))
    }

    /// Reads and checks a file.
    ///
    /// # Errors
    /// The first error, with file, line and key.
    pub fn load(path: &Path) -> Result<ClusterFile, ConfigError> {
        let whole = |reason: String| ConfigError::new(path, None, "", reason);
        let text = crate::bounded_read::read_text(path).map_err(|e| match e.kind() {
            io::ErrorKind::NotFound => whole("no such file; select one with --config".into()),
            _ => whole(format!("cannot be read: {e}")),
        })?;
        ClusterFile::parse(path, &text)
    }

    /// Parses and checks `text` as the contents of `path`.
    ///
    /// # Errors
    /// As [`ClusterFile::load`].
    pub fn parse(path: &Path, text: &str) -> Result<ClusterFile, ConfigError> {
        let (file, lines) = parse::read(path, text)?;
        validate::validate(&file, &lines)?;
        Ok(file)
    }

    /// Checks that the nodes in the file can bootstrap a cluster. This does not apply to a running cluster, whose file
    /// may list more or fewer voters.
    ///
    /// # Errors
    /// The number of voters is wrong.
    pub fn validate_bootstrap(&self) -> Result<(), ConfigError> {
        let voters = self.nodes.values().filter(|node| node.role == ConfiguredRole::Voter).count();
        if [1, 3, 5].contains(&voters) {
            return Ok(());
        }
        let reason = format!("a new cluster needs 1, 3 or 5 voters, not {voters}");
        Err(ConfigError::new(&self.path, None, "node", reason))
    }

    /// Returns the text of one `[node.N]` section, with comments.
    pub(crate) fn section(id: u64, node: &NodeSection) -> String {
        write::SectionText(id, node).to_string()
    }

    /// Writes the file, with comments, to its `path`. Replaces an existing file.
    pub fn write(&self) -> io::Result<()> {
        durable::write(&self.path, self.to_string())
    }

    /// Makes the HTTP clients that this process builds from now on follow `[http_proxy]`.
    pub fn install_http_proxy(&self) {
        http_client::Proxy::set_current(self.http_proxy.clone());
    }

    /// Resolves a path that is relative to the file.
    pub fn resolve(&self, path: &Path) -> PathBuf {
        self.path.parent().unwrap_or(Path::new("")).join(path)
    }

    /// The location of the backups: a directory, relative to the working directory, or the URL of a bucket.
    pub fn backup_location(&self) -> Option<String> {
        let config = self.backup.as_ref()?;
        let directory = || self.resolve(Path::new(&config.to)).to_string_lossy().into_owned();
        Some(if config.is_directory() { directory() } else { config.to.clone() })
    }

    /// The directory with all nodes' directories.
    pub fn data_dir(&self) -> PathBuf {
        self.resolve(&self.data_dir)
    }

    pub fn translations_dir(&self) -> Option<PathBuf> {
        self.translations_dir.as_ref().map(|dir| self.resolve(dir))
    }

    pub fn invoice_fonts(&self) -> Vec<PathBuf> {
        self.invoice_fonts.iter().map(|path| self.resolve(path)).collect()
    }

    pub fn node_dir(&self, id: u64) -> PathBuf {
        paths::node_dir(&self.data_dir(), id)
    }

    /// The files with the certificate chain and the key for EPP on node `id`. `None` if it does not serve EPP.
    pub fn epp_identity(&self, id: u64) -> Option<(PathBuf, PathBuf)> {
        let node = self.nodes.get(&id)?;
        node.addresses.epp?;
        let dir = self.node_dir(id);
        Some(match (&node.epp_certificate, &node.epp_key) {
            (Some(certificate), Some(key)) => (self.resolve(certificate), self.resolve(key)),
            _ => (dir.join(paths::EPP_CERTIFICATE), dir.join(paths::EPP_KEY)),
        })
    }
}
