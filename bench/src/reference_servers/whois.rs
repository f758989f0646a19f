//! Reads one line, sends one response and closes the connection (RFC 3912).

use super::padded;
use std::{io, sync::Arc};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::{TcpListener, TcpStream},
};

pub async fn serve(listener: TcpListener, bytes: usize) -> io::Result<()> {
    let response: Arc<[u8]> = padded("Domain Name: ", bytes, "\r\n").into();
    loop {
        let (stream, _) = listener.accept().await?;
        let response = response.clone();
        // ignore clients that disconnect early
        tokio::spawn(async move { drop(one(stream, &response).await) });
    }
}

async fn one(mut stream: TcpStream, response: &[u8]) -> io::Result<()> {
    let mut line = [0; 1024];
    let mut filled = 0;
    while !line[..filled].contains(&b'\n') && filled < line.len() {
        match stream.read(&mut line[filled..]).await? {
            0 => return Ok(()),
            received => filled += received,
        }
    }
    stream.write_all(response).await?;
    stream.shutdown().await
}
