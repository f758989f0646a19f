//! Answers requests over UDP, mostly from servers that check for a new serial.

use crate::{
    DnsContext,
    reply_socket::ReplySocket,
    request_handler::{self, Reply, Transport},
};
use net::Shutdown;
use registry::{Backend, Freshness};
use std::{
    sync::Arc,
    time::{Duration, Instant},
};
use tracing::{debug, error};

/// The maximum size of a request, in bytes.
const REQUEST_MAX: usize = 4096;
/// Pause after an error of the socket, since it may return at once.
const PAUSE: Duration = Duration::from_millis(10);

/// Answers requests one after the other until `shutdown` is requested.
pub(crate) async fn serve<B: Backend>(
    socket: ReplySocket,
    backend: &B,
    context: &Arc<DnsContext>,
    mut shutdown: Shutdown,
) {
    let mut bytes = vec![0; REQUEST_MAX];
    loop {
        let received = tokio::select! {
            biased;
            () = shutdown.requested() => return,
            received = socket.receive(&mut bytes) => received,
        };
        let (length, path) = match received {
            Ok(received) => received,
            Err(cause) => {
                debug!(service = "dns", %cause, "a datagram could not be read");
                tokio::time::sleep(PAUSE).await;
                continue;
            }
        };

        let Ok(view) = backend.view(Freshness::Local).await else { continue };
        let started = Instant::now();
        let reply = request_handler::handle(&view, context, bytes[..length].to_vec(), Transport::Udp);
        context.responses.record_duration(started.elapsed());
        drop(view);

        match reply {
            // the length is only for TCP
            Ok(Reply::Message(message)) => drop(socket.reply(&message[2..], &path).await),
            Ok(Reply::Nothing | Reply::Transfer(_)) => {}
            Err(error) => {
                context.responses.count("error", 1);
                error!(service = "dns", %error, "a request failed because the state is damaged");
            }
        }
    }
}
