//! Replaces the EPP certificate without a restart. On SIGHUP the node reads `cluster.toml` and the certificate again.
//! Open sessions continue, and invalid files change nothing. Other changes need a restart; the log lists them.

use crate::{dev_mode::DevMode, fatal_error::FatalError, metrics::NodeMetrics};
use cluster::{ClusterFile, expiry_of};
use net::{
    Fingerprint, Shutdown, Tls,
    tls::{ServerIdentity, TlsError},
};
use rustls::ServerConfig;
use std::{path::PathBuf, sync::Arc};
use tokio::signal::unix::{Signal, SignalKind, signal};

/// The EPP certificate: its files and the server that uses it.
pub struct ServerCertificate {
    pub tls: Tls,
    /// The same for browsers, without asking for a client certificate.
    pub web: Tls,
    files: (PathBuf, PathBuf),
    metrics: NodeMetrics,
}

/// What SIGHUP reloads.
pub struct Reloader {
    /// The configuration that the node started with.
    pub file: ClusterFile,
    pub node: u64,
    pub certificate: Option<ServerCertificate>,
}

/// Handles SIGHUP, which would otherwise end the process. Signals that arrive before [`Reloader::run`] are not lost.
/// `dev` with a single process does not handle it: there it means that the terminal was closed, and the registry should
/// end too.
///
/// # Errors
/// Signals can't be handled.
pub fn listen_for_sighup(demo: DevMode) -> Result<Option<Signal>, FatalError> {
    if matches!(demo, DevMode::InProcess(_)) {
        return Ok(None);
    }
    signal(SignalKind::hangup())
        .map(Some)
        .map_err(|e| FatalError::with_context("signals can't be listened for", e))
}

impl Reloader {
    /// Reloads on each signal until the shutdown is requested.
    pub async fn run(mut self, mut hangups: Signal, mut shutdown: Shutdown) {
        loop {
            tokio::select! {
                biased;
                () = shutdown.requested() => return,
                received = hangups.recv() => if received.is_none() { return },
            }
            self.reload();
        }
    }

    fn reload(&mut self) {
        match ClusterFile::load(&self.file.path) {
            Ok(newer) => self.compare(&newer),
            Err(reason) => {
                tracing::error!(%reason, "SIGHUP: the configuration can't be used, and counts as unchanged");
            }
        }
        match &self.certificate {
            None => {
                tracing::info!("SIGHUP: this node serves no EPP, so there is no certificate to read again");
            }
            Some(certificate) => certificate.reload(),
        }
    }

    /// Updates the names of the certificate files. Logs other changes, which need a restart.
    fn compare(&mut self, newer: &ClusterFile) {
        let own = format!("node.{}.", self.node);
        let mut changed = self.file.changed_keys(newer);
        changed.retain(|key| !key.starts_with("node.") || key.starts_with(&own));
        if let Some((certificate, files)) = self.certificate.as_mut().zip(newer.epp_identity(self.node)) {
            certificate.files = files;
            changed.retain(|key| !key.ends_with(".epp_certificate") && !key.ends_with(".epp_key"));
        }
        if !changed.is_empty() {
            let keys = changed.join(", ");
            tracing::warn!(
                keys,
                "SIGHUP: these keys have changed and are read only at a start: restart the node"
            );
        }
    }
}

impl ServerCertificate {
    /// Reads a certificate chain and its key.
    ///
    /// # Errors
    /// A file can't be used. The error names it.
    pub fn load(files: (PathBuf, PathBuf), metrics: NodeMetrics) -> Result<ServerCertificate, TlsError> {
        let (config, web, _) = read(&files, &metrics)?;
        Ok(ServerCertificate { tls: Tls::new(config), web: Tls::new(web), files, metrics })
    }

    fn reload(&self) {
        match read(&self.files, &self.metrics) {
            Ok((config, web, fingerprint)) => {
                self.tls.replace(config);
                self.web.replace(web);
                let file = self.files.0.display();
                tracing::info!(%file, %fingerprint, "SIGHUP: new EPP connections get the certificate as it is now");
            }
            Err(reason) => tracing::error!(%reason, "SIGHUP: the EPP certificate in use stays"),
        }
    }
}

fn read(
    (chain, key): &(PathBuf, PathBuf),
    metrics: &NodeMetrics,
) -> Result<(Arc<ServerConfig>, Arc<ServerConfig>, Fingerprint), TlsError> {
    let identity = ServerIdentity::load(chain, key)?;
    // A chain expires with the first of its certificates.
    let (fingerprint, ends) = (identity.fingerprint(), identity.chain().iter().filter_map(expiry_of).min());
    let web = identity.web_config()?;
    let config = identity.server_config()?;
    metrics.set_certificate_expiry("epp", ends);
    Ok((config, web, fingerprint))
}
