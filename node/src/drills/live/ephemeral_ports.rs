//! Finds a port that Linux may give to any outgoing connection while its node is down. That node could not start again.

use std::fs;

pub(super) fn port_at_risk(ports: &[u16]) -> Option<u16> {
    let setting = |name: &str| fs::read_to_string(format!("/proc/sys/net/ipv4/{name}")).unwrap_or_default();
    first_unreserved(ports, &setting("ip_local_port_range"), &setting("ip_local_reserved_ports"))
}

fn first_unreserved(ports: &[u16], ephemeral: &str, reserved: &str) -> Option<u16> {
    ports.iter().copied().find(|port| includes(ephemeral, *port) && !includes(reserved, *port))
}

/// `ranges` is like `8080,9000-9010`. The ends of a range can also have white space between them.
fn includes(ranges: &str, port: u16) -> bool {
    ranges.split(',').any(|range| {
        let ends: Vec<u16> =
            range.split(|c: char| !c.is_ascii_digit()).filter_map(|end| end.parse().ok()).collect();
        ends.first().zip(ends.last()).is_some_and(|(first, last)| (*first..=*last).contains(&port))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_ephemeral_port_that_is_not_reserved_is_at_risk() {
        let ports = [7_001, 37_001, 37_700, 61_000];
        let at_risk = |reserved| first_unreserved(&ports, "32768\t60999\n", reserved);
        assert_eq!(at_risk("\n"), Some(37_001));
        assert_eq!(at_risk("37001\n"), Some(37_700));
        assert_eq!(at_risk("80,37000-37999\n"), None);
        assert_eq!(first_unreserved(&ports, "", ""), None);
    }
}
