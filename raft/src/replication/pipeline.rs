//! Keeps several appends to one peer in flight, and returns their responses in the order of sending.
//!
//! A write then takes one round trip however many others are on their way, and a peer that catches up fills its link.
//! Waiting for a response is also what combines entries, though. So the next append leaves with the response or after
//! a short pause, whichever comes first. A near peer answers first, and gets one append at a time.

use crate::type_config::TypeConfig;
use futures_util::{
    Stream, StreamExt,
    stream::{self, Fuse, FuturesOrdered},
};
use openraft::{
    raft::AppendEntriesRequest,
    type_config::{TypeConfigExt, alias::InstantOf},
};
use std::{collections::VecDeque, time::Duration};

/// No append is added while this many bytes are in flight. It is Linux's default limit for a send buffer.
const WINDOW_BYTES: usize = 4 << 20;
/// Enough for an append after each pause, over 600 ms and a full queue.
const WINDOW_APPENDS: usize = 256;
/// How long entries gather behind an append that has no response yet.
const PAUSE: Duration = Duration::from_millis(5);

/// Sends single appends.
pub(crate) trait AppendSender<C: TypeConfig>: Sync {
    type Response: Send;

    /// Returns the request's size in bytes, and the call. `has_predecessor`: an earlier append is still in flight.
    fn send(
        &self,
        append: AppendEntriesRequest<C>,
        has_predecessor: bool,
    ) -> (usize, impl Future<Output = Self::Response> + Send);
}

/// What is in flight, the oldest first.
struct Window<C: TypeConfig> {
    appends: VecDeque<InFlight<C>>,
    /// The first append goes alone: after an error, the peer may refuse everything.
    has_response: bool,
}

struct InFlight<C: TypeConfig> {
    bytes: usize,
    /// `None` for a commit notice, which delays no entry.
    pause_until: Option<InstantOf<C>>,
}

impl<C: TypeConfig> Window<C> {
    fn has_room(&self) -> bool {
        if self.appends.is_empty() {
            return true;
        }
        if !self.has_response {
            return false;
        }

        let bytes: usize = self.appends.iter().map(|append| append.bytes).sum();
        bytes < WINDOW_BYTES && self.appends.len() < WINDOW_APPENDS
    }

    /// The end of the newest append's pause, unless it is over.
    fn pause_until(&self) -> Option<InstantOf<C>> {
        let until = self.appends.back()?.pause_until?;
        if C::now() < until { Some(until) } else { None }
    }
}

/// Sends `requests`, and returns the responses. Dropping the stream abandons what is in flight.
pub(crate) fn pipeline<'s, C: TypeConfig, P: AppendSender<C>>(
    sender: &'s P,
    requests: impl Stream<Item = AppendEntriesRequest<C>> + Send + Unpin + 's,
) -> impl Stream<Item = P::Response> + Send + 's {
    let pipeline = Pipeline {
        sender,
        start_call: P::send,
        requests: requests.fuse(),
        window: Window::<C> { appends: VecDeque::new(), has_response: false },
        calls: FuturesOrdered::new(),
    };
    stream::unfold(pipeline, |mut pipeline| async move {
        let response = pipeline.next_response().await?;
        Some((response, pipeline))
    })
}

struct Pipeline<'s, C: TypeConfig, P, S, Call: Future> {
    sender: &'s P,
    /// Always [`AppendSender::send`]. The type of its calls has no name, so this field binds it to `Call`.
    start_call: fn(&'s P, AppendEntriesRequest<C>, bool) -> (usize, Call),
    requests: Fuse<S>,
    window: Window<C>,
    /// One for each append in the window, in the same order.
    calls: FuturesOrdered<Call>,
}

impl<C, P, S, Call> Pipeline<'_, C, P, S, Call>
where
    C: TypeConfig,
    P: AppendSender<C>,
    S: Stream<Item = AppendEntriesRequest<C>> + Unpin,
    Call: Future,
{
    /// Sends appends until the oldest one has its response. `None` when the requests have ended and all are answered.
    async fn next_response(&mut self) -> Option<Call::Output> {
        loop {
            let may_send = !self.requests.is_done() && self.window.has_room();
            let pause_until = self.window.pause_until();
            let requests = &mut self.requests;
            let next_request = async move {
                if let Some(until) = pause_until {
                    C::sleep_until(until).await;
                }
                requests.next().await
            };

            // Responses come first, because a write may wait for one. A fixed order also keeps simulations repeatable.
            tokio::select! {
                biased;
                Some(response) = self.calls.next() => {
                    self.window.appends.pop_front();
                    self.window.has_response = true;
                    return Some(response);
                }
                Some(append) = next_request, if may_send => self.send(append),
                else => return None,
            }
        }
    }

    fn send(&mut self, append: AppendEntriesRequest<C>) {
        let is_commit_notice = append.entries.is_empty();
        let pause_until = if is_commit_notice { None } else { Some(C::now() + PAUSE) };
        let has_predecessor = !self.calls.is_empty();

        let (bytes, call) = (self.start_call)(self.sender, append, has_predecessor);
        self.window.appends.push_back(InFlight { bytes, pause_until });
        self.calls.push_back(call);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{LiveConfig, replication::batching::tests::request};
    use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

    #[derive(Default)]
    struct Peer {
        round_trip_ms: u64,
        bytes: usize,
        in_flight: AtomicUsize,
    }

    impl AppendSender<LiveConfig> for Peer {
        /// The append's index, and how many were in flight with it.
        type Response = (u64, usize);

        fn send(
            &self,
            append: AppendEntriesRequest<LiveConfig>,
            _: bool,
        ) -> (usize, impl Future<Output = (u64, usize)> + Send) {
            let index = append.entries[0].log_id.index;
            let in_flight = self.in_flight.fetch_add(1, Relaxed) + 1;
            (self.bytes, async move {
                // Every other response overtakes the one before it.
                tokio::time::sleep(Duration::from_millis(self.round_trip_ms * (1 + index % 2))).await;
                self.in_flight.fetch_sub(1, Relaxed);
                (index, in_flight)
            })
        }
    }

    #[tokio::test(start_paused = true)]
    async fn distant_peers_get_a_window_of_appends_and_responses_stay_in_order() {
        for (round_trip_ms, bytes, expected) in
            [(600, 1 << 20, 4), (600, 6 << 20, 1), (5_000, 1, WINDOW_APPENDS), (1, 1, 1)]
        {
            let peer = Peer { round_trip_ms, bytes, ..Peer::default() };
            let requests = stream::iter(0..600).map(|prev| request(prev, prev + 1, 0));
            let (indexes, in_flight): (Vec<u64>, Vec<usize>) = pipeline(&peer, requests).unzip().await;
            assert_eq!(indexes, Vec::from_iter(1..=600));
            assert_eq!(in_flight[..2], [1, 1], "the first goes alone");
            assert_eq!(in_flight.into_iter().max(), Some(expected), "{round_trip_ms} ms, {bytes} bytes");
        }
    }
}
