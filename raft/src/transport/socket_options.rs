//! Options for all sockets between nodes.

use rustix::net::sockopt;
use std::{io, time::Duration};
use tokio::net::TcpStream;

/// How long sent data or a probe may stay unacknowledged before the connection counts as dead. Without this limit, a
/// silently dropped connection would hang for a quarter of an hour or longer.
const USER_TIMEOUT: Duration = Duration::from_secs(5);
/// The same for a distant peer, in round trips. TCP doubles its wait each time that it sends a packet again.
const USER_TIMEOUT_ROUND_TRIPS: u32 = 30;
const USER_TIMEOUT_MAX: Duration = Duration::from_secs(20);
/// When a silent connection is probed first, how often after that, and how many probes may be lost.
const PROBE_AFTER: Duration = Duration::from_secs(2);
const PROBE_EVERY: Duration = Duration::from_secs(1);
const PROBES_LOST: u32 = 3;

/// Sends small frames at once, and detects peers that are gone.
pub(super) fn prepare(tcp: &TcpStream) -> io::Result<()> {
    tcp.set_nodelay(true)?;
    sockopt::set_socket_keepalive(tcp, true)?;
    sockopt::set_tcp_keepidle(tcp, PROBE_AFTER)?;
    sockopt::set_tcp_keepintvl(tcp, PROBE_EVERY)?;
    sockopt::set_tcp_keepcnt(tcp, PROBES_LOST)?;
    allow_for_distance(tcp, Duration::ZERO)
}

/// Call it once the handshake has shown the round trip.
#[cfg_attr(not(target_os = "linux"), expect(unused_variables, reason = "only Linux has the option"))]
pub(super) fn allow_for_distance(tcp: &TcpStream, round_trip: Duration) -> io::Result<()> {
    let limit = (round_trip * USER_TIMEOUT_ROUND_TRIPS).clamp(USER_TIMEOUT, USER_TIMEOUT_MAX);
    #[cfg(target_os = "linux")]
    sockopt::set_tcp_user_timeout(tcp, u32::try_from(limit.as_millis()).unwrap_or(u32::MAX))?;
    Ok(())
}

#[cfg(test)]
#[cfg(target_os = "linux")]
mod tests {
    use super::*;
    use tokio::net::TcpListener;

    #[tokio::test]
    async fn keepalive_detects_a_dead_peer_in_seconds() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let tcp = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
        prepare(&tcp).unwrap();
        assert!(sockopt::socket_keepalive(&tcp).unwrap());
        assert_eq!(sockopt::tcp_user_timeout(&tcp).unwrap(), 5_000);
        assert!(sockopt::tcp_keepidle(&tcp).unwrap() <= USER_TIMEOUT);
    }
}
