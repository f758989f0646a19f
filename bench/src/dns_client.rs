//! Queries to name servers: for a whole zone, and for a name that may not be there yet.

use domain::{
    base::{
        Message, MessageBuilder, Name, StreamTarget,
        iana::{Rcode, Rtype},
    },
    rdata::tsig::Time48,
    tsig::{Algorithm, ClientSequence, Key, KeyName},
    utils::base64,
};
use serde::Serialize;
use std::{
    error::Error,
    io::{self, BufReader, Read, Write},
    net::{SocketAddr, TcpStream},
    str::FromStr,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::{
    net::UdpSocket,
    time::{sleep, timeout},
};

/// Pause between two queries for a name.
const POLL_INTERVAL: Duration = Duration::from_millis(2);
/// How long to wait for one response.
const RESPONSE_TIMEOUT: Duration = Duration::from_millis(500);
/// Bytes read at a time. A message of a transfer has up to 64 KiB.
const READ_BYTES: usize = 1 << 17;

/// The key of a provider. `secret` is in base64.
///
/// # Errors
/// The name or the secret is malformed.
pub fn key(name: &str, secret: &str) -> Result<Arc<Key>, Box<dyn Error>> {
    let secret: Vec<u8> = base64::decode(secret)?;
    Ok(Arc::new(Key::new(Algorithm::Sha256, &secret, KeyName::from_str(name)?, None, None)?))
}

/// A transfer of a whole zone.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct ZoneTransferStats {
    pub seconds: f64,
    /// Of all messages, with their signatures and lengths.
    pub octets: u64,
    pub records: u64,
}

/// Takes a zone by AXFR and checks every signature. Blocks this thread.
///
/// # Errors
/// The server refuses, or the transfer ends early.
pub fn transfer(at: SocketAddr, zone: &str, key: Arc<Key>) -> io::Result<ZoneTransferStats> {
    let started = Instant::now();
    let mut question =
        MessageBuilder::from_target(StreamTarget::new_vec()).map_err(io::Error::other)?.question();
    question.push((name(zone)?, Rtype::AXFR)).map_err(io::Error::other)?;
    let mut request = question.additional();
    let mut signatures =
        ClientSequence::request(key, &mut request, Time48::now()).map_err(io::Error::other)?;

    let mut stream = TcpStream::connect(at)?;
    stream.write_all(request.finish().as_stream_slice())?;
    let mut stream = BufReader::with_capacity(READ_BYTES, stream);

    let mut bytes = 0;
    let mut records = 0;
    let mut ends = 0;
    // the SOA record is the first and the last one
    while ends < 2 {
        let mut length = [0; 2];
        stream.read_exact(&mut length)?;
        let mut message = vec![0; u16::from_be_bytes(length).into()];
        stream.read_exact(&mut message)?;
        bytes += (length.len() + message.len()) as u64;

        let mut message = Message::from_octets(message).map_err(io::Error::other)?;
        signatures.answer(&mut message, Time48::now()).map_err(io::Error::other)?;
        if !message.no_error() {
            return Err(io::Error::other(format!("{at} answers {}", message.header().rcode())));
        }

        for record in message.answer().map_err(io::Error::other)? {
            records += 1;
            ends += u8::from(record.map_err(io::Error::other)?.rtype() == Rtype::SOA);
        }
    }

    signatures.done().map_err(io::Error::other)?;
    Ok(ZoneTransferStats { seconds: started.elapsed().as_secs_f64(), octets: bytes, records })
}

/// Asks a name server again and again, until it refers to a name's own servers.
///
/// # Errors
/// No socket can be opened.
pub async fn referral(at: SocketAddr, of: &str) -> io::Result<()> {
    let mut question = MessageBuilder::new_vec().question();
    question.push((name(of)?, Rtype::A)).map_err(io::Error::other)?;
    let question = question.finish();
    let socket = UdpSocket::bind("127.0.0.1:0").await?;
    socket.connect(at).await?;
    let mut response = [0; 1500];
    loop {
        // both fail while the server starts
        let asked = socket.send(&question).await;
        if asked.is_ok()
            && let Ok(Ok(length)) = timeout(RESPONSE_TIMEOUT, socket.recv(&mut response)).await
            && is_referral(&response[..length])
        {
            return Ok(());
        }
        sleep(POLL_INTERVAL).await;
    }
}

fn name(text: &str) -> io::Result<Name<Vec<u8>>> {
    Name::vec_from_str(text).map_err(io::Error::other)
}

/// Whether a response names the servers of a zone below (RFC 1034 section 4.3.2). If there is no such
/// name, it has a code.
fn is_referral(response: &[u8]) -> bool {
    Message::from_slice(response).is_ok_and(|response| {
        let header = response.header();
        header.rcode() == Rcode::NOERROR && !header.aa() && response.header_counts().nscount() > 0
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recognizes_only_referrals() {
        let header = |flags: [u8; 2], authority| [0, 0, flags[0], flags[1], 0, 1, 0, 0, 0, authority, 0, 0];
        assert!(is_referral(&header([0x80, 0], 2)));
        let no_such_name = [0x84, 3];
        let authoritative = [0x84, 0];
        let not_loaded = [0x80, 2];
        for flags in [no_such_name, authoritative, not_loaded] {
            assert!(!is_referral(&header(flags, 1)), "{flags:?}");
        }
        assert!(!is_referral(&header([0x80, 0], 0)));
    }
}
