//! Serves one TCP connection: each request is preceded by its length, and responses come in the same order.

use crate::{
    DnsContext,
    request_handler::{self, Reply, Transport},
    zone_transfer,
};
use net::{ClientTimeouts, Shutdown, WriteTimeout};
use registry::{Backend, Freshness};
use std::{io, sync::Arc, time::Instant};
use tokio::{
    io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt},
    time::timeout,
};
use tracing::{debug, error};

/// The maximum size of a request in bytes. A question, an SOA record and a signature fit several times.
const REQUEST_MAX: u16 = 4096;

pub(crate) async fn serve_connection<W, B>(
    stream: W,
    backend: &B,
    context: &Arc<DnsContext>,
    timeouts: ClientTimeouts,
    mut shutdown: Shutdown,
) where
    W: AsyncRead + AsyncWrite + Unpin,
    B: Backend,
{
    let mut stream = WriteTimeout::new(stream, timeouts.write);
    loop {
        let request = tokio::select! {
            biased;
            request = timeout(timeouts.idle, receive(&mut stream)) => request,
            () = shutdown.requested() => return,
        };
        let Ok(Ok(request)) = request else { return };

        let started = Instant::now();
        let result = respond(&mut stream, request, backend, context).await;
        context.responses.record_duration(started.elapsed());
        if let Err(cause) = result {
            return debug!(service = "dns", %cause, "a response was not sent completely");
        }
    }
}

async fn receive(stream: &mut (impl AsyncRead + Unpin)) -> io::Result<Vec<u8>> {
    let length = stream.read_u16().await?;
    if length > REQUEST_MAX {
        return Err(io::Error::other("the request is too long"));
    }
    let mut request = vec![0; length.into()];
    stream.read_exact(&mut request).await?;
    Ok(request)
}

async fn respond<B: Backend>(
    stream: &mut (impl AsyncWrite + Unpin),
    request: Vec<u8>,
    backend: &B,
    context: &Arc<DnsContext>,
) -> io::Result<()> {
    let view = backend.view(Freshness::Local).await.map_err(io::Error::other)?;
    let reply = request_handler::handle(&view, context, request, Transport::Tcp);
    drop(view);
    match reply {
        Ok(Reply::Nothing) => Err(io::Error::other("the message is not a request")),
        Ok(Reply::Message(message)) => {
            stream.write_all(&message).await?;
            stream.flush().await
        }
        Ok(Reply::Transfer(found)) => zone_transfer::send(stream, found, backend, context).await,
        Err(error) => {
            context.responses.count("error", 1);
            error!(service = "dns", %error, "a request failed because the state is damaged");
            Err(io::Error::other(error))
        }
    }
}
