//! Follows one write to every node. The write is a checkpoint, which changes no object.
//!
//! No two clocks are compared. Each node says how long ago it applied the write, by its own clock. Example: an edge's
//! response arrives 300 ms after the write began, its round trip is 280 ms, and it says "10 ms ago". Then it had the
//! write after 300 - 140 - 10 = 150 ms.

use super::Fleet;
use futures_util::future::join_all;
use operations::{
    ApiError,
    cluster::{MemberStatus, TraceEvent, TracePrecision, TraceStep, WriteTrace},
};
use raft::CheckpointStep;
use registry::{Actor, Backend, Command, Outcome, Reply, SvTrid, Unavailable};
use serde::{Deserialize, Serialize};
use std::time::{Duration, Instant};
use storage::{StorageError, codec};

/// The first byte of a [`TraceRequest`].
pub const TRACE_REQUEST: u8 = 0xD2;
/// How long a node waits for the write.
const APPLY_TIMEOUT: Duration = Duration::from_secs(3);
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(5);

/// The order of the fields is the wire format.
#[derive(Clone, Copy, Serialize, Deserialize)]
struct TraceRequest {
    svtrid: SvTrid,
    index: u64,
}

/// How long before the response each step happened. The order of the fields is the wire format.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
struct TraceResponse {
    has_write: bool,
    proposed_ago: Option<Duration>,
    /// `None` if the node has the write, but doesn't know since when.
    applied_ago: Option<Duration>,
}

/// A response, and when it left its node, counted from the beginning of the write.
#[derive(Clone, Copy)]
struct Observation {
    response: TraceResponse,
    sent: Duration,
}

impl Fleet {
    pub async fn trace_write(&self, svtrid: SvTrid) -> Result<WriteTrace, ApiError> {
        // This also opens the connections, and measures their round trips.
        let status = self.cluster_status(&[]).await;

        let began = Instant::now();
        let outcome = self.cluster.submit(Command::Checkpoint, Actor::System, svtrid).await?;
        let answered = began.elapsed();
        let Outcome::Done(Reply::Checkpoint { index, .. }) = outcome else {
            return Err(Unavailable::Storage(format!("a checkpoint had the outcome {outcome:?}")).into());
        };
        let leader = self.cluster.leader();

        let request = TraceRequest { svtrid, index };
        let observations =
            join_all(status.members.iter().map(|it| self.observe(it.id, request, began))).await;
        let timeline = Timeline { own: status.node, leader, answered };
        Ok(WriteTrace {
            node: status.node,
            leader,
            index,
            has_simulated_distances: status.has_simulated_distances,
            steps: timeline.steps(status.members.iter().zip(observations)),
        })
    }

    /// `None` if the node is silent.
    async fn observe(&self, node: u64, request: TraceRequest, began: Instant) -> Option<Observation> {
        if node == self.cluster.id() {
            let response = self.own_steps(request).await;
            return Some(Observation { response, sent: began.elapsed() });
        }

        let bytes = [vec![TRACE_REQUEST], codec::encode_record(&request)].concat();
        let bytes = self.cluster.request(node, bytes, RESPONSE_TIMEOUT).await.ok()?;
        let response = codec::decode_record(&bytes).ok()?;
        let way_back = self.cluster.round_trip(node).unwrap_or_default() / 2;
        Some(Observation { response, sent: began.elapsed().saturating_sub(way_back) })
    }

    /// The response to [`TRACE_REQUEST`].
    pub async fn handle_trace_request(&self, request: &[u8]) -> Result<Vec<u8>, StorageError> {
        let response = self.own_steps(codec::decode_record(&request[1..])?).await;
        Ok(codec::encode_record(&response))
    }

    async fn own_steps(&self, request: TraceRequest) -> TraceResponse {
        let has_write = self.cluster.wait_until_applied(request.index, APPLY_TIMEOUT).await;
        let ago = |step| self.cluster.checkpoint_times().get(request.svtrid, step).map(|at| at.elapsed());
        TraceResponse {
            has_write,
            proposed_ago: ago(CheckpointStep::Proposed),
            applied_ago: ago(CheckpointStep::Applied),
        }
    }
}

/// Puts the observations in order.
struct Timeline {
    own: u64,
    leader: Option<u64>,
    /// When this node had the outcome.
    answered: Duration,
}

/// An event at a node, with its time if it has one.
type Event<'m> = (&'m MemberStatus, TraceEvent, Option<(Duration, TracePrecision)>);

impl Timeline {
    fn steps<'m>(
        &self,
        nodes: impl Iterator<Item = (&'m MemberStatus, Option<Observation>)>,
    ) -> Vec<TraceStep> {
        let mut events: Vec<Event<'m>> =
            nodes.flat_map(|(member, observation)| self.events_of(member, observation)).collect();

        // An estimate can be off by a little, but no node has a write before it is committed.
        let commit = events.iter().find(|(_, event, _)| *event == TraceEvent::Committed).and_then(|it| it.2);
        if let Some((committed, precision)) = commit
            && precision != TracePrecision::UpperBound
        {
            let applied = events.iter_mut().filter(|(_, event, _)| *event == TraceEvent::Applied);
            for (time, _) in applied.filter_map(|(_, _, time)| time.as_mut()) {
                *time = committed.max(*time);
            }
        }

        // Events of the same time are in the order of their declaration.
        events.sort_by_key(|(_, event, time)| (time.map_or(Duration::MAX, |(time, _)| time), *event as u8));
        let step = |(member, event, time): Event<'m>| TraceStep {
            node: member.id,
            label: member.label.clone(),
            role: member.role.clone(),
            event: event.into(),
            after_ms: time.map(|(time, _)| time.as_millis() as u64),
            precision: time.map(|(_, precision)| precision.into()),
        };
        events.into_iter().map(step).collect()
    }

    fn events_of<'m>(&self, member: &'m MemberStatus, observation: Option<Observation>) -> Vec<Event<'m>> {
        let mut events = Vec::new();
        let mut precision = TracePrecision::Estimated;
        if member.id == self.own {
            precision = TracePrecision::Measured;
            events.push((member, TraceEvent::Received, Some((Duration::ZERO, precision))));
            events.push((member, TraceEvent::Answered, Some((self.answered, precision))));
        }

        let Some(Observation { response, sent }) = observation else {
            events.push((member, TraceEvent::Silent, None));
            return events;
        };
        if !response.has_write {
            events.push((member, TraceEvent::Behind, None));
            return events;
        }

        let (applied, applied_precision) = match response.applied_ago {
            Some(ago) => (sent.saturating_sub(ago), precision),
            None => (sent, TracePrecision::UpperBound),
        };
        if Some(member.id) != self.leader {
            events.push((member, TraceEvent::Applied, Some((applied, applied_precision))));
            return events;
        }

        // The leader applies a write as soon as it is committed, and the client's response comes after that.
        let committed = applied.min(self.answered);
        if let Some(ago) = response.proposed_ago {
            let proposed = sent.saturating_sub(ago).min(committed);
            events.push((member, TraceEvent::Proposed, Some((proposed, precision))));
        }
        events.push((member, TraceEvent::Committed, Some((committed, applied_precision))));
        events
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn seen(sent_ms: u64, proposed_ago_ms: Option<u64>, applied_ago_ms: Option<u64>) -> Option<Observation> {
        let response = TraceResponse {
            has_write: true,
            proposed_ago: proposed_ago_ms.map(Duration::from_millis),
            applied_ago: applied_ago_ms.map(Duration::from_millis),
        };
        Some(Observation { response, sent: Duration::from_millis(sent_ms) })
    }

    #[test]
    fn steps_are_in_order_and_say_how_exact_they_are() {
        let members = Vec::from_iter((1..=7).map(|id| MemberStatus { id, ..MemberStatus::default() }));
        let observations = [
            seen(30, None, Some(3)),
            seen(31, Some(25), Some(12)),
            // This estimate would be before the commit.
            seen(33, None, Some(20)),
            None,
            seen(160, None, Some(10)),
            seen(120, None, None),
            Some(Observation { response: TraceResponse::default(), sent: APPLY_TIMEOUT }),
        ];
        let timeline = Timeline { own: 1, leader: Some(2), answered: Duration::from_millis(25) };

        let steps = timeline.steps(members.iter().zip(observations));
        let lines = steps.into_iter().map(|step| {
            let precision = step.precision.unwrap_or_default();
            format!("{} {} {:?} {precision}", step.node, step.event, step.after_ms)
        });
        let expected = [
            "1 received Some(0) measured",
            "2 proposed Some(6) estimated",
            "2 committed Some(19) estimated",
            "3 applied Some(19) estimated",
            "1 answered Some(25) measured",
            "1 applied Some(27) measured",
            "6 applied Some(120) upper_bound",
            "5 applied Some(150) estimated",
            "7 behind None ",
            "4 silent None ",
        ];
        assert_eq!(Vec::from_iter(lines), expected);
    }
}
