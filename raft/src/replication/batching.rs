//! Reduces the number of requests to a peer by combining them.
//!
//! Consensus sends an entry at once, and soon afterwards a commit notice. But a write only waits for a majority, few
//! readers care when a peer learns of a commit, and a request costs far more than its content. So
//!
//! - if no write waits for a peer, it gets everything since the last request together, 5 ms later; an edge, 50 ms;
//! - a commit notice waits equally long for entries to travel with.
//!
//! Neither waits if a reader at the peer needs it, or if there is much to send.

use crate::{
    peer::tracker::LeaderState,
    type_config::{RaftRole, TypeConfig},
};
use futures_util::{
    Stream, StreamExt,
    future::{Either, select},
    stream::{self, Fuse},
};
use openraft::{
    raft::AppendEntriesRequest,
    type_config::{TypeConfigExt, alias::InstantOf},
};
use std::{future::poll_fn, pin::pin, sync::Arc, task::Poll, time::Duration};

/// How long a request that nobody waits for is delayed.
const DELAY: Duration = Duration::from_millis(5);
/// The same for an edge. There can be many, and each request costs the leader about as much as a command.
const EDGE_DELAY: Duration = Duration::from_millis(50);
/// After a request with this many entries, a voter or a standby gets the next one at once.
const LARGE_BATCH: usize = 64;

/// Combines the requests to `peer` where possible.
pub(crate) fn batch_requests<C: TypeConfig>(
    leader_state: Arc<LeaderState<C>>,
    peer: u64,
    role: RaftRole,
    requests: impl Stream<Item = AppendEntriesRequest<C>> + Send + Unpin + 'static,
) -> impl Stream<Item = AppendEntriesRequest<C>> + Send + 'static {
    let batcher = Batcher { leader_state, peer, role, requests: requests.fuse(), last: None };
    stream::unfold(batcher, |mut batcher| async move {
        let request = batcher.next().await?;
        Some((request, batcher))
    })
}

struct Batcher<C: TypeConfig, S> {
    leader_state: Arc<LeaderState<C>>,
    peer: u64,
    role: RaftRole,
    /// Consensus builds each request when it is asked for one. So a later request has more entries.
    requests: Fuse<S>,
    last: Option<LastRequest<C>>,
}

struct LastRequest<C: TypeConfig> {
    at: InstantOf<C>,
    entries: usize,
    /// The commit index that it contained.
    announced: u64,
    /// It did not reach that index, so the peer is catching up.
    has_backlog: bool,
}

impl<C: TypeConfig> LastRequest<C> {
    fn new(request: &AppendEntriesRequest<C>) -> LastRequest<C> {
        let announced = request.leader_commit.map_or(0, |committed| committed.index);
        let has_backlog = request.entries.last().is_some_and(|entry| entry.log_id.index < announced);
        LastRequest { at: C::now(), entries: request.entries.len(), announced, has_backlog }
    }
}

impl<C: TypeConfig, S: Stream<Item = AppendEntriesRequest<C>> + Unpin> Batcher<C, S> {
    async fn next(&mut self) -> Option<AppendEntriesRequest<C>> {
        // Consensus has just got the last response. If it runs first, the next request has the new commit index.
        if self.last.as_ref().is_some_and(|last| last.entries > 0) {
            yield_once().await;
        }

        let last = self.last.take();
        let request = match last {
            // The first request is not delayed: it may be a probe, and consensus waits for its response.
            None => self.requests.next().await?,
            Some(last) if self.has_much_to_send(&last) => self.requests.next().await?,
            Some(last) if self.writes_wait_for_peer() => self.next_with_entries(last.announced).await?,
            Some(last) => self.next_after_delay(&last).await?,
        };

        self.last = Some(LastRequest::new(&request));
        Some(request)
    }

    fn is_edge(&self) -> bool {
        self.role == RaftRole::Edge
    }

    fn has_much_to_send(&self, last: &LastRequest<C>) -> bool {
        last.has_backlog || (!self.is_edge() && last.entries >= LARGE_BATCH)
    }

    fn writes_wait_for_peer(&self) -> bool {
        !self.is_edge() && self.leader_state.needs(self.peer)
    }

    /// The next request, once the delay since the last one has passed or a reader at the peer waits.
    async fn next_after_delay(&mut self, last: &LastRequest<C>) -> Option<AppendEntriesRequest<C>> {
        let delay = if self.is_edge() { EDGE_DELAY } else { DELAY };
        let time_is_up = pin!(C::sleep_until(last.at + delay));
        select(pin!(self.leader_state.wants_more_than(self.peer, last.announced)), time_is_up).await;
        self.requests.next().await
    }

    /// The next request. If it has no entries, waits a moment for some, unless a reader at the peer waits.
    async fn next_with_entries(&mut self, announced: u64) -> Option<AppendEntriesRequest<C>> {
        let mut request = self.requests.next().await?;
        let mut time_is_up = pin!(C::sleep(DELAY));
        while request.entries.is_empty() {
            let reader_waits = pin!(self.leader_state.wants_more_than(self.peer, announced));
            let must_send = select(reader_waits, &mut time_is_up);
            match select(self.requests.next(), must_send).await {
                // The newer request has the commit index too, so the empty one is not needed.
                Either::Left((Some(newer), _)) => request = newer,
                Either::Left((None, _)) | Either::Right(_) => break,
            }
        }
        Some(request)
    }
}

/// Lets the tasks that are ready run. openraft's `yield_now` would wait for a timer.
async fn yield_once() {
    let mut has_yielded = false;
    poll_fn(|context| {
        if has_yielded {
            return Poll::Ready(());
        }
        has_yielded = true;
        context.waker().wake_by_ref();
        Poll::Pending
    })
    .await;
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use crate::{
        peer::tracker::tests::leader_of,
        type_config::{Leader, LiveConfig, LogId, Payload, RaftEntry, Vote},
    };
    use futures_util::stream::BoxStream;
    use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
    use tokio::{
        sync::mpsc,
        time::{Instant, sleep},
    };

    type Request = AppendEntriesRequest<LiveConfig>;

    const SOON: Duration = Duration::from_millis(1);

    /// Node 1 leads three voters; node 8 is a standby, and node 9 an edge. This is what it sends.
    struct TestLeader {
        leader_state: Arc<LeaderState<LiveConfig>>,
        began: Instant,
    }

    /// The requests to one peer, before and after they are combined.
    struct PeerLink<'w> {
        leader: &'w TestLeader,
        consensus: mpsc::UnboundedSender<Request>,
        sent: BoxStream<'static, Request>,
    }

    fn id(index: u64) -> LogId {
        LogId::new(Leader { term: 1, node_id: 1 }, index)
    }

    pub(crate) fn request(prev: u64, last: u64, committed: u64) -> Request {
        let entry = |index| RaftEntry { log_id: id(index), payload: Payload::Blank };
        AppendEntriesRequest {
            vote: Vote::new_committed(1, 1),
            prev_log_id: Some(id(prev)),
            entries: (prev + 1..=last).map(entry).collect(),
            leader_commit: Some(id(committed)),
        }
    }

    impl TestLeader {
        fn new() -> TestLeader {
            TestLeader { leader_state: Arc::new(leader_of(&[&[1, 2, 3]])), began: Instant::now() }
        }

        fn to(&self, peer: u64) -> PeerLink<'_> {
            let (consensus, requests) = mpsc::unbounded_channel();
            let requests = stream::unfold(requests, |mut r| async { Some((r.recv().await?, r)) });
            let role = if peer == 9 { RaftRole::Edge } else { RaftRole::Voter };
            let sent = batch_requests(self.leader_state.clone(), peer, role, Box::pin(requests)).boxed();
            PeerLink { leader: self, consensus, sent }
        }

        /// A line whose first request was already sent.
        async fn connected(&self, peer: u64) -> PeerLink<'_> {
            let mut link = self.to(peer);
            link.offer(0, 1, 0);
            assert_eq!(link.sent().await, (1, 0, Duration::ZERO), "at once");
            link
        }
    }

    impl PeerLink<'_> {
        /// Consensus passes on the entries after `prev` up to `last`, and the commit index.
        fn offer(&self, prev: u64, last: u64, committed: u64) {
            self.consensus.send(request(prev, last, committed)).unwrap();
        }

        /// The next request: its number of entries, its commit index, and when it was sent.
        async fn sent(&mut self) -> (usize, u64, Duration) {
            let request = self.sent.next().await.unwrap();
            (request.entries.len(), request.leader_commit.unwrap().index, self.leader.began.elapsed())
        }
    }

    #[tokio::test(start_paused = true)]
    async fn commit_notice_travels_with_the_next_entries() {
        let leader = TestLeader::new();
        let mut link = leader.connected(2).await;
        link.offer(1, 1, 1);
        link.offer(1, 2, 1);
        assert_eq!(link.sent().await, (1, 1, Duration::ZERO), "the news alone is not sent");
    }

    #[tokio::test(start_paused = true)]
    async fn delayed_requests_are_sent_when_nothing_follows() {
        let leader = TestLeader::new();
        let link = leader.connected(2).await;
        link.offer(1, 1, 1);
        let PeerLink { consensus, mut sent, .. } = link;
        drop(consensus);
        assert_eq!(sent.next().await.unwrap().leader_commit, Some(id(1)));
        assert!(sent.next().await.is_none());
        assert_eq!(leader.began.elapsed(), Duration::ZERO);
    }

    #[tokio::test(start_paused = true)]
    async fn lone_commit_notice_is_sent_after_the_delay_or_for_a_reader() {
        let leader = TestLeader::new();
        let mut link = leader.connected(2).await;
        link.offer(1, 1, 1);
        assert_eq!(link.sent().await, (0, 1, DELAY));
        link.offer(1, 1, 2);
        let leader_state = leader.leader_state.clone();
        tokio::spawn(async move {
            sleep(SOON).await;
            leader_state.want(2, 1);
            sleep(SOON).await;
            leader_state.want(2, 2);
        });
        assert_eq!(link.sent().await, (0, 2, DELAY + 2 * SOON), "1 was told already");
    }

    #[tokio::test(start_paused = true)]
    async fn a_peer_that_no_write_waits_for_gets_combined_requests() {
        for peer in [3, 8] {
            let leader = TestLeader::new();
            let mut link = leader.connected(peer).await;
            link.offer(1, 4, 1);
            assert_eq!(link.sent().await, (3, 1, DELAY));
            link.offer(4, 5, 4);
            leader.leader_state.want(peer, 4);
            assert_eq!(link.sent().await, (1, 4, DELAY), "at once for a reader");
            link.offer(5, 5 + LARGE_BATCH as u64, 5);
            assert_eq!(link.sent().await, (LARGE_BATCH, 5, 2 * DELAY));
            link.offer(5 + LARGE_BATCH as u64, 6 + LARGE_BATCH as u64, 5);
            assert_eq!(link.sent().await, (1, 5, 2 * DELAY), "there is much to send");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn an_edge_waits_longer_unless_it_has_a_reader_or_a_backlog() {
        let leader = TestLeader::new();
        let mut link = leader.connected(9).await;
        link.offer(1, 2, 1);
        leader.leader_state.want(3, 1);
        assert_eq!(link.sent().await, (1, 1, EDGE_DELAY), "the reader is at another node");
        link.offer(2, 3, 9);
        leader.leader_state.want(9, 2);
        assert_eq!(link.sent().await, (1, 9, EDGE_DELAY));
        link.offer(3, 9, 9);
        assert_eq!(link.sent().await, (6, 9, EDGE_DELAY));
    }

    #[tokio::test(start_paused = true)]
    async fn next_request_has_the_commit_index_that_the_last_response_brought() {
        let committed = Arc::new(AtomicU64::new(0));
        let seen = committed.clone();
        let requests = stream::iter(0..).map(move |prev| request(prev, prev + 1, seen.load(Relaxed)));
        let mut sent = batch_requests(TestLeader::new().leader_state, 2, RaftRole::Voter, requests).boxed();
        sent.next().await.unwrap();

        tokio::spawn(async move { committed.store(1, Relaxed) });
        assert_eq!(sent.next().await.unwrap().leader_commit, Some(id(1)));
    }

    #[tokio::test(start_paused = true)]
    async fn the_first_request_is_never_delayed() {
        let leader = TestLeader::new();
        let mut link = leader.to(2);
        link.offer(7, 7, 7);
        assert_eq!(link.sent().await, (0, 7, Duration::ZERO));
    }
}
