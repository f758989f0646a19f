//! Logs why handshakes fail, so that staff can help a registrar that never reaches the login.

use std::{
    io,
    net::SocketAddr,
    time::{Duration, Instant},
};

use parking_lot::Mutex;
use tracing::{debug, warn};

use crate::{log_limit::LogLimit, metrics::Service};

/// How long a probe's address is remembered.
const PERIOD: Duration = Duration::from_secs(60);

/// Anybody can fail a handshake, so further failures are logged only for debugging.
static WARNED: LogLimit<SocketAddr> = LogLimit::new();
static OWN_PROBES: Mutex<Vec<(SocketAddr, Instant)>> = Mutex::new(Vec::new());

/// Says that this process has connected to its own listener from `address`, so that a failed handshake is no warning.
/// The IP address alone can't show that, because a proxy on this machine has the same one.
pub fn note_own_probe(address: SocketAddr) {
    let mut probes = OWN_PROBES.lock();
    probes.retain(|(_, at)| at.elapsed() < PERIOD);
    probes.push((address, Instant::now()));
}

fn is_own_probe(address: SocketAddr) -> bool {
    let probes = OWN_PROBES.lock();
    probes.iter().any(|(probe, at)| *probe == address && at.elapsed() < PERIOD)
}

pub(crate) fn failed(service: Service, address: SocketAddr, cause: &io::Error) {
    // Health checks and port scans only close the connection, which is no TLS error.
    let is_tls = cause.get_ref().is_some_and(|inner| inner.is::<rustls::Error>());
    if matches!(service, Service::Epp)
        && is_tls
        && !is_own_probe(address)
        && WARNED.admit(address, Instant::now())
    {
        warn!(service = service.as_str(), %address, %cause, "handshake failed");
    } else {
        debug!(service = service.as_str(), %address, %cause, "handshake failed");
    }
}
