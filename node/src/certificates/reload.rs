//! On SIGHUP the node reads `cluster.toml` and its certificate files again. Invalid files change nothing. Other changes
//! need a restart; the log lists them.

use super::{Certificates, ServerCertificate};
use crate::{dev_mode::DevMode, fatal_error::FatalError};
use config::{CertificateSource, ClusterFile};
use net::Shutdown;
use tokio::signal::unix::{Signal, SignalKind, signal};

/// What SIGHUP reloads.
pub struct Reloader {
    /// The configuration that the node started with.
    pub file: ClusterFile,
    pub node: u64,
    pub certificates: Certificates,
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

            // The files may be on a mount that hangs. Then this costs one thread, and none that serves clients.
            let reloading = tokio::task::spawn_blocking(move || {
                self.reload();
                self
            });
            self = tokio::select! {
                biased;
                () = shutdown.requested() => return,
                Ok(reloaded) = reloading => reloaded,
            };
        }
    }

    fn reload(&mut self) {
        match ClusterFile::load(&self.file.path) {
            Ok(newer) => self.compare(&newer),
            Err(reason) => {
                tracing::error!(%reason, "SIGHUP: the configuration can't be used, and counts as unchanged");
            }
        }
        if self.certificates.0.is_empty() {
            tracing::info!(
                "SIGHUP: this node serves nothing over TLS, so there is no certificate to read again"
            );
        }
        self.certificates.0.values().for_each(ServerCertificate::reload);
    }

    /// Updates the names of the certificate files. Logs other changes, which need a restart.
    fn compare(&mut self, newer: &ClusterFile) {
        let own = format!("node.{}.", self.node);
        let mut changed = self.file.changed_keys(newer);
        changed.retain(|key| !key.starts_with("node.") || key.starts_with(&own));
        for (service, certificate) in &mut self.certificates.0 {
            if let (CertificateSource::Files(..), Some(files @ CertificateSource::Files(..))) =
                (&certificate.source, newer.certificate_source(self.node, *service))
            {
                certificate.source = files;
                changed.retain(|key| {
                    *key != format!("{own}{service}_certificate") && *key != format!("{own}{service}_key")
                });
            }
        }

        let stored: Vec<String> = changed.extract_if(.., |key| config::is_public_setting(key)).collect();
        if !stored.is_empty() {
            let keys = stored.join(", ");
            tracing::warn!(
                keys,
                "SIGHUP: from feature level 10, only `namingo-admin settings set` changes these"
            );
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
    fn reload(&self) {
        let CertificateSource::Files(chain, key) = &self.source else { return };
        let service = self.owner.as_str();
        let file = chain.display();
        match self.install(chain, key) {
            Ok(fingerprint) => {
                tracing::info!(service, %file, %fingerprint, "SIGHUP: new connections get the certificate as it is now");
            }
            Err(reason) => tracing::error!(service, %reason, "SIGHUP: the certificate in use stays"),
        }
    }
}
