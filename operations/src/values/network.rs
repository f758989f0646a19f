//! Parses the networks that operators enter.

use crate::ApiError;
use ipnet::IpNet;
use std::net::IpAddr;

/// Parses networks such as `192.0.2.0/24`, or single addresses.
pub(crate) fn parse_networks(texts: &[String]) -> Result<Vec<IpNet>, ApiError> {
    let bad = |text: &String| {
        let reason =
            format!("{text:?} is neither an address nor a network such as 192.0.2.0/24 or 2001:db8::/48");
        ApiError::bad_request("network", reason)
    };
    let read = |text: &String| {
        let address = || text.parse::<IpAddr>().map(IpNet::from);
        text.parse::<IpNet>().or_else(|_| address()).map_err(|_| bad(text))
    };
    texts.iter().map(read).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_an_address_as_a_network() {
        let read = |text: &str| parse_networks(&[text.to_owned()]).map(|all| all[0].to_string());
        assert_eq!(read("192.0.2.1").unwrap(), "192.0.2.1/32");
        assert_eq!(read("2001:db8::/48").unwrap(), "2001:db8::/48");
        for bad in ["", "192.0.2", "192.0.2.0/33", "alpha.example", "192.0.2.0/24 "] {
            assert!(read(bad).is_err(), "{bad}");
        }
    }
}
