//! Answers each line with a fixed line. Lines that arrive together are answered together.

use super::padded;
use std::{io, sync::Arc};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::{TcpListener, TcpStream},
};

const READ_BYTES: usize = 8 * 1024;

pub async fn serve(listener: TcpListener, bytes: usize) -> io::Result<()> {
    let response: Arc<[u8]> = padded("", bytes, " registered\n").into();
    loop {
        let (stream, _) = listener.accept().await?;
        stream.set_nodelay(true)?;
        let response = response.clone();
        // ignore clients that disconnect early
        tokio::spawn(async move { drop(serve_connection(stream, &response).await) });
    }
}

async fn serve_connection(mut stream: TcpStream, response: &[u8]) -> io::Result<()> {
    let mut questions = vec![0; READ_BYTES];
    let mut responses = Vec::new();
    loop {
        let came = stream.read(&mut questions).await?;
        if came == 0 {
            return Ok(());
        }
        responses.clear();
        for _ in memchr::memchr_iter(b'\n', &questions[..came]) {
            responses.extend_from_slice(response);
        }
        stream.write_all(&responses).await?;
    }
}
