//! One connection to a peer: matches responses with requests, and decides when one is overdue.

use super::{
    PeerCertificateStatus,
    frame::{self, Frame},
    round_trip::RoundTrip,
};
use crate::{
    deadlines,
    network::{PeerCallError, TrafficClass},
};
use parking_lot::Mutex;
use std::{collections::BTreeMap, pin::pin, sync::Arc, time::Duration};
use tokio::{
    io::{AsyncRead, AsyncWrite, BufReader},
    sync::{Notify, mpsc, oneshot},
    time::{Instant, timeout_at},
};

/// The most requests that can wait to be written.
const QUEUE_MAX: usize = 1024;
/// A peer that leaves more requests unanswered loses the connection.
const UNANSWERED_MAX: usize = 65_536;
/// The shortest silence that ends a connection. One late heartbeat must not cost a new handshake.
const SILENT_AFTER: Duration = Duration::from_secs(1);

/// One task writes its requests, and one reads the responses.
#[derive(Clone)]
pub(super) struct Connection {
    requests: mpsc::Sender<Frame>,
    shared: Arc<Shared>,
}

struct Shared {
    lane: TrafficClass,
    round_trip: Arc<RoundTrip>,
    state: Mutex<State>,
    closed: Notify,
}

struct State {
    next_number: u64,
    /// Also those whose callers have given up: they still take time on the wire, and show the round trip.
    unanswered: BTreeMap<u64, SentRequest>,
    /// Since when a response is due and none has come.
    silent_since: Option<Instant>,
    /// Responses are no longer read, so no request may be added.
    is_closed: bool,
}

struct SentRequest {
    at: Instant,
    bytes: usize,
    caller: oneshot::Sender<Vec<u8>>,
}

impl State {
    /// A peer is silent until a whole request has arrived.
    fn longest_transfer(&self) -> Duration {
        deadlines::transfer_time(self.unanswered.values().map(|sent| sent.bytes).max().unwrap_or(0))
    }

    fn is_silent(&self, limit: Duration) -> bool {
        let excess = self.silent_since.and_then(|since| since.elapsed().checked_sub(limit.max(SILENT_AFTER)));
        excess.is_some_and(|excess| excess >= self.longest_transfer())
    }
}

impl Shared {
    /// Ends all waiting requests and prevents new ones, which would wait until their deadline.
    fn close(&self) {
        let mut state = self.state.lock();
        state.is_closed = true;
        state.unanswered.clear();
        self.closed.notify_one();
    }

    async fn read_responses(&self, from: impl AsyncRead + Unpin, on_revoked: impl FnOnce()) {
        let mut from = BufReader::new(from);
        while let Ok(Some(frame)) = frame::read_response(&mut from).await {
            if frame.number == frame::REVOCATION_NOTICE {
                return on_revoked();
            }

            let now = Instant::now();
            let mut state = self.state.lock();
            let Some(sent) = state.unanswered.remove(&frame.number) else { continue };
            // On other lanes, a request that is left over may be one that takes long.
            state.silent_since = (self.lane.is_bulk() && !state.unanswered.is_empty()).then_some(now);
            drop(state);

            if !self.lane.is_bulk() {
                self.round_trip.record(now - sent.at, now);
            }
            drop(sent.caller.send(frame.payload));
        }
    }
}

impl Connection {
    /// Runs until either side closes the connection, or until `lost` resolves because the peer's certificate is no
    /// longer accepted. `on_revoked` is called if the peer says that of this node's certificate.
    pub(super) fn run(
        stream: impl AsyncRead + AsyncWrite + Send + 'static,
        lane: TrafficClass,
        round_trip: Arc<RoundTrip>,
        lost: impl Future<Output = PeerCertificateStatus> + Send + 'static,
        on_revoked: impl FnOnce() + Send + 'static,
    ) -> Connection {
        let state =
            State { next_number: 0, unanswered: BTreeMap::new(), silent_since: None, is_closed: false };
        let shared = Arc::new(Shared { lane, round_trip, state: Mutex::new(state), closed: Notify::new() });
        let (requests, queue) = mpsc::channel(QUEUE_MAX);
        let connection = Connection { requests, shared: shared.clone() };

        let (reader, writer) = tokio::io::split(stream);
        let calls = shared.clone();
        let open_calls = move || calls.state.lock().unanswered.len();
        let mut writing = tokio::spawn(frame::write_all(writer, queue, open_calls));
        tokio::spawn(async move {
            tokio::select! {
                biased;
                () = shared.closed.notified() => {}
                status = lost => tracing::debug!(?status, "closed the connection to a peer"),
                () = shared.read_responses(reader, on_revoked) => {}
                _ = &mut writing => {}
            }
            writing.abort();
            shared.close();
        });
        connection
    }

    /// Whether a call with this limit should use it. Heartbeats are cancelled before their deadline, so a connection
    /// can be silent without any call having noticed.
    pub(super) fn is_usable(&self, limit: Duration) -> bool {
        let state = self.shared.state.lock();
        let is_abandoned =
            state.is_silent(limit) && state.unanswered.values().all(|sent| sent.caller.is_closed());
        if is_abandoned || state.unanswered.len() >= UNANSWERED_MAX {
            drop(state);
            self.shared.close();
            return false;
        }
        !state.is_closed && !self.requests.is_closed()
    }

    /// `None` if the response is overdue. A connection that was silent all the while is closed.
    pub(super) async fn call(
        &self,
        payload: Vec<u8>,
        limit: Duration,
    ) -> Option<Result<Vec<u8>, PeerCallError>> {
        let began = Instant::now();
        let until = began + limit + deadlines::transfer_time(payload.len());
        let mut exchange = pin!(self.exchange(payload, began));
        let mut response = timeout_at(until, &mut exchange).await.ok();
        while response.is_none()
            && let Some(until) = self.extension(limit)
        {
            response = timeout_at(until, &mut exchange).await.ok();
        }

        if response.is_none() && self.shared.state.lock().is_silent(limit) {
            tracing::debug!(lane = ?self.shared.lane, "this connection is silent; it is replaced");
            self.shared.close();
        }
        response
    }

    /// A later deadline, for a request that waits behind others that make progress.
    fn extension(&self, limit: Duration) -> Option<Instant> {
        let state = self.shared.state.lock();
        let until = state.silent_since? + limit + state.longest_transfer();
        (self.shared.lane.is_bulk() && Instant::now() < until).then_some(until)
    }

    async fn exchange(&self, payload: Vec<u8>, at: Instant) -> Result<Vec<u8>, PeerCallError> {
        let closed = || PeerCallError::Unreachable("the connection was closed".into());
        let permit = self.requests.reserve().await.map_err(|_| closed())?;
        let (caller, response) = oneshot::channel();
        {
            let mut state = self.shared.state.lock();
            if state.is_closed {
                return Err(closed());
            }
            let number = state.next_number;
            state.next_number += 1;
            state.silent_since.get_or_insert(at);
            state.unanswered.insert(number, SentRequest { at, bytes: payload.len(), caller });
            permit.send(Frame { number, payload });
        }
        response.await.map_err(|_| PeerCallError::Lost("the connection broke".into()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::future::join_all;
    use tokio::time::{sleep, timeout};

    const LIMIT: Duration = Duration::from_secs(2);

    /// The peer answers `count` requests, one after each `pause_s`, and then falls silent.
    fn connect(lane: TrafficClass, count: usize, pause_s: u64) -> Connection {
        let (near, mut far) = tokio::io::duplex(1024);
        tokio::spawn(async move {
            for _ in 0..count {
                let request = frame::read_response(&mut far).await.unwrap().unwrap();
                sleep(Duration::from_secs(pause_s)).await;
                drop(frame::write(&mut far, &Frame { number: request.number, payload: Vec::new() }).await);
            }
            std::future::pending::<()>().await;
        });
        Connection::run(near, lane, Arc::default(), std::future::pending(), || ())
    }

    async fn answered(connection: &Connection, sizes: &[usize]) -> usize {
        let responses = join_all(sizes.iter().map(|size| connection.call(vec![0; *size], LIMIT))).await;
        responses.into_iter().flatten().flatten().count()
    }

    #[tokio::test(start_paused = true)]
    async fn a_transfer_goes_on_while_it_makes_progress_and_no_longer() {
        let connection = connect(TrafficClass::Entries, 15, 1);
        assert_eq!(answered(&connection, &[1; 20]).await, 15);
        assert!(!connection.is_usable(LIMIT));

        assert!(
            answered(&connect(TrafficClass::Forward, 15, 1), &[1; 20]).await <= 2,
            "short calls don't wait"
        );
    }

    #[tokio::test(start_paused = true)]
    async fn a_large_request_has_the_time_of_the_lowest_rate_and_so_has_one_behind_it() {
        assert_eq!(answered(&connect(TrafficClass::Entries, 2, 60), &[1 << 20, 1]).await, 1);
        assert_eq!(answered(&connect(TrafficClass::Entries, 2, 70), &[1 << 20, 1]).await, 0);
    }

    #[tokio::test(start_paused = true)]
    async fn silence_after_a_cancelled_call_ends_the_connection() {
        let connection = connect(TrafficClass::Raft, 0, 0);
        assert!(timeout(LIMIT / 2, connection.call(Vec::new(), LIMIT)).await.is_err());
        assert!(connection.is_usable(LIMIT));
        sleep(LIMIT).await;
        assert!(!connection.is_usable(LIMIT));
    }
}
