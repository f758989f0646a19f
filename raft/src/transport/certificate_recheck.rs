//! Checks whether a node's certificate is still accepted, at the handshake (on both sides) and regularly while a
//! connection is open. The cluster can withdraw a certificate although its signature stays valid.

use rustls::pki_types::CertificateDer;
use std::{sync::Arc, time::Duration};
use tokio::time::sleep;

/// How often open connections are checked.
const POLL_INTERVAL: Duration = Duration::from_millis(400);

/// The cluster's verdict on a node and its certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PeerCertificateStatus {
    Good,
    /// The node was removed permanently. It may connect briefly, so that it can learn this.
    Removed,
    /// The node has another certificate now.
    Withdrawn,
}

/// Checks a node and its certificate.
pub type CertificateStatusFn = Arc<dyn Fn(u64, &CertificateDer<'_>) -> PeerCertificateStatus + Send + Sync>;

/// Returns once the certificate is no longer accepted. If it never was, returns after the first interval.
pub(super) async fn wait_until_revoked(
    check: &CertificateStatusFn,
    node: u64,
    certificate: &CertificateDer<'_>,
) -> PeerCertificateStatus {
    loop {
        sleep(POLL_INTERVAL).await;
        let status = check(node, certificate);
        if status != PeerCertificateStatus::Good {
            return status;
        }
    }
}
