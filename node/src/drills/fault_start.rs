//! The one way in which a fault begins: it is recorded first, and sent right after a check of the cluster's health.

use super::{
    error::DrillError,
    host::{FAULT_DURATION, Fault},
    patience::{Patience, RETRY_INTERVAL, STEP_TIMEOUT, repeat},
    requests::{DrillRequest, DrillResponse, NodeStatus, Ticket},
    run::DrillRun,
};
use futures_util::future::{join_all, try_join, try_join_all};
use registry::cluster::node;
use std::time::Duration;
use tokio::time::Instant;

/// Who is to get a fault. The nodes are chosen anew for each attempt, because the leader may change.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Target {
    /// If the observer leads, it hands over first.
    Leader,
    /// The same leader, and so many followers that the other voters are no majority.
    Majority,
    /// A voter that neither leads nor observes.
    Follower,
    Voters,
    Node(u64),
}

#[derive(Clone, Copy)]
pub struct Victim {
    pub node: u64,
    /// Just before the fault.
    pub status: NodeStatus,
    /// The fault has begun by this time.
    pub confirmed: Instant,
}

pub struct BegunFault {
    /// Never empty. The leader comes first, if it is the target.
    pub victims: Vec<Victim>,
    /// No fault has begun before this time.
    sent: Instant,
}

impl BegunFault {
    pub fn first(&self) -> Victim {
        self.victims[0]
    }

    /// The time until which all victims certainly have the fault.
    ///
    /// # Errors
    /// One has confirmed it so late that less than `needed` is left.
    pub fn certain_until(&self, needed: Duration) -> Result<Instant, DrillError> {
        let end = self.sent + FAULT_DURATION;
        match self.victims.iter().find(|victim| victim.confirmed + needed > end) {
            Some(late) => Err(DrillError::Unconfirmed(late.node)),
            None => Ok(end),
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Delivery {
    Begun(Instant),
    NotBegun,
    Unknown,
}

impl DrillRun {
    /// Causes a fault once the cluster is healthy, and records `step`.
    pub async fn begin_fault(
        &self,
        fault: Fault,
        target: Target,
        step: &str,
    ) -> Result<BegunFault, DrillError> {
        let attempt = || async move {
            let earlier = self.affected();
            let result = Box::pin(self.try_fault(fault, target)).await;
            let is_spared = result.as_ref().is_err_and(|error| !matches!(error, DrillError::Unconfirmed(_)));
            if is_spared {
                self.update_report(|report| report.affected_nodes = earlier);
            }
            result
        };
        let begun = repeat(STEP_TIMEOUT, attempt).await?;
        self.record_milestone(step);
        Ok(begun)
    }

    async fn try_fault(&self, fault: Fault, target: Target) -> Result<BegunFault, DrillError> {
        self.ensure_safe().await?;
        if matches!(target, Target::Leader | Target::Majority) {
            self.move_leadership_from(self.host().id()).await?;
        }
        let nodes = self.choose(target)?;
        self.ask_ready(&nodes, DrillRequest::Prepare(fault)).await?;

        // Whoever dies after this, the record names the nodes.
        self.update_report(|report| report.affected_nodes.extend(&nodes));
        self.store_progress(0).await?;

        // That write can take long. The checks come after the tickets, so they are no older than a valid ticket.
        let statuses = self.ask_ready(&nodes, DrillRequest::Prepare(fault)).await?;
        self.ensure_safe().await?;
        if self.choose(target)? != nodes {
            return Err(DrillError::NoLeader(self.host().id()));
        }
        self.send_fault(fault, nodes.into_iter().zip(statuses).collect()).await
    }

    /// Checks that all voters are ready, this node included, and that nothing else is being done to them.
    async fn ensure_safe(&self) -> Result<(), DrillError> {
        let voters = Vec::from_iter(self.plan.voters.iter().copied());
        try_join(self.ensure_holds_lock(), self.ask_ready(&voters, DrillRequest::Status)).await?;

        for set in self.host().voter_sets() {
            if let Some(changed) = set.symmetric_difference(&self.plan.voters).next() {
                return Err(DrillError::VotersChanging(*changed));
            }
        }
        let view = self.host().view();
        for voter in voters {
            if node::is_removed(&view, voter).map_err(|error| self.runner.own_error(error))? {
                return Err(DrillError::VotersChanging(voter));
            }
        }
        Ok(())
    }

    async fn ask_ready(&self, nodes: &[u64], request: DrillRequest) -> Result<Vec<NodeStatus>, DrillError> {
        let ask = |node: u64| async move {
            let status = self.ask(node, request).await?;
            let boot = self.plan.nodes.get(&node).map(|before| before.status.ticket.boot);
            if boot != Some(status.ticket.boot) && !self.affected().contains(&node) {
                return Err(DrillError::Restarted(node));
            }
            if status.condition.is_ready { Ok(status) } else { Err(DrillError::NotReady(node)) }
        };
        let requests: Vec<_> = nodes.iter().copied().map(ask).collect();
        try_join_all(requests).await
    }

    /// Has another voter take over if `node` leads.
    pub async fn move_leadership_from(&self, node: u64) -> Result<(), DrillError> {
        if self.runner.leader()? != node {
            return Ok(());
        }
        self.host().hand_over().await.map_err(|cause| DrillError::Handover { node, cause })
    }

    fn choose(&self, target: Target) -> Result<Vec<u64>, DrillError> {
        let leader = self.runner.leader()?;
        let followers = self.runner.followers(&self.plan.voters, leader).into_iter();
        Ok(match target {
            Target::Leader | Target::Majority if leader == self.host().id() => {
                return Err(DrillError::NoLeader(leader));
            }
            Target::Leader => vec![leader],
            Target::Majority => {
                [leader].into_iter().chain(followers.take(self.plan.voters.len() / 2)).collect()
            }
            Target::Follower => followers.take(1).collect(),
            Target::Voters => self.plan.voters.iter().copied().collect(),
            Target::Node(node) => vec![node],
        })
    }

    async fn send_fault(
        &self,
        fault: Fault,
        nodes: Vec<(u64, NodeStatus)>,
    ) -> Result<BegunFault, DrillError> {
        let sent = Instant::now();
        let mut requests = Vec::new();
        for (node, status) in &nodes {
            self.probes.queries.set_stopped(*node, fault.ends_process());
            requests.push(self.deliver(*node, fault, status.ticket));
        }
        let deliveries = join_all(requests).await;

        let has_spared_all = deliveries.iter().all(|delivery| *delivery == Delivery::NotBegun);
        let mut victims = Vec::new();
        for ((node, status), delivery) in nodes.into_iter().zip(deliveries) {
            match delivery {
                Delivery::Begun(confirmed) => victims.push(Victim { node, status, confirmed }),
                Delivery::NotBegun if has_spared_all => {
                    self.probes.queries.set_stopped(node, false);
                    return Err(DrillError::TooSlow(node));
                }
                // A fault that has reached some nodes is not tried again.
                Delivery::NotBegun | Delivery::Unknown => return Err(DrillError::Unconfirmed(node)),
            }
        }
        Ok(BegunFault { victims, sent })
    }

    /// Repeats the request until the node says what has become of it, or its process has ended.
    async fn deliver(&self, node: u64, fault: Fault, ticket: Ticket) -> Delivery {
        let mut may_have_arrived = false;
        let mut patience = Patience::new(STEP_TIMEOUT);
        loop {
            match self.runner.send(node, DrillRequest::Begin { fault, ticket }).await {
                Ok(DrillResponse::Done) => return Delivery::Begun(Instant::now()),
                Ok(DrillResponse::Restarted) => break,
                Err(error) if error.is_process_gone() => break,
                Err(DrillError::Silent { .. }) => may_have_arrived = true,
                Ok(_) | Err(_) => return Delivery::NotBegun,
            }
            if !patience.pause(RETRY_INTERVAL).await {
                return Delivery::Unknown;
            }
        }

        // The process of the ticket is gone. It may have ended before it could respond.
        if !may_have_arrived {
            Delivery::NotBegun
        } else if fault.ends_process() {
            Delivery::Begun(Instant::now())
        } else {
            Delivery::Unknown
        }
    }
}
