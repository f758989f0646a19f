//! Linearizable views (read index). Reads share requests to the leader, and only one request is sent at a time. A read
//! only joins a request that is sent after the read arrived. Then it waits until this node has applied the returned
//! index.

use crate::{
    deadlines,
    network::{Network, TrafficClass},
    peer::messages::{PeerRequest, ReadIndex},
    shared_node_state::Node,
    type_config::TypeConfig,
};
use openraft::type_config::{TypeConfigExt, alias::InstantOf};
use registry::Unavailable;
use std::{
    sync::{Arc, Mutex, PoisonError, Weak},
    time::Duration,
};
use tokio::sync::{mpsc, oneshot};

/// How long a read waits for a leader and for its own node to catch up.
pub(crate) const READ_TIMEOUT: Duration = Duration::from_secs(5);
/// How long to wait for one leader before looking for another. About as long as an election.
const REQUEST_TIMEOUT: Duration = Duration::from_millis(500);
/// Pause before the next attempt while there is no leader.
const RETRY: Duration = Duration::from_millis(20);
/// The most reads that can wait for a read index on one node.
const QUEUE_MAX: usize = 4096;
/// With this many reads, requests wait for more to join. Otherwise the requests would cost more than the reads
/// themselves.
const BATCH_FROM: usize = 8;
/// How long a request waits for more reads to join.
const BATCH_DELAY: Duration = Duration::from_millis(1);

/// A read that waits for its index.
struct Waiter<C: TypeConfig> {
    until: InstantOf<C>,
    sender: oneshot::Sender<Result<u64, Unavailable>>,
}

pub(crate) struct ReadQueue<C: TypeConfig> {
    queue: mpsc::Sender<Waiter<C>>,
    /// The receiving end, until `serve` takes it.
    waiting: Mutex<Option<mpsc::Receiver<Waiter<C>>>>,
}

impl<C: TypeConfig> ReadQueue<C> {
    pub(crate) fn new() -> ReadQueue<C> {
        let (queue, waiting) = mpsc::channel(QUEUE_MAX);
        ReadQueue { queue, waiting: Mutex::new(Some(waiting)) }
    }

    /// An index that covers everything acknowledged before this call. Can take one leader request longer than `until`,
    /// because reads have no timers of their own.
    pub(crate) async fn index(&self, until: InstantOf<C>) -> Result<u64, Unavailable> {
        let (sender, response) = oneshot::channel();
        self.queue.try_send(Waiter { until, sender }).map_err(|_| Unavailable::Busy)?;
        response.await.unwrap_or(Err(Unavailable::NoLeader))
    }

    /// Serves the queue until `node` is gone. A second call does nothing.
    pub(crate) fn serve<N: Network>(
        &self,
        node: &Arc<Node<C, N>>,
    ) -> impl Future<Output = ()> + Send + use<C, N> {
        let waiting = self.waiting.lock().unwrap_or_else(PoisonError::into_inner).take();
        let node = Arc::downgrade(node);
        async move {
            if let Some(queue) = waiting {
                read_loop(node, queue).await;
            }
        }
    }
}

/// Serves the queue: all waiting reads share the next request. With many readers, a request waits until half of the
/// recent ones are back. So more reads don't cause more requests.
async fn read_loop<C: TypeConfig, N: Network>(node: Weak<Node<C, N>>, mut queue: mpsc::Receiver<Waiter<C>>) {
    let mut waiters: Vec<Waiter<C>> = Vec::new();
    let mut answered = 0;
    while !waiters.is_empty() || queue.recv_many(&mut waiters, QUEUE_MAX).await > 0 {
        let Some(node) = node.upgrade() else { return };
        let half = (answered + waiters.len()) / 2;
        if half >= BATCH_FROM {
            fill_batch(&mut queue, &mut waiters, half).await;
        }

        if let Some(index) = request_read_index(&node).await {
            answered = waiters.len();
            for waiter in waiters.drain(..) {
                drop(waiter.sender.send(Ok(index)));
            }
            continue;
        }

        // A distant node hears of a new leader later, and must connect to it.
        let handshakes = deadlines::for_distance(Duration::ZERO, node.farthest_voter());
        let now = C::now();
        for late in waiters.extract_if(.., |waiter| waiter.until + handshakes <= now) {
            drop(late.sender.send(Err(Unavailable::NoLeader)));
        }
        C::sleep(RETRY).await;
        // new reads join the next attempt; if there are too many, they stay in the queue
        while waiters.len() < QUEUE_MAX
            && let Ok(waiter) = queue.try_recv()
        {
            waiters.push(waiter);
        }
    }
}

/// Waits briefly until there are `enough` readers.
async fn fill_batch<C: TypeConfig>(
    queue: &mut mpsc::Receiver<Waiter<C>>,
    waiters: &mut Vec<Waiter<C>>,
    enough: usize,
) {
    let come = async { while waiters.len() < enough && queue.recv_many(waiters, QUEUE_MAX).await > 0 {} };
    // readers that arrived before a timeout are already in the list
    drop(C::timeout(BATCH_DELAY, come).await);
}

async fn request_read_index<C: TypeConfig, N: Network>(node: &Arc<Node<C, N>>) -> ReadIndex {
    let (id, leader) = node.leader()?;
    if id == node.id {
        return node.own_read_index(None, TrafficClass::Read).await;
    }
    let request = PeerRequest::ReadIndex { follows: node.voted_for() };
    let response = tokio::select! {
        biased;
        response = node.call_on(TrafficClass::Read, id, &leader, &request, REQUEST_TIMEOUT) => response,
        () = node.leader_changed(id) => return None,
    };
    match response {
        Ok(index) => index,
        Err(error) => {
            tracing::debug!(leader = id, %error, "no read index");
            None
        }
    }
}
