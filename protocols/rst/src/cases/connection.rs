//! epp-01: the service can be reached, its certificate is trusted, and its TLS is secure.

use crate::{
    harness::Harness,
    report::{Failure, TestResult},
};
use epp_client::{Server, Session, XmlElement};
use rustls::{CertificateError, Error as TlsError};
use std::{
    io::{self, Read, Write},
    net::{IpAddr, TcpStream},
    time::Duration,
};

const HELLO_LIMIT: Duration = Duration::from_secs(10);
pub const TLS_1_1: u16 = 0x0302;
pub const TLS_1_2: u16 = 0x0303;
/// ECDHE with AES-GCM or ChaCha20-Poly1305, as RFC 9325 recommends.
pub const STRONG_CIPHERS: [u16; 6] = [0xC02B, 0xC02C, 0xC02F, 0xC030, 0xCCA8, 0xCCA9];
/// CBC, 3DES and RC4, with and without forward secrecy.
pub const WEAK_CIPHERS: [u16; 10] =
    [0xC013, 0xC014, 0xC009, 0xC00A, 0xC012, 0x002F, 0x0035, 0x003C, 0x000A, 0x0005];

/// Connects to every address. The other cases use those that send a greeting.
pub fn connect_all(harness: &mut Harness<'_>) -> TestResult {
    let mut reached = Vec::new();
    let mut greeting = XmlElement::default();
    for server in &harness.inputs.servers {
        harness.row(&format!("connect to {server}"), |_| {
            let session = Session::open(server).map_err(|e| connect_failure(&e))?;
            if reached.is_empty() {
                greeting = session.parsed_greeting().clone();
            }
            reached.push(server.clone());
            Ok(())
        });
    }
    if reached.is_empty() {
        return Err(Failure::new("EPP_NO_SERVICE_PORTS_REACHABLE", "an address that answers", "none"));
    }
    harness.set_servers(&reached, greeting);
    Ok(())
}

/// Returns ICANN's error for a connection that failed.
pub fn connect_failure(error: &io::Error) -> Failure {
    let tls = error.get_ref().and_then(|inner| inner.downcast_ref::<TlsError>());
    let name = match tls {
        None => "EPP_SERVICE_PORT_UNREACHABLE",
        Some(TlsError::InvalidCertificate(
            CertificateError::Expired | CertificateError::ExpiredContext { .. },
        )) => "EPP_TLS_EXPIRED_CERTIFICATE",
        Some(TlsError::InvalidCertificate(
            CertificateError::NotValidForName | CertificateError::NotValidForNameContext { .. },
        )) => "EPP_TLS_CERTIFICATE_HOSTNAME_MISMATCH",
        Some(TlsError::InvalidCertificate(_)) => "EPP_TLS_UNTRUSTED_CERTIFICATE",
        Some(_) => "EPP_TLS_CONNECTION_ERROR",
    };
    Failure::new(name, "a greeting", error.to_string())
}

pub fn connection(harness: &mut Harness<'_>) -> TestResult {
    for host in &harness.inputs.hosts {
        let servers: Vec<&Server> =
            harness.inputs.servers.iter().filter(|s| host.starts_with(&s.name)).collect();
        if servers.iter().any(|server| server.name.parse::<IpAddr>().is_ok()) {
            harness.skip(&format!("records of {host}"), "the service is given by address, not by name");
            continue;
        }

        let kinds = [("A", "EPP_MISSING_A_RECORDS", false), ("AAAA", "EPP_MISSING_AAAA_RECORDS", true)];
        for (kind, error, is_v6) in kinds {
            let has = servers.iter().any(|server| server.address.is_ipv6() == is_v6);
            let missing = || Failure::new(error, format!("an {kind} record"), "none");
            harness.row(&format!("{kind} records of {host}"), |_| if has { Ok(()) } else { Err(missing()) });
        }
    }

    for server in harness.servers() {
        let row =
            |harness: &mut Harness<'_>, what: &str, error: &str, version, ciphers: &[u16], is_right: bool| {
                harness.row(&format!("{what} at {server}"), |harness| {
                    let random = harness.rng.letters(32);
                    let agreed = negotiated_version(&server, version, ciphers, &random);
                    let word = |is: bool| if is { "agreement" } else { "refusal" };
                    let is_agreed = agreed == Some(version);
                    if is_agreed == is_right {
                        Ok(())
                    } else {
                        Err(Failure::new(error, word(is_right), word(is_agreed)))
                    }
                });
            };

        row(harness, "TLS 1.2", "EPP_TLS_REQUIRED_PROTOCOL_NOT_SUPPORTED", TLS_1_2, &STRONG_CIPHERS, true);

        // All ciphers are offered, so that a refusal is due to the version.
        let both = [&STRONG_CIPHERS[..], &WEAK_CIPHERS].concat();
        row(harness, "TLS 1.1", "EPP_TLS_FORBIDDEN_PROTOCOL_SUPPORTED", TLS_1_1, &both, false);
        row(harness, "weak ciphers", "EPP_TLS_BAD_CIPHER", TLS_1_2, &WEAK_CIPHERS, false);
    }

    Ok(())
}

/// Returns the TLS version that the server selects when a client offers one version and these ciphers.
pub fn negotiated_version(server: &Server, version: u16, ciphers: &[u16], random: &str) -> Option<u16> {
    let mut stream = TcpStream::connect_timeout(&server.address, HELLO_LIMIT).ok()?;
    stream.set_read_timeout(Some(HELLO_LIMIT)).ok()?;
    stream.write_all(&client_hello(&server.name, version, ciphers, random)).ok()?;
    // The record header has 5 bytes. Then follow type, length and version of the handshake message.
    let mut response = [0; 11];
    stream.read_exact(&mut response).ok()?;
    let is_server_hello = response[0] == 22 && response[5] == 2;
    is_server_hello.then(|| u16::from_be_bytes([response[9], response[10]]))
}

/// Builds a ClientHello (RFC 5246 section 7.4.1.2) by hand, because current libraries don't offer old versions and
/// ciphers.
fn client_hello(name: &str, version: u16, ciphers: &[u16], random: &str) -> Vec<u8> {
    let words = |words: &[u16]| words.iter().flat_map(|word| word.to_be_bytes()).collect::<Vec<u8>>();
    let host = [&[0][..], &length_prefixed(name.as_bytes())].concat();
    let groups = words(&[0x001D, 0x0017, 0x0018]);
    let signatures = words(&[0x0403, 0x0503, 0x0804, 0x0805, 0x0806, 0x0401, 0x0501, 0x0601, 0x0201, 0x0203]);
    let extension = |kind: u16, data: &[u8]| [&kind.to_be_bytes()[..], &length_prefixed(data)].concat();
    let extensions = [
        extension(0, &length_prefixed(&host)),
        extension(10, &length_prefixed(&groups)),
        extension(11, &[1, 0]),
        extension(13, &length_prefixed(&signatures)),
        extension(23, &[]),
    ];
    let body = [
        &version.to_be_bytes()[..],
        random.as_bytes(),
        &[0],
        &length_prefixed(&words(ciphers)),
        &[1, 0],
        &length_prefixed(&extensions.concat()),
    ];
    let message = [&[1, 0][..], &length_prefixed(&body.concat())].concat();
    [&[22, 3, 1][..], &length_prefixed(&message)].concat()
}

/// Puts the length in front of the bytes.
fn length_prefixed(bytes: &[u8]) -> Vec<u8> {
    let length = u16::try_from(bytes.len()).unwrap_or(u16::MAX);
    [&length.to_be_bytes()[..], bytes].concat()
}
