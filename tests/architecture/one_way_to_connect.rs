//! The product looks up names and connects to them in one place, which outlasts a dead resolver and a silent address.

use super::{assert_none, source_scanner::rust};

const NOT_PRODUCT: [&str; 4] = ["admin-cli/src/tests", "bench", "lib/test-support", "tests"];
const LOOKUPS: [&str; 5] =
    ["ToSocketAddrs", "to_socket_addrs", "lookup_host", "connect_tokio1", "SmtpTransport"];
/// It takes a name too.
const CONNECT: &str = "TcpStream::connect";

/// Files that connect to one given IP address, and why no other will do.
const ONE_ADDRESS: [(&str, &str); 6] = [
    ("node/src/dev/startup_banner.rs", "the status port of a child process"),
    ("node/src/doctor/certificates.rs", "the node's own listener"),
    ("protocols/dns/src/checks/client.rs", "each name server is judged on its own"),
    ("protocols/epp-client/src/session.rs", "ICANN's tests judge each address on its own"),
    ("protocols/rst/src/cases/connection.rs", "the same"),
    ("protocols/rst/src/rdap/http.rs", "the same"),
];

#[test]
fn only_dial_connects_to_a_name() {
    let mut found = Vec::new();
    let mut excused = 0;
    for source in rust().iter().filter(|source| source.path.contains("/src/")) {
        if source.in_crate("lib/dial") || NOT_PRODUCT.iter().any(|folder| source.in_crate(folder)) {
            continue;
        }

        let product = source.code().split("\nmod tests {").next().unwrap_or_default();
        for word in LOOKUPS.into_iter().chain([CONNECT]).filter(|word| product.contains(word)) {
            if word == CONNECT && ONE_ADDRESS.iter().any(|(path, _)| *path == source.path) {
                excused += 1;
            } else {
                found.push(format!("{}: {word}", source.path));
            }
        }
    }
    assert_none(&found, "use dial::connect or dial::look_up");
    assert_eq!(excused, ONE_ADDRESS.len(), "an exception is no longer needed");
}
