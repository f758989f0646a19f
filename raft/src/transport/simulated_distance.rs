//! Delays the bytes of a connection, to show a cluster of distant nodes on one machine.
//!
//! The delay is below the requests. So they keep their order, one that its caller has given up still arrives, and the
//! measured round trips include it. It has no loss and no limit on the rate, so it proves nothing about real links.

use std::{sync::Arc, time::Duration};
use tokio::{
    io::{self, AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, DuplexStream},
    sync::mpsc,
    time::{Instant, sleep_until},
};

/// The most bytes that travel together, and how many such chunks can be on their way in one direction.
const CHUNK_BYTES: usize = 16 << 10;
const CHUNKS_MAX: usize = 256;

/// What is added to each round trip to a peer.
pub type SimulatedRoundTripFn = Arc<dyn Fn(u64) -> Duration + Send + Sync>;

/// Returns a stream that leads to `stream`, half of `round_trip` away.
pub(super) fn delay(
    stream: impl AsyncRead + AsyncWrite + Send + 'static,
    round_trip: Duration,
) -> DuplexStream {
    let (near_end, far_end) = io::duplex(CHUNK_BYTES);
    let (requests, to_caller) = io::split(far_end);
    let (responses, to_peer) = io::split(stream);

    tokio::spawn(async move {
        // The end of either direction closes the connection.
        tokio::select! {
            biased;
            _ = forward(requests, to_peer, round_trip / 2) => {}
            _ = forward(responses, to_caller, round_trip / 2) => {}
        }
    });
    near_end
}

/// Writes each chunk `delay` after it was read. Returns when the input has ended and all of it is written.
async fn forward(
    mut from: impl AsyncRead + Unpin,
    mut to: impl AsyncWrite + Unpin,
    delay: Duration,
) -> io::Result<()> {
    let (sender, mut chunks) = mpsc::channel(CHUNKS_MAX);

    let read = async move {
        let mut buffer = vec![0; CHUNK_BYTES];
        while let Ok(length @ 1..) = from.read(&mut buffer).await {
            if sender.send((Instant::now() + delay, buffer[..length].to_vec())).await.is_err() {
                break;
            }
        }
        Ok(())
    };
    let write = async {
        while let Some((due, chunk)) = chunks.recv().await {
            sleep_until(due).await;
            to.write_all(&chunk).await?;
            to.flush().await?;
        }
        Ok(())
    };
    futures_util::future::try_join(read, write).await.map(drop)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn bytes_travel_in_order_and_none_waits_for_an_earlier_one() {
        let ms = Duration::from_millis;
        let (stream, mut peer) = io::duplex(64);
        let mut caller = delay(stream, ms(200));
        let began = Instant::now();

        caller.write_u8(1).await.unwrap();
        tokio::time::sleep(ms(10)).await;
        caller.write_u8(2).await.unwrap();
        assert_eq!((peer.read_u8().await.unwrap(), began.elapsed()), (1, ms(100)));
        assert_eq!((peer.read_u8().await.unwrap(), began.elapsed()), (2, ms(110)));

        peer.write_u8(3).await.unwrap();
        drop(peer);
        assert_eq!((caller.read_u8().await.unwrap(), began.elapsed()), (3, ms(210)));
        assert!(caller.read_u8().await.is_err(), "the end follows the last byte");
    }
}
