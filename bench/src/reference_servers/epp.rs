//! Frames over TLS (RFC 5734). The greeting and every answer are the same document.

use super::padded;
use net::tls::ServerIdentity;
use std::{error::Error, fs, io, sync::Arc};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::{TcpListener, TcpStream},
};
use tokio_rustls::{TlsAcceptor, server::TlsStream};

const READ_BYTES: usize = 16 * 1024;
const HEADER: usize = 4;

pub async fn serve(listener: TcpListener, bytes: usize) -> Result<(), Box<dyn Error>> {
    let tls = TlsAcceptor::from(identity()?.server_config()?);
    let document = padded(
        "<epp xmlns=\"urn:ietf:params:xml:ns:epp-1.0\"><response><result code=\"1000\"><msg>",
        bytes,
        "</msg></result></response></epp>",
    );
    let length = u32::try_from(document.len() + HEADER)?;
    let response: Arc<[u8]> = [&length.to_be_bytes(), document.as_slice()].concat().into();
    loop {
        let (stream, _) = listener.accept().await?;
        stream.set_nodelay(true)?;
        let tls = tls.clone();
        let response = response.clone();
        // ignore clients that disconnect early
        tokio::spawn(async move { drop(serve_connection(tls, stream, &response).await) });
    }
}

/// A self-signed certificate like the product's own, loaded in the same way.
pub(super) fn identity() -> Result<ServerIdentity, Box<dyn Error>> {
    let dir = tempfile::tempdir()?;
    let made = rcgen::generate_simple_self_signed(["localhost".to_owned()])?;
    let chain = dir.path().join("epp.crt");
    let key = dir.path().join("epp.key");
    fs::write(&chain, made.cert.pem())?;
    fs::write(&key, made.signing_key.serialize_pem())?;
    Ok(ServerIdentity::load(&chain, &key)?)
}

async fn serve_connection(tls: TlsAcceptor, stream: TcpStream, response: &[u8]) -> io::Result<()> {
    let mut stream = tls.accept(stream).await?;
    stream.write_all(response).await?;
    let mut buffer = vec![0; READ_BYTES];
    let mut filled = 0;
    loop {
        let received = stream.read(&mut buffer[filled..]).await?;
        if received == 0 {
            return Ok(());
        }
        filled += received;
        filled = answer_frames(&mut stream, &mut buffer, filled, response).await?;
        if filled == buffer.len() {
            return Err(io::Error::other("a frame that is longer than any of a benchmark"));
        }
    }
}

/// Answers the complete frames in the buffer and moves the rest to its beginning. Returns the length of the rest.
async fn answer_frames(
    stream: &mut TlsStream<TcpStream>,
    buffer: &mut [u8],
    filled: usize,
    response: &[u8],
) -> io::Result<usize> {
    let mut at = 0;
    while let Some(header) = buffer[at..filled].first_chunk::<HEADER>() {
        let length = (u32::from_be_bytes(*header) as usize).max(HEADER);
        if filled - at < length {
            break;
        }
        at += length;
        stream.write_all(response).await?;
    }
    buffer.copy_within(at..filled, 0);
    Ok(filled - at)
}
