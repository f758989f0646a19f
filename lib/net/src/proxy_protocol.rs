//! The PROXY protocol, version 2: a header in which a proxy names the client of a connection.
//!
//! It is read only from networks that the operator lists as proxies, because others could claim any address. Not
//! supported: version 1, which is text, and additional data from the proxy (TLVs are skipped).

use std::{
    io,
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr},
};
use tokio::{
    io::{AsyncRead, AsyncReadExt},
    net::TcpStream,
};

const SIGNATURE: [u8; 12] = *b"\r\n\r\n\0\r\nQUIT\n";
/// Longest header after its first 16 bytes. Addresses take at most 36 bytes, and proxies add a few hundred.
const REST_MAX: usize = 2048;

/// Whether a header comes next, rather than a request of HTTP or DNS. The first byte tells, and stays unread. A DNS
/// request that began with it would have over 3,000 bytes.
pub(crate) async fn is_next(stream: &TcpStream) -> bool {
    let mut first = [0];
    stream.peek(&mut first).await.is_ok() && first[0] == SIGNATURE[0]
}

/// Reads the header and returns the client. For the proxy's own connections, such as health checks, returns the proxy.
///
/// # Errors
/// There is no valid header, the connection is not TCP, or it ends.
pub(crate) async fn read_client_address(
    stream: &mut (impl AsyncRead + Unpin),
    proxy: SocketAddr,
) -> io::Result<SocketAddr> {
    let mut head = [0; 16];
    stream.read_exact(&mut head).await?;
    if head[..12] != SIGNATURE || head[12] >> 4 != 2 {
        return Err(invalid("it does not begin with a PROXY v2 header (in HAProxy: send-proxy-v2)"));
    }
    let length = usize::from(u16::from_be_bytes([head[14], head[15]]));
    if length > REST_MAX {
        return Err(invalid("its PROXY header is too long"));
    }
    let mut rest = vec![0; length];
    stream.read_exact(&mut rest).await?;
    let is_local = head[12] & 0xF == 0;
    match (is_local, head[13]) {
        (true, _) | (_, 0) => Ok(proxy),
        (false, 0x11) => v4(&rest),
        (false, 0x21) => v6(&rest),
        _ => Err(invalid("its PROXY header is for a protocol other than TCP")),
    }
}

/// The header has source and destination, then their ports.
fn v4(rest: &[u8]) -> io::Result<SocketAddr> {
    let [a, b, c, d, _, _, _, _, high, low, ..] = *rest else { return Err(too_short()) };
    Ok((IpAddr::V4(Ipv4Addr::new(a, b, c, d)), u16::from_be_bytes([high, low])).into())
}

fn v6(rest: &[u8]) -> io::Result<SocketAddr> {
    let (Some(source), Some([high, low])) = (rest.first_chunk::<16>(), rest.get(32..34)) else {
        return Err(too_short());
    };
    Ok((IpAddr::V6(Ipv6Addr::from(*source)), u16::from_be_bytes([*high, *low])).into())
}

fn too_short() -> io::Error {
    invalid("its PROXY header ends within the addresses")
}

fn invalid(reason: &'static str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, reason)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const PROXY: &str = "127.0.0.1:5000";

    fn header(command: u8, family: u8, rest: &[u8]) -> Vec<u8> {
        let length = u16::try_from(rest.len()).unwrap().to_be_bytes();
        [&SIGNATURE[..], &[0x20 | command, family], &length, rest].concat()
    }

    /// Returns the client, and the remaining bytes for the protocol.
    fn read(bytes: &[u8]) -> io::Result<(String, Vec<u8>)> {
        let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
        let mut stream = bytes;
        let client = runtime.block_on(read_client_address(&mut stream, PROXY.parse().unwrap()))?;
        Ok((client.to_string(), stream.to_vec()))
    }

    #[test]
    fn the_client_is_named_and_the_rest_is_left() {
        let v4 = [192, 0, 2, 7, 127, 0, 0, 1, 0x10, 0x01, 0, 43, 0xEE, 0, 1, 9];
        let mut v6 = [0; 36];
        (v6[0], v6[1], v6[15], v6[33]) = (0x20, 0x01, 1, 80);
        for (head, client) in [
            (header(1, 0x11, &v4), "192.0.2.7:4097"),
            (header(1, 0x21, &v6), "[2001::1]:80"),
            (header(0, 0x00, &[]), PROXY),
            (header(0, 0x11, &v4), PROXY),
            (header(1, 0x00, &[]), PROXY),
        ] {
            let bytes = [head, b"a.example\r\n".to_vec()].concat();
            assert_eq!(read(&bytes).unwrap(), (client.to_owned(), b"a.example\r\n".to_vec()));
        }
    }

    #[test]
    fn everything_else_is_refused() {
        for bytes in [
            b"PROXY TCP4 192.0.2.7 127.0.0.1 1 2\r\n".to_vec(),
            b"example.test\r\n".to_vec(),
            header(1, 0x11, &[192, 0, 2, 7]),
            header(1, 0x21, &[0; 12]),
            header(1, 0x12, &[0; 12]),
            header(1, 0x11, &vec![0; REST_MAX + 1]),
            header(1, 0x11, &[0; 12])[..20].to_vec(),
        ] {
            assert!(read(&bytes).is_err(), "{bytes:?}");
        }
    }

    proptest! {
        #[test]
        fn no_bytes_make_it_panic(command in 0..4_u8, family: u8, rest in proptest::collection::vec(any::<u8>(), 0..64)) {
            let _ = read(&header(command, family, &rest));
            let _ = read(&rest);
        }
    }
}
